/** Tests leases in the state machine: their attached keys, their revocation, and their persistence across a restart. */
import { describe, expect, it } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { createRandom } from '../../../src/base/random.ts';
import { etcdErrors } from '../../../src/api/errors.ts';
import type { State } from '../../../src/node/state/state.ts';
import { type Command, put } from './entries.ts';
import { Machine, readable } from './machine.ts';

/** Of the entries that `Machine.apply` writes. */
const term = 2;

function grant(ID: bigint, TTL = 60): Command {
  return { grant: { ID, TTL } };
}

function leased(key: string, lease: bigint): Command {
  return { put: { key: utf8(key), value: utf8('v'), lease } };
}

function keysOf(state: State, id: bigint): string {
  return state.leases.keysOf(id).map(utf8Text).join();
}

function machineAfter(...commands: Command[]): Machine {
  const machine = new Machine();
  for (const command of commands) expect(machine.apply(command).error).toBe(null);
  return machine;
}

describe('a lease', () => {
  it('deletes its keys when it is revoked, in one revision and in key order', () => {
    const machine = machineAfter(grant(1n), leased('c', 1n), leased('a', 1n), leased('b', 1n), put('d', 'v'));
    expect(machine.apply({ revoke: { ID: 1n } })).toMatchObject({ error: null, revision: 6 });
    const changes: string[] = [];
    machine.state.history.read(6, ({ revision, record, keyStart, keyEnd }) => {
      changes.push(`${revision} ${utf8Text(record.subarray(keyStart, keyEnd))}`);
      return true;
    });
    expect(changes).toEqual(['6 a', '6 b', '6 c']);
    expect(machine.range().kvs).toHaveLength(1);
    expect(machine.state.leases.count).toBe(0);
  });

  it('without keys is revoked without creating a revision', () => {
    expect(machineAfter(grant(1n)).apply({ revoke: { ID: 1n } }).revision).toBe(1);
  });

  it('owns the keys whose latest put refers to it', () => {
    const { state } = machineAfter(
      ...[grant(1n), grant(2n), leased('a', 1n), leased('b', 1n), leased('c', 1n), leased('d', 1n)],
      leased('a', 2n), // moves
      put('b', 'w'), // leaves
      { put: { key: utf8('c'), ignore_lease: true } }, // stays
      { delete: { key: utf8('d') } },
      put('d', 'again'),
    );
    expect([keysOf(state, 1n), keysOf(state, 2n)]).toEqual(['c', 'a']);
  });

  it.each([
    { name: 'a grant with an ID that is in use', command: grant(1n), error: etcdErrors.LEASE_EXIST },
    {
      name: 'a grant with a TTL that is too large',
      command: grant(2n, 9_000_000_001),
      error: etcdErrors.LEASE_TTL_TOO_LARGE,
    },
    { name: 'revoking an unknown lease', command: { revoke: { ID: 2n } }, error: etcdErrors.LEASE_NOT_FOUND },
    { name: 'a put with an unknown lease', command: leased('a', 2n), error: etcdErrors.LEASE_NOT_FOUND },
  ])('request is rejected: $name', ({ command, error }) => {
    const machine = machineAfter(grant(1n));
    expect(machine.apply(command)).toMatchObject({ error, revision: 1 });
    expect(machine.state.leases.count).toBe(1);
  });

  it('cannot be granted during a NOSPACE alarm, or changed during a CORRUPT alarm', () => {
    const machine = machineAfter(grant(1n), { alarm: { action: 1, memberID: 1n, alarm: 1 } });
    expect(machine.apply(grant(2n)).error).toBe(etcdErrors.NO_SPACE);
    expect(machine.apply({ revoke: { ID: 1n } }).error).toBe(null);
    machine.apply({ alarm: { action: 2, memberID: 1n, alarm: 1 } });
    machine.apply(grant(3n));
    machine.apply({ alarm: { action: 1, memberID: 1n, alarm: 2 } });
    for (const command of [grant(4n), { revoke: { ID: 3n } }, { expire: { term, ids: [3n] } }]) {
      expect(machine.apply(command).error).toBe(etcdErrors.CORRUPT);
    }
  });
});

describe('an entry that expires several leases', () => {
  const commands = [grant(1n), grant(2n), grant(3n), leased('a', 1n), leased('b', 2n), leased('c', 3n)];

  it('creates one revision per lease, and skips leases that no longer exist', () => {
    const machine = machineAfter(...commands);
    expect(machine.apply({ expire: { term, ids: [2n, 7n, 1n] } }).revision).toBe(6);
    expect(machine.storedChanges()).toEqual([]);
    expect([...machine.state.leases.all].map(({ id }) => id)).toEqual([3n]);
  });

  it('is ignored when a different leader appended it', () => {
    const machine = machineAfter(...commands);
    expect(machine.apply({ expire: { term: term - 1, ids: [1n, 2n, 3n] } })).toMatchObject({
      error: null,
      revision: 4,
    });
    expect(machine.state.leases.count).toBe(3);
  });
});

it('leases and their keys are identical on all members, whenever flushes, compactions and restarts happen', async () => {
  for (let seed = 1; seed <= 15; seed++) {
    const random = createRandom(seed);
    const one = new Machine();
    let other = Machine.manual();
    const id = (): bigint => BigInt(1 + random.below(4)) * (random.below(2) === 0 ? 1n : -(2n ** 61n));
    const key = (): string => 'abcdef'[random.below(6)]!;
    const draw: readonly (() => Command)[] = [
      () => grant(id()),
      () => grant(id()),
      () => leased(key(), id()),
      () => leased(key(), id()),
      () => put(key(), 'w'),
      () => ({ delete: { key: utf8(key()), range_end: utf8('d') } }),
      () => ({ revoke: { ID: id() } }),
      () => ({ expire: { term: term - random.below(2), ids: [id(), id(), id()] } }),
      () => ({ checkpoint: { term: term - random.below(2), ids: [id(), id()], secondsLeft: [random.below(3), 9] } }),
      () => ({ compact: { revision: Math.max(1, one.state.mvcc.revision - random.below(4)) } }),
    ];
    for (let step = 0; step < 60; step++) {
      const command = draw[random.below(draw.length)]!();
      expect(other.apply(command)).toMatchObject({ revision: one.apply(command).revision });
      if (random.below(4) === 0) while (other.state.work());
      if (random.below(6) === 0) other.beginFlush();
      if (random.below(6) === 0) other.endFlush();
      if (random.below(12) === 0) other = other.restarted(random.below(2) === 0);
      if (random.below(5) > 0) continue;
      const leases = (state: State): string[] =>
        [...state.leases.all]
          .map(({ id: each, ttlSeconds, checkpointSeconds }) => {
            return `${each} ${ttlSeconds} ${checkpointSeconds} ${keysOf(state, each)}`;
          })
          .sort();
      expect(leases(other.state)).toEqual(leases(one.state));
      const withLease = one.range().kvs.filter(({ lease }) => lease !== 0n);
      const expected = withLease.map(({ key: name, lease }) => `${utf8Text(name)} ${lease}`);
      const found = [...one.state.leases.all].flatMap(({ id: each }) =>
        one.state.leases.keysOf(each).map((name) => `${utf8Text(name)} ${each}`),
      );
      expect(found.sort()).toEqual(expected);
    }
    expect(readable(other.state)).toEqual(readable(one.state));
    await one.settle();
  }
});
