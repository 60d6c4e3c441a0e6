/** Starts, watches and stops one server process. `stop` takes limited time, and can be called again. */
import { constants, statSync } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import { nowMs, sleep } from '../../base/clock.ts';
import { thisHost } from './member-host.ts';
import { logEnd } from './server-faults.ts';
import type { ChildCommand, ServerProcess } from './server-process.ts';

/** The time between SIGTERM and SIGKILL. etcd ends within 1 s unless its disk hangs. */
const graceMs = 5_000;
/** How long to wait after SIGKILL. A process that waits for its disk ends only when the disk answers. */
const killMs = 5_000;
const pollMs = 20;
/** Go writes what each goroutine did below the reason of a crash. */
const logTailBytes = 1_048_576;

export class ChildServer {
  readonly #child: ServerProcess;
  readonly #logPath: string;
  /** Where its lines begin in the log. A restarted server continues the same file. */
  readonly #logStart: number;

  /** Starts the process. Call `waitUntil` to wait until it is ready. */
  static async start(command: ChildCommand, host = thisHost): Promise<ChildServer> {
    const logStart = statSync(command.logPath, { throwIfNoEntry: false })?.size ?? 0;
    return new ChildServer(await host.spawn(command), command.logPath, logStart);
  }

  private constructor(child: ServerProcess, logPath: string, logStart: number) {
    this.#child = child;
    this.#logPath = logPath;
    this.#logStart = logStart;
  }

  get pid(): number | null {
    return this.#child.pid;
  }

  /** How it has ended (`exit code 1`, `signal SIGKILL`); null while it runs. */
  get ended(): string | null {
    return this.end.aborted ? String(this.end.reason) : null;
  }

  /** Aborts when the process ends. The reason says how. */
  get end(): AbortSignal {
    return this.#child.end;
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
    this.#child.signal(signal);
  }

  /**
   * Ends the server with the end of its stdin or with SIGTERM, and with SIGKILL if that takes too long. Never rejects.
   * At the end of stdin the server also removes its data, even if bench is killed meanwhile.
   */
  async stop(): Promise<void> {
    this.#child.terminate();
    this.#child.signal('SIGCONT'); // a stopped process gets no other signal
    await this.leave();
  }

  /** Waits for a server that was told to end, and then kills it. Its data stay. */
  async leave(): Promise<void> {
    if (!(await this.#endsWithin(graceMs))) this.#child.signal('SIGKILL');
    await this.#endsWithin(killMs);
    await this.syncLog();
  }

  async syncLog(): Promise<void> {
    await this.#child.syncLog?.();
  }

  /** The last lines that it has logged, which say why it ended or did not start. */
  async logTail(): Promise<readonly string[]> {
    await this.syncLog();
    return logEnd(this.#logPath, this.#logStart, logTailBytes);
  }

  async #endsWithin(ms: number): Promise<boolean> {
    await sleep(ms, this.end);
    return this.end.aborted;
  }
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
