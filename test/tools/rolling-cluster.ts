/**
 * Three real etcds whose programs, flags and addresses change while their data stays. Nothing here asks for /health, which leaves a
 * request of API v2 in the log of 3.4.
 */
import { join } from 'node:path';
import { Cluster, eventually, initialCluster, planPeers } from './cluster.ts';
import { etcdCommand } from './etcd.ts';
import { freePort } from './ports.ts';
import type { Release } from './releases.ts';
import { ServerProcess } from './server-process.ts';

export interface RollingMember {
  readonly name: string;
  readonly url: string;
  readonly dataDir: string;
  readonly walDir: null;
  peerUrl: string;
  release: Release;
  /** Null before the first start. */
  server: ServerProcess | null;
  kill(): Promise<void>;
}

export class RollingCluster extends Cluster<RollingMember> {
  /** `NAME:PASSWORD` for etcdctl, once users are on. */
  user: string | null = null;

  /** infra1 to infra3, of which none runs yet. */
  static async plan(release: Release): Promise<RollingCluster> {
    const cluster = new RollingCluster([]);
    for (const [i, { peerUrl }] of (await planPeers(3)).entries()) {
      const [name, url] = [`infra${i + 1}`, `http://127.0.0.1:${await freePort()}`];
      const dataDir = join(cluster.folder, name);
      const kill = (): Promise<void> => cluster.stop(cluster.member(name), 'SIGKILL');
      cluster.members.push({ name, url, peerUrl, dataDir, walDir: null, release, server: null, kill });
    }
    return cluster;
  }

  static async start(release: Release, args: readonly string[] = []): Promise<RollingCluster> {
    const cluster = await RollingCluster.plan(release);
    await cluster.startAll(release, args);
    return cluster;
  }

  initialCluster(members = this.members): string {
    return initialCluster(members);
  }

  /** Resolves when it serves. Rejects with its log if it ends before. `args` are for this start only. */
  async start(member: RollingMember, release = member.release, args: readonly string[] = []): Promise<void> {
    const flags = ['--strict-reconfig-check=false', ...args]; // or each membership change waits for 5 s
    const server = new ServerProcess(etcdCommand(member, this.members, { binary: release.etcd, args: flags }));
    Object.assign(member, { server, release });
    await server.ready(/serving (insecure )?client (requests|traffic)/, 60_000);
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

  /** Debian's etcdctl, once. Default: at the first member. */
  etcdctl(words: readonly string[], endpoints = this.members[0]!.url, input = ''): Promise<string> {
    const user = this.user === null ? [] : [`--user=${this.user}`];
    return this.execute('etcdctl', [`--endpoints=${endpoints}`, ...user, ...words], input);
  }

  /** In hexadecimal. */
  async idOf({ peerUrl }: RollingMember): Promise<string> {
    const lines = (await this.etcdctl(['member', 'list'])).split('\n');
    return lines.find((line) => line.includes(`${peerUrl},`))!.split(',')[0]!;
  }
}
