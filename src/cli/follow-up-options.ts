/** Connects the automatic follow-ups of `bench check` to the checks that call for them. */
import { formatList } from '../base/figures.ts';
import { planFollowUps } from '../checks/rules/follow-ups/plan.ts';
import type { FollowUpOptions } from '../collect/follow-ups.ts';
import type { TypedFlags } from './flags.ts';
import type { Progress } from './progress.ts';

export function followUpOptions(flags: TypedFlags, progress: Progress, hasContainerLimits = false): FollowUpOptions {
  return {
    plan: (evidence) => planFollowUps(evidence, { isSwitchedOff: flags.has('no-follow-up'), hasContainerLimits }),
    traffic: async (...args) => (await import('../bench/record/gather-traffic.ts')).sampleTraffic(...args),
    onStart: (kinds) => progress.status(`investigating the cause: sampling ${formatList(kinds)}`),
  };
}
