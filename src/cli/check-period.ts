/** `bench check --prometheus URL --since TIME`: diagnoses a period without access to the cluster. */
import { parseDurationMs } from '../base/duration.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import { Prometheus } from '../collect/prometheus/client.ts';
import { gatherPeriod } from '../collect/prometheus/period.ts';
import { findCluster } from '../collect/prometheus/targets.ts';
import type { Typed } from './flags.ts';

export async function examinePeriod({ flags }: Typed): Promise<Evidence> {
  const prometheus = new Prometheus(flags.text('prometheus')!);
  const end = Math.floor(Date.now() / 1e3);
  const period = { start: end - parseDurationMs(flags.text('since') ?? '12h')! / 1e3, end };
  const cluster = await findCluster(prometheus, { ...period, step: 5 }, null);
  return { kind: 'period', evidence: await gatherPeriod(prometheus, cluster, period) };
}
