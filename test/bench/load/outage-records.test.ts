/**
 * Tests what a lane (one load generator thread) records about failing members: which member failed, when, and with
 * which error message.
 */
import { describe, expect, it } from 'vitest';
import {
  ConnectionLog,
  mergeConnections,
  FailureRecorder,
  mergeFailures,
} from '../../../src/bench/load/outage-records.ts';
import { SecondSeries } from '../../../src/bench/measure/timeline.ts';
import { Code } from '../../../src/wire/status.ts';
import { LaneBed } from '../../tools/lane-bed.ts';

const second = 1e6;

describe('a load generator thread', () => {
  it('counts requests per member and per second, and keeps the error messages', () => {
    const bed = new LaneBed({ durationMs: 3000 });
    bed.at(0).at(500).reply(0).at(1200).reply(1, Code.ResourceExhausted, 'etcdserver: request is too large');
    bed.at(2900).reply(2).reply(3).at(3000).reply(4).reply(5).at(3001);
    const { members, failures } = bed.done;
    expect(members).toEqual([
      {
        endpoint: 'http://127.0.0.1:1',
        sent: [3, 1, 2],
        completed: [1, 0, 2, 2],
        failed: [0, 1],
        waitedMs: [500, 1200, 2400 + 1700, 2 * 100],
      },
    ]);
    const words = { code: 'ResourceExhausted', message: 'etcdserver: request is too large' };
    expect(failures).toEqual([
      { endpoint: 'http://127.0.0.1:1', ...words, count: 1, seconds: [{ second: 1, count: 1 }] },
    ]);
  });

  it('reports a member that does not respond for half a second, unless the thread itself was stalled', () => {
    const bed = new LaneBed({ durationMs: 10_000 });
    bed.at(0).at(900).reply(0).reply(1); // the lane stood still until the replies came
    for (let ms = 910; ms < 3000; ms += 10) bed.at(ms);
    bed.reply(2).reply(3);
    for (let ms = 3000; ms < 3400; ms += 10) bed.at(ms);
    const [silence, ...others] = bed.connections.take(bed.startMs);
    expect(others).toEqual([]);
    expect(silence).toMatchObject({ kind: 'silent', fromMs: 900, connections: 1 });
    expect(silence!.toMs).toBeGreaterThan(2800);
    expect(silence!.toMs).toBeLessThan(3000);
  });
});

describe('the counts of failed requests per error message', () => {
  const failed = (...messages: string[]) => {
    const recorder = new FailureRecorder();
    messages.forEach((message, i) => recorder.failed('a', Code.Unavailable, message, i * second));
    return recorder.report();
  };

  it('are summed across load generator threads', () => {
    expect(mergeFailures([failed('x', 'x', 'y'), failed('y', 'x')])).toMatchObject([
      {
        message: 'x',
        count: 3,
        seconds: [
          { second: 0, count: 1 },
          { second: 1, count: 2 },
        ],
      },
      { message: 'y', count: 2 },
    ]);
  });

  it('keep the correct total when there are more than 64 distinct messages', () => {
    const many = Array.from({ length: 100 }, (_, i) => `no ${i}`);
    const kinds = mergeFailures([failed(...many), failed('other')]);
    expect(kinds).toHaveLength(64);
    expect(kinds.reduce((sum, { count }) => sum + count, 0)).toBe(101);
  });
});

it('similar events on many connections are merged into one event', () => {
  const lanes = [0, 1].map((lane) => {
    const log = new ConnectionLog();
    const lost = { endpoint: 'a', kind: 'lost', words: 'reset' } as const;
    for (let connection = 0; connection < 5; connection++) {
      log.add({ ...lost, connection, fromMs: 1000 + connection + lane, toMs: 1000 + connection + lane });
    }
    log.add({ ...lost, connection: 0, fromMs: 9000, toMs: 9000 });
    return log.take(500);
  });
  expect(mergeConnections(lanes)).toEqual([
    { endpoint: 'a', kind: 'lost', words: 'reset', fromMs: 500, toMs: 505, connections: 10 },
    { endpoint: 'a', kind: 'lost', words: 'reset', fromMs: 8500, toMs: 8500, connections: 2 },
  ]);
});

it('a time interval is split across the seconds that it covers', () => {
  const series = new SecondSeries();
  series.addStretch(-100, 0.25 * second);
  series.addStretch(1.5 * second, 3.25 * second);
  expect(series.values()).toEqual([250, 500, 1000, 250]);
});
