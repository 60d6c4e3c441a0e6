/** Counts the gRPC calls that failed or hung during a check, by method and status code. */
import { sum } from '../../../base/sum.ts';
import type { MemberEvidence } from '../../../collect/cluster-evidence.ts';
import { increase, type ScrapeWindow } from '../../view/scrape-window.ts';

export interface RpcFailure {
  readonly method: string;
  readonly code: string;
  readonly members: readonly MemberEvidence[];
  /** During the check, on all members together. `calls` includes the successful ones. */
  readonly failed: number;
  readonly calls: number;
  readonly ms: number;
  readonly sinceStart: { readonly failed: number; readonly calls: number };
}

const handled = 'grpc_server_handled_total';

/** These wait for as long as another client holds the lock or leads the election. */
const blockingMethods = ['Lock', 'Campaign'];
/** These take seconds on a large database. */
const longMethods = ['Defragment', 'Compact', 'Hash', 'HashKV', 'MoveLeader'];
/** How a healthy stream or a blocking call ends: the client cancels it or disconnects. Which code etcd counts depends on its version. */
const disconnectCodes = ['Canceled', 'DeadlineExceeded', 'Unavailable', 'Unknown'];

const expectedFailures = [
  'Compact OutOfRange', // another kube-apiserver has compacted first
  'Authenticate FailedPrecondition', // authentication is disabled, and the client continues without it
  'MemberPromote FailedPrecondition', // kubeadm and k3s retry until the learner has caught up
  'Leader Unknown', // nobody leads that election at the moment
];

/** The check makes these calls itself, and a user without the root role is denied most of them. */
const ownMethods = ['Status', 'MemberList', 'Alarm', 'HashKV', 'Downgrade'];
/** More than the check sends to one member, for each method. */
const ownCallsMax = 50;

/** The most frequent first. Without the failures that are normal, or that the check may have caused. */
export function rpcFailures(windows: readonly ScrapeWindow[]): readonly RpcFailure[] {
  const series = new Map(windows.flatMap(failingSeries).map((each) => [`${each.method} ${each.code}`, each]));
  const failures = [...series.values()].map(({ method, code }): RpcFailure => {
    const [ofMethod, ofCode] = [{ grpc_method: method }, { grpc_method: method, grpc_code: code }];
    const failedAt = (window: ScrapeWindow): number => {
      const count = increase(window, handled, ofCode);
      return mayBeOwn(method, window.member) && count <= ownCallsMax ? 0 : count;
    };
    return {
      method,
      code,
      members: windows.filter((window) => failedAt(window) > 0).map(({ member }) => member),
      failed: sum(windows, failedAt),
      calls: sum(windows, (window) => increase(window, handled, ofMethod)),
      ms: Math.max(...windows.map(({ ms }) => ms)),
      sinceStart: {
        failed: sum(windows, ({ last }) => last.sum(handled, ofCode) ?? 0),
        calls: sum(windows, ({ last }) => last.sum(handled, ofMethod) ?? 0),
      },
    };
  });
  return failures.filter(({ failed }) => failed > 0).sort((a, b) => b.failed - a.failed);
}

function failingSeries({ last }: ScrapeWindow): readonly Pick<RpcFailure, 'method' | 'code'>[] {
  return last.samples(handled).flatMap(({ labels, value }) => {
    const { grpc_method: method = '', grpc_code: code = '', grpc_type: type } = labels;
    const staysOpen = type !== 'unary' || blockingMethods.includes(method);
    const isNormal =
      code === 'OK' || (staysOpen && disconnectCodes.includes(code)) || expectedFailures.includes(`${method} ${code}`);
    return value > 0 && !isNormal && isName(method) && isName(code) ? [{ method, code }] : [];
  });
}

function mayBeOwn(method: string, { reads, isLearner }: MemberEvidence): boolean {
  const acceptsOwnReads = !isLearner && reads?.value?.serializable.why === null;
  return ownMethods.includes(method) || (method === 'Range' && !acceptsOwnReads);
}

/**
 * The unary calls that were in flight for the whole window. It is a lower bound: those that had started by the first scrape, less
 * all that had finished by the last one.
 */
export function hangingCalls({ first, last }: ScrapeWindow): readonly { method: string; count: number }[] {
  return first.samples('grpc_server_started_total').flatMap(({ labels, value }) => {
    const { grpc_method: method = '', grpc_type: type } = labels;
    if (value === 0 || type !== 'unary' || blockingMethods.includes(method) || longMethods.includes(method)) return [];
    const count = value - (last.sum(handled, labels) ?? 0);
    return count > 0 && isName(method) ? [{ method, count }] : [];
  });
}

/** Labels end up in the report, and a bundle may come from anywhere. */
function isName(label: string): boolean {
  return /^\w{1,40}$/.test(label);
}
