/** The result when no endpoint responds. The exit code says only that; logs, configuration and certificates may say why. */
import { ExitCode } from '../../base/failure.ts';
import { capital } from '../../base/figures.ts';
import type { Rule } from '../../troubles/rule.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import type { Answer } from '../answer.ts';
import type { Beside, SilenceEvidence } from '../beside.ts';
import { findingOf } from '../check.ts';
import { checkAnswer } from '../check-verdict.ts';
import { valueOf } from '../config/settings.ts';
import { type Clue, measurementsOf } from '../diagnosis/causes.ts';
import { diagnoseWithPods } from '../kube/diagnose-with-pods.ts';
import { expiryClues } from '../signals/certificates.ts';
import { driftClues } from '../signals/drift.ts';
import { Logs } from '../signals/logs.ts';
import { handshakeClues, withObstacles } from '../signals/obstacles.ts';
import { withSilenceClues } from '../signals/resources/clues.ts';
import { settingsClues, settingsFindings } from '../signals/settings.ts';
import { startupCause, startupClue } from '../signals/startup.ts';
import { servesAt, sortLogs } from '../state/whose.ts';
import { remarksOn } from './remarks.ts';

interface Seen extends Beside {
  readonly evidence: SilenceEvidence;
}

const { title, threshold, why } = text.silence;
const unreachable: Rule = { id: 'unreachable', title, threshold, why, trouble: 'no-answer', effect: 'no-writes' };

const rejections = /^(certificate|other-cluster$|other-member$)/;

export function judgeSilence(seen: Seen): Answer {
  const { checkedAt, endpoints, why: evidence, remedy, kind } = seen.evidence;
  const logs = new Logs(sortLogs(seen.story?.members ?? [], null).own, seen, checkedAt);
  const isOfTls = kind === 'certificate' || kind === 'clientCertificate';
  // Nothing is known about the quorum, so the remedy of a log, which states its own conditions, is all there is.
  const clues = reasonsFor(seen, logs, isOfTls).map((clue): Clue => ({
    ...clue,
    roles: ['voter'],
    reason: { ...clue.reason, isOfData: false },
  }));
  const [local] = seen.local?.members ?? [];
  const isStopped = local?.startedAt === null && kind === 'refused';
  const hasExited = kind === 'refused' && (isStopped || clues.length > 0);
  const advice = hasExited ? text.silence.start : remedy && `${capital(remedy)}.`;
  const finding = findingOf(unreachable, {
    status: 'fail',
    evidence,
    remedy: advice,
    trouble: isOfTls && clues.length === 0 ? 'certificate' : undefined,
  });
  const state = isStopped
    ? ({ problem: 'member-down', summary: text.silence.notRunning({ member: local.name }) } as const)
    : {};
  const probed = { members: clues.flatMap(({ reason }) => (reason.from === 'probe' ? reason.member : [])) };
  const risks = settingsFindings(seen, clues);
  const diagnosed = diagnoseWithPods(
    seen.kube,
    seen.evidence,
    [finding, ...risks],
    [
      ...clues,
      ...measurementsOf(finding, clues.length > 0 ? probed : state),
      ...risks.flatMap((risk) => measurementsOf(risk)),
    ],
  );
  const answer = checkAnswer({
    verdict: 'FAIL',
    meaning: text.silence.headline({ endpoints }),
    checkedAt,
    ...diagnosed,
    table: { kind: 'table', title: text.cluster.table, of: 'figures', columns: ['member'], rows: [] },
    names: [...clues.map(({ reason }) => reason.member), ...logs.names, ...(local ? [local.name] : [])],
  });
  const remarks = remarksOn(answer.causes, { ...seen, logs, foreign: [], names: new Map() });
  return { ...answer, exitCode: ExitCode.unreachable, blocks: [...remarks, ...answer.blocks] };
}

function reasonsFor(seen: Seen, logs: Logs, isOfTls: boolean): readonly Clue[] {
  const members = seen.local?.members ?? [];
  const ofFiles = members.slice(0, 1).flatMap((member) => handshakeClues(member, seen.evidence));
  if (isOfTls) return [...expiredCertificates(seen), ...ofFiles].slice(0, 1);
  return ofFiles.length > 0 ? ofFiles : withObstacles(members, withSilenceClues(seen, absences(seen, logs)));
}

/** A server that presents a certificate is running, whatever an old log says. */
function expiredCertificates({
  evidence: { checkedAt, certificate, endpoints },
  config,
  local,
}: Seen): readonly Clue[] {
  const [own] = local?.members ?? [];
  const settings = config?.configurations.find((each) => servesAt(each, endpoints.slice(0, 1)));
  const member = own?.name ?? (settings === undefined ? endpoints[0]! : valueOf(settings, 'name'));
  const files = (own?.certificates ?? []).filter(({ of }) => !of.startsWith('--peer-'));
  const path = files.find(({ of }) => of === '--cert-file')?.path ?? (settings && valueOf(settings, 'cert-file'));
  const shown = certificate && { ...certificate, path: path || text.certificates.unknownPath, isAuthority: false };
  return [...files.filter(({ isAuthority }) => isAuthority), ...(shown ? [shown] : [])]
    .flatMap((file) => expiryClues(member, file, checkedAt))
    .slice(0, 1)
    .map((clue) => ({
      ...clue,
      members: [member],
      summary: text.clues.rejected({ member, reason: clue.reason.words }),
    }));
}

function absences({ evidence: { kind, endpoints }, config, local }: Seen, logs: Logs): readonly Clue[] {
  if (kind !== 'refused' && kind !== 'timeout' && kind !== 'closed' && kind !== 'unreachable') return [];
  const logged = logs.names.flatMap((name) => logs.stopClues(name, kind !== 'refused'));
  const configured = (config?.configurations ?? [])
    .filter((settings) => servesAt(settings, endpoints))
    .flatMap((settings) => {
      // The name in a file may be a template variable.
      const member = local?.members[0]?.name ?? valueOf(settings, 'name');
      return logged.some(({ members }) => members.includes(member))
        ? []
        : settingsClues({ member, settings, isRunning: false }, config!);
    });
  const stops = [...logged, ...configured];
  const [own] = local?.members ?? [];
  const cause = own === undefined ? null : startupCause(own);
  const probed = cause ? [startupClue(own!.name, cause, [unreachable.id])] : [];
  // The log reports the wait for a lock, but not its holder.
  if (cause?.problem === 'data-locked') return probed;
  if (stops.length > 0) return stops;
  if (kind !== 'timeout') return probed;
  const current = logs.currentClues(new Map(logs.names.map((name) => [name, null])));
  const drifted = (local?.members ?? []).flatMap((member) => driftClues(member, current));
  // The probes use neither the proxy of the process nor the CA file that it loaded.
  if (cause === null || drifted.length > 0) return [...drifted, ...current];
  const rejected = current.filter(({ problem, members }) => members.length > 0 && rejections.test(problem ?? ''));
  return cause.isVague === true && rejected.length > 0 ? rejected : probed;
}
