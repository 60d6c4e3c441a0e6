/**
 * Tests the report for two targets that were measured in alternating rounds: how the targets are labelled, and which
 * advice follows.
 */
import { expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { savedMetrics } from '../../../src/bench/result/saved-metrics.ts';
import { targetLabels } from '../../../src/bench/result/target-labels.ts';
import { jsonSummary } from '../../../src/checks/verdicts/json-summary.ts';
import { judgeRun } from '../../../src/checks/verdicts/run-verdict.ts';
import { renderHtml } from '../../../src/report/html.ts';
import { inTurns, roundsAt } from '../../tools/sample-comparisons.ts';
import { documentOf, renderText, reportOf } from '../../tools/sample-report.ts';

const usual = roundsAt([1, 1.01, 0.99]);
const slow = roundsAt([0.5, 0.51, 0.5]);

function withServer(run: RunResult, change: { readonly cpuUs?: number; readonly fsyncMs?: number }): RunResult {
  const rounds = run.rounds.map(({ server, ...round }) => {
    const series = server.series.map((each) => {
      return {
        ...each,
        samples: each.samples.map((at) => ({ ...at, walFsyncP99Ms: change.fsyncMs ?? at.walFsyncP99Ms })),
      };
    });
    return { ...round, server: { ...server, series, cpuUsPerOpFromProc: change.cpuUs ?? server.cpuUsPerOpFromProc } };
  });
  return { ...run, rounds };
}

it.each([
  { typed: ['etcd', 'etcd@/new'], versions: ['3.4.23', '3.7.1'], labels: ['etcd 3.4.23', 'etcd 3.7.1'] },
  { typed: ['etcd@/old', 'etcd@/new'], versions: ['3.7.1', '3.7.1'], labels: ['etcd@/old', 'etcd@/new'] },
  { typed: ['etcd@/old', 'etcd@/new'], versions: ['3.6.4', null], labels: ['etcd 3.6.4', 'etcd@/new'] },
  {
    typed: ['etcd@/new', 'etcd:3@/new'],
    versions: ['3.7.1', '3.7.1'],
    labels: ['etcd 3.7.1', 'etcd 3.7.1 (3 members)'],
  },
  { typed: ['etcd', 'etcd:3'], versions: ['3.7.1', '3.7.1'], labels: ['etcd', 'etcd:3'] },
])(
  'a report labels the compared targets $typed, which run the versions $versions, as $labels',
  ({ typed, versions, labels }) => {
    const [round] = usual.rounds;
    const targets = typed.map((name) => ({ ...usual.targets[0]!, name }));
    const rounds = typed.map((target, i) => ({
      ...round!,
      target,
      server: { ...round!.server, version: versions[i]! },
    }));
    expect(targetLabels({ targets, rounds })).toEqual(labels);
  },
);

it('the text labels targets by version, JSON and metrics keep the typed names, and a disk warning is not the advice', async () => {
  const result = inTurns(withServer(usual, { fsyncMs: 30 }), withServer(slow, { fsyncMs: 30, cpuUs: 120 }));
  const input = reportOf(result);
  const text = renderText(input, { width: 1_000 });
  expect(text).toMatch(/^MEASURED {2}etcd 3\.6\.4 has [\d.]+ times the throughput of etcd 3\.7\.1/);
  expect(text.match(/\/opt\/new/g)).toHaveLength(1); // which says what the label stands for
  const advice = 'etcd 3.7.1 uses more CPU per request';
  expect(text.trimEnd().split('\n').at(-1)).toContain(advice);
  const [firstScreen = ''] = renderHtml(input).split('<h2>Key metrics');
  expect(firstScreen.match(/\/opt\/new/g)).toHaveLength(1);
  expect(firstScreen.split('What to do next')[1]).toMatch(new RegExp(`^</h2>\\s*<p>${advice}[^<]*</p>\\s*</div>`));
  const typed = result.targets.map(({ name }) => name);
  const document = documentOf(result);
  expect(document.targets.map(({ target }) => target)).toEqual(typed);
  expect(jsonSummary(result, input.summaries, document, '').targets.map(({ name }) => name)).toEqual(typed);
  expect(await savedMetrics(result, 'run')).not.toContain('3.7.1');
});

it.each([
  {
    what: 'points to WAL fsyncs if the second target is worse and its fsyncs are slower',
    after: withServer(slow, { fsyncMs: 30 }),
    remedy: /^etcd 3.7.1 waits longer for WAL fsync/,
  },
  {
    what: 'says how to find the reason if the second target is worse for no known reason',
    after: slow,
    remedy: /^to find out why etcd 3.7.1 is worse/,
  },
  {
    what: 'says that the second target is better if it has twice the throughput',
    after: roundsAt([2, 2, 2.01]),
    remedy: /^etcd 3.7.1 is better on this workload/,
  },
  {
    what: 'prefers neither target if their throughput is the same',
    after: roundsAt([1.01, 1, 1]),
    remedy: /no reason to prefer either/,
  },
])('the advice after a comparison of two targets $what', ({ after, remedy }) => {
  expect(judgeRun(inTurns(usual, after)).remedy).toMatch(remedy);
});

it('the report explains why three non-overlapping rounds are not conclusive, and suggests more rounds', () => {
  const { meaning, facts, next } = judgeRun(inTurns(usual, roundsAt([0.9, 0.3, 0.6])));
  expect(meaning).toMatch(/^not sure yet whether etcd 3.6.4 and etcd 3.7.1 differ: /);
  expect(facts[0]).toBe(
    'every round of etcd 3.7.1 is worse than every round of etcd 3.6.4, but with only 3 rounds each, this may be chance',
  );
  expect(next).toMatch(/^bench run put-max --target .* --rounds 9$/);
});
