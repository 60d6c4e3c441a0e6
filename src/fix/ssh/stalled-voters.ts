/**
 * In an idle cluster, a member whose disk has stalled still serves reads. A removal would then wait in the Raft log, and commit as soon as
 * the removed member is restarted. Only a write shows the stall, so an observation cannot.
 */
import type { Step } from '../controller/plan.ts';
import { labelOf, mayVote, memberIdOn, type State } from '../controller/state.ts';
import { type Refusal, refusal } from '../refusal.ts';
import type { Observer } from './observer.ts';

/** Null unless the step would leave the quorum to a stalled voter. */
export async function stallBeside(step: Step, { quorums }: State, observer: Observer): Promise<Refusal | null> {
  const member = step.hosts[0]!;
  const stopsVoter = step.do === 'stop' && quorums.some((quorum) => mayVote(member, quorum));
  const memberId = stopsVoter ? memberIdOn(member) : step.do === 'remove' && step.memberId;
  if (!memberId) return null;
  const { members, servers } = observer.clusterWith(memberId)!;
  const voters = members.filter(({ isLearner }) => !isLearner);
  const others = servers.filter(({ id }) => id !== memberId && voters.some((voter) => voter.id === id));
  const follows = await Promise.all(others.map(({ server, id }) => server.follows(server, id)));
  const stalled = voters.filter(({ id }) => others.some((other, i) => other.id === id && !follows[i])).map(labelOf);
  if (stalled.length === 0 || 2 * (others.length - stalled.length) > voters.length) return null;
  return { ...refusal('voter-stalled', { member, stalled }), awaits: 'election' };
}
