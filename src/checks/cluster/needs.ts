/** What several checks of a cluster need. All of them say in the same words that it is missing. */
import {
  type ClusterEvidence,
  type MemberEvidence,
  type MetricsEvidence,
  type ServiceEvidence,
  type StatusEvidence,
  statusOf,
} from '../../collect/cluster-evidence.ts';
import { found, foundExcept, known, type Seen, unseen } from '../../collect/seen.ts';
import type { Check } from '../check.ts';
import { quorumStateOf } from '../state/member-state.ts';

export type ClusterCheck = Check<ClusterEvidence>;

/** Members, each with what it tells. */
export type Told<T> = readonly (readonly [member: MemberEvidence, value: T])[];

/** What the members tell that have ever started. */
export function told<T>(
  { members }: Pick<ClusterEvidence, 'members'>,
  of: (member: MemberEvidence) => Seen<T>,
): Seen<Told<T>> {
  const asked = members.filter(({ clientUrls }) => clientUrls.length > 0).map((member) => ({ member, ...of(member) }));
  const all = asked.flatMap(({ member, value }) => (value === null ? [] : [[member, value] as const]));
  const silent = asked.flatMap(({ member, missing }) => (missing === null ? [] : [{ ...member, missing }]));
  // A member that answers otherwise has the better reason.
  const { missing = 'no member tells it' } = silent.find(({ later }) => later !== null) ?? silent[0] ?? {};
  return all.length === 0 ? unseen(`not known: ${missing}`) : foundExcept(all, silent);
}

/** The same for a part of the metrics, which is null in those that do not have it. */
export function inMetrics<T>(
  evidence: ClusterEvidence,
  of: (metrics: MetricsEvidence, member: MemberEvidence) => T | null | undefined,
): Seen<Told<T>> {
  return told(evidence, (member) => {
    const { value, missing } = member.metrics;
    return value === null ? unseen(missing) : known(of(value, member), 'too few metrics');
  });
}

/** What members did for clients, and for how long. */
export function services(evidence: ClusterEvidence): Seen<Told<ServiceEvidence & { readonly seconds: number }>> {
  return inMetrics(
    evidence,
    ({ service, uptimeSeconds }) => service && { ...service, seconds: Math.max(1, uptimeSeconds ?? Infinity) },
  );
}

/** What the members say that answer. */
export function statuses(evidence: ClusterEvidence): Seen<Told<StatusEvidence>> {
  return told(evidence, (member) => known(statusOf(member), member.status.missing ?? 'it does not answer'));
}

/** What each member would tell of the cluster. */
export function any<T>({ value, missing }: Seen<Told<T>>): Seen<T> {
  return value === null ? unseen(missing) : found(value[0]![1]);
}

/** What the cluster was asked for. Older bundles do not have all of it. */
export function asked<T>(seen: Seen<T> | undefined): Seen<T> {
  return seen?.missing === null ? seen : unseen(`not known: ${seen?.missing ?? 'nobody asked'}`);
}

/** What members tell that says something only beside another one's. */
export function compared<T>(
  { members }: Pick<ClusterEvidence, 'members'>,
  of: (member: MemberEvidence) => Seen<T>,
): Seen<Told<T>> {
  if (members.length === 1) return alone;
  const seen = told({ members }, of);
  return seen.missing === null && seen.value.length === 1 ? unseen(`not known of ${seen.except ?? 'others'}`) : seen;
}

export const alone = unseen('one member has no peers');

/** What means nothing while no member leads. */
export function withLeader<T>(evidence: ClusterEvidence, of: (leader: MemberEvidence) => Seen<T>): Seen<T> {
  const { leader } = quorumStateOf(evidence);
  return leader === null ? unseen('no member leads') : of(leader);
}
