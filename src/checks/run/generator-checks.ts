/** Checks whether bench and its machine kept up with the plan. Their delays look like a slow server. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber, formatPerSecond, formatShare } from '../../base/figures.ts';
import { cpuFractionFull, stealFractionMax, stolenWords } from '../../bench/result/other-users.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import { found, known, type Seen, unseen } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { check, warnIf } from '../check.ts';
import { latePartsWords } from './parts-check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

const { slipMsMax, behindFractionMax } = runRules['schedule-slip'].limits;

export const scheduleSlip: RunCheck = check({
  ...runRules['schedule-slip'],
  needs: ({ summary: { model, generator } }): Seen<{ readonly p99: number; readonly max: number }> => {
    const { p99 = null, max = null } = generator.scheduleSlip ?? {};
    if (model === 'closed') return unseen('a closed loop has no planned times');
    return p99 === null || max === null ? unseen('not measured') : found({ p99, max });
  },
  judge: ({ p99, max }, { summary, rounds }) => {
    const lateParts = latePartsWords(rounds, slipMsMax);
    const most = `p99 ${formatDurationMs(p99)}, at most ${formatDurationMs(max)}`;
    const seen = `requests left late: ${most}${lateParts === null ? '' : `; those of ${lateParts}`}`;
    if (fellBehind(summary)) return { status: 'fail', evidence: `${unsentWords(summary)}; ${seen}` };
    if (ranLate(summary)) return { status: 'fail', evidence: `${seen}, ${lateWords(summary)}` };
    return warnIf(p99 > slipMsMax || lateParts !== null, seen);
  },
});

/** Whether too many of the planned requests were never sent. */
export function fellBehind(summary: TargetSummary): boolean {
  return (summary.generator.behindFraction ?? 0) > behindFractionMax;
}

/**
 * Whether the mean slip is so large that a failure says more about the generator than about the target. That is true
 * even with the slip subtracted, because a late generator also reads replies late, which looks like a slow server.
 */
export function ranLate({ generator }: TargetSummary): boolean {
  return (generator.lateFraction ?? 0) > behindFractionMax;
}

/** `1.48 s late on average, 15 % of the load's duration` */
export function lateWords({ generator }: TargetSummary): string {
  return `${formatDurationMs(generator.scheduleSlip?.mean ?? 0)} late on average, ${formatShare(generator.lateFraction ?? 0)} of the load's duration`;
}

/** `12 % of the requests were never sent: 7,040/s instead of 8,000/s` */
export function unsentWords({ generator, offeredPerSec }: TargetSummary): string {
  const behind = generator.behindFraction ?? 0;
  const rates =
    offeredPerSec === null
      ? ''
      : `: ${formatPerSecond(offeredPerSec * (1 - behind))} instead of ${formatPerSecond(offeredPerSec)}`;
  return `${formatShare(behind)} of the requests were never sent${rates}`;
}

const { lagMsMax, stoodStillFractionMax, stoodStillMsMin } = runRules['event-loop-lag'].limits;

export const eventLoopLag: RunCheck = check({
  ...runRules['event-loop-lag'],
  needs: ({ summary }) => known(summary.generator.eventLoopLagMsP99, 'not measured'),
  judge: (p99, { summary: { generator, measuredMs, rounds } }) => {
    const { eventLoopLagMsMax: most, stoodStillMs } = generator;
    const seen = `blocked for ${formatDurationMs(p99)} at p99${most === null ? '' : `, ${formatDurationMs(most)} at most`}`;
    if (stoodStillMs > Math.max(stoodStillMsMin, (stoodStillFractionMax * measuredMs) / rounds)) {
      return { status: 'warn', evidence: `${seen}; stood still for ${formatDurationMs(stoodStillMs)} in one round` };
    }
    return warnIf(p99 > lagMsMax, seen);
  },
});

const { gcPauseMsMax } = runRules['gc-pause'].limits;

export const gcPause: RunCheck = check({
  ...runRules['gc-pause'],
  needs: ({ summary }) => known(summary.generator.gcPauseMsMax, 'not measured'),
  judge: (longest, { summary }) => {
    const total = summary.generator.gcPauseMsTotal;
    const seen = `longest pause ${formatDurationMs(longest)}${total === null ? '' : `, ${formatDurationMs(total)} in all`}`;
    return warnIf(longest > gcPauseMsMax, seen);
  },
});

export const hostCpu: RunCheck = check({
  ...runRules['host-cpu'],
  needs: ({ summary }) => known(summary.generator.hostCpuFraction, 'CPU use could not be read'),
  judge: (busy, evidence) => {
    const seen = cpuWords(evidence, busy);
    if (busy < cpuFractionFull) return { status: 'pass', evidence: seen };
    return { status: 'warn', evidence: seen, remedy: cpuRemedy(evidence) };
  },
});

/** `97 % of 2 CPUs busy: server 0.54 cores, generator 0.26 cores, postgres 0.9 cores` */
export function cpuWords(evidence: RunEvidence, busy: number): string {
  const { server, generator, others } = cpuUsers(evidence);
  const programs = evidence.rounds[0]?.host.programs.filter(({ cpuCores }) => cpuCores >= 0.1) ?? [];
  const named = programs.map(({ name, cpuCores }) => [name, cpuCores] as const);
  // A server that bench has not started is among the other programs.
  const ours = named.length > 0 && evidence.target.kind === 'endpoints' ? null : server;
  const rest = named.length > 0 ? named : ([['everything else', others]] as const);
  const users = [['server', ours] as const, ['generator', generator] as const, ...rest].flatMap(([user, used]) =>
    used === null ? [] : `${user} ${formatNumber(used)} ${formatNumber(used) === '1' ? 'core' : 'cores'}`,
  );
  const all = `${formatShare(busy)} of ${formatNumber(evidence.environment.cpuCount)} CPUs busy`;
  return users.length === 0 ? all : `${all}: ${users.join(', ')}`;
}

export function cpuRemedy(evidence: RunEvidence): string {
  const { server, generator, others } = cpuUsers(evidence);
  if (others !== null && others > (server ?? 0) + (generator ?? 0)) return runRules['other-programs'].remedy;
  return evidence.target.sharesHost
    ? 'Run bench on another machine than the server, or use one with more cores.'
    : 'Run bench on a machine with more cores.';
}

/** In cores; null if unknown. */
function cpuUsers({ summary, target, environment }: RunEvidence) {
  const perOp = summary.server.cpuUsPerOp;
  const rate = summary.achievedPerSec;
  const server = target.sharesHost && perOp !== null && rate !== null ? (perOp * rate) / 1e6 : null;
  const generator = summary.generator.cpuCores;
  const busy = summary.generator.hostCpuFraction;
  const known = server !== null && generator !== null && busy !== null;
  return { server, generator, others: known ? Math.max(0, busy * environment.cpuCount - server - generator) : null };
}

export const cpuSteal: RunCheck = check({
  ...runRules['cpu-steal'],
  needs: ({ summary }) => known(summary.generator.stealFraction, 'steal could not be read'),
  judge: (stolen) => warnIf(stolen > stealFractionMax, stolenWords(stolen)),
});
