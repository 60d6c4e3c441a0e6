import { expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import { renderHtml } from '../../src/report/html.ts';
import { healthy } from '../checks/run-cases.ts';
import { reportOf } from '../tools/sample-report.ts';
import { load } from '../tools/simulated-runs.ts';

function soak(minutes: number): RunResult {
  const { server } = healthy.rounds[0]!;
  const samples = Array.from({ length: minutes + 1 }, (_, minute) => ({
    ...server.series[0]!.samples[5]!,
    atMs: minute * 60_000,
    compactionPauseMsTotal: 40 * Math.floor(minute / 5),
    snapshotSecondsTotal: 3 * Math.floor(minute / 17),
    defragSecondsTotal: 20 * Math.floor(minute / 47),
  }));
  const phase = { elapsedMs: minutes * 60_000, scheduledMs: minutes * 60_000 };
  return load('soak', { phase, round: { server: { ...server, series: [{ ...server.series[0]!, samples }] } } });
}

it.each([
  { minutes: 120, counts: { compaction: 24, snapshot: 7, defragmentation: 2 } },
  { minutes: 480, counts: { compaction: 96, snapshot: 28, defragmentation: 10 } },
])(
  'the HTML report of a $minutes minute soak test charts every compaction, snapshot and defragmentation',
  ({ minutes, counts }) => {
    const page = renderHtml(reportOf(soak(minutes)));
    const { strips } = JSON.parse(/\{"end":[^<]+/.exec(page)![0]) as { strips: [string, unknown[]][][] };
    expect(Object.fromEntries(strips.flat().map(([name, points]) => [name, points.length]))).toMatchObject(counts);
  },
);
