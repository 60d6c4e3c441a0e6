/** Whether writes work, which members serve, and how many more may fail. No diagnosis is needed for that, and none can change it. */
import { sentences } from '../../base/figures.ts';
import { alarmOf, type Availability, availabilityOf } from '../../collect/availability.ts';
import type { Evidence } from '../../collect/evidence.ts';
import { isOutage, type SilenceEvidence } from '../../collect/member-artifacts.ts';
import { listOf } from '../../collect/settings.ts';
import { text } from '../../troubles/text/impact.gen.ts';
import { text as quorum } from '../../troubles/text/quorum.gen.ts';
import type { Answer, Impact } from '../answer.ts';
import { type Finding, isFound } from '../check.ts';
import type { ObservedMember, ReportedCluster } from '../view/reported-cluster.ts';
import { withUniqueNames } from '../view/unique-names.ts';

/** A warning gets an impact only if the cluster responded. A configuration, a backup or a host has none. */
export function withImpact(answer: Answer, of: Evidence, reported: ReportedCluster | null): Answer {
  const isAffected =
    answer.verdict === 'FAIL' ||
    (answer.verdict === 'WARNING' &&
      of.cluster !== undefined &&
      answer.causes.some(({ id }) => id !== 'quorum-margin'));
  const impact = isAffected && !of.upgrade ? impactOf(of, reported, answer.findings) : null;
  if (impact === null) return answer;
  const margin = answer.findings.find(({ id }) => id === 'quorum-margin');
  const repeats =
    impact.writes === 'unknown' ? [] : [margin?.evidence, quorum.leader.none, quorum.leader.noneReachable];
  const causes = answer.causes.map((cause) =>
    cause.parts?.impact && repeats.includes(cause.parts.impact)
      ? { ...cause, parts: { ...cause.parts, impact: null } }
      : cause,
  );
  return { ...answer, impact, causes };
}

function impactOf(of: Evidence, reported: ReportedCluster | null, findings: readonly Finding[]): Impact | null {
  if (of.cluster) return describe(availabilityOf(withUniqueNames(of.cluster)), findings);
  if (of.silence) return ofSilence(of.silence, of);
  const availability = reported && reportedAvailability(reported, findings);
  if (availability) return describe(availability, findings);
  const { pods = [], etcdctl = [], clientErrors = [] } = of.saved ?? {};
  const isOfCluster = of.story ?? of.kube ?? of.apiServer ?? of.period ?? pods[0] ?? etcdctl[0] ?? clientErrors[0];
  return isOfCluster ? unserved('unknown', text.unknown) : null;
}

function unserved(writes: Impact['writes'], words: string): Impact {
  return { writes, serving: [], failuresTolerated: null, words };
}

function ofSilence({ kind, peers, endpoints }: SilenceEvidence, { local, config }: Evidence): Impact {
  if (typeof peers === 'object') return describe(peers, []);
  const members = local?.members.length ? local.members : endpoints;
  // Another client may have the right certificates.
  if (!isOutage(kind)) return unserved('unknown', text.silence.rejected);
  if (peers !== undefined) return unserved('fail', text.silence[peers]({ members }));
  const sizes = (config?.configurations ?? []).map((settings) => listOf(settings, 'initial-cluster').length);
  return (local?.members.length ?? 0) > Math.max(2, ...sizes) / 2
    ? unserved('fail', text.silence.most({ members }))
    : unserved('unknown', text.silence.unknown({ members }));
}

/** Saved output and probes of pods may cover only some members, so their stricter checks decide. Null if they show nothing. */
function reportedAvailability(
  { members, isComplete, evidence }: ReportedCluster,
  findings: readonly Finding[],
): Availability | null {
  const voters = members.filter(({ isLearner, isListed }) => !isLearner && (isListed || !isComplete));
  const alarm = alarmOf(evidence);
  const isOut = ({ state, hasLeader, health }: ObservedMember): boolean =>
    state === 'down' || state === 'unstarted' || hasLeader === false || (!alarm && health?.isHealthy === false);
  const hasLeader = members.some((member) => member.hasLeader === true);
  const stateOf = (member: ObservedMember): string =>
    isOut(member) ? 'out' : hasLeader && member.state === 'up' ? 'serving' : 'unverified';
  const [serving = [], unverified = [], notServing = []] = ['serving', 'unverified', 'out'].map((state) =>
    voters.flatMap((member) => (stateOf(member) === state ? member.name : [])),
  );
  const isLost = findings.some(({ id, trouble }) => id === 'quorum-margin' && trouble === 'no-majority');
  const isLeaderless = isComplete && voters.every(isOut);
  const writes = isLost ? 'no-quorum' : isLeaderless ? 'no-leader' : (alarm ?? (serving[0] ? 'work' : 'unknown'));
  if (writes === 'unknown' && notServing.length === 0) return null;
  const spare = serving.length - Math.floor(voters.length / 2) - 1;
  const isCounted = isComplete && unverified.length === 0 && spare >= 0;
  return { writes, serving, unverified, notServing, failuresTolerated: isCounted ? spare : null };
}

/** What an accepted write does not mean. */
function caveatOf(findings: readonly Finding[]): keyof typeof text.writes {
  const failed = findings.filter(({ status, trouble }) => status === 'fail' && trouble !== 'removed');
  const fails = (...ids: readonly string[]): boolean => failed.some(({ id }) => ids.includes(id));
  if (fails('separate-cluster', 'outsiders')) return 'split';
  if (fails('corruption')) return 'diverged';
  if (fails('connections', 'tls-files') || failed.some(({ trouble }) => trouble === 'certificate-time'))
    return 'notAccepting';
  return isFound(findings, 'refusals') || isFound(findings, 'rejected-requests') ? 'rejecting' : 'work';
}

function describe(availability: Availability, findings: readonly Finding[]): Impact {
  const { writes, serving, unverified, notServing, failuresTolerated: failures } = availability;
  const members = [
    ...(serving.length > 0 ? [text.members.serving({ serving, notServing })] : []),
    ...(serving.length === 0 && notServing.length > 0 ? [text.members.notServing({ notServing })] : []),
    ...(unverified.length > 0 ? [text.members.unverified({ count: unverified.length })] : []),
  ];
  const margin =
    failures === null ? text.margin.unknown : failures > 0 ? text.margin.left({ failures }) : text.margin.none;
  return {
    writes: writes === 'work' || writes === 'unknown' ? writes : 'fail',
    serving,
    failuresTolerated: failures,
    words: sentences(
      text.writes[writes === 'work' ? caveatOf(findings) : writes],
      writes !== 'no-quorum-here' && members.length > 0 && `${members.join('; ')}.`,
      serving.length > 0 && margin,
    ),
  };
}
