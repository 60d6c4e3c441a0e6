/** Replays two suites that test/hosts/suite.test.ts saved. They are also the golden files of `suite.json` 1. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { summarizeTrips } from '../../src/bench/remote/link-probe.ts';
import type { Probe } from '../../src/bench/result/result.ts';
import type { SuiteResult } from '../../src/bench/result/suite.ts';
import { readWorkload } from '../../src/bench/workload/workload-file.ts';
import { compareSuites } from '../../src/checks/suite/compare-suites.ts';
import { judgeSuite } from '../../src/checks/suite/suite-verdict.ts';
import { describeLoad } from '../../src/checks/suite/tested-loads.ts';
import { checkSameHosts, settledSteps } from '../../src/library/run/resume.ts';
import { suiteJunit } from '../../src/report/junit.ts';
import { renderSuitePage } from '../../src/report/suite-html.ts';
import { renderSuite } from '../../src/report/suite-text.ts';
import { text } from '../../src/troubles/text/suite.gen.ts';
import { openSavedSuite, purchaseFor, requirements } from '../tools/saved-suites.ts';

const root = mkdtempSync(join(tmpdir(), 'qb-suite-'));
afterAll(() => rmSync(root, { recursive: true }));

const open = (name: string, edit?: (json: string) => string) => openSavedSuite(root, name, edit);

const [pass, fail] = [await open('pass'), await open('fail')];
const criterion = (suite: SuiteResult, id: string) => judgeSuite(suite).criteria.find((each) => each.id === id);

it.each(Object.entries({ pass, fail }))(
  'the report of the recorded suite "%s" matches its golden file',
  async (name, suite) => {
    const verdict = judgeSuite(suite);
    await expect(renderSuite(verdict, { width: 100, all: false })).toMatchFileSnapshot(`../golden/suites/${name}.txt`);
    expect(renderSuite(verdict, { width: 80, all: false }).trimEnd().split('\n').length).toBeLessThanOrEqual(28);
    expect(suiteJunit(verdict).match(/<testcase/g)).toHaveLength(verdict.criteria.length);
  },
);

it('exceeding a published limit fails a suite only if the limit is marked as binding', () => {
  const strict = { ...pass, limits: { ...pass.limits, 'fsync-p99': 0.01 } };
  expect(criterion(strict, 'fsync-p99')).toMatchObject({ status: 'warn', source: 'set for this run' });
  expect(judgeSuite(strict).exitCode).toBe(0);
  expect(judgeSuite({ ...strict, binding: ['fsync-p99'] })).toMatchObject({ exitCode: 1, deciding: 'fsync-p99' });
});

it.each(pass.steps.map(({ name }) => name))(
  'a benchmark suite is inconclusive if its step "%s" was skipped',
  (missing) => {
    const steps = pass.steps.map(({ name }) => ({ name, skipped: name === missing ? 'it was killed' : null }));
    const runs = new Map([...pass.runs].filter(([name]) => name !== missing));
    const verdict = judgeSuite({ ...pass, steps, runs, idle: missing === 'hosts' ? null : pass.idle });
    expect(verdict.verdict).toBe('INCONCLUSIVE');
    expect(suiteJunit(verdict)).toContain('<error');
  },
);

it('a suite is inconclusive if the data was on tmpfs', async () => {
  const suite = await open('pass', (json) => json.replaceAll('"ext4"', '"tmpfs"'));
  expect(judgeSuite(suite)).toMatchObject({ verdict: 'INCONCLUSIVE', deciding: 'storage' });
});

it('a single bad link is reported with the hosts at both ends', () => {
  const links = pass.idle!.links.map((link) => (link.ends.includes(1) ? link : { ...link, p99Ms: 80 }));
  expect(criterion({ ...pass, idle: { ...pass.idle!, links } }, 'peer-rtt-p99')?.problem?.hosts).toEqual(['h1', 'h3']);
});

it('a slow network interface is blamed only on its own host', () => {
  const links = pass.idle!.links.map((link) => ({ ...link, bytesPerSec: link.ends.includes(0) ? 250e3 : 1e8 }));
  expect(criterion({ ...pass, idle: { ...pass.idle!, links } }, 'peer-bandwidth')).toMatchObject({
    values: ['2', '> 100', '> 100'],
    problem: { hosts: ['h1'] },
  });
});

it('slow fsyncs on a CPU-throttled host are attributed to the throttling, not to the disk', () => {
  const cpuQuota = { cores: 0.5, periods: 100, heldBack: 90 };
  const hosts = fail.idle!.hosts.map((each) => ({ ...each, host: { ...each.host, cpuQuota } }));
  const { problem } = criterion({ ...fail, idle: { ...fail.idle!, hosts } }, 'fsync-p99')!;
  expect(problem?.remedy).toContain('CPU throttling on h2');
});

it('a delayed network probe counts as lost only if later probes overtook it', () => {
  const trips = (fromMs: number) => [
    { fromMs: 0, ms: 210 },
    { fromMs, ms: 1 },
  ];
  expect(summarizeTrips(trips(100))).toEqual({ lostShare: 0.5, p99Ms: 1 });
  expect(summarizeTrips(trips(211))).toEqual({ lostShare: 0, p99Ms: 210 });
});

it('two suites are ranked only if they ran the same load', () => {
  const side = (name: string, suite: SuiteResult) => ({ name, suite, verdict: judgeSuite(suite) });
  expect(compareSuites(side('A', pass), side('B', fail))).toMatchObject({
    word: 'NOT SURE',
    meaning: 'A has the verdict PASS, and B has FAIL',
  });
  expect(compareSuites(side('A', pass), side('B', { ...fail, load: pass.load })).word).toBe('NOT SURE');
  const strict = { ...pass, limits: { ...pass.limits, 'fsync-p99': 0.01 }, binding: ['fsync-p99'] };
  expect(compareSuites(side('A', pass), side('B', strict)).word).toBe('WORSE');
});

it('the comparison of two passing suites with different loads has the headline PASS', () => {
  const side = (name: string, suite: SuiteResult) => ({ name, suite, verdict: judgeSuite(suite) });
  const answer = compareSuites(side('A', pass), side('B', { ...pass, isQuick: !pass.isQuick }));
  expect([answer.verdict, answer.word]).toEqual(['PASS', undefined]);
});

it.each([100, 900, 5_000, 20_000])(
  "the hosts recommended for %i/s would pass the suite's own hardware checks",
  (neededPerSec) => {
    const { cores, memoryGib, diskGib, writeIops, networkMegabits } = purchaseFor({ ...pass, neededPerSec }).buy;
    const size = { cores, memoryBytes: 0.95 * memoryGib * 2 ** 30, freeBytes: 0.9 * diskGib * 2 ** 30 };
    const cpuQuota = { cores, periods: 0, heldBack: 0 };
    const hosts = pass.idle!.hosts.map((each) => ({ ...each, host: { ...each.host, ...size, cpuQuota } }));
    const [findings] = judgeSuite({ ...pass, neededPerSec, idle: { ...pass.idle!, hosts } }).hostFindings;
    const statuses = ['cores', 'memory', 'free-space', 'cpu-quota'].map(
      (id) => findings!.find((each) => each.id === id)!.status,
    );
    expect(statuses).toEqual(Array(4).fill('pass'));
    expect(writeIops).toBeGreaterThanOrEqual(requirements.recommended.writeIops);
    expect(networkMegabits * 125e3).toBeGreaterThanOrEqual(requirements.recommended.networkBytesPerSec);
  },
);

it('a suite reports no request rate for a closed loop', async () => {
  const s = await readWorkload('s');
  const workload = { ...s, phases: s.phases.map((phase) => ({ ...phase, arrival: { model: 'closed' } as const })) };
  const step = { name: 'load', workload, workloadFile: 'closed.yaml', overrides: [] };
  expect(describeLoad([step]).at(-1)).toContain(text.load.closedLoop);
});

it('sizes that the run could not determine are marked as minimums', () => {
  expect(purchaseFor(pass).unsized).toEqual([]);
  const purchase = purchaseFor(pass, { memoryBytes: null, databaseBytes: null, writeIops: null });
  expect(purchase).toMatchObject({
    unsized: ['memoryGib', 'diskGib', 'writeIops'],
    buy: { memoryGib: 8, diskGib: 20 },
  });
  expect(renderSuitePage(pass, { ...judgeSuite(pass), purchase }, new Map()).match(/<b>≥ /g)).toHaveLength(3);
});

const trial = (value: number, holds: boolean, more = {}) => ({ value, holds, ...more }) as Probe;

it.each([
  [
    'the highest passed and the lowest failed trial as its bounds',
    [trial(400, true), trial(800, false), trial(600, true)],
    { low: 600, high: 800 },
  ],
  ['no upper bound if no trial failed', [trial(400, true), trial(800, true)], { low: 800, high: null }],
  [
    'no upper bound if a failed trial passed when repeated',
    [trial(400, false), trial(400, true)],
    { low: 400, high: null },
  ],
  [
    'the failed rate as the upper bound, even if a higher rate passed',
    [trial(400, false), trial(800, true)],
    { low: 200, high: 400 },
  ],
  [
    'no upper bound if a trial failed only because the load generator fell behind',
    [trial(400, true), trial(800, false, { wasOnlyLate: true })],
    { low: 400, high: null },
  ],
  ['no bounds if a trial failed while other processes were busy', [trial(400, false, { othersTook: 'a build' })], null],
])("a suite's search for the maximum load reports %s", (_, probes, expected) => {
  const steps = [...pass.steps, { name: 'ceiling', skipped: null }];
  const { verdict, ceiling } = judgeSuite({
    ...pass,
    steps,
    ceiling: { parameter: 'nodes', value: 200, trialMs: 20_000, probes },
  });
  expect([verdict, ceiling && { low: ceiling.low, high: ceiling.high }]).toEqual(['PASS', expected]);
});

it('--resume repeats an interrupted step, but neither a failed step nor the idle test', () => {
  expect(settledSteps(fail)).toEqual(expect.arrayContaining(['hosts', 'load']));
  expect(judgeSuite(fail, 'saved').next).toBeNull();
  const runs = new Map([...pass.runs, ['headroom', { ...pass.runs.get('headroom')!, interrupted: 'SIGINT' }]]);
  const stopped = { ...pass, runs, interrupted: 'SIGINT' };
  expect(pass.steps.filter(({ name }) => !settledSteps(stopped).includes(name))).toMatchObject([{ name: 'headroom' }]);
  expect(judgeSuite(stopped, 'saved').next).toMatch(/ --resume saved$/);
});

it('--resume is rejected if the hardware of a host has changed', () => {
  const survey = pass.placement!;
  expect(() => checkSameHosts(pass, survey, '')).not.toThrow();
  const hosts = survey.hosts.with(1, { ...survey.hosts[1]!, cores: 64 });
  expect(() => checkSameHosts(pass, { ...survey, hosts }, '')).toThrow(/ h2$/);
});

it('host names are escaped in the HTML report', async () => {
  const suite = await open('fail', (json) => json.replaceAll('"h2"', '"<img>"'));
  const page = renderSuitePage(suite, judgeSuite(suite), new Map());
  expect([page.includes('&lt;img&gt;'), page.includes('<img>')]).toEqual([true, false]);
});

it("a step name in suite.json cannot point outside the suite's directory", async () => {
  await expect(open('pass', (json) => json.replace('"name":"headroom"', '"name":"../fail/load"'))).rejects.toThrow(
    'valid name',
  );
});
