/** `bench node` with authentication on, as clients, backups and `bench` itself see it. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Etcd3 } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { bench } from '../../tools/bench.ts';
import { TestCa } from '../../tools/certificates.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { startNodeCluster } from '../../tools/cluster.ts';
import { etcd34, etcd35 } from '../../tools/releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-users-'));
const place = (name: string): string => join(folder, name);
afterAll(() => rmSync(folder, { recursive: true }));

interface Server {
  readonly url: string;
  stop(): Promise<void>;
}
const servers: Server[] = [];
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.stop()));
});
function running<S extends Server>(server: S): S {
  servers.push(server);
  return server;
}

async function run(program: string, ...words: readonly string[]): Promise<string> {
  const env = { ...cleanEnvironment(), ETCDCTL_API: '3' };
  const { stdout, stderr } = await promisify(execFile)(program, words, { env, timeout: 30_000 }).catch(
    (error: unknown) => error as { stdout: string; stderr: string },
  );
  const errors = stderr.split('\n').filter((line) => !line.startsWith('{')); // the Go client's log
  return `${stdout}${errors.join('\n')}`.trim();
}

type Ctl = (...words: readonly string[]) => Promise<string>;

function ctlOf({ url }: Pick<Server, 'url'>, etcdctl = 'etcdctl'): Ctl {
  return (...words) => run(etcdctl, `--endpoints=${url}`, ...words);
}

/** root, and al who may read and write what begins with `al/`. */
const setUp: readonly string[] = [
  'user add root:secret-of-root',
  'user grant-role root root',
  'role add al',
  'role grant-permission al readwrite al/ --prefix',
  'user add al:secret-of-al',
  'user grant-role al al',
  'auth enable',
];
const asRoot = '--user=root:secret-of-root';
const asAl = '--user=al:secret-of-al';

async function addUsers(server: Pick<Server, 'url'>): Promise<void> {
  for (const command of setUp) {
    const said = await ctlOf(server)(...command.split(' '));
    if (said.includes('Error')) throw new Error(`${command}: ${said}`);
  }
}

describe('etcdctl prints the same for bench node as for etcd', () => {
  let pair: Pair;
  beforeAll(async () => {
    pair = await startPair();
  });
  afterAll(() => pair.stop());

  it.each([
    'user add al:x',
    'user add al:x',
    'user get al',
    'user delete bo',
    'role add r',
    'role add r',
    'role grant-permission r readwrite k',
    'role grant-permission r read k',
    'role grant-permission r read a --prefix',
    'role grant-permission r write z --from-key',
    'role get r',
    'role get r -w json',
    'role revoke-permission r k',
    'role revoke-permission r k',
    'user grant-role al r',
    'user grant-role al s',
    'user grant-role al root',
    'user get al --detail',
    'user revoke-role al root',
    'user revoke-role al root',
    'auth enable',
    '--user=al:x get a',
    ...setUp.slice(0, 2),
    'auth enable',
    'get a',
    `${asRoot} put ab 1`,
    '--user=al:x get ab',
    '--user=al:x get b',
    '--user=al:x put ab 2',
    '--user=al:y get ab',
    '--user=bo:x get ab',
    '--user=al:x put zz 3',
    '--user=al:x user list',
    '--user=al:x role get r',
    '--user=al:x role list',
    '--user=al:x del a --prefix',
    `${asRoot} user list`,
    `${asRoot} role list`,
    `${asRoot} user delete root`,
    `${asRoot} user revoke-role root root`,
    `${asRoot} role delete r`,
    '--user=al:x get ab',
    `${asRoot} user delete al`,
    '--user=al:x get ab',
    `${asRoot} auth disable`,
    'get ab',
  ])('for "etcdctl %s" (step %$ of an authentication scenario)', async (command) => {
    const [ofEtcd, ofNode] = await Promise.all(
      [pair.etcdUrl, pair.nodeUrl].map((url) => ctlOf({ url })(...command.split(' '))),
    );
    expect(ofNode).toBe(ofEtcd);
  });
});

describe('with TLS and authentication enabled', () => {
  let node: BenchNode;
  let address: string;
  beforeAll(async () => {
    const ca = await TestCa.create();
    writeFileSync(place('ca.crt'), ca.certPem);
    const leaves = { server: { usage: 'server' }, al: { usage: 'client', commonName: 'al' } } as const;
    for (const [name, options] of Object.entries(leaves)) {
      const { certPem, keyPem } = await ca.issue(options);
      writeFileSync(place(`${name}.crt`), certPem);
      writeFileSync(place(`${name}.key`), keyPem);
    }
    address = `127.0.0.1:${await freePort()}`;
    const keys = [`--cert-file=${place('server.crt')}`, `--key-file=${place('server.key')}`];
    const clients = [`--trusted-ca-file=${place('ca.crt')}`, '--client-cert-auth'];
    const plain = `http://127.0.0.1:${await freePort()}`;
    const urls = [`--listen-client-urls=https://${address},${plain}`, `--advertise-client-urls=https://${address}`];
    node = await startNode({ args: [...urls, ...keys, ...clients] });
    await addUsers({ url: plain });
  });
  afterAll(() => node.stop());

  const files = (): string[] => [place('ca.crt'), place('al.crt'), place('al.key')];

  it('a client certificate authenticates the user in its Common Name, unless a token is sent', async () => {
    const [cacert, cert, key] = files();
    const ctl = (...words: string[]): Promise<string> =>
      run(
        'etcdctl',
        `--endpoints=https://${address}`,
        `--cacert=${cacert}`,
        `--cert=${cert}`,
        `--key=${key}`,
        ...words,
      );
    expect(await ctl('put', 'al/1', 'x')).toBe('OK');
    expect(await ctl('put', 'bo/1', 'x')).toContain('permission denied');
    expect(await ctl('put', 'bo/1', 'x', asRoot)).toBe('OK'); // the token counts
    expect(await ctl('get', 'al/1', '--user=al:wrong')).toContain('authentication failed');
  });

  it("python3-etcd3 logs in, and gets only its user's permissions", async () => {
    const script = `
import etcd3, sys
host, port, ca, cert, key = sys.argv[1:]
c = etcd3.client(host=host, port=int(port), ca_cert=ca, cert_cert=cert, cert_key=key, user='al', password='secret-of-al')
c.put('al/py', '1')
print(c.get('al/py')[0])
try:
    c.get('bo/1')
except Exception as e:
    print(type(e).__name__, e)
`;
    const said = await run('/usr/bin/python3', '-c', script, ...address.split(':'), ...files());
    expect(said).toContain("b'1'");
    expect(said).toContain('permission denied');
  });

  it("the npm package etcd3 logs in, and gets only its user's permissions", async () => {
    const [rootCertificate, certChain, privateKey] = files().map((path) => readFileSync(path));
    const client = new Etcd3({
      hosts: `https://${address}`,
      credentials: { rootCertificate: rootCertificate!, certChain: certChain!, privateKey: privateKey! },
      auth: { username: 'al', password: 'secret-of-al' },
    });
    await client.put('al/js').value('1');
    expect(await client.get('al/js').string()).toBe('1');
    await expect(client.get('bo/1').string()).rejects.toThrow('permission denied');
    client.close();
  });
});

it('a token is valid on all three members, and users survive when the members are killed', async () => {
  const members = await startNodeCluster(3);
  servers.push(...members);
  await addUsers(members[0]!);
  const all = members.map(({ url }) => url).join(',');
  for (let i = 0; i < 6; i++)
    expect(await run('etcdctl', `--endpoints=${all}`, asAl, 'put', `al/${i}`, 'x')).toBe('OK');
  const client = new Etcd3({
    hosts: members.map(({ url }) => url),
    auth: { username: 'al', password: 'secret-of-al' },
  });
  for (let i = 0; i < 20; i++) await client.put(`al/${i}`).value('1');
  client.close();
  await Promise.all(members.map((member) => member.kill()));
  const again = await Promise.all(members.map((member) => member.restart()));
  servers.push(...again);
  expect(await ctlOf(again[1]!)(asAl, 'get', 'al/3', '--print-value-only')).toBe('1');
  expect(await ctlOf(again[2]!)('get', 'al/3')).toContain('user name is empty');
});

describe('a backup with authentication enabled', () => {
  it('of bench node is restored by etcd', async () => {
    const node = running(await startNode());
    await addUsers(node);
    await ctlOf(node)(asAl, 'put', 'al/1', 'x');
    await ctlOf(node, etcd35.etcdctl)(asRoot, 'snapshot', 'save', place('node.db'));
    await run(etcd35.etcdutl, 'snapshot', 'restore', place('node.db'), '--data-dir', place('restored'));
    const etcd = running(await startEtcd({ binary: etcd35.etcd, args: [`--data-dir=${place('restored')}`] }));
    expect(await ctlOf(etcd)(asAl, 'get', 'al/1', '--print-value-only')).toBe('x');
    expect(await ctlOf(etcd)(asAl, 'get', 'bo')).toContain('permission denied');
  });

  it('of etcd is restored by bench node', async () => {
    const etcd = running(await startEtcd());
    await addUsers(etcd);
    await ctlOf(etcd)(asAl, 'put', 'al/1', 'x');
    await ctlOf(etcd, etcd34.etcdctl)(asRoot, 'snapshot', 'save', place('etcd.db'));
    const node = running(await startNode({ args: [`--restore=${place('etcd.db')}`] }));
    expect(await ctlOf(node)(asAl, 'get', 'al/1', '--print-value-only')).toBe('x');
    expect(await ctlOf(node)(asAl, 'get', 'bo')).toContain('permission denied');
    expect(await ctlOf(node)('get', 'al/1')).toContain('user name is empty');
  });
});

/** Below the folder, or the file itself. */
function filesWith(text: string, path: string): string[] {
  if (statSync(path).isFile()) return readFileSync(path).includes(text) ? [path] : [];
  return readdirSync(path).flatMap((name) => filesWith(text, join(path, name)));
}

it('bench run and bench check work with --user, and no password appears in a log, a result or the data', async () => {
  const dataDir = place('data');
  const node = running(await startNode({ dataDir, args: ['--log-level=debug'] }));
  await addUsers(node);
  await ctlOf(node)(asAl, 'put', 'al/1', 'x');
  await ctlOf(node)('--user=al:secret-wrong', 'get', 'al/1');
  const target = [`--endpoints=${node.url}`, '--user=root:secret-of-root'];
  const check = await bench('check', ...target);
  expect([check.code, check.stderr]).toEqual([0, '']);
  const results = place('results');
  const ran = await bench('run', 's', '--duration', '3s', '--out', results, '--json', ...target);
  expect(JSON.parse(ran.stdout), ran.stderr).toMatchObject({ targets: [{ errors: 0 }] });
  await node.stop();
  writeFileSync(place('log'), `${node.log()}${check.stdout}${ran.stdout}${ran.stderr}`);
  expect(filesWith('al/1', dataDir)).not.toEqual([]);
  expect([dataDir, results, place('log')].flatMap((path) => filesWith('secret-', path))).toEqual([]);
});
