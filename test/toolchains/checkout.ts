import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { start } from '../tools/bench.ts';
import { cleanClone } from '../tools/clean-clone.ts';

/** A fresh clone, and a shell that has these versions of Node.js and npm. Both are installed from the npm registry. */
export function useCheckout({ node, npm }: { node: string; npm: string }) {
  const folder = mkdtempSync(join(tmpdir(), 'qb-toolchain-'));
  const inherited = Object.entries(process.env).filter(
    // The npm and the vitest that run this test must not configure the ones under test.
    ([name]) => !/^(npm_(?!config_(registry|cafile))|VITEST|NODE_ENV$|CASES$|QUORUMBENCH_TEST_)/.test(name),
  );
  const path = process.env['PATH']!.split(':').filter((entry) => !entry.includes('node_modules'));
  const env = { ...Object.fromEntries(inherited), PATH: [join(folder, 'node_modules/.bin'), ...path].join(':') };
  const checkout = {
    directory: join(folder, 'clone'),
    commit: '',
    async shell(line: string, code = 0) {
      const ended = await start([line], { program: ['sh', '-c'], cwd: checkout.directory, env }).ended;
      expect(ended.code, `${line}\n${ended.stdout.slice(-3_000)}${ended.stderr}`).toBe(code);
      return ended;
    },
  };

  beforeAll(async () => {
    const packages = [`node-linux-${process.arch}@${node}`, `npm@${npm}`];
    execFileSync('npm', ['install', '--prefix', folder, '--loglevel=error', ...packages]);
    checkout.commit = cleanClone(checkout.directory);
    const { stdout } = await checkout.shell('node --version && npm --version');
    expect(stdout).toMatch(new RegExp(`^v${node}\\b.*\n${npm}\\.`));
  }, 300_000);
  afterAll(() => rmSync(folder, { recursive: true }));
  return checkout;
}
