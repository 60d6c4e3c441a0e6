/**
 * Remedies for an etcd that a Kubernetes runs. Its logs show who it is, and then nobody is told to start it with flags that it does not
 * have, or to empty what would start as a new cluster.
 */
import { formatList } from '../../base/figures.ts';
import type { Runner } from '../../logs/runners.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { about } from '../repairs/about.ts';
import { causeOf, type LogCause, type Seen } from './cause.ts';
import type { ClusterStory } from './cluster-story.ts';

/** Their remedies are steps that only somebody takes who runs etcd himself: flags for the list of members, and data that are moved. */
const byHand: ReadonlySet<TroubleId> = new Set<TroubleId>([
  ...(['broken-data', 'damaged-database', 'damaged-log', 'damaged-snapshot', 'missing-database', 'short-log'] as const),
  ...(['snapshot-without-database', 'unequal-files', 'unreadable-entry', 'unreadable-members'] as const),
  ...(['known-already', 'lost-data', 'removed-data', 'removed', 'removed-and-started', 'removed-while-away'] as const),
  ...(['forced', 'other-cluster', 'unequal-clusters', 'member-known', 'not-in-list', 'no-other-member'] as const),
  ...(['discovery', 'equal-names', 'name-not-listed', 'clusters-of-one', 'former-members'] as const),
]);

/** `bench fix restore` knows the way of each Kubernetes itself. */
export function withOwnWay(seen: Seen, { members }: Pick<ClusterStory, 'members'>): LogCause {
  const cause = causeOf(seen);
  const runner = members.find((member) => member.name === cause.member)?.runner ?? members[0]?.runner;
  const isByHand =
    seen.way === undefined ? byHand.has(seen.trouble) : seen.way === 'replace-if-quorum' || seen.way === 'join';
  return runner === undefined || !isByHand ? cause : { ...cause, remedy: remedyOf(runner, cause.remedy) };
}

/** We print commands only for kubeadm, because those are the only ones that we test. */
function remedyOf(runner: Runner, plain: string): string {
  const check = '"bench check --endpoints ..."';
  if (runner === 'static-pod') {
    const names = formatList([about.kubeadm, about.rke2, about.openshift].map(({ name }) => name));
    return `If this is a Kubernetes static pod (${names}), delete nothing, and run ${check} for the procedure of that distribution. For a standalone etcd: ${plain}`;
  }
  const { name, danger, source } = about[runner];
  const prints = runner === 'kubeadm' ? 'the commands' : "the vendor's documented procedure and its known pitfalls";
  return `This etcd is managed by ${name}. Delete nothing yet. ${danger} Run ${check}, which prints ${prints}. See ${source}`;
}
