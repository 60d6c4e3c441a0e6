/** Which errors occur now? Findings from the error counters that rose between the scrapes of a check. */
import { sum } from '../../../base/sum.ts';
import { statusOf } from '../../../collect/cluster-evidence.ts';
import type { Rule } from '../../../troubles/rule.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/rpc.gen.ts';
import { about, allOf, type CheckJudgement, type Finding, findingOf, isFound } from '../../check.ts';
import { increase, type ScrapeWindow, windowOf } from '../../view/scrape-window.ts';
import type { Producer, Refinement } from '../producer.ts';
import { type RpcFailure, rpcFailures } from './rpc-failures.ts';
import { failedApplies, isRejection, rejections } from './rpc-rejections.ts';
import { failedCalls, memberErrors, peerErrors, type ServerError } from './server-errors.ts';

/** If one of these checks finds a problem, requests and Raft messages fail as a matter of course. */
const outages = [
  'members',
  'leader',
  'peer-connections',
  'peer-links',
  'first-snapshot',
  'outsiders',
  'alarms',
  'corruption',
];
/** A finding has at most this many clauses. */
const clausesMax = 3;

/** One observation for the whole finding, or it would join the unrelated causes of several members into one. */
const asOne: Refinement = (_, { members = [] }) => ({ members: members.slice(0, 1) });

export const rpcErrors: Producer = {
  findings: ({ members }, earlier) => {
    const windows = members.flatMap((member) => windowOf(member) ?? []);
    if (windows.length === 0) return [];
    const failures = rpcFailures(windows);
    const rejected = findingOf(clusterRules['rejected-requests'], judgeRejections(windows, failures, earlier));
    if (outages.some((id) => isFound(earlier, id))) return [rejected];
    const responding = members.filter((member) => statusOf(member) !== null);
    const ofPeers = windows.flatMap((window) => peerErrors(window, responding));
    const peers = members.length === 1 ? null : symptomOf(clusterRules['peer-errors'], ofPeers, text.peer.passed);
    return [rejected, failingRequests(windows, failures, earlier), peers].filter((finding) => finding !== null);
  },
  refinements: { 'failing-requests': asOne, 'peer-errors': asOne },
};

function judgeRejections(
  windows: readonly ScrapeWindow[],
  failures: readonly RpcFailure[],
  earlier: readonly Finding[],
): CheckJudgement {
  const hasAlarm = isFound(earlier, 'alarms');
  const rejected = failures.filter(isRejection).filter(({ code }) => !hasAlarm || code !== 'ResourceExhausted');
  const blind = windows.filter(({ member }) => member.metrics.value?.service?.uncounted !== undefined);
  const isReported = hasAlarm || isFound(earlier, 'refusals');
  const problems = [...rejections(rejected), ...(blind.length === 0 || isReported ? [] : failedApplies(blind[0]!))];
  if (problems.length === 0 && blind.length > 0)
    return { status: 'skip', evidence: text.uncounted({ members: blind.map(({ member }) => member) }), isOver: true };
  const counts = text.counts.now({
    failed: sum(rejected, ({ failed }) => failed),
    calls: sum(windows, (window) => increase(window, 'grpc_server_handled_total')),
    ms: windows[0]!.ms,
  });
  const judgement = allOf(problems.slice(0, clausesMax), text.rejected.passed({ counts }));
  return { ...judgement, isOver: problems.length === 0 && rejected.length === 0 };
}

/** Null if the `reads` check already reports that requests fail. */
function failingRequests(
  windows: readonly ScrapeWindow[],
  failures: readonly RpcFailure[],
  earlier: readonly Finding[],
): Finding | null {
  const rule = clusterRules['failing-requests'];
  const blocked = windows.filter(({ first, last }) =>
    [first, last].every((scrape) => scrape.value('etcd_disk_defrag_inflight') === 1),
  );
  if (blocked.length > 0) {
    const members = blocked.map(({ member }) => member);
    const evidence = text.failed.defragmentation({ members, ms: blocked[0]!.ms });
    return findingOf(rule, { status: 'warn', evidence, members, ...about('defragmentation') });
  }
  if (isFound(earlier, 'reads')) return null;
  const errors = [...failedCalls(failures.filter((each) => !isRejection(each))), ...windows.flatMap(memberErrors)];
  return symptomOf(rule, errors, text.failed.passed);
}

function symptomOf(rule: Rule, errors: readonly ServerError[], passed: string): Finding {
  if (errors.length === 0) return findingOf(rule, { status: 'pass', evidence: passed });
  const shown = errors.slice(0, clausesMax);
  return findingOf(rule, {
    status: 'warn',
    evidence: shown.map(({ seen }) => seen).join('; '),
    members: [...new Set(shown.flatMap(({ members }) => members))],
  });
}
