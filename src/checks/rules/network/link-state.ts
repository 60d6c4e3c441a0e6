/** A member that loses all its peers at once, and the network interface of its host. */
import type { ClusterEvidence, MemberEvidence } from '../../../collect/cluster-evidence.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/network.gen.ts';
import type { CheckJudgement, Problem } from '../../check.ts';
import { probedMembers } from '../../view/network-state.ts';
import { scrapesOf } from '../../view/scrape-window.ts';

const { lossesMin } = clusterRules['link-down'].limits;

/** Null unless a link fails during the check: a few quiet seconds do not show that it is stable. */
export function linkDown(evidence: ClusterEvidence): CheckJudgement | null {
  const faults = probedMembers(evidence).flatMap(({ member, link }) => {
    if (link === undefined) return [];
    if (link.hasChanged) return { member, seen: text.link.flaps({ member, ...link }) };
    // With policy routing, the peers may be behind another interface.
    const hearsPeer = member.metrics.value?.peers.some(({ heard }) => heard === true) === true;
    return link.hasCarrier || hearsPeer ? [] : { member, seen: text.link.down({ member, ...link }) };
  });
  if (faults.length === 0) return null;
  return {
    status: 'warn',
    members: faults.map(({ member }) => member),
    evidence: faults.map(({ seen }) => seen).join('; '),
  };
}

/** Where to look for the cause of elections. These counters have no timestamps, so they confirm nothing. */
export function suspectedLink(evidence: ClusterEvidence): Problem | null {
  if (linkDown(evidence) !== null) return null;
  const suspects = evidence.members.flatMap((member) => {
    const link = probedMembers(evidence).find((each) => each.member === member)?.link;
    const count = isolationsOf(member, evidence);
    const signs = [
      ...(count >= lossesMin ? [text.link.isolated({ member, count })] : []),
      ...(link && link.carrierLosses >= lossesMin ? [text.link.flapped({ member, ...link })] : []),
    ];
    return signs.length === 0 ? [] : { seen: signs.join('; '), remedy: text.link.suspect({ member }) };
  });
  return suspects.length === 1 ? suspects[0]! : null;
}

/** How often each link of this member broke; 0 if the other links break too. Both ends must agree, which excludes restarts. */
function isolationsOf(member: MemberEvidence, { members }: ClusterEvidence): number {
  const losses = (by: MemberEvidence, { id }: MemberEvidence): number =>
    scrapesOf(by).at(-1)?.sum('etcd_network_disconnected_peers_total', { Remote: id }) ?? 0;
  const peers = members.filter((each) => each !== member);
  const own = Math.min(...peers.flatMap((peer) => [losses(member, peer), losses(peer, member)]));
  const others = Math.max(...peers.flatMap((one) => peers.map((other) => losses(one, other))));
  return peers.length > 1 && own >= lossesMin * others ? own : 0;
}
