/** How `bench fix` talks: words that fit the terminal, lines to type, and the question before a change. */
import { createInterface } from 'node:readline/promises';
import { printable, wrapText } from '../report/text.ts';
import type { TypedFlags } from './flags.ts';
import { columnsOf } from './output.ts';

const textWidthMax = 120;

export function print(prefix: string, text: string): void {
  const width = Math.min(columnsOf(process.stdout, 100), textWidthMax);
  process.stdout.write(printable(`${wrapText(prefix, text, width).join('\n')}\n`));
}

/** Lines to type are not wrapped, so that they can be pasted. */
export function showLines(prefix: string, words: string, lines: readonly string[]): void {
  print(prefix, words);
  for (const line of lines) process.stdout.write(printable(`   ${line}\n`));
}

export async function isAgreed(flags: TypedFlags): Promise<boolean> {
  if (flags.has('yes')) return true;
  if (process.stdin.isTTY && process.stdout.isTTY) {
    const lines = createInterface({ input: process.stdin, output: process.stdout });
    const answer = await lines.question('\nDo it now? [y/N] ').finally(() => lines.close());
    if (/^y(es)?$/i.test(answer.trim())) return true;
  }
  print('', 'Nothing was changed. Add --yes to do it.');
  return false;
}
