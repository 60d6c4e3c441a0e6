/**
 * Writes that etcd refuses. Its metrics count them by code, not by message, so a code names several reasons.
 *
 * Reads are left out: health checks and expired list tokens of Kubernetes are refused in every healthy cluster. So are codes of
 * a time-out or an election, which clients try again.
 */
import { formatNumber } from '../../base/figures.ts';
import type { CallsEvidence } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { allOf, check } from '../check.ts';
import { type ClusterCheck, services } from './needs.ts';
import { isOutOfSpace } from '../state/quota.ts';

interface Reason {
  readonly code: string;
  /** Ends the sentence `etcd refuses transactions of clients`. */
  readonly words: string;
  readonly remedy: keyof typeof troubleOf;
  /** Fewer of all calls are normal. Default: `otherShareMin`. */
  readonly shareMin?: number;
  /** What was refused before this check may be over, as after a full quota. */
  readonly onlyLately?: boolean;
}

const { limits, remedies } = clusterRules.refusals;

const reasons: readonly Reason[] = [
  { code: 'InvalidArgument', words: 'as invalid', remedy: 'invalid', shareMin: limits.invalidShareMin },
  { code: 'PermissionDenied', words: 'because the user may not write these keys', remedy: 'denied' },
  { code: 'Unauthenticated', words: 'because their token has expired or is unknown', remedy: 'token' },
  { code: 'NotFound', words: 'because their lease has ended', remedy: 'lease' },
  {
    code: 'ResourceExhausted',
    words: 'because it has too many unfinished ones',
    remedy: 'busy',
    shareMin: limits.busyShareMin,
    onlyLately: true,
  },
];

/** An invalid request can be several of them. */
const troubleOf = {
  denied: 'permission-denied',
  token: 'old-token',
  lease: 'lease-gone',
  busy: 'too-many-requests',
  invalid: 'refused-writes',
} as const;

const names: Readonly<Record<string, string>> = { Txn: 'transactions', Put: 'puts', DeleteRange: 'deletions' };

/** Since the start: fewer, or more seldom ones, may be somebody's typing errors of long ago. */
const countMin = 20;
const perSecMin = 0.01;
/** During the check. */
const latelyMin = 3;

export const refusals: ClusterCheck = check({
  ...clusterRules.refusals,
  needs: services,
  judge: (all, { alarms }) => {
    const total = all.flatMap(([, { sinceStart }]) => sinceStart.writes);
    const looks = all.flatMap(([{ metrics }]) => metrics.value?.lately ?? []);
    const lately = (looks.length > 0 ? looks : all.flatMap(([, service]) => service.lately)).flatMap(
      ({ writes }) => writes,
    );
    const perSecOf = (call: Call): number =>
      sum(all, ([, { sinceStart, seconds }]) => countOf(sinceStart.writes, call) / seconds);
    const isFull = isOutOfSpace({ alarms });
    const troubles = reasons.flatMap(({ shareMin = limits.otherShareMin, ...reason }) =>
      Object.keys(names).flatMap((method) => {
        const call = { method, code: reason.code };
        if (isFull && reason.code === 'ResourceExhausted') return []; // the check of alarms says so
        const isNow = countOf(lately, call) >= latelyMin && shareOf(lately, call) >= shareMin;
        // So many writes would have one that is refused.
        const isOver = looks.length > 0 && countOf(lately, call) === 0 && countOf(lately, { method }) >= 3 / shareMin;
        const isLong =
          !isOver &&
          reason.onlyLately !== true &&
          countOf(total, call) >= countMin &&
          shareOf(total, call) >= shareMin &&
          perSecOf(call) >= perSecMin;
        if (!isNow && !isLong) return [];
        const seen = isLong ? `${ofAll(total, call)} since the start` : `${ofAll(lately, call)} during this check`;
        const remedy = remedies[method === 'Txn' && reason.remedy === 'invalid' ? 'invalidTransaction' : reason.remedy];
        const trouble = troubleOf[reason.remedy];
        return [{ trouble, seen: `etcd refuses ${names[method]!} of clients ${reason.words}: ${seen}`, remedy }];
      }),
    );
    const isCalm = looks.length > 0 && lately.length > 0 && lately.every(({ code }) => code === 'OK');
    return { ...allOf(troubles, calmWords(total)), isOver: troubles.length === 0 && isCalm };
  },
});

type Call = Pick<CallsEvidence, 'method' | 'code'>;
type Calls = readonly CallsEvidence[];

function countOf(calls: Calls, { method, code }: Partial<Call>): number {
  const counted = calls.filter((call) => call.method === method && (code === undefined || call.code === code));
  return sum(counted, ({ count }) => count);
}

/** Of all calls of its method. */
function shareOf(calls: Calls, call: Call): number {
  return countOf(calls, call) / Math.max(1, countOf(calls, { method: call.method }));
}

function ofAll(calls: Calls, call: Call): string {
  return `${formatNumber(countOf(calls, call))} of ${formatNumber(countOf(calls, { method: call.method }))}`;
}

function calmWords(calls: Calls): string {
  const all = sum(calls, ({ count }) => count);
  const good = sum(calls, ({ code, count }) => (code === 'OK' ? count : 0));
  return `${formatNumber(all - good)} of ${formatNumber(all)} writes were refused since the start`;
}
