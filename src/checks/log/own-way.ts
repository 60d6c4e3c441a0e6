/**
 * Remedies for an etcd that a Kubernetes distribution manages. Its users cannot set the flags of the standalone procedure, and a
 * wiped member may bootstrap a new cluster.
 */
import type { Runner } from '../../logs/runners.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import { text } from '../../troubles/text/log.gen.ts';
import { about } from '../repairs/about.ts';
import { causeOf, type LogCause, type Seen } from './cause.ts';
import type { ClusterStory } from './cluster-story.ts';

/** Problems whose remedy sets membership flags or moves data, which applies only to a standalone etcd. */
const manualRemedies: ReadonlySet<TroubleId> = new Set<TroubleId>([
  ...(['broken-data', 'damaged-database', 'damaged-log', 'damaged-snapshot', 'missing-database', 'short-log'] as const),
  ...(['snapshot-without-database', 'unequal-files', 'unreadable-entry', 'unreadable-members'] as const),
  ...(['known-already', 'lost-data', 'removed-data', 'removed', 'removed-and-started', 'removed-while-away'] as const),
  ...(['forced', 'other-cluster', 'unequal-clusters', 'member-known', 'not-in-list', 'no-other-member'] as const),
  ...(['discovery', 'equal-names', 'name-not-listed', 'clusters-of-one', 'former-members'] as const),
]);

/** Remedies that use `bench fix restore` stay, because that command handles each distribution itself. */
export function withOwnWay(seen: Seen, { members }: Pick<ClusterStory, 'members'>): LogCause {
  const cause = causeOf(seen);
  const runner = members.find((member) => member.name === cause.member)?.runner ?? members[0]?.runner;
  const isManual =
    seen.way === undefined ? manualRemedies.has(seen.trouble) : seen.way === 'replace-if-quorum' || seen.way === 'join';
  return runner === undefined || !isManual ? cause : { ...cause, remedy: managedRemedy(runner, cause.remedy) };
}

/** We print commands only for kubeadm, because those are the only ones that we test. */
export function managedRemedy(runner: Runner, standalone: string): string {
  const distributions = [about.kubeadm, about.rke2, about.openshift];
  if (runner === 'static-pod') return text.managed.staticPod({ distributions, standalone });
  return (runner === 'kubeadm' ? text.managed.withCommands : text.managed.byVendor)(about[runner]);
}
