/** A workload for a short try of a search. */
import { sum } from '../../base/sum.ts';
import type { EntryOf, MixEntry } from './mix-schema.ts';
import { type Phase, prefixesOf, type Workload } from './workload.ts';

const warmUpMsMax = 5_000;

/** Every phase gets its share of the time. Null: the whole load. */
export function shortened(workload: Workload, durationMs: number | null): Workload {
  const wholeMs = sum(workload.phases, (phase) => (phase.warmUp ? 0 : (phase.durationMs ?? 0)));
  if (durationMs === null || wholeMs <= durationMs) return workload;
  const phases = workload.phases.map((phase) => {
    if (phase.durationMs === null) return phase;
    if (phase.warmUp)
      return { ...phase, durationMs: Math.min(phase.durationMs, warmUpMsMax, Math.max(2_000, durationMs / 2)) };
    const short = { ...phase, durationMs: (phase.durationMs * durationMs) / wholeMs };
    return {
      ...short,
      mix: phase.mix.map((entry) =>
        entry.op === 'compact' ? scaled(entry, durationMs / wholeMs) : pageByPage(entry, short, workload),
      ),
    };
  });
  return { ...workload, phases, shortenedToMs: durationMs };
}

/** A trial has as many compactions as the full run, each of a shorter history, so they take about the same share of its time. */
function scaled(entry: EntryOf<'compact'>, share: number): MixEntry {
  return { ...entry, weight: entry.weight / share, keep: Math.round(entry.keep * share) };
}

/** A list that is too rare for a try becomes single pages, as many a second. Without them tries would hold far too much. */
function pageByPage(entry: MixEntry, { arrival, mix, durationMs }: Phase, workload: Workload): MixEntry {
  if (entry.op !== 'range' || entry.pages !== true || arrival.model === 'closed') return entry;
  const perSec = (arrival.toPerSec * entry.weight) / sum(mix, ({ weight }) => weight);
  if (perSec * (durationMs ?? 0) >= 1e3) return entry;
  const keys = prefixesOf(workload).find(({ name }) => name === entry.prefix)?.preload ?? 0;
  return { ...entry, pages: false, weight: entry.weight * Math.max(1, keys / entry.limit) };
}
