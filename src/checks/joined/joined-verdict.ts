/**
 * One answer of all that was seen. The cluster says what is wrong, and decides the verdict and the exit code. Logs, settings and files
 * say why. What they tell beside that stands below the answer, and is no finding.
 */
import { capital } from '../../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import type { MemberLog } from '../../logs/story.ts';
import type { Answer, Cause } from '../answer.ts';
import type { Finding } from '../check.ts';
import { memberState, runs } from '../state/member-state.ts';
import { withUniqueNames } from '../state/unique-names.ts';
import { type Settings, valueOf } from '../config/settings.ts';
import { isKubernetes } from '../repairs/distribution.ts';
import { whoRuns } from '../repairs/who-runs-it.ts';
import { besideBlocks } from './below.ts';
import type { Beside, CertificateFile } from '../beside.ts';
import { endOf, foreignPeer } from './certificate-reasons.ts';
import { Logs } from './log-reasons.ts';
import { firstOf, type Reason, withReasons } from './reason.ts';
import { whyBy, whyNoStart } from './settings-reasons.ts';
import { memberWith, sortLogs } from '../state/whose.ts';

interface Seen extends Beside {
  readonly evidence: ClusterEvidence;
}

/** `answer` is that of the cluster alone. */
export function joinCluster(answer: Answer, gathered: Seen): Answer {
  const seen = { ...gathered, evidence: withUniqueNames(gathered.evidence) };
  const { evidence, story } = seen;
  const { own, foreign: others } = sortLogs(story?.members ?? [], evidence.members);
  const foreign = others.filter(({ id }) => !evidence.outsiders.some(({ memberId }) => memberId === id));
  const logs = new Logs(
    own.map((log) => withRunner(log, evidence)),
    seen,
    evidence.checkedAt,
  );
  const members = evidence.members.map((member) => knownOf(member, seen));
  const joined = joins.reduce((sofar, join) => join(sofar, { members, logs, seen }), answer);
  const names = new Map(evidence.members.map(({ id, name }) => [id, name]));
  return { ...joined, blocks: [...besideBlocks(joined, { ...seen, logs, foreign, names }), ...joined.blocks] };
}

/** What helps an etcd of one's own loses data in a Kubernetes, and a part of a log may not show who runs it. */
function withRunner(log: MemberLog, evidence: ClusterEvidence): MemberLog {
  const [first, ...others] = whoRuns(evidence);
  if (log.runner !== undefined || first === undefined || !isKubernetes(first)) return log;
  return { ...log, runner: others.length === 0 ? first.id : 'static-pod' };
}

/** A member, with what is known beside its answers. */
interface Known {
  readonly member: MemberEvidence;
  readonly settings: Settings | null;
  readonly files: readonly CertificateFile[];
}

function knownOf(member: MemberEvidence, { evidence, config, local }: Seen): Known {
  const fitting = config?.configurations.filter((each) => memberWith(each, evidence.members) === member) ?? [];
  const files = local?.members.find(({ id }) => id === member.id)?.certificates ?? [];
  // Of two files for one member nobody knows which is in use.
  return { member, settings: fitting.length === 1 ? fitting[0]! : null, files };
}

interface All {
  readonly members: readonly Known[];
  readonly logs: Logs;
  readonly seen: Seen;
}

type Join = (answer: Answer, all: All) => Answer;

/** The findings that tell of a member that is away, the most direct first. */
const absences = ['members', 'membership', 'peer-connections', 'leader'];

const absentMembers: Join = (answer, all) => {
  const { evidence } = all.seen;
  const told = all.members.flatMap((known) => {
    const { name } = known.member;
    const isUnstarted = memberState(known.member, evidence) === 'unstarted';
    const isAbout = ({ id, members }: Finding): boolean =>
      id === 'membership' ? isUnstarted : members?.includes(name) === true;
    const finding = absences.flatMap((id) => troubleOf(answer, id) ?? []).find(isAbout);
    if (finding === undefined) return [];
    const down = runs(known.member, evidence) ? [] : whyDown(known, all);
    const state = known.member.takesConnections === true ? 'does not answer' : 'is down';
    if (down.length > 0) return [{ finding, lead: `${name} ${state}`, reasons: down }];
    const cut =
      causeOf(answer, finding) === causeOf(answer, troubleOf(answer, 'certificates')) ? null : whyCutOff(known, all);
    return cut === null ? [] : [{ finding, lead: `${name} is cut off`, reasons: [cut] }];
  });
  return [...new Set(told.map(({ finding }) => finding))].reduce(
    (sofar, finding) =>
      explained(
        sofar,
        finding,
        told.filter((each) => each.finding === finding),
      ),
    answer,
  );
};

/** The log says what happened, and the settings where it is corrected. */
function whyDown({ member: { name }, settings }: Known, { logs, seen: { config } }: All): readonly Reason[] {
  return [logs.whyDown(name), settings && whyNoStart(name, settings, config!)].filter((each) => each !== null);
}

/** A file is only blamed if members do refuse a certificate: another one may be in use. */
function whyCutOff({ member: { name, id }, files }: Known, { logs, seen }: All): Reason | null {
  const logged = logs.whyCutOff(name, id);
  if (logged?.id.startsWith('certificate') !== true) return logged;
  const ended = files.flatMap((file) =>
    file.of.startsWith('--peer-') ? (endOf(name, file, seen.evidence.checkedAt) ?? []) : [],
  );
  return ended[0] ?? foreignPeer(name, files) ?? logged;
}

const elections: Join = (answer, all) => {
  const finding = troubleOf(answer, 'elections');
  if (finding === null || causeOf(answer, finding)?.explains.length !== 1) return answer;
  const reason = all.logs.whyElections() ?? bySettings('election-ratio', all);
  return reason === null
    ? answer
    : explained(answer, finding, [{ lead: 'The leader changes often', reasons: [reason] }]);
};

function bySettings(id: string, { members, seen: { config } }: All): Reason | null {
  return (
    members.flatMap(({ member, settings }) => (settings && whyBy(id, member.name, settings, config!)) ?? [])[0] ?? null
  );
}

/** As in the check of certificates. */
const soonDays = 30;

/** The file of the certificate that ends first, of those that members show. */
const certificates: Join = (answer, { members, seen: { evidence } }) => {
  const finding = troubleOf(answer, 'certificates');
  const shown = members
    .flatMap((known) => known.member.certificates.map((certificate) => ({ ...known, ...certificate })))
    .sort((a, b) => a.validTo.localeCompare(b.validTo));
  const reasons = shown.flatMap(({ member, settings, files, port, validTo }) => {
    const flag = port === 'peer' ? 'peer-cert-file' : 'cert-file';
    const file = files.find(({ of }) => of === `--${flag}`);
    const path = file?.path ?? (settings === null ? '' : valueOf(settings, flag));
    if (path === '' || (file !== undefined && file.validTo !== validTo)) return [];
    return endOf(member.name, { path, validTo, isAuthority: false }, evidence.checkedAt, soonDays) ?? [];
  });
  const [reason] = reasons;
  if (finding === null || reason === undefined) return answer;
  const told = { ...reason, proof: `on ${reason.member} ${reason.words}` };
  const withCause = (cause: Cause): Cause => {
    if (cause !== causeOf(answer, finding)) return cause;
    return {
      ...cause,
      reasons: [...(cause.reasons ?? []), told],
      tells: cause.tells?.filter((id) => id !== finding.id) ?? [],
    };
  };
  return {
    ...answer,
    causes: answer.causes.map(withCause),
    findings: replaced(answer, withReasons(finding, [told], true)),
  };
};

const joins: readonly Join[] = [absentMembers, elections, certificates];

interface Explained {
  /** What the cluster shows: `c is down`. */
  readonly lead: string;
  readonly reasons: readonly Reason[];
}

/** The cause of the finding begins with the reasons, and the finding has their proofs and remedies. */
function explained(answer: Answer, finding: Finding, all: readonly Explained[]): Answer {
  const cause = causeOf(answer, finding);
  if (cause === undefined) return answer;
  const reasons = all.flatMap((each) => firstOf(each.reasons));
  const isWhole = (finding.members ?? []).every((name) => reasons.some(({ member }) => member === name));
  const rest = (isWhole ? cause.words.replace(finding.evidence, '') : cause.words).replace(/^[.; ]+/, '');
  const first = all.map(({ lead, reasons: [reason] }) => `${lead}: ${reason!.words}`).join('; ');
  const isName = answer.names.some((name) => rest.startsWith(`${name} `));
  const joined: Cause = {
    ...{ ...cause, isNews: true, reasons: [...(cause.reasons ?? []), ...reasons] },
    words: rest === '' ? first : `${first}. ${isName ? rest : capital(rest)}`,
    tells: cause.tells?.filter((id) => id !== finding.id) ?? [],
  };
  return {
    ...answer,
    causes: answer.causes.map((each) => (each === cause ? joined : each)),
    findings: replaced(answer, withReasons(finding, reasons, isWhole)),
  };
}

function troubleOf({ findings }: Answer, id: string): Finding | null {
  return findings.find((each) => each.id === id && (each.status === 'warn' || each.status === 'fail')) ?? null;
}

function causeOf({ causes }: Answer, finding: Finding | null): Cause | undefined {
  return causes.find(({ explains }) => explains.includes(finding?.id ?? ''));
}

function replaced({ findings }: Answer, finding: Finding): readonly Finding[] {
  return findings.map((each) => (each.id === finding.id ? finding : each));
}
