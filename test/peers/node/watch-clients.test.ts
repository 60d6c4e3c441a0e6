/**
 * Tests the watches of unmodified third-party clients. With one member they must print what they print for a real etcd.
 * With three members they must miss no event while the leader is killed.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';
import { clientOf, Program, stopPrograms } from '../../tools/foreign-program.ts';
import type { BenchNode } from '../../tools/node.ts';
import { leaderOf, startNodeCluster } from '../../tools/cluster.ts';
import { etcd34, etcd35 } from '../../tools/releases.ts';

afterEach(stopPrograms);

const python = `
import etcd3, sys
host, port = sys.argv[1].split(':')
c = etcd3.client(host=host, port=int(port))
events, cancel = c.watch_prefix('k/', start_revision=1)
print('ready', flush=True)
for e in events:
    print(type(e).__name__, e.key.decode(), e.value.decode(), e.mod_revision, flush=True)
`;

describe('a watch prints the same on a single bench node as on etcd', () => {
  let pair: Pair;
  /** How often the last value is in the history. */
  let rounds = 0;
  beforeAll(async () => {
    pair = await startPair();
  });
  afterAll(() => pair.stop());

  const etcdctls = [
    { release: '3.4', binary: etcd34.etcdctl },
    { release: '3.5', binary: etcd35.etcdctl },
  ];
  const commands = [
    { name: 'watch', args: ['watch', 'k/', '--prefix', '--rev=1'], lines: [] },
    { name: 'watch --prev-kv -w json', args: ['watch', 'k/', 'k0', '--rev=1', '--prev-kv', '-w', 'json'], lines: [] },
    {
      name: 'watch KEY -- command',
      args: ['watch', 'k/2', '--rev=1', '--', 'sh', '-c', 'env | grep ETCD_W | sort'],
      lines: [],
    },
    { name: 'watch -i', args: ['watch', '-i'], lines: ['watch k/ --prefix --rev=1', 'watch k/2 --rev=1'] },
  ];
  const programs = [
    ...etcdctls.flatMap(({ release, binary }) =>
      commands.map(({ name, args, lines }) => ({
        name: `etcdctl ${release} ${name}`,
        start: (url: string) => new Program(binary, [`--endpoints=${url}`, ...args]),
        lines,
      })),
    ),
    {
      name: 'python3-etcd3',
      start: (url: string) => new Program('/usr/bin/python3', ['-c', python, url.replace('http://', '')]),
      lines: [],
    },
  ];

  it.each(programs)('with the client $name', async ({ start, lines }) => {
    const [ofEtcd, ofNode] = [pair.etcdUrl, pair.nodeUrl].map(start) as [Program, Program];
    for (const program of [ofEtcd, ofNode]) for (const line of lines) program.type(line);
    for (const url of [pair.etcdUrl, pair.nodeUrl]) {
      const client = clientOf(url);
      for (const value of ['x', 'y']) await client.unary(KV.Put, { key: utf8('k/2'), value: utf8(value) });
      await client.unary(KV.DeleteRange, { key: utf8('k/2') });
      await client.unary(KV.Put, { key: utf8('k/2'), value: utf8('the last') });
      await client.close();
    }
    rounds++;
    const isOver = ({ output }: Program): boolean =>
      output.split(/the last|dGhlIGxhc3Q=/).length > rounds * (output.includes('ETCD_WATCH') ? 2 : 1);
    await expect.poll(() => isOver(ofEtcd) && isOver(ofNode), { timeout: 20_000 }).toBe(true);
    await pause(300); // for what should not come
    expect(linesOf(ofNode.output)).toBe(linesOf(ofEtcd.output));
  });
});

/** History may come in one response or in several, which have the revision of their time; watchers take turns. */
function linesOf(text: string): string {
  return text
    .replace(/"revision":\d+/g, '')
    .replace(/ETCD_WATCH_REVISION=.*/g, '')
    .replace(/\{"Header".*?"Events":\[(.*)\],"CompactRevision".*\n/g, '$1,')
    .split('\n')
    .sort()
    .join('\n');
}

describe('three members, while the leader is killed', () => {
  let members: BenchNode[];
  beforeAll(async () => {
    members = await startNodeCluster(3);
  });
  afterAll(() => Promise.all(members.map((member) => member.stop())));

  it('no watcher misses an event, or gets one twice or out of order', { timeout: 180_000 }, async () => {
    const urls = members.map(({ url }) => url);
    const client = clientOf(...urls);
    const leader = await leaderOf(members);
    const follower = members.find((member) => member !== leader)!;
    const endpoints = `--endpoints=${[leader.url, ...urls.filter((url) => url !== leader.url)].join()}`;
    const watchers = [
      new Program(etcd34.etcdctl, [endpoints, 'watch', 'k/', '--prefix', '--rev=1']),
      new Program(etcd35.etcdctl, [endpoints, 'watch', 'k/', '--prefix', '--rev=1']),
      new Program('/usr/bin/python3', ['-c', python, follower.url.replace('http://', '')]),
    ];
    const js = new Etcd3({ hosts: [leader.url, follower.url] });
    const seenByJs: number[] = [];
    const watcher = await js.watch().prefix('k/').create();
    watcher.on('put', ({ value }) => seenByJs.push(Number(value.toString().slice(1))));
    const seen = (): number[][] => [...watchers.map(({ output }) => numbersOf(output)), seenByJs];

    const acknowledged: number[] = [];
    for (let nth = 1; nth <= 400; nth++) {
      if (nth === 150) await leader.kill();
      const put = client.unary(KV.Put, { key: utf8(`k/${nth % 7}`), value: utf8(`#${nth}`) });
      await put.then(() => acknowledged.push(nth)).catch(() => pause(100)); // whether it was done is unknown
    }
    expect(acknowledged.length).toBeGreaterThan(300);
    await expect.poll(() => seen().map((numbers) => numbers.at(-1)), { timeout: 30_000 }).toEqual([400, 400, 400, 400]);
    for (const numbers of seen()) {
      expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
      expect(acknowledged.filter((nth) => !numbers.includes(nth))).toEqual([]);
    }
    await watcher.cancel();
    js.close();
    await client.close();
  });
});

function numbersOf(text: string): number[] {
  return [...text.matchAll(/#(\d+)/g)].map(([, digits]) => Number(digits));
}
