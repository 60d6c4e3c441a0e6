/** Produces the output of an example with today's code. It does not depend on the clock, the time zone or the host. */
import { cpSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { vi } from 'vitest';
import { parseResult } from '../../../src/bench/result/result-file.ts';
import { makeRunDirectory } from '../../../src/bench/result/run-directory.ts';
import { dispatch } from '../../../src/cli/dispatch.ts';
import { isAgreed } from '../../../src/cli/fix-dialog.ts';
import { show } from '../../../src/cli/fix-steps.ts';
import { parseWords } from '../../../src/cli/flags.ts';
import { Interrupts } from '../../../src/cli/interrupts.ts';
import { spaceProcedure } from '../../../src/fix/space.ts';
import { openBundle } from '../../../src/library/read-bundle.ts';
import type { Example } from './examples.ts';
import * as html from '../../../src/report/html.ts';

const now = new Date('2026-03-04T12:00:00Z');
const backupSavedAt = new Date('2026-03-04T11:30:00Z');

export async function render({ name, command, source }: Example): Promise<string> {
  if (source === 'suite') return readFileSync(join(import.meta.dirname, '../../golden/suites/fail.txt'), 'utf8');
  const recorded = join(import.meta.dirname, 'recorded', name);
  return outputOf(() => {
    switch (source) {
      case 'result':
        return reportResult(`${recorded}.json.gz`);
      case 'bundle':
        return bench('check', `${recorded}.tgz`);
      case 'plan':
        return showSpacePlan(`${recorded}.tgz`);
      case 'inputs':
        return runOnInputs(command);
    }
  });
}

/** The result goes into a directory with its original name, because the last line of the output has that name. */
async function reportResult(file: string): Promise<void> {
  const json = gunzipSync(readFileSync(file)).toString();
  const { workload, startedAt } = parseResult(json, file);
  const directory = await makeRunDirectory('results', workload.name, new Date(startedAt));
  writeFileSync(join(directory, 'result.json'), json);
  const renderHtml = vi.spyOn(html, 'renderHtml').mockReturnValue(''); // the charts would take most of the test's time
  await bench('report', relative('.', directory)).finally(() => renderHtml.mockRestore());
}

/** `bench fix` cannot read a bundle, so this repeats what it does after it has checked the cluster. */
async function showSpacePlan(bundle: string): Promise<void> {
  const saved = await openBundle(bundle);
  if (!saved.cluster) throw new Error(`${bundle} has no cluster`);
  show(spaceProcedure(saved.cluster), saved.cluster);
  await isAgreed(parseWords([], []).flags);
}

async function runOnInputs(command: string): Promise<void> {
  cpSync(join(import.meta.dirname, 'inputs'), '.', { recursive: true });
  writeFileSync('backup.db', gunzipSync(readFileSync('backup.db.gz')));
  utimesSync('backup.db', backupSavedAt, backupSavedAt);
  const words = [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  await bench(...words.slice(1));
}

/** Runs in this process, because a process for each example would take several times as long. */
async function bench(...words: readonly string[]): Promise<void> {
  await dispatch(words, new Interrupts(() => 0));
}

/** Runs `action` in an empty directory, at a fixed time in UTC, and returns what it writes to stdout. */
async function outputOf(action: () => Promise<void>): Promise<string> {
  const [original, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), 'qb-example-'))];
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.setSystemTime(now);
  vi.stubEnv('TZ', 'UTC');
  vi.stubEnv('npm_command', undefined);
  process.chdir(directory);
  try {
    await action();
    return write.mock.calls.map(([text]) => String(text)).join('');
  } finally {
    process.chdir(original);
    vi.unstubAllEnvs();
    vi.useRealTimers();
    write.mockRestore();
    rmSync(directory, { recursive: true });
  }
}
