/** `bench run --to NEW --data NAME=DIR`: what goes together with an upgrade, and the start in a network namespace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { usage } from '../base/failure.ts';
import { readCopies } from '../bench/targets/copies.ts';
import { hasLeftNetwork, isolation, OwnNetwork } from '../bench/targets/own-network.ts';
import type { Target } from '../bench/targets/target.ts';
import { upgradeTargets } from '../bench/targets/upgrade-targets.ts';
import { isUpgrade, withUpgrade } from '../bench/workload/upgrade-event.ts';
import { type EventAction, type Experiment, networkOf } from '../bench/workload/workload.ts';
import { downloadTargets } from './download-etcd.ts';
import type { Typed, TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import type { RunOptions } from './run-options.ts';

/** More are a mistake: there are four minor releases. */
const stepsMax = 8;
/** For a step, and for what follows the last one. An etcd with watchers takes 7 s to stop. */
const stepMs = 120_000;
const takesMemberAway: readonly EventAction[] = ['kill', 'stop', 'pause', 'wipe', 'cut'];

/** Throws a Failure USAGE, before anything is asked or started. */
export function checkUpgradeFlags(flags: TypedFlags): void {
  const steps = flags.all('to').length;
  if (steps === 0)
    throw usage(`--${flags.has('data') ? 'data' : 'raft-snapshot'} applies only to an upgrade rehearsal`, addTo);
  if (steps > stepsMax) throw usage(`--to is given ${steps} times`, `use at most ${stepsMax} upgrade steps`);
  if (flags.has('endpoints'))
    throw usage(
      '--to applies only to servers that bench starts',
      'use --target etcd@OLD to rehearse, or bench fix upgrade for the steps to upgrade a live cluster',
    );
  const others = ['search', 'part', 'parts', 'manifest', 'disk', ...(flags.has('data') ? ['metrics-listen'] : [])];
  const other = others.find((name) => flags.has(name));
  if (other !== undefined)
    throw usage(`--${other === 'metrics-listen' ? 'data' : 'to'} cannot be used with --${other}`, `remove --${other}`);
}

const addTo = 'add --to /path/to/the/new/etcd or --to VERSION';

/** The experiment with an upgrade in its load, and its targets. Throws a Failure. */
export async function plannedUpgrade(
  asked: Experiment,
  { targets, upgrade, out, overrides }: RunOptions,
): Promise<{ readonly asked: Experiment; readonly targets: readonly Target[] }> {
  if (upgrade === null)
    throw usage(`the workload ${asked.workload.name} upgrades the members and needs the new binary`, addTo);
  if (asked.variants.length > 0 || asked.goal !== null)
    throw usage('--to needs a workload without variants or a goal', 'use the workload upgrade or s');
  const other = asked.workload.events.find((event) => !isUpgrade(event) && takesMemberAway.includes(event.action));
  if (other !== undefined)
    throw usage(
      `the event "do: ${other.action}" cannot be used in an upgrade, which already stops one member at a time`,
      'use the workload upgrade',
    );
  const { to, data, forcesSnapshots } = upgrade;
  const workload = withUpgrade(asked.workload, overrides.duration === null ? (to.length + 1) * stepMs : 0);
  if (data.length > 0 && networkOf(workload) !== null)
    throw usage(
      '--data cannot be used with simulated network faults or delays between members',
      'use a workload without them',
    );
  const copies = data.length === 0 ? null : await readCopies(data, out);
  if (copies?.isAlone === true && (to.length > 1 || forcesSnapshots))
    throw usage(
      'the data of a single member of a larger cluster can only show whether the next version starts',
      'pass --data for every member, or use a single --to without --raft-snapshot',
    );
  const network = copies === null ? null : await OwnNetwork.open(copies.copies.flatMap(({ peerUrls }) => peerUrls));
  return { asked: { ...asked, workload }, targets: upgradeTargets(targets, { to, forcesSnapshots, copies }, network) };
}

/** Whether the command has copies, and is not yet in their network. */
export function leavesNetwork(flags: TypedFlags): boolean {
  return flags.has('data') && !hasLeftNetwork();
}

/** Runs the same command in a network namespace, and returns its exit code. */
export async function runInOwnNetwork({ words: typed, flags }: Typed, interrupts: Interrupts): Promise<number> {
  const { words, env } = await isolation();
  const [program, ...first] = words;
  interrupts.watch();
  try {
    // No mirror is reachable from the namespace.
    await downloadTargets(flags.all('target'), flags.all('to'), interrupts.stop);
    const child = spawn(program!, [...first, process.execPath, process.argv[1]!, ...typed], { env, stdio: 'inherit' });
    for (const signal of [interrupts.stop, interrupts.abandon]) {
      signal.addEventListener('abort', () => child.kill(interrupts.reason === 'SIGINT' ? 'SIGINT' : 'SIGTERM'));
    }
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return code ?? 128 + constants.signals[signal];
  } finally {
    interrupts.release();
  }
}
