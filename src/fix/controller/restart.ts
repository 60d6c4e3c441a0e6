/** Whether a member that a repair has stopped may be started as it is. In any doubt, it stays stopped. */
import { refusal } from '../refusal.ts';
import { lossOf } from './copies.ts';
import { haveOtherLogs, intactQuorum } from './intact.ts';
import { omittedMembers } from './membership.ts';
import type { Invocation, Risk } from './plan.ts';
import { isSettled, lastCopies, risksOfSideCopies } from './side-copies.ts';
import { type HostState, isStartable, labelOf, memberIdOn, membersOn, type SideCopy, type State } from './state.ts';

/** It must either rejoin the only quorum, which has all its writes, or be part of a quorum that has all writes on the hosts. */
export function mayRestart(host: HostState, { hosts, quorums }: State): boolean {
  const [quorum, second] = quorums;
  if (second !== undefined) return false;
  if (host.quorum !== null) return !host.isUnlinked;
  if (!isStartable(host) || hosts.some((other) => haveOtherLogs(host, other))) return false;
  if (quorum === undefined) return intactQuorum(hosts)?.includes(host) ?? false;
  // After --force-new-cluster it keeps its ID, but would serve alone.
  const isMember = quorum.members.some(({ id }) => id === memberIdOn(host)) && membersOn(host).length > 1;
  return isMember && quorum.data !== null && lossOf(host.data!, quorum.data) === null;
}

/** Without a quorum, the restart decides which data goes into service. */
export function risksOfRestart(invocation: Invocation, hosts: readonly HostState[], state: State): readonly Risk[] {
  if (hosts.length === 0 || state.quorums.length > 0) return [];
  // An undo reads and stages the data from before the last restore, which that restore has settled.
  const isOfUndo = ({ place, isCurrent, id }: SideCopy): boolean =>
    !isCurrent && (/\/restored-\d+$/.test(place) || state.hosts.every((host) => isSettled(id, host, state.hosts)));
  const copies = lastCopies(state, null).filter((copy) => !isOfUndo(copy));
  const risks = risksOfSideCopies(copies, 'restart', invocation);
  const members = omittedMembers(state.hosts, null).map(labelOf);
  // A sole member lists nobody, but the other hosts of the repair may have a cluster of their own.
  const others = hosts.flatMap(hostsOfRepair).filter((other) => state.hosts.every(({ host }) => host !== other));
  const unseen = members.length > 0 ? members : [...new Set(others)];
  if (unseen.length > 0) risks.unshift({ ...refusal('restart-unexamined', { hosts, unseen }), word: 'no-newer-data' });
  return risks;
}

function hostsOfRepair({ journal }: HostState): readonly string[] {
  return / --ssh (\S+)/.exec(journal?.command ?? '')?.[1]!.split(',') ?? [];
}

export function stoppedByRepair({ hosts }: State): readonly HostState[] {
  return hosts.filter(({ name, service, journal }) => {
    if (journal === null || !['stopped', 'stopping'].includes(service)) return false;
    // Format 1 is on every host, and does not say how far the repair got.
    const words = journal.command.split(/[ =]/);
    return journal.details?.steps.includes('stop') ?? (words.includes('restore') || words.includes(name));
  });
}

/** Whether `bench fix undo` would restart any member. After an install, it would restore the old data instead. */
export function isUndoUseful(state: State): boolean {
  if (state.hosts.some(({ installedId, journal }) => installedId === journal?.details?.id)) return false;
  return stoppedByRepair(state).some((host) => mayRestart(host, state));
}
