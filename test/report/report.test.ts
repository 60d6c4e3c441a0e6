import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { EarlyEnd, RunResult } from '../../src/bench/result/result.ts';
import { parseResult } from '../../src/bench/result/result-file.ts';
import { mergeParts } from '../../src/bench/parts/merge-parts.ts';
import type { ReportInput } from '../../src/report/report-input.ts';
import { renderHtml } from '../../src/report/html.ts';
import { lostMemberResult } from '../tools/sample-cluster.ts';
import { hostileResult, reportOf, sampleReport } from '../tools/sample-report.ts';
import { readPartsOf, samplePart } from '../tools/sample-parts.ts';
import { sampleResult, scenarios, type Scenario } from '../tools/sample-result.ts';
import { renderText } from '../tools/sample-report.ts';

const pages = new Map<Scenario, string>();

function pageOf(scenario: Scenario): string {
  const page = pages.get(scenario) ?? renderHtml(sampleReport(scenario));
  pages.set(scenario, page);
  return page;
}

const saved = new URL('golden/result.json', import.meta.url);

/** Rewritten with `npx vitest run test/report -u`; commit only a difference that you can explain. */
describe('a saved result', () => {
  const input = reportOf(parseResult(readFileSync(saved, 'utf8'), 'result.json'));

  it('renders to an HTML report that matches the golden file', async () => {
    await expect(renderHtml(input)).toMatchFileSnapshot('golden/report.html');
  });

  it('renders to a text report that matches the golden file', async () => {
    await expect(renderText(input)).toMatchFileSnapshot('golden/report.txt');
  });
});

describe('the sample benchmark result', () => {
  it.each(scenarios)('"%s" renders to a text report that matches its golden file', async (scenario) => {
    await expect(renderText(sampleReport(scenario))).toMatchFileSnapshot(`golden/${scenario}.txt`);
  });

  it.each(scenarios)('"%s" renders to an HTML report that loads no external resources', (scenario) => {
    const page = pageOf(scenario);
    expect(page).not.toMatch(/<(?:script|img|iframe|object|embed|audio|video|source)[^>]+src=/i);
    expect(page).not.toMatch(/@import|url\((?!#)/i);
    expect([...page.matchAll(/<link[^>]+href="([^"]*)"/g)].map((match) => match[1])).toEqual(['data:,']);
  });
});

it('the HTML report has a row for each part of a split load', () => {
  const parts = [1, 2].map((part) => samplePart(part, 3));
  const page = renderHtml(reportOf(mergeParts(readPartsOf(3, parts))));
  const [, table = ''] = /Parts of the load([\s\S]*?)<\/table>/.exec(page) ?? [];
  const cells = [...table.matchAll(/<td[^>]*>([^<]*)<\/td>/g)].map(([, cell]) => cell!.trim());
  expect(cells.filter((_, i) => i % 6 === 1)).toEqual(['host-1', 'host-2', '']);
  expect(cells.slice(-4)).toEqual(['–', '–', '–', 'no report was received']);
  expect(pageOf('pass')).not.toContain('Parts of the load');
});

describe('the HTML report', () => {
  const page = pageOf('slow-disk');
  const timeline = page.slice(page.indexOf('<div class="timeline">'), page.indexOf('<h2>Thresholds'));

  it('is identical when it is rendered again, and rendering does not modify its input', () => {
    const input = sampleReport('slow-disk');
    const before = JSON.stringify(input);
    expect(renderHtml(input)).toBe(page);
    expect(JSON.stringify(input)).toBe(before);
  });

  it('allows its own script by hash, and no other', () => {
    const scripts = [...page.matchAll(/<script>([\s\S]*?)<\/script>/g)].map((match) => match[1]!);
    const hashes = scripts.map((script) => `'sha256-${createHash('sha256').update(script).digest('base64')}'`);
    const policy = /Content-Security-Policy"\s+content="([^"]+)"/.exec(page)?.[1];
    expect(hashes).toHaveLength(1);
    expect(policy).toBe(`default-src 'none'; style-src 'unsafe-inline'; img-src data:; script-src ${hashes[0]}`);
  });

  it('has its sections in the order in which a reader needs them', () => {
    const headings = [...page.matchAll(/<h2>([^<]+)<\/h2>/g)].map((match) => match[1]);
    expect(headings).toEqual([
      'What to do next',
      'Key metrics',
      'Timeline',
      'Thresholds',
      'More charts',
      'Latency by percentile',
      'Load generator health',
      'Latency and service time',
      'Warnings and checks',
      'Environment',
      'Workload',
      'Repeat this run',
    ]);
    expect(page.indexOf('<h1>')).toBeLessThan(page.indexOf('<h2>'));
  });

  it('draws every chart twice, wide and narrow, on one time axis', () => {
    const strips = [...page.matchAll(/<figure class="strip"/g)].length;
    expect([...page.matchAll(/<svg class="wide"/g)]).toHaveLength(strips);
    expect([...page.matchAll(/<svg class="narrow"/g)]).toHaveLength(strips);
    const label = /text-anchor="middle"[^>]*translate\(([\d.]+) [\d.]+\)"[^>]*>(\d+:\d\d)</g;
    const drawings = timeline.split('<svg class="wide"').slice(1);
    const axes = drawings.map((svg) =>
      [...svg.split('</svg>')[0]!.matchAll(label)].map(([, x, text]) => `${text} at ${x}`).join(),
    );
    expect(axes[0]).toContain('0:10 at');
    expect(axes).toHaveLength(6);
    expect(new Set(axes).size).toBe(1);
  });

  it('marks leader changes in every chart, and labels them once per timeline', () => {
    expect([...timeline.matchAll(/stroke="var\(--leader\)"/g)]).toHaveLength(6 * 2 * 2);
    expect([...timeline.matchAll(/>new leader</g)]).toHaveLength(2 * 2);
  });

  it('has no duplicate element ids', () => {
    const ids = [...page.matchAll(/ id="([^"]+)"/g)].map((match) => match[1]);
    expect(new Set(ids).size).toBe(ids.length);
  });
});

describe('a round that stopped early', () => {
  const cut = { reason: 'bound-used-up', words: '--max-bytes was used up in phase "measure"' } as const;
  const endedBy = (result: RunResult, ends: readonly (EarlyEnd | null)[]): ReportInput =>
    reportOf({ ...result, rounds: result.rounds.map((round, at) => ({ ...round, earlyEnd: ends[at] ?? null })) });
  /** What stands above the key figures, without markup. */
  const verdictOf = (result: RunResult, ends: readonly (EarlyEnd | null)[]): string => {
    const [verdict] = renderHtml(endedBy(result, ends)).split('<h2>Key metrics');
    return verdict!.replace(/<style>.*?<\/style>|<[^>]+>/gs, '').replaceAll('&quot;', '"');
  };
  /** The lines about it on a terminal that is wide enough. */
  const textOf = (result: RunResult, ends: readonly (EarlyEnd | null)[]): readonly string[] =>
    renderText(endedBy(result, ends), { width: 1000 }).match(/\S.* stopped early: .*/g) ?? [];

  it('is reported next to the verdict, with the reason', () => {
    expect(verdictOf(sampleResult('pass'), [cut])).toContain(`The load stopped early: ${cut.words}.`);
    expect(verdictOf(sampleResult('pass'), [null])).not.toContain('stopped early');
    expect(textOf(sampleResult('pass'), [cut])).toEqual([`The load stopped early: ${cut.words}.`]);
    expect(textOf(sampleResult('pass'), [null])).toEqual([]);
  });

  it('is counted under its target', () => {
    const other = { ...cut, words: 'another bound was used up in phase "measure"' };
    const told = verdictOf(sampleResult('two-targets'), [cut, null, null, other, cut]);
    const [first, second, third] = told.split('stopped early');
    expect(first).toMatch(/2 of 3 rounds $/);
    expect(second).toContain(`: ${cut.words}.`);
    expect(second).toMatch(/1 of 3 rounds $/);
    expect(third).toContain(`: ${other.words}.`);
    expect(textOf(sampleResult('two-targets'), [cut, cut, null, other, cut])).toEqual([
      `2 of 3 rounds stopped early: ${cut.words}.`,
      `1 of 3 rounds stopped early: ${other.words}.`,
      `1 of 3 rounds stopped early: ${cut.words}.`,
    ]);
  });

  it('is not reported twice', () => {
    const result = sampleResult('pass');
    const phases = result.rounds[0]!.phases.filter((phase) => phase.warmUp);
    const unmeasured = { ...result, rounds: result.rounds.map((round) => ({ ...round, phases })) };
    expect(verdictOf(unmeasured, [cut]).split(cut.words)).toHaveLength(2);
    expect(textOf(unmeasured, [cut])).toEqual([]);
    const stopped = { reason: 'interrupted', words: 'interrupted' } as const;
    expect(verdictOf({ ...result, interrupted: 'SIGINT' }, [stopped])).not.toContain('stopped early');
    expect(textOf({ ...result, interrupted: 'SIGINT' }, [stopped])).toEqual([]);
  });
});

describe('a load whose errors are within the threshold', () => {
  it('is described as meeting the thresholds, not as sustained', () => {
    const result = sampleResult('pass');
    const errors = { Unavailable: 1 };
    const thresholds = { ...result.workload.thresholds, maxErrorFraction: 0.01 };
    const rounds = result.rounds.map((round) => ({
      ...round,
      phases: round.phases.map((phase) => ({ ...phase, errors })),
    }));
    const told = renderHtml(reportOf({ ...result, rounds, workload: { ...result.workload, thresholds } }));
    expect(told).toMatch(/1 of [\d,]+\srequests failed \(Unavailable 1\)/);
    expect(told).not.toContain('sustains');
  });
});

describe('a round that measured nothing', () => {
  it('shows no rate, rather than 0/s', () => {
    const result = sampleResult('pass');
    const [round] = result.rounds;
    const cut = { ...round!, round: 1, phases: round!.phases.filter((phase) => phase.warmUp) };
    const page = renderHtml(reportOf({ ...result, rounds: [round!, cut] }));
    expect(page).toMatch(/Throughput of each round\. etcd: 150\/s, –"/);
  });
});

describe('names that come from a result', () => {
  const input = reportOf(hostileResult());

  it('are never interpreted as HTML markup', () => {
    const page = renderHtml(input);
    expect(page).not.toContain('<script>alert');
    expect(page).not.toMatch(/<img/i);
    expect(page).not.toMatch(/\sonerror=(?![^<]*(?:&#39;|&quot;))/);
    expect([...page.matchAll(/<\/?script/g)]).toHaveLength(2 + 2 * (1 + input.curves.length)); // one timeline for all, one for each
    expect([...page.matchAll(/<\/?style/g)]).toHaveLength(2);
    expect(page).not.toMatch(/[\u0000\u001b]/);
  });

  it('never send control characters to a terminal', () => {
    expect(renderText(input)).not.toMatch(/[^\P{Cc}\n]/u);
  });
});

describe('a result with missing data', () => {
  const base = sampleResult('pass');
  const [round] = base.rounds;
  const phase = round!.phases[1]!;
  it.each([
    { what: 'no rounds', result: { ...base, rounds: [] } },
    { what: 'no targets', result: { ...base, targets: [], rounds: [] } },
    {
      what: 'no server metrics and no host samples',
      result: {
        ...base,
        rounds: [
          { ...round!, server: { ...round!.server, series: [] }, host: { source: 'none', samples: [], programs: [] } },
        ],
      },
    },
    {
      what: 'no buckets',
      result: { ...base, rounds: [{ ...round!, phases: [{ ...phase, timeline: { bucketMs: 500, buckets: [] } }] }] },
    },
    {
      what: 'one bucket',
      result: {
        ...base,
        rounds: [
          {
            ...round!,
            phases: [{ ...phase, timeline: { bucketMs: 60_000, buckets: phase.timeline.buckets.slice(0, 1) } }],
          },
        ],
      },
    },
    { what: 'only a warm-up', result: { ...base, rounds: [{ ...round!, phases: [round!.phases[0]!] }] } },
  ])('renders without NaN or undefined: $what', ({ result }) => {
    const input = reportOf(result);
    const page = renderHtml(input);
    expect(page).toContain('</html>');
    expect(page).not.toMatch(/NaN|undefined|Infinity/);
    expect(renderText(input)).not.toMatch(/NaN|undefined|Infinity/);
  });
});

describe('the report of a cluster that lost a member', () => {
  const page = renderHtml(reportOf(lostMemberResult(3)));

  it('shows which member was down, when, and for how long', () => {
    expect(page).toContain('10.0.0.5 was down for 8 s, from 0:25 to 0:33.');
    expect(page).toContain('0:24 to 0:25');
  });

  it('labels each chart line with its member', () => {
    const strips = page
      .split('<figure class="strip"')
      .filter((strip) => /<h3>(Members|WAL fsync latency|Backend commit latency)</.test(strip));
    expect(strips).toHaveLength(3);
    for (const strip of strips)
      for (const name of ['10.0.0.5', '10.0.0.6', '10.0.0.7']) expect(strip).toContain(`>${name}</text>`);
  });
});
