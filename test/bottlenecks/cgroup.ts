/** Limits one process. Needs root and cgroup v1. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { vi } from 'vitest';
import { parseCounter } from '../../src/metrics/proc-texts.ts';
import type { Limits } from './scenario.ts';

const controllers = ['cpu', 'blkio', 'memory'];

export class Cgroup {
  readonly #name: string;
  #squeezing: NodeJS.Timeout | undefined;

  /** Create it before the process writes its data: the page cache belongs to the cgroup that first touched it. */
  constructor(pid: number) {
    if (!existsSync('/sys/fs/cgroup/blkio/cgroup.procs')) throw new Error('this test needs cgroup v1');
    this.#name = `bottleneck-${pid}`;
    for (const controller of controllers) {
      mkdirSync(this.#directory(controller));
      writeFileSync(`${this.#directory(controller)}/cgroup.procs`, String(pid));
    }
  }

  limit({ cpu, iops, bandwidth, memory }: Limits, device: string): void {
    if (cpu) this.#write('cpu.cfs_quota_us', Math.round(cpu * 1e5));
    if (iops) this.#write('blkio.throttle.write_iops_device', `${device} ${iops}`);
    if (bandwidth) this.#write('blkio.throttle.write_bps_device', `${device} ${bandwidth}`);
    if (!memory) return;
    this.#write('memory.oom_control', 1);
    this.#squeezing = setInterval(() => this.#squeeze(memory), 20);
  }

  capMemory(bytes: number): void {
    this.#write('memory.limit_in_bytes', bytes);
  }

  /** A killed process exits only after its throttled I/O. */
  async remove(): Promise<void> {
    clearInterval(this.#squeezing);
    this.#write('memory.limit_in_bytes', -1);
    for (const controller of controllers) await vi.waitFor(() => rmdirSync(this.#directory(controller)), 120_000);
  }

  /** A fixed limit would either kill the server or leave it alone, so the limit follows the heap. */
  #squeeze(cacheBytes: number): void {
    const stat = readFileSync(this.#path('memory.stat'), 'utf8');
    const usedBytes = Number(readFileSync(this.#path('memory.usage_in_bytes'), 'utf8'));
    const cleanBytes = parseCounter(stat, 'cache') - parseCounter(stat, 'dirty') - parseCounter(stat, 'writeback');
    // With the OOM killer disabled, the process sleeps until its limit rises.
    const isAsleep = parseCounter(readFileSync(this.#path('memory.oom_control'), 'utf8'), 'under_oom') > 0;
    try {
      this.#write('memory.limit_in_bytes', usedBytes + cacheBytes - (isAsleep ? 0 : cleanBytes));
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== 'EBUSY') throw thrown; // the kernel could not reclaim enough yet
    }
  }

  #write(file: string, value: string | number): void {
    writeFileSync(this.#path(file), String(value));
  }

  #path(file: string): string {
    return `${this.#directory(file.split('.')[0]!)}/${file}`;
  }

  #directory(controller: string): string {
    return `/sys/fs/cgroup/${controller}/${this.#name}`;
  }
}
