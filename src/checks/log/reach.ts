/** Members that could not be reached, or found no majority, by what each of them saw of the others. */
import { maxOf } from '../../base/extremes.ts';
import { formatList } from '../../base/figures.ts';
import type { MemberLog } from '../../logs/story.ts';
import { lastWordsIn } from '../../troubles/find-trouble.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import { type Sighting, tell } from '../../troubles/tell.ts';
import { about, countOf, endMs, longEndMs, type Seen } from './cause.ts';
import type { ClusterStory, Told } from './cluster-story.ts';
import { probeMs, spansApart } from './cut-offs.ts';
import { returnWords } from './endings.ts';
import { between, indexFrom } from './sorted.ts';

/** Why a member cannot be reached, by the error of those that try. The first that fits counts. */
const reasons: readonly (readonly [pattern: RegExp, trouble: TroubleId])[] = [
  [/remote error: tls: .*certificate/, 'peer-refuses'],
  [/refused/, 'peer-down'],
  [/no such host|lookup|misbehaving/, 'peer-without-name'],
  [/timeout|no route|unreachable|deadline exceeded/, 'peer-cut-off'],
];

function reasonFor(error = ''): Pick<Sighting, 'trouble' | 'facts'> {
  const trouble = reasons.find(([pattern]) => pattern.test(error))?.[1];
  return trouble === undefined ? { trouble: 'peer-away', facts: { error } } : { trouble };
}

const campaignsMin = 3;
/** Two lines for each question. */
const silencesMin = 6;

/** Members that ask for votes again and again, and have no leader up to the end. */
export function missingMajorities(story: ClusterStory): readonly Seen[] {
  const seeking = story.members.filter((member) => {
    const ledMs = about(member, ['has-leader'], story.entries).at(-1)?.fromMs ?? -1;
    // By their ends, because equal lines are one entry. Raft's lines of 3.4 have whole seconds: a request for votes in the same one may
    // be that of the election that gave it a leader.
    const later = (kind: Told['kind']): readonly Told[] =>
      about(member, [kind], story.entries).filter(({ toMs }) => toMs > ledMs || toMs === 0);
    const asked = later('campaigned');
    const isAway = later('peer-unhealthy').length > 0;
    return countOf(asked) >= (isAway ? 1 : campaignsMin);
  });
  if (seeking.length === 0 || seeking.length < story.members.length / 2) return [];
  const own = story.entries.filter(({ by }) => seeking.includes(by));
  const led = own.findLast(({ kind }) => kind === 'has-leader')?.fromMs ?? -1;
  const signs = own.filter(({ kind }) => kind === 'campaigned' || kind === 'lost-leader');
  const fromMs = signs.find(({ fromMs: atMs }) => atMs >= led)?.fromMs ?? led;
  const missed = own.filter(({ kind, toMs }) => kind === 'peer-unhealthy' && toMs >= led);
  const isSeeking = ({ facts }: Told): boolean => seeking.some(({ id }) => id === facts.peer);
  const links = missed.filter((each) => isSeeking(each) && isOfNetwork(each) && runAtEnd(each, story));
  const apart = seeking.filter((member) => links.some(({ by, facts }) => by === member || facts.peer === member.id));
  const away = new Map(
    missed.flatMap(({ facts: { peer, why } }) =>
      apart.some(({ id }) => id === peer) ? [] : [[peer, tell({ ...reasonFor(why), members: [story.nameOf(peer)] })]],
    ),
  );
  const trouble = apart.length === 0 ? 'no-majority' : 'no-way-between';
  const told = [...away.values()].map(({ words }) => words);
  const remedies = new Set([...away.values()].map(({ remedy }) => remedy));
  const namesOf = (members: readonly MemberLog[]): string => formatList(members.map(({ name }) => name));
  const facts = { who: namesOf(seeking), apart: namesOf(apart), away: told.join('; ') };
  const remedy = [...remedies, troubles[trouble].remedy].join(' ');
  return [{ trouble, members: [], facts, fromMs, toMs: story.toMs, holds: true, remedy }];
}

function isOfNetwork({ facts }: Told): boolean {
  return ['peer-down', 'peer-cut-off'].includes(reasonFor(facts.why).trouble);
}

/** Both sides of a failed probe still ask for votes, and it has failed up to the end. */
function runAtEnd({ by, facts, toMs }: Told, story: ClusterStory): boolean {
  const sides = story.members.filter((member) => member === by || member.id === facts.peer);
  const hasRun = ({ lives }: MemberLog): boolean =>
    lives.some((life) => life.fromMs < toMs - endMs && life.toMs > story.toMs - probeMs);
  return story.toMs - toMs < probeMs && sides.every(hasRun);
}

/** A name may be unknown for a moment after a start. */
const namelessMsMin = 3_000;

/** Members that ran, while DNS did not know their names and the others had a leader. */
export function namelessMembers({ members, entries, ends, reigns, toMs }: ClusterStory): readonly Seen[] {
  const lookups = between(entries, reigns[0]?.fromMs ?? Infinity, Infinity).filter(
    ({ kind, facts }) => kind.startsWith('peer-') && facts.why?.includes('no such host') === true,
  );
  return members.flatMap((member) => {
    const failed = lookups.filter(({ facts }) => facts.peer === member.id);
    const [first] = failed;
    if (first === undefined) return [];
    const lastMs = maxOf(failed.map((each) => each.toMs));
    const fromMs = Math.max(first.fromMs, member.lives.findLast((life) => life.fromMs <= lastMs)?.fromMs ?? Infinity);
    const hasEnded = ends.some((end) => end.member === member && end.atMs > fromMs && end.atMs < lastMs);
    if (hasEnded || lastMs - fromMs < namelessMsMin) return [];
    const facts = { who: first.by.name, peer: member.name };
    return [
      {
        trouble: 'peer-without-name',
        members: [member.name],
        facts,
        fromMs,
        toMs: lastMs,
        holds: toMs - lastMs < probeMs,
      },
    ];
  });
}

/** Members that others did not reach up to the end, or for long, while there was a leader. */
export function unreachedMembers(story: ClusterStory): readonly Seen[] {
  const { entries, toMs } = story;
  const probed = entries.filter(({ kind, facts }) => kind === 'peer-unhealthy' && facts.peer !== undefined);
  // A peer that was well is probed only twice a minute. The leader asks for its version every 4 s.
  const known = new Set([undefined, ...probed.map(({ facts }) => facts.peer)]);
  const asked = entries.filter(
    ({ kind, count, facts }) => kind === 'peer-silent' && count >= silencesMin && !known.has(facts.peer),
  );
  const all = [...probed, ...asked];
  // A member that is cut off itself reaches nobody, which says nothing about the others.
  const changes = new Map(
    story.members.map((by) => [by, about(by, ['started', 'lost-leader', 'has-leader'], entries)]),
  );
  const apart = spansApart(story);
  const isApart = ({ by, fromMs }: Told): boolean =>
    apart.some((each) => each.members.includes(by.name) && fromMs >= each.fromMs && fromMs <= each.toMs + probeMs);
  const led = all.filter(
    (entry) => !isApart(entry) && [entry.fromMs, entry.toMs].every((atMs) => hasLeader(changes.get(entry.by)!, atMs)),
  );
  const tried = led.length > 0 || (apart.length > 0 && story.members.length > 2) ? led : all;
  const last = new Map(tried.map((entry) => [entry.facts.peer!, entry]));
  return [...last].flatMap(([id, { by, toMs: lastMs, facts }]): readonly Seen[] => {
    const isReached = about(by, ['peer-active', 'member-removed'], entries).some(
      (entry) => entry.facts.peer === id && entry.fromMs > lastMs - endMs,
    );
    const own = story.members.filter((member) => member.id === id).flatMap((member) => changes.get(member)!.slice(-1));
    const isBack = own.some(
      ({ kind, fromMs }) => kind === 'has-leader' && fromMs > lastMs - probeMs && toMs - lastMs > probeMs,
    );
    if (isReached || isBack) return [];
    const first = tried.find((entry) => entry.facts.peer === id && entry.by === by)!;
    const span = { fromMs: first.fromMs, toMs: lastMs, holds: toMs - lastMs < longEndMs };
    // Then the other one is not to blame.
    if (lastWordsIn(facts.why ?? '')?.id === 'open-files')
      return [{ trouble: 'few-descriptors', members: [by.name], ...span }];
    const reason = reasonFor(facts.why);
    const name = story.nameOf(id);
    // Its own log says more than an error that says nothing.
    if (reason.trouble === 'peer-away' && apart.some(({ members }) => members.includes(name)))
      return [{ trouble: 'cut-off', members: [name], facts: { who: name }, ...span }];
    return [
      {
        ...{ ...reason, members: [name], facts: { ...reason.facts, who: by.name, peer: name } },
        ...span,
      },
    ];
  });
}

/** A log that says nothing of a leader is of a time with one. */
function hasLeader(changes: readonly Told[], atMs: number): boolean {
  return (changes[indexFrom(changes, atMs + 1) - 1]?.kind ?? 'has-leader') === 'has-leader';
}

/** How a connection ends shows what happened to the other side. */
const losses: readonly (readonly [pattern: RegExp, trouble: TroubleId])[] = [
  [/unexpected EOF|connection reset/, 'killed-peer'],
  [/i\/o timeout|no route|unreachable/, 'unreached-peer'],
];

/** The same for members whose logs are not here, by what the others saw. */
export function unseenMembers(story: ClusterStory): readonly Seen[] {
  const known = new Set(story.members.map(({ id }) => id));
  const lost = new Map<string, Told[]>();
  for (const entry of between(story.entries, 0, story.toMs - endMs)) {
    const id = entry.facts.peer;
    if (entry.kind !== 'peer-lost' || id === undefined || known.has(id)) continue;
    lost.set(id, [...(lost.get(id) ?? []).slice(0, 9), entry]); // the first ones are enough
  }
  return [...lost].flatMap(([id, told]) => {
    const causes = told.flatMap((loss) => {
      const found = losses.find(([pattern]) => pattern.test(loss.facts.why ?? ''));
      return found === undefined ? [] : [{ loss, trouble: found[1] }];
    });
    return causes.slice(0, 1).map(({ loss, trouble }) => unseenCause(story, id, loss, trouble));
  });
}

function unseenCause(story: ClusterStory, id: string, { fromMs }: Told, trouble: TroubleId): Seen {
  const back = story.entries.find(
    ({ kind, facts, fromMs: atMs }) => kind === 'peer-active' && facts.peer === id && atMs > fromMs,
  );
  const name = story.nameOf(id);
  return {
    ...{ trouble, members: [name], fromMs, toMs: back?.fromMs ?? story.toMs, holds: back === undefined },
    facts: { who: story.leadsAt(id, fromMs) ? `${name}, the leader,` : name },
    after: returnWords(fromMs, back?.fromMs ?? null, 'was back'),
  };
}
