/** Real etcd members that can be broken in many ways and mended again, and a real `bench run` against them. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { cpSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Maintenance } from '../../src/api/methods.ts';
import type { TargetDocument, VerdictDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { onlyRun, root, start } from '../tools/bench.ts';
import { Cluster as BaseCluster, metric } from '../tools/cluster.ts';
import { startEtcdCluster, type Etcd, type EtcdOptions } from '../tools/etcd.ts';

export class Cluster extends BaseCluster<Etcd> {
  /** For etcdctl, once authentication is on. */
  #user: readonly string[] = [];
  /** Processes that do harm until `mend` ends them. */
  readonly #harm: ChildProcess[] = [];

  /** `args` are more flags of each member. */
  static async open(size: number, args: readonly string[] = [], options: EtcdOptions = {}): Promise<Cluster> {
    return new Cluster(await startEtcdCluster(size, { args, ...options }));
  }

  async restart(member: Etcd): Promise<void> {
    await member.stop(true);
    this.replace(await member.restart());
  }

  ctl(...words: readonly string[]): string {
    return execFileSync('etcdctl', [`--endpoints=${this.endpoints}`, ...this.#user, ...words], {
      encoding: 'utf8',
    });
  }

  /** A user `bench` with a role of the same name, which may read and nothing else. */
  enableAuth(): void {
    if (this.#user.length > 0) return;
    for (const name of ['root', 'bench']) {
      this.ctl('user', 'add', `${name}:secret`);
      this.ctl('role', 'add', name);
      this.ctl('user', 'grant-role', name, name);
    }
    this.ctl('role', 'grant-permission', 'bench', 'read', '--prefix', '');
    this.ctl('auth', 'enable');
    this.#user = ['--user=root:secret'];
  }

  /** Uses the API, because starting etcdctl takes much longer than the transfer. */
  async moveLeader(): Promise<void> {
    const [leader, follower] = await this.byRole();
    const targetID = await this.memberId(follower!);
    await this.call((client) => client.unary(Maintenance.MoveLeader, { targetID }), [leader.url]);
  }

  raiseAlarm(alarm: 1 | 2): Promise<unknown> {
    return this.call(async (client) => {
      const { header } = await client.unary(Maintenance.Status, {});
      return client.unary(Maintenance.Alarm, { action: 1, memberID: header!.member_id, alarm });
    });
  }

  harm(program: string, ...args: readonly string[]): void {
    this.#harm.push(spawn(program, args, { stdio: 'ignore' }));
  }

  /** All members run and agree again. */
  async mend(): Promise<void> {
    this.#endHarm();
    for (const { pid } of this.members) signal(pid, 'SIGCONT');
    const alive = await Promise.all(this.members.map((member) => metric(member, 'etcd_server_has_leader')));
    await Promise.all(this.members.filter((_, i) => alive[i] === null).map((member) => this.restart(member)));
    await this.byRole();
    this.ctl('alarm', 'disarm');
  }

  #endHarm(): void {
    for (const process of this.#harm.splice(0)) process.kill('SIGTERM');
  }

  override async close(): Promise<void> {
    this.#endHarm();
    await super.close();
  }

  /** `inject` is called once puts arrive, with the pid of the run. */
  async run(args: readonly string[], inject: (pid: number) => Promise<unknown> | void): Promise<TargetDocument> {
    const out = await mkdtemp(join(tmpdir(), 'qb-causes-'));
    try {
      const before = await this.#applied();
      const load = join(root, 'test/causes/load.yaml');
      const endpoints = args.includes('--endpoints') ? [] : ['--endpoints', this.endpoints];
      const bench = start(['run', load, '--out', out, ...endpoints, ...args]);
      const ended = bench.ended.then(() => true);
      while ((await this.#applied()) < before + 150 && !(await Promise.race([ended, sleep(20)])));
      await inject(bench.child.pid!);
      const { stderr } = await bench.ended;
      const run = await onlyRun(out).catch(() => null);
      if (run === null) throw new Error(stderr);
      if (process.env['KEEP'] !== undefined) cpSync(run, process.env['KEEP'], { recursive: true });
      return (JSON.parse(await readFile(join(run, 'verdict.json'), 'utf8')) as VerdictDocument).targets[0]!;
    } finally {
      await rm(out, { recursive: true, force: true });
    }
  }

  async #applied(): Promise<number> {
    const counts = await Promise.all(
      this.members.map((member) => metric(member, 'etcd_server_proposals_applied_total')),
    );
    return Math.max(0, ...counts.map((count) => count ?? 0));
  }
}

export function sleep(ms: number): Promise<false> {
  return new Promise((resolve) => setTimeout(resolve, ms, false));
}

/** To a process that may have ended. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // it has
  }
}
