/**
 * Every etcdctl command must print the same for `bench node` as for a real etcd, in every format, and exit with the
 * same code. Both servers have the same name, URLs and token, and get the same commands in the same order, so ids,
 * revisions and terms are equal too. Only what `masked` hides may differ.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Lease } from '../../../src/api/methods.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';

let pair: Pair;
let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'qb-etcdctl-'));
  pair = await startPair();
  for (const url of [pair.etcdUrl, pair.nodeUrl]) {
    const endpoints = [parseEndpoint(url)];
    const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 5_000 });
    for (const ID of [0x10n, 0x11n, 0x12n]) await client.unary(Lease.LeaseGrant, { ID, TTL: 5_000 });
    await client.close();
  }
});
afterAll(async () => {
  await pair.stop();
  rmSync(directory, { recursive: true, force: true });
});

interface Step {
  /** Single quotes keep spaces. `FILE` is a path of its own, `PEER` a URL that nobody has. */
  readonly line: string;
  readonly input?: string;
  /** Commands that go on for ever: SIGINT soon after this was printed, since they print in pieces. */
  readonly until?: string;
  /** It prints ids of leases that etcdctl or the server has drawn. */
  readonly drawsIds?: boolean;
}

interface Outcome {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

async function etcdctl(url: string, { line, input = '', until, drawsIds = false }: Step): Promise<Outcome> {
  const file = join(directory, new URL(url).port);
  const words = (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replace(/^'(.*)'$/, '$1').replace('FILE', file));
  const env = { ...cleanEnvironment(), ETCDCTL_API: '3' };
  const child = spawn('etcdctl', [`--endpoints=${url}`, ...words], { env, timeout: 20_000 });
  let stdout = '';
  let stderr = '';
  let interrupt: NodeJS.Timeout | null = null;
  child.stdout.setEncoding('latin1').on('data', (text: string) => {
    stdout += text;
    if (until !== undefined && stdout.includes(until)) interrupt ??= setTimeout(() => child.kill('SIGINT'), 300);
  });
  child.stderr.setEncoding('latin1').on('data', (text: string) => (stderr += text));
  child.stdin.on('error', () => {}); // it has not read its input
  if (until === undefined) child.stdin.end(input);
  else child.stdin.write(input);
  const [status] = (await once(child, 'close')) as [number | null];
  const errors = stderr.split('\n').filter((each) => !each.startsWith('{')); // the Go client's log, with times
  const blot = (text: string): string => {
    const same = masked(text, url, file);
    // A lease ID begins with 16 bits of the member ID, and etcdctl omits leading zeros.
    return drawsIds ? same.replace(/\b([0-9a-f]{12,16}|\d{17,19})\b/g, 'ID') : same;
  };
  return { status, stdout: blot(stdout), stderr: blot(errors.join('\n')) };
}

/** Both advertise the URL of etcd, and each is called by its own. Releases, sizes, places in the log and times differ. */
function masked(text: string, url: string, file: string): string {
  return text
    .replaceAll(file, 'FILE')
    .replaceAll(url.replace('http://', ''), 'ENDPOINT')
    .replaceAll(pair.etcdUrl.replace('http://', ''), 'ENDPOINT')
    .replace(/\b\d+(\.\d+)?(ms|\u00b5s|\u00c2\u00b5s|s)\b/g, 'TIME')
    .replace(/3\.4\.\d+|3\.7\.1/g, 'VERSION')
    .replace(/\d+(\.\d+)? [kM]?B/g, 'SIZE')
    .replace(/("dbSize(InUse)?":|"DBSize(InUse)?" : )\d+/g, '$1SIZE')
    .replace(/("TTL" ?: ?)(49\d\d|5000)\b/gi, '$1TTL')
    .replace(/("raft(Applied)?Index":|"Raft(Applied)?Index" : )\d+/gi, '$1INDEX')
    .replace(/(, |\| +)(\d+)((?:,| \|) +)\d+((?:,| \|) +)\d+/g, '$1$2$3INDEX$4INDEX')
    .replace(/-+/g, '-')
    .replace(/ +/g, ' ');
}

async function both(step: Step): Promise<[ofEtcd: Outcome, ofNode: Outcome]> {
  return Promise.all([etcdctl(pair.etcdUrl, step), etcdctl(pair.nodeUrl, step)]);
}

const formats = ['simple', 'json', 'fields', 'protobuf', 'table'] as const;

/** By what they are about, in their order: they build on each other. */
const scenes: Readonly<Record<string, readonly (string | Step)[]>> = {
  keys: [
    'put a 1',
    'put b/1 one',
    'put b/2 two',
    'put b/3 three',
    'put c -- -dashes',
    { line: 'put empty', input: 'from stdin' },
    'put a 2 --prev-kv',
    'put a --ignore-value --prev-kv',
    'put a 3 --ignore-lease',
    'put none --ignore-value',
    'put a 1 --lease=1234',
    'put a 1 --lease=xyz',
    'get a',
    'get none',
    'get a --print-value-only',
    'get a --hex',
    'get b/ --prefix --keys-only',
    'get b/ --prefix --limit=2',
    'get b/2 --from-key',
    "get '' --prefix",
    "get ''",
    'get b/ --prefix --order=DESCEND --sort-by=CREATE',
    'get a z --sort-by=VERSION',
    'get a --rev=2',
    'get a --rev=100000',
    'get a --consistency=s',
    'get a --consistency=x',
    'get a --order=SIDEWAYS',
    'get a b --prefix',
    'del none',
    'del b/1 --prev-kv',
    'del b/ --prefix',
  ],
  transactions: [
    {
      line: 'txn',
      input: 'value("a") = "1"\nmod("c") > "0"\n\nput a 2\nget a\ndel b --prefix\nget --prefix a\n\nput a 3\n\n',
    },
    { line: 'txn', input: 'version("none") = "0"\ncreate("none") = "0"\n\nget none\n\nput none 1\n\n' },
    { line: 'txn', input: 'version("a") > "0"\n\nput a 1\nput a 2\n\n\n' },
    { line: 'txn', input: '\n\nget a --rev=100000\n\n\n' },
    { line: 'txn -i', input: 'value("x") = "1"\n\nput x 1\n\nput x 2\nget x\n\n' },
  ],
  leases: [
    'put leased 1 --lease=10',
    'lease timetolive 10 --keys',
    'lease timetolive 10',
    'lease timetolive 1234',
    'lease keep-alive 10 --once',
    'lease keep-alive 1234 --once',
    'lease keep-alive 1234',
    'lease revoke 1234',
    { line: 'lease list', drawsIds: true },
    { line: 'lease grant 100', drawsIds: true },
    'lease grant x',
    'lease grant 9999999999',
  ],
  compaction: [
    'compaction 5',
    'compaction 5',
    'compaction 100000',
    'compaction 8 --physical',
    'compaction x',
    'get a --rev=3',
  ],
  members: [
    'member list',
    'endpoint status',
    'endpoint health',
    'endpoint hashkv',
    'endpoint status --cluster',
    'move-leader 1234',
    'member add x --peer-urls=foo',
    'member remove 1234',
    'member update 1234 --peer-urls=http://127.0.0.1:1',
    'member promote 1234',
    'defrag',
  ],
  snapshots: ['snapshot save FILE', 'snapshot save'],
  users: [
    'user add root:pw',
    'user add al:pw',
    'user add al:pw',
    'user list',
    'role add r',
    'role grant-permission r read a',
    'role grant-permission r readwrite p/ --prefix=true',
    'role grant-permission r sideways a',
    'role get r',
    'role list',
    'user grant-role al r',
    'user grant-role al none',
    'user get al',
    'user get al --detail',
    'auth enable',
    'get a',
    'get a --user=al:pw',
    'put a 1 --user=al:pw',
    'put p/x 1 --user=al:pw',
    'get a --user=al:no',
    'role list --user=al:pw',
    { line: 'user passwd al --interactive=false --user=root:pw', input: 'new\n' },
    'get a --user=al:new',
    'role revoke-permission r a --user=root:pw',
    'user revoke-role al r --user=root:pw',
    'user delete al --user=root:pw',
    'role delete r --user=root:pw',
    'user delete root --user=root:pw',
    'auth disable --user=root:pw',
  ],
};

/** Where not all formats are tried: drawn ids are hidden in some, and logins are slow. */
const fewerFormats: Readonly<Record<string, readonly string[]>> = {
  users: ['simple', 'protobuf'],
};

describe.each(Object.entries(scenes))(
  'etcdctl 3.4 prints the same for bench node as for etcd, for commands about %s',
  (about, steps) => {
    it.each(fewerFormats[about] ?? formats)('in the format %s', async (format) => {
      expect(await differences(format, steps)).toEqual([]);
    });
  },
);

async function differences(format: string, steps: readonly (string | Step)[]): Promise<readonly unknown[]> {
  const found: unknown[] = [];
  for (const each of steps) {
    const step = typeof each === 'string' ? { line: each } : each;
    const [ofEtcd, ofNode] = await both({ ...step, line: `-w ${format} ${step.line}` });
    if (JSON.stringify(ofEtcd) !== JSON.stringify(ofNode)) found.push({ line: step.line, ofEtcd, ofNode });
  }
  return found;
}

describe('etcdctl 3.4 prints the same for bench node as for etcd', () => {
  it.each(['simple', 'table'])('when it lists and disarms alarms in the format %s', async (format) => {
    // The other formats show the header, which is new in 3.5.
    for (const command of ['list', 'disarm']) {
      const [ofEtcd, ofNode] = await both({ line: `alarm ${command} -w ${format}` });
      expect(ofNode).toEqual(ofEtcd);
    }
  });

  describe('when it watches', () => {
    beforeAll(async () => {
      for (const line of ['put w 1', 'put w 2', 'del w']) await both({ line });
    });

    it.each([
      { line: 'watch w --rev=9', until: 'DELETE' },
      { line: 'watch w --rev=9 --prev-kv -w json', until: '"type":1' },
      { line: 'watch w --rev=9 -w fields', until: 'DELETE' },
      { line: 'watch -i', input: 'watch w --rev=9\n', until: 'DELETE' },
      { line: 'watch w --rev=9 -- echo seen', until: 'seen\nseen\nseen' },
      { line: 'watch w --rev=1' },
      { line: 'watch -i', input: 'nonsense\n' },
    ])('with the command $line', async (step) => {
      const [ofEtcd, ofNode] = await both(step);
      expect(ofNode).toEqual(ofEtcd);
    });
  });
});

// Last: what an interrupt leaves behind ends with its lease, and then the revision in the answers changes.
it.each(['simple', 'fields', 'table'])(
  'etcdctl 3.4 prints the same for locks and elections on bench node as on etcd, in the format %s',
  async (format) => {
    const steps = [
      { line: 'lock l echo held', drawsIds: true },
      { line: 'lock l false', drawsIds: true },
      { line: `lock ${format}`, until: `${format}/`, drawsIds: true },
      { line: `elect e-${format} value`, until: 'value', drawsIds: true },
      'lock',
      'elect',
    ];
    expect(await differences(format, steps)).toEqual([]);
  },
);
