/** When a watcher counts as lagging, and which requests and scrapes belong to the periods before and during its lag. */
import { expect, it } from 'vitest';
import { withWatcherLag } from '../../../src/bench/experiment/lag-result.ts';
import type { EventResult, ServerSeries } from '../../../src/bench/result/result.ts';
import { run } from '../../checks/run-cases.ts';
import { documentOf } from '../../tools/sample-report.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const round = sampleResult('pass').rounds[0]!;
const event: EventResult = {
  ...{ action: 'stall-watch', role: 'leader', words: '', endpoint: 'a', error: null },
  ...{ fromMs: 2_000, toMs: 6_000, writesStoppedMs: 10, p50Ms: 1 },
};

/** In second `i`, counted from 1, the median latency is `i` ms and the highest is ten times that. */
const buckets = [1, 2, 3, 4, 5, 6, 7].map((ms) => ({
  ...{ offered: 9, completed: 9, errors: 0 },
  ...{ p50Ms: ms, p90Ms: ms, p99Ms: ms, maxMs: 10 * ms },
}));
const phase = { ...round.phases[0]!, warmUp: false, offsetMs: 0, dueTimeline: { bucketMs: 1_000, buckets } };

/** One scrape at the end of each second. The memory grows by `bytes` per second. */
function member(endpoint: string, bytes: number, slow: readonly (number | null)[]): ServerSeries {
  const series = round.server.series[0]!;
  const samples = slow.map((slowWatchers, i) => ({
    ...series.samples[0]!,
    ...{ atMs: (i + 1) * 1_000, rssBytes: (i + 1) * bytes, slowWatchers },
  }));
  return { ...series, endpoint, samples };
}

function measured(slow: readonly (number | null)[], earlier: readonly EventResult[] = []): EventResult {
  const series = [member('b', 1, [0, 0, 1, 1, 1, 1, 1]), member('a', 100, slow)];
  return withWatcherLag([...earlier, event], [phase], series).at(-1)!;
}

it('the lagging-watcher drill compares latency and memory before and while the watcher lags', () => {
  expect(measured([0, 0, 0, 1, 1, 1, 0])).toMatchObject({
    error: null,
    lag: {
      laggedMs: 3_000,
      before: { p50Ms: 1, maxMs: 20, rssBytes: 200, othersRssBytes: 2 },
      during: { p50Ms: 5, maxMs: 60, rssBytes: 600, othersRssBytes: 6 },
    },
  });
});

it('the lagging-watcher drill ends the lag period when the watcher has caught up', () => {
  expect(measured([0, 0, 1, 0, 0, 0, 0]).lag).toMatchObject({ laggedMs: 2_000, during: { maxMs: 40 } });
});

it('the lagging-watcher drill reports no baseline values if an earlier injected fault was still in effect', () => {
  const { lag } = measured([0, 0, 1, 1, 1, 1, 0], [{ ...event, action: 'slow', fromMs: 0, toMs: 3_000 }]);
  expect(lag!.before).toEqual({ p50Ms: null, maxMs: null, rssBytes: null, othersRssBytes: null });
});

function verdictOn(measuredEvent: EventResult): string {
  const drill = { events: [measuredEvent], quietP50Ms: 1, acknowledged: 9, checked: 9, lost: 0, lostKeys: [] };
  const events = [{ atMs: 0, action: event.action, member: 'leader', durationMs: 4_000 } as const];
  const workload = { ...run({}).workload, events };
  return documentOf(run({ round: { drill: { ...drill, equalAfterMs: 1 } }, run: { workload } })).targets[0]!.verdict;
}

for (const { name, slow, laggedMs, verdict } of [
  { name: 'the watcher lagged', slow: [0, 0, 1, 1, 1, 1, 0], laggedMs: 4_000, verdict: 'MEASURED' },
  { name: 'only another member had a slow watcher', slow: [0, 0, 0, 0, 0, 0, 0], laggedMs: 0, verdict: 'INCONCLUSIVE' },
  { name: 'another watcher was already slow', slow: [1, 1, 1, 1, 1, 1, 1], laggedMs: 0, verdict: 'INCONCLUSIVE' },
  {
    name: 'the slow-watcher metric is missing',
    slow: [null, null, null, null],
    laggedMs: undefined,
    verdict: 'INCONCLUSIVE',
  },
]) {
  it(`the lagging-watcher drill gives the verdict ${verdict} if ${name}`, () => {
    const result = measured(slow);
    expect([result.lag?.laggedMs, verdictOn(result)]).toEqual([laggedMs, verdict]);
  });
}
