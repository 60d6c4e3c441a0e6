/** Lays out a result on one screen: the verdict, its evidence, one next step, and the numbers. */
import type { Table } from '../checks/answer.ts';
import type { Finding } from '../checks/check.ts';
import { tableLines } from './answer-text.ts';
import { sentence } from './answer-words.ts';
import { printable, singleLine, wrapText } from './text.ts';

export interface Summary {
  readonly word: string;
  readonly headline: string;
  readonly evidence: readonly string[];
  readonly sizing?: readonly string[];
  /** What the result does not show. */
  readonly notes: readonly string[];
  readonly remedy: string | null;
  readonly command: string | null;
  /** Problems that the cause does not explain, and important checks that were skipped. */
  readonly problems: readonly Pick<Finding, 'status' | 'evidence'>[];
  readonly tables: readonly Table[];
  /** See `Answer.names`. */
  readonly names: readonly string[];
}

const indent = ' '.repeat('  Evidence  '.length);

/** Drops the last evidence until the text fits, but never the first, nor a note or a problem. Ends with a newline. */
export function renderSummary(summary: Summary, screen: { readonly width: number; readonly height: number }): string {
  const lines = linesOf(summary, screen.width);
  if (lines.length <= screen.height || summary.evidence.length <= 1) return printable(`${lines.join('\n')}\n`);
  return renderSummary({ ...summary, evidence: summary.evidence.slice(0, -1) }, screen);
}

function linesOf(summary: Summary, width: number): readonly string[] {
  const { word, headline, evidence, sizing = [], notes, remedy, command, problems, tables, names } = summary;
  const wrap = (words: string): readonly string[] => wrapText('', sentence(words, names), width - indent.length);
  const explanation = [
    ...labelled('Evidence', evidence.flatMap(wrap)),
    ...labelled('Sizing', sizing.flatMap(wrap)),
    ...labelled('Note', notes.flatMap(wrap)),
    // A command is not wrapped, so that it can be copied.
    ...labelled('Next', [...(remedy === null ? [] : wrap(remedy)), ...(command === null ? [] : [singleLine(command)])]),
  ];
  const others = problems.flatMap((problem) => labelled(problem.status, wrap(problem.evidence)));
  return [
    ...wrapText(`${word}  `, headline, width),
    ...[explanation, others].flatMap((section) => (section.length === 0 ? [] : ['', ...section])),
    ...tables.flatMap((table) => tableLines(table, false)),
  ];
}

function labelled(label: string, lines: readonly string[]): readonly string[] {
  return lines.map((line, i) => (i === 0 ? `  ${label}`.padEnd(indent.length) : indent) + line);
}
