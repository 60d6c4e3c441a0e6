/**
 * The fsyncs of a real etcd become slow during a check, and then fast again. The limits and the injected delays are far
 * above what a busy host causes on the other members.
 */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, linesOf, start } from '../../tools/bench.ts';
import { cases, isFullRun } from '../../tools/cases.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, startEtcdCluster } from '../../tools/etcd.ts';
import { slowSyncs } from '../../tools/slow-syncs.ts';

const patient = { timeout: 60_000, interval: 100 };
let members: Etcd[];
let client: Client;
let writes: NodeJS.Timeout | undefined;
let removeDelay: (() => Promise<void>) | null = null;

beforeAll(async () => {
  members = await startEtcdCluster(3);
  const endpoints = members.map(({ url }) => parseEndpoint(url));
  client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 10_000 });
});
afterEach(async () => {
  clearInterval(writes);
  await mend();
});
afterAll(async () => {
  await client.close();
  await discard(members);
});

/** Each sync of the member takes 700 ms longer. */
async function slowDown({ pid }: Etcd): Promise<void> {
  removeDelay = await slowSyncs(pid, 700);
}

async function mend(): Promise<void> {
  await removeDelay?.();
  removeDelay = null;
}

function write(): void {
  writes = setInterval(() => void client.unary(KV.Put, { key: utf8('key') }).catch(() => null), 50);
}

async function memberThat(leads: boolean): Promise<Etcd> {
  const pages = await Promise.all(members.map(async ({ url }) => (await fetch(`${url}/metrics`)).text()));
  return members.find((_, i) => pages[i]!.includes(`\netcd_server_is_leader ${leads ? 1 : 0}\n`))!;
}

async function slowMembers(): Promise<readonly string[] | undefined> {
  const { stdout } = await bench('check', '--json', '--profile', 'alerts', '--endpoints', members[0]!.url);
  return (JSON.parse(stdout) as CheckVerdict).findings.find(({ id }) => id === 'wal-fsync-latency')!.members;
}

const scenarios = [
  ['a follower', 'idle', false],
  ['the leader', 'idle', true],
  ['a follower', 'busy', false],
  ['the leader', 'busy', true],
] as const;

it.each(scenarios.slice(0, cases(1, Infinity)))(
  'a check names the slow disk of %s in a cluster that is %s, and no member once the disk is fast again',
  async (_, load, leads) => {
    const slow = await memberThat(leads);
    if (load === 'busy') write();
    await slowDown(slow);
    expect(await slowMembers()).toEqual([slow.name]);
    await mend();
    expect(await slowMembers()).toBeUndefined();
  },
);

if (isFullRun)
  it.each(['busy', 'idle'])(
    'bench check --every reports when a slow disk began and when it was resolved, in a cluster that is %s',
    async (load) => {
      const watch = start(['check', '--profile', 'alerts', '--endpoints', members[0]!.url, '--every', '2s']);
      let text = '';
      watch.child.stdout!.on('data', (chunk: Buffer) => (text += chunk.toString()));
      const told = (pattern: RegExp): Promise<void> =>
        vi.waitFor(() => expect(linesOf(text).at(-1)).toMatch(pattern), patient);
      await told(/Healthy/);
      const slow = await memberThat(false);
      if (load === 'busy') write();
      await slowDown(slow);
      if (load === 'idle') write(); // the check does not, so it cannot know before
      await told(new RegExp(`fsync takes [\\d.]+ m?s on ${slow.name}, since \\d\\d:\\d\\d:\\d\\d$`));
      await mend();
      await told(/Healthy/);
      expect(linesOf(text)).toHaveLength(4);
      expect(linesOf(text)[2]).toMatch(new RegExp(`Resolved after [\\dms. ]+: .* on ${slow.name}`));
      watch.child.kill('SIGINT');
      expect((await watch.ended).code).toBe(0);
    },
  );
