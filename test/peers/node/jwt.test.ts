/** etcd 3.7 and `bench node` must accept and reject the same JWTs when another program has issued them. */
import { execFileSync } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startEtcd } from '../../tools/etcd.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { startNode } from '../../tools/node.ts';
import { etcd37 } from '../../tools/releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-jwt-'));
const keyFile = join(folder, 'key');
const secret = 'a secret of some length';
const servers: { readonly url: string; stop(): Promise<void> }[] = [];

beforeAll(async () => {
  writeFileSync(keyFile, secret);
  const args = [`--auth-token=jwt,sign-method=HS256,priv-key=${keyFile},ttl=10m`];
  servers.push(await startEtcd({ binary: etcd37.etcd, args }), await startNode({ args }));
  for (const { url } of servers) {
    const ctl = (...words: readonly string[]): unknown =>
      execFileSync(etcd37.etcdctl, [`--endpoints=${url}`, ...words], { stdio: 'pipe', env: cleanEnvironment() });
    ctl('user', 'add', 'root:x');
    ctl('user', 'grant-role', 'root', 'root');
    ctl('auth', 'enable');
  }
});
afterAll(async () => {
  await Promise.all(servers.map((server) => server.stop()));
  rmSync(folder, { recursive: true });
});

function tokenWith(claims: object): string {
  const text = [{ alg: 'HS256', typ: 'JWT' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`;
}

const key = Buffer.from('k').toString('base64');
const calls = {
  range: { key },
  put: { key, value: key },
  txn: { success: [{ request_range: { key } }] },
};

/** What a server says to a read, a write and a transaction that reads. */
async function answersOf(url: string, claims: object): Promise<readonly string[]> {
  const answers: string[] = [];
  for (const [name, body] of Object.entries(calls)) {
    const headers = { authorization: tokenWith(claims) };
    const response = await fetch(`${url}/v3/kv/${name}`, { method: 'POST', headers, body: JSON.stringify(body) });
    const { message = 'done' } = (await response.json()) as { readonly message?: string };
    answers.push(`${name}: ${message}`);
  }
  return answers;
}

const now = Math.floor(Date.now() / 1e3);
/** Of users and roles: the first one, and two changes. */
const revision = 3;

it.each([
  { what: 'that is valid', claims: { revision, exp: now + 600 }, reads: 'done' },
  { what: 'without an expiry', claims: { revision }, reads: 'done' },
  { what: 'with exp 0', claims: { revision, exp: 0 }, reads: 'done' },
  { what: 'that has expired', claims: { revision, exp: now - 1 }, reads: 'etcdserver: invalid auth token' },
  { what: 'that is not valid yet', claims: { revision, nbf: now + 600 }, reads: 'etcdserver: invalid auth token' },
  { what: 'with a string as its expiry', claims: { revision, exp: 'x' }, reads: 'etcdserver: invalid auth token' },
  { what: 'from an older auth revision', claims: { revision: 1 }, reads: 'etcdserver: revision of auth store is old' },
  { what: 'from a future auth revision', claims: { revision: 99 }, reads: 'etcdserver: revision of auth store is old' },
])('etcd and bench node respond the same way to a token $what', async ({ claims, reads }) => {
  const [etcd, node] = await Promise.all(servers.map(({ url }) => answersOf(url, { username: 'root', ...claims })));
  expect(node).toEqual(etcd);
  expect(node![0]).toBe(`range: ${reads}`);
});
