/**
 * A real cluster for tests of advice: etcdctl's lines run as they are printed, and what the comments say is done to the members.
 * Afterwards it has to have every key that it has acknowledged.
 */
import { existsSync } from 'node:fs';
import { cp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeEach, expect } from 'vitest';
import { Maintenance } from '../../src/api/methods.ts';
import type { Finding } from '../../src/checks/check.ts';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { bench } from './bench.ts';
import { Cluster, settled } from './cluster.ts';
import { type Etcd, startEtcdCluster } from './etcd.ts';
import { readHandLine } from './hand-lines.ts';
import type { Release } from './releases.ts';

/**
 * One cluster for all tests of a `describe`, which go through one trouble after the other. A failed test leaves nobody knows what:
 * the next one, and its own second try, start with a new cluster.
 */
export function patientOf(admit: () => Promise<Patient>): () => Patient {
  let patient: Patient | null = null;
  const dismiss = async (): Promise<void> => {
    await patient?.close();
    patient = null;
  };
  beforeEach(async () => void (patient ??= await admit()));
  afterEach(({ task }) => (task.result?.state === 'fail' ? dismiss() : undefined));
  afterAll(dismiss);
  return () => patient!;
}

/** Late heartbeats of a busy machine are no trouble that a test has made: so nobody stands for election before 3 s. */
const calm = ['--election-timeout=3000'];

/** A cluster, the keys that it has acknowledged, and somebody who does what he is told. */
export class Patient extends Cluster<Etcd> {
  readonly #acknowledged: string[] = [];

  /** With `ownWal`, each member has a `--wal-dir`. */
  static async start(release: Release, args: readonly string[] = [], size = 3, ownWal = false): Promise<Patient> {
    const members = await startEtcdCluster(size, { binary: release.etcd, args: [...calm, ...args], ownWal });
    return new Patient(members, release);
  }

  async restart(name: string, args: readonly string[] = []): Promise<void> {
    this.replace(await this.member(name).restart(args));
  }

  /** The names of the leader and of the others. */
  async roles(): Promise<readonly [leader: string, ...followers: string[]]> {
    const [leader, ...followers] = await this.byRole();
    return [leader.name, ...followers.map(({ name }) => name)];
  }

  /** `names` may be several, with commas. */
  etcdctl(names: string, words: string, input = ''): Promise<string> {
    const urls = names.split(',').map((name) => this.member(name).url);
    return this.#shell(`etcdctl --endpoints=${urls.join()} ${words}`, input);
  }

  async put(key: string, value: string, name = 'infra0'): Promise<void> {
    await this.etcdctl(name, `put ${key}`, value);
    this.#acknowledged.push(key);
  }

  /** Puts a megabyte again and again until it is refused. */
  async fill(name = 'infra0'): Promise<void> {
    const refused = async (): Promise<void> => {
      for (let i = 0; i < 20; i++) await this.put(`large-${i}`, 'x'.repeat(1_000_000), name);
    };
    await expect(refused()).rejects.toThrow('database space exceeded');
  }

  async check(
    name = 'infra0',
    moreUrls = '',
  ): Promise<{ readonly first: string; readonly troubles: Readonly<Record<string, Finding>> }> {
    const { stdout, stderr } = await bench(
      'check',
      '--json',
      '--endpoints',
      `${this.member(name).url}${moreUrls === '' ? '' : `,${moreUrls}`}`,
    );
    expect(stderr).toBe('');
    const { causes, findings } = JSON.parse(stdout) as CheckVerdict;
    const troubles = findings.filter(({ status }) => status !== 'pass' && status !== 'skip');
    return { first: causes[0]?.words ?? '', troubles: Object.fromEntries(troubles.map((each) => [each.id, each])) };
  }

  async follow(finding: Finding | undefined): Promise<void> {
    await this.run(finding!.commands);
  }

  async run(commands: readonly string[]): Promise<void> {
    for (const command of commands) {
      const [, names, words] = /^# on (.*?): (.*)$/.exec(command) ?? [];
      if (!command.startsWith('#')) await this.#shell(command);
      if (names === undefined) continue;
      await Promise.all(names.split(/, | and /).map((name) => this.#obey(name, words!)));
    }
  }

  async expectHealthy(): Promise<void> {
    const seen = await settled(
      () => this.check(),
      ({ first }) => first === '',
    );
    expect(seen).toEqual({ first: '', troubles: {} });
    await this.expectKeys();
  }

  /** It takes writes, and every member has all keys that were acknowledged. */
  async expectKeys(): Promise<void> {
    await this.put('after', 'x');
    for (const { name } of this.members) {
      const keys = (await this.etcdctl(name, "get --prefix --keys-only ''")).split('\n');
      expect(this.#acknowledged.filter((key) => !keys.includes(key))).toEqual([]);
    }
  }

  /** Does what a comment says. */
  async #obey(name: string, words: string): Promise<void> {
    const { dataDir, walDir } = this.member(name);
    const { tool, copiesData, movesData, flags } = readHandLine(words);
    await this.member(name).stop(true);
    if (tool !== null) await this.#shell(tool.replace('DIR', dataDir).replace('SNAPSHOT', `${dataDir}.snapshot`));
    for (const path of [dataDir, ...(walDir !== null && words.includes('--wal-dir') ? [walDir] : [])]) {
      if (!existsSync(path)) continue;
      if (copiesData) await cp(path, `${path}.copy`, { recursive: true });
      if (movesData) {
        await rm(`${path}.away`, { recursive: true, force: true });
        await rename(path, `${path}.away`);
      }
    }
    if (flags !== null) await this.restart(name, flags);
  }

  /**
   * Repeats a command as the remedies say: members that have just started do not count as healthy for 5 s, and without a leader all
   * commands time out. One that has timed out may have worked.
   */
  async #shell(command: string, input = ''): Promise<string> {
    let hasTimedOut = false;
    for (let left = 10; ; left--) {
      try {
        return await this.execute('sh', ['-c', command], input);
      } catch (thrown) {
        const words = String(thrown);
        if (hasTimedOut && /already exists|member not found/.test(words)) return '';
        const isTimeout = /timed out|deadline exceeded|no leader/.test(words);
        if (left === 0 || !(isTimeout || /unhealthy cluster|in sync with leader/.test(words))) throw thrown;
        hasTimedOut ||= isTimeout;
        await pause(2_000);
      }
    }
  }

  async idOf(name: string): Promise<string> {
    return (await this.etcdctl(name, 'endpoint status')).split(', ')[1]!;
  }

  /** Somebody changes the file of a stopped member. */
  async edit(name: string, change: (content: string) => string): Promise<void> {
    await this.member(name).stop(true);
    const file = join(this.member(name).dataDir, 'member/snap/db');
    await writeFile(file, change((await readFile(file)).toString('latin1')), 'latin1');
    await this.restart(name);
  }

  /** Raises the alarm CORRUPT, as etcd's own check does every few hours, and names a member or 0. */
  async accuse(memberId: string): Promise<void> {
    const alarm = { action: 1, memberID: BigInt(`0x${memberId}`), alarm: 2 } as const;
    await this.call((client) => client.unary(Maintenance.Alarm, alarm), [this.member('infra0').url], 10_000);
    await expect(this.put('refused', 'x')).rejects.toThrow('corrupt cluster');
  }
}
