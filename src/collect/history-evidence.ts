/** What Prometheus knows about the last week of a cluster. */

/** The worst hour of the last week for each figure; null if Prometheus has no values. */
export interface HistoryEvidence {
  /** p99. */
  readonly walFsyncMs: HourEvidence | null;
  readonly backendCommitMs: HourEvidence | null;
  readonly leaderChanges: HourEvidence | null;
  /** The growth of the database's used part. */
  readonly bytesPerDay: number | null;
  /** The time over which it grew so. */
  readonly growthHours: number | null;
  /** The revision fell, as after a restore; null if it never did. */
  readonly revisionFall: RevisionFallEvidence | null;
  /** Why queries have no answer, by the id of the check that needs them; `prometheus` if none has one. */
  readonly failed: Readonly<Record<string, string>>;
  /** The same as kinds. Bundles of older releases do not have it. */
  readonly faults?: Readonly<Record<string, QueryFault>>;
}

/** `path`: no Prometheus answers there. `limit`: the query was too much for it. */
export type QueryFault = 'login' | 'unscraped' | 'noMetric' | 'certificate' | 'limit' | 'path' | 'unreached';

export interface RevisionFallEvidence {
  readonly from: number;
  readonly to: number;
  readonly endedAt: string;
}

export interface HourEvidence {
  /** The name of the member. */
  readonly member: string;
  readonly value: number;
  readonly endedAt: string;
}
