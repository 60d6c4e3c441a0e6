/**
 * Text as people save it: with or without a byte-order mark, in UTF-16 as Windows' editors and PowerShell's `>` do, with the
 * line ends of any system, or pasted from a web page. Lines keep their numbers.
 */
import { Failure } from './failure.ts';
import { redact } from './secrets.ts';

/** Where letters in an old code page do no harm: they become U+FFFD there. */
export type OldLetters = 'nowhere' | 'in comments' | 'anywhere';

/** Ends lines with `\n`. Throws a Failure TEXT for a line in an old code page, which could be read in several ways. */
export function decodeText(bytes: Uint8Array, name: string, allowed: OldLetters = 'in comments'): string {
  const encoding = encodingOf(bytes);
  if (encoding !== 'utf-8') return withPlainEnds(new TextDecoder(encoding).decode(bytes));
  try {
    return withPlainEnds(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return withoutOldPage(bytes, name, allowed);
  }
}

function withPlainEnds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Without a mark, UTF-16 shows by the zeros in every second byte. */
export function encodingOf(bytes: Uint8Array): Encoding {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const start = bytes.subarray(0, 1000);
  const zerosAt = (parity: number): number => start.filter((byte, i) => byte === 0 && i % 2 === parity).length;
  const [even, odd] = [zerosAt(0), zerosAt(1)];
  const many = start.length / 4;
  if (bytes.length % 2 !== 0 || Math.max(even, odd) <= many) return 'utf-8';
  return odd > even ? 'utf-16le' : 'utf-16be';
}

function withoutOldPage(bytes: Uint8Array, name: string, allowed: OldLetters): string {
  const lines = withPlainEnds(new TextDecoder().decode(bytes)).split('\n');
  const isHarmless = (before: string): boolean =>
    allowed === 'anywhere' || (allowed === 'in comments' && /^\s*([#;]|\/\/)|\s#/.test(before));
  const at = lines.findIndex((line) => line.includes('\ufffd') && !isHarmless(line.split('\ufffd')[0]!));
  if (at === -1) return lines.join('\n');
  // A file without comments may be a password.
  const shown = allowed === 'nowhere' ? '' : `: ${redact(lines[at]!).trim().slice(0, 60).replaceAll('\ufffd', '?')}`;
  throw new Failure('TEXT', `${name}, line ${at + 1}, is not valid UTF-8${shown}`, {
    remedy: 'save the file as UTF-8',
  });
}

export interface PastedSign {
  /** From 1 on. */
  readonly line: number;
  /** `a no-break space`. */
  readonly what: string;
}

export interface Pasted {
  /** What it looks like. */
  readonly text: string;
  readonly signs: readonly PastedSign[];
}

const spaces = /[\u00a0\u2007\u202f]/g;
const invisible = /[\u200b\u2060\ufeff\u00ad]/g;
/** Around a whole value. Within one they may be meant. */
const quoted = /(^|[=:[,({\s-])[“”„]([^“”„"\n]*)[“”„](?=\s*(?:$|[,\]})#\\]))/gm;
const quotedOnce = /(^|[=:[,({\s-])[‘’‚]([^‘’‚'\n]*)[‘’‚](?=\s*(?:$|[,\]})#\\]))/gm;
/** `—name`: an editor makes one sign of two dashes. */
const dashes = /(^|\s)[–—](?=[a-z])/gm;

/** Takes signs of web pages and word processors as what they look like, and tells where they are. */
export function readPasted(text: string): Pasted {
  const kinds: readonly (readonly [pattern: RegExp, replacement: string, what: string])[] = [
    [spaces, ' ', 'a no-break space'],
    [invisible, '', 'an invisible character'],
    [quoted, '$1"$2"', 'curly quotes'],
    [quotedOnce, "$1'$2'", 'curly quotes'],
    [dashes, '$1--', 'a long dash instead of two hyphens'],
  ];
  const signs: PastedSign[] = [];
  const lines = withoutFence(text).split('\n');
  const plain = lines.map((typed, i) => {
    if (!/[^\x00-\x7f]/.test(typed) || /^\s*[#;]/.test(typed)) return typed;
    return kinds.reduce((line, [pattern, replacement, what]) => {
      const replaced = line.replace(pattern, replacement);
      if (replaced !== line) signs.push({ line: i + 1, what });
      return replaced;
    }, typed);
  });
  return { text: plain.join('\n'), signs };
}

/** The lines of ``` around the whole text become empty. */
function withoutFence(text: string): string {
  const [, before, inner, after] = /^(\s*)```[^\n`]*(\n(?:(?![ \t]*```)[^\n]*\n)*)[ \t]*```(\s*)$/.exec(text) ?? [];
  return inner === undefined ? text : `${before!}${inner}${after!}`;
}
