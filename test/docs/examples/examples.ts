/** Reads examples.yaml, and formats an example for a page. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';

const exampleShape = z.strictObject({
  command: z.string(),
  source: z.enum(['result', 'suite', 'bundle', 'plan', 'inputs']),
  paragraphs: z.int().positive().optional(),
});

export type Example = z.infer<typeof exampleShape> & { readonly name: string };

const table: unknown = parse(readFileSync(new URL('examples.yaml', import.meta.url), 'utf8'));

export const examples: readonly Example[] = Object.entries(z.record(z.string(), exampleShape).parse(table)).map(
  ([name, example]) => ({ name, ...example }),
);

export function consoleBlock({ command, paragraphs = Infinity }: Example, output: string): string {
  const all = output.trimEnd().split('\n\n');
  const shown = all.length > paragraphs ? [...all.slice(0, paragraphs), '[...]'] : all;
  return ['```console', `$ ${command}`, shown.join('\n\n'), '```'].join('\n');
}
