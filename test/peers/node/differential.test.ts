/**
 * Debian's etcd and `bench node` get the same random requests, and must give the same responses, revisions, headers and
 * errors. A table lists the known differences between the etcd versions that they implement. A difference without a row
 * fails the test, and so does a row without a difference.
 */
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdErrors } from '../../../src/api/errors.ts';
import type { CompactionRequest, RangeRequest } from '../../../src/api/gen/etcdserverpb/kv.ts';
import { createRandom } from '../../../src/base/random.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { StatusError } from '../../../src/wire/status.ts';
import { cases } from '../../tools/cases.ts';
import { OperationSource, type Operation, type StoreRevisions } from '../../tools/kv-operations.ts';
import { startPair, type Pair } from '../../tools/etcd-and-node.ts';

const seed = 20_261_122;
const operationsPerSeed = cases(3_000, 10_000);
const seeds = 2;

interface Answer {
  readonly code: number;
  readonly message: string;
  readonly response: unknown;
}

/** A difference between Debian's 3.4 and the release that the node answers as. */
interface KnownDifference {
  readonly operations: readonly string[];
  readonly is: (request: object, node: Answer, etcd: Answer) => boolean;
  readonly etcd34: string;
  readonly node: string;
  readonly reference: string;
}

const known: readonly KnownDifference[] = [
  {
    operations: ['Range'],
    is: (request, node) => {
      const { sort_order: order = 0 } = request as Partial<RangeRequest>;
      return !([0, 1, 2] as number[]).includes(order) && node.message === etcdErrors.INVALID_SORT_OPTION.message;
    },
    etcd34: 'a number that no sort option has is taken for none',
    node: 'refused',
    reference: 'docs/development/etcd-facts.md, request checks',
  },
  {
    operations: ['Range', 'Txn'],
    is: (request, node, etcd) => {
      const [theirs, ours] = [etcd, node].map((answer) => plain(answer).replace(/"lease":"-?\d+n"/g, ''));
      return plain(request).includes('"keys_only":true') && theirs === ours;
    },
    etcd34: 'keys alone have their leases',
    node: 'only when they are sorted by value',
    reference: 'docs/development/etcd-facts.md, range options',
  },
];

/** Those that random requests to the KV service run into. */
const errorsMet = [
  'EMPTY_KEY',
  'KEY_NOT_FOUND',
  'VALUE_PROVIDED',
  'LEASE_PROVIDED',
  'DUPLICATE_KEY',
  'COMPACTED',
  'FUTURE_REV',
  'LEASE_NOT_FOUND',
  'LEASE_EXIST',
  'LEASE_TTL_TOO_LARGE',
] as const;

let pair: Pair;
let etcd: Client;
let node: Client;
beforeAll(async () => {
  pair = await startPair();
  [etcd, node] = [clientOf(pair.etcdUrl), clientOf(pair.nodeUrl)];
});
afterAll(async () => {
  await Promise.all([etcd.close(), node.close()]);
  await pair.stop();
});

describe('etcd and bench node', () => {
  const used = new Set<KnownDifference>();

  it.each(Array.from({ length: seeds }, (_, nth) => seed + nth))(
    `give the same responses to ${operationsPerSeed} random requests of seed %i`,
    async (each) => {
      const source = new OperationSource(createRandom(each));
      for (let nth = 0; nth < operationsPerSeed; nth++) {
        const operation = source.next(revisions);
        const answers = await Promise.all([answer(etcd, operation), answer(node, operation)]);
        judge(operation, ...answers, `seed ${each}, request ${nth}`);
      }
    },
    600_000,
  );

  it.each(['Put', 'Range', 'DeleteRange', 'Txn', 'Compact', 'LeaseGrant', 'LeaseRevoke'])(
    'got enough successful %s requests in the random comparison for it to be meaningful',
    (name) =>
      expect(outcomes.get(`${name} 0`) ?? 0).toBeGreaterThan(
        ((name === 'Compact' || name.startsWith('Lease') ? 1 : 5) * operationsPerSeed * seeds) / 250,
      ),
  );

  it.each(errorsMet)('returned the error %s at least once in the random comparison', (name) =>
    expect([...outcomes.keys()].some((each) => each.endsWith(etcdErrors[name].message))).toBe(true),
  );

  it('differ in every way that the table of known differences lists', () => {
    expect(known.filter((row) => !used.has(row)).map((row) => row.etcd34)).toEqual([]);
  });

  /** As the last answers told. */
  let revisions: StoreRevisions = { current: 1, compacted: 0 };

  const outcomes = new Map<string, number>();

  function judge(operation: Operation, theirs: Answer, ours: Answer, where: string): void {
    note(operation, theirs);
    const outcome = `${operation.name} ${theirs.code === 0 ? '0' : theirs.message}`;
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    if (isDeepStrictEqual(theirs, ours)) return; // much faster than texts, which say what differs
    const [expected, got] = [plain(theirs), plain(ours)];
    const row = known.find(
      (each) => each.operations.includes(operation.name) && each.is(operation.request, ours, theirs),
    );
    if (row !== undefined) return void used.add(row);
    expect(got, `${where}: ${operation.name} ${plain(operation.request)}`).toBe(expected);
  }

  function note({ name, request }: Operation, { code, response }: Answer): void {
    const header = (response as { header?: { revision: number } } | null)?.header;
    if (header !== undefined) revisions = { ...revisions, current: header.revision };
    const compacted = name === 'Compact' && code === 0 ? Number((request as CompactionRequest).revision) : 0;
    if (compacted > 0) revisions = { ...revisions, compacted };
  }
});

async function answer(client: Client, { method, request }: Operation): Promise<Answer> {
  try {
    return { code: 0, message: '', response: await client.unary(method, request as never) };
  } catch (thrown) {
    if (!(thrown instanceof StatusError)) throw thrown;
    return { code: thrown.code, message: thrown.message, response: null };
  }
}

/** Bytes as hexadecimal, bigints with their mark, so that equal texts are equal answers. */
function plain(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, name, each: unknown) {
    if (typeof each === 'bigint') return `${each}n`;
    const given = this[name]; // before a Buffer's own toJSON
    return given instanceof Uint8Array ? Buffer.from(given).toString('hex') : each;
  });
}

function clientOf(url: string): Client {
  return new Client({
    endpoints: [parseEndpoint(url)],
    channel: { ...defaultChannelSettings, transport: 'wire' }, // ten times as fast as grpc-js
    user: null,
    timeoutMs: 10_000,
    attemptsMax: 1,
  });
}
