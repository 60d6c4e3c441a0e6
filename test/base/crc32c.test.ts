import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { crc32c, crc32cAppend, crc32cByTable, crc32cOfRange, nativeCrc32c } from '../../src/base/crc32c.ts';

/** RFC 3720, appendix B.4. */
const vectors = [
  { what: '32 zeros', bytes: new Uint8Array(32), crc: 0x8a9136aa },
  { what: '32 times 0xff', bytes: new Uint8Array(32).fill(0xff), crc: 0x62a8ab43 },
  { what: 'the bytes 0 to 31', bytes: Uint8Array.from({ length: 32 }, (_, i) => i), crc: 0x46dd794e },
  { what: 'the bytes 31 down to 0', bytes: Uint8Array.from({ length: 32 }, (_, i) => 31 - i), crc: 0x113fdb5c },
  { what: 'the standard check string "123456789"', bytes: utf8('123456789'), crc: 0xe3069283 },
  { what: 'empty input', bytes: new Uint8Array(0), crc: 0 },
];

describe('CRC-32C', () => {
  it.each(vectors)('has the known value for $what', ({ bytes, crc }) => {
    expect(crc32c(bytes)).toBe(crc);
    expect(crc32cByTable(bytes, 0, bytes.length, 0)).toBe(crc);
    expect(nativeCrc32c()?.(bytes, 0)).toBe(crc);
  });

  it('is the same from the lookup table, from native code, and when it is resumed at any offset', () => {
    const native = nativeCrc32c()!;
    const running = fc.integer({ min: 0, max: 2 ** 32 - 1 });
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), running, fc.nat(300), (bytes, before, at) => {
        const cut = Math.min(at, bytes.length);
        const expected = crc32cByTable(bytes, 0, bytes.length, before);
        expect(native(bytes, before)).toBe(expected);
        expect(crc32c(bytes, before)).toBe(expected);
        expect(crc32cOfRange(bytes, cut, bytes.length, crc32cOfRange(bytes, 0, cut, before))).toBe(expected);
      }),
    );
  });

  it('can be combined from the CRCs of two parts and the length of the second', () => {
    const length = fc.oneof(fc.nat(300), fc.nat(2 ** 21));
    fc.assert(
      fc.property(fc.uint8Array(), fc.uint8Array({ minLength: 1 }), length, (head, pattern, restBytes) => {
        const rest = Buffer.alloc(restBytes, pattern);
        expect(crc32cAppend(crc32c(head), crc32c(rest), restBytes)).toBe(crc32c(Buffer.concat([head, rest])));
      }),
    );
  });

  it('falls back to JavaScript when there is no native binary', () => {
    const missing = () => {
      throw new Error('Cannot find native binding');
    };
    expect(nativeCrc32c(missing)).toBeNull();
  });
});
