/**
 * Wakes the lanes when requests are due. It has its own thread, because timers of an event loop are late by 0.6 to 1.1
 * ms, and Atomics.wait only by 0.1 to 0.2 ms.
 *
 * Promises: the schedule is absolute, so one delay does not affect later requests. At high rates it wakes the lanes
 * once in half a millisecond, for all requests that are due. It returns soon after it was stopped. Lanes read the clock
 * and the plan themselves, so a late or superfluous wake-up changes no intended time.
 */
import type { Schedule } from '../plan/arrival.ts';

/**
 * A wake-up costs the lane a turn of its event loop, about 20 µs. At 15,000 requests per second there are 7 requests in
 * half a millisecond, so that is 3 µs for each, and they are written together. In return the slip is a quarter of a
 * millisecond on average.
 */
export const wakeIntervalUs = 500;

export interface Pace {
  readonly schedule: Schedule;
  readonly startUs: number;
  readonly lanes: number;
  /** The first request. Default: 0. */
  readonly firstIndex?: number;
}

/** The clock of the pacer, which tests replace. */
export interface PacerClock {
  nowUs(): number;
  /** Sleeps for about `us`. Returns true if the pacer was stopped. */
  sleep(us: number): boolean;
  wake(lane: number): void;
}

/** Paces one phase. Returns at the end of its schedule, or when it is stopped, with the next request. */
export function pace({ schedule, startUs, lanes, firstIndex = 0 }: Pace, world: PacerClock): number {
  let index = firstIndex;
  let dueUs = startUs + schedule.timeUs(index);
  let lastWakeUs = -Infinity;
  while (dueUs !== Infinity) {
    const nowUs = world.nowUs();
    const wakeUs = Math.max(dueUs, lastWakeUs + wakeIntervalUs);
    if (nowUs < wakeUs) {
      if (world.sleep(wakeUs - nowUs)) break;
      continue;
    }
    const first = index;
    while (dueUs <= nowUs) dueUs = startUs + schedule.timeUs(++index);
    for (let i = first; i < Math.min(index, first + lanes); i++) world.wake(i % lanes);
    lastWakeUs = nowUs;
  }
  return index;
}
