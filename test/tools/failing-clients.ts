/** Applications that fail, or only seem to, on a healthy etcd with authentication. Each function makes one attempt. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Auth, KV, Lease, Watch } from '../../src/api/methods.ts';
import { prefixEnd, utf8 } from '../../src/base/bytes.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';

const password = 'example';
export const rootUser = `root:${password}`;
const [key, forbidden] = [utf8('/app/key'), utf8('/other/key')];

function connect(url: string, name: string | null): Client {
  const user = name === null ? null : { name, password };
  const endpoints = [parseEndpoint(url)];
  return new Client({ endpoints, channel: defaultChannelSettings, user, timeoutMs: 5_000, attemptsMax: 1 });
}

/** Compacts the first revisions, and adds the user `app`, who may use the keys below /app/. */
export async function prepare(url: string): Promise<void> {
  const client = connect(url, null);
  for (let i = 0; i < 5; i++) await client.unary(KV.Put, { key });
  await client.unary(KV.Compact, { revision: 5 });
  for (const name of ['root', 'app']) {
    await client.unary(Auth.UserAdd, { name, password });
    await client.unary(Auth.RoleAdd, { name });
    await client.unary(Auth.UserGrantRole, { user: name, role: name });
  }
  const perm = { permType: 2, key: utf8('/app/'), range_end: prefixEnd(utf8('/app/')) } as const;
  await client.unary(Auth.RoleGrantPermission, { name: 'app', perm });
  await client.unary(Auth.AuthEnable, {});
  await client.close();
}

export function applications(url: string) {
  const [app, anonymous] = [connect(url, 'app'), connect(url, null)];
  const watch = async (value: { key: Uint8Array; start_revision?: number }, forMs = 2_000): Promise<void> => {
    const stream = await app.duplex(Watch.Watch, { signal: AbortSignal.timeout(forMs) });
    await stream.send({ request_union: { $case: 'create_request', value } });
    for await (const { canceled } of stream) if (canceled) break;
  };
  const keepAlive = async (ID: bigint): Promise<void> => {
    const stream = await app.duplex(Lease.LeaseKeepAlive);
    await stream.send({ ID });
    await stream.next();
    stream.cancel();
  };
  const gateway = async (path: string, body: object, authorization = ''): Promise<string> =>
    (
      await fetch(`${url}/v3/${path}`, { method: 'POST', headers: { authorization }, body: JSON.stringify(body) })
    ).text();
  const put = (i: number) => ({ request: { $case: 'request_put', value: { key: utf8(`/app/${i}`) } } }) as const;
  const attempts = {
    readsAndWrites: () => Promise.all([app.unary(KV.Put, { key }), app.unary(KV.Range, { key })]),
    shortWatch: () => watch({ key: utf8('/app/idle') }, 700),
    liveLease: async () => keepAlive((await app.unary(Lease.LeaseGrant, { TTL: 5 })).ID),
    wrongPassword: () => anonymous.unary(Auth.Authenticate, { name: 'app', password: 'wrong' }),
    missingUser: () => gateway('auth/authenticate', { name: 'nobody', password }),
    noCredentials: () => anonymous.unary(KV.Range, { key }),
    invalidToken: () => gateway('kv/range', { key: btoa('/app/key') }, 'expired.1'),
    deniedRead: () => app.unary(KV.Range, { key: forbidden }),
    deniedWrite: () => app.unary(KV.Put, { key: forbidden }),
    deniedWatch: () => watch({ key: forbidden }),
    aboveEtcdLimit: () => app.unary(KV.Put, { key, value: new Uint8Array(1.6e6) }),
    longTransaction: () => app.unary(KV.Txn, { success: Array.from({ length: 129 }, (_, i) => put(i)) }),
    compactedRead: () => app.unary(KV.Range, { key, revision: 2 }),
    futureRead: () => app.unary(KV.Range, { key, revision: 1e9 }),
    compactedWatch: () => watch({ key, start_revision: 2 }),
    expiredLeasePut: () => app.unary(KV.Put, { key, lease: 7n }),
    expiredLeaseKeepAlive: () => keepAlive(7n),
  };
  /** Repeats the attempts, each with its pause in milliseconds, until `action` has finished. */
  async function during<T>(pauses: Partial<Record<Attempt, number>>, action: () => Promise<T>): Promise<T> {
    const end = new AbortController();
    const loops = Object.entries(pauses).map(async ([name, ms]) => {
      for (; !end.signal.aborted; await sleep(ms)) await attempts[name as Attempt]().catch(() => null);
    });
    try {
      return await action();
    } finally {
      end.abort();
      await Promise.all(loops);
    }
  }
  type Attempt = keyof typeof attempts;
  return { attempts, during, close: () => Promise.all([app.close(), anonymous.close()]) };
}
