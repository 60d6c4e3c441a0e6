/**
 * Tests how the host's CPU usage is attributed to the server, the load generator and other processes. The run saturates
 * the host for 8 s, and then kills a member under a light load.
 */
import { expect, it } from 'vitest';
import type { RunResult, ServerSeries } from '../../src/bench/result/result.ts';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import { describeCpuUsage } from '../../src/checks/run/generator-checks.ts';
import { documentOf } from '../tools/sample-report.ts';
import { run } from './run-cases.ts';

/** A member that uses `busyCores` for 8 s, and then 0.1 cores. Its counter restarts in second `restartedAt`. */
function member(busyCores: number, restartedAt = Infinity): ServerSeries {
  const [series] = run({}).rounds[0]!.server.series;
  const used = (second: number): number => busyCores * Math.min(second, 8) + 0.1 * Math.max(0, second - 8);
  const samples = Array.from({ length: 22 }, (_, second) => {
    const cpuSecondsTotal = used(second) - (second < restartedAt ? 0 : used(restartedAt));
    return { ...series!.samples[5]!, atMs: second * 1_000, cpuSecondsTotal };
  });
  return { ...series!, samples };
}

function busyThenLight(series: readonly ServerSeries[]): RunResult {
  const [{ phases, server }] = run({}).rounds as [RunResult['rounds'][number]];
  const phase = (offsetMs: number, elapsedMs: number, cpuCores: number, hostCpuFraction: number) => {
    return { ...phases[0]!, offsetMs, elapsedMs, generator: { ...phases[0]!.generator, cpuCores, hostCpuFraction } };
  };
  // The mean over both phases, without the restarted member: 0.57 cores.
  const perRequest = { cpuUsPerOp: 1_000, cpuUsPerOpFromProc: null };
  return run({
    round: {
      phases: [phase(0, 8_000, 0.4, 0.99), phase(8_000, 13_000, 0.1, 0.2)],
      server: { ...server, ...perRequest, series },
    },
  });
}

it.each([
  {
    what: 'an otherwise idle host',
    series: [member(0.5), member(0.5), member(0.5, 18)],
    usage: 'server 1.5 cores, generator 0.4 cores, everything else 0.08 cores',
    remedy: 'Run bench on a different host',
  },
  {
    what: 'a host that is shared with invisible processes',
    series: [member(0.1), member(0.1), member(0.1, 18)],
    usage: 'server 0.3 cores, generator 0.4 cores, everything else 1.28 cores',
    remedy: 'Stop the other processes',
  },
  {
    what: 'a host with a member that serves no metrics',
    series: [member(0.5), member(0.5), { ...member(0.5), samples: [] }],
    usage: 'generator 0.4 cores, everything else 1.58 cores',
    remedy: 'Run bench on a different host',
  },
])('the CPU usage on $what is reported as: $usage', ({ series, usage, remedy }) => {
  const { findings } = documentOf(busyThenLight(series)).targets[0]!;
  expect(findings.find(({ id }) => id === 'host-cpu')).toMatchObject({
    evidence: `99 % of 2 CPUs busy: ${usage}`,
    remedy: expect.stringContaining(remedy) as string,
  });
});

function onMachines(...machines: readonly number[]) {
  const hosts = machines.map((machine) => ({ name: 'h', address: '', cores: 2, memoryBytes: 0, machine, disks: [] }));
  return { placement: { kind: 'ssh', generator: null, hosts, links: [] } } as const;
}

it.each([
  [
    'another process uses part of the remaining CPU',
    {},
    { java: 0.3 },
    'server 1 core, generator 0.4 cores, java 0.3 cores, everything else 0.28 cores',
  ],
  [
    'another process reports more CPU than remains',
    {},
    { java: 0.9 },
    'server 1 core, generator 0.4 cores, java 0.58 cores',
  ],
  [
    'an existing etcd cluster runs on the same host',
    { kind: 'endpoints' },
    { etcd: 0.9 },
    'generator 0.4 cores, etcd 0.9 cores, everything else 0.68 cores',
  ],
  [
    'an existing etcd cluster runs on other hosts',
    { kind: 'endpoints', sharesHost: false },
    {},
    'generator 0.4 cores, everything else 1.58 cores',
  ],
  [
    'both members that were started over SSH share the host of the load generator',
    onMachines(0, 0),
    { etcd: 1 },
    'generator 0.4 cores, etcd 1 core, everything else 0.58 cores',
  ],
  [
    'only one of two members that were started over SSH shares the host of the load generator',
    onMachines(0, 1),
    {},
    'generator 0.4 cores, everything else 1.58 cores',
  ],
] as const)(
  'the CPU usage of a saturated host is split into parts that add up to the total when %s',
  (_, changes, others, usage) => {
    const result = busyThenLight([member(0.5), member(0.5)]);
    const programs = Object.entries<number>(others).map(([name, cpuCores]) => ({ name, cpuCores }));
    const rounds = result.rounds.map((round) => ({ ...round, host: { ...round.host, programs } }));
    const evidence = {
      ...result,
      rounds,
      target: { ...result.targets[0]!, ...changes },
      summary: summarizeRun(result)[0]!,
    };
    expect(describeCpuUsage(evidence, 0.99)).toBe(`99 % of 2 CPUs busy: ${usage}`);
  },
);

it("the server's CPU usage is not understated if the kernel has sampled too little CPU time", () => {
  const result = busyThenLight([member(0.1)]);
  const evidence = { ...result, target: result.targets[0]!, summary: summarizeRun(result)[0]! };
  expect(describeCpuUsage(evidence, 0.21)).toBe('25 % of 2 CPUs busy: server 0.1 cores, generator 0.4 cores');
});
