import { describe, expect, it } from 'vitest';
import { phaseResult } from '../../../src/bench/load/phase-result.ts';
import { LatencyRecorder, recordedValues } from '../../../src/bench/measure/histogram.ts';
import { mergeParts } from '../../../src/bench/parts/merge-parts.ts';
import type { PartReport } from '../../../src/bench/parts/part-report.ts';
import { checkResultShape } from '../../../src/bench/result/result-file.ts';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { readPartsOf, samplePart, samplePhases } from '../../tools/sample-parts.ts';

const [first, second, third] = [1, 2, 3].map((part) => samplePart(part, 3)) as [PartReport, PartReport, PartReport];
const merged = (...reports: readonly PartReport[]): RunResult => mergeParts(readPartsOf(3, reports));
const roundOf = ({ rounds }: RunResult) => rounds[0]!;
const loadOf = (result: RunResult) => roundOf(result).phases[1]!;

describe('the merged result of a load that is split across several processes (parts)', () => {
  const whole = merged(first, second, third);

  it('equals the result of one process that ran all load generator threads', () => {
    expect(checkResultShape(whole)).toBeNull();
    samplePhases.forEach((phase, at) => {
      const lanes = [first, second, third].flatMap(({ phases }) => phases[at]!.lanes);
      const context = { offsetMs: 20 + 200 * at, cpuUs: 3_000, stealFraction: 0, hostCpuFraction: 0.3 };
      const alone = phaseResult(phase, lanes, context);
      const generator = { ...alone.generator, cpuCores: expect.closeTo(alone.generator.cpuCores! / 3) as number }; // of one machine
      expect(roundOf(whole).phases[at]).toEqual({ ...alone, generator });
    });
    expect(loadOf(whole)).toMatchObject({ planned: 400, sent: 400, completed: 400, scheduledMs: 1_000 });
  });

  it('has a histogram of the values from all parts', () => {
    const recorder = new LatencyRecorder();
    for (const { load } of [first, second, third].flatMap(({ phases }) => phases[1]!.lanes)) {
      for (const { us, count } of recordedValues(load.operations[0]!.latency))
        for (let i = 0; i < count; i++) recorder.record(us);
    }
    const { latency } = loadOf(whole);
    expect([...recordedValues(latency)]).toEqual([...recordedValues(recorder.encode())]);
    recorder.free();
  });

  it('takes the server metrics from the first part, and the host metrics from the busiest part', () => {
    const { server, host, parts, cleanup } = roundOf(whole);
    const alone = roundOf(first.result);
    expect(server.series).toBe(alone.server.series);
    expect(server.cpuUsPerOp).toBeCloseTo((alone.server.cpuUsPerOp! * 134) / 400); // it has sent 134 of the 400 puts
    expect(whole.environment.hostname).toBe('host-3');
    expect(host.samples[0]!.atMs).toBe(alone.host.samples[0]!.atMs - 40); // its round had begun 40 ms earlier
    expect(cleanup).toBe(alone.cleanup);
    expect(parts).toMatchObject([
      { part: 1, hostname: 'host-1', roundTripsMs: [0.1], leftOut: null },
      { part: 2, hostname: 'host-2', roundTripsMs: [0.2], leftOut: null },
      { part: 3, hostname: 'host-3', roundTripsMs: [0.3], leftOut: null },
    ]);
    expect(parts!.reduce((sum, { achievedPerSec }) => sum + achievedPerSec!, 0)).toBeCloseTo(
      400 / (loadOf(whole).elapsedMs / 1e3),
    );
  });

  it('has a command line that reruns all parts', () => {
    const command = ['bench', 'run', 'xl', '--part', '1/3', '--run-id=7f3a', '--rate', '400'];
    const typed = { ...first, result: { ...first.result, command } };
    expect(merged(typed, second, third).command).toEqual(['bench', 'run', 'xl', '--rate', '400', '--parts', '3']);
  });
});

describe('merging the incomplete results of a load that is split across processes (parts)', () => {
  it('omits a part that sent no report, and a part whose report is unreadable', () => {
    const result = mergeParts({
      ...readPartsOf(3, [first]),
      unreadable: new Map([[2, '1 of its 9 lines is missing']]),
    });
    expect(roundOf(result).parts!.map(({ leftOut }) => leftOut)).toEqual([
      null,
      '1 of its 9 lines is missing',
      'no report was received',
    ]);
    expect(roundOf(result)).toMatchObject({
      server: { cpuUsPerOp: null },
      cleanup: { keysLeft: null, error: 'no report was received from the part that deletes the keys' },
    });
  });

  it('omits an interrupted part, unless all parts were interrupted', () => {
    const earlyEnd = { reason: 'interrupted', words: 'interrupted' } as const;
    const stopped = (part: number) =>
      samplePart(part, 3, { stopMs: 300, result: { interrupted: 'SIGTERM' }, round: { earlyEnd } });
    const one = merged(first, stopped(2), third);
    expect(one.interrupted).toBeNull();
    expect(roundOf(one)).toMatchObject({ earlyEnd: null, parts: [{}, { leftOut: 'it was interrupted' }, {}] });
    expect(loadOf(one)).toMatchObject({ scheduledMs: 1_000, completed: 266 });
    const all = merged(stopped(1), stopped(2), stopped(3));
    expect(all.interrupted).toBe('SIGTERM');
    expect(roundOf(all)).toMatchObject({ earlyEnd, parts: [{ leftOut: null }, { leftOut: null }, { leftOut: null }] });
  });

  it('includes a part that ended early, and names it', () => {
    const earlyEnd = { reason: 'connections-lost', words: 'all connections were lost' } as const;
    const result = merged(first, samplePart(2, 3, { stopMs: 300, round: { earlyEnd } }), third);
    expect(roundOf(result).earlyEnd).toEqual({ ...earlyEnd, words: 'all connections were lost (part 2)' });
    expect(roundOf(result).parts![1]!.leftOut).toBeNull();
    expect(loadOf(result).scheduledMs).toBe(1_000);
  });

  it('yields no server metrics when the first part is missing', () => {
    const result = merged(second, third);
    expect(roundOf(result).server).toMatchObject({
      cpuUsPerOp: null,
      series: [{ unavailable: 'no report was received from part 1, which collects the server metrics', samples: [] }],
    });
    expect(checkResultShape(result)).toBeNull();
  });

  it('rejects parts that ran different workloads', () => {
    const workload = { ...second.result.workload, clients: 7 };
    const other = { ...second, result: { ...second.result, workload } };
    expect(() => merged(first, other)).toThrow('part 2 used a different workload or different endpoints than part 1');
  });
});
