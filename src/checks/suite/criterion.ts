/** One row of a suite's report: a measured value, its limit, and the source of that limit. */
import type { SuiteResult } from '../../bench/result/suite.ts';
import { defaultLimits, type LimitId } from '../../bench/workload/suite.ts';
import { text } from '../../troubles/text/suite.gen.ts';
import type { FindingStatus } from '../check.ts';

export interface Criterion {
  readonly id: string;
  readonly name: string;
  /** A missed limit is `fail` only if it decides the verdict. */
  readonly status: Exclude<FindingStatus, 'error'>;
  /** One for each host, or one for the cluster. */
  readonly values: readonly string[];
  /** The numbers in `values`: milliseconds, a share, or a rate. */
  readonly measured: readonly (number | null)[];
  readonly limit: string;
  readonly source: string;
  /** Null if it passes. */
  readonly problem: Shortfall | null;
}

export interface Shortfall {
  /** A clause for the headline. */
  readonly summary: string;
  /** Empty if it singles out no host. */
  readonly hosts: readonly string[];
  readonly evidence: readonly string[];
  readonly remedy: string | null;
  /** The run has found no cause, so its remedy only says where to search. */
  readonly isUnexplained?: boolean;
}

export function hostNames({ placement }: SuiteResult): readonly string[] {
  return placement?.hosts.map(({ name }) => name) ?? [text.thisHost];
}

/** For a limit that only warns, unless the user has made it binding. */
export function advisory(
  { binding }: SuiteResult,
  id: string,
  problem: Shortfall | null,
): Pick<Criterion, 'id' | 'status' | 'problem'> {
  return { id, problem, status: problem === null ? 'pass' : binding.includes(id) ? 'fail' : 'warn' };
}

export function sourceOfLimit({ limits }: SuiteResult, id: LimitId): string {
  return text.source[limits[id] === defaultLimits[id] ? id : 'user'];
}

export function notMeasured(id: string, name: string, reason: string, remedy: string = text.skipped.remedy): Criterion {
  const problem = { summary: text.skipped.problem({ name, reason }), hosts: [], evidence: [], remedy };
  return { id, name, status: 'skip', values: [text.skipped.value], measured: [null], limit: '', source: '', problem };
}
