/**
 * Finds out why requests failed or were late. Each suspect becomes an observation with the share of these requests that it explains, and
 * the diagnosis engine picks the cause. Without a cause, the result says what was ruled out.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { maxOf, minOf } from '../../base/extremes.ts';
import { formatShare } from '../../base/figures.ts';
import { cpuFractionFull, stealFractionMax } from '../../bench/result/other-users.ts';
import type { HostSample, ServerSample } from '../../bench/result/result.ts';
import { increments } from '../../bench/result/server-summary.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { diagnose as findRoots, explainedShareMin } from '../diagnosis/diagnose.ts';
import type { Abnormal } from '../diagnosis/observation.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { diskFigures } from '../run/server-checks.ts';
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
import { joined, secondMs, sharedMs, type Span, whenWords } from '../run/span.ts';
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
  const causes = causesOf(
    context,
    finders.flatMap((find) => find(context)),
  );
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
  const causes = causesOf(
    context,
    ceilings.filter(({ spans }) => spans.some(precedesEvents)),
  );
  return { causes, why: causes.length === 0 ? [] : explanation(context, causes) };
}

/** Explains why bench itself was late. */
export function diagnoseGenerator(evidence: RunEvidence): Diagnosis {
  const context = { ...evidence, trouble: lateSeconds(evidence.rounds), queued: false };
  // On a full host a generator that needs most of a core may get none.
  const causes = causesOf(context, [...standstill(context), ...stolenCpu(context), ...fullHost(context, 1_000)]);
  return {
    causes,
    why: [text.run.because({ isFirst: true, cause: causes[0]?.words ?? text.run.generatorLimit })],
  };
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
  const { id, member, spans } = suspect;
  const times = spans.flatMap(({ round, fromMs, toMs }) => [round * roundMs + fromMs, round * roundMs + toMs]);
  const [first] = spans;
  const series = rounds.find(({ round }) => round === first?.round)?.server.series;
  const samples = series?.find(({ endpoint }) => endpoint === member)?.samples ?? [];
  const kinds = [...new Set(trouble.map(({ kind }) => kind))];
  return {
    state: 'abnormal',
    signal: id,
    problem: problems[id] ?? null,
    effect: 'slow',
    members: member === null ? [] : [member],
    roles: samples.findLast(({ atMs }) => atMs <= first!.fromMs)?.isLeader === true ? ['leader'] : [],
    ...(first && { interval: { fromMs: minOf(times), toMs: maxOf(times), isOngoing: false } }),
    shares: Object.fromEntries(kinds.map((kind) => [kind, explainedShare(kind, trouble, suspect)])),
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

function explainedShare(kind: Trouble['kind'], trouble: readonly Trouble[], suspect: Suspect): number {
  const ofKind = trouble.filter((each) => each.kind === kind);
  return countOf(ofKind.filter((each) => suspect.explains(each))) / countOf(ofKind);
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
  what: text.run.smallCall,
  of: (at) => at.smallCallMs ?? null,
  limit: 50,
  format: formatDurationMs,
};
const ofHost: readonly Figure<HostSample>[] = [
  { what: text.run.cpuUse, of: (at) => at.cpuFraction, limit: cpuFractionFull, format: formatShare },
  { what: 'steal', of: (at) => at.stealFraction, limit: stealFractionMax, format: formatShare },
];

/** What was ruled out, with the values while requests waited: `no leader change`, `WAL fsync p99 2 ms`. */
function ruledOut(context: CauseContext): readonly string[] {
  const members = context.rounds.flatMap(({ round, server }) =>
    server.series.map(({ samples }) => ({ round, samples })),
  );
  const hosts = context.rounds.map(({ round, host }) => ({ round, samples: host.samples }));
  const sameLeader = members.every(({ samples }) => increments(samples, 'leaderChangesTotal').length === 0);
  return [
    ...(sameLeader && members.some(({ samples }) => samples.length > 0) ? [text.run.sameLeader] : []),
    ...ofServer.flatMap((figure) => figureWords(context, members, figure)),
    ...(context.target.sharesHost ? [] : figureWords(context, members, way)),
    ...ofHost.flatMap((figure) => figureWords(context, hosts, figure)),
  ];
}

interface Series<Sample> {
  readonly round: number;
  readonly samples: readonly Sample[];
}

/** The largest value while requests waited. A value above its limit rules nothing out. */
function figureWords<Sample extends { readonly atMs: number }>(
  { trouble }: CauseContext,
  series: readonly Series<Sample>[],
  { what, of, limit, format }: Figure<Sample>,
): readonly string[] {
  let meanwhile: number | null = null;
  for (const { round, samples } of series) {
    for (const [i, sample] of samples.entries()) {
      const value = of(sample);
      if (value === null) continue;
      const span = { round, fromMs: samples[i - 1]?.atMs ?? sample.atMs, toMs: sample.atMs };
      if (trouble.some((each) => sharedMs(each, span) > 0)) meanwhile = Math.max(meanwhile ?? 0, value);
    }
  }
  return meanwhile === null || meanwhile > limit ? [] : [`${what} ${format(meanwhile)}`];
}
