import { expect, it } from 'vitest';
import type { Probe } from '../../../src/bench/result/result.ts';
import { judgeRun } from '../../../src/checks/verdicts/run-verdict.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const busy = { cpuFraction: 0.97, memberCpuCores: 1, diskBusyFraction: 0.1 };
const idle = { walFsyncP99Ms: 1, backendCommitP99Ms: 2, peerRoundTripMs: null };
const tried = (value: number, more: Partial<Probe> = {}): Probe => ({
  ...{
    ratePerSec: 100,
    achievedPerSec: 100,
    p99Ms: 20,
    errorFraction: 0,
    holds: true,
    value,
    busy: { ...busy, ...idle },
  },
  ...more,
});
const tooMuch = { holds: false, broken: 'p99 300 ms, limit 100 ms' };

it.each([
  {
    parameter: { name: 'nodes', value: 1000 },
    probes: [tried(1000, tooMuch), tried(1000, { again: true }), tried(2000), tried(4000, tooMuch)],
    found: 2000,
    says: [
      'sustains 2,000 nodes, with a p99 of',
      '1,000 nodes: yes, with headroom: 2 times as much was sustained for ',
      'fails at 4,000 nodes (p99 300 ms',
    ],
  },
  {
    parameter: { name: 'speed', value: 1 },
    probes: [tried(1), tried(2), tried(4, tooMuch), tried(2.4)],
    found: 2.4,
    says: [
      'sustains 2.4 times this load',
      'fails at 4 times this load (p99 300 ms, limit 100 ms): cause unknown, CPU 97 % busy',
    ],
  },
])(
  'a capacity search over the workload parameter $parameter.name reports the highest sustained value, and why a higher value failed',
  ({ parameter, probes, found, says }) => {
    const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 20_000 };
    const search = { goal, parameter, probes: [...probes, tried(found, { confirms: true })] };
    const { recommendation } = judgeRun({ ...sampleResult('pass'), search });
    const text = [recommendation?.advice, ...(recommendation?.details ?? [])].join('\n');
    for (const words of says) expect(text).toContain(words);
    expect(recommendation?.rows.filter(({ chosen }) => chosen)).toHaveLength(1);
  },
);

const whole = { confirms: true } as const;
const othersTook = 'other processes used 1 of 2 cores';

it.each([
  {
    what: 'no if a full run at 1,000 nodes failed',
    probes: [tried(800, whole), tried(1000, { ...whole, ...tooMuch })],
    verdict: 'PASS',
    answer: 'no',
    says: 'no; the highest load sustained for 1 minute was 800 nodes',
  },
  {
    what: 'not sure if the run at 1,000 nodes failed while other processes used the CPU',
    probes: [tried(800, whole), tried(1000, { ...whole, ...tooMuch, othersTook })],
    verdict: 'PASS',
    answer: 'unsure',
    says: 'not sure; the highest load sustained for 1 minute was 800 nodes',
  },
  {
    what: 'not sure if the run at 1,000 nodes failed only because requests were sent late',
    probes: [tried(900, whole), tried(1000, { ...whole, ...tooMuch, wasOnlyLate: true })],
    verdict: 'PASS',
    answer: 'unsure',
    says: 'not sure; the highest load sustained for 1 minute was 900 nodes',
  },
  {
    what: 'yes, without headroom, if 1,000 nodes passed and 1,100 failed',
    probes: [tried(1000, whole), tried(1100, { ...whole, ...tooMuch })],
    verdict: 'PASS',
    answer: 'yes',
    says: 'yes, sustained for 1 minute, but the search did not show that a higher load passes',
  },
  {
    what: 'not sure if only a short trial passed, and no full run',
    probes: [tried(4000), tried(3600, { ...whole, ...tooMuch })],
    verdict: 'INCONCLUSIVE',
    answer: 'unsure',
    says: 'not sure; no full run passed',
  },
])(
  'asked whether the server sustains 1,000 Kubernetes nodes, a capacity search answers $what',
  ({ probes, verdict, answer, says }) => {
    const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 20_000 };
    const judged = judgeRun({
      ...sampleResult('pass'),
      search: { goal, parameter: { name: 'nodes', value: 1000 }, probes },
    });
    expect([judged.verdict, judged.recommendation?.sizing?.answer]).toEqual([verdict, answer]);
    expect(judged.recommendation?.sizing?.headline).toContain(`1,000 nodes: ${says}`);
  },
);
