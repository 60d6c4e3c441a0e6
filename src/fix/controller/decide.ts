/** The decision of the controller: from the observed state, the next step toward the goal of a plan, or a refusal. */
import { isRefusal, type Refusal } from '../refusal.ts';
import { violationOf } from './invariants.ts';
import type { Plan, Step } from './plan.ts';
import { nextOfReplacement, unreplaced } from './replace.ts';
import { nextOfRestore, unrestored } from './restore.ts';
import type { HostState, State } from './state.ts';
import { stepsOfAbandonment } from './undo.ts';

/** `done` has the steps of this run. */
export function decide(plan: Plan, state: State, done: readonly Step[]): Step | Refusal {
  const checked = (step: Step | Refusal, pending: readonly HostState[]): Step | Refusal =>
    isRefusal(step) ? step : (violationOf({ step, plan, state, pending }) ?? step);
  switch (plan.kind) {
    case 'replace':
      return checked(nextOfReplacement(plan, state, done), unreplaced(plan, state, done));
    case 'restore':
      return checked(nextOfRestore(plan, state, done), unrestored(plan, state));
    case 'abandon':
      return checked(stepsOfAbandonment(plan, state, done)[0]!, []);
  }
}

/** What prevents the first step. A member that has yet to come up is no reason not to show the plan. */
export function obstacleOf(plan: Plan, state: State): Refusal | null {
  const first = decide(plan, state, []);
  return isRefusal(first) && first.awaits !== 'member' ? first : null;
}
