/**
 * Abandons an unfinished repair, or returns to the data that a restore moved aside. That return is a restore too: to move the old
 * directories back would lower the revision.
 */
import { sentences } from '../../base/figures.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { isSameCluster, isUnwritten, sharesHistory } from './copies.ts';
import { mixedClusters } from './invariants.ts';
import { risksOfChoice } from './moved-aside.ts';
import {
  type AbandonPlan,
  hasRun,
  type Invocation,
  isRefusal,
  lossWordPattern,
  type Plan,
  type Refusal,
  type Risk,
  type Step,
} from './plan.ts';
import { mayRestart } from './restart.ts';
import { planRestore, resumedRestore } from './restore.ts';
import { bestOf, isUsable, latestOf, unknownLoss } from './sources.ts';
import {
  type Copy,
  type HostState,
  isVoting,
  labelOf,
  lists,
  type Member,
  membersOn,
  sharesUrl,
  type State,
} from './state.ts';

export interface UndoRequest extends Invocation {
  /** Hosts of `--ssh` that could not be observed, and so may have the journal that the user means. */
  readonly unseen: readonly string[];
  /** The member whose old data to return to. */
  readonly from: string | null;
}

export function planUndo(invocation: UndoRequest, state: State): Plan | Refusal {
  // An undo that needed --confirm resumes only with it. Without that flag, this command abandons it.
  const { unseen, from, confirmed } = invocation;
  const hasLoss = confirmed.some((word) => lossWordPattern.test(word));
  const origin = `undo${from === null ? '' : ` from ${from}`}${hasLoss ? ' with a loss' : ''}`;
  const early = mixedClusters(state) ?? resumedRestore(invocation, origin, state);
  if (early !== null) return early;
  const { hosts } = state;
  const id = hosts
    .flatMap(({ kept }) => kept?.id ?? [])
    .sort()
    .at(-1);
  const isUnfinished = hosts.some(({ journal }) => journal !== null);
  // The hosts that an unfinished restore has not reached still have their old data in place.
  const oldDataOn = (host: HostState): Copy | null => {
    if (host.kept?.id === id) return host.kept?.data ?? null;
    return host.journal !== null && host.installedId !== id ? host.data : null;
  };
  const old = hosts.map((host) => ({ ...host, data: oldDataOn(host) }));
  const written = old.filter(({ data }) => data !== null && !isUnwritten(data));
  const named = old.filter(isUsable).find(({ name, host }) => name === from || host === from);
  if (from !== null && named === undefined)
    return { reason: text.undo.noCopy({ from }), remedy: text.undo.noCopyRemedy };
  const best = named ?? bestOf(old) ?? latestOf(written) ?? latestOf(old);
  if (isUnfinished) {
    const hasMovedData = id !== undefined && hosts.some((host) => host.journal?.details?.id === id);
    if (!hasMovedData || best === undefined || hosts.some((host) => servesSuccessorOf(best.data, host)))
      return planAbandonment(invocation, state, true);
  }
  if (unseen.length > 0) return { reason: text.undo.unseen({ unseen }), remedy: text.restore.gapRemedy };
  // Earlier versions did not mark the directories that a replacement had moved aside.
  const isRestored = hosts.some(({ installedId, lastRestore }) => installedId === id || lastRestore?.id === id);
  const isCurrent =
    !isUnfinished && !isRestored && best && hosts.some(({ data }) => data && isSameCluster(data, best.data));
  if (id === undefined || isCurrent) return { reason: text.undo.nothing, remedy: text.undo.nothingRemedy(invocation) };
  if (best === undefined) return { reason: text.undo.unusable({ id }), remedy: text.undo.unusableRemedy };
  const name = text.undo.source({ member: best, id });
  const note = sentences(text.undo.note({ id }), !old.every(isUsable) && unknownLoss(old));
  const source = { name, data: best.data, isFile: false, isForeign: false, note };
  const plan = planRestore(invocation, origin, source, state);
  return isRefusal(plan) ? plan : { ...plan, risks: [...risksOfChoice(invocation, source, old), ...plan.risks] };
}

/** False for a cluster that has formed anew on emptied directories. */
function servesSuccessorOf(old: Copy, { quorum, installedId }: HostState): boolean {
  if (quorum === null) return false;
  return installedId !== null || (quorum.revision > 1 && sharesHistory(old, quorum.data!));
}

export function planAbandonment(invocation: Invocation, state: State, isFinal: boolean): AbandonPlan {
  // The new cluster may be about to elect a leader.
  const isStarting = state.hosts.some(
    ({ unusedId, service, journal }) => unusedId && service !== 'stopped' && journal?.details?.steps.includes('start'),
  );
  const isOwn = (host: HostState): boolean => host.journal?.command === invocation.command && !isStarting;
  const hosts = state.hosts.filter((host) => host.journal && (isFinal || isOwn(host)));
  const stopped = stoppedByRepair(state);
  const left = hosts.filter(
    (host) => addedLearner(host, state) || (stopped.includes(host) && !mayRestart(host, state)),
  );
  const staysRestored = hosts.some(
    ({ installedId, kept, quorum }) =>
      kept?.isUnfinished && kept.id === installedId && (quorum !== null || state.quorums.length === 0),
  );
  const isServing = state.quorums.some(({ members }) => state.hosts.some((host) => lists(members, host)));
  const members = hosts.flatMap(({ journal }) => journal!.details?.restore?.members ?? []);
  const unseen = [...new Set(members)].filter((member) => state.hosts.every(({ name }) => name !== member));
  const next = isServing ? `replace ${left.map(({ name }) => name).join(' ')}` : 'restore';
  return {
    ...{ ...invocation, kind: 'abandon', isFinal, discards: new Map() },
    risks: risksOfRestart(
      invocation,
      hosts.filter((host) => stopped.includes(host) && !left.includes(host)),
      state,
    ),
    hosts: hosts.map(({ host }) => host),
    uninstalls: hosts.flatMap(({ host, unusedId }) => (unusedId === null ? [] : host)),
    summary: text.undo.abandon({ commands: [...new Set(hosts.map(({ journal }) => `"${journal!.command}"`))] }),
    notes: [
      ...(unseen.length > 0 ? [text.undo.remainsOn({ unseen })] : []),
      ...(left.length > 0 ? [text.undo.leftStopped({ ...invocation, left, next })] : []),
      ...(staysRestored ? [text.undo.staysRestored(invocation)] : []),
    ],
  };
}

/** Since an earlier run stopped these hosts, a member that is out of sight may have been restored or forced into a cluster of its own. */
export function risksOfRestart({ id }: Invocation, hosts: readonly HostState[], state: State): readonly Risk[] {
  const peers = hosts.flatMap((host) => {
    const { id: repairId, restore } = host.journal!.details ?? {};
    const recorded = state.hosts.flatMap(({ lastMembers }) => lastMembers?.members ?? []);
    return repairId === id ? [] : [...membersOn(host), ...recorded, ...(restore?.omitted ?? [])];
  });
  // A sole member lists nobody, but the other hosts of the repair that stopped it may have a cluster of their own.
  const others = hosts.flatMap((host) => (membersOn(host).length === 1 ? hostsOfRepair(host) : []));
  const unseen = [
    ...new Set([
      ...peers.filter((member) => !lists(state.hosts, member)).map(labelOf),
      ...others.filter((other) => state.hosts.every(({ host }) => host !== other)),
    ]),
  ];
  if (unseen.length === 0 || state.quorums.length > 0) return [];
  const { mayServeAlone, mayServeAloneRemedy } = text.undo;
  return [{ word: 'no-newer-data', reason: mayServeAlone({ hosts, unseen }), remedy: mayServeAloneRemedy({ unseen }) }];
}

function hostsOfRepair({ journal }: HostState): readonly string[] {
  return / --ssh (\S+)/.exec(journal!.command)?.[1]!.split(',') ?? [];
}

export function stoppedByRepair({ hosts }: State): readonly HostState[] {
  return hosts.filter(({ name, service, unusedId, journal }) => {
    if (journal === null || (unusedId === null && !['stopped', 'stopping'].includes(service))) return false;
    // Format 1 is on every host, and does not say how far the repair got.
    const words = journal.command.split(/[ =]/);
    return journal.details?.steps.includes('stop') ?? (words.includes('restore') || words.includes(name));
  });
}

/** A learner that a replacement has added would keep etcd from accepting another one. */
function addedLearner(host: HostState, { quorums }: State): Member | undefined {
  if (!host.journal?.details?.steps.includes('add')) return undefined;
  return quorums.flatMap(({ members }) => members).find((member) => member.isLearner && sharesUrl(member, host));
}

export function nextOfAbandonment(plan: AbandonPlan, state: State, done: readonly Step[]): Step | Refusal {
  const used = state.hosts.filter(
    (host) => plan.uninstalls.includes(host.host) && host.unusedId === null && !hasRun(done, 'uninstall', host),
  );
  if (used.length === 0) return stepsOfAbandonment(plan, state, done)[0]!;
  // A host that was emptied since the stop has no restored data to return to.
  const hosts = used.filter(
    (host) =>
      host.installedId !== null &&
      hasRun(done, 'stop', host) &&
      !hasRun(done, 'restart', host) &&
      mayRestart(host, state),
  );
  return hosts.length > 0
    ? { do: 'restart', hosts }
    : { reason: text.undo.hasServed({ used }), remedy: text.planAgain };
}

/** Those that remain. */
export function stepsOfAbandonment(plan: AbandonPlan, state: State, done: readonly Step[]): readonly Step[] {
  const hosts = state.hosts.filter(({ host }) => plan.hosts.includes(host));
  const steps = hosts.flatMap((host): Step[] => {
    const learner = plan.isFinal && addedLearner(host, state);
    return learner ? [{ do: 'remove', hosts: [host], memberId: learner.id, member: host.name }] : [];
  });
  // Somebody has promoted its learner. The drop-in would hide every later edit of the unit.
  const promoted = hosts.filter((host) => host.hasDropIn && host.quorum !== null && isVoting(host, host.quorum));
  for (const host of plan.isFinal ? promoted : [])
    if (!hasRun(done, 'reset-unit', host)) steps.push({ do: 'reset-unit', hosts: [host] });
  const stopped = stoppedByRepair(state).filter((host) => hosts.includes(host) && !hasRun(done, 'restart', host));
  const unused = hosts.filter((host) => host.unusedId !== null && !hasRun(done, 'uninstall', host));
  const hasOldData = (host: HostState): boolean => host.unusedId === null || unused.includes(host);
  steps.push(
    { do: 'stop', hosts: unused.filter((host) => host.service !== 'stopped' && !hasRun(done, 'stop', host)) },
    { do: 'uninstall', hosts: unused },
    { do: 'restart', hosts: stopped.filter((host) => hasOldData(host) && mayRestart(host, state)) },
  );
  return [...steps.filter((step) => step.hosts.length > 0), { do: 'finish', hosts }];
}
