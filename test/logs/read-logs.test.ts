/**
 * Reads logs in the forms in which users save them (files, directories, compressed, from Windows), and rejects input
 * that is not a log.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { writeBundle } from '../../src/library/write-bundle.ts';
import { readLogs } from '../../src/collect/read-logs.ts';
import { toldOf } from '../tools/told.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { readBundle } from '../../src/library/read-bundle.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-logs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const text = [
  '2026-12-20 15:21:10.155001 I | etcdmain: etcd Version: 3.4.23',
  '2026-12-20 15:21:10.156002 I | embed: name = infra1',
  '2026-12-20 15:21:11.000000 I | raft: raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 2',
  '2026-12-20 15:22:11.000000 E | etcdserver: alarm NOSPACE raised by peer 8e9e05c52164694d',
  '2026-12-20 15:23:00.000000 I | mvcc: finished scheduled compaction at 5 (took 1.2ms)',
].join('\n');

function saved(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const answer = async (...paths: string[]): Promise<string> => toldOf(await readLogs(paths, () => {})).answer;
const full = expect.stringMatching(/^At 15:22:11 the database reached its quota[^.;]*\.$/) as string;

describe('log diagnosis reads a saved log file', () => {
  it.each([
    ['text', text],
    ['gzip', gzipSync(text)],
    [
      'UTF-16 of PowerShell',
      Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text.replaceAll('\n', '\r\n'), 'utf16le')]),
    ],
    ['a line of 6 MB before it', `${'x'.repeat(6e6)}\n${text}`],
  ])('in the form: %s', async (name, content) => {
    expect(await answer(saved(`${name}.log`, content))).toEqual(full);
  });

  it('from a must-gather, and ignores the logs of other containers', async () => {
    const pods = 'gathered/namespaces/openshift-etcd/pods/etcd-node1';
    saved(`${pods}/etcd/etcd/logs/current.log`, text);
    saved(`${pods}/etcd-metrics/etcd-metrics/logs/current.log`, text.replaceAll('15:22:11', '14:00:00'));
    saved('gathered/namespaces/other/pods/web/web/web/logs/current.log', 'GET / 200\n');
    const story = await readLogs([join(folder, 'gathered')], () => {});
    expect([story.members.length, story.lines, story.otherLines]).toEqual([1, 5, 0]);
    expect(toldOf(story).answer).toEqual(full);
  });
});

it.each([
  [['03.log'], ['etcd']],
  [['messages'], ['etcd']],
  [['cp1.log'], ['cp1']],
  [
    ['1.log', '2.log'],
    ['1', '2'],
  ],
])('if the log files %j contain no member names, the members are called %j', async (files, names) => {
  const line = '2026-12-20 15:22:11.000000 W | wal: sync duration of 2.4s, expected less than 1s';
  const { members } = await readLogs(
    files.map((file) => saved(file, line)),
    () => {},
  );
  expect(members.map(({ name }) => name)).toEqual(names);
});

it('reads long lines when V8 has stopped optimizing regular expressions', () => {
  const long = 'x'.repeat(6e6);
  const starts = [
    '',
    'Jan 12 10:00:00 ',
    'time="2026-12-20T15:21:00Z" level=info msg="',
    '{"level":"warn","request":"',
  ];
  const path = saved('unoptimized.log', [text, ...starts.map((start) => start + long)].join('\n'));
  const args = ['--no-regexp-optimization', 'dist/cli/main.js', 'check', path];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stdout + stderr).toContain('the database reached its quota');
});

it('reads only the start of an oversized line, reports that, and uses little memory', async () => {
  const path = saved('long-line.log', `${'x'.repeat(2_000)}`);
  const lineBytes = 400e6;
  truncateSync(path, lineBytes); // with zeros, which need no room on the disk
  appendFileSync(path, `\n${text}`);
  const before = process.memoryUsage().arrayBuffers;
  let mostBytes = 0;
  const story = await readLogs(
    [path],
    () => (mostBytes = Math.max(mostBytes, process.memoryUsage().arrayBuffers - before)),
  );
  expect([toldOf(story).answer, story.cutLines]).toEqual([full, 1]);
  expect(mostBytes).toBeLessThan(lineBytes / 2);
});

describe('log diagnosis rejects unreadable input with a one-line error', () => {
  it.each([
    ['a file that does not exist', 'nothing.log', null, 'no such file or directory'],
    ['a truncated archive', 'b.gz', gzipSync(text).subarray(0, 60), 'the gzip data is truncated'],
  ])('%s', async (_, name, content, why) => {
    const path = content === null ? join(folder, name) : saved(name, content);
    await expect(answer(path)).rejects.toThrow(new RegExp(`^${path} cannot be read: ${why}`));
  });

  it('input without any etcd log lines is inconclusive, with exit code 4', async () => {
    const verdict = toldOf(await readLogs([saved('web.log', 'GET / 200\nGET /a 404')], () => {}));
    expect(verdict).toMatchObject({ exitCode: 4, answer: 'No etcd log lines found in 2 lines of input.' });
  });
});

describe('input that is about etcd but is not its server log', () => {
  it.each([
    ['metrics', 'etcd_server_has_leader 1\netcd_server_is_leader 0', 'metrics'],
    [
      'klog',
      'W0312 12:00:00.000000       1 logging.go:59] connection to etcd at 10.0.0.5:2379',
      'Kubernetes component',
    ],
    ['export', 'MESSAGE=slow\n_COMM=etcd\n_SYSTEMD_UNIT=etcd.service', 'journalctl -o export'],
    ['csv', '"2026-03-01","a","etcd","{""msg"":""slow""}"', 'CSV'],
    ['json', '{"service":"etcd","state":"running"}', 'JSON objects'],
  ])('is identified as $2, with advice on which input to provide', async (name, content, what) => {
    const verdict = toldOf(await readLogs([saved(`form-${name}.log`, content)], () => {}));
    expect(verdict.answer).toContain(what);
    expect(verdict.remedy).toMatch(/^(Provide|Export) /);
  });

  it.each([
    ['a collector, as text', (line: string) => ({ '@timestamp': '2026-12-20T15:22:11.000Z', message: line })],
    ['a cloud, as an object', (line: string) => ({ insertId: 'a', jsonPayload: JSON.parse(line) as unknown })],
  ])("is still read if it wraps etcd's log lines in the records of %s", async (name, wrap) => {
    const line =
      '{"level":"warn","ts":"2026-12-20T15:22:11.000Z","caller":"a/b.go:1","msg":"alarm raised","alarm":"NOSPACE"}';
    expect(await answer(saved(`${name}.log`, JSON.stringify(wrap(line))))).toEqual(full);
  });
});

it('a bundle of logs gives the same diagnosis when it is read back', async () => {
  const story = await readLogs([saved('again.log', text)], () => {});
  const of = { story } as const;
  const answer = judgeEvidence(of);
  expect(judgeEvidence(readBundle(writeBundle(of, answer), 'b.tgz'))).toEqual(answer);
});
