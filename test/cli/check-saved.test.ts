/** Tests how `bench check FILE…` recognizes each file, and what it uses the file for. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { writeTar } from '../../src/archive/tar.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import type { SavedInput } from '../../src/checks/view/saved-cluster.ts';
import { resolveFiles } from '../../src/cli/check-options.ts';
import { checkFlags } from '../../src/cli/command-flags.ts';
import { parseWords, type Typed } from '../../src/cli/flags.ts';
import { localHost } from '../../src/collect/host.ts';
import { readLogAt } from '../../src/collect/member-log.ts';
import { readLogs } from '../../src/collect/read-logs.ts';
import { SavedRecords } from '../../src/collect/saved/saved-records.ts';
import { valueOf } from '../../src/collect/settings.ts';
import { writeBundle } from '../../src/library/write-bundle.ts';
import { collectFrom } from '../tools/recorded-cases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-saved-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const archive = (name: string, files: Record<string, string>): string =>
  file(name, gzipSync(writeTar(new Map(Object.entries(files)), new Date('2026-03-09T00:00:00Z'))));
const typed = (...words: string[]): Typed => ({ ...parseWords(words, checkFlags), words });
const read = (...words: string[]): Promise<SavedInput> => collectFrom(...words) as Promise<SavedInput>;

const compaction = (minute: number): string =>
  `2026-03-01 10:${minute}:00.000000 I | mvcc: finished scheduled compaction at 5 (took 1.2ms)\n`;
const log = (name: string): string =>
  `2026-03-01 10:00:00.155001 I | etcdmain: etcd Version: 3.4.23\n2026-03-01 10:00:00.156002 I | embed: name = ${name}\n${compaction(10)}`;
const pod = (name: string): object => ({
  metadata: { name: `etcd-${name}`, namespace: 'kube-system' },
  spec: { containers: [{ name: 'etcd', image: 'registry.k8s.io/etcd:3.5.21-0', command: ['etcd', `--name=${name}`] }] },
});
const list = (kind: string, items: object[]): string =>
  `${JSON.stringify({ kind, apiVersion: 'v1', metadata: {}, items }, null, 4)}\n`;
const section = (container: string, name: string, text: string): string =>
  ['START', 'END']
    .map((mark) => `==== ${mark} logs for container ${container} of pod kube-system/${name} ====\n`)
    .join(text);
const dump = [
  list('NodeList', [{ metadata: { name: 'cp1' } }]),
  list('EventList', []),
  list('PodList', [pod('cp1'), { metadata: { name: 'coredns' } }, pod('cp2')]),
  section('coredns', 'coredns', log('other')),
  section('etcd', 'etcd-cp1', log('cp1').trimEnd()),
  section('etcd-metrics', 'etcd-cp1', log('sidecar')),
  section('etcd', 'etcd-cp2', log('cp2')),
].join('');

describe('a cluster-info dump', () => {
  it('is split into pods and the logs of members', async () => {
    const { story, config, saved } = await read(file('dump', dump));
    expect(story?.members.map(({ name, lines }) => [name, lines])).toEqual([
      ['cp1', 3],
      ['cp2', 3],
    ]);
    expect(config?.configurations.map((each) => valueOf(each, 'name'))).toEqual(['cp1', 'cp2']);
    expect(saved.collectors).toEqual(['cluster-info']);
  });

  it('is split for --log too', async () => {
    expect(await readLogs([file('dump.gz', gzipSync(dump))], () => {})).toMatchObject({ lines: 6, otherLines: 0 });
  });

  it('loses only its end if it is truncated', async () => {
    const { story, saved } = await read(file('cut', dump.slice(0, -70)));
    expect([story?.members.length, saved.files[0]?.problem]).toEqual([2, 'it is truncated']);
  });
});

describe('an archive of saved diagnostics', () => {
  const logs = 'namespaces/openshift-etcd/pods/etcd-cp1/etcd/etcd/logs';
  const files = {
    [`${logs}/current.log`]: compaction(20),
    [`${logs}/previous.log`]: log('cp1'),
    [`${logs}/previous.insecure.log`]: log('cp1'),
    'etcd_info/member_list.json': 'command terminated with exit code 137\n',
    'namespaces/default/core/configmaps.yaml': 'etcd',
  };

  it('has its log lines sorted and deduplicated', async () => {
    const { story, saved } = await read(archive('a.tgz', files));
    expect(story?.members).toMatchObject([{ name: 'cp1', lines: 4, lives: [{}] }]);
    expect(saved).toMatchObject({ collectedAt: '2026-03-01T10:20:00.000Z', ignoredFiles: 1 });
    expect(saved.files.at(-1)?.problem).toBe(
      'it contains an error instead of data: command terminated with exit code 137',
    );
  });

  it("is dated by the collector's timestamp file", async () => {
    const timestamp = '2026-03-01 12:30:00.91501602 +0200 CEST m=+1.651641915\n';
    expect((await read(archive('b.tgz', { ...files, timestamp }))).saved.collectedAt).toBe('2026-03-01T10:30:00.000Z');
  });

  it('resolves the paths in a systemd unit only inside the archive', async () => {
    const outside = file('outside.env', 'ETCD_NAME=outside\n');
    const { config } = await read(
      archive('c.tgz', {
        'etc/systemd/system/etcd.service': `[Service]\nEnvironmentFile=/etc/etcd.env\nEnvironmentFile=${outside}\nExecStart=/usr/bin/etcd\n`,
        'etc/etcd.env': 'ETCD_NAME=inside\n',
      }),
    );
    expect(config?.configurations.map((each) => valueOf(each, 'name'))).toEqual(['inside']);
  });
});

it('bench check FILE reads a configuration and a log from one UTF-16 paste', async () => {
  const paste = `My settings:\n\`\`\`yaml\nname: cp1\ndata-dir: /d\n\`\`\`\n\`\`\`\n\u001b[1m${log('cp1')}\`\`\`\n`;
  const { saved, story } = await read(file('paste', Buffer.from(`\ufeff${paste.replaceAll('\n', '\r\n')}`, 'utf16le')));
  expect([saved.files[0]?.uses, story?.lines]).toEqual([['log', 'config'], 3]);
});

it.each([
  ['is attributed to the member whose log ends at that time', '10:10:30', true],
  ['is not attributed to a member that kept logging afterwards', '10:05:00', false],
  ['is not attributed to a member whose log is from hours later', '08:00:00', false],
])('an OOM kill in a saved kernel log %s', async (_, time, isAttributed) => {
  const kill = `2026-03-01T${time}+00:00 cp1 kernel: Out of memory: Killed process 812 (etcd) total-vm:9kB, anon-rss:3kB\n`;
  const { story } = await read(file('kern.log', kill), file('etcd.log', log('cp1')));
  expect(story?.members.map(({ entries }) => entries.some(({ kind }) => kind === 'out-of-memory'))).toEqual([
    isAttributed,
  ]);
});

it('bench check FILE does not validate a configuration whose values were masked', async () => {
  const { config, saved } = await read(
    file('m.env', 'ETCD_LISTEN_PEER_URLS=https://x.x.x.x:2380\n'),
    file('m.log', log('a')),
  );
  expect([config, saved.files[0]?.problem]).toEqual([undefined, expect.stringContaining('masked') as string]);
});

it('bench check FILE checks a snapshot as a backup, even among other files', async () => {
  const snapshot = file('s.db', Buffer.concat([Buffer.alloc(16), Buffer.from('edda0ced', 'hex')]));
  expect((await resolveFiles(typed(snapshot, '--try'))).flags.all('backup')).toEqual([snapshot]);
  expect(Object.keys(await collectFrom(snapshot, file('s.log', log('a'))))).toEqual(
    expect.arrayContaining(['backup', 'story']),
  );
});

it('bench check FILE replays a bundle whatever its file name, but not together with other inputs', async () => {
  const logFile = file('r.log', log('a'));
  const evidence = { story: await readLogs([logFile], () => {}) } as const;
  const bytes = writeBundle(evidence, judgeEvidence(evidence));
  const bundle = file('attachment', bytes);
  expect(await collectFrom(bundle)).toEqual(evidence);
  await expect(collectFrom(bundle, logFile)).rejects.toThrow('cannot be combined with other inputs');
  await expect(collectFrom(file('half', bytes.subarray(0, bytes.length / 2)))).rejects.toThrow('is corrupt');
});

it.each([
  ['a log that is not about etcd', () => [file('web.log', 'GET / 200\n')], 'nothing about etcd was recognized'],
  ['an empty file', () => [file('empty', '')], 'it is empty'],
  [
    'YAML with a circular alias',
    () => [file('cycle.yaml', 'data-dir: /d\nname: &a [*a]\n')],
    'nothing about etcd was recognized',
  ],
  [
    'JSON that is nested 50,000 levels deep',
    () => [
      file('deep', list('PodList', [{ name: 'etcd', x: 0 }]).replace(': 0', `: ${'['.repeat(5e4)}${']'.repeat(5e4)}`)),
    ],
    'nothing about etcd was recognized',
  ],
  ['a file that does not exist', () => [join(folder, 'missing')], 'no such file or directory'],
])('bench check FILE exits with code 2 for %s', async (_, words, message) => {
  await expect(collectFrom(...words())).rejects.toMatchObject({
    exitCode: 2,
    message: expect.stringContaining(message) as string,
  });
});

it('bench check FILE limits the total size of the records from all files', () => {
  const records = new SavedRecords(100);
  const parse = (): string => records.parse(records.open('m', null, null), 'etcd_server_has_leader 1', ['scrapes']);
  parse();
  expect(() => [parse(), parse()]).toThrow('of metrics and command output');
});

it.each(['-u root:canary', '--user root:canary'])(
  'bench check FILE hides the password when saved output quotes "etcdctl %s"',
  async (flag) => {
    const { saved } = await read(file('failed.txt', `command etcdctl ${flag} failed: etcdserver: no leader\n`));
    expect(saved.clientErrors).toHaveLength(1);
    expect(JSON.stringify(saved)).not.toContain('canary');
  },
);

describe('a rotated log that is compressed', () => {
  const packed = gzipSync(log('cp1'));

  it("is read as part of a local member's log", async () => {
    const files = [file('pod/0.log.gz', packed), file('pod/0.log', compaction(20))];
    expect((await readLogAt({ shown: 'pod', files }, 'cp1', localHost)).value?.lines).toBe(4);
  });

  it('is reported if it is truncated', async () => {
    const files = [file('cut-pod/0.log.gz', packed.subarray(0, 60)), file('cut-pod/0.log', compaction(20))];
    expect(JSON.stringify(await readLogAt({ shown: 'pod', files }, 'cp1', localHost))).toContain(
      '0.log.gz cannot be read',
    );
    await expect(readLogs([join(folder, 'cut-pod')], () => {})).rejects.toThrow('the gzip data is truncated');
  });
});

it('bench check FILE reads the logs of a truncated archive, and reports the truncation', async () => {
  const files = new Map(['cp1', 'cp2'].map((name) => [`${name}.log`, log(name).repeat(10)]));
  const reasons: (string | undefined)[] = [];
  const path = file('cut.tar', writeTar(files, new Date()).subarray(0, 4_000));
  const story = await readLogs(
    [path],
    () => {},
    ({ why }) => reasons.push(why),
  );
  expect(story.members.map(({ name }) => name)).toContain('cp1');
  expect(reasons).toEqual([expect.stringContaining('truncated')]);
});

it.each([
  ['other', 'fail'],
  ['{{ token }}', 'pass'],
])(
  'the check that two members form one cluster, with --initial-cluster-token "prod" and "%s", gives "%s"',
  async (token, status) => {
    const member = (name: string, own: string) =>
      `etcd --name ${name} --initial-cluster a=http://a:2380,b=http://b:2380 --initial-cluster-token '${own}' --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${name}:2380\n`;
    const { findings } = judgeEvidence(
      await collectFrom('--config', file('start.sh', `#!/bin/sh\n${member('a', 'prod')}${member('b', token)}`)),
    );
    expect(findings.find(({ id }) => id === 'one-cluster')?.status).toBe(status);
  },
);
