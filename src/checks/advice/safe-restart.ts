/**
 * Without a quorum, nearly every remedy starts or reconnects a member. One that has lost its data still votes, also for a member that
 * lacks acknowledged writes. Once it runs, only a comparison of the data directories can tell it from the others.
 */
import type { Evidence } from '../../collect/evidence.ts';
import { hasMajority, quorumStateOf } from '../../collect/member-state.ts';
import { listOf } from '../../collect/settings.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import type { Assessment } from '../assessment.ts';
import { restoreCommand } from './over-ssh.ts';

export function withRestartWarning(answer: Assessment, of: Evidence): Assessment {
  if (!lacksQuorum(of)) return answer;
  const command = restoreCommand({ ...of, cluster: of.cluster ?? null });
  const isNextStep = answer.findings.some(({ commands }) => commands.some((line) => line === command));
  return { ...answer, notes: [...(answer.notes ?? []), text.safeRestart({ command: isNextStep ? null : command })] };
}

/** False with fewer than three voters, where every write needs them all. */
function lacksQuorum({ cluster, silence, local, config }: Evidence): boolean {
  if (cluster) return !hasMajority(cluster) && quorumStateOf(cluster).voters.length > 2;
  if (silence?.kind !== 'refused' && silence?.kind !== 'timeout') return false;
  const configured = (config?.configurations ?? []).map((settings) => listOf(settings, 'initial-cluster').length);
  return Math.max(local?.members.length ?? 0, ...configured) > 2;
}
