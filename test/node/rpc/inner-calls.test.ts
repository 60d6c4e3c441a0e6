/** Tests in-process calls, with which the server invokes its own gRPC services. */
import { describe, expect, it } from 'vitest';
import { KV, Watch } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { InnerCalls, type Origin } from '../../../src/node/rpc/inner-calls.ts';
import { routesOf } from '../../../src/node/rpc/routes.ts';
import type { ServerCall } from '../../../src/wire/contract.ts';
import { RpcRig } from './rig.ts';

const origin: Origin = {
  metadata: [],
  authority: '127.0.0.1',
  peer: { address: '127.0.0.1:1', tlsSubject: null, isSecure: false },
  deadlineMs: Infinity,
};

function callsOf(rig: RpcRig): InnerCalls {
  return new InnerCalls(routesOf(rig.service));
}

describe('a unary gRPC call from the server to its own services', () => {
  it('resolves with the response, even if the response is sent in parts', async () => {
    const rig = new RpcRig();
    const calls = callsOf(rig);
    const value = new Uint8Array(100_000).fill(7);
    for (let at = 0; at < 40; at++) rig.call(KV.Put, { key: utf8(`k${at}`), value });
    const range = calls.unary(KV.Range, { key: utf8('k'), range_end: utf8('l') }, origin);
    rig.settle();
    const { kvs, count } = await range;
    expect([kvs.length, count, kvs.every((each) => each.value.length === 100_000)]).toEqual([40, 40, true]);
  });

  it('rejects with the error of the service', async () => {
    const put = callsOf(new RpcRig()).unary(KV.Put, {}, origin);
    await expect(put).rejects.toMatchObject({ grpc: 3, message: 'etcdserver: key is not provided' });
  });
});

it('an in-process call rejects a message that is too large to buffer, and stops its handler', () => {
  let call: ServerCall | null = null;
  const range = (each: ServerCall): void => {
    call = each;
    each.beginMessage(2 ** 30, { onDrain: () => {}, onCancel: () => {} });
    each.sendPart(new Uint8Array(10));
  };
  const calls = new InnerCalls({ unary: new Map([[KV.Range.path, range]]), streaming: new Map() });
  const ends: unknown[] = [];
  const onEnd = (...end: unknown[]): void => void ends.push(end);
  calls.start(KV.Range, origin, { onMessage: () => true, onEnd }).sendRequest(new Uint8Array(0));
  expect(ends).toEqual([[8, 'grpc: received message larger than max (1073741824 vs. 268435456)']]);
  expect(call).toMatchObject({ cancelled: true });
});

describe('a gRPC stream from the server to its own services', () => {
  it('passes messages both ways until it is cancelled', () => {
    const rig = new RpcRig();
    const seen: string[] = [];
    const watch = callsOf(rig).start(Watch.Watch, origin, {
      onMessage: (payload) => {
        const { created, events } = Watch.Watch.response.decode(payload);
        seen.push(created ? 'created' : events.map(({ kv }) => utf8Text(kv!.value)).join());
        return true;
      },
      onEnd: () => seen.push('end'),
    });
    const create = { $case: 'create_request' as const, value: { key: utf8('a') } };
    watch.sendRequest(Watch.Watch.request.encode({ request_union: create }));
    rig.settle();
    rig.call(KV.Put, { key: utf8('a'), value: utf8('1') });
    watch.cancel();
    rig.call(KV.Put, { key: utf8('a'), value: utf8('2') });
    expect(seen).toEqual(['created', '1']);
  });
});
