/** Every sample output in the manual is real output. test/docs/examples/examples.yaml lists the examples. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../tools/bench.ts';
import { consoleBlock, examples } from './examples/examples.ts';
import { render } from './examples/render.ts';
import { expectGeneratedSection } from './generated-section.ts';

const guides = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.md'),
);
const pages = ['README.md', 'grafana/README.md', ...guides.map((file) => `docs/${file}`)];

/** A marker counts only at the start of a line, so that a page can quote one in a sentence. */
const uses = pages.flatMap((page) =>
  [...readFileSync(join(root, page), 'utf8').matchAll(/^ *<!-- generated: example (.*?) -->/gm)].map(([, name]) => ({
    page,
    name: name!,
  })),
);

it('every example that a docs page includes is defined', () => {
  expect(uses.filter(({ name }) => !examples.some((example) => example.name === name))).toEqual([]);
});

it('no page has the same example twice, because only the first would be compared', () => {
  const places = uses.map(({ page, name }) => `${page}: ${name}`);
  expect(places).toEqual([...new Set(places)]);
});

it('every defined example appears on a docs page', () => {
  expect(examples.map(({ name }) => name).filter((name) => !uses.some((use) => use.name === name))).toEqual([]);
});

it.each(examples)('the docs show the output that bench currently prints for the example $name', async (example) => {
  const output = await render(example);
  expect(output).not.toBe('');
  for (const { page } of uses.filter(({ name }) => name === example.name))
    await expectGeneratedSection(page, `example ${example.name}`, consoleBlock(example, output));
});
