/** What the reports of a suite show. */
import type { Answer } from '../answer.ts';
import type { Finding } from '../check.ts';
import type { Requirements } from '../verdict.ts';
import type { Ceiling } from './ceiling.ts';
import type { Criterion } from './criterion.ts';
import type { TestedLoad } from './tested-loads.ts';

export interface SuiteVerdict extends Answer {
  readonly verdict: 'PASS' | 'MEASURED' | 'FAIL' | 'INCONCLUSIVE' | 'INTERRUPTED';
  /** The columns of the criteria. */
  readonly hosts: readonly string[];
  readonly criteria: readonly Criterion[];
  readonly loads: readonly TestedLoad[];
  /** The id of the criterion that the headline is about. */
  readonly deciding: string | null;
  readonly hostFindings: readonly (readonly Finding[])[];
  /** About the members' settings. Missing if there is nothing to say. */
  readonly serverNotes?: readonly string[];
  /** A sentence for each `--resume`. */
  readonly resumptions: readonly string[];
  /** Only of a pass. */
  readonly ceiling: Ceiling | null;
  /** The requests of the load, in words. Empty unless the steps sent a single load. */
  readonly scope: readonly string[];
  /** These two only if etcd passed, with a single load. */
  readonly specification: (Requirements & { readonly flags: readonly string[] }) | null;
  readonly purchase: Purchase | null;
}

export type Quantity =
  'cores' | 'memoryGib' | 'diskGib' | 'fsyncP99Ms' | 'writeIops' | 'diskMegabytes' | 'networkMegabits';

export interface Purchase {
  /** By the busiest member, at its peak. */
  readonly used: Readonly<Record<Quantity, number | null>>;
  /** For each host. It is enough for `Requirements.recommended`, and for the host checks. */
  readonly buy: Readonly<Record<Quantity, number>>;
  /** The values of `buy` that are only minimums, because the run gave no recommendation for them. */
  readonly unsized: readonly Quantity[];
  /** The weakest of the tested hosts. */
  readonly has: Readonly<Record<Quantity, number | null>>;
  /** The values of `has` that were not measured up to their limit. */
  readonly lowerBounds: readonly Quantity[];
  /** What the other processes of a Kubernetes control plane need on the same host. Null for other loads. */
  readonly controlPlane: { readonly cores: number; readonly memoryGib: number; readonly isLeast: boolean } | null;
}
