/** Tests what `bench check --contents` reports about keys in a real etcd, and in the built-in server. */
import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { writersCommands } from '../../../src/checks/rules/clients/traffic.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench } from '../../tools/bench.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { startNode } from '../../tools/node.ts';

/** `count` keys below a prefix, each of so many bytes and written so many times. */
const content = [
  { prefix: '/registry/events/default/', count: 3_000, bytes: 1_000, times: 1 },
  { prefix: '/registry/leases/kube-system/', count: 20, bytes: 300, times: 100 },
  { prefix: '/registry/example.com/things/default/', count: 50, bytes: 2_000, times: 1 },
  { prefix: '/planted/app/', count: 200, bytes: 500, times: 1 },
];

function clientAt(url: string): Client {
  const endpoints = [parseEndpoint(url)];
  return new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 10_000 });
}

/** Puts one key 20 times a second until `signal` aborts. */
async function renewLock(url: string, signal: AbortSignal): Promise<void> {
  const client = clientAt(url);
  while (!signal.aborted) {
    await client.unary(KV.Put, { key: utf8('/planted/locks/planted-lock'), value: utf8('x') });
    await sleep(50, signal);
  }
  await client.close();
}

async function fill(url: string): Promise<void> {
  const client = clientAt(url);
  for (const { prefix, count, bytes, times } of content) {
    const value = utf8('x'.repeat(bytes));
    const puts = Array.from({ length: count }, (_, i) => ({
      request: { $case: 'request_put', value: { key: utf8(`${prefix}planted-${i}`), value } } as const,
    }));
    for (let time = 0; time < times; time++) {
      // etcd takes 128 operations at once.
      for (let at = 0; at < count; at += 100) await client.unary(KV.Txn, { success: puts.slice(at, at + 100) });
    }
  }
  await client.close();
}

it.each([
  { name: 'etcd', start: startEtcd, more: [] },
  { name: 'bench node', start: startNode, more: ['--show-keys'] }, // which is for logs alone
])(
  'bench check --contents names the resource that fills $name and its most written key, but saves no key in files',
  async ({ start, more }) => {
    const server = await start();
    const folder = await mkdtemp(join(tmpdir(), 'qb-contents-'));
    try {
      await fill(server.url);
      const [bundle, page] = [join(folder, 'bundle'), join(folder, 'page.html')];
      const end = new AbortController();
      const renewed = renewLock(server.url, end.signal);
      const { stdout, stderr } = await bench(
        ...['check', '--json', '--contents', '--traffic=2s', '--endpoints', server.url],
        ...['--bundle', bundle, '--html', page, ...more],
      );
      end.abort();
      await renewed;
      expect(stderr).toBe(more.map((flag) => `bench: warning: ${flag} has no effect with these inputs\n`).join(''));
      const { contents, traffic } = JSON.parse(stdout) as CheckVerdict;
      expect(traffic!.words).toMatch(
        /: \/planted\/locks\/planted-lock has 100 % of the writes and 100 % of the bytes$/,
      );
      expect(traffic!.keys).toHaveLength(1);
      expect(contents!.words).toMatch(
        /^\/registry\/events uses \d+ % of .* MiB, in 3,000 keys of about 1\.\d KiB each$/,
      );
      expect(contents!.prefixes.slice(0, 4)).toMatchObject([
        { prefix: '/registry/events', keys: 3_000, revisions: 3_000 },
        { prefix: '/registry/leases', keys: 20, revisions: 2_000 },
        { prefix: '/planted/app/', keys: 200, revisions: 200 },
        { prefix: '/registry/example.com/things', keys: 50, revisions: 50 },
      ]);
      const shown = await readFile(page, 'utf8');
      expect(shown).toContain('What fills the database');
      expect(shown).toContain('/planted/locks/…');
      expect(shown).not.toContain('planted-lock');
      const saved = gunzipSync(await readFile(bundle)).toString();
      expect(saved).toContain('/registry/events');
      expect(saved).not.toContain('/planted');
      expect(saved).not.toContain('planted-');
    } finally {
      await server.stop();
      await rm(folder, { recursive: true });
    }
  },
);

it.each([
  {
    prefix: '/registry/events',
    item: { reason: 'BackOff', involvedObject: { kind: 'Pod' }, source: { component: 'kubelet' } },
    says: '3 BackOff Pod kubelet',
  },
  {
    prefix: '/registry/example.com/things',
    item: { metadata: { managedFields: [{ manager: 'thing-operator', time: '2026-03-01T10:00:00Z' }] } },
    says: '2026-03-01T10:00:00Z thing-operator',
  },
])('the suggested kubectl command names who writes to $prefix', ({ prefix, item, says }) => {
  const [command] = writersCommands({ prefix, isKind: true });
  const answer = JSON.stringify({ items: [item, item, item] });
  const script = `kubectl() { printf %s "$ANSWER"; }; ${command}`;
  const said = execFileSync('sh', ['-c', script], { env: { ...process.env, ANSWER: answer }, encoding: 'utf8' });
  expect(said.trim().split('\n')).toContain(says);
});
