/** The verdict on a running cluster: a pure function of its evidence. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes, formatCount, formatNumber } from '../../base/figures.ts';
import { backupChecks, saveWords } from '../backup-checks.ts';
import { restoreFindings, restoreWords } from '../backup-restore.ts';
import { type Finding, judgeAll } from '../check.ts';
import type { Answer, Table } from '../answer.ts';
import { checkAnswer, type CheckWord, explain, severityOf } from '../check-verdict.ts';
import { type Profile, profiles } from '../profiles.ts';
import { clusterExplanations } from './causes.ts';
import { clusterClients } from './clients.ts';
import { clusterContents, objectSize } from './contents.ts';
import { cpu, tellsCpu } from './cpu.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { firstSnapshots, waitsForSnapshot, withoutWaiting } from './first-snapshot.ts';
import { isDisplaced, memberState, quorumStateOf, runs } from '../state/member-state.ts';
import type { HostEvidence } from '../../collect/host-facts.ts';
import { hostChecks } from '../machine/machine-checks.ts';
import { heavyClient } from './heavy-client.ts';
import { historyChecks } from './history-checks.ts';
import { clusterChecks } from './index.ts';
import { etcdctl } from '../repairs/print-steps.ts';
import { withPasswordHint } from './remedies.ts';
import { upgradeNotes } from './setup-checks.ts';
import { clusterTraffic, heavyWriter } from './traffic.ts';
import { withUniqueNames } from '../state/unique-names.ts';

/** `host` has the facts about the machine of a member. */
export function judgeCluster(
  gathered: ClusterEvidence,
  profile: Profile = profiles.etcd,
  host: HostEvidence | null = null,
): Answer {
  const evidence = withUniqueNames(gathered);
  const checks = [
    ...clusterChecks(profile),
    ...(tellsCpu(evidence) ? [cpu] : []),
    ...(evidence.history === null ? [] : historyChecks(profile)),
    ...(evidence.contents === null ? [] : [objectSize]),
  ];
  // What a member cannot do yet, while it gets its first snapshot, is no trouble of its own.
  const settled = withoutWaiting(evidence);
  const clusterFindings = judgeAll(checks, settled).map((finding) =>
    finding.id === firstSnapshots.id ? judgeAll([firstSnapshots], evidence)[0]! : finding,
  );
  const hostFindings = host === null ? [] : judgeAll(hostChecks, { host, loadClass: 's' });
  const writerFindings = judgeAll((evidence.traffic ?? null) === null ? [] : [heavyWriter(clusterFindings)], settled);
  const clientFindings = judgeAll((evidence.clients ?? null) === null ? [] : [heavyClient(clusterFindings)], settled);
  const findings = [
    ...clusterFindings,
    ...writerFindings,
    ...clientFindings,
    ...hostFindings,
    ...backupFindings(evidence),
  ].map((finding) => withPasswordHint(finding, evidence));
  const verdict = severityOf(findings);
  const restored = restoreWords(evidence.backup?.value ?? null);
  return checkAnswer({
    verdict,
    meaning: `${meanings[verdict]}: ${clusterWords(evidence)}${restored === null ? '' : `; its backup ${restored}`}`,
    checkedAt: evidence.checkedAt,
    causes: explain(settled, findings, clusterExplanations),
    findings,
    table: memberTable(evidence),
    contents: clusterContents(evidence),
    traffic: clusterTraffic(evidence),
    clients: clusterClients(evidence),
    notes: upgradeNotes(evidence),
    names: evidence.members.map(({ name }) => name),
  });
}

function backupFindings(evidence: ClusterEvidence): Finding[] {
  const { backup, checkedAt, members } = evidence;
  if (backup === null) return [];
  const revisions = members.flatMap((member) => statusOf(member)?.revision ?? []);
  const clusterRevision = revisions.length === 0 ? null : Math.max(...revisions);
  // etcdctl saves a snapshot of one member.
  const endpoints = members.flatMap(({ endpoint, status }) => (status.value === null ? [] : (endpoint ?? [])));
  const saveCommand = etcdctl(evidence, saveWords(checkedAt), endpoints.slice(0, 1));
  const subject = { checkedAt, backup, clusterRevision, members, saveCommand };
  return [...judgeAll(backupChecks, subject), ...restoreFindings(backup)];
}

const meanings = {
  PASS: 'healthy',
  WARNING: 'works, and needs attention',
  FAIL: 'needs help now',
} as const satisfies Partial<Record<CheckWord, string>>;

/** `3 members of etcd 3.4.23, infra1 leads` */
function clusterWords(evidence: ClusterEvidence): string {
  const versions = new Set(evidence.members.flatMap((member) => statusOf(member)?.version ?? []));
  const { leader, lossesLeft } = quorumStateOf(evidence);
  const of = `${formatCount(evidence.members.length, 'member')} of etcd ${[...versions].sort().join(' and ')}`;
  return leader === null || lossesLeft < 0 ? `${of}, no leader` : `${of}, ${leader.name} leads`;
}

const unknown = '–';

function memberTable(evidence: ClusterEvidence): Table {
  const { leader } = quorumStateOf(evidence);
  return {
    kind: 'table',
    title: 'Members',
    of: 'figures',
    columns: ['member', 'role', 'version', 'database', 'in use', 'revision', 'fsync p99', 'commit p99'],
    rows: evidence.members.map((member) => [
      member.name,
      member === leader && runs(member, evidence) ? 'leader' : roleOf(member, evidence),
      ...figuresOf(member),
    ]),
  };
}

function roleOf(member: MemberEvidence, evidence: ClusterEvidence): string {
  const state = memberState(member, evidence);
  if (waitsForSnapshot(member, evidence)) return 'needs snapshot';
  if (isDisplaced(member, evidence)) return 'other cluster';
  if (state !== 'up') return stateNames[state];
  if (member.isLearner) return 'learner';
  return statusOf(member)?.leaderId === null ? 'no leader' : 'follower';
}

const stateNames = {
  unreached: 'not reached',
  hangs: 'hangs',
  down: 'down',
  unstarted: 'never started',
  unknown: 'no answer',
} as const;

function figuresOf(member: MemberEvidence): string[] {
  const status = statusOf(member);
  const p99s = [member.metrics.value?.walFsync ?? null, member.metrics.value?.backendCommit ?? null];
  const latencies = p99s.map((latency) => (latency === null ? unknown : formatDurationMs(latency.p99Ms)));
  if (status === null) return [unknown, unknown, unknown, unknown, ...latencies];
  const sizes = [status.dbSizeBytes, status.dbSizeInUseBytes].map(formatBytes);
  return [status.version, ...sizes, formatNumber(status.revision), ...latencies];
}
