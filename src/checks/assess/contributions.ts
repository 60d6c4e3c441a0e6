/** Joins what pods, host output and the errors of clients contribute to the diagnosis. */
import { specificityOf } from '../../troubles/specificity.ts';
import { troubles } from '../../troubles/table.gen.ts';
import type { Contribution } from '../diagnosis/causes.ts';
import type { Profile } from '../profiles.ts';
import { clientContribution } from '../rules/clients/client-errors.ts';
import { failedRequests } from '../rules/clients/failed-requests.ts';
import { hostContribution } from '../rules/host-clues.ts';
import type { Logs } from '../rules/log-clues.ts';
import { podContribution } from '../rules/pods/pods.ts';
import type { KnownMember } from '../view/member-pods.ts';
import { hostsOf } from '../view/reported-members.ts';
import type { SavedCluster, SavedInput } from '../view/saved-cluster.ts';

type Contributor = (input: SavedInput, members: readonly KnownMember[], profile: Profile) => Contribution;

export interface Contributions extends Contribution {
  /** The ids of the findings that show only that a client's requests failed. */
  readonly symptoms: ReadonlySet<string>;
  readonly names: readonly string[];
}

export function contributions(cluster: SavedCluster, logs: Logs, profile: Profile): Contributions {
  const members = knownMembers(cluster, logs);
  const from = (contribute: Contributor): Contribution => contribute(cluster.input, members, profile);
  const requests = failedRequests(cluster);
  const errors = from(clientContribution);
  // The error of etcdctl says more than that of the program that ran it.
  const clients = [requests, requests.clues.length > 0 ? withoutWrappers(errors) : errors];
  const parts = [from(podContribution), from(hostContribution), ...clients];
  const symptoms = clients.flatMap(({ clues }) => clues).filter(({ problem }) => problem && troubles[problem].symptom);
  return {
    findings: parts.flatMap(({ findings }) => findings),
    clues: parts.flatMap(({ clues }) => clues),
    symptoms: new Set(symptoms.map(({ signal }) => signal)),
    names: members.map(({ name }) => name),
  };
}

function withoutWrappers({ findings, clues }: Contribution): Contribution {
  return { findings, clues: clues.filter(({ finding }) => specificityOf(finding?.trouble ?? null) !== 'wrapper') };
}

/** A member list is complete. Without one, the logs and the pods may show further members. */
function knownMembers({ members, isComplete, input }: SavedCluster, logs: Logs): readonly KnownMember[] {
  const known = new Map<string, KnownMember>();
  const add = ({ name, addresses, isRunning }: KnownMember): void => {
    const before = known.get(name);
    if (before === undefined && isComplete && known.size >= members.length) return;
    const all = [...new Set([...(before?.addresses ?? []), ...addresses])];
    known.set(name, { name, addresses: all, isRunning: before?.isRunning ?? isRunning });
  };
  for (const member of members) {
    const isRunning = member.state === 'unknown' ? null : member.state === 'up';
    add({ name: member.name, addresses: hostsOf(member), isRunning });
  }
  for (const { memberName, name, addresses, isRunning } of input.saved.pods)
    add({ name: memberName ?? name, addresses, isRunning });
  for (const name of logs.names)
    add({ name, addresses: [], isRunning: logs.stopClues(name, false).length > 0 ? false : null });
  return [...known.values()];
}
