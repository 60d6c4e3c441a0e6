/**
 * A property test of authorization with random roles, keys and calls. A simple model checks each key against every
 * permission. No call may read or change a key without permission, and a call that has all the permissions it needs
 * must succeed.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { DeepPartial } from '../../../src/api/message.ts';
import type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../../src/api/gen/etcdserverpb/kv.ts';
import { Auth, KV, Lease } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { Metadata } from '../../../src/wire/contract.ts';
import { everything } from '../state/machine.ts';
import { RpcRig } from './rig.ts';

const keys = ['a', 'a\0', 'ab', 'b', 'c', 'd'];
const leases = [0n, 1n, 2n, 3n];
const toTheEnd = '\0';

interface Range {
  readonly key: string;
  /** '' for the one key. */
  readonly end: string;
}
interface Permission extends Range {
  readonly kind: 0 | 1 | 2;
}
type Kind = 'read' | 'write';

const key = fc.constantFrom(...keys);
const range: fc.Arbitrary<Range> = fc.record({
  key,
  end: fc.constantFrom('', '', toTheEnd, 'a\0\0', 'b\0', 'e', ...keys),
});
const permission = fc
  .record({ ...{ kind: fc.constantFrom(0, 1, 2) }, range })
  .map(({ kind, range: { key: begin, end } }): Permission => ({ kind: kind, key: begin, end }))
  .filter(({ key: begin, end }) => end === '' || end === toTheEnd || begin < end);

function isIn({ key: begin, end }: Range, each: string): boolean {
  if (end === '') return each === begin;
  return each >= begin && (end === toTheEnd || each < end);
}

function may(permissions: readonly Permission[], kind: Kind, each: string): boolean {
  const other = kind === 'read' ? 1 : 0;
  return permissions.some((one) => one.kind !== other && isIn(one, each));
}

/** All ends and beginnings that are drawn: between two of them nothing changes. */
const points = ['', ...keys, 'a\0\0', 'b\0', 'e', 'f'].flatMap((each) => [each, `${each}\0`, `${each}\0\0`]).slice(3);

/** Whether every key that could be in the range is allowed. */
function mayAll(permissions: readonly Permission[], kind: Kind, asked: Range): boolean {
  const isOpen = asked.end === toTheEnd;
  if (isOpen && !permissions.some((one) => one.end === toTheEnd && one.kind !== (kind === 'read' ? 1 : 0)))
    return false;
  return [asked.key, ...points.filter((each) => isIn(asked, each))].every((each) => may(permissions, kind, each));
}

type Operation =
  | { readonly range: Range }
  | { readonly put: string; readonly lease: bigint; readonly prev: boolean }
  | { readonly delete: Range; readonly prev: boolean }
  | { readonly txn: Txn };
interface Txn {
  readonly compare: readonly Range[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

const { txn } = fc.letrec<{ operation: Operation; txn: Txn }>((tie) => ({
  operation: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.record({ range }),
    fc.record({ put: key, lease: fc.constantFrom(...leases), prev: fc.boolean() }),
    fc.record({ delete: range, prev: fc.boolean() }),
    fc.record({ txn: tie('txn') }),
  ),
  txn: fc.record({
    compare: fc.array(range, { maxLength: 1 }),
    success: fc.array(tie('operation'), { maxLength: 2 }),
    failure: fc.array(tie('operation'), { maxLength: 2 }),
  }),
}));

const call = fc.oneof(
  txn.map((one) => ({ txn: one })),
  fc.record({ revoke: fc.constantFrom(1n, 2n, 3n) }),
  fc.record({ keysOf: fc.constantFrom(1n, 2n, 3n) }),
);

const rangeOf = ({ key: begin, end }: Range): DeepPartial<RangeRequest & DeleteRangeRequest & Compare> => ({
  key: utf8(begin),
  range_end: utf8(end),
});

function requestOf({ compare, success, failure }: Txn): DeepPartial<TxnRequest> {
  return { compare: compare.map(rangeOf), success: success.map(operationOf), failure: failure.map(operationOf) };
}

function operationOf(operation: Operation): DeepPartial<RequestOp> {
  if ('range' in operation) return { request: { $case: 'request_range', value: rangeOf(operation.range) } };
  if ('txn' in operation) return { request: { $case: 'request_txn', value: requestOf(operation.txn) } };
  if ('delete' in operation) {
    const value = { ...rangeOf(operation.delete), prev_kv: operation.prev };
    return { request: { $case: 'request_delete_range', value } };
  }
  const value: DeepPartial<PutRequest> = { key: utf8(operation.put), lease: operation.lease, prev_kv: operation.prev };
  return { request: { $case: 'request_put', value } };
}

class World {
  readonly rig = new RpcRig();
  readonly #permissions: readonly Permission[];
  readonly #asAl: Metadata = [['token', `${'al'.padEnd(16, 'x')}.1`]];

  constructor(permissions: readonly Permission[], leaseOf: readonly bigint[]) {
    const { rig } = this;
    this.#permissions = permissions;
    for (const ID of leases.slice(1)) rig.call(Lease.LeaseGrant, { ID, TTL: 60 });
    keys.forEach((each, i) => rig.call(KV.Put, { key: utf8(each), value: utf8('old'), lease: leaseOf[i]! }));
    for (const name of ['root', 'al']) rig.call(Auth.UserAdd, { name, options: { no_password: true } });
    for (const name of ['root', 'als']) rig.call(Auth.RoleAdd, { name });
    for (const { kind, ...each } of permissions) {
      rig.call(Auth.RoleGrantPermission, { name: 'als', perm: { ...rangeOf(each), permType: kind } });
    }
    rig.call(Auth.UserGrantRole, { user: 'root', role: 'root' });
    rig.call(Auth.UserGrantRole, { user: 'al', role: 'als' });
    rig.call(Auth.AuthEnable, {});
    rig.tokens.onAuthenticated('al', 'al'.padEnd(16, 'x'));
  }

  #stored(): ReadonlyMap<string, number> {
    const cursor = this.rig.state.mvcc.openRange(everything);
    if ('grpc' in cursor) throw new Error(cursor.message);
    cursor.prepare(Infinity);
    const found = cursor.keyValues().map((each) => [utf8Text(each.key), each.mod_revision] as const);
    cursor.close();
    return new Map(found);
  }

  #keysOf(lease: bigint): string[] {
    return [...this.rig.state.leases.eachKeyOf(lease)].map(utf8Text);
  }

  #isAllowed(kind: Kind, lease: bigint): boolean {
    return this.#keysOf(lease).every((each) => may(this.#permissions, kind, each));
  }

  #needs({ compare, success, failure }: Txn): boolean {
    const all = this.#permissions;
    return (
      compare.every((each) => mayAll(all, 'read', each)) &&
      [...success, ...failure].every((each) => {
        if ('range' in each) return mayAll(all, 'read', each.range);
        if ('txn' in each) return this.#needs(each.txn);
        if ('delete' in each)
          return mayAll(all, 'write', each.delete) && (!each.prev || mayAll(all, 'read', each.delete));
        const mayPut = may(all, 'write', each.put) && (!each.prev || may(all, 'read', each.put));
        return mayPut && this.#isAllowed('write', each.lease);
      })
    );
  }

  play(one: typeof call extends fc.Arbitrary<infer C> ? C : never): void {
    const before = this.#stored();
    const { seen, isRefused, mayCall } = this.#call(one);
    const after = this.#stored();
    const changed = [...before.keys(), ...after.keys()].filter((each) => before.get(each) !== after.get(each));
    expect(changed.filter((each) => !may(this.#permissions, 'write', each))).toEqual([]);
    expect(seen.filter((each) => !may(this.#permissions, 'read', each))).toEqual([]);
    expect(isRefused).toBe(!mayCall);
  }

  #call(one: Parameters<World['play']>[0]): { seen: string[]; isRefused: boolean; mayCall: boolean } {
    const isRefused = ({ message }: { readonly message: string }): boolean => message.endsWith('permission denied');
    if ('txn' in one) {
      const mayCall = this.#needs(one.txn);
      const answer = this.rig.call(KV.Txn, requestOf(one.txn), this.#asAl);
      const isFault = answer.message.includes('duplicate key'); // which is said first
      return { seen: keysIn(answer.response), isRefused: isRefused(answer), mayCall: isFault || mayCall };
    }
    if ('revoke' in one) {
      const mayCall = this.#isAllowed('write', one.revoke);
      return {
        seen: [],
        isRefused: isRefused(this.rig.call(Lease.LeaseRevoke, { ID: one.revoke }, this.#asAl)),
        mayCall,
      };
    }
    const mayCall = this.#isAllowed('read', one.keysOf);
    const answer = this.rig.call(Lease.LeaseTimeToLive, { ID: one.keysOf, keys: true }, this.#asAl);
    return { seen: (answer.response?.keys ?? []).map(utf8Text), isRefused: isRefused(answer), mayCall };
  }
}

/** All keys anywhere in a response. */
function keysIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  const own = 'key' in value && value.key instanceof Uint8Array ? [utf8Text(value.key)] : [];
  return [...own, ...Object.values(value).flatMap(keysIn)];
}

it('with random roles and requests, no user can read or change a key without permission', () => {
  // A second permission for the same range would replace the first.
  const selector = ({ key: begin, end }: Permission): string => `${begin} ${end}`;
  const permissions = fc.uniqueArray(permission, { maxLength: 4, selector });
  const leaseOf = fc.array(fc.constantFrom(...leases), { minLength: keys.length, maxLength: keys.length });
  fc.assert(
    fc.property(permissions, leaseOf, fc.array(call, { minLength: 1, maxLength: 20 }), (granted, given, calls) => {
      const world = new World(granted, given);
      for (const each of calls) world.play(each);
    }),
    { numRuns: 80 },
  );
});
