import { describe, expect, it } from 'vitest';
import { decodeText, readPasted } from '../../src/base/text-file.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

describe('decodeText', () => {
  it.each<[string, Buffer, string]>([
    ['UTF-8', Buffer.from('name: ü'), 'name: ü'],
    ['UTF-8 with a byte-order mark', Buffer.from('\ufeffname: a'), 'name: a'],
    ['UTF-16 with a byte-order mark', utf16('\ufeffname: ü'), 'name: ü'],
    ['big-endian UTF-16', utf16('\ufeffname: ü').swap16(), 'name: ü'],
    ['Windows line endings', Buffer.from('a\r\nb\r\n'), 'a\nb\n'],
    ['classic Mac OS line endings', Buffer.from('a\rb'), 'a\nb'],
    ['a legacy code page in a comment', bytes('# f\xfcr\nname: a'), '# f\ufffdr\nname: a'],
    ['a legacy code page after a value', bytes('name: a # f\xfcr'), 'name: a # f\ufffdr'],
    ['an empty file', Buffer.alloc(0), ''],
    ['text with a single NUL byte', Buffer.from('a\0b'), 'a\0b'],
  ])('reads %s', (_, content, text) => expect(decodeText(content)).toBe(text));
});

describe('readPasted', () => {
  it.each([
    ['a:\n\u00a0\u00a0b: 1', 'a:\n  b: 1', [{ line: 2, what: 'a no-break space' }]],
    ['a: “b”', 'a: "b"', [{ line: 1, what: 'curly quotes' }]],
    ['a: ‘b’ # c', "a: 'b' # c", [{ line: 1, what: 'curly quotes' }]],
    ['etcd —name a', 'etcd --name a', [{ line: 1, what: 'a long dash instead of two hyphens' }]],
    ['a\u200b: 1', 'a: 1', [{ line: 1, what: 'an invisible character' }]],
    ['```yaml\na: 1\n```\n', '\na: 1\n\n', []],
    ['a: don’t', 'a: don’t', []],
    ['a: the “b” disk', 'a: the “b” disk', []],
    ['a: 1–2 and 3 — 4', 'a: 1–2 and 3 — 4', []],
    ['# “b”', '# “b”', []],
    ['```\na\n```\nb\n```\nc\n```', '```\na\n```\nb\n```\nc\n```', []],
  ])('reads %j as %j', (typed, text, signs) => expect(readPasted(typed)).toEqual({ text, signs }));
});
