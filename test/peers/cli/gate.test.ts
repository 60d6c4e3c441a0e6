/**
 * Tests `bench run --fail-if-worse` against real etcd servers. test/micro/gate.mjs measures how often its verdict is
 * right on this host.
 */
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { bench, linesOf, onlyRun, resultsFolder, serversBelow, start } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';

let etcds: Etcd[];
let out: Awaited<ReturnType<typeof resultsFolder>>;
beforeAll(async () => void (etcds = await Promise.all([startEtcd(), startEtcd()])));
afterAll(() => Promise.all(etcds.map((etcd) => etcd.stop())));
beforeEach(async () => void (out = await resultsFolder()));
afterEach(() => out.remove());

const gate = (...words: string[]): string[] => ['run', ...words, '--fail-if-worse', '10%', '--out', out.path];
const both = (): string[] => etcds.flatMap(({ url }) => ['--endpoints', url]);
const saved = async (): Promise<RunResult> =>
  JSON.parse(await readFile(join(await onlyRun(out.path), 'result.json'), 'utf8')) as RunResult;
const keysOf = ({ url }: Etcd): string =>
  execFileSync('etcdctl', ['--endpoints', url, 'get', '', '--prefix', '--keys-only'], { encoding: 'utf8' });

describe('--fail-if-worse with two live clusters', () => {
  it('sends both the same requests in alternating rounds, and leaves no keys', async () => {
    const load = ['--rate', '101', '--set', 'watchers={count: 2}', '--set', 'phases[0].duration=1s'];
    const { code, stdout } = await bench(...gate('s', ...both(), ...load, '--within', '15s'));
    expect([code, stdout]).toEqual([4, expect.stringMatching(/^NOT SURE {2}it is unclear whether /)]);
    const { rounds, pairs } = await saved();
    expect(pairs).toHaveLength(1);
    for (const { phases, watch } of rounds) {
      // Twelve turns. One that began its plan anew would have 51 requests each time.
      expect(phases.at(-1)).toMatchObject({ planned: 606, scheduledMs: 6_000 });
      expect(watch).toMatchObject({ lost: 0, untold: 0, doubled: 0 });
    }
    expect(etcds.map(keysOf)).toEqual(['', '']);
    expect((await bench('report', await onlyRun(out.path))).stdout).toBe(stdout);
  });

  it('leaves no keys after Ctrl-C', async () => {
    const { child, ended } = start(gate('s', ...both(), '--set', 'phases[0].duration=1s'));
    await expect.poll(() => etcds.map(keysOf), { timeout: 60_000 }).not.toContain('');
    child.kill('SIGINT');
    expect((await ended).code).toBe(130);
    expect(etcds.map(keysOf)).toEqual(['', '']);
  });
});

it('a candidate that rejects requests is WORSE after one pair, and the target typed first is the baseline', async () => {
  const refusing = await startEtcd({ args: ['--max-request-bytes', '512'] });
  try {
    const targets = ['--target', 'etcd', '--endpoints', refusing.url];
    const { code, stdout } = await bench(...gate('s', ...targets, '--set', 'phases[0].duration=1s'));
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^WORSE {2}.* is worse: .*failed/)]);
    expect((await saved()).pairs).toHaveLength(1);
    expect(serversBelow(out.path)).toEqual([]);
  } finally {
    await refusing.stop();
  }
});

it.each([
  [['s'], /needs exactly two targets, but got 1/],
  [['s', '--target', 'etcd', '--target', 'etcd', '--rounds', '3'], /cannot be used with --rounds.*--within 10m/],
  [['s', '--target', 'etcd', '--target', 'etcd', '--within', '3'], /not a duration from 15s to 2h/],
  [['leader-loss', '--target', 'etcd:3', '--target', 'etcd:3'], /is a drill/],
  [['xl', '--target', 'etcd', '--target', 'etcd', '--within', '20m'], /quota.*shorter --within/],
])('bench run --fail-if-worse exits with a one-line usage error for the arguments %j', async (words, line) => {
  const { code, stdout, stderr } = await bench(...gate(...words));
  expect([code, stdout, linesOf(stderr).at(-1)]).toEqual([2, '', expect.stringMatching(line)]);
  expect(serversBelow(out.path)).toEqual([]);
});
