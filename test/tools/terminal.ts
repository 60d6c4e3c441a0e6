/** An interactive bash in a real terminal emulator, tmux, whose screen a test can read. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { main } from './bench.ts';

export class Terminal {
  /** The working directory of the shell. */
  readonly directory = mkdtempSync(join(tmpdir(), 'qb-terminal-'));

  /** The shell has `bench` in its PATH, a UTF-8 locale and the prompt `$`, unless `env` says otherwise. */
  constructor(env: Readonly<Record<string, string>> = {}, { columns = 80, rows = 24 } = {}) {
    const bin = join(this.directory, 'bin');
    mkdirSync(bin);
    symlinkSync(main, join(bin, 'bench'));
    const PATH = [bin, dirname(process.execPath), env['PATH'] ?? process.env['PATH']].join(':');
    const variables = {
      HOME: this.directory,
      TERM: 'xterm-256color',
      LANG: 'C.UTF-8',
      PS1: '$ ',
      HISTFILE: '',
      ...env,
      PATH,
    };
    const shell = ['env', '-i', ...Object.entries(variables).map((pair) => pair.join('=')), 'bash', '--norc'];
    this.#tmux('new-session', '-d', '-x', `${columns}`, '-y', `${rows}`, '-c', this.directory, ...shell);
  }

  /** Types a command line, and presses Enter. */
  type(line: string): void {
    this.#tmux('send-keys', '-l', `${line}\r`);
  }

  /** Keys have the names of tmux, such as `q` or `C-z`. */
  press(key: string): void {
    this.#tmux('send-keys', key);
  }

  resize(columns: number, rows: number): void {
    this.#tmux('resize-window', '-x', `${columns}`, '-y', `${rows}`);
  }

  /** What is visible now. `withColors` keeps the sequences that set colors. */
  screen({ withColors = false, withScrollback = false } = {}): string {
    return this.#tmux(
      'capture-pane',
      '-p',
      ...(withColors ? ['-e'] : []),
      ...(withScrollback ? ['-J', '-S', '-'] : []),
    );
  }

  /** A format of tmux, such as `#{alternate_on}`. */
  property(format: string): string {
    return this.#tmux('display-message', '-p', format).trim();
  }

  /** Resolves with the first screen that matches. */
  async shows(pattern: RegExp, timeoutMs = 30_000): Promise<string> {
    const endMs = Date.now() + timeoutMs;
    for (;;) {
      const screen = this.screen();
      if (pattern.test(screen)) return screen;
      if (Date.now() > endMs) throw new Error(`the screen does not match ${pattern}:\n${screen}`);
      await sleep(50);
    }
  }

  /** Hangs up, like a closed window. */
  close(): void {
    this.#tmux('kill-server');
    rmSync(this.directory, { recursive: true, force: true });
  }

  #tmux(...args: readonly string[]): string {
    const server = ['-u', '-f', '/dev/null', '-S', join(this.directory, 'socket')];
    return execFileSync('tmux', [...server, ...args], { encoding: 'utf8' });
  }
}
