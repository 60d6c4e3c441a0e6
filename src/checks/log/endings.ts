/** Members that ended without being asked to, once or again and again, and those that something outside stops. */
import { formatDurationMs } from '../../base/duration.ts';
import { maxOf } from '../../base/extremes.ts';
import { lastWordsIn } from '../../troubles/find-trouble.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import { about, endMs, longestMs, type Seen, who } from './cause.ts';
import type { ClusterStory, Told } from './cluster-story.ts';
import { isDamage } from './damage.ts';
import type { ProcessEnd } from './ends.ts';

/** By the last thing that a process has told, or others about it. */
const byKind: Partial<Readonly<Record<Told['kind'], TroubleId>>> = {
  ...{ 'out-of-memory': 'out-of-memory', 'failed-probe': 'failed-probe', 'disk-full': 'disk-full' },
  ...{ 'disk-failed': 'disk-failed', panicked: 'crash', ended: 'unknown-end' },
};

/** Null for damaged data, which have a cause of their own. */
function troubleOf({ last, hasServed, backMs }: ProcessEnd): EndTrouble | null {
  if (last === null) return { trouble: backMs === null ? 'silent' : 'killed-unseen' };
  const { kind, facts } = last;
  if (isDamage(last)) return null;
  const reason = kind === 'ended' || kind === 'panicked' ? lastWordsIn(facts.why ?? '') : null;
  const error = ['ended', 'panicked', 'disk-failed'].includes(kind) ? facts.why : undefined;
  if (reason === null) return { trouble: byKind[kind] ?? 'killed', facts: { error } };
  const [id, how] = kind === 'panicked' ? ['crash', 'crashed'] : ['start', hasServed ? 'ended' : 'did not start'];
  return { trouble: reason.id, id, facts: { how, error, what: reason.what } };
}

type EndTrouble = Pick<Seen, 'trouble' | 'id' | 'facts'>;

function idOf({ id, trouble }: EndTrouble): string {
  return id ?? troubles[trouble].cause ?? trouble;
}

export function endings(story: ClusterStory): readonly Seen[] {
  return story.members.flatMap((member) => {
    const own = story.ends.filter((end) => end.member === member && !end.isPlanned && !isOfClock(end, story));
    const told = own.flatMap((end) => {
      const trouble = troubleOf(end);
      return trouble === null ? [] : [{ end, trouble }];
    });
    return runsOf(told).flatMap((run) =>
      run.length >= loopMin ? [loopCause(story, run)] : run.map((each) => endCause(story, each)),
    );
  });
}

/** Its clock was set back between two starts: by their times the process that still runs comes first, and seems to have been killed. */
function isOfClock({ member, last, life, backMs }: ProcessEnd, { entries }: ClusterStory): boolean {
  if (last !== null || backMs === null) return false;
  const drifts = about(member, ['clock-ahead'], entries).filter(({ fromMs }) => fromMs >= backMs);
  return longestMs(drifts) > backMs - life.toMs;
}

/** A start that waits for its database, which another process has, up to the end of the log. */
export function lockedStarts({ members, entries, ends, toMs }: ClusterStory): readonly Seen[] {
  return members.flatMap((member) => {
    const last = about(member, ['data-locked', 'serves', 'has-leader'], entries).at(-1);
    const hasEnded = ends.some((end) => end.member === member && end.atMs >= (last?.fromMs ?? 0));
    if (last?.kind !== 'data-locked' || hasEnded) return [];
    const facts = { how: 'did not start' };
    return [
      { trouble: 'data-locked', id: 'start', members: [member.name], facts, fromMs: last.fromMs, toMs, holds: true },
    ];
  });
}

/** If the logs end sooner after a stop, the member may be in the middle of a restart. */
const restartMsMax = 10_000;

/** Members that were asked to stop, and still count, while the others go on. */
export function leftStopped({ members, ends, entries, toMs }: ClusterStory): readonly Seen[] {
  const last = ends.filter(({ backMs }) => backMs === null);
  if (last.length === members.length) return [];
  return last.flatMap(({ member, isPlanned, atMs, last: words }) => {
    const isOfIt = ({ facts }: Told): boolean => facts.peer === member.id;
    const later = entries.filter((entry) => entry.by !== member && isOfIt(entry) && entry.fromMs > atMs + endMs);
    const isBack = later.some(({ kind }) => kind === 'peer-active');
    const isRemoved =
      words?.kind === 'removed' || entries.some((entry) => entry.kind === 'member-removed' && isOfIt(entry));
    if (!isPlanned || isBack || isRemoved || toMs - atMs < restartMsMax) return [];
    return [{ trouble: 'left-stopped', members: [member.name], fromMs: atMs, toMs, holds: true }];
  });
}

interface ToldEnd {
  readonly end: ProcessEnd;
  readonly trouble: EndTrouble;
}

/** More than two equal ends, each soon after the start, are no accidents. */
const loopMin = 3;
/** The kubelet waits up to five minutes before it starts a container again. */
const loopGapMs = 600_000;

/** Ends of the same kind that follow each other closely. */
function runsOf(told: readonly ToldEnd[]): readonly (readonly ToldEnd[])[] {
  const runs: ToldEnd[][] = [];
  for (const next of told) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    const isNear = last !== undefined && next.end.atMs - last.end.atMs < loopGapMs;
    if (isNear && idOf(last.trouble) === idOf(next.trouble)) run!.push(next);
    else runs.push([next]);
  }
  return runs;
}

function endCause(story: ClusterStory, { end, trouble }: ToldEnd): Seen {
  const { member, atMs, isExact, backMs, hasServed } = end;
  const isVain = idOf(trouble) === 'start' && !hasServed && backMs === null;
  return {
    ...{ ...trouble, members: [member.name], fromMs: atMs, toMs: backMs ?? story.toMs, holds: backMs === null },
    facts: { ...trouble.facts, who: who(story, member, atMs) },
    after: isVain ? '' : returnWords(atMs, backMs, isExact ? 'started again' : 'started again at most'),
  };
}

function loopCause(story: ClusterStory, run: readonly ToldEnd[]): Seen {
  const [first, last] = [run[0]!, run.at(-1)!];
  const { member, backMs } = last.end;
  const longestLifeMs = maxOf(run.map(({ end: { life } }) => life.toMs - life.fromMs).slice(1));
  const holds = backMs === null || story.toMs - backMs <= 2 * longestLifeMs + loopQuietMs;
  return {
    ...{ ...last.trouble, members: [member.name], fromMs: first.end.atMs, toMs: holds ? story.toMs : backMs, holds },
    after: `, ${run.length} times, each time again after it was started${holds ? '' : '; then it stayed up'}`,
  };
}

/** A start that goes on for longer than the ones before is a good one. */
const loopQuietMs = 10_000;

export function returnWords(fromMs: number, backMs: number | null, how: string): string {
  if (backMs === null) return ', and did not come back';
  if (backMs <= fromMs) return `, and ${how.replace(' at most', '')} at once`; // the others may tell of the end after the start
  return `, and ${how} ${formatDurationMs(backMs - fromMs)} later`;
}

/** A probe or systemd gives up on a start after this long. */
const outsideMs = { min: 25_000, max: 180_000 };

/** Asked to stop soon after each start, and not by somebody at a terminal. */
export function stoppedFromOutside(story: ClusterStory): readonly Seen[] {
  return story.members.flatMap((member) => {
    const stops = story.ends.filter(({ member: by, last, life, isPlanned }) => {
      const upMs = life.toMs - life.fromMs;
      const isSignal = isPlanned && last?.kind !== 'removed' && last?.facts.why !== 'interrupt';
      return (
        by === member && isSignal && upMs >= outsideMs.min && upMs <= outsideMs.max && hasBegun(story, member, life)
      );
    });
    const last = stops.at(-1);
    if (last === undefined) return [];
    if (stops.length < loopMin) return isPickedOut(story, last) ? [singleStop(last)] : [];
    const holds = last.backMs === null || story.toMs - last.backMs < outsideMs.max;
    return [
      {
        ...{ trouble: 'stopped', members: [member.name], fromMs: stops[0]!.life.toMs, holds },
        toMs: holds ? story.toMs : last.backMs,
        facts: { time: upTime(last), count: String(stops.length) },
      },
    ];
  });
}

function upTime({ life }: ProcessEnd): string {
  return formatDurationMs(Math.round((life.toMs - life.fromMs) / 1e3) * 1e3);
}

/** Whole logs of healthy members end so too. Whoever saves only these few lines asks why it was stopped. */
const pickedLinesMax = 5;

function isPickedOut({ members, entries }: ClusterStory, { member, backMs }: ProcessEnd): boolean {
  const isWhole = entries.some(({ kind }) => kind === 'started' || kind === 'stopped');
  return members.length === 1 && backMs === null && member.lines <= pickedLinesMax && !isWhole;
}

function singleStop(end: ProcessEnd): Seen {
  const { toMs } = end.life;
  return {
    ...{ trouble: 'stopped-once', members: [end.member.name], fromMs: toMs, toMs, holds: false },
    facts: { time: upTime(end) },
  };
}

/** A log that begins later does not tell how long it ran. */
function hasBegun(
  { entries }: ClusterStory,
  member: ClusterStory['members'][number],
  life: ProcessEnd['life'],
): boolean {
  const soon = life.fromMs + 10_000;
  return entries.some(
    ({ by, kind, fromMs }) =>
      by === member && (kind === 'started' || kind === 'serves') && fromMs >= life.fromMs && fromMs < soon,
  );
}
