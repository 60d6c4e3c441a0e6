/**
 * One turn of an upgrade: sees that the cluster can spare the member, says what to type, and waits until the member is back with the
 * new release, well and caught up. Members are known by their peer URLs: some distributions remove one and add it again.
 */
import { nowMs, sleep } from '../base/clock.ts';
import { formatDurationMs } from '../base/duration.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { unanswered } from '../client/control.ts';
import { quorumStateOf } from '../checks/state/member-state.ts';
import { namesOf } from '../checks/cluster/remedies.ts';
import { answering } from '../checks/repairs/print-steps.ts';
import type { HandStep, Upgrades } from '../checks/repairs/repair.ts';
import { heirOf } from '../checks/repairs/upgrade.ts';
import { hindrances } from '../checks/upgrade/hindrances.ts';
import { isAt, minorOf, versionOf } from '../checks/state/upgrade-route.ts';
import type { FixedCluster } from './fixed-cluster.ts';
import { moveLeader } from './member-steps.ts';
import { type StepContext, stuck } from './procedure.ts';

const pauseMs = 500;
/** What one or two looks see may be an election. */
const doubtfulLooks = 2;

type UpgradeStep = HandStep & { readonly upgrades: Upgrades };

export async function awaitUpgrade(step: UpgradeStep, context: StepContext): Promise<string> {
  const { members, to } = step.upgrades;
  const before = await wellCluster(context.cluster);
  const own = members.flatMap((member) => sameIn(before, member) ?? []);
  if (own.length === members.length && own.every((member) => isAt(versionOf(member), to))) return runWords(own);
  if (context.stop.aborted) return 'not begun';
  const [only, second] = own;
  const leads = only !== undefined && second === undefined && quorumStateOf(before).leader === only;
  const heir = leads ? heirOf(before, only, to) : null;
  if (heir !== null) await moveLeader(only!, heir, context.cluster);
  context.say(`Now, ${step.where}:`, step.lines);
  return watchTurn(step, before, { ...context, cluster: context.cluster.alsoAt(answering(before)) });
}

/** Throws a Failure if no member may be stopped. */
async function wellCluster(cluster: FixedCluster): Promise<ClusterEvidence> {
  for (let looks = 1; ; looks++) {
    const now = await cluster.look();
    const trouble = troubleIn(now);
    if (trouble === null) return now;
    if (looks > doubtfulLooks) throw stuck(`stop no member now: ${trouble}`, 'mend that, and run this again');
  }
}

function troubleIn(evidence: ClusterEvidence): string | null {
  return hindrances(evidence)[0]?.evidence ?? null;
}

async function watchTurn(step: UpgradeStep, before: ClusterEvidence, context: StepContext): Promise<string> {
  const { cluster, tell, stop, awayMsMax } = context;
  const { members, to } = step.upgrades;
  const bystanders = answering(before).filter((member) => sameIn({ members }, member) === null);
  let calm: ClusterEvidence | null = before;
  let troubled: { readonly sinceMs: number; readonly done: number } | null = null;
  let absences = 0;
  for (; !stop.aborted; await sleep(pauseMs, stop)) {
    if (calm !== null) tell(`waiting until ${namesOf(members)} run${members.length === 1 ? 's' : ''} ${to}`);
    // A whole look costs the cluster more, and somebody may take hours.
    if (calm !== null && (await isUnchanged(calm, cluster))) continue;
    const now = (await cluster.look().catch(unanswered)) ?? { ...before, members: [] };
    const versionNow = (member: MemberEvidence): string | null => versionIn(now, member);
    const done = members.filter((member) => isAt(versionNow(member), to));
    const away = members.filter((member) => versionNow(member) === null);
    const odd = members.find(
      (member) => ![...done, ...away].includes(member) && versionNow(member) !== versionOf(member),
    );
    if (odd !== undefined) throw turnBack(`${odd.name} runs ${versionNow(odd)}, and not ${to}`, step, before, context);
    const absent = bystanders.filter((member) => versionNow(member) === null);
    absences = absent.length === 0 ? 0 : absences + 1;
    if (absences > doubtfulLooks)
      throw stuck(
        `stop no member now: it is the turn of ${namesOf(members)}, and there is no answer from ${namesOf(absent)}`,
        'start all members, and run this again',
      );
    const trouble = away.length > 0 ? `there is no answer from ${namesOf(away)}` : troubleIn(now);
    if (trouble === null && done.length === members.length) return caughtUp(members, now, cluster);
    calm = trouble === null ? now : null;
    if (trouble === null) {
      troubled = null;
      continue;
    }
    // Where the distribution goes through the members, the next may be away before anybody has seen all of them.
    if (troubled === null || done.length > troubled.done) troubled = { sinceMs: nowMs(), done: done.length };
    tell(trouble);
    if (nowMs() - troubled.sinceMs > awayMsMax)
      throw turnBack(`after ${formatDurationMs(awayMsMax)} ${trouble}`, step, before, context);
  }
  return `nobody has seen ${namesOf(members)} with ${to}`;
}

async function isUnchanged(evidence: ClusterEvidence, cluster: FixedCluster): Promise<boolean> {
  const same = answering(evidence).map(async (member) => (await cluster.status(member))?.version === versionOf(member));
  return !(await Promise.all(same)).includes(false);
}

function sameIn({ members }: Pick<ClusterEvidence, 'members'>, { peerUrls }: MemberEvidence): MemberEvidence | null {
  return members.find((each) => each.peerUrls.some((url) => peerUrls.includes(url))) ?? null;
}

/** Null unless it has answered twice, a second apart, with the same: a member may end moments after its start. */
function versionIn(evidence: ClusterEvidence, member: MemberEvidence): string | null {
  const now = sameIn(evidence, member);
  const version = now?.later?.version ?? null;
  return now?.status.value?.version === version ? version : null;
}

async function caughtUp(
  members: readonly MemberEvidence[],
  now: ClusterEvidence,
  cluster: FixedCluster,
): Promise<string> {
  const own = members.flatMap((member) => sameIn(now, member) ?? []);
  for (const member of own) await cluster.caughtUp(member, quorumStateOf(now).leader ?? member);
  return `${runWords(own)}, and ${own.length === 1 ? 'has' : 'have'} caught up`;
}

function runWords(members: readonly MemberEvidence[]): string {
  return `${namesOf(members)} run${members.length === 1 ? 's' : ''} ${versionOf(members[0]!)}`;
}

/** Shows the way back, and returns the Failure to end with. */
function turnBack(why: string, { where, upgrades }: UpgradeStep, before: ClusterEvidence, { say }: StepContext): Error {
  const { members, to, back } = upgrades;
  const old = answering(before).filter((member) => minorOf(versionOf(member) ?? to) < minorOf(to));
  const isLast = old.length > 0 && old.every((member) => sameIn({ members }, member) !== null);
  say(`Upgrade no other member. The way back, ${where}:`, back);
  if (isLast) {
    const then =
      before.members.length > 2
        ? 'replace the member ("bench fix replace")'
        : 'restore the snapshot ("bench fix restore")';
    say(
      `Once all members have started with ${to}, the cluster has gone on to it, and the old program ends at its start. Then mend what keeps the new one from working, or ${then}.`,
      [],
    );
  }
  return stuck(why, 'give its log to "bench check --log", which says why; run this again when all members run');
}
