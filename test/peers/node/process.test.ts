/** Tests `bench node` as a process: every way in which its start can fail, and every way in which it exits. */
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { freePort } from '../../tools/ports.ts';
import { mainFile, startNode, type BenchNode } from '../../tools/node.ts';
import { cleanEnvironment, ServerProcess } from '../../tools/server-process.ts';

/** Promised are 1.5 s from the signal to the end; the rest is for a busy machine. The watchdog would show in the signal. */
const endMsMax = 2_500;
/** A start takes 0.3 s of CPU; the machine may be busy. */
const patienceMs = 20_000;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-process-'));
});
afterAll(() => rm(folder, { recursive: true }));

const children = new Set<ServerProcess>();
const nodes = new Set<BenchNode>();
afterEach(async () => {
  for (const child of children) child.signal('SIGKILL');
  for (const node of nodes) await node.stop();
  children.clear();
  nodes.clear();
});

interface StartOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** Before node: another program that runs it. */
  readonly prefix?: readonly string[];
}

function start(words: readonly string[], { env = {}, prefix = [] }: StartOptions = {}): ServerProcess {
  const child = new ServerProcess([...prefix, process.execPath, mainFile, 'node', ...words], {
    cwd: folder,
    env: { ...cleanEnvironment(), npm_command: undefined, ...env },
  });
  children.add(child);
  return child;
}

async function run(words: readonly string[], options?: StartOptions) {
  const child = start(words, options);
  return { ...(await child.ended), ...child.printed };
}

const serves = /ready to serve client requests/;

async function place(): Promise<{ readonly dataDir: string; readonly port: number; readonly words: string[] }> {
  const [dataDir, port] = [join(folder, `data-${Math.random()}`), await freePort()];
  return { dataDir, port, words: [`--data-dir=${dataDir}`, ...listenAt(`http://127.0.0.1:${port}`)] };
}

async function takenPort(): Promise<{ readonly port: number; readonly close: () => Promise<void> }> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, close: () => new Promise((resolve) => server.close(() => resolve())) };
}

function listenAt(url: string): string[] {
  return [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
}

async function until(condition: () => boolean): Promise<void> {
  const endMs = Date.now() + patienceMs;
  while (!condition()) {
    if (Date.now() > endMs) throw new Error('waited in vain');
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

interface LogLine {
  readonly level: string;
  readonly caller: string;
  readonly msg: string;
  readonly error?: string;
}

/** Every line must be one, and name a line of the sources, though a bundle runs. */
function linesOf(stderr: string): LogLine[] {
  const texts = stderr.split('\n').filter((line) => line !== '');
  const lines = texts.map((line) => JSON.parse(line) as LogLine);
  for (const { caller } of lines) expect(caller).toMatch(/^[a-z]+\/[a-z-]+\.ts:\d+$/);
  return lines;
}

/** The two lines of a start that failed, with its reason. */
function startFailure(stderr: string): string {
  const [warned, fatal] = linesOf(stderr).slice(-2);
  expect(warned).toMatchObject({ level: 'warn', msg: 'failed to start etcd' });
  expect(fatal).toMatchObject({ level: 'fatal', msg: 'discovery failed', error: warned!.error });
  return warned!.error!;
}

describe('bench node fails to start', () => {
  it('with an unknown flag: it prints the error and the usage, and exits with 2', async () => {
    const { code, stdout, stderr } = await run(['--data-dri=x']);
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/^flag provided but not defined: -data-dri\ndid you mean --data-dir\?\nUsage:\n/);
  });

  it('with contradictory flags: it logs the error, exits with 1, and writes nothing to disk', async () => {
    const { code, stderr } = await run(['--listen-client-urls=http://127.0.0.1:1', '--name=untouched']);
    const error = '--advertise-client-urls is required when --listen-client-urls is set explicitly';
    expect(code).toBe(1);
    expect(linesOf(stderr)).toEqual([
      expect.objectContaining({ level: 'warn', msg: 'failed to verify flags', error }),
      expect.objectContaining({ level: 'warn', msg: 'advertise client URLs are not set', error }),
    ]);
    expect(await readdir(folder)).not.toContain('untouched.etcd');
  });

  it('with a value that makes etcd panic: it prints the message without a stack trace, and exits with 2', async () => {
    const { code, stderr } = await run(['--log-level=foo']);
    expect([code, stderr]).toEqual([2, 'panic: unrecognized level: "foo"\n']);
  });

  it('with both a flag and its environment variable: it logs one fatal line, and exits with 1', async () => {
    const { code, stderr } = await run(['--name=x'], { env: { ETCD_NAME: 'x', ETCD_FOO: '1' } });
    expect(code).toBe(1);
    expect(linesOf(stderr).at(-1)).toMatchObject({ level: 'fatal', 'environment-variable': 'ETCD_NAME' });
  });

  it('with a log file that cannot be opened', async () => {
    const { code, stderr } = await run(['--log-outputs=/no-such-folder/x']);
    const error = 'open sink "/no-such-folder/x": open /no-such-folder/x: no such file or directory';
    expect(code).toBe(1);
    expect(linesOf(stderr).at(-1)).toMatchObject({ msg: 'failed to verify flags', error });
  });

  it('and reports that on stderr if the disk of the log file is full', async () => {
    const { words } = await place();
    const { code, stderr } = await run([...words, '--log-outputs=/dev/full', '--initial-cluster=y=http://a:1']);
    expect(code).toBe(1);
    expect(linesOf(stderr)).toMatchObject([{ level: 'fatal', msg: 'discovery failed' }]);
  });

  it.each(['listen-client-urls', 'listen-metrics-urls'])(
    'if a port of --%s is in use, and writes nothing to disk',
    async (flag) => {
      const { words, dataDir } = await place();
      const { port, close } = await takenPort();
      const url = `http://127.0.0.1:${port}`;
      const { code, stderr } = await run([...words, `--${flag}=${url}`, `--wal-dir=${dataDir}-wal`]);
      await close();
      expect(code).toBe(1);
      expect(startFailure(stderr)).toBe(`listen tcp 127.0.0.1:${port}: bind: address already in use`);
      expect((await readdir(folder)).filter((name) => join(folder, name).startsWith(dataDir))).toEqual([]);
    },
  );

  it('if another process listens on its unix socket, but not if a crash left that socket behind', async () => {
    const words = (name: string): string[] => [`--data-dir=${name}`, ...listenAt('unix://socket:1')];
    const first = start(words('first'));
    await first.ready(serves);
    const { code, stderr } = await run(words('second'));
    expect(code).toBe(1);
    expect(startFailure(stderr)).toBe('listen unix socket:1: bind: address already in use');
    await first.stop('SIGKILL');
    const next = start(words('second'));
    await next.ready(serves);
  });

  it('if another node uses its data directory, and the other node keeps running', async () => {
    const node = await startNode();
    nodes.add(node);
    const { code, stderr } = await run([
      `--data-dir=${node.dataDir}`,
      ...listenAt(`http://127.0.0.1:${await freePort()}`),
    ]);
    expect(code).toBe(1);
    expect(startFailure(stderr)).toMatch(new RegExp(`${node.dataDir}.*${node.pid}`));
    expect((await fetch(`${node.url}/health`)).status).toBe(200);
  });

  it('if its data directory has the format of another quorumbench version', async () => {
    const { words, dataDir } = await place();
    await mkdir(join(dataDir, 'member'), { recursive: true });
    await writeFile(join(dataDir, 'member/format'), 'quorumbench 999\n');
    const { code, stderr } = await run(words);
    expect(code).toBe(1);
    expect(startFailure(stderr)).toMatch(/was written by another version \(format "quorumbench 999"/);
  });

  it.each(['file', 'file/below'])('if --data-dir=%s is a regular file or a path below one', async (path) => {
    await writeFile(join(folder, 'file'), 'x');
    const { code, stderr } = await run([`--data-dir=${path}`]);
    const error = `${path === 'file' ? 'readdirent' : 'open'} ${path}: not a directory`;
    expect(code).toBe(1);
    expect(linesOf(stderr).at(-1)).toMatchObject({
      level: 'fatal',
      msg: 'failed to list data directory',
      dir: path,
      error,
    });
  });

  it('if it may not write to its data directory', async () => {
    const locked = join(folder, 'locked');
    await mkdir(locked, { mode: 0o555, recursive: true }); // a second try finds it
    await chmod(folder, 0o755);
    const nobody = process.getuid!() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];
    const { code, stderr } = await run([`--data-dir=${locked}/data`], { prefix: nobody });
    expect(code).toBe(1);
    expect(startFailure(stderr)).toBe(`cannot access data directory: mkdir ${locked}/data: permission denied`);
  });

  it('if --initial-cluster lacks its name, unless it already has data', async () => {
    const { words } = await place();
    const wrong = [...words, '--name=x', '--initial-cluster=y=http://localhost:2380'];
    const { code, stderr } = await run(wrong);
    expect(code).toBe(1);
    expect(startFailure(stderr)).toBe(`couldn't find local name "x" in the initial cluster configuration`);

    const first = start(words);
    await first.ready(serves);
    await first.stop('SIGTERM');
    const again = start(wrong);
    await again.ready(serves);
  });
});

describe('bench node with the informational flag', () => {
  it.each([
    ['--help', /^Usage:[^]*--name 'default'/],
    ['--version', /^etcd Version: 3\.7\.1\nGit SHA: .*\nGo Version: .*\nGo OS\/Arch: .*\n$/],
  ])('%s prints to stdout, and exits with 0', async (word, text) => {
    const { code, stdout, stderr } = await run([word]);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(text);
  });
});

describe('the shutdown of bench node', () => {
  it('on SIGTERM is timely under load, and loses no acknowledged write', async () => {
    const node = await startNode();
    nodes.add(node);
    const acknowledged: number[] = [];
    const client = clientOf(node);
    let stopped = false;
    const lane = async (nth: number): Promise<void> => {
      for (let i = nth; !stopped; i += 50) {
        const put = client.unary(KV.Put, { key: utf8(`k${i}`), value: new Uint8Array(1_024) }, { timeoutMs: 5_000 });
        await put.then(() => acknowledged.push(i));
      }
    };
    const lanes = Array.from({ length: 50 }, (_, nth) => lane(nth).catch(() => {}));
    await until(() => acknowledged.length > 500);
    const beganMs = performance.now();
    process.kill(node.pid, 'SIGTERM');
    const exit = await node.ended;
    const tookMs = performance.now() - beganMs;
    stopped = true;
    await Promise.all(lanes);
    await client.close();
    expect(exit).toEqual({ code: null, signal: 'SIGTERM' });
    expect(tookMs).toBeLessThan(endMsMax);
    expect(linesOf(node.log()).map(({ msg }) => msg)).toEqual(
      expect.arrayContaining(['received signal; shutting down', 'closing etcd server', 'closed etcd server']),
    );

    const again = await node.restart();
    nodes.add(again);
    const reader = clientOf(again);
    const { kvs } = await reader.unary(KV.Range, { key: utf8('k'), range_end: utf8('l'), keys_only: true });
    await reader.close();
    const kept = new Set(kvs.map(({ key }) => Buffer.from(key).toString()));
    expect(acknowledged.filter((i) => !kept.has(`k${i}`))).toEqual([]);
  });

  it('on SIGINT ends the process with that same signal', async () => {
    const node = await startNode();
    nodes.add(node);
    process.kill(node.pid, 'SIGINT');
    expect(await node.ended).toEqual({ code: null, signal: 'SIGINT' });
    expect(node.log()).toContain('"signal":"interrupt"');
  });

  it('works while the node is still starting', async () => {
    const { words } = await place();
    const starting = start(words);
    await starting.ready(/"msg"/);
    starting.signal('SIGTERM');
    expect(await starting.ended).toMatchObject({ code: null, signal: 'SIGTERM' });
  });

  it('begins when stdin closes, if the parent set BENCH_EXIT_WITH_STDIN', async () => {
    const { words } = await place();
    const node = start(words, { env: { BENCH_EXIT_WITH_STDIN: '1' } });
    await node.ready(serves);
    node.closeStdin();
    expect(await node.ended).toMatchObject({ code: null, signal: 'SIGTERM' });
    expect(node.printed.stderr).toContain('closed etcd server');
  });

  it.each([
    { env: { npm_command: 'exec' }, ends: true, what: 'happens when its parent exits under npx' },
    {
      env: { npm_command: 'exec', BENCH_EXIT_WITH_STDIN: '1' },
      ends: true,
      what: 'happens under npx even if another process keeps stdin open',
    },
    { env: {}, ends: false, what: 'does not happen when the script that started it exits' },
  ])('$what', async ({ env, ends }) => {
    const { dataDir, words, port } = await place();
    // A fifo that its reader may write to never ends.
    const script = 'mkfifo "$0"; "$@" <>"$0" & echo $!; wait';
    const shell = start(words, { env, prefix: ['sh', '-c', script, `${dataDir}.stdin`] });
    await shell.ready(serves);
    const pid = Number(shell.printed.stdout);
    shell.signal('SIGKILL');
    if (!ends) {
      // Long enough for a parent's death to be noticed, many times over.
      await new Promise((resolve) => setTimeout(resolve, 500));
      expect((await fetch(`http://127.0.0.1:${port}/health`)).status).toBe(200);
      process.kill(pid, 'SIGTERM');
    }
    await until(() => shell.printed.stderr.includes('closed etcd server'));
  });
});

function clientOf(node: BenchNode): Client {
  return new Client({
    endpoints: [parseEndpoint(node.url)],
    channel: { ...defaultChannelSettings, transport: 'wire' },
    timeoutMs: 5_000,
    user: null,
  });
}
