/** What a client is, as far as its program or its address tells it. */
import { formatNumber } from '../../base/figures.ts';
import type { ClientEvidence, ProgramEvidence } from '../../collect/client-tallies.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';

/** Programs that stand for others. `ssh` is a tunnel. */
const proxies =
  /^(haproxy|nginx|envoy|traefik|socat|sshd?|kubectl|docker-proxy|rootlessport|slirp4netns|pasta|etcd (grpc-proxy|gateway))\b/;
const backups = /^etcdctl snapshot|backup|velero|restic/i;
const apiServers = /^(kube-apiserver|k3s|rke2)/;

/** Networks that can keep their data in the etcd of a Kubernetes, by the prefix of their keys. */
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

/** Null if nothing tells it, or if the name of the program says it. */
export function whatItIs(client: ClientEvidence, { traffic }: Pick<ClusterEvidence, 'traffic'>): string | null {
  const { program, host } = client;
  if (program !== null) {
    if (isProxy(client)) return 'a proxy';
    return backups.test(program.name) ? 'probably a backup' : null;
  }
  if (host === 'gateway') return 'NAT, with others behind it';
  if (host === 'api-server') return 'probably an API server';
  const prefixes = traffic?.value?.prefixes ?? [];
  const network = networks.find(([prefix]) => prefixes.some((written) => written.prefix.startsWith(prefix)));
  return network === undefined ? null : `probably ${network[1]}`;
}

/** `10.0.0.9 (probably an API server)`, `127.0.0.1 (etcdctl, process 812)` */
export function whoWords(client: ClientEvidence, evidence: Pick<ClusterEvidence, 'traffic'>): string {
  const { address, program } = client;
  const details = [...(program === null ? [] : [program.name, processWords(program)]), whatItIs(client, evidence)];
  const told = details.filter((each) => each !== null).join(', ');
  return told === '' ? address : `${address} (${told})`;
}

function processWords({ pid, processes }: ProgramEvidence): string {
  return processes === 1 ? `process ${pid}` : `${formatNumber(processes)} processes`;
}
