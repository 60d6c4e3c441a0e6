/** Prints what `--ssh` costs, for docs/benchmarks.md. Only a gross difference fails, because the host's speed varies. */
import { expect, it } from 'vitest';
import { pairedRatio } from '../../src/bench/measure/statistics.ts';
import { members, on, run, useLab } from './lab.ts';

useLab();

async function measure(where: string) {
  const result = (await run(`put-max ${where} --target etcd:3 --set tls=true --duration 8s --rounds 1`)).read(
    'result.json',
  );
  const { phases, startedAt } = result.rounds[0]!;
  const { completed, elapsedMs } = phases.at(-1)!;
  return { perSec: (completed * 1e3) / elapsedMs, setUpMs: Date.parse(startedAt) - Date.parse(result.startedAt) };
}

it('reaches the throughput of a local cluster', async () => {
  // All members write to the disk of the lab's directory, as local ones do.
  for (const host of members) on(host, `mkdir -m 777 data-${host} /mnt/c; mount --bind data-${host} /mnt/c`);
  // Local members also share one CPU cgroup with the load generator, which changes how the kernel schedules them.
  const cgroup = on('laptop', "sed -n 's/^[0-9]*:cpu://p' /proc/self/cgroup");
  for (const host of members) on(host, `pgrep -x sshd >/sys/fs/cgroup/cpu${cgroup}/cgroup.procs`);
  const sides = ['--ssh h1,h2,h3 --dir /mnt/c', '--out results'];
  const pairs = [];
  for (let i = 0; i < 6; i++) {
    const both = [];
    for (const side of i % 2 === 0 ? [0, 1] : [1, 0]) both[side] = await measure(sides[side]!);
    pairs.push(both);
  }
  const ratio = pairedRatio(pairs.map(([ssh, local]) => [ssh!.perSec, local!.perSec]))!;
  console.log({ ratio, setUpMs: pairs.map(([ssh]) => ssh!.setUpMs) });
  expect(ratio.value).toBeGreaterThan(0.7);
});
