/** Plans random suites, gives their steps recorded measurements, and compares the reports with the workloads of those steps. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { parseResult } from '../../../src/bench/result/result-file.ts';
import { suiteDocument, type SuiteResult } from '../../../src/bench/result/suite.ts';
import { measuredMs } from '../../../src/bench/workload/shortened.ts';
import { parseSuite } from '../../../src/bench/workload/suite-file.ts';
import { readWorkload } from '../../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../../src/bench/workload/workload-overrides.ts';
import { measuredRate, type Workload } from '../../../src/bench/workload/workload.ts';
import { judgeSuite } from '../../../src/checks/suite/suite-verdict.ts';
import { defaultOptions, overridesAsGiven } from '../../../src/library/run/request.ts';
import { planSuite } from '../../../src/library/run/suite-plan.ts';
import { suiteJunit } from '../../../src/report/junit.ts';
import { renderSuitePage } from '../../../src/report/suite-html.ts';
import { renderSuite } from '../../../src/report/suite-text.ts';

const root = mkdtempSync(join(tmpdir(), 'qb-claims-'));
afterAll(() => rmSync(root, { recursive: true }));

const tiny = 'clients: 1\nphases: [{ name: load, arrival: { model: open, rate: 10 }, duration: 2s }]';
writeFileSync(join(root, 'tiny.yaml'), tiny);
writeFileSync(join(root, 'copy.yaml'), `name: xl\nthresholds: { maxLatency: 1s }\n${tiny}`);

const files = JSON.parse(gunzipSync(readFileSync('test/golden/suites/pass.json.gz')).toString()) as Record<
  string,
  object
>;
const recorded = parseResult(JSON.stringify(files['member-down/result.json']), 'result.json');
const saved = suiteDocument.parse(files['suite.json']);
const xl = await readWorkload('xl');

const changes = {
  none: {},
  ofWorkload: { workload: 's' },
  toNoThresholds: { workload: 'tiny.yaml' },
  toEditedCopy: { workload: 'copy.yaml' },
  ofRate: { set: { rateFactor: 0.1 } },
  ofValues: { set: { 'values.size': '8B' } },
  ofThreshold: { set: { 'thresholds.maxLatency': '1m' } },
  toStrictThreshold: { set: { 'thresholds.maxLatency': '1ms' } },
  ofAllThresholds: { set: { thresholds: {} } },
  byShortening: { set: { shorten: '2s' } },
  ofDuration: { set: { 'phases[1].duration': '2s' } },
};

interface Step {
  readonly name: string;
  readonly change: keyof typeof changes;
  readonly isSkipped: boolean;
}

/** The saved `load` is that of the file, as in the suites of version 1.0.0. */
async function runSuite(steps: readonly Step[], { isQuick = false, isEtcd = true } = {}) {
  const file = { load: 'xl', steps: Object.fromEntries(steps.map(({ name, change }) => [name, changes[change]])) };
  const source = { text: JSON.stringify(file), path: join(root, 'suite.yaml') };
  const options = { ...defaultOptions, workloadFile: source.path, targets: ['etcd:3'] };
  const request = { source, options, placement: null, command: ['bench', 'run'], testbedFlags: [] };
  const plan = await planSuite(parseSuite(source, noOverrides), request);
  const runs = plan.steps
    .filter((_, i) => !steps[i]!.isSkipped)
    .map(({ name, run }) => {
      const { workloadFile, overrides } = run!.options;
      return [
        name,
        { ...recorded, workload: run!.workload, workloadFile, overrides: overridesAsGiven(overrides) },
      ] as const;
    });
  const suite: SuiteResult = {
    ...{ ...saved, isQuick, isEtcd, load: 'workload xl', idle: null, runs: new Map(runs) },
    steps: steps.map(({ name, isSkipped }) => ({ name, skipped: isSkipped ? 'it was killed' : null })),
  };
  return { plan, suite, verdict: judgeSuite(suite) };
}

const essence = (workload: Workload) => [measuredRate(workload), workload.values, workload.thresholds];
const isXl = (workload: Workload) => isDeepStrictEqual(essence(workload), essence(xl));
const hasThresholds = ({ thresholds }: Workload) => Object.keys(thresholds).length > 0;
const namesXl = /workload xl(?! with| \(modified)/;

const anyStep = fc.record({
  name: fc.constantFrom('load', 'member-down', 'headroom', 'own', 'other'),
  change: fc.constantFrom(...(Object.keys(changes) as Step['change'][])),
  isSkipped: fc.nat(7).map((n) => n === 3),
});
const anySuite = fc.tuple(
  fc.uniqueArray(anyStep, { minLength: 1, maxLength: 3, selector: ({ name }) => name }),
  fc.record({ isQuick: fc.boolean(), isEtcd: fc.boolean() }),
);
type Case = [Step[], { isQuick: boolean; isEtcd: boolean }];
const step = (name: string, change: Step['change']): Step => ({ name, change, isSkipped: false });
const full = { isQuick: false, isEtcd: true };
const examples: [Case][] = [
  ...(Object.keys(changes) as Step['change'][]).map((change): [Case] => [[[step('own', change)], full]]),
  [[[step('load', 'none'), step('member-down', 'ofRate')], full]],
  [[[step('load', 'none'), step('member-down', 'toNoThresholds')], full]],
  [[[step('load', 'none')], { ...full, isEtcd: false }]],
  [[[step('load', 'none')], { ...full, isQuick: true }]],
];

it('a suite report mentions only the loads and thresholds that actually ran', async () => {
  const property = fc.asyncProperty(anySuite, async ([steps, how]) => {
    const { plan, suite, verdict } = await runSuite(steps, how);
    const ran = [...suite.runs].map(([name, { workload }]) => ({ name, workload }));
    const ofXl = ran.filter(({ workload }) => isXl(workload));
    const ranInFull = ofXl.some(({ workload }) => measuredMs(workload) === measuredMs(xl));
    const outputs = [
      verdict.meaning,
      renderSuite(verdict, { width: 1_000, all: false }).split('\n')[0]!,
      renderSuitePage(suite, verdict, new Map()).match(/<title>[^<]*/)![0],
      suiteJunit(verdict),
    ];
    if (ofXl.length === 0) for (const output of outputs) expect(output).not.toMatch(namesXl);
    if (!plan.steps.some(({ run }) => isXl(run!.workload))) expect(plan.load ?? '').not.toMatch(namesXl);
    if (verdict.verdict !== 'PASS') return;

    expect(ran).toHaveLength(steps.length);
    expect(ran.some(({ workload }) => hasThresholds(workload))).toBe(true);
    for (const { name, workload } of ran)
      if (!['own', 'other'].includes(name)) expect(hasThresholds(workload), name).toBe(true);
    if (!ranInFull && !how.isQuick) expect(verdict.meaning).not.toMatch(/workload xl(?! with| \()/);
    if (verdict.meaning.includes('ready')) expect(how).toEqual(full);
    if (verdict.meaning.includes('ready') && namesXl.test(verdict.meaning)) {
      const decisive = ran.filter(({ name }) => ['load', 'member-down'].includes(name));
      expect([ranInFull, decisive.every(({ workload }) => isXl(workload))]).toEqual([true, true]);
    }
  });
  await fc.assert(property, { examples, numRuns: 40 });
});

it.each<[string, Step['change'][], string]>([
  [
    'says "ready for workload xl" if one step ran it in full and another shortened it',
    ['none', 'byShortening'],
    'h1, h2 and h3 are ready for workload xl',
  ],
  [
    'names the reduced rate if the only step ran workload xl at a tenth of its rate',
    ['ofRate'],
    'are ready for workload xl with rateFactor=0.1',
  ],
  [
    'says "tested for 2 s" if the only step shortened workload xl',
    ['byShortening'],
    'passed the checks for workload xl (tested for 2 s)',
  ],
  [
    'names both workloads if one step ran workload xl and another ran an edited copy',
    ['none', 'toEditedCopy'],
    'passed the checks for workload xl and workload copy.yaml',
  ],
])('the headline of a benchmark suite %s', async (_, list, claim) => {
  const { verdict } = await runSuite(list.map((change, i) => step(`step${i}`, change)));
  expect(verdict.meaning).toContain(claim);
});
