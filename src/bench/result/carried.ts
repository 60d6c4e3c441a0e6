/** What the loads of a search have shown. Only whole loads say what is carried. */
import type { Probe, RateSearch } from './result.ts';

export interface Carried {
  /** The highest whole load that held, below all whole loads that failed. */
  readonly held: Probe | null;
  /** The highest short try that held. */
  readonly tried: Probe | null;
  /** The lowest load above `held` that failed. A whole load counts before a try. */
  readonly failed: Probe | null;
  /** The same, of those that no others excuse. */
  readonly tooMuch: Probe | null;
  /** More than `held` may be carried: the target is not what ended the search. */
  readonly isLeast: boolean;
}

/** The value of the parameter, or the rate. A closed loop has the rate that it reached. */
export function valueOf({ value, ratePerSec, achievedPerSec }: Probe): number {
  return value ?? ratePerSec ?? achievedPerSec;
}

export function carriedOf({ probes, atLeastBecause, endedBy, notTried }: RateSearch): Carried {
  // Of two tries of one value the second counts, as in the search.
  const rising = probes.toReversed().toSorted((a, b) => valueOf(a) - valueOf(b));
  const whole = rising.filter(({ confirms }) => confirms === true);
  const failedAt = Math.min(...whole.filter(({ holds }) => !holds).map(valueOf));
  const held = whole.findLast((probe) => probe.holds && valueOf(probe) < failedAt) ?? null;
  const tries = rising.filter(({ confirms }) => confirms !== true);
  const tried = tries.findLast(({ holds, ratePerSec, value }) => holds && (value ?? ratePerSec) !== null) ?? null;
  const above = (least: Probe | null) => (probe: Probe) =>
    !probe.holds && (least === null || valueOf(probe) > valueOf(least));
  const failures = [...whole, ...tries.filter(above(tried))].filter(above(held));
  const others = atLeastBecause ?? endedBy;
  // Older releases have kept only that others decided the search, not which loads.
  const areExcused = others !== undefined && probes.every(({ othersTook }) => othersTook === undefined);
  const tooMuch = areExcused ? null : (failures.find(({ othersTook }) => othersTook === undefined) ?? null);
  return {
    held,
    tried,
    failed: failures[0] ?? null,
    tooMuch,
    isLeast: tooMuch === null || tooMuch.wasOnlyLate === true || (others ?? notTried) !== undefined,
  };
}
