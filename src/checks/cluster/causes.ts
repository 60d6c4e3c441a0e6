/** Common causes of several findings about a cluster, each as one sentence. */
import { capital, formatBytes, formatNumber, formatShare } from '../../base/figures.ts';
import { formatDurationMs } from '../../base/duration.ts';
import type { Explanation, Troubles } from '../check-verdict.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { blockerOf } from '../repairs/preconditions.ts';
import { isFullOfLiveData, planSpace } from '../repairs/space.ts';
import { clientTroubles } from './heavy-client.ts';
import { isDisplaced, quorumStateOf, highestRevision } from '../state/member-state.ts';
import { marginWords, stateWords, unstartedVoters } from './member-words.ts';
import { refusedMembers } from './certificate-checks.ts';
import { latencies } from './latency.ts';
import { compareData, isCorrupt } from '../state/data-comparison.ts';
import { fullCpu } from './cpu.ts';
import { roundTrips } from './speed-checks.ts';
import { clusterContents, fillingWords } from './contents.ts';
import {
  isAlarmLeft,
  isOutOfSpace,
  isUseOld,
  type LargeFiles,
  largeFiles,
  quotaOf,
  quotaShareOf,
  smallQuota,
  type SmallQuota,
} from '../state/quota.ts';
import { namesOf } from './remedies.ts';
import { largeFileWords } from './space-remedies.ts';

type ClusterExplanation = Explanation<ClusterEvidence>;

const memberRefused: ClusterExplanation = (evidence, troubles) => {
  const refused = refusedMembers(evidence);
  if (refused.length === 0 || !troubles.has('certificates')) return null;
  const cut = refused.map(({ name, fault }) => `${name} is cut off because its certificate ${fault}`).join('; ');
  const effect = troubles.has('quorum-margin') ? sentenceAfter(marginWords(evidence)) : '';
  return {
    id: 'certificates',
    members: refused.map(({ name }) => name),
    words: `${cut}${effect}`,
    tells: effect === '' ? [] : ['quorum-margin'],
    explains: ['certificates', 'members', 'peer-connections', 'leader', 'quorum-margin'],
  };
};

function sentenceAfter(words: string): string {
  return `. ${capital(words)}`;
}

/** Why voters are missing, or cannot do without one of them, and what that means for writes. */
const votersMissing: ClusterExplanation = (evidence, troubles) => {
  if (!troubles.has('quorum-margin') && !troubles.has('leader')) return null;
  const { voters, voting } = quorumStateOf(evidence);
  const isOutside = voters.some((voter) => isDisplaced(voter, evidence));
  const unstarted = unstartedVoters(evidence);
  const reasons = [
    ...(isOutside ? ['outsiders'] : []),
    ...(voting.length < voters.length ? ['members'] : []),
    'peer-connections',
  ].flatMap((id) => troubles.get(id) ?? []);
  const leader = troubles.get('leader');
  const seen = [...reasons, ...(unstarted.length === 0 ? [] : [unstartedTrouble(unstarted, evidence)])];
  // A member that is cut off may have no other reason than that.
  const causes = seen.length === 0 && leader !== undefined ? [leader] : seen;
  const cause = causes.map((each) => each.evidence).join('; ');
  const margin = troubles.get('quorum-margin');
  const effect = margin === undefined ? leader!.evidence : marginWords(evidence);
  const isNews = seen.length > 0 || (margin !== undefined && leader !== undefined);
  return {
    id: causes[0]?.id ?? 'quorum-margin',
    trouble: (causes[0] ?? margin)?.trouble ?? null,
    members: [...new Set(causes.flatMap(({ members = [] }) => members))],
    words: isNews ? `${cause}${sentenceAfter(effect)}` : effect,
    isNews,
    tells: [...(seen.length > 0 ? reasons : causes), margin ?? leader!].map(({ id }) => id),
    explains: [...reasons.map(({ id }) => id), 'quorum-margin', 'leader', ...(isEven(evidence) ? ['membership'] : [])],
  };
};

/** The part of the finding `membership` that is about them. */
function unstartedTrouble(members: readonly MemberEvidence[], evidence: ClusterEvidence) {
  const words = stateWords('unstarted', members, evidence);
  return {
    id: 'membership',
    trouble: 'never-started' as const,
    members: members.map(({ name }) => name),
    evidence: words,
  };
}

/** An unstarted voter and an even number of voters are the same trouble as a thin margin. */
function isEven(evidence: ClusterEvidence): boolean {
  return unstartedVoters(evidence).length > 0 || quorumStateOf(evidence).voters.length % 2 === 0;
}

const slowDisk: ClusterExplanation = (evidence, troubles) => {
  const { members = [] } = troubles.get('wal-fsync-latency') ?? {};
  if (members.length === 0) return null;
  const { leader, voters } = quorumStateOf(evidence);
  const all = latencies(evidence, 'walFsync').value ?? [];
  const slow = all.filter(([{ name }]) => members.includes(name));
  const leads = slow.some(([member]) => member === leader);
  const names = slow.map(([member]) => (member === leader ? `${member.name}, the leader,` : member.name)).join(' and ');
  const longest = formatDurationMs(Math.max(...slow.map(([, { nowMs, sinceStart }]) => nowMs ?? sinceStart.p99Ms)));
  const disk = `the disk of ${names} needs ${longest} for an fsync`;
  // A write waits for the fastest quorum.
  const felt = leads || slow.length > voters.length / 2;
  const cause = {
    id: 'wal-fsync-latency',
    members,
    explains: ['wal-fsync-latency', 'backend-commit-latency', ...(leads ? ['elections'] : []), 'member-behind'],
  };
  if (!felt) return { ...cause, words: `Writes will be slow when another member fails: ${disk}` };
  const also = leads && troubles.has('elections') ? ', and late heartbeats make the leader change' : '';
  return { ...cause, words: `Writes are slow because ${disk}${also}` };
};

const farApart: ClusterExplanation = (evidence, troubles) => {
  const { usualMs = 0 } = roundTrips(evidence).value?.[0] ?? {};
  if (!troubles.has('round-trip') || usualMs <= clusterRules['round-trip'].limits.roundTripMsMax) return null;
  const also = troubles.has('elections') ? ', and the leader changes because timeouts are set for less' : '';
  return {
    id: 'round-trip',
    members: [],
    words: `Writes are slow because a round trip between members takes ${formatDurationMs(usualMs)}${also}`,
    explains: ['round-trip', 'elections'],
  };
};

const spaceCause = {
  id: 'space-quota',
  members: [],
  explains: ['alarms', 'quota-used', 'fragmentation', 'history-kept'],
};

/** Why there is no room for more, as one sentence. */
const noSpace: Explanation<ClusterEvidence> = (evidence, troubles) => {
  const refused = isOutOfSpace(evidence);
  if (!refused && !troubles.has('quota-used')) return null;
  if (isAlarmLeft(evidence)) {
    const words = 'Every put is refused only because the alarm NOSPACE is still raised: there is room again';
    return { ...spaceCause, id: 'alarm-left', trouble: 'alarm-left', words };
  }
  const small = smallQuota(evidence);
  if (small !== null) {
    return {
      ...spaceCause,
      id: 'small-quota',
      trouble: 'small-quota',
      members: namesIn(small),
      words: smallQuotaWords(small, refused),
    };
  }
  const blocker = blockerOf(evidence, planSpace(evidence));
  const large = largeFiles(evidence);
  if (large !== null) {
    const what = refused ? 'Every put is refused because' : 'Every put will be refused soon:';
    return {
      ...spaceCause,
      id: 'large-file',
      trouble: 'fragmentation',
      members: namesIn(large),
      words: `${what} ${blocker === null ? largeFileWords(large) : `the database of ${namesOf(large.members)} is ${refused ? 'at' : 'near'} its quota; ${blocker.reason}`}`,
    };
  }
  const fullest = evidence.members
    .map((member) => ({ quota: quotaOf(member), share: quotaShareOf(member) ?? 0 }))
    .sort((a, b) => b.share - a.share)[0]!;
  const of = fullest.share === 0 ? 'its quota' : `its quota of ${formatBytes(fullest.quota ?? 0)}`;
  const what = refused
    ? `Every put is refused because the database reached ${of}`
    : `The database has filled ${formatShare(fullest.share)} of ${of}, and at 100 % every put is refused`;
  return {
    ...spaceCause,
    trouble: refused ? 'quota' : 'quota-near',
    words: `${what}; ${blocker?.reason ?? spaceWords(evidence, troubles)}`,
  };
};

function namesIn({ members }: SmallQuota | LargeFiles): readonly string[] {
  return members.map(({ name }) => name);
}

function smallQuotaWords({ members, bytes, othersBytes }: SmallQuota, refused: boolean): string {
  const names = namesOf(members);
  const are = members.length === 1 ? 'is' : 'are';
  const others = othersBytes === Infinity ? 'none' : formatBytes(othersBytes);
  const quotas = `${members.length === 1 ? 'its' : 'their'} quota is ${formatBytes(bytes)}, and the others have ${others}`;
  return refused
    ? `Every put is refused because ${names} ${are} full: ${quotas}`
    : `${names} ${are} nearly full, and then every put is refused: ${quotas}`;
}

/** What fills the space, if that is known. */
function spaceWords(evidence: ClusterEvidence, troubles: Troubles): string {
  const sizes = evidence.members.flatMap((member) => statusOf(member) ?? []);
  const unused = Math.max(0, ...sizes.map((size) => 1 - size.dbSizeInUseBytes / Math.max(1, size.dbSizeBytes)));
  if (unused >= 0.5) return `${formatShare(unused)} of it is unused space, which a defragmentation gives back`;
  const contents = clusterContents(evidence);
  if (contents !== null) return fillingWords(contents);
  if (isFullOfLiveData(evidence)) return 'live data fills it, so compaction and defragmentation would free nothing';
  if (evidence.members.some(isUseOld)) {
    return 'its history is compacted, and this etcd version does not show whether that freed space or live data fills it';
  }
  return troubles.has('history-kept')
    ? `nobody ever removed one of its ${formatNumber(highestRevision(evidence))} revisions`
    : `compact and defragment it${troubles.has('heavy-writer') ? '' : ', and find out who writes so much'}`;
}

/** It stands beside what is slow or full: a reason to act on, whatever else helps. */
const heavyWriter: ClusterExplanation = (_, troubles) => {
  const writer = troubles.get('heavy-writer');
  if (writer === undefined) return null;
  return { id: writer.id, members: [], words: writer.evidence, tells: [writer.id], explains: [writer.id] };
};

/** One client that does what others have found. */
const heavyClient: ClusterExplanation = (evidence, troubles) => {
  const client = troubles.get('heavy-client');
  if (client === undefined) return null;
  const explained = clientTroubles(evidence, (id) => troubles.has(id)).flatMap(({ explains }) => explains);
  return {
    id: client.id,
    members: [],
    words: client.evidence,
    tells: [client.id],
    explains: [client.id, ...explained],
  };
};

const corruptMember: Explanation<ClusterEvidence> = (evidence, troubles) => {
  const { odd } = compareData(evidence);
  if (!troubles.has('corruption') || !isCorrupt(evidence)) return null;
  const who = odd.length === 0 ? 'Members hold different data' : `The data of ${namesOf(odd)} differ from the others'`;
  return {
    id: 'corruption',
    members: troubles.get('corruption')?.members ?? [],
    words: `${who}, and etcd refuses every write since it noticed; reads go on, and may be wrong`,
    explains: ['corruption', 'alarms'],
  };
};

export const clusterExplanations: readonly ClusterExplanation[] = [
  memberRefused,
  votersMissing,
  corruptMember,
  noSpace,
  fullCpu,
  slowDisk,
  farApart,
  heavyClient,
  heavyWriter,
];
