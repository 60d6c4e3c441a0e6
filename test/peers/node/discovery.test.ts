/**
 * Tests how the members of a new cluster find each other through a discovery service. The service is a real etcd or
 * `bench node`, and is used through the v3 or the v2 API.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Cluster, KV } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { type Ended, linesOf, start } from '../../tools/bench.ts';
import { TestCa } from '../../tools/certificates.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { clientOf } from '../../tools/foreign-program.ts';
import { eventually } from '../../tools/cluster.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { etcd34, etcd37, type Release } from '../../tools/releases.ts';

const execute = promisify(execFile);

const running: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(running.splice(0).map((each) => each.stop()));
});

async function peerFlags(name: string): Promise<string[]> {
  const url = `http://127.0.0.1:${await freePort()}`;
  return [`--name=${name}`, `--listen-peer-urls=${url}`, `--initial-advertise-peer-urls=${url}`];
}

async function startMembers(names: readonly string[], flags: readonly string[]): Promise<BenchNode[]> {
  const members = await Promise.all(
    names.map(async (name) => startNode({ args: [...(await peerFlags(name)), ...flags] })),
  );
  running.push(...members);
  return members;
}

/** One that does not start. */
async function refused(flags: readonly string[]): Promise<Ended> {
  const folder = await mkdtemp(join(tmpdir(), 'qb-refused-'));
  const url = `http://127.0.0.1:${await freePort()}`;
  const own = [`--data-dir=${folder}`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
  const ended = await start(['node', ...own, ...(await peerFlags('late')), ...flags]).ended;
  await rm(folder, { recursive: true });
  return ended;
}

async function namesOf(member: BenchNode): Promise<string[]> {
  const client = clientOf(member.url);
  const { members } = await client.unary(Cluster.MemberList, {});
  await client.close();
  return members.map(({ name }) => name).sort();
}

const three = ['d0', 'd1', 'd2'];

describe('--discovery-endpoints', () => {
  it('on a real etcd lets three members find each other, rejects a fourth, and is skipped by a member with data', async () => {
    const service = await startEtcd({ binary: etcd37.etcd });
    const flags = [`--discovery-endpoints=${service.url}`, '--discovery-token=tok'];
    const client = clientOf(service.url);
    await client.unary(KV.Put, { key: utf8('/_etcd/registry/tok/_config/size'), value: utf8('3') });
    await client.close();
    const members = await startMembers(three, flags);
    expect(await namesOf(members[0]!)).toEqual(three);

    const { code, stderr } = await refused(flags);
    expect(code).toBe(1);
    expect(
      linesOf(stderr)
        .slice(-2)
        .map((line) => JSON.parse(line) as unknown),
    ).toMatchObject([
      {
        msg: 'failed to bootstrap; discovery token was already used',
        'discovery-token': 'tok',
        error: 'failed to join discovery cluster (discovery: cluster is full)',
      },
      { msg: 'do not reuse discovery token; generate a new one to bootstrap a cluster' },
    ]);

    await service.stop();
    await members[0]!.stop(true);
    const again = await members[0]!.restart();
    running.push(again);
    expect(again.log()).toContain('discovery token is ignored since cluster already initialized; valid logs are found');
    expect(await namesOf(again)).toEqual(three);
  });

  it('on bench node explains how to set a missing cluster size, and reports a duplicate registration', async () => {
    const service = await startNode();
    running.push(service);
    const flags = [`--discovery-endpoints=${service.url}`, '--discovery-token=a b'];
    const { code, stderr } = await refused(flags);
    const { error, remedy } = JSON.parse(linesOf(stderr).at(-1)!) as Readonly<Record<'error' | 'remedy', string>>;
    expect([code, error]).toEqual([1, 'failed to join discovery cluster (discovery: size key not found)']);

    const command = /etcdctl .*$/.exec(remedy)![0];
    await execute('sh', ['-c', command], { env: { ...process.env, ETCDCTL_API: '3' } });
    const others = startMembers(['d0', 'd1'], flags);
    const client = clientOf(service.url);
    const folder = utf8('/_etcd/registry/a b/members/');
    await expect
      .poll(
        async () =>
          (await client.unary(KV.Range, { key: folder, range_end: utf8('/_etcd/registry/a b/members0') })).count,
      )
      .toBe(2);
    const namesake = await refused([...flags, '--name=d1']);
    expect(namesake.stderr).toMatch(/is already registered with the name \\"d1\\": give each member its own --name/);
    const [, key] = (await client.unary(KV.Range, { key: folder, range_end: utf8('/_etcd/registry/a b/members0') }))
      .kvs;
    const taken = /=(.*)/.exec(utf8Text(key!.value))![1]!;
    const twin = await refused([...flags, `--initial-advertise-peer-urls=${taken}`]);
    expect(twin.stderr).toMatch(
      /is already registered with the same peer URLs: give each member its own --initial-advertise-peer-urls/,
    );
    await client.close();
    const [last] = await startMembers(['d2'], flags);
    await others;
    expect(await namesOf(last!)).toEqual(three);
  });
});

/** Real members, which etcd's own starter would give an --initial-cluster. Resolves with the names that the first one knows. */
async function startRealMembers({ etcd, etcdctl }: Release, flags: readonly string[]): Promise<string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'qb-real-'));
  const urls = await Promise.all(three.map(async () => `http://127.0.0.1:${await freePort()}`));
  const started = await Promise.all(
    three.map(async (name, i) => {
      const client = [`--listen-client-urls=${urls[i]!}`, `--advertise-client-urls=${urls[i]!}`];
      const words = [`--data-dir=${folder}/${name}`, ...client, ...(await peerFlags(name)), ...flags];
      return start(words, { program: ['setpriv', '--pdeathsig', 'KILL', etcd], env: cleanEnvironment() });
    }),
  );
  running.push({
    stop: async () => {
      for (const { child } of started) child.kill('SIGKILL');
      await Promise.all(started.map(({ ended }) => ended));
      await rm(folder, { recursive: true });
    },
  });
  return eventually('three real members', async () => {
    const env = { ...process.env, ETCDCTL_API: '3' };
    const list = await execute(etcdctl, ['--endpoints', urls[0]!, 'member', 'list'], { env }).catch(() => null);
    const names = linesOf(list?.stdout ?? '').map((line) => line.split(', ')[2]!);
    return names.length === three.length ? names.sort() : null;
  });
}

describe('--discovery URL', () => {
  it('on bench node forms clusters of bench node and of etcd, through the v2 and the v3 API', async () => {
    const service = await startNode({ args: ['--enable-v2'] });
    running.push(service);
    const put = async (path: string): Promise<number> =>
      (await fetch(`${service.url}/v2/keys/${path}`, { method: 'PUT', body: new URLSearchParams({ value: '3' }) }))
        .status;
    expect([await put('ours/_config/size'), await put('old/_config/size')]).toEqual([201, 201]);
    const client = clientOf(service.url);
    await client.unary(KV.Put, { key: utf8('/_etcd/registry/new/_config/size'), value: utf8('3') });
    await client.close();

    const [ours] = await startMembers(three, [`--discovery=${service.url}/v2/keys/ours`]);
    expect(await namesOf(ours!)).toEqual(three);
    expect(await startRealMembers(etcd34, [`--discovery=${service.url}/v2/keys/old`])).toEqual(three);
    const flags = [`--discovery-endpoints=${service.url}`, '--discovery-token=new'];
    expect(await startRealMembers(etcd37, flags)).toEqual(three);
  });

  it('on etcd 3.4 needs a cluster size and a free slot, and rejects a mix of etcd and bench node members', async () => {
    const service = await startEtcd({ args: ['--enable-v2'] });
    running.push(service);
    const flags = [`--discovery=${service.url}/v2/keys/tok`];
    const missing = await refused(flags);
    const { error, remedy } = JSON.parse(linesOf(missing.stderr).at(-1)!) as Readonly<
      Record<'error' | 'remedy', string>
    >;
    expect([missing.code, error]).toEqual([
      1,
      expect.stringMatching(/^failed to join discovery cluster \(100: Key not found \(\/xxxxx\)/),
    ]);
    await execute('sh', ['-c', /curl .*$/.exec(remedy)![0].replace('value=3', 'value=1')]);

    const [member] = await startMembers(['d0'], flags);
    expect(await namesOf(member!)).toEqual(['d0']);
    expect((await refused(flags)).stderr).toContain('failed to join discovery cluster (discovery: cluster is full)');

    const set = (path: string, value: string): Promise<Response> =>
      fetch(`${service.url}/v2/keys/mixed/${path}`, { method: 'PUT', body: new URLSearchParams({ value }) });
    await set('_config/size', '2');
    await set('1ea830e2331bd25b', 'd7=http://127.0.0.1:1'); // as etcd registers
    const mixed = await refused([`--discovery=${service.url}/v2/keys/mixed`]);
    expect(mixed.stderr).toContain(
      'runs etcd, which cannot form a cluster with bench node: use a separate token for each cluster',
    );
  });
});

describe('a discovery service with TLS and authentication', () => {
  let folder = '';
  const path = (name: string): string => join(folder, name);
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'qb-discovery-'));
    const ca = await TestCa.create();
    const pair = await ca.issue({ usage: 'any' });
    await writeFile(path('ca.pem'), ca.certPem);
    await writeFile(path('cert.pem'), pair.certPem);
    await writeFile(path('key.pem'), pair.keyPem);
  });
  afterAll(() => rm(folder, { recursive: true }));

  it('is reached with the TLS and user flags, and a wrong password aborts the start', async () => {
    const files = { caFile: path('ca.pem'), certFile: path('cert.pem'), keyFile: path('key.pem') };
    const service = await startEtcd({ binary: etcd37.etcd, tls: files });
    running.push(service);
    const etcdctl = (...words: readonly string[]): Promise<unknown> =>
      execute(etcd37.etcdctl, [
        ...['--endpoints', service.url, '--cacert', files.caFile, '--cert', files.certFile, '--key', files.keyFile],
        ...words,
      ]);
    await etcdctl('put', '/_etcd/registry/tok/_config/size', '1');
    await etcdctl('user', 'add', 'root:secret:1');
    await etcdctl('user', 'grant-role', 'root', 'root');
    await etcdctl('auth', 'enable');
    const flags = [
      `--discovery-endpoints=${service.url.replace('https://', '')}`,
      '--discovery-token=tok',
      ...[
        `--discovery-cacert=${files.caFile}`,
        `--discovery-cert=${files.certFile}`,
        `--discovery-key=${files.keyFile}`,
      ],
      '--discovery-user=root',
    ];
    const { code, stderr } = await refused([...flags, '--discovery-password=wrong']);
    expect(code).toBe(1);
    expect(stderr).toContain('(etcdserver: authentication failed, invalid user ID or password)');
    expect(stderr).not.toContain('wrong');
    const [member] = await startMembers(['d0'], [...flags, '--discovery-password=secret:1']);
    expect(await namesOf(member!)).toEqual(['d0']);
  });
});
