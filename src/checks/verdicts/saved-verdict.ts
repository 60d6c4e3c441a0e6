/** One diagnosis from saved files of any kind. */
import { statusOf } from '../../collect/cluster-evidence.ts';
import { text as diagnosis } from '../../troubles/text/diagnosis.gen.ts';
import { text } from '../../troubles/text/saved-cluster.gen.ts';
import { type Answer, blockOf, type Cause } from '../answer.ts';
import type { Beside } from '../beside.ts';
import type { Finding } from '../check.ts';
import { checkAnswer, type CheckWord, exitCodes, severityOf } from '../check-verdict.ts';
import { judgeSettings } from '../config/config-verdict.ts';
import { type Clue, type Diagnosed, diagnoseFindings, type Measurement, measurementsOf } from '../diagnosis/causes.ts';
import type { Normal } from '../diagnosis/observation.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import type { Profile } from '../profiles.ts';
import { type Contributions, contributions } from '../saved/contributions.ts';
import { missingEvidence } from '../saved/missing-evidence.ts';
import { filesUsed, savedMemberTable } from '../saved/saved-blocks.ts';
import { savedFindings, savedSignals } from '../saved/saved-checks.ts';
import { type SavedCluster, savedCluster } from '../saved/saved-cluster.ts';
import type { SavedInput } from '../saved/saved-input.ts';
import { savedClues, storyOfPods } from '../saved/saved-logs.ts';
import { Logs } from '../signals/logs.ts';
import { settingsFindings } from '../signals/settings.ts';
import { sortLogs } from '../state/whose.ts';
import { combine, logFindings } from './files-verdict.ts';
import { remarksOn } from './remarks.ts';

export function judgeSavedFiles(input: SavedInput, profile: Profile): Answer {
  const cluster = savedCluster(input);
  const { members, isComplete, evidence } = cluster;
  const showsCluster = isComplete || members.some(({ state }) => state === 'up') || !!evidence.alarms.value?.length;
  const answer = (showsCluster ? judgeSavedCluster : judgeOtherFiles)(cluster, profile);
  return { ...answer, blocks: [...answer.blocks, filesUsed(input.saved), ...missingEvidence(input, answer)] };
}

function judgeSavedCluster(cluster: SavedCluster, profile: Profile): Answer {
  const { input, evidence } = cluster;
  const beside = besideOf(input, input.saved.collectors.length > 0 || input.saved.pods.length > 0);
  const { stops, clues, logs, foreign } = savedClues(cluster, beside);
  const own = savedFindings(cluster, profile);
  const others = contributions(cluster, logs, profile);
  const hasLeader = own.some(({ id, status }) => id === 'leader' && status === 'pass');
  const isHealthy = hasLeader && severityOf(own) === 'PASS' && cluster.members.every(({ state }) => state === 'up');
  // The cluster runs with its distribution's manifests, whatever they look like.
  const risks = isHealthy && beside.local ? [] : settingsFindings(beside, stops);
  const diagnosed = diagnose(
    [...own, ...risks],
    [...stops, ...savedSignals(cluster, [...own, ...risks]), ...clues],
    others,
  );
  const verdict = verdictOf(diagnosed, others, hasLeader);
  const answer = checkAnswer({
    ...diagnosed,
    verdict,
    meaning: clusterHeadline(cluster, verdict),
    checkedAt: input.saved.collectedAt ?? input.checkedAt,
    table: savedMemberTable(cluster),
    names: [...cluster.members.map(({ name }) => name), ...others.names],
  });
  const names = new Map(evidence.members.map(({ id, name }) => [id, name]));
  return { ...answer, blocks: [...remarksOn(answer.causes, { ...beside, logs, foreign, names }), ...answer.blocks] };
}

/** Without the state of a cluster, logs and configuration are judged as by `--log` and `--config`. */
function judgeOtherFiles(cluster: SavedCluster, profile: Profile): Answer {
  const { input, evidence } = cluster;
  const { config, saved } = input;
  const story = storyOfPods(input);
  const others = contributions(
    cluster,
    new Logs(sortLogs(story?.members ?? [], null).own, input, evidence.checkedAt),
    profile,
  );
  const logged = story && judgeLogs(story);
  // Nobody has asked about the manifests in an archive, so only their serious risks count.
  const asked = config && saved.collectors.length === 0 ? judgeSettings(config) : undefined;
  const risks = asked?.findings ?? settingsFindings(besideOf(input, true), []);
  const ongoing = logged ? logFindings(logged) : [];
  const measured = [...ongoing, ...risks].flatMap((finding) => measurementsOf(finding));
  const joined = diagnose([...ongoing, ...risks], measured, others);
  const isJoined = joined.causes.some(({ explains, reasons }) => {
    return (
      reasons !== undefined ||
      explains.some((id) => ![...ongoing, ...(asked?.findings ?? [])].some((each) => each.id === id))
    );
  });
  const alone = asked && story ? combine([asked], story) : (asked ?? logged);
  const checkedAt = saved.collectedAt ?? input.checkedAt;
  const blocks = [...(asked?.blocks ?? [savedMemberTable(cluster)]), ...(logged?.blocks ?? [])];
  if (alone !== undefined && !isJoined) {
    const findings = [...alone.findings, ...others.findings];
    return { ...alone, ...(alone.verdict === null && withVerdict(alone, input)), checkedAt, findings, blocks };
  }
  const past = (logged && blockOf(logged, 'members')?.causes.filter(({ holds }) => !holds)) ?? [];
  const causes = symptomsLast([...joined.causes, ...past], others);
  const isRunning = saved.pods.length > 0 && saved.pods.every((pod) => pod.isRunning === true);
  const isChecked = isRunning || saved.hosts.some(({ kind }) => kind === 'fio');
  const verdict = verdictOf(joined, others, isChecked && others.symptoms.size === 0);
  const inconclusive = others.symptoms.size > 0 ? text.headline.symptom : text.headline.INCONCLUSIVE;
  const state = verdict === 'INCONCLUSIVE' ? inconclusive : diagnosis.files[verdict];
  const meaning = text.headline.files({ state, time: timeOf(input) });
  const names = [...others.names, ...(logged?.names ?? [])];
  return {
    ...checkAnswer({ ...joined, causes, verdict, meaning, checkedAt, names, table: savedMemberTable(cluster) }),
    blocks,
  };
}

/** Logs alone have no verdict, and their first cause is their headline. */
function withVerdict({ exitCode, causes, meaning }: Answer, input: SavedInput): Pick<Answer, 'verdict' | 'meaning'> {
  if (causes.length === 0) return { verdict: 'PASS', meaning: meaning.replace(/\.$/, '') };
  const verdict = exitCode === exitCodes.FAIL ? 'FAIL' : 'WARNING';
  const state = verdict === 'FAIL' ? diagnosis.files.FAIL : text.headline.past;
  return { verdict, meaning: text.headline.files({ state, time: timeOf(input) }) };
}

/** A configuration that was collected with the rest is treated like one that `--endpoints local` has discovered. */
function besideOf({ config, story }: SavedInput, isDiscovered: boolean): Beside {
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
  const causes = diagnosed.causes.filter(({ id }) => !(hasFailure && others.symptoms.has(id)));
  return { ...diagnosed, causes: symptomsLast(causes, others) };
}

function symptomsLast(causes: readonly Cause[], { symptoms }: Contributions): readonly Cause[] {
  const isLast = ({ id }: Cause): number => Number(symptoms.has(id));
  return causes.toSorted((a, b) => isLast(a) - isLast(b));
}

function verdictOf({ findings }: Diagnosed, { symptoms }: Contributions, showsHealth: boolean): Verdict {
  const severity = severityOf(findings.filter(({ id }) => showsHealth || !symptoms.has(id)));
  return severity === 'PASS' && !showsHealth ? 'INCONCLUSIVE' : severity;
}

type Verdict = Exclude<CheckWord, 'READY' | 'NOT READY'>;

function clusterHeadline({ members, isComplete, leader, evidence, input }: SavedCluster, verdict: Verdict): string {
  const { headline } = text;
  const isAll = isComplete && members.every(({ state }) => state === 'up');
  const states = {
    ...diagnosis.cluster,
    ...(!isAll && { PASS: headline.partial }),
    INCONCLUSIVE: headline.INCONCLUSIVE,
  };
  if (members.length === 0) return headline.files({ state: states[verdict], time: timeOf(input) });
  return headline.cluster({
    state: states[verdict],
    time: timeOf(input),
    members: headline[isComplete ? 'listed' : 'seen']({
      count: members.filter(({ isListed }) => isListed || !isComplete).length,
    }),
    versions: [...new Set(evidence.members.flatMap((member) => statusOf(member)?.version || []))].sort(),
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
