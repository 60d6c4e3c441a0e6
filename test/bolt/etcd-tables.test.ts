import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareBytes, copyBytes, utf8 } from '../../src/base/bytes.ts';
import { readBigEndian64, RevisionKey } from '../../src/bolt/etcd-tables.ts';

const revision = fc.tuple(fc.maxSafeNat(), fc.nat(2 ** 32 - 1), fc.boolean());

describe('the bbolt key that encodes a revision', () => {
  it('survives a round trip, and sorts in revision order', () => {
    const key = new RevisionKey();
    fc.assert(
      fc.property(revision, revision, (a, b) => {
        const [first, second] = [copyBytes(key.write(...a)), copyBytes(key.write(...b))];
        expect(key.read(first)).toBe(true);
        expect([key.main, key.sub, key.isTombstone]).toEqual(a);
        if (a[0] !== b[0] || a[1] !== b[1]) {
          expect(Math.sign(compareBytes(first, second))).toBe(Math.sign(a[0] - b[0] || a[1] - b[1]));
        }
      }),
    );
  });

  it('has etcd\'s layout: 8 bytes, an underscore, 8 bytes, and "t" for a tombstone', () => {
    const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
    expect(hex(new RevisionKey().write(0x0102_0304_0506, 7, false))).toBe('00000102030405065f0000000000000007');
    expect(hex(new RevisionKey().write(2, 0, true))).toBe('00000000000000025f000000000000000074');
  });

  it.each(['', '0123456789abcdefg', '01234567_01234567x', '01234567_01234567tt'])(
    'is rejected if its length or a marker byte is wrong, as in %j',
    (text) => {
      expect(new RevisionKey().read(utf8(text))).toBe(false);
    },
  );

  it('throws when it is read if the revision is beyond 2^53', () => {
    expect(() => readBigEndian64(new Uint8Array(8).fill(255), 0)).toThrow('below 2^53');
  });
});
