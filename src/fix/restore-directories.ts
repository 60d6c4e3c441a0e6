/**
 * Recovery from data directories. A quorum is started as it is. Otherwise the best directory becomes a new cluster: with its WAL,
 * through a forced start on a copy, or else from its database, as from a snapshot.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { capital, formatBytes, formatCount } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import { bytesOf } from '../collect/data-files.ts';
import { type DirectoryEvidence, gatherDirectories } from '../collect/directories.ts';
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
import { isVendor } from '../checks/repairs/distribution.ts';
import { whoHas } from '../checks/repairs/who-runs-it.ts';
import { type ForcedCopy, planCopy } from './forced-copy.ts';
import { refused } from './procedure.ts';
import { restoreInstructions, type RestoreRequest, timeOf, typedMembers } from './restore.ts';
import { stepsByDistribution } from './restore-steps.ts';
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
  return way.is === 'start' && request.members === null
    ? asTheyAre(found, way.best)
    : fromLog(found, way.best, request);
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
  const missingWal = directories.flatMap(({ path }) =>
    existsSync(join(path, 'member/wal'))
      ? []
      : [
          `${path} has no member/wal. If etcd has a --wal-dir, do not follow the steps below, which lose the newest writes: make a copy of the data directory that has a copy of the WAL as member/wal, and run this again on that.`,
        ],
  );
  const chosen = directories.length > 1 ? [`The database of ${labelOf(directories, best)} has the best data.`] : [];
  return {
    words: [...missingWal, ...chosen, ...(hasDoubt ? doubtWords(found) : [])],
    copy: null,
    steps: await restoreInstructions({ ...request, path: databaseOf(best) }),
  };
}

async function withoutLog(found: Found, best: Whole, request: Request): Promise<WayBack> {
  const alone = { ...found, way: { is: 'database', best } as const, isProven: false };
  const { words, steps } = await fromDatabase(alone, best, request);
  const why = 'Its WAL does not list it as a member, so only the database is restored.';
  return { words: [`${bestWords(found.directories, best)}.`, why, ...words], copy: null, steps };
}

async function fromLog(found: Found, best: Whole, request: Request): Promise<WayBack> {
  const { directories } = found;
  const { memberId, members: lists, commitIndex } = best.log.value;
  const stored = await savedCluster(databaseOf(best));
  // The WAL has the current members, and the database their names and client URLs.
  const members = lists[1]
    .map((member) => ({
      ...{ ...member, name: nameIn(directories, member.id) ?? member.id },
      clientUrls: best.database.value.members.find(({ id }) => id === member.id)?.clientUrls ?? [],
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const own = members.find(({ id }) => id === memberId);
  if (own === undefined) return withoutLog(found, best, request);
  const [voters, learners] = [
    members.filter(({ isLearner }) => !isLearner),
    members.filter(({ isLearner }) => isLearner),
  ];
  const candidates = whoHas({ members, keys: stored.keyMarks, certificates: [] });
  const time = timeOf(request.now);
  const folder = `etcd-${own.name.replace(/[^\w.-]/g, '-')}-${time}`;
  const cluster = {
    ...{ snapshot: `${folder}.db`, hasHash: true },
    members: request.members === null ? [own] : typedMembers(request.members),
  };
  const steps = stepsByDistribution(
    candidates,
    () => ({ cluster, saved: { ...stored, voters, learners }, folder, isFromDirectory: true, time }),
    () => ({ task: 'lostQuorum', affected: voters, member: own }),
  );
  const findings = [`${bestWords(directories, best)}.`, ...doubtWords(found)];
  const uncommitted = formatCount(writesAfter(best.log.value, commitIndex), 'write');
  if (candidates.every(isVendor)) {
    const inWal = formatCount(writesAfter(best.log.value, best.database.value.appliedIndex), 'write');
    const loss = `A procedure that restores only the database loses ${inWal}. One that force-starts the member loses ${uncommitted}.`;
    return { words: [...findings, loss], copy: null, steps: steps.join('\n') };
  }
  const copy = await planCopy(best.path, resolve(folder));
  const trap =
    writesAfter(best.log.value, commitIndex) === 0 ? '' : ` --force-new-cluster alone would drop ${uncommitted}.`;
  return {
    words: [
      ...findings,
      `The new cluster starts from a copy in which the whole WAL counts as committed.${trap} Writes that got no response may take effect.`,
      `bench writes that copy to ${copy.to} (${formatBytes(bytesOf(copy))}), and prints the steps. ${best.path} is not changed.`,
    ],
    copy,
    steps: [
      `The copy is complete. Move ${folder} to ${cluster.members[0]!.name} if that is another host, and keep it private: it has all keys.`,
      '',
      ...steps,
    ].join('\n'),
  };
}
