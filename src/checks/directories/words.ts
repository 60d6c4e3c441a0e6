/** What `bench check` and `bench fix restore` both say about data directories. */
import { formatCount, formatList, formatNumber } from '../../base/figures.ts';
import { shellLine } from '../../base/shell-line.ts';
import type { DirectoryEvidence } from '../../collect/directories.ts';
import { type Choice, type Lack, lackOf, nameIn, type Way, type Whole } from './choice.ts';
import { writesAfter } from './logs.ts';

type Directories = readonly DirectoryEvidence[];

/** `infra1 (/copies/1)`, or the path alone. */
export function labelOf(directories: Directories, { path, log }: DirectoryEvidence): string {
  const name = log.value === null ? null : nameIn(directories, log.value.memberId);
  return name === null || name === path ? path : `${name} (${path})`;
}

export function labelsOf(directories: Directories, some: Directories): string {
  return formatList(some.map((each) => labelOf(directories, each)));
}

export function lackWords({ writes, isAtLeast }: Lack): string {
  return `${isAtLeast ? 'at least ' : ''}${formatCount(writes, 'write')}`;
}

/** `revision 9, and 1 more write in its log`. A transaction that fails makes no revision, so the two are not added. */
export function reachWords({ log, database }: Whole): string {
  const more = writesAfter(log.value, database.value.appliedIndex);
  const revision = `revision ${formatNumber(database.value.revision)}`;
  return more === 0 ? revision : `${revision}, and ${formatCount(more, 'more write')} in its log`;
}

export function bestWords(directories: Directories, best: Whole): string {
  return `${labelOf(directories, best)} has the best data: ${reachWords(best)}`;
}

/** Null if etcd can start on it. */
export function faultOf({ log, database, misfit }: DirectoryEvidence): string | null {
  const faults = [
    ...(log.missing === null ? [] : [`its log cannot be used: ${log.missing}`]),
    ...(database.missing === null ? [] : [`its database cannot be used: ${database.missing}`]),
  ];
  return faults.length > 0 ? faults.join('; ') : misfit;
}

export function apartWords(directories: Directories, { why, two }: Extract<Way, { readonly is: 'apart' }>): string {
  const both = labelsOf(directories, two);
  return why === 'clusters'
    ? `${both} are of different clusters`
    : `${both} have gone separate ways, as after a restore or --force-new-cluster: each may have writes that the other lacks`;
}

/** Whether acknowledged writes can be missing from the best one, and why. */
export function proofWords(directories: Directories, { way, newest, voters, outdated, isProven }: Choice): string {
  if (isProven) return `the logs of a majority prove that no acknowledged write is missing; ${unlessOlder}`;
  const lack = 'best' in way && newest !== null ? lackOf(way.best, newest, way.is === 'database') : null;
  if (lack !== null)
    return `it lacks ${lackWords(lack)} of the log of ${labelOf(directories, newest!)}, which may have been acknowledged`;
  const doubt = 'acknowledged writes may be missing';
  if (outdated.length > 0) return `${doubt}: ${labelsOf(directories, outdated)} must be of an earlier time`;
  if (voters === 0) return `${doubt}: no log says how far the cluster came`;
  return `${doubt}: only the whole logs of a majority (${majorityOf(voters)} of ${voters}) can prove that none is`;
}

/** Nothing in a directory says when it was copied. */
export const unlessOlder = 'that holds for the data that members had last, and not for older copies';

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

export function restoreLineOf(directories: Directories): string {
  return shellLine(['bench', 'fix', 'restore', ...new Set(directories.map(({ path }) => path))]);
}
