/**
 * The way back from data directories. A majority is started as it is. Otherwise the best one makes a new cluster: with its log, by a
 * forced start on a copy, or else from its database, as from a snapshot.
 */
import { basename, join, resolve } from 'node:path';
import { capital, formatBytes, formatCount, formatList } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import { bytesOf } from '../bench/evidence/data-files.ts';
import { type DirectoryEvidence, gatherDirectories } from '../bench/evidence/directories.ts';
import { type Choice, choose, lackOf, nameIn, type Stored, type Whole } from '../checks/directories/choice.ts';
import { writesAfter } from '../checks/directories/logs.ts';
import {
  apartWords,
  bestWords,
  faultOf,
  labelOf,
  labelsOf,
  majorityOf,
  proofWords,
  reachWords,
  restoreLineOf,
  unlessOlder,
} from '../checks/directories/words.ts';
import { isKubernetes, whoHas } from '../checks/repairs/who-runs-it.ts';
import { type ForcedCopy, planCopy } from './forced-copy.ts';
import { forcedSteps } from './forced-steps.ts';
import { refused } from './procedure.ts';
import { restoreInstructions, type RestoreRequest, timeOf } from './restore.ts';
import { savedCluster } from './saved-cluster.ts';

export interface WayBack {
  /** What was found, and what is going to happen: a paragraph each. */
  readonly words: readonly string[];
  /** What bench writes before the steps, once somebody has agreed; null if nothing. */
  readonly copy: ForcedCopy | null;
  /** What to type on the machines. */
  readonly steps: string;
}

type Request = Omit<RestoreRequest, 'path'>;

interface Found extends Choice {
  readonly directories: readonly DirectoryEvidence[];
}

/** Throws a Failure if none can be chosen. */
export async function wayBack(paths: readonly string[], request: Request): Promise<WayBack> {
  const directories = await gatherDirectories(paths);
  const found = { directories, ...choose(directories) };
  const { way } = found;
  if (way.is === 'apart')
    throw refused(apartWords(directories, way), 'keep all, and give only those that your clients have used last');
  if (way.is === 'none') {
    const faults = directories.map((each) => `${each.path} cannot be restored: ${faultOf(each)}`);
    throw refused(faults.join('. '), 'give a file of "etcdctl snapshot save"');
  }
  if (way.is === 'database') return fromDatabase(found, way.best, request);
  const hasMore = lackOf(way.best, way.best, true) !== null;
  // If the log has no more than the database, a restore of that loses nothing, and needs no copy.
  if (!hasMore && (way.is === 'force' || directories.length === 1)) return fromDatabase(found, way.best, request);
  const running = directories.find(({ isRunning }) => isRunning);
  if (running !== undefined)
    throw refused(`a running etcd holds ${running.path}`, 'stop it first, or save a snapshot of it');
  if (request.members !== null) return withoutLog(found, way.best, request, 'with --initial-cluster');
  return way.is === 'start' ? asTheyAre(found, way.best) : fromLog(found, way.best, request);
}

function databaseOf({ path }: DirectoryEvidence): string {
  return join(path, 'member/snap/db');
}

function asTheyAre({ directories, able, voters }: Found, best: Whole): WayBack {
  const damaged = directories.filter((each) => faultOf(each) !== null);
  const start =
    voters === 1
      ? `Start ${labelsOf(directories, able)} as it is: it has ${reachWords(best)}.`
      : `Start ${labelsOf(directories, able)} as they are, and do nothing else: they are ${able.length} of ${voters} members, and have every acknowledged write.`;
  const instead =
    voters === 1
      ? `If it does not start, this restores its database without the log: ${shellLine(['bench', 'fix', 'restore', databaseOf(best)])}`
      : `If fewer than ${majorityOf(voters)} can run, as when a machine is lost, make a new cluster of the best one: ${restoreLineOf([best])}`;
  const replace = `Leave ${labelsOf(directories, damaged)} stopped. When the others run, "bench fix replace" gives it their data.`;
  return {
    words: [`${start} ${capital(unlessOlder)}.`, 'No restore is needed, and --force-new-cluster can drop writes.'],
    copy: null,
    steps: [...(damaged.length > 0 ? [replace] : []), instead, ''].join('\n'),
  };
}

/** What speaks against a new cluster, and what it may lack. */
function doubtWords(found: Found): readonly string[] {
  const { directories, voters, outdated } = found;
  const others = `If ${majorityOf(voters)} of the ${voters} members can start with their data, start them, and do nothing else.`;
  const proof = `${capital(proofWords(directories, found))}.`;
  return voters > 1 && outdated.length === 0 ? [proof, others] : [proof];
}

async function fromDatabase(found: Found, best: Stored, request: Request): Promise<WayBack> {
  const { directories, voters, newest } = found;
  const hasDoubt = voters > 1 || directories.length > 1 || (newest !== null && lackOf(best, newest, true) !== null);
  const chosen = directories.length > 1 ? [`The database of ${labelOf(directories, best)} has the best data.`] : [];
  return {
    words: [...chosen, ...(hasDoubt ? doubtWords(found) : [])],
    copy: null,
    steps: await restoreInstructions({ ...request, path: databaseOf(best) }),
  };
}

/** `when` completes the sentence that says why its log is of no use. */
async function withoutLog(found: Found, best: Whole, request: Request, when: string): Promise<WayBack> {
  const lost = `${capital(when)} the database is restored alone.`;
  const alone = { ...found, way: { is: 'database', best } as const, isProven: false };
  const { words, steps } = await fromDatabase(alone, best, request);
  return { words: [`${bestWords(found.directories, best)}.`, lost, ...words], copy: null, steps };
}

async function fromLog(found: Found, best: Whole, request: Request): Promise<WayBack> {
  const { directories } = found;
  const { memberId, members: lists, commitIndex } = best.log.value;
  const members = lists[1]
    .map((member) => ({ ...member, name: nameIn(directories, member.id) ?? member.id }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const own = members.find(({ id }) => id === memberId);
  const { keyMarks } = await savedCluster(databaseOf(best));
  const runners = whoHas({ members, keys: keyMarks, certificates: [] });
  if (own === undefined) return withoutLog(found, best, request, 'without its list of members');
  if (runners.every((runner) => isKubernetes(runner) && runner.force === undefined))
    return withoutLog(found, best, request, `for ${formatList(runners.map(({ name }) => name))}`);
  const time = timeOf(request.now);
  const copy = await planCopy(best.path, resolve(`etcd-${own.name.replace(/[^\w.-]/g, '-')}-${time}`));
  const dropped = writesAfter(best.log.value, commitIndex);
  const trap = dropped === 0 ? '' : ` --force-new-cluster alone would drop ${formatCount(dropped, 'write')}.`;
  const clientUrl = best.database.value.members.find(({ id }) => id === memberId)?.clientUrls[0] ?? 'URL';
  return {
    words: [
      `${bestWords(found.directories, best)}.`,
      ...doubtWords(found),
      `Otherwise the best one starts alone, on a copy in which all of its log counts as committed.${trap} Writes that got no answer may turn out done.`,
      `bench writes that copy to ${copy.to} (${formatBytes(bytesOf(copy))}), and prints the steps. ${best.path} stays as it is.`,
    ],
    copy,
    steps: forcedSteps({
      ...{ runners, members, own, clientUrl, isKubernetes: keyMarks.length > 0 },
      ...{ folder: basename(copy.to), kept: `before-${time}`, database: databaseOf(best) },
    }),
  };
}
