import { describe, expect, it } from 'vitest';
import { decodeText, readPasted } from '../../src/base/text-file.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

describe('decoding a text file', () => {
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

describe('cleaning up text that was pasted from a web page', () => {
  it.each([
    [
      'replaces no-break spaces with spaces, and reports them',
      'a:\n\u00a0\u00a0b: 1',
      'a:\n  b: 1',
      [{ line: 2, what: 'a no-break space' }],
    ],
    [
      'straightens curly double quotes around a value, and reports them',
      'a: “b”',
      'a: "b"',
      [{ line: 1, what: 'curly quotes' }],
    ],
    [
      'straightens curly single quotes around a value, and reports them',
      'a: ‘b’ # c',
      "a: 'b' # c",
      [{ line: 1, what: 'curly quotes' }],
    ],
    [
      'turns a long dash before a flag into two hyphens, and reports it',
      'etcd —name a',
      'etcd --name a',
      [{ line: 1, what: 'a long dash instead of two hyphens' }],
    ],
    ['removes a zero-width space, and reports it', 'a\u200b: 1', 'a: 1', [{ line: 1, what: 'an invisible character' }]],
    ['removes the Markdown code fence around the text', '```yaml\na: 1\n```\n', '\na: 1\n\n', []],
    ['keeps a curly apostrophe inside a word', 'a: don’t', 'a: don’t', []],
    ['keeps curly quotes in the middle of a value', 'a: the “b” disk', 'a: the “b” disk', []],
    ['keeps long dashes in prose', 'a: 1–2 and 3 — 4', 'a: 1–2 and 3 — 4', []],
    ['keeps curly quotes in a comment', '# “b”', '# “b”', []],
    [
      'keeps the fences if there are several code blocks',
      '```\na\n```\nb\n```\nc\n```',
      '```\na\n```\nb\n```\nc\n```',
      [],
    ],
  ])('%s', (_, typed, text, signs) => expect(readPasted(typed)).toEqual({ text, signs }));
});
