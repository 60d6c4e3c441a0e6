/** The ports of an etcd pod that a port-forward can reach. The container runtime connects to localhost in the pod's network. */
import type { Endpoint } from '../../client/endpoint.ts';
import { at } from '../../outputs/kubernetes/objects.ts';
import { isLocal } from '../ask-servers.ts';
import { endpointsOf } from '../metrics-routes.ts';
import type { FoundPod } from './etcd-pods.ts';
import { flagOf } from './pod-launch.ts';

export interface PodPorts {
  /** Serves /metrics and /health without TLS. */
  readonly metrics: number | null;
  /** Null without TLS. */
  readonly clientTls: number | null;
  readonly peerTls: number | null;
  /** The spec does not show the listeners, so a refused connection does not prove that etcd is down. */
  readonly isGuess: boolean;
}

/** RKE2 keeps its flags in a file on the node. */
const rke2Ports: PodPorts = { metrics: 2381, clientTls: 2379, peerTls: 2380, isGuess: true };

export function portsOf(pod: FoundPod): PodPorts {
  if (isOfRke2(pod)) return rke2Ports;
  const portIn = (flag: string, secure: boolean): number | null =>
    urlsOf(pod, flag).find((url) => url.secure === secure && url.host !== null && isLocal(url))?.port ?? null;
  // With --listen-client-http-urls, the client port serves only gRPC.
  const httpFlag = urlsOf(pod, 'listen-client-http-urls').length > 0 ? 'listen-client-http-urls' : 'listen-client-urls';
  return {
    metrics: portIn('listen-metrics-urls', false) ?? portIn(httpFlag, false),
    clientTls: portIn('listen-client-urls', true),
    peerTls: portIn('listen-peer-urls', true),
    isGuess: false,
  };
}

export function urlsOf({ launch }: FoundPod, flag: string): readonly Endpoint[] {
  return endpointsOf(flagOf(launch, flag)?.split(',') ?? []);
}

export function isOfRke2({ launch, object }: FoundPod): boolean {
  return at(object, 'metadata.labels.component') === 'etcd' && /\/rke2\//.test(flagOf(launch, 'config-file') ?? '');
}
