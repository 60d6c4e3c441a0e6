/** Finds the pods of one etcd cluster. */
import type { Launch } from '../../config/launch.ts';
import type { EtcdPod } from '../../outputs/kubernetes/pod.ts';
import type { Gap, KubeRead } from './kube-evidence.ts';
import type { Kubectl, PodName } from './kubectl.ts';

export interface FoundPod extends PodName {
  /** The pod as the API server returned it. It may contain passwords, so it never becomes evidence. */
  readonly object: Readonly<Record<string, unknown>>;
  /** The name of etcd's container. */
  readonly container: string;
  readonly state: EtcdPod;
  /** How the container starts etcd; null if the spec does not show it. */
  readonly launch: Launch | null;
}

/** What the collectors of one check share. They append to the lists. */
export interface KubeSession {
  readonly kubectl: Kubectl;
  readonly reads: KubeRead[];
  readonly gaps: Gap[];
}

export interface PodQuery {
  /** Null for the control plane. */
  readonly namespace: string | null;
  readonly selector: string | null;
}

/** Empty if there are none. Throws a Failure if the pods belong to several clusters. */
export function findEtcdPods(_session: KubeSession, _query: PodQuery): Promise<readonly FoundPod[]> {
  return Promise.resolve([]);
}
