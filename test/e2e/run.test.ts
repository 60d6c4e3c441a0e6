/**
 * Tests `bench run` on a host that has only Node.js. bench starts the built-in server, loads it, stops it and removes
 * its data. The server must exit when `bench run` does, however that happens. Any verdict is accepted, because the host
 * may be slow.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { sleep } from '../../src/base/clock.ts';
import { readResult } from '../../src/bench/result/result-file.ts';
import { summarizeMembers } from '../../src/bench/result/server-summary.ts';
import { judged, onlyRun, resultsFolder, root, serversBelow, start } from '../tools/bench.ts';

const workload = join(root, 'workloads/s.yaml');
const nodeVersion: unknown = expect.stringMatching(/^3\.7\.1/);

let results: Awaited<ReturnType<typeof resultsFolder>>;
beforeEach(async () => {
  results = await resultsFolder();
});
afterEach(() => results.remove());

function logsBelow(folder: string): string {
  const names = readdirSync(folder, { recursive: true }).map(String);
  const logs = names.filter((name) => name.endsWith('.log'));
  return logs.map((name) => readFileSync(join(folder, name), 'utf8')).join('');
}

describe('the built-in server, as one member or three', () => {
  it('is started anew for every round, is measured and reported, and is removed afterwards', async () => {
    const both = ['--target', 'embedded', '--target', 'embedded:3'];
    const args = ['run', '-', '--duration', '2s', ...both, '--out', results.path, '--json'];
    const ended = await start(args, { input: await readFile(workload, 'utf8') }).ended;
    const { verdict } = JSON.parse(ended.stdout) as { verdict: string };
    expect(judged.get(verdict)).toBe(ended.code);
    const run = await onlyRun(results.path);
    const files = await readdir(run);
    expect(files).toEqual(expect.arrayContaining(['report.html', 'result.json', 'verdict.json']));
    const logs = files.filter((name) => name.endsWith('.log'));
    expect(logs).toHaveLength(4);
    for (const log of logs) expect(await readFile(join(run, log), 'utf8')).toContain('ready to serve client requests');
    expect(files.filter((name) => name.endsWith('.data'))).toEqual([]);
    expect(serversBelow(run)).toEqual([]);
    const { workload: sent, targets, rounds } = await readResult(run);
    expect(sent.name).toBe('s');
    expect(targets).toMatchObject([{ kind: 'embedded' }, { kind: 'embedded' }]);
    expect(targets[0]!.serverCommand).toContain('--quota-backend-bytes=8589934592');
    expect(rounds.map(({ server }) => server.version)).toEqual([nodeVersion, nodeVersion]);
    const members = summarizeMembers(rounds[1]!);
    expect(members.filter(({ led }) => led)).toHaveLength(1);
    const positive: unknown = expect.toSatisfy((figure: number | null) => figure !== null && figure > 0);
    const figures = { walFsyncP99Ms: { median: positive }, cpuCores: positive, rssBytes: positive };
    expect(members).toMatchObject([figures, figures, figures]);
  });
});

describe('a workload on stdin', () => {
  it.each([
    { what: 'not valid YAML', input: 'clients: [', line: /^bench: <stdin>:1:\d+: is not valid YAML/ },
    {
      what: 'larger than 64 KiB',
      input: 'a'.repeat(70_000),
      line: /^bench: <stdin>:1:1: is longer than 65536/,
    },
  ])('is rejected in one line if it is $what', async ({ input, line }) => {
    const ended = await start(['run', '-', '--out', results.path], { input }).ended;
    expect(ended).toMatchObject({ code: 2, stdout: '' });
    expect(ended.stderr).toMatch(line);
    expect(ended.stderr.trimEnd()).not.toContain('\n');
  });
});

describe('a built-in server that is killed during the load', () => {
  it('stops the load early, and fails the run', async () => {
    const run = start(['run', workload, '--duration', '60s', '--out', results.path]);
    await new Promise<void>((resolve) =>
      run.child.stderr!.on('data', (chunk: Buffer) => chunk.includes('%') && resolve()),
    );
    for (const pid of serversBelow(results.path)) process.kill(pid, 'SIGKILL');
    const ended = await run.ended;
    expect(ended.stdout).toMatch(/^FAIL .*The server exited with signal SIGKILL/s);
    expect(ended.code).toBe(1);
    expect(ended.stdout).toContain('Evidence  The server was killed by an external signal.\n');
    const [round] = (await readResult(await onlyRun(results.path))).rounds;
    expect(round!.faults).toMatchObject([{ kind: 'killed', log: 'embedded-round-1.log' }]);
    expect(round!.earlyEnd).toEqual({ reason: 'server-ended', words: 'the server exited with signal SIGKILL' });
    // A load that is not told goes on until its connections have been lost for 10 s.
    expect(round!.phases.reduce((sum, phase) => sum + phase.scheduledMs, 0)).toBeLessThan(10_000);
    expect(serversBelow(results.path)).toEqual([]);
    expect((await readdir(await onlyRun(results.path))).filter((name) => name.endsWith('.data'))).toEqual([]);
  });
});

describe('the built-in server exits and its data is removed when bench run', () => {
  const isStarting = (): boolean => serversBelow(results.path).length > 0;
  const isReady = (): boolean => logsBelow(results.path).includes('ready to serve client requests');

  it.each([
    {
      label: 'a single member is starting',
      signal: 'SIGTERM',
      code: 130,
      target: 'embedded',
      moment: isStarting,
    },
    {
      label: 'a three-member cluster is serving',
      signal: 'SIGINT',
      code: 130,
      target: 'embedded:3',
      moment: isReady,
    },
    {
      label: 'a three-member cluster is starting',
      signal: 'SIGKILL',
      code: null,
      target: 'embedded:3',
      moment: isStarting,
    },
    {
      label: 'a single member is serving',
      signal: 'SIGKILL',
      code: null,
      target: 'embedded',
      moment: isReady,
    },
  ] as const)('gets $signal while $label', async ({ signal, code, target, moment }) => {
    const run = start(['run', workload, '--target', target, '--duration', '60s', '--out', results.path]);
    await expect.poll(moment, { timeout: 30_000 }).toBe(true);
    run.child.kill(signal);
    expect((await run.ended).code).toBe(code);
    await nothingLeft();
  });

  it('gets SIGKILL while it waits for the server to shut down', async () => {
    const run = start(['run', workload, '--duration', '60s', '--out', results.path]);
    await expect.poll(isReady, { timeout: 30_000 }).toBe(true);
    run.child.kill('SIGTERM');
    const isClosing = (): boolean => logsBelow(results.path).includes('closing etcd server');
    await expect.poll(isClosing, { timeout: 30_000, interval: 2 }).toBe(true);
    run.child.kill('SIGKILL');
    await nothingLeft();
  });

  it('is killed under npx while the server is paused, so that the server finds both stdin closed and its parent gone', async () => {
    const env = { ...process.env, npm_command: 'exec' };
    const run = start(['run', workload, '--duration', '60s', '--out', results.path], { env });
    await expect.poll(isReady, { timeout: 30_000 }).toBe(true);
    const [node] = serversBelow(results.path);
    process.kill(node!, 'SIGSTOP');
    run.child.kill('SIGKILL');
    await sleep(300); // the node looks for its parent every 100 ms
    process.kill(node!, 'SIGCONT');
    await nothingLeft();
  });

  async function nothingLeft(): Promise<void> {
    await expect.poll(() => serversBelow(results.path), { timeout: 30_000 }).toEqual([]);
    const folders = readdirSync(results.path, { recursive: true }).map(String);
    expect(folders.filter((name) => name.endsWith('.data'))).toEqual([]);
  }
});

describe('bench node, when its stdin closes,', () => {
  it.each([
    { what: 'removes a data directory marked as temporary', stdinMode: (directory: string) => directory, stays: false },
    { what: 'keeps an unmarked data directory', stdinMode: () => '1', stays: true },
  ])('$what', async ({ stdinMode, stays }) => {
    const directory = join(results.path, 'data');
    await mkdir(directory, { mode: 0o700 });
    const listen = '--listen-client-urls=http://127.0.0.1:0';
    const words = ['node', `--data-dir=${directory}`, listen, '--advertise-client-urls=http://127.0.0.1:1'];
    const ended = await start(words, { env: { ...process.env, BENCH_EXIT_WITH_STDIN: stdinMode(directory) } }).ended;
    expect(ended.signal).toBe('SIGTERM');
    expect(existsSync(directory)).toBe(stays);
    // A thread that still opens its file would create the directory again.
    if (!stays) expect(ended.stderr).toContain('closed etcd server');
  });
});
