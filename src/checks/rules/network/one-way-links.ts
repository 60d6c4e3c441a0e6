/** Each member dials every peer, and Raft keeps working while only one direction of a link can be dialed. */
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../../collect/cluster-evidence.ts';
import { isOutOfReach, quorumStateOf } from '../../../collect/member-state.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/network.gen.ts';
import { type CheckJudgement, type Finding, isFound } from '../../check.ts';
import { localMembers, probedMembers } from '../../view/network-state.ts';
import { describeFault } from './url-faults.ts';

const { uptimeSecondsMin } = clusterRules['one-way-link'].limits;

/** Null unless a link to the leader is affected: `peer-links` covers followers, and `peer-connections` a member that nobody reaches. */
export function oneWayLinks(evidence: ClusterEvidence, earlier: readonly Finding[]): CheckJudgement | null {
  const { leader } = quorumStateOf(evidence);
  if (leader === null || isFound(earlier, 'peer-connections')) return null;
  const settled = evidence.members.filter(
    (member) =>
      statusOf(member)?.leaderId === leader.id &&
      member.later !== null &&
      (member.metrics.value?.uptimeSeconds ?? 0) >= uptimeSecondsMin,
  );
  const blocked = settled
    .map((member) => ({
      member,
      peers: settled.filter((peer) => isOneWay(member, peer) && !isOutOfReach(peer, evidence)),
    }))
    .filter(({ peers }) => peers.length > 0);
  if (!blocked.some(({ member, peers }) => member === leader || peers.includes(leader))) return null;
  const seen = blocked.flatMap(({ member, peers }) => [
    text.oneWay({ member, peers, urls: peers.map(({ peerUrls }) => peerUrls[0] ?? '') }),
    ...(localMembers(evidence).includes(member) ? faultsAt(peers, evidence) : []),
  ]);
  const members = settled.filter((each) => blocked.some(({ member, peers }) => [member, ...peers].includes(each)));
  return { status: 'warn', members, evidence: seen.join('; ') };
}

function isOneWay(from: MemberEvidence, to: MemberEvidence): boolean {
  const [out, back] = [
    from.metrics.value?.peers.find(({ id }) => id === to.id),
    to.metrics.value?.peers.find(({ id }) => id === from.id),
  ];
  return out?.cut === true && back?.connected === true;
}

function faultsAt(peers: readonly MemberEvidence[], evidence: ClusterEvidence): readonly string[] {
  return probedMembers(evidence).flatMap((probed) =>
    peers.includes(probed.member) && probed.peer !== null ? (describeFault(probed.peer, probed) ?? []) : [],
  );
}
