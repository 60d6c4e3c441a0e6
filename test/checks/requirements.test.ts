/** The recommendation for a recorded run. test/bottlenecks/requirements.test.ts tests recommendations on a real etcd. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { requirementsBlocks } from '../../src/report/requirements.ts';

const read = (name: string) =>
  JSON.parse(gunzipSync(readFileSync(`test/golden/runs/${name}.json.gz`)).toString()) as RunResult;
const result = read('passing-m');

it('covers the peak of the cores, but not the fsyncs that etcd would batch', () => {
  const { members, recommended, growthBytesPerHour } = judgeRun(result).requirements!;
  const { cores, writeIops, networkBytesPerSec } = members[0]!.used;
  expect(recommended.cores).toBeGreaterThanOrEqual(cores!.peak);
  expect(recommended.writeIops).toBeLessThan(3 * writeIops!.sustained);
  expect(networkBytesPerSec!.sustained / 1_000 / (256 + 1024)).toBeCloseTo(1, 0);
  expect(growthBytesPerHour).toBeGreaterThan(3_600 * 1_000 * 1024);
});

it('sizes neither memory nor the quota for a database that keeps growing', () => {
  expect(judgeRun(result).requirements!.recommended).toMatchObject({
    fsyncMs: 10,
    memoryBytes: null,
    databaseBytes: null,
  });
});

it('explains memory and the quota only if they were sized', () => {
  const verdict = judgeRun(result);
  const requirements = verdict.requirements!;
  const recommended = { ...requirements.recommended, memoryBytes: 2 ** 30, databaseBytes: 2 ** 31 };
  const steady = { ...verdict, requirements: { ...requirements, recommended } };
  const advice = 'Use the recommended database size as the quota';
  expect(JSON.stringify(requirementsBlocks(steady))).toContain(advice);
  expect(JSON.stringify(requirementsBlocks(verdict))).not.toContain(advice);
});

it('recommends no IOPS on btrfs', () => {
  const onBtrfs = JSON.parse(JSON.stringify(result).replaceAll('"ext4"', '"btrfs"')) as RunResult;
  expect(judgeRun(onBtrfs).requirements!.recommended.writeIops).toBeNull();
});

it('assumes no batching with a single client', () => {
  const { members, recommended } = judgeRun({ ...result, workload: { ...result.workload, clients: 1 } }).requirements!;
  expect(recommended.writeIops).toBeGreaterThan(3 * members[0]!.used.writeIops!.sustained);
});

it('recommends no IOPS if the counters of the device stay zero', () => {
  const zeroed = JSON.parse(JSON.stringify(result), (key, value: unknown) =>
    key.startsWith('diskWrite') ? 0 : value,
  ) as RunResult;
  expect(judgeRun(zeroed).requirements!.recommended).toMatchObject({ writeIops: null, diskBytesPerSec: null });
});

it('recommends nothing after a failure, or for the built-in server', () => {
  expect(judgeRun(read('cpu-bound-xl')).requirements).toBeUndefined();
  const targets = result.targets.map((target) => ({ ...target, kind: 'embedded' as const }));
  expect(judgeRun({ ...result, targets }).requirements).toBeUndefined();
});
