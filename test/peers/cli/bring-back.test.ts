/** `bench fix bring-back` and `bench ctl get --from` against real etcds, with objects as Kubernetes stores them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { KeyValue } from '../../../src/api/gen/mvccpb/kv.ts';
import { KV, Lease } from '../../../src/api/methods.ts';
import { prefixEnd, utf8, utf8Text } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { lostOf } from '../../../src/fix/bring-back/plan.ts';
import { putBack } from '../../../src/fix/bring-back/put-back.ts';
import { historyOf } from '../../../src/fix/bring-back/sources.ts';
import { bench, type Ended, start, type Started } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { fieldOf, jsonObject, ownerOf, protobufObject, type Shape } from '../../tools/kubernetes-objects.ts';
import { etcd37 } from '../../tools/releases.ts';

type Pair = readonly [key: string, value: Uint8Array];

/** An etcd, with what these tests do to it. */
class Site {
  readonly etcd: Etcd;
  readonly client: Client;

  constructor(etcd: Etcd) {
    const endpoints = [parseEndpoint(etcd.url)];
    this.etcd = etcd;
    this.client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 60_000 });
  }

  /** Returns the revision. */
  async put(pairs: readonly Pair[], atOnce = 100): Promise<number> {
    let revision = 0;
    for (let at = 0; at < pairs.length; at += atOnce) {
      const success = pairs
        .slice(at, at + atOnce)
        .map(([key, value]) => ({ request: { $case: 'request_put', value: { key: utf8(key), value } } }) as const);
      revision = (await this.client.unary(KV.Txn, { success })).header!.revision;
    }
    return revision;
  }

  async delete(...prefixes: readonly string[]): Promise<void> {
    for (const prefix of prefixes) await this.client.unary(KV.DeleteRange, rangeOf(prefix));
  }

  async below(prefix: string): Promise<KeyValue[]> {
    return (await this.client.unary(KV.Range, rangeOf(prefix))).kvs;
  }

  async save(name: string): Promise<string> {
    const file = join(folder, name);
    expect(await this.ctl('snapshot', 'save', file)).toMatchObject({ code: 0 });
    return file;
  }

  ctl(...words: readonly string[]): Promise<Ended> {
    return bench('ctl', '--endpoints', this.etcd.url, ...words);
  }

  bringBack(...words: readonly string[]): Started {
    return start(['fix', 'bring-back', '--endpoints', this.etcd.url, ...words]);
  }
}

function rangeOf(prefix: string): { key: Uint8Array; range_end: Uint8Array } {
  return { key: utf8(prefix), range_end: prefixEnd(utf8(prefix)) };
}

function pairOf(shape: Shape): Pair {
  const parts = ['/registry', `${shape.kind.toLowerCase()}s`, shape.namespace, shape.name];
  return [parts.filter((part) => part !== undefined).join('/'), protobufObject(shape)];
}

function printed({ child }: Started, words: string): Promise<void> {
  let shown = '';
  return new Promise((resolve, reject) => {
    child.stdout!.on('data', (chunk: Buffer) => {
      shown += chunk.toString();
      if (shown.replace(/\s+/g, ' ').includes(words)) resolve();
    });
    child.on('close', () => reject(new Error(shown)));
  });
}

const folder = mkdtempSync(join(tmpdir(), 'qb-back-'));
let large: Site;
/** It has low limits. */
let small: Site;

beforeAll(async () => {
  const limits = ['--max-txn-ops=10', '--max-request-bytes=150000', '--quota-backend-bytes=8000000'];
  [large, small] = [new Site(await startEtcd({ binary: etcd37.etcd })), new Site(await startEtcd({ args: limits }))];
});

afterAll(async () => {
  for (const { client, etcd } of [large, small]) await client.close().then(() => etcd.stop());
  rmSync(folder, { recursive: true, force: true });
});

it('bench fix bring-back restores Kubernetes owner objects first, waits for the controller manager to restart, and resumes after Ctrl-C', async () => {
  const deployment = { kind: 'Deployment', namespace: 'shop', name: 'web' };
  const replicaSet = { kind: 'ReplicaSet', namespace: 'shop', name: 'web-1', owners: [ownerOf(deployment)] };
  const pod = { kind: 'Pod', namespace: 'shop', name: 'web-1-a', owners: [ownerOf(replicaSet)] };
  const lease = { kind: 'Lease', namespace: 'kube-system', name: 'kube-controller-manager' };
  const lead = (holder: string) => large.put([pairOf({ ...lease, spec: fieldOf(1, holder) })]);
  const pairs = [deployment, replicaSet, pod].map(pairOf);
  await large.put([pairOf({ kind: 'Namespace', name: 'shop' }), ...pairs]);
  const whole = await lead('first');
  await large.put([pairOf({ ...deployment, deleted: '2026-03-02T00:00:00Z' })]);
  await large.delete(...pairs.map(([key]) => key).reverse());

  const asked = await large.bringBack('deployment/shop/web').ended;
  expect(asked.code).toBe(2);
  expect(asked.stderr).toContain(`use --rev ${whole} `);

  const command = ['deployment/shop/web', '--rev', String(whole), '--yes'];
  const interrupted = large.bringBack(...command);
  await printed(interrupted, 'no longer "first"');
  interrupted.child.kill('SIGINT');
  expect(await interrupted.ended).toMatchObject({ code: 130, stderr: '' });
  expect(await large.below('/registry/deployments/shop/')).toHaveLength(1);

  const again = large.bringBack(...command);
  await printed(again, 'no longer "first"');
  expect(await large.below('/registry/replicasets/shop/')).toEqual([]);
  await large.client.unary(KV.Compact, { revision: await lead('second') });
  expect(await again.ended).toMatchObject({ code: 0, stderr: '' });
  for (const [key, value] of pairs) expect(Buffer.from((await large.below(key))[0]!.value)).toEqual(value);

  await expect(historyOf(large.client, 'deployment/shop/web', whole)).rejects.toThrow(`revision ${whole} is compacted`);
});

it('bench fix bring-back suggests the last revision before keys were deleted one by one', async () => {
  const names = ['a', 'b', 'c'].map((name) => `found/${name}`);
  const noise = (): Promise<number> =>
    small.put(
      Array.from({ length: 20 }, (): Pair => ['noise', utf8('')]),
      1,
    );
  await small.put(names.map((name) => [name, utf8('1')]));
  await noise();
  const whole = await noise();
  await small.delete(...names.slice(1));
  await noise();
  const words = `the last revision with 2 deleted keys below found/ is ${whole}`;
  await expect(historyOf(small.client, 'found/', null)).rejects.toThrow(words);
  await expect(historyOf(small.client, 'found/a', null)).rejects.toThrow('no deletion of found/a was found');
});

it('bench fix bring-back ignores expired keys when it suggests a revision, although 3.7 lists keys without their lease', async () => {
  const { ID } = await large.client.unary(Lease.LeaseGrant, { TTL: 3_600 });
  await large.put([['mixed/config', utf8('old')]]);
  for (const name of ['a', 'b', 'c']) await large.client.unary(KV.Put, { key: utf8(`mixed/lock-${name}`), lease: ID });
  await large.client.unary(Lease.LeaseRevoke, { ID });
  const newest = await large.put([['mixed/config', utf8('new')]]);
  await large.delete('mixed/');
  const words = `the last revision with 1 deleted key below mixed/ is ${newest}`;
  await expect(historyOf(large.client, 'mixed/', null)).rejects.toThrow(words);
});

it('bench fix bring-back does not write a custom resource in a version that its CRD has dropped', async () => {
  const definition = (name: string): Pair => [
    '/registry/apiextensions.k8s.io/customresourcedefinitions/zones.example.com',
    utf8(JSON.stringify({ apiVersion: 'apiextensions.k8s.io/v1beta1', spec: { versions: [{ name }] } })),
  ];
  const key = '/registry/example.com/zones/a';
  const revision = await large.put([definition('v1'), [key, jsonObject({ kind: 'Zone', name: 'a' })]]);
  await large.delete(key);
  await large.put([definition('v2')]);
  const { code, stdout } = await large.bringBack(key, '--rev', String(revision), '--yes', '--json').ended;
  expect([code, JSON.parse(stdout)]).toMatchObject([1, { back: [], away: [{ id: 'version-gone' }] }]);
});

it('bench fix bring-back restores 500 of 20,000 objects while other clients write, and changes nothing else', async () => {
  const namespaces = ['demo', ...Array.from({ length: 39 }, (_, i) => `demo${i}`)];
  const kinds = ['ConfigMap', 'Pod', 'Deployment'];
  const shapes = namespaces.flatMap((namespace) => [
    { kind: 'Namespace', name: namespace },
    ...Array.from({ length: 499 }, (_, i) => ({
      ...{ kind: kinds[i % 3]!, namespace, name: `app-${i}` },
      spec: fieldOf(9, 'x'.repeat(i * 4)),
    })),
  ]);
  await large.put([...shapes, { kind: 'ClusterRole', name: 'demo' }].map(pairOf));
  const { ID } = await large.client.unary(Lease.LeaseGrant, { TTL: 3_600 });
  await large.client.unary(KV.Put, { key: utf8('/registry/events/demo/a'), value: utf8('k8s\0'), lease: ID });
  const file = await large.save('large.db');
  const inside = kinds.map((kind) => `/registry/${kind.toLowerCase()}s/demo/`);
  const isLost = (key: string): boolean =>
    key === '/registry/namespaces/demo' || inside.some((each) => key.startsWith(each));
  const saved = await large.below('/registry/');
  await large.delete(...inside, '/registry/events/', '/registry/clusterroles/', '/registry/pods/demo2/app-1');
  await large.client.unary(KV.DeleteRange, { key: utf8('/registry/namespaces/demo') });
  const before = await large.below('/registry/');

  const plan = await large.bringBack('namespace/demo', '--from', file).ended;
  expect(plan.stdout).toMatch(/Restore 500 keys.*\n(.*\n)*.*pods\/demo\/app-1 and 165 more .* 2026-03-01 10:00:00 UTC/);
  expect(plan.stdout).toMatch(/events\/demo\/a: attached to a lease(.*\n)*.*load balancers(.*\n)*Nothing was changed/);
  expect(plan.stdout.split('\n').length).toBeLessThan(25);

  const run = large.bringBack('namespace/demo', '--from', file, '--yes', '--json');
  const writers = [0, 1].map(async (writer) => {
    let writes = 0;
    while (run.child.exitCode === null && writes < 100_000)
      await large.put([[`/writers/${writer}`, utf8(String(++writes))]]);
    return writes;
  });
  const [{ code, stdout }, writes] = [await run.ended, await Promise.all(writers)];
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ back: { length: 500 }, left: [], away: [{ id: 'lease' }] });
  expect((await large.below('/writers/')).map(({ version }) => version)).toEqual(writes);
  const after = await large.below('/registry/');
  const lines = (kvs: readonly KeyValue[], ofLost: boolean): string =>
    kvs
      .filter(({ key }) => isLost(utf8Text(key)) === ofLost)
      .map(
        ({ key, value, mod_revision }) =>
          `${utf8Text(key)} ${ofLost ? Buffer.from(value).toString('hex') : mod_revision}`,
      )
      .join('\n');
  expect(lines(after, true) === lines(saved, true)).toBe(true);
  expect(lines(after, false) === lines(before, false)).toBe(true);
});

it('bench fix bring-back respects lowered request limits, and overwrites nothing that was written after its plan', async () => {
  await small.put(
    Array.from({ length: 40 }, (_, i): Pair => [`app/${i}`, Buffer.alloc(30_000, i)]),
    4,
  );
  const saved = await small.below('app/');
  await small.delete('app/');
  await small.put([['app/17', utf8('newer')]]);
  const away = await putBack(small.client, saved.map(lostOf));
  expect(away.map(([{ key }, { id }]) => [key, id])).toEqual([['app/17', 'written']]);
  const sizes = (await small.below('app/')).map(({ value }) => value.length);
  expect(sizes).toEqual(saved.map(({ key }) => (utf8Text(key) === 'app/17' ? 5 : 30_000)));
});

it('bench ctl get --from prints the same for a snapshot as for the live cluster', async () => {
  const earlier = await small.put(
    ['b', 'a', 'c'].map((name) => [`get/${name}`, utf8(name)]),
    1,
  );
  await small.put([['get/b', utf8('z')]]);
  await small.delete('get/c');
  const file = await small.save('get.db');
  const cases = [
    ['get/b'],
    ['get/c'],
    ['get/', '--prefix', `--rev=${earlier}`, '--sort-by=CREATE', '--order=DESCEND', '--limit=2'],
    ['get/a', '--from-key', '--keys-only'],
    ['get/', 'get/b', '--count-only'],
    ['get/a', '--rev=999999'],
  ];
  const shown = ({ code, stdout, stderr }: Ended) => [
    code,
    stdout.replace(/^"(ClusterID|MemberID|RaftTerm).*\n/gm, ''),
    stderr,
  ];
  for (const words of cases) {
    const get = ['get', '-w', 'fields', ...words];
    const [live, saved] = await Promise.all([small.ctl(...get), bench('ctl', ...get, '--from', file)]);
    expect(shown(saved)).toEqual(shown(live));
  }
});

it('bench fix bring-back writes nothing from a snapshot that is corrupt, from another cluster, or too large for the quota', async () => {
  await small.put(
    Array.from({ length: 30 }, (_, i): Pair => [`big/${i}`, Buffer.alloc(100_000)]),
    1,
  );
  const file = await small.save('small.db');
  await small.delete('big/');
  const [damaged, bytes] = [join(folder, 'damaged.db'), readFileSync(file)];
  writeFileSync(damaged, bytes.subarray(0, bytes.length / 2));
  const cases = [
    { site: small, from: damaged, words: 'damaged.db is corrupt: the file is truncated' },
    { site: large, from: file, words: 'small.db is from another cluster' },
    { site: small, from: file, words: 'it would not fit the quota' },
  ];
  const refusals = cases.map(async ({ site, from, words }) => {
    const { code, stdout, stderr } = await site.bringBack('big/', '--from', from, '--yes').ended;
    expect([code, stdout, stderr.trimEnd().split('\n')]).toEqual([2, '', [expect.stringContaining(words)]]);
    expect(await site.below('big/')).toEqual([]);
  });
  await Promise.all(refusals);
});

it('bench fix bring-back works with --user root when authentication is enabled', async () => {
  const revision = await small.put([['own/a', utf8('1')]]);
  await small.delete('own/');
  for (const words of ['user add root:secret', 'user grant-role root root', 'auth enable'])
    await small.ctl(...words.split(' '));
  const command = ['own/', '--rev', String(revision), '--yes'];
  expect((await small.bringBack(...command).ended).stderr).toContain('--user');
  const asRoot = await small.bringBack(...command, '--user', 'root:secret').ended;
  expect(asRoot.stdout).toContain('Done: 1 key restored.');
});
