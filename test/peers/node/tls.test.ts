/** `bench node` with TLS, as etcdctl and curl see it. test/node/http/tls.test.ts has the single rules. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TestCa } from '../../tools/certificates.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { eventually, startNodeCluster } from '../../tools/cluster.ts';
import { etcd34, etcd35, etcd37 } from '../../tools/releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-tls-'));
const place = (name: string): string => join(folder, name);
let node: BenchNode;
let address: string;
let ca: TestCa;

async function writePair(name: string, issuer: TestCa, usage?: 'server' | 'client'): Promise<void> {
  const { certPem, keyPem } = await issuer.issue(usage === undefined ? {} : { usage });
  writeFileSync(place(`${name}.crt`), certPem);
  writeFileSync(place(`${name}.key`), keyPem);
}

beforeAll(async () => {
  ca = await TestCa.create();
  writeFileSync(place('ca.crt'), ca.certPem);
  await writePair('server', ca, 'server');
  await writePair('client', ca, 'client');
  address = `127.0.0.1:${await freePort()}`;
  const urls = `https://${address},http://${address}`;
  const files = [
    `--cert-file=${place('server.crt')}`,
    `--key-file=${place('server.key')}`,
    `--trusted-ca-file=${place('ca.crt')}`,
  ];
  node = await startNode({
    args: [`--listen-client-urls=${urls}`, `--advertise-client-urls=https://${address}`, ...files],
  });
});
afterAll(async () => {
  await node.stop();
  rmSync(folder, { recursive: true });
});

async function run(program: string, ...words: readonly string[]): Promise<string> {
  const env = { ...cleanEnvironment(), ETCDCTL_API: '3' };
  const { stdout, stderr } = await promisify(execFile)(program, words, { env }).catch(
    (error: unknown) => error as { stdout: string; stderr: string },
  );
  return stdout.trim() || stderr;
}

const identity = [`--cert=${place('client.crt')}`, `--key=${place('client.key')}`];

it.each([etcd34, etcd35])(
  'bench node with mutual TLS serves etcdctl $version only if it has a client certificate',
  async ({ etcdctl }) => {
    const flags = [
      `--endpoints=https://${address}`,
      `--cacert=${place('ca.crt')}`,
      '--dial-timeout=2s',
      '--command-timeout=3s',
    ];
    expect(await run(etcdctl, ...flags, ...identity, 'put', 'a', 'b')).toBe('OK');
    expect(await run(etcdctl, ...flags, 'put', 'a', 'c')).toMatch(/deadline exceeded/);
    expect(await run(etcdctl, ...flags, ...identity, 'get', 'a', '--print-value-only')).toBe('b');
    expect(await run(etcdctl, ...flags, ...identity, 'endpoint', 'health', '--cluster')).toMatch(/is healthy/);
  },
);

it('a rejected TLS client is logged with the same message as in etcd', async () => {
  await writePair('foreign', await TestCa.create());
  const tls = { certFile: place('server.crt'), keyFile: place('server.key'), caFile: place('ca.crt') };
  const etcd = await startEtcd({ binary: etcd37.etcd, tls });
  const foreign = ['--cert', place('foreign.crt'), '--key', place('foreign.key')];
  const linesOf = (log: string): readonly unknown[] =>
    log.split('\n').flatMap((line) => {
      if (!line.includes('rejected connection')) return [];
      const { level, msg, error, ...others } = JSON.parse(line) as Record<string, string>;
      const hasAddress = /^127.0.0.1:\d+$/.test(others['remote-addr'] ?? '');
      const why = error?.replace(/ \(possibly .*/, ''); // both authorities have one name
      return [{ level, msg, why, hasAddress, name: others['server-name'] }];
    });
  for (const url of [etcd.url, `https://${address}`])
    for (const pair of [[], foreign])
      await run('curl', '-sS', '--cacert', place('ca.crt'), ...pair, url.replace('127.0.0.1', 'localhost'));
  const real = await eventually('the lines of etcd', () =>
    linesOf(etcd.log()).length < 2 ? null : linesOf(etcd.log()),
  );
  // The log already has the refusals of earlier tests, so counting its lines would not wait for these two.
  await expect.poll(() => linesOf(node.log()), { timeout: 10_000 }).toEqual(expect.arrayContaining([...real]));
  await etcd.stop();
});

it('curl works with a client certificate, and plain HTTP works on the same port', async () => {
  const flags = ['-sS', '--max-time', '5', '--cacert', place('ca.crt')];
  const pair = ['--cert', place('client.crt'), '--key', place('client.key')];
  expect(await run('curl', ...flags, ...pair, `https://${address}/health`)).toContain('"health":"true"');
  expect(await run('curl', ...flags, ...pair, '--http1.1', `https://${address}/metrics`)).toContain(
    'etcd_server_has_leader 1',
  );
  expect(await run('curl', ...flags, `https://${address}/health`)).toMatch(/^curl: /);
  expect(await run('curl', ...flags, `http://${address}/health`)).toContain('"health":"true"');
});

it('members communicate over TLS, and one with a certificate from another CA cannot join', async () => {
  await writePair('peer', ca);
  await writePair('stranger', await TestCa.create('another CA'));
  const flagsOf = (name: string): string[] => [
    `--peer-cert-file=${place(`${name}.crt`)}`,
    `--peer-key-file=${place(`${name}.key`)}`,
    `--peer-trusted-ca-file=${place('ca.crt')}`,
    '--peer-client-cert-auth',
    '--strict-reconfig-check=false', // members count as healthy after 5 s only
  ];
  const advertise = (port: number): Promise<string> => Promise.resolve(`https://127.0.0.1:${port}`);
  const members = await startNodeCluster(3, { args: flagsOf('peer'), advertise });
  try {
    const [one, two] = members.map(({ url }) => [`--endpoints=${url}`]) as [string[], string[]];
    expect(await run('etcdctl', ...one, 'put', 'a', 'b')).toBe('OK');
    expect(await run('etcdctl', ...two, 'get', 'a', '--print-value-only')).toBe('b');
    const url = `https://127.0.0.1:${await freePort()}`;
    expect(await run('etcdctl', ...one, 'member', 'add', 'late', `--peer-urls=${url}`, '--learner')).toContain('added');
    const cluster = `${members[0]!.args.find((flag) => flag.startsWith('--initial-cluster='))!},late=${url}`;
    const join = (name: string): Promise<BenchNode> => {
      const urls = [`--listen-peer-urls=${url}`, `--initial-advertise-peer-urls=${url}`];
      return startNode({
        args: ['--name=late', ...urls, cluster, '--initial-cluster-state=existing', ...flagsOf(name)],
      });
    };
    await expect(join('stranger')).rejects.toThrow('cannot fetch cluster info from peer urls');
    members.push(await join('peer'));
    expect(await run('etcdctl', ...one, 'member', 'list')).toMatch(/started, late, https:.*, true/);
  } finally {
    await Promise.all(members.map((member) => member.stop()));
  }
});
