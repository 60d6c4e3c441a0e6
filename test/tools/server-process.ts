/** The one way in which tests run a server: etcd, `bench node`, a proxy or Prometheus. No server outlives the test process. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

export interface ServerOptions {
  /** Default: `cleanEnvironment()`. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly cwd?: string;
  /** Called with everything that the server prints. */
  readonly onOutput?: ((text: string) => void) | undefined;
  /** The server appends its output to this file itself. `log`, `ready` and `onOutput` then see none of it. */
  readonly logFile?: string;
}

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

const defaultStartTimeoutMs = 30_000;
const stopTimeoutMs = 5_000;
/** How much of the log an error quotes. */
const tailChars = 6_000;

/** With this prefix, the kernel kills the server even if the test process is killed. `npm test` must also work without it. */
const setpriv = ['/usr/bin/setpriv', '--pdeathsig', 'KILL'] as const;
const prefix = spawnSync(setpriv[0], [...setpriv.slice(1), 'true']).status === 0 ? setpriv : [];
const running = new Set<ChildProcess>();
process.once('exit', () => running.forEach((child) => child.kill('SIGKILL')));

/** The environment of this process without ETCD_* variables. */
export function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_')));
}

export class ServerProcess {
  /** Resolves when the server has exited and its log is complete. */
  readonly ended: Promise<Exit>;
  readonly #program: string;
  readonly #child: ChildProcess;
  readonly #listeners = new Set<(text: string) => void>();
  readonly #printed = { stdout: '', stderr: '' };
  #log = '';

  constructor(command: readonly string[], { env = cleanEnvironment(), cwd, onOutput, logFile }: ServerOptions = {}) {
    const [program, ...args] = [...prefix, ...command];
    const output = logFile === undefined ? 'pipe' : openSync(logFile, 'a');
    const child = spawn(program, args, { env, cwd, stdio: ['pipe', output, output] });
    if (output !== 'pipe') closeSync(output);
    this.#program = command[0]!;
    this.#child = child;
    running.add(child);
    if (onOutput !== undefined) this.#listeners.add(onOutput);
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this.#printed[name] += text;
        this.#append(text);
      });
    child.once('error', ({ message }) => this.#append(message));
    this.ended = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        running.delete(child);
        resolve({ code, signal });
      });
    });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  get isRunning(): boolean {
    return running.has(this.#child);
  }

  /** Its stdout and stderr so far. */
  get log(): string {
    return this.#log;
  }

  /** The two parts of `log`. */
  get printed(): { readonly stdout: string; readonly stderr: string } {
    return this.#printed;
  }

  /** Does not wait. `stop` does. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  closeStdin(): void {
    this.#child.stdin!.end();
  }

  /** Resolves once the log matches. If the server exits first or takes too long, kills it and rejects with the end of its log. */
  async ready(pattern: RegExp, timeoutMs = defaultStartTimeoutMs): Promise<void> {
    const outcome = await this.waitForLog(pattern, timeoutMs);
    if (outcome === 'matched') return;
    await this.stop('SIGKILL');
    const what = outcome === 'exited' ? 'has exited' : `is not ready after ${timeoutMs} ms`;
    throw new Error(`${this.#program} ${what}: ${this.#log.slice(-tailChars)}`);
  }

  waitForLog(pattern: RegExp, timeoutMs = defaultStartTimeoutMs): Promise<'matched' | 'exited' | 'timed out'> {
    return new Promise((resolve) => {
      const finish = (outcome: Parameters<typeof resolve>[0]): void => {
        clearTimeout(timer);
        this.#listeners.delete(look);
        resolve(outcome);
      };
      const look = (): void => {
        if (pattern.test(this.#log)) finish('matched');
      };
      const timer = setTimeout(finish, timeoutMs, 'timed out');
      this.#listeners.add(look);
      look();
      void this.ended.then(() => finish('exited'));
    });
  }

  /** SIGKILL follows after `graceMs`. */
  async stop(signal: NodeJS.Signals = 'SIGTERM', graceMs = stopTimeoutMs): Promise<Exit> {
    this.#child.kill(signal);
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), graceMs);
    return this.ended.finally(() => clearTimeout(timer));
  }

  #append(text: string): void {
    this.#log += text;
    for (const listener of this.#listeners) listener(text);
  }
}
