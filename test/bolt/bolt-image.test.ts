/** Writes bbolt databases, and reads the same records back. test/peers checks that etcd accepts such a database. */
import { describe, expect, it } from 'vitest';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { type BoltBucket, BoltImage } from '../../src/bolt/bolt-image.ts';
import type { BoltRecord } from '../../src/bolt/format.ts';
import { createRandom } from '../../src/base/random.ts';

function bucket(name: string, records: readonly BoltRecord[]): BoltBucket {
  return { name, records: () => records };
}

/** Records with ordered keys, and values of `from` to `to` bytes. */
function recordsOf(count: number, from: number, to: number): readonly BoltRecord[] {
  const random = createRandom(count);
  return Array.from({ length: count }, (_, i) => {
    const value = Buffer.alloc(from + random.below(to - from + 1));
    random.fill(value);
    return { key: Buffer.from(String(i).padStart(17, '0')), value };
  });
}

function readBack(image: BoltImage): BoltFile {
  const bytes = Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk)));
  expect(bytes.length).toBe(image.bytes);
  const file = BoltFile.open(bytes);
  expect(file?.bytesMin).toBe(image.bytes);
  return file!;
}

describe.each([
  { title: 'no record', records: recordsOf(0, 0, 0) },
  { title: 'one small record', records: recordsOf(1, 3, 3) },
  { title: 'about one page of records', records: recordsOf(30, 100, 100) },
  { title: 'two levels of branch pages', records: recordsOf(40_000, 0, 600) },
  { title: 'values that span many pages', records: recordsOf(20, 0, 100_000) },
])('a bbolt bucket with $title', ({ records }) => {
  it('is read back as it was written', () => {
    const others = recordsOf(3, 8, 8);
    const file = readBack(new BoltImage([bucket('alarm', []), bucket('key', records), bucket('meta', others)]));
    expect([...file.records('alarm')]).toEqual([]);
    expect([...file.records('meta')]).toEqual(others);
    const read = [...file.records('key')];
    expect(read.length).toBe(records.length);
    expect(
      read.findIndex(({ key, value }, i) => !key.equals(records[i]!.key) || !value.equals(records[i]!.value)),
    ).toBe(-1);
    expect(file.lastKey('key')).toEqual(records.at(-1)?.key ?? null);
  });
});

it.each([100, 1_500, 2_100, 4_200, 20_000])(
  'a generated bbolt file with values of %i bytes uses more than 85 percent of its size for records',
  (valueBytes) => {
    const records = recordsOf(3_000, valueBytes, valueBytes);
    const elementBytes = 16 + records[0]!.key.length + valueBytes;
    expect((records.length * elementBytes) / new BoltImage([bucket('key', records)]).bytes).toBeGreaterThan(0.85);
  },
);
