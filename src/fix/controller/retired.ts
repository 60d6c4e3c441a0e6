/** What a finished repair has moved aside becomes the newest copy if the members lose their data. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isSameCluster, lastWriteOf, lossOf, sharesHistory } from './copies.ts';
import { wordFor } from './moved-aside.ts';
import type { Plan } from './plan.ts';
import type { Copy, HostState, State } from './state.ts';

/** A restore has settled what earlier repairs left, and also what it moved aside itself, as long as its data is intact. */
export function isUnsettled(id: string, hosts: readonly HostState[]): boolean {
  return hosts.every(
    ({ data, installedId, unusedId, lastRestore }) =>
      (!data?.isComplete || id > (installedId ?? '')) && (unusedId !== null || id >= (lastRestore?.id ?? '')),
  );
}

/** The repair may have discarded that data on purpose, so only the user can tell whether it is the better source. */
export function withRetired(plan: Plan, { hosts }: State): Plan {
  const source = plan.kind === 'restore' && plan.source;
  if (!source) return plan;
  const losing = hosts.flatMap((host) =>
    host.retired.flatMap(({ id, data }) => {
      const isLast = mayBeNewer(data, source) && hosts.every((each) => !mayHaveWritesOf(data, each.data));
      const loss = isLast && lossOf(data, source);
      return loss ? { ...host, id, data, ...loss } : [];
    }),
  );
  if (losing.length === 0) return plan;
  const word = wordFor(losing, fingerprintOf(source));
  const [newest] = losing.toSorted((a, b) => lastWriteOf(b.data) - lastWriteOf(a.data));
  const risk = { word, reason: text.retired(newest!), remedy: text.lossRemedy.retired({ word }) };
  return { ...plan, risks: [risk, ...plan.risks] };
}

/** A cluster that has formed anew soon passes the old revision. Beside a corrupt database, only the WAL shows the last write. */
function mayBeNewer(copy: Copy, source: Copy): boolean {
  if (lastWriteOf(copy) > lastWriteOf(source)) return true;
  return copy.isComplete ? !sharesHistory(copy, source) : isSameCluster(copy, source) && copy.index > source.index;
}

/** After a compaction, nothing may prove that. A cluster that has gone back in time has a shorter log, or lists the replaced member again. */
function mayHaveWritesOf(copy: Copy, live: Copy | null): boolean {
  if (!live?.isComplete) return false;
  const loss = lossOf(copy, live);
  const isLater = live.index >= copy.index && live.members.every(({ id }) => id !== copy.log?.memberId);
  return loss === null || (!loss.isCertain && isLater);
}
