/** End-to-end tests of the watchers of a load, on a real etcd and on the built-in server. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { judged, onlyRun, resultsFolder, start } from '../../tools/bench.ts';

let results: Awaited<ReturnType<typeof resultsFolder>>;
beforeEach(async () => void (results = await resultsFolder()));
afterEach(() => results.remove());

const whole = { lost: 0, doubled: 0, disordered: 0, untold: 0, outstanding: 0, faults: [] };

async function run(target: string, workload: string) {
  const args = ['run', '-', '--target', target, '--out', results.path];
  const { code, stdout, stderr } = await start(args, { input: `{clients: 20, connections: 6, ${workload}}` }).ended;
  expect([...judged.values()], stderr).toContain(code);
  const [round] = (JSON.parse(await readFile(join(await onlyRun(results.path), 'result.json'), 'utf8')) as RunResult)
    .rounds;
  return { round: round!, stdout };
}

it.each(['etcd', 'embedded'])(
  'each watcher gets the events of its prefix exactly once, in a load with --target %s',
  async (target) => {
    const keys = 'keys: {size: 20B, count: 50}, values: {size: 8B}';
    const { round } = await run(
      target,
      `preload: 0, prefixes: {a: {${keys}, preload: 50}, b: {${keys}}}, watchers: {count: 3, prefixes: [a], prevKv: true},
     phases: [{name: load, arrival: {model: open, rate: 100}, count: 200,
       mix: [{op: put, prefix: a}, {op: txn, puts: 3, prefix: a}, {op: put, prefix: b}]}]`,
    );
    const [phase] = round.phases;
    const [puts, txns] = phase!.operations.map(({ completed }) => completed);
    expect(phase!.events!.count).toBe(3 * (puts! + 3 * txns!));
    expect(round.watch).toMatchObject({ ...whole, watchers: 3, events: phase!.events!.count + 3 });
    expect(phase!.events!.latency.summary.p50).toBeGreaterThan(0);
  },
);

it('8,000 deletions in one revision, caused by an expired lease, are not mistaken for duplicate events', async () => {
  const { round } = await run(
    'etcd',
    `keys: {size: 40B}, values: {size: 8B}, watchers: {count: 1}, thresholds: {},
     phases: [{name: begin, arrival: {model: closed}, count: 8000, mix: [{op: put, lease: {ttl: 12s, keys: 8000}}]},
       {name: end, arrival: {model: open, rate: 10}, duration: 14s, mix: [{op: put}]}]`,
  );
  expect(round.watch).toMatchObject(whole);
  expect(round.watch!.events).toBeGreaterThan(round.phases[0]!.completed + 1_000); // the puts, and their ends
});

it.each(['etcd:3', 'embedded:3'])(
  'with --target %s, watchers resume on another member when theirs is killed, and miss no event',
  async (target) => {
    const { round, stdout } = await run(
      target,
      `keys: {size: 20B}, watchers: {count: 30, streams: 6},
     phases: [{name: drill, arrival: {model: open, rate: 50}, duration: 8s}],
     events: [{at: 1s, do: kill, member: leader, for: 3s}]`,
    );
    expect(round.watch, stdout).toMatchObject(whole);
    expect(round.watch!.resumed.length).toBeGreaterThan(0);
    expect(round.watch!.events).toBeGreaterThanOrEqual(30 * round.phases[0]!.completed);
  },
);
