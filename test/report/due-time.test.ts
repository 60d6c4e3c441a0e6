/** A stall appears in the charts when it began, with a label if its cause was measured. */
import { expect, it } from 'vitest';
import { PhaseRecorder } from '../../src/bench/load/recorder.ts';
import { mergeDueTimelines, mergeTimelines } from '../../src/bench/measure/timeline.ts';
import { errorsWhenDue } from '../../src/bench/result/unsent.ts';
import { spikeMarks } from '../../src/report/spike-marks.ts';
import { bucketPoints, hasDueTimes, whenDue } from '../../src/report/timeline-series.ts';
import { Code } from '../../src/wire/status.ts';
import { run } from '../checks/run-cases.ts';

/** 1,000 requests of 2 ms per second. One that is due at 10 s hangs for 5 s, and fails. */
function stalledRound() {
  const recorder = new PhaseRecorder(false, [{ op: 'put' }], [], null, 5e6);
  for (let dueUs = 0; dueUs < 30e6; dueUs += 1e3) recorder.ended(0, Code.OK, dueUs + 2e3, 2e3, 2e3, 2e3);
  recorder.ended(0, Code.DeadlineExceeded, 15e6, 5e6, 5e6, 5e6);
  const report = recorder.report();
  const phase = { offsetMs: 0, timeline: mergeTimelines([report.timeline]), ...mergeDueTimelines([report]) };
  const [round] = run({ phase }).rounds;
  return { ...round!, phases: round!.phases.filter(({ warmUp }) => !warmUp) };
}

const round = stalledRound();
const secondsOfSpikes = (shown: typeof round) =>
  bucketPoints(whenDue(shown), 'maxMs').flatMap(([atSec, ms]) => (ms! > 1_000 ? Math.floor(atSec) : []));

it('the timeline chart plots latency and failures at the time when each request was scheduled to be sent', () => {
  expect([hasDueTimes(round), secondsOfSpikes(round)]).toEqual([true, [10]]);
  const [phase] = round.phases;
  expect(errorsWhenDue(phase!).failed.indexOf(1) * phase!.dueTimeline!.bucketMs).toBe(10_000);
});

it('the timeline chart plots a result of version 1.0.0, which has no scheduled send times, at its saved times', () => {
  const saved = { ...round, phases: round.phases.map((phase) => ({ ...phase, dueTimeline: undefined })) };
  expect([hasDueTimes(saved), secondsOfSpikes(saved)]).toEqual([false, [15]]);
});

it.each([
  ['is labelled with a slow fsync that ended at the same time', 15_500, 4_800, [10]],
  ['is not labelled with a slow fsync that happened at another time', 25_500, 4_800, []],
  ['is not labelled with an fsync that is too short to explain it', 15_500, 300, []],
])('on the timeline chart, a latency spike %s', (_, atMs, walFsyncP99Ms, seconds) => {
  const series = round.server.series.map((each) => ({
    ...each,
    samples: [{ ...each.samples[0]!, atMs, walFsyncP99Ms }],
  }));
  const marks = spikeMarks(whenDue({ ...round, server: { ...round.server, series } }), true, []);
  expect(marks.map(({ atSec }) => Math.floor(atSec))).toEqual(seconds);
});

it('the timeline chart labels a latency spike with the member that did not respond', () => {
  const { endpoint } = round.server.series[0]!;
  const outage = { round: 0, endpoint, kind: 'silent', led: true, fromMs: 10_000, toMs: 15_000 } as const;
  expect(spikeMarks(whenDue(round), true, [], [outage]).map(({ atSec }) => Math.floor(atSec))).toEqual([10]);
});

it.each([
  [
    'is attributed to other processes that saturated the CPUs only during the spike',
    (second: number) => second >= 10 && second < 15,
    [10],
  ],
  ['is not attributed to other processes that saturated the CPUs throughout the run', () => true, []],
])('on the timeline chart, a latency spike %s', (_, isFull, seconds) => {
  const samples = Array.from({ length: 30 }, (_sample, second) => ({
    ...round.host.samples[0]!,
    ...{ atMs: 1e3 * (second + 1), cpuFraction: isFull(second) ? 1 : 0.3, otherCores: isFull(second) ? 1.5 : 0 },
  }));
  const marks = spikeMarks(whenDue({ ...round, host: { ...round.host, samples } }), true, []);
  expect(marks.map(({ atSec }) => Math.floor(atSec))).toEqual(seconds);
});
