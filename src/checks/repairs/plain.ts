/** Replaces a member of an etcd that somebody runs himself, and starts with flags. */
import { formatList } from '../../base/figures.ts';
import { shellLine } from '../../base/shell-line.ts';
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';
import { itsData } from '../setting-words.ts';
import type { Replace } from './distribution.ts';
import { type Listed, startWords } from './initial-cluster.ts';
import type { HandStep, NamedMember } from './repair.ts';

/**
 * The member is removed before it is emptied, because a voter that forgets what it has acknowledged can lose writes. No step deletes
 * anything, so there is nothing to copy first.
 */
export const replacePlain: Replace = (members, member) => ({
  preserve: [],
  remove: { do: 'remove', member },
  rejoin: [
    onMachine([member], `once removed, stop etcd, and move away ${itsData}. Keep what you move`),
    { do: 'add', member: namedMember(member), isLearner: member.isLearner },
    onMachine([member], startWords(members, member), until(member, 'caught-up')),
  ],
});

export function namedMember({ name, ownName = name, peerUrls }: Listed): NamedMember {
  return { name: ownName, peerUrls };
}

export function byHand(where: string, lines: readonly string[], until: HandStep['until'] = null): HandStep {
  return { do: 'by-hand', where, lines, until };
}

/** `on infra1 and infra2`. Names come from the cluster, and must not become commands. */
export function on(...names: readonly string[]): string {
  return `on ${formatList(names.map((name) => shellLine([name])))}`;
}

/** What a step by hand waits for. */
export function until(member: Listed, is: NonNullable<HandStep['until']>['is']): HandStep['until'] {
  return { member: namedMember(member), is };
}

/**
 * What to do on the machines of these members. Some shells run comments that are typed, so `words` has no character that means
 * something to a shell.
 */
export function onMachine(
  members: readonly Pick<MemberEvidence, 'name'>[],
  words: string,
  goal: HandStep['until'] = null,
): HandStep {
  return byHand(on(...members.map(({ name }) => name)), [`# ${words}`], goal);
}
