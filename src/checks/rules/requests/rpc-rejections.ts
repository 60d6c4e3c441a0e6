/** Requests that etcd rejects because of what the client has sent. The metrics have only the status code, which covers several errors. */
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { type TroubleId, troubles } from '../../../troubles/table.gen.ts';
import { template } from '../../../troubles/template.ts';
import { text } from '../../../troubles/text/rpc.gen.ts';
import type { Problem } from '../../check.ts';
import { increase, type ScrapeWindow } from '../../view/scrape-window.ts';
import { isWriteRefusal } from './refusal-checks.ts';
import type { RpcFailure } from './rpc-failures.ts';

const rule = clusterRules['rejected-requests'];

interface Meaning {
  readonly code: string;
  /** Default: all methods. */
  readonly method?: RegExp;
  readonly reason: keyof typeof text.rejected.reason;
  /** Only if the code leaves little doubt. */
  readonly trouble?: TroubleId;
}

/** The first match applies. All other codes are failures of the server. */
const meanings: readonly Meaning[] = [
  { code: 'OutOfRange', method: /^LeaseGrant$/, reason: 'ttl' },
  { code: 'OutOfRange', reason: 'revision', trouble: 'compacted-revision' },
  { code: 'NotFound', method: /^Lease/, reason: 'lease', trouble: 'lease-gone' },
  { code: 'NotFound', reason: 'missing' },
  { code: 'InvalidArgument', method: /^Authenticate$/, reason: 'password', trouble: 'login-refused' },
  { code: 'InvalidArgument', reason: 'invalid' },
  { code: 'Unauthenticated', reason: 'token', trouble: 'old-token' },
  { code: 'PermissionDenied', reason: 'denied', trouble: 'permission-denied' },
  { code: 'ResourceExhausted', reason: 'exhausted' },
  { code: 'FailedPrecondition', method: /^LeaseGrant$/, reason: 'leaseExists' },
  { code: 'FailedPrecondition', reason: 'state' },
  { code: 'Unimplemented', reason: 'unimplemented' },
];

export function isRejection({ code }: RpcFailure): boolean {
  return meanings.some((meaning) => meaning.code === code);
}

/** Leaves out the writes that the `refusals` check reports. */
export function rejections(failures: readonly RpcFailure[]): readonly Problem[] {
  return failures.flatMap((failure) => {
    const { method, code, members, sinceStart } = failure;
    const meaning = meanings.find((each) => each.code === code && each.method?.test(method) !== false);
    const isNow = isFrequent(failure);
    if (meaning === undefined || isWriteRefusal(failure) || !(isNow || isChronic(failure))) return [];
    const { reason, trouble = rule.trouble } = meaning;
    const counts = isNow ? text.counts.now(failure) : text.counts.sinceStart(sinceStart);
    const seen = template<string>(rule.evidence)({
      method,
      code,
      members,
      counts,
      reason: text.rejected.reason[reason],
    });
    return [{ trouble, seen, remedy: text.rejected.remedy[reason] }];
  });
}

function isFrequent({ failed, calls, ms }: Pick<RpcFailure, 'failed' | 'calls' | 'ms'>): boolean {
  const { countMin, shareMin, perSecMin } = rule.limits;
  return failed >= countMin && (failed / calls >= shareMin || failed / (ms / 1e3) >= perSecMin);
}

/** A slow client fails only once or twice during a check. */
function isChronic({ method, code, sinceStart: { failed, calls } }: RpcFailure): boolean {
  // "etcdctl endpoint health" reads a key that it may not read, and takes the rejection for good health.
  const mayBeProbe = method === 'Range' && code !== 'OutOfRange';
  return !mayBeProbe && failed >= rule.limits.chronicCountMin && failed / calls >= rule.limits.shareMin;
}

/** For a member whose gRPC counters miss requests. Every member applies every write, so one is enough. */
export function failedApplies(window: ScrapeWindow): readonly Problem[] {
  const applies = 'etcd_server_apply_duration_seconds_count';
  return ['Put', 'Txn', 'DeleteRange'].flatMap((op) => {
    const failed = increase(window, applies, { op, success: 'false' });
    const counts = { failed, calls: increase(window, applies, { op }), ms: window.ms };
    if (!isFrequent(counts)) return [];
    const seen = text.rejected.atApply({ method: op, counts: text.counts.now(counts) });
    return [{ seen, remedy: troubles['rejected-requests'].remedy }];
  });
}
