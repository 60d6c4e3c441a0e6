/** Checks of the requests: how many failed, and whether they had to wait for a client. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber, formatPerSecond, formatShare } from '../../base/figures.ts';
import { known } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { check } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

/** By gRPC status. */
const remedies: Readonly<Record<string, string>> = runRules.errors.remedies;

export const errors: RunCheck = {
  ...runRules.errors,
  judge: ({ summary, rounds, workload }) => {
    if (summary.errors === 0)
      return { status: 'pass', evidence: `no error in ${formatCount(summary.completed, 'request')}` };
    const [worst = 'Unknown'] = Object.keys(summary.errorsByCode);
    const total = formatCount(summary.completed + summary.errors, 'request');
    const share = formatShare(summary.errorFraction ?? 0);
    return {
      status: 'warn',
      evidence: `${formatNumber(summary.errors)} of ${total} failed, ${share}: ${messageWords(rounds) ?? codesOf(summary)}`,
      remedy: workload.events.length > 0 ? runRules.errors.remedies.drill : remedies[worst],
    };
  },
};

const messagesMax = 3;

/** `140 "connection refused", 2 "etcdserver: request timed out"`; null if the result has no messages. */
function messageWords(rounds: RunEvidence['rounds']): string | null {
  const counts = new Map<string, number>();
  const measured = rounds.flatMap(({ phases }) => phases).filter(({ warmUp }) => !warmUp);
  for (const { message, code, count } of measured.flatMap(({ failures }) => failures)) {
    counts.set(message || code, (counts.get(message || code) ?? 0) + count);
  }
  const worst = [...counts].sort((a, b) => b[1] - a[1]);
  const words = worst.slice(0, messagesMax).map(([message, count]) => `${formatNumber(count)} "${message}"`);
  if (words.length === 0) return null;
  return `${words.join(', ')}${worst.length > messagesMax ? ` and ${formatCount(worst.length - messagesMax, 'other message')}` : ''}`;
}

/** `184 of 4,120 requests failed (Unavailable 148, DeadlineExceeded 36)`; null if none did. */
export function failedWords(summary: RunEvidence['summary']): string | null {
  if (summary.errors === 0) return null;
  const total = formatCount(summary.completed + summary.errors, 'request');
  return `${formatNumber(summary.errors)} of ${total} failed (${codesOf(summary)})`;
}

function codesOf({ errorsByCode }: RunEvidence['summary']): string {
  return Object.entries(errorsByCode)
    .map(([code, count]) => `${code} ${formatNumber(count)}`)
    .join(', ');
}

const { busyFraction } = runRules.clients.limits;

export const clients: RunCheck = check({
  ...runRules.clients,
  needs: (evidence) => known(clientsBusy(evidence), 'nothing was measured'),
  judge: (busy, evidence) => {
    const all = clientWords(evidence);
    if (evidence.summary.model === 'closed')
      return { status: 'pass', evidence: `closed loop: ${all} can do ${ceiling(evidence)}` };
    if (busy < busyFraction) return { status: 'pass', evidence: `${formatShare(busy)} of ${all} busy` };
    return { status: 'warn', evidence: `all ${all} waited for replies, which allows ${ceiling(evidence)}` };
  },
});

/** By Little's law, clients in use = rate x service time. */
function clientsBusy({ summary, workload }: RunEvidence): number | null {
  const { mean } = summary.service.summary;
  if (mean === null || summary.achievedPerSec === null) return null;
  return (summary.achievedPerSec * mean) / 1e3 / workload.clients;
}

/** `50 clients` */
export function clientWords({ workload }: RunEvidence): string {
  return formatCount(workload.clients, 'client');
}

/** `100/s at 500 ms per reply` */
export function ceiling({ workload, summary }: RunEvidence): string {
  const meanMs = summary.service.summary.mean ?? 0;
  return `${formatPerSecond((workload.clients / meanMs) * 1e3)} at ${formatDurationMs(meanMs)} per reply`;
}
