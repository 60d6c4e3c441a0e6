/**
 * Without a quorum, nearly every remedy starts or reconnects a member. One that has lost its data still votes, also for a member that
 * lacks acknowledged writes. Once it runs, only a comparison of the data directories can tell it from the others.
 */
import { shellLine } from '../../base/shell-line.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { Evidence } from '../../collect/evidence.ts';
import { hasMajority, memberState, quorumStateOf } from '../../collect/member-state.ts';
import { listOf } from '../../collect/settings.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import type { Assessment } from '../assessment.ts';
import { compareData } from '../view/data-comparison.ts';
import { restartedPeers } from '../view/restarted-peers.ts';
import { restoreCommand } from './over-ssh.ts';

export function withRestartWarning(answer: Assessment, of: Evidence): Assessment {
  if (lacksQuorum(of)) return withNote(answer, staleVoteWarning(answer, of));
  return of.cluster ? withComparison(answer, of.cluster) : answer;
}

function withNote(answer: Assessment, note: string): Assessment {
  return { ...answer, notes: [...(answer.notes ?? []), note] };
}

function staleVoteWarning({ findings }: Assessment, of: Evidence): string {
  const command = restoreCommand({ ...of, cluster: of.cluster ?? null });
  const isNextStep = findings.some(({ commands }) => commands.some((line) => line === command));
  return text.safeRestart({ command: isNextStep ? null : command });
}

/** A leader replaces the data of a member that it takes for outdated, and panics beside one whose log is longer than its own. */
function withComparison(answer: Assessment, cluster: ClusterEvidence): Assessment {
  const members = cluster.members.filter(
    (member) =>
      !member.isLearner && memberState(member, cluster) === 'down' && restartedPeers(cluster, member).length > 0,
  );
  if (members[0] === undefined) return answer;
  const warning = text.mayOverwrite({ members, peers: restartedPeers(cluster, members[0]) });
  // While the data of the running members differs, nothing may be replaced.
  if (compareData(cluster).differing.length > 0) return withNote(answer, warning);
  const names = members.map(({ name }) => name);
  const comparison = text.compareBeforeStart({ members, names: shellLine(names) });
  const preceded = <T extends { readonly remedy: string | null }>(each: T): T =>
    each.remedy === null ? each : { ...each, remedy: `${comparison} ${each.remedy}` };
  const causes = answer.causes.map((cause) =>
    cause.members.some((name) => names.includes(name)) ? preceded(cause) : cause,
  );
  const findings = answer.findings.map((finding) => (finding.id === 'members' ? preceded(finding) : finding));
  return withNote({ ...answer, causes, findings }, warning);
}

/** False with fewer than three voters, where every write needs them all. */
function lacksQuorum({ cluster, silence, local, config }: Evidence): boolean {
  if (cluster) return !hasMajority(cluster) && quorumStateOf(cluster).voters.length > 2;
  if (silence?.kind !== 'refused' && silence?.kind !== 'timeout') return false;
  const configured = (config?.configurations ?? []).map((settings) => listOf(settings, 'initial-cluster').length);
  return Math.max(local?.members.length ?? 0, ...configured) > 2;
}
