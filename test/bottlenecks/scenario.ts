/** Draws the limits of a run from a seed, and judges an intervention. */
import { createRandom } from '../../src/base/random.ts';
import type { TargetDocument } from '../../src/checks/verdicts/verdict-document.ts';

export const resources = ['cpu', 'iops', 'bandwidth', 'memory', 'rtt', 'clients'] as const;
export type Resource = (typeof resources)[number];

/** Per member: cores, writes/s, bytes/s and bytes of page cache. The round trip is in ms. */
export type Limits = Partial<Record<Resource, number>>;

export interface Scenario {
  readonly server: 'etcd' | 'embedded';
  readonly members: number;
  /** Mostly reads of a preloaded database. Puts alone hardly use the page cache. */
  readonly reads: boolean;
  readonly limits: Limits;
}

/** Tight enough that most draws fail the workload on two cores. */
const ranges: Record<Resource, readonly [number, number]> = {
  cpu: [0.04, 0.16],
  iops: [10, 60],
  bandwidth: [300e3, 2e6],
  memory: [4e6, 10e6],
  rtt: [50, 160],
  clients: [1, 2],
};

export function drawScenario(seed: number): Scenario {
  const random = createRandom(seed);
  const left = [...resources];
  const limits: Limits = {};
  for (let count = 1 + random.below(2); count > 0; count--) {
    const resource = left.splice(random.below(left.length), 1)[0]!;
    const [min, max] = ranges[resource];
    const value = min * (max / min) ** random.float();
    limits[resource] = resource === 'cpu' ? Number(value.toFixed(2)) : Math.round(value);
  }
  const server = random.below(2) === 0 ? 'etcd' : 'embedded';
  return { server, members: random.below(2) === 0 ? 1 : 3, reads: 'memory' in limits, limits };
}

/** What the remedy of each cause tells the user to relieve. */
export const resourcesByCause: Readonly<Record<string, readonly Resource[]>> = {
  'cpu-quota': ['cpu'],
  'disk-iops': ['iops'],
  'disk-bandwidth': ['bandwidth'],
  'wal-fsync-latency': ['iops', 'bandwidth'],
  'backend-commit-latency': ['iops', 'bandwidth'],
  'page-faults': ['memory'],
  network: ['rtt'],
  'peer-latency': ['rtt'],
  clients: ['clients'],
};

/** Null if the cause names nothing that the scenario limits, which counts as a miss. */
export function relieve(scenario: Scenario, cause = ''): Scenario | null {
  const named: readonly string[] = resourcesByCause[cause] ?? [];
  if (!named.some((resource) => resource in scenario.limits)) return null;
  const kept = Object.entries(scenario.limits).filter(([resource]) => !named.includes(resource));
  return { ...scenario, limits: Object.fromEntries(kept) };
}

const clearFactor = 1.25;

/** The first failing measure is throughput, or else p99. It must improve by a quarter, or by a tenth if it then passes. */
export function judgeRelief(before: TargetDocument, after: TargetDocument) {
  const { id, figure } = before.findings.find(({ status, figure }) => status === 'fail' && figure)!;
  const relieved = after.findings.find((each) => each.id === id)!;
  const gain = (relieved.figure!.measured! / figure!.measured!) ** (figure!.bound === 'min' ? 1 : -1);
  return { measure: id, gain, helped: gain >= (relieved.status === 'pass' ? 1.1 : clearFactor) };
}
