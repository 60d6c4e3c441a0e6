/** What the other processes of a host use, from two samples of all of them. */
import { sum } from '../../base/sum.ts';
import { kilobytes, parseCounter, parseProcessName, parseStatFields, ticksPerSec } from '../../metrics/proc-texts.ts';
import type { Host } from '../host.ts';
import { processIds } from '../tcp-sockets.ts';
import { type Cgroup, isInside, ownerOf } from './cgroups.ts';
import { printable } from './meter.ts';
import type { Neighbour } from './resource-evidence.ts';

export interface ProcessSample {
  readonly pid: number;
  readonly parent: number;
  readonly name: string;
  /** The CPU on which it ran last. */
  readonly lastCpu: number;
  readonly residentPages: number;
  /** These counters include the children that it has waited for, so that a loop of short commands is seen. */
  readonly cpuSeconds: number;
  readonly ioBytes: number;
}

/** By pid and start time, because pids are reused. */
export type ProcessTable = ReadonlyMap<string, ProcessSample>;

const processesMax = 4_096;
const batchSize = 64;

export async function sampleProcesses(host: Host): Promise<ProcessTable> {
  const pids = (await processIds(host)).slice(-processesMax);
  const table = new Map<string, ProcessSample>();
  const add = async (pid: number): Promise<void> => {
    const stat = await host.read(`/proc/${pid}/stat`);
    const { field } = parseStatFields(stat);
    // Kernel threads have no address space. They write back the data of others.
    if (field(23) === 0) return;
    const io = await host.read(`/proc/${pid}/io`);
    table.set(`${pid} ${field(22)}`, {
      ...{ pid, parent: field(4), name: parseProcessName(stat) ?? '', lastCpu: field(39), residentPages: field(24) },
      cpuSeconds: sum([14, 15, 16, 17], field) / ticksPerSec,
      ioBytes: parseCounter(io, 'read_bytes') + parseCounter(io, 'write_bytes'),
    });
  };
  for (let i = 0; i < pids.length; i += batchSize) await Promise.all(pids.slice(i, i + batchSize).map(add));
  return table;
}

/** The last sample of each process, with its counters as rates per second. */
export function ratesBetween(before: ProcessTable, after: ProcessTable, seconds: number): readonly ProcessSample[] {
  const exited = [...before].flatMap(([key, sample]) => (after.has(key) ? [] : sample));
  // A parent inherits the whole count of a child that exits, with that of the child's own children.
  const exitedBelow = (pid: number): readonly ProcessSample[] =>
    exited.flatMap((each) => (each.parent === pid ? [each, ...exitedBelow(each.pid)] : []));
  return [...after].map(([key, sample]) => {
    const earlier = [before.get(key) ?? [], exitedBelow(sample.pid)].flat();
    const rate = (counter: 'cpuSeconds' | 'ioBytes'): number =>
      Math.max(0, sample[counter] - sum(earlier, (each) => each[counter])) / seconds;
    return { ...sample, cpuSeconds: rate('cpuSeconds'), ioBytes: rate('ioBytes') };
  });
}

export interface Query {
  /** Only the processes in this cgroup. */
  readonly within?: Cgroup;
  readonly where?: (process: ProcessSample) => boolean | Promise<boolean>;
}

/** Returns the largest users of a resource first. */
export type Neighbours = (resource: keyof typeof measures, query?: Query) => Promise<readonly Neighbour[]>;

const measures = {
  cpu: { of: ({ cpuSeconds }: ProcessSample) => cpuSeconds, min: 0.01 },
  disk: { of: ({ ioBytes }: ProcessSample) => ioBytes, min: 4_096 },
  memory: { of: ({ residentPages }: ProcessSample) => residentPages, min: 2_048 },
};

const candidatesMax = 24;
const neighboursMax = 3;

export function neighboursAmong(host: Host, others: readonly ProcessSample[]): Neighbours {
  return async (resource, { within, where = () => true } = {}) => {
    const { of, min } = measures[resource];
    const candidates = others.filter((each) => of(each) >= min).sort((a, b) => of(b) - of(a));
    const described = candidates.slice(0, candidatesMax).map(async (each): Promise<Neighbour[]> => {
      const { pid, name } = each;
      const membership = await host.read(`/proc/${pid}/cgroup`);
      if ((within !== undefined && !isInside(membership, within)) || !(await where(each))) return [];
      // The size of a page depends on the architecture.
      const amount = resource === 'memory' ? kilobytes(await host.read(`/proc/${pid}/status`), 'VmRSS') : of(each);
      return [
        { name: printable(name), pid, processes: 1, owner: await ownerOf(host, membership), amount: amount ?? 0 },
      ];
    });
    return grouped((await Promise.all(described)).flat()).slice(0, neighboursMax);
  };
}

function grouped(processes: readonly Neighbour[]): readonly Neighbour[] {
  const groups = new Map<string, Neighbour>();
  for (const each of processes) {
    const key = `${each.name}\n${each.owner?.name}`;
    const known = groups.get(key);
    groups.set(key, known ? { ...known, processes: known.processes + 1, amount: known.amount + each.amount } : each);
  }
  return [...groups.values()].sort((a, b) => b.amount - a.amount);
}
