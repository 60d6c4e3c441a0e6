import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import type { RangeRequest } from '../../../src/api/gen/etcdserverpb/kv.ts';
import { GetRequestReader, PutRequestReader } from '../../../src/api/hot/request-readers.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { KV } from '../../../src/api/methods.ts';
import { DecodeError } from '../../../src/api/proto-reader.ts';

const reader = new PutRequestReader();

/** What the reader found, in the form of the generated decoder. */
function seen(bytes: Uint8Array): object {
  reader.read(bytes);
  return {
    key: bytes.slice(reader.keyStart, reader.keyEnd),
    value: bytes.slice(reader.valueStart, reader.valueEnd),
    lease: (BigInt(reader.leaseHigh) << 32n) | BigInt(reader.leaseLow >>> 0),
    prev_kv: reader.prevKv,
    ignore_value: reader.ignoreValue,
    ignore_lease: reader.ignoreLease,
  };
}

describe('the fast decoder for Put requests', () => {
  it('reads the same values as the generated decoder', () => {
    const request = fc.record({
      key: fc.uint8Array({ maxLength: 300 }),
      value: fc.uint8Array({ maxLength: 300 }),
      lease: fc.oneof(fc.constant(0n), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)),
      prev_kv: fc.boolean(),
      ignore_value: fc.boolean(),
      ignore_lease: fc.boolean(),
    });
    fc.assert(
      fc.property(request, (fields) => {
        expect(seen(KV.Put.request.encode(fields))).toEqual(fields);
        expect(reader.hasLease).toBe(fields.lease !== 0n);
      }),
    );
  });

  it('agrees with the generated decoder on arbitrary bytes, including which ones are invalid', () => {
    const soup = fc.array(fc.constantFrom(0x0a, 0x12, 0x18, 0x20, 0x28, 0x30, 0x3a, 0, 1, 2, 0x80, 0xff), {
      maxLength: 20,
    });
    fc.assert(
      fc.property(soup, (numbers) => {
        const bytes = Uint8Array.from(numbers);
        let expected: object | null = null;
        try {
          expected = KV.Put.request.decode(bytes);
        } catch {
          expect(() => reader.read(bytes)).toThrow(DecodeError);
        }
        if (expected !== null) expect(seen(bytes)).toEqual(expected);
      }),
      { numRuns: 2000 },
    );
  });

  it('reads a request that is embedded in a larger buffer, and never reads past its end', () => {
    const request = KV.Put.request.encode({ key: Uint8Array.of(1, 2), value: Uint8Array.of(3), prev_kv: true });
    const around = Uint8Array.from([0xff, 0x0a, ...request, 0x0a, 0x01, 0x07]);
    reader.read(around, 2, 2 + request.length);
    expect(around.slice(reader.keyStart, reader.keyEnd)).toEqual(Uint8Array.of(1, 2));
    expect(around.slice(reader.valueStart, reader.valueEnd)).toEqual(Uint8Array.of(3));
    expect(reader.prevKv).toBe(true);
    for (let end = 3; end < 2 + request.length; end++) {
      if (end !== 6 && end !== 9) expect(() => reader.read(around, 2, end)).toThrow(DecodeError);
    }
  });
});

describe('the fast decoder for Range requests', () => {
  const reader = new GetRequestReader();
  const key = utf8('a key');

  it.each<{ says: string; request: DeepPartial<RangeRequest>; isPlain: boolean; serializable?: boolean }>([
    { says: 'one key', request: { key }, isPlain: true },
    { says: 'the serializable flag', request: { key, serializable: true }, isPlain: true, serializable: true },
    { says: 'a limit', request: { key, limit: -1 }, isPlain: true },
    { says: 'a range end', request: { key, range_end: utf8('b') }, isPlain: false },
    { says: 'a revision', request: { key, revision: 5 }, isPlain: false },
    { says: 'a sort order', request: { key, sort_order: 1 }, isPlain: false },
    { says: 'a sort target', request: { key, sort_target: 2 }, isPlain: false },
    { says: 'keys_only', request: { key, keys_only: true }, isPlain: false },
    {
      says: 'count_only',
      request: { key, count_only: true, serializable: true },
      isPlain: false,
      serializable: true,
    },
    { says: 'a min_mod_revision filter', request: { key, min_mod_revision: 1 }, isPlain: false },
    { says: 'a max_create_revision filter', request: { key, max_create_revision: 1 }, isPlain: false },
  ])(
    'decodes a Range request with $says, and reports whether it is a plain single-key read ($isPlain)',
    ({ request, isPlain, serializable }) => {
      const bytes = KV.Range.request.encode(request);
      reader.read(bytes);
      expect([reader.isPlain, reader.serializable]).toEqual([isPlain, serializable ?? false]);
      expect(bytes.subarray(reader.keyStart, reader.keyEnd)).toEqual(key);
    },
  );

  it('keeps no state from the previous request, and uses the last value of a repeated field', () => {
    reader.read(KV.Range.request.encode({ key, count_only: true, serializable: true }));
    reader.read(Uint8Array.of(0x0a, 1, 1, 0x0a, 2, 2, 3));
    expect([reader.keyStart, reader.keyEnd, reader.isPlain, reader.serializable]).toEqual([5, 7, true, false]);
    reader.read(new Uint8Array(0));
    expect([reader.keyStart, reader.keyEnd]).toEqual([0, 0]);
  });

  it('rejects a truncated request', () => {
    const bytes = KV.Range.request.encode({ key });
    for (let end = 1; end < bytes.length; end++) {
      expect(() => reader.read(bytes.subarray(0, end))).toThrow(DecodeError);
    }
  });
});
