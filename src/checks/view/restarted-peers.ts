/**
 * A member that is down can have the only copy of acknowledged writes, if the others that had them have lost or rolled back their data.
 * They must have restarted for that, and etcd exports no series for a peer that it has not been connected to since its start.
 */
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import { hasMajority, memberState, quorumStateOf } from '../../collect/member-state.ts';
import { scrapesOf } from './scrape-window.ts';

/** The voters that have restarted since `member` went down; none if they are too few to have been a quorum with it. */
export function restartedPeers(evidence: ClusterEvidence, member: MemberEvidence): readonly MemberEvidence[] {
  const { alive, majority } = quorumStateOf(evidence);
  if (member.isLearner || memberState(member, evidence) !== 'down' || !hasMajority(evidence)) return [];
  const restarted = alive.filter((voter) => {
    const known = scrapesOf(voter).at(-1)?.labelValues('etcd_network_active_peers', 'Remote') ?? [];
    // A filtered scrape has no such series at all.
    return known.length > 0 && !known.includes(member.id);
  });
  return restarted.length >= majority - 1 ? restarted : [];
}
