/** Header blocks that a decoder must reject or accept, by section of RFC 7541 (and RFC 9113 4.3.1). */
import { describe, expect, it } from 'vitest';
import type { Metadata } from '../../../src/wire/contract.ts';
import { HpackDecoder } from '../../../src/wire/hpack/decoder.ts';
import { HpackError } from '../../../src/wire/hpack/integer.ts';
import { fromHex } from './hex.ts';

const options = { tableBytesMax: 4_096, listBytesMax: 65_536, fieldCountMax: 100 };
const decode = (hex: string, decoder = new HpackDecoder(options)) => {
  const block = fromHex(hex);
  return decoder.decode(block, 0, block.length);
};

describe('the HPACK decoder rejects', () => {
  it.each([
    { section: '2.3.3', says: 'index beyond both tables', hex: 'be', reason: 'index beyond the tables' },
    { section: '2.3.3', says: 'index far beyond both tables', hex: 'ffffff03', reason: 'index beyond the tables' },
    { section: '2.3.3', says: 'name index beyond both tables', hex: '7e0161', reason: 'index beyond the tables' },
    {
      section: '2.3.3',
      says: 'out-of-range name index in a literal without indexing',
      hex: '0f2f0161',
      reason: 'index beyond the tables',
    },
    {
      section: '2.3.3',
      says: 'out-of-range name index in a never-indexed literal',
      hex: '1f2f0161',
      reason: 'index beyond the tables',
    },
    { section: '4.2', says: 'size update after a field', hex: '8220', reason: 'table size update after a field' },
    { section: '5.1', says: 'integer truncated after its prefix', hex: 'ff', reason: 'integer is cut off' },
    { section: '5.1', says: 'integer truncated in its continuation octets', hex: 'ff80', reason: 'integer is cut off' },
    {
      section: '5.1',
      says: 'integer with five continuation octets',
      hex: 'ff8080808001',
      reason: 'integer is too large',
    },
    { section: '5.1', says: 'integer padded with zeros', hex: 'ff808080808000', reason: 'integer is too large' },
    { section: '5.1', says: 'integer of 2^28 and more', hex: 'ffffffff7f', reason: 'integer is too large' },
    { section: '5.1', says: 'integer that never ends', hex: 'ff' + 'ff'.repeat(64), reason: 'integer is too large' },
    { section: '5.2', says: 'string longer than the block', hex: '000561', reason: 'string is cut off' },
    { section: '5.2', says: 'value longer than the block', hex: '0001610561', reason: 'string is cut off' },
    { section: '5.2', says: 'value missing', hex: '000161', reason: 'string is cut off' },
    { section: '5.2', says: 'name missing', hex: '40', reason: 'string is cut off' },
    { section: '5.2', says: 'truncated string length', hex: '007f', reason: 'integer is cut off' },
    { section: '5.2', says: 'huge string length', hex: '007fffffff7e', reason: 'string is cut off' },
    {
      section: '5.2',
      says: 'Huffman string that contains EOS',
      hex: '0084ffffffff00',
      reason: 'Huffman string contains EOS',
    },
    {
      section: '5.2',
      says: 'Huffman EOS that ends in the first half of an octet',
      hex: '008553ffffffff00',
      reason: 'Huffman string contains EOS',
    },
    {
      section: '5.2',
      says: 'Huffman EOS after another symbol',
      hex: '00851fffffffff00',
      reason: 'Huffman string contains EOS',
    },
    { section: '5.2', says: 'padding of eight ones', hex: '0081ff00', reason: 'Huffman padding is wrong' },
    {
      section: '5.2',
      says: 'padding of an octet after a symbol',
      hex: '00821fff00',
      reason: 'Huffman padding is wrong',
    },
    { section: '5.2', says: 'Huffman padding with a zero bit', hex: '00811e00', reason: 'Huffman padding is wrong' },
    { section: '5.2', says: 'Huffman padding of zero bits', hex: '00811800', reason: 'Huffman padding is wrong' },
    { section: '6.1', says: 'index 0', hex: '80', reason: 'index 0' },
    {
      section: '6.3',
      says: 'table size update above the limit',
      hex: '3fe21f',
      reason: 'table size update is above the limit',
    },
  ])('a header block with $says (RFC 7541, section $section)', ({ hex, reason }) => {
    expect(() => decode(hex)).toThrow(new HpackError(reason));
  });

  it('a block without the size update that is required after the table limit was lowered (RFC 9113, section 4.3.1)', () => {
    const decoder = new HpackDecoder(options);
    decoder.setTableBytesMax(100);
    expect(() => decode('82', decoder)).toThrow(new HpackError('table size update is missing'));
  });

  it('a cached block without the required size update (RFC 9113, section 4.3.1)', () => {
    const decoder = new HpackDecoder(options);
    decode('82', decoder);
    decode('82', decoder);
    decoder.setTableBytesMax(100);
    expect(() => decode('82', decoder)).toThrow(new HpackError('table size update is missing'));
  });

  it('a size update that skips the smaller of two limit changes (RFC 7541, section 4.2)', () => {
    const decoder = new HpackDecoder(options);
    decoder.setTableBytesMax(0);
    decoder.setTableBytesMax(4_096);
    expect(() => decode('3fe11f82', decoder)).toThrow(new HpackError('table size update is missing'));
  });
});

describe('the HPACK decoder accepts', () => {
  it.each<{ section: string; says: string; hex: string; headers: Metadata }>([
    { section: '3.1', says: 'no bytes', hex: '', headers: [] },
    { section: '4.2', says: 'two size updates at the beginning', hex: '203fe11f82', headers: [[':method', 'GET']] },
    { section: '4.4', says: 'an entry larger than the table', hex: '204001610162', headers: [['a', 'b']] },
    {
      section: '5.1',
      says: 'zeros before the end of an integer',
      hex: '3f9f808000' + '82',
      headers: [[':method', 'GET']],
    },
    { section: '5.2', says: 'padding of seven ones', hex: '008418c631ff00', headers: [['aaaaa', '']] },
    { section: '5.2', says: 'an empty Huffman-coded name and value', hex: '008080', headers: [['', '']] },
    {
      section: '6.2.1',
      says: 'a name from the entry that this insert evicts',
      hex: '3f0340016101627e0163',
      headers: [
        ['a', 'b'],
        ['a', 'c'],
      ],
    },
  ])('a header block with $says (RFC 7541, section $section)', ({ hex, headers }) => {
    expect(decode(hex).headers).toEqual(headers);
  });

  it('a smaller table size, which evicts the oldest entries and invalidates their indexes (RFC 7541, section 4.3)', () => {
    const decoder = new HpackDecoder(options);
    decode('4001610162' + '4001630164', decoder); // a: b, then c: d, of 34 octets each
    expect(decode('3f03' + 'be', decoder).headers).toEqual([['c', 'd']]);
    expect(() => decode('bf', decoder)).toThrow(new HpackError('index beyond the tables'));
  });

  it('a block without a size update when the table is already small enough (RFC 9113, section 4.3.1)', () => {
    const decoder = new HpackDecoder(options);
    decode('3f03', decoder);
    decoder.setTableBytesMax(100);
    expect(decode('82', decoder).headers).toEqual([[':method', 'GET']]);
  });

  it('a size update to the smaller of two limits, followed by one to the final limit (RFC 7541, section 4.2)', () => {
    const decoder = new HpackDecoder(options);
    decoder.setTableBytesMax(0);
    decoder.setTableBytesMax(4_096);
    expect(decode('203fe11f82', decoder).headers).toEqual([[':method', 'GET']]);
  });
});
