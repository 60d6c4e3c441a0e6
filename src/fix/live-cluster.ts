/** Compares the source of a printed restore with the cluster that still responds at `--endpoints`. */
import { maxOf } from '../base/extremes.ts';
import { shellLine } from '../base/shell-line.ts';
import { clusterList } from '../checks/repairs/initial-cluster.ts';
import { namedMember, sharePeerUrl } from '../checks/repairs/plain.ts';
import type { NamedMember } from '../checks/repairs/repair.ts';
import { type ClusterEvidence, statusOf } from '../collect/cluster-evidence.ts';
import { hasMajority } from '../collect/member-state.ts';
import { text } from '../troubles/text/restore.gen.ts';
import { otherClusterWord } from './controller/plan.ts';
import { refused } from './procedure.ts';
import type { SavedCluster } from './saved-cluster.ts';

export interface LiveCluster {
  /** The highest revision that a member reports, and the name of that member. */
  readonly revision: number;
  readonly newest: string;
  readonly voters: SavedCluster['voters'];
  readonly hasQuorum: boolean;
  /** A restore of a healthy cluster is a deliberate rollback. */
  readonly isHealthy: boolean;
  /** The values of `--confirm`. */
  readonly confirmed: readonly string[];
}

/** Null if no member reports its revision. */
export function liveClusterOf(evidence: ClusterEvidence, confirmed: readonly string[]): LiveCluster | null {
  const { members, outsiders, alarms } = evidence;
  const reports = [
    ...members.map((member) => ({ name: member.name, revision: statusOf(member)?.revision ?? 0 })),
    ...outsiders.map(({ endpoint, status }) => ({ name: endpoint, revision: status?.revision ?? 0 })),
  ];
  const revision = maxOf(reports.map((each) => each.revision));
  if (revision === 0) return null;
  const voters = members
    .filter(({ isLearner }) => !isLearner)
    .map((member) => ({ ...namedMember(member), clientUrls: member.clientUrls }));
  const hasQuorum = hasMajority(evidence);
  const isHealthy = hasQuorum && members.every((member) => statusOf(member)?.leaderId) && !alarms.value?.length;
  const newest = reports.find((each) => each.revision === revision)!.name;
  return { revision, newest, voters, hasQuorum, isHealthy, confirmed };
}

interface Source {
  readonly path: string;
  readonly revision: number;
  /** Empty for a salvage that lists no members. */
  readonly voters: readonly NamedMember[];
  /** The user has listed the hosts of the new cluster. */
  readonly hasOwnList: boolean;
}

/** Throws a Failure for a loss that is not confirmed, and if the steps would name the wrong hosts. */
export function demandRestorable(source: Source, live: LiveCluster): void {
  const { path, revision, voters, hasOwnList } = source;
  const known = voters.filter((voter) => live.voters.some((each) => sharePeerUrl(voter, each)));
  if (voters.length > 0 && known.length === 0 && !live.confirmed.includes(otherClusterWord))
    throw refused(text.live.foreign({ path, voters }), text.live.foreignRemedy);
  if (live.revision > revision && !live.isHealthy && !live.confirmed.includes('data-loss')) {
    const remedy = live.hasQuorum ? text.live.repairRemedy : text.live.recoverRemedy(live);
    throw refused(text.live.newer({ path, own: revision, ...live }), remedy);
  }
  if (hasOwnList || (known.length === voters.length && known.length === live.voters.length)) return;
  const flag = shellLine([`--initial-cluster=${clusterList(live.voters)}`]);
  throw refused(text.live.otherMembers({ path }), text.live.otherMembersRemedy({ flag }));
}

export function revisionsBehind(revision: number, live: LiveCluster | null | undefined): number {
  return Math.max((live?.revision ?? 0) - revision, 0);
}
