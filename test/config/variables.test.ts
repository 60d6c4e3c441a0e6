import { describe, expect, it } from 'vitest';
import { variablesIn } from '../../src/config/text/variable-lines.ts';
import { launchesOf } from './launches.ts';

const valuesOf = (text: string) =>
  Object.fromEntries(variablesIn(text, 'etcd.conf').variables.map(({ name, text: value }) => [name, value]));

describe('an environment file', () => {
  // What systemd 252 makes of each line.
  it.each([
    ['ETCD_NAME=a', 'a'],
    ['ETCD_NAME =a', 'a'],
    ['  ETCD_NAME= a b  ', 'a b'],
    ['ETCD_NAME="a b"', 'a b'],
    [`ETCD_NAME='a\\b'`, 'a\\b'],
    ['ETCD_NAME="a"b', 'ab'],
    ['ETCD_NAME="a \\n" b', 'a \\nb'],
    ['ETCD_NAME="a\\"b"', 'a"b'],
    ['ETCD_NAME=a"b c"', 'a"b c"'],
    ['ETCD_NAME=a #b', 'a #b'],
    ['ETCD_NAME=a\\\nb', 'ab'],
    ['ETCD_NAME=a\\b', 'ab'],
    ['ETCD_NAME="a\nb"', 'a\nb'],
    ['ETCD_NAME=', ''],
    ['ETCD_NAME=a\nETCD_NAME=b', 'b'],
    ['ETCD_NAME=a\r\nOTHER=b\r\n', 'a'],
    [`ETCD_NAME=it's\nOTHER=it's`, "it's"],
  ])('with the text %j sets ETCD_NAME to %j', (text, value) =>
    expect(valuesOf(text)).toMatchObject({ ETCD_NAME: value }),
  );

  it.each([
    ['export ETCD_NAME=a', 'export ETCD_NAME=a: systemd ignores lines that start with export'],
    ['ETCD-NAME=a', 'ETCD-NAME=a: variable names use _ instead of -'],
    ['1_NAME=a', '1_NAME=a: "1_NAME" is not a valid variable name'],
    ['--name a', '--name a: the line has no ='],
  ])('with %j sets nothing, and the reason is reported', (text, reason) => {
    const { variables, dropped } = variablesIn(`# comment\n\n; another\n${text}\nETCD_DATA_DIR=/d`, 'etcd.conf');
    expect(variables).toEqual([{ name: 'ETCD_DATA_DIR', text: '/d', file: 'etcd.conf', line: 5 }]);
    expect(dropped).toEqual([{ text: reason, file: 'etcd.conf', line: 4 }]);
  });

  it('is not reported for lines whose variable names are template placeholders', () => {
    expect(variablesIn('{{k}}={{v}}\n{{more}}', 'etcd.conf').dropped).toEqual([]);
  });

  const exported = 'export ETCD_NAME=a # the first\n';
  const unit = '[Service]\nEnvironmentFile=-/etc/etcd/etcd.conf\nExecStart=/usr/bin/etcd\n';
  const byShell = ['ETCD_NAME=a'];
  it.each([
    ['a shell if every line has "export"', 'etcd.conf', exported, {}, byShell, 'nothing'],
    [
      'a shell if its other lines are shell commands',
      '/etc/default/etcd',
      `set -a\n${exported}ETCD_DEBUG=1`,
      {},
      [...byShell, 'ETCD_DEBUG=1'],
      'nothing',
    ],
    ['systemd if a unit refers to it', 'etcd.conf', exported, { 'etcd.service': unit }, [], 'dropped'],
    [
      'an init script or systemd if it is /etc/default/etcd',
      '/etc/default/etcd',
      exported,
      {},
      ['ETCD_NAME=a # the first'],
      'exported',
    ],
    [
      'an unknown reader if nothing identifies one',
      'etcd.env',
      `ETCD_DEBUG=1\n${exported}`,
      {},
      ['ETCD_DEBUG=1', 'ETCD_NAME=a # the first'],
      'exported',
    ],
  ] as const)('with "export" lines is assumed to be read by %s', async (_, path, text, beside, set, told) => {
    const [launch] = await launchesOf(path, text, beside);
    expect(launch!.variables.map(({ name, text: value }) => `${name}=${value}`)).toEqual(set);
    const isTold = { dropped: launch!.dropped.length > 0, exported: launch!.exported !== undefined };
    expect(isTold).toEqual({ dropped: told === 'dropped', exported: told === 'exported' });
  });
});
