/** The result if no cause was found. It is clean only if every member became ready and every message was recognized. */
import { evidence } from '../../troubles/tell.ts';
import { text } from '../../troubles/text/log.gen.ts';
import type { ClusterStory } from './cluster-story.ts';
import { unreadyStarts } from './waiting.ts';

/** `period` is the time that the logs cover, and `read` their size: `83 lines of 1 member`. */
export function quietAnswer(story: ClusterStory, period: string, read: string): string {
  const unready = unreadyStarts(story).map(({ by, fromMs }) =>
    text.quiet.notReady({ member: by, afterMs: Math.max(0, by.toMs - fromMs) }),
  );
  const caveats = [...unready, ...describeUnknown(story)].join(' ');
  return caveats === '' ? text.quiet.healthy({ period, read }) : text.quiet.noKnownProblem({ period, read, caveats });
}

/** Quotes the most important unrecognized message: errors before warnings, then the most frequent. */
function describeUnknown({ entries }: ClusterStory): readonly string[] {
  const kinds = new Map<string, { readonly why: string; readonly isError: boolean; count: number }>();
  for (const { kind, facts, count } of entries) {
    if (kind !== 'unknown-error' && kind !== 'unknown-warning') continue;
    const known = kinds.get(facts.name!);
    if (known === undefined) kinds.set(facts.name!, { why: facts.why!, isError: kind === 'unknown-error', count });
    else known.count += count;
  }
  const [first, ...others] = [...kinds.values()].sort(
    (a, b) => Number(b.isError) - Number(a.isError) || b.count - a.count,
  );
  if (first === undefined) return [];
  const { isError, count, why } = first;
  const quoted = text.quiet.unknownMessage({ isError, count: count > 1 ? count : null, message: evidence(why) });
  return others.length === 0 ? [quoted] : [quoted, text.quiet.moreUnknown({ count: others.length })];
}
