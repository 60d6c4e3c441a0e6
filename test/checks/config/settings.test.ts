/**
 * Tests how etcd's effective settings are derived from its command line, environment variables and configuration file.
 */
import { describe, expect, it } from 'vitest';
import type { Launch, Placed } from '../../../src/config/launch.ts';
import { isKnown, isOn, listOf, settingOf, settingsOf, valueOf } from '../../../src/collect/settings.ts';
import { emptyLaunch } from '../../../src/config/start/launches.ts';

function launch(parts: Partial<Launch>): Launch {
  return { ...emptyLaunch, format: 'a unit', file: 'etcd.service', ...parts };
}

function args(...words: readonly string[]): Placed[] {
  return words.map((text, i) => ({ text, file: 'etcd.service', line: i + 1 }));
}

function variables(texts: Readonly<Record<string, string>>): Launch['variables'] {
  return Object.entries(texts).map(([name, text], i) => ({ name, text, file: 'etcd.env', line: i + 1 }));
}

const yaml = (text: string): Placed => ({ text, file: 'etcd.yaml', line: 1 });

describe("etcd's command line", () => {
  it("is parsed by the rules of Go's flag package", () => {
    const settings = settingsOf(
      launch({ args: args('-name', 'a', '--name=b', '--pre-vote', '--quota-backend-bytes', '-1') }),
    );
    expect(settings.settings.map(({ name, text, line }) => [name, text, line])).toEqual([
      ['name', 'b', 3],
      ['pre-vote', 'true', 4],
      ['quota-backend-bytes', '-1', 5],
    ]);
    expect(settings.badWords).toEqual([]);
  });

  it.each([
    { words: ['--strict-reconfig-check', 'true', '--name=a'], bad: ['true'], kind: 'stray' },
    { words: ['--name=a', '-'], bad: ['-'], kind: 'stray' },
    { words: ['---name=a', '--name=a'], bad: ['---name=a'], kind: 'syntax' },
    { words: ['--name=a', '--data-dir'], bad: ['--data-dir'], kind: 'argument' },
  ])(
    'with the arguments $words has the invalid argument $bad reported, and --name is still read',
    ({ words, bad, kind }) => {
      const settings = settingsOf(launch({ args: args(...words) }));
      expect(settings.badWords.map(({ text }) => text)).toEqual(bad);
      expect(settings.badWords[0]!.kind).toBe(kind);
      expect(valueOf(settings, 'name')).toBe('a');
    },
  );

  it('keeps a flag that etcd does not know, with its value', () => {
    const settings = settingsOf(launch({ args: args('--nmae', 'a', '--pre-vote=false') }));
    expect(settingOf(settings, 'nmae')).toMatchObject({ text: 'a', line: 1 });
    expect(isOn(settings, 'pre-vote')).toBe(false);
  });
});

describe('environment variables', () => {
  it('apply only where no flag is set, and are listed as ignored if they are empty or unknown to etcd', () => {
    const given = { ETCD_NAME: 'v', ETCD_DATA_DIR: '/d', ETCD_WAL_DIR: '', ETCD_IMAGE: 'x', PATH: '/bin' };
    const settings = settingsOf(launch({ args: args('--name=f'), variables: variables(given) }));
    expect(settings.settings.map(({ name, text, from }) => [name, text, from])).toEqual([
      ['name', 'f', 'flag'],
      ['data-dir', '/d', 'variable'],
    ]);
    expect(settings.passedOver.map(({ name, why }) => [name, why])).toEqual([
      ['name', 'flag'],
      ['wal-dir', 'empty'],
      ['ETCD_IMAGE', 'unknown'],
    ]);
  });

  it('are unknown if only another etcd version has them', () => {
    const given = variables({ ETCD_DEBUG: 'true' });
    expect(settingsOf(launch({ variables: given, version: 'v3.4.23' })).passedOver).toEqual([]);
    expect(settingsOf(launch({ variables: given, version: 'v3.5.1' })).passedOver).toMatchObject([{ why: 'unknown' }]);
  });
});

describe("etcd's configuration file", () => {
  it('has case-insensitive keys, and of duplicate keys the one that etcd reads last wins', () => {
    const configFile = yaml('name: b\nNAME: a\nClient-Transport-Security:\n  Client-Cert-Auth: true\nNmae: c\n');
    const settings = settingsOf(launch({ configFile }));
    expect(settings.settings.map(({ name, text, line }) => [name, text, line])).toEqual([
      ['name', 'b', 1],
      ['client-cert-auth', 'true', 4],
    ]);
    expect(settings.passedOver.map(({ name, why }) => [name, why])).toEqual([['Nmae', 'unknown']]);
  });

  it('makes etcd ignore all flags and environment variables', () => {
    const configFile = yaml('# mine\nname: a\nclient-transport-security:\n  client-cert-auth: yes\nnmae: b\n');
    const settings = settingsOf(
      launch({ configFile, args: args('--config-file=etcd.yaml', '--name=b'), added: { 'data-dir': '/x' } }),
    );
    expect(settings.settings).toMatchObject([
      { name: 'name', text: 'a', line: 2 },
      { name: 'client-cert-auth', text: 'true', value: true, line: 4 },
    ]);
    expect(settings.passedOver).toMatchObject([
      { name: 'nmae', why: 'unknown', line: 5 },
      { name: 'name', why: 'file' },
    ]);
  });

  it('has typed values, and a number given for a duration means nanoseconds', () => {
    const settings = settingsOf(launch({ configFile: yaml('name: 1\ngrpc-keepalive-timeout: 20000000000') }));
    expect(settings.settings).toMatchObject([
      { text: '1', value: 1 },
      { text: '20s', value: 20e9 },
    ]);
  });

  it('may be a template, whose templated values count as unknown', () => {
    const configFile = yaml('{{- if .Values.tls }}\nname: {{ .Release.Name }}-0\n{{- end }}\ndata-dir: /d\n');
    const settings = settingsOf(launch({ configFile }));
    expect(settings.brokenFile).toBeNull();
    expect(settingOf(settings, 'name')).toMatchObject({ text: '{{ .Release.Name }}-0', line: 2 });
    expect([isKnown(settings, 'name'), isKnown(settings, 'data-dir')]).toEqual([false, true]);
  });

  it.each(['name: "a', '- a', 'just text'])('is reported as broken if it is not a YAML map: %s', (text) => {
    expect(settingsOf(launch({ configFile: yaml(text) })).brokenFile).toMatchObject({ file: 'etcd.yaml', line: 1 });
  });

  it('that could not be read leaves all values unknown', () => {
    const settings = settingsOf(launch({ args: args('--config-file=/etc/etcd.yml', '--name=a') }));
    expect(settings).toMatchObject({ settings: [], partOf: 'the configuration file /etc/etcd.yml' });
    expect(isKnown(settings, 'name')).toBe(false);
  });
});

it('a setting without a flag falls back to the value that a tool adds, then to the default of the etcd version', () => {
  const added = { 'client-cert-auth': 'true', name: 'x' };
  const settings = settingsOf(launch({ args: args('--name=a'), added, version: '3.5.21-0' }));
  expect(isOn(settings, 'client-cert-auth')).toBe(true);
  expect(valueOf(settings, 'name')).toBe('a');
  expect(valueOf(settings, 'snapshot-count')).toBe('100000');
  expect(listOf(settings, 'listen-client-urls')).toEqual(['http://localhost:2379']);
});
