/** Checks of the quorum: how many voters may fail, the leader, and members that are behind. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber } from '../../base/figures.ts';
import { comment } from '../../base/shell-line.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import { check } from '../check.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { printSteps } from '../repairs/print-steps.ts';
import { planForcedStart, restoreCommand } from './disaster-remedies.ts';
import { isInside } from './member-checks.ts';
import { isOutOfReach, mayWorkApart, memberState, quorumStateOf } from '../state/member-state.ts';
import { apartWords, marginWords, whoWords, wordsFor } from './member-words.ts';
import { type ClusterCheck, statuses, told, type Told, withLeader } from './needs.ts';
import { isHidden, showSteps } from './peer-address.ts';
import { each, guidedReplacement } from './remedies.ts';

export const quorumMargin: ClusterCheck = {
  ...clusterRules['quorum-margin'],
  judge: (evidence) => {
    const { voters, voting, unknown, majority, lossesLeft, leader: leading } = quorumStateOf(evidence);
    const seen = marginWords(evidence);
    if (lossesLeft > 0) return { status: 'pass', evidence: seen };
    if (lossesLeft < 0) {
      const missing = majority - voting.length;
      const remedy = `Writes go on as soon as ${missing} more ${missing === 1 ? 'runs' : 'run'}.`;
      return {
        status: 'fail',
        trouble: 'no-majority',
        effect: 'no-writes',
        evidence: seen,
        remedy,
        commands: lastResort(evidence),
      };
    }
    if (leading === null) return { status: 'skip', evidence: 'no member leads' };
    if (unknown.length > 0 && !isInside(evidence)) {
      const names = `${whoWords(unknown)} run${wordsFor(unknown).s}`;
      return { status: 'skip', evidence: `not known: no member tells whether ${names}` };
    }
    const isSmall = voting.length === voters.length && voters.length <= 2;
    const hidden = isSmall && voters.length === 1 ? voters.filter(isHidden) : [];
    const warning =
      hidden.length === 0 ? '' : ' Before you add one, let others find this one, or nothing can be written then.';
    return {
      status: isSmall ? 'warn' : 'fail',
      effect: voters.length === 1 ? 'later' : 'thin-margin', // so it was built: whatever is wrong now comes first
      evidence: seen,
      remedy: isSmall ? `Run three or five members.${warning}` : null, // otherwise another check says what is wrong
      commands: printSteps(evidence, hidden.flatMap(showSteps)),
    };
  },
};

/** The way back without the voters that are missing. Those that never started have no data, and no name. */
function lastResort(evidence: ClusterEvidence): readonly string[] {
  const started = evidence.members.filter((member) => memberState(member, evidence) !== 'unstarted');
  const steps = printSteps({ ...evidence, members: started }, planForcedStart({ ...evidence, members: started }));
  const isAnyDown = started.some(({ status }) => status.value === null);
  const condition = isAnyDown
    ? 'the data or the machines of those that are down are lost'
    : 'no other member can be started';
  const restore = comment(
    `only if no member has its data any more, from a snapshot and without what was written later: ${restoreCommand(evidence)}`,
  );
  const danger = mayWorkApart(evidence)
    ? [
        '# never while they run beyond a broken network: there would be two clusters, each with writes that the other lacks',
      ]
    : [];
  return steps.length === 0 ? [...danger, restore] : [...danger, `# only if ${condition}:`, ...steps, restore];
}

export const leader: ClusterCheck = check({
  ...clusterRules.leader,
  needs: statuses,
  judge: (all, evidence) => {
    const { leader: first, lossesLeft } = quorumStateOf(evidence);
    const apart = all.flatMap(([member, { leaderId }]) => (leaderId === first?.id ? [] : [member]));
    if (first !== null && apart.length === 0) return { status: 'pass', evidence: `${first.name} leads` };
    // Other checks say what to do against a lost majority and peer URLs that lead nowhere.
    const isExplained = lossesLeft < 0 || evidence.members.some((member) => isOutOfReach(member, evidence));
    // One that waits for its disk stays with the leader that it had.
    const isSearching = apart.some((member) => statusOf(member)?.leaderId === null);
    return {
      status: 'fail',
      effect: first === null ? 'no-writes' : 'thin-margin',
      trouble: first === null ? 'no-leader' : isSearching ? 'cut-off' : 'member-apart',
      members: first === null ? undefined : apart,
      evidence: first === null ? leaderlessWords(evidence) : apartWords(apart, first, evidence),
      remedy: isExplained ? null : undefined,
    };
  },
});

function leaderlessWords(evidence: ClusterEvidence): string {
  return mayWorkApart(evidence) ? 'no member in reach leads' : 'no member leads, so nothing can be written';
}

/** Fewer entries do not count as a lag, because applying takes a moment. */
const lagEntriesMin = 1_000;
const lagMsMax = 60_000;

export const memberBehind: ClusterCheck = check({
  ...clusterRules['member-behind'],
  needs: lags,
  judge: (lags, evidence) => {
    const behind = lags.filter(([, { entries, ms }]) => entries >= lagEntriesMin && ms > lagMsMax);
    if (behind.length === 0) return { status: 'pass', evidence: 'all are at the same entry, or close to it' };
    const members = behind.map(([member]) => member);
    const replacement = behind.length === 1 ? guidedReplacement(evidence, ...members) : [];
    return {
      status: 'warn',
      members,
      evidence: each(behind, lagWords),
      commands:
        replacement.length === 0
          ? []
          : ['# only if it never catches up, though its disk and network are sound:', ...replacement],
    };
  },
});

interface Lag {
  readonly entries: number;
  /** For so long the leader has written them. */
  readonly ms: number;
}

/** The check's own requests for the alarms: without others the leader writes nothing. */
const ownEntries = 3;

/** How far members are behind the leader: their later index is compared with its index of a second before. */
function lags(evidence: ClusterEvidence): Seen<Told<Lag>> {
  return withLeader(evidence, ({ status: { value: before }, later: after }) => {
    if (before === null || after === null) return unseen('no leader answers');
    const written = after.appliedIndex - before.appliedIndex;
    const perMs = written <= ownEntries ? 0 : written / 1e3;
    return told(evidence, ({ status, later }) => {
      if (later === null) return unseen(status.missing ?? 'it does not answer any more');
      const entries = before.appliedIndex - later.appliedIndex;
      return found({ entries, ms: entries / perMs });
    });
  });
}

function lagWords({ entries, ms }: Lag): string {
  return `is ${formatNumber(entries)} entries behind${Number.isFinite(ms) ? `, ${formatDurationMs(ms)} of writes` : ''}`;
}

/** A member that has just started may still connect. */
const uptimeSecondsMin = 15;

/** Followers that cannot reach each other. Nobody notices while both reach the leader. */
export const peerLinks: ClusterCheck = check({
  ...clusterRules['peer-links'],
  needs: (evidence) =>
    withLeader(evidence, () => {
      const members = settledFollowers(evidence);
      return members.length < 2 ? unseen('fewer than two followers') : told({ members }, ({ metrics }) => metrics);
    }),
  judge: (_, evidence) => {
    const followers = settledFollowers(evidence);
    const pairs = followers.flatMap((one, i) =>
      followers.slice(i + 1).flatMap((other) => (sees(one, other) || sees(other, one) ? [[one, other] as const] : [])),
    );
    if (pairs.length === 0) return { status: 'pass', evidence: 'all that follow are connected' };
    const names = pairs.map(([one, other]) => `${one.name} and ${other.name}`).join(', and ');
    const { leader, voters, majority } = quorumStateOf(evidence);
    const isTight = voters.length - 1 - pairs.length < majority;
    return {
      status: 'warn',
      members: followers.filter((each) => pairs.some((pair) => pair.includes(each))),
      effect: isTight ? 'thin-margin' : 'later',
      evidence: `${names} cannot reach each other, only ${leader!.name}, the leader${isTight ? `: when ${leader!.name} stops, writes stop` : ''}`,
    };
  },
});

/** Those that follow the leader for a while, and that others connect to. Other checks say the rest. */
function settledFollowers(evidence: ClusterEvidence): readonly MemberEvidence[] {
  const { leader, voters } = quorumStateOf(evidence);
  return voters.filter(
    (voter) =>
      voter !== leader &&
      statusOf(voter)?.leaderId === leader?.id &&
      !isOutOfReach(voter, evidence) &&
      (voter.metrics.value?.uptimeSeconds ?? Infinity) >= uptimeSecondsMin,
  );
}

/** Whether `one` has no connection to `other`. */
function sees(one: MemberEvidence, other: MemberEvidence): boolean {
  return one.metrics.value?.peers.find(({ id }) => id === other.id)?.cut === true;
}
