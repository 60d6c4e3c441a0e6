/** Tests `bench grpc-proxy` in front of real members. Clients must see the same through the proxy as without it. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bench } from '../../tools/bench.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, startEtcdCluster } from '../../tools/etcd.ts';
import { clientTo, startProxy, type StartedProxy } from '../../tools/grpc-proxy.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { etcd37 } from '../../tools/releases.ts';
import { sameWatches, Watching } from './watching.ts';

const execute = promisify(execFile);

interface Said {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

async function etcdctl(address: string, ...words: readonly string[]): Promise<Said> {
  const run = execute(etcd37.etcdctl, ['--endpoints', address, ...words]);
  return run.then(
    (said) => ({ code: 0, ...said }),
    (thrown: unknown) => thrown as Said,
  );
}

describe('bench grpc-proxy in front of etcd 3.7', () => {
  let members: readonly Etcd[] = [];
  let proxy: StartedProxy;
  beforeAll(async () => {
    members = await startEtcdCluster(3, { binary: etcd37.etcd });
    proxy = await startProxy(members);
  });
  afterAll(async () => {
    await proxy.stop();
    await discard(members);
  });

  it('forwards the put, get, lock and lease commands of etcdctl, and their errors', () => servesEtcdctl(proxy.address));

  it('responds to watches as a member does, also when clients share them', async () => {
    const direct = new Watching(clientTo(members[0]!.url));
    const through = [1, 2, 3].map(() => new Watching(clientTo(proxy.address)));
    await sameWatches(direct, through);
  });
});

describe('bench grpc-proxy in front of bench node', () => {
  let node: BenchNode;
  let proxy: StartedProxy;
  beforeAll(async () => {
    node = await startNode();
    proxy = await startProxy([node]);
  });
  afterAll(async () => {
    await proxy.stop();
    await node.stop();
  });

  it('forwards the put, get, lock and lease commands of etcdctl, and their errors', () => servesEtcdctl(proxy.address));

  it('responds to watches as a member does', async () => {
    await sameWatches(new Watching(clientTo(node.url)), [new Watching(clientTo(proxy.address))]);
  });
});

async function servesEtcdctl(address: string): Promise<void> {
  expect(await etcdctl(address, 'put', 'greeting', 'hello')).toMatchObject({ code: 0, stdout: 'OK\n' });
  expect((await etcdctl(address, 'get', 'greeting')).stdout).toBe('greeting\nhello\n');
  expect((await etcdctl(address, 'lock', 'name', 'echo', 'mine')).stdout).toBe('mine\n');
  const lease = /lease (\w+) granted/.exec((await etcdctl(address, 'lease', 'grant', '60')).stdout)![1]!;
  expect((await etcdctl(address, 'lease', 'keep-alive', '--once', lease)).stdout).toContain('TTL(60)');
  expect((await etcdctl(address, 'lease', 'revoke', lease)).stdout).toContain('revoked');
  expect((await etcdctl(address, 'get', '')).stderr).toContain('etcdserver: key is not provided');
  expect((await etcdctl(address, 'lease', 'revoke', lease)).stderr).toContain('etcdserver: requested lease not found');
}

it('the proxy rejects unsupported flags, and reports invalid flags as etcd does', async () => {
  const said = await bench('grpc-proxy', 'start', '--experimental-leasing-prefix=x');
  expect(said).toMatchObject({
    code: 1,
    stderr: '--experimental-leasing-prefix is not supported: start the proxy without it\n',
  });
  for (const words of [['--resolver-prefix=p'], ['--resolver-ttl=5'], ['--tls-min-version=x']]) {
    const ours = await bench('grpc-proxy', 'start', ...words);
    const real = await execute(etcd37.etcd, ['grpc-proxy', 'start', ...words]).catch((thrown: unknown) => thrown);
    expect(ours).toMatchObject({ code: (real as Said).code, stderr: (real as Said).stderr });
  }
});
