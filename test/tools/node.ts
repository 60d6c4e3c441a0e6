/**
 * Starts a real `bench node` from `dist`, in a fresh directory, on a free loopback port, without ETCD_* variables. It ends
 * with the test process.
 */
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from './ports.ts';
import { type Exit, ServerProcess } from './server-process.ts';

export interface NodeOptions {
  /** More flags, after ours; the last of a kind wins. */
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Where its data goes; the caller then removes it. Default: a fresh directory. */
  readonly dataDir?: string;
  /** A command that runs it, such as `strace -f`. Signals then go to that command. */
  readonly under?: readonly string[];
  /** Called with what it writes to stderr. */
  readonly onOutput?: (text: string) => void;
}

export interface BenchNode {
  readonly url: string;
  readonly clientPort: number;
  readonly dataDir: string;
  /** Those of `NodeOptions`. */
  readonly args: readonly string[];
  readonly pid: number;
  /** What it has written to stderr so far: one JSON object a line. */
  log(): string;
  /** Resolves when it has ended. */
  readonly ended: Promise<Exit>;
  /** SIGTERM, then SIGKILL after 5 s; data stays when `keepData`, or when the caller chose the directory. */
  stop(keepData?: boolean): Promise<void>;
  /** SIGKILL; data stays. */
  kill(): Promise<void>;
  /** After `stop(true)` or `kill`: the same port, the same data; `args` instead of those before. */
  restart(args?: readonly string[]): Promise<BenchNode>;
}

export const mainFile = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

export async function startNode(options: NodeOptions = {}): Promise<BenchNode> {
  const dataDir = options.dataDir ?? (await mkdtemp(join(tmpdir(), 'qb-node-')));
  return launch(dataDir, await freePort(), options);
}

async function launch(dataDir: string, port: number, options: NodeOptions): Promise<BenchNode> {
  if (!existsSync(mainFile)) throw new Error('dist is missing: run npm run build first');
  const url = `http://127.0.0.1:${port}`;
  const flags = [`--data-dir=${dataDir}`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
  const node = [process.execPath, mainFile, 'node', ...flags, ...(options.args ?? [])];
  const server = new ServerProcess([...(options.under ?? []), ...node], options);
  await server.ready(/ready to serve client requests/);
  return {
    url,
    clientPort: port,
    dataDir,
    args: options.args ?? [],
    pid: server.pid,
    log: () => server.log,
    ended: server.ended,
    stop: async (keepData = options.dataDir !== undefined) => {
      await server.stop();
      if (!keepData) await rm(dataDir, { recursive: true, force: true });
    },
    kill: async () => void (await server.stop('SIGKILL')),
    restart: (args) => launch(dataDir, port, args === undefined ? options : { ...options, args }),
  };
}
