import { expect, it } from 'vitest';
import { type CpuReading, OtherCpuMeter } from '../../src/metrics/other-cpu.ts';
import { readCpu } from '../../src/metrics/program-meter.ts';

/** Of two cores, after so many seconds; `busy`, `interrupts` and `own` are CPU seconds. */
function after(seconds: number, { busy = 0, interrupts = 0, own = 0, pid = 7 } = {}): CpuReading {
  const host = { busy: busy * 100, interrupts: interrupts * 100, ioWait: 0, steal: 0, total: seconds * 200 };
  return { host, own: new Map([[pid, own]]) };
}

for (const { what, used, limit = null, cores } of [
  { what: 'another process and a small load', used: { busy: 2, own: 0.2 }, cores: 1.75 },
  { what: "the kernel's work for a large load", used: { busy: 2, own: 1.4, interrupts: 0.3 }, cores: 0 },
  { what: 'another process and a load at its CPU limit', used: { busy: 2, own: 0.5 }, limit: 0.5, cores: 0 },
  { what: 'another process and a load below its CPU limit', used: { busy: 2, own: 0.2 }, limit: 0.5, cores: 1.75 },
  { what: 'a restarted server', used: { busy: 2, own: 0.1, pid: 8 }, cores: 0 },
])
  it(`the CPU use of processes other than the benchmark is measured as ${cores} cores, given ${what}`, () => {
    const meter = new OtherCpuMeter(limit, 2);
    expect(meter.sample(after(0))).toBeNull();
    expect(meter.sample(after(1, used))!.otherCores).toBeCloseTo(cores);
  });

it('the meter of CPU use by other processes detects a CPU burst that the mean over a second would hide', () => {
  const meter = new OtherCpuMeter(null, 2);
  meter.sample(after(0));
  for (const seconds of [0.2, 0.4, 0.6, 0.8]) meter.look(after(seconds, { busy: Math.min(0.8, 2 * seconds) }));
  expect(meter.sample(after(1, { busy: 0.8 }))).toEqual({ otherCores: 0.8, fullFraction: 0.4 });
});

it.runIf(process.platform === 'linux')(
  'reads the CPU time of this process, and skips a process that does not exist (needs /proc)',
  () => {
    expect([...readCpu([process.pid, 2 ** 30]).own.keys()]).toEqual([process.pid]);
  },
);
