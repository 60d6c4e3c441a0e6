/** Clients that we did not write, each in a process of its own, and one of ours beside them. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { cleanEnvironment } from './server-process.ts';

const running: ChildProcessWithoutNullStreams[] = [];

/** Call it after each test. */
export function stopPrograms(): void {
  for (const child of running.splice(0)) child.kill('SIGKILL');
}

/** Runs until it ends by itself, or until `stopPrograms`. */
export class Program {
  output = '';
  errors = '';
  readonly #child: ChildProcessWithoutNullStreams;

  constructor(command: string, args: readonly string[]) {
    this.#child = spawn(command, args, { env: { ...cleanEnvironment(), ETCDCTL_API: '3' } });
    running.push(this.#child);
    this.#child.stdout.setEncoding('latin1').on('data', (text: string) => (this.output += text));
    this.#child.stderr.setEncoding('latin1').on('data', (text: string) => (this.errors += text));
  }

  type(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }
}

export function clientOf(...urls: readonly string[]): Client {
  const settings = { channel: defaultChannelSettings, user: null, timeoutMs: 3_000 };
  return new Client({ endpoints: urls.map((url) => parseEndpoint(url)), ...settings });
}
