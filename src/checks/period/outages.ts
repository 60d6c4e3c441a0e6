/**
 * Members that restarted or stopped responding. A failed scrape alone proves nothing, because the path from Prometheus may be at
 * fault: a new start time or the member's peers must confirm it.
 */
import { maxOf } from '../../base/extremes.ts';
import type { SeriesId } from '../../collect/prometheus/period-series.ts';
import type { MemberHistory, Values } from '../../collect/prometheus/period.ts';
import { periodRules } from '../../troubles/rules.gen.ts';
import { text } from '../../troubles/text/period.gen.ts';
import type { PeriodEvent } from './events.ts';
import { added, largest, combine, contains, cover, type History, known, peak, quantile, type Span, stepsOf, total } from './history.ts';

const { limits } = periodRules.members;

export interface Outages {
  readonly events: readonly PeriodEvent[];
  /** Scrapes failed, and nothing confirms that the member did. */
  readonly blindSpots: readonly { readonly member: MemberHistory; readonly span: Span }[];
}

interface Gap {
  readonly history: History;
  readonly member: MemberHistory;
  readonly span: Span;
  /** For how long scrapes failed. */
  readonly ms: number;
}

type Explanation = Pick<PeriodEvent, 'kind' | 'summary' | 'count'>;

export function findOutages(history: History): Outages {
  const gaps = history.members.flatMap((member) => gapsOf(history, member));
  const explained = gaps.map((gap) => ({ ...gap, why: explainRestart(gap) ?? explainSilence(gap) }));
  const events = explained.flatMap(({ member, span, why }) => (why === null ? [] : { ...why, members: [member], span }));
  return {
    events: [...withRollingRestarts(history, events), ...unscrapedOutages(history)],
    blindSpots: explained.filter(({ why }) => why === null),
  };
}

function gapsOf(history: History, member: MemberHistory): readonly Gap[] {
  const restarts = new Set(history.restarts(member).map(({ step }) => step));
  const joined = history.map((i) => history.up(member, i) !== null).indexOf(true);
  const isRemoved = (i: number): boolean => peerViews(history, member, 'peerKnown').some((values) => values[i] === 0);
  // Kubernetes drops the target of a deleted pod. A single missing step is only jitter.
  const isDropped = (i: number): boolean => i > joined && history.isScraped(i) && history.up(member, i) === null;
  const failed = (i: number): number => {
    const share = isDropped(i) && (isDropped(i - 1) || isDropped(i + 1)) ? 1 : 1 - (history.up(member, i) ?? 1);
    return share > 0 && isRemoved(i) ? 0 : share;
  };
  return history
    .spans((i) => failed(i) > 0 || restarts.has(i), limits.uptimeSecondsMin)
    .map((span) => ({ history, member, span, ms: history.secondsOf(span, failed) * 1e3 }));
}

/** What each of the other members reports about this one. */
function peerViews(history: History, member: MemberHistory, id: SeriesId): readonly Values[] {
  return history.others(member).flatMap(({ peers }) => {
    const values = peers[member.id ?? '']?.[id];
    return values === undefined ? [] : [values];
  });
}

/** The bytes that the other members received from this one. Unlike `peerActive`, it also shows a silent partition. */
export function heardFrom(history: History, member: MemberHistory): Values {
  return combine(peerViews(history, member, 'peerReceivedBytes'), added);
}

function explainRestart({ history, member, span, ms }: Gap): Explanation | null {
  const { series } = member;
  // The node and the kubelet are scraped at other times than etcd.
  const near = history.widen(span, history.scrapeSeconds, 30);
  const starts = history.restarts(member).filter(({ step }) => contains(span, step)).length;
  const seen = Math.max(starts, starts && total(series.startTimeChanges, span), total(series.containerRestarts, near));
  if (seen === 0) return null;
  // A process that lives for less than a scrape interval is visible only to its peers.
  const disconnects = maxOf(peerViews(history, member, 'peerDisconnects').map((values) => total(values, history.widen(span, 1, 0))));
  const count = seen > 1 ? Math.max(seen, disconnects) : 1;
  const facts = { member, count, times: count > 1 ? count : null, ms: ms || null };
  if (history.restarts(member, 'bootTime').some(({ step }) => contains(near, step)))
    return { kind: 'reboot', count, summary: text.events.reboot(facts) };
  const memory = { ...facts, bytes: peak(series.memoryBytes, history.widen(span, 60, 0)) || null };
  if (total(series.containerOomKills, near) > 0 || series.wasOomKilled?.[near.to] === 1)
    return { kind: 'oomKill', count, summary: text.events.oomKill(memory) };
  const exit = count > 1 ? span : { from: span.from, to: span.from };
  if (total(series.nodeOomKills, history.widen(exit, history.scrapeSeconds)) > 0)
    return { kind: 'oomKill', count, summary: text.events.nodeOomKill(memory) };
  if (count >= limits.crashLoopRestartsMin) return { kind: 'crashLoop', count, summary: text.events.crashLoop(facts) };
  return { kind: 'down', count, summary: ms === 0 ? text.events.restarted(facts) : text.events.down(facts) };
}

/** The same process responded before and after the gap, or the member has not returned yet. */
function explainSilence(gap: Gap): Explanation | null {
  const { history, member, span, ms } = gap;
  const heard = heardFrom(history, member);
  const failedSteps = stepsOf(span).filter((i) => history.up(member, i) !== 1);
  const heardMeanwhile = failedSteps.flatMap((i) => heard[i] ?? []);
  const before = quantile(heard, 0.5, history.widen({ from: span.from, to: span.from }, 120, 0));
  const isQuieter = heardMeanwhile.some((bytes) => bytes < before * limits.peerTrafficShareMax);
  const isDisconnected = peerViews(history, member, 'peerActive').some((values) => known(values, span).some((share) => share < 1));
  const hasRunLittle = cpuShareDuring(gap) < limits.pausedCpuShareMax;
  const isFelt = history.others(member).some(({ series }) => total(series.leaderChanges, span) > 0 || known(series.hasLeader, span).some((share) => share < 1));
  if (!isQuieter && !isDisconnected && !isFelt && !(hasRunLittle && failedSteps.length > 1 && heardMeanwhile.length === 0)) return null;
  const facts = { member, ms };
  if (span.to >= history.lastStep) return explainOngoing(gap);
  const hasRun = heardMeanwhile.length > 2 && heardMeanwhile.slice(1, -1).filter((bytes) => bytes > 0).length > heardMeanwhile.length / 3;
  const after = history.widen(span, 0, 1);
  if (hasRun && total(member.series.fsyncSeconds, after) * 1e3 > ms / 2)
    return { kind: 'stalledDisk', summary: text.events.blockedByDisk(facts) };
  if (hasRun && hasRunLittle) return { kind: 'starved', summary: text.events.barelyRan(facts) };
  // A follower that keeps running without its leader counts the leader's return as a change. A paused one does not.
  const hasLostLeader = !isFelt && total(member.series.leaderChanges, after) > 0;
  const node = known(member.series.nodeUp, span);
  const isNodeReachable = node.length > 0 && node.every((share) => share === 1);
  if (hasRun || hasLostLeader || !(hasRunLittle || isNodeReachable)) return { kind: 'unreachable', summary: text.events.unreachable(facts) };
  return { kind: 'paused', summary: text.events.paused(facts) };
}

function explainOngoing({ history, member, span, ms }: Gap): Explanation {
  const exit = history.widen({ from: span.from, to: span.from }, history.scrapeSeconds);
  return total(member.series.nodeOomKills, exit) + total(member.series.containerOomKills, exit) > 0
    ? { kind: 'oomKill', summary: text.events.nodeOomKill({ member, ms }) }
    : { kind: 'down', summary: text.events.stillDown({ member }) };
}

/** The CPU time that the process used while its scrapes failed, as a share of its usual use. NaN if unknown. */
function cpuShareDuring({ history, member, span, ms }: Gap): number {
  const rate = quantile(history.perSecond(member, 'cpuSeconds'), 0.5, history.widen(span, 120));
  const around = history.widen(span, 0, 1);
  if ((member.series.cpuSeconds?.[around.to] ?? null) === null) return NaN;
  const unused = rate * history.seconds(around) - total(member.series.cpuSeconds, around);
  return 1 - unused / ((rate * ms) / 1e3);
}

/** Replaces a series of short restarts, one for each member and one at a time, with one routine event. */
function withRollingRestarts(history: History, events: readonly PeriodEvent[]): readonly PeriodEvent[] {
  const size = history.members.length;
  const rest = events.toSorted((a, b) => a.span.to - b.span.to);
  const isShort = ({ kind, count, span }: PeriodEvent): boolean =>
    (kind === 'down' || kind === 'reboot') && count === 1 && history.seconds(span) <= limits.rollingDownSecondsMax + 2 * history.stepSeconds;
  const follows = (a: PeriodEvent, b: PeriodEvent): boolean =>
    b.span.from >= a.span.to - 1 && b.span.from - a.span.to <= history.steps(limits.rollingPauseSecondsMax);
  for (let i = 0; size > 1 && i + size <= rest.length; i++) {
    const round = rest.slice(i, i + size);
    const members = [...new Set(round.flatMap((event) => event.members))];
    if (members.length < size || !round.every((event, k) => isShort(event) && (k === 0 || follows(round[k - 1]!, event)))) continue;
    const span = cover(round.map((event) => event.span));
    const starts = history.members.flatMap((member) => history.restarts(member)).filter(({ step }) => contains(span, step));
    const times = starts.map(({ time }) => time).sort((a, b) => a - b);
    if (times.some((time, k) => k > 0 && time - times[k - 1]! < limits.rollingPauseSecondsMin)) continue;
    rest.splice(i, size, { kind: 'rollingRestart', members, span, isMinor: true, summary: text.events.rollingRestart });
  }
  return rest;
}

/** A member that Prometheus does not scrape is known only by the ID that its peers report. */
function unscrapedOutages(history: History): readonly PeriodEvent[] {
  const ids = history.members.map(({ id }) => id);
  const unscraped = new Set(history.members.flatMap(({ peers }) => Object.keys(peers)).filter((id) => !ids.includes(id)));
  return [...(ids.includes(null) ? [] : unscraped)].flatMap((id) => {
    const member = { name: id, id, series: {}, peers: {} };
    const active = combine(peerViews(history, member, 'peerActive'), largest);
    const listed = combine(peerViews(history, member, 'peerKnown'), largest);
    return history
      .spans((i) => active[i] === 0 && listed[i] === 1, limits.uptimeSecondsMin)
      .map((span) => ({ kind: 'down' as const, members: [member], span, summary: text.events.unscraped({ member }), isMinor: history.seconds(span) < limits.rollingDownSecondsMax }));
  });
}
