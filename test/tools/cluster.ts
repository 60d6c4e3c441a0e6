/** The cluster fixture: member planning, start, roles, client calls and clean-up. Scenarios extend `Cluster`. */
import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Maintenance } from '../../src/api/methods.ts';
import type { PeerPorts } from '../../src/bench/targets/peer-proxies.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { Scraper } from '../../src/metrics/scrape.ts';
import { startNode, type BenchNode, type NodeOptions } from './node.ts';
import { freePort } from './ports.ts';
import { etcd34, type Programs } from './releases.ts';

interface Member {
  readonly name?: string;
  readonly url: string;
  readonly dataDir: string;
  readonly walDir?: string | null;
  kill(): Promise<unknown>;
}

export class Cluster<M extends Member> {
  /** The working directory of commands. `close` removes it. */
  readonly folder = mkdtempSync(join(tmpdir(), 'qb-cluster-'));
  readonly members: M[];
  /** The PATH prefix that selects the release's own binaries. */
  readonly #tools: string;

  constructor(members: M[], release: Programs = etcd34) {
    this.members = members;
    this.#tools = release === etcd34 ? '' : `${dirname(release.etcd)}:`;
  }

  get urls(): readonly string[] {
    return this.members.map(({ url }) => url);
  }

  get endpoints(): string {
    return this.urls.join();
  }

  member(name: string): M {
    return this.members.find((each) => each.name === name)!;
  }

  /** Tracks a restarted member in place of its previous process. */
  replace(member: M): void {
    this.members[this.urls.indexOf(member.url)] = member;
  }

  leader(): Promise<M> {
    return leaderOf(this.members);
  }

  async byRole(): Promise<readonly [leader: M, ...followers: M[]]> {
    const leader = await this.leader();
    return [leader, ...this.members.filter((other) => other !== leader)];
  }

  call<T>(use: (client: Client) => Promise<T>, urls = this.urls, timeoutMs = 5_000): Promise<T> {
    const endpoints = urls.map((url) => parseEndpoint(url));
    const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs });
    return use(client).finally(() => client.close());
  }

  async memberId({ url }: M): Promise<bigint> {
    return (await this.call((client) => client.unary(Maintenance.Status, {}), [url])).header!.member_id;
  }

  protected async execute(program: string, args: string[], input = ''): Promise<string> {
    const env = { ...process.env, ETCDCTL_API: '3', PATH: `${this.#tools}${process.env['PATH']}` };
    const running = promisify(execFile)(program, args, { env, cwd: this.folder });
    // A command that reads no input may have exited already.
    running.child.stdin!.on('error', () => null).end(input);
    return (await running).stdout;
  }

  async close(): Promise<void> {
    await discard(this.members);
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Removes the members, their data and the copies that repairs leave. Uses SIGKILL: a leader takes seconds to stop gracefully. */
export async function discard(members: readonly Member[]): Promise<void> {
  await Promise.all(members.map((member) => member.kill()));
  for (const path of new Set(members.flatMap(({ dataDir, walDir }) => [dataDir, walDir ?? dataDir])))
    for (const end of ['', '.away', '.copy', '.snapshot']) await rm(`${path}${end}`, { recursive: true, force: true });
}

export interface Peer {
  readonly name: string;
  readonly peerUrl: string;
  /** Default: `peerUrl`. */
  readonly listenPeerUrl?: string;
}

export interface PeerOptions {
  /** The peer URL to advertise for a member at `port`. The member listens with the same scheme. */
  readonly advertise?: (port: number, place: number) => Promise<string>;
  /** Opens a network between the members, before they start: each listens at its `own` port, and the others dial `advertised`. */
  readonly openNetwork?: ((ports: readonly PeerPorts[]) => Promise<void>) | undefined;
}

export async function planPeers(size: number, { advertise, openNetwork }: PeerOptions = {}): Promise<Peer[]> {
  const peers: Peer[] = [];
  const ports: PeerPorts[] = [];
  for (let i = 0; i < size; i++) {
    const own = await freePort();
    const advertised = openNetwork === undefined ? own : await freePort();
    const peerUrl = (await advertise?.(advertised, i)) ?? `http://127.0.0.1:${advertised}`;
    const listenPeerUrl = peerUrl.startsWith('unix') ? peerUrl : `${new URL(peerUrl).protocol}//127.0.0.1:${own}`;
    ports.push({ advertised, own });
    peers.push({ name: `infra${i}`, peerUrl, listenPeerUrl });
  }
  await openNetwork?.(ports);
  return peers;
}

export function initialCluster(peers: readonly Peer[]): string {
  return peers.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
}

export function peerFlags({ name, peerUrl, listenPeerUrl = peerUrl }: Peer, peers: readonly Peer[]): string[] {
  const urls = [`--listen-peer-urls=${listenPeerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];
  return [`--name=${name}`, ...urls, `--initial-cluster=${initialCluster(peers)}`];
}

/** If one member fails to start, discards the others. */
export async function allStarted<M extends Member>(starting: readonly Promise<M>[]): Promise<M[]> {
  const started = await Promise.allSettled(starting);
  if (started.some(({ status }) => status === 'rejected'))
    await discard(started.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])));
  return Promise.all(starting);
}

export interface NodeClusterOptions extends PeerOptions, Pick<NodeOptions, 'args' | 'env' | 'onOutput'> {
  /** As in NodeOptions, for the member in that place. */
  readonly under?: (place: number) => readonly string[];
}

/** `size` members that serve clients. All start at once, as the first start of a cluster needs it. */
export async function startNodeCluster(size: number, options: NodeClusterOptions = {}): Promise<BenchNode[]> {
  const { args = [], under = () => [] } = options;
  const peers = await planPeers(size, options);
  return allStarted(
    peers.map((peer, i) => startNode({ ...options, args: [...peerFlags(peer, peers), ...args], under: under(i) })),
  );
}

/** Returns the first accepted value, or the last one at the timeout. (`expect.poll` does not work in concurrent tests.) */
export async function settled<T>(
  poll: () => Promise<T> | T,
  accept: (seen: T) => boolean,
  timeoutMs = 20_000,
  intervalMs = 100,
): Promise<T> {
  for (const endMs = performance.now() + timeoutMs; ; await pause(intervalMs)) {
    const seen = await poll();
    if (accept(seen) || performance.now() > endMs) return seen;
  }
}

/** Retries `attempt` until it does not throw (60 s), or `poll` until its value is not null (20 s). */
export async function eventually<T>(
  ...args: [attempt: () => Promise<T>] | [what: string, poll: () => Promise<T | null> | T | null]
): Promise<T> {
  if (args.length === 2) {
    const found = await settled(args[1], (seen) => seen !== null, 20_000, 20);
    if (found === null) throw new Error(`timed out waiting for: ${args[0]}`);
    return found;
  }
  const attempt = () => Promise.allSettled([Promise.resolve().then(args[0])]);
  const [last] = await settled(attempt, ([{ status }]) => status === 'fulfilled', 60_000);
  if (last.status === 'rejected') throw last.reason;
  return last.value;
}

/** Reads /metrics, which needs no login. */
export function leaderOf<M extends Member>(members: readonly M[]): Promise<M> {
  return eventually(async () => {
    for (const member of members) if ((await metric(member, 'etcd_server_is_leader')) === 1) return member;
    throw new Error('the cluster has no leader');
  });
}

/** Null when the member does not answer within half a second. */
export async function metric(member: Member, name: string): Promise<number | null> {
  const scraper = new Scraper(parseEndpoint(member.url), null, { timeoutMs: 500 });
  try {
    return (await scraper.scrape()).exposition?.value(name) ?? null;
  } finally {
    scraper.close();
  }
}
