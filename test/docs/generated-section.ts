/** Sections of the manual that are generated from the product. Tests compare them; `npm run docs` rewrites them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { expect } from 'vitest';
import { root } from '../tools/bench.ts';

export const isUpdating = process.env['UPDATE_DOCS'] === '1';

const endMarker = '<!-- end generated -->';

/** Expects `page` (relative to the repository) to have `markdown` between `<!-- generated: NAME -->` and the end marker. */
export async function expectGeneratedSection(page: string, name: string, markdown: string): Promise<void> {
  const filepath = join(root, page);
  const options = { ...(await resolveConfig(filepath)), filepath };
  const section = await format(markdown, options);
  const text = readFileSync(filepath, 'utf8');
  const { start, end } = locateSection(text, name, page);
  if (isUpdating) writeFileSync(filepath, `${text.slice(0, start)}\n\n${section}\n${text.slice(end)}`);
  else expect(text.slice(start, end).trim(), `${page}: "${name}" is outdated; run npm run docs`).toBe(section.trim());
}

export function locateSection(text: string, name: string, page: string): { start: number; end: number } {
  const marker = `<!-- generated: ${name} -->`;
  const at = text.indexOf(marker);
  const end = text.indexOf(endMarker, at);
  if (at === -1 || end === -1) throw new Error(`${page} needs ${marker}, followed by ${endMarker}`);
  return { start: at + marker.length, end };
}

/** Cells are Markdown. Prettier aligns the columns. */
export function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [header, header.map(() => '---'), ...rows].map(line).join('\n');
}
