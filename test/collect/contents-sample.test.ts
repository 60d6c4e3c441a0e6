import { describe, expect, it } from 'vitest';
import type { RangeRequest } from '../../src/api/gen/etcdserverpb/kv.ts';
import type { Client } from '../../src/client/client.ts';
import { sampleContents } from '../../src/collect/contents-sample.ts';
import { Budget, followUpLimits } from '../../src/collect/follow-up-budget.ts';
import { Code, StatusError } from '../../src/wire/status.ts';

interface Keys {
  readonly count: number;
  readonly name: (i: number) => string;
  readonly bytes: number;
  readonly versions?: number;
}

/** Answers range requests as etcd does, and counts the keys that etcd would visit for them. */
function database(all: readonly Keys[], slowFrom = Infinity) {
  const rows = all
    .flatMap(({ count, name, bytes, versions = 1 }) =>
      Array.from({ length: count }, (_, i) => ({ key: name(i), bytes, versions })),
    )
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const placeOf = (key: Uint8Array): number => {
    const text = Buffer.from(key).toString('latin1');
    let [low, high] = [0, rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (rows[middle]!.key < text) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const cost = { requests: 0, visited: 0 };
  const unary = (_: unknown, { key, range_end: end, limit = 1, keys_only }: Partial<RangeRequest>) => {
    if (++cost.requests >= slowFrom) return Promise.reject(new StatusError(Code.DeadlineExceeded, 'too late'));
    const from = placeOf(key!);
    const to = end === undefined ? from + 1 : end.length === 1 && end[0] === 0 ? rows.length : placeOf(end);
    cost.visited += to - from;
    const kvs = rows.slice(from, Math.min(to, from + limit)).map((row) => ({
      key: Buffer.from(row.key, 'latin1'),
      value: new Uint8Array(keys_only === true ? 0 : row.bytes),
      ...{ version: row.versions, create_revision: 1, mod_revision: 1 + row.versions },
    }));
    return Promise.resolve({ kvs, count: to - from });
  };
  return { client: { unary } as unknown as Client, cost, keys: rows.length };
}

/** The result must not depend on how busy this machine is. */
class UntimedBudget extends Budget {
  override allows(share = 1): boolean {
    const used = Math.max(this.requests / followUpLimits.requests, this.bytes / followUpLimits.bytes);
    return this.interruption === null && used < share;
  }
}

const hex = (i: number): string => (Math.imul(i + 1, 2_654_435_761) >>> 0).toString(16).padStart(8, '0');
const kind = (name: string, count: number, bytes: number, versions = 1): Keys => ({
  ...{ count, bytes, versions },
  name: (i) => `/registry/${name}/team-${i % 40}/${hex(i)}`,
});
const operators = Array.from({ length: 150 }, (_, i) => kind(`group${i}.example.com/things`, 30, 2_000));

describe('sampling a large database', () => {
  it.each<{ what: string; keys: readonly Keys[]; prefix: string; bytes: number }>([
    {
      what: 'the resource kind that sorts last has the most keys',
      keys: [...operators, kind('events', 40_000, 500), kind('wgpolicyk8s.io/policyreports', 200_000, 9_000)],
      prefix: '/registry/wgpolicyk8s.io/policyreports',
      bytes: 1.8e9,
    },
    {
      what: 'few large values hide among many small ones',
      keys: [...operators, kind('events', 200_000, 500), kind('pods', 30_000, 5_000), kind('secrets', 1_500, 900_000)],
      prefix: '/registry/secrets',
      bytes: 1.35e9,
    },
    {
      what: 'one key has a long history',
      keys: [...operators, kind('pods', 20_000, 5_000), kind('configmaps', 1, 20_000, 90_000)],
      prefix: '/registry/configmaps',
      bytes: 1.8e9,
    },
    {
      what: 'every key has a prefix of its own',
      keys: [kind('pods', 1_000, 5_000), { count: 150_000, bytes: 10_000, name: (i) => `/jobs/${hex(i)}/state` }],
      prefix: '/jobs/',
      bytes: 1.5e9,
    },
    {
      what: 'keys are binary',
      keys: [
        { count: 100_000, bytes: 10_000, name: (i) => `\x01\xff${Buffer.from(hex(i), 'hex').toString('latin1')}` },
      ],
      prefix: '\\x01\\xff',
      bytes: 1e9,
    },
  ])('finds the key prefix that uses the most space if $what', async ({ keys, prefix, bytes }) => {
    const { client, cost, keys: count } = database(keys);
    const contents = (await sampleContents(client, new UntimedBudget(), -1))!;
    expect(contents.keys).toBe(count);
    expect(contents.prefixes[0]!.prefix).toBe(prefix);
    expect(contents.prefixes[0]!.bytes / bytes).toBeCloseTo(1, 0.7);
    expect(cost.requests).toBeLessThanOrEqual(followUpLimits.requests);
    expect(cost.visited).toBeLessThan(12 * count);
  });

  it.each([1, 50])('stops, and gives no estimate, if etcd becomes slow at request number %i', async (slowFrom) => {
    const { client, cost } = database([kind('events', 20_000, 500)], slowFrom);
    const budget = new UntimedBudget();
    expect(await sampleContents(client, budget, -1)).toBeNull();
    expect(budget.interruption).toEqual({ reason: 'slow' });
    expect(cost.requests).toBeLessThan(slowFrom + 4);
  });
});
