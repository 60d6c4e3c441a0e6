/** Connects to etcd as a client through port-forwards, where it needs no credentials or a Secret holds them. */
import type { TlsSettings } from '../../client/channel.ts';
import type { Endpoint } from '../../client/endpoint.ts';
import type { User } from '../../client/token-source.ts';
import type { Host } from '../host.ts';
import type { FoundPod, KubeSession } from './etcd-pods.ts';

export interface ClientAccess {
  /** The advertised client URLs of the pods. */
  readonly endpoints: readonly Endpoint[];
  readonly tls: TlsSettings | null;
  readonly user: User | null;
  /** Dials only these pods, and has no files. */
  readonly host: Host;
  close(): void;
}

/** Null if the credentials are files on the nodes, as with kubeadm, or if a right is missing. */
export function openClientAccess(_session: KubeSession, _pods: readonly FoundPod[]): Promise<ClientAccess | null> {
  return Promise.resolve(null);
}
