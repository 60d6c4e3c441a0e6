/** What a run and a suite open before their first load, and close after their last. */
import { orAborted } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import { connectionLost } from '../base/rpc.ts';
import type { Setup } from '../bench/remote/shell.ts';
import type { User } from '../client/token-source.ts';
import type { RemoteRun } from '../library/run/load.ts';
import { checkPlan, type RunPlan } from '../library/run/plan.ts';
import type { KubeOptions, PlacementOptions } from '../library/run/request.ts';
import { downloadTargets } from './download-etcd.ts';
import { interrupted, type Interrupts } from './interrupts.ts';
import { isConfirmed } from './neighbours.ts';
import { Progress } from './progress.ts';

type Cleanup = () => Promise<void>;

export interface Session {
  readonly defer: Setup['defer'];
  /** Sets up the hosts of `--ssh` or `--kube`; undefined without them. */
  readonly connect: () => Promise<RemoteRun | undefined>;
}

/** All plans have the same targets and placement. Returns the exit code of `use`. */
export async function withSession(
  plans: readonly RunPlan[],
  { user, interrupts }: { readonly user: User | null; readonly interrupts: Interrupts },
  use: (session: Session) => Promise<number>,
): Promise<number> {
  // Until here a signal just ends the process. There is nothing to clean up, and reading a file may block.
  interrupts.watch();
  const [{ placement, options }, signal] = [plans[0]!, interrupts.stop];
  const cleanups: Cleanup[] = [];
  const defer = (cleanup: Cleanup): void => void cleanups.push(cleanup);
  const download = () => downloadTargets(options.targets, options.upgrade?.to ?? [], signal);
  let remote: RemoteRun | undefined;
  const connect = async () => {
    if (placement !== null) remote = await openHosts(placement, plans, { signal, defer });
    remote?.lost.addEventListener('abort', () => interrupts.note(connectionLost));
    return remote;
  };
  try {
    for (const plan of plans) await checkPlan(plan, { user, signal, download });
    // Whatever else went wrong follows from a lost host.
    return await use({ defer, connect }).finally(() => remote?.lost.throwIfAborted());
  } finally {
    await cleanUp(cleanups).finally(() => interrupts.release());
  }
}

/** In reverse order, and each one even if another throws. */
async function cleanUp(cleanups: Cleanup[]): Promise<void> {
  try {
    await cleanups.pop()?.();
  } finally {
    if (cleanups.length > 0) await cleanUp(cleanups);
  }
}

async function openHosts(
  options: PlacementOptions,
  plans: readonly RunPlan[],
  { signal, defer }: Pick<Setup, 'signal' | 'defer'>,
): Promise<RemoteRun> {
  const { openTestbed } = await import('../library/run/testbed.ts');
  const progress = new Progress();
  defer(async () => progress.clear());
  const setup: Setup = {
    ...{ signal, defer },
    onProgress: (status) => progress.status(status),
    warn: (line) => progress.line(`warning: ${line}`),
    confirm: async (statement) => {
      progress.clear();
      if (options.isConfirmed) progress.line(statement);
      else if (!(await isConfirmed(`${statement}.\nContinue?`)))
        throw new Failure('NOT_CONFIRMED', statement, { remedy: 'add --yes to go ahead' });
    },
  };
  const remote = await orAborted(openTestbed(options, plans, setup), signal).finally(() => progress.clear());
  if (remote === null) throw interrupted();
  return remote;
}

/** For `--kube --manifest`. Returns the exit code. */
export async function printManifest(options: KubeOptions, plans: readonly RunPlan[]): Promise<number> {
  const { podPlanOf } = await import('../library/run/testbed.ts');
  const { podManifest } = await import('../bench/remote/pod-manifest.ts');
  process.stdout.write(podManifest(podPlanOf(options, plans)));
  return 0;
}
