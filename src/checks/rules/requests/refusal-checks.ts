/**
 * Writes that etcd rejects. Its metrics count them by gRPC code, not by message, so one code covers several reasons.
 *
 * rpc-errors.ts covers all other methods and codes.
 */
import { sum } from '../../../base/sum.ts';
import type { CallsEvidence } from '../../../collect/cluster-evidence.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import type { TroubleId } from '../../../troubles/table.gen.ts';
import { text } from '../../../troubles/text/clients.gen.ts';
import { text as rpc } from '../../../troubles/text/rpc.gen.ts';
import { allOf, check } from '../../check.ts';
import { isOutOfSpace } from '../../view/quota.ts';
import { type ClusterCheck, services } from '../needs.ts';

interface Reason {
  readonly code: string;
  readonly id: keyof typeof rejections.reason;
  readonly trouble: TroubleId;
  /** A smaller share of all calls is normal. Default: `otherShareMin`. */
  readonly shareMin?: number;
  /** Rejections from before this check may be over, as after a full quota. */
  readonly onlyLately?: boolean;
}

const { limits } = clusterRules.refusals;
const { rejections } = text;

const reasons: readonly Reason[] = [
  { code: 'InvalidArgument', id: 'invalid', trouble: 'refused-writes', shareMin: limits.invalidShareMin },
  { code: 'PermissionDenied', id: 'denied', trouble: 'permission-denied' },
  { code: 'Unauthenticated', id: 'token', trouble: 'old-token' },
  { code: 'NotFound', id: 'lease', trouble: 'lease-gone' },
  {
    code: 'ResourceExhausted',
    id: 'busy',
    trouble: 'too-many-requests',
    shareMin: limits.busyShareMin,
    onlyLately: true,
  },
];

export function isWriteRefusal({ method, code }: Call): boolean {
  return Object.hasOwn(rejections.requests, method) && reasons.some((reason) => reason.code === code);
}

/** Since startup. Fewer or rarer rejections may be old typing errors. */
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
      Object.entries(rejections.requests).flatMap(([method, requests]) => {
        const call = { method, code: reason.code };
        if (isFull && reason.code === 'ResourceExhausted') return []; // reported by the alarms check
        const isNow = countOf(lately, call) >= latelyMin && shareOf(lately, call) >= shareMin;
        // If the problem persisted, this many writes would include a rejection.
        const isOver = looks.length > 0 && countOf(lately, call) === 0 && countOf(lately, { method }) >= 3 / shareMin;
        const isLong =
          !isOver &&
          reason.onlyLately !== true &&
          countOf(total, call) >= countMin &&
          shareOf(total, call) >= shareMin &&
          perSecOf(call) >= perSecMin;
        if (!isNow && !isLong) return [];
        const calls = isLong ? total : lately;
        const [rejected, sent] = [countOf(calls, call), countOf(calls, { method })];
        const seen = rejections.found({ requests, reason: rejections.reason[reason.id], rejected, all: sent, isLong });
        const remedy =
          rejections.remedy[method === 'Txn' && reason.id === 'invalid' ? 'invalidTransaction' : reason.id];
        return [{ trouble: reason.trouble, seen, remedy }];
      }),
    );
    const isCalm = looks.length > 0 && lately.length > 0 && lately.every(isAccepted);
    const rejected = sum(total, ({ code, count }) => (code === 'OK' ? 0 : count));
    const passed = rejections.passed({ rejected, all: sum(total, ({ count }) => count) });
    const blind = all.flatMap(([member, { uncounted }]) => (uncounted === undefined ? [] : [member]));
    if (troubles.length === 0 && blind.length > 0)
      return { status: 'skip', evidence: rpc.uncounted({ members: blind }), isOver: lately.every(isAccepted) };
    return { ...allOf(troubles, passed), isOver: troubles.length === 0 && isCalm };
  },
});

type Call = Pick<CallsEvidence, 'method' | 'code'>;
type Calls = readonly CallsEvidence[];

function isAccepted({ code }: Call): boolean {
  return code === 'OK';
}

function countOf(calls: Calls, { method, code }: Partial<Call>): number {
  const counted = calls.filter((call) => call.method === method && (code === undefined || call.code === code));
  return sum(counted, ({ count }) => count);
}

/** Of all calls of its method. */
function shareOf(calls: Calls, call: Call): number {
  return countOf(calls, call) / Math.max(1, countOf(calls, { method: call.method }));
}
