/** Replays two suites that test/hosts/suite.test.ts saved. They are also the golden files of `suite.json` 1. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { summarizeTrips } from '../../src/bench/remote/link-probe.ts';
import { readSuite } from '../../src/bench/result/saved-suite.ts';
import type { SuiteResult } from '../../src/bench/result/suite.ts';
import { compareSuites } from '../../src/checks/suite/compare-suites.ts';
import { judgeSuite } from '../../src/checks/suite/suite-verdict.ts';
import { suiteJunit } from '../../src/report/junit.ts';
import { renderSuitePage } from '../../src/report/suite-html.ts';
import { renderSuite } from '../../src/report/suite-text.ts';

const root = mkdtempSync(join(tmpdir(), 'qb-suite-'));
afterAll(() => rmSync(root, { recursive: true }));

function open(name: string, edit = (json: string) => json) {
  const json = gunzipSync(readFileSync(`test/golden/suites/${name}.json.gz`)).toString();
  for (const [file, content] of Object.entries(JSON.parse(edit(json)) as object)) {
    mkdirSync(dirname(join(root, name, file)), { recursive: true });
    writeFileSync(join(root, name, file), JSON.stringify(content));
  }
  return readSuite(join(root, name));
}

const [pass, fail] = [await open('pass'), await open('fail')];
const criterion = (suite: SuiteResult, id: string) => judgeSuite(suite).criteria.find((each) => each.id === id);

it.each(Object.entries({ pass, fail }))('renders the %s', async (name, suite) => {
  const verdict = judgeSuite(suite);
  await expect(renderSuite(verdict, { width: 100, all: false })).toMatchFileSnapshot(`../golden/suites/${name}.txt`);
  expect(renderSuite(verdict, { width: 80, all: false }).trimEnd().split('\n').length).toBeLessThanOrEqual(28);
  expect(suiteJunit(verdict).match(/<testcase/g)).toHaveLength(verdict.criteria.length);
});

it('fails on a published limit only if it is binding', () => {
  const strict = { ...pass, limits: { ...pass.limits, 'fsync-p99': 0.01 } };
  expect(criterion(strict, 'fsync-p99')).toMatchObject({ status: 'warn', source: 'set for this run' });
  expect(judgeSuite(strict).exitCode).toBe(0);
  expect(judgeSuite({ ...strict, binding: ['fsync-p99'] })).toMatchObject({ exitCode: 1, deciding: 'fsync-p99' });
});

it.each(pass.steps.map(({ name }) => name))('does not pass without the step %s', (missing) => {
  const steps = pass.steps.map(({ name }) => ({ name, skipped: name === missing ? 'it was killed' : null }));
  const runs = new Map([...pass.runs].filter(([name]) => name !== missing));
  const verdict = judgeSuite({ ...pass, steps, runs, idle: missing === 'hosts' ? null : pass.idle });
  expect(verdict.verdict).toBe('INCONCLUSIVE');
  expect(suiteJunit(verdict)).toContain('<error');
});

it('does not pass on tmpfs', async () => {
  const suite = await open('pass', (json) => json.replaceAll('"ext4"', '"tmpfs"'));
  expect(judgeSuite(suite)).toMatchObject({ verdict: 'INCONCLUSIVE', deciding: 'storage' });
});

it('names both ends of a single bad link', () => {
  const links = pass.idle!.links.map((link) => (link.ends.includes(1) ? link : { ...link, p99Ms: 80 }));
  expect(criterion({ ...pass, idle: { ...pass.idle!, links } }, 'peer-rtt-p99')?.problem?.hosts).toEqual(['h1', 'h3']);
});

it('blames a slow interface on its host only', () => {
  const links = pass.idle!.links.map((link) => ({ ...link, bytesPerSec: link.ends.includes(0) ? 250e3 : 1e8 }));
  expect(criterion({ ...pass, idle: { ...pass.idle!, links } }, 'peer-bandwidth')).toMatchObject({
    values: ['2', '> 100', '> 100'],
    problem: { hosts: ['h1'] },
  });
});

it('does not suspect the disk of a throttled host', () => {
  const cpuQuota = { cores: 0.5, periods: 100, heldBack: 90 };
  const hosts = fail.idle!.hosts.map((each) => ({ ...each, host: { ...each.host, cpuQuota } }));
  const { problem } = criterion({ ...fail, idle: { ...fail.idle!, hosts } }, 'fsync-p99')!;
  expect(problem?.remedy).toContain('CPU throttling on h2');
});

it('counts a stalled probe as lost only if others overtook it', () => {
  const trips = (fromMs: number) => [
    { fromMs: 0, ms: 210 },
    { fromMs, ms: 1 },
  ];
  expect(summarizeTrips(trips(100))).toEqual({ lostShare: 0.5, p99Ms: 1 });
  expect(summarizeTrips(trips(211))).toEqual({ lostShare: 0, p99Ms: 210 });
});

it('ranks two suites only if they ran the same load', () => {
  const side = (name: string, suite: SuiteResult) => ({ name, suite, verdict: judgeSuite(suite) });
  expect(compareSuites(side('A', pass), side('B', fail))).toMatchObject({
    word: 'NOT SURE',
    meaning: 'A has the verdict PASS, and B has FAIL',
  });
  expect(compareSuites(side('A', pass), side('B', { ...fail, load: pass.load })).word).toBe('NOT SURE');
  const strict = { ...pass, limits: { ...pass.limits, 'fsync-p99': 0.01 }, binding: ['fsync-p99'] };
  expect(compareSuites(side('A', pass), side('B', strict)).word).toBe('WORSE');
});

it('keeps the names of hosts text', async () => {
  const suite = await open('fail', (json) => json.replaceAll('"h2"', '"<img>"'));
  const page = renderSuitePage(suite, judgeSuite(suite), new Map());
  expect([page.includes('&lt;img&gt;'), page.includes('<img>')]).toEqual([true, false]);
});

it('reads no step outside its directory', async () => {
  await expect(open('pass', (json) => json.replace('"name":"headroom"', '"name":"../fail/load"'))).rejects.toThrow(
    'valid name',
  );
});
