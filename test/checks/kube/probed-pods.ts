/** Builds the evidence of three kubeadm pods that were checked without etcdctl. The series are those of etcd 3.6.4. */
import type { EvidenceWith } from '../../../src/collect/evidence.ts';
import type { ContainerUsage, Gap, PodEvidence, PodProbe } from '../../../src/collect/kube/kube-evidence.ts';
import { type EtcdPod, podWith } from '../../../src/outputs/kubernetes/pod.ts';

export const checkedAt = '2026-03-01T10:00:00.000Z';
export const ids = { cp1: '2779c8a54c92a398', cp2: '5b657f20e43803e', cp3: '76c683730d6bb729' };
type Node = keyof typeof ids;
const nodes = Object.keys(ids) as Node[];

export interface Member {
  readonly pod?: Partial<EtcdPod> | null;
  readonly usage?: Partial<ContainerUsage>;
  readonly probe?: Partial<PodProbe>;
  /** Replaces series. A pair has the values of the two scrapes, which are 2 s apart. */
  readonly series?: Readonly<Record<string, number | readonly [number, number]>>;
  /** Its peers have no connection to it. */
  readonly isDisconnected?: boolean;
}

export type Members = Partial<Record<Node, Member>>;

export const noUsage: ContainerUsage = {
  cpuLimitCores: null,
  throttledShare: null,
  throttledOverMs: null,
  workingSetBytes: null,
  memoryLimitBytes: null,
};
export const unprobed: Partial<PodProbe> = { port: 'unknown', scrapes: [], health: null };
export const stopped: Member = { isDisconnected: true, probe: { ...unprobed, port: 'refused' } };

export function onAll(member: Member): Members {
  return { cp1: member, cp2: member, cp3: member };
}

export function probedPods(members: Members, gaps: readonly Gap[] = []): EvidenceWith<'kube' | 'checkedAt'> {
  const pods = nodes.filter((node) => members[node]?.pod !== null).map((node) => podOf(node, members));
  const reads = [{ resource: 'pods', names: [] }];
  return { checkedAt, kube: { kubectl: ['kubectl'], namespace: 'kube-system', reads, gaps, pods } };
}

function podOf(node: Node, members: Members): PodEvidence {
  const { pod, usage, probe } = members[node] ?? {};
  const state = { isRunning: true, isReady: true, restarts: 0, startedAt: '2026-02-01T10:00:00.000Z' };
  return {
    pod: podWith({
      name: `etcd-${node}`,
      namespace: 'kube-system',
      node,
      memberName: node,
      source: 'object',
      ...state,
      ...pod,
    }),
    usage: { ...noUsage, ...usage },
    probe: {
      port: 'open',
      scrapes: ([0, 1] as const).map((i) => ({
        atMs: Date.parse(checkedAt) + 2e3 * (i - 1),
        text: scrape(node, members, i),
      })),
      health: { isHealthy: true, reason: '' },
      ...{ certificates: [], etcdctl: [], ...probe },
    },
  };
}

function scrape(node: Node, members: Members, i: 0 | 1): string {
  const peers = nodes
    .filter((peer) => peer !== node)
    .flatMap((peer): [string, number][] => {
      const labels = `{Local="${ids[node]}",Remote="${ids[peer]}"}`;
      return [
        [`etcd_network_known_peers${labels}`, 1],
        [`etcd_network_active_peers${labels}`, members[peer]?.isDisconnected ? 0 : 1],
      ];
    });
  const series: NonNullable<Member['series']> = {
    ...Object.fromEntries(peers),
    [`etcd_server_id{server_id="${ids[node]}"}`]: 1,
    'etcd_server_version{server_version="3.6.4"}': 1,
    etcd_server_has_leader: 1,
    etcd_server_is_leader: Number(node === 'cp1'),
    etcd_server_quota_backend_bytes: 2 ** 31,
    etcd_mvcc_db_total_size_in_bytes: 3_432_448,
    etcd_mvcc_db_total_size_in_use_in_bytes: 3_432_448,
    etcd_server_slow_apply_total: 0,
    process_cpu_seconds_total: 50,
    ...members[node]?.series,
  };
  return Object.entries(series)
    .map(([name, value]) => `${name} ${typeof value === 'number' ? value : value[i]}`)
    .join('\n');
}
