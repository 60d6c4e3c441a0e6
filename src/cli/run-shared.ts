/**
 * The notices and the confirmation prompt that `bench run --endpoints` shows before it sends load to a user's cluster.
 */
import { ExitCode, Failure } from '../base/failure.ts';
import { sum } from '../base/sum.ts';
import type { ClusterNews } from '../bench/experiment/round-cluster.ts';
import { plannedBytes } from '../bench/plan/planned-bytes.ts';
import type { Log } from '../bench/targets/target.ts';
import { peakRate, type Workload } from '../bench/workload/workload.ts';
import { runFixLine } from '../checks/fix-line.ts';
import { loadClasses } from '../collect/machine-evidence.ts';
import type { Run } from '../library/run/load.ts';
import { text } from '../troubles/text/guard.gen.ts';
import { isConfirmed } from './neighbours.ts';
import type { RunProgress } from './progress.ts';

/** The most that a load may write to count as light. It is a little more than workload `s` writes. */
const lightBytesMax = 32 * 2 ** 20;

/**
 * Returns the callback for the start of each round, which acts once for each cluster. It warns about keys that killed
 * runs have left (`dead`), asks before a heavy load on a cluster that others use (`isShared`), and prints the run's key
 * prefix.
 */
export function introduceClusters(run: Run, isAgreed: boolean, terminal: RunProgress, log: Log) {
  const known = new Set<string>();
  const mayAsk = !isAgreed && run.part === undefined && process.stdin.isTTY && process.stderr.isTTY;
  let asking: Promise<unknown> = Promise.resolve(); // `--fail-if-worse` prepares two clusters concurrently
  return async ({ stem, isShared, isGuarded, dead, ...route }: ClusterNews): Promise<void> => {
    const cluster = route.endpoints[0]!;
    if (known.has(cluster)) return;
    known.add(cluster);
    if (dead.length > 0) {
      const prefix = run.options.prefix === null ? [] : ['--prefix', run.options.prefix];
      const command = runFixLine(['leftovers', ...prefix], run.command, route);
      log.warn(text.start.dead({ runs: dead.length, keys: sum(dead, ({ keys }) => keys), command }));
    }
    if (mayAsk && isShared && isHeavy(run)) await (asking = asking.then(() => confirm(run, cluster, terminal)));
    await asking; // wait, or this load's screen would cover the prompt about the other cluster
    log.info(text.start.prefix({ prefix: stem, isGuarded }));
  };
}

function workloadsOf({ targets, workload }: Run): readonly Workload[] {
  return targets.map(({ variant }) => variant?.workload ?? workload);
}

function isSearch({ experiment, parameter }: Run): boolean {
  return Boolean(experiment?.goal) || parameter !== undefined;
}

function isHeavy(run: Run): boolean {
  const isFast = (workload: Workload): boolean =>
    workload.phases.some(({ arrival }) => arrival.model === 'closed') || peakRate(workload) > loadClasses.s.putsPerSec;
  return isSearch(run) || workloadsOf(run).some(isFast) || growthOf(run) > lightBytesMax;
}

/** The most that the run can add to the database; Infinity if only the quota limits it. */
function growthOf(run: Run): number {
  const loads = new Set(workloadsOf(run));
  const planned = isSearch(run) ? Infinity : run.rounds * sum([...loads], (each) => plannedBytes(each, 0) ?? Infinity);
  return Math.min(planned, run.options.maxBytes ?? Infinity);
}

async function confirm(run: Run, cluster: string, terminal: RunProgress): Promise<void> {
  const bytes = growthOf(run);
  const growth = { bytes: bytes > 0 && bytes < Infinity ? bytes : null, isBound: bytes === run.options.maxBytes };
  terminal.clear();
  if (!(await isConfirmed(text.ask.question({ cluster, workload: run.workload.name, ...growth }))))
    throw new Failure('NOT_CONFIRMED', text.ask.declined, {
      exitCode: ExitCode.usage,
      remedy: 'add --yes to go ahead',
    });
}
