/** The events of etcd's pods: failed probes, restarts, and what keeps a pod from starting. */
import { at, fromEvent, listAt } from '../../outputs/kubernetes/objects.ts';
import type { PodEvent } from '../../outputs/kubernetes/pod.ts';
import type { FoundPod, KubeSession } from './etcd-pods.ts';
import { attempt, getJson, namespacePath } from './session.ts';

const listedEventsMax = 1_000;
const eventsPerPodMax = 50;

/** In the order of `pods`, each oldest first. One request serves all pods, unless the namespace has too many events. */
export async function gatherEvents(session: KubeSession, pods: readonly FoundPod[]): Promise<readonly PodEvent[][]> {
  const list = (pod: string | null): Promise<unknown> => {
    const fieldSelector = `involvedObject.kind=Pod${pod === null ? '' : `,involvedObject.name=${pod}`}`;
    const path = namespacePath(pods[0]!.namespace, 'events', { fieldSelector, limit: String(listedEventsMax) });
    return attempt(session, { evidence: 'events', pod, resource: 'events', name: null }, () => getJson(session, path));
  };
  const all = await list(null);
  return Promise.all(pods.map(async (pod) => eventsOf(pod, at(all, 'metadata.continue') ? await list(pod.name) : all)));
}

/** Events outlive their pod, so those of an earlier pod with the same name are left out. */
export function eventsOf({ name, object, container }: FoundPod, list: unknown): PodEvent[] {
  const annotations = at(object, 'metadata.annotations') as Record<string, unknown> | undefined;
  // The events of a static pod have the hash of its manifest as their uid.
  const uids = [at(object, 'metadata.uid'), annotations?.['kubernetes.io/config.mirror']];
  return listAt(list, 'items')
    .filter((event) => at(event, 'involvedObject.name') === name && uids.includes(at(event, 'involvedObject.uid')))
    .flatMap((event) => fromEvent(event, container)?.events ?? [])
    .sort((a, b) => (a.at ?? '').localeCompare(b.at ?? ''))
    .slice(-eventsPerPodMax);
}
