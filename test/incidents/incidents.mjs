// `npm run incidents`: bundles main.ts, as Node 20 runs no TypeScript, and starts it.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';

const root = fileURLToPath(new URL('../..', import.meta.url));
// As deep below the root as this folder, so that paths from `import.meta.dirname` hold.
const file = join(root, 'node_modules/.cache', `incidents-${process.pid}.mjs`);
const input = join(root, process.argv[2] === 'period' ? 'test/causes/period/main.ts' : 'test/incidents/main.ts');
const bundle = await rolldown({ input, platform: 'node', external: [/^@grpc\//, /^@node-rs\//] });
await bundle.write({ file, format: 'esm', codeSplitting: false });
await bundle.close();
process.on('exit', () => rmSync(file));
await import(pathToFileURL(file));
