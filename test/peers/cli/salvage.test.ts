/** `bench fix salvage` on directories of real etcd, with transactions like those of Kubernetes, and a WAL that has lost its start. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Compare_CompareTarget } from '../../../src/api/gen/etcdserverpb/kv.ts';
import { KeyValue } from '../../../src/api/gen/mvccpb/kv.ts';
import { KV, Lease } from '../../../src/api/methods.ts';
import { createRandom } from '../../../src/base/random.ts';
import { BoltFile } from '../../../src/bolt/bolt-file.ts';
import type { Client } from '../../../src/client/client.ts';
import { withSalvage } from '../../../src/fix/salvage-directory.ts';
import { salvage } from '../../../src/salvage/salvage.ts';
import { bench } from '../../tools/bench.ts';
import { Cluster } from '../../tools/cluster.ts';
import { damages, type Versions } from '../../tools/damaged-pages.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { etcd35, etcd36, etcd37 } from '../../tools/releases.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = 10;

class Writer {
  readonly truth = new Map<string, { value: Buffer; revision: number; lease: bigint }>();
  readonly #random = createRandom(firstSeed);
  readonly #client: Client;
  #revision = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Keys with low numbers change often. Some transactions lose a race or create an existing key, and some keys go with their lease. */
  async churn(rounds: number): Promise<void> {
    const random = this.#random;
    const { ID } = await this.#client.unary(Lease.LeaseGrant, { TTL: 3_600 });
    for (let round = 0; round < rounds; round++) {
      const numbers = new Set(Array.from({ length: 20 }, () => Math.floor(4_000 * random.float() ** 2)));
      const writes = [...numbers].map(async (number) => {
        const key = `/registry/${['pods', 'events', 'secrets'][number % 3]}/default/${number}`;
        const expects = this.truth.get(key)?.revision ?? 0;
        const value =
          expects > 0 && random.below(5) === 0
            ? null
            : randomBytes(random.below(10) === 0 ? 5_000 : 100 + random.below(900));
        await this.write(key, expects, value, number % 3 === 1 ? ID : 0n);
        if (value && random.below(10) === 0) await this.write(key, expects, randomBytes(200));
        if (value && number % 10 === 0) await this.write(key, 0, randomBytes(200));
      });
      await Promise.all(writes);
    }
    if (random.below(3) > 0) return;
    await this.#client.unary(Lease.LeaseRevoke, { ID });
    for (const [key, { lease }] of this.truth) if (lease === ID) this.truth.delete(key);
  }

  async write(name: string, expects: number, value: Buffer | null, lease = 0n): Promise<void> {
    const key = Buffer.from(name);
    const { succeeded, header } = await this.#client.unary(KV.Txn, {
      compare: [{ key, target: Compare_CompareTarget.MOD, target_union: { $case: 'mod_revision', value: expects } }],
      success: [
        {
          request: value
            ? { $case: 'request_put', value: { key, value, lease } }
            : { $case: 'request_delete_range', value: { key } },
        },
      ],
      failure: [{ request: { $case: 'request_range', value: { key } } }],
    });
    this.#revision = header!.revision;
    if (succeeded && value) this.truth.set(name, { value, revision: header!.revision, lease });
    else if (succeeded) this.truth.delete(name);
  }

  async compact(): Promise<void> {
    await this.#client.unary(KV.Compact, { revision: this.#revision - 500, physical: true });
  }
}

describe.each([etcd35, etcd36, etcd37])('bench fix salvage on data of etcd $version', (release) => {
  let cluster: Cluster<Etcd>;
  let truth: Writer['truth'];
  let versions: Versions;
  const path = (name: string) => join(cluster.members[0]!.dataDir, name);

  beforeAll(async () => {
    cluster = new Cluster([await startEtcd({ binary: release.etcd })], release);
    await cluster.call(
      async (client) => {
        const writer = new Writer(client);
        const older: Buffer[] = [];
        const saveFile = async () => older.unshift(await sleep(400).then(() => readFileSync(path('member/snap/db'))));
        for (let i = 0; i < 3; i++) await writer.churn(70).then(() => writer.compact());
        while (readdirSync(path('member/wal')).filter((name) => name.endsWith('.wal')).length < 2)
          await writer.write('filler', 1, Buffer.alloc(1e6));
        await writer.churn(70).then(saveFile);
        await writer.compact();
        await writer.churn(20).then(saveFile);
        await writer.churn(30).then(saveFile);
        for (let i = 0; i < 3; i++) await sleep(110).then(() => writer.churn(2));
        // After a final deletion, nothing in a restored database would prove that its last revision is not lost.
        await writer.write('/last', 0, Buffer.from('x'));
        await cluster.members[0]!.kill();
        [truth, versions] = [writer.truth, { current: readFileSync(path('member/snap/db')), older }];
      },
      cluster.urls,
      60_000,
    );
    rmSync(path('member/wal/0000000000000000-0000000000000000.wal'));
  }, 180_000);
  afterAll(() => cluster.close());

  const corruptions: Record<string, string> = {
    meta: 'meta pages are zeroed',
    branch: 'a branch page is zeroed',
    'recent writes': 'recent page writes are lost',
    'writes of a compaction': 'page writes around a compaction are lost',
    leaf: 'a leaf page is zeroed',
    'any pages': '20 random pages are zeroed',
    truncation: 'the database is truncated',
    'old file': 'the database is replaced by an older copy',
  };
  for (const name of Object.keys(damages))
    it(`flags every wrongly recovered key as uncertain after ${corruptions[name] ?? name}`, async () => {
      const shares: [all: number, byDefault: number][] = [];
      for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
        writeFileSync(path('member/snap/db'), damages[name]!(versions, createRandom(seed)));
        const { result, chunks } = await withSalvage(path(''), null, (found) =>
          Promise.resolve({ result: found, chunks: Array.from(found.snapshot(true), (chunk) => Buffer.from(chunk)) }),
        );
        const snapshot = BoltFile.open(Buffer.concat(chunks))!;
        const keys = Array.from(snapshot.records('key'), (record) => KeyValue.decode(record.value)).map(
          ({ key, value }) => {
            const text = Buffer.from(key).toString();
            return { text, isRight: truth.get(text)?.value.equals(value) ?? null, doubt: result.doubts.get(text) };
          },
        );
        const right = keys.filter(({ isRight }) => isRight);
        expect.soft(keys.filter(({ isRight, doubt }) => !isRight && !doubt).slice(0, 3), `seed ${seed}`).toEqual([]);
        if (result.isComplete) expect.soft(right.length, `seed ${seed}`).toBe(truth.size);
        shares.push([right.length / truth.size, right.filter(({ doubt }) => doubt !== 'deleted').length / truth.size]);
      }
      if (process.env['SHOW'])
        console.log(
          release.version,
          name,
          shares.map((pair) => pair.map((share) => (100 * share).toFixed(1)).join('/')).join(' '),
        );
      if (['meta', 'branch', 'recent writes', 'old file'].includes(name))
        expect(Math.min(...shares.map(([all]) => all))).toBeGreaterThanOrEqual(0.99);
    });

  it('flags a zeroed sector in an old value, and prefers intact records to failed transactions', async () => {
    const file = Buffer.from(versions.current);
    const byAge = [...truth].sort(([, a], [, b]) => a.revision - b.revision);
    const [key, { value }] = byAge.find(([, each]) => each.value.length > 2_000)!;
    for (let at = file.indexOf(value); at !== -1; at = file.indexOf(value, at + 1))
      file.set(Buffer.alloc(512), Math.ceil((at + 1) / 512) * 512);
    expect((await salvage(file, file.length, path('member/wal'))).doubts.get(key)).toBe('corrupt');

    // The loss of an old leaf rules out a replay, and the loss of a recent one leaves a hole in the revisions.
    for (const [, { value: lost }] of [byAge[0]!, byAge.at(-700)!])
      for (let at = file.indexOf(lost); at !== -1; at = file.indexOf(lost, at + 1)) file.fill(0, at - 100, at);
    const result = await salvage(file, file.length, path('member/wal'));
    const snapshot = BoltFile.open(Buffer.concat(Array.from(result.snapshot(false), (chunk) => Buffer.from(chunk))))!;
    const wrong = Array.from(snapshot.records('key'), (record) => KeyValue.decode(record.value)).filter(
      (each) => !truth.get(Buffer.from(each.key).toString())?.value.equals(each.value),
    );
    expect(result.missing).not.toEqual([]);
    // Nothing decides the transactions on the few keys of those leaves.
    expect(wrong.length).toBeLessThan(8);
  });

  async function restore(snapshot: string): Promise<Map<string, Buffer>> {
    rmSync(path(''), { recursive: true });
    execFileSync(release.etcdutl, ['snapshot', 'restore', snapshot, `--data-dir=${path('')}`], { stdio: 'pipe' });
    cluster.replace(await cluster.members[0]!.restart());
    const { kvs } = await cluster.call((client) =>
      client.unary(KV.Range, { key: Buffer.from('/'), range_end: Buffer.from('0') }),
    );
    return new Map(kvs.map(({ key, value }) => [Buffer.from(key).toString(), Buffer.from(value)]));
  }

  it('writes snapshots that etcdutl restores, and drops authentication only on request', async () => {
    const [whole, fromWal] = ['whole.db', 'wal.db'].map((name) => join(cluster.folder, name)) as [string, string];
    const run = (...flags: string[]) => bench('fix', 'salvage', path(''), '--out', ...flags);
    const corrupt = Buffer.from(versions.current).fill(0, 0, 8_192);
    writeFileSync(path('member/snap/db'), corrupt);
    expect(await run(whole)).toMatchObject({ code: 0 });
    expect(readFileSync(path('member/snap/db')).equals(corrupt)).toBe(true);
    expect(await run(whole)).toMatchObject({ code: 2 });
    rmSync(path('member/snap/db'));
    symlinkSync(path('member/snap'), join(cluster.folder, 'link'));
    expect(await run(join(cluster.folder, 'link/db'), '--without-auth')).toMatchObject({ code: 2 });
    expect((await run(fromWal)).stderr).toContain('[users-lost]');
    expect(await run(fromWal, '--without-auth')).toMatchObject({ code: 1 });
    for (const file of [whole, fromWal]) {
      const plan = await bench('fix', 'restore', file, '--initial-cluster=a=http://127.0.0.1:1');
      expect(plan.stdout.includes('incomplete salvage')).toBe(file === fromWal);
    }

    expect((await restore(fromWal)).size).toBeGreaterThan(truth.size / 5);
    await cluster.members[0]!.kill();
    const restored = await restore(whole);
    expect([restored.size, [...truth].filter(([key, { value }]) => restored.get(key)?.equals(value)).length]).toEqual([
      truth.size,
      truth.size,
    ]);
  });

  it('keeps authentication that is recorded only in the WAL', async () => {
    const before = readFileSync(path('member/snap/db'));
    for (const words of ['put /late x', 'user add root:secret', 'auth enable'])
      execFileSync(release.etcdctl, [`--endpoints=${cluster.endpoints}`, ...words.split(' ')], { stdio: 'pipe' });
    const snapshot = join(cluster.folder, 'auth.db');
    expect((await bench('fix', 'salvage', path(''), '--out', snapshot)).stderr).toContain('[etcd-running]');
    await cluster.members[0]!.kill();
    writeFileSync(path('member/snap/db'), before);
    const { stdout } = await bench('fix', 'salvage', path(''), '--out', snapshot, '--json');
    expect(JSON.parse(stdout)).toMatchObject({
      isComplete: true,
      authentication: 'enabled',
      certainKeys: truth.size + 1,
    });
    await expect(restore(snapshot)).rejects.toThrow('user name is empty');
  });
});
