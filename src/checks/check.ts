/**
 * The form of every check. A check says what must be true, who says so, and what happens otherwise. It judges evidence that was
 * gathered before, without I/O, so that saved evidence can be judged again.
 */
import { messageOf } from '../base/failure.ts';
import type { Seen } from '../collect/seen.ts';
import type { Effect, Rule } from '../troubles/rule.ts';
import { type TroubleId, troubles } from '../troubles/table.gen.ts';
import { withLimits } from '../troubles/tell.ts';
import { text } from '../troubles/text/diagnosis.gen.ts';

export interface Check<Evidence> extends Rule {
  judge(evidence: Evidence): CheckJudgement;
}

/** A check that says what it needs to know of the evidence. */
interface NeedingCheck<Evidence, Known> extends Rule {
  readonly needs: (evidence: Evidence) => Seen<Known>;
  readonly judge: (known: Known, evidence: Evidence) => CheckJudgement;
}

/** The check is skipped if what it needs is missing. If it is missing of some members, a pass says of whom. */
export function check<Evidence, Known>({ needs, judge, ...rule }: NeedingCheck<Evidence, Known>): Check<Evidence> {
  return {
    ...rule,
    judge: (evidence) => {
      const seen = needs(evidence);
      if (seen.missing !== null) return { status: 'skip', evidence: seen.missing, remedy: seen.remedy };
      const judgement = judge(seen.value, evidence);
      if (judgement.status !== 'pass' || seen.except === undefined) return judgement;
      return { ...judgement, evidence: text.partlyKnown({ evidence: judgement.evidence, members: seen.except }) };
    },
  };
}

/** `skip`: there was no evidence. `error`: the check itself has failed. Neither is a pass. */
export type FindingStatus = 'pass' | 'warn' | 'fail' | 'skip' | 'error';

export interface CheckJudgement {
  readonly status: FindingStatus;
  /** What was found, with figures. */
  readonly evidence: string;
  /** The line of a file with which the evidence begins. */
  readonly at?: { readonly file: string; readonly line: number | null };
  /** These say more than the check itself. */
  readonly threshold?: string;
  readonly why?: string;
  readonly effect?: Effect;
  readonly trouble?: TroubleId | undefined;
  /** See Finding. */
  readonly isOver?: boolean;
  /** Null if another check says what to do. */
  readonly remedy?: string | null | undefined;
  /** Commands for a shell, in this order. */
  readonly commands?: readonly string[];
  /** The members that it is about, if it is about single ones. */
  readonly members?: readonly { readonly name: string }[] | undefined;
}

/** What a check says. */
export interface Finding extends Required<Pick<Rule, 'id' | 'title' | 'threshold' | 'source' | 'why' | 'effect'>> {
  readonly status: FindingStatus;
  readonly evidence: string;
  readonly remedy: string | null;
  readonly commands: readonly string[];
  /** What it has found, if it warns or fails: "bench explain" says more about it. */
  readonly trouble?: TroubleId;
  /** The names of the members that it is about. Absent if it is not about single ones. */
  readonly members?: readonly string[];
  /** It passes by what happens now, and is far from its limit: what was found before is over. */
  readonly isOver?: true;
  /** See Rule. */
  readonly isHistory?: true;
}

/** The judgement of a check that has one limit, and one remedy. */
export function warnIf(isBeyond: boolean, evidence: string): CheckJudgement {
  return { status: isBeyond ? 'warn' : 'pass', evidence };
}

/** For a finding of another trouble than that of its check. */
export function about(trouble: TroubleId): Pick<CheckJudgement, 'trouble' | 'why' | 'remedy'> {
  return { trouble, why: troubles[trouble].why, remedy: troubles[trouble].remedy };
}

/** One of several things that a check may find. */
export interface Problem {
  readonly seen: string;
  readonly remedy: string;
  readonly commands?: readonly string[];
  readonly fails?: boolean;
  readonly trouble?: TroubleId;
}

/** Says all of them, the gravest first. Passes without any, with `good` as the evidence. */
export function allOf(problems: readonly Problem[], good: string): CheckJudgement {
  if (problems.length === 0) return { status: 'pass', evidence: good };
  const gravestFirst = problems.toSorted((a, b) => Number(b.fails ?? false) - Number(a.fails ?? false));
  return {
    status: gravestFirst[0]!.fails === true ? 'fail' : 'warn',
    trouble: gravestFirst[0]!.trouble,
    evidence: gravestFirst.map(({ seen }) => seen).join('; '),
    remedy: [...new Set(gravestFirst.map(({ remedy }) => remedy))].join(' '),
    commands: gravestFirst.flatMap(({ commands = [] }) => commands),
  };
}

/** Several findings with one id, as one. */
export function merged(findings: readonly Finding[]): Finding {
  const distinct = (of: (finding: Finding) => string | readonly string[]): readonly string[] => [
    ...new Set(findings.flatMap(of)),
  ];
  return {
    ...(findings.find(({ status }) => status === 'fail') ?? findings[0]!),
    members: distinct(({ members = [] }) => members),
    evidence: distinct(({ evidence }) => evidence).join('; '),
    remedy: distinct(({ remedy }) => remedy ?? []).join(' ') || null,
    commands: distinct(({ commands }) => commands),
  };
}

/** Whether the check of this id warns or fails. */
export function isFound(findings: readonly Finding[], id: string): boolean {
  return findings.some((finding) => finding.id === id && (finding.status === 'warn' || finding.status === 'fail'));
}

/** If a check throws, its status is `error`, never `pass`. */
export function judgeAll<Evidence>(checks: readonly Check<Evidence>[], evidence: Evidence): Finding[] {
  return checks.map((each) => findingOf(each, judged(each, evidence)));
}

export function findingOf(rule: Rule, { status, evidence, members, ...judgement }: CheckJudgement): Finding {
  const usual = status === 'warn' || status === 'fail' ? rule : null;
  const trouble = usual === null ? undefined : (judgement.trouble ?? usual.trouble);
  return {
    id: rule.id,
    title: withLimits(rule.title, rule.limits),
    status,
    evidence,
    threshold: judgement.threshold ?? withLimits(rule.threshold, rule.limits),
    source: rule.source ?? 'own',
    why: judgement.why ?? rule.why,
    effect: judgement.effect ?? usual?.effect ?? 'later',
    remedy: judgement.remedy === undefined ? (usual?.remedy ?? null) : judgement.remedy,
    commands: judgement.commands ?? [],
    ...(trouble && { trouble }),
    ...(members && { members: members.map(({ name }) => name) }),
    ...(judgement.isOver === true && { isOver: true }),
    ...(rule['is-history'] && { isHistory: true }),
  };
}

function judged<Evidence>(check: Check<Evidence>, evidence: Evidence): CheckJudgement {
  try {
    return check.judge(evidence);
  } catch (thrown) {
    return { status: 'error', evidence: text.checkFailed({ error: messageOf(thrown) }) };
  }
}
