import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './bench.ts';

/** Like a fresh clone, but with the uncommitted changes under test. Returns its commit, as `bench --version` abbreviates it. */
export function cleanClone(directory: string): string {
  const listed = git(root, 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0');
  for (const path of listed.filter((each) => each !== '' && existsSync(join(root, each))))
    cpSync(join(root, path), join(directory, path));
  git(directory, 'init', '--quiet');
  git(directory, 'add', '--force', '.');
  git(directory, '-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '--message=test');
  return git(directory, 'rev-parse', '--short=12', 'HEAD').trim();
}

function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8' });
}
