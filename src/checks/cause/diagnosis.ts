/**
 * Finds out why requests failed or were late. Each suspect becomes an observation with the share of these requests that it explains, and
 * the diagnosis engine picks the cause. Without a cause, the result says what was ruled out.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { maxOf, minOf } from '../../base/extremes.ts';
import { formatShare } from '../../base/figures.ts';
import { groupBy } from '../../base/group-by.ts';
import { largestKnown } from '../../bench/measure/statistics.ts';
import { cpuFractionFull, stealFractionMax } from '../../bench/result/other-users.ts';
import { increments } from '../../bench/result/server-summary.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { diagnose as findRoots, explainedShareMin } from '../diagnosis/diagnose.ts';
import type { Abnormal } from '../diagnosis/observation.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { diskFigures } from '../run/server-checks.ts';
import { joined, overlaps, secondMs, type Span, whenWords, withSpans } from '../run/span.ts';
import type { Breach } from '../run/thresholds.ts';
import { lastingCause, type RunCause } from '../verdict.ts';
import { reachedLimits, saturatedResources } from './ceiling-suspects.ts';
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
import { maintenanceSuspects, snapshots } from './maintenance-suspects.ts';
import { memberSuspects, networkStalls } from './member-suspects.ts';
import { pageFaults } from './memory-suspects.ts';
import { refusalSuspects } from './refusals.ts';
import { fullHost, slowDisk, slowLocalWal, standstill, stolenCpu } from './resource-suspects.ts';
import type { CauseContext, Suspect } from './suspect.ts';
import { clientsWereBusy, countOf, lateSeconds, troubleOf } from './trouble.ts';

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
  networkStalls,
  maintenanceSuspects,
  reachedLimits,
  memberSuspects,
  snapshots,
  slowNetwork,
  saturatedResources,
  pageFaults,
  (context) => (context.summary.model === 'closed' ? [] : fewClients(context)),
  slowLocalWal,
  fullHost,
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
  maintenanceSuspects,
  reachedLimits,
  memberSuspects,
  (context) => fullHost(context, Infinity),
  slowDisk,
  slowWatchers,
];

/** Explains why the server does not keep these thresholds. Requests that the generator itself held up say nothing about that. */
export function diagnose(evidence: RunEvidence, breaches: readonly Breach[]): Diagnosis {
  const all = troubleOf(evidence, breaches);
  const wasHeldUp = heldUpBy(evidence, generatorStops(evidence));
  const others = all.filter((each) => !wasHeldUp(each));
  const trouble = others.length > 0 ? others : all;
  const context = { ...evidence, trouble, queued: clientsWereBusy(evidence, trouble) };
  const finders = breaches.every(({ id }) => id.startsWith('event-')) ? eventSuspectsOf : suspectsOf;
  const suspects = finders.flatMap((find) => find(context));
  const causes = causesOf(context, suspects);
  return { causes, why: explanation(context, causes) };
}

/** The events of a drill explain its stalls, but not a shortfall that began before them. */
export function diagnoseDrill(evidence: RunEvidence, breaches: readonly Breach[]): Diagnosis {
  const trouble = troubleOf(evidence, breaches);
  const context = { ...evidence, trouble, queued: clientsWereBusy(evidence, trouble) };
  const precedesEvents = ({ round, fromMs }: Span): boolean => {
    const [first] = evidence.rounds.find((each) => each.round === round)?.drill?.events ?? [];
    return fromMs + 2 * secondMs < (first?.fromMs ?? 0);
  };
  const ceilings = [...reachedLimits(context), ...saturatedResources(context)];
  const suspects = ceilings.filter(({ spans }) => spans.some(precedesEvents));
  const causes = causesOf(context, suspects);
  return { causes, why: causes.length === 0 ? [] : explanation(context, causes) };
}

/** Explains why bench itself was late. */
export function diagnoseGenerator(evidence: RunEvidence): Diagnosis {
  const context = { ...evidence, trouble: lateSeconds(evidence.rounds), queued: false };
  // On a full host a generator that needs most of a core may get none.
  const causes = causesOf(context, [...standstill(context), ...stolenCpu(context), ...fullHost(context, 1_000)]);
  const cause = causes[0]?.words ?? text.run.generatorLimit;
  return { causes, why: [text.run.because({ isFirst: true, cause })] };
}

/** The suspects that the causal graph relates to each other. */
const problems: Readonly<Record<string, TroubleId>> = {
  'member-down': 'member-down',
  'member-restarted': 'member-down',
  'member-silent': 'member-hangs',
  defragmentation: 'defragmentation',
  'wal-fsync-latency': 'slow-disk',
  'leader-changes': 'elections',
  'member-slow': 'slow-requests',
};

/** Keeps the spans of different rounds apart on one time axis. */
const roundMs = 1e10;

function signalOf(suspect: Suspect, { trouble, rounds }: CauseContext): Abnormal & { readonly suspect: Suspect } {
  const { id, member, spans, explains } = suspect;
  const times = spans.flatMap(({ round, fromMs, toMs }) => [round * roundMs + fromMs, round * roundMs + toMs]);
  const [first] = spans;
  const series = rounds.find(({ round }) => round === first?.round)?.server.series;
  const samples = series?.find(({ endpoint }) => endpoint === member)?.samples ?? [];
  const byKind = [...groupBy(trouble, ({ kind }) => kind)];
  return {
    state: 'abnormal',
    signal: id,
    problem: problems[id] ?? null,
    effect: 'slow',
    members: member === null ? [] : [member],
    roles: samples.findLast(({ atMs }) => atMs <= first!.fromMs)?.isLeader === true ? ['leader'] : [],
    ...(first && { interval: { fromMs: minOf(times), toMs: maxOf(times), isOngoing: false } }),
    shares: Object.fromEntries(byKind.map(([kind, all]) => [kind, countOf(all.filter(explains)) / countOf(all)])),
    suspect,
  };
}

/** One cause, and a second one if it leaves another kind of affected requests mostly unexplained. */
function causesOf(context: CauseContext, suspects: readonly Suspect[]): readonly RunCause[] {
  const kinds = [...new Set(context.trouble.map(({ kind }) => kind))];
  const diagnoses = findRoots<Abnormal & { readonly suspect?: Suspect }>([
    ...suspects.map((suspect) => signalOf(suspect, context)),
    ...kinds.map((signal) => ({ state: 'abnormal', signal, problem: null, effect: 'slow', members: [] }) as const),
  ]);
  const causes: RunCause[] = [];
  for (const kind of kinds) {
    const found = diagnoses.find(({ effects }) => effects.some(({ signal }) => signal === kind));
    if (found === undefined || causes.some(({ shares }) => shares.some((each) => each.kind === kind))) continue;
    const { root, effects, confidence } = found;
    const suspect = root.suspect!;
    const shares = kinds.map((each) => ({
      kind: each,
      share: Math.max(...[root, ...effects].map((seen) => seen.shares?.[each] ?? 0)),
    }));
    causes.push({
      ...lastingCause(suspect.id, suspect.member, suspect),
      ...joined(suspect.spans).map(({ fromMs, toMs }) => ({ fromMs, toMs }))[0],
      shares: shares.filter(({ share }) => share > explainedShareMin),
      confidence,
      isCeiling: suspect.isCeiling === true,
    });
  }
  return causes;
}

function explanation(context: CauseContext, causes: readonly RunCause[]): readonly string[] {
  const found = causes.flatMap(({ words: cause, shares, confidence }, i) => {
    const parts = shares.map(({ kind, share }) =>
      share > 0.995 ? text.run.all[kind] : text.run.some[kind]({ share }),
    );
    const claim =
      confidence === 'confirmed' ? text.run.because({ isFirst: i === 0, cause }) : text.run.symptom({ symptom: cause });
    return [claim, text.run.explains({ parts })];
  });
  if (causes.some(({ confidence }) => confidence === 'confirmed')) return found;
  const kinds = [...new Set(context.trouble.map(({ kind }) => kind))];
  const when = kinds.length === 0 ? null : whenWords(context.trouble, context.rounds);
  return [
    ...(causes.length === 0 ? [text.run.unknown({ kinds, when })] : found),
    text.run.ruledOut({ figures: ruledOut(context).join(', ') }),
    ...(isWayKnown(context) ? [] : [text.run.checkNetwork]),
  ];
}

/** A longer round trip between hosts means another region. */
const sameRegionMsMax = 50;

/** What was ruled out, with the values while requests waited: `no leader change`, `WAL fsync p99 2 ms`. */
function ruledOut({ rounds, trouble, target }: CauseContext): readonly string[] {
  // The interval of the first sample has no known start.
  const whileWaiting = <T extends { readonly atMs: number }>(round: number, samples: readonly T[]): T[] =>
    withSpans(round, samples).flatMap(([sample, span], i) => (i > 0 && overlaps(span, trouble) ? [sample] : []));
  const members = rounds.flatMap(({ round, server }) => server.series.map(({ samples }) => ({ round, samples })));
  const scrapes = members.flatMap(({ round, samples }) => whileWaiting(round, samples));
  const ofHost = rounds.flatMap(({ round, host }) => whileWaiting(round, host.samples));
  const sameLeader = members.every(({ samples }) => increments(samples, 'leaderChangesTotal').length === 0);
  const probed = target.sharesHost ? [] : scrapes;
  return [
    ...(sameLeader && members.some(({ samples }) => samples.length > 0) ? [text.run.sameLeader] : []),
    ...diskFigures.flatMap(({ rule, what, field }) =>
      describePeak(scrapes, field, { what: `${what} p99`, limit: rule.limits.ms, format: formatDurationMs }),
    ),
    ...describePeak(probed, 'smallCallMs', {
      what: text.run.smallCall,
      limit: sameRegionMsMax,
      format: formatDurationMs,
    }),
    ...describePeak(ofHost, 'cpuFraction', { what: text.run.cpuUse, limit: cpuFractionFull, format: formatShare }),
    ...describePeak(ofHost, 'stealFraction', { what: 'steal', limit: stealFractionMax, format: formatShare }),
  ];
}

/** Empty if the largest value is unknown, or above its limit, which rules nothing out. */
function describePeak<Field extends string>(
  samples: readonly Partial<Record<NoInfer<Field>, number | null | undefined>>[],
  field: Field,
  { what, limit, format }: { what: string; limit: number; format: (value: number) => string },
): readonly string[] {
  const peak = largestKnown(samples.map((sample) => sample[field] ?? null));
  return peak === null || peak > limit ? [] : [`${what} ${format(Math.max(0, peak))}`];
}
