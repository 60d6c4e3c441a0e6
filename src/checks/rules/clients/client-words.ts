/** Identifies a client by its process or its address. */
import type { ClientEvidence, ProgramEvidence } from '../../../collect/client-tallies.ts';
import type { ClusterEvidence } from '../../../collect/cluster-evidence.ts';
import { text } from '../../../troubles/text/clients.gen.ts';

/** Processes that forward for other clients. `ssh` is a tunnel. */
const proxies =
  /^(haproxy|nginx|envoy|traefik|socat|sshd?|kubectl|docker-proxy|rootlessport|slirp4netns|pasta|etcd (grpc-proxy|gateway))\b/;
const backups = /^etcdctl snapshot|backup|velero|restic/i;
const apiServers = /^(kube-apiserver|k3s|rke2)/;

/** CNI plugins that can store their data in the etcd of Kubernetes, by key prefix. */
const networks = [
  ['/calico/', 'calico'],
  ['cilium/', 'cilium'],
] as const;

export function isProxy({ program, host }: ClientEvidence): boolean {
  return host === 'gateway' || proxies.test(program?.name ?? '');
}

export function isApiServer({ program, host }: ClientEvidence): boolean {
  return host === 'api-server' || apiServers.test(program?.name ?? '');
}

export function isBackup({ program }: ClientEvidence): boolean {
  return backups.test(program?.name ?? '');
}

/** Null if it is unknown, or obvious from the process name. */
export function whatItIs(client: ClientEvidence, { traffic }: Pick<ClusterEvidence, 'traffic'>): string | null {
  const { program, host } = client;
  if (program !== null) {
    if (isProxy(client)) return text.identity.proxy;
    return isBackup(client) ? text.identity.backup : null;
  }
  if (host === 'gateway') return text.identity.nat;
  if (host === 'api-server') return text.identity.apiServer;
  const prefixes = traffic?.value?.prefixes ?? [];
  const network = networks.find(([prefix]) => prefixes.some((written) => written.prefix.startsWith(prefix)));
  return network === undefined ? null : text.identity.network({ name: network[1] });
}

/** `10.0.0.9 (probably an API server)`, `127.0.0.1 (etcdctl, process 812)` */
export function whoWords(client: ClientEvidence, evidence: Pick<ClusterEvidence, 'traffic'>): string {
  const { address, program } = client;
  const details = [...(program === null ? [] : [program.name, describeProcess(program)]), whatItIs(client, evidence)];
  const told = details.filter((each) => each !== null).join(', ');
  return told === '' ? address : `${address} (${told})`;
}

function describeProcess({ pid, processes }: ProgramEvidence): string {
  return processes === 1 ? text.identity.process({ pid: String(pid) }) : text.identity.processes({ processes });
}
