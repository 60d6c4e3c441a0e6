/** Shortens a workload for a brief run, such as a trial of a search or a step of a suite. */
import { sum } from '../../base/sum.ts';
import type { EntryOf, MixEntry } from './mix-schema.ts';
import { meanRate, type Phase, prefixesOf, type Workload } from './workload.ts';

const warmUpMsMax = 5_000;

/**
 * Shortens the measured phases proportionally. Rare operations keep their rates, so they may not occur. A null duration
 * leaves the workload unchanged.
 */
export function truncated(workload: Workload, durationMs: number | null, warmUpMs = warmUpMsMax): Workload {
  const wholeMs = measuredMs(workload);
  if (durationMs === null || wholeMs <= durationMs) return workload;
  const phases = workload.phases.map((phase) => {
    const ms = phase.durationMs;
    return { ...phase, durationMs: ms && (phase.warmUp ? Math.min(ms, warmUpMs) : (ms * durationMs) / wholeMs) };
  });
  return { ...workload, phases, shortenedToMs: durationMs };
}

/**
 * Like `truncated`, but splits rare compactions and lists into smaller, more frequent ones, so that they still occur.
 */
export function shortened(workload: Workload, durationMs: number | null): Workload {
  const short = truncated(workload, durationMs);
  if (short === workload) return workload;
  const share = durationMs! / measuredMs(workload);
  const phases = short.phases.map((phase) => {
    if (phase.durationMs === null || phase.warmUp) return phase;
    const mix = phase.mix.map((entry) =>
      entry.op === 'compact' ? scaled(entry, share) : pageByPage(entry, phase, workload),
    );
    return { ...phase, mix };
  });
  return { ...short, phases };
}

export function measuredMs({ phases }: Workload): number {
  return sum(phases, (phase) => (phase.warmUp ? 0 : (phase.durationMs ?? 0)));
}

/** Whether the phase is long enough for this operation to occur. */
export function isDue(entry: MixEntry, { arrival, mix, durationMs }: Phase): boolean {
  if (arrival.model === 'closed') return true;
  const perSec = (meanRate(arrival) * entry.weight) / sum(mix, ({ weight }) => weight);
  return perSec * (durationMs ?? 0) >= 1e3;
}

/**
 * Scales a compaction for a trial that lasts the fraction `share` of the full run. The trial then has as many
 * compactions as the full run, each of a shorter history, so they take about the same share of its time.
 */
function scaled(entry: EntryOf<'compact'>, share: number): MixEntry {
  return { ...entry, weight: entry.weight / share, keep: Math.round(entry.keep * share) };
}

/**
 * If a paginated list is too rare to occur in a trial, this replaces it with reads of single pages, at the same average
 * number of pages per second. A trial without those reads would pass at far too high a load.
 */
function pageByPage(entry: MixEntry, phase: Phase, workload: Workload): MixEntry {
  if (entry.op !== 'range' || entry.pages !== true || isDue(entry, phase)) return entry;
  const keys = prefixesOf(workload).find(({ name }) => name === entry.prefix)?.preload ?? 0;
  return { ...entry, pages: false, weight: entry.weight * Math.max(1, keys / entry.limit) };
}
