/** Checks of what the new release reads at its start. Only a data directory has it: a backup has neither log nor raft snapshot. */
import { formatCount, formatList, formatNumber } from '../../base/figures.ts';
import { shellLine } from '../../base/shell-line.ts';
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';
import { foundExcept, type Seen, unseen } from '../../collect/seen.ts';
import type { ReplayEvidence } from '../../collect/upgrade-evidence.ts';
import { upgradeRules } from '../../troubles/rules.gen.ts';
import { ageWords } from '../backup-checks.ts';
import { check } from '../check.ts';
import type { Told } from '../cluster/needs.ts';
import { printSteps } from '../repairs/print-steps.ts';
import { planRaftSnapshots } from '../repairs/upgrade.ts';
import { lowestMinor, minorOf, versionOf } from '../state/upgrade-route.ts';
import type { UpgradeCheck, UpgradeSubject } from './subject.ts';

/** The first release on the way that refuses something: 6 or 7. Later steps are judged when the cluster is there. */
export function refusingMinor({ cluster }: UpgradeSubject): number {
  return Math.max(6, lowestMinor(cluster) + 1);
}

/** Of the members that have this step before them. */
export function replaysOf(subject: UpgradeSubject): readonly (readonly [MemberEvidence, Seen<ReplayEvidence>])[] {
  const { cluster, upgrade } = subject;
  return (upgrade.replays ?? []).flatMap(({ memberId, replay }) => {
    const member = cluster.members.find(({ id }) => id === memberId);
    const isThrough = member === undefined || minorOf(versionOf(member) ?? '') >= refusingMinor(subject);
    return isThrough ? [] : [[member, replay] as const];
  });
}

export function unreadNames(subject: UpgradeSubject): readonly string[] {
  return replaysOf(subject).flatMap(([{ name }, { value }]) => (value === null ? [name] : []));
}

export function lookThere(to: string): string {
  return shellLine(['bench', 'check', '--endpoints', 'local', '--upgrade-to', to]);
}

function replays(subject: UpgradeSubject): Seen<Told<ReplayEvidence>> {
  const all = replaysOf(subject);
  const read = all.flatMap(([member, { value }]) => (value === null ? [] : [[member, value] as const]));
  const unread = all.flatMap(([{ name }, { missing }]) => (missing === null ? [] : [{ name, missing }]));
  if (read.length > 0) return foundExcept(read, unread);
  const reasons = [...new Set(unread.map(({ missing }) => missing))];
  return unseen(`the log and the raft snapshot of no member were read: ${reasons.join('; ')}`);
}

export const replayedLog: UpgradeCheck = check({
  ...upgradeRules['replayed-log'],
  needs: (subject) => {
    const seen = replays(subject);
    const remedy = `Run "${lookThere(subject.upgrade.to)}" as root on the machine of each member. It looks for keys of API v2 too.`;
    return seen.missing === null ? seen : { ...seen, remedy };
  },
  judge: (all: Told<ReplayEvidence>, subject) => {
    const { cluster } = subject;
    const minor = refusingMinor(subject);
    const hit = all.filter(([, replay]) => refusedIn(replay, minor).length > 0);
    const since = (replay: ReplayEvidence): string => sinceWords(replay, cluster.checkedAt);
    if (hit.length === 0) {
      const length = ({ entries }: ReplayEvidence): string =>
        entries === 1 ? '1 entry' : `${formatNumber(entries)} entries`;
      return { status: 'pass', evidence: byMember(all, (replay) => `${length(replay)} ${since(replay)}`) };
    }
    const members = hit.map(([member]) => member);
    const isEarly = lowestMinor(cluster) < minor - 1;
    const first = minor === 6 ? 'First take --enable-v2 away from all members that have it. ' : '';
    return {
      status: 'fail',
      members,
      trouble: minor === 6 ? 'old-api-entry' : 'old-entry',
      evidence: `3.${minor} does not start on ${byMember(hit, (replay) => `the log has ${formatList(refusedIn(replay, minor))} ${since(replay)}`)}`,
      remedy: isEarly
        ? `Let each member write a raft snapshot when all run 3.${minor - 1}. This check then says how.`
        : `${first}Let each write a raft snapshot before the upgrade. It does by itself every --snapshot-count entries, or at once in this way:`,
      commands: isEarly ? [] : printSteps(cluster, planRaftSnapshots(cluster, members)),
    };
  },
});

/** 3.6 still takes the requests of v2 that etcd has made itself, and 3.7 none. */
function refusedIn({ v2Requests, ownV2Requests }: ReplayEvidence, minor: number): readonly string[] {
  const { QGET: reads = 0, ...others } = v2Requests;
  const writes = Object.values(others).reduce((sum, count) => sum + count, 0);
  const own = minor >= 7 ? ownV2Requests : 0;
  return [
    ...(reads === 0
      ? []
      : [`${formatCount(reads, 'read')} of API v2 (each GET of /health is one in 3.4, and with --enable-v2)`]),
    ...(writes === 0 ? [] : [`${formatCount(writes, 'write')} of API v2`]),
    ...(own === 0 ? [] : [`${formatCount(own, 'request')} of API v2 (each start of 3.5 makes one)`]),
  ];
}

function sinceWords({ snapshotAt }: ReplayEvidence, now: string): string {
  if (snapshotAt === null) return 'since its beginning, and no raft snapshot';
  return `since a raft snapshot that is ${ageWords((Date.parse(now) - Date.parse(snapshotAt)) / 3.6e6)} old`;
}

/** `infra1 and infra2: this; infra3: that` */
function byMember(all: Told<ReplayEvidence>, wordsOf: (replay: ReplayEvidence) => string): string {
  const names = new Map<string, string[]>();
  for (const [{ name }, replay] of all) names.set(wordsOf(replay), [...(names.get(wordsOf(replay)) ?? []), name]);
  return [...names].map(([words, some]) => `${formatList(some)}: ${words}`).join('; ');
}

export const v2Keys: UpgradeCheck = check({
  ...upgradeRules['v2-keys'],
  needs: replays,
  judge: (all: Told<ReplayEvidence>, { cluster }) => {
    const hit = all.filter(([, replay]) => replay.v2Keys > 0);
    if (hit.length === 0) return { status: 'pass', evidence: `none at ${formatList(all.map(([{ name }]) => name))}` };
    const members = hit.map(([member]) => member);
    const words = ({ v2Keys: count }: ReplayEvidence): string => `${formatCount(count, 'top-level key')} of API v2`;
    return {
      status: 'fail',
      members,
      evidence: `3.6 does not start with the raft snapshot of ${byMember(hit, words)}`,
      commands: printSteps(cluster, planRaftSnapshots(cluster, members)),
    };
  },
});
