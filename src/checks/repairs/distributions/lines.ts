/** How the steps of distributions refer to members. */
import type { MemberEvidence } from '../../../collect/cluster-evidence.ts';
import type { NamedMember } from '../repair.ts';

/** Its `--name`, which most distributions take from the node. */
export function nameOf({ name, ownName = name }: Pick<MemberEvidence, 'name' | 'ownName'>): string {
  return ownName;
}

/** The host of its peer URL, without the brackets of an IPv6 address. */
export function addressOf({ peerUrls: [url = ''] }: Pick<NamedMember, 'peerUrls'>): string {
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, '$1') : 'ADDRESS';
}

/** Another voter, preferably one that responds. */
export function helperOf(members: readonly MemberEvidence[], member: MemberEvidence): MemberEvidence {
  const others = members.filter((other) => other !== member && !other.isLearner);
  return others.find(({ status }) => status.value !== null) ?? others[0] ?? member;
}
