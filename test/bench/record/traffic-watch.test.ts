import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { WatchRequest, WatchResponse } from '../../../src/api/gen/etcdserverpb/watch.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { nowMs, sleep } from '../../../src/base/clock.ts';
import type { Client, StreamOptions } from '../../../src/client/client.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { watchTraffic } from '../../../src/bench/record/traffic-watch.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'hrtime'] }));
afterEach(() => void vi.useRealTimers());

interface Member {
  /** Events a second, and how many of them reach the watch. */
  readonly written: number;
  readonly sent: number;
  readonly valueBytes: number;
}

/** A member with a watch that gets its events every 20 ms. `requests` has what was asked of it. */
function clientOf({ written, sent, valueBytes }: Member, requests: DeepPartial<WatchRequest>[]): Client {
  const startMs = nowMs();
  const header = () => ({ revision: Math.floor(((nowMs() - startMs) / 1e3) * written) });
  async function* answers(signal: AbortSignal): AsyncGenerator<DeepPartial<WatchResponse>> {
    let { revision } = header();
    yield { header: { revision }, created: true, events: [] };
    while (!signal.aborted) {
      await sleep(20, signal);
      const kv = () => ({ key: utf8('/a/b'), value: new Uint8Array(valueBytes), mod_revision: ++revision, version: 1 });
      yield { events: Array.from({ length: sent / 50 }, () => ({ type: 0, kv: kv() })) };
    }
  }
  return {
    unary: () => Promise.resolve({ header: header() }),
    duplex: (_: unknown, { signal }: StreamOptions) =>
      Promise.resolve(
        Object.assign(answers(signal!), { send: (request: DeepPartial<WatchRequest>) => void requests.push(request) }),
      ),
  } as unknown as Client;
}

it.each([
  { what: 'keeps up', member: { written: 100, sent: 100, valueBytes: 10 }, watches: 1, seconds: 8.9, gaps: {} },
  // It has 1,000 revisions too few after two seconds, and pauses for one.
  {
    what: 'falls behind the writes',
    member: { written: 1_000, sent: 400, valueBytes: 10 },
    watches: 3,
    seconds: 2.4,
    gaps: { behind: 3 },
  },
  // Three times the limit: it watches one second in three.
  {
    what: 'delivers more bytes per second than the limit',
    member: { written: 300, sent: 300, valueBytes: 996 },
    watches: 3,
    seconds: 3,
    gaps: { rate: 3 },
  },
])(
  'when the watch that records traffic $what, it covers $seconds of 8.9 seconds, and still measures the true write rate',
  async ({ member, watches, seconds, gaps }) => {
    const [requests, stop, seen]: [DeepPartial<WatchRequest>[], AbortController, number[]] = [
      [],
      new AbortController(),
      [],
    ];
    const options = { endpoint: parseEndpoint('http://a:1'), signal: stop.signal, bytesPerSecMax: 100_000 };
    const watching = watchTraffic(clientOf(member, requests), { ...options, onEvents: (all) => seen.push(all.length) });
    await vi.advanceTimersByTimeAsync(8_900);
    stop.abort();
    await vi.advanceTimersByTimeAsync(100);
    const { spans, ...watched } = await watching;
    expect(watched.gaps).toEqual({ behind: 0, rate: 0, lost: 0, ...gaps });
    expect(requests).toHaveLength(watches);
    // Each begins with the newest revision, and without the values before.
    for (const request of requests) {
      const { value } = request.request_union as { readonly value: object };
      expect(Object.keys(value)).toEqual(['key', 'range_end']);
    }
    const watchedMs = spans.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    expect(watchedMs / 1e3).toBeCloseTo(seconds, 1);
    expect((1e3 * seen.reduce((sum, count) => sum + count, 0)) / watchedMs / member.written).toBeCloseTo(1, 1);
  },
);
