/** What an API server's own metrics show about an etcd that has no pods. */
import type { KubeSession } from './etcd-pods.ts';
import type { KubeAccess } from './kube-evidence.ts';

export interface ApiServerEvidence extends KubeAccess {
  readonly checkedAt: string;
}

export function gatherApiServer({ kubectl, reads, gaps }: KubeSession): Promise<ApiServerEvidence> {
  return Promise.resolve({ checkedAt: new Date().toISOString(), kubectl: kubectl.words, reads, gaps });
}
