/** Reads the refusal `side-copies`, and follows its advice. */
import { expect } from 'vitest';
import { on, startBench } from './lab.ts';
import { expectExit } from './systemd-cluster.ts';

/** The places that it lists, in its order. */
export function copiesIn(refusal: string) {
  expect(refusal).toContain('[side-copies]');
  return [...refusal.matchAll(/((?:h\d:|\/tmp)\/[^(:]*) \(\d+ keys?\b/g)].map(([, place]) => place!);
}

/** The words after `bench fix` in the command that restores a copy, as a shell would split them. */
export function restoreIn(refusal: string) {
  const [, command] = /run "bench fix (restore [^"]+)"[^[]*\[side-copies]/.exec(refusal) ?? expect.fail(refusal);
  return on('laptop', `printf '%s\\n' ${command}`).split('\n');
}

/** Runs that command. */
export const restoreCopy = (refusal: string, exitCode = 0, more = '') =>
  expectExit(exitCode, startBench(['fix', ...restoreIn(refusal), '--yes', ...(more.match(/\S+/g) ?? [])]).ended);
