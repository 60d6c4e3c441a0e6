/**
 * Runs typical user scripts that read `--json` with jq. They worked with the first release, and must work with every
 * later one.
 */
import { chmod, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { shellLine } from '../../../src/base/shell-line.ts';
import { main, root, start } from '../../tools/bench.ts';
import { startEtcd, type Etcd } from '../../tools/etcd.ts';

const scripts = join(root, 'test/peers/cli/scripts');
let etcd: Etcd;
let folder: string;
beforeAll(async () => {
  etcd = await startEtcd();
  folder = await mkdtemp(join(tmpdir(), 'qb-scripts-'));
  await writeFile(join(folder, 'bench'), `#!/bin/sh\nexec ${shellLine([process.execPath, main])} "$@"\n`);
  await chmod(join(folder, 'bench'), 0o755);
});
afterAll(async () => {
  await etcd.stop();
  await rm(folder, { recursive: true });
});

// A search tries a rate again when others take the machine.
it.each(await readdir(scripts))(
  'the sample shell script %s, which parses the --json output of bench, succeeds',
  { timeout: 300_000 },
  async (script) => {
    const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}`, ENDPOINT: etcd.url };
    const { code, stdout, stderr } = await start([join(scripts, script)], { program: ['bash'], env, cwd: folder })
      .ended;
    expect(code, stderr).toBe(0);
    expect(stdout).not.toBe('');
  },
);
