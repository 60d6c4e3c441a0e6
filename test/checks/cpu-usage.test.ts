/** Who used the host's CPU in a run that saturates the host for 8 s, and then kills a member under a light load. */
import { expect, it } from 'vitest';
import type { RunResult, ServerSeries } from '../../src/bench/result/result.ts';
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
    remedy: 'Stop other processes',
  },
  {
    what: 'a host with a member that serves no metrics',
    series: [member(0.5), member(0.5), { ...member(0.5), samples: [] }],
    usage: 'generator 0.4 cores',
    remedy: 'Run bench on a different host',
  },
])('on $what: $usage', ({ series, usage, remedy }) => {
  const { findings } = documentOf(busyThenLight(series)).targets[0]!;
  expect(findings.find(({ id }) => id === 'host-cpu')).toMatchObject({
    evidence: `99 % of 2 CPUs busy: ${usage}`,
    remedy: expect.stringContaining(remedy) as string,
  });
});
