/** Brings all members to another release, one after the other. Somebody replaces the programs; this says when, and watches. */
import { formatList } from '../base/figures.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { Finding } from '../checks/check.ts';
import { quorumStateOf } from '../checks/state/member-state.ts';
import { namesOf } from '../checks/cluster/remedies.ts';
import { membersLeft, planUpgrade, wayOf } from '../checks/repairs/upgrade.ts';
import { isKubernetes } from '../checks/repairs/distribution.ts';
import { whoRuns } from '../checks/repairs/who-runs-it.ts';
import { lookThere, unreadNames } from '../checks/upgrade/replay-checks.ts';
import { lowestMinor, minorOf, versionOf } from '../checks/state/upgrade-route.ts';
import type { UpgradeSubject } from '../checks/upgrade/subject.ts';
import { judgeUpgrade } from '../checks/upgrade/upgrade-verdict.ts';
import { demandMajority, type Procedure, refused } from './procedure.ts';

/** Settings are changed together with the program, so they are no reason to wait. */
const changedOnTheWay = 'upgrade-settings';

export function upgradeProcedure(subject: UpgradeSubject): Procedure {
  const { cluster: evidence, upgrade } = subject;
  const { to } = upgrade;
  demandMajority(evidence);
  const { findings } = judgeUpgrade(subject);
  const obstacles = findings.filter(
    ({ id, status }) => (status === 'fail' && id !== changedOnTheWay) || status === 'error',
  );
  if (obstacles.length > 0) {
    const seen = obstacles.map(({ evidence: words }) => words).join('; ');
    throw refused(
      `no member is upgraded now: ${seen}`,
      `"bench check --upgrade-to ${to} --endpoints ..." says what to do`,
    );
  }
  const left = membersLeft(evidence, to);
  const far = farWords(evidence, to);
  if (left.length === 0)
    return {
      words: [`All members${far.length === 0 ? '' : ' that answer'} run ${to}.`, ...far].join(' '),
      steps: [],
      notes: [],
    };
  const versions = [...new Set(left.flatMap((member) => versionOf(member) ?? []))];
  return {
    words: `${namesOf(left)} ${left.length === 1 ? 'goes' : 'go'} from etcd ${formatList(versions)} to ${to}.`,
    steps: planUpgrade(evidence, to),
    notes: [
      ...runnerWords(evidence, to),
      ...findings.flatMap(cautionOf),
      ...unreadWords(subject),
      ...far,
      ...(quorumStateOf(evidence).voters.length <= 2 ? ['Nothing is written while a member is away.'] : []),
      ...(lowestMinor(evidence) < minorOf(to)
        ? [
            'While one member is old, the way back is the old program. Once all are new, it is a downgrade or the snapshot.',
          ]
        : []),
      'Type nothing before it says "Now". To go on after an interrupt, run the same command again.',
    ],
  };
}

function cautionOf({ id, status, evidence, remedy }: Finding): readonly string[] {
  if (id === 'stored-members' && status === 'skip') return [`The stored member list was not read: ${evidence}.`];
  if ((status !== 'warn' && status !== 'fail') || id === 'quorum-margin') return [];
  return [`Mind ${id}: ${evidence}.${remedy === null ? '' : ` ${remedy}`}`];
}

function runnerWords(evidence: ClusterEvidence, to: string): readonly string[] {
  const [runner, ...others] = whoRuns(evidence);
  const version = `VERSION stands for one that brings etcd ${to}`;
  if (others.length > 0) return [`Nothing tells which Kubernetes runs this etcd: follow only its lines. ${version}.`];
  if (runner === undefined || !isKubernetes(runner)) return [];
  const { isOwnRoll = false, source } = wayOf(runner);
  const who = isOwnRoll ? 'goes through the members by itself, and bench only watches' : 'brings its own etcd';
  return [`${runner.name} ${who}. ${version}. Read its guide first: ${source}`];
}

function unreadWords(subject: UpgradeSubject): readonly string[] {
  const names = unreadNames(subject);
  if (names.length === 0) return [];
  const command = lookThere(subject.upgrade.to);
  return [
    `The new release may end at what is in the log of ${formatList(names)}, which was not read. Run "${command}" there first.`,
  ];
}

/** Members that the others hear, and that answer nobody here: those of k0s listen only on their own machines. */
function farWords({ members }: ClusterEvidence, to: string): readonly string[] {
  const far = members.filter(({ status }) => status.value === null);
  if (far.length === 0) return [];
  return [
    `Nothing here sees the version of ${namesOf(far)}. Afterwards run "bench fix upgrade --to ${to} --endpoints local" there, one after the other.`,
  ];
}
