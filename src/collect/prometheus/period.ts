/** The history of a cluster during a period, for `bench check --prometheus URL --since TIME`. */
import type { Prometheus, TimeRange } from './client.ts';
import type { ScrapedCluster } from './targets.ts';

export interface PeriodEvidence {
  readonly checkedAt: string;
  /** The address of Prometheus, without credentials. */
  readonly source: string;
  readonly range: TimeRange;
}

export function gatherPeriod(
  prometheus: Prometheus,
  _cluster: ScrapedCluster,
  period: Omit<TimeRange, 'step'>,
): Promise<PeriodEvidence> {
  const range = { ...period, step: 60 };
  return Promise.resolve({ checkedAt: new Date().toISOString(), source: prometheus.address, range });
}
