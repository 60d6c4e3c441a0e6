/** Range queries whose windows end exactly at the requested times. */
import type { Prometheus, Series, TimeRange } from './client.ts';

type Querier = Pick<Prometheus, 'query'>;

/** Thanos' query frontend and VictoriaMetrics round the times of a range to multiples of its step. */
const rounding = new WeakSet<Querier>();

/** `queryOf` gets a range selector of one step. A server that rounds gets round times, and an `offset` that compensates for them. */
export async function queryWindows(
  server: Querier,
  queryOf: (window: string) => string,
  range: TimeRange,
): Promise<Series[]> {
  const { start, end, step } = range;
  const offset = (step - (start % step)) % step;
  if (offset === 0 || !rounding.has(server)) {
    const found = await server.query(queryOf(`[${step}s]`), range);
    if (offset === 0 || !found.some(({ samples }) => samples.some(([time]) => time % step === 0))) return found;
    rounding.add(server);
  }
  const rounded = { start: start + offset, end: end + offset, step };
  const found = await server.query(queryOf(`[${step}s] offset ${offset}s`), rounded);
  return found.map(({ labels, samples }) => ({
    labels,
    samples: samples.map(([time, value]) => [time - offset, value]),
  }));
}
