/** One diagnosis from saved files of any kind. */
import type { MemberArtifacts } from '../../collect/member-artifacts.ts';
import { sortLogs } from '../../collect/member-identity.ts';
import { text as diagnosis } from '../../troubles/text/diagnosis.gen.ts';
import { text } from '../../troubles/text/saved-cluster.gen.ts';
import { type Answer, type Cause, timedCauses } from '../answer.ts';
import { checkAnswer, exitCodes, type Verdict, verdictOf } from '../check-verdict.ts';
import type { Finding } from '../check.ts';
import { judgeSettings } from '../config/config-verdict.ts';
import { type Clue, type Diagnosed, diagnoseFindings, type Measurement, measurementsOf } from '../diagnosis/causes.ts';
import type { Normal } from '../diagnosis/observation.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import { memberVersions } from '../newer-version.ts';
import type { Profile } from '../profiles.ts';
import { Logs } from '../rules/log-clues.ts';
import { settingsFindings } from '../rules/setup/settings.ts';
import { type Contributions, contributions } from '../saved/contributions.ts';
import { missingEvidence } from '../saved/missing-evidence.ts';
import { withoutAnsweredAdvice } from '../saved/pods.ts';
import { filesUsed, savedMemberTable } from '../saved/saved-blocks.ts';
import { savedFindings, savedSignals } from '../saved/saved-checks.ts';
import { type SavedCluster, savedCluster } from '../saved/saved-cluster.ts';
import { doubtsAbout } from '../saved/saved-doubts.ts';
import type { SavedInput } from '../saved/saved-input.ts';
import { savedClues, storyOfPods } from '../saved/saved-logs.ts';
import { memberLists, memberWithId } from '../saved/saved-members.ts';
import { combine, logFindings, pastCauses } from './combine.ts';
import { remarksOn } from './remarks.ts';

export function judgeSavedFiles(input: SavedInput, profile: Profile): Answer {
  const cluster = savedCluster(input);
  const { members, isComplete, evidence } = cluster;
  const showsCluster = isComplete || members.some(({ state }) => state === 'up') || !!evidence.alarms.value?.length;
  const answer = withDoubts((showsCluster ? judgeSavedCluster : judgeOtherFiles)(cluster, profile), cluster);
  return { ...answer, blocks: [...answer.blocks, filesUsed(input), ...missingEvidence(input, answer)] };
}

function withDoubts(answer: Answer, cluster: SavedCluster): Answer {
  const lines = doubtsAbout(cluster, answer.causes.length > 0);
  if (lines.length === 0) return answer;
  const blocks: Answer['blocks'] = [
    ...answer.blocks,
    { kind: 'remarks', role: 'gap', title: text.doubts.title, lines, more: [] },
  ];
  if (answer.verdict !== 'PASS') return { ...answer, blocks };
  const verdict = 'INCONCLUSIVE';
  return { ...answer, blocks, verdict, exitCode: exitCodes[verdict], meaning: clusterHeadline(cluster, verdict) };
}

function judgeSavedCluster(cluster: SavedCluster, profile: Profile): Answer {
  const { input } = cluster;
  const beside = besideOf(input, input.saved.collectors.length > 0 || input.saved.pods.length > 0);
  const { stops, clues, logs, foreign } = savedClues(cluster, beside);
  const own = savedFindings(cluster, profile);
  const others = contributions(cluster, logs, profile);
  const hasLeader = own.some(({ id, status }) => id === 'leader' && status === 'pass');
  const isHealthy = hasLeader && verdictOf(own) === 'PASS' && cluster.members.every(({ state }) => state === 'up');
  // The cluster runs with its distribution's manifests, whatever they look like.
  const risks = isHealthy && beside.local ? [] : settingsFindings(beside, stops);
  // No steps for a replacement are printed, so the log's remedy, which states its own conditions, is all there is.
  const advised = stops.map((clue): Clue => ({ ...clue, reason: { ...clue.reason, isOfData: false } }));
  const diagnosed = diagnose(
    [...own, ...risks],
    [...advised, ...savedSignals(cluster, [...own, ...risks]), ...clues],
    others,
  );
  const verdict = verdictWithClients(diagnosed, others, hasLeader);
  const answer = checkAnswer({
    ...diagnosed,
    verdict,
    meaning: clusterHeadline(cluster, verdict),
    checkedAt: input.saved.collectedAt ?? input.checkedAt,
    table: savedMemberTable(cluster),
    names: [...cluster.members.map(({ name }) => name), ...others.names],
  });
  return { ...answer, blocks: [...remarksOn(answer.causes, { ...beside, logs, foreign }), ...answer.blocks] };
}

/** Without the state of a cluster, logs and configuration are judged as by `--log` and `--config`, unless other files add to them. */
function judgeOtherFiles(cluster: SavedCluster, profile: Profile): Answer {
  const { input, evidence } = cluster;
  const { config, saved } = input;
  const story = storyOfPods(input);
  // The errors of clients are judged with their times, which the log reader's sample of one lacks.
  const logged =
    story &&
    judgeLogs(saved.clientErrors.length > 0 && story.members.length > 0 ? { ...story, otherTold: undefined } : story);
  // Nobody has asked about the manifests in an archive, so only their serious risks count.
  const configured = config && saved.collectors.length === 0 ? judgeSettings(config) : undefined;
  const ongoing = logged ? logFindings(logged) : [];
  const findings = [...ongoing, ...(configured?.findings ?? settingsFindings(besideOf(input, true), []))];

  const logs = new Logs(sortLogs(story?.members ?? [], null).own, input, evidence.checkedAt);
  const others = withoutRepeats(contributions(cluster, logs, profile), logged);
  const measured = findings.flatMap((finding) => measurementsOf(finding));
  const joined = diagnose(findings, measured, others);

  const alone = configured && logged ? combine([configured, logged]) : (configured ?? logged);
  const answer =
    alone === undefined || addsTo([...ongoing, ...(configured?.findings ?? [])], joined)
      ? joinedAnswer(cluster, joined, others, logged)
      : { ...alone, findings: [...alone.findings, ...others.findings] };
  const blocks = [...(configured?.blocks ?? [savedMemberTable(cluster)]), ...(logged?.blocks ?? [])];
  return { ...answer, checkedAt: saved.collectedAt ?? input.checkedAt, blocks };
}

/**
 * A client's error adds nothing to a server log that shows the same problem. The log reader also reads the kubelet's lines
 * about a failed probe, and knows whether the member has recovered since.
 */
function withoutRepeats(others: Contributions, logs: Answer | undefined): Contributions {
  const logged = (logs ? timedCauses(logs) : []).filter(({ holds, trouble }) => holds || trouble === 'failed-probe');
  const isRepeat = ({ reason }: Clue): boolean =>
    reason.from === 'log' && logged.some(({ trouble }) => trouble === reason.id);
  return { ...others, clues: others.clues.filter((clue) => !isRepeat(clue)) };
}

/** Whether the diagnosis has a reason or a problem beyond these findings. */
function addsTo(findings: readonly Finding[], { causes }: Diagnosed): boolean {
  const known = new Set(findings.map(({ id }) => id));
  return causes.some(({ explains, reasons }) => reasons !== undefined || explains.some((id) => !known.has(id)));
}

function joinedAnswer(cluster: SavedCluster, joined: Diagnosed, others: Contributions, logged?: Answer): Answer {
  const { saved, checkedAt } = cluster.input;
  const past = logged ? pastCauses(logged) : [];
  const hasSymptoms = others.symptoms.size > 0;
  const isRunning = saved.pods.length > 0 && saved.pods.every((pod) => pod.isRunning === true);
  const isChecked = isRunning || saved.hosts.some(({ kind }) => kind === 'fio');
  const verdict = verdictWithClients(joined, others, isChecked && !hasSymptoms);
  const states = { ...diagnosis.files, INCONCLUSIVE: text.headline[hasSymptoms ? 'symptom' : 'INCONCLUSIVE'] };
  return checkAnswer({
    findings: joined.findings,
    causes: symptomsLast([...joined.causes, ...past], others),
    verdict,
    meaning: text.headline.files({ state: states[verdict], time: timeOf(cluster.input) }),
    checkedAt,
    names: [...others.names, ...(logged?.names ?? [])],
    table: savedMemberTable(cluster),
  });
}

/** A configuration that was collected with the rest is treated like one that `--endpoints local` has discovered. */
function besideOf({ config, story }: SavedInput, isDiscovered: boolean): MemberArtifacts {
  return {
    ...(config && { config }),
    ...(story?.members.length && { story }),
    ...(isDiscovered && { local: { members: [], others: [] } }),
  };
}

function diagnose(
  findings: readonly Finding[],
  observations: readonly (Measurement | Clue | Normal)[],
  others: Contributions,
): Diagnosed {
  const measured = others.findings.flatMap((finding) => measurementsOf(finding));
  // The first of several causes wins, and the end of a log says less than an OOM kill.
  const diagnosed = diagnoseFindings(
    [...findings, ...others.findings],
    [...others.clues, ...observations, ...measured],
  );
  // A confirmed failure of etcd leaves no question about the timeouts of its clients.
  const failed = diagnosed.findings.filter(({ status }) => status === 'fail').map(({ id }) => id);
  const hasFailure = diagnosed.causes.some(
    ({ confidence, explains }) => confidence === 'confirmed' && explains.some((id) => failed.includes(id)),
  );
  const causes = diagnosed.causes
    .filter(({ id }) => !(hasFailure && others.symptoms.has(id)))
    .map((cause) => (others.symptoms.has(cause.id) ? withoutSuspects(cause) : cause));
  return { findings: withoutAnsweredAdvice(diagnosed), causes: symptomsLast(causes, others) };
}

/** Almost any failure can cause a client's error, so the next step replaces the list of suspects. */
function withoutSuspects(cause: Cause): Cause {
  if (cause.confidence !== 'unknown') return cause;
  const ruledOut = cause.ruledOut?.filter(({ trouble }) => trouble === 'member-down' || trouble === 'no-majority');
  return { ...cause, suspects: [], ruledOut: ruledOut ?? [] };
}

function symptomsLast(causes: readonly Cause[], { symptoms }: Contributions): readonly Cause[] {
  const isLast = ({ id }: Cause): number => Number(symptoms.has(id));
  return causes.toSorted((a, b) => isLast(a) - isLast(b));
}

/** A client's error counts as a finding about etcd only if the files show the cluster too. */
function verdictWithClients({ findings }: Diagnosed, { symptoms }: Contributions, showsHealth: boolean): Verdict {
  return verdictOf(
    findings.filter(({ id }) => showsHealth || !symptoms.has(id)),
    showsHealth ? 'full' : 'partial',
  );
}

function clusterHeadline({ members, isComplete, leader, evidence, input }: SavedCluster, verdict: Verdict): string {
  const { headline } = text;
  const isAll = isComplete && members.every(({ state }) => state === 'up');
  const states = {
    ...diagnosis.cluster,
    ...(!isAll && { PASS: headline.partial }),
    INCONCLUSIVE: headline.INCONCLUSIVE,
  };
  if (members.length === 0) return headline.files({ state: states[verdict], time: timeOf(input) });
  const count = members.filter(({ isListed }) => isListed || !isComplete).length;
  // With separate clusters, the last member list is only one side.
  const everListed = new Set(memberLists(input).flatMap((list) => list.map(({ id }) => id))).size;
  const isSplit = memberLists(input).some((list) => !list.some(({ id }) => memberWithId(members, id)?.isListed));
  return headline.cluster({
    state: states[verdict],
    time: timeOf(input),
    members: headline[isComplete ? 'listed' : 'seen']({ count: isSplit ? everListed : count }),
    versions: memberVersions(evidence),
    leadership:
      leader && members.filter(({ status }) => status?.isLeader).length < 2
        ? diagnosis.cluster.leader({ leader })
        : null,
  });
}

/** `2021-08-03 09:12 UTC` */
function timeOf({ saved: { collectedAt } }: SavedInput): string | null {
  return collectedAt && `${new Date(collectedAt).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
