/** `bench run`, from its flags to its exit code. Each step has a file of its own. */
import { tmpdir } from 'node:os';
import { connectionLost } from '../base/rpc.ts';
import type { ThreadPool } from '../bench/load/load-threads.ts';
import { dropIfEmpty, makeRunDirectory } from '../bench/result/run-directory.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { printLine } from './output.ts';
import { Progress } from './progress.ts';
import { channelOf, experimentEvents, type Run } from './run-load.ts';
import { tellBeforehand } from './run-notices.ts';
import { checkPlan, planRun, type RunPlan } from './run-plan.ts';
import { ask } from './run-questions.ts';

/** `pool` has the threads for the load. Returns the exit code. */
export async function runCommand(typed: Typed, interrupts: Interrupts, pool: ThreadPool): Promise<number> {
  const plan = await planRun(typed);
  if (plan.placement?.kind === 'kubernetes' && typed.flags.has('manifest')) {
    process.stdout.write((await import('./run-placement.ts')).manifestFor(plan.placement, plan));
    return 0;
  }
  // Until here a signal just ends the process. There is nothing to clean up, and reading a file may block.
  interrupts.watch();
  const ends: End[] = [];
  try {
    await checkPlan(plan, interrupts.stop);
    const run = await open(plan, pool, ends, interrupts.stop);
    if (plan.placement === null) return await measureAndTell(run, interrupts);
    const { openPlacement } = await import('./run-placement.ts');
    const remote = await openPlacement(plan.placement, plan, {
      signal: interrupts.stop,
      defer: (end) => ends.push(end),
    });
    remote.lost.addEventListener('abort', () => interrupts.note(connectionLost));
    // Whatever else went wrong follows from a lost host.
    return await measureAndTell({ ...run, ...plan.placeOn(remote), remote }, interrupts).finally(() =>
      remote.lost.throwIfAborted(),
    );
  } finally {
    await endAll(ends).finally(() => interrupts.release());
  }
}

/** Closes or removes something that a run has opened. */
type End = () => Promise<void>;

/** What a run needs beside its targets. The address comes first: if it is in use, nothing is written. */
async function open(plan: RunPlan, pool: ThreadPool, ends: End[], signal: AbortSignal): Promise<Run> {
  const { options, experiment: asked, workload, user } = plan;
  const address = options.metricsListen;
  const metrics = address && (await (await import('./metrics-listener.ts')).MetricsListener.bind(address));
  if (metrics !== null) ends.push(() => metrics.close());
  const run = { ...plan, pool, metrics, startedAt: new Date() };
  if (options.part === null) {
    const directory = await makeRunDirectory(options.out, workload.name, run.startedAt);
    ends.push(() => dropIfEmpty(directory));
    return { ...run, directory };
  }
  const part = await (await import('./run-part.ts')).joinParts(options, channelOf(options), { asked, user, signal });
  ends.push(() => part.close());
  return { ...run, part, directory: tmpdir() }; // a part saves nothing, and its folder only says on which disk it is
}

/** The last one first, and each whatever became of the others. */
async function endAll(ends: End[]): Promise<void> {
  try {
    await ends.pop()?.();
  } finally {
    if (ends.length > 0) await endAll(ends);
  }
}

async function measureAndTell(run: Run, interrupts: Interrupts): Promise<number> {
  const terminal = new Progress();
  // What a pod prints has a limit, and shall be what it has measured.
  const events = experimentEvents(terminal, run.options.json || (run.part !== undefined && !process.stderr.isTTY));
  const meters = await run.metrics?.serve(run);
  await tellBeforehand(run, events.log, interrupts);
  const { outcome: all, ...found } = await ask(run, { meters, events, interrupts }).finally(() => terminal.clear());
  // The last round cannot tell a lost connection from a failed member.
  const outcome = run.remote?.lost.aborted ? { ...all, rounds: all.rounds.slice(0, -1), failure: null } : all;
  if (outcome.rounds.length === 0) run.remote?.lost.throwIfAborted();
  if (run.part !== undefined)
    return (await import('./run-part.ts')).finishPart(run, run.part, outcome, interrupts.reason);
  const { finishRun } = await import('./run-finish.ts'); // only now, because it takes long
  const { runControls } = await import('./run-controls.ts');
  const finished = { ...run, ...found };
  const exitCode = await finishRun(finished, outcome, interrupts.reason, (result) =>
    runControls(finished, result, events, interrupts).finally(() => terminal.clear()),
  );
  if (outcome.failure !== null) printLine(outcome.failure.cause.line);
  return exitCode;
}
