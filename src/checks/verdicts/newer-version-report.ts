/**
 * Adapts a report to an etcd that is newer than bench knows: one note, and no destructive command in any remedy. Repairs with real
 * addresses and IDs are never planned for such a cluster (repairs/print-steps.ts). This handles the catalogue's remedies, which are
 * the same for all versions.
 */
import { text } from '../../troubles/text/newer-version.gen.ts';
import type { Answer, Cause } from '../answer.ts';
import { describeNewer, type MaybeVersion, newerVersions } from '../newer-version.ts';

export function withNewerVersions(answer: Answer, versions: readonly MaybeVersion[]): Answer {
  const fact = describeNewer(versions);
  if (fact === null) return answer;
  return {
    ...answer,
    notes: [text.checkNote({ fact }), ...answer.notes],
    newerVersions: newerVersions(versions),
    findings: answer.findings.map(withoutRepair),
    causes: answer.causes.map(causeWithoutRepair),
    blocks: answer.blocks.map((block) =>
      block.kind === 'members' ? { ...block, causes: block.causes.map(causeWithoutRepair) } : block,
    ),
  };
}

const destructive =
  /bench fix |etcd(ctl|utl) (member (add|remove|update)|alarm disarm|compact|defrag|del|snapshot restore)/;

interface Advice {
  readonly remedy: string | null;
  readonly commands?: readonly string[];
}

function causeWithoutRepair<C extends Cause>(cause: C): C {
  return { ...withoutRepair(cause), ...(cause.reasons && { reasons: cause.reasons.map(withoutRepair) }) };
}

/** Commands depend on each other, so all of them are dropped or none. */
function withoutRepair<A extends Advice>(advice: A): A {
  const { remedy, commands = [] } = advice;
  return {
    ...advice,
    ...(remedy !== null && destructive.test(remedy) && { remedy: untilRepair(remedy) }),
    ...(commands.some((command) => destructive.test(command)) && { commands: [] }),
  };
}

/** Keeps the sentences before the repair. Half a procedure would do harm, so numbered steps are dropped from the first one on. */
function untilRepair(remedy: string): string {
  const sentences = remedy.split(/(?<=\.) /);
  const first = sentences.findIndex((sentence) => destructive.test(sentence) || sentence.includes('(1)'));
  return [...sentences.slice(0, first), text.omittedRepair].join(' ');
}
