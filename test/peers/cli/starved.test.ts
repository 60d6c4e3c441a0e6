/** If the load generator cannot run for a while, the run is invalid. The server must never be blamed for that. */
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { otherUsers } from '../../../src/bench/result/other-users.ts';
import { readResult } from '../../../src/bench/result/result-file.ts';
import { startEtcd, type Etcd } from '../../tools/etcd.ts';
import { main, onlyRun, resultsFolder, serversBelow, start, type Ended } from '../../tools/bench.ts';

let etcd: Etcd;
let out: Awaited<ReturnType<typeof resultsFolder>>;
beforeAll(async () => {
  etcd = await startEtcd();
});
afterAll(() => etcd.stop());
beforeEach(async () => {
  out = await resultsFolder();
});
afterEach(() => out.remove());

async function workload(lines: readonly string[]): Promise<string> {
  const path = join(out.path, 'w.yaml');
  await writeFile(path, [...lines, ''].join('\n'));
  return path;
}

const small = ['keys: {size: 16B}', 'values: {size: 16B}'];

/** Runs it, and stops bench and the servers that it has started for a second in the middle, as a host without a free core would. */
async function runFrozen(path: string, target = ['--endpoints', etcd.url]): Promise<Ended> {
  const results = join(out.path, 'results');
  const started = start(['run', path, ...target, '--max-bytes', '1GiB', '--out', results]);
  // Its first line of progress: the load has begun, and lasts for some seconds.
  await new Promise<void>((resolve) =>
    started.child.stderr!.on('data', (chunk: Buffer) => chunk.includes('%') && resolve()),
  );
  await sleep(1_000);
  const pids = [started.child.pid!, ...serversBelow(results)];
  for (const pid of pids) process.kill(pid, 'SIGSTOP');
  await sleep(1_200);
  for (const pid of pids) process.kill(pid, 'SIGCONT');
  return started.ended;
}

describe('a load generator that is starved of CPU', () => {
  it.each([
    // As many clients as requests are due after the stop: none waits for a client, which would be the server's delay.
    { arrival: '{model: open, rate: 200}', clients: 300 },
    { arrival: '{model: closed}', clients: 4 },
  ])('makes the run INVALID, never FAIL, with the arrival model $arrival', async ({ arrival, clients }) => {
    const path = await workload([
      `clients: ${clients}`,
      ...small,
      'phases:',
      `  - {name: load, arrival: ${arrival}, duration: 5s}`,
      'thresholds: {maxLatency: 900ms}',
    ]);
    const ended = await runFrozen(path);
    expect(ended.stdout).toMatch(/^INVALID {2}/);
    expect(ended.code).toBe(3);
    const result = await readResult(await onlyRun(join(out.path, 'results')));
    expect(result.rounds).toHaveLength(1); // somebody's own cluster gets no more load than was asked for
    const phase = result.rounds[0]!.phases[0]!;
    expect(phase.latency.summary.max).toBeGreaterThan(1_000);
    expect(phase.fromRelease.summary.max).toBeLessThan(900);
  });
});

it('all rounds against a server that bench started are repeated after the host has stalled', async () => {
  const phases = 'phases: [{name: load, arrival: {model: open, rate: 50}, duration: 3s}]';
  const path = await workload(['clients: 10', ...small, phases, 'thresholds: {maxLatency: 900ms}']);
  const ended = await runFrozen(path, ['--target', 'etcd', '--rounds', '2']);
  expect(ended.stderr).toMatch(/generator stalled .*: repeating the load/);
  const { rounds } = await readResult(await onlyRun(join(out.path, 'results')));
  expect(rounds.map(({ target }) => target)).toEqual(['etcd', 'etcd', 'etcd, once more', 'etcd, once more']);
  expect(ended.code, ended.stdout).not.toBe(1);
});

it('the CPU time of other processes is counted even if a PID namespace hides them', async () => {
  const path = await workload(['clients: 5', 'phases: [{name: load, duration: 3s, mix: [{op: put, rate: 50}]}]']);
  const results = join(out.path, 'results');
  const busy = spawn('timeout', ['30', 'sh', '-c', 'while :; do :; done']);
  const program = ['unshare', '-p', '-f', '--mount-proc', process.execPath, main];
  await start(['run', path, '--target', 'etcd', '--rounds', '1', '--out', results], { program }).ended.finally(() =>
    busy.kill(),
  );
  const { rounds, targets } = await readResult(await onlyRun(results));
  expect(rounds[0]!.host.others!.cpuCores).toBeLessThan(0.1);
  const { cpuCores } = otherUsers(rounds[0]!, targets[0]!)!;
  expect(cpuCores).toBeGreaterThan(0.3);
  expect(cpuCores).toBeLessThanOrEqual(cpus().length);
});
