/** The file `last-members` in a data directory: a revision, a space, and the members as in `--initial-cluster`. */
import type { NamedMember } from '../../checks/repairs/repair.ts';
import { labelOf, type PastMembers } from '../controller/state.ts';

export function formatLastMembers({ revision, members }: PastMembers): string {
  return `${revision} ${members.flatMap((member) => member.peerUrls.map((url) => `${labelOf(member)}=${url}`)).join()}`;
}

/** Null for an empty text, which a full disk can leave. */
export function parseLastMembers(text: string): PastMembers | null {
  const [, revision, list] = /^(\d+) (\S+)$/.exec(text.trim()) ?? [];
  return list === undefined ? null : { revision: Number(revision), members: list.split(',').map(parseMember) };
}

/** From `NAME=URL`. */
export function parseMember(entry: string): NamedMember {
  return { name: entry.replace(/=.*/s, ''), peerUrls: [entry.replace(/^[^=]*=/, '')] };
}
