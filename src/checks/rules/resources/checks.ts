/** The checks of a member's resources. Where two explain a symptom equally well, the first one wins. */
import { fewInodes } from '../disk/disk-space.ts';
import { ioThrottled, otherWriters } from '../disk/disk-time.ts';
import { cpuContention, cpuQuota } from './cpu.ts';
import { memoryPressure } from './memory.ts';
import type { ResourceCheck } from './reading.ts';
import { threadLimit } from './threads.ts';

export const resourceChecks: readonly ResourceCheck[] = [
  memoryPressure,
  ioThrottled,
  cpuQuota,
  cpuContention,
  otherWriters,
  fewInodes,
  threadLimit,
];
