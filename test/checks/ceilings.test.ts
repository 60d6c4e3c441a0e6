/**
 * Tests the causes reported for a throughput ceiling (requests are slow throughout the run) and for a stall (requests
 * are slow for a short time), in the cases that test/bottlenecks does not reproduce.
 */
import { expect, it } from 'vitest';
import type { ProcessUsage } from '../../src/bench/result/process-usage.ts';
import { documentOf } from '../tools/sample-report.ts';
import { late, runWith, type Scene } from './cause-cases.ts';

const always = [0, 20] as const;
const unlimited = { cpuLimit: null, ioLimit: null, memoryLimit: null };
const idle = {
  ...unlimited,
  fromMs: 0,
  toMs: 20e3,
  cpuCores: 0.2,
  busiestThreadCores: 0.1,
  cpus: 64,
  cpusBusyShare: 0.2,
};
const throttled = { cpuLimit: { file: 'cpu.max', cores: 1, throttledShare: 0.9 } };

function causeOf(scene: Scene, usage: Partial<ProcessUsage> = {}, version = '3.7.4') {
  const result = runWith(scene);
  const rounds = result.rounds.map(({ server, ...round }) => {
    const series = server.series.map((each) => ({ ...each, process: [{ ...idle, ...usage }] }));
    return { ...round, server: { ...server, version, series } };
  });
  return documentOf({ ...result, rounds }).targets[0]!.causes[0];
}

it.each([
  ['cpu-quota', throttled],
  ['single-thread', { busiestThreadCores: 0.97 }],
  ['server-cpu', { cpus: 1, cpusBusyShare: 0.99 }],
])('the CPU limit "%s" is reported as the cause of a throughput ceiling, but not of a short stall', (id, usage) => {
  expect(causeOf({ late: always }, usage)?.id).toBe(id);
  expect(causeOf({ late }, usage)).toBeUndefined();
});

it('the backlog after a stall is not mistaken for a throughput ceiling', () => {
  const { timeline } = runWith({ late: always }).rounds[0]!.phases[0]!;
  const buckets = timeline.buckets.map((bucket, i) => ({ ...bucket, completed: i < 4 ? 0 : 125 }));
  expect(causeOf({ late: always, phase: { timeline: { ...timeline, buckets } } }, throttled)).toBeUndefined();
});

it('a busy WAL is the cause only if its fsyncs account for the response time', () => {
  const member = (second: number) => ({ walFsyncSecondsTotal: 0.95 * second, walFsyncsTotal: 100 * second });
  expect(causeOf({ late: always, replyMs: 25, member })?.id).toBe('wal-fsync-latency');
  expect(causeOf({ late: always, replyMs: 300, member })?.id).not.toBe('wal-fsync-latency');
});

it('a snapshot that overlaps a stall is reported as the cause of the stall', () => {
  expect(causeOf({ late, member: (second) => ({ snapshotSecondsTotal: second < 9 ? 0 : 2 }) })?.id).toBe('snapshot');
});

function compaction(faults: number): Scene {
  const done = (second: number) => Math.min(1, Math.max(0, (second - 6) / 3));
  return { late, member: (at) => ({ compactionPauseMsTotal: 2_700 * done(at), majorFaultsTotal: faults * done(at) }) };
}

it('page faults are blamed for a slow compaction only if they account for most of its duration', () => {
  expect(causeOf(compaction(300))?.id).toBe('compaction');
  expect(causeOf(compaction(13_000))?.id).toBe('page-faults');
  expect(causeOf(compaction(49_539))?.words).toMatch(/2\.7 s .* 49,539 major page faults/);
});

it.each([
  ['suggests --memory-mlock on etcd 3.7', '3.7.4', null, '--memory-mlock'],
  ['suggests --experimental-memory-mlock on etcd 3.5', '3.5.36', null, '--experimental-memory-mlock'],
  ['suggests no mlock flag on etcd 3.4', '3.4.23', null, undefined],
  [
    'suggests no mlock flag if the member has a cgroup memory limit',
    '3.7.4',
    { file: 'memory.max', bytes: 1e9, hits: 0 },
    undefined,
  ],
])('the remedy for page faults %s', (_, version, memoryLimit, flag) => {
  expect(/--\S*mlock/.exec(causeOf(compaction(49_539), { memoryLimit }, version)!.remedy)?.[0]).toBe(flag);
});

it('a saturated apply loop is reported as the cause, although no single thread is busy', () => {
  const member = (second: number) => ({ applySecondsTotal: 0.8 * second, cpuSecondsTotal: 1.2 * second });
  expect(causeOf({ late: always, member }, { busiestThreadCores: 0.36 })?.id).toBe('single-thread');
});

it('fsyncs with a short mean duration are not blamed for a backlog', () => {
  const member = (second: number) => ({
    walFsyncP99Ms: 120,
    walFsyncSecondsTotal: 0.2 * second,
    walFsyncsTotal: 100 * second,
  });
  expect(causeOf({ late: always, replyMs: 600, member })).toMatchObject({ id: 'overload', basis: 'unknown' });
});

it.each([
  [0.32, /^Find out what else runs/],
  [0.95, /^Give the server more CPUs/],
])('the remedy for a saturated CPU of which the member uses the fraction %d matches %s', (cores, remedy) => {
  const member = (second: number) => ({ cpuSecondsTotal: cores * second });
  expect(causeOf({ late: always, member }, { cpus: 1, cpusBusyShare: 0.99 })?.remedy).toMatch(remedy);
});

it.each([{ loginsTotal: 8 }, { responseBytesTotal: 50e6 }, { writesTotal: 3_000 }])(
  'other clients that raise a server counter by %j per second are blamed for a throughput ceiling, but not for a stall or on an idle member',
  (rates) => {
    const at = (cpuSecondsTotal: number) => (second: number) =>
      Object.fromEntries(Object.entries({ ...rates, cpuSecondsTotal }).map(([name, rate]) => [name, rate * second]));
    expect(causeOf({ late: always, member: at(0.8) })?.id).toBe('other-clients');
    expect(causeOf({ late, member: at(0.8) })).toBeUndefined();
    expect(causeOf({ late: always, member: at(0.1) })).toBeUndefined();
  },
);
