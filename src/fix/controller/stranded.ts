/** If the source of an unfinished restore is lost, the data that it has staged is the last copy. The end of any repair deletes that. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan, type Risk } from './plan.ts';
import type { Source } from './sources.ts';
import type { State } from './state.ts';

/** Null unless it has writes that no member has. */
export function strandedSource({ hosts, quorums }: State): Source | null {
  const host = hosts.find(({ staged }) => staged !== null);
  if (!host?.staged) return null;
  const data = host.staged;
  const copies = [...hosts, ...quorums].flatMap((each) => each.data ?? []);
  if (copies.some((copy) => copy.isComplete && isContinuedBy(data, copy))) return null;
  const name = text.restore.staged({ member: host, id: host.stagedId! });
  return { name, data, isFile: false, isForeign: false, note: text.restore.unknownLoss({ corrupt: [] }) };
}

/** Null if the plan keeps those writes. */
export function strandedRisk(plan: Plan, state: State): Risk | null {
  const stranded = strandedSource(state);
  if (stranded === null) return null;
  if (plan.kind === 'restore' && (plan.source === null || lossOf(stranded.data, plan.source) === null)) return null;
  const word = lossWord([], [fingerprintOf(stranded.data)]);
  return { word, reason: text.stranded(stranded), remedy: text.lossRemedy.outage({ ...plan, word }) };
}
