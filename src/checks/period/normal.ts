/** What was normal: during the whole period, for the checks that pass, and during an incident, for what it rules out. */
import type { MemberHistory, Values } from '../../collect/prometheus/period.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { text } from '../../troubles/text/period.gen.ts';
import type { CheckJudgement } from '../check.ts';
import type { Normal } from '../diagnosis/observation.ts';
import type { Profile } from '../profiles.ts';
import { failureCounts } from './consensus.ts';
import type { PeriodCheck } from './events.ts';
import { added, combine, type History, known, largest, peak, quantile, type Span, total, usual } from './history.ts';
import { fsyncMs, roundTripMs } from './latencies.ts';
import { quotaShares, writeRates } from './load.ts';
import { throttledShares } from './resources.ts';

type Measure = (history: History, member: MemberHistory) => Values | undefined;

/** Fewer values may all be the aftermath of an outage. */
const roundTripsMin = 10;

const roundTrips: Measure = (_, { peers }) => combine(Object.values(peers).map(roundTripMs), largest);
const sentRates: Measure = (history, member) => history.perSecond(member, 'sentBytes');

/** The signals are those by which the catalogue rules out a problem (`observed-by`). */
export function normalDuring(history: History, span: Span, profile: Profile): readonly Normal[] {
  const signals: readonly [signal: string, Measure, limit: number, (value: number) => string][] = [
    ['wal-fsync-latency', fsyncMs, profile.fsync.ms, (ms) => text.normal.fsync({ ms })],
    [
      'cpu-quota',
      throttledShares,
      clusterRules['cpu-quota'].limits.throttledShareMin,
      (share) => text.normal.throttled({ share }),
    ],
    [
      'slow-network',
      roundTrips,
      clusterRules['round-trip'].limits.roundTripMsMax,
      (ms) => text.normal.roundTrip({ ms }),
    ],
    ['bulk-reads', sentRates, clusterRules['bulk-reads'].limits.bulkBytesMin, (bytes) => text.normal.sent({ bytes })],
  ];
  return signals.flatMap(([signal, measure, limit, describe]) => {
    const all = history.members.map((member) => measure(history, member));
    const worst = largest(all.map((values) => peak(values, span)));
    // A disk that has stalled completes no fsync, so a member without values is not known to be normal.
    if (all.some((values) => known(values, span).length === 0) || worst > limit) return [];
    return { state: 'normal', signal, members: history.members.map(({ name }) => name), summary: describe(worst) };
  });
}

/** The result of each check if it found no incident. A level that is bad throughout the period is a warning. */
export function judgeLevels(history: History, profile: Profile): Readonly<Record<PeriodCheck, CheckJudgement>> {
  const judge = (
    check: PeriodCheck,
    measure: Measure,
    judgeValues: (values: Values) => Omit<CheckJudgement, 'status'> & Partial<CheckJudgement>,
    reduce = largest,
  ): CheckJudgement => {
    const values = combine(
      history.members.map((member) => measure(history, member)),
      reduce,
    );
    return known(values).length === 0
      ? { status: 'skip', evidence: text.missing[check] }
      : { status: 'pass', ...judgeValues(values) };
  };
  const above = (measure: Measure, limit: number): readonly MemberHistory[] =>
    history.members.filter((member) => quantile(measure(history, member), 0.5) > limit);
  return {
    members: judge(
      'members',
      (_, { series }) => series.startTime,
      () => ({ evidence: text.levels.members }),
    ),
    leader: judge(
      'leader',
      (_, { series }) => series.hasLeader,
      () => ({ evidence: text.levels.leader }),
    ),
    disk: judge('disk', fsyncMs, (values) => {
      const members = above(fsyncMs, profile.fsync.ms);
      const facts = { usualMs: quantile(values, 0.5), peakMs: peak(values), limitMs: profile.fsync.ms, members };
      return members.length > 0
        ? { status: 'warn', members, evidence: text.levels.slowDisk(facts) }
        : { evidence: text.levels.disk(facts) };
    }),
    cpu: judge('cpu', throttledShares, (values) => ({ evidence: text.normal.throttled({ share: peak(values) }) })),
    network: judge('network', roundTrips, (values) => {
      const limitMs = clusterRules['round-trip'].limits.roundTripMsMax;
      const facts = { usualMs: usual(values), limitMs };
      return facts.usualMs > limitMs && known(values).length >= roundTripsMin
        ? { status: 'warn', evidence: text.levels.slowNetwork(facts) }
        : { evidence: text.levels.network(facts) };
    }),
    quota: judge('quota', quotaShares, (values) => {
      const share = known(values).at(-1)!;
      return {
        status: share >= clusterRules['quota-used'].limits.quotaShareWarn ? 'warn' : 'pass',
        evidence: text.levels.quota({ share }),
      };
    }),
    load: judge('load', writeRates, (values) => ({
      evidence: text.levels.load({ usualPerSec: quantile(values, 0.5), peakPerSec: peak(values) }),
    })),
    requests: judge(
      'requests',
      failureCounts,
      (values) => ({ evidence: text.levels.requests({ count: total(values) }) }),
      added,
    ),
  };
}
