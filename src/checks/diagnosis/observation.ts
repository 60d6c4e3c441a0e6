/** The input of the diagnosis. Checks, logs, configuration files and runs all reduce their evidence to observations. */
import type { Effect } from '../../troubles/rule.ts';
import type { TroubleId } from '../../troubles/table.gen.ts';
import type { Role } from '../../troubles/trouble.ts';

/** A signal without an observation is unknown, which is not the same as normal. */
export type Observation = Abnormal | Normal;

interface Signal {
  /** What was measured, such as the id of a check. */
  readonly signal: string;
  /** Empty if it concerns the whole cluster, or if the member is unknown. */
  readonly members: readonly string[];
}

export interface Normal extends Signal {
  readonly state: 'normal';
  /** The measured value, for the report. */
  readonly summary: string;
  /** Set if it rules out a cause only for these members, and so never for a symptom of the whole cluster. */
  readonly conclusiveFor?: readonly string[];
}

export interface Abnormal extends Signal {
  readonly state: 'abnormal';
  /** The problem that this is direct evidence of; null if the catalogue has none. */
  readonly problem: TroubleId | null;
  readonly effect: Effect;
  readonly fails?: boolean;
  /** What the cluster loses through these members. */
  readonly roles?: readonly Role[];
  /** Absent if it holds at the time of the check, and its start is unknown. */
  readonly interval?: Interval;
  /** It is a directly measured state, although the catalogue lists its problem as a symptom. */
  readonly isState?: boolean;
  /** It was counted over an earlier period, so what is normal now rules out none of its causes. */
  readonly isCumulative?: boolean;
  /** The share of other signals that it explains, from 0 to 1, where the producer knows more than the catalogue. */
  readonly shares?: Readonly<Record<string, number>>;
}

export interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
  /** The evidence ends before the problem does. */
  readonly isOngoing: boolean;
  /** The parts in which it was observed, if it is intermittent. It explains nothing that lies between them. */
  readonly bursts?: readonly Pick<Interval, 'fromMs' | 'toMs'>[] | undefined;
  /** How imprecise the times are, if the evidence is sampled. */
  readonly toleranceMs?: number;
}
