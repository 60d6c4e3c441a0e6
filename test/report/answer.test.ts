/** The headline, the advice and the names in a report, and the width of its tables in a terminal. */
import { expect, it } from 'vitest';
import { headline } from '../../src/report/answer-html.ts';
import { renderHtml } from '../../src/report/html.ts';
import { shortLabels } from '../../src/report/words.ts';
import { reportOf, sampleReport } from '../tools/sample-report.ts';
import { sampleResult, scenarios } from '../tools/sample-result.ts';
import { renderText } from '../tools/sample-report.ts';

it('in a report, tables fit in 80 columns, however long the names are', () => {
  const result = sampleResult('pass');
  const name = Array.from({ length: 5 }, (_, i) => `https://etcd-${i}.example.com:2379`).join(',');
  const long = {
    ...result,
    targets: result.targets.map((target) => ({ ...target, name })),
    rounds: result.rounds.map((round) => ({ ...round, target: name })),
  };
  for (const input of [reportOf(long), ...scenarios.map(sampleReport)]) {
    const rows = renderText(input)
      .split('\n')
      .filter((line) =>
        /^(?:target|ratio|\S+ {2,}.*\d+ m?s {2,}|\S+ \/ \S+ {2,}| {2}(?:pass|fail) +[\w-]+ {2,})/.test(line),
      );
    expect(rows.length).toBeGreaterThan(1);
    for (const row of rows) expect(row.length, row).toBeLessThanOrEqual(80);
  }
});

it('the report shows the metrics of each phase if there are several phases', () => {
  const result = sampleResult('pass');
  const rounds = result.rounds.map((round) => {
    const measured = round.phases.find(({ warmUp }) => !warmUp)!;
    return { ...round, phases: [...round.phases, { ...measured, name: 'more <i>' }] };
  });
  const input = reportOf({ ...result, rounds });
  expect(renderHtml(input)).toContain('>more &lt;i&gt;</td>');
  expect(renderText(input)).toMatch(/^ {2}more <i> .*\/s/m);
  const { name } = result.rounds[0]!.phases.find(({ warmUp }) => !warmUp)!;
  const firstPhase = new RegExp(`^ {2}${name} .*/s`, 'm');
  expect(renderText(input)).toMatch(firstPhase);
  expect(renderText(sampleReport('pass'))).not.toMatch(firstPhase);
});

it('in a report, the only advice is about other processes when they used much of the host', () => {
  const result = sampleResult('slow-disk');
  const others = { cpuCores: 1.25, writtenBytesPerSec: 0 };
  const programs = [{ name: 'cc1plus', cpuCores: 1.2, writtenBytesPerSec: 0 }];
  const rounds = result.rounds.map((round) => ({ ...round, host: { ...round.host, programs, others } }));
  const noThresholds = { ...result, rounds, workload: { ...result.workload, thresholds: {} } };
  const [, next = ''] = renderHtml(reportOf(noThresholds)).split('<h2>What to do next</h2>');
  expect(/<p>([^<]+)<\/p>/.exec(next)?.[1]).toBe('Stop the other processes, and repeat the run.');
});

it('in a report, the automatic retry of a load is labelled "repeat"', () => {
  const result = sampleResult('pass');
  const [target] = result.targets;
  const twice = { ...result, targets: [target!, { ...target!, name: 'etcd, once more', confirms: 'etcd' }] };
  expect(shortLabels(twice, reportOf(twice).summaries)).toEqual(['etcd', 'repeat']);
});

it('the report shows the name of the run, if it has one', () => {
  expect(renderHtml(reportOf({ ...sampleResult('pass'), name: 'before <b>' }))).toContain('<b>before &lt;b&gt;</b>');
});

for (const { what, text, bold } of [
  { what: 'a whole short sentence', text: 'etcd carries this load.', bold: 'etcd carries this load.' },
  {
    what: 'only the part before a colon',
    text: 'Whether after is worse by more than 10 % is not sure: 8,120/s instead of 11,300/s, 0.3 to 0.74 times.',
    bold: 'Whether after is worse by more than 10 % is not sure: ',
  },
  {
    what: 'only the part before a parenthesis',
    text: 'etcd 3.6.4 has 1.26 times the p99 of etcd 3.7.1 (one round each: --rounds 5 shows how sure that is).',
    bold: 'etcd 3.6.4 has 1.26 times the p99 of etcd 3.7.1 ',
  },
  { what: 'no part of a long sentence without a break', text: `${'word '.repeat(30)}end.`, bold: '' },
])
  it(`the headline of an HTML report keeps all its words, and sets ${what} in large type`, () => {
    const markup = headline(text).text.replaceAll('\u00a0', ' ');
    expect(/^<h1>([^<]*)/.exec(markup)![1]).toBe(bold);
    expect(markup.replace(/<[^>]+>/g, '')).toBe(text);
  });
