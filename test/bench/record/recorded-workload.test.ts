import { expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { pickBytes } from '../../../src/bench/plan/keys-and-values.ts';
import type { KindRequests } from '../../../src/bench/record/api-servers.ts';
import { recordedWorkload } from '../../../src/bench/record/recorded-workload.ts';
import type { LeasedKeys, Look, Recording } from '../../../src/bench/record/recorder.ts';
import { StoredKeys } from '../../../src/bench/record/stored-keys.ts';
import { TrafficTallies } from '../../../src/bench/record/traffic-watch.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';

/** What a minute has brought below a prefix, and what was there before. */
interface Below {
  readonly keys?: number;
  readonly creates?: number;
  readonly updates?: number;
  readonly deletes?: number;
  readonly bytes?: (i: number) => number;
  readonly lease?: LeasedKeys;
}

function recordingOf(cluster: Readonly<Record<string, Below>>, more: Partial<Recording> = {}): Recording {
  const [tallies, stored] = [new TrafficTallies(), new StoredKeys()];
  const leases = new Map<string, LeasedKeys>();
  const kv = (key: string, i: number, version: number, bytes: number) => ({
    ...{ key: utf8(`${key}/${i}`), value: new Uint8Array(bytes), version, lease: 0n },
    ...{ create_revision: 1, mod_revision: 1 },
  });
  for (const [prefix, below] of Object.entries(cluster)) {
    const { keys = 0, creates = 0, updates = 0, deletes = 0, bytes = () => 1_000, lease } = below;
    for (let i = 0; i < keys; i++) for (const sample of stored.add([kv(prefix, i, 1, 0)])) sample.weigh(bytes(i));
    for (let i = 0; i < creates; i++) tallies.add({ type: 0, kv: kv(prefix, i, 1, bytes(i)), prev_kv: undefined });
    for (let i = 0; i < updates; i++) tallies.add({ type: 0, kv: kv(prefix, i, 2, bytes(i)), prev_kv: undefined });
    for (let i = 0; i < deletes; i++) tallies.add({ type: 1, kv: kv(prefix, i, 0, 0), prev_kv: undefined });
    if (lease !== undefined) leases.set(tallies.of(utf8(`${prefix}/0`)).prefix, lease);
  }
  return {
    ...{ durationMs: 60_000, traffic: tallies.prefixes(), stored: stored.prefixes(), leases },
    watched: { spans: [{ fromMs: 0, toMs: 60_000 }], gaps: { behind: 0, rate: 0, lost: 0 }, ownReads: 0 },
    ...{ writesBySecond: new Map(), uncounted: null, requests: null, silentMembers: 0, kinds: null, looks: [] },
    ...more,
  };
}

/** 100 reads a second, each of a value of 1,000 bytes. */
const requests = {
  ...{ all: 150, reads: 100, puts: 0, transactions: 50, grants: 0, keepAlives: 0, uncounted: 0, events: 0 },
  ...{ receivedBytes: 60_000, sentBytes: 110_000 },
};

function kind(some: Partial<KindRequests>): KindRequests {
  return { gets: 0, revisions: 0, counts: 0, keyLists: 0, lists: 0, listed: null, objects: null, ...some };
}

function readsOf(recording: Recording) {
  return parseWorkload(textOf(recording), 'monday.yaml').phases[0]!.mix.filter((entry) => entry.op === 'range');
}

function textOf(recording: Recording, showKeys = false): string {
  return recordedWorkload(recording, { name: 'monday', showKeys })!;
}

const kubernetes = {
  '/registry/pods/default': { keys: 500, creates: 600, updates: 1_800, deletes: 600, bytes: (i: number) => 2_000 + i },
  '/registry/minions': { keys: 20, updates: 120 },
  '/registry/events/default': {
    ...{ keys: 900, creates: 1_200, updates: 300 },
    lease: { puts: 1_500, ids: new Set([1n, 2n]), ttlSeconds: 3_600 },
  },
  '/registry/acme.com/payrolls/default': { keys: 100, updates: 600 },
  '/board/salaries': { keys: 500 },
};

it('bench record turns a recording into a workload that reveals only the names of built-in Kubernetes kinds', () => {
  const text = textOf(recordingOf(kubernetes, { requests: { ...requests, events: 174, sentBytes: 795_000 } }));
  expect(text).not.toMatch(/acme|payroll|board|salar|registry|default/);
  const { prefixes, phases, watchers } = parseWorkload(text, 'monday.yaml');
  expect(Object.keys(prefixes!)).toEqual(['pods', 'events', 'events-kept', 'prefix-1', 'nodes', 'prefix-2']);
  expect(watchers).toMatchObject({ count: 2, prevKv: true });
  const { mix } = phases[0]!;
  const sent = mix.map(({ op, prefix, weight }) => `${op} ${prefix} ${Math.round(weight)}`);
  expect(sent).toEqual([
    ...['create pods 10', 'update pods 30', 'delete-oldest pods 10', 'put events 20', 'update events-kept 5'],
    ...['update prefix-1 10', 'update nodes 2'],
    ...['range pods 52', 'range events-kept 33', 'range prefix-1 13', 'range nodes 3'],
  ]);
  // A lease of an hour would not end in the minute of the load.
  expect(mix.find(({ op }) => op === 'put')).toMatchObject({ lease: { ttl: 20, keys: 750 } });
  // Why something failed may have an address.
  const troubled = recordingOf(kubernetes, { uncounted: '10.0.0.5: cut', kinds: '10.0.0.5: refused' });
  expect(textOf(troubled)).not.toContain('10.0.0.5');
  expect(textOf(recordingOf(kubernetes), true)).toContain('"/registry/acme.com/payrolls"');
});

it("bench record derives reads from the API servers' Prometheus metrics, and keeps count-only reads count-only", () => {
  const kinds = new Map([
    ['pods', kind({ gets: 7, revisions: 2, counts: 3, keyLists: 0.1, lists: 0.5, listed: 100 })],
    ['nodes', kind({ lists: 1, listed: 10 })],
    ['secrets', kind({ counts: 1 })], // there are none
    ['', kind({ counts: 2 })],
  ]);
  const about = (expected: number): unknown =>
    expect.toSatisfy((found: number) => Math.abs(found / expected - 1) < 0.1);
  expect(readsOf(recordingOf(kubernetes, { requests: { ...requests, sentBytes: 414_000 }, kinds }))).toMatchObject([
    { prefix: 'pods', weight: 7, span: 'key' },
    { prefix: 'pods', weight: 2, span: 'key', only: 'count' },
    { prefix: 'pods', weight: 3, span: 'prefix', only: 'count' },
    { prefix: 'pods', weight: 0.1, span: 'prefix', only: 'keys' },
    { prefix: 'pods', weight: 0.5, span: 'prefix', limit: about(200) },
    { prefix: 'nodes', weight: 1, span: 'prefix', limit: about(10) },
    { prefix: 'prefix-2', weight: 3, span: 'prefix', only: 'count' },
    { prefix: 'prefix-1', weight: 83.4 },
  ]);
});

for (const { what, reads, sentBytes, sent } of [
  { what: 'single keys', reads: 100, sentBytes: 110_000, sent: [{ weight: 100, span: 'key' }] },
  {
    what: 'single keys and some list pages',
    reads: 100,
    sentBytes: 2_200_000,
    sent: [{ weight: 4, even: true }, { weight: 96 }],
  },
  { what: 'a few full lists', reads: 2, sentBytes: 4_200_000, sent: [{ weight: 2, limit: 1_975 }] },
  { what: 'keys that do not exist', reads: 100, sentBytes: 4_900, sent: [{ weight: 100, only: 'count' }] },
]) {
  it(`a workload derived from recorded traffic reproduces the read volume when clients read ${what}`, () => {
    const recording = recordingOf(
      { '/a/b': { keys: 2_000, updates: 3_000 } },
      { requests: { ...requests, reads, sentBytes } },
    );
    const rounded = readsOf(recording).map((read) => ({ ...read, weight: Math.round(read.weight) }));
    expect(rounded).toMatchObject(sent);
    expect(textOf(recording)).not.toMatch(/A replay has .* bytes out/);
  });
}

it('bench record reports by how much a replay differs from the recording', () => {
  // Each transaction has put ten keys, and reads have brought more than is stored.
  const more = { requests: { ...requests, all: 6, reads: 1, transactions: 5, sentBytes: 100_000 } };
  const cluster = { '/a/b': { keys: 20, updates: 3_000 } };
  const text = textOf(recordingOf(cluster, more));
  expect(text).toMatch(/^# requests +6 +51$/m);
  expect(text).toContain('# A replay has 750 % more requests than the recorded traffic.');
  expect(text).toContain('# A replay has 77 % fewer bytes out than the recorded traffic.');
  // The sums of some members are not those of the cluster.
  expect(textOf(recordingOf(cluster, { ...more, silentMembers: 2 }))).not.toContain('A replay has');
});

/** The recorder and two others get 100 events of 1,000 bytes, beside ten reads of one key and so many lists. */
function look(hasPrevious: boolean, lists: number): Look {
  const sentBytes = 310_000 + (hasPrevious ? 200_000 : 0) + lists * 500_000;
  return {
    counts: { ...requests, all: 110, reads: 10, events: 300, sentBytes },
    eventBytes: 1_000,
    previousBytes: 1_000,
  };
}

it.each([
  {
    label: 'the bytes sent show that events include previous values',
    prefix: '/a/b',
    hasPrevious: true,
    lists: [0, 1, 0, 2, 1, 0],
    prevKv: true,
    isKnown: true,
  },
  {
    label: 'the bytes sent show that events omit previous values',
    prefix: '/a/b',
    hasPrevious: false,
    lists: [0, 1, 0, 2, 1, 0],
    prevKv: false,
    isKnown: true,
  },
  {
    label: 'continuous list requests hide the size of the events',
    prefix: '/a/b',
    hasPrevious: true,
    lists: [1, 1, 1, 2, 1, 1],
    prevKv: false,
    isKnown: false,
  },
  {
    label: 'continuous list requests hide the size of the events, but the keys belong to Kubernetes',
    prefix: '/registry/pods/a',
    hasPrevious: true,
    lists: [1, 1, 1, 2, 1, 1],
    prevKv: true,
    isKnown: true,
  },
  {
    label: 'the bytes sent show that events omit previous values, even for Kubernetes keys',
    prefix: '/registry/pods/a',
    hasPrevious: false,
    lists: [0, 1, 0, 2, 1, 0],
    prevKv: false,
    isKnown: true,
  },
])('a workload derived from recorded traffic gives its watches prevKv: $prevKv if $label', (row) => {
  const more = {
    requests: { ...requests, events: 100 },
    looks: row.lists.map((lists) => look(row.hasPrevious, lists)),
  };
  const text = textOf(recordingOf({ [row.prefix]: { keys: 500, updates: 3_000 } }, more));
  expect(parseWorkload(text, 'monday.yaml').watchers).toMatchObject({ count: 2, prevKv: row.prevKv });
  expect(text.includes('unknown whether watches request previous values')).toBe(!row.isKnown);
});

it('bench record excludes Kubernetes events from the watched prefixes first, because API servers do not watch them', () => {
  const cluster = {
    '/registry/events/a': { keys: 9, updates: 1_800 },
    '/registry/pods/a': { keys: 9, updates: 1_200 },
  };
  const text = textOf(recordingOf(cluster, { requests: { ...requests, events: 60 } }));
  expect(parseWorkload(text, 'monday.yaml').watchers).toMatchObject({ count: 3, prefixes: ['pods'] });
});

it('a workload derived from recorded traffic watches only some prefixes if too few watch events were recorded for all of them', () => {
  const cluster = { '/a/b': { keys: 9, updates: 2_400 }, '/a/c': { keys: 9, updates: 600 } };
  const { watchers } = parseWorkload(
    textOf(recordingOf(cluster, { requests: { ...requests, events: 10 } })),
    'monday.yaml',
  );
  expect(watchers).toMatchObject({ count: 1, prefixes: ['prefix-2'] });
});

const manyKinds =
  `pods jobs leases secrets roles rolebindings configmaps cronjobs csinodes csidrivers daemonsets deployments
  events flowschemas namespaces replicasets statefulsets storageclasses limitranges podtemplates`.split(/\s+/);

it.each<{
  readonly what: string;
  readonly cluster: Readonly<Record<string, Below>>;
  readonly more?: Partial<Recording>;
}>([
  { what: 'short keys without a prefix', cluster: { a: { keys: 3, updates: 10, bytes: () => 0 } } },
  {
    what: 'a watched key with an empty value',
    cluster: { a: { updates: 60, bytes: () => 0 } },
    more: { requests: { ...requests, events: 9 } },
  },
  {
    what: 'watched keys that are only deleted',
    cluster: { '/a/b': { keys: 90, deletes: 90 } },
    more: { requests: { ...requests, events: 3 } },
  },
  {
    what: 'lists of keys that all have leases',
    cluster: { '/a/b': { creates: 600, lease: { puts: 600, ids: new Set([1n]), ttlSeconds: 10 } } },
    more: { requests: { ...requests, sentBytes: 1e6 } },
  },
  {
    what: 'a million watches',
    cluster: { '/a/b': { keys: 9, updates: 60 } },
    more: { requests: { ...requests, events: 1e6 } },
  },
  {
    what: 'more operations than a mix may have',
    cluster: Object.fromEntries(
      manyKinds.map((name) => [`/registry/${name}/a`, { keys: 9, creates: 1, updates: 1, deletes: 1 }]),
    ),
    more: { kinds: new Map(manyKinds.map((name) => [name, kind({ gets: 1, revisions: 1, counts: 1, lists: 1 })])) },
  },
  { what: 'keys that are only created', cluster: { '/a/b': { creates: 100 } } },
  { what: 'keys that are only deleted', cluster: { '/a/b': { keys: 9, deletes: 9 } } },
  {
    what: 'one write in ten hours',
    cluster: { '/a/b': { creates: 1 } },
    more: {
      durationMs: 36e6,
      watched: { spans: [{ fromMs: 0, toMs: 36e6 }], gaps: { behind: 1, rate: 2, lost: 3 }, ownReads: 0 },
    },
  },
  { what: 'only reads', cluster: { '/a/b': { keys: 9 } }, more: { requests } },
  { what: 'leases without any key', cluster: {}, more: { requests: { ...requests, reads: 0, grants: 5 } } },
  {
    what: 'leases that are kept alive',
    cluster: { '/a/b': { keys: 9 } },
    more: { requests: { ...requests, grants: 5, keepAlives: 50 } },
  },
  { what: 'values of 1.4 MiB', cluster: { '/a/b': { keys: 9, updates: 99, bytes: (i) => 1_300_000 + 1_000 * i } } },
  {
    what: 'a prefix for each key',
    cluster: Object.fromEntries(Array.from({ length: 3_000 }, (_, i) => [`/${i}/x`, { creates: 1 }])),
  },
])('a valid workload is derived from recorded traffic that has $what', ({ cluster, more = {} }) => {
  const workload = parseWorkload(textOf(recordingOf(cluster, more)), 'monday.yaml');
  expect(workload.phases[0]!.mix.every(({ weight }) => weight > 0)).toBe(true);
});

it('a workload derived from recorded traffic reproduces the write rate over time, excluding periods that were not recorded', () => {
  // 100 writes a second, 300 in the second half. Nothing was watched from 10 to 20 s.
  const writesBySecond = new Map(
    Array.from({ length: 60 }, (_, second) => [second, second < 30 ? 100 : 300] as const).filter(
      ([second]) => second < 10 || second >= 20,
    ),
  );
  const spans = [
    { fromMs: 0, toMs: 10_000 },
    { fromMs: 20_000, toMs: 60_000 },
  ];
  const watched = { spans, gaps: { behind: 1, rate: 0, lost: 0 }, ownReads: 0 };
  const recording = recordingOf({ '/a/b': { creates: 11_000 } }, { writesBySecond, watched });
  const { arrival } = parseWorkload(textOf(recording), 'monday.yaml').phases[0]!;
  const { shape } = arrival as { readonly shape: readonly number[] };
  const at = (share: number): number => shape[Math.floor(share * shape.length)]!;
  expect(at(0.9) / at(0.05)).toBeCloseTo(3, 1);
  expect(at(0.25)).toBeCloseTo(1, 1);
});

for (const { name, bytes } of [
  { name: 'one size', bytes: () => 1_000 },
  { name: 'many sizes', bytes: (i: number) => 500 + ((i * 7_919) % 4_000) },
  { name: 'a few large values', bytes: (i: number) => Math.round(300 * Math.exp(((i * 7_919) % 1_000) / 200)) },
  { name: 'very small values', bytes: (i: number) => 10 + Math.round(Math.exp(((i * 7_919) % 1_000) / 250)) },
  { name: 'a mix of small and large values', bytes: (i: number) => (i % 10 < 7 ? 900 : 20_000) },
]) {
  it(`a workload derived from recorded traffic matches the mean, median and p99 value size within 10 percent, for ${name}`, () => {
    const { prefixes } = parseWorkload(
      textOf(recordingOf({ '/a/b': { keys: 9, updates: 2_000, bytes } })),
      'monday.yaml',
    );
    const spec = prefixes!['prefix-1']!.values;
    const count = 2_000;
    const figuresOf = (sizes: readonly number[]) => {
      const sorted = sizes.toSorted((a, b) => a - b);
      return [sizes.reduce((sum, size) => sum + size, 0) / count, sorted[0.5 * count]!, sorted[0.99 * count]!];
    };
    const recorded = figuresOf(Array.from({ length: count }, (_, i) => bytes(i)));
    const replayed = figuresOf(Array.from({ length: count }, (_, i) => pickBytes(spec, (i / count) * 2 ** 32)));
    recorded.forEach((figure, i) => expect(Math.abs(replayed[i]! / figure - 1)).toBeLessThan(0.1));
  });
}

it('a workload derived from recorded traffic reproduces the mean value size when two sizes are about equally frequent', () => {
  const bytes = (i: number): number => (i % 100 < 49 ? 900 : 20_000);
  const text = textOf(recordingOf({ '/a/b': { keys: 9, updates: 2_000, bytes } }));
  const spec = parseWorkload(text, 'monday.yaml').prefixes!['prefix-1']!.values;
  const replayed = Array.from({ length: 1_000 }, (_, i) => pickBytes(spec, (i / 1_000) * 2 ** 32));
  expect(replayed.reduce((sum, size) => sum + size, 0) / 1_000 / (0.49 * 900 + 0.51 * 20_000)).toBeCloseTo(1, 1);
});

it('a workload derived from recorded traffic does not reveal the exact size of the largest value', () => {
  const bytes = (i: number): number => (i === 77 ? 54_321 : 1_000 + i);
  const text = textOf(recordingOf({ '/a/b': { keys: 200, updates: 200, bytes } }));
  expect(text).toContain('max: 64KiB');
  expect(text).not.toMatch(/54[.,]?3|53KiB/);
});

it('bench record produces no workload for an idle cluster', () => {
  expect(recordedWorkload(recordingOf({ '/a/b': { keys: 9 } }), { name: 'monday', showKeys: false })).toBeNull();
});
