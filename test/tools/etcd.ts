/**
 * Starts a real etcd in a fresh directory, on free loopback ports, without ETCD_* variables. It tries other ports when one was
 * taken meanwhile. Stopping removes the data.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { allStarted, type Peer, peerFlags, type PeerOptions, planPeers } from './cluster.ts';
import { freePort } from './ports.ts';
import { ServerProcess } from './server-process.ts';

export interface EtcdOptions extends PeerOptions {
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

type Member = Peer & Pick<Etcd, 'url' | 'clientPort' | 'dataDir' | 'walDir'>;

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
    const members: Member[] = [];
    for (const peer of await planPeers(size, options)) {
      const [clientPort, dataDir] = [await freePort(), await mkdtemp(join(tmpdir(), 'qb-etcd-'))];
      const url = `${options.tls === undefined ? 'http' : 'https'}://127.0.0.1:${clientPort}`;
      members.push({ ...peer, url, clientPort, dataDir, walDir: options.ownWal === true ? `${dataDir}-wal` : null });
    }
    try {
      return await allStarted(members.map((member) => launch(member, etcdCommand(member, members, options), options)));
    } catch (cause) {
      if (attempt === startAttempts) throw new Error(`etcd did not start: ${String(cause)}`, { cause });
    }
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

async function launch(
  member: Member,
  command: string[],
  options: EtcdOptions,
  args: readonly string[] = [],
): Promise<Etcd> {
  const server = new ServerProcess([...command, ...args]);
  try {
    await server.ready(etcdServes, options.startTimeoutMs);
  } catch (thrown) {
    await rm(member.dataDir, { recursive: true, force: true });
    throw thrown;
  }
  return {
    ...member,
    pid: server.pid,
    log: () => server.log,
    stop: async (keepData = false) => {
      await server.stop();
      if (keepData) return;
      for (const path of [member.dataDir, member.walDir ?? ''])
        if (path !== '') await rm(path, { recursive: true, force: true });
    },
    kill: async () => void (await server.stop('SIGKILL')),
    restart: (more) => launch(member, command, options, more),
  };
}

export function etcdCommand(
  member: Peer & Pick<Etcd, 'url' | 'dataDir' | 'walDir'>,
  peers: readonly Peer[],
  options: EtcdOptions,
): string[] {
  const { tls, binary = 'etcd', args = [] } = options;
  const { url: client, walDir } = member;
  const flags = {
    'data-dir': member.dataDir,
    ...(walDir === null ? {} : { 'wal-dir': walDir }),
    'listen-client-urls': client,
    'advertise-client-urls': options.advertised?.[peers.indexOf(member)] ?? client,
    ...(tls === undefined ? {} : { 'cert-file': tls.certFile, 'key-file': tls.keyFile }),
    ...(tls?.caFile === undefined ? {} : { 'trusted-ca-file': tls.caFile, 'client-cert-auth': 'true' }),
  };
  const own = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  return [binary, ...peerFlags(member, peers), ...own, ...args];
}
