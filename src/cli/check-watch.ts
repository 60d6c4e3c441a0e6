/** `bench check --every`: looks at a cluster until it is stopped, and says what changes. */
import { nowMs, orAborted, sleep } from '../base/clock.ts';
import { formatClock, formatDurationMs, parseDurationMs } from '../base/duration.ts';
import { ExitCode, Failure, usage } from '../base/failure.ts';
import { formatCount, formatList } from '../base/figures.ts';
import type { Answer, Cause } from '../checks/answer.ts';
import { type Change, Changes, type DatedCause } from '../checks/changes.ts';
import { describeNewer } from '../checks/newer-version.ts';
import type { MetricLabels, MetricSet } from '../metrics/metric-set.ts';
import { capitalized } from '../report/answer-words.ts';
import { singleLine } from '../report/text.ts';
import type { TypedFlags } from './flags.ts';
import { interrupted, type Interrupts } from './interrupts.ts';
import type { MetricsListener } from './metrics-listener.ts';
import { Progress } from './progress.ts';
import { listenAddress } from './run-options.ts';

/** The cluster as this command reaches it. */
export interface Watched {
  /** A whole check. Throws a Failure if no member responds, with the exit code `inconclusive` if a tunnel may be at fault. */
  check(): Promise<Answer>;
  look(): Promise<Look>;
}

/** What costs the cluster next to nothing. */
export interface Look {
  /** Equal while nothing has changed that a member tells at once. */
  readonly seen: string;
  /** The last whole check, judged by what members did since the look before; null if there was none. */
  readonly answer: Answer | null;
}

export interface WatchOptions {
  readonly everyMs: number;
  /** One JSON object for each change. */
  readonly isJson: boolean;
  readonly progress: Progress;
  /** Shows the findings to Prometheus; null without `--metrics-listen`. */
  readonly metrics: Pick<MetricsListener, 'servePage' | 'close'> | null;
}

type Before = Pick<Answer, 'causes' | 'findings'>;
type State = Pick<Answer, 'verdict' | 'exitCode' | 'meaning' | 'causes' | 'findings' | 'names' | 'newerVersions'>;

/** What no look shows, such as a certificate that ends, is found by a whole check after this time. */
const calmMs = 10 * 60_000;
/** The same while something is wrong: at each look of --every 30s, though timers are not exact. */
const troubledMs = 29_000;
const everyMsMin = 1_000;
const checksMax = 3;
/** The cause while nobody answers. */
const unreachable = 'unreachable';

/** Binds the port of `--metrics-listen`. */
export async function watchOptionsOf(flags: TypedFlags): Promise<WatchOptions> {
  const listen = async (address: string): Promise<MetricsListener> =>
    (await import('./metrics-listener.ts')).MetricsListener.bind(listenAddress('--metrics-listen', address));
  const metricsAt = flags.text('metrics-listen');
  return {
    everyMs: everyMsOf(flags.text('every')!),
    isJson: flags.has('json'),
    progress: new Progress(),
    metrics: metricsAt === null ? null : await listen(metricsAt),
  };
}

export function everyMsOf(text: string): number {
  const everyMs = parseDurationMs(text);
  if (everyMs !== null && everyMs >= everyMsMin) return everyMs;
  throw usage(`--every ${text} must be a duration of at least 1s`, 'for example, use --every 30s');
}

/** Returns the exit code of the last state. */
export async function watchCluster(cluster: Watched, options: WatchOptions, interrupts: Interrupts): Promise<number> {
  const { everyMs, isJson, progress, metrics } = options;
  const { stop } = interrupts;
  // Under nohup it outlives its shell. Only the end of npx, which passes no signal on, is an interrupt.
  interrupts.watch({ parents: process.env['npm_command'] !== undefined });
  const startedMs = nowMs();
  const causes = new Changes();
  let changes = 0;
  let state = await firstState(cluster, stop);
  const first = causes.next(state, nowMs());
  let seen = ''; // unlike any look: the first one leads to another check, for what changed while this one ran
  let [lookedMs, checkedMs] = [startedMs, startedMs];
  let answeredMs = isReached(state) ? Date.now() : 0;
  await metrics?.servePage((set) =>
    addFindings(set, () => ({ findings: state.findings, causes: causes.causes, answeredMs })),
  );
  const newer = describeNewer(state.newerVersions ?? []);
  if (newer !== null) progress.line(`note: ${singleLine(newer)}`);
  tell(state, first, isJson);
  while (!stop.aborted) {
    progress.status(`${clock()}  ${singleLine(state.meaning)}`);
    await sleep(Math.max(everyMs / 2, lookedMs + everyMs - nowMs()), stop);
    if (stop.aborted) break;
    lookedMs = nowMs();
    // Ctrl-C also stops kubectl, so a check that it interrupts would report a failure of the cluster.
    const look = await orAborted(cluster.look(), stop);
    if (look === null) break;
    const known = new Set(causes.causes.map(({ id }) => id));
    const isNews = look.answer?.causes.some(({ id }) => !known.has(id)) ?? false;
    const isDue =
      isNews || look.seen !== seen || lookedMs - checkedMs >= (causes.causes.length === 0 ? calmMs : troubledMs);
    if (isDue) {
      checkedMs = lookedMs;
      const before = { causes: causes.causes, findings: state.findings };
      const steady = await orAborted(steadyState(cluster, before, look.seen), stop);
      if (steady === null) break;
      [state, seen] = steady;
    } else if (isReached(state)) state = look.answer ?? state;
    if (isReached(state)) answeredMs = Date.now();
    const change = causes.next(state, nowMs());
    if (change.began.length + change.ended.length === 0) continue;
    changes++;
    progress.clear();
    tell(state, change, isJson);
  }
  progress.clear();
  await metrics?.close();
  if (!isJson) process.stdout.write(`${summary(nowMs() - startedMs, changes, state)}\n`);
  return state.exitCode;
}

async function firstState(cluster: Watched, stop: AbortSignal): Promise<State> {
  const state = await orAborted(stateOf(cluster, null), stop);
  if (state === null) throw interrupted();
  return state;
}

/** A check during which something happens sees half of it, and is done again. Also returns the look before the last one. */
async function steadyState(cluster: Watched, before: Before, look: string): Promise<[state: State, look: string]> {
  for (let checks = 1; ; checks++) {
    const state = await stateOf(cluster, before);
    const { seen: now } = await cluster.look();
    if (now === look || checks === checksMax || !isReached(state)) return [state, look];
    look = now;
  }
}

/**
 * A cluster that nobody reaches is a state too. What was wrong `before` is not known to be over then. Before the first state it is
 * null, and a user who is refused ends the command.
 */
async function stateOf(cluster: Watched, before: Before | null): Promise<State> {
  try {
    return await cluster.check();
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    const { message: words, exitCode } = thrown;
    const verdict = exitCode === ExitCode.inconclusive ? 'INCONCLUSIVE' : 'FAIL';
    if (before === null && verdict === 'FAIL' && exitCode !== ExitCode.unreachable) throw thrown;
    const cause: Cause = { id: unreachable, members: [], words, remedy: null, explains: [], confidence: 'unknown' };
    const causes = [cause, ...(before?.causes ?? []).filter(({ id }) => id !== unreachable)];
    return { verdict, exitCode, meaning: words, causes, findings: before?.findings ?? [], names: [] };
  }
}

function tell(state: State, change: Change, isJson: boolean): void {
  const { verdict, meaning, names } = state;
  if (isJson) {
    const [began, ended] = [change.began, change.ended].map((causes) =>
      causes.map(({ id, members, words, confidence, sinceMs }) => ({
        ...{ id, members, words, confidence },
        ...(sinceMs === null ? {} : { since: dateOf(sinceMs).toISOString() }),
      })),
    );
    process.stdout.write(`${JSON.stringify({ at: new Date().toISOString(), verdict, meaning, began, ended })}\n`);
    return;
  }
  const lines = [
    ...change.ended.map((cause) => capitalized(endWords(cause), names)),
    ...change.began.map((cause) => capitalized(beginWords(cause), names)),
    ...(state.causes.length === 0 ? [capitalized(meaning, names)] : []),
  ];
  for (const line of lines) process.stdout.write(`${clock()}  ${singleLine(line)}\n`);
}

function beginWords({ words, sinceMs }: DatedCause): string {
  return sinceMs === null ? words : `${words}, since ${clock(dateOf(sinceMs))}`;
}

/** `ms` is a time of the monotonic clock. */
function dateOf(ms: number): Date {
  return new Date(Date.now() - nowMs() + ms);
}

function endWords({ id, members, words, sinceMs }: DatedCause): string {
  if (id === 'members' && members.length > 0)
    return `${formatList(members)} ${members.length === 1 ? 'is' : 'are'} back`;
  if (id === unreachable) return 'the cluster is reachable again';
  return sinceMs === null ? `resolved: ${words}` : `resolved after ${formatDurationMs(nowMs() - sinceMs)}: ${words}`;
}

function isReached({ causes }: State): boolean {
  return !causes.some(({ id }) => id === unreachable);
}

interface Shown extends Pick<Answer, 'findings' | 'causes'> {
  /** When somebody answered last, in Unix milliseconds. */
  readonly answeredMs: number;
}

export function addFindings(set: MetricSet, shown: () => Shown): void {
  set.vector(
    'bench_check_status',
    'gauge',
    '1 if the check currently has this status (warn or fail), 0 otherwise.',
    () =>
      shown().findings.flatMap(({ id: check, status: found, members }) =>
        (['warn', 'fail'] as const).flatMap((status) =>
          namesIn(members).map((member): [MetricLabels, number] => [
            { check, member, status },
            Number(found === status),
          ]),
        ),
      ),
  );
  set.vector('bench_check_cause', 'gauge', '1 for each root cause that is currently diagnosed.', () => {
    const all = shown().causes.flatMap(({ id: cause, members }) =>
      namesIn(members).map((member) => [`${cause} ${member}`, { cause, member }] as const),
    );
    return [...new Map(all).values()].map((labels): [MetricLabels, number] => [labels, 1]);
  });
  const name = 'bench_check_last_success_timestamp_seconds';
  set.gauge(name, 'Unix time at which a member last responded.', () => shown().answeredMs / 1e3);
}

/** An empty name for what is not about single members. */
function namesIn(members: readonly string[] = []): readonly string[] {
  return members.length === 0 ? [''] : members;
}

function summary(ms: number, changes: number, { meaning }: State): string {
  return `${clock()}  watched for ${formatClock(ms)}: ${formatCount(changes, 'change')}; now ${singleLine(meaning)}`;
}

function clock(at = new Date()): string {
  return at.toTimeString().slice(0, 8);
}
