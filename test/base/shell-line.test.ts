import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { failFast, orStop, shellLine, withFlag } from '../../src/base/shell-line.ts';

describe('shellLine', () => {
  for (const { words, line } of [
    { words: ['bench', 'run', 'workloads/s.yaml', '--set', 'a.b=1'], line: 'bench run workloads/s.yaml --set a.b=1' },
    { words: ['a b', ''], line: `'a b' ''` },
    { words: [`it's`], line: `'it'\\''s'` },
    { words: ['$(reboot)', '`x`', ';', '*'], line: "'$(reboot)' '`x`' ';' '*'" },
  ]) {
    it(`joins the arguments ${JSON.stringify(words)} into the shell command line ${line}`, () =>
      expect(shellLine(words)).toBe(line));
  }

  it('produces a line that a shell parses back into the same words', () => {
    const words = ['a', 'b c', `d'e"f`, '$HOME', '\\n', 'ü\n'];
    const read = execFileSync('sh', ['-c', `printf '%s\\0' ${shellLine(words)}`], { encoding: 'utf8' });
    expect(read.split('\0').slice(0, -1)).toEqual(words);
  });
});

describe('withFlag', () => {
  for (const { words, expected } of [
    { words: ['bench', 'run'], expected: ['bench', 'run', '--rate', '5'] },
    { words: ['bench', '--rate', '9', 'run'], expected: ['bench', 'run', '--rate', '5'] },
    { words: ['bench', 'run', '--rate=9'], expected: ['bench', 'run', '--rate', '5'] },
  ]) {
    it(`sets --rate to 5 in "${words.join(' ')}", which gives "${expected.join(' ')}"`, () =>
      expect(withFlag(words, '--rate', '5')).toEqual(expected));
  }
});

for (const { what, lines, answer, printed } of [
  { what: 'a command fails', lines: ['echo 1', 'false', 'echo 2'], answer: '', printed: '1' },
  { what: 'a manual step is not confirmed', lines: ['echo 1', '# by hand', 'echo 2'], answer: 'no', printed: '1' },
  { what: 'a manual step is confirmed', lines: ['echo 1', '# by hand', 'echo 2'], answer: 'yes', printed: '12' },
  { what: 'a precondition is false', lines: [orStop('false', "it's off"), 'echo 2'], answer: '', printed: '' },
  { what: 'a precondition is true', lines: [orStop('true', "it's off"), 'echo 2'], answer: '', printed: '2' },
]) {
  it(`a generated fail-fast shell script ${printed.endsWith('2') ? 'runs' : 'stops before'} its next command if ${what}`, () => {
    const { stdout } = spawnSync('sh', ['-c', failFast(lines).join('\n')], { input: `${answer}\n`, encoding: 'utf8' });
    expect(stdout.replace(/\D/g, '')).toBe(printed);
  });
}
