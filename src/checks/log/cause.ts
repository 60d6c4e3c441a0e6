/** What the files with causes share. */
import { maxOf } from '../../base/extremes.ts';
import type { Life } from '../../logs/process-log.ts';
import type { MemberLog } from '../../logs/story.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import { type Sighting, tell } from '../../troubles/tell.ts';
import type { Effect as MemberEffect } from '../../troubles/trouble.ts';
import type { Effect } from '../../troubles/rule.ts';
import { text } from '../../troubles/text/log.gen.ts';
import { planAdvice, quorumAround, type Situation } from '../advice/plan.ts';
import type { Interval } from '../diagnosis/observation.ts';
import type { ClusterStory, Told } from './cluster-story.ts';

export interface LogCause {
  /** A noun in kebab-case. Scripts know it, so that it stays when there are more troubles. */
  readonly id: string;
  readonly trouble: TroubleId;
  /** The name of the member; null if it is about the whole cluster. */
  readonly member: string | null;
  readonly fromMs: number;
  readonly toMs: number;
  readonly effect: Effect;
  /** The logs end before it does. */
  readonly holds: boolean;
  readonly bursts?: Interval['bursts'];
  /** When it kept everybody from writing by itself, though there was a leader. */
  readonly stops?: readonly Stop[];
  /** Follows the time: `the disk of infra2 needed up to 2.4 s for a sync`. */
  readonly words: string;
  readonly remedy: string;
}

/** What a finder returns. What is missing says the trouble itself. */
export interface Seen
  extends
    Sighting,
    Pick<LogCause, 'fromMs' | 'toMs' | 'holds' | 'stops' | 'bursts'>,
    Partial<Pick<LogCause, 'id' | 'effect' | 'words' | 'remedy'>> {
  /** How it went on: `, and started again 5 s later`. */
  readonly after?: string;
  /** Overrides what the member's log shows of its peers. */
  readonly quorum?: Situation['quorum'];
}

const effects: Readonly<Record<MemberEffect, Effect>> = {
  ...{ 'wrong-data': 'wrong-data', 'no-writes': 'no-writes', slow: 'slow', later: 'later', none: 'later' },
  ...{ 'does-not-start': 'thin-margin', ends: 'thin-margin', away: 'thin-margin' },
};

/** What a problem of one member does to the cluster. */
export function effectOf(trouble: TroubleId): Effect {
  return effects[troubles[trouble].effect];
}

export function causeOf(seen: Seen, story: ClusterStory): LogCause {
  const { members: logs, cluster } = story;
  const { trouble, members, fromMs, toMs, holds, stops, after = '' } = seen;
  const { cause = trouble } = troubles[trouble];
  const { words, remedy: usual } = tell(seen);
  const log = logs.find(({ name }) => name === members[0]);
  const quorum =
    (log && cluster && quorumAround(log, trouble, cluster)) ??
    seen.quorum ??
    (log ? loggedQuorum(log, story) : 'unknown');
  return {
    ...{ id: seen.id ?? cause, trouble, member: members[0] ?? null, fromMs, toMs, holds, ...(stops && { stops }) },
    ...{
      bursts: seen.bursts,
      effect: seen.effect ?? effectOf(trouble),
      words: (seen.words ?? words) + after,
      remedy: planAdvice(trouble, { quorum, runner: log?.runner ?? logs[0]?.runner }, seen.remedy ?? usual),
    },
  };
}

function loggedQuorum(member: MemberLog, story: ClusterStory): Situation['quorum'] {
  if (story.votersOf(member) === null) return 'unknown';
  // Without its data, a member takes the voters from --initial-cluster, which may name only itself.
  if (story.members.some((each) => (story.votersOf(each) ?? 0) > 1)) return 'has-peers';
  const hasFollowed = member.entries.some(({ kind, facts }) => kind === 'has-leader' && facts.peer !== member.id);
  return hasFollowed ? 'unknown' : 'single-member';
}

export interface Stop extends Life {
  /** The logs do not say when it was over. */
  readonly isAtLeast: boolean;
}

export type Finder = (story: ClusterStory) => readonly Seen[];

/** Near the end it is not known whether trouble goes on. */
export const endMs = 2_000;

/** Repeated trouble that was told this short before the end still holds. */
export const longEndMs = 30_000;

/** An error that this much normal service has followed is history. */
export const historyMs = 300_000;
/** More are a whole log, which has the lines before and behind. Somebody who picks out fewer asks what they mean. */
export const pickedLinesMax = 30;

/** From the first of these entries to the last. It holds if that is nearer to the end of the story than `nearMs`. */
export function spanOf(
  told: readonly Told[],
  story: ClusterStory,
  nearMs = longEndMs,
): Pick<Seen, 'fromMs' | 'toMs' | 'holds'> {
  const toMs = maxOf(told.map((entry) => entry.toMs));
  return { fromMs: told[0]!.fromMs, toMs, holds: story.toMs - toMs < nearMs };
}

/** How often it was written, at least. */
export function countOf(told: readonly Told[]): number {
  return told.reduce((sum, { count }) => sum + count, 0);
}

/** The longest time that one of them tells; 0 if none does. */
export function longestMs(told: readonly Told[]): number {
  return (
    maxOf(
      told.map(({ seconds }) => seconds ?? 0),
      0,
    ) * 1e3
  );
}

type ByKind = Map<Told['kind'], Told[]>;
/** A crash loop has so many entries that each finder cannot look at all of them for each member. */
const sorted = new WeakMap<readonly Told[], Map<MemberLog, ByKind>>();

/** What this member told of these kinds, by time. */
export function about(member: MemberLog, kinds: readonly Told['kind'][], entries: readonly Told[]): readonly Told[] {
  const known = sorted.get(entries) ?? byMemberAndKind(entries);
  sorted.set(entries, known);
  const found = kinds.map((kind) => known.get(member)?.get(kind) ?? []);
  return kinds.length === 1 ? found[0]! : found.flat().sort((a, b) => a.fromMs - b.fromMs);
}

function byMemberAndKind(entries: readonly Told[]): Map<MemberLog, ByKind> {
  const members = new Map<MemberLog, ByKind>();
  for (const entry of entries) {
    const kinds = members.get(entry.by) ?? new Map<Told['kind'], Told[]>();
    const own = kinds.get(entry.kind) ?? [];
    own.push(entry);
    members.set(entry.by, kinds.set(entry.kind, own));
  }
  return members;
}

/** `infra2, the leader,` */
export function who(story: ClusterStory, member: MemberLog, atMs: number): string {
  return story.leadsAt(member.id, atMs) ? text.subject.leader({ member }) : member.name;
}

/** Whether a later process of the member had a leader. The same one may still hear of a leader while it exits. */
export function isBack(member: MemberLog, { toMs }: Told, entries: readonly Told[]): boolean {
  const restartMs = member.lives.find(({ fromMs }) => fromMs > toMs)?.fromMs ?? toMs + endMs;
  return about(member, ['has-leader'], entries).some(
    ({ fromMs }) => fromMs >= restartMs - (restartMs % 1_000) && fromMs > toMs,
  );
}

/** The id that is clearly the most frequent one; null if there is none. */
export function oddOne(ids: readonly (string | null | undefined)[]): string | null {
  const counts = new Map<string, number>();
  for (const id of ids) if (typeof id === 'string') counts.set(id, (counts.get(id) ?? 0) + 1);
  const [first, second] = [...counts].sort(([, a], [, b]) => b - a);
  return first === undefined || (second !== undefined && first[1] < 1.5 * second[1]) ? null : first[0];
}
