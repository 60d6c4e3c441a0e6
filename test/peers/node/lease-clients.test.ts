/**
 * Tests the leases and locks of unmodified third-party clients. With one member they must behave as with a real etcd.
 * With three members they must keep their leases and locks while the leader is killed.
 */
import { Etcd3, type Lease } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { KV, Lease as LeaseService } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';
import { clientOf, Program, stopPrograms } from '../../tools/foreign-program.ts';
import type { BenchNode } from '../../tools/node.ts';
import { leaderOf, startNodeCluster } from '../../tools/cluster.ts';

afterEach(stopPrograms);

/** Ends with the line `over`. */
const pythonScript = `
import etcd3, sys, time
host, port = sys.argv[1].split(':')
c = etcd3.client(host=host, port=int(port), timeout=10)
def show(*words): print(*words, flush=True)
lease = c.lease(100, 77)
show('grant', lease.id, lease.ttl, lease.granted_ttl, 98 <= lease.remaining_ttl <= 100)
for key in ['b', 'a']: c.put(key, '1', lease=lease)
show('keys', sorted(lease.keys))
show('refresh', [r.TTL for r in lease.refresh()])
try:
    c.lease(100, 77)
except Exception as e:
    show('again', type(e).__name__)
lease.revoke()
show('revoked', c.get('a')[0], c.get('b')[0], lease.remaining_ttl, [r.TTL for r in lease.refresh()])
try:
    lease.revoke()
except Exception as e:
    show('gone', type(e).__name__)
short = c.lease(1)
events, cancel = c.watch('short')
c.put('short', '1', lease=short)
show('short', short.ttl, [type(next(events)).__name__ for _ in range(2)])
cancel()
one, other = c.lock('door', ttl=20), c.lock('door', ttl=20)
show('lock', one.acquire(), one.is_acquired(), other.is_acquired())
show('release', one.release(), other.acquire(), one.is_acquired())
show('over')
`;

/** The same with the package etcd3. */
async function seenByJs(url: string): Promise<unknown[]> {
  const js = new Etcd3({ hosts: url });
  const seen: unknown[] = [];
  const lease = js.lease(10);
  await lease.put('js').value('1');
  const { TTL } = await lease.keepaliveOnce();
  const { kvs } = await js.get('js').exec();
  seen.push(TTL, kvs[0]!.lease === (await lease.grant()));
  await lease.revoke();
  seen.push(await js.get('js').string(), lease.revoked());
  const lock = await js.lock('gate').ttl(10).acquire();
  seen.push(
    await js
      .lock('gate')
      .acquire()
      .catch((error: Error) => error.constructor.name),
  );
  await lock.release();
  seen.push(await js.lock('gate').do(() => 'inside'));
  js.close();
  return seen;
}

describe('leases and locks behave the same on a single bench node as on etcd', () => {
  let pair: Pair;
  beforeAll(async () => {
    pair = await startPair();
  });
  afterAll(() => pair.stop());

  it('for python3-etcd3', async () => {
    const urls = [pair.etcdUrl, pair.nodeUrl].map((url) => url.replace('http://', ''));
    const programs = urls.map((url) => new Program('/usr/bin/python3', ['-c', pythonScript, url]));
    await expect
      .poll(() => programs.map(({ output, errors }) => errors || output.endsWith('over\n')), { timeout: 30_000 })
      .toEqual([true, true]);
    const [ofEtcd, ofNode] = programs;
    expect(ofNode!.output).toBe(ofEtcd!.output);
    expect(ofNode!.output).toContain('lock True True False\nrelease True True False');
  });

  it('for the npm package etcd3', async () => {
    const ofNode = await seenByJs(pair.nodeUrl);
    expect(ofNode).toEqual(await seenByJs(pair.etcdUrl));
    expect(ofNode).toEqual(['10', true, null, true, 'EtcdLockFailedError', 'inside']);
  });
});

/** Renews its lease once a second, through one member. */
const pythonHolder = `
import etcd3, sys, time
host, port = sys.argv[1].split(':')
c = etcd3.client(host=host, port=int(port))
lock = c.lock('python', ttl=6)
print(lock.acquire(), flush=True)
while True:
    try:
        print('TTL', [r.TTL for r in lock.refresh()], flush=True)
    except Exception as e:
        print(type(e).__name__, flush=True)
    time.sleep(1)
`;

describe('three members, while the leader is killed', () => {
  let members: BenchNode[];
  beforeAll(async () => {
    members = await startNodeCluster(3);
  });
  afterAll(() => Promise.all(members.map((member) => member.stop())));

  it('holders keep their leases and locks, and lose them when they stop renewing', { timeout: 120_000 }, async () => {
    const leader = await leaderOf(members);
    const others = members.filter((member) => member !== leader);
    const client = clientOf(...others.map(({ url }) => url));
    const keysLeft = async (): Promise<string[]> => {
      const { kvs } = await client.unary(KV.Range, { key: utf8('\0'), range_end: utf8('\0'), keys_only: true });
      return kvs.map(({ key }) => Buffer.from(key).toString());
    };
    const js = new Etcd3({ hosts: [leader.url, ...others.map(({ url }) => url)] });
    const lost: Error[] = [];
    const lease: Lease = js.lease(6);
    lease.on('lost', (error) => void lost.push(error));
    await lease.put('js').value('1');
    const lock = await js.lock('gate').ttl(6).acquire();
    const holder = new Program('/usr/bin/python3', ['-c', pythonHolder, others[0]!.url.replace('http://', '')]);
    await expect.poll(() => holder.output).toContain('TTL [6]');
    const held = ['/locks/python', 'gate', 'js'];
    expect(await keysLeft()).toEqual(held);

    await leader.kill();
    const endMs = performance.now() + 15_000; // more than twice their time to live
    while (performance.now() < endMs) expect(await keysLeft()).toEqual(held);
    expect(lost).toEqual([]);
    expect(holder.output).not.toContain('TTL [0]');

    await lock.release();
    lease.release();
    stopPrograms();
    await expect.poll(keysLeft, { timeout: 20_000 }).toEqual([]);
    expect((await client.unary(LeaseService.LeaseLeases, {})).leases).toEqual([]);
    js.close();
    await client.close();
  });
});
