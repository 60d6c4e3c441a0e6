/**
 * Measures the CPU time that neither bench nor its servers had. That shows other programs where they have no names: in a
 * container, or on a build server with private process ids.
 *
 * In doubt nothing counts, because what others take can excuse a failure. Interrupts are left out, and so is a share for
 * the threads of the kernel that work for the load.
 */
import { sum } from '../base/sum.ts';
import { type CpuTimes, ticksPerSec } from './proc-texts.ts';

/** Since the last sample. */
export interface OtherCpu {
  readonly otherCores: number;
  /** The share of the time in which no core was idle. A mean does not show short bursts. */
  readonly fullFraction: number;
}

/** Threads of the kernel write and sync for a program: at most this much beside its own CPU time. */
export const kernelShare = 0.25;

/** How often to look. Linux counts in steps of 10 ms, so a shorter time says little. */
export const lookMs = 200;
/** From this share on, of the cores or of a CPU limit, nothing is left. */
const fullShare = 0.9;

/** The counters at one moment. */
export interface CpuReading {
  readonly host: CpuTimes | null;
  /** The CPU seconds of bench and its servers, by process id. */
  readonly own: ReadonlyMap<number, number>;
}

export class OtherCpuMeter {
  readonly #limitCores: number | null;
  readonly #cpuCount: number;
  #sampled: CpuReading | null = null;
  #looked: CpuTimes | null = null;
  #fullTicks = 0;

  /** `limitCores` is the CPU limit of bench's control group; null without one. */
  constructor(limitCores: number | null, cpuCount: number) {
    this.#limitCores = limitCores;
    this.#cpuCount = cpuCount;
  }

  /** Call it every `lookMs`. */
  look({ host }: CpuReading): void {
    const before = this.#looked;
    this.#looked = host;
    if (before === null || host === null) return;
    const ticks = host.total - before.total;
    if (host.busy + host.steal - before.busy - before.steal >= fullShare * ticks) this.#fullTicks += ticks;
  }

  /** Null the first time, and without /proc. */
  sample(now: CpuReading): OtherCpu | null {
    this.look(now);
    const [before, fullTicks] = [this.#sampled, this.#fullTicks];
    this.#sampled = now;
    this.#fullTicks = 0;
    if (!before?.host || now.host === null || now.host.total <= before.host.total) return null;
    const ticks = now.host.total - before.host.total;
    const coresOf = (used: number): number => (used / ticks) * this.#cpuCount;
    const all = coresOf(now.host.busy - now.host.interrupts - before.host.busy + before.host.interrupts);
    const own = coresOf(sum([...now.own], ([pid, seconds]) => seconds - (before.own.get(pid) ?? 0)) * ticksPerSec);
    // At its limit the load gets no more, whatever others leave. And what an ended process has used is unknown.
    const isAtLimit = own >= fullShare * (this.#limitCores ?? Infinity);
    const hasEnded = [...before.own.keys()].some((pid) => !now.own.has(pid));
    const otherCores = isAtLimit || hasEnded ? 0 : Math.max(0, all - (1 + kernelShare) * own);
    return { otherCores, fullFraction: fullTicks / ticks };
  }
}
