/**
 * Compares the JSON gateways of Debian's etcd, etcd 3.5.1 and `bench node`. The same request must get the same status,
 * headers and body. Only ids, times and sizes may differ, and what is marked here as a difference between versions.
 */
import { spawn, spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { askGateway, type Json } from '../../tools/gateway-json.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { eventually } from '../../tools/cluster.ts';
import { etcd35 } from '../../tools/releases.ts';

let etcds: readonly Etcd[];
let node: BenchNode;
beforeAll(async () => {
  etcds = await Promise.all([startEtcd(), startEtcd({ binary: etcd35.etcd })]);
  node = await startNode({ args: ['--name=infra0'] });
});
afterAll(async () => {
  await Promise.all([...etcds, node].map((each) => each.stop()));
});

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const [a, b, end] = ['a', 'b', 'b0'].map(base64) as [string, string, string];

interface Row {
  readonly what: string;
  readonly path: string;
  readonly body: Json;
  /** Of a stream. */
  readonly count?: number;
  readonly headers?: Record<string, string>;
  /** The node says it in the words of etcd 3.7. */
  readonly hasOtherWords?: true;
  /** The status in 3.7, if older ones differ. */
  readonly statusIn37?: number;
}

const lease = '7587862094800904460';
const createdBefore = { key: a, target: 'CREATE', create_revision: '0' };

/** Later rows need earlier ones. What is like Patroni, APISIX or etcd3gw is what they send. */
const rows: readonly Row[] = [
  { what: 'put', path: '/v3/kv/put', body: { key: a, value: '' } },
  {
    what: 'a put with PHP-style escaped slashes',
    path: '/v3/kv/put',
    body: '{"key":"Yj8\\/","value":"Pz8\\/Pg==","prev_kv":null}',
  },
  {
    what: 'a range over a prefix, descending',
    path: '/v3/kv/range',
    body: { key: a, range_end: end, serializable: true, sort_order: 'DESCEND' },
  },
  {
    what: 'a sort order and target given as numbers',
    path: '/v3/kv/range',
    body: { key: a, range_end: end, sort_order: 1, sort_target: 4 },
  },
  { what: 'a range that finds nothing', path: '/v3beta/kv/range', body: { key: base64('none') } },
  { what: 'a range with count_only', path: '/v3/kv/range', body: { key: 'AA==', range_end: 'AA==', count_only: true } },
  { what: 'a lease with a large ID', path: '/v3/lease/grant', body: `{"TTL":300,"ID":${lease}}` },
  { what: 'a grant of an existing lease ID', path: '/v3/lease/grant', body: { TTL: 300, ID: lease } },
  {
    what: 'a txn as Patroni sends it',
    path: '/v3/kv/txn',
    body: {
      compare: [createdBefore],
      success: [{ request_put: { key: a, value: b, lease } }],
      failure: [
        {
          request_txn: {
            compare: [{ key: a, target: 'VALUE', value: '' }],
            success: [{ request_put: { key: a, value: b, lease } }],
          },
        },
      ],
    },
  },
  {
    what: 'a txn as APISIX sends it',
    path: '/v3/kv/txn',
    body: {
      compare: [{ key: b, target: 'CREATE', createRevision: 0 }],
      success: [{ requestPut: { key: b, value: a } }, { requestDeleteRange: { key: a, prevKv: true } }],
    },
  },
  {
    what: 'a txn as etcd3gw sends it',
    path: '/v3/kv/txn',
    body: {
      compare: [{ ...createdBefore, key: b, result: 'EQUAL' }],
      success: [{ request_put: { key: b } }],
      failure: [],
    },
  },
  { what: 'keepalive', path: '/v3/lease/keepalive', body: `{"ID":${lease}}` },
  { what: 'keepalives for unknown leases', path: '/v3/lease/keepalive', body: '{"ID":1}\n{"ID":2}', count: 2 },
  { what: 'time to live', path: '/v3/kv/lease/timetolive', body: { ID: lease, keys: true } },
  { what: 'the list of leases', path: '/v3/lease/leases', body: '' },
  { what: 'revoke', path: '/v3/kv/lease/revoke', body: { ID: lease } },
  { what: 'a revoke of a revoked lease', path: '/v3/lease/revoke', body: { ID: lease } },
  {
    what: 'two watches on one stream',
    path: '/v3/watch',
    body: `{"create_request":{"key":"${a}","start_revision":"2","filters":[]}} {"create_request":{"key":"${b}","watch_id":7}}`,
    count: 3,
  },
  { what: 'a grant of a lease for the lock', path: '/v3/lease/grant', body: { TTL: 300, ID: 5 } },
  { what: 'lock', path: '/v3/lock/lock', body: { name: a, lease: 5 } },
  { what: 'unlock', path: '/v3/lock/unlock', body: { key: base64('a/5') } },
  { what: 'unlock without a key', path: '/v3/lock/unlock', body: {} },
  { what: 'campaign', path: '/v3/election/campaign', body: { name: b, lease: '5', value: a } },
  { what: 'the leader of an election', path: '/v3/election/leader', body: { name: b } },
  { what: 'observe', path: '/v3/election/observe', body: { name: b } },
  { what: 'resign without a leader', path: '/v3/election/resign', body: {} },
  { what: 'the leader of an empty election', path: '/v3/election/leader', body: { name: a } },
  { what: 'the list of members', path: '/v3/cluster/member/list', body: {} },
  { what: 'the list of alarms', path: '/v3/maintenance/alarm', body: { action: 'GET', memberID: 0, alarm: 'NONE' } },
  { what: 'a put without a key', path: '/v3/kv/put', body: '' },
  { what: 'a future revision', path: '/v3/kv/range', body: { key: a, revision: 999 } },
  { what: 'compaction', path: '/v3/kv/compaction', body: { revision: '4' } },
  { what: 'compaction again', path: '/v3/kv/compaction', body: { revision: '4' } },
  { what: 'a body that is not JSON', path: '/v3/kv/range', body: '{key:1}' },
  { what: 'a truncated JSON body', path: '/v3/kv/range', body: '{"key":"' },
  { what: 'invalid base64', path: '/v3/kv/range', body: { key: '@' }, hasOtherWords: true },
  { what: 'a limit that is not a number', path: '/v3/kv/range', body: { limit: 'many' }, hasOtherWords: true },
  { what: 'an unknown enum value', path: '/v3/kv/range', body: { sort_order: 'DOWN' }, hasOtherWords: true },
  { what: 'a stream whose body is not JSON', path: '/v3/watch', body: 'x', hasOtherWords: true, statusIn37: 400 },
  { what: 'an unknown path', path: '/v3/kv/nothing', body: {}, hasOtherWords: true },
  { what: 'an invalid grpc-timeout header', path: '/v3/kv/range', body: {}, headers: { 'grpc-timeout': '5' } },
  { what: 'a larger request than allowed', path: '/v3/kv/put', body: { key: a, value: base64('x'.repeat(2_097_152)) } },
  {
    what: 'a login while authentication is disabled',
    path: '/v3/auth/authenticate',
    body: { name: 'u', password: 'p' },
  },
];

const comparedHeaders = ['content-type', 'grpc-metadata-content-type', 'access-control-allow-origin'];
const fleeting = new Set(['cluster_id', 'member_id', 'raft_term', 'TTL', 'ID', 'peerURLs', 'clientURLs']);

function steady(value: Json): Json {
  if (Array.isArray(value)) return value.map(steady);
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, fleeting.has(name) ? typeof item : steady(item)]),
  );
}

describe('the JSON gateways of etcd and bench node give the same response', () => {
  it.each(rows)(
    'to a POST to $path ($what)',
    async ({ path, body, count = 1, headers = {}, hasOtherWords = false, statusIn37 }) => {
      const urls = [...etcds, node].map(({ url }) => url + path);
      const answers = await Promise.all(urls.map((url) => askGateway(url, body, { count, headers })));
      const seen = answers.map((answer) => ({
        status: answer.status,
        headers: hasOtherWords ? [] : comparedHeaders.map((name) => answer.headers.get(name)),
        messages: hasOtherWords ? answer.messages.length : answer.messages.map(steady),
      }));
      const [old, newer, ours] = seen;
      expect(ours).toEqual({ ...newer, ...(statusIn37 === undefined ? {} : { status: statusIn37 }) });
      expect(newer!.status).toBe(old!.status === 412 ? 400 : old!.status); // for FailedPrecondition in Debian's 3.4
    },
  );
});

/** Debian's package; its own default path is that of etcd 3.2. */
const pythonScript = `
import etcd3gw, json, sys
host, port = sys.argv[1].split(':')
c = etcd3gw.Etcd3Client(host=host, port=int(port), api_path='/v3/', timeout=10)
seen = []
def show(*values):
    seen.append(repr(values))
show(c.put('py/a', 'b'), c.get('py/a'), c.get('py/none'), c.get_prefix('py/')[0][0])
show(c.create('py/n', '1'), c.create('py/n', '2'), c.replace('py/n', '1', '3'), c.replace('py/n', '1', '4'))
lease = c.lease(ttl=50)
show(lease.ttl() > 40, c.put('py/l', 'x', lease), lease.keys(), lease.refresh(), lease.revoke(), c.get('py/l'))
events, cancel = c.watch_prefix('py/w')
for i in range(50):
    c.put('py/w%d' % i, 'v' * i)
show([next(events)['kv']['key'] for _ in range(50)])
cancel()
lock = c.lock('py', ttl=20)
show(lock.acquire(), lock.is_acquired(), lock.release(), lock.is_acquired())
show(len(c.members()), c.delete_prefix('py/'), c.delete('py/a'))
try:
    c.get('')
except Exception as e:
    show(type(e).__name__, str(e))
print(json.dumps(seen))
`;

it('python3-etcd3gw gets the same responses from etcd and bench node', () => {
  const [etcd, ours] = [etcds[0]!, node].map(({ url }) => {
    const args = ['-c', pythonScript, url.replace('http://', '')];
    const { status, stdout, stderr } = spawnSync('/usr/bin/python3', args, { encoding: 'utf8', timeout: 30_000 });
    expect([status, stderr]).toEqual([0, '']);
    return JSON.parse(stdout) as string[];
  });
  expect(ours).toEqual(etcd);
  expect(ours).toHaveLength(7);
});

describe.each(['--http1.1', '--http2-prior-knowledge'])('curl %s', (version) => {
  it('receives watch events while its request body is still open, until the server stops', async () => {
    const server = await startNode();
    const curl = spawn('curl', ['-sN', version, '-XPOST', '-T.', `${server.url}/v3/watch`]);
    let text = '';
    curl.stdout.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    const ended = new Promise((resolve) => curl.once('close', resolve));
    for (const key of [a, b]) {
      curl.stdin.write(JSON.stringify({ create_request: { key } }));
      const count = key === a ? 1 : 2;
      await eventually('the watch is created', () => text.split('"created":true')[count] ?? null);
    }
    await askGateway(`${server.url}/v3/kv/put`, { key: b });
    await eventually('an event', () => text.split('"events"')[1] ?? null);
    await server.stop();
    await ended;
    expect(text).toContain('"message":"etcdserver: server stopped"');
  });
});

it('the gateway authenticates users by the token in the Authorization header, as etcd does', async () => {
  const seen = await Promise.all(
    [etcds[1]!, node].map(async ({ url }) => {
      const ask = async (path: string, body: Json, token = ''): Promise<readonly Json[]> => {
        const headers: Record<string, string> = token === '' ? {} : { authorization: token };
        const { status, messages } = await askGateway(`${url}/v3/${path}`, body, { headers });
        return [status, ...messages.map(steady)];
      };
      await ask('auth/user/add', { name: 'root', password: 'secret' });
      await ask('auth/user/grant', { user: 'root', role: 'root' });
      const enabled = await ask('auth/enable', '');
      const login = await askGateway(`${url}/v3/auth/authenticate`, { name: 'root', password: 'secret' });
      const { token } = login.messages[0] as { token: string };
      const answers = [
        enabled,
        await ask('auth/authenticate', { name: 'root', password: 'wrong' }),
        await ask('kv/put', { key: a }),
        await ask('kv/put', { key: a }, 'wrong.1'),
        await ask('kv/put', { key: a }, token),
        await ask('auth/user/list', '', token),
      ];
      await ask('auth/disable', '', token);
      return answers.map(([status, message]) => [status, { ...(message as object), header: null }]);
    }),
  );
  expect(seen[1]).toEqual(seen[0]);
  expect(seen[1]!.map(([status]) => status)).toEqual([200, 400, 400, 401, 200, 200]);
});

it('the gateway is disabled by --enable-grpc-gateway=false', async () => {
  const server = await startNode({ args: ['--enable-grpc-gateway=false'] });
  const { status, messages } = await askGateway(`${server.url}/v3/kv/range`, { key: a });
  expect([status, messages]).toEqual([404, ['404 page not found']]);
  await server.stop();
});
