/** The addresses of etcd pods: which pod an advertised address means, and which ports a port-forward can reach. */
import { isIP } from 'node:net';
import type { Address } from '../../client/dial.ts';
import { type Endpoint, parseEndpoint } from '../../client/endpoint.ts';
import { textAt } from '../../outputs/kubernetes/objects.ts';
import { isLocal } from '../ask-servers.ts';
import { endpointsOf } from '../metrics-routes.ts';
import type { FoundPod } from './etcd-pods.ts';
import { flagOf } from './pod-launch.ts';

/** The listeners on loopback or on all addresses. A port-forward dials localhost, so it reaches no other. */
export interface ForwardablePorts {
  readonly client: readonly number[];
  readonly peer: readonly number[];
  readonly metrics: readonly Endpoint[];
}

export function forwardablePortsOf(pod: FoundPod): ForwardablePorts {
  const portsOf = (flag: string, usual: number): readonly number[] => {
    const listeners = urlsIn(pod, flag);
    return listeners.length === 0 ? [usual] : listeners.filter(isLocal).map(({ port }) => port);
  };
  return {
    client: portsOf('listen-client-urls', 2379),
    peer: portsOf('listen-peer-urls', 2380),
    metrics: [...urlsIn(pod, 'listen-metrics-urls'), ...urlsIn(pod, 'listen-client-http-urls')].filter(isLocal),
  };
}

export function allPortsOf(pod: FoundPod): readonly number[] {
  const { client, peer, metrics } = forwardablePortsOf(pod);
  return [...client, ...peer, ...metrics.map(({ port }) => port)];
}

/** Whether the client port uses TLS. Null if the spec does not show it. */
export function usesTls(pod: FoundPod): boolean | null {
  const [url] = [...urlsIn(pod, 'advertise-client-urls'), ...urlsIn(pod, 'listen-client-urls')];
  return url?.secure ?? null;
}

/** An advertised client URL that only this pod has, or else one with its DNS name or IP address. Null if it has neither. */
export function clientUrlOf(pod: FoundPod, pods: readonly FoundPod[], isSecure: boolean): Endpoint | null {
  const { client } = forwardablePortsOf(pod);
  const advertised = urlsIn(pod, 'advertise-client-urls');
  const own = advertised.find((url) => client.includes(url.port) && podAt(url, pods) === pod);
  if (own !== undefined) return own;
  const subdomain = textAt(pod.object, 'spec.subdomain');
  const host = subdomain ? `${hostnameOf(pod)}.${subdomain}.${pod.namespace}.svc` : textAt(pod.object, 'status.podIP');
  if (host === null || client[0] === undefined) return null;
  return parseEndpoint(`${isIP(host) === 6 ? `[${host}]` : host}:${client[0]}`, isSecure);
}

export function peerUrlsOf(pod: FoundPod): readonly Endpoint[] {
  return urlsIn(pod, 'initial-advertise-peer-urls');
}

/** Null unless exactly one pod has the address. That of a Service belongs to several. */
export function podAt({ host, port }: Address, pods: readonly FoundPod[]): FoundPod | null {
  if (host === null) return null;
  const named = pods.filter((pod) => hostsOf(pod).includes(host) || host.split('.')[0] === hostnameOf(pod));
  // Pods in the host's network may share an address.
  const matching = named.length > 1 ? named.filter((pod) => allPortsOf(pod).includes(port)) : named;
  return matching.length === 1 ? matching[0]! : null;
}

function hostsOf(pod: FoundPod): readonly (string | null)[] {
  const urls = [...urlsIn(pod, 'advertise-client-urls'), ...peerUrlsOf(pod)];
  return [...pod.state.addresses, ...urls.map(({ host }) => host)];
}

function hostnameOf({ object, name }: FoundPod): string {
  return textAt(object, 'spec.hostname') ?? name;
}

function urlsIn({ launch }: FoundPod, flag: string): readonly Endpoint[] {
  return endpointsOf(flagOf(launch, flag)?.split(',') ?? []).filter(({ host }) => host !== null);
}
