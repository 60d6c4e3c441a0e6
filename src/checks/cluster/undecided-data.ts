/**
 * Members hold different data, and nobody can say who is right: each side has keys that the other lacks, or one of them cannot be
 * asked. Then nobody is removed, emptied or replaced. What each has is saved first, and somebody looks into it.
 */
import { formatNumber } from '../../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import type { KeySetsEvidence, KeySideEvidence } from '../../collect/key-sets.ts';
import type { CheckJudgement } from '../check.ts';
import { compareData } from '../state/data-comparison.ts';
import { restoreCommand } from './disaster-remedies.ts';
import { wordsFor } from './member-words.ts';
import { onMachine } from '../repairs/plain.ts';
import { printSteps, snapshotFile } from '../repairs/print-steps.ts';
import { itsData } from '../setting-words.ts';
import { namesOf } from './remedies.ts';

/** `The data of b and c differ from those of a: 30 keys are only on a, and 24 only on b and c`, without the large letter. */
export function differenceWords(evidence: ClusterEvidence): string {
  const { differing } = compareData(evidence);
  const silent = differing.filter(isSilent);
  if (silent.length > 0) {
    const others = differing.filter((member) => !isSilent(member));
    return `${namesOf(silent)} answer${wordsFor(silent).s} no client, and the data there differ from those of ${namesOf(others)}`;
  }
  const keys = evidence.keySets?.value ?? null;
  if (keys === null) {
    const why = evidence.keySets?.missing ?? null;
    return `${namesOf(differing)} do not all hold the same data, and ${why === null ? 'no majority was seen to agree' : `their keys could not be compared (${why})`}`;
  }
  const [first, ...others] = keys.sides.map((side) => namesIn(side, evidence));
  const seen = `the data of ${first!} differ from those of ${others.join(', and of ')}`;
  const own = [...keys.sides].reverse().filter((side) => side.own > 0);
  if (own.length === 0) return `${seen}, though they have the same keys`;
  const counts = own.map((side, i) => {
    const counted = i > 0 ? '' : side.own === 1 ? ' key is' : ' keys are';
    return `${formatNumber(side.own)}${counted} only on ${namesIn(side, evidence)}${prefixWords(side)}`;
  });
  return `${seen}: ${counts.join(', and ')}`;
}

function isSilent({ status }: MemberEvidence): boolean {
  return status.value === null;
}

function namesIn({ memberIds }: KeySideEvidence, { members }: ClusterEvidence): string {
  return namesOf(members.filter(({ id }) => memberIds.includes(id)));
}

function prefixWords({ prefixes }: KeySideEvidence): string {
  return prefixes.length === 0 ? '' : ` (${prefixes.map(({ prefix }) => prefix).join(', ')})`;
}

export function undecidedAdvice(evidence: ClusterEvidence): Pick<CheckJudgement, 'evidence' | 'remedy' | 'commands'> {
  const { differing } = compareData(evidence);
  const keys = evidence.keySets?.value ?? null;
  const silent = evidence.members.filter(
    (member) => !member.isLearner && isSilent(member) && member.clientUrls.length > 0,
  );
  // One of each side has all that the side has.
  const saved = differing.filter(
    (member) => !isSilent(member) && (keys === null || keys.sides.some(({ memberIds: [id] }) => id === member.id)),
  );
  const whole = keys === null || silent.length > 0 ? null : holderOfAll(keys, evidence);
  const copies = silent.length === 0 ? '' : `, copy the data directory of ${namesOf(silent)}`;
  return {
    evidence: differenceWords(evidence),
    remedy: [
      'Remove, empty and restore nothing yet.',
      causeWords(evidence),
      `Save a snapshot of each side${copies}, and look into them (bench check --backup FILE --contents).`,
      `Then restore all members from ${whole === null ? 'the one that has the keys you need' : `that of ${whole.name}, as the others have no key`}. Keep the other files: they have the rest.`,
    ].join(' '),
    commands: [
      ...printSteps(evidence, [
        ...saved.map((member) => ({ do: 'save', member }) as const),
        ...(silent.length === 0 ? [] : [onMachine(silent, `stop etcd, and copy ${itsData}`)]),
      ]),
      ...(whole === null ? ['# only when it is clear which one is right:'] : []),
      restoreCommand(evidence, whole === null ? undefined : snapshotFile(evidence, whole)),
    ],
  };
}

/** The member that has all keys, beside others without any; null if somebody has to look who is right. */
function holderOfAll({ sides }: KeySetsEvidence, { members }: ClusterEvidence): MemberEvidence | null {
  const [holder, ...more] = sides.filter(({ keys }) => keys > 0);
  return more.length > 0 ? null : (members.find(({ id }) => id === holder?.memberIds[0]) ?? null);
}

/** A minority cannot write. What only it has was lost by the others, or was deleted while it missed that. */
function causeWords(evidence: ClusterEvidence): string {
  const { sides, shared } = evidence.keySets?.value ?? { sides: [], shared: 0 };
  const [largest, second] = sides;
  const voters = evidence.members.filter(({ isLearner }) => !isLearner);
  if (largest === undefined || second === undefined || largest.memberIds.length <= voters.length / 2)
    return 'A majority can be wrong: members that lost their data and were started with --initial-cluster-state=new agree with each other.';
  const [many, few] = [namesIn(largest, evidence), namesIn(second, evidence)];
  return shared === 0
    ? `It seems that ${many} lost their data, and made a new cluster when they were started with --initial-cluster-state=new.`
    : `Either ${many} have lost what only ${few} has, or it was deleted and ${few} has missed that.`;
}
