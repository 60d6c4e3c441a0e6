/**
 * Finds the programs that use the most CPU and write the most to disks, from /proc. Without this process and those that
 * it has started, and without threads of the kernel, which work for others.
 *
 * When a child ends, Linux adds all that it ever wrote to its parent. Of that only what the child wrote since it was last read is
 * new. In doubt nothing counts, because what others wrote can excuse a failure.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { CpuReading } from './other-cpu.ts';
import {
  parseChildFaults,
  parseCpuTimes,
  parsePaging,
  parseParentPid,
  parseProcessCpuSeconds,
  parseProcessName,
  parseStartTicks,
  parseWrittenBytes,
} from './proc-texts.ts';

/** All processes of one program together. */
export interface ProgramUse {
  /** Only the name, never the arguments: the process may be somebody else's. */
  readonly name: string;
  readonly cpuCores: number;
  /** To all disks. Null without permission: only root sees what other users write. */
  readonly writtenBytesPerSec: number | null;
}

export interface ProgramsUse {
  /** The busiest first, and after them those that write the most. */
  readonly programs: readonly ProgramUse[];
  /** All of them together. */
  readonly all: Omit<ProgramUse, 'name'>;
}

/** With more processes it measures nothing, because the measuring itself would need too much CPU. */
const processesMax = 2_000;
/** With more of them, it looks only at the start and at the end. */
const processesOftenMax = 500;
/** A process that lives longer than so many looks is read once in as many: its counters keep what it uses meanwhile. */
const looksOfNew = 10;
/** The pid of the kernel's thread that starts all others. */
const kernelPid = 2;

/** The counters of a process at one look. */
interface Counters {
  readonly name: string;
  readonly parentPid: number | null;
  /** Tells it from an earlier process with the same pid. */
  readonly startTicks: number | null;
  readonly seconds: number;
  readonly childFaults: number | null;
  readonly writtenBytes: number | null;
}

interface Process {
  last: Counters;
  looks: number;
  /** Null if it is not measured. */
  parent: Process | null;
  hasEnded: boolean;
  /** What its counter has gained while children ended, and how much of that is old or already counted. */
  gainedBytes: number;
  knownBytes: number;
}

interface Used {
  seconds: number;
  writtenBytes: number | null;
}

export class ProgramMeter {
  readonly #startMs: number;
  readonly #ownPid: number;
  readonly #used = new Map<string, Used>();
  /** Threads of the kernel. They are many, and live long. */
  readonly #ofKernel = new Set<string>();
  readonly #running = new Map<string, Process>();
  readonly #children = new Set<number>();
  #hasTooMany = false;

  /** `ownPid`: this process, or the one that has started others like it. */
  constructor(startMs: number, ownPid: number = process.pid) {
    this.#startMs = startMs;
    this.#ownPid = ownPid;
    this.#read('first');
  }

  /** This process, and all that it was seen to have started. */
  get ownPids(): readonly number[] {
    return [this.#ownPid, ...this.#children];
  }

  /** Call it once a second, to see processes that live for a few seconds only, such as those of a compiler. */
  look(): void {
    if (this.#running.size <= processesOftenMax) this.#read('some');
  }

  /** What was used since the start: the first `count` of each kind. Nothing without /proc. */
  finish(atMs: number, count: number): ProgramsUse {
    this.#read('all');
    // One that has ended during the last look may be in its parent already.
    for (const pid of this.#running.keys()) if (!existsSync(`/proc/${pid}`)) this.#end(pid);
    for (const process of this.#running.values()) this.#countChildren(process);
    if (this.#hasTooMany) this.#used.clear();
    const elapsedSeconds = (atMs - this.#startMs) / 1e3;
    const perSecond = ({ seconds, writtenBytes }: Used): Omit<ProgramUse, 'name'> => ({
      cpuCores: seconds / elapsedSeconds,
      writtenBytesPerSec: writtenBytes === null ? null : writtenBytes / elapsedSeconds,
    });
    const programs = [...this.#used].map(([name, used]) => ({ name, ...perSecond(used) }));
    const busiest = programs.toSorted((a, b) => b.cpuCores - a.cpuCores).slice(0, count);
    const writers = programs
      .filter((program) => !busiest.includes(program) && (program.writtenBytesPerSec ?? 0) > 0)
      .sort((a, b) => (b.writtenBytesPerSec ?? 0) - (a.writtenBytesPerSec ?? 0));
    const all = { seconds: 0, writtenBytes: null };
    for (const used of this.#used.values()) add(all, used);
    return { programs: [...busiest, ...writers.slice(0, count)], all: perSecond(all) };
  }

  /** `some`: only those that need a look now. Those that run at the `first` look count as old. */
  #read(which: 'first' | 'some' | 'all'): void {
    const pids = new Set(processIds());
    this.#hasTooMany ||= pids.size > processesMax;
    if (this.#hasTooMany) return;
    for (const pid of this.#running.keys()) if (!pids.has(pid)) this.#end(pid);
    for (const pid of this.#children) if (!pids.has(String(pid))) this.#children.delete(pid);
    for (const pid of pids) {
      const known = this.#running.get(pid);
      if (known !== undefined && ++known.looks > looksOfNew && which === 'some' && known.looks % looksOfNew !== 0)
        continue;
      const now = this.#countersOf(pid);
      if (now === null) continue;
      if (known !== undefined && known.last.startTicks !== now.startTicks) this.#end(pid);
      if (!this.#running.has(pid)) {
        const last = which === 'first' ? now : { ...now, seconds: 0, writtenBytes: 0 };
        const looks = which === 'first' ? looksOfNew : 1;
        this.#running.set(pid, { last, looks, parent: null, hasEnded: false, gainedBytes: 0, knownBytes: 0 });
      }
      if (which !== 'first') this.#count(this.#running.get(pid)!, now);
    }
    for (const process of this.#running.values()) {
      const parent = this.#running.get(String(process.last.parentPid));
      // A younger one has only got the pid of the parent.
      if (parent !== undefined && (parent.last.startTicks ?? 0) <= (process.last.startTicks ?? 0))
        process.parent = parent;
    }
  }

  /** Null for a process that is left out, or has ended. */
  #countersOf(pid: string): Counters | null {
    if (this.#ofKernel.has(pid) || pid === String(this.#ownPid)) return null;
    // A child that ends between the two files must be in the faults if it is in the bytes.
    const writtenBytes = parseWrittenBytes(readProc(`/proc/${pid}/io`));
    const stat = readProc(`/proc/${pid}/stat`);
    const [name, seconds, parentPid] = [parseProcessName(stat), parseProcessCpuSeconds(stat), parseParentPid(stat)];
    if (parentPid === kernelPid) this.#ofKernel.add(pid);
    if (parentPid === this.#ownPid) this.#children.add(Number(pid));
    if (name === null || seconds === null || parentPid === kernelPid || parentPid === this.#ownPid) return null;
    return {
      name,
      parentPid,
      seconds,
      writtenBytes,
      startTicks: parseStartTicks(stat),
      childFaults: parseChildFaults(stat),
    };
  }

  #count(process: Process, now: Counters): void {
    const { last } = process;
    const bytes = now.writtenBytes === null || last.writtenBytes === null ? null : now.writtenBytes - last.writtenBytes;
    const hasWaited = now.childFaults !== last.childFaults;
    if (hasWaited) process.gainedBytes += bytes ?? 0;
    this.#add(now.name, { seconds: now.seconds - last.seconds, writtenBytes: hasWaited && bytes !== null ? 0 : bytes });
    process.last = now;
  }

  #countChildren({ last, gainedBytes, knownBytes }: Process): void {
    if (gainedBytes > knownBytes) this.#add(last.name, { seconds: 0, writtenBytes: gainedBytes - knownBytes });
  }

  #end(pid: string): void {
    const process = this.#running.get(pid)!;
    this.#running.delete(pid);
    this.#countChildren(process);
    process.hasEnded = true;
    // Children that have ended since it was last read are in its bytes by now.
    const bytes = (process.last.writtenBytes ?? Infinity) + Math.max(0, process.knownBytes - process.gainedBytes);
    // Any ancestor may have adopted an orphan.
    const isOrphan = process.parent?.hasEnded === true;
    for (let heir = process.parent; heir !== null; heir = isOrphan ? heir.parent : null) heir.knownBytes += bytes;
  }

  #add(name: string, more: Used): void {
    const used = this.#used.get(name) ?? { seconds: 0, writtenBytes: null };
    this.#used.set(name, used);
    add(used, more);
  }
}

function add(sum: Used, { seconds, writtenBytes }: Used): void {
  sum.seconds += seconds;
  if (writtenBytes !== null) sum.writtenBytes = (sum.writtenBytes ?? 0) + writtenBytes;
}

/** For `OtherCpuMeter`. */
export function readCpu(ownPids: readonly number[]): CpuReading {
  const own = ownPids.flatMap((pid) => {
    const seconds = parseProcessCpuSeconds(readProc(`/proc/${pid}/stat`));
    return seconds === null ? [] : [[pid, seconds] as const];
  });
  return { host: parseCpuTimes(readProc('/proc/stat')), own: new Map(own) };
}

/** Null without /proc, or if the process has exited. */
export function readPaging(pid: number): ReturnType<typeof parsePaging> {
  return parsePaging(readProc(`/proc/${pid}/stat`), readProc(`/proc/${pid}/io`));
}

function processIds(): readonly string[] {
  try {
    return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

/** These files are in memory. To read them one by one takes a tenth of the CPU time that promises would. */
export function readProc(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return ''; // the process has ended, or belongs to somebody else
  }
}
