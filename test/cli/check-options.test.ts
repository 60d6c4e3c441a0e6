/** Tests which flags of `bench check` can be combined. */
import { expect, it } from 'vitest';
import { readRequest, validateFlags } from '../../src/cli/check-options.ts';
import { checkFlags } from '../../src/cli/command-flags.ts';
import { parseWords, type Typed } from '../../src/cli/flags.ts';
import { hasPeriod } from '../../src/collect/sources/request.ts';

const typed = (line: string): Typed => ({ ...parseWords(line.split(' '), checkFlags), words: [] });

it.each([
  ['--context prod', '--context needs --kube'],
  ['-n milvus', '--namespace needs --kube'],
  ['--ssh cp1 -l app=etcd', '--selector needs --kube'],
  ['--since 12h', '--since needs --prometheus'],
  ['--kube --endpoints local', '--endpoints cannot be combined with --kube'],
  ['--prometheus P --since 1h --endpoints E --every 5s', '--every cannot be combined with --since'],
  ['--kube --prometheus P --every 30s', '--every cannot be combined with --prometheus'],
  ['--contents', '--contents needs --endpoints'],
  ['--log etcd.log --try', '--try needs --backup'],
])('bench check rejects "%s" with the error "%s"', (line, message) => {
  expect(() => validateFlags(typed(line))).toThrow(message);
});

it.each([
  ['--kube --context prod -n milvus --every 30s', false],
  ['--ssh cp1 --prometheus P', false],
  ['--endpoints E --prometheus P --every 30s', false],
  ['--kube --ssh cp1 --log etcd.log --backup backup.db', false],
  ['--prometheus P', true],
  ['--endpoints E --prometheus P --since 1h', true],
  ['--kube -n milvus --prometheus http://P --prometheus-cacert ca.crt', true],
  ['etcd.log --prometheus P', true],
  ['--kube --prometheus P --since 12h', true],
])('bench check accepts the arguments "%s"', (line, expected) => {
  expect(validateFlags(typed(line))).toEqual([]);
  expect(hasPeriod(readRequest(typed(line)))).toBe(expected);
});

it.each([
  ['--config FILE --hash --traffic --for xl', ['hash', 'traffic', 'for']],
  ['--ssh cp1 --metrics-url URL', ['metrics-url']],
  ['--backup FILE --contents --cacert ca.crt', ['cacert']],
])('for bench check %s, the flags %j are reported as having no effect', (line, unused) => {
  expect(validateFlags(typed(line))).toEqual(unused);
});

it('bench check reads short flags', () => {
  const { flags } = typed('-n milvus -l=app=etcd');
  expect([flags.text('namespace'), flags.text('selector')]).toEqual(['milvus', 'app=etcd']);
});
