/**
 * Computes the schedule of an open-loop phase: the time at which request `i` is due, which is fixed before the run
 * starts. Equal arguments give equal times in every thread, and times never decrease.
 *
 * The rate is constant, changes linearly (a ramp), or follows a list of factors for equal steps of time (a shape). From
 * the rate, a `Curve` computes the time by which a given number of requests is due. At 100 requests/s, for example, the
 * number 50 maps to 0.5 s.
 *
 * With constant spacing, request `i` is due at the curve's time for the number `i`, so request 0 is due at once. With
 * Poisson spacing, the number grows from one request to the next by a random, exponentially distributed amount whose
 * mean is 1. The average rate is then the same, but the gaps vary.
 */
import { assert } from '../../base/assert.ts';
import { mixSeed } from '../../base/random.ts';
import { type Arrival, meanRate, type Phase } from '../workload/workload.ts';

export type OpenArrival = Extract<Arrival, { model: 'open' }>;

export interface Schedule {
  /**
   * The time of request `index` in µs since the start of the phase; Infinity if there is no such request. For a Poisson
   * schedule `index` must ascend from call to call, because its times are a running sum.
   */
  timeUs(index: number): number;
  /**
   * The length of the schedule in µs: its duration, or less if its count ends it earlier. Null while that is unknown,
   * for a Poisson schedule with a count.
   */
  readonly lengthUs: number | null;
  /** No request is due after this time, in µs. It equals `lengthUs` if the length is known from the start. */
  readonly latestUs: number;
}

export interface ScheduleBounds {
  readonly durationMs: number | null;
  readonly count: number | null;
  /** The seed for the gaps of a Poisson schedule. */
  readonly seed: number;
}

/** The expected number of requests in a phase, from its rate and count; null for a closed loop without a count. */
export function expectedRequests({ arrival, durationMs, count }: Phase): number | null {
  if (arrival.model === 'closed' || durationMs === null) return count;
  const scheduled = (meanRate(arrival) * durationMs) / 1e3;
  return Math.min(count ?? Infinity, scheduled);
}

/**
 * Creates the schedule of an open-loop phase. `bounds` must have a duration, a count or both. A rate that changes needs
 * a duration, because the change is spread over it.
 */
export function createSchedule(arrival: OpenArrival, bounds: ScheduleBounds): Schedule {
  assert(bounds.durationMs !== null || bounds.count !== null, 'a phase has an end');
  const { shape } = arrival;
  const curve =
    shape === undefined
      ? new RateCurve(arrival, bounds.durationMs)
      : new ShapedCurve(arrival.fromPerSec, shape, bounds.durationMs);
  const durationUs = bounds.durationMs === null ? Infinity : bounds.durationMs * 1e3;
  if (arrival.spacing === 'poisson') return new PoissonSchedule(curve, durationUs, bounds);
  return new ConstantSchedule(curve, durationUs, bounds.count ?? Infinity);
}

/**
 * A time range of a phase, in µs on the phase's schedule. When two servers take turns under load, each turn sends one
 * slice.
 */
export interface Slice {
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * The part of a schedule that lies within a slice. Times count from the start of the slice, and requests keep their
 * indexes. Without a slice, it returns the whole schedule.
 */
export function sliceOf(schedule: Schedule, slice: Slice | undefined): Schedule {
  if (slice === undefined) return schedule;
  const { fromUs, toUs } = slice;
  const timeUs = (index: number): number => {
    const atUs = schedule.timeUs(index);
    return atUs < toUs ? atUs - fromUs : Infinity;
  };
  return { timeUs, lengthUs: toUs - fromUs, latestUs: toUs - fromUs };
}

interface Curve {
  /** The time at which `amount` requests are due, in µs; Infinity if the rate never adds up to that. */
  timeOf(amount: number): number;
}

/**
 * A rate that changes linearly from f with slope a. By time t, N(t) = f t + a t²/2 requests are due. `timeOf` is the
 * inverse.
 */
class RateCurve implements Curve {
  readonly #fromPerUs: number;
  readonly #slope: number;

  constructor(arrival: OpenArrival, durationMs: number | null) {
    const changePerUs = (arrival.toPerSec - arrival.fromPerSec) / 1e6;
    assert(changePerUs === 0 || durationMs !== null, 'a ramp has a duration');
    this.#fromPerUs = arrival.fromPerSec / 1e6;
    this.#slope = durationMs === null ? 0 : changePerUs / (durationMs * 1e3);
  }

  timeOf(amount: number): number {
    if (amount <= 0) return 0;
    if (amount === Infinity) return Infinity;
    if (this.#slope === 0) return amount / this.#fromPerUs;
    const square = this.#fromPerUs * this.#fromPerUs + 2 * this.#slope * amount;
    // This form of the quadratic formula stays accurate for a small slope, and is defined for f = 0.
    return square < 0 ? Infinity : (2 * amount) / (this.#fromPerUs + Math.sqrt(square));
  }
}

/**
 * A piecewise constant rate: the phase is divided into equal steps, each with its own rate. This class calls a step a
 * slice, which is unrelated to the type `Slice`.
 */
class ShapedCurve implements Curve {
  readonly #sliceUs: number;
  readonly #perUs: readonly number[];
  /** How many requests are due at the end of each slice. */
  readonly #ends: readonly number[];
  /** The slice of the previous call. The next call is almost always in the same slice or close to it. */
  #slice = 0;

  constructor(meanPerSec: number, shape: readonly number[], durationMs: number | null) {
    assert(durationMs !== null, 'a shape has a duration');
    const mean = shape.reduce((sum, factor) => sum + factor, 0) / shape.length;
    assert(mean > 0, 'a shape has requests');
    const sliceUs = (this.#sliceUs = (durationMs * 1e3) / shape.length);
    this.#perUs = shape.map((factor) => ((factor / mean) * meanPerSec) / 1e6);
    let due = 0;
    this.#ends = this.#perUs.map((perUs) => (due += perUs * sliceUs));
  }

  timeOf(amount: number): number {
    const ends = this.#ends;
    if (amount >= ends[ends.length - 1]!) return Infinity;
    while (amount >= ends[this.#slice]!) this.#slice++;
    while (this.#slice > 0 && amount < ends[this.#slice - 1]!) this.#slice--;
    const slice = this.#slice;
    const before = slice === 0 ? 0 : ends[slice - 1]!;
    return slice * this.#sliceUs + (amount - before) / this.#perUs[slice]!;
  }
}

class ConstantSchedule implements Schedule {
  readonly lengthUs: number;
  readonly latestUs: number;
  readonly #curve: Curve;
  readonly #durationUs: number;
  readonly #count: number;

  constructor(curve: Curve, durationUs: number, count: number) {
    this.#curve = curve;
    this.#durationUs = durationUs;
    this.#count = count;
    this.lengthUs = this.latestUs = Math.min(durationUs, curve.timeOf(count));
  }

  timeUs(index: number): number {
    if (index >= this.#count) return Infinity;
    const timeUs = this.#curve.timeOf(index);
    // Subtracts a nanosecond, so that rounding does not include a request exactly at the end.
    return timeUs < this.#durationUs - 1e-3 ? timeUs : Infinity;
  }
}

class PoissonSchedule implements Schedule {
  lengthUs: number | null;
  readonly latestUs: number;
  readonly #curve: Curve;
  readonly #durationUs: number;
  readonly #count: number;
  readonly #seed: number;
  #index = -1;
  #amount = 0;

  constructor(curve: Curve, durationUs: number, bounds: ScheduleBounds) {
    this.#curve = curve;
    this.#durationUs = durationUs;
    this.#count = bounds.count ?? Infinity;
    this.#seed = bounds.seed;
    this.lengthUs = bounds.count === null ? durationUs : null;
    // A time that the last request practically never exceeds: its expected time plus six standard deviations. The 30
    // extra requests are for short schedules, whose distribution has a longer tail.
    this.latestUs = Math.min(durationUs, curve.timeOf(this.#count + 6 * Math.sqrt(this.#count) + 30));
  }

  timeUs(index: number): number {
    if (index >= this.#count) return Infinity;
    assert(index >= this.#index, 'a Poisson schedule is asked in ascending order');
    while (this.#index < index) this.#advance();
    const timeUs = this.#curve.timeOf(this.#amount);
    if (timeUs < this.#durationUs) return timeUs;
    this.lengthUs = this.#durationUs;
    return Infinity;
  }

  #advance(): void {
    this.#index++;
    // Adds half a step, so that the logarithm is finite.
    const uniform = (mixSeed(this.#seed, this.#index) + 0.5) / 2 ** 32;
    this.#amount -= Math.log(uniform);
  }
}
