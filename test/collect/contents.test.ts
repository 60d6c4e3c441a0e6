import { expect, it } from 'vitest';
import { compareBytes, equalBytes, utf8, utf8Text } from '../../src/base/bytes.ts';
import type { Client } from '../../src/client/client.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { KeyRanges, readKeys } from '../../src/collect/contents.ts';

const pageKeys = 100;

/** Reads all keys as etcd answers them, and counts those that it walks over. */
function readAll(keys: readonly string[]) {
  const sorted = keys.map(utf8).sort(compareBytes);
  const ranges = new KeyRanges(pageKeys);
  const seen: string[] = [];
  let [walked, requests] = [0, 0];
  while (!ranges.done) {
    const { key, range_end: end } = ranges.range;
    const isOpen = equalBytes(end, Uint8Array.of(0));
    const [from, to] = [placeOf(key, sorted), isOpen ? sorted.length : placeOf(end, sorted)];
    const page = sorted.slice(from, Math.min(to, from + pageKeys));
    seen.push(...page.map(utf8Text));
    ranges.advance({ keys: page, more: to - from > pageKeys });
    walked += to - from;
    requests++;
  }
  return { seen, sorted: sorted.map(utf8Text), walked, requests };
}

/** How many keys are below this one. */
function placeOf(key: Uint8Array, sorted: readonly Uint8Array[]): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareBytes(sorted[middle]!, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

const cluster = ['events', 'leases', 'pods', 'secrets'].flatMap((kind, nth) =>
  Array.from({ length: 2_000 * (nth + 1) }, (_, i) => `/registry/${kind}/team-${i % 40}/${kind}-${i * 7_919}`),
);

it.each([
  ['no keys', []],
  ['one key', ['a']],
  ['the keys of a Kubernetes cluster', cluster],
  ['long keys that differ only at the end', Array.from({ length: 500 }, (_, i) => `${'x'.repeat(100)}${i}`)],
  ['keys at both ends of the key space', ['\0', '\0\0', '\x7f'.repeat(70)]],
])('readKeys reads each key exactly once: %s', (_, keys) => {
  const { seen, sorted } = readAll(keys);
  expect(seen).toEqual(sorted);
});

it('readKeys makes etcd scan each key only a few times, not once per page', () => {
  const { walked, requests } = readAll(cluster);
  expect(walked / cluster.length).toBeLessThan(15);
  expect(requests / (cluster.length / pageKeys)).toBeLessThan(15);
});

it('readKeys reads all pages at one revision, and switches to a new one after a compaction', async () => {
  const requested: number[] = [];
  const unary = (_: unknown, { revision }: { revision: number }) => {
    const page = requested.push(revision);
    if (page === 4) return Promise.reject(new Error('etcdserver: mvcc: required revision has been compacted'));
    if (page === 8) return Promise.reject(new Error('connection refused'));
    // The header has the current revision, whichever revision was requested.
    return Promise.resolve({
      header: { revision: 100 + page },
      kvs: [{ key: utf8(`k${page}`) }],
      count: 9,
      more: true,
    });
  };
  const options = { endpoint: parseEndpoint('127.0.0.1:2379'), timeMs: 60_000, onPage() {} };
  await readKeys({ unary } as unknown as Client, options, () => []);
  expect(requested).toEqual([0, 101, 101, 101, 0, 105, 105, 105]);
});
