import { spawnSync } from 'node:child_process';

/** The commit of the checkout in the working directory, as `Build` in src/base/build.ts describes it. */
export function currentCommit() {
  // Without --git-dir, sources that were unpacked inside another repository would get the commit of that one.
  const args = ['--git-dir=.git', 'describe', '--always', '--exclude=*', '--abbrev=12', '--dirty'];
  const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}
