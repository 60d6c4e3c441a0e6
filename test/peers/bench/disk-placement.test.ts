/** Runs the disk experiments on one fast and one slow disk, and checks what they recommend. */
import { afterAll, describe, expect, it } from 'vitest';
import { mountDisks } from '../../tools/disks.ts';
import { onlyRun, resultsFolder, start } from '../../tools/bench.ts';

const disks = mountDisks(100, null);
const [slow, fast] = disks.directories;
afterAll(() => disks.remove());

/** What the run says, without its line breaks. */
async function saidOf(...args: readonly string[]): Promise<string> {
  const results = await resultsFolder();
  try {
    const { stdout, stderr } = await start(['run', ...args, '--quick', '--out', results.path]).ended;
    expect(stdout, stderr).not.toBe('');
    await onlyRun(results.path);
    return stdout.replace(/\s+/g, ' ');
  } finally {
    await results.remove();
  }
}

const title = `with two disks, one of them throttled${disks.refusal === '' ? '' : `: ${disks.refusal}`}`;
describe.skipIf(disks.refusal !== '')(title, () => {
  // So few clients wait for the disk, not for the machine, however busy that is.
  const load = ['--clients', '8', '--duration', '1s', '--rounds', '5'];
  const two = 'variants=[{members: 1, data: 1}, {members: 1, data: 1, wal: 2}]';

  it.each([
    { order: ['slow', 'fast'], said: /Move the WAL to disk fast, which gives [\d.]+ times the throughput / },
    { order: ['fast', 'slow'], said: /Keep the WAL with the data: a WAL on disk slow is slower, with 0\./ },
  ])(
    'disk-placement recommends the faster disk for the WAL, whatever the order of the disks: $order',
    { timeout: 300_000 },
    async ({ order, said }) => {
      const named = order.flatMap((name) => ['--disk', `${name}=${name === 'slow' ? slow : fast}`]);
      expect(await saidOf('disk-placement', ...load, '--set', two, ...named)).toMatch(said);
    },
  );

  it(
    'one-slow-disk reports that a leader on the slower disk lowers the throughput of the cluster',
    { timeout: 300_000 },
    async () => {
      const variants = 'variants=[{members: 3, data: 1}, {members: 3, memberDisks: [1, 1, 2], leader: 3}]';
      const named = ['--disk', `fast=${fast}`, '--disk', `slow=${slow}`, '--target', 'etcd'];
      const said = await saidOf('one-slow-disk', ...load, '--set', variants, ...named);
      expect(said).toMatch(
        /^MEASURED One member on disk slow: as the leader, 0\.\d+ times the throughput .* Give this member the same kind of disk /,
      );
    },
  );
});
