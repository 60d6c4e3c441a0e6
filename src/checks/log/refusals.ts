/** Connections that were refused: certificates that do not fit, and callers without TLS or without a certificate. */
import type { MemberLog } from '../../logs/story.ts';
import { errorIn } from '../../troubles/find-trouble.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { about, isBack, longEndMs, oddOne, pickedLinesMax, type Seen, spanOf } from './cause.ts';
import type { ClusterStory, Told } from './cluster-story.ts';
import { callerAt } from './shared-story.ts';

const refusedKinds: ReadonlySet<Told['kind']> = new Set(['refused-connection', 'peer-unhealthy', 'peer-lost'] as const);

/** The caller is at fault, and no certificate has to be replaced. */
const callers = ['no-tls', 'no-client-certificate'] as const;

/** Connections that were refused, with what their error means. */
function refusalsIn({ entries }: ClusterStory): readonly Refusal[] {
  return entries.flatMap((entry) => {
    const { why } = entry.facts;
    return why !== undefined && refusedKinds.has(entry.kind) ? [{ entry, why, trouble: errorIn(why)?.id ?? null }] : [];
  });
}

interface Refusal {
  readonly entry: Told;
  readonly why: string;
  readonly trouble: TroubleId | null;
}

export function callersWithoutTls(story: ClusterStory): readonly Seen[] {
  const refusals = refusalsIn(story).filter((each) => !isVisit(each, story));
  return callers.flatMap((trouble) => {
    const refused = refusals.flatMap((each) => (each.trouble === trouble ? [each.entry] : []));
    const [first] = refused;
    if (first === undefined) return [];
    const { name } = first.facts;
    const who = `a client or member${name === undefined ? '' : ` at ${callerAt(name)}`}`;
    return [{ trouble, members: [first.by.name], facts: { who }, ...spanOf(refused, story) }];
  });
}

/** Other errors of TLS, such as a damaged record or a cipher that is missing, are no fault of a certificate. */
const certificateWords = /x509|certificate|does not match any of|tls: (?:error decrypting|.*signature)/i;
/** How the other side refuses ours: a `bad certificate`, or newer, an `expired certificate`. */
const refusal = /remote error: tls: .*(?:certificate|authority)/;

/** A member dials again every 100 ms. */
const dialsMin = 20;

/**
 * A client that only looks is refused now and then: `bench check` asks for the certificate of a port, and the peer port refuses a good one
 * that does not name its caller's address. Only a whole log tells that it was no member, which would come again and again.
 */
function isVisit({ entry: { by, count }, why, trouble }: Refusal, { entries }: ClusterStory): boolean {
  const isRare = why.includes('does not match any of DNSNames')
    ? count < dialsMin
    : trouble === 'no-client-certificate' && count <= 2;
  return isRare && about(by, ['has-leader'], entries).length > 0 && by.lines > pickedLinesMax;
}

export function refusedCertificates(story: ClusterStory): readonly Seen[] {
  const isCaller = ({ trouble }: Refusal): boolean => callers.some((each) => each === trouble);
  const refused = refusalsIn(story).filter(
    (each) => certificateWords.test(each.why) && !isCaller(each) && !isVisit(each, story),
  );
  if (refused.length === 0) return [];
  // Who checks a certificate says what is wrong with it. The other side only hears that it is bad.
  const faults = refused.filter(({ trouble }) => trouble?.startsWith('certificate-') === true);
  const trouble = faults[0]?.trouble ?? 'certificate';
  const told = faults.length === 0 ? refused : faults.filter((each) => each.trouble === trouble);
  const error = told.map(({ why }) => /x509: (.*)$/s.exec(why)?.[1]).find((each) => each !== undefined);
  const whom = refused.map(({ entry, why }) => (refusal.test(why) ? entry.by.id : entry.facts.peer));
  const odd = oddOne(whom);
  const name = odd === null ? null : story.nameOf(odd);
  return [
    {
      ...{ trouble, members: name === null ? [] : [name] },
      facts: { whose: name === null ? 'a certificate' : `the certificate of ${name}`, error },
      ...spanOf(
        refused.map(({ entry }) => entry),
        story,
      ),
    },
  ];
}

/** Members that a forced start throws out hear of it at once. */
const togetherMs = 60_000;

/** Removed while they were away, started again after that, or thrown out by `--force-new-cluster`. */
export function removedMembers(story: ClusterStory): readonly Seen[] {
  const removals = story.members.flatMap((member) => {
    const told = about(member, ['removed'], story.entries);
    return told.length === 0 || isBack(member, told.at(-1)!, story.entries) ? [] : [{ member, told }];
  });
  const unasked = removals.filter(({ member, told }) => !wasAsked(member, told[0]!, story));
  const [first, ...others] = unasked;
  const isTogether = others.some(({ told }) => Math.abs(told[0]!.fromMs - first!.told[0]!.fromMs) < togetherMs);
  const forced = story.entries.find(({ kind }) => kind === 'forced');
  if (first !== undefined && (isTogether || forced !== undefined)) return [thrownOut(story, unasked, forced)];
  const returned = story.members.flatMap((member) => {
    const told = about(member, ['removed'], story.entries).filter(
      ({ fromMs }) => fromMs >= (forced?.fromMs ?? Infinity),
    );
    return told.length > 0 && told[0]!.fromMs - forced!.fromMs < togetherMs ? [{ member, told }] : [];
  });
  if (removals.length === 0 && returned.length > 0) {
    const backMs = story.entries.find(
      ({ by, kind, fromMs }) =>
        by === returned[0]!.member && kind === 'has-leader' && fromMs > returned[0]!.told.at(-1)!.fromMs,
    )!.fromMs;
    return [{ ...thrownOut(story, returned, forced), toMs: backMs, holds: false }];
  }
  return removals.flatMap(({ member, told: [once, again] }) => {
    const isUnasked = unasked.some((each) => each.member === member);
    const isReplaced = story.ends.some(
      (end) => end.member === member && end.backMs !== null && end.backMs > once!.fromMs,
    );
    if (again === undefined && (!isUnasked || isReplaced)) return [];
    return [
      {
        ...{ trouble: again === undefined ? 'removed-while-away' : 'removed-and-started', members: [member.name] },
        ...{ fromMs: (again ?? once!).fromMs, toMs: story.toMs, holds: true },
      },
    ];
  });
}

interface Removal {
  readonly member: MemberLog;
  readonly told: readonly Told[];
}

function thrownOut(story: ClusterStory, removals: readonly Removal[], forced: Told | undefined): Seen {
  const who = removals.map(({ member }) => member.name).join(' and ');
  return {
    ...{ trouble: 'forced', members: [], fromMs: removals[0]!.told[0]!.fromMs, toMs: story.toMs, holds: true },
    facts: { who, was: removals.length === 1 ? 'was' : 'were', by: forced?.by.name ?? 'another member' },
  };
}

/** A member that runs while it is removed has applied that itself. */
function wasAsked(member: MemberLog, removal: Told, { entries }: ClusterStory): boolean {
  return about(member, ['member-removed'], entries).some(
    ({ facts, fromMs }) => facts.peer === member.id && fromMs <= removal.fromMs,
  );
}

/** Started as a new cluster of their own. */
export function foreignMembers(story: ClusterStory): readonly Seen[] {
  const { entries, nameOf } = story;
  const mismatches = entries.filter(({ kind }) => kind === 'other-cluster');
  if (mismatches.length === 0) return [];
  // Each of the others refuses it alone, and it has no leader. Lines are left out, so their number says nothing.
  const leaderless = new Set(mismatches.map(({ by }) => by));
  for (const { kind, by } of entries) if (kind === 'has-leader') leaderless.delete(by);
  const suspects = mismatches.flatMap(({ by, facts }) => [
    facts.peer,
    ...(leaderless.has(by) ? [by.id ?? by.name] : []),
  ]);
  const most = oddOne(suspects);
  const suspect = [...leaderless].find(({ id, name }) => most === (id ?? name));
  // A few lines of a healthy member have no leader either. Who must not empty its data is known by its vain search for one.
  const odd = suspect !== undefined && about(suspect, ['campaigned'], entries).length === 0 ? null : most;
  const name = odd === null ? null : (suspect?.name ?? nameOf(odd));
  const whom = name === null ? { facts: { who: 'a member' } } : { way: 'join' as const };
  return [{ trouble: 'other-cluster', members: name === null ? [] : [name], ...whom, ...spanOf(mismatches, story) }];
}

/** Called by the ID of another member up to the end: a member that was replaced is called so only until the others know. */
export function mistakenMembers({ members, entries, nameOf, toMs }: ClusterStory): readonly Seen[] {
  return members.flatMap((member) => {
    const calls = about(member, ['other-member'], entries);
    const last = calls.at(-1);
    if (last === undefined || toMs - last.toMs > longEndMs) return [];
    return [
      {
        ...{ trouble: 'other-member', members: [member.name], fromMs: calls[0]!.fromMs, toMs: last.toMs, holds: true },
        facts: { peer: last.facts.peer === undefined ? 'a member' : nameOf(last.facts.peer) },
      },
    ];
  });
}
