/** The loop of a repair over ssh: observe, decide, take one step. docs/decisions/0018-repair-controller.md gives the reasons. */
import { Failure } from '../../base/failure.ts';
import type { Journal } from '../../collect/repair-journal.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf } from './copies.ts';
import { decide } from './decide.ts';
import { hasRun, type Invocation, isRefusal, type Plan, type Refusal, type Step } from './plan.ts';
import { isLeftBehind, mayRestart } from './restart.ts';
import { type HostState, type State, wasUnlinked } from './state.ts';
import { withoutStranded } from './stranded.ts';
import { planAbandonment, stoppedByRepair } from './undo.ts';

/** The hosts, or a model of them. */
export interface World {
  /** The data of the `renewed` hosts is not read. */
  observe(renewed: readonly string[]): Promise<State>;
  record(host: HostState, journal: Journal): Promise<void>;
  /** Resolves with a refusal if etcd rejects the step for now. Rejects with a Failure if the step fails. */
  perform(step: Step, plan: Plan, state: State): Promise<Refusal | null>;
  pause(reason: string): Promise<void>;
  nowMs(): number;
  isInterrupted(): boolean;
}

export interface Result {
  readonly end: 'finished' | 'interrupted' | Refusal;
  readonly done: readonly Step[];
}

/** Long enough for an election, and for the 5 s that etcd wants all members to be connected before a membership change. */
const electionMsMax = 20_000;
/** Beyond this, something else keeps reverting the step. */
const repeatsMax = 3;

/** A step that has begun, whether or not it succeeded, and the state that it was decided on. */
interface Attempt {
  readonly step: Step;
  readonly state: State;
}

/** A repair that cannot go on restarts what it has stopped. After an interrupt it does not, because the user may want to resume. */
export async function reconcile(plan: Plan, world: World, waitMsMax: number): Promise<Result> {
  const [done, attempts]: [Step[], Attempt[]] = [[], []];
  const perform: World['perform'] = (step, _, state) => {
    attempts.push({ step, state });
    return world.perform(step, plan, state);
  };
  // After a removal that has failed, or an uninstall that has succeeded, the stop before it can still be taken back.
  const last = () => attempts.findLast(({ step }) => step.do !== (done.includes(step) ? 'uninstall' : 'remove'));
  const end = await takeSteps(plan, { ...world, perform }, waitMsMax, done).catch(async (thrown: unknown) => {
    await returnLeadership(plan, world, last());
    await restartStopped(plan, world, last(), done);
    throw thrown;
  });
  await returnLeadership(plan, world, last());
  if (typeof end === 'string') return { end, done };
  // The restart may have brought back the quorum that the remedy is about.
  const isOutdated = (await restartStopped(plan, world, last(), done)) && end.awaits === 'election';
  return { end: isOutdated ? { ...end, remedy: text.restartedRemedy(plan) } : end, done };
}

/**
 * Returns whether it restarted any member. A lost host or a full local disk prevents the observation. A stop that nothing has
 * followed is taken back even then.
 */
export async function restartStopped(
  invocation: Invocation,
  world: World,
  last?: Attempt,
  earlier: readonly Step[] = [],
): Promise<boolean> {
  const done: Step[] = [];
  const begun = last ? [...earlier, last.step] : earlier;
  const observed =
    (await uninstallUnused(invocation, world, begun, done)) ??
    (done.length > 0 ? await observeIfPossible(world) : null);
  const state = observed ?? (last?.step.do === 'stop' ? last.state : null);
  if (state === null) return false;
  // Members that served until this run stopped them only return to that state, whatever was rescued or staged before.
  const hadServed = begun.some(
    (step) => step.do === 'stop' && step.hosts.some(({ quorum, isUnlinked }) => quorum && !isUnlinked),
  );
  const plan = planAbandonment(invocation, state, false);
  const wasUp = (host: HostState): boolean =>
    host.service !== 'stopped' && (!host.unusedId || hasRun(earlier, 'uninstall', host)) && mayRestart(host, state);
  const step = observed
    ? decide(plan, hadServed ? withoutStranded(state) : state, done)
    : ({ do: 'restart', hosts: last!.step.hosts.filter(wasUp) } as const);
  return !isRefusal(step) && step.do === 'restart' && performOnEach(step, plan, state, world);
}

/** If the link between two members is cut, only a third one can lead both. */
async function returnLeadership(plan: Plan, world: World, last: Attempt | undefined): Promise<void> {
  const former = last?.step.do === 'move-leader' ? last.step.hosts[0] : undefined;
  const state = former && !former.mayDiffer ? await observeIfPossible(world) : null;
  if (!former || !state) return;
  const [memberId, quorum] = [former.memberId!, state.hosts.find(({ host }) => host === former.host)!.quorum];
  if (!quorum?.serving.includes(memberId) || quorum.serving.length >= former.quorum!.serving.length) return;
  const hosts = state.hosts.filter((host) => host.memberId === quorum.leaderId && host.memberId !== memberId);
  await performOnEach({ do: 'move-leader', hosts, memberId }, plan, state, world);
}

/** A reboot would start unused data. Returns the last observation, unless a step has outdated it. */
async function uninstallUnused(
  invocation: Invocation,
  world: World,
  begun: readonly Step[],
  done: Step[] = [],
): Promise<State | null> {
  // Members that run on the data of an earlier restore may still elect a leader, unless this run has begun to stop them.
  const isSpared = ({ unusedId, journal }: HostState): boolean =>
    unusedId !== journal?.details?.id && !begun.some((step) => step.do === 'stop');
  while (done.at(-1)?.do !== 'uninstall') {
    const state = await observeIfPossible(world);
    if (state === null) return null;
    const plan = planAbandonment(invocation, state, false);
    const step = decide(plan, state, done);
    if (isRefusal(step) || (step.do !== 'stop' && step.do !== 'uninstall')) return state;
    if (step.do === 'stop' && step.hosts.some(isSpared)) return state;
    await performOnEach(step, plan, state, world);
    done.push(step);
  }
  return null;
}

function observeIfPossible(world: World): Promise<State | null> {
  return world.observe([]).catch(() => null);
}

/** Returns whether it succeeded on any host. No Failure here may hide why the repair ended. */
async function performOnEach(step: Step, plan: Plan, state: State, world: World): Promise<boolean> {
  const results = await Promise.allSettled(
    step.hosts.map((host) => world.perform({ ...step, hosts: [host] }, plan, state)),
  );
  for (const result of results)
    if (result.status === 'rejected' && !(result.reason instanceof Failure)) throw result.reason;
  return results.some(({ status }) => status === 'fulfilled');
}

async function takeSteps(plan: Plan, world: World, waitMsMax: number, done: Step[]): Promise<Result['end']> {
  const patienceMs = { election: electionMsMax, member: waitMsMax };
  for (let lastStepMs = world.nowMs(); ;) {
    const renewed = done.flatMap((step) => (step.do === 'join' || step.do === 'install' ? step.hosts : []));
    const state = await world.observe(renewed.map(({ host }) => host));
    const step = decide(plan, state, done);
    if (world.isInterrupted() && (isRefusal(step) || step.do !== 'finish')) {
      if (!isRefusal(step)) await record(plan, state, null, world);
      if (done.at(-1)?.do === 'install' || state.hosts.some(({ unusedId }) => unusedId))
        await uninstallUnused(plan, world, done);
      return 'interrupted';
    }
    const obstacle = isRefusal(step) ? step : await attempt(step, plan, state, done, world);
    if (done.at(-1)?.do === 'finish') return 'finished';
    if (obstacle === null) lastStepMs = world.nowMs();
    else if (!obstacle.awaits || world.nowMs() - lastStepMs > patienceMs[obstacle.awaits]) return obstacle;
    else await world.pause(obstacle.reason);
  }
}

async function attempt(step: Step, plan: Plan, state: State, done: Step[], world: World): Promise<Refusal | null> {
  const repeats = done.filter((each) => each.do === step.do && each.hosts[0]?.host === step.hosts[0]?.host);
  if (repeats.length >= repeatsMax) return { reason: text.reverted(step), remedy: text.revertedRemedy };
  await record(plan, state, step, world);
  const rejection = await world.perform(step, plan, state);
  if (rejection === null) done.push(step);
  return rejection;
}

/** Before the step, so that a crash leaves no change unrecorded. The invariants have just accepted the data of each host. */
async function record(plan: Plan, state: State, step: Step | null, world: World): Promise<void> {
  if (plan.kind === 'abandon') return;
  const members = state.hosts.map(({ name }) => name);
  const restore =
    plan.kind === 'restore' ? { origin: plan.origin, revision: plan.revision, members, omitted: plan.omitted } : null;
  const hosts = state.hosts.filter(({ host }) => plan.hosts.includes(host));
  const journalOf = (host: HostState): Journal => {
    const earlier = host.journal?.details;
    const isContinued = earlier?.id === plan.id || (plan.kind === 'replace' && !plan.formerIds.has(host.host));
    const steps = new Set(isContinued ? earlier?.steps : []);
    if (stoppedByRepair(state).includes(host) && !isLeftBehind(host, state)) steps.add('stop');
    // A member that the user has stopped is not ours to restart.
    if (step?.hosts.includes(host) && (step.do !== 'stop' || host.service !== 'stopped')) steps.add(step.do);
    if ((step?.do === 'stop' && step.hosts.includes(host) && host.isUnlinked) || wasUnlinked(host))
      steps.add('unlinked');
    const discards = host.installedId === plan.id ? (earlier?.discards ?? null) : host.data && fingerprintOf(host.data);
    const details = { format: 2 as const, id: plan.id, steps: [...steps], discards, restore };
    return { command: plan.command, details };
  };
  await Promise.all(hosts.map((host) => world.record(host, journalOf(host))));
}
