/** The document that `bench check --json` prints. */
import type { PrefixEvidence } from '../collect/prefix-tallies.ts';
import type { TriedRestore } from '../collect/tried-restore.ts';
import { type Answer, blockOf, type Cause, type Impact, type Table } from './answer.ts';
import type { Finding, ListedFinding } from './check.ts';

/** WARNING: everything works, but there will be a problem. */
export type CheckWord = 'PASS' | 'WARNING' | 'FAIL' | 'READY' | 'NOT READY' | 'INCONCLUSIVE';

export interface CheckVerdict {
  readonly formatVersion: number;
  readonly verdict: CheckWord;
  readonly exitCode: number;
  /** The verdict as a sentence about what was checked. */
  readonly meaning: string;
  readonly checkedAt: string;
  /** Only if a cluster has a problem. */
  readonly impact?: Impact;
  /** Only if part of the input was not read, which rules out exit code 0. */
  readonly cuts?: readonly string[];
  /** The worst first. */
  readonly causes: readonly CheckCause[];
  /** The findings of all checks, also of those that passed. */
  readonly findings: readonly Finding[];
  /** The measured values in a table. */
  readonly table: CheckTable;
  /** Only for a cluster with `--contents`. */
  readonly contents?: CheckContents;
  /** Only for a cluster with `--traffic`. */
  readonly traffic?: CheckTraffic;
  /** The same. */
  readonly clients?: CheckClients;
  /** A sentence about each automatic follow-up that the findings called for. Follow-ups fill the three fields above too. */
  readonly followUps?: readonly string[];
  /** Only with `--backup` and `--try`. */
  readonly restore?: TriedRestore;
}

/** What fills the database. */
export interface CheckContents {
  /** A sentence about the largest prefix, or why the contents are unknown. */
  readonly words: string;
  /** How to shrink that prefix, or to read more. */
  readonly remedy: string | null;
  /** Whether the remedy applies now. The report of a cluster that has enough space does not show it. */
  readonly isAdvised: boolean;
  /** How much was read; null if it was everything. */
  readonly note: string | null;
  /** The largest first, each with its share of the database from 0 to 1. */
  readonly prefixes: readonly (PrefixEvidence & { readonly share: number })[];
  /** The share of unused space in pages and of the history of deleted keys; null unless everything was read. */
  readonly restShare: number | null;
  /** The largest value that was seen, with its prefix; null if there was none. */
  readonly largest: { readonly prefix: string; readonly bytes: number } | null;
}

/** What writes so much. */
export interface CheckTraffic {
  /** A sentence about the prefix or the key that writes most, or why that is unknown. */
  readonly words: string;
  readonly remedy: string | null;
  /** They show who writes there. */
  readonly commands: readonly string[];
  /** For how long nothing was missed, if that is less than was asked for. */
  readonly note: string | null;
  /** The largest first, by bytes, each with its share of them from 0 to 1. */
  readonly prefixes: readonly TrafficRow[];
  /** Single keys that are written again and again, the most frequent first. */
  readonly keys: readonly (Pick<TrafficRow, 'writesPerSec' | 'bytesPerSec'> & { readonly key: string })[];
}

export interface TrafficRow extends Pick<PrefixEvidence, 'prefix' | 'isKind'> {
  readonly writesPerSec: number;
  /** Of these, those that made a new key, and those that deleted one, also by the end of its lease. */
  readonly createsPerSec: number;
  readonly deletesPerSec: number;
  /** Of keys and values. */
  readonly bytesPerSec: number;
  readonly share: number;
}

/** Who uses the members that run on this machine. */
export interface CheckClients {
  /** A sentence about the client that stands out, or why the clients are not known. */
  readonly words: string;
  readonly remedy: string | null;
  /** What could not be seen; null if it was everything. */
  readonly note: string | null;
  /** Those with the largest share of bytes or connections first. */
  readonly clients: readonly ClientRow[];
}

export interface ClientRow {
  /** The name of the member that it is connected to. */
  readonly member: string;
  readonly address: string;
  /** Its name; null if it does not run on this machine. */
  readonly program: string | null;
  /** Of the first process. */
  readonly pid: number | null;
  readonly processes: number | null;
  /** `a proxy`, `probably an API server`; null if nothing tells it. */
  readonly what: string | null;
  readonly connections: number;
  /** Of these, those that were opened while it was watched, and how many others have ended. */
  readonly opened: number;
  readonly ended: number;
  /** What etcd gets from it, and sends to it; null if it is not known. */
  readonly bytesInPerSec: number | null;
  readonly bytesOutPerSec: number | null;
}

export interface CheckTable extends Pick<Table, 'title' | 'columns' | 'rows'> {
  readonly kind: Table['of'];
}

/** One sentence for findings with the same cause. They have the remedies. */
export type CheckCause = Omit<Cause, 'remedy' | 'tells' | 'isNews' | 'parts' | 'holds'>;

/** Scripts read it: a field stays, with its meaning. */
export function checkDocument(answer: Answer): CheckVerdict {
  const { verdict, exitCode, meaning, checkedAt, causes, findings } = answer;
  const { title, of: kind, columns, rows } = blockOf(answer, 'table')!;
  const contents = blockOf(answer, 'contents')?.contents;
  const traffic = blockOf(answer, 'traffic')?.traffic;
  const clients = blockOf(answer, 'clients')?.clients;
  const followUps = answer.blocks.flatMap((each) =>
    each.kind === 'remarks' && each.id === 'follow-ups' ? each.lines : [],
  );
  return {
    ...{ formatVersion: 1, verdict: verdict as CheckWord, exitCode, meaning, checkedAt: checkedAt ?? '' },
    ...(answer.impact && { impact: answer.impact }),
    ...(answer.cuts && { cuts: answer.cuts }),
    causes: causes.map(causeDocument),
    findings: findings.map(findingDocument),
    table: { title, kind, columns, rows },
    ...(contents === undefined ? {} : { contents }),
    ...(traffic === undefined ? {} : { traffic }),
    ...(clients === undefined ? {} : { clients }),
    ...(followUps.length === 0 ? {} : { followUps }),
  };
}

export function findingDocument(whole: ListedFinding): Finding {
  const { fix, problems: _, ...finding } = whole;
  return fix && finding.commands.length > 0 ? { ...finding, fix } : finding;
}

function causeDocument(cause: Cause): CheckCause {
  const { id, trouble = null, members, words, explains, confidence, ruledOut, suspects } = cause;
  const reasons = cause.reasons?.map(({ member, from, id, words, proof, remedy }) => {
    return { member, from, id, words, proof, remedy };
  });
  const optional = { ...(ruledOut && { ruledOut }), ...(suspects && { suspects }), ...(reasons && { reasons }) };
  return { id, trouble, members, words, explains, confidence, ...optional };
}
