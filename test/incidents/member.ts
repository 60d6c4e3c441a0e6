/** One etcd on a host of its own: a network namespace, a disk in memory, and a log file. */
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { KeyPair } from '../tools/certificates.ts';
import { ServerProcess } from '../tools/server-process.ts';
import type { Undo } from './fault.ts';
import { run } from './tools.ts';

/** A folder in memory that only this incident sees. */
export const top = '/run/incident';
/** Of RFC 5737, for documentation. No route leads out of the incident's namespaces. */
export const subnet = '192.0.2';

/** The time between SIGTERM and SIGKILL. */
const graceMs = 12_000;

export interface Start {
  readonly program: string;
  readonly flags: Readonly<Record<string, string>>;
  readonly variables?: Readonly<Record<string, string>>;
}

export class Member {
  readonly name: string;
  readonly host: string;
  readonly address: string;
  readonly disk: string;
  readonly dataDirectory: string;
  readonly logFile: string;
  readonly #space: string;
  /** How it is started the next time. */
  way: Start = { program: '', flags: {} };
  /** Hexadecimal. */
  id = '';
  /** How its processes have ended. Until etcd serves, SIGTERM kills it. */
  readonly ends: ('killed' | 'stopped' | 'by itself')[] = [];
  /** Whether something has happened to its data. */
  isSpoiled = false;
  #server: ServerProcess | null = null;
  #isStopping = false;

  constructor(number: number, name: string, hasHostName: boolean) {
    this.name = name;
    this.address = `${subnet}.${10 + number}`;
    this.host = hasHostName ? `node${number}.cluster.test` : this.address;
    this.#space = `host${number}`;
    this.disk = join(top, this.#space);
    this.dataDirectory = join(this.disk, 'etcd');
    this.logFile = join(top, `${name}.log`);
    run('ip', 'netns', 'add', this.#space);
    run('ip', 'link', 'add', this.#space, 'master', 'lan', 'up', 'type', 'veth', 'peer', 'eth0', 'netns', this.#space);
    this.run('sh', '-c', `ip link set lo up && ip link set eth0 up && ip address add ${this.address}/24 dev eth0`);
    mkdirSync(this.disk);
    run('mount', '-t', 'ramfs', 'disk', this.disk); // a tmpfs would zero the 128 MB that etcd reserves for its log
  }

  get clientUrl(): string {
    return this.way.flags['advertise-client-urls']!;
  }

  get peerUrl(): string {
    return this.way.flags['initial-advertise-peer-urls']!;
  }

  get pid(): number {
    return this.#server!.pid;
  }

  get process(): 'runs' | 'paused' | 'ended' {
    if (this.#server === null) return 'ended';
    try {
      return /\) T /.test(readFileSync(`/proc/${this.pid}/stat`, 'utf8')) ? 'paused' : 'runs';
    } catch {
      return 'ended';
    }
  }

  /** A path below `member` in its data directory. */
  file(path: string): string {
    return join(this.dataDirectory, 'member', path);
  }

  /** The last file with this end in a folder of `member`. */
  newest(folder: string, end: string): string {
    const names = readdirSync(this.file(folder)).filter((name) => name.endsWith(end));
    return this.file(`${folder}/${names.sort().at(-1)}`);
  }

  /** Runs a program on its host, to the end. */
  run(...words: readonly string[]): string {
    return run('nsenter', ...this.#enter, ...words);
  }

  /** Starts another program on its host. */
  runBeside(...words: readonly string[]): Undo {
    const program = new ServerProcess(['nsenter', ...this.#enter, ...words], { logFile: '/dev/null' });
    return () => program.stop('SIGTERM', graceMs);
  }

  get #enter(): readonly string[] {
    return [`--net=/run/netns/${this.#space}`];
  }

  /** Without root's rights, so that those of files count. It does not wait until etcd serves. */
  start(change: Partial<Start> = {}): void {
    if (this.#server !== null) return;
    const { program, variables = {} } = { ...this.way, ...change };
    const flags = Object.entries({ ...this.way.flags, ...change.flags }).map(([name, value]) => `--${name}=${value}`);
    const command = ['nsenter', ...this.#enter, 'setpriv', '--bounding-set=-all', program, ...flags];
    this.#server = new ServerProcess(command, {
      env: { PATH: process.env['PATH'], ...variables },
      logFile: this.logFile,
    });
    this.#isStopping = false;
    void this.#server.ended.then(() => {
      if (!this.#isStopping) this.ends.push('by itself');
      this.#server = null;
    });
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.#server === null) return;
    if (this.process === 'paused') process.kill(this.pid, 'SIGCONT');
    const logBytes = statSync(this.logFile).size;
    this.#isStopping = true;
    const exit = await this.#server.stop(signal, graceMs);
    const hasHeard = /received \w* ?signal/.test(readFileSync(this.logFile).toString('utf8', logBytes));
    this.ends.push(hasHeard && exit.signal !== 'SIGKILL' ? 'stopped' : 'killed');
  }

  async restart(change: Partial<Start> = {}): Promise<void> {
    await this.stop();
    this.start(change);
  }

  /** Starts it again in another way, which stays until it is undone. */
  async restartWith(change: Partial<Start>): Promise<Undo> {
    const before = this.way;
    this.way = { ...before, ...change, flags: { ...before.flags, ...change.flags } };
    await this.restart();
    return () => {
      this.way = before;
      return this.restart();
    };
  }

  wipe(): void {
    rmSync(this.dataDirectory, { recursive: true, force: true });
  }

  /** Copies its data as they are. Returns what puts them back, into any member that does not run. */
  save(): (into: Member) => void {
    const copy = run('mktemp', '-d', '-p', top).trim();
    run('cp', '-a', '--sparse=always', this.dataDirectory, copy);
    return (into) => {
      into.wipe();
      run('cp', '-a', '--sparse=always', join(copy, 'etcd'), into.dataDirectory);
    };
  }

  /** The flags with which it shows this certificate to clients and peers. */
  certificateFlags({ certPem, keyPem }: KeyPair): Record<string, string> {
    const folder = run('mktemp', '-d', '-p', top).trim();
    const [cert, key] = [join(folder, 'etcd.crt'), join(folder, 'etcd.key')];
    writeFileSync(cert, certPem);
    writeFileSync(key, keyPem);
    return { 'cert-file': cert, 'key-file': key, 'peer-cert-file': cert, 'peer-key-file': key };
  }

  /** Rules of nftables for the packets that come to its host. */
  filter(...rules: readonly string[]): Undo {
    const table = `ip fault${++tables}`;
    const chain = `add table ${table}; add chain ${table} in { type filter hook input priority 0; }`;
    this.run('nft', [chain, ...rules.map((rule) => `add rule ${table} in ${rule}`)].join('; '));
    return () => this.run('nft', `delete table ${table}`);
  }

  /** Changes its system calls, in the words of strace's `--inject`. */
  async tamper(calls: string, how: string): Promise<Undo> {
    const words = ['-f', '-o', '/dev/null', `--trace=${calls}`, `--inject=${calls}:${how}`, '-p', `${this.pid}`];
    const strace = new ServerProcess(['strace', ...words]);
    await strace.waitForLog(/attached/);
    return () => strace.stop('SIGTERM', graceMs);
  }
}

let tables = 0;

export function flipBit(path: string, at: number): void {
  const [file, byte] = [openSync(path, 'r+'), Buffer.alloc(1)];
  readSync(file, byte, 0, 1, at);
  writeSync(file, Buffer.of(byte[0]! ^ 0x10), 0, 1, at);
  closeSync(file);
}
