/**
 * Tests the verdict of a failure drill. The verdict describes the effect of each injected event, and never claims
 * safety when a write was lost.
 */
import { describe, expect, it } from 'vitest';
import type { DrillResult, EventResult, PhaseResult } from '../../src/bench/result/result.ts';
import type { PlannedEvent } from '../../src/bench/workload/workload.ts';
import { histogram, run } from './run-cases.ts';
import { documentOf } from '../tools/sample-report.ts';

const endpoint = 'http://127.0.0.1:2379';
const event: EventResult = {
  ...{ action: 'kill', role: 'leader', words: 'leader killed', endpoint, error: null },
  ...{ fromMs: 1_000, toMs: 3_000, writesStoppedMs: 1_400, p50Ms: 9 },
};
const slow: EventResult = { ...event, action: 'slow', writesStoppedMs: 110, p50Ms: 104 };
const harmless: EventResult = { ...event, action: 'compact', role: null, writesStoppedMs: 12, p50Ms: 4.1 };
const drill: DrillResult = {
  events: [event, slow, harmless],
  ...{ quietP50Ms: 4, acknowledged: 500, checked: 500, lost: 0, lostKeys: [], equalAfterMs: 12 },
};

const compact: PlannedEvent = { atMs: 0, action: 'compact', member: null, durationMs: 0 };

function verdictOn(result: DrillResult, phase: Partial<PhaseResult> = {}, events = [compact]) {
  const { workload } = run({});
  return documentOf(
    run({ phase, round: { drill: result }, run: { workload: { ...workload, requestTimeoutMs: 5_000, events } } }),
  ).targets[0]!;
}

it('the verdict of a drill describes the effect of each event', () => {
  const { verdict, cause } = verdictOn(drill);
  expect(verdict).toBe('MEASURED');
  expect(cause).toContain(
    'killing the leader stopped writes for 1.4 s, and no request failed; ' +
      'slowing the leader raised the median latency from 4 ms to 104 ms; ' +
      'compacting the keys caused no errors, no write outage and no large rise in median latency; no acknowledged write was lost',
  );
});

it('the linearizability check skips keys with many writes whose outcome is unknown', () => {
  const written = { key: 1, wrote: 1, calledUs: 0, returnedUs: 5, found: null, version: null };
  const lost = Array.from({ length: 13 }, (_, i) => ({ ...written, key: 2, wrote: i, returnedUs: null }));
  const seen = (history: DrillResult['history']) =>
    verdictOn({ ...drill, history: history! }).findings.find(({ id }) => id === 'one-order');
  expect(seen([written, ...lost])).toMatchObject({ status: 'pass', evidence: '1 of 14 calls' });
  expect(seen(lost)).toMatchObject({ status: 'skip' });
});

const { timeline } = run({}).rounds[0]!.phases.at(-1)!;
const unavailable = { endpoint, code: 'Unavailable', count: 13 };

it.each([
  {
    message: 'etcdserver: leader changed',
    second: 30,
    of: 'errors at the moment the leader stops to that stop, not to an earlier compaction',
  },
  {
    message: 'etcdserver: request timed out',
    second: 34,
    of: 'timeouts to the leader stop during which the requests waited, not to the event that followed',
  },
  {
    message: 'etcdserver: leader changed',
    second: 12,
    of: 'errors just after a compaction to that compaction, not to a later leader stop',
  },
])('the verdict of a failure drill attributes $of', ({ message, second }) => {
  const [first, other] = [
    { ...harmless, fromMs: 10_000, toMs: 10_100 },
    { ...event, action: 'stop', fromMs: 30_000, toMs: 33_000, writesStoppedMs: 12, p50Ms: 4.1 } as const,
  ];
  const { cause } = verdictOn(
    { ...drill, events: [first, other, { ...harmless, action: 'defragment', fromMs: 33_000 }] },
    { errors: { Unavailable: 13 }, failures: [{ ...unavailable, message, seconds: [{ second, count: 13 }] }] },
  );
  const hit = second === 12 ? 'compacting the keys' : 'stopping the leader';
  expect(cause).toContain(`after ${hit}, 13 requests failed; `);
  expect(cause).not.toMatch(new RegExp(`${hit}[^;]* caused no errors`));
});

it('the verdict says how long writes stopped and requests hung, first overall and then for each event', () => {
  const { bucketMs, buckets } = timeline;
  const slowest = (ms: number) => ({ ...buckets[0]!, maxMs: ms });
  // In buckets of half a second: the last requests before the event at 1 s hang until 6 s, those after 20 s until 22 s.
  const hung = Array.from({ length: 60 }, (_, at) => slowest(at === 11 ? 5_020 : at === 43 ? 1_900 : 10));
  const paused: EventResult = { ...event, action: 'pause', fromMs: 20_000, toMs: 25_000, writesStoppedMs: 2_650 };
  const { cause } = verdictOn(
    { ...drill, events: [event, paused] },
    { offsetMs: 0, timeline: { bucketMs, buckets: hung } },
  );
  expect(cause).toMatch(
    /^writes stopped for up to 2.65 s, and requests hung for up to 5.02 s; killing the leader stopped writes for 1.4 s, requests hung for up to 5.02 s, and no request failed; pausing the leader stopped writes for 2.65 s, requests hung for up to 1.9 s, and no request failed; /,
  );
});

it('the verdict does not call an event harmless when the latency is unknown', () => {
  const { cause } = verdictOn({ ...drill, events: [{ ...harmless, p50Ms: null }] });
  expect(cause).toContain('compacting the keys did not stop writes');
  expect(cause).not.toContain('caused no errors');
});

describe('the verdict of a failure drill first says', () => {
  const cut: EventResult = { ...event, action: 'cut', fromMs: 5_000, toMs: 15_000 };
  const planned: PlannedEvent = { atMs: 5_000, action: 'cut', member: 'leader', durationMs: 10_000 };
  const other = 'http://127.0.0.1:2380';
  const series = { sent: [], failed: [], waitedMs: [] };
  /** Writes in each of 20 seconds: `inside` through the member that is cut off, `outside` through the others. */
  const members = (inside: number, outside: number) => [
    { endpoint, ...series, completed: Array.from({ length: 20 }, (_, at) => (at < 6 || at > 14 ? 100 : inside)) },
    {
      endpoint: other,
      ...series,
      completed: Array.from({ length: 20 }, (_, at) => (at < 6 || at > 14 ? 100 : outside)),
    },
  ];

  it.each([
    {
      what: 'only one side of a partition accepted writes, if the isolated leader completed none',
      inside: 0,
      outside: 200,
      words:
        'only one side of the partition accepted writes: none on the isolated leader, 1,800 on the other members; writes stopped for up to 1.4 s; partitioning',
    },
    {
      what: 'both sides of a partition accepted writes, if the isolated leader completed some too',
      inside: 3,
      outside: 200,
      words:
        'both sides of the partition accepted writes: 27 on the isolated leader, 1,800 on the other members; writes stopped',
    },
    {
      what: 'neither side of a partition accepted writes, if no member completed any',
      inside: 0,
      outside: 0,
      words: 'neither side accepted writes while the leader was partitioned; writes stopped',
    },
  ])('that $what', ({ inside, outside, words }) => {
    const phase = { members: members(inside, outside) };
    expect(verdictOn({ ...drill, events: [cut] }, phase, [planned]).cause).toMatch(new RegExp(`^${words}`));
    const oneLink = { ...planned, to: 'follower' } as const;
    expect(verdictOn({ ...drill, events: [cut] }, phase, [oneLink]).cause).toMatch(/^partitioning/);
  });

  it.each([
    {
      what: 'does not affect clients, if no request fails and the slowest takes 40 ms',
      maxMs: 40,
      errors: {},
      words: 'clients are not affected: no request fails, and the slowest takes 40 ms; ',
    },
    {
      what: 'makes clients wait, if no request fails and the slowest takes 1.2 s',
      maxMs: 1_200,
      errors: {},
      words: 'clients see no errors, but wait for up to 1.2 s; ',
    },
    {
      what: 'affects clients, if requests fail',
      maxMs: 5_000,
      errors: { Unavailable: 2 },
      words: 'clients are affected: requests fail, and the slowest request takes 5 s; ',
    },
  ])('that a rolling restart $what', ({ maxMs, errors, words }) => {
    const phase = { errors, latency: histogram(6_000, 2, maxMs) };
    const restart: PlannedEvent = { atMs: 5_000, action: 'stop', member: 'each', durationMs: 1_000 };
    expect(verdictOn({ ...drill, events: [harmless] }, phase, [restart]).cause).toMatch(new RegExp(`^${words}`));
  });
});

it('a drill fails when an acknowledged write was lost, and names the key', () => {
  const lost = { ...drill, lost: 1, lostKeys: [{ key: '/run/7', acknowledgedMs: 2_500 }] };
  const { verdict, cause } = verdictOn(lost);
  expect(verdict).toBe('FAIL');
  expect(cause).toContain('1 of 500 acknowledged writes lost, the first at 2.5 s: /run/7');
  expect(cause).not.toContain('no acknowledged write');
});

it('a drill is inconclusive when an event could not be injected', () => {
  const { verdict, cause } = verdictOn({ ...drill, events: [{ ...harmless, error: 'no member was the leader' }] });
  expect(cause).not.toContain('caused no errors');
  expect(verdict).toBe('INCONCLUSIVE');
  expect(cause).toContain('the drill hit an error while compacting the keys: no member was the leader');
});

it('a drill fails when a read returns an old value after a newer one was acknowledged', () => {
  const call = (at: number, wrote: number | null, found: number | null, version: number | null) => {
    return { key: 17, wrote, calledUs: at, returnedUs: at + 1, found, version };
  };
  const written = [call(10, 1, null, null), call(20, 2, 1, 1)];
  expect(verdictOn({ ...drill, history: [...written, call(30, null, 2, 2)] }).verdict).toBe('MEASURED');
  const { verdict, cause } = verdictOn({ ...drill, history: [...written, call(30, null, 1, 1)] });
  expect(verdict).toBe('FAIL');
  expect(cause).toContain('history/17 are not linearizable, starting at 10 µs');
});
