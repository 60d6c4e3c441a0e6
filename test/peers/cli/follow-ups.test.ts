/** Without any flag, `bench check` names the client or the prefix behind what it finds in a real cluster. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench } from '../../tools/bench.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, startEtcdCluster } from '../../tools/etcd.ts';

let members: Etcd[];
let client: Client;
beforeAll(async () => {
  members = await startEtcdCluster(3, { args: ['--quota-backend-bytes=16000000'] });
  const endpoints = [parseEndpoint(members[0]!.url)];
  client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 20_000 });
});
afterAll(async () => {
  await client.close();
  await discard(members);
});

async function check(...args: readonly string[]): Promise<CheckVerdict> {
  const { stdout, stderr } = await bench('check', '--json', '--endpoints', members[0]!.url, ...args);
  expect(stderr).toBe('');
  expect(stdout).not.toContain('planted');
  return JSON.parse(stdout) as CheckVerdict;
}

const value = new Uint8Array(100_000);

it('bench check names the client that repeatedly lists a large prefix', async () => {
  for (let i = 0; i < 30; i++) await client.unary(KV.Put, { key: utf8(`/app/lists/planted-${i}`), value });
  const end = new AbortController();
  const listing = (async () => {
    while (!end.signal.aborted)
      await Promise.all([client.unary(KV.Range, { key: utf8('/'), range_end: utf8('0') }), sleep(50)]);
  })();
  const { causes } = await check().finally(() => end.abort());
  await listing;
  expect(causes.find(({ explains }) => explains.includes('bulk-reads'))!.words).toContain(`process ${process.pid})`);
});

it('bench check names the prefix whose history fills the quota, unless follow-ups are switched off', async () => {
  const overwrite = async (): Promise<void> => {
    for (let i = 0; i < 300; i++) await client.unary(KV.Put, { key: utf8('/app/status/planted'), value });
  };
  await expect(overwrite()).rejects.toThrow('database space exceeded');
  const [followed, plain] = await Promise.all([check(), check('--no-follow-up')]);
  expect(followed.causes[0]!.words).toMatch(/old revisions .* never compacted: \/app\/status\/ /);
  expect(plain.contents).toBeUndefined();
  expect(plain.followUps).toContainEqual(expect.stringMatching(/--no-follow-up.*--contents/));
});
