/** `suite.json`. Each step that ran has an ordinary run directory next to it, with the name of the step. */
import { join } from 'node:path';
import { z } from 'zod';
import { defaultLimits, type LimitId, stepName } from '../workload/suite-file.ts';
import { placementSurvey } from './placement.ts';
import { broken, parseObject, readBounded, readResult, shapeFault, upgradeDocument } from './result-file.ts';
import type { RunResult } from './result.ts';
import { writeFileWhole } from './run-directory.ts';

export const suiteFormatVersion = 1;

const [text, number] = [z.string(), z.number()];
const unknowable = number.nullable();

/** A `HostTest` of src/collect, without the I/O priority, which needs a running etcd. */
const hostTest = z.object({
  host: z.object({
    ...{ cores: number, memoryBytes: number, swapBytes: unknowable, openFilesMax: unknowable, freeBytes: unknowable },
    storage: z.object({ directory: text, fileSystem: text, device: text }).nullable(),
    cpuQuota: z.object({ cores: unknowable, periods: number, heldBack: number }).nullable(),
  }),
  disk: z
    .array(
      z.object({
        ...{ syncsPerSec: number, p99Ms: number, maxMs: number },
        ...{ cpuFraction: unknowable, stealFraction: unknowable, otherBytesPerSec: unknowable },
      }),
    )
    .min(1)
    .readonly(),
  writers: z.object({
    quietBytesPerSec: unknowable,
    programs: z.array(z.object({ name: text, bytesPerSec: number })).readonly(),
  }),
});

/** `ends` are indexes into the hosts. `p99Ms` leaves out the lost probes. */
const linkTest = z.object({ ends: z.array(number), p99Ms: number, lostShare: number });
export type LinkTest = z.output<typeof linkTest>;

const idleTests = z.object({ hosts: z.array(hostTest), links: z.array(linkTest) });
export type IdleTests = z.output<typeof idleTests>;

const suiteDocument = z.object({
  formatVersion: number,
  tool: z.object({ name: text, version: text }),
  name: text,
  /** From `--name`. */
  label: text.nullable(),
  startedAt: text,
  endedAt: text,
  command: z.array(text).readonly(),
  /** The part of `command` that selects the hosts and the server. */
  testbedFlags: z.array(text).readonly(),
  isQuick: z.boolean(),
  isEtcd: z.boolean(),
  /** `500 Kubernetes nodes`; null if every step names its own workload. */
  load: text.nullable(),
  /** Of the first step with a fixed rate; 0 without one. */
  neededPerSec: number,
  limits: z.record(z.enum(Object.keys(defaultLimits) as LimitId[]), number),
  binding: z.array(text),
  /** Null for local members. */
  placement: placementSurvey.nullable(),
  /** The outcome of the step `hosts`. */
  idle: idleTests.nullable(),
  /** `skipped` says why a step has no outcome. */
  steps: z.array(z.object({ name: text.regex(stepName, 'valid name'), skipped: text.nullable() })).min(1),
  interrupted: text.nullable(),
  failure: z.object({ words: text, exitCode: number }).nullable(),
});
export type SuiteDocument = z.output<typeof suiteDocument>;

export interface SuiteResult extends SuiteDocument {
  /** By the name of the step. */
  readonly runs: ReadonlyMap<string, RunResult>;
}

export function writeSuite(directory: string, suite: SuiteResult): Promise<void> {
  return writeFileWhole(join(directory, 'suite.json'), `${JSON.stringify(suiteDocument.parse(suite))}\n`);
}

/** Throws a Failure RESULT_FILE or RESULT_VERSION. */
export async function readSuite(directory: string): Promise<SuiteResult> {
  const path = join(directory, 'suite.json');
  const document = upgradeDocument(parseObject(await readBounded(path), path), suiteFormatVersion, []);
  const { data, error } = suiteDocument.safeParse(document);
  if (data === undefined) throw broken(path, shapeFault(error));
  const runs = new Map<string, RunResult>();
  for (const { name, skipped } of data.steps)
    if (skipped === null && name !== 'hosts') runs.set(name, await readResult(join(directory, name)));
  return { ...data, runs };
}
