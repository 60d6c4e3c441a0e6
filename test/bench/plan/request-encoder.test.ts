import { describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { LaneMemory } from '../../../src/bench/plan/lane-memory.ts';
import { firstPhase, phaseAt, Plan } from '../../../src/bench/plan/plan.ts';
import { RequestEncoder } from '../../../src/bench/plan/request-encoder.ts';
import type { MixEntry } from '../../../src/bench/workload/mix-schema.ts';
import type { Workload } from '../../../src/bench/workload/workload.ts';

const prefix = utf8('/bench/p/');
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

function workloadOf(mix: readonly MixEntry[], changes: Partial<Workload> = {}): Workload {
  return {
    name: 't',
    description: '',
    clients: 1,
    connections: 1,
    spread: 'all',
    requestTimeoutMs: 1000,
    seed: 42,
    keys: { sizeBytes: { kind: 'uniform', minBytes: 8, maxBytes: 300 }, count: 500, order: 'zipfian', zipfTheta: 0.9 },
    values: { kind: 'uniform', minBytes: 0, maxBytes: 3000 },
    preload: 20,
    phases: [{ name: 'p', warmUp: false, arrival: { model: 'closed' }, durationMs: null, count: 1, mix }],
    events: [],
    thresholds: {},
    ...changes,
  };
}

function encoderOf(workload: Workload, index = 0): { encoder: RequestEncoder; plan: Plan } {
  const at = phaseAt(workload, index);
  const plan = new Plan(at.workload, at.phase, index, prefix);
  return { plan, encoder: new RequestEncoder(plan) };
}

const everything: MixEntry[] = [
  { op: 'put', weight: 5 },
  { op: 'range', weight: 3, serializable: true, limit: 0, span: 'key' },
  { op: 'range', weight: 1, serializable: false, limit: 7, span: 'prefix' },
  { op: 'delete', weight: 1 },
  { op: 'txn', weight: 2, puts: 3 },
];

describe('the planned request sequence of a benchmark', () => {
  it('is the same in every load generator thread, and differs by seed, phase and request', () => {
    const bytesOf = (workload: Workload, index: number): string =>
      Buffer.from(encoderOf(workload).encoder.encode(index, 0)).toString('hex');
    const workload = workloadOf(everything);
    const first = Array.from({ length: 50 }, (_, i) => bytesOf(workload, i));
    expect(Array.from({ length: 50 }, (_, i) => bytesOf(workload, i))).toEqual(first);
    expect(new Set(first).size).toBeGreaterThan(40);
    expect(bytesOf({ ...workload, seed: 43 }, 0)).not.toBe(first[0]);
  });

  it('chooses operations in proportion to their weights', () => {
    const { encoder } = encoderOf(workloadOf(everything));
    const counts = new Map<string, number>();
    for (let i = 0; i < 24_000; i++) {
      const op = encoder.rows[encoder.rowOf(i)]!.op;
      counts.set(op, (counts.get(op) ?? 0) + 1);
    }
    const shares = { put: 5, range: 4, delete: 1, txn: 2 };
    for (const [op, weight] of Object.entries(shares)) expect(counts.get(op)! / 2000 / weight).toBeCloseTo(1, 1);
  });

  it.each(['count', 'keys'] as const)(
    'makes exactly every 128th request a %s-only read if that read has "even: true" and 1/128 of the weight',
    (only) => {
      const read = { op: 'range', weight: 1, serializable: false, limit: 0, span: 'prefix', only, even: true } as const;
      const { encoder, plan } = encoderOf(workloadOf([{ op: 'put', weight: 127 }, read]));
      const turns = Array.from({ length: 512 }, (_, i) => i).filter((i) => plan.entry(i) === 1);
      expect(turns).toEqual([127, 255, 383, 511]);
      const request = KV.Range.request.decode(encoder.encode(127, 0));
      expect(request).toMatchObject({ count_only: only === 'count', keys_only: only === 'keys' });
    },
  );

  it('preloads the first keys in order, once each, and later ranges read those keys', () => {
    const workload = workloadOf([everything[1]!], { preload: 500 });
    const preload = encoderOf(workload, -1);
    const keys = Array.from({ length: 500 }, (_, i) =>
      utf8Text(KV.Put.request.decode(preload.encoder.encode(i, 0)).key),
    );
    expect(new Set(keys).size).toBe(500);
    const { encoder } = encoderOf(workload);
    for (let i = 0; i < 300; i++) expect(keys).toContain(utf8Text(KV.Range.request.decode(encoder.encode(i, 0)).key));
  });
});

describe("the load generator's encoded requests", () => {
  const { encoder, plan } = encoderOf(workloadOf(everything));
  const data = plan.data[0]!; // all entries have the same
  const keyOf = (index: number, sub: number): Uint8Array => {
    const key = new Uint8Array(data.keys.bytesMax);
    return key.slice(0, data.keys.write(key, 0, data.keys.numberOf(index, sub)));
  };
  const valueOf = (index: number, sub: number): Uint8Array => {
    const value = new Uint8Array(data.valueBytes(index, sub));
    data.writeValue(value, 0, index, sub);
    return value;
  };
  const requests = Array.from({ length: 300 }, (_, index) => {
    const bytes = encoder.encode(index, 0).slice();
    return {
      index,
      bytes,
      method: encoder.method,
      puts: encoder.plannedBytes / data.plannedBytesPerPut,
      entry: everything[plan.entry(index)]!,
    };
  });

  it('decode to the planned key and value for a put', () => {
    for (const { index, bytes, method, puts } of requests.filter(({ entry }) => entry.op === 'put')) {
      expect([method, puts]).toEqual(['/etcdserverpb.KV/Put', 1]);
      const { key, value, ...rest } = KV.Put.request.decode(bytes);
      expect(Buffer.compare(key, keyOf(index, 0))).toBe(0);
      expect(Buffer.compare(value, valueOf(index, 0))).toBe(0);
      expect(rest).toEqual({ lease: 0n, prev_kv: false, ignore_value: false, ignore_lease: false });
    }
  });

  it('decode to the planned keys for a range and a delete', () => {
    for (const { index, bytes, method, entry } of requests) {
      if (entry.op === 'delete') {
        expect(method).toBe('/etcdserverpb.KV/DeleteRange');
        expect(KV.DeleteRange.request.decode(bytes)).toMatchObject({
          key: keyOf(index, 0),
          range_end: new Uint8Array(0),
        });
      } else if (entry.op === 'range') {
        expect(method).toBe('/etcdserverpb.KV/Range');
        const whole = entry.span === 'prefix';
        expect(KV.Range.request.decode(bytes)).toMatchObject({
          key: whole ? prefix : keyOf(index, 0),
          range_end: whole ? utf8('/bench/p0') : new Uint8Array(0),
          serializable: entry.serializable,
          limit: entry.limit,
        });
      }
    }
  });

  it('decode to a compare that always succeeds, and puts of distinct keys, for a txn', () => {
    for (const { index, bytes, method, puts } of requests.filter(({ entry }) => entry.op === 'txn')) {
      expect([method, puts]).toEqual(['/etcdserverpb.KV/Txn', 3]);
      const txn = KV.Txn.request.decode(bytes);
      expect(txn.compare).toMatchObject([
        { result: 1, target: 0, key: keyOf(index, 0), target_union: { $case: 'version', value: -1 } },
      ]);
      expect(txn.failure).toEqual([]);
      const written = txn.success.map(({ request }) =>
        request?.$case === 'request_put' ? [hex(request.value.key), hex(request.value.value)] : request?.$case,
      );
      expect(written).toEqual([0, 1, 2].map((sub) => [hex(keyOf(index, sub)), hex(valueOf(index, sub))]));
    }
  });

  it('can be produced for all value sizes, including large ones', () => {
    for (const bytes of [0, 1, 127, 128, 16_383, 16_384, 100_000]) {
      const workload = workloadOf(everything, { values: { kind: 'fixed', bytes } });
      const fixed = encoderOf(workload).encoder;
      for (let i = 0; i < 60; i++) expect(fixed.encode(i, 0).length).toBeGreaterThan(0);
    }
  });
});

it('with watchers, each value begins with the time at which its request was due', () => {
  const watchers = { count: 1, streams: 1, prefixes: null, prevKv: false, progressMs: null };
  const values = { kind: 'fixed', bytes: 8 } as const;
  const mix: MixEntry[] = [{ op: 'txn', weight: 1, puts: 2 }];
  const { encoder } = encoderOf(workloadOf(mix, { watchers, values }));
  const dueUs = 123_456_789_012.345;
  const { success } = KV.Txn.request.decode(encoder.encode(0, dueUs));
  const stamps = success.map(({ request }) =>
    request?.$case === 'request_put' ? Buffer.from(request.value.value).readDoubleLE() : null,
  );
  expect(stamps).toEqual([dueUs, dueUs]);
});

it('operations on a named prefix use its keys and values, after its own preload', () => {
  const { keys } = workloadOf([]);
  const nodes = { keys: { ...keys, count: 9 }, values: { kind: 'fixed', bytes: 5 }, preload: 9 } as const;
  const mix: MixEntry[] = [
    { op: 'put', weight: 1 },
    { op: 'put', weight: 1, prefix: 'nodes' },
    { op: 'range', weight: 1, serializable: false, limit: 0, span: 'prefix', prefix: 'nodes' },
  ];
  const workload = workloadOf(mix, { prefixes: { nodes } });
  expect(firstPhase(workload)).toBe(-2);
  const preloaded = [-1, -2].flatMap((index) => {
    const { encoder } = encoderOf(workload, index);
    const { count } = phaseAt(workload, index).phase;
    return Array.from({ length: count! }, (_, i) => utf8Text(KV.Put.request.decode(encoder.encode(i, 0)).key));
  });
  const inNodes = preloaded.filter((key) => key.startsWith('/bench/p/nodes/'));
  expect([preloaded.length, new Set(preloaded).size, inNodes.length]).toEqual([29, 29, 9]);

  const { encoder } = encoderOf(workload);
  expect(encoder.rows).toEqual([
    { op: 'put' },
    { op: 'put', prefix: 'nodes' },
    { op: 'range', prefix: 'nodes', isList: true },
  ]);
  for (let i = 0; i < 100; i++) {
    const request = encoder.encode(i, 0);
    if (encoder.row === 2) {
      const { key, range_end } = KV.Range.request.decode(request);
      expect([key, range_end].map(utf8Text)).toEqual(['/bench/p/nodes/', '/bench/p/nodes0']);
    } else if (encoder.row === 1) {
      const { key, value } = KV.Put.request.decode(request);
      expect([inNodes.includes(utf8Text(key)), value.length]).toEqual([true, 5]);
    }
  }
});

it('an update is a compare-and-put with a get as fallback, and each key belongs to one load generator thread', () => {
  const { keys } = workloadOf([]);
  const workload = workloadOf([{ op: 'update', weight: 1 }], { keys: { ...keys, count: 20, order: 'uniform' } });
  const lanes = [0, 1, 2].map((lane) => {
    const plan = new Plan(workload, workload.phases[0]!, 0, prefix, new LaneMemory(prefix, { index: lane, lanes: 3 }));
    const encoder = new RequestEncoder(plan);
    const requests = Array.from({ length: 50 }, (_, i) => KV.Txn.request.decode(encoder.encode(lane + 3 * i, 0)));
    return new Set(
      requests.map(({ compare, success, failure }) => {
        const [{ key, ...condition }] = compare as [(typeof compare)[0]];
        expect(condition).toMatchObject({ result: 0, target: 2, target_union: { $case: 'mod_revision', value: 0 } });
        expect(success).toMatchObject([{ request: { $case: 'request_put', value: { key } } }]);
        expect(failure).toMatchObject([{ request: { $case: 'request_range', value: { key } } }]);
        return utf8Text(key);
      }),
    );
  });
  expect(lanes.map(({ size }) => size)).toEqual([7, 7, 6]);
  expect(new Set(lanes.flatMap((each) => [...each])).size).toBe(20);
});

it('while keys are created and the oldest are deleted, all other operations of any load generator thread use existing keys', () => {
  const { keys } = workloadOf([]);
  const preload = 40;
  const mix: MixEntry[] = [
    { op: 'create', weight: 3.1 },
    { op: 'update', weight: 9 },
    { op: 'delete-oldest', weight: 3 },
    { op: 'range', weight: 20, serializable: false, limit: 0, span: 'key' },
  ];
  const phase = {
    warmUp: true,
    arrival: { model: 'open', spacing: 'constant', fromPerSec: 500, toPerSec: 500 },
  } as const;
  const phases = [1, 2].map((seconds) => ({
    ...phase,
    name: `${seconds}`,
    durationMs: seconds * 1e3,
    count: null,
    mix,
  }));
  const workload = workloadOf(mix, { keys: { ...keys, count: null, order: 'uniform' }, preload, phases });
  const lanes = [0, 1, 2].map((index) => new LaneMemory(prefix, { index, lanes: 3 }));
  const existing: string[] = [];
  for (const [index, requests] of [preload, 500, 1000].entries()) {
    const at = phaseAt(workload, index - 1);
    const encoders = lanes.map((lane) => new RequestEncoder(new Plan(at.workload, at.phase, index - 1, prefix, lane)));
    for (let i = 0; i < requests; i++) {
      const encoder = encoders[i % 3]!;
      const request = encoder.encode(i, 0);
      const { op } = encoder.rows[encoder.row]!;
      if (op === 'put' || op === 'create') {
        const key = utf8Text(KV.Put.request.decode(request).key);
        expect(existing).not.toContain(key);
        existing.push(key);
      } else if (op === 'delete-oldest') {
        expect(utf8Text(KV.DeleteRange.request.decode(request).key)).toBe(existing.shift());
      } else {
        const { key } = op === 'update' ? KV.Txn.request.decode(request).compare[0]! : KV.Range.request.decode(request);
        expect(existing).toContain(utf8Text(key));
      }
    }
  }
  const [created, deleted] = [3.1, 3].map((weight) => (1500 * weight) / 35.1);
  expect(Math.abs(existing.length - preload - created! + deleted!)).toBeLessThan(4);
});
