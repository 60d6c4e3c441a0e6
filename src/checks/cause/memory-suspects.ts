/** Suspects major page faults. The database is memory-mapped, so a page that has left the page cache blocks whoever reads it. */
import { sum } from '../../base/sum.ts';
import type { ProcessUsage } from '../../bench/result/process-usage.ts';
import { increments } from '../../bench/result/server-summary.ts';
import { text } from '../../troubles/text/run-causes.gen.ts';
import { overlaps, samplesOf, type Span } from '../run/span.ts';
import { type CauseContext, mayHaveLed, memberName, shortage, type Suspect } from './suspect.ts';

/** A lower bound of the time that a major fault takes: one read from a fast NVMe disk. */
export const faultMs = 0.05;
/** Fewer faults occur whenever a process touches new code or data. */
const faultsPerSecMin = 500;

/** The major page faults of a member between its scrapes. */
export function faultsOf({ rounds }: CauseContext, endpoint: string): readonly (Span & { readonly count: number })[] {
  return rounds.flatMap((round) => {
    const steps = increments(samplesOf(round, endpoint), 'majorFaultsTotal');
    return steps.map(({ by: count, ...span }) => ({ ...span, round: round.round, count }));
  });
}

export function pageFaults(context: CauseContext): readonly Suspect[] {
  return context.target.endpoints.flatMap((endpoint) => {
    const paging = faultsOf(context, endpoint).filter(
      ({ fromMs, toMs, count }) => count * 1e3 >= faultsPerSecMin * (toMs - fromMs),
    );
    const faults = sum(paging, (step) => (overlaps(step, context.trouble) ? step.count : 0));
    const values = { member: memberName(context, endpoint), faults, limitBytes: limitHit(context, endpoint)?.bytes };
    const waits = paging.map((step) => ({ ...step, waitMs: step.count * faultMs }));
    return shortage(context, waits, {
      id: 'page-faults',
      member: endpoint,
      led: mayHaveLed(context, endpoint),
      words: ({ when }) => text.pageFaults.cause({ ...values, when }),
      remedy: memoryRemedy(context, endpoint),
    });
  });
}

/** Never advises mlock under a memory limit, where locked pages would get the member OOM-killed. */
export function memoryRemedy(context: CauseContext, endpoint: string): string {
  const limit = limitHit(context, endpoint);
  if (limit !== undefined) return text.pageFaults.raiseLimit(limit);
  const canLock = context.target.kind !== 'embedded' && limitsOf(context, endpoint).length === 0;
  return text.pageFaults.keepCached({ flag: canLock ? mlockFlag(context.summary.server.version) : null });
}

function mlockFlag(version: string | null): string | null {
  if (version === null || /^3\.[0-4]\./.test(version)) return null;
  return version.startsWith('3.5.') ? '--experimental-memory-mlock' : '--memory-mlock';
}

type MemoryLimit = NonNullable<ProcessUsage['memoryLimit']>;

function limitHit(context: CauseContext, endpoint: string): MemoryLimit | undefined {
  return limitsOf(context, endpoint).find(({ hits }) => hits > 0);
}

function limitsOf({ rounds }: CauseContext, endpoint: string): readonly MemoryLimit[] {
  const series = rounds.flatMap(({ server }) => server.series.filter((each) => each.endpoint === endpoint));
  return series.flatMap(({ process = [] }) => process.flatMap(({ memoryLimit }) => memoryLimit ?? []));
}
