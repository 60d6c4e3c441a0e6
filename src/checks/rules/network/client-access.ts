/** Which clients cannot connect although the check could. Each restriction may be intended, so none affects the verdict. */
import { isLoopback } from '../../../base/loopback.ts';
import type { ClusterEvidence, MemberEvidence } from '../../../collect/cluster-evidence.ts';
import type { MemberArtifacts } from '../../../collect/member-artifacts.ts';
import { memberWith } from '../../../collect/member-identity.ts';
import { isKnown, listOf } from '../../../collect/settings.ts';
import { text } from '../../../troubles/text/network.gen.ts';
import { probedMembers } from '../../view/network-state.ts';

type Restriction = keyof typeof text.access;

export function clientAccess(evidence: ClusterEvidence, { local, config }: MemberArtifacts): readonly string[] {
  const restrictions: (readonly [Restriction, MemberEvidence])[] = [];
  for (const settings of (local && config?.configurations) ?? []) {
    const member = memberWith(settings, evidence.members);
    // kube-apiserver usually runs on the member's own host.
    if (!member?.status.value || settings.ofKubernetes || !isKnown(settings, 'listen-client-urls')) continue;
    if (listOf(settings, 'listen-client-urls').every(isLoopback)) restrictions.push(['loopback', member]);
    else if (member.clientUrls.every(isLoopback)) restrictions.push(['advertisesLoopback', member]);
  }
  for (const { member, client } of probedMembers(evidence)) {
    if (client?.lacksGateway === true && !evidence.keyMarks?.value?.length) restrictions.push(['noGateway', member]);
  }
  return [...new Set(restrictions.map(([kind]) => kind))].map((kind) =>
    text.access[kind]({ members: restrictions.flatMap(([each, member]) => (each === kind ? member : [])) }),
  );
}
