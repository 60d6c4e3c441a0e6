// `npm run troubles`: generates modules and docs from the YAML files in this directory, which describe etcd problems and checks.
// `npm run troubles -- --unknown LOG`: lists the warnings and errors in a server log that match no known problem.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { rolldown } from 'rolldown';

const here = new URL('.', import.meta.url);
const { unknown } = parseArgs({ options: { unknown: { type: 'string' } } }).values;
const source = new URL(unknown === undefined ? 'src/files.ts' : 'src/unknown.ts', here).pathname;
const built = new URL('../build/troubles.js', here); // below the repository, so that it finds node_modules
const bundle = await rolldown({ input: source, platform: 'node', external: /^[^./]/ });
await bundle.write({ file: built.pathname, format: 'esm' });
const { files, unknownIn } = await import(built.href);
if (unknown !== undefined) {
  for (const row of unknownIn(readFileSync(unknown, 'utf8'))) process.stdout.write(`${row}\n`);
  process.exit();
}
const names = readdirSync(here, { recursive: true })
  .filter((name) => name.endsWith('.yaml'))
  .sort();
try {
  const sources = new Map(names.map((name) => [name, readFileSync(new URL(name, here), 'utf8')]));
  const manual = readFileSync(new URL('../docs/checks.md', here), 'utf8');
  for (const [path, text] of files(sources, manual)) writeFileSync(new URL(`../${path}`, here), text);
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
