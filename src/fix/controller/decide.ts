/** The decision of the controller: from the observed state, the next step toward the goal of a plan, or a refusal. */
import { violationOf } from './invariants.ts';
import { isRefusal, type Plan, type Refusal, type Step } from './plan.ts';
import { nextOfReplacement, unreplaced } from './replace.ts';
import { nextOfRestore, unrestored } from './restore.ts';
import type { HostState, State } from './state.ts';
import { withStranded } from './stranded.ts';
import { nextOfAbandonment, risksOfRestart } from './undo.ts';

/** `done` has the steps of this run. */
export function decide(plan: Plan, state: State, done: readonly Step[]): Step | Refusal {
  const checked = (step: Step | Refusal, pending: readonly HostState[]): Step | Refusal => {
    if (isRefusal(step)) return step;
    const current = step.do === 'restart' ? withCurrentRisks(plan, step, state) : plan;
    return violationOf({ step, plan: current, state, pending }) ?? step;
  };
  switch (plan.kind) {
    case 'replace':
      return checked(nextOfReplacement(plan, state, done), unreplaced(plan, state, done));
    case 'restore':
      return checked(nextOfRestore(plan, state, done), unrestored(plan, state));
    case 'abandon':
      return checked(nextOfAbandonment(plan, state, done), []);
  }
}

/** The quorum that made a restart harmless may have crashed since the plan was made. */
function withCurrentRisks(plan: Plan, { hosts }: Step, state: State): Plan {
  const recorded = hosts.filter(({ journal }) => journal !== null);
  return withStranded({ ...plan, risks: [...plan.risks, ...risksOfRestart(plan, recorded, state)] }, state);
}
