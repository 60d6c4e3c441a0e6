/** Different data on different members: the check, and the advice for the CORRUPT alarm. */
import { formatNumber } from '../../base/figures.ts';
import { shellLine } from '../../base/shell-line.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { check, type CheckJudgement } from '../check.ts';
import { compareData, type DataComparison } from '../state/data-comparison.ts';
import { hasMajority, quorumStateOf } from '../state/member-state.ts';
import { type ClusterCheck, compared } from './needs.ts';
import { etcdctl, etcdctlOn, snapshotFile } from '../repairs/print-steps.ts';
import { mayReplace, namesOf, replacementCommands } from './remedies.ts';
import { undecidedAdvice } from './undecided-data.ts';

type Advice = Pick<CheckJudgement, 'evidence' | 'remedy' | 'commands'>;

export const corruption: ClusterCheck = check({
  ...clusterRules.corruption,
  needs: comparedHashes,
  judge: ({ agreeing, odd, differing, revision }, evidence) => {
    const [first] = odd;
    if (first !== undefined) {
      const advice = replaceAdvice(evidence, first, { agreeing, odd });
      return { status: 'fail', members: odd, ...advice };
    }
    if (differing.length > 0) {
      return { status: 'fail', members: differing, ...undecidedAdvice(evidence) };
    }
    return { status: 'pass', evidence: `equal at revision ${formatNumber(revision)}` };
  },
});

/** The hashes, unless the data are known to differ without them. */
function comparedHashes(evidence: ClusterEvidence): Seen<DataComparison & { readonly revision: number }> {
  const comparison = compareData(evidence);
  if (comparison.differing.length > 0) return found({ ...comparison, revision: 0 });
  const seen = compared({ members: evidence.members.filter(({ isLearner }) => !isLearner) }, ({ hash }) => hash);
  if (seen.value === null) return seen;
  const [[, first], ...others] = [seen.value[0]!, ...seen.value.slice(1)];
  return others.every(([, { compactRevision }]) => compactRevision === first.compactRevision)
    ? { ...seen, value: { ...comparison, revision: first.revision } }
    : unseen('a compaction went on meanwhile; try again');
}

/** One at a time: `first` is the one to begin with. */
function replaceAdvice(
  evidence: ClusterEvidence,
  first: MemberEvidence,
  { agreeing, odd }: Pick<DataComparison, 'agreeing' | 'odd'>,
): Advice {
  const good = agreeing[0]!;
  if (!hasMajority(evidence)) {
    const remedy = `The others are a majority with equal data. Replace ${first.name} when they have a leader: until then nobody can be removed.`;
    return { evidence: oddWords(odd, first, good), remedy };
  }
  const leads = quorumStateOf(evidence).leader === first;
  const sentences = [
    `The others are a majority with equal data: replace ${first.name}${leads ? ', after another one leads' : ''}.`,
    odd.length > 1 ? 'Then check again, for the next one.' : '',
    isCorrupting(first) ? 'etcd 3.5.0 to 3.5.2 causes this when it is killed: upgrade.' : '',
  ];
  return {
    evidence: oddWords(odd, first, good),
    remedy: sentences.filter((sentence) => sentence !== '').join(' '),
    commands: replacementCommands(evidence, first),
  };
}

function oddWords(odd: readonly MemberEvidence[], first: MemberEvidence, good: MemberEvidence): string {
  const names = namesOf(odd);
  const [revision, others] = [statusOf(first)?.revision ?? 0, statusOf(good)?.revision ?? 0];
  if (first.hash.value !== null && first.hash.value.compactRevision === good.hash.value?.compactRevision) {
    return `the data of ${names} differ from the others' at revision ${formatNumber(first.hash.value.revision)}`;
  }
  const at = `${formatNumber(revision)}, not ${formatNumber(others)}`;
  return `the data of ${names} differ from the others': after the same entries it is at revision ${at}`;
}

/** https://groups.google.com/a/kubernetes.io/g/dev/c/B7gJs88XtQc: 3.5.3 is the first release that does not. */
function isCorrupting(member: MemberEvidence): boolean {
  return /^3\.5\.[012]$/.test(statusOf(member)?.version ?? '');
}

/**
 * The advice for the alarm CORRUPT. etcd then refuses puts, deletions, compactions, and new and revoked leases. It goes on to
 * answer reads and watches, and to add and remove members (applierV3Corrupt; tried on 3.4, 3.5, 3.6 and 3.7). `seen` says who is named.
 */
export function corruptAlarmAdvice(evidence: ClusterEvidence, seen: string): Advice {
  const { agreeing, odd, differing } = compareData(evidence);
  const disarm = etcdctl(evidence, ['alarm', 'disarm']);
  const voters = evidence.members.filter(({ isLearner }) => !isLearner);
  const [only] = voters;
  if (only !== undefined && voters.length === 1)
    return aloneAdvice(evidence, only, `${seen}, and nothing was compared`);
  if (differing.length > 0) {
    const wrong = odd.length > 0 ? `It is ${namesOf(odd)} that differs` : 'Nobody knows yet who is right';
    return { evidence: seen, remedy: `Do what the check corruption says. ${wrong}, whoever is named.` };
  }
  const unseen = voters.filter((member) => !agreeing.includes(member));
  if (agreeing.length > 0 && unseen.length === 0) {
    return {
      evidence: `${seen}, and the members' data are equal${comparedWords(agreeing)}: the alarm was left behind`,
      remedy: 'Only disarm the alarm. No member needs to be replaced.',
      commands: [disarm],
    };
  }
  const [first] = unseen;
  if (first !== undefined && unseen.length === 1 && mayReplace(evidence, first)) {
    return {
      evidence: `${seen}; the data of the others are equal, and ${first.name} does not answer`,
      remedy: `Start ${first.name} and check again. If it cannot be started, replace it.`,
      commands: replacementCommands(evidence, first),
    };
  }
  const again = [...evidence.command.filter((word) => word !== '--hash'), '--hash'];
  return {
    evidence: `${seen}, and nobody has compared the members' data`,
    remedy: clusterRules.alarms.remedies.corruptUncompared,
    commands: [shellLine(again)],
  };
}

/** Up to which revision. The rest is what was written since. */
function comparedWords([first]: readonly MemberEvidence[]): string {
  const revision = first?.hash.value?.revision;
  return revision === undefined ? '' : ` up to revision ${formatNumber(revision)}`;
}

/** One voter has nobody to be compared with, and nobody to get other data from. */
function aloneAdvice(evidence: ClusterEvidence, only: MemberEvidence, seen: string): Advice {
  return {
    evidence: `${seen}: ${only.name} is the only ${evidence.members.length > 1 ? 'voter' : 'member'}`,
    remedy: clusterRules.alarms.remedies.corruptAlone,
    commands: [
      etcdctlOn(evidence, only, ['snapshot', 'save', snapshotFile(evidence, only)]),
      '# only when its data are right:',
      etcdctl(evidence, ['alarm', 'disarm']),
    ],
  };
}
