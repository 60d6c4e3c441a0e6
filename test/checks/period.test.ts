/** The diagnosis of a period, replayed from what a real Prometheus recorded (test/causes/period/main.ts). */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { type Answer, blockOf } from '../../src/checks/answer.ts';
import { profiles } from '../../src/checks/profiles.ts';
import type { SeriesId } from '../../src/collect/prometheus/period-series.ts';
import type { PeriodEvidence, SeriesSet, Values } from '../../src/collect/prometheus/period.ts';
import type { Recording } from '../causes/period/record.ts';
import { score } from '../causes/period/score.ts';
import { judgePeriod } from '../tools/judges.ts';

const folder = join(import.meta.dirname, '../causes/period/recordings');
const recordings = readdirSync(folder).map((file) => ({
  name: file.replace('.json.br', ''),
  ...(JSON.parse(brotliDecompressSync(readFileSync(join(folder, file))).toString()) as Recording),
}));

const judge = (evidence: PeriodEvidence): Answer => judgePeriod(evidence, profiles.etcd);
const problemsOf = ({ causes }: Answer): readonly string[] => causes.map(({ id }) => id);

/** A null result drops the series. */
function mapSeries(evidence: PeriodEvidence, change: (values: Values, id: SeriesId) => Values | null): PeriodEvidence {
  const mapSet = (set: SeriesSet): SeriesSet =>
    Object.fromEntries(Object.entries(set).map(([id, values]) => [id, change(values, id as SeriesId) ?? undefined]));
  const members = evidence.members.map(({ series, peers, ...member }) => ({
    ...member,
    series: mapSet(series),
    peers: Object.fromEntries(Object.entries(peers).map(([id, set]) => [id, mapSet(set)])),
  }));
  return { ...evidence, members };
}

/** The 5 s scrapes around one fault, in seconds from its start. The fault lasts 35 s. */
function excerpt(fault: string, from = -25, to = 80): PeriodEvidence {
  const { truth, evidence } = recordings.find((each) => each.truth.incidents.some((one) => one.fault === fault))!;
  const { start } = truth.incidents.find((one) => one.fault === fault)!;
  const { range } = evidence[1]!;
  const stepAt = (seconds: number): number => Math.round((start + seconds - range.start) / range.step);
  const [first, last] = [stepAt(from), stepAt(to)];
  return {
    ...mapSeries(evidence[1]!, (values) => values.slice(first, last + 1)),
    range: { start: range.start + first * range.step, end: range.start + last * range.step, step: range.step },
  };
}

/** Adds the series that `extra` derives from each member's own. */
function withSeries(evidence: PeriodEvidence, extra: (series: SeriesSet) => SeriesSet): PeriodEvidence {
  const members = evidence.members.map((each) => ({ ...each, series: { ...each.series, ...extra(each.series) } }));
  return { ...evidence, members };
}

describe('the diagnosis of faults that Prometheus recorded', () => {
  /** The hosts were overloaded, and only 55 s separate the faults. */
  const misses: Readonly<Record<string, readonly string[]>> = {
    'etcd-3.6 15': ['slow-link'],
    'etcd-3.6-oom 5': ['mildly-throttled'],
  };
  const cases = recordings.flatMap(({ evidence, ...rest }) => evidence.map((each) => ({ ...rest, evidence: each })));

  it.each(cases)(
    'finds the cause, member and time of each, apart from known misses, in the recording $name with scrapes every $evidence.scrapeSeconds s',
    ({ name, truth, evidence }) => {
      const { wrong, spurious } = score(judge(evidence), truth);
      expect(
        wrong.map((line) => line.split(':')[0]),
        wrong.join('\n'),
      ).toEqual(misses[`${name} ${evidence.scrapeSeconds}`] ?? []);
      expect(spurious).toEqual([]);
    },
  );
});

describe('the verdict for a past period', () => {
  it.each([
    ['slow-disk', 'slow-disk'],
    ['killed-leader', 'member-down'],
    ['lost-quorum', 'member-down'],
    ['partitioned-follower', 'cut-off'],
    ['full-partition', 'no-way-between'],
    ['full-quota', 'quota'],
  ])('is FAIL while the recorded fault "%s" persists, and WARNING when it is over', (fault, problem) => {
    const [during, after] = [judge(excerpt(fault, -25, 30)), judge(excerpt(fault))];
    expect([during.verdict, during.exitCode, problemsOf(during)]).toEqual(['FAIL', 1, [problem]]);
    expect([after.verdict, after.exitCode, problemsOf(after)]).toEqual(['WARNING', 0, [problem]]);
  });

  it.each(['leader-transfer', 'rolling-restart', 'blocked-scrapes'])(
    'is PASS for the harmless recorded event "%s"',
    (fault) => {
      expect(judge(excerpt(fault, -10)).verdict).toBe('PASS');
    },
  );

  it('does not pass if Prometheus warns about partial results', () => {
    const answer = judge({ ...excerpt('leader-transfer', -10), warnings: ['store 1 is down'] });
    expect([answer.verdict, answer.cuts?.[0]]).toEqual(['INCONCLUSIVE', expect.stringContaining('store 1 is down')]);
  });

  it('is inconclusive without data', () => {
    const answer = judge(mapSeries(excerpt('slow-disk'), () => null));
    expect([answer.verdict, answer.causes]).toEqual(['INCONCLUSIVE', []]);
  });

  it("does not mistake a gap in Prometheus's data for an outage", () => {
    const gap = (values: Values): Values => values.map((value, i) => (i > 3 && i < 12 ? null : value));
    const answer = judge(mapSeries(excerpt('leader-transfer', 10), gap));
    expect([answer.verdict, answer.causes]).toEqual(['INCONCLUSIVE', []]);
  });
});

it.each([
  ['slow-leader-disk', 'slow-disk'],
  ['killed-follower', 'member-down'],
  ['partitioned-leader', 'cut-off'],
  ['full-quota', 'quota'],
])(
  'the recorded fault "%s" is diagnosed as "%s" with only the metrics of OpenShift\'s minimal profile',
  (fault, problem) => {
    const kept =
      /^(up|scrapeSeconds|startTime|fsyncs|commits|roundTrips|databaseBytes|quotaBytes|hasLeader|isLeader|failed|rejected)/;
    const evidence = mapSeries(excerpt(fault), (values, id) => (kept.test(id) ? values : null));
    expect(problemsOf(judge(evidence))).toEqual([problem]);
  },
);

it.each<[string, string, (series: SeriesSet) => SeriesSet]>([
  [
    'throttled-follower',
    'cpu-quota',
    ({ up }) => ({ cpuPeriods: up!.map(() => 50), throttledPeriods: up!.map((share) => (share === 0 ? 49 : 0)) }),
  ],
  ['killed-follower', 'out-of-memory', ({ up }) => ({ wasOomKilled: up!.map(() => 1) })],
])(
  'container metrics in Prometheus confirm that the recorded fault "%s" has the cause "%s"',
  (fault, problem, extra) => {
    expect(judge(withSeries(excerpt(fault), extra)).causes).toMatchObject([{ id: problem, confidence: 'confirmed' }]);
  },
);

it('every occurrence of a problem that recurs 250 times is counted', () => {
  const once = excerpt('slow-disk');
  const { start, end, step } = once.range;
  const evidence = {
    ...mapSeries(once, (values) => Array.from({ length: 250 }, () => values).flat()),
    range: { start, end: start + 250 * (end - start + step) - step, step },
  };
  expect(blockOf(judge(evidence), 'period')!.incidents.map(({ occurrences }) => occurrences?.length)).toEqual([250]);
});

it('a loss of quorum is listed before other incidents', () => {
  const answer = judge(excerpt('lost-quorum'));
  expect(blockOf(answer, 'period')!.incidents[0]!.title).toBe('Quorum lost');
  expect(answer.causes[0]!.words).toMatch(/^[^a-z]+to[^a-z]+: the cluster had no quorum/);
});

it('a recurring incident is reported once, with a list of its occurrences', () => {
  const once = excerpt('slow-disk');
  const { start, end, step } = once.range;
  const range = { start, end: end + 2 * (end - start + step), step };
  const answer = judge({ ...mapSeries(once, (values) => [...values, ...values, ...values]), range });
  const disks = blockOf(answer, 'period')!.incidents.filter((_, i) => answer.causes[i]!.id === 'slow-disk');
  expect(disks.map(({ occurrences }) => occurrences!.length)).toEqual([3]);
});
