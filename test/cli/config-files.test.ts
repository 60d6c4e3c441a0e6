import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launchesIn } from '../../src/config/formats/index.ts';
import type { Unread } from '../../src/config/launch.ts';
import {
  configurationsBelow,
  configurationsIn,
  filesAround,
  filesBelow,
  launchesBelow,
} from '../../src/collect/config-files.ts';

let root: string;
const write = async (files: Readonly<Record<string, string>>): Promise<void> => {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
};
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'qb-config-'));
});
afterAll(() => rm(root, { recursive: true }));

/** As Debian has it. */
const debian = `[Service]
Environment=DAEMON_ARGS=
Environment=ETCD_NAME=%H
Environment=ETCD_DATA_DIR=/var/lib/etcd/default
EnvironmentFile=-/etc/default/%p
ExecStart=/usr/bin/etcd $DAEMON_ARGS
`;

it('finds an absolute path on this host from a configuration file in any directory', async () => {
  expect(await filesAround('/etc/systemd/system/kv.service').match('/bin/sh')).toEqual(['/bin/sh']);
});

describe('a systemd unit under another root directory', () => {
  const launch = async (path: string, text: string) => {
    const [found] = await launchesIn(text, join(root, path), filesAround(join(root, path)));
    return { ...found!, set: Object.fromEntries(found!.variables.map(({ name, text: value }) => [name, value])) };
  };

  it('is read together with the drop-ins and environment files under that root', async () => {
    await write({
      'etc/hostname': 'infra1\n',
      'etc/default/etcd': '# comment\nETCD_DATA_DIR="/data"\nexport ETCD_NAME=ignored\nDAEMON_ARGS="--name b"\n',
      'etc/systemd/system/etcd.service.d/10-a.conf': '[Service]\nEnvironment=ETCD_A=1',
      'lib/systemd/system/etcd.service.d/10-a.conf': '[Service]\nEnvironment=ETCD_A=hidden',
      'lib/systemd/system/etcd.service.d/notes.txt': '[Service]\nEnvironment=ETCD_A=3',
    });
    const { args, set, dropped, unread } = await launch('lib/systemd/system/etcd.service', debian);
    expect(set).toMatchObject({ ETCD_NAME: 'infra1', ETCD_DATA_DIR: '/data', ETCD_A: '1' });
    expect(args).toEqual([
      { text: '--name', file: '/etc/default/etcd', line: 4 },
      { text: 'b', file: '/etc/default/etcd', line: 4 },
    ]);
    expect(dropped).toMatchObject([{ file: '/etc/default/etcd', line: 3 }]);
    expect(unread).toEqual([]);
  });

  it("is read together with etcd's configuration file", async () => {
    await write({ 'etc/etcd.yaml': 'name: infra7\n' });
    const unit = '[Service]\nExecStart=/usr/bin/etcd --config-file=/etc/etcd.yaml';
    const { configFile } = await launch('etc/systemd/system/other.service', unit);
    expect(configFile).toEqual({ text: 'name: infra7\n', file: '/etc/etcd.yaml', line: 1 });
  });

  it('reports the files that it cannot read, unless they are optional', async () => {
    const unit = '[Service]\nEnvironmentFile=-/etc/nothing\nEnvironmentFile=/etc\nExecStart=/usr/bin/etcd --name a';
    expect((await launch('etc/systemd/system/bare.service', unit)).unread).toEqual(['/etc: it is a directory']);
  });
});

describe('the files that a configuration refers to', () => {
  it('are looked up in the same directory when the configuration is in a project', async () => {
    await write({ 'deploy/kv.service': '', 'deploy/kv.env': 'ETCD_A=1' });
    const others = filesAround(join(root, 'deploy/kv.service'));
    expect(await others.match('/etc/kv/kv.env')).toEqual(['kv.env']);
    expect(await others.read('kv.env', [])).toBe('ETCD_A=1');
  });

  it.each([
    ['*.env', ['a.env', 'b1.env', 'b2.env']],
    ['b?.env', ['b1.env', 'b2.env']],
    ['b[!1].env', ['b2.env']],
    ['../p*/a.env', ['../patterns/a.env']],
    ['a.env', ['a.env']],
    ['c*', []],
  ])('are selected by glob: the pattern %s matches %j', async (pattern, found) => {
    await write({ 'patterns/a.env': '', 'patterns/b1.env': '', 'patterns/b2.env': '', 'patterns/.h.env': '' });
    expect(await filesAround(join(root, 'patterns/x')).match(pattern)).toEqual(found);
  });

  it('are not read if they are larger than 1 MiB', async () => {
    await write({ 'large/a.env': 'x'.repeat(1024 * 1024 + 1) });
    const unread: Unread[] = [];
    expect(await filesAround(join(root, 'large/x')).read('a.env', unread)).toBeNull();
    expect(unread).toEqual([{ file: 'a.env', why: 'it is larger than 1 MiB' }]);
  });
});

describe('invalid YAML', () => {
  const broken = 'services:\n  etcd:\n    image: bitnami/etcd\n   ports: [2379]\n';

  it('is an input error if no etcd configuration could be read', async () => {
    await expect(configurationsIn(Buffer.from(broken), 'a.yml')).rejects.toThrow('a.yml, line 4: invalid YAML');
    await write({ 'broken/a.yml': broken });
    await expect(configurationsBelow(join(root, 'broken'))).rejects.toThrow('a.yml, line 4: invalid YAML');
  });

  it('is reported as a finding if another file starts etcd', async () => {
    await write({ 'mixed/a.yml': broken, 'mixed/run.sh': 'etcd --name a\n' });
    const { configurations } = await configurationsBelow(join(root, 'mixed'));
    expect(configurations[0]?.rejected).toMatchObject([{ line: 4 }]);
  });
});

describe('scanning a directory', () => {
  it("finds etcd's configuration file next to the unit that names it", async () => {
    const unit = '[Service]\nExecStart=/usr/bin/etcd --config-file /etc/absent/conf.yml';
    await write({ 'beside/etcd.service': unit, 'beside/conf.yml': 'data-dir: /data\n' });
    const { launches } = await launchesBelow(join(root, 'beside'));
    expect(launches).toMatchObject([{ configFile: { file: 'conf.yml' }, unread: [] }]);
  });

  it('reports an environment file that the unit does not read', async () => {
    await write({ 'unread/etcd.service': '[Service]\nExecStart=/usr/bin/etcd', 'unread/etcd.conf': 'ETCD_NAME=a' });
    const { configurations } = await configurationsBelow(join(root, 'unread'));
    expect(configurations.flatMap(({ dropped }) => dropped)[0]?.text).toContain('no EnvironmentFile=');
  });

  it('skips files that mention an etcd setting but do not start etcd', async () => {
    await write({ 'chart/values.yaml': 'env: { ETCD_NAME: a }\n', 'chart/run.sh': 'etcd --name b\n' });
    const { launches } = await launchesBelow(join(root, 'chart'));
    expect(launches.map(({ file }) => file)).toEqual([join(root, 'chart/run.sh')]);
  });

  it('lists each file that may start etcd once', async () => {
    await write({
      'project/a.yaml': 'x',
      'project/node_modules/b.yaml': 'x',
      'project/photo.png': 'x',
      'project/deep/etcd': 'x',
    });
    await symlink(join(root, 'project'), join(root, 'project/deep/round'));
    await symlink(join(root, 'project/a.yaml'), join(root, 'project/z.yaml'));
    const found = await filesBelow(join(root, 'project'));
    expect(found).toEqual({ paths: [join(root, 'project/a.yaml'), join(root, 'project/deep/etcd')], leftOut: null });
  });

  it('lists the files that start etcd, without the files that they refer to', async () => {
    await write({
      'cluster/a.service': '[Service]\nEnvironmentFile=/etc/a.env\nExecStart=/usr/bin/etcd',
      'cluster/a.env': 'ETCD_NAME=a',
      'cluster/b.env': 'ETCD_NAME=b',
      'cluster/api.yaml': 'kind: Service\napiVersion: v1\nmetadata: {name: etcd}',
    });
    const { launches, leftOut } = await launchesBelow(join(root, 'cluster'));
    expect(launches.map(({ variables }) => variables[0]?.text)).toEqual(['a', 'b']);
    expect(leftOut).toBeNull();
  });
});

it.each([
  [
    'reported in a script with a shebang line, which they break',
    '#!/bin/bash\r\netcd --name a\r\n',
    [
      '#!/bin/bash has a Windows line ending (CRLF), so Linux cannot find the interpreter and the script does not start',
    ],
  ],
  ['not reported in a script with Unix line endings', '#!/bin/bash\netcd --name a\n', []],
  ['not reported in a script without a shebang line', 'etcd --name a\r\n', []],
])('Windows line endings (CRLF) are %s', async (_, text, said) => {
  const { configurations } = await configurationsIn(Buffer.from(text), '/nowhere/kv.sh');
  expect(configurations[0]?.dropped.map((line) => line.text.split(':')[0])).toEqual(said);
});
