/** The result of `bench explain`. */
import type { Rule } from '../../troubles/rule.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import type { Procedure, Trouble } from '../../troubles/trouble.ts';

/** What `bench explain --json` prints. Scripts read it: a field stays, with its meaning. */
export interface Explanation {
  readonly formatVersion: 1;
  /** Null if bench does not know the message, or if a healthy etcd writes it. */
  readonly trouble: TroubleId | null;
  /** A healthy etcd, or a client of one, also prints the message. */
  readonly isHarmless: boolean;
  /** What is wrong, what is behind it, how to make sure, and what to do. */
  readonly words: string | null;
  readonly why: string | null;
  readonly check: string | null;
  readonly remedy: string | null;
  /** The steps that the remedy refers to. */
  readonly procedure: Procedure | null;
  readonly effect: Trouble['effect'] | null;
  /** Those with this id. Unless a trouble has it too, `trouble` is what the first of them finds. */
  readonly checks: readonly ExplainedCheck[];
  /** Of an unknown message: the problems that share its distinctive words. Of an unknown id: the nearest ids. */
  readonly nearest: readonly string[];
}

export interface ExplainedCheck extends Required<Pick<Rule, 'id' | 'title' | 'threshold' | 'source' | 'why'>> {
  /** What it checks: `cluster`, `config`. */
  readonly of: string;
  readonly remedy: string | null;
  readonly trouble: TroubleId | null;
}
