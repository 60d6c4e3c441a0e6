/** Suspects a compaction. etcd compacts in batches, and applies no writes while a batch runs. */
import { compactionStalls } from '../../bench/result/server-summary.ts';
import { text } from '../../troubles/text/run-causes.gen.ts';
import { type CauseContext, shortage, type Suspect } from './suspect.ts';

/** If compactions run for more of the time, nothing shows that requests are fast without them. */
const runShareMax = 0.5;

export function slowCompaction(context: CauseContext): readonly Suspect[] {
  const stalls = context.rounds.flatMap((round) => {
    const { spans, totalMs, fraction } = compactionStalls(round);
    return fraction > runShareMax ? [] : spans.map((span) => ({ ...span, round: round.round, waitMs: totalMs }));
  });
  return shortage(context, stalls, {
    id: 'compaction',
    words: ({ when }) => text.compaction.cause({ when }),
    remedy: text.compaction.remedy,
  });
}
