/** Real runs of etcd 3.7.1 on two cores, each with a misleading symptom. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { parseResult } from '../../src/bench/result/result-file.ts';
import { errorsByBucket } from '../../src/bench/result/unsent.ts';
import { renderHtml } from '../../src/report/html.ts';
import { renderRun } from '../../src/report/run-text.ts';
import { timeFrame } from '../../src/report/timeline-series.ts';
import { hostileResult, renderText, reportOf } from '../tools/sample-report.ts';

function load(path: string) {
  return reportOf(
    parseResult(gunzipSync(readFileSync(new URL(`../${path}.json.gz`, import.meta.url))).toString(), path),
  );
}

const summaryOf = (input: ReturnType<typeof load>, width = 1_000) => renderRun(input, { width, all: false });
const xl = load('golden/runs/cpu-bound-xl');

it('the report of a run blames the CPUs for a throughput ceiling, and not a slow fsync after the load', () => {
  expect(summaryOf(xl)).toMatch(/^FAIL .* 5,061 of 15,000 puts\/s .*: the CPUs are the bottleneck\n/);
  expect(summaryOf(xl)).not.toMatch(/fsync|SSD|warn/);
  expect(xl.verdict.targets[0]!.causes.map(({ id }) => id)).toEqual(['host-cpu']);
});

it('the report of a run counts unsent requests at the time when they were due, separately from errors', () => {
  expect(summaryOf(xl)).toContain('137,799 never sent');
  expect(renderText(xl)).not.toMatch(/DeadlineExceeded|too many errors/);
  const { unsent, failed } = errorsByBucket(xl.result.rounds[0]!.phases[1]!);
  expect([unsent.findIndex(Boolean), unsent.findLastIndex(Boolean), Math.max(...failed)]).toEqual([58, 149, 0]);
});

it('the report of a run marks the failing values in HTML, and shows the chart of the cause expanded', () => {
  const page = renderHtml(xl);
  const marked = [...page.matchAll(/<dt>([^<]*)<\/dt>\s*<dd class="bad">/g)].map(([, label]) => label);
  expect(marked).toEqual(['throughput', 'max latency', 'standard deviation', 'never sent']);
  expect(page.split('More charts')[0]).toContain('<h3>CPU</h3>');
});

it.each([
  ['compaction', /own compaction blocked writes for 2\.97 s/, /paused VM|did not respond/, 'compaction, 2.97 s'],
  ['defragmentation', /took 7\.27 s/, /hung for up to|election/, '1. leader defragmented in 7.27 s'],
])(
  'the report of a run attributes a stall to the %s that caused it, and says how long that took on the server',
  (name, right, wrong, mark) => {
    const input = load(`golden/runs/${name}`);
    expect(summaryOf(input)).toMatch(right);
    expect(renderText(input, { width: 1_000 })).not.toMatch(wrong);
    expect(timeFrame(input.result.rounds[0]!, input.curves[0]!).events.map(({ names }) => names[0])).toEqual([mark]);
  },
);

it('the report of a run calls a disk slower if the whole confidence interval of the ratio is below 1', () => {
  expect(summaryOf(load('golden/runs/slower-wal-disk'))).toMatch(/^MEASURED +Keep the WAL .* is slower, with 0\.89/);
});

it('the report of a run estimates what a run of the built-in server implies for etcd', () => {
  expect(summaryOf(load('docs/examples/recorded/run-s'))).toMatch(
    /enough CPU: an estimated .*\n.*run s --target etcd\n/,
  );
  const targets = xl.result.targets.map((target) => ({ ...target, kind: 'embedded' as const }));
  const firstLine = (result: typeof xl.result) => summaryOf(reportOf(result), 100).split('\n')[0];
  expect(firstLine({ ...xl.result, targets })).toMatch(/^FAIL .*etcd would probably fail/);
  const workload = { ...xl.result.workload, thresholds: { maxErrorFraction: 1 } };
  expect(firstLine({ ...xl.result, targets, workload })).toMatch(/^PASS .*etcd would probably fail/);
  expect(firstLine({ ...xl.result, workload })).not.toContain('probably');
  expect(firstLine(load('docs/examples/recorded/run-s').result)).not.toContain('probably');
});

it('the report of a run does not count cores that other processes used as available to etcd', () => {
  // Of 2 CPUs, the load generator used 0.2 cores, and everything else 0.62.
  expect(summaryOf(load('docs/examples/recorded/run-s'))).toContain('left 1.2 for the server');
});

it.each(['run-s', 'run-xl', 'timeouts', 'disk-placement', 'leader-loss', 'gate'])(
  'the terminal summary of the recorded example run "%s" fits on one screen',
  (name) => {
    const footerLines = 3;
    const lines = summaryOf(load(`docs/examples/recorded/${name}`), 80)
      .trimEnd()
      .split('\n');
    expect(lines.length + footerLines).toBeLessThanOrEqual(name.startsWith('run-') ? 25 : 40);
  },
);

it('the report of a run prints no control character from a name', () => {
  expect(summaryOf(reportOf(hostileResult()))).not.toMatch(/[^\P{Cc}\n]/u);
});
