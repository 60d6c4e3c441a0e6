/**
 * Starts, watches and stops a server process, with its output in a log file. It has its own session, so that a Ctrl-C
 * goes only to bench, which then stops it. If bench is killed, the server's stdin ends, or on Linux the kernel sends it
 * a SIGKILL.
 *
 * Promises: it only signals its own process, with SIGKILL last. `stop` ends in limited time and can be called again.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import { nowMs, sleep } from '../../base/clock.ts';
import { messageOf } from '../../base/failure.ts';
import { logEnd } from './server-faults.ts';

/** The time between SIGTERM and SIGKILL. etcd ends within 1 s unless its disk hangs. */
const graceMs = 5_000;
/** How long to wait after SIGKILL. A process that waits for its disk ends only when the disk answers. */
const killMs = 5_000;
const pollMs = 20;
/** Go writes what each goroutine did below the reason of a crash. */
const logTailBytes = 1_048_576;

export interface ChildCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly logPath: string;
  /** The server ends by itself when its stdin ends, with `stop` or with bench. */
  readonly endsWithStdin: boolean;
}

export class ChildServer {
  readonly #child: ChildProcess;
  readonly #logPath: string;
  /** Where its lines begin in the log. A restarted server continues the same file. */
  readonly #logStart: number;
  readonly #end = new AbortController();

  /** Starts the process. Call `waitUntil` to wait until it is ready. */
  static async start(command: ChildCommand): Promise<ChildServer> {
    const byKernel = process.platform === 'linux' && !command.endsWithStdin;
    const setpriv = byKernel ? await findProgram('setpriv') : null;
    return new ChildServer(command, setpriv);
  }

  private constructor(command: ChildCommand, setpriv: string | null) {
    this.#logPath = command.logPath;
    const log = openSync(command.logPath, 'a', 0o644);
    this.#logStart = fstatSync(log).size;
    // setpriv replaces itself by the program, so the pid stays the same. The kernel sends the signal when bench ends
    // (prctl(2)).
    const [program, args] =
      setpriv === null
        ? [command.program, command.args]
        : [setpriv, ['--pdeathsig', 'KILL', '--', command.program, ...command.args]];
    this.#child = spawn(program, args, {
      stdio: [command.endsWithStdin ? 'pipe' : 'ignore', log, log],
      env: command.environment,
      detached: true,
    });
    closeSync(log);
    this.#child.stdin?.once('error', () => {}); // both sides may close it at the same time
    this.#child.once('error', (error) => this.#end.abort(messageOf(error)));
    this.#child.once('exit', (code, signal) =>
      this.#end.abort(code === null ? `signal ${String(signal)}` : `exit code ${code}`),
    );
  }

  get pid(): number | null {
    return this.#child.pid ?? null;
  }

  /** How it has ended (`exit code 1`, `signal SIGKILL`); null while it runs. */
  get ended(): string | null {
    return this.end.aborted ? String(this.end.reason) : null;
  }

  /** Aborts when the process ends. The reason says how. */
  get end(): AbortSignal {
    return this.#end.signal;
  }

  /** Polls `ready` until it is true. Returns false if the process ends, after `timeoutMs`, or if `signal` aborts. */
  async waitUntil(ready: () => Promise<boolean>, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const until = nowMs() + timeoutMs;
    while (nowMs() < until && !signal.aborted && !this.end.aborted) {
      if (await ready()) return true;
      await sleep(pollMs, signal);
    }
    return false;
  }

  /** Does nothing after the end of the process. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /**
   * Ends the server with the end of its stdin or with SIGTERM, and with SIGKILL if that takes too long. Never rejects.
   * At the end of stdin the server also removes its data, even if bench is killed meanwhile.
   */
  async stop(): Promise<void> {
    if (this.end.aborted) return;
    if (this.#child.stdin === null) this.#child.kill('SIGTERM');
    else this.#child.stdin.end();
    this.#child.kill('SIGCONT'); // a stopped process gets no other signal
    await this.leave();
  }

  /** Waits for a server that was told to end, and then kills it. Its data stay. */
  async leave(): Promise<void> {
    if (this.end.aborted || (await this.#endsWithin(graceMs))) return;
    this.#child.kill('SIGKILL');
    await this.#endsWithin(killMs);
  }

  /** The last lines that it has logged, which say why it ended or did not start. */
  logTail(): Promise<readonly string[]> {
    return logEnd(this.#logPath, this.#logStart, logTailBytes);
  }

  async #endsWithin(ms: number): Promise<boolean> {
    await sleep(ms, this.end);
    return this.end.aborted;
  }
}

/** Removes ETCD_* variables. etcd also reads its flags from them, so the user's shell would change the measurement. */
export function cleanEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !/^ETCD(CTL)?_/i.test(name)));
}

/** The full path of a program. Looks in PATH unless `name` has a slash. Null if there is no executable file. */
export async function findProgram(name: string): Promise<string | null> {
  const folders = name.includes('/')
    ? ['']
    : (process.env['PATH'] ?? '').split(delimiter).filter((part) => part !== '');
  for (const folder of folders) {
    const path = folder === '' ? resolve(name) : join(folder, name);
    if (await isExecutable(path)) return path;
  }
  return null;
}

async function isExecutable(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK);
    return (await stat(path)).isFile();
  } catch {
    return false;
  }
}
