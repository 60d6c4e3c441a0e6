/** What npm would ship: packed, installed where nothing else is, and run. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { judged, root, start } from '../tools/bench.ts';

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string; readonly size: number }[];
}

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly files: readonly string[] };
const folder = mkdtempSync(join(tmpdir(), 'qb-package-'));
afterAll(() => rmSync(folder, { recursive: true }));

const npm = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('npm', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
const git = (cwd: string, ...args: readonly string[]): string => execFileSync('git', args, { cwd, encoding: 'utf8' });

let packed: Packed;
beforeAll(() => {
  // Without the scripts: they would build, beside tests that run what is built.
  [packed] = JSON.parse(npm(root, 'pack', '--json', '--ignore-scripts', '--pack-destination', folder)) as [Packed];
});

it('holds all that the manifest names, nothing empty, and no test', () => {
  const paths = packed.files.map((file) => file.path);
  const isThere = (entry: string): boolean => paths.some((path) => path === entry || path.startsWith(`${entry}/`));
  expect(manifest.files.filter((entry) => !isThere(entry))).toEqual([]);
  expect(packed.files.filter((file) => file.size === 0)).toEqual([]);
  expect(paths.filter((path) => /(^|\/)test\/|\.test\./.test(path))).toEqual([]);
});

it('installs for all users, and finds its workloads from any folder', async () => {
  const prefix = join(folder, 'prefix');
  npm(
    folder,
    'install',
    '--global',
    '--prefix',
    prefix,
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    packed.filename,
  );
  const installed = { program: [join(prefix, 'bin/bench')], cwd: folder };
  const ended = await start(['run', 's', '--duration', '1s', '--json'], installed).ended;
  expect(ended.stderr).toBe('');
  const { verdict } = JSON.parse(ended.stdout) as { verdict: string };
  expect(judged.get(verdict)).toBe(ended.code);

  writeFileSync(join(folder, 's'), 'clients: 0'); // a file of that name wins
  const own = await start(['run', 's'], installed).ended;
  expect(own).toMatchObject({ code: 2, stderr: expect.stringContaining('s:1:1: clients must be') as unknown });
});

it('compiles and runs the example of docs/api.md in another project', () => {
  const project = join(folder, 'consumer');
  npm(
    folder,
    'install',
    '--prefix',
    project,
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    join(folder, packed.filename),
  );
  const [, example] = /```ts\n(.*?)```/s.exec(readFileSync(join(root, 'docs/api.md'), 'utf8'))!;
  writeFileSync(join(project, 'example.mts'), example!);
  cpSync(join(root, 'test/golden/released/logs/quota.log'), join(project, 'etcd.log'));
  const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd: project, encoding: 'utf8' });
  node(join(root, 'node_modules/typescript/bin/tsc'), '--strict', '--module', 'nodenext', 'example.mts');
  expect(node('example.mjs')).toMatch(/^quota Run "bench fix space".*\nWARNING .*\n[A-Z]+ [\d.]+\n$/s);
});

/** The working tree without what Git ignores, such as the generated modules. */
function cleanCopy(name: string): string {
  const listed = git(root, 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0');
  for (const path of listed.filter((each) => each !== '' && existsSync(join(root, each))))
    cpSync(join(root, path), join(folder, name, path));
  return join(folder, name);
}

it('installs into a project from a Git URL', { timeout: 300_000 }, () => {
  const repository = cleanCopy('repository');
  git(repository, 'init', '--quiet');
  git(repository, 'add', '.');
  git(repository, '-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '--message=test');
  const prefix = join(folder, 'project');
  npm(folder, 'install', '--prefix', prefix, '--prefer-offline', '--no-audit', '--no-fund', `git+file://${repository}`);
  const bench = join(prefix, 'node_modules/.bin/bench');
  expect(execFileSync(bench, ['explain', 'quota'], { cwd: folder, encoding: 'utf8' })).toContain('bench fix space');
});

it('installs for all users from a fresh clone', () => {
  const clone = cleanCopy('a clone');
  const prefix = join(folder, 'linked');
  npm(clone, 'install', '--global', '--prefix', prefix, '--prefer-offline', '--no-audit', '--no-fund', '.');
  const bench = join(prefix, 'bin/bench');
  expect(execFileSync(bench, ['--version'], { cwd: folder, encoding: 'utf8' })).toMatch(/^quorumbench \d/);
});
