/** Tells apart the etcd clusters of one namespace, and finds a label selector for each. */
import { groupBy } from '../../base/group-by.ts';
import { at, listAt, textAt } from '../../outputs/kubernetes/objects.ts';
import type { FoundPod } from './etcd-pods.ts';
import { flagOf } from './pod-launch.ts';

type Cluster = readonly FoundPod[];

/** The labels that name a cluster: of kops, of CoreOS's operator, and of Helm charts. */
const clusterLabels = ['k8s-app', 'etcd_cluster', 'app.kubernetes.io/instance', 'release'];
/** These change with each rollout. */
const revisionLabel = /-hash$|checksum|revision|version$|chart$/;

export function clustersAmong(pods: readonly FoundPod[]): readonly Cluster[] {
  // One cluster may consist of several StatefulSets, such as one for each zone.
  const peers = new Set(pods.map(({ launch }) => flagOf(launch, 'initial-cluster')));
  if (peers.size === 1 && [...peers][0]?.includes(',')) return [pods];
  return [...groupBy(pods, clusterNameOf).values()];
}

/** A static pod is owned by its node, and members that are Deployments have one ReplicaSet each. */
function clusterNameOf(pod: FoundPod): string {
  const owner = listAt(pod.object, 'metadata.ownerReferences').find(
    (each) => !['Node', 'ReplicaSet'].includes(textAt(each, 'kind') ?? ''),
  );
  const labels = labelsOf(pod);
  return textAt(owner, 'name') ?? clusterLabels.map((label) => labels[label] ?? '').join();
}

/** Selects the pods of `cluster`, and none of the other etcd pods. */
export function selectorOf(cluster: Cluster, all: readonly FoundPod[]): string {
  const others = all.filter((pod) => !cluster.includes(pod));
  const matches = (pod: FoundPod, labels: readonly [string, string][]): boolean =>
    labels.every(([key, value]) => labelsOf(pod)[key] === value);
  const shared = Object.entries(labelsOf(cluster[0]!))
    .filter((label) => !revisionLabel.test(label[0]) && cluster.every((pod) => matches(pod, [label])))
    .sort(([a], [b]) => Number(clusterLabels.includes(b)) - Number(clusterLabels.includes(a)));
  const candidates = [...shared.map((label) => [label]), shared];
  const labels = candidates.find((each) => !others.some((pod) => matches(pod, each)));
  return (
    labels?.map(([key, value]) => `${key}=${value}`).join() ??
    `statefulset.kubernetes.io/pod-name in (${cluster.map(({ name }) => name).join()})`
  );
}

function labelsOf({ object }: FoundPod): Readonly<Record<string, string>> {
  return (at(object, 'metadata.labels') ?? {}) as Record<string, string>;
}
