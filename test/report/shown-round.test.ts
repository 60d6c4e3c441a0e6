import { expect, it } from 'vitest';
import { sideBySide } from '../../src/bench/result/side-by-side.ts';
import { renderHtml } from '../../src/report/html.ts';
import { type Changes, healthy, run } from '../checks/run-cases.ts';
import { reportOf } from '../tools/sample-report.ts';
import { p99 } from '../tools/simulated-runs.ts';

function pageOf(...changes: readonly Changes[]): string {
  const rounds = changes.map((each, round) => ({ ...run(each).rounds[0]!, round }));
  const thresholds = { maxP99Ms: 100, minRatePerSec: 90 };
  return renderHtml(reportOf(run({ thresholds, run: { rounds, roundsAsked: rounds.length } })));
}

it.each<Changes & { what: string }>([
  { what: 'latency', phase: p99(900) },
  { what: 'rate', phase: { completed: 1_000 } },
  { what: 'errors', phase: { errors: { Unavailable: 600 } } },
  { what: 'crash', round: { earlyEnd: { reason: 'server-ended', words: 'etcd exited' } } },
])('of three benchmark rounds, the HTML report charts the one that is worst because of its $what', (worst) => {
  expect(pageOf({}, { phase: p99(110) }, worst)).toContain('round 3 of 3, the worst round.');
});

it('if all rounds pass, the HTML report charts the one whose throughput is closest to the mean', () => {
  expect(pageOf({}, { phase: p99(50) })).toContain('round 1 of 2, whose throughput is closest to the mean.');
});

it('the HTML report names the leader among remote members, and charts their hosts', () => {
  const { server, host } = healthy.rounds[0]!;
  const series = ['h1', 'h2'].map((name) => ({
    ...server.series[0]!,
    endpoint: `http://${name}:2379`,
    samples: server.series[0]!.samples.map((sample) => ({ ...sample, isLeader: name === 'h2' })),
    host,
  }));
  const page = pageOf({}, { phase: p99(900), round: { server: { ...server, series } } });
  expect(page).toContain('round 2 of 2 (led by h2)');
  expect(page).toMatch(/CPU usage of the members\S+ hosts over time, percent of all cores: h1, h2/);
  expect(page).toContain('CPU usage of the load generator');
});

it('the HTML report charts only the first run and the last 15 of many saved runs, and says so', () => {
  const runs = Array.from({ length: 18 }, (_, i) => ({ name: `run-${i + 1}`, result: run({}) }));
  const page = renderHtml(reportOf(sideBySide(runs)));
  const charted = [...page.matchAll(/<summary>(run-\d+)<\/summary>/g)].map(([, name]) => name);
  expect(charted).toEqual(runs.map(({ name }) => name).toSpliced(1, 2));
  expect(page).toContain('Only the first and the last 15 of 18 targets have a timeline here.');
}, 60_000);
