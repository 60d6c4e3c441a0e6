/**
 * Finds where a YAML value ends, in text that a YAML parser would reject: an error message may quote a few lines of a
 * file, with its own words around them. In case of doubt, the value extends too far, because it is about to be redacted.
 */
import { matchAt } from './match-at.ts';

/**
 * Announces that the value is on the following lines: the marker of a block scalar, such as `|` or `>-`, or a comment. An
 * anchor or a tag may come first. systemd turns an escaped newline into `n`.
 */
export const blockMarker = /(?:[&!]\S{0,80} ){0,2}(?:[|>][+\-\d]{0,2}(?![^\s\\nr])|#)/y;

/** A scalar without quotes can contain neither `: ` nor ` #`. */
export const plainScalarEnd = /: | #|\r?\n|$/g;

const restOfLine = /.*/y;
/** The dash of a list item counts as indentation if the item is a mapping, whose next key aligns with the first. */
const indentation = /[ \t]*(?:- +(?=["']?[\w.-]+["']?:\s))?/y;
const nextFilledLine = /\s*\n(?<indent>[ \t]*)\S.*/y;

/** The end of the block whose marker is at `at`. If the newlines are escaped, the block is the rest of the line. */
export function endOfBlock(text: string, at: number): number {
  const lineEnd = at + matchAt(restOfLine, text, at)![0].length;
  // A quotation may indent the marker's line further than the file did, so the block's own first line counts too.
  const first = matchAt(nextFilledLine, text, lineEnd)?.groups!['indent']!.length ?? 0;
  return endOfLines(text, lineEnd, Math.min(indentOfLineAt(text, at) + 1, Math.max(first, 1)));
}

/** If a value ends its line at `end`, it continues on the lines that are indented further than its key. */
export function endOfContinuation(text: string, end: number, keyAt: number): number {
  // Searching for the start of the line after every value of a long line would take quadratic time.
  if (matchAt(nextFilledLine, text, end) === null) return end;
  return endOfLines(text, end, indentOfLineAt(text, keyAt) + 1);
}

function endOfLines(text: string, from: number, indentMin: number): number {
  let end = from;
  for (let line = matchAt(nextFilledLine, text, end); line !== null; line = nextFilledLine.exec(text)) {
    if (line.groups!['indent']!.length < indentMin) break;
    end = nextFilledLine.lastIndex;
  }
  return end;
}

function indentOfLineAt(text: string, at: number): number {
  return matchAt(indentation, text, text.lastIndexOf('\n', at) + 1)![0].length;
}
