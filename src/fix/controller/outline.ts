/** The steps that a plan takes if nothing else changes. They are only shown. */
import { quorumFor } from './invariants.ts';
import type { Plan, Step } from './plan.ts';
import { entryOf, unreplaced } from './replace.ts';
import { stepsOfRestore } from './restore.ts';
import type { State } from './state.ts';
import { stepsOfAbandonment } from './undo.ts';

export function outlineOf(plan: Plan, state: State): readonly Step[] {
  if (plan.kind === 'restore') return stepsOfRestore(plan, state, []);
  if (plan.kind === 'abandon') return stepsOfAbandonment(plan, state, []);
  const [quorum, pending] = [quorumFor(plan, state)!, unreplaced(plan, state, [])];
  return state.hosts
    .filter(({ host }) => plan.hosts.includes(host))
    .flatMap((host) => {
      const [isPending, formerId] = [pending.includes(host), plan.formerIds.get(host.host)];
      const isLearner = entryOf(host, quorum)?.isLearner === true;
      const kinds = [
        ['save', isPending && (host.isUnlinked || (host.quorum === quorum && !isLearner))],
        ['move-leader', quorum.leaderId === formerId],
        ['stop', isPending],
        ['remove', formerId !== undefined],
        ['disarm', plan.disarms && host === pending.at(-1)],
        ['clear', isPending],
        ['add', isPending],
        ['join', isPending],
        ['reset-unit', isPending || host.hasDropIn],
        ['promote', isPending || isLearner],
      ] as const;
      return kinds.flatMap(([kind, applies]): Step[] => (applies ? [{ do: kind, hosts: [host] }] : []));
    });
}
