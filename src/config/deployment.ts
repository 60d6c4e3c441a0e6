/**
 * What a file declares around etcd: probes, ports, mounts, limits and DNS names. The checks compare it with etcd's own settings.
 * All of it ends up in bundles, so it holds no command lines and no values of variables.
 */
export interface Location {
  readonly file: string;
  readonly line: number | null;
}

/** The container that runs etcd. */
export interface Deployment {
  readonly platform: 'kubernetes' | 'docker';
  readonly image: string | null;
  /** `other`: that of another container, or unknown. */
  readonly network: 'own' | 'host' | 'other';
  /** Static IP addresses of the container. */
  readonly addresses: readonly string[];
  /** The first word of the container's command, if it is a shell. */
  readonly shell?: Location & { readonly program: string };
  readonly probes: readonly Probe[];
  readonly ports: readonly ForwardedPort[];
  /** Null if the file does not show all of them. */
  readonly mounts: readonly MountPoint[] | null;
  readonly hasReadOnlyRoot: boolean;
  /** The user ID that the file sets. */
  readonly user: string | null;
  /** An fsGroup or an init container can make the volumes writable. */
  readonly preparesVolumes?: boolean;
  /** Other containers share its network, and may serve some of its ports. */
  readonly hasSidecars?: boolean;
  readonly limits: Limits;
  /** Bitnami's entrypoint gets neither a root password nor permission to run without one. */
  readonly lacksRootPassword?: boolean;
  readonly compose?: ComposeService;
  readonly pods?: PodNames;
}

export interface Probe extends Location {
  readonly kind: 'liveness' | 'readiness' | 'startup' | 'healthcheck';
  /** What the image must contain: `sh`, `curl`. */
  readonly programs: readonly string[];
  /** Null if the file does not show where the probe connects to. */
  readonly target: ProbeTarget | null;
  readonly needsQuorum: boolean;
  /** How long it must keep failing before it has an effect. */
  readonly toleranceSec: number;
}

export interface ProbeTarget {
  /** The kubelet connects from the node; a command runs in the container. */
  readonly client: 'httpGet' | 'tcpSocket' | 'grpc' | 'command';
  /** Null for the pod's IP address. */
  readonly host: string | null;
  readonly port: number;
  /** Null if it only opens a connection. */
  readonly scheme: 'http' | 'https' | null;
  /** Without the query. */
  readonly path: string | null;
  readonly hasCertificate: boolean;
}

/** A published port of Docker, or a port of a Kubernetes Service. */
export interface ForwardedPort extends Location {
  /** The host address that Docker binds to, if it is restricted to one. */
  readonly address: string | null;
  /** Null for a random port. */
  readonly outer: number | null;
  readonly inner: number;
}

export interface MountPoint extends Location {
  readonly target: string;
  /** The host path or the name of the volume; null for an anonymous volume. */
  readonly source: string | null;
  readonly kind: 'host' | 'volume' | 'nfs' | 'other';
  readonly isReadOnly: boolean;
  readonly sizeBytes?: number;
  /** All files in it, where a Secret or ConfigMap lists them. */
  readonly files?: readonly string[];
}

export interface Limit extends Location {
  readonly value: number;
}

export interface Limits {
  readonly cpuCores?: Limit | undefined;
  readonly memoryBytes?: Limit | undefined;
  readonly descriptors?: Limit | undefined;
}

export interface ComposeService {
  /** The names that resolve to this container. */
  readonly names: readonly string[];
  /** Those of all services; null if names may also come from elsewhere, such as an external network. */
  readonly allNames: readonly string[] | null;
  readonly networks: readonly string[];
  /** Where the other services look for etcd. */
  readonly endpoints: readonly ClientEndpoint[];
  /** Profiles or Swarm placement may keep it apart from the other services. */
  readonly mayRunApart: boolean;
}

export interface ClientEndpoint extends Location {
  readonly service: string;
  readonly scheme: string | null;
  readonly host: string;
  readonly port: number;
  /** Of the client; missing if it may resolve names in another way. */
  readonly networks?: readonly string[];
  /** The variable that names the endpoint, if it selects etcd's v2 API. */
  readonly v2Variable?: string;
}

/** What decides the DNS names of a workload's pods. */
export interface PodNames {
  /** The `serviceName` of a StatefulSet. */
  readonly subdomain: string | null;
  readonly namespace: string | null;
  readonly services: readonly KubernetesService[];
  /** Nothing in the template gives a pod settings of its own. */
  readonly areIdentical: boolean;
}

export interface KubernetesService extends Location {
  readonly name: string;
  readonly isHeadless: boolean;
  /** Whether its selector matches the pods; null if a template hides that. */
  readonly selectsPods: boolean | null;
  /** It has one of etcd's ports, but selects no pod in the file. */
  readonly isOrphan?: boolean;
}

/** The [Service] section of a systemd unit. */
export interface UnitService {
  /** Those directives that affect etcd, by name. */
  readonly directives: Readonly<Record<string, Location & { readonly text: string }>>;
  /** Paths that stay writable under ProtectSystem=. */
  readonly writablePaths: readonly string[];
  /** How ExecStart= runs etcd. `detached` is `docker run -d`. */
  readonly runs: 'etcd' | 'docker' | 'detached' | 'other';
  readonly limits: Limits;
}

export function toLocation({ file, line }: Location): Location {
  return { file, line };
}
