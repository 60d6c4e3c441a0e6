/** Runs the steps of a suite. A missed threshold does not stop it. An interrupt or an error does, and keeps the finished steps. */
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Failure } from '../../base/failure.ts';
import { runningBuild } from '../../base/files.ts';
import type { RunResult } from '../../bench/result/result.ts';
import { dropIfEmpty } from '../../bench/result/run-directory.ts';
import { type IdleTests, type SuiteDocument, suiteFormatVersion, type SuiteResult } from '../../bench/result/suite.ts';
import { hasHeld } from '../../checks/verdict.ts';
import { judgeRun } from '../../checks/verdicts/run-verdict.ts';
import { diskWindows, makeTestDirectory, testHost, withDirectory } from '../../collect/host-test.ts';
import { text } from '../../troubles/text/suite.gen.ts';
import { execute, type Save } from './execute.ts';
import type { RunContext, Watchers } from './load.ts';
import type { RunPlan } from './plan.ts';
import type { RunOptions } from './request.ts';
import type { PlannedStep, SuitePlan } from './suite-plan.ts';

interface Savers {
  readonly run: Save;
  /** After each step, so that even a killed suite can be reported. */
  readonly suite: (result: SuiteResult) => Promise<unknown>;
}

export async function executeSuite(
  plan: SuitePlan,
  context: RunContext,
  watchers: Watchers,
  save: Savers,
): Promise<SuiteResult> {
  const { events, interrupts } = watchers;
  const runs = new Map<string, RunResult>();
  const result = { ...emptyResult(plan, context), runs };
  for (const [i, step] of plan.steps.entries()) {
    const outcome = result.steps[i]!;
    try {
      if (step.needs !== undefined && !hasPassed(runs.get(step.needs))) {
        outcome.skipped = text.skipped.needs({ step: step.needs });
      } else {
        events.log.info(`step ${i + 1} of ${plan.steps.length}: ${step.name}`);
        if (step.run === null) result.idle = await testIdle(step, plan, context, interrupts.stop);
        else runs.set(step.name, await runStep(step, step.run, runs, { context, watchers, save: save.run }));
        outcome.skipped = null;
        result.failure = runs.get(step.name)?.failure ?? null;
      }
    } catch (thrown) {
      if (!(thrown instanceof Failure) && !interrupts.stop.aborted) throw thrown;
      if (thrown instanceof Failure && !interrupts.stop.aborted)
        result.failure = { words: thrown.line, exitCode: thrown.exitCode };
    }
    Object.assign(result, { endedAt: new Date().toISOString(), interrupted: interrupts.reason });
    await save.suite(result);
    if (result.interrupted !== null || result.failure !== null) break;
  }
  return result;
}

function emptyResult(
  { suite, request, steps, load, neededPerSec }: SuitePlan,
  { startedAt, remote }: RunContext,
): SuiteDocument {
  const { command, testbedFlags, options } = request;
  return {
    formatVersion: suiteFormatVersion,
    tool: runningBuild(),
    ...{ name: suite.name, label: options.name, limits: suite.limits, binding: suite.binding },
    ...{ command, testbedFlags, load, neededPerSec, idle: null, interrupted: null, failure: null },
    startedAt: startedAt.toISOString(),
    endedAt: startedAt.toISOString(),
    isQuick: options.overrides.quick,
    isEtcd: steps.some(({ run }) => run?.targets[0]!.kind === 'etcd'),
    placement: remote?.survey ?? null,
    steps: steps.map(({ name }) => ({ name, skipped: text.skipped.stopped })),
  };
}

function hasPassed(result: RunResult | undefined): boolean {
  return result !== undefined && hasHeld(judgeRun(result).verdict);
}

async function testIdle(
  { durationMs }: PlannedStep,
  { request }: SuitePlan,
  { remote }: RunContext,
  signal: AbortSignal,
): Promise<IdleTests> {
  const tests = await (remote?.testIdle(durationMs!, signal) ?? testThisHost(request.options, durationMs!, signal));
  signal.throwIfAborted();
  return tests;
}

async function testThisHost(
  { dataDirectory, out }: RunOptions,
  durationMs: number,
  signal: AbortSignal,
): Promise<IdleTests> {
  const directory = await makeTestDirectory(dataDirectory ?? out);
  try {
    const test = await testHost(directory, durationMs / diskWindows, signal);
    return { hosts: [withDirectory(test, dirname(directory))], links: [] };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function runStep(
  { name }: PlannedStep,
  plan: RunPlan,
  earlier: ReadonlyMap<string, RunResult>,
  { context, watchers, save }: { readonly context: RunContext; readonly watchers: Watchers; readonly save: Save },
): Promise<RunResult> {
  const directory = join(context.directory, name);
  await mkdir(directory);
  // One proven cause is enough, and a lack of headroom only warns.
  const runsControls =
    plan.options.runsControls && name !== 'headroom' && ![...earlier.values()].some(({ controls }) => controls);
  const placed = {
    ...plan,
    ...(context.remote && plan.placeOn(context.remote)),
    options: { ...plan.options, runsControls },
  };
  const run = { ...placed, ...context, directory, startedAt: new Date() };
  return (await execute(run, watchers, save).finally(() => dropIfEmpty(directory))).result;
}
