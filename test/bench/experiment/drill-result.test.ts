/** Tests the result of a failure drill: it must find lost writes, and measure write pauses from the right moment. */
import { expect, it } from 'vitest';
import type { UnaryMethod } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { examine, longestPause, medianLatencyMs } from '../../../src/bench/experiment/drill-result.ts';
import { Plan } from '../../../src/bench/plan/plan.ts';
import type { LoadOutcome } from '../../../src/bench/load/load-outcome.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';

const prefix = '/drill/';
const workload = parseWorkload(
  `{clients: 1, keys: {size: 20B}, phases: [{name: a, arrival: {model: open, rate: 10}, duration: 10s}]}`,
  'drill.yaml',
);

/** The keys that the first `count` requests put. */
function keysOf(count: number): string[] {
  const plan = new Plan(workload, workload.phases[0]!, 0, utf8(prefix));
  return Array.from({ length: count }, (_, i) => plan.keyOf(i).toString('latin1'));
}

/** Answers as a cluster that holds these keys, all at revision 7. */
function clusterOf(keys: readonly string[]) {
  const kvs = keys.toSorted().map((key) => ({ key: Buffer.from(key, 'latin1') }));
  const unary = <Q, R>({ name }: UnaryMethod<Q, R>): Promise<R> =>
    Promise.resolve({ header: { revision: 7 }, ...(name === 'Range' ? { kvs, more: false } : {}) } as R);
  return { cluster: { unary }, members: [{ url: 'http://a', unary }] };
}

it('a failure drill finds every acknowledged write that was lost, and reports when it was acknowledged', async () => {
  const keys = keysOf(5);
  const log = { indexes: Float64Array.of(0, 1, 2, 3, 4), atUs: Float64Array.of(0, 1e5, 2e5, 3e5, 4e5) };
  const outcome = {
    phases: [{ offsetMs: 1_000, elapsedMs: 500, timeline: { bucketMs: 100, buckets: [] } }],
    acknowledged: [[log]],
    earlyEnd: null,
  };
  const spec = { workload, prefix, outcome: outcome as unknown as LoadOutcome, eventOutcomes: [], zeroMs: 0 };
  const whole = { acknowledged: 5, checked: 5, lost: 0, lostKeys: [] };
  expect(await examine({ ...spec, ...clusterOf(keys) })).toMatchObject(whole);
  const torn = await examine({ ...spec, ...clusterOf(keys.filter((key) => key !== keys[3])) });
  expect(torn).toMatchObject({ lost: 1, lostKeys: [{ key: keys[3], acknowledgedMs: 1_300 }] });
});

it('a failure drill reports the median latency with and without a fault, using only the phase that the fault hit', async () => {
  const bucket = (completed: number, p50Ms: number | null) => ({ completed, errors: 0, p50Ms });
  const phase = (offsetMs: number, buckets: readonly ReturnType<typeof bucket>[]) => ({
    ...{ offsetMs, elapsedMs: 1_000 * buckets.length, warmUp: false, timeline: { bucketMs: 1_000, buckets } },
  });
  const busy = phase(0, [bucket(9_000, 263), bucket(9_000, 263)]);
  // Nobody is answered for 2 s. Then all that waited is, in one second.
  const calm = phase(2_000, [
    bucket(75, 6),
    bucket(0, null),
    bucket(0, null),
    bucket(225, 1_500),
    bucket(75, 7),
    bucket(75, 5),
  ]);
  const outcome = { phases: [busy, calm], acknowledged: [], earlyEnd: null } as unknown as LoadOutcome;
  const event = { action: 'pause', role: 'leader', words: '', endpoint: null, error: null } as const;
  const eventOutcomes = [{ ...event, fromMs: 3_000, toMs: 7_000 }];
  const spec = { workload, prefix, outcome, eventOutcomes, zeroMs: 0, ...clusterOf([]) };
  expect(await examine(spec)).toMatchObject({ quietP50Ms: 5, events: [{ p50Ms: 1_500 }] });
  expect(medianLatencyMs(outcome.phases, 7_300, 7_310)).toBe(5);
});

for (const { title, fromMs, toMs, pauseMs } of [
  { title: 'including a pause that begins just before the fault', fromMs: 100, toMs: 650, pauseMs: 400 },
  { title: 'excluding a pause that ended before the fault', fromMs: 500, toMs: 650, pauseMs: 100 },
  { title: 'including a pause that lasts until the end of the load', fromMs: 600, toMs: 2_000, pauseMs: 1_300 },
]) {
  it(`a failure drill measures the longest pause in writes, ${title}`, () => {
    expect(longestPause(Float64Array.of(10, 90, 490, 590, 600, 700), fromMs, toMs, 2_000)).toBe(pauseMs);
  });
}
