/** What people mistype, and what `bench` answers. */
import { Failure } from '../../src/base/failure.ts';
import { dispatch } from '../../src/cli/dispatch.ts';
import { Interrupts } from '../../src/cli/interrupts.ts';

export const mistakes: readonly (readonly string[])[] = [
  ['rnu', 'x.yaml'],
  ['help', 'rnu'],
  ['--hlep'],
  ['run', 'a', 'b'],
  ['run', 'a', '--raet', '5'],
  ['run', 'a', '--no-json'],
  ['run', 'a', '-x'],
  ['run', 'a', '--rate'],
  ['run', 'a', '--rate', '1', '--rate', '2'],
  ['run', 'a', '--out='],
  ['run', 'a', '--rounds', '0'],
  ['run', 'a', '--rounds', '1e1'],
  ['run', 'a', '--transport', 'http'],
  ['run', 'a', '--max-bytes', '5TB'],
  ['run', 'a', '--endpoints', 'h:1,'],
  ['run', 'a', '--endpoints', 'local', '--endpoints', 'h:1'],
  ['fix', 'space', '--endpoints', 'h:1', '--endpoints', 'h:2'],
  ['run', 'a', '--endpoints', 'h:1', '--cert', 'nowhere'],
  ['run', 'a', '--endpoints', 'h:1', '--cacert', 'package.json'],
  ['run', 'a', '--endpoints', 'h:1', '--cacert', 'test'],
  ['run', 'a', '--endpoints', 'h:1', '--user', 'root'],
  ['run', 'a', '--target', 'etcd', '--user', 'a:b'],
  ['run', 'a', '--metrics-listen', 'localhost'],
  ['run', 'a', '--search', 'nodes', '--part', '1/2'],
  ['run', 'kubernetes', '--search', 'node'],
  ['run', 'put-max', '--search', 'speed'],
  ['report', 'a', '--rounds', '2'],
  ['run', 's', '--target', 'etcd:x'],
  ['cluster', '5'],
  ['cluster', '--members', '10'],
  ['cluster', '--port', '70000'],
  ['cluster', '--etcd=nowhere/etcd'],
  ['cluster', '--dir', 'package.json'],
  ['report', 'a', '--json', '--openmetrics'],
  ['report', 'a', '--out', 'b'],
  ['report', 'a', '--fail-if-worse', '10%'],
  ['report', 'a', 'b', '--fail-if-worse', '10'],
  ['check', 'h:1'],
  ['check', 'package.json'],
  ['check', 'a', 'b'],
  ['check', '--endpoints', 'h:1,'],
  ['check', '--cacert', 'ca.crt'],
  ['check', '--for', 'xxl'],
  ['check', '--config', 'nowhere'],
  ['check', '--config', 'package.json'],
  ['check', '--config', 'a', '--log', 'b'],
  ['check', '--nodes', '9000'],
  ['check', '--contents'],
  ['check', '--contents=soon', '--endpoints', 'h:1'],
  ['check', '--profile', 'clowd'],
  ['check', '--backup', 'nowhere'],
  ['check', '--backup', 'a', '--config', 'b'],
  ['check', '--dir', 'package.json'],
  ['--rounds'],
  ['report'],
  ['report', 'no-such-folder'],
  ['run', 'putmax'],
  ['run', 'a', '—endpoints', 'h:1'],
  ['check', '--endpoints', '“h:1”'],
  ['check', '--endpoints\u00a0h:1'],
  ['run', 'workloads/s.yaml.bak'],
  ['run', 'nothing-like-it.yaml'],
];

/** `2: unknown command "rnu"; …`: the exit code and the line on stderr. */
export async function answerTo(words: readonly string[]): Promise<string> {
  try {
    return `${await dispatch(words, new Interrupts(() => 0))}`;
  } catch (thrown) {
    if (thrown instanceof Failure) return `${thrown.exitCode}: ${thrown.line}`;
    throw thrown;
  }
}
