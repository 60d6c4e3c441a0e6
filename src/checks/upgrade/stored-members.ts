/** Compares the member list in the database with the running one. etcd before 3.5.26 did not keep the two equal, and never shows it. */
import { formatBytes, formatCount, formatList } from '../../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import { unseen } from '../../collect/seen.ts';
import type { StoredList } from '../../collect/upgrade-evidence.ts';
import { patchOf } from '../../flags/releases.ts';
import { upgradeRules } from '../../troubles/rules.gen.ts';
import { check, type CheckJudgement } from '../check.ts';
import { planRestarts } from '../repairs/upgrade.ts';
import { printSteps } from '../repairs/print-steps.ts';
import { bridges, lowestMinor, minorOf, versionOf } from '../state/upgrade-route.ts';
import { nameIn, type UpgradeCheck } from './subject.ts';

export const storedMembers: UpgradeCheck = check({
  ...upgradeRules['stored-members'],
  needs: ({ upgrade }) => upgrade.stored ?? unseen('nobody asked'),
  judge: (lists: readonly StoredList[], { cluster }) => {
    const odd = lists.filter((list) => differencesOf(list, cluster).length > 0);
    if (odd.length === 0) return { status: 'pass', evidence: `the same as listed, in ${placeWords(lists, cluster)}` };
    const differences = new Set(odd.flatMap((list) => differencesOf(list, cluster)));
    const evidence = `${[...differences].join('; ')}; seen in ${placeWords(odd, cluster)}`;
    const isMoved = odd.some((list) => movedIn(list, cluster.members).length > 0);
    const trouble = isMoved ? 'old-peer-urls' : 'former-members';
    if (odd.some(({ from }) => from.kind === 'backup')) {
      const remedy = `If the members were changed or restarted since the backup, run this check without --backup. Otherwise: ${wayOut(odd, cluster).remedy}`;
      return { status: isOutdated(odd[0]!, cluster) ? 'warn' : 'fail', evidence, trouble, remedy };
    }
    return { status: 'fail', evidence, trouble, ...wayOut(odd, cluster) };
  },
});

function differencesOf(list: StoredList, { members }: ClusterEvidence): readonly string[] {
  const storedAs = ({ id }: MemberEvidence) => list.members.find((stored) => stored.id === id);
  const names = (some: readonly MemberEvidence[]): string =>
    `${formatList(some.map(({ name }) => name))} ${some.length === 1 ? 'is' : 'are'}`;
  const promoted = members.filter((member) => !member.isLearner && storedAs(member)?.isLearner === true);
  const absent = members.filter((member) => storedAs(member) === undefined);
  const gone = list.members.filter(({ id }) => !members.some((member) => member.id === id));
  const goneWords = gone.map(({ id, peerUrls }) => `${id} at ${peerUrls.join()}`);
  return [
    ...(promoted.length === 0
      ? []
      : [`${names(promoted)} stored as learner${promoted.length === 1 ? '' : 's'}, and listed as voting`]),
    ...(gone.length === 0
      ? []
      : [
          `${formatCount(gone.length, 'member')} more than listed ${gone.length === 1 ? 'is' : 'are'} stored: ${formatList(goneWords)}`,
        ]),
    ...(absent.length === 0 ? [] : [`${names(absent)} listed, and not stored`]),
    ...movedIn(list, members).map(
      (member) =>
        `${member.name} is stored with ${storedAs(member)!.peerUrls.join()}, and listed with ${member.peerUrls.join()}`,
    ),
  ];
}

function movedIn(list: StoredList, members: readonly MemberEvidence[]): readonly MemberEvidence[] {
  const sorted = (urls: readonly string[]): string => urls.toSorted().join();
  return members.filter(({ id, peerUrls }) =>
    list.members.some((stored) => stored.id === id && sorted(stored.peerUrls) !== sorted(peerUrls)),
  );
}

/**
 * When a member starts, all that run a late 3.5 store it anew, and it drops those that are not listed. So the upgrade to 3.5.26 alone
 * is not enough: those that are still old miss it. 3.6 stores what `member update` says.
 */
function wayOut(lists: readonly StoredList[], cluster: ClusterEvidence): Pick<CheckJudgement, 'remedy' | 'commands'> {
  if (lowestMinor(cluster) <= 5) {
    const { needed, advised } = bridges.get(5)!;
    const isEarly = (version: string): boolean =>
      minorOf(version) < 5 || (minorOf(version) === 5 && patchOf(version) < needed);
    const first = cluster.members.flatMap((member) => versionOf(member) ?? []).some(isEarly)
      ? `Upgrade all members to 3.5.${advised} or a later 3.5. Then restart each once more`
      : 'Restart each member';
    const remedy = `${first}: at its start the others store it as it is listed, if they run 3.5.${needed} or later.`;
    return { remedy, commands: printSteps(cluster, planRestarts(cluster)) };
  }
  const moved = new Set(lists.flatMap((list) => movedIn(list, cluster.members)));
  const steps = [...moved].map((member) => ({ do: 'update', member, peerUrls: member.peerUrls }) as const);
  if (steps.length === 0)
    return { remedy: 'Restart no member yet. Run this check again: a change may have been under way.' };
  return { remedy: 'Store the listed peer URLs before any member restarts.', commands: printSteps(cluster, steps) };
}

/** Whether a member has started since the backup, which may have mended its list. */
function isOutdated({ from }: StoredList, { members }: ClusterEvidence): boolean {
  if (from.kind !== 'backup') return false;
  return members.some(({ metrics }) => (metrics.value?.startedAtSeconds ?? Infinity) * 1e3 > Date.parse(from.savedAt));
}

/** `the database of infra1 and a snapshot of infra2 (2 GiB)` */
export function placeWords(lists: readonly StoredList[], cluster: ClusterEvidence): string {
  const sources = lists.map(({ from }) => from);
  const own = sources.flatMap((from) => (from.kind === 'directory' ? nameIn(cluster, from.memberId) : []));
  const saved = sources.flatMap((from) =>
    from.kind === 'snapshot' ? `${nameIn(cluster, from.memberId)} (${formatBytes(from.bytes)})` : [],
  );
  return [
    ...(own.length === 0 ? [] : [`the database${own.length === 1 ? '' : 's'} of ${formatList(own)}`]),
    ...(saved.length === 0 ? [] : [`${saved.length === 1 ? 'a snapshot' : 'snapshots'} of ${formatList(saved)}`]),
    ...sources.flatMap((from) => (from.kind === 'backup' ? from.file : [])),
  ].join(', and ');
}
