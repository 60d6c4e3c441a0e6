/** Judges a result, writes the report and prints the verdict, for `bench run` and `bench report`. */
import { join } from 'node:path';
import { toolName, toolVersion } from '../base/files.ts';
import { shellLine } from '../base/shell-line.ts';
import type { ExperimentOutcome } from '../bench/experiment/experiment.ts';
import { ratiosOf } from '../bench/result/ratios.ts';
import { writeResult } from '../bench/result/result-file.ts';
import { type Controls, formatVersion, type RunFailure, type RunResult } from '../bench/result/result.ts';
import { makeRunDirectory } from '../bench/result/run-directory.ts';
import { curvesOf, summarizeRun } from '../bench/result/run-summary.ts';
import { decidingLoad } from '../checks/decision/bad-moment.ts';
import { failedRound } from '../checks/decision/failed-round.ts';
import { outagesOf } from '../checks/run/outages.ts';
import { jsonSummary } from '../checks/verdicts/json-summary.ts';
import { judgeRun } from '../checks/verdicts/run-verdict.ts';
import { verdictDocument } from '../checks/verdicts/verdict-document.ts';
import { environment } from '../metrics/fingerprint.ts';
import { runJunit } from '../report/junit.ts';
import { renderRun } from '../report/run-text.ts';
import { type Outputs, saved, saveFile, textWidth } from './output.ts';
import { repeatingCommand } from './repeating-command.ts';
import type { Run } from './run-load.ts';
import { overridesAsGiven } from './run-options.ts';

/** The limit for describing the machine. */
const fingerprintMs = 3_000;

/** Writes result.json first, and then shows what follows from it, even if it could not be written. Returns the exit code. */
export async function finishRun(
  run: Run,
  outcome: ExperimentOutcome,
  interrupted: string | null,
  runControls?: (result: RunResult) => Promise<Controls | null>,
): Promise<number> {
  const measured = await resultOf(run, outcome, interrupted);
  const isSaved = await saved('result.json', writeResult(run.directory, measured));
  const controls = isSaved && (await runControls?.(measured));
  const result = controls ? { ...measured, controls } : measured;
  if (controls) await saved('result.json', writeResult(run.directory, result));
  return judgeAndRender(result, run.directory, run.options);
}

export async function resultOf(run: Run, outcome: ExperimentOutcome, interrupted: string | null): Promise<RunResult> {
  const { targets, rounds, failure, pairs } = outcome;
  return {
    formatVersion,
    ...(run.options.name === null ? {} : { name: run.options.name }),
    tool: { name: toolName, version: toolVersion() },
    startedAt: run.startedAt.toISOString(),
    endedAt: new Date().toISOString(),
    command: repeatingCommand(run.words, process.env['npm_command']),
    workload: run.workload,
    workloadFile: run.options.workloadFile,
    overrides: overridesAsGiven(run.options.overrides),
    // Called after the load, because it starts a dozen short processes.
    environment: run.remote?.generator?.environment ?? (await environment(fingerprintMs)),
    targets,
    rounds,
    roundsAsked: run.rounds,
    failure: failure === null || interrupted !== null ? null : withoutCause(failure),
    ratios: ratiosOf(
      targets.flatMap(({ name, confirms }) => (confirms === undefined ? [name] : [])),
      rounds,
    ),
    ...(pairs !== undefined && { pairs, worseMax: run.options.gate?.worseMax, ratios: [] }), // its pairs have the one ratio
    ...(run.search === undefined ? {} : { search: run.search }),
    ...(run.limitLoad && { limitLoad: run.limitLoad }),
    ...(run.stalls && { stalls: run.stalls }),
    interrupted,
  };
}

function withoutCause({ target, round, words, exitCode }: RunFailure): RunFailure {
  return { target, round, words, exitCode };
}

/** In a folder of its own, which `bench report` can read again. Returns the exit code of the verdict. */
export async function showNew(
  result: RunResult,
  { out, name, ...outputs }: Outputs & { readonly out: string; readonly name: string },
): Promise<number> {
  const directory = await makeRunDirectory(out, name, new Date());
  await saved('result.json', writeResult(directory, result));
  return judgeAndRender(result, directory, outputs);
}

/** Writes verdict.json and report.html. Prints the verdict, or with `json` the summary object. */
export async function judgeAndRender(
  result: RunResult,
  directory: string,
  { json, junit, all }: Outputs,
): Promise<number> {
  const summaries = summarizeRun(result);
  const verdict = judgeRun(result, summaries);
  const input = {
    result,
    verdict,
    summaries,
    curves: summaries.map((summary) => curvesOf(result, summary, failedRound(result, summary.target))),
    outages: result.rounds.map(outagesOf),
  };
  const document = verdictDocument(verdict);
  await saveFile(join(directory, 'verdict.json'), `${JSON.stringify(document, null, 2)}\n`);
  if (junit !== null) await saveFile(junit, runJunit(result, verdict, decidingLoad(result, verdict)));
  if (!json) process.stdout.write(renderRun(input, { width: textWidth(), all }));
  const details = repeatingCommand(['report', directory, '--all'], process.env['npm_command']);
  if (!json && !all) process.stdout.write(`\ndetails: ${shellLine(details)}\n`);
  const report = join(directory, 'report.html');
  const { renderHtml } = await import('../report/html.ts'); // takes half a second to load, after the verdict is printed
  const isSaved = await saveFile(report, renderHtml(input));
  if (json) process.stdout.write(`${JSON.stringify(jsonSummary(result, summaries, document, directory))}\n`);
  else if (isSaved) process.stdout.write(`report: ${report}\n`);
  return verdict.exitCode;
}
