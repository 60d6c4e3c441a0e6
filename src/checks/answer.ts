/**
 * What bench says to any question: about a run, a cluster, a machine, a configuration, a backup or logs. The terminal and the page
 * show every answer in the same way. What `--json` prints has fields of its own, and one mapping for each kind of document.
 */
import type { TroubleId } from '../troubles/table.gen.ts';
import type { Finding } from './check.ts';
import type { CheckClients, CheckContents, CheckTraffic, CheckWord } from './check-verdict.ts';
import type { Confidence } from './diagnosis/diagnose.ts';
import type { ToldMember, ToldOutage, ToldSpan } from './log/log-verdict.ts';
import type { TimelineRow } from './log/timeline.ts';
import type { OutcomeWord, TargetVerdict, VerdictWord } from './verdict.ts';

export interface Answer {
  /** `FAIL` and its like (docs/exit-codes.md); null for logs and a history, which are asked what happened. */
  readonly verdict: VerdictWord | CheckWord | null;
  /** What people read in its place when runs are compared: `BETTER`. */
  readonly word?: OutcomeWord;
  readonly exitCode: number;
  /** What it means, as a sentence without its full stop. */
  readonly meaning: string;
  /** When bench looked, as an ISO instant; null for logs, which have their own times. */
  readonly checkedAt: string | null;
  /** What belongs to it, one fact each, the most important first. */
  readonly facts: readonly string[];
  /** How far to rely on it, and what it does not say. */
  readonly notes: readonly string[];
  /** The worst first. */
  readonly causes: readonly Cause[];
  /** Of all checks, also of those that passed. */
  readonly findings: readonly Finding[];
  readonly blocks: readonly Block[];
  /** What a comparison ends with: what to do about the difference. */
  readonly remedy?: string;
  /** A command that shows more, or null. */
  readonly next: string | null;
  /** Of members, targets or runs: they keep their case at the start of a sentence. */
  readonly names: readonly string[];
}

/** One reason for several findings. Two looks see the same cause if its id and its members are the same. */
export interface Cause {
  /** A noun in kebab-case: `member-down`. */
  readonly id: string;
  /** "bench explain" says more about it. Null if it is no trouble of etcd, or if a check could not look. */
  readonly trouble?: TroubleId | null;
  /** Their names; none if it is not about single members. */
  readonly members: readonly string[];
  readonly words: string;
  /** Null if the findings that it explains have theirs. */
  readonly remedy: string | null;
  /** The ids of these findings. */
  readonly explains: readonly string[];
  /** The ids of findings whose evidence is in `words`, so that nobody reads it twice. */
  readonly tells?: readonly string[];
  /** False if `words` are the evidence of one of them, and no more. */
  readonly isNews?: boolean;
  /** Unless it is `confirmed`, this is a symptom whose cause was not found. */
  readonly confidence: Confidence;
  /** The possible causes of such a symptom that were measured as normal. */
  readonly ruledOut?: readonly { readonly trouble: TroubleId; readonly evidence: string }[];
  /** Those that could not be measured, each with the way to confirm it. */
  readonly suspects?: readonly { readonly trouble: TroubleId; readonly check: string }[];
  /** The root causes that logs, configuration and certificate files show. */
  readonly reasons?: readonly Reason[];
}

export interface Reason {
  readonly member: string;
  readonly from: 'log' | 'settings' | 'certificate' | 'host' | 'probe';
  /** Of a problem, or of a configuration check. */
  readonly id: string;
  /** Follows `c is down: `. */
  readonly words: string;
  /** The log line or file that shows it. Null if `words` say it all. */
  readonly proof: string | null;
  /** Null if the finding's own remedy is as good. */
  readonly remedy: string | null;
  readonly commands?: readonly string[];
  /** The member's data is lost or corrupt. Only the cluster can show whether the member may be replaced. */
  readonly isOfData?: boolean;
}

export interface TimedCause extends Cause, ToldSpan {
  readonly trouble: TroubleId;
  /** The logs end before it does. */
  readonly holds: boolean;
  /** `words` as a clause, for use in other sentences. */
  readonly event: string;
}

/** What is shown below the findings. */
export type Block =
  | Table
  /** An answer for each target of a run, if there are several. */
  | { readonly kind: 'targets'; readonly targets: readonly TargetVerdict[] }
  /** What did not decide. */
  | { readonly kind: 'warnings'; readonly title: string; readonly findings: readonly Finding[] }
  /** What another program would have printed. */
  | { readonly kind: 'output'; readonly title: string; readonly lines: readonly string[] }
  | { readonly kind: 'contents'; readonly contents: CheckContents }
  | { readonly kind: 'traffic'; readonly traffic: CheckTraffic }
  | { readonly kind: 'clients'; readonly clients: CheckClients }
  | { readonly kind: 'outages'; readonly outages: readonly ToldOutage[] }
  | Remarks
  | Members
  | Timeline;

/** What was seen beside the findings, and decides nothing. */
export interface Remarks {
  readonly kind: 'remarks';
  /** Set for the remarks that `--json` includes. */
  readonly id?: 'follow-ups';
  readonly title: string;
  /** A sentence each. */
  readonly lines: readonly string[];
  /** The terminal shows these only with `--all`. */
  readonly more?: readonly string[];
  /** The lines begin with an id, which keeps its case. */
  readonly isVerbatim?: boolean;
  readonly commands?: readonly string[];
}

/** What members did, by their logs. */
export interface Members {
  readonly kind: 'members';
  readonly members: readonly ToldMember[];
  /** Those of the answer, with their times. */
  readonly causes: readonly TimedCause[];
}

export interface Timeline {
  readonly kind: 'timeline';
  readonly rows: readonly TimelineRow[];
  /** Lines of other programs in the same logs. */
  readonly otherLines: number;
}

export interface Table {
  readonly kind: 'table';
  readonly title: string;
  /**
   * When the terminal shows it. `results` are what was asked for. `figures` help when something is wrong. `settings` are known to
   * the user, so they need `--all`.
   */
  readonly of: 'results' | 'figures' | 'settings';
  /** The first cell is the name of the row. Without columns the terminal shows the title above them. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Columns that a narrow table leaves out, the first one first. */
  readonly minor?: readonly string[];
  /** Which rows are recommended. */
  readonly chosen?: readonly boolean[];
}

export function blockOf<Kind extends Block['kind']>(
  { blocks }: Pick<Answer, 'blocks'>,
  kind: Kind,
): Extract<Block, { readonly kind: Kind }> | undefined {
  return blocks.find((block): block is Extract<Block, { readonly kind: Kind }> => block.kind === kind);
}
