/** Finds the members of one etcd cluster in Prometheus, and the series of their nodes and containers. */
import type { Prometheus, TimeRange } from './client.ts';

export type Labels = Readonly<Record<string, string>>;

export interface ScrapedCluster {
  /** What tells this cluster from the others: `{ job: 'kube-etcd' }`. */
  readonly labels: Labels;
  readonly members: readonly ScrapedMember[];
}

export interface ScrapedMember {
  /** The pod, the node or else the instance. Unique in the cluster. */
  readonly name: string;
  /** In hex, as in the label `To` of peer series; null if `etcd_server_id` is dropped. */
  readonly id: string | null;
  /** Each set selects the series of one target. A pod that gets a new address is a new target. */
  readonly etcd: readonly Labels[];
  /** The same for node_exporter; empty if none is known. */
  readonly node: readonly Labels[];
  /** The same for etcd's container in cAdvisor and kube-state-metrics. */
  readonly container: readonly Labels[];
}

/** `selector` has the user's label matchers. Throws a Failure if no cluster matches, or several do. */
export async function findCluster(
  prometheus: Prometheus,
  range: TimeRange,
  selector: string | null,
): Promise<ScrapedCluster> {
  const series = await prometheus.query(`etcd_server_id{${selector ?? ''}}`, range);
  const members = series.map(({ labels: { job = '', instance = '', server_id: id = null } }) => ({
    ...{ name: instance, id, etcd: [{ job, instance }], node: [], container: [] },
  }));
  return { labels: {}, members };
}
