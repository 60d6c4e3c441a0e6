/** Every Markdown page of the repository, parsed by the parser that also formats them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ParserOptions } from 'prettier';
import { parsers } from 'prettier/plugins/markdown';
import { root } from '../tools/bench.ts';

/** The fields of an mdast node that the tests use. */
export interface MarkdownNode {
  readonly type: string;
  readonly value?: string;
  readonly url?: string;
  readonly lang?: string | null;
  readonly children?: readonly MarkdownNode[];
}

export interface Page {
  /** Relative to the repository. */
  readonly path: string;
  /** All nodes, in document order. */
  readonly nodes: readonly MarkdownNode[];
}

const paths = [
  ...readdirSync(root),
  ...readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`),
  'grafana/README.md',
].filter((path) => path.endsWith('.md'));

export const pages: readonly Page[] = await Promise.all(
  paths.map(async (path) => {
    const text = readFileSync(join(root, path), 'utf8');
    const tree = (await parsers.markdown.parse(text, {} as ParserOptions)) as MarkdownNode;
    return { path, nodes: flatten(tree) };
  }),
);

function flatten(node: MarkdownNode): MarkdownNode[] {
  return [node, ...(node.children ?? []).flatMap(flatten)];
}

export function plainText(node: MarkdownNode): string {
  return node.value ?? (node.children ?? []).map(plainText).join('');
}
