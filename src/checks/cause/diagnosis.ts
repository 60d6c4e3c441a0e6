/**
 * Finds out why requests failed or were late. The cause is the suspect that explains the most of them, and more than
 * half. Others are only warnings. Without a cause the diagnosis says what was ruled out.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatList, formatShare } from '../../base/figures.ts';
import { median } from '../../bench/measure/statistics.ts';
import { cpuFractionFull, stealFractionMax } from '../../bench/result/other-users.ts';
import type { HostSample, ServerSample } from '../../bench/result/result.ts';
import { increments } from '../../bench/result/server-summary.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { diskFigures } from '../run/server-checks.ts';
import { lastingCause, type RunCause } from '../verdict.ts';
import { heldUpBy } from './excuse.ts';
import { faultSuspects } from './fault-suspects.ts';
import { generatorStops } from './hindrances.ts';
import {
  fewClients,
  isWayKnown,
  lowOffer,
  overload,
  shortTimeout,
  slowMember,
  slowNetwork,
  slowWatchers,
} from './load-suspects.ts';
import { memberSuspects, networkStalls } from './member-suspects.ts';
import { refusalSuspects } from './refusals.ts';
import { fullHost, slowDisk, standstill, stolenCpu } from './resource-suspects.ts';
import { joined, sharedMs, whenWords } from '../run/span.ts';
import type { CauseContext, Suspect } from './suspect.ts';
import { type Breach, clientsWereBusy, countOf, lateSeconds, type Trouble, troubleOf } from './trouble.ts';

export interface Diagnosis {
  /** None, one, or one for failed requests and one for late ones. */
  readonly causes: readonly RunCause[];
  /** `because http://… went down at 0:08` and `this explains all failed requests`, or `cause unknown` and `ruled out: …` */
  readonly why: readonly string[];
}

/** From root causes to symptoms. If two suspects explain about the same, the first one is the cause. */
const suspectsOf: readonly ((context: CauseContext) => readonly Suspect[])[] = [
  refusalSuspects,
  faultSuspects,
  shortTimeout,
  (context) => (context.summary.model === 'closed' ? [] : fewClients(context)),
  networkStalls,
  memberSuspects,
  slowNetwork,
  (context) => fullHost(context),
  slowDisk,
  slowMember,
  fewClients,
  overload,
  slowWatchers,
  lowOffer,
];

/**
 * For events that came late while the requests were quick. One put is an event for each watcher, so on a full machine they
 * can queue for seconds.
 */
const eventSuspectsOf: typeof suspectsOf = [
  faultSuspects,
  memberSuspects,
  (context) => fullHost(context, Infinity),
  slowDisk,
  slowWatchers,
];

const explainedMin = 0.5;
const aboutAsMuch = 0.1;

/** Explains why the server does not keep these thresholds. Requests that the generator itself held up say nothing about that. */
export function diagnose(evidence: RunEvidence, breaches: readonly Breach[]): Diagnosis {
  const all = troubleOf(evidence, breaches);
  const wasHeldUp = heldUpBy(evidence, generatorStops(evidence));
  const others = all.filter((each) => !wasHeldUp(each));
  const trouble = others.length > 0 ? others : all;
  const context = { ...evidence, trouble, queued: clientsWereBusy(evidence, trouble) };
  const finders = breaches.every(({ id }) => id.startsWith('event-')) ? eventSuspectsOf : suspectsOf;
  const causes = causesOf(
    context,
    finders.flatMap((find) => find(context)),
  );
  return { causes, why: causes.length === 0 ? unknownWords(context) : becauseWords(causes) };
}

/** Explains why bench itself was late. */
export function diagnoseGenerator(evidence: RunEvidence): Diagnosis {
  const context = { ...evidence, trouble: lateSeconds(evidence.rounds), queued: false };
  // On a full host a generator that needs most of a core may get none.
  const causes = causesOf(context, [...standstill(context), ...stolenCpu(context), ...fullHost(context, 1_000)]);
  return {
    causes,
    why: [`because ${causes[0]?.words ?? 'this is more than bench can send from here'}`],
  };
}

/** Returns one cause, or a second one if half or more of another kind of trouble is left unexplained. */
function causesOf({ trouble }: CauseContext, suspects: readonly Suspect[]): readonly RunCause[] {
  const kinds = [...new Set(trouble.map(({ kind }) => kind))];
  const causes: RunCause[] = [];
  for (const kind of kinds) {
    if (causes.some(({ shares }) => shares.some((each) => each.kind === kind))) continue;
    const suspect = mostLikely(kind, trouble, suspects);
    if (suspect === null) continue;
    const shares = kinds.map((each) => ({ kind: each, share: explainedShare(each, trouble, suspect) }));
    causes.push({
      ...lastingCause(suspect.id, suspect.member, suspect),
      ...joined(suspect.spans).map(({ fromMs, toMs }) => ({ fromMs, toMs }))[0],
      shares: shares.filter(({ share }) => share > explainedMin),
    });
  }
  return causes;
}

/** Among the suspects that explain more than half: the first one that explains about as much as the best. */
function mostLikely(kind: Trouble['kind'], trouble: readonly Trouble[], suspects: readonly Suspect[]): Suspect | null {
  const shares = suspects.map((suspect) => explainedShare(kind, trouble, suspect));
  const most = Math.max(...shares);
  return suspects.find((_, i) => shares[i]! > explainedMin && shares[i]! >= most - aboutAsMuch) ?? null;
}

function explainedShare(kind: Trouble['kind'], trouble: readonly Trouble[], suspect: Suspect): number {
  const ofKind = trouble.filter((each) => each.kind === kind);
  return countOf(ofKind.filter((each) => suspect.explains(each))) / countOf(ofKind);
}

const nouns: Readonly<Record<Trouble['kind'], readonly [all: string, some: string]>> = {
  failed: ['all failed requests', 'failed requests'],
  late: ['the whole delay', 'delay'],
  missing: ['the whole shortfall', 'shortfall'],
};

function becauseWords(causes: readonly RunCause[]): readonly string[] {
  return causes.flatMap(({ words, shares }, i) => {
    const parts = shares.map(({ kind, share }) => {
      const [all, some] = nouns[kind];
      return share > 0.995 ? all : `${formatShare(share)} of the ${some}`;
    });
    return [`${i === 0 ? '' : 'and '}because ${words}`, `this explains ${formatList(parts)}`];
  });
}

function unknownWords(context: CauseContext): readonly string[] {
  const kinds = [...new Set(context.trouble.map(({ kind }) => kind))].join(' and ');
  const when = kinds === '' ? '' : ` (${kinds} requests ${whenWords(context.trouble, context.rounds)})`;
  return [
    `cause unknown${when}`,
    `ruled out: ${ruledOut(context).join(', ')}`,
    ...(isWayKnown(context) ? [] : ['look at the network between bench and the server']),
  ];
}

interface Figure<Sample> {
  readonly what: string;
  readonly of: (sample: Sample) => number | null;
  readonly limit: number;
  readonly format: (value: number) => string;
}

const ofServer = diskFigures.map(({ rule, what, field }): Figure<ServerSample> => {
  return { what: `${what} p99`, of: (at) => at[field], limit: rule.limits.ms, format: formatDurationMs };
});
/** Only between machines. A round trip above this is another region. */
const way: Figure<ServerSample> = {
  what: 'fastest small call',
  of: (at) => at.smallCallMs ?? null,
  limit: 50,
  format: formatDurationMs,
};
const ofHost: readonly Figure<HostSample>[] = [
  { what: 'CPU use', of: (at) => at.cpuFraction, limit: cpuFractionFull, format: formatShare },
  { what: 'steal', of: (at) => at.stealFraction, limit: stealFractionMax, format: formatShare },
];

/**
 * What was ruled out, with the values while requests waited: `no leader change`, `WAL fsync p99 2 ms`, `CPU use 97 % as
 * at other times`.
 */
function ruledOut(context: CauseContext): readonly string[] {
  const members = context.rounds.flatMap(({ round, server }) =>
    server.series.map(({ samples }) => ({ round, samples })),
  );
  const hosts = context.rounds.map(({ round, host }) => ({ round, samples: host.samples }));
  const sameLeader = members.every(({ samples }) => increments(samples, 'leaderChangesTotal').length === 0);
  return [
    ...(sameLeader && members.some(({ samples }) => samples.length > 0) ? ['no leader change'] : []),
    ...ofServer.flatMap((figure) => figureWords(context, members, figure)),
    ...(context.target.sharesHost ? [] : figureWords(context, members, way)),
    ...ofHost.flatMap((figure) => figureWords(context, hosts, figure)),
  ];
}

interface Series<Sample> {
  readonly round: number;
  readonly samples: readonly Sample[];
}

/** The largest value while requests waited. If it is above its limit, also why it is not the cause. */
function figureWords<Sample extends { readonly atMs: number }>(
  { trouble }: CauseContext,
  series: readonly Series<Sample>[],
  { what, of, limit, format }: Figure<Sample>,
): readonly string[] {
  let meanwhile: number | null = null;
  const otherwise: number[] = [];
  for (const { round, samples } of series) {
    for (const [i, sample] of samples.entries()) {
      const value = of(sample);
      if (value === null) continue;
      const span = { round, fromMs: samples[i - 1]?.atMs ?? sample.atMs, toMs: sample.atMs };
      if (trouble.some((each) => sharedMs(each, span) > 0)) meanwhile = Math.max(meanwhile ?? 0, value);
      else otherwise.push(value);
    }
  }
  if (meanwhile === null) return [];
  const harmless = (median(otherwise) ?? 0) >= meanwhile / 2 ? ' as at other times' : ', too little to explain it';
  return [`${what} ${format(meanwhile)}${meanwhile > limit ? harmless : ''}`];
}
