/** Matrices, zones, server flags and RangeStream, against real etcd. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseResult } from '../../../src/bench/result/result-file.ts';
import { onlyRun, resultsFolder, start } from '../../tools/bench.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { etcd36, etcd37 } from '../../tools/releases.ts';

async function run(workload: string, ...flags: string[]) {
  const out = await resultsFolder();
  onTestFinished(() => out.remove());
  const { stdout, stderr } = await start(['run', '-', '--rounds=1', '--out', out.path, ...flags], { input: workload })
    .ended;
  expect(stdout, stderr).not.toBe('');
  const directory = await onlyRun(out.path);
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  return { text: stdout.replace(/\s+/g, ' '), page: read('report.html'), ...parseResult(read('result.json'), '') };
}

const [older, newer] = [`--target=etcd@${etcd36.etcd}`, `--target=etcd@${etcd37.etcd}`];

it.each(['wire', 'grpc-js'])(
  'a RangeStream load over the gRPC transport "%s" succeeds on etcd 3.7 and the built-in server, and fails on 3.6',
  async (transport) => {
    const lists = `{clients: 2, keys: {count: 3000}, preload: 3000, phases: [
    {name: list, count: 10, mix: [{op: range, span: prefix, stream: true, rate: 10}]}]}`;
    const { rounds } = await run(lists, newer, '--target=embedded', older, `--transport=${transport}`);
    expect(rounds.map(({ phases }) => phases[0])).toMatchObject([
      { completed: 10 },
      { completed: 10 },
      { errors: { Unimplemented: 10 } },
    ]);
  },
);

const matrix = `{clients: 1, connections: 1, phases: [{name: load, arrival: {model: closed}, duration: 1s}],
  variants: [{set: {values.size: [1KiB, 4KiB], clients: [2, 8]}}]}`;

it('a matrix run compares two etcd builds in a heatmap, and gives both the same server flags', async () => {
  const { text, page, targets } = await run(matrix, older, newer, '--set=flags.snapshot-count=5000');
  expect(text).toContain('Not sure yet whether etcd 3.6.4 and etcd 3.7.4 differ: 4 of 4 loads need more --rounds');
  expect(page.match(/× \?/g)).toHaveLength(4);
  for (const { serverCommand } of targets) expect(serverCommand).toContain('--snapshot-count=5000');
});

it('all loads of a matrix on a live cluster together stay within --max-bytes', async () => {
  const etcd = await startEtcd();
  onTestFinished(async () => void (await etcd.stop()));
  const { rounds } = await run(matrix, `--endpoints=${etcd.url}`, '--max-bytes=1MB');
  expect(rounds.map(({ cleanup }) => cleanup.keysLeft)).toEqual([0, 0, 0, 0]);
  expect(rounds.reduce((bytes, { phases }) => bytes + phases[0]!.requestBytes, 0)).toBeLessThan(1e6);
});

const zones = 'clients: 200, connections: 5, network: {rtt: 100ms, zones: [a, a, a, b, b]}';

it('simulated zone latency delays only the messages between zones', async () => {
  const { rounds } = await run(
    `{${zones}, spread: leader, phases: [{name: load, duration: 2s, mix: [{op: put, rate: 10}]}],
      variants: [{members: 5, leader: [1, 5]}]}`,
    newer,
  );
  expect(rounds.map(({ phases }) => phases[0]!.latency.summary.p50! > 100)).toEqual([false, true]);
});

it('writes stop for as long as the zone that holds the quorum is down', async () => {
  const { rounds } = await run(
    `{${zones}, phases: [{name: load, duration: 14s, mix: [{op: put, rate: 20}]}],
      events: [{at: 1s, do: kill, member: leader, zone: true, for: 7s}], variants: [{members: 5, leader: [1, 5]}]}`,
    newer,
  );
  const events = rounds.map(({ drill }) => drill!.events[0]!);
  expect(events.map(({ writesStoppedMs }) => writesStoppedMs! > 6_500)).toEqual([true, false]);
  expect(events[0]).toMatchObject({ words: "leader's zone killed", error: null });
});
