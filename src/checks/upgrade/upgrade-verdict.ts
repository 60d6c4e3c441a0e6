/** The verdict of `bench check --upgrade-to`: what stands in the way of a release. A pure function of the evidence. */
import { formatCount, formatList } from '../../base/figures.ts';
import type { Answer, Cause } from '../answer.ts';
import { type Finding, judgeAll } from '../check.ts';
import { exitCodes, explain, severityOf } from '../check-verdict.ts';
import { fixLine, withPasswordHint } from '../cluster/remedies.ts';
import { withUniqueNames } from '../state/unique-names.ts';
import { connectionOf } from '../repairs/print-steps.ts';
import { healthOf } from './hindrances.ts';
import { newSettings } from './new-settings.ts';
import { lookThere, refusingMinor, replayedLog, replaysOf, unreadNames, v2Keys } from './replay-checks.ts';
import { isAt, versionOf } from '../state/upgrade-route.ts';
import { freshBackup, route, users } from './step-checks.ts';
import { placeWords, storedMembers } from './stored-members.ts';
import type { UpgradeCheck, UpgradeSubject } from './subject.ts';

export function judgeUpgrade(gathered: UpgradeSubject): Answer {
  const subject = { ...gathered, cluster: withUniqueNames(gathered.cluster) };
  const { cluster, upgrade } = subject;
  const health = healthOf(cluster);
  const own = judgeAll(checksFor(subject), subject).map((finding) => withPasswordHint(finding, cluster));
  const findings = [...health.findings, ...own];
  const verdict = severityOf(findings);
  const causes = [...health.causes, ...explain(subject, own, []).map((cause) => ({ ...cause, remedy: null }))];
  const versions = [...new Set(cluster.members.flatMap((member) => versionOf(member) ?? []))].sort();
  const of = `${formatCount(cluster.members.length, 'member')} of etcd ${formatList(versions)}`;
  return {
    verdict,
    exitCode: exitCodes[verdict],
    meaning: `${meaningOf(verdict, subject, own)}: ${of}`,
    checkedAt: cluster.checkedAt,
    facts: [],
    notes: notesOf(subject),
    causes: causes.toSorted((a, b) => rankOf(a, findings) - rankOf(b, findings)),
    findings,
    blocks: health.blocks,
    next:
      verdict === 'FAIL' || isDone(subject) ? null : fixLine(['upgrade', '--to', upgrade.to], connectionOf(cluster)),
    names: cluster.members.map(({ name }) => name),
  };
}

function isDone({ cluster, upgrade }: UpgradeSubject): boolean {
  return cluster.members.every((member) => isAt(versionOf(member), upgrade.to));
}

function checksFor(subject: UpgradeSubject): readonly UpgradeCheck[] {
  const { stored, replays, hasUsers } = subject.upgrade;
  return [
    route,
    ...(stored === null ? [] : [storedMembers]),
    ...(replays === null ? [] : [replayedLog, ...(refusingMinor(subject) === 6 ? [v2Keys] : [])]),
    ...(hasUsers === null ? [] : [users]),
    ...(isDone(subject) ? [] : [newSettings, freshBackup]),
  ];
}

function meaningOf(verdict: 'FAIL' | 'WARNING' | 'PASS', subject: UpgradeSubject, own: readonly Finding[]): string {
  const { to } = subject.upgrade;
  if (isDone(subject)) return `all run ${to} already${verdict === 'PASS' ? '' : ', and something needs attention'}`;
  if (verdict === 'FAIL') return `do not upgrade to ${to} yet`;
  if (verdict === 'WARNING') return `the upgrade to ${to} needs care`;
  const isPartial =
    own.some(({ status }) => status === 'skip') || [...unreadNames(subject), ...unlistedNames(subject)].length > 0;
  return `nothing ${isPartial ? 'that was looked at ' : ''}stands in the way of ${to}`;
}

/** What fails comes first, and what was not looked at last. */
function rankOf({ explains }: Cause, findings: readonly Finding[]): number {
  const statuses = findings.filter(({ id }) => explains.includes(id)).map(({ status }) => status);
  return statuses.includes('fail') ? 0 : statuses.every((status) => status === 'skip') ? 2 : 1;
}

/** Members whose own stored list was not read. A backup does not tell whose it is. */
function unlistedNames({ cluster: { members }, upgrade: { stored } }: UpgradeSubject): readonly string[] {
  const read = (stored?.value ?? []).flatMap(({ from }) => (from.kind === 'backup' ? [] : from.memberId));
  if (stored === null || members.length === 1) return [];
  return members.flatMap(({ id, name }) => (read.includes(id) ? [] : name));
}

/** What the look has cost, and what a pass leaves open. */
function notesOf(subject: UpgradeSubject): readonly string[] {
  const { cluster, upgrade } = subject;
  const lists = upgrade.stored?.value ?? [];
  const saved = lists.filter(({ from }) => from.kind === 'snapshot');
  const unlisted = unlistedNames(subject);
  const unread = unreadNames(subject);
  return [
    ...(saved.length === 0
      ? []
      : [`it has read ${placeWords(saved, cluster)} for the stored member list; with --backup it reads none`]),
    ...(lists.length === 0 || unlisted.length === 0
      ? []
      : [
          `each member stores a list of its own, and that of ${formatList(unlisted)} may differ: "${lookThere(upgrade.to)}" reads it there`,
        ]),
    ...(unread.length > 0 && unread.length < replaysOf(subject).length
      ? [
          `it has not read the log and the raft snapshot of ${formatList(unread)}: run "${lookThere(upgrade.to)}" there too`,
        ]
      : []),
  ];
}
