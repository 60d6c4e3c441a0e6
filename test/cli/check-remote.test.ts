/** The flags of `bench check --kube`, `--ssh` and `--prometheus`. */
import { expect, it } from 'vitest';
import { isPeriod, rejectUnusableFlags } from '../../src/cli/check-remote.ts';
import { checkFlags } from '../../src/cli/command-flags.ts';
import { parseWords, type Typed } from '../../src/cli/flags.ts';

const typed = (line: string): Typed => ({ ...parseWords(line.split(' '), checkFlags), words: [] });

it.each([
  ['--context prod', '--context needs --kube'],
  ['-n milvus', '--namespace needs --kube'],
  ['--ssh cp1 -l app=etcd', '--selector needs --kube'],
  ['--since 12h', '--since needs --prometheus'],
  ['--kube --ssh cp1', '--ssh cannot be combined with --kube'],
  ['--kube --endpoints local', '--endpoints cannot be combined with --kube'],
  ['--kube --log etcd.log', '--log cannot be combined with --kube'],
  ['--kube etcd.log', '--kube cannot be combined with a file argument'],
  ['--ssh cp1 --metrics-url URL', '--metrics-url cannot be combined with --ssh'],
  ['--prometheus P --since 1h --endpoints E', '--endpoints cannot be combined with --since'],
  ['backup.db --prometheus P', '--prometheus cannot be combined with a file argument (backup.db)'],
  ['--kube --prometheus P --every 30s', '--every does not apply'],
])('rejects %s', (line, message) => {
  expect(() => rejectUnusableFlags(typed(line))).toThrow(message);
});

it.each([
  ['--kube --context prod -n milvus --every 30s', false],
  ['--ssh cp1 --prometheus P', false],
  ['--endpoints E --prometheus P --every 30s', false],
  ['--prometheus P', true],
  ['--kube --prometheus P --since 12h', true],
])('accepts %s', (line, expected) => {
  rejectUnusableFlags(typed(line));
  expect(isPeriod(typed(line))).toBe(expected);
});

it('reads short flags', () => {
  const { flags } = typed('-n milvus -l=app=etcd');
  expect([flags.text('namespace'), flags.text('selector')]).toEqual(['milvus', 'app=etcd']);
});
