import { describe, expect, it } from 'vitest';
import { mergeHistograms } from '../../../src/bench/measure/histogram.ts';
import type { OpenArrival } from '../../../src/bench/plan/arrival.ts';
import { KV, Lease } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { isLeaseOf } from '../../../src/bench/plan/lane-memory.ts';
import { Code } from '../../../src/wire/status.ts';
import { ended, LaneBed, plannedPutBytes, startUs } from '../../tools/lane-bed.ts';

const ms = 1000;

const open = (rate: number): OpenArrival => ({ model: 'open', spacing: 'constant', fromPerSec: rate, toPerSec: rate });

describe('a lane (one load generator thread) in an open loop', () => {
  it('measures latency from the scheduled time, and does not count waiting for a client as generator delay', () => {
    const bed = new LaneBed({ arrival: open(100), durationMs: 30 }, { clients: 1 }); // due at 0, 10 and 20 ms
    bed.at(0).at(10.5); // the second is released half a millisecond late, and waits for the only client
    expect(bed.calls).toHaveLength(1);
    bed.at(15).reply(0); // first done; the second leaves at once
    expect(bed.calls.map(({ sentUs }) => sentUs)).toEqual([0, 15_000]);
    bed.at(17).reply(1).at(20).at(21).reply(2).at(30);
    const report = bed.done;
    expect(report).toMatchObject({ planned: 3, released: 3, sent: 3, completed: 3, errors: {}, stop: null });
    const [put] = report.operations;
    expect(put!.latency.summary.max).toBe(15); // 0 to 15 ms; the others took 7 and 1
    expect(put!.latency.summary.mean).toBeCloseTo((15 + 7 + 1) / 3, 1);
    expect(report.fromRelease.summary.mean).toBeCloseTo((15 + 6.5 + 1) / 3, 1);
    expect(put!.service.summary.mean).toBeCloseTo((15 + 2 + 1) / 3, 1);
    expect(report.slip!.summary.max).toBe(0.5);
  });

  it('sends only its share of the requests: request i belongs to lane i modulo the number of lanes', () => {
    const bed = new LaneBed({ arrival: open(1000), durationMs: 10 }, { index: 1, lanes: 3, clients: 10 });
    for (let t = 0; t < 10; t++) bed.at(t);
    expect(bed.calls.map(({ sentUs }) => sentUs)).toEqual([1000, 4000, 7000]);
  });

  it('keeps sending queued requests after the schedule ends, and records the wait of those never sent', () => {
    const bed = new LaneBed({ arrival: open(1000), durationMs: 5 }, { clients: 1 });
    for (let t = 0; t <= 5; t++) bed.at(t);
    bed.at(500).reply(0);
    bed.at(2010); // two seconds after the end of the schedule the wait is over, but not the one for what was sent
    expect(bed.report).toBeNull();
    bed.reply(1).at(2020);
    const report = bed.done;
    expect(report).toMatchObject({ planned: 5, released: 5, sent: 2, completed: 2, errors: { DeadlineExceeded: 3 } });
    expect(ended(report)).toEqual([5, 5, 5]);
    const [put] = report.operations;
    expect(put!.service.count).toBe(2);
    expect(put!.latency.count).toBe(5);
    expect(put!.latency.summary.max).toBeGreaterThan(2000);
  });

  it('counts requests as planned but not released when its thread wakes up long after the schedule ends', () => {
    const bed = new LaneBed({ arrival: open(1000), durationMs: 100 }, { clients: 200 });
    bed.at(0).reply(0);
    // The lane is not woken until long after the end, as on a busy machine.
    bed.nowUs = startUs + 700 * ms;
    bed.run.tick();
    for (let call = 1; call < bed.calls.length; call++) bed.reply(call);
    bed.at(701);
    expect(bed.done.planned).toBe(100);
    expect(bed.done.released).toBe(1);
  });
});

it('a saturated load generator thread releases only what it can send, and counts waiting for a client as generator delay', () => {
  const bed = new LaneBed({ arrival: open(1000), durationMs: 20 }, { clients: 2 });
  bed.run.exhausted = true;
  for (let t = 0; t <= 10; t++) bed.at(t); // 11 are due, two are sent
  bed.reply(0); // the third leaves 8 ms late, and that is nobody's time but ours
  expect(bed.calls).toHaveLength(3);
  bed.at(600).reply(1).reply(2).at(601);
  expect(bed.done).toMatchObject({ planned: 20, released: 3, sent: 3 });
  expect(bed.done.slip!.summary.max).toBe(8);
});

it.each([300, null])(
  'a saturated load generator thread finishes even if none of its 20 requests gets a response (time limit in ms: %s)',
  (durationMs) => {
    const arrival = { ...open(1000), spacing: 'poisson' } as const;
    const bed = new LaneBed({ arrival, durationMs, count: 20 }, { clients: 2 });
    bed.run.exhausted = true;
    for (let t = 0; t < 10_000; t += 10) bed.at(t); // nothing is ever answered
    expect(bed.done).toMatchObject({ planned: 20, released: 2, errors: { Canceled: 2 } });
  },
);

describe('a load generator thread in a closed loop', () => {
  it('sends a new request after each response, until it reaches its request count', () => {
    const bed = new LaneBed({ count: 4 });
    bed.at(0);
    expect(bed.calls).toHaveLength(2);
    bed.at(1).reply(0).at(2).reply(1).at(3).reply(2);
    expect(bed.calls).toHaveLength(4);
    bed.at(4).reply(3).at(5);
    expect(bed.done).toMatchObject({ planned: 4, released: 4, sent: 4, completed: 4, slip: null, lastReplyUs: 4000 });
    expect(bed.done.operations[0]!.latency).toEqual(bed.done.operations[0]!.service);
  });

  it('stops sending when its duration is over, and waits for the outstanding responses', () => {
    const bed = new LaneBed({ durationMs: 10 });
    bed.at(0).at(12).reply(0);
    expect(bed.report).toBeNull();
    bed.reply(1).at(13);
    expect(bed.calls).toHaveLength(2);
    expect(bed.done).toMatchObject({ completed: 2, scheduleUs: 10_000 });
  });

  it('never exceeds its byte budget', () => {
    const bed = new LaneBed({ count: 100 }, { plannedBytesMax: 2.5 * plannedPutBytes });
    bed.at(0).at(1).reply(0);
    expect(bed.calls).toHaveLength(2);
    bed.reply(1).at(2);
    expect(bed.done).toMatchObject({ sent: 2, plannedBytes: 2 * plannedPutBytes, stop: { why: 'bytes', atUs: 1000 } });
    expect(bed.done).toMatchObject({ planned: 2, released: 2, errors: {} });
    expect(bed.done.timeline.offered[0]).toBe(2);
  });
});

describe('when requests fail, a load generator thread', () => {
  it('pauses the client before its next request, and never recurses', () => {
    const bed = new LaneBed({ durationMs: 1000 });
    bed.failing = Code.Unavailable;
    bed.at(0);
    expect(bed.calls).toHaveLength(2);
    bed.at(50);
    expect(bed.calls).toHaveLength(2);
    bed.at(100);
    expect(bed.calls).toHaveLength(4);
    bed.at(1000);
    expect(bed.done).toMatchObject({ completed: 0, errors: { Unavailable: bed.calls.length } });
  });

  it('records a timeout with its full duration, and keeps sending', () => {
    const bed = new LaneBed({ durationMs: 1500 });
    bed.at(0).at(1000).reply(0, Code.DeadlineExceeded);
    expect(bed.calls).toHaveLength(3);
    bed.at(1600).reply(1).reply(2).at(1601);
    expect(bed.done.errors).toEqual({ DeadlineExceeded: 1 });
    expect(bed.done.operations[0]).toMatchObject({ errors: 1, service: { count: 3 } });
  });

  it('does not extend the phase for a failure that comes after the last response', () => {
    const bed = new LaneBed({ durationMs: 10 });
    bed.at(0).at(10).at(12).reply(0).at(1000).reply(1, Code.DeadlineExceeded).at(1001);
    expect(bed.done).toMatchObject({ lastReplyUs: 12_000, endUs: 10_000, completed: 1 });
  });

  it('finishes the phase even if a channel never responds', () => {
    const bed = new LaneBed({ durationMs: 10 });
    bed.at(0).at(10).at(3000);
    expect(bed.report).toBeNull();
    bed.at(4100); // drain, time-out and a second
    expect(bed.done.errors).toEqual({ Canceled: 2 });
    expect(bed.cancelled).toEqual([0, 1]);
    bed.reply(0); // too late to matter
    expect(bed.done.errors).toEqual({ Canceled: 2 });
  });
});

describe('while a load generator thread has no connection', () => {
  const ready = (bed: LaneBed, connected: boolean): LaneBed => {
    bed.connected = connected;
    return bed;
  };

  it('requests wait until it reconnects, and their latency counts from the scheduled time', () => {
    const bed = new LaneBed({ arrival: open(100), durationMs: 100 }, { clients: 20 });
    ready(bed, false).at(0).at(50);
    expect(bed.calls).toHaveLength(0);
    ready(bed, true).at(60);
    expect(bed.calls).toHaveLength(7);
    for (let call = 0; call < 7; call++) bed.reply(call);
    for (let t = 70; t <= 90; t += 10) bed.at(t).reply(bed.calls.length - 1);
    expect(bed.at(100).done).toMatchObject({ sent: 10, completed: 10, errors: {} });
    expect(bed.done.operations[0]!.latency.summary.max).toBe(60);
  });

  it('requests fail after the request timeout instead of piling up', () => {
    const bed = ready(new LaneBed({ arrival: open(10), durationMs: 3000 }), false);
    for (let t = 0; t <= 2050; t += 10) bed.at(t);
    ready(bed, true).at(2060);
    expect(bed.calls).toHaveLength(2); // with two clients; of 21 requests 11 are a second old
    for (let t = 2070, call = 0; t < 3010; t += 10) {
      bed.at(t);
      while (call < bed.calls.length) bed.reply(call++);
    }
    expect(bed.done).toMatchObject({ released: 30, sent: 19, completed: 19, errors: { DeadlineExceeded: 11 } });
    const message = 'not sent before the timeout: connection refused';
    expect(bed.done.failures).toMatchObject([{ endpoint: null, code: 'DeadlineExceeded', message, count: 11 }]);
  });

  it('a closed loop measures latency from when a client becomes free', () => {
    const bed = new LaneBed({ durationMs: 3000 }, { clients: 1 }).at(0).at(10);
    ready(bed, false).reply(0, Code.Unavailable, 'connection reset');
    for (let t = 20; t <= 400; t += 10) bed.at(t);
    ready(bed, true).at(410).reply(1);
    expect(bed.calls.map(({ sentUs }) => sentUs / ms)).toEqual([0, 410, 410]);
    ready(bed, false).at(500).reply(2);
    for (let t = 510; t <= 3010; t += 10) bed.at(t); // two time-outs, and a third request when the phase ends
    for (let t = 3020; t <= 3510; t += 10) bed.at(t);
    expect(bed.done).toMatchObject({ released: 6, sent: 3, completed: 2 });
    expect(bed.done.errors).toEqual({ Unavailable: 1, DeadlineExceeded: 3 });
    expect(bed.done.operations[0]!.service.summary.max).toBe(1000);
    expect(bed.done.operations[0]!.service.summary.p50).toBeGreaterThan(399);
  });
});

describe('in the load generator', () => {
  const range = { op: 'range', weight: 1, serializable: false, limit: 0, span: 'key' } as const;
  const put = { op: 'put', weight: 1 } as const;
  const notSent = 'call not sent: connection refused';

  for (const { name, mix, code, message, again } of [
    { name: 'a read', mix: [range], code: Code.Unavailable, message: 'connection reset', again: true },
    { name: 'a write', mix: [put], code: Code.Unavailable, message: 'connection reset', again: false },
    { name: 'a write that was never sent', mix: [put], code: Code.Unavailable, message: notSent, again: true },
    { name: 'a read', mix: [range], code: Code.ResourceExhausted, message: 'too many requests', again: false },
  ]) {
    it(`${name} that fails with "${message}" is ${again ? 'retried' : 'not retried'}`, () => {
      const bed = new LaneBed({ count: 1, mix }, { clients: 1 }).at(0).at(200).reply(0, code, message);
      for (let t = 210; t <= 310; t += 10) bed.at(t);
      expect(bed.calls).toHaveLength(again ? 2 : 1);
      if (!again) return expect(bed.done.failures).toMatchObject([{ message, count: 1 }]);
      expect(bed.calls[1]!.timeoutMs).toBe(700); // what is left of the second
      bed.reply(1).at(320);
      expect(bed.done).toMatchObject({ sent: 1, completed: 1, errors: {}, failures: [] });
      expect(bed.done.members).toMatchObject([{ sent: [2], completed: [1], failed: [1] }]);
    });
  }
});

describe('a load generator thread that was stalled', () => {
  it('reports the total stall time since the start of the phase', () => {
    const bed = new LaneBed({ durationMs: 200 }, { clients: 1 }).at(-50);
    for (let i = 0; i < 4; i++) bed.at(i * 50 + 30).reply(i); // each 50 ms but the first, of which 10 are a tick's
    bed.at(200).reply(4).at(201);
    expect(bed.done.stoodStillUs).toBe((20 + 3 * 40) * ms);
  });

  it('attributes the stall only to requests that were in flight, not to those sent afterwards', () => {
    const bed = new LaneBed({ arrival: open(10), durationMs: 300 }).at(0); // due at 0, 100 and 200 ms
    bed.at(10).at(20).reply(0);
    for (let timeMs = 30; timeMs <= 90; timeMs += 10) bed.at(timeMs);
    bed.nowUs = startUs + 200 * ms;
    bed.run.wake(); // the second and third, after 110 ms
    bed.nowUs = startUs + 205 * ms;
    bed.reply(1).reply(2);
    for (let timeMs = 215; timeMs <= 305; timeMs += 10) bed.at(timeMs);
    expect(bed.done.stoodStillUs).toBe(100 * ms);
    const { fromRelease } = bed.done;
    expect(mergeHistograms([fromRelease]).summary.p50).toBeCloseTo(5, 1);
  });
});

it('an open loop ends when its byte budget is used up, and queued requests still count as offered', () => {
  const bed = new LaneBed(
    { arrival: open(1000), durationMs: 100 },
    { clients: 1, plannedBytesMax: 2.5 * plannedPutBytes },
  );
  bed.at(5).reply(0).reply(1).at(6); // the third is too much; three more waited behind it
  expect(bed.done).toMatchObject({ planned: 6, released: 6, sent: 2, completed: 2, errors: {} });
  expect(ended(bed.done)).toEqual([2, 2, 2]);
  expect(bed.done.timeline.offered[0]).toBe(6);
});

it('a stopped load generator thread counts requests that were queued for longer than the request timeout as timeouts', () => {
  const bed = new LaneBed({ arrival: open(10), durationMs: 10_000 }, { clients: 1 });
  for (let t = 0; t <= 1500; t += 100) bed.at(t); // 16 are due, one is sent and never answered
  bed.run.stop(0);
  bed.at(1501);
  expect(bed.done).toMatchObject({ sent: 1, released: 16, errors: { DeadlineExceeded: 5, Canceled: 1 } });
  expect(ended(bed.done)).toEqual([6, 6, 6]);
});

it('a stopped load generator thread sends nothing more, waits for its grace period, and keeps its measurements', () => {
  const bed = new LaneBed({ arrival: open(1000), durationMs: 1000 }, { clients: 1 });
  bed.at(0).at(5);
  bed.run.stop(100 * ms);
  expect(bed.report).toBeNull();
  bed.at(20).reply(0).at(21);
  expect(bed.done).toMatchObject({ sent: 1, completed: 1, stop: { why: 'stopped', atUs: 5000 } });
  // Five more were due and waited for the only client: nobody knows how they would have ended.
  expect(bed.done).toMatchObject({ planned: 6, released: 6, errors: {} });
  expect(bed.done.timeline.offered[0]).toBe(6);

  const hanging = new LaneBed({ durationMs: 1000 });
  hanging.at(0);
  hanging.run.stop(100 * ms);
  hanging.at(101);
  expect(hanging.done.errors).toEqual({ Canceled: 2 });
});

describe('a compare-and-swap update by the load generator', () => {
  const keys = { sizeBytes: { kind: 'fixed', bytes: 8 }, count: 1, order: 'uniform', zipfTheta: 0.9 } as const;
  const mix = [{ op: 'update', weight: 1 }] as const;
  const header = (revision: number) => ({ header: { revision } });
  const done = (revision: number) => KV.Txn.response.encode({ ...header(revision), succeeded: true });
  const conflict = (mod_revision?: number) => {
    const kvs = mod_revision === undefined ? [] : [{ key: new Uint8Array(8), mod_revision }];
    const value = { ...header(99), kvs, count: kvs.length };
    return KV.Txn.response.encode({ ...header(99), responses: [{ response: { $case: 'response_range', value } }] });
  };
  const expected = (bed: LaneBed) =>
    bed.calls.map(({ request }) => KV.Txn.request.decode(request).compare[0]!.target_union);

  it('is retried with the returned revision after a conflict, and both attempts count as one latency', () => {
    const bed = new LaneBed({ count: 2, mix }, { clients: 1 }, { keys }).at(0);
    bed.at(5).reply(0, Code.OK, '', conflict(7)).at(9).reply(1, Code.OK, '', done(12));
    bed.at(10).reply(2, Code.OK, '', done(13)).at(11);
    expect(expected(bed)).toEqual([0, 7, 12].map((value) => ({ $case: 'mod_revision', value })));
    expect(bed.done).toMatchObject({ sent: 2, completed: 2, errors: {} });
    expect(bed.done.operations).toMatchObject([{ op: 'update', completed: 2, conflicts: 1 }]);
    expect(bed.done.operations[0]!.latency.summary.max).toBe(9);
  });

  it('recreates the key if it was deleted, and gives up at its timeout', () => {
    const bed = new LaneBed({ count: 1, mix }, { clients: 1 }, { keys }).at(0);
    bed.at(1).reply(0, Code.OK, '', conflict(7)).at(2).reply(1, Code.OK, '', conflict());
    expect(expected(bed).at(-1)).toEqual({ $case: 'mod_revision', value: 0 });
    bed.at(1000).reply(2, Code.OK, '', conflict(8)).at(1010);
    expect(bed.done).toMatchObject({ completed: 0, errors: { DeadlineExceeded: 1 } });
    expect(bed.done.operations).toMatchObject([{ conflicts: 3, errors: 1 }]);
  });

  it('fails if the response is malformed', () => {
    const bed = new LaneBed({ count: 1, mix }, { clients: 1 }, { keys }).at(0);
    bed.at(1).reply(0, Code.OK, '', Uint8Array.of(0x0a, 200)).at(2);
    expect(bed.done.errors).toEqual({ Internal: 1 });
  });
});

describe("the load generator's leases", () => {
  const granted = (ID: bigint, TTL = 60): Uint8Array => Lease.LeaseGrant.response.encode({ ID, TTL });
  const idOf = ({ request }: { request: Uint8Array }): bigint => Lease.LeaseGrant.request.decode(request).ID;

  it('are granted when a put needs one, and are shared by the configured number of keys', () => {
    const mix = [{ op: 'put', weight: 1, lease: { ttl: 60, keys: 2 } }] as const;
    const bed = new LaneBed({ count: 3, mix }, { clients: 1 }).at(0);
    const first = idOf(bed.calls[0]!);
    bed.at(4).reply(0, Code.OK, '', granted(first)).at(6).reply(1).at(7).reply(2);
    const second = idOf(bed.calls[3]!);
    bed.at(8).reply(3, Code.OK, '', granted(second)).at(9).reply(4).at(10);
    expect(bed.calls.map(({ method }) => method.split('/')[2])).toEqual([
      'LeaseGrant',
      'Put',
      'Put',
      'LeaseGrant',
      'Put',
    ]);
    const leases = [1, 2, 4].map((call) => KV.Put.request.decode(bed.calls[call]!.request).lease);
    expect(leases).toEqual([first, first, second]);
    expect(second).not.toBe(first);
    expect([isLeaseOf(utf8('/p/'), first), isLeaseOf(utf8('/q/'), first)]).toEqual([true, false]);
    expect(bed.done).toMatchObject({ sent: 3, completed: 3 });
    expect(bed.done.operations[0]!.latency.summary.max).toBe(6); // with the wait for its lease
  });

  it('are kept alive over one stream, whose responses arrive in order', () => {
    const mix = [{ op: 'keep-alive', weight: 1, leases: 2, ttl: 60 }] as const;
    const bed = new LaneBed({ count: 5, mix }, { clients: 2 }).at(0);
    const ids = bed.calls.map(idOf);
    bed.at(1).reply(0, Code.OK, '', granted(ids[0]!)).reply(1, Code.OK, '', granted(ids[1]!));
    const [{ handler, sent }] = bed.streams as [(typeof bed.streams)[0]];
    bed.at(3);
    handler.onMessage(granted(ids[0]!)); // the first client sends its next one
    bed.at(5);
    handler.onMessage(granted(ids[1]!, 0)); // that lease has ended: it is granted again when its turn comes
    expect(sent.map((request) => Lease.LeaseKeepAlive.request.decode(request).ID)).toEqual([ids[0], ids[1], ids[0]]);
    expect(bed.calls).toHaveLength(3);
    handler.onEnd(Code.Unavailable, 'the member was stopped', []);
    bed.at(6).reply(2, Code.Internal, 'no');
    for (let t = 10; t < 1000 && bed.report === null; t += 50) {
      bed.at(t);
      const stream = bed.streams.at(-1)!;
      while (stream !== bed.streams[0] && stream.sent.length > 0)
        stream.handler.onMessage(granted(idOf({ request: stream.sent.shift()! })));
      for (let call = 3; call < bed.calls.length; call++) bed.reply(call, Code.OK, '', granted(idOf(bed.calls[call]!)));
    }
    expect(bed.done).toMatchObject({ completed: 3, errors: { NotFound: 1, Internal: 1 } });
    expect(bed.streams).toHaveLength(2);
  });

  it('time out when a keep-alive gets no response', () => {
    const mix = [{ op: 'keep-alive', weight: 1, leases: 1, ttl: 60 }] as const;
    const bed = new LaneBed({ count: 1, mix }, { clients: 1 }).at(0);
    bed
      .reply(0, Code.OK, '', granted(idOf(bed.calls[0]!)))
      .at(990)
      .at(1000)
      .at(1010);
    expect(bed.done.errors).toEqual({ DeadlineExceeded: 1 });
  });
});

it('a paginated list reads all pages, and counts as one latency', () => {
  const mix = [{ op: 'range', weight: 1, serializable: false, span: 'prefix', limit: 2, pages: true }] as const;
  const bed = new LaneBed({ count: 1, mix }, { clients: 1 }).at(0);
  const page = (keys: readonly string[], more: boolean) =>
    KV.Range.response.encode({ header: { revision: 9 }, kvs: keys.map((key) => ({ key: utf8(key) })), more, count: 3 });
  bed
    .at(3)
    .reply(0, Code.OK, '', page(['/p/a', '/p/b'], true))
    .at(5)
    .reply(1, Code.OK, '', page(['/p/c'], false))
    .at(6);
  const keys = bed.calls.map(({ request }) => Buffer.from(KV.Range.request.decode(request).key).toString());
  expect(keys).toEqual(['/p/', '/p/b\0']);
  expect(bed.done).toMatchObject({ sent: 1, completed: 1 });
  expect(bed.done.operations[0]!.latency.summary.max).toBe(5);
});

describe('preloading keys before a benchmark', () => {
  it('gets no further than 4,000 puts ahead of a member that does not respond', () => {
    const bed = new LaneBed({ count: 10_000, isPreload: true }).at(0);
    for (let call = 1; call < bed.calls.length; call++) bed.reply(call);
    expect(bed.calls).toHaveLength(4_000);

    bed.reply(0);
    for (let call = 4_000; call < bed.calls.length; call++) bed.reply(call);
    expect(bed.at(1).done.completed).toBe(10_000);
  });
});
