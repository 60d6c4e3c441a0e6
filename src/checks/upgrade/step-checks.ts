/** Checks of the step itself: the releases on the way, the users, and the backup. */
import { formatList } from '../../base/figures.ts';
import { comment } from '../../base/shell-line.ts';
import { foundExcept, unseen } from '../../collect/seen.ts';
import { patchOf } from '../../flags/releases.ts';
import { upgradeRules } from '../../troubles/rules.gen.ts';
import { ageWords, saveWords } from '../backup-checks.ts';
import { allOf, check, type Problem } from '../check.ts';
import { asked } from '../cluster/needs.ts';
import { answering, etcdctl } from '../repairs/print-steps.ts';
import { bridges, firstSound, isAt, minorOf, stopsTo, versionOf } from '../state/upgrade-route.ts';
import type { UpgradeCheck } from './subject.ts';

interface Running {
  readonly name: string;
  readonly version: string;
}

export const route: UpgradeCheck = check({
  ...upgradeRules['upgrade-route'],
  needs: ({ cluster: { members } }) => {
    const all = members.map((member) => ({ name: member.name, version: versionOf(member), ...member.status }));
    const running = all.flatMap(({ name, version }) => (version === null ? [] : [{ name, version }]));
    const silent = all.flatMap(({ name, missing }) => (missing === null ? [] : [{ name, missing }]));
    return running.length === 0 ? unseen('no member tells its version') : foundExcept(running, silent);
  },
  judge: (running: readonly Running[], { upgrade: { to } }) => {
    const newer = running.filter(({ version }) => minorOf(version) > minorOf(to));
    if (newer.length > 0) {
      return {
        status: 'fail',
        evidence: `${runWords(newer)}: the way to ${to} is a downgrade`,
        why: 'An older release does not start in a cluster that has gone on to a newer one, unless a downgrade is switched on.',
        remedy: "Name a newer release, or follow etcd's downgrade guide.",
      };
    }
    const left = running.filter(({ version }) => !isAt(version, to));
    if (left.length === 0) return { status: 'pass', evidence: `all run ${to} already` };
    return allOf([...wayProblems(left, to), ...targetProblems(to)], `${runWords(left)}, and may go to ${to}`);
  },
});

function wayProblems(left: readonly Running[], to: string): readonly Problem[] {
  const versions = left.map(({ version }) => version);
  const stops = stopsTo(to, versions);
  if (stops.length === 1) return [];
  const remedy = `Upgrade all members to ${stops.join(', then to ')}. Run this check again before each step.`;
  const far = left.filter(({ version }) => minorOf(version) < minorOf(to) - 1);
  if (far.length > 0)
    return [{ seen: `${runWords(far)}, more than one minor release before ${to}`, remedy, fails: true }];
  const from = minorOf(to) - 1;
  const { needed, advised } = bridges.get(from)!;
  const before = (patch: number): readonly Running[] =>
    left.filter(({ version }) => minorOf(version) === from && patchOf(version) < patch);
  if (before(needed).length > 0)
    return [
      { seen: `${runWords(before(needed))}, and ${to} needs 3.${from}.${needed} before it`, remedy, fails: true },
    ];
  return [
    {
      seen: `${runWords(before(advised))}, and etcd's guide asks for 3.${from}.${advised}`,
      remedy: `${remedy} If your distribution has no such release, go on when replayed-log and v2-keys pass on each member: these look for the same as the tools of 3.${from}.${advised}.`,
    },
  ];
}

function targetProblems(to: string): readonly Problem[] {
  const sound = firstSound.get(minorOf(to));
  if (sound === undefined || patchOf(to) >= sound.patch) return [];
  const first = `3.${minorOf(to)}.${sound.patch}`;
  return [{ seen: `before ${first} ${sound.fault}`, remedy: `Go to the newest 3.${minorOf(to)} in place of ${to}.` }];
}

/** `infra1 and infra2 run 3.5.1` */
function runWords(members: readonly Running[]): string {
  const versions = [...new Set(members.map(({ version }) => version))].sort();
  return `${formatList(members.map(({ name }) => name))} run${members.length === 1 ? 's' : ''} ${formatList(versions)}`;
}

export const users: UpgradeCheck = check({
  ...upgradeRules['upgrade-users'],
  needs: ({ upgrade }) => asked(upgrade.hasUsers ?? undefined),
  judge: (hasUsers, { cluster }) => {
    if (!hasUsers) return { status: 'pass', evidence: 'there are no users' };
    return {
      status: 'warn',
      evidence: 'there are users, and etcd supports no rolling upgrade from 3.4 with them',
      commands: [
        comment('when all run 3.5, for each NAME that was added or changed meanwhile:'),
        etcdctl(cluster, ['user', 'passwd', 'NAME']),
      ],
    };
  },
});

export const freshBackup: UpgradeCheck = {
  ...upgradeRules['upgrade-backup'],
  judge: ({ cluster }) => {
    const { backup, checkedAt } = cluster;
    const { limits, remedy } = upgradeRules['upgrade-backup'];
    const endpoints = answering(cluster).flatMap(({ endpoint, isLearner }) => (isLearner ? [] : (endpoint ?? [])));
    const commands = [etcdctl(cluster, saveWords(checkedAt), endpoints.slice(0, 1))];
    if (backup === null) return { status: 'skip', evidence: 'no backup was named in --backup', remedy, commands };
    if (backup.value === null) return { status: 'warn', evidence: backup.missing, commands };
    const minutes = (Date.parse(checkedAt) - Date.parse(backup.value.savedAt)) / 60_000;
    const evidence = `${backup.value.file} is ${ageWords(minutes / 60)} old`;
    return minutes <= limits.minutes ? { status: 'pass', evidence } : { status: 'warn', evidence, commands };
  },
};
