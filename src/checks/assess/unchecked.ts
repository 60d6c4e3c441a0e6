/** The important areas that a check of a cluster could not see. A result must name them, or it would pass for healthy. */
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { MemberArtifacts } from '../../collect/member-artifacts.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { text as kubeText } from '../../troubles/text/kube-verdict.gen.ts';
import { text as resourceText } from '../../troubles/text/resources.gen.ts';
import type { Finding } from '../check.ts';
import { unreadKind } from '../rules/resources/reading.ts';

export interface Unchecked {
  readonly area: string;
  /** How to include it. */
  readonly remedy: string;
}

export function uncheckedAreas(
  { members, alarms }: ClusterEvidence,
  findings: readonly Finding[],
  { kube }: MemberArtifacts = {},
): Unchecked[] {
  const areas: Unchecked[] = [];
  const { metrics, hashes } = text.unchecked;
  const started = members.filter(({ clientUrls }) => clientUrls.length > 0);
  const blind = started.filter((member) => member.metrics.missing !== null);
  if (blind.length > 0) {
    const area = metrics.area({ members: blind.length === started.length ? null : blind });
    const remedy = kube === undefined ? metrics.remedy : kubeText.remedy.noMetrics;
    const { status, metrics: unread } = blind[0]!;
    areas.push({
      area,
      remedy: remedy({ why: status.code === 'password-withheld' ? status.missing : unread.missing! }),
    });
  }
  if (alarms.missing !== null) {
    const remedy = text.unchecked.alarms.remedy({ why: alarms.missing, isTimeout: alarms.code === 'timeout' });
    areas.push({ area: text.unchecked.alarms.area, remedy });
  }
  const voters = started.filter(({ isLearner }) => !isLearner);
  const why = voters.find(
    ({ hash, status }) => hash.missing !== null && hash.code !== 'not-wanted' && status.missing === null,
  )?.hash.missing;
  if (voters.length > 1 && why && findings.some(({ id, status }) => id === 'corruption' && status !== 'fail'))
    areas.push({ area: hashes.area, remedy: hashes.remedy({ why }) });
  for (const kind of ['process', 'files', 'cgroup'] as const) {
    const affected = { members: members.filter(({ unread }) => unread?.map(unreadKind).includes(kind)) };
    const { area, remedy } = resourceText.unread[kind];
    if (affected.members.length > 0) areas.push({ area: area(affected), remedy: remedy(affected) });
  }
  return areas;
}
