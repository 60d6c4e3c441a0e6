/** Checks that some node can run each pod. What other pods have reserved is left to the scheduler. */
import type { Failure } from '../../base/failure.ts';
import { kubernetesQuantity } from '../../base/quantity.ts';
import { sum } from '../../base/sum.ts';
import { type PodPlan, resourcesOf } from './pod-manifest.ts';
import { type Commands, kubeFailure, type KubeObject } from './pod-namespace.ts';
import { formatQuantity, type Quantities, resourceFlags, resourceNames, type Role } from './pod-resources.ts';

type Taint = Readonly<Record<'key' | 'effect', string>>;
export type Toleration = Partial<Taint>;

export interface KubeNode extends KubeObject {
  readonly spec: { readonly unschedulable?: boolean; readonly providerID?: string; readonly taints?: readonly Taint[] };
  readonly status: { readonly allocatable?: Quantities };
}

/** Kubernetes and the autoscalers put these on a node that is cordoned, unhealthy, starting or about to be removed. */
const outOfService = /^(node\.(cloudprovider\.)?kubernetes\.io\/|karpenter\.sh\/|ToBeDeletedByClusterAutoscaler$)/;

/** The taints that dedicate the selected nodes; undefined if no such node is known. */
export function dedicatingTaints({ nodeSelector }: PodPlan, nodes: readonly KubeNode[]): readonly string[] | undefined {
  const selected = select(nodes, nodeSelector);
  const keys = selected.flatMap(({ spec }) => spec.taints ?? []).map(({ key }) => key);
  return selected.length === 0 ? undefined : [...new Set(keys)].filter((key) => !outOfService.test(key));
}

/** An autoscaler needs provider IDs. It may add a node unlike any that exists. */
export function mayAutoscale(nodes: readonly KubeNode[]): boolean {
  return nodes.length === 0 || nodes.some(({ spec }) => spec.providerID !== undefined);
}

/** `tolerations` are those after admission, which may add some. */
export function nodeObstacles(
  plan: PodPlan,
  { role, tolerations }: { readonly role: Role; readonly tolerations: readonly Toleration[] },
  nodes: readonly KubeNode[],
  namespace: Commands,
): readonly Failure[] {
  const [who, selector] = role === 'member' ? ['the members', plan.nodeSelector] : ['the load generator', null];
  const obstacle = (message: string, remedy: string): Failure[] => [kubeFailure('KUBE_NODES', message, remedy)];
  const selected = select(nodes, selector);
  if (selected.length === 0) {
    if (selector === null) return [];
    const labels = Object.entries(selector).map((label) => label.join('='));
    const command = namespace.command('label', 'node', 'NODE', ...labels);
    return obstacle(`no node matches --node-selector ${labels.join()}`, `correct it, or label the nodes: ${command}`);
  }
  const usable = selected.filter((node) => blockingTaint(node, tolerations) === undefined);
  const tooSmall = resourceNames.flatMap((name) => {
    const needed = sum(resourcesOf(plan, role), (each) => each[`requests.${name}`]);
    const sizes = (usable.length > 0 ? usable : selected).map(({ status }) => status.allocatable?.[name] ?? '0');
    const largest = Math.max(...sizes.map(kubernetesQuantity));
    if (!(needed > largest)) return [];
    // Half, because system pods have reserved a part of every node.
    const half = formatQuantity(name, name === 'cpu' ? largest / 2 : Math.floor(largest / 2 ** 21) * 2 ** 20);
    return obstacle(
      `no node is large enough for ${who}: a pod requests ${name}=${formatQuantity(name, needed)}`,
      `add larger nodes, or pass ${resourceFlags[role]} requests.${name}=${half}`,
    );
  });
  if (usable.length > 0) return tooSmall;
  const remedy = openNode(selected[0]!, blockingTaint(selected[0]!, tolerations)!, namespace);
  const choose = role === 'member' && selector === null ? 'choose tainted nodes with --node-selector, or ' : '';
  return [...obstacle(`every node for ${who} is cordoned or tainted`, choose + remedy), ...tooSmall];
}

function openNode({ metadata: { name }, spec }: KubeNode, { key, effect }: Taint, namespace: Commands): string {
  if (spec.unschedulable) return `uncordon one: ${namespace.command('uncordon', name)}`;
  if (outOfService.test(key)) return `find out why ${name} has ${key}: ${namespace.command('describe', 'node', name)}`;
  return `remove a taint: ${namespace.command('taint', 'node', name, `${key}:${effect}-`)}`;
}

function blockingTaint({ spec }: KubeNode, tolerations: readonly Toleration[]): Taint | undefined {
  const isTolerated = (taint: Taint): boolean =>
    tolerations.some(({ key = taint.key, effect = taint.effect }) => key === taint.key && effect === taint.effect);
  return spec.taints?.find((taint) => taint.effect !== 'PreferNoSchedule' && !isTolerated(taint));
}

function select(nodes: readonly KubeNode[], selector: PodPlan['nodeSelector']): readonly KubeNode[] {
  const labels = Object.entries(selector ?? {});
  return nodes.filter(({ metadata }) => labels.every(([key, value]) => metadata.labels?.[key] === value));
}
