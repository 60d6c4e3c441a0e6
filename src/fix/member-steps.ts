/** The steps that change who the members are and who leads, and the wait for what somebody does on their machines. */
import { Cluster, Maintenance } from '../api/methods.ts';
import { nowMs, sleep } from '../base/clock.ts';
import { messageOf } from '../base/failure.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { withheld } from '../collect/server-calls.ts';
import { memberState, quorumStateOf } from '../checks/state/member-state.ts';
import { quotaShareOf, quotaShareWarn } from '../checks/state/quota.ts';
import type { HandStep, RepairStep } from '../checks/repairs/repair.ts';
import type { FixedCluster } from './fixed-cluster.ts';
import { demandMajority, type StepContext, stuck } from './procedure.ts';
import { demandReplaceable } from './replaceable.ts';

/** etcd refuses a change until all members have been connected for 5 s. */
const refusedMsMax = 60_000;
const pauseMs = 1_000;
/** A member that other members hear, and that does not answer this machine so often, will not. */
const unreachedLooksMax = 5;

/** Some of those that are replaced together may be back by now, and others may have gone away. */
export async function removeMember({ id }: MemberEvidence, context: StepContext): Promise<string> {
  const now = await context.cluster.look();
  demandMajority(now);
  const together = context.steps.flatMap((step) => (step.do === 'remove' ? [step.member.id] : []));
  demandReplaceable(
    now,
    now.members.filter((member) => together.includes(member.id)),
  );
  const request = { ID: BigInt(`0x${id}`) };
  await patiently(context, () => context.cluster.onLeader(Cluster.MemberRemove, request), 'member not found');
  return 'removed; it ends by itself if it runs';
}

export async function addMember(
  { member, isLearner }: RepairStep & { readonly do: 'add' },
  context: StepContext,
): Promise<string> {
  const request = { peerURLs: member.peerUrls, isLearner };
  await patiently(context, () => context.cluster.onLeader(Cluster.MemberAdd, request), 'Peer URLs already exists');
  return 'added';
}

export async function moveLeader(from: MemberEvidence, to: MemberEvidence, cluster: FixedCluster): Promise<string> {
  const now = quorumStateOf(await cluster.look()).leader;
  if (now !== null && now.id !== from.id) return `${now.name} leads already`;
  await cluster.on(from, Maintenance.MoveLeader, { targetID: BigInt(`0x${to.id}`) });
  const next = quorumStateOf(await cluster.look()).leader;
  if (next === null || next.id === from.id) throw stuck(`${from.name} still leads`, 'run this again');
  return `${next.name} leads`;
}

/** `done` is what etcd says when an earlier attempt has worked. */
async function patiently({ tell, stop }: StepContext, change: () => Promise<unknown>, done: string): Promise<void> {
  const untilMs = nowMs() + refusedMsMax;
  for (;;) {
    try {
      await change();
      return;
    } catch (thrown) {
      const words = messageOf(thrown);
      if (words.includes(done)) return;
      const mayPass = /unhealthy cluster|timed out|deadline|no leader|leader changed|re-configuration failed/i.test(
        words,
      );
      if (!mayPass) throw thrown;
      if (nowMs() > untilMs || stop.aborted) throw stuck(words, 'run this again later');
      tell(words);
      await sleep(pauseMs, stop);
    }
  }
}

const goals = {
  'caught-up': 'has caught up',
  'has-room': 'has room',
} as const;

/** Waits until somebody has done it, or interrupts. */
export async function awaitHand({ until }: HandStep, { cluster, tell, stop }: StepContext): Promise<string> {
  if (until === null) return 'do it now: nothing shows here when it is done';
  const { name, peerUrls } = until.member;
  tell(`waiting until ${name} ${goals[until.is]}`);
  for (let unreachedLooks = 0; !stop.aborted;) {
    const now = await cluster.look();
    const member =
      now.members.find((each) => each.id !== until.formerId && each.peerUrls.some((url) => peerUrls.includes(url))) ??
      null;
    if (await isReached(until.is, member, now, cluster)) return `${name} ${goals[until.is]}`;
    const isHeard = until.is === 'caught-up' && member !== null && memberState(member, now) === 'unreached';
    unreachedLooks = isHeard ? unreachedLooks + 1 : 0;
    if (isHeard && (unreachedLooks >= unreachedLooksMax || member.status.missing === withheld))
      return `${name} runs, and the others hear it; it does not answer here: ${member.status.missing ?? ''}`;
    await sleep(pauseMs, stop);
  }
  return `nobody has seen that ${name} ${goals[until.is]}`;
}

async function isReached(
  goal: keyof typeof goals,
  member: MemberEvidence | null,
  now: ClusterEvidence,
  cluster: FixedCluster,
): Promise<boolean> {
  if (member === null || member.status.value === null) return false;
  if (goal === 'has-room') return (quotaShareOf(member) ?? 1) < quotaShareWarn;
  const { leader } = quorumStateOf(now);
  if (leader === null) return false;
  await cluster.caughtUp(member, leader);
  return true;
}
