/** Checks of the rehearsal of an upgrade, and the words for its stages and its fault. */
import { formatCount, formatList } from '../../base/figures.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import type { UpgradeFault, UpgradeStage } from '../../bench/result/upgrade-result.ts';
import { type UpgradeSummary, upgradeSummary } from '../../bench/result/upgrade-summary.ts';
import { lastWordsIn } from '../../troubles/find-trouble.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { evidence, tell } from '../../troubles/tell.ts';
import { check, type CheckJudgement } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

export type FaultyStage = UpgradeStage & { readonly fault: UpgradeFault };

export function upgradeOf({ rounds, workload }: Pick<RunEvidence, 'rounds' | 'workload'>): UpgradeSummary | null {
  return upgradeSummary(rounds, workload.requestTimeoutMs);
}

export function faultyStage({ stages }: Pick<UpgradeSummary, 'stages'>): FaultyStage | null {
  const stage = stages.find(({ fault }) => fault !== undefined);
  return stage?.fault === undefined ? null : { ...stage, fault: stage.fault };
}

export function isWayBack({ kind }: UpgradeStage): boolean {
  return kind === 'return' || kind === 'downgrade';
}

/** `3.5.21 to 3.6.14`, `one member back to 3.5.21` */
export function stageWords({ kind, from, to }: UpgradeStage): string {
  const words: Readonly<Record<UpgradeStage['kind'], string>> = {
    'first-start': `each copy alone with ${to}`,
    before: `${from} before`,
    snapshot: `raft snapshots of ${from}`,
    upgrade: `${from} to ${to}`,
    return: `one member back to ${to}`,
    restart: `restarts with ${to}`,
    downgrade: `all back to ${to}`,
  };
  return words[kind];
}

/** What was seen, with etcd's own words: `infra2 ended with exit code 1 on the way from 3.5.1 to 3.6.14: "…"`. */
export function faultWords({ fault, kind, from, to }: FaultyStage): string {
  const when = {
    'first-start': `at its first start with ${to}`,
    before: 'before the upgrade',
    snapshot: `during the raft snapshots with ${from}`,
    upgrade: `on the way from ${from} to ${to}`,
    return: `on the way back to ${to}, while one member was old`,
    restart: `after a raft snapshot and a restart with ${to}`,
    downgrade: `on the way back to ${to}, after all members were new`,
  }[kind];
  const [who, words] = [formatList(fault.members), fault.words];
  const sentences: Readonly<Record<UpgradeFault['kind'], string>> = {
    ended: `${who} ended with ${fault.how} ${when}${words === '' ? '' : `: "${words}"`}`,
    'not-ready': `${who} did not come back ${when}: ${words}`,
    'old-peer-urls': `${who} has old peer URLs ${when}: ${words}`,
    'other-members': `${who} has other members ${when}: ${words}`,
    'unequal-data': `the members have different data ${when}${evidence(words)}`,
    'login-refused': `a user that was added ${when} cannot log in at ${who}: "${words}"`,
    stuck: `the rehearsal got stuck ${when}: ${words}`,
  };
  return sentences[fault.kind];
}

/** Null if nothing says what is behind it. */
export function troubleOfFault({ fault, kind, from, to }: FaultyStage): TroubleId | null {
  const minorOf = (release: string): number => Number(/^3\.(\d+)/.exec(release)?.[1]);
  const skipsRelease = (kind === 'upgrade' || kind === 'first-start') && minorOf(to) > minorOf(from) + 1;
  switch (fault.kind) {
    case 'ended': {
      const id = lastWordsIn(fault.words)?.id ?? null;
      if (id !== 'unreadable-entry' || fault.mended !== true) return id;
      return skipsRelease ? 'other-release' : 'old-entry';
    }
    case 'not-ready':
      return skipsRelease ? 'other-release' : null;
    case 'old-peer-urls':
      return 'old-peer-urls';
    case 'other-members':
      return minorOf(to) >= 6 ? 'former-members' : null;
    case 'unequal-data':
      return 'unequal-data';
    case 'login-refused':
      return 'lost-passwords';
    case 'stuck':
      return null;
  }
}

/** The way out of a fault. */
export function remedyOf(stage: FaultyStage): string {
  const [trouble, { members, log }] = [troubleOfFault(stage), stage.fault];
  const where =
    log === undefined ? 'The logs are in the folder of the run' : `Its log is ${log}, in the folder of the run`;
  if (trouble === null) return `${where}: "bench check --log" with that folder says what happened.`;
  return `${tell({ trouble, members }).remedy}${log === undefined ? '' : ` ${where}.`}`;
}

function rehearsal(run: RunEvidence): Seen<UpgradeSummary> {
  const upgrade = upgradeOf(run);
  return upgrade === null ? unseen('the rehearsal did not come to its end') : found(upgrade);
}

function failure(stage: FaultyStage): CheckJudgement {
  return {
    status: stage.fault.kind === 'stuck' ? 'skip' : 'fail',
    evidence: faultWords(stage),
    remedy: remedyOf(stage),
  };
}

const notReached = { status: 'skip', evidence: 'the rehearsal ended before' } as const;

export const newRelease: RunCheck = check({
  id: 'new-release',
  title: 'Every member starts with the new release, and has the same members as before',
  threshold: 'also after a raft snapshot and another restart',
  why: 'A second member that does not start ends the cluster.',
  effect: 'no-writes',
  needs: rehearsal,
  judge: (upgrade) => {
    const stage = faultyStage(upgrade);
    if (stage !== null && !isWayBack(stage) && stage.fault.kind !== 'unequal-data') return failure(stage);
    if (upgrade.data === 'one-copy')
      return { status: 'skip', evidence: 'one member starts; the others were not given' };
    if (!upgrade.stages.some(({ kind, toMs }) => kind === 'restart' && toMs !== null)) return notReached;
    return { status: 'pass', evidence: formatList(upgrade.releases.slice(1)) };
  },
});

export const wayBack: RunCheck = check({
  id: 'way-back',
  title: 'Members start with the old release again',
  threshold: 'while one member is old; after "downgrade enable" from 3.6 on',
  why: 'Without a way back, a fault of the new release is mended only by a restore.',
  needs: rehearsal,
  judge: (upgrade) => {
    const stage = faultyStage(upgrade);
    if (stage !== null && isWayBack(stage)) return failure(stage);
    const done = upgrade.stages.filter((each) => isWayBack(each) && each.toMs !== null);
    if (done.length > 0) return { status: 'pass', evidence: done.map(stageWords).join(', ') };
    return stage === null ? { status: 'skip', evidence: 'these releases have none for a single member' } : notReached;
  },
});

export const equalData: RunCheck = check({
  id: 'equal-data',
  title: 'All members have the same data',
  threshold: 'equal hashes of the keys, before the upgrade and after each stage',
  why: 'Clients get different answers from different members.',
  effect: 'wrong-data',
  needs: rehearsal,
  judge: (upgrade) => {
    const stage = faultyStage(upgrade);
    if (stage?.fault.kind === 'unequal-data') return failure(stage);
    const last = upgrade.stages.findLast(({ kind, isEqual }) => kind !== 'before' && isEqual === true);
    if (last !== undefined) return { status: 'pass', evidence: `last compared after: ${stageWords(last)}` };
    return stage === null ? { status: 'skip', evidence: 'there were no hashes to compare' } : notReached;
  },
});

export const lastingLeases: RunCheck = check({
  id: 'leases',
  title: 'No lease ends before its time',
  threshold: 'none: a new leader gives each lease its whole time again',
  why: 'The holder of a lock or a session loses it, and does not know.',
  effect: 'wrong-data',
  remedy: 'Keep the folder of the run, and report it to the makers.',
  needs: rehearsal,
  judge: ({ leases: { watched, endedEarly } }) => {
    if (endedEarly > 0)
      return { status: 'fail', evidence: `${endedEarly} of ${formatCount(watched, 'lease')} ended early` };
    return watched === 0 ? notReached : { status: 'pass', evidence: formatCount(watched, 'lease') };
  },
});
