/**
 * Finds the etcd servers that run on a host: etcd itself (also in a container), those embedded in k3s and others, and `bench
 * node`. Each keeps its database and a WAL file open, which only root can see. Other users have to rely on process names.
 */
import { isIP } from 'node:net';
import { basename } from 'node:path';
import type { Address } from '../client/dial.ts';
import { parseProcessName, parseStartTicks, ticksPerSec } from '../metrics/proc-texts.ts';
import type { Host } from './host.ts';
import { found, type Seen, unseen } from './seen.ts';
import { openFilesOf, plainAddress, processIds, socketsAmong, tcpSockets } from './tcp-sockets.ts';

export interface LocalEtcd {
  readonly pid: number;
  /** What people call it: `etcd`, `k3s-server`, `bench node`. */
  readonly name: string;
  /** Null if this user does not see its files. */
  readonly files: EtcdFiles | null;
}

/** Paths below /proc, which lead into containers too. */
export interface EtcdFiles {
  readonly database: string;
  readonly log: string;
  /** The inodes of its sockets. */
  readonly sockets: ReadonlySet<string>;
}

/** The oldest one first. */
export async function localEtcds(host: Host): Promise<readonly LocalEtcd[]> {
  const all = await Promise.all((await processIds(host)).map((pid) => etcdIn(host, pid)));
  return all.filter((each) => each !== null);
}

/** Other programs may have the same files open for a moment, such as a backup. */
const namesOfServers = /^(etcd|k3s|rke2|k0s|vcluster|node$|MainThread$|bench|quorumbench)/;

async function etcdIn(host: Host, pid: number): Promise<LocalEtcd | null> {
  const processName = parseProcessName(await host.read(`/proc/${pid}/stat`)) ?? '';
  if (!namesOfServers.test(processName)) return null;
  const words = (await host.read(`/proc/${pid}/cmdline`)).split('\0');
  const name = isBenchNode(words) ? 'bench node' : processName;
  const open = await openFilesOf(host, pid);
  if (open === null) return (await isServerByName(host, name, words)) ? { pid, name, files: null } : null;
  const database = open.find(([, target]) => target.endsWith('/member/snap/db'))?.[0];
  const log = open.find(([, target]) => target.endsWith('.wal'))?.[0];
  if (database === undefined || log === undefined) return null;
  return { pid, name, files: { database, log, sockets: socketsAmong(open) } };
}

function isBenchNode(words: readonly string[]): boolean {
  return words.some((word, i) => /^(bench|quorumbench|main\.js)$/.test(basename(word)) && words[i + 1] === 'node');
}

/** k3s has an etcd only in some clusters. Then that listens where etcd does. */
async function isServerByName(host: Host, name: string, words: readonly string[]): Promise<boolean> {
  if (name === 'etcd') return !['grpc-proxy', 'gateway'].includes(words[1] ?? '');
  if (name.startsWith('k3s')) return (await listeners(host)).some(({ port }) => port === 2379);
  return name === 'bench node';
}

/** A path below /proc as its process has it. */
export function ownPath(path: string): string {
  return path.replace(/^\/proc\/\d+\/root(?=\/)/, '');
}

/** When a process began, in Unix milliseconds; null if it has ended. */
export async function startOf(pid: number, host: Host): Promise<number | null> {
  const [system, stat] = await Promise.all([host.read('/proc/stat'), host.read(`/proc/${pid}/stat`)]);
  const bootedAt = Number(/^btime (\d+)/m.exec(system)?.[1]);
  const ticks = parseStartTicks(stat);
  return ticks === null || Number.isNaN(bootedAt) ? null : (bootedAt + ticks / ticksPerSec) * 1e3;
}

/** Whether it is the process that tells this start in its metrics. To the tick: others may have started in the same second. */
export async function hasStartedAt(pid: number, seconds: number | null, host: Host): Promise<boolean> {
  const startedMs = await startOf(pid, host);
  if (seconds === null || startedMs === null) return false;
  const off = startedMs / 1e3 - seconds;
  // The kernel may tell the second before or after as the time of its own start.
  return Math.abs(off) < 1.5 && Math.abs(off - Math.round(off)) < 0.5 / ticksPerSec;
}

/** The one of `etcds` that listens at an address of this machine. */
export async function etcdAt(
  { host: name, port, socketPath }: Address,
  etcds: readonly LocalEtcd[],
  host: Host,
): Promise<Seen<LocalEtcd>> {
  const there =
    socketPath === null
      ? (await listeners(host)).filter((each) => each.port === port)
      : await unixSocket(host, socketPath);
  const exact = there.filter(({ address }) => name !== null && address !== null && isSame(address, name));
  const sockets = exact.length > 0 ? exact : there;
  const owner = etcds.find(({ files }) => sockets.some(({ inode }) => files?.sockets.has(inode)));
  if (owner !== undefined) return found(owner);
  const hidden = etcds.filter(({ files }) => files === null);
  if (hidden.length === 0)
    return unseen('no etcd on this host listens on that port; it may be in a container or behind a tunnel');
  // Any user can see which user owns a socket.
  const owners = await Promise.all(hidden.map(({ pid }) => host.files.stat(`/proc/${pid}`).catch(() => null)));
  const likely = hidden.filter((_, i) => sockets.some(({ user }) => user === owners[i]?.uid.toString()));
  return likely.length === 1 ? found(likely[0]!) : unseen('only root can see which etcd process listens on that port');
}

interface ListeningSocket {
  /** Null for a unix socket. */
  readonly address: string | null;
  readonly port: number;
  /** Null if the system does not tell it. */
  readonly user: string | null;
  readonly inode: string;
}

/** The TCP sockets that listen in this network namespace. */
async function listeners(host: Host): Promise<readonly ListeningSocket[]> {
  const sockets = (await tcpSockets(host)).filter(({ state }) => state === 'listening');
  return sockets.map(({ local, user, inode }) => ({ ...local, user, inode }));
}

async function unixSocket(host: Host, path: string): Promise<readonly ListeningSocket[]> {
  const lines = (await host.read('/proc/net/unix')).split('\n').map((line) => line.trim().split(/\s+/));
  const inodes = lines.flatMap((fields) => (fields[7] === path ? [fields[6]!] : []));
  return inodes.map((inode) => ({ address: null, port: 0, user: null, inode }));
}

function isSame(address: string, host: string): boolean {
  const name = host === 'localhost' ? '127.0.0.1' : host;
  return isIP(name) !== 0 && plainAddress(name) === address;
}
