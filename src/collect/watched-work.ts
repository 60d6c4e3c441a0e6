/**
 * What members do between the looks of a check that is repeated. It writes nothing to etcd's log, so it learns how long a sync takes
 * from what others write: a look without writes says nothing, and is no good news.
 */
import { sum } from '../base/sum.ts';
import type { Exposition } from '../metrics/exposition.ts';
import type { ClusterEvidence, WorkEvidence } from './cluster-evidence.ts';
import { workSince } from './metrics-digest.ts';
import { found } from './seen.ts';

/** Fewer are left for the next look: one that is slow or refused happens by chance. */
const syncsMin = 2;
const writesMin = 3;

export class WatchedWork {
  /** The page with which the next one is compared, by the id of its member. */
  readonly #bases = new Map<string, Exposition>();
  readonly #works = new Map<string, WorkEvidence>();

  /** `page` is null if the scrape has failed. */
  add(id: string, page: Exposition | null): void {
    this.#works.delete(id);
    if (page === null) return;
    const base = this.#bases.get(id);
    const work = base === undefined ? null : workSince(base, page);
    if (work !== null) this.#works.set(id, work);
    if (work === null || !isTooLittle(work)) this.#bases.set(id, page);
  }

  /** The last look tells nothing about what comes next. */
  forget(): void {
    this.#works.clear();
  }

  /** The evidence of an earlier check, with what the last look has seen in place of its own scrapes. */
  in(evidence: ClusterEvidence): ClusterEvidence {
    const members = evidence.members.map((member) => ({ ...member, scrapes: [] }));
    return this.#with({ ...evidence, members }, (work) => [work]);
  }

  /** The same for a check that comes after the look. What it has seen itself of the disk is newer, if that was enough. */
  before(evidence: ClusterEvidence): ClusterEvidence {
    return this.#with(evidence, (work, own) => {
      const syncs = sum(own, ({ walFsync }) => walFsync?.count ?? 0);
      return syncs < syncsMin ? [work] : own.map((look, i) => ({ ...look, writes: i === 0 ? work.writes : [] }));
    });
  }

  #with(
    evidence: ClusterEvidence,
    lately: (work: WorkEvidence, own: readonly WorkEvidence[]) => readonly WorkEvidence[],
  ): ClusterEvidence {
    const members = evidence.members.map((member) => {
      const [work, { value: metrics }] = [this.#works.get(member.id), member.metrics];
      if (work === undefined || metrics === null) return member;
      return { ...member, metrics: found({ ...metrics, lately: lately(work, metrics.lately ?? []) }) };
    });
    return { ...evidence, members };
  }
}

function isTooLittle({ walFsync, writes }: WorkEvidence): boolean {
  const [syncs, calls] = [walFsync?.count ?? 0, sum(writes, ({ count }) => count)];
  return syncs + calls > 0 && syncs < syncsMin && calls < writesMin;
}
