import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Failure } from '../../../src/base/failure.ts';
import { formatVersion, runResult, type RunResult } from '../../../src/bench/result/result.ts';
import {
  checkResultShape,
  parseResult,
  readResult,
  upgradeDocument,
  writeResult,
} from '../../../src/bench/result/result-file.ts';
import { dropIfEmpty, makeRunDirectory } from '../../../src/bench/result/run-directory.ts';
import { readWorkload, shippedWorkloads } from '../../../src/bench/workload/workload-file.ts';
import { judgeRun } from '../../../src/checks/verdicts/run-verdict.ts';
import { reportOf } from '../../tools/sample-report.ts';
import { renderText } from '../../tools/sample-report.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-files-'));
});
afterEach(() => rm(folder, { recursive: true }));

const golden = (version: number): string => join(import.meta.dirname, `golden/result-v${version}.json`);

async function failureOf(asked: () => unknown): Promise<string> {
  try {
    await asked();
  } catch (thrown) {
    if (thrown instanceof Failure) return `${thrown.code} ${thrown.exitCode}: ${thrown.line}`;
    throw thrown;
  }
  return 'accepted';
}

describe('a saved benchmark result', () => {
  it.each(Array.from({ length: formatVersion }, (_, i) => i + 1))(
    'in file format %i can still be read, given a verdict and printed as a report',
    async (version) => {
      const result = await readResult(golden(version));
      expect(result.formatVersion).toBe(formatVersion);
      const input = reportOf(result);
      const { verdict } = input;
      expect(verdict.targets.map((each) => each.target)).toEqual(['etcd', 'etcd@/usr/bin/etcd']);
      expect(renderText(input)).toMatch(new RegExp(`^${verdict.verdict}  `));
    },
  );

  it('reads back unchanged, and leaves no other file in its directory', async () => {
    const result = await readResult(golden(formatVersion));
    const path = await writeResult(folder, result);
    expect(await readResult(folder)).toEqual(result);
    expect(await readResult(path)).toEqual(result);
    expect(await readdir(folder)).toEqual(['result.json']);
  });

  it('stays intact when a later write fails', async () => {
    const result = await readResult(golden(formatVersion));
    await writeResult(folder, result);
    await expect(writeResult(join(folder, 'missing'), result)).rejects.toThrow();
    expect(await readResult(folder)).toEqual(result);
  });

  for (const { text, line } of [
    { text: '', line: /cannot read the result x: it is not JSON/ },
    { text: '[]', line: /it is not an object/ },
    { text: 'null', line: /it is not an object/ },
    { text: '{"formatVersion":"1"}', line: /no formatVersion/ },
    { text: '{"formatVersion":0}', line: /no formatVersion/ },
    { text: '{"formatVersion":1.5}', line: /no formatVersion/ },
    { text: `{"formatVersion":${formatVersion + 1}}`, line: /reads only formats up to/ },
    { text: '{"formatVersion":1}', line: /tool is not an object/ },
  ]) {
    it(`whose file ${text === '' ? 'is empty' : `contains only ${text}`} is rejected with a one-line error`, async () =>
      expect(await failureOf(() => parseResult(text, 'x'))).toMatch(line));
  }

  for (const { path, value, fault } of [
    {
      path: ['rounds', 0, 'phases', 0, 'latency', 'summary', 'p99'],
      value: 'x',
      fault: 'rounds[0].phases[0].latency.summary.p99 is not a number',
    },
    {
      path: ['rounds', 0, 'server', 'series', 0, 'samples'],
      value: {},
      fault: 'rounds[0].server.series[0].samples is not a list',
    },
    { path: ['targets', 0, 'name'], value: null, fault: 'targets[0].name is not a string' },
    { path: ['targets', 0, 'serverCommand'], value: [1], fault: 'targets[0].serverCommand[0] is not a string' },
    { path: ['workload', 'phases', 0, 'mix', 0], value: 1, fault: 'workload.phases[0].mix[0] is not an object' },
    { path: ['environment'], value: [], fault: 'environment is not an object' },
    { path: ['rounds', 0, 'phases', 0, 'generator', 'scheduleSlip'], value: null, fault: null },
    { path: ['interrupted'], value: 'SIGINT', fault: null },
  ]) {
    it(`with ${path.join('.')} set to ${JSON.stringify(value)} ${fault === null ? 'passes the schema check' : `fails the schema check with "${fault}"`}`, async () => {
      const document: unknown = JSON.parse(await readFile(golden(formatVersion), 'utf8'));
      let at = document as Record<string | number, unknown>;
      for (const name of path.slice(0, -1)) at = at[name] as Record<string | number, unknown>;
      at[path.at(-1)!] = value;
      expect(checkResultShape(document)).toBe(fault);
    });
  }

  it('passes the schema check as the writer produces it', async () => {
    const document: unknown = JSON.parse(await readFile(golden(formatVersion), 'utf8'));
    expect(checkResultShape(document)).toBeNull();
  });
});

it.each(shippedWorkloads)('the result schema preserves every field of the built-in workload "%s"', async (name) => {
  const workload = await readWorkload(name);
  expect(runResult.shape.workload.parse(workload)).toEqual(workload); // the reports of parts are read with this schema
});

describe('a benchmark result saved in the old file format 1', () => {
  const upgraded = async (stoppedBecause: unknown): Promise<RunResult> => {
    const document = JSON.parse(await readFile(golden(1), 'utf8')) as { rounds: object[] };
    const rounds = document.rounds.map((round) => ({ ...round, stoppedBecause }));
    return parseResult(JSON.stringify({ ...document, rounds }), 'x');
  };

  for (const { words, reason, verdict } of [
    { words: 'the server ended with signal SIGKILL', reason: 'server-ended', verdict: 'FAIL' },
    { words: 'all connections were lost', reason: 'connections-lost', verdict: 'INCONCLUSIVE' },
    { words: '12 puts of the preload failed: Unavailable', reason: 'preload-failed', verdict: 'INCONCLUSIVE' },
    { words: 'cannot connect to 127.0.0.1:1', reason: 'failure', verdict: 'INCONCLUSIVE' },
    { words: 'the load generator broke: x', reason: 'generator-broke', verdict: 'INVALID' },
    { words: '--max-bytes was used up in phase "load"', reason: 'bound-used-up', verdict: 'PASS' },
    {
      words: `the bound that the target's quota sets was used up in phase "load"`,
      reason: 'quota-used-up',
      verdict: 'INCONCLUSIVE',
    },
    { words: 'interrupted', reason: 'interrupted', verdict: 'PASS' },
  ]) {
    it(`whose recorded reason for ending early is "${words}" gets the verdict ${verdict}`, async () => {
      const result = await upgraded(words);
      expect(result.rounds[0]!.earlyEnd).toEqual({ reason, words });
      expect(judgeRun(result).verdict).toBe(verdict);
    });
  }

  for (const { command, asked, verdict } of [
    { command: ['--rounds', '2'], asked: 2, verdict: 'PASS' },
    { command: ['--rounds=3', '--json'], asked: 3, verdict: 'INCONCLUSIVE' },
    { command: ['--rounds', '3'], asked: 3, verdict: 'INCONCLUSIVE' },
    { command: [], asked: 1, verdict: 'PASS' },
  ]) {
    it(`that has two rounds, from a command that asked for ${asked} (${command.join(' ') || 'the default'}), gets the verdict ${verdict}`, async () => {
      const document = JSON.parse(await readFile(golden(1), 'utf8')) as object;
      const typed = ['bench', 'run', 's.yaml', ...command];
      const result = parseResult(JSON.stringify({ ...document, command: typed }), 'x');
      expect(result).toMatchObject({ roundsAsked: asked, failure: null });
      expect(judgeRun(result).verdict).toBe(verdict);
    });
  }

  it('gets --no-install in its npx command, so that a rerun cannot install a package', async () => {
    const document = JSON.parse(await readFile(golden(1), 'utf8')) as object;
    const typed = ['npx', 'bench', 'run', 's'];
    const { command } = parseResult(JSON.stringify({ ...document, command: typed }), 'x');
    expect(command.join(' ')).toBe('npx --no-install bench run s');
  });

  it('that ran to completion is not marked as ended early after the format upgrade', async () =>
    expect((await upgraded(null)).rounds[0]!.earlyEnd).toBeNull());

  it.each([
    { rounds: 7, fault: /rounds is not a list/ },
    { rounds: [7], fault: /rounds\[0\] is not an object/ },
    { rounds: [{ stoppedBecause: 7 }], fault: /rounds\[0\]\.round is not a number/ },
  ])('whose "rounds" field has the invalid value $rounds is rejected', async ({ rounds, fault }) => {
    const document = JSON.parse(await readFile(golden(1), 'utf8')) as object;
    expect(await failureOf(() => parseResult(JSON.stringify({ ...document, rounds }), 'x'))).toMatch(fault);
  });

  it('whose stop reason is not a string is rejected', async () =>
    expect(await failureOf(() => upgraded(7))).toMatch(/rounds\[0\]\.earlyEnd is not an object/));
});

describe('upgrades of the result file format', () => {
  const steps = [
    (old: Readonly<Record<string, unknown>>) => ({ ...old, b: old['a'] }),
    (old: Readonly<Record<string, unknown>>) => ({ ...old, c: [old['b']] }),
  ];
  it.each([
    { from: { formatVersion: 1, a: 7 }, to: { formatVersion: 3, a: 7, b: 7, c: [7] } },
    { from: { formatVersion: 2, b: 8 }, to: { formatVersion: 3, b: 8, c: [8] } },
    { from: { formatVersion: 3, x: 1 }, to: { formatVersion: 3, x: 1 } },
  ])('convert the document $from to $to, one version at a time', ({ from, to }) =>
    expect(upgradeDocument(from, 3, steps)).toEqual(to),
  );

  it('reject a format that is newer than this version supports', async () =>
    expect(await failureOf(() => upgradeDocument({ formatVersion: 4 }, 3, steps))).toBe(
      'RESULT_VERSION 2: the result file has format 4, but this version of quorumbench reads only formats up to 3; use the quorumbench version that wrote the file, or a newer one',
    ));
});

describe('the directory of a run', () => {
  const at = new Date('2026-01-02T03:04:05.678Z');

  it('is named after the workload and the time, and is never shared with another run', async () => {
    const first = await makeRunDirectory(join(folder, 'a/b'), 'my load/../x', at);
    const second = await makeRunDirectory(join(folder, 'a/b'), 'my load/../x', at);
    expect([first, second]).toEqual([
      join(folder, 'a/b/my-load-..-x-20260102T030405Z'),
      join(folder, 'a/b/my-load-..-x-20260102T030405Z-2'),
    ]);
    expect(await readdir(first)).toEqual([]);
  });

  it('is removed only if it is empty', async () => {
    const directory = await makeRunDirectory(folder, 's', at);
    await writeFile(join(directory, 'log'), '');
    await dropIfEmpty(directory);
    expect(await readdir(directory)).toEqual(['log']);
    await rm(join(directory, 'log'));
    await dropIfEmpty(directory);
    expect(await readdir(folder)).toEqual([]);
  });

  it('cannot be created below a file', async () => {
    await writeFile(join(folder, 'file'), '');
    expect(await failureOf(() => makeRunDirectory(join(folder, 'file/x'), 's', at))).toMatch(
      /^OUT 2: cannot write results to .*file\/x: a component of the path is a file; choose another directory with --out$/,
    );
  });

  it.runIf(process.platform === 'linux')(
    'fails with an error, instead of retrying forever, where no directory can be created',
    async () => {
      expect(await failureOf(() => makeRunDirectory('/proc/x/y', 's', at))).toMatch(
        /^OUT 2: cannot write results to \/proc\/x\/y: a directory cannot be created there; choose another directory with --out$/,
      );
    },
  );
});
