/** Finds the members to replace in the list of members, by what the user calls them. */
import { formatList } from '../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { namesOf } from '../checks/cluster/remedies.ts';
import { unseen } from '../collect/seen.ts';
import { refused } from './procedure.ts';

/** As the list had it, or would have it. */
function removedMember(name: string, peerUrls: readonly string[]): MemberEvidence {
  const gone = unseen('it is removed');
  return {
    ...{ id: '', name, endpoint: null, clientUrls: [], peerUrls, isLearner: false, takesConnections: null },
    ...{ status: gone, later: null, metrics: gone, hash: gone, clockAheadMs: gone, certificates: [] },
  };
}

export function isRemoved({ id }: MemberEvidence): boolean {
  return id === '';
}

/**
 * `wanted` has the name, the id or a peer URL of each, or `infra1=http://10.0.0.5:2380` as `--initial-cluster` has it: this
 * finds one that is removed already, which has no id then. `peerUrls` are those of an only one, and empty if not given.
 */
export function findTargets(
  evidence: ClusterEvidence,
  wanted: readonly string[],
  peerUrls: readonly string[],
): readonly MemberEvidence[] {
  if (peerUrls.length > 0 && wanted.length > 1)
    throw refused('--peer-urls is for one member', 'name several like this: infra1=http://10.0.0.5:2380');
  const targets = wanted.map((word) => {
    const [, name, url] = /^(.*?)=(\w+:\/\/.*)$/.exec(word) ?? [];
    if (name === undefined || url === undefined) return targetFor(evidence, word, peerUrls);
    return targetFor(evidence, name, url.split(`,${name}=`));
  });
  const isTwice = (target: MemberEvidence, at: number): boolean =>
    !isRemoved(target) && targets.findIndex(({ id }) => id === target.id) !== at;
  const twice = targets.find(isTwice);
  if (twice !== undefined) throw refused(`${twice.name} is named twice`, 'name it once');
  return targets;
}

function targetFor(evidence: ClusterEvidence, wanted: string, peerUrls: readonly string[]): MemberEvidence {
  const member = findMember(evidence, wanted, peerUrls);
  if (member !== null) {
    const name = member.clientUrls.length > 0 ? (member.ownName ?? member.name) : wanted;
    const shown = member.clientUrls.length > 0 ? member.name : wanted;
    const hasMoved = peerUrls.length > 0 && !hasOneOf(member, peerUrls);
    if (hasMoved && member.status.value !== null)
      throw refused(
        `${shown} runs at ${formatList(member.peerUrls)}, not at ${formatList(peerUrls)}`,
        `to replace it, name it by its id: ${member.id}; if another member called ${name} is removed already, use "etcdctl member add" first`,
      );
    return { ...member, name: shown, ownName: name, peerUrls: hasMoved ? peerUrls : member.peerUrls };
  }
  if (peerUrls.length > 0) return removedMember(wanted, peerUrls);
  throw refused(
    `no member is called "${wanted}": there are ${namesOf(evidence.members)}`,
    `if it is removed already, add its peer URL: ${wanted}=http://10.0.0.5:2380`,
  );
}

/** One that was added and has never started has no name in the list. */
function findMember({ members }: ClusterEvidence, wanted: string, peerUrls: readonly string[]): MemberEvidence | null {
  const named = members.filter(({ name, ownName, id }) => [name, ownName, id].includes(wanted));
  const [found, other] = members.filter((each) => hasOneOf(each, [wanted, ...peerUrls]));
  if (found !== undefined && other === undefined) return found;
  if (named.length > 1)
    throw refused(
      `${named.length} members are called ${wanted}`,
      `name one by its id: ${named.map(({ id, peerUrls: [url] }) => `${id} (${url ?? ''})`).join(' or ')}`,
    );
  const nameless = members.filter(({ clientUrls }) => clientUrls.length === 0);
  return named[0] ?? (peerUrls.length === 0 && nameless.length === 1 ? nameless[0]! : null);
}

function hasOneOf(member: MemberEvidence, urls: readonly string[]): boolean {
  return member.peerUrls.some((url) => urls.includes(url));
}
