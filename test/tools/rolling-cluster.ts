/**
 * Three real etcds whose programs, flags and addresses change while their data stays. Nothing here asks for /health, which leaves a
 * request of API v2 in the log of 3.4.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from './ports.ts';
import type { Release } from './releases.ts';
import { ServerProcess } from './server-process.ts';

export interface RollingMember {
  readonly name: string;
  readonly url: string;
  readonly dataDir: string;
  peerUrl: string;
  release: Release;
  /** Null before the first start. */
  server: ServerProcess | null;
}

const patienceMs = 60_000;

/** Tries until `attempt` does not throw. */
export async function eventually<T>(attempt: () => Promise<T>): Promise<T> {
  for (const endMs = Date.now() + patienceMs; ; await pause(100)) {
    try {
      return await attempt();
    } catch (thrown) {
      if (Date.now() > endMs) throw thrown;
    }
  }
}

export class RollingCluster {
  /** Has the data directories, and room for other files. */
  readonly folder: string;
  readonly members: readonly RollingMember[];
  /** `NAME:PASSWORD` for etcdctl, once users are on. */
  user: string | null = null;

  private constructor(folder: string, members: readonly RollingMember[]) {
    this.folder = folder;
    this.members = members;
  }

  /** infra1 to infra3, of which none runs yet. */
  static async plan(release: Release): Promise<RollingCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'qb-rolling-'));
    const members: RollingMember[] = [];
    for (const name of ['infra1', 'infra2', 'infra3']) {
      const [url, peerUrl] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
      members.push({ name, url, peerUrl, dataDir: join(folder, name), release, server: null });
    }
    return new RollingCluster(folder, members);
  }

  static async start(release: Release, args: readonly string[] = []): Promise<RollingCluster> {
    const cluster = await RollingCluster.plan(release);
    await cluster.startAll(release, args);
    return cluster;
  }

  get endpoints(): string {
    return this.members.map(({ url }) => url).join();
  }

  member(name: string): RollingMember {
    return this.members.find((each) => each.name === name)!;
  }

  initialCluster(members = this.members): string {
    return members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  }

  /** Resolves when it serves. Rejects with its log if it ends before. `args` are for this start only. */
  async start(member: RollingMember, release = member.release, args: readonly string[] = []): Promise<void> {
    const flags = Object.entries({
      name: member.name,
      'data-dir': member.dataDir,
      'listen-client-urls': member.url,
      'advertise-client-urls': member.url,
      'listen-peer-urls': member.peerUrl,
      'initial-advertise-peer-urls': member.peerUrl,
      'initial-cluster': this.initialCluster(),
      'strict-reconfig-check': false, // or each change of the members waits for 5 s
    }).map(([name, value]) => `--${name}=${value}`);
    const server = new ServerProcess([release.etcd, ...flags, ...args]);
    Object.assign(member, { server, release });
    await server.ready(/serving (insecure )?client (requests|traffic)/, patienceMs);
  }

  async startAll(release?: Release, args: readonly string[] = []): Promise<void> {
    await Promise.all(this.members.map((member) => this.start(member, release, args)));
  }

  /** Its data stays. */
  async stop({ server }: RollingMember, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    await server?.stop(signal, 10_000);
  }

  async restart(member: RollingMember, release = member.release, args: readonly string[] = []): Promise<void> {
    await this.stop(member);
    await this.start(member, release, args);
  }

  /** Restarts one member after the other, and waits until the cluster as a whole has the version of `release`. */
  async roll(release: Release, args: readonly string[] = []): Promise<void> {
    for (const member of this.members) await this.restart(member, release, args);
    await this.hasVersion(release);
  }

  async hasVersion({ version }: Release): Promise<void> {
    for (const { url } of this.members) {
      await eventually(async () => {
        const page = await (await fetch(`${url}/version`)).text();
        if (!page.includes(`"etcdcluster":"${version}.`)) throw new Error(`${url} is not at ${version}: ${page}`);
      });
    }
  }

  /** Stops all, and returns their data directories by name. They are of the same moment, since nothing writes. */
  async stopAll(): Promise<Readonly<Record<string, string>>> {
    // The leader last: with a follower that is just stopping, it tries for seconds to hand over.
    const leader = this.members.every(({ server }) => server?.isRunning) ? await this.leader() : null;
    await Promise.all(this.members.filter((each) => each !== leader).map((member) => this.stop(member)));
    if (leader !== null) await this.stop(leader);
    return Object.fromEntries(this.members.map(({ name, dataDir }) => [name, dataDir]));
  }

  async remove(): Promise<void> {
    await Promise.all(this.members.map((member) => this.stop(member, 'SIGKILL')));
    await rm(this.folder, { recursive: true, force: true });
  }

  leader(): Promise<RollingMember> {
    return eventually(async () => {
      const lines = (await this.etcdctl(['endpoint', 'status'], this.endpoints)).split('\n');
      const leader = this.members.find(({ url }) => lines.some((line) => new RegExp(`^${url},.*B, true,`).test(line)));
      if (leader === undefined) throw new Error(`no leader: ${lines.join('\n')}`);
      return leader;
    });
  }

  /** Debian's etcdctl, once. Default: at the first member. */
  async etcdctl(words: readonly string[], endpoints = this.members[0]!.url, input = ''): Promise<string> {
    const user = this.user === null ? [] : [`--user=${this.user}`];
    const env = { ...process.env, ETCDCTL_API: '3' };
    const running = promisify(execFile)('etcdctl', [`--endpoints=${endpoints}`, ...user, ...words], { env });
    if (input !== '') running.child.stdin!.end(input);
    return (await running).stdout;
  }

  /** In hexadecimal. */
  async idOf({ peerUrl }: RollingMember): Promise<string> {
    const lines = (await this.etcdctl(['member', 'list'])).split('\n');
    return lines.find((line) => line.includes(`${peerUrl},`))!.split(',')[0]!;
  }
}
