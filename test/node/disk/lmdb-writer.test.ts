import fc from 'fast-check';
import { expect, it } from 'vitest';
import { BatchWriter, chunkBytes, visitBatch } from '../../../src/node/disk/lmdb-writer.ts';
import { tables, type Table } from '../../../src/node/ports.ts';

type Operation = readonly [table: Table, key: string, value: string | null];

function roundTrip(operations: readonly Operation[]): { seen: Operation[]; chunks: number } {
  // Chunks have old content, which must not matter.
  const writer = new BatchWriter((bytes) => new Uint8Array(bytes).fill(0xff).buffer);
  for (const [table, key, value] of operations) {
    if (value === null) writer.delete(table, Buffer.from(key, 'hex'));
    else writer.put(table, Buffer.from(key, 'hex'), Buffer.from(value, 'hex'));
  }
  const batch = writer.finish();
  const seen: Operation[] = [];
  visitBatch(batch, (table, key, value) => {
    seen.push([table, Buffer.from(key).toString('hex'), value === null ? null : Buffer.from(value).toString('hex')]);
  });
  return { seen, chunks: batch.chunks.length };
}

const hex = (minLength: number, maxLength: number) =>
  fc.uint8Array({ minLength, maxLength }).map((bytes) => Buffer.from(bytes).toString('hex'));

it('database operations that are packed into chunks for the LMDB writer are read back unchanged and in order', () => {
  const operation = fc.tuple(fc.constantFrom(...tables), hex(1, 40), fc.option(hex(0, 200)));
  fc.assert(
    fc.property(fc.array(operation, { maxLength: 50 }), (operations) => {
      expect(roundTrip(operations).seen).toEqual(operations);
    }),
  );
});

for (const { what, bytes, count, chunks } of [
  { what: 'two operations that exactly fill a chunk', bytes: chunkBytes / 2 - 12 - 4, count: 2, chunks: 1 },
  { what: 'two operations that do not fit into one chunk', bytes: chunkBytes / 2, count: 2, chunks: 2 },
  { what: 'one operation that is larger than a chunk', bytes: chunkBytes * 2, count: 1, chunks: 1 },
  { what: 'no operations', bytes: 0, count: 0, chunks: 0 },
])
  it(`the LMDB writer packs ${what} into ${chunks} ${chunks === 1 ? 'chunk' : 'chunks'}`, () => {
    const operations = Array.from({ length: count }, (_, i): Operation => ['key', `0000000${i}`, 'ab'.repeat(bytes)]);
    const result = roundTrip(operations);
    expect(result.chunks).toBe(chunks);
    expect(result.seen.map(([, key, value]) => [key, value!.length / 2])).toEqual(
      operations.map(([, key]) => [key, bytes]),
    );
  });
