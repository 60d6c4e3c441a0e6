/** What logs, settings and the machine tell that explains no finding. It stands below the answer, and decides nothing. */
import { formatCount, formatList } from '../../base/figures.ts';
import type { MemberLog } from '../../logs/story.ts';
import type { Answer, Block, Remarks } from '../answer.ts';
import type { Beside } from '../beside.ts';
import { endOf } from './certificate-reasons.ts';
import type { Logs } from './log-reasons.ts';
import type { Reason } from './reason.ts';
import { troublesIn } from './settings-reasons.ts';

interface Seen extends Beside {
  readonly logs: Logs;
  readonly foreign: readonly MemberLog[];
  /** Of the members, by their ids. */
  readonly names: ReadonlyMap<string, string>;
}

export function besideBlocks(answer: Answer, seen: Seen): readonly Block[] {
  const used = answer.causes.flatMap(({ reasons = [] }) => reasons);
  const all = [
    inLogs(seen, used),
    inSettings(seen, used),
    inCertificates(seen, used, answer.checkedAt!),
    otherEtcds(seen),
  ];
  return all.filter(({ lines, more = [], commands = [] }) => lines.length + more.length + commands.length > 0);
}

/** More of a log's troubles need `--all`. */
const linesMax = 3;

function inLogs({ logs, foreign, names, story, local }: Seen, used: readonly Reason[]): Remarks {
  const sources = (local?.members ?? []).flatMap(({ name, log }) => (log === null ? [] : [{ name, ...log }]));
  const isEmpty = story !== undefined && story.members.length === 0;
  const told = logs.causes
    .filter((cause) => logs.isOfLastDay(cause))
    .filter(
      ({ trouble, members }) => !used.some(({ id, member }) => id === trouble && (members[0] ?? member) === member),
    )
    // A log knows the others only by their ids.
    .map(({ words }) => words.replace(/\bmember ([0-9a-f]{8,16})\b/g, (all, id: string) => names.get(id) ?? all));
  return {
    kind: 'remarks',
    title: 'In the log',
    lines: [
      ...sources.flatMap(({ name, missing }) =>
        missing === null ? [] : `the log of ${name} was not read: ${missing}`,
      ),
      ...(isEmpty ? [logs.answer.meaning] : []),
      ...foreign.map(
        ({ name, id }) => `the log of ${name}${id === null ? '' : ` (${id})`} is of no member of this cluster`,
      ),
      ...told.slice(0, linesMax),
    ],
    more: [
      ...told.slice(linesMax),
      ...sources.flatMap(({ name, value }) => (value === null ? [] : `the log of ${name} was read from ${value}`)),
      ...(logs.names.length > 0 && logs.causes.length === 0 ? [logs.answer.meaning] : []),
    ],
  };
}

/** Who names a file wants to hear all of it. Of the settings that were only found, the grave ones are told. */
function inSettings({ config, local }: Seen, used: readonly Reason[]): Remarks {
  const all = (config === undefined ? [] : troublesIn(config)).filter(
    ({ id }) => !used.some((reason) => reason.from === 'settings' && reason.id === id),
  );
  const minor = all.filter(({ status }) => local !== undefined && status !== 'fail');
  const words = all.map(({ id, evidence, remedy }) => `${id}: ${evidence}${remedy === null ? '' : `. ${remedy}`}`);
  return {
    ...{ kind: 'remarks', title: 'In the settings', isVerbatim: true },
    lines: words.filter((_, i) => !minor.includes(all[i]!)),
    more: words.filter((_, i) => minor.includes(all[i]!)),
  };
}

/** Such as the one with which the API server connects: etcd is well without it, and Kubernetes is not. */
function inCertificates({ local }: Seen, used: readonly Reason[], checkedAt: string): Remarks {
  const ended = (local?.members ?? []).flatMap(({ name, certificates }) =>
    certificates.flatMap((file) => endOf(name, file, checkedAt) ?? []),
  );
  const left = ended.filter(({ words }) => !used.some((reason) => reason.words === words));
  const unsaid = left.filter(({ remedy }) => !used.some((reason) => reason.remedy === remedy));
  return {
    ...{ kind: 'remarks', title: 'Certificates on this machine' },
    lines: [...new Set([...left.map(({ words }) => words), ...unsaid.flatMap(({ remedy }) => remedy ?? [])])],
    commands: [...new Set(unsaid.flatMap(({ commands = [] }) => commands))],
  };
}

function otherEtcds({ local }: Seen): Remarks {
  const others = local?.others ?? [];
  const names = others.map(({ name, pid }) => `${name} (${pid === null ? 'does not run' : `process ${pid}`})`);
  return {
    ...{ kind: 'remarks', title: 'Not checked' },
    lines:
      others.length === 0 ? [] : [`this machine has ${formatCount(others.length, 'other etcd')}: ${formatList(names)}`],
    commands: others.map(({ command }) => command),
  };
}
