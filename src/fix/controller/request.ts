/** From a command and the observed state to a plan. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, lossOf } from './copies.ts';
import { decide } from './decide.ts';
import { withDisplaced } from './moved-aside.ts';
import { type Invocation, isRefusal, type Plan, type Refusal } from './plan.ts';
import { planReplacement, type ReplaceRequest } from './replace.ts';
import { mayRestart } from './restart.ts';
import { planRestore, resumedRestore } from './restore.ts';
import { withRetired } from './retired.ts';
import { fromMember, fromNewest, fromSnapshot, intactQuorum, type Snapshot } from './sources.ts';
import type { State } from './state.ts';
import { strandedSources, withStranded, wordsFor } from './stranded.ts';
import { planAbandonment, planUndo, stoppedByRepair, type UndoRequest } from './undo.ts';

export type Request =
  | (ReplaceRequest & { readonly kind: 'replace' })
  | (Invocation & { readonly kind: 'restore'; readonly snapshot: Snapshot | null; readonly from: string | null })
  | (UndoRequest & { readonly kind: 'undo' });

/** A plan whose first step would be refused is not worth showing. */
export function planFor(request: Request, state: State): Plan | Refusal {
  const goal = goalOf(request, state);
  if (isRefusal(goal)) return goal;
  const snapshot = request.kind === 'restore' ? request.snapshot : null;
  const informed = withRetired(request.kind === 'undo' ? goal : withDisplaced(goal, state), state);
  const plan = withStranded(informed, state, snapshot);
  const first = decide(plan, state, []);
  return isRefusal(first) && first.awaits !== 'member' ? first : plan;
}

function goalOf(request: Request, state: State): Plan | Refusal {
  if (request.kind === 'replace') return planReplacement(request, state);
  if (request.kind === 'undo') return planUndo(request, state);
  const { snapshot, from } = request;
  // By content, because a new backup may have the name of the old one.
  const origin = snapshot ? `snapshot ${fingerprintOf(snapshot)}` : `member ${from ?? '*'}`;
  const resumed = resumedRestore(request, origin, state);
  if (resumed !== null) return resumed;
  if (snapshot !== null) return planRestore(request, origin, fromSnapshot(snapshot, state), state);
  const stranded = strandedSources(state);
  if (from !== null)
    return planRestore(request, origin, stranded.find(({ path }) => path === from) ?? fromMember(from, state), state);
  const [[staged], newest] = [stranded, fromNewest(request, state)];
  if (staged === undefined && needsOnlyRestart(state)) return planAbandonment(request, state, true);
  const isBetter = staged && (isRefusal(newest) || lossOf(newest.data, staged.data) === null);
  if (!isBetter || !staged.isFile) return planRestore(request, origin, isBetter ? staged : newest, state);
  // Another cluster may have the same addresses, so only the user can choose a file.
  const remedy = text.restore.rescuedRemedy({ ...request, source: wordsFor(staged) });
  return planRestore(request, origin, { reason: text.stranded({ sources: [staged] }), remedy }, state);
}

function needsOnlyRestart(state: State): boolean {
  const intact = state.quorums.length === 0 ? intactQuorum(state.hosts) : null;
  return stoppedByRepair(state).some((host) => intact?.includes(host) && mayRestart(host, state));
}
