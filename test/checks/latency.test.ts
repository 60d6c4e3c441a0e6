/** Tests when the WAL fsyncs observed during a check count as slow, and when slow samples are treated as chance. */
import { expect, it } from 'vitest';
import { sum } from '../../src/base/sum.ts';
import { blockOf } from '../../src/checks/answer.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { type Profile, profiles } from '../../src/checks/profiles.ts';
import { digestOf } from '../../src/collect/metrics-digest.ts';
import { type Exposition, parseExposition } from '../../src/metrics/exposition.ts';
import { judgeCluster } from '../tools/judges.ts';
import { newMetrics, withLately } from './cluster-cases.ts';

type Looks = readonly (readonly [totalMs: number, count: number])[];

const good: Looks = [[6, 3]];

it.each<readonly [string, readonly Looks[], string, readonly string[] | undefined]>([
  ['passes when every fsync is fast', [good, good, good], 'pass', undefined],
  ['warns about one member when all its fsyncs are slow', [good, [[2_136, 3]], good], 'warn', ['infra2']],
  [
    'warns about only the very slow member when the others are slightly delayed',
    [[[45, 3]], [[2_136, 3]], [[33, 3]]],
    'warn',
    ['infra2'],
  ],
  [
    'warns about both members when two disks are slow',
    [good, [[2_136, 3]], [[1_200, 3]]],
    'warn',
    ['infra2', 'infra3'],
  ],
  ['is skipped when a member had only one fsync, and it was slow', [good, [[712, 1]], good], 'skip', undefined],
  [
    'warns when each of two samples has only one fsync, and both are slow',
    [
      good,
      [
        [1_500, 1],
        [1_500, 1],
      ],
      good,
    ],
    'warn',
    ['infra2'],
  ],
  [
    'passes when a member was slow only briefly',
    [
      good,
      [
        [300, 3],
        [6, 3],
      ],
      good,
    ],
    'pass',
    undefined,
  ],
  ['is skipped when there were no writes', [[[0, 0]], [[0, 0]], [[0, 0]]], 'skip', undefined],
])('the WAL fsync latency check %s', (_, members, status, names) => {
  const { findings } = judgeCluster(withLately(...members));
  const finding = findings.find(({ id }) => id === 'wal-fsync-latency')!;
  expect([finding.status, finding.members]).toEqual([status, names]);
  expect(finding.evidence.includes('p99')).toBe(status === 'warn');
});

const bounds = Array.from({ length: 14 }, (_, i) => 2 ** i);
const metric = 'etcd_disk_wal_fsync_duration_seconds';

function scrapeOf(fsyncsMs: readonly number[], atMs: number): Exposition {
  const bucket = (ms: number): string =>
    `${metric}_bucket{le="${ms === Infinity ? '+Inf' : ms / 1e3}"} ${fsyncsMs.filter((each) => each <= ms).length}`;
  const totals = [`${metric}_sum ${sum(fsyncsMs, (ms) => ms) / 1e3}`, `${metric}_count ${fsyncsMs.length}`];
  return parseExposition([...[...bounds, Infinity].map(bucket), ...totals, ''].join('\n'), atMs);
}

/** The first member has `before` in its histogram, and then does the fsyncs of each interval between two scrapes. */
function judged(
  before: readonly number[],
  intervals: readonly (readonly number[])[],
  profile: Profile = profiles.etcd,
) {
  const scrapes = [before, ...intervals].map((_, i, all) => scrapeOf(all.slice(0, i + 1).flat(), 1e3 * i));
  const { walFsync, lately = [] } = digestOf(scrapes, []);
  const cluster = withLately([], good, good);
  const [first, ...others] = cluster.members;
  const members = [{ ...first!, ...newMetrics({ walFsync, lately })(first!) }, ...others];
  const answer = judgeEvidence({ cluster: { ...cluster, members } }, profile);
  return { answer, finding: answer.findings.find(({ id }) => id === 'wal-fsync-latency')! };
}

const times = (count: number, ms: number): readonly number[] => Array<number>(count).fill(ms);
const spiky = (slow: number, ms: number, count = 300) => [...times(slow, ms), ...times(count - slow, 1)];

it.each<readonly [string, readonly (readonly number[])[], keyof typeof profiles, string]>([
  ['warns if 3 % of fsyncs take 50 ms', [spiky(9, 50), spiky(9, 50)], 'etcd', 'warn'],
  ['warns if 3 % of fsyncs take 20 ms', [spiky(9, 20), spiky(9, 20)], 'etcd', 'warn'],
  ['passes under the cloud profile if 3 % of fsyncs take 20 ms', [spiky(9, 20), spiky(9, 20)], 'cloud', 'pass'],
  [
    'passes if 3 % of fsyncs are in the histogram bucket that contains the limit',
    [spiky(9, 9), spiky(9, 9)],
    'etcd',
    'pass',
  ],
  ['passes if 3 % of fsyncs were slow in only one of two samples', [spiky(9, 50), spiky(0, 50)], 'etcd', 'pass'],
  ['passes if exactly 1 % of fsyncs are slow', [spiky(10, 50, 1_000)], 'etcd', 'pass'],
  ['warns if just over 1 % of fsyncs are slow', [spiky(11, 50, 1_000)], 'etcd', 'warn'],
  ['passes if the slowest 2 % are only two fsyncs per sample', [spiky(2, 50, 100), spiky(2, 50, 100)], 'etcd', 'pass'],
])('with a good mean latency, the check of the WAL fsync p99 %s', (_, intervals, profile, status) => {
  const { answer, finding } = judged([], intervals, profiles[profile]);
  const isSlow = status === 'warn';
  expect([finding.status, finding.members]).toEqual([status, isSlow ? ['infra1'] : undefined]);
  expect(answer.verdict).toBe(isSlow ? 'WARNING' : 'PASS');
  expect(answer.causes.map(({ trouble }) => trouble)).toEqual(isSlow ? ['disk-spikes'] : []);
});

it.each([
  ['slow fsyncs at its start', spiky(3, 30, 165), times(3, 2), '2 ms'],
  ['a single slow fsync', times(165, 1), [40], '–'],
])('a PASS shows no latency above the limit for a member with %s', (_, before, now, shown) => {
  const { answer, finding } = judged(before, [now]);
  expect(answer.verdict).toBe('PASS');
  expect(blockOf(answer, 'table')!.rows[0]![6]).toBe(shown);
  expect(finding.evidence).not.toMatch(/\d\d(\.\d+)? ms/);
});
