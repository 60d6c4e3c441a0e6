/** A source of findings about a live cluster, with what the diagnosis needs to know about them. */
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { MemberArtifacts } from '../../collect/member-artifacts.ts';
import type { Finding } from '../check.ts';
import type { Measurement } from '../diagnosis/causes.ts';

export interface Producer {
  /** `earlier` has the findings of the basic checks and the logs. Evidence of an older version yields no finding, not even a skipped one. */
  findings(evidence: ClusterEvidence, earlier: readonly Finding[], beside: MemberArtifacts): readonly Finding[];
  /** By check id. */
  readonly refinements?: Readonly<Record<string, Refinement>>;
}

/** What the diagnosis needs to know beyond a finding that warns or fails. */
export type Refinement = (evidence: ClusterEvidence, finding: Finding, all: readonly Finding[]) => Partial<Measurement>;
