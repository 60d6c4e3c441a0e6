/**
 * Tests that `--traffic` names the client that causes a problem for a local etcd, both in the same and in other network
 * namespaces.
 */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { CheckCause, CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, main, start } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { etcd37 } from '../../tools/releases.ts';

const execute = promisify(execFile);

describe('bench check --traffic names a local client that', () => {
  let etcd: Etcd;
  let client: Client;
  beforeAll(async () => {
    etcd = await startEtcd({ binary: etcd37.etcd });
    const endpoints = [parseEndpoint(etcd.url)];
    client = new Client({ endpoints, channel: defaultChannelSettings, timeoutMs: 10_000, user: null });
    for (let i = 0; i < 8; i++) {
      await client.unary(KV.Put, { key: utf8(`/planted/${i}`), value: new Uint8Array(1_000_000) });
    }
  });
  afterAll(async () => {
    await client.close();
    await etcd.stop();
  });

  const check = async (...args: readonly string[]): Promise<CheckVerdict> => {
    const { stdout, stderr } = await bench('check', '--json', '--endpoints', etcd.url, '--traffic=1s', ...args);
    expect(stderr).toBe('');
    return JSON.parse(stdout) as CheckVerdict;
  };
  const causeIn = ({ causes }: CheckVerdict): CheckCause => causes.find(({ id }) => id === 'heavy-client')!;
  const me = String.raw`127\.0\.0\.1 \(node[^,]*, process ${process.pid}\)`;

  it('repeatedly lists 8 MB', async () => {
    const listing = { ends: false };
    const lists = (async () => {
      while (!listing.ends) await client.unary(KV.Range, { key: utf8('/'), range_end: utf8('0') });
    })();
    const folder = await mkdtemp(join(tmpdir(), 'qb-who-'));
    const verdict = await check('--html', join(folder, 'page.html'), '--bundle', join(folder, 'b.tgz'));
    listing.ends = true;
    await lists;
    const reads = new RegExp(`^${me} reads [\\d.]+ MiB/s, (9\\d|100)[\\d.]* % of what infra0 sends to clients$`);
    expect(causeIn(verdict).words).toMatch(reads);
    expect(causeIn(verdict).explains.toSorted()).toEqual(['bulk-reads', 'heavy-client']);
    expect(await readFile(join(folder, 'page.html'), 'utf8')).toContain('<h2>Clients</h2>');
    const again = await start(['check', '--json', join(folder, 'b.tgz')]).ended;
    const { clients } = JSON.parse(again.stdout) as CheckVerdict;
    expect(
      clients!.clients.map(({ address }) => address),
      JSON.stringify(clients),
    ).toEqual(['client 1']);
    await rm(folder, { recursive: true });
  });

  it('opens hundreds of connections', async () => {
    const sockets = await Promise.all(Array.from({ length: 300 }, () => opened(etcd.clientPort)));
    execFileSync('prlimit', ['--pid', String(etcd.pid), '--nofile=480:']);
    const verdict = await check();
    execFileSync('prlimit', ['--pid', String(etcd.pid), '--nofile=1024:']);
    for (const socket of sockets) socket.destroy();
    const holds = new RegExp(
      `^${me} has 30\\d connections open to infra0, which is 100 % of the client connections of that member$`,
    );
    expect(causeIn(verdict).words).toMatch(holds);
    expect(causeIn(verdict).explains.toSorted()).toEqual(['connections', 'heavy-client']);
  });

  it('does not read its watch', async () => {
    const watcher = spawn(etcd37.etcdctl, ['--endpoints', etcd.url, 'watch', '/', '--prefix'], { stdio: 'pipe' });
    await client.unary(KV.Put, { key: utf8('/first'), value: new Uint8Array(1) });
    const writing = setInterval(() => void client.unary(KV.Put, { key: utf8('/first'), value: new Uint8Array(1) }), 50);
    await once(watcher.stdout, 'data');
    clearInterval(writing);
    watcher.kill('SIGSTOP');
    const value = new Uint8Array(4_000);
    for (let i = 0; i < 3_000; i += 100) {
      await Promise.all(Array.from({ length: 100 }, () => client.unary(KV.Put, { key: utf8('/key'), value })));
    }
    const [verdict, plain] = await Promise.all([check(), bench('check', '--json', '--endpoints', etcd.url)]);
    watcher.kill('SIGKILL');
    // Without --traffic it is found too, but not who it is.
    expect((JSON.parse(plain.stdout) as CheckVerdict).causes).toContainEqual(
      expect.objectContaining({ id: 'slow-watchers', trouble: 'slow-watcher', members: ['infra0'] }),
    );
    expect(causeIn(verdict).words).toBe(
      `127.0.0.1 (etcdctl, process ${watcher.pid}) does not read its watch on infra0, which buffers the events`,
    );
  });
});

function opened(port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => resolve(socket)).once('error', reject);
  });
}

const alone = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const isRefused = spawnSync('unshare', [...alone, 'nsenter', '--net=/proc/self/ns/net', 'true']).status !== 0;

describe.skipIf(isRefused)(
  `bench check --traffic across network namespaces${isRefused ? ': unshare is refused here' : ''}`,
  () => {
    let folder = '';
    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'qb-who-'));
      // A PATH without ss.
      for (const program of ['sh', 'node']) {
        const { stdout } = await execute('sh', ['-c', `command -v ${program}`]);
        await symlink(program === 'node' ? process.execPath : stdout.trim(), join(folder, program));
      }
    });
    afterAll(() => rm(folder, { recursive: true }));

    it('names a client of an etcd in a container, from outside and from inside', async () => {
      const check = `node ${main} check --json --endpoints http://10.0.7.2:2379 --traffic=1s`;
      // The processes of the container do not see those outside.
      const inside = `
      until ip link set inner up 2>/dev/null; do sleep 0.1; done
      ip link set lo up; ip address add 10.0.7.2/24 dev inner
      ${etcd37.etcd} --data-dir ${folder}/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.7.2:2379 >${folder}/log 2>&1 &
      until grep -q 'ready to serve' ${folder}/log; do sleep 0.1; done
      until [ -e ${folder}/outside ]; do sleep 0.1; done
      ip route add default via 10.0.7.1; PATH=${folder} ${check} >${folder}/without-ss
      ${etcd37.etcdctl} put /registry/masterleases/10.0.7.1 x >${folder}/log
      ${check} >${folder}/kubernetes; touch ${folder}/end`;
      const outside = `
      ip link set lo up
      unshare --net --pid --fork --kill-child --mount-proc sh -c '${inside.replaceAll("'", `'\\''`)}' &
      container=$!; until [ "$(readlink /proc/$container/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
      ip link add outer type veth peer name inner netns $container
      ip link set outer up; ip address add 10.0.7.1/24 dev outer
      until grep -q 'ready to serve' ${folder}/log; do sleep 0.1; done
      ${etcd37.etcdctl} --endpoints http://10.0.7.2:2379 watch / --prefix >/dev/null &
      sleep 0.5; ${check}; touch ${folder}/outside
      until [ -e ${folder}/end ]; do sleep 0.1; done`;
      const { stdout } = await execute('unshare', [...alone, 'sh', '-c', outside], {
        timeout: 60_000,
        killSignal: 'SIGKILL',
      });
      const clientIn = (text: string): unknown => (JSON.parse(text) as CheckVerdict).clients?.clients;
      const one = { member: 'default', address: '10.0.7.1', connections: 1, opened: 0, ended: 0 };
      const carried = { bytesInPerSec: expect.any(Number) as number, bytesOutPerSec: expect.any(Number) as number };
      const unseen = { ...one, ...carried, program: null, pid: null, processes: null };
      expect(clientIn(stdout)).toMatchObject([{ ...one, ...carried, program: 'etcdctl', processes: 1, what: null }]);
      const told = async (name: string): Promise<unknown> => clientIn(await readFile(join(folder, name), 'utf8'));
      expect(await told('kubernetes')).toEqual([{ ...unseen, what: 'probably an API server' }]);
      const withoutBytes = { bytesInPerSec: null, bytesOutPerSec: null };
      expect(await told('without-ss')).toEqual([
        { ...unseen, ...withoutBytes, what: 'NAT, with other clients behind it' },
      ]);
    });
  },
);
