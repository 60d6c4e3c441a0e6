/** Which pod runs which member, and the commands that reach a pod from the user's machine. */
import { shellLine } from '../../base/shell-line.ts';
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';
import type { KubeEvidence, PodEvidence } from '../../collect/kube/kube-evidence.ts';
import type { EtcdPod } from '../../outputs/kubernetes/pod.ts';
import { memberOf } from '../saved/pods.ts';
import { hostsOf } from '../saved/saved-members.ts';

type Member = Pick<MemberEvidence, 'name' | 'clientUrls' | 'peerUrls'>;

export interface MemberPod extends PodEvidence {
  /** The name of its member, even if the member list lacks it. */
  readonly name: string;
}

export function memberPods({ pods }: KubeEvidence, members: readonly Member[]): readonly MemberPod[] {
  const known = members.map((member) => ({ name: member.name, addresses: hostsOf(member), isRunning: null }));
  return pods.map((each) => ({
    ...each,
    name: memberOf(each.pod, known)?.name ?? each.pod.memberName ?? each.pod.name,
  }));
}

/** The kubelet appends the name of its node to that of a static pod. */
export function isStatic({ name, node }: EtcdPod): boolean {
  return node !== null && name.endsWith(`-${node}`);
}

export function nodesOf(pods: readonly PodEvidence[]): readonly string[] {
  return [...new Set(pods.flatMap(({ pod }) => (isStatic(pod) ? pod.node! : [])))];
}

export function sshCheck(nodes: readonly string[]): string {
  return shellLine(['bench', 'check', '--ssh', nodes.join(',')]);
}

export function kubectlLine({ kubectl, namespace }: KubeEvidence, ...words: readonly string[]): string {
  return shellLine([...kubectl, '-n', namespace, ...words]);
}
