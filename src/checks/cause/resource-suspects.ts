/** Suspects in the resources of bench and of the server: stops, CPU and disk. */
import { formatDurationMs } from '../../base/duration.ts';
import { maxOf } from '../../base/extremes.ts';
import { formatShare } from '../../base/figures.ts';
import { cpuFractionFull, isFull, stealFractionMax } from '../../bench/result/other-users.ts';
import type { HostSample, PhaseResult, ServerSample } from '../../bench/result/result.ts';
import { measuredPhases } from '../../bench/result/run-summary.ts';
import { whileMeasured } from '../../bench/result/server-summary.ts';
import { machineRules, runRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { cpuRemedy, cpuWords } from '../run/generator-checks.ts';
import { type DiskFigure, diskFigures, volatileStorage } from '../run/server-checks.ts';
import { diskWriters } from '../run/other-programs.ts';
import { stoppedRemedy } from './hindrances.ts';
import { shortage, type Shortage, type CauseContext, type Suspect } from './suspect.ts';
import { sharedMs, type Span } from '../run/span.ts';

const secondMs = 1_000;

/** Bench itself was stopped: by a signal, by the host, or by its garbage collection. */
export function standstill(context: CauseContext): readonly Suspect[] {
  const stops = context.rounds.flatMap((round) =>
    measuredPhases(round).flatMap((phase) => stopsOf(round.round, phase)),
  );
  const totalMs = sum(stops, ({ waitMs }) => waitMs);
  // Many short stops on a full machine come from the machine.
  const longestMs = context.summary.generator.eventLoopLagMsMax ?? 0;
  if ((context.summary.generator.hostCpuFraction ?? 0) >= cpuFractionFull && longestMs < totalMs / 2) return [];
  return shortage(context, stops, {
    id: 'generator-stopped',
    member: null,
    led: true,
    ofGenerator: true,
    words: (_, when) =>
      `the generator stood still for ${formatDurationMs(totalMs)}${when === 'throughout' ? '' : ` ${when}`}`,
    remedy: stoppedRemedy,
  });
}

function stopsOf(round: number, { generator, offsetMs, elapsedMs }: PhaseResult): readonly Shortage[] {
  const { seconds, stoodStillMs } = generator;
  const lengthMs = seconds.length > 0 ? secondMs : elapsedMs; // results before format 3 have only the sum
  return (seconds.length > 0 ? seconds : [{ stoodStillMs }]).map((second, i) => {
    const fromMs = offsetMs + i * lengthMs;
    return { round, fromMs, toMs: fromMs + lengthMs, waitMs: second.stoodStillMs };
  });
}

/** On a full machine each step of a request waits for a core. In total that takes tens of milliseconds, not seconds. */
const fullHostWaitMs = 150;

/** Other virtual machines. */
export function stolenCpu(context: CauseContext): readonly Suspect[] {
  const { cpuCount } = context.environment;
  const stolen = hostShortages(context, (sample) => {
    const share = sample.stealFraction ?? 0;
    return share > stealFractionMax && !isFull(sample) ? share * cpuCount * secondMs : 0;
  });
  return shortage(context, stolen, {
    id: 'cpu-steal',
    member: null,
    led: true,
    words: (mostMs, when) =>
      `other virtual machines took up to ${formatShare(mostMs / cpuCount / secondMs)} of the CPU ${when} (steal)`,
    remedy: runRules['cpu-steal'].remedy,
  });
}

/** `waitMs`: how long requests may wait in a second of a full machine. */
export function fullHost(context: CauseContext, waitMs = fullHostWaitMs): readonly Suspect[] {
  const { summary, target } = context;
  const busy = summary.generator.hostCpuFraction ?? 0;
  const full = hostShortages(context, (sample) => (isFull(sample) ? waitMs : 0));
  // While bench was stopped, the server may have been stopped too.
  const worse = full.map((span) =>
    span.waitMs === 0 ? span : { ...span, waitMs: Math.max(waitMs, stoodStillMs(context, span)) },
  );
  return shortage(context, worse, {
    id: 'host-cpu',
    member: null,
    led: true,
    words: (_, when) => {
      const users = busy < cpuFractionFull ? '' : ` (${cpuWords(context, busy)})`;
      return `the CPUs of ${target.sharesHost ? 'this machine' : "bench's machine"} were full ${when}${users}`;
    },
    remedy: cpuRemedy(context),
  });
}

function stoodStillMs({ rounds }: CauseContext, span: Span): number {
  const stops = rounds.flatMap((round) => measuredPhases(round).flatMap((phase) => stopsOf(round.round, phase)));
  return maxOf(
    stops.filter((stop) => sharedMs(stop, span) > secondMs / 2).map((stop) => stop.waitMs),
    0,
  );
}

/** When the machine of the members was full, so that a sync waited for a core, too. Empty if they run elsewhere. */
function fullTimes(context: CauseContext): readonly Span[] {
  if (!context.target.sharesHost) return [];
  return hostShortages(context, (sample) => (isFull(sample) ? 1 : 0)).filter(({ waitMs }) => waitMs > 0);
}

function hostShortages({ rounds }: CauseContext, waitMsOf: (sample: HostSample) => number): readonly Shortage[] {
  return rounds.flatMap((round) => {
    const { samples } = round.host;
    const measured = new Set(whileMeasured(samples, round));
    return samples.flatMap((sample, i) => {
      const span = { round: round.round, fromMs: samples[i - 1]?.atMs ?? 0, toMs: sample.atMs };
      return measured.has(sample) ? { ...span, waitMs: waitMsOf(sample) } : [];
    });
  });
}

/** A write waits for the current sync and then for its own, and the same again on a follower. */
const syncsPerWrite = 4;

export function slowDisk(context: CauseContext): readonly Suspect[] {
  if (volatileStorage(context.target) !== null) return [];
  return context.target.endpoints.flatMap((endpoint) =>
    diskFigures.flatMap((figure) => slowWrites(context, endpoint, figure)),
  );
}

function slowWrites(context: CauseContext, endpoint: string, { rule, what, field }: DiskFigure): readonly Suspect[] {
  const series = context.rounds.map((round) => {
    const samples = round.server.series.find((each) => each.endpoint === endpoint)?.samples ?? [];
    return { round: round.round, samples, measured: new Set(whileMeasured(samples, round)) };
  });
  const full = fullTimes(context);
  const slow = series.flatMap(({ round, samples, measured }) => {
    let ms = 0;
    return samples.flatMap((sample, i) => {
      if (!measured.has(sample)) return [];
      ms = sample[field] ?? ms; // no new value: the last sync may still be in progress
      if (ms <= rule.limits.ms) return [];
      const fromMs = (samples[i - 1]?.atMs ?? 0) - ms / 2; // a sync is counted when it ends
      const span = { round, fromMs, toMs: sample.atMs, waitMs: syncsPerWrite * ms };
      return ms < fullHostWaitMs && full.some((time) => sharedMs(time, span) > 0) ? [] : span;
    });
  });
  const where = context.target.endpoints.length === 1 ? '' : ` of ${endpoint}`;
  const writers = diskWriters(context);
  return shortage(context, slow, {
    id: writers === null ? rule.id : 'other-writers',
    member: endpoint,
    led: series.some(({ samples }) => samples.some(leads)),
    words: (mostMs, when) => {
      const rose = `${what} p99${where} rose to ${formatDurationMs(mostMs / syncsPerWrite)} ${when}`;
      return `${writers === null ? '' : `${writers}, and `}${rose} (etcd wants under ${rule.limits.ms} ms)`;
    },
    remedy: writers === null ? rule.remedy : machineRules['other-writers'].remedy,
  });
}

/** If no member reports a leader, this one may be it. */
function leads({ isLeader }: ServerSample): boolean {
  return isLeader !== false;
}
