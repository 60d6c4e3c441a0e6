/**
 * Two servers that stay up and take turns at one load.
 *
 *   preload and warm-up, both at once --> A B B A, not counted --> a pair: five times A B B A --> enough? --> the next pair
 *
 * A turn ends with its last reply, and only then the next one begins. What slows the machine for more than a moment hits both
 * alike, and cancels out in the ratio of a pair. Each side has one plan with the same seed, which goes on where its last turn
 * ended. So both get the same requests, and the same compactions.
 *
 * Promises: as those of experiment.ts. When one side ends, the other one ends too, and both clean up.
 */
import { nowMs } from '../../base/clock.ts';
import { Failure } from '../../base/failure.ts';
import { sum } from '../../base/sum.ts';
import type { TurnTaker } from '../load/load-spec.ts';
import { mergeHistograms } from '../measure/histogram.ts';
import type { Pair, PairSide, PhaseResult } from '../result/result.ts';
import { fileNameOf } from '../result/run-directory.ts';
import { achievedPerSec } from '../result/run-summary.ts';
import {
  type ExperimentEvents,
  type ExperimentOutcome,
  type ExperimentSpec,
  failureOf,
  type Signals,
  unseen,
} from './experiment.ts';
import { type RoundOutcome, runRound } from './round.ts';

/** With the same 10 s of load, the p99 of a pair had a noise of 0.13 in such turns, and 0.43 in turns of 5 s. */
const turnMs = 500;
const order = [0, 1, 1, 0] as const;
const turnsOfPair = 5 * order.length;
/** Both servers still work off their preload then, and the first turn would take all of that. */
const turnsToSettle = order.length;

export interface TurnsSpec extends ExperimentSpec {
  /** No pair begins that would end later than this, on the monotonic clock. The first one always does. */
  readonly deadlineMs: number;
  /** Called after each pair, with all so far. */
  readonly isEnough: (pairs: readonly Pair[]) => boolean;
}

/** `spec` has two targets, and a workload with one measured phase. */
export async function runInTurns(
  spec: TurnsSpec,
  events: ExperimentEvents,
  signals: Signals,
): Promise<ExperimentOutcome & { readonly pairs: readonly Pair[] }> {
  const referee = new Referee(spec);
  const otherFailed = new AbortController();
  const signal = AbortSignal.any([signals.stop, otherFailed.signal]);
  const thrown: { readonly side: number; readonly what: unknown }[] = [];
  const sides = await Promise.all(
    spec.targets.map(async (target, side): Promise<RoundOutcome | null> => {
      const context = { directory: spec.directory, label: fileNameOf(target.name), log: events.log, signal };
      const turns = referee.taker(side);
      try {
        return await runRound(
          { ...spec, round: 0, target, context, turns, abandon: signals.abandon },
          {
            log: events.log,
            onCluster: events.onCluster,
            onProgress: (load) => side === 1 && load.warmUp && events.onProgress('both', load),
            onCleanup: (keys) => events.onCleanup(target.name, keys),
          },
        );
      } catch (what) {
        thrown.push({ side, what });
        otherFailed.abort();
        return null;
      } finally {
        turns.leave();
      }
    }),
  );
  const rounds = sides.flatMap((side) => side?.result ?? []);
  const [first] = [...thrown, ...sides.flatMap((each, side) => (each?.failure ? [{ side, what: each.failure }] : []))];
  const areKeysLeft = rounds.some(({ cleanup }) => cleanup.error !== null);
  if (first !== undefined && (!(first.what instanceof Failure) || (thrown.length > 0 && !areKeysLeft)))
    throw first.what;
  return {
    targets: spec.targets.map((target, side) => sides[side]?.info ?? unseen(target, spec)),
    rounds,
    failure: first?.what instanceof Failure ? failureOf(first.what, spec, { round: 0, target: first.side }) : null,
    pairs: referee.pairs,
  };
}

/** Says whose turn it is, and makes pairs of the turns. */
class Referee {
  readonly pairs: Pair[] = [];
  readonly #spec: TurnsSpec;
  /** A turn begins when both sides wait: then both are ready, and neither has a request in flight. */
  readonly #waiting: (((goesOn: boolean) => void) | null)[] = [null, null];
  #turns: [PhaseResult[], PhaseResult[]] = [[], []];
  /** Below 0 while the servers settle. */
  #count = -turnsToSettle;
  #pairStartMs = 0;
  #isOver = false;

  constructor(spec: TurnsSpec) {
    this.#spec = spec;
  }

  taker(side: number): TurnTaker {
    return {
      turnMs,
      next: () =>
        new Promise((resolve) => {
          this.#waiting[side] = resolve;
          this.#call();
        }),
      done: (turn) => this.#done(side, turn),
      leave: () => {
        this.#isOver = true;
        this.#call();
      },
    };
  }

  #call(): void {
    if (!this.#isOver && this.#waiting.includes(null)) return;
    const due = order[(this.#count + turnsToSettle) % order.length]!;
    for (const side of this.#isOver ? [0, 1] : [due]) {
      this.#waiting[side]?.(!this.#isOver);
      this.#waiting[side] = null;
    }
  }

  #done(side: number, turn: PhaseResult): void {
    if (this.#count++ < 0) {
      this.#pairStartMs = nowMs();
      return;
    }
    this.#turns[side]!.push(turn);
    if (this.#count % turnsOfPair !== 0) return;
    const [before, after] = this.#turns;
    const tookMs = nowMs() - this.#pairStartMs;
    this.pairs.push({ before: figuresOf(before), after: figuresOf(after), tookMs });
    this.#turns = [[], []];
    this.#pairStartMs = nowMs();
    this.#isOver ||= this.#spec.isEnough(this.pairs) || nowMs() + tookMs > this.#spec.deadlineMs;
  }
}

function figuresOf(turns: readonly PhaseResult[]): PairSide {
  return {
    perSec: achievedPerSec(turns),
    p99Ms: mergeHistograms(turns.map(({ latency }) => latency)).summary.p99,
    completed: sum(turns, ({ completed }) => completed),
    errors: sum(
      turns.flatMap(({ errors }) => Object.values(errors)),
      (count) => count,
    ),
  };
}
