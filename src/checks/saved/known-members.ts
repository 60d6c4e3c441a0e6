/** The members to which pods, host output and client errors are attributed. */
import type { Logs } from '../signals/logs.ts';
import type { SavedCluster } from './saved-cluster.ts';
import type { KnownMember } from './saved-input.ts';
import { hostsOf } from './saved-members.ts';

/** A member list is complete. Without one, the logs and the pods may show further members. */
export function knownMembers({ members, isComplete, input }: SavedCluster, logs: Logs): readonly KnownMember[] {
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
