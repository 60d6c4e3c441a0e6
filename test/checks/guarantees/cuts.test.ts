/** An input that was read only in part never passes, and the summary says what was cut. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { writeTar } from '../../../src/archive/tar.ts';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { forOthers } from '../../../src/checks/evidence/redaction.ts';
import { type Evidence, joinEvidence } from '../../../src/collect/evidence.ts';
import { inOrder } from '../../../src/collect/saved/log-order.ts';
import { formatVersion, parseBundleEvidence } from '../../../src/library/read-bundle.ts';
import { renderCheck } from '../../../src/report/check-text.ts';
import { cases } from '../../tools/cases.ts';
import { collectFrom, directoriesIn, parseIncident, readStory } from '../../tools/recorded-cases.ts';
import { night } from '../period-night.ts';
import { flood, logLine, startMs, wordOf } from './log-lines.ts';

const folder = mkdtempSync(join(tmpdir(), 'cuts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

function expectCut(of: Evidence): void {
  const bundled = parseBundleEvidence(JSON.stringify({ benchCheck: formatVersion, ...forOthers(of) }), 'bundle');
  for (const answer of [judgeEvidence(of), judgeEvidence(bundled)]) {
    expect(answer.exitCode).not.toBe(0);
    expect(answer.cuts?.length).toBeGreaterThan(0);
    const summary = renderCheck(answer, { width: 100_000, all: false }).toLowerCase();
    for (const cut of answer.cuts!) expect(summary).toContain(cut.toLowerCase());
  }
}

const healthy = `${flood('info', 200).join('\n')}\n`;
const log = saved('healthy.log', healthy);
const config = 'name: m1\ndata-dir: /var/lib/etcd\nlisten-client-urls: http://127.0.0.1:2379\n';
const dump = `==== START logs for container etcd of pod kube-system/etcd-cp1 ====\n${healthy}`;
const health = 'http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms\n';

it('the complete log, which the other tests truncate, passes', async () => {
  expect(judgeEvidence(await collectFrom(log)).verdict).toBe('PASS');
});

it('a truncated archive never passes', async () => {
  const tar = writeTar(new Map(['a', 'b', 'c'].map((name) => [`etcd-${name}.log`, healthy])), new Date());
  const end = fc.integer({ min: 2_000, max: tar.length - 2_000 });
  const property = fc.asyncProperty(end, fc.boolean(), fc.boolean(), async (bytes, isPacked, isLog) => {
    const start = tar.subarray(0, bytes);
    const path = saved('cut.tar', isPacked ? gzipSync(start) : start);
    expectCut(await collectFrom(...(isLog ? ['--log'] : []), path));
  });
  await fc.assert(property, { numRuns: cases(15, 300) });
});

it.each<[string, () => string[]]>([
  ['a log with a line of 2 MB', () => ['--log', saved('line.log', `${healthy}${'x'.repeat(2_200_000)}\n`)]],
  [
    'a truncated gzip file together with a complete log',
    () => [log, saved('cut.gz', gzipSync(healthy).subarray(0, 20))],
  ],
  ['a truncated kubectl cluster-info dump', () => [saved('dump.txt', dump)]],
  ['a truncated kubectl cluster-info dump that is passed with --log', () => ['--log', saved('dump.txt', dump)]],
  ['a file with 101 scrapes of /metrics', () => [log, saved('metrics.txt', 'etcd_server_has_leader 1\n'.repeat(101))]],
  ['etcdctl output of 50,000 lines', () => [log, saved('health.txt', health + '\n'.repeat(50_000))]],
  ['a 1.4 MB log of another program', () => [log, saved('app.txt', `${'served '.repeat(100)}\n`.repeat(2_000))]],
  ['a file with 201 configurations', () => [saved('all.txt', `${config}$ cat next\n`.repeat(201))]],
  [
    'a configuration that is eight directories deep',
    () => (saved('deep/1/2/3/4/5/6/7/8/etcd.yml', config), ['--config', dirname(saved('deep/etcd.yml', config))]),
  ],
  [
    'a log with 21 different fatal errors',
    () => [saved('fatal.log', Array.from({ length: 21 }, (_, i) => logLine(startMs, 'fatal', wordOf(i))).join('\n'))],
  ],
])('a check that reads its input only in part never passes, and says what was left out, given %s', async (_, words) => {
  expectCut(await collectFrom(...words()));
});

it('a period never passes if Prometheus no longer has data for its beginning', () => {
  const period = night({ hours: 2, change: () => false });
  const members = period.members.map((member) => {
    const series = Object.entries(member.series).map(([id, values]) => [
      id,
      values.map((value, i) => (i * period.range.step < 480 ? null : value)),
    ]);
    return { ...member, series: Object.fromEntries(series) as typeof member.series };
  });
  expect(judgeEvidence({ period }).verdict).toBe('PASS');
  expectCut({ period: { ...period, members } });
});

it('recorded evidence never passes when it is combined with a truncated input', () => {
  const recorded = directoriesIn('incidents/cases.tar.br').flatMap(([, files]) => files.get('evidence.json') ?? []);
  const story = readStory(new Map([['m.log', healthy]]));
  const cut = fc.constantFrom<Evidence>(
    { cuts: [{ kind: 'truncated', path: 'a.txt' }] },
    { story: { ...story, cutLines: 1 } },
    { story: { ...story, droppedEvents: 1 } },
  );
  const property = fc.property(fc.nat(), cut, (pick, added) => {
    expectCut(joinEvidence(parseIncident(recorded[pick % recorded.length]!), added));
  });
  fc.assert(property, { numRuns: cases(15, 500) });
});

it('of two copies of a log too large to keep in memory, only the additional lines of the later copy are read', async () => {
  const first = Buffer.from(healthy + `${'x'.repeat(1_000)}\n`.repeat(13_000));
  const later = Buffer.concat([first, Buffer.from('last\n')]);
  async function* sources() {
    for (const bytes of [first, later]) yield { path: 'm.log', origin: 'm', savedMs: startMs, open: () => [bytes] };
  }
  const read: Buffer[] = [];
  for await (const source of inOrder(sources())) for await (const chunk of source.open()) read.push(chunk);
  expect(Buffer.concat(read).equals(later)).toBe(true);
});
