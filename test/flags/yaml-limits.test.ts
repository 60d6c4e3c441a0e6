/**
 * YAML that would take too long to parse is rejected before it reaches the parser. The parser's own errors have
 * different messages.
 */
import { expect, it } from 'vitest';
import { launchesIn } from '../../src/config/formats/index.ts';
import { amongFiles } from '../../src/config/text/written-files.ts';
import { parseConfigYaml } from '../../src/flags/config-yaml.ts';
import { excessIn } from '../../src/flags/yaml-limits.ts';

it.each([
  ['more than 1,000 aliases', 1_003, `name: &a etcd\nlist:\n${'- *a\n'.repeat(1_001)}`],
  ['more than 1,000 aliases', 1, `{ name: &a etcd, list: [${'*a, '.repeat(1_001)}] }`],
  ['more than 5,000 documents', 10_001, 'name: etcd\n---\n'.repeat(5_001).slice(11)],
  ['more than 60,000 values', 60_001, 'name: etcd\n'.repeat(60_001)],
  ['more than 60,000 values', 1, `list: [${'1,'.repeat(60_001)}]`],
])('a YAML file with %s is rejected before it is parsed, with an error at line %i', async (what, line, text) => {
  expect(excessIn(text)).toEqual({ line, what });
  expect(parseConfigYaml(text)).toMatchObject({ fault: { line, isLimit: true } });
  await expect(launchesIn(text, 'etcd.yaml', amongFiles([]))).rejects.toThrow(
    `etcd.yaml, line ${line}: ${what} are not supported`,
  );
});

it('the YAML size limits accept kubectl output with hundreds of objects', () => {
  const object = `---\nkind: Pod\nmetadata:\n  name: a\nspec:\n${'  - {name: a, value: "*"}\n'.repeat(30)}`;
  expect(excessIn(object.repeat(800))).toBeNull();
  expect(excessIn(JSON.stringify(Array(8_000).fill({ kind: 'Pod', name: 'a' }), null, 1))).toBeNull();
});
