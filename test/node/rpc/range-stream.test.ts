import { expect, it } from 'vitest';
import type { RangeRequest, RangeResponse } from '../../../src/api/gen/etcdserverpb/kv.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { KV } from '../../../src/api/methods.ts';
import { equalBytes, utf8 } from '../../../src/base/bytes.ts';
import { Recorder } from '../../wire/loopback.ts';
import { RpcRig } from './rig.ts';

const all = { key: Uint8Array.of(0), range_end: Uint8Array.of(0) };

function filled(count: number, valueBytes: number): RpcRig {
  const rig = new RpcRig();
  for (let i = 0; i < count; i++) {
    rig.apply({ put: { key: utf8(`key ${String(i).padStart(6, '0')}`), value: new Uint8Array(valueBytes).fill(i) } });
  }
  return rig;
}

function streamed(rig: RpcRig, request: DeepPartial<RangeRequest>): Recorder {
  const recorder = new Recorder();
  const stream = rig.loop.client.openStream(
    KV.RangeStream.path,
    { timeoutMs: 0, metadata: [] },
    recorder,
    rig.loop.nowMs,
  );
  stream.send(KV.RangeStream.request.encode(request));
  stream.end();
  rig.loop.pump();
  rig.settle();
  return recorder;
}

function responsesOf({ messages }: Recorder): RangeResponse[] {
  return messages.map((bytes) => KV.RangeStream.response.decode(bytes).range_response!);
}

it.each([
  { what: 'an empty store', count: 0, valueBytes: 1, request: all },
  { what: '20 small values', count: 20, valueBytes: 10, request: all },
  { what: '20 keys with count_only', count: 20, valueBytes: 10, request: { ...all, count_only: true } },
  { what: '5,000 values of 200 bytes', count: 5_000, valueBytes: 200, request: all },
  { what: '5,000 keys with a limit of 4,000', count: 5_000, valueBytes: 200, request: { ...all, limit: 4_000 } },
  {
    what: '5,000 keys with a sort target',
    count: 5_000,
    valueBytes: 200,
    request: { ...all, sort_target: 2 as const },
  },
  { what: '40 values of 100 kB', count: 40, valueBytes: 100_000, request: all },
  { what: '5 values of 700 kB', count: 5, valueBytes: 700_000, request: all },
])('the chunks of RangeStream add up to the response of Range for $what', ({ count, valueBytes, request }) => {
  const rig = filled(count, valueBytes);
  const recorder = streamed(rig, request);
  const responses = responsesOf(recorder);
  const last = responses.at(-1)!;
  const whole = KV.Range.response.encode({ ...last, kvs: responses.flatMap(({ kvs }) => kvs) });
  expect(equalBytes(whole, KV.Range.response.encode(rig.call(KV.Range, request).response))).toBe(true);
  expect(responses.slice(0, -1).every(({ header, count: counted }) => header === undefined && counted === 0)).toBe(
    true,
  );
  expect(Math.max(...recorder.messages.map(({ length }) => length))).toBeLessThan(256 * 1024 + 70_000 + valueBytes);
  expect(recorder.end).toMatchObject({ code: 0 });
});

it.each([
  ['without a key', {}, 3, 'etcdserver: key is not provided'],
  ['in descending order', { ...all, sort_order: 2 as const }, 12, 'RangeStream does not support custom sort orders'],
  ['with a revision filter', { ...all, min_mod_revision: 2 }, 12, 'RangeStream does not support revision filters'],
  ['at a future revision', { ...all, revision: 9 }, 11, 'etcdserver: mvcc: required revision is a future revision'],
])('RangeStream rejects a request %s', (_, request, code, message) => {
  expect(streamed(new RpcRig(), request).end).toMatchObject({ code, message });
});
