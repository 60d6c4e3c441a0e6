/** Runs complete searches, including the verdict, on a simulated two-core host with a virtual clock. */
import { describe, expect, it } from 'vitest';
import { createRandom, type Random } from '../../../src/base/random.ts';
import { searchRate, twoDigits } from '../../../src/bench/experiment/capacity.ts';
import { type NextLoad, searchHighest } from '../../../src/bench/experiment/search.ts';
import { slowedByOthers } from '../../../src/bench/result/other-users.ts';
import type {
  EncodedHistogram,
  HostSample,
  RateSearch,
  RoundResult,
  RunResult,
} from '../../../src/bench/result/result.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';
import type { Workload } from '../../../src/bench/workload/workload.ts';
import { judgeRun } from '../../../src/checks/verdicts/run-verdict.ts';
import { histogram, run } from '../../checks/run-cases.ts';

const goal = { p99Ms: 100, errorFraction: 0, probeMs: 20_000 };
const wholeSeconds = 300;
const workload = parseWorkload(
  `{clients: 1, phases: [{name: a, arrival: {model: open, rate: 1}, duration: ${wholeSeconds}s}]}`,
  'load.yaml',
);
/** What starting and cleaning up adds to each load. */
const extraSeconds = 5;

interface Load {
  readonly rate: number;
  readonly seconds: number;
  readonly p99Ms: number;
  readonly result: RunResult;
}

const histograms = new Map<number, EncodedHistogram>();

/** The verdict needs only to know on which side of the goal a load is. */
function latencyOf(p99Ms: number): EncodedHistogram {
  const ms = p99Ms <= goal.p99Ms ? 50 : 500;
  if (!histograms.has(ms)) histograms.set(ms, histogram(6000, ms));
  return histograms.get(ms)!;
}

function sampleOf(atMs: number, cpuFraction: number): HostSample {
  return {
    atMs,
    cpuFraction,
    stealFraction: 0,
    ioWaitFraction: 0,
    memoryAvailableBytes: null,
    diskWriteBytesPerSec: 0,
    diskWritesPerSec: 0,
    diskBusyFraction: 0,
  };
}

/**
 * A server with a queue. Its speed differs by 2 % from load to load and by 5 % from second to second, and it falls while a load
 * fills the database. The neighbour takes one core for half of the time, in stretches of `stretchSeconds` on average.
 */
class Machine {
  readonly loads: Load[] = [];
  seconds = 0;
  readonly #random: Random;
  readonly #perSec: number;
  readonly #stretchSeconds: number | null;
  #isShared: boolean;

  constructor(seed: number, perSec: number, stretchSeconds: number | null) {
    this.#random = createRandom(seed);
    this.#perSec = perSec;
    this.#stretchSeconds = stretchSeconds;
    this.#isShared = stretchSeconds !== null && this.#random.float() < 0.5;
  }

  send({ phases: [phase] }: Workload): Promise<Load> {
    const { arrival, durationMs } = phase!;
    const seconds = Math.ceil(durationMs! / 1e3);
    const rate = arrival.model === 'open' ? arrival.fromPerSec : this.#perSec;
    const speed = this.#perSec * this.#about(0.02);
    let [waiting, sharedSeconds] = [0, 0];
    const each = Array.from({ length: seconds }, (_, second) => {
      if (this.#stretchSeconds !== null && this.#random.float() < 1 / this.#stretchSeconds)
        this.#isShared = !this.#isShared;
      const able = speed * this.#about(0.05) * (1 - (0.15 * second) / wholeSeconds) * (this.#isShared ? 0.5 : 1);
      waiting = Math.max(0, waiting + rate - able);
      sharedSeconds += Number(this.#isShared);
      const cpuFraction = Math.min(1, rate / speed + (this.#isShared ? 0.5 : 0));
      return { ms: 5 / Math.max(0.02, 1 - rate / able) + (1e3 * waiting) / able, cpuFraction };
    });
    const p99Ms = each.map(({ ms }) => ms).sort((a, b) => b - a)[Math.floor(seconds / 100)]!;
    const samples = each.map(({ cpuFraction }, i) => sampleOf(i * 1e3, cpuFraction));
    const others = { cpuCores: sharedSeconds / seconds, writtenBytesPerSec: 0 };
    const latency = latencyOf(p99Ms);
    const result = run({
      thresholds: { maxP99Ms: goal.p99Ms },
      // Beside others bench is late too: without its delay every load would look good.
      phase: { latency, fromRelease: sharedSeconds > 0 ? latencyOf(0) : latency },
      round: { host: { source: '/proc', samples, programs: [], others } },
    });
    this.seconds += seconds + extraSeconds;
    this.loads.push({ rate, seconds, p99Ms, result });
    return Promise.resolve(this.loads.at(-1)!);
  }

  #about(share: number): number {
    return 1 + share * (2 * this.#random.float() - 1);
  }
}

function roundsOf({ result, rate }: Load): readonly RoundResult[] {
  const round = result.rounds[0]!;
  return [{ ...round, phases: round.phases.map((phase) => ({ ...phase, completed: rate * 60 })) }];
}

function searchOn(machine: Machine, onNext: (next: NextLoad) => void) {
  return {
    ...{ climbs: true, refusal: () => null, usedUp: () => null, onProbe: () => {}, onNext },
    measure: (load: Workload) => machine.send(load),
    disturbedBy: ({ result }: Load) => slowedByOthers(result.rounds[0]!, result.targets[0]!, 2),
    nowMs: () => machine.seconds * 1e3,
  };
}

type Search = (machine: Machine, onNext: (next: NextLoad) => void) => Promise<{ outcome: Load; search: RateSearch }>;

const capacity: Search = (machine, onNext) => searchRate({ ...searchOn(machine, onNext), workload, goal, roundsOf });

/** Each node sends a request a second. */
const nodes: Search = async (machine, onNext) => {
  const { outcome, search } = await searchHighest({
    ...searchOn(machine, onNext),
    ...{ first: 1_000, triesMax: 12, near: twoDigits, lengthAt: () => goal.probeMs },
    loadAt: (value, durationMs) => {
      const [phase] = workload.phases;
      const arrival = { model: 'open', spacing: 'constant', fromPerSec: value!, toPerSec: value! } as const;
      return { ...workload, phases: [{ ...phase!, arrival, durationMs: durationMs ?? phase!.durationMs }] };
    },
    judge: ({ rate, p99Ms }) => ({
      probe: {
        value: rate,
        ratePerSec: rate,
        achievedPerSec: rate,
        p99Ms,
        errorFraction: 0,
        holds: p99Ms <= goal.p99Ms,
      },
      hadBadMoment: false,
    }),
  });
  return { outcome, search: { ...search, goal, parameter: { name: 'nodes', value: 1_000 } } };
};

async function answerOf(search: Search, machine: Machine) {
  const found = await search(machine, () => {});
  const { verdict, exitCode, recommendation } = judgeRun({ ...found.outcome.result, search: found.search });
  return { verdict, exitCode, advice: recommendation!.advice, sizing: recommendation!.sizing! };
}

describe.each([
  { name: 'value of a --search parameter', search: nodes, spreadMax: 1 / 0.75 },
  { name: 'request rate', search: capacity, spreadMax: 1.15 },
])('on a simulated host, the search for the highest sustainable $name', ({ search, spreadMax }) => {
  it('passes only values that a full-length load sustained, in 100 searches with a noisy neighbour', async () => {
    const verdicts: string[] = [];
    for (let seed = 1; seed <= 100; seed++) {
      const machine = new Machine(seed, 700 + 53 * seed, [5, 30, 120, 600][seed % 4]!);
      const { verdict, advice, sizing } = await answerOf(search, machine);
      const whole = machine.loads.filter(({ seconds }) => seconds === wholeSeconds);
      const failed = whole.filter(({ p99Ms }) => p99Ms > goal.p99Ms).map(({ rate }) => rate);
      const held = whole.filter(({ p99Ms }) => p99Ms <= goal.p99Ms).map(({ rate }) => rate);
      verdicts.push(verdict);
      expect([verdict, sizing.carried], `seed ${seed}`).toEqual(
        held.length > 0 ? ['PASS', Math.max(...held)] : ['INCONCLUSIVE', null],
      );
      expect(sizing.carried ?? 0, `seed ${seed}`).toBeLessThan(Math.min(...failed));
      if (advice.includes('at least')) expect(sizing.range, `seed ${seed}`).toContain('while other processes used');
    }
    expect(verdicts.filter((verdict) => verdict === 'PASS').length).toBeGreaterThan(90);
  });

  it('exits with code 4 and reports the range and the reason if only the short trials pass', async () => {
    const machine = new Machine(1, 3_000, null);
    const slow = new Machine(1, 100, 1);
    const send = machine.send.bind(machine);
    machine.send = (load) => (load.phases[0]!.durationMs === wholeSeconds * 1e3 ? slow.send(load) : send(load));
    const { exitCode, sizing } = await answerOf(search, machine);
    expect([exitCode, sizing.carried, sizing.answer]).toEqual([4, null, 'unsure']);
    expect(sizing.range).toMatch(
      /^short trials passed up to 2,\d00.*; a full run failed at [\d,]+.* while other processes used/,
    );
  });

  it('gives results that agree within its precision when it runs three times on an idle host', async () => {
    for (let perSec = 700; perSec < 20_000; perSec *= 1.2) {
      const answers: number[] = [];
      for (const time of [1, 2, 3]) {
        const { outcome } = await search(new Machine(Math.round(perSec) + time, perSec, null), () => {});
        expect([outcome.seconds, outcome.p99Ms <= goal.p99Ms]).toEqual([wholeSeconds, true]);
        answers.push(outcome.rate);
      }
      expect(Math.max(...answers) / Math.min(...answers), `${answers.join(', ')}`).toBeLessThanOrEqual(spreadMax);
    }
  });

  it('estimates the remaining time before each load, to within a factor of three', async () => {
    const machine = new Machine(7, 2_700, null);
    const told: { readonly atSeconds: number; readonly leftMs: number }[] = [];
    await search(machine, ({ leftMs }) => told.push({ atSeconds: machine.seconds, leftMs }));
    expect(told).toHaveLength(machine.loads.length);
    for (const { atSeconds, leftMs } of told)
      expect(Math.abs(Math.log(leftMs / 1e3 / (machine.seconds - atSeconds)))).toBeLessThan(Math.log(3));
  });
});
