/**
 * Checks that everything scripts have relied on since the first release still exists: flags, workload fields, metric
 * and JUnit test names, exit codes, and each field of the machine-readable output. `test/golden/released` has that
 * release's output, with "…" in place of sentences. Change a value there only if it was wrong, and say so in the
 * commit.
 */
import { cp, mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root, start, type Ended } from '../tools/bench.ts';

interface Printed {
  readonly command: string;
  readonly exitCode: number;
  /** Where the document is; default: on stdout. */
  readonly file?: string;
  readonly document: unknown;
}

const golden = join(root, 'test/golden/released');
const read = async <T>(name: string): Promise<T> => JSON.parse(await readFile(join(golden, name), 'utf8')) as T;
const documents = await read<Printed[]>('documents.json');
const flags = await read<Record<string, string[]>>('flags.json');

/** With the runs `one`, `two` and `again`, a folder `bundles`, `etcd.log` and `etcd.yaml`. */
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-released-'));
  await cp(golden, folder, { recursive: true });
  await cp(join(root, 'test/golden/bundles'), join(folder, 'bundles'), { recursive: true });
  const runs = { one: 'test/report/golden/result.json', two: saved, again: saved };
  for (const [name, result] of Object.entries(runs)) {
    await mkdir(join(folder, name));
    await cp(join(root, result), join(folder, name, 'result.json'));
  }
});
afterAll(() => rm(folder, { recursive: true }));
const saved = 'test/bench/result/golden/result-v4.json';

const bench = (command: string): Promise<Ended> => start(command.split(' '), { cwd: folder }).ended;

it.each(documents)(
  'the JSON output of bench $command still has every field that it had in the first release',
  async ({ command, exitCode, file, document }) => {
    const { code, stdout } = await bench(command);
    expect(code).toBe(exitCode);
    const now = file === undefined ? stdout : await readFile(join(folder, file), 'utf8');
    expect(brokenPromises(document, JSON.parse(now))).toEqual([]);
  },
);

/** `bench fix --help` lists only its subcommands, and each of those lists its own flags. */
async function helpWithSubcommands(command: string): Promise<string> {
  const { stdout } = await bench(`${command} --help${['run', 'check'].includes(command) ? ' --all' : ''}`);
  const list = /^Subcommands:\n((?: .*\n)+)/m.exec(stdout)?.[1] ?? '';
  const helps = [stdout];
  for (const name of list.match(/(?<=^ {2})\S+/gm) ?? []) helps.push((await bench(`${command} ${name} --help`)).stdout);
  return helps.join('\n');
}

describe.each(Object.entries(flags))('bench %s', (command, names) => {
  it('still has every flag of the first release', async () => {
    const help = await helpWithSubcommands(command);
    expect(names.filter((name) => !new RegExp(`(?<![\\w-])${name}(?![\\w-])`).test(help))).toEqual([]);
  });
});

it('the OpenMetrics series and JUnit tests still have the names of the first release', async () => {
  const { stdout } = await bench('report two --openmetrics');
  const series = stdout.split('\n').map((line) => line.replace(/ .*/, '').replaceAll(/="[^"]*"/g, ''));
  expect(series).toEqual(expect.arrayContaining(await read<string[]>('openmetrics.json')));
  await bench('check bundles/cluster.tgz --junit junit.xml');
  const junit = await readFile(join(folder, 'junit.xml'), 'utf8');
  const tests = Array.from(junit.matchAll(/classname="([^"]*)" name="([^":]*)/g), ([, of, name]) => `${of} ${name}`);
  expect(tests).toEqual(expect.arrayContaining(await read<string[]>('junit.json')));
});

it('every workload field of the first release is still accepted, with its default and its choices', async () => {
  const schema = JSON.parse(await readFile(join(root, 'workloads/workload.schema.json'), 'utf8')) as unknown;
  const fields = new Set(fieldsOf(schema));
  expect((await read<string[]>('workload-fields.json')).filter((field) => !fields.has(field))).toEqual([]);
});

/** Where `now` lacks a field, or has another value. Sentences, and what was null, may change; lists may grow. */
function brokenPromises(old: unknown, now: unknown, path = ''): string[] {
  if (old === null || (old === '…' && typeof now === 'string')) return [];
  if (Array.isArray(old) && Array.isArray(now)) {
    return old.flatMap((each, place) => brokenPromises(each, counterpart(each, now, place), `${path}[${place}]`));
  }
  if (typeof old === 'object' && typeof now === 'object' && now !== null) {
    const fields = now as Record<string, unknown>;
    return Object.entries(old).flatMap(([name, value]) => brokenPromises(value, fields[name], `${path}.${name}`));
  }
  const isNear = typeof old === 'number' && typeof now === 'number' && Math.abs(now - old) <= Math.abs(old) * 1e-6;
  return old === now || isNear ? [] : [`${path} is ${JSON.stringify(now)}, and was ${JSON.stringify(old)}`];
}

/** What has its id, or else its place. Released causes have no id, and are known by the first finding that they explain. */
function counterpart(old: unknown, now: readonly unknown[], place: number): unknown {
  type Item = { readonly id?: string; readonly explains?: readonly string[] } | null;
  const { id, explains } = (old as Item) ?? {};
  if (id !== undefined) return now.find((each) => (each as Item)?.id === id);
  return explains === undefined ? now[place] : now.find((each) => (each as Item)?.explains?.[0] === explains[0]);
}

/** Each field of a JSON schema with its path; its default, choices and constant are lines too. */
function fieldsOf(schema: unknown, path = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([name, value]) => {
    if (name === 'default' || name === 'const') return [`${path} ${name} ${JSON.stringify(value)}`];
    if (name === 'enum') return (value as unknown[]).map((choice) => `${path} takes ${JSON.stringify(choice)}`);
    if (name !== 'properties') return fieldsOf(value, Array.isArray(schema) ? path : `${path}${deeper(name)}`);
    return Object.entries(value as object).flatMap(([field, its]) => {
      const own = `${path}.${field}`;
      return [own, ...fieldsOf(its, own)];
    });
  });
}

const deeper = (name: string): string => (name === 'items' ? '[]' : '');
