/**
 * Third-party clients must see the same behaviour in `bench node` as in a real etcd. Both servers have the same name,
 * URLs and token, so ids, revisions and terms are equal too. etcdctl has its own test file.
 */
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import type { StatusError } from '../../../src/wire/status.ts';
import { TcpProxy } from '../../tools/tcp-proxy.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';

let pair: Pair;
beforeAll(async () => {
  pair = await startPair();
});
afterAll(async () => {
  await pair.stop();
});

interface Outcome {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function run(program: string, args: readonly string[], input = ''): Outcome {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^ETCD(CTL)?_/.test(name)));
  const done = spawnSync(program, args, {
    input,
    encoding: 'latin1',
    maxBuffer: 64 * 1024 * 1024,
    env: { ...env, ETCDCTL_API: '3' },
    timeout: 20_000,
  });
  return { status: done.status, stdout: done.stdout, stderr: done.stderr };
}

/** What python3-etcd3, which is made from etcd's own .proto files, gets from a server. */
const pythonScript = `
import etcd3, json, sys
host, port = sys.argv[1].split(':')
c = etcd3.client(host=host, port=int(port), timeout=10)
seen = []
def show(name, value):
    seen.append([name, value])
def pairs(found):
    return [[m.key.decode(), v.decode(), m.version, m.create_revision, m.mod_revision] for v, m in found]
r = c.put('py/a', '1'); show('put', [r.header.revision, r.header.raft_term])
show('put prev', c.put('py/a', '2', prev_kv=True).prev_kv.value.decode())
for i in range(300):
    c.put('py/many/%03d' % i, 'v' * 1000)
show('get', pairs([c.get('py/a')]))
show('none', c.get('py/none')[0])
show('prefix', len(list(c.get_prefix('py/many/'))))
show('sorted', pairs(c.get_prefix('py/many/00', sort_order='descend', sort_target='key')))
show('keys only', [m.key.decode() for v, m in c.get_prefix('py/many/00', keys_only=True)])
show('range', pairs(c.get_range('py/a', 'py/b')))
t = c.transactions
show('txn', c.transaction(compare=[t.value('py/a') == '2', t.version('py/a') > 1],
    success=[t.put('py/b', 'x'), t.get('py/b'), t.delete('py/many/000')], failure=[t.put('py/b', 'y')])[0])
show('txn else', c.transaction(compare=[t.mod('py/a') == 1], success=[], failure=[t.get('py/a')])[0])
show('replace', [c.replace('py/a', '2', '3'), c.replace('py/a', '2', '4')])
show('absent', [c.put_if_not_exists('py/c', '1'), c.put_if_not_exists('py/c', '2')])
show('delete', [c.delete('py/a'), c.delete('py/a')])
show('delete prefix', c.delete_prefix('py/many/').deleted)
revision = c.put('py/end', '').header.revision
c.compact(revision)
try:
    c.compact(revision)
except Exception as e:
    show('compacted', [e.code().name, e.details()])
try:
    c.put('', 'x')
except Exception as e:
    show('no key', type(e).__name__)
s = c.status()
show('status', [s.leader.name, s.raft_term])
show('members', [[m.name, list(m.peer_urls), list(m.client_urls)] for m in c.members])
show('alarms', len(list(c.list_alarms())))
print(json.dumps(seen))
`;

describe('python3-etcd3', () => {
  it('gets the same responses from etcd and bench node', () => {
    const answers = [pair.etcdUrl, pair.nodeUrl].map((url) => {
      const { status, stdout, stderr } = run('/usr/bin/python3', ['-c', pythonScript, url.replace('http://', '')]);
      expect([status, stderr]).toEqual([0, '']);
      return JSON.parse(stdout) as [name: string, value: unknown][];
    });
    expect(answers[1]).toEqual(answers[0]);
    expect(answers[0]!.length).toBe(19);
  });
});

describe('@grpc/grpc-js', () => {
  it('gets the same responses to puts, ranges and transactions from etcd and bench node', async () => {
    const channel = { ...defaultChannelSettings, transport: 'grpc-js' } as const;
    const answers = [pair.etcdUrl, pair.nodeUrl].map(async (url) => {
      const endpoints = [parseEndpoint(url)];
      const client = new Client({ endpoints, channel, user: null, timeoutMs: 10_000 });
      const key = utf8('js');
      const put = await client.unary(KV.Put, { key, value: new Uint8Array(1_000_000) });
      const get = await client.unary(KV.Range, { key });
      const success = [{ request: { $case: 'request_delete_range', value: { key, prev_kv: true } } }] as const;
      const txn = await client.unary(KV.Txn, { success });
      const refused = await client.unary(KV.Put, {}).catch((thrown: StatusError) => [thrown.code, thrown.message]);
      const large = { key, value: new Uint8Array(2_097_152) };
      const tooLarge = await client.unary(KV.Put, large).catch((thrown: StatusError) => [thrown.code, thrown.message]);
      await client.close();
      return { put, get, txn, refused, tooLarge };
    });
    expect(await answers[1]).toEqual(await answers[0]);
    expect((await answers[1]!).tooLarge).toEqual([8, expect.stringMatching(/^grpc: received message larger than max/)]);
  });
});

function clientOf(url: string): Client {
  return new Client({
    endpoints: [parseEndpoint(url)],
    channel: defaultChannelSettings,
    user: null,
    timeoutMs: 30_000,
  });
}

describe('a key range with 12 MB of data', () => {
  beforeAll(async () => {
    for (const url of [pair.etcdUrl, pair.nodeUrl]) {
      const client = clientOf(url);
      for (let i = 0; i < 30; i++) {
        const success = Array.from({ length: 100 }, (_, k) => ({
          request: {
            $case: 'request_put',
            value: { key: utf8(`list/${i}/${k}`), value: new Uint8Array(4_000).fill(i) },
          } as const,
        }));
        await client.unary(KV.Txn, { success });
      }
      await client.close();
    }
  });

  it.each(['', ' --order=DESCEND --sort-by=VERSION', ' --keys-only', ' --limit=2500'])(
    'is the same from etcd and bench node with etcdctl get%s',
    (options) => {
      const [ofEtcd, ofNode] = [pair.etcdUrl, pair.nodeUrl].map((url) => {
        const { status, stdout } = run('etcdctl', [
          `--endpoints=${url}`,
          ...`get list/ --prefix -w protobuf${options}`.split(' '),
        ]);
        return [status, stdout.length, createHash('sha256').update(stdout, 'latin1').digest('hex')];
      });
      expect(ofNode).toEqual(ofEtcd);
      expect(ofNode![1]).toBeGreaterThan(options === ' --keys-only' ? 50_000 : 10_000_000);
    },
  );

  it('is copied by etcdctl make-mirror over one connection, whose frequent PINGs are not treated as an attack', async () => {
    const proxy = await TcpProxy.to(Number(new URL(pair.nodeUrl).port));
    const copy = ['make-mirror', '--prefix=list/', '--dest-prefix=copy/', '--dest-insecure-transport'];
    const args = [`--endpoints=${pair.etcdUrl}`, ...copy, proxy.url.replace('http://', '')];
    const mirror = spawn('etcdctl', args, { env: { ...process.env, ETCDCTL_API: '3' }, stdio: 'ignore' });
    const ended = once(mirror, 'exit');
    const client = clientOf(pair.nodeUrl);
    const copied = { key: utf8('copy/'), range_end: utf8('copy0'), count_only: true };
    try {
      await expect.poll(async () => (await client.unary(KV.Range, copied)).count, { timeout: 60_000 }).toBe(3_000);
      expect(proxy.connections).toBe(1);
    } finally {
      mirror.kill();
      await ended;
      await client.close();
      proxy.close();
    }
  });
});

describe('curl', () => {
  it.each(['/version', '/health', '/health?serializable=true', '/none'])(
    'gets the same HTTP status from etcd and bench node for %s',
    (path) => {
      const [ofEtcd, ofNode] = [pair.etcdUrl, pair.nodeUrl].map((url) => run('curl', ['-s', '-i', `${url}${path}`]));
      expect([ofEtcd!.status, ofNode!.status]).toEqual([0, 0]);
      const statusLine = (text: string): string => text.slice(0, text.indexOf('\r\n'));
      expect(statusLine(ofNode!.stdout)).toBe(statusLine(ofEtcd!.stdout));
    },
  );

  it('also gets /version from bench node over HTTP/2', () => {
    const { stdout } = run('curl', ['-s', '--http2-prior-knowledge', `${pair.nodeUrl}/version`]);
    expect(JSON.parse(stdout)).toEqual({ etcdserver: '3.7.1', etcdcluster: '3.7.0', storage: '3.7.0' });
  });
});
