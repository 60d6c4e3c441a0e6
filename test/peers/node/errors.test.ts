/**
 * Provokes every error that KV, Lease and Watch can raise, on Debian's etcd 3.4 and on `bench node`, which responds as
 * 3.7 does. Both must return the same text, with the code of their own version. The invalid requests that need no state
 * are in test/node/rpc/request-cases.ts.
 */
import { type AddressInfo, createServer } from 'node:net';
import type { ServiceError } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdErrorOf } from '../../../src/api/errors.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { Cluster, KV, Lease, Maintenance, type Method, Watch } from '../../../src/api/methods.ts';
import type { WatchCreateRequest } from '../../../src/api/gen/etcdserverpb/watch.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';
import { eventually } from '../../tools/cluster.ts';
import { RawGrpc } from '../../tools/raw-grpc.ts';
import { codeBefore36 } from '../../tools/releases.ts';

let pair: Pair;
let etcd: RawGrpc;
let node: RawGrpc;
beforeAll(async () => {
  pair = await startPair();
  [etcd, node] = [pair.etcdUrl, pair.nodeUrl].map((url) => new RawGrpc(new URL(url).host)) as [RawGrpc, RawGrpc];
  for (const value of ['1', '2', '3']) await both(KV.Put, { key, value: utf8(value) });
  await both(KV.Compact, { revision: 3 });
  await both(Lease.LeaseGrant, { ID: 42n, TTL: 600 });
});
afterAll(async () => {
  etcd.close();
  node.close();
  await pair.stop();
});

type Ask = (server: RawGrpc) => Promise<unknown>;

interface Mistake {
  readonly says: string;
  readonly ask: Ask;
  /** Without its prefix; '' when it is served. */
  readonly error: string;
  /** Where 3.4 answers otherwise. */
  readonly errorIn34?: string;
  /** Where 3.5 has another code. */
  readonly codeIn34?: number;
}

const key = utf8('k');
const value = utf8('v');
const putK = { request: { $case: 'request_put', value: { key } } } as const;
const rangeK = { request: { $case: 'request_range', value: { key } } } as const;

function asking<Q>(method: Method<Q, unknown>, request: DeepPartial<Q>, metadata: Record<string, string> = {}): Ask {
  return (server) => server.unary(method.path, method.request.encode(request), metadata);
}

function streaming<Q>(method: Method<Q, unknown>, request: DeepPartial<Q>, metadata: Record<string, string> = {}): Ask {
  return (server) => server.stream(method.path, method.request.encode(request), 1, metadata);
}

function both<Q>(method: Method<Q, unknown>, request: DeepPartial<Q>): Promise<unknown> {
  return Promise.all([etcd, node].map(asking(method, request)));
}

async function errorOf(answer: Promise<unknown>): Promise<readonly [code: number, text: string]> {
  const error = await answer.then(
    () => null,
    (thrown: ServiceError) => thrown,
  );
  return error === null ? [0, ''] : [error.code, error.details];
}

function answers(mistakes: readonly Mistake[], isConcurrent = false): void {
  for (const { says, ask, error, errorIn34 = error, codeIn34 } of mistakes)
    it(
      `bench node ${error === '' ? `serves ${says}` : `fails ${says} with "${error}"`}, ${error === errorIn34 ? 'as etcd does' : 'unlike etcd 3.4'}`,
      { concurrent: isConcurrent },
      async () => {
        const [ofEtcd, ofNode] = await Promise.all([errorOf(ask(etcd)), errorOf(ask(node))]);
        const [codeOfEtcd, text] = ofEtcd;
        expect(text.replace('etcdserver: ', '')).toBe(errorIn34);
        expect(codeOfEtcd).toBe(codeIn34 ?? codeBefore36(text) ?? codeOfEtcd);
        if (error === errorIn34) expect(ofNode).toEqual([etcdErrorOf(text)?.grpc ?? codeOfEtcd, text]);
        else expect(ofNode).toEqual([etcdErrorOf(`etcdserver: ${error}`)?.grpc, `etcdserver: ${error}`]);
      },
    );
}

const compacted = 'mvcc: required revision has been compacted';
const future = 'mvcc: required revision is a future revision';

describe('an invalid request', () =>
  answers([
    { says: 'a put without key', ask: asking(KV.Put, {}), error: 'key is not provided' },
    { says: 'a range without key', ask: asking(KV.Range, {}), error: 'key is not provided' },
    { says: 'a deletion without key', ask: asking(KV.DeleteRange, {}), error: 'key is not provided' },
    {
      says: 'ignore_value on a missing key',
      ask: asking(KV.Put, { key: utf8('none'), ignore_value: true }),
      error: 'key not found',
    },
    {
      says: 'a value together with ignore_value',
      ask: asking(KV.Put, { key, value, ignore_value: true }),
      error: 'value is provided',
    },
    {
      says: 'a lease together with ignore_lease',
      ask: asking(KV.Put, { key, lease: 42n, ignore_lease: true }),
      error: 'lease is provided',
    },
    {
      says: 'a transaction with 129 operations',
      ask: asking(KV.Txn, { success: Array.from({ length: 129 }, () => rangeK) }),
      error: 'too many operations in txn request',
    },
    {
      says: 'a transaction that puts a key twice',
      ask: asking(KV.Txn, { success: [putK, putK] }),
      error: 'duplicate key given in txn request',
    },
    {
      says: 'an unknown sort order',
      ask: asking(KV.Range, { key, sort_order: 3 as 0 }),
      error: 'invalid sort option',
      errorIn34: '',
    },
    { says: 'a compacted revision', ask: asking(KV.Range, { key, revision: 2 }), error: compacted },
    { says: 'a repeated compaction', ask: asking(KV.Compact, { revision: 3 }), error: compacted },
    { says: 'a compaction of a negative revision', ask: asking(KV.Compact, { revision: -1 }), error: compacted },
    { says: 'a range at a future revision', ask: asking(KV.Range, { key, revision: 1_000 }), error: future },
    { says: 'a compaction of a future revision', ask: asking(KV.Compact, { revision: 1_000 }), error: future },
    {
      says: 'a put with an unknown lease',
      ask: asking(KV.Put, { key, lease: 7n }),
      error: 'requested lease not found',
    },
    {
      says: 'the revocation of an unknown lease',
      ask: asking(Lease.LeaseRevoke, { ID: 7n }),
      error: 'requested lease not found',
    },
    {
      says: 'a duplicate lease ID',
      ask: asking(Lease.LeaseGrant, { ID: 42n, TTL: 60 }),
      error: 'lease already exists',
    },
    {
      says: 'a lease TTL that is too large',
      ask: asking(Lease.LeaseGrant, { TTL: 9_000_000_001 }),
      error: 'too large lease TTL',
    },
    {
      says: 'a put above --max-request-bytes',
      ask: asking(KV.Put, { key, value: new Uint8Array(1_600_000) }),
      error: 'request is too large',
    },
    {
      says: 'a message above the gRPC size limit',
      ask: asking(KV.Put, { key, value: new Uint8Array(3_000_000) }),
      error: 'grpc: received message larger than max (3000008 vs. 2097152)',
    },
    {
      says: 'an unknown method',
      ask: (server) => server.unary('/etcdserverpb.KV/None', new Uint8Array()),
      error: 'unknown method None for service etcdserverpb.KV',
    },
  ]));

describe('an invalid watch', () => {
  const create = (value: DeepPartial<WatchCreateRequest>): Uint8Array =>
    Watch.Watch.request.encode({ request_union: { $case: 'create_request', value } });

  it.each([
    {
      says: 'a duplicate watch ID',
      requests: [
        { key, watch_id: 5n },
        { key, watch_id: 5n },
      ],
      count: 2,
    },
    { says: 'a range that ends before it begins', requests: [{ key, range_end: utf8('a') }], count: 1 },
    { says: 'a compacted revision', requests: [{ key, start_revision: 1 }], count: 2 },
  ])('is canceled with the same responses by etcd and bench node: $says', async ({ requests, count }) => {
    const [ofEtcd, ofNode] = await Promise.all(
      [etcd, node].map(async (server) => {
        const replies = await server.stream(Watch.Watch.path, requests.map(create), count);
        return replies.map((bytes) => ({ ...Watch.Watch.response.decode(bytes), header: null }));
      }),
    );
    expect(ofNode).toEqual(ofEtcd);
    expect(ofNode!.at(-1)).toMatchObject({ canceled: true });
  });
});

describe.each([
  {
    alarm: 1 as const,
    error: 'mvcc: database space exceeded',
    refused: ['put', 'txn', 'grant'],
    served: ['range', 'delete', 'revoke'],
  },
  {
    alarm: 2 as const,
    error: 'corrupt cluster',
    refused: ['put', 'txn', 'grant', 'delete', 'compact', 'revoke'],
    served: ['serializable range'],
  },
])('while an alarm rejects requests with $error', ({ alarm, error, refused, served }) => {
  const asks: Readonly<Record<string, Ask>> = {
    put: asking(KV.Put, { key, value }),
    txn: asking(KV.Txn, { success: [putK] }),
    grant: asking(Lease.LeaseGrant, { ID: 43n, TTL: 60 }),
    range: asking(KV.Range, { key }),
    'serializable range': asking(KV.Range, { key, serializable: true }),
    delete: asking(KV.DeleteRange, { key: utf8('none') }),
    compact: asking(KV.Compact, { revision: 4 }),
    revoke: asking(Lease.LeaseRevoke, { ID: 42n }),
  };
  beforeAll(() => both(Maintenance.Alarm, { action: 1, memberID: 1n, alarm }));
  afterAll(() => both(Maintenance.Alarm, { action: 2, memberID: 1n, alarm }));
  answers([
    ...refused.map((says) => ({
      says: `a ${says.replace(/grant|revoke/, 'lease $&')} request`,
      ask: asks[says]!,
      error,
    })),
    ...served.map((says) => ({
      says: `a ${says.replace(/grant|revoke/, 'lease $&')} request`,
      ask: asks[says]!,
      error: '',
    })),
  ]);
});

/** The last: a second member that answers nobody takes the majority away. */
describe('without a leader', () => {
  const led = { hasleader: 'true' };
  const silent = createServer((socket) => socket.destroy());
  beforeAll(async () => {
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    const { port } = silent.address() as AddressInfo;
    await both(Cluster.MemberAdd, { peerURLs: [`http://127.0.0.1:${port}`] });
    for (const server of [etcd, node]) {
      const ask = asking(KV.Range, { key, serializable: true }, led);
      await eventually('the leader resigns', async () => ((await errorOf(ask(server)))[0] === 0 ? null : true));
    }
  });
  afterAll(() => void silent.close());

  const late = { error: 'context deadline exceeded', codeIn34: 2 };
  answers(
    [
      { says: 'a serializable range', ask: asking(KV.Range, { key, serializable: true }), error: '' },
      { says: 'the list of leases', ask: asking(Lease.LeaseLeases, {}), error: '' },
      { says: 'a range', ask: asking(KV.Range, { key }), error: 'request timed out' },
      { says: 'a put that requires a leader', ask: asking(KV.Put, { key }, led), error: 'no leader' },
      { says: 'a watch that requires a leader', ask: streaming(Watch.Watch, {}, led), error: 'no leader' },
      { says: 'a put', ask: asking(KV.Put, { key }), ...late },
      { says: 'a transaction', ask: asking(KV.Txn, { success: [putK] }), ...late },
      { says: 'a compaction', ask: asking(KV.Compact, { revision: 4 }), ...late },
      { says: 'a lease grant', ask: asking(Lease.LeaseGrant, { TTL: 60 }), ...late },
      { says: 'a lease revocation', ask: asking(Lease.LeaseRevoke, { ID: 42n }), ...late },
      { says: 'a lease keep-alive', ask: streaming(Lease.LeaseKeepAlive, { ID: 42n }), error: 'no leader' },
      { says: 'a LeaseTimeToLive request', ask: asking(Lease.LeaseTimeToLive, { ID: 42n }), error: 'no leader' },
    ],
    true,
  );
});
