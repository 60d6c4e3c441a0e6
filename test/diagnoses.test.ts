/**
 * The exit code, problems and members of every case in the corpora, without any sentence. A change of the diagnosis shows up as
 * a diff of the golden file, which must be explained. Rewrite it with `npx vitest run --project unit test/diagnoses.test.ts -u`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { filesIn } from '../src/archive/tar.ts';
import type { RunResult } from '../src/bench/result/result.ts';
import type { Answer } from '../src/checks/answer.ts';
import { checkDocument } from '../src/checks/check-verdict.ts';
import { judgeCluster } from '../src/checks/verdicts/cluster-verdict.ts';
import { type Evidence, judgeEvidence } from '../src/checks/evidence/evidence.ts';
import { judgeMachine } from '../src/checks/machine/machine-verdict.ts';
import { judgeRun } from '../src/checks/verdicts/run-verdict.ts';
import { LogStoryReader } from '../src/logs/story.ts';
import { lateCases, refusalCases, runWith } from './checks/cause-cases.ts';
import { clientCases } from './checks/client-cases.ts';
import { clusterCases } from './checks/cluster-cases.ts';
import { configCases, verdictOn } from './checks/config-cases.ts';
import { machineCases } from './checks/machine-cases.ts';
import { quorumCases } from './checks/quorum-cases.ts';
import { checkCases, run, verdictCases } from './checks/run-cases.ts';
import { toldOf } from './tools/told.ts';

/** Some log formats have no year. */
const savedMs = Date.UTC(2026, 11, 31);

type Files = ReadonlyMap<string, string>;

function describeCause(id: string, problem: string | null | undefined, members: readonly string[]): string {
  return `${id}${problem && problem !== id ? `/${problem}` : ''}${members.length === 0 ? '' : `(${members.join()})`}`;
}

function ofAnswer(answer: Answer): string {
  const { exitCode, causes } = checkDocument(answer);
  return [exitCode, ...causes.map(({ id, trouble, members }) => describeCause(id, trouble, members))].join(' ');
}

function ofLogs(files: Files): string {
  const reader = new LogStoryReader();
  for (const [name, text] of files) if (name.endsWith('.log')) text.split('\n').forEach(reader.file(name, savedMs));
  const { exitCode, causes } = toldOf(reader.story);
  return [
    exitCode,
    ...causes.map(({ id, trouble, member }) => describeCause(id, trouble, member ? [member] : [])),
  ].join(' ');
}

function ofRun(result: RunResult): string {
  const { exitCode, targets } = judgeRun(result);
  const causes = targets.flatMap((target) => target.causes);
  return [exitCode, ...causes.map(({ id, members }) => describeCause(id, null, members))].join(' ');
}

/** The files of an archive, by directory. */
function directoriesIn(path: string): readonly [string, Files][] {
  const directories = new Map<string, Map<string, string>>();
  for (const { name, content } of filesIn(brotliDecompressSync(readFileSync(new URL(path, import.meta.url))))) {
    const [, directory = '', file = ''] = /^(.*)\/(.*)$/.exec(name) ?? [];
    directories.set(directory, (directories.get(directory) ?? new Map<string, string>()).set(file, content.toString()));
  }
  return [...directories];
}

it('are in the golden file', async () => {
  const logFolder = new URL('golden/released/logs/', import.meta.url);
  const incidents = directoriesIn('incidents/cases.tar.br');
  const lines = [
    ...[...clusterCases, ...quorumCases, ...clientCases].map(
      ({ what, evidence }) => `cluster, ${what}: ${ofAnswer(judgeCluster(evidence))}`,
    ),
    ...machineCases.map(({ what, evidence }) => `host, ${what}: ${ofAnswer(judgeMachine(evidence))}`),
    ...(await Promise.all(
      configCases.map(async ({ what, text }) => `configuration, ${what}: ${ofAnswer(await verdictOn(text))}`),
    )),
    ...readdirSync(logFolder).map(
      (name) => `log, ${name}: ${ofLogs(new Map([[name, readFileSync(new URL(name, logFolder), 'utf8')]]))}`,
    ),
    ...[...directoriesIn('logs/recorded/incidents.tar.br'), ...incidents].map(
      ([title, files]) => `logs, ${title}: ${ofLogs(files)}`,
    ),
    ...incidents.flatMap(([title, files]) => {
      const evidence = files.get('evidence.json');
      return evidence === undefined
        ? []
        : [`bundle, ${title}: ${ofAnswer(judgeEvidence(JSON.parse(evidence) as Evidence))}`];
    }),
    ...verdictCases.map(({ what, changes }) => `run, ${what}: ${ofRun(run(changes))}`),
    ...checkCases.map(({ id, what, changes }) => `run, ${id} ${what}: ${ofRun(run(changes))}`),
    ...lateCases.map(({ what, scene }) => `late requests, ${what}: ${ofRun(runWith(scene))}`),
    ...refusalCases.map(
      ({ code, message }) =>
        `rejected requests, "${message}": ${ofRun(runWith({ failures: [{ code, message, count: 9 }] }))}`,
    ),
  ];
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('golden/diagnoses.txt');
});
