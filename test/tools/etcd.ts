/**
 * Starts a real etcd in a fresh directory, on free loopback ports, without ETCD_* variables. It tries other ports when one was
 * taken meanwhile. Stopping removes the data.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerPorts } from '../../src/bench/targets/peer-proxies.ts';
import { freePort } from './ports.ts';
import { ServerProcess } from './server-process.ts';

export interface EtcdOptions {
  /** More flags, after ours. */
  readonly args?: readonly string[];
  /** PEM files; clients need a certificate of `caFile` when that is given. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string; readonly caFile?: string };
  /** The binary; default `etcd`. */
  readonly binary?: string;
  /** The client URL that each member has in the list, if it is not where it listens. */
  readonly advertised?: readonly string[];
  /** Each has a `--wal-dir`. */
  readonly ownWal?: boolean;
  /** How long it may take until it serves; default 30 s. After that it loses its data, and starts again. */
  readonly startTimeoutMs?: number;
  /** Opens a network between the members, before they start: each listens at its `own` port, and the others dial `advertised`. */
  readonly openNetwork?: (ports: readonly PeerPorts[]) => Promise<void>;
}

export interface Etcd {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
  readonly clientPort: number;
  readonly dataDir: string;
  /** Null without `ownWal`. */
  readonly walDir: string | null;
  readonly pid: number;
  /** What it has written so far. */
  log(): string;
  /** SIGTERM, then SIGKILL after 5 s; data stays when `keepData`. */
  stop(keepData?: boolean): Promise<void>;
  /** SIGKILL; data stays. */
  kill(): Promise<void>;
  /** After `stop(true)` or `kill`: the same ports, the same data. `args` are for this time only. */
  restart(args?: readonly string[]): Promise<Etcd>;
}

interface Ports {
  readonly client: number;
  readonly peer: number;
  /** Behind `openNetwork`. */
  readonly ownPeer: number;
}

interface Member {
  readonly place: number;
  readonly name: string;
  readonly ports: Ports;
  readonly dataDir: string;
  /** `--initial-cluster`. */
  readonly cluster: string;
}

const startAttempts = 3;
/** Every release logs one of these when it serves, with and without TLS. */
const etcdServes = /ready to serve( insecure)? client requests|serving (insecure )?client (requests|traffic)/;

/** One member. */
export async function startEtcd(options: EtcdOptions = {}): Promise<Etcd> {
  const [member] = await startEtcdCluster(1, options);
  return member!;
}

/** `size` members that have found a leader. */
export async function startEtcdCluster(size: number, options: EtcdOptions = {}): Promise<Etcd[]> {
  for (let attempt = 1; ; attempt++) {
    const members = await planMembers(size);
    await options.openNetwork?.(members.map(({ ports }) => ({ advertised: ports.peer, own: ports.ownPeer })));
    const started = await Promise.allSettled(members.map((member) => launch(member, options)));
    const running = started.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
    if (running.length === size) return running;
    await Promise.all(running.map((each) => each.stop()));
    const failure = started.find((each) => each.status === 'rejected');
    if (attempt === startAttempts) throw new Error(`etcd did not start: ${String(failure?.reason)}`);
  }
}

/**
 * Resumes an etcd that SIGSTOP paused, and waits until its revision has not changed for a second. It still applies the writes
 * that were queued in its sockets, even if their client has exited, and they would race with the test's next request.
 */
export async function resumeAndDrain(etcd: Etcd, revision: () => number | Promise<number>): Promise<void> {
  process.kill(etcd.pid, 'SIGCONT');
  for (let attempt = 0; attempt < 30; attempt++) {
    const before = await revision();
    await sleep(1_000);
    if ((await revision()) === before) return;
  }
  throw new Error(`${etcd.name} still applies writes 30 s after it resumed`);
}

async function planMembers(size: number): Promise<Member[]> {
  const planned: Omit<Member, 'cluster'>[] = [];
  for (let i = 0; i < size; i++) {
    const ports = { client: await freePort(), peer: await freePort(), ownPeer: await freePort() };
    planned.push({ place: i, name: `infra${i}`, ports, dataDir: await mkdtemp(join(tmpdir(), 'qb-etcd-')) });
  }
  const cluster = planned.map(({ name, ports }) => `${name}=http://127.0.0.1:${ports.peer}`).join(',');
  return planned.map((member) => ({ ...member, cluster }));
}

async function launch(member: Member, options: EtcdOptions, args: readonly string[] = []): Promise<Etcd> {
  const server = new ServerProcess([options.binary ?? 'etcd', ...flagsOf(member, options), ...args]);
  try {
    await server.ready(etcdServes, options.startTimeoutMs);
  } catch (thrown) {
    await rm(member.dataDir, { recursive: true, force: true });
    throw thrown;
  }
  return handle(server, member, options);
}

function walDirOf({ dataDir }: Member, { ownWal = false }: EtcdOptions): string | null {
  return ownWal ? `${dataDir}-wal` : null;
}

function handle(server: ServerProcess, member: Member, options: EtcdOptions): Etcd {
  return {
    name: member.name,
    peerUrl: `http://127.0.0.1:${member.ports.peer}`,
    url: `${options.tls === undefined ? 'http' : 'https'}://127.0.0.1:${member.ports.client}`,
    clientPort: member.ports.client,
    dataDir: member.dataDir,
    walDir: walDirOf(member, options),
    pid: server.pid,
    log: () => server.log,
    stop: async (keepData = false) => {
      await server.stop();
      if (keepData) return;
      for (const path of [member.dataDir, walDirOf(member, options) ?? ''])
        if (path !== '') await rm(path, { recursive: true, force: true });
    },
    kill: async () => void (await server.stop('SIGKILL')),
    restart: (args = []) => launch(member, options, args),
  };
}

function flagsOf(member: Member, options: EtcdOptions): string[] {
  const { tls } = options;
  const walDir = walDirOf(member, options);
  const client = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${member.ports.client}`;
  const peer = `http://127.0.0.1:${member.ports.peer}`;
  const flags = {
    name: member.name,
    'data-dir': member.dataDir,
    ...(walDir === null ? {} : { 'wal-dir': walDir }),
    'listen-client-urls': client,
    'advertise-client-urls': options.advertised?.[member.place] ?? client,
    'listen-peer-urls': options.openNetwork === undefined ? peer : `http://127.0.0.1:${member.ports.ownPeer}`,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': member.cluster,
    ...(tls === undefined ? {} : { 'cert-file': tls.certFile, 'key-file': tls.keyFile }),
    ...(tls?.caFile === undefined ? {} : { 'trusted-ca-file': tls.caFile, 'client-cert-auth': 'true' }),
  };
  return [...Object.entries(flags).map(([name, value]) => `--${name}=${value}`), ...(options.args ?? [])];
}
