/**
 * The exit code, problems and members of every case in the corpora, without any sentence. A change of the diagnosis shows up as
 * a diff of the golden file, which must be explained. Rewrite it with `npx vitest run --project unit test/diagnoses.test.ts -u`.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { filesIn } from '../src/archive/tar.ts';
import { Failure } from '../src/base/failure.ts';
import type { RunResult } from '../src/bench/result/result.ts';
import type { Answer } from '../src/checks/answer.ts';
import { checkDocument } from '../src/checks/check-verdict.ts';
import { judgeCluster } from '../src/checks/verdicts/cluster-verdict.ts';
import { type Evidence, judgeEvidence } from '../src/checks/evidence/evidence.ts';
import { judgeMachine } from '../src/checks/machine/machine-verdict.ts';
import { judgeRun } from '../src/checks/verdicts/run-verdict.ts';
import { readBundle } from '../src/cli/check-bundle.ts';
import { gatherSaved } from '../src/cli/check-saved.ts';
import { checkFlags } from '../src/cli/command-flags.ts';
import { parseWords } from '../src/cli/flags.ts';
import { LogStoryReader } from '../src/logs/story.ts';
import type { Recording } from './causes/period/record.ts';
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

function filesOf(folder: string): readonly (readonly [name: string, content: Buffer])[] {
  const path = join(import.meta.dirname, folder);
  return readdirSync(path).map((name) => [name, readFileSync(join(path, name))]);
}

/** Adds the reasons, because the cause of most faults is just `member-down`. */
function ofEvidence(evidence: Evidence): string {
  const answer = judgeEvidence(evidence);
  const reasons = answer.causes.flatMap((cause) => cause.reasons ?? []).map(({ id, member }) => `${id}(${member})`);
  return reasons.length === 0 ? ofAnswer(answer) : `${ofAnswer(answer)} because ${reasons.join(' ')}`;
}

/** `bench check FILE` */
async function ofSavedFile(content: string | Buffer): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'qb-saved-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'paste.txt');
  writeFileSync(path, content);
  utimesSync(path, new Date(savedMs), new Date(savedMs));
  try {
    return ofEvidence(await gatherSaved({ ...parseWords([path], checkFlags), words: [path] }));
  } catch (thrown) {
    if (thrown instanceof Failure) return String(thrown.exitCode);
    throw thrown;
  }
}

async function savedFileLines(): Promise<readonly string[]> {
  const transcripts = filesOf('outputs/etcdctl/recorded').flatMap(([name, content]) =>
    Array.from(
      content.toString().matchAll(/^=== (\w+)\n((?:(?!===).*\n)*)/gm),
      ([, state, text]) => [`etcdctl ${name} ${state}`, text!] as const,
    ),
  );
  const lines = [];
  for (const [name, content] of [...filesOf('golden/released/logs'), ...transcripts])
    lines.push(`saved file, ${name}: ${await ofSavedFile(content)}`);
  return lines;
}

/** test/kubernetes/remote-checks.ts records `golden/faults`, through `--kube` and `--ssh`. */
function bundleLines(): readonly string[] {
  return ['golden/faults', 'golden/bundles-6', 'golden/bundles-7', 'docs/examples/recorded'].flatMap((folder) =>
    filesOf(folder)
      .filter(([name]) => name.endsWith('.tgz'))
      .map(([name, content]) => `bundle, ${folder}/${name}: ${ofEvidence(readBundle(content, name))}`),
  );
}

function prometheusLines(): readonly string[] {
  return filesOf('causes/period/recordings').flatMap(([name, content]) =>
    (JSON.parse(brotliDecompressSync(content).toString()) as Recording).evidence.map(
      (evidence, i) => `prometheus, ${name} #${i + 1}: ${ofEvidence({ kind: 'period', evidence })}`,
    ),
  );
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
    ...(await savedFileLines()),
    ...bundleLines(),
    ...prometheusLines(),
  ];
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('golden/diagnoses.txt');
});
