/** The answer when no endpoint answers: the exit code says that, and logs, settings and files say why. */
import { ExitCode } from '../../base/failure.ts';
import { capital, formatList } from '../../base/figures.ts';
import type { Rule } from '../../troubles/rule.ts';
import type { Answer } from '../answer.ts';
import { findingOf } from '../check.ts';
import { checkAnswer } from '../check-verdict.ts';
import { valueOf } from '../config/settings.ts';
import { besideBlocks } from './below.ts';
import type { Beside, SilenceEvidence } from '../beside.ts';
import { endOf } from './certificate-reasons.ts';
import { Logs } from './log-reasons.ts';
import { firstOf, type Reason, withReasons } from './reason.ts';
import { whyNoStart } from './settings-reasons.ts';
import { servesAt, sortLogs } from '../state/whose.ts';

interface Seen extends Beside {
  readonly evidence: SilenceEvidence;
}

const unreachable: Rule = {
  id: 'unreachable',
  title: 'An endpoint answers',
  threshold: 'one of those that were named',
  why: 'Nothing is known of the cluster. Members at other addresses may work.',
  effect: 'no-writes',
};

export function judgeSilence(seen: Seen): Answer {
  const { checkedAt, endpoints, why, remedy, kind } = seen.evidence;
  const logs = new Logs(sortLogs(seen.story?.members ?? [], null).own, seen, checkedAt);
  const isOfTls = kind === 'certificate' || kind === 'clientCertificate';
  const found = isOfTls ? endedCertificates(seen) : absences(seen, logs);
  const reasons = found.flatMap((each) => firstOf(each.reasons));
  const [local] = seen.local?.members ?? [];
  const stopped = local?.startedAt === null && kind === 'refused' ? `${local.name} does not run on this machine` : null;
  const hasEnded = kind === 'refused' && (stopped !== null || reasons.length > 0);
  const advice = hasEnded ? 'find out why it was stopped, or has ended, and start it' : remedy;
  const bare = findingOf(unreachable, {
    status: 'fail',
    evidence: why,
    ...(advice && { remedy: `${capital(advice)}.` }),
  });
  const words = found.map(({ lead, reasons: [first] }) => `${lead}: ${first!.words}`).join('; ') || stopped;
  const members = [...new Set(reasons.map(({ member }) => member))];
  const answer = checkAnswer({
    ...{ verdict: 'FAIL', meaning: `nobody answers at ${formatList(endpoints)}`, checkedAt },
    causes: [{ id: bare.id, members, words: words ?? why, explains: [bare.id], isNews: words !== null, reasons }],
    findings: [
      withReasons(
        bare,
        reasons.map((reason) => ({ ...reason, isOfData: false })),
        true,
      ),
    ],
    table: { kind: 'table', title: 'Members', of: 'figures', columns: ['member'], rows: [] },
    names: [...members, ...logs.names, ...(local ? [local.name] : [])],
  });
  const below = besideBlocks(answer, { ...seen, logs, foreign: [], names: new Map() });
  return { ...answer, exitCode: ExitCode.unreachable, blocks: [...below, ...answer.blocks] };
}

interface Found {
  readonly lead: string;
  /** At least one. */
  readonly reasons: readonly Reason[];
}

/** A server that shows a certificate runs, whatever an old log says. */
function endedCertificates({ evidence: { checkedAt, certificate, endpoints }, config, local }: Seen): readonly Found[] {
  const [member] = local?.members ?? [];
  const settings = config?.configurations.find((each) => servesAt(each, endpoints.slice(0, 1)));
  const name = member?.name ?? (settings === undefined ? endpoints[0]! : valueOf(settings, 'name'));
  const files = (member?.certificates ?? []).filter(({ of }) => !of.startsWith('--peer-'));
  const path = files.find(({ of }) => of === '--cert-file')?.path ?? (settings && valueOf(settings, 'cert-file'));
  const shown = certificate && { path: path || 'its --cert-file', validTo: certificate.validTo, isAuthority: false };
  const ended = [...files.filter(({ isAuthority }) => isAuthority), ...(shown ? [shown] : [])].flatMap(
    (file) => endOf(name, file, checkedAt) ?? [],
  );
  return ended.length === 0 ? [] : [{ lead: `clients refuse ${name}`, reasons: ended }];
}

function absences({ evidence: { kind, endpoints }, config, local }: Seen, logs: Logs): readonly Found[] {
  if (kind !== 'refused' && kind !== 'timeout' && kind !== 'closed' && kind !== 'unreachable') return [];
  const settings = (config?.configurations ?? []).filter((each) => servesAt(each, endpoints));
  const faults = settings.flatMap((each) => {
    // The name in a file may be one that something fills in.
    const name = local?.members[0]?.name ?? valueOf(each, 'name');
    return whyNoStart(name, each, config!) ?? [];
  });
  const names = new Set([...logs.names, ...faults.map(({ member }) => member)]);
  const down = [...names].flatMap((name) => {
    const reasons = [logs.whyDown(name) ?? [], faults.filter(({ member }) => member === name)].flat();
    return reasons.length === 0
      ? []
      : [{ lead: `${name} ${kind === 'refused' ? 'is down' : 'does not answer'}`, reasons }];
  });
  if (down.length > 0 || kind !== 'timeout') return down;
  const cut = logs.names.flatMap((name) => logs.whyCutOff(name, null) ?? [])[0];
  if (cut !== undefined) return [{ lead: `${cut.member} is cut off`, reasons: [cut] }];
  const waits = logs.whyNoLeader();
  return waits === null ? [] : [{ lead: `${waits.member} does not answer`, reasons: [waits] }];
}
