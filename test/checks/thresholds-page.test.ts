/** docs/thresholds.md has every threshold of the schema, and what it says of each is true. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import { parseWorkload } from '../../src/bench/workload/workload-file.ts';
import { workloadJsonSchema } from '../../src/bench/workload/workload-schema.ts';
import { judgeThresholds } from '../../src/checks/run/thresholds.ts';
import { histogram, run } from './run-cases.ts';

const page = readFileSync(new URL('../../docs/thresholds.md', import.meta.url), 'utf8');
const rows = [...page.matchAll(/^\| `(m\w+)` +\|(.*)\|.*\| ([\d,]+) \w+ +\| `([\w-]+)` +\|$/gm)].map(
  ([, name, examples, needs, id]) => ({
    name: name!,
    examples: examples!.match(/(?<=`)[\w.%]+(?=`)/g)!,
    needs: Number(needs!.replace(',', '')),
    id: id!,
  }),
);
const example = /```yaml\n([^]*?)```/.exec(page)![1]!;

it('has a row for each threshold', () => {
  const schema = JSON.parse(workloadJsonSchema()) as { properties: { thresholds: { properties: object } } };
  expect(rows.map(({ name }) => name).sort()).toEqual(Object.keys(schema.properties.thresholds.properties).sort());
});

it('begins with a workload', () =>
  expect(parseWorkload(example, 'my-load.yaml').thresholds).toHaveProperty('maxP99Ms'));

it.each(rows)('$name takes $examples, needs $needs, and is called $id', ({ name, examples, needs, id }) => {
  const empty = histogram(0, 0);
  const [nothing] = summarizeRun(run({ phase: { completed: 0, latency: empty, fromRelease: empty } }));
  for (const value of examples) {
    const text = example.replace(/^thresholds:[^]*/m, `watchers: {count: 1}\nthresholds: {${name}: ${value}}`);
    const { thresholds } = parseWorkload(text, 'my-load.yaml');
    expect(judgeThresholds(thresholds, nothing!)).toMatchObject([{ finding: { id }, samplesMissing: needs }]);
  }
});
