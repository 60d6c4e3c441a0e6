/** A cluster that is restored as `bench fix restore` prints it, to the letter. */
import { copyFileSync, existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, vi } from 'vitest';
import { bench, benchFunction, start } from './bench.ts';
import { Cluster } from './cluster.ts';
import { type Etcd, type EtcdOptions, startEtcdCluster } from './etcd.ts';
import type { Programs } from './releases.ts';
import { RestoreSteps } from './restore-steps.ts';

/** The keys that `save` puts. */
export const saved: readonly string[] = Array.from({ length: 6 }, (_, i) => `saved-${i}`);

/** A cluster of one release, with that release's tools in the PATH, and a folder for snapshots. */
export class Site extends Cluster<Etcd> {
  static async start(release: Programs, size = 3, options: EtcdOptions = {}): Promise<Site> {
    return new Site(await startEtcdCluster(size, { binary: release.etcd, ...options }), release);
  }

  get first(): Etcd {
    return this.member('infra0');
  }

  /** With the release's own tools and `bench` in the PATH. */
  shell(script: string): Promise<string> {
    return this.execute('sh', ['-c', `${benchFunction}\n${script}`]);
  }

  /** etcd changes the members only while all have been connected for 5 s. */
  async patiently(words: string): Promise<void> {
    for (let left = 20; ; left--) {
      const refused = await this.etcdctl(words).then(() => null, String);
      if (refused === null) return;
      if (left === 0) throw new Error(refused);
      await setTimeout(1_000);
    }
  }

  etcdctl(words: string): Promise<string> {
    return this.shell(`etcdctl --endpoints=${this.first.url} ${words}`);
  }

  /** Six keys, a snapshot, and one more key. Returns its file. With `user`, users are switched on before. */
  async save(user = ''): Promise<string> {
    for (const key of saved) await this.etcdctl(`put ${key} x`);
    const changes = ['user add root:secret', 'user grant-role root root', 'auth enable'];
    for (const words of user === '' ? [] : changes) await this.etcdctl(words);
    await this.etcdctl(`snapshot save backup.db ${user}`);
    await this.etcdctl(`put later x ${user}`);
    return join(this.folder, 'backup.db');
  }

  /** Stops all members, runs the printed steps for each member of the new cluster, and starts those. Returns their names. */
  async follow(printed: string): Promise<readonly string[]> {
    const steps = new RestoreSteps(printed);
    await Promise.all(this.members.map((member) => member.stop(true)));
    const [, file] = /^(.*) is intact: /m.exec(printed) ?? [];
    if (file === undefined) await this.shell(steps.forcedSnapshot.replace('--user=root', '--user=root:secret'));
    else if (dirname(file) !== this.folder) copyFileSync(file, join(this.folder, basename(file)));
    for (const name of steps.members) {
      const { dataDir, walDir } = this.member(name);
      const hasData = existsSync(dataDir);
      await this.shell(steps.restoreOf(name));
      const usual = `${steps.places.replace('DATA=', `DATA=${dataDir}`)}\n`;
      // A wrong path changes nothing.
      if (walDir !== null) await expect(this.shell(`${usual}${steps.swap}`)).rejects.toThrow('member/wal');
      const places = walDir === null ? usual : `${usual}WAL=${walDir}\n`;
      await this.shell(`${places}${hasData ? '' : steps.recreate}\n${steps.swapAnswering('data-loss')}`);
    }
    await this.restart(steps.members);
    return steps.members;
  }

  /** Runs the printed `bench fix replace`, and does on each host what that says. */
  async rejoin(printed: string): Promise<void> {
    const words = new RestoreSteps(printed).rejoin.replace('CLIENT-URL', this.first.url).split(' ').slice(1);
    const replacing = start([...words, '--yes'], { cwd: this.folder });
    let shown = '';
    replacing.child.stdout!.on('data', (chunk: Buffer) => (shown += chunk.toString()));
    const names = words.flatMap((word) => /^(\w+)=/.exec(word)?.[1] ?? []);
    for (const [i, name] of names.entries()) {
      await this.member(name).stop();
      await vi.waitUntil(() => shown.split(/^\d\. added/m).length > i + 1, { interval: 20, timeout: 60_000 });
      const [, list] = new RegExp(`on ${name}:\\n.*(--initial-cluster=\\S+)`).exec(shown) ?? expect.fail(shown);
      this.replace(await this.member(name).restart(['--initial-cluster-state=existing', list!]));
    }
    expect(await replacing.ended).toMatchObject({ code: 0, stderr: '' });
  }

  async restart(names: readonly string[] = this.members.map(({ name }) => name)): Promise<void> {
    const again = await Promise.all(names.map((name) => this.member(name).restart()));
    for (const member of again) this.replace(member);
  }

  async keys(options = ''): Promise<readonly string[]> {
    const keys = await this.etcdctl(`get --prefix --keys-only ${options} ''`);
    return keys.split('\n').filter((key) => key !== '');
  }
}

export async function restoring(...words: readonly string[]): Promise<string> {
  const { stdout, stderr, code } = await bench('fix', 'restore', ...words);
  expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
  return stdout;
}
