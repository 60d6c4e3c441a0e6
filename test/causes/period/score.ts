/** Compares the report of a recorded period with what really happened. */
import { type Answer, blockOf } from '../../../src/checks/answer.ts';
import { periodFaults } from './faults.ts';
import type { Truth } from './record.ts';

export interface Score {
  /** The faults that got the right cause, members and times. A routine event is right if it got no incident. */
  readonly right: readonly string[];
  readonly wrong: readonly string[];
  /** Reported incidents that belong to no fault. */
  readonly spurious: readonly string[];
}

/** A member rejoins up to 20 s after a fault has ended, and etcd publishes round trips every 30 s. */
const toleranceSeconds = 35;

export function score(answer: Answer, truth: Truth): Score {
  const reported = blockOf(answer, 'period')!.incidents.flatMap((incident, i) =>
    (incident.occurrences ?? [incident]).map((span) => ({ ...span, ...answer.causes[i]! })),
  );
  const isNear = (ms: number, seconds: number): boolean => Math.abs(ms / 1e3 - seconds) <= toleranceSeconds;
  const matched = truth.incidents.map(({ fault, members, start, end }) => {
    const during = reported.filter(({ fromMs, toMs }) => fromMs < end * 1e3 && toMs > start * 1e3);
    const { causes } = periodFaults[fault]!;
    const isRight =
      during.length === Math.min(1, causes.length) &&
      during.every(
        (each) =>
          causes.includes(each.trouble!) &&
          (members.length === 0 ||
            each.members.map((name) => name.split(':')[0]).join() === members.toSorted().join()) &&
          isNear(each.fromMs, start) &&
          isNear(each.toMs, end),
      );
    return { fault, during, isRight };
  });
  return {
    right: matched.filter(({ isRight }) => isRight).map(({ fault }) => fault),
    wrong: matched
      .filter(({ isRight }) => !isRight)
      .map(({ fault, during }) => `${fault}: ${during.map(({ words }) => words).join(' | ')}`),
    spurious: reported.filter((each) => !matched.some(({ during }) => during.includes(each))).map(({ words }) => words),
  };
}
