/** Says where a setting stands, in the way of compilers, so that editors and terminals lead there. */
import { etcdFlags } from '../../flags/flag-table.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import type { CheckJudgement } from '../check.ts';
import { type Placed, variableOf } from '../../config/launch.ts';
import type { Setting } from './settings.ts';

/** `etcd.yaml:12: ` */
export function placeWords({ file, line }: Pick<Placed, 'file' | 'line'>): string {
  return line === null ? `${file}: ` : `${file}:${line}: `;
}

/** What is wrong, and with which setting. A text alone, or one without a place, is about the whole. */
export type Problem = string | { readonly at: Pick<Placed, 'file' | 'line'> | null; readonly words: string };

/** As evidence, which begins with the place of the first. */
export function told(...problems: readonly Problem[]): Pick<CheckJudgement, 'evidence' | 'at'> {
  const all = problems.map((each) => (typeof each === 'string' ? { at: null, words: each } : each));
  const evidence = all.map(({ at, words }) => (at === null ? words : placeWords(at) + words)).join('; ');
  return { evidence, ...(all[0]?.at && { at: all[0].at }) };
}

/** With the words of a trouble, where they say more than those of the check. */
export function toldAs(trouble: TroubleId, status: 'warn' | 'fail', ...problems: readonly Problem[]): CheckJudgement {
  const { why, remedy } = troubles[trouble];
  return { status, ...told(...problems), trouble, why, remedy };
}

/** Passes without problems, with `good` as the evidence. */
export function judgeProblems(
  problems: readonly Problem[],
  status: 'warn' | 'fail',
  good: string,
  remedy?: string,
): CheckJudgement {
  return problems.length === 0 ? { status: 'pass', evidence: good } : { status, ...told(...problems), remedy };
}

/** As it stands in its file: `--name=a`, `ETCD_NAME=a` or `name: a`. */
export function typedWords({ name, text, from, value, isWritten }: Setting): string {
  const flag = etcdFlags.get(name);
  if (isWritten) return `${name}=${text}`;
  if (from === 'file') {
    // A duration is in nanoseconds here, and a list has brackets.
    const isPlain =
      typeof value === 'string'
        ? !/^([-+\d.]+|true|false)$/.test(value)
        : typeof value !== 'object' && flag?.kind !== 'duration';
    return `${flag?.key ?? name}: ${isPlain ? text : JSON.stringify(value)}`;
  }
  return from === 'variable' && flag !== undefined ? `${variableOf(name)}=${text}` : `--${name}=${text}`;
}
