/**
 * The /metrics of `bench node` must have the same names, types and labels as a real etcd's. promtool must report no
 * problem that it does not also report for etcd, and a real Prometheus must be able to scrape it.
 */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { parseExposition } from '../../../src/metrics/exposition.ts';
import { startEtcd, type Etcd } from '../../tools/etcd.ts';
import { clientOf } from '../../tools/foreign-program.ts';
import { startNode, type BenchNode } from '../../tools/node.ts';
import { etcd37 } from '../../tools/releases.ts';
import { startPrometheus, type Prometheus } from '../../tools/prometheus.ts';

const puts = 25;

let node: BenchNode;
let etcd: Etcd;
let client: Client;
let text: string;
let etcdText: string;
beforeAll(async () => {
  node = await startNode({ args: ['--metrics=extensive'] });
  etcd = await startEtcd({ args: ['--metrics=extensive'] });
  client = new Client({
    endpoints: [parseEndpoint(node.url)],
    channel: defaultChannelSettings,
    user: null,
    timeoutMs: 10_000,
  });
  for (let i = 0; i < puts; i++) await client.unary(KV.Put, { key: utf8(`k${i}`), value: utf8('v') });
  await client.unary(KV.Range, { key: utf8('k0') });
  await client.unary(KV.DeleteRange, { key: utf8('k0') });
  await expect(client.unary(KV.Put, { key: utf8('') })).rejects.toThrow('key is not provided');
  text = await scrape(node.url);
  etcdText = await scrape(etcd.url);
});
afterAll(async () => {
  await client.close();
  await Promise.all([node.stop(), etcd.stop()]);
});

const scrape = async (url: string): Promise<string> => (await fetch(`${url}/metrics`)).text();

describe(`in the metrics of bench node after ${puts} puts, a range, a delete and a rejected put`, () => {
  const unary = (method: string): Record<string, string> => ({
    grpc_type: 'unary',
    grpc_service: 'etcdserverpb.KV',
    grpc_method: method,
  });

  it.each([
    ['etcd_server_has_leader', {}, 1],
    ['etcd_server_is_leader', {}, 1],
    ['etcd_server_leader_changes_seen_total', {}, 1],
    ['etcd_server_quota_backend_bytes', {}, 2_147_483_648],
    ['etcd_server_version', { server_version: '3.7.1' }, 1],
    ['etcd_cluster_version', { cluster_version: '3.7' }, 1],
    ['etcd_server_proposals_pending', {}, 0],
    ['etcd_mvcc_put_total', {}, puts],
    ['etcd_mvcc_delete_total', {}, 1],
    ['etcd_debugging_mvcc_current_revision', {}, puts + 2],
    ['etcd_debugging_mvcc_keys_total', {}, puts - 1],
    ['grpc_server_started_total', unary('Put'), puts + 1],
    ['grpc_server_handled_total', { ...unary('Put'), grpc_code: 'OK' }, puts],
    ['grpc_server_handled_total', { ...unary('Put'), grpc_code: 'InvalidArgument' }, 1],
    ['grpc_server_handled_total', { ...unary('Range'), grpc_code: 'DataLoss' }, 0],
    ['grpc_server_handling_seconds_count', unary('Put'), puts + 1],
    ['etcd_server_apply_duration_seconds_count', { version: 'v3', op: 'Put', success: 'true' }, puts],
    ['etcd_server_request_duration_seconds_count', { type: 'Put', success: 'true' }, puts],
    ['etcd_server_request_duration_seconds_count', { type: 'Put', success: 'false' }, 1],
    ['etcd_server_range_duration_seconds_count', { success: 'true' }, 1],
    ['etcd_server_feature_enabled', { name: 'FastLeaseKeepAlive', stage: 'BETA' }, 1],
    ['etcd_mvcc_db_open_read_transactions', {}, 0],
  ])('%s with the labels %j is %d', (name, labels, value) =>
    expect(parseExposition(text).value(name, labels)).toBe(value),
  );

  it.each(['etcd_disk_wal_fsync_duration_seconds', 'etcd_disk_wal_write_duration_seconds'])(
    '%s counts at least one observation per put',
    (name) => expect(parseExposition(text).value(`${name}_count`)).toBeGreaterThanOrEqual(puts),
  );

  it('the network, disk and memory byte counts are above zero', () => {
    const { value } = { value: (name: string) => parseExposition(text).value(name) };
    for (const name of [
      'etcd_network_client_grpc_received_bytes_total',
      'etcd_network_client_grpc_sent_bytes_total',
      'etcd_disk_wal_write_bytes_total',
      'etcd_mvcc_db_total_size_in_bytes',
      'etcd_mvcc_db_total_size_in_use_in_bytes',
      'process_resident_memory_bytes',
    ])
      expect(value(name), name).toBeGreaterThan(0);
  });
});

describe('in the /metrics of bench node, compared with those of etcd', () => {
  it('every shared metric has the same type, labels and buckets, in the same order', () => {
    const [ours, theirs] = [shapes(text), shapes(etcdText)];
    const common = [...ours.keys()].filter((name) => theirs.has(name));
    expect(common.length).toBeGreaterThan(45);
    for (const name of common) expect(ours.get(name), name).toEqual(theirs.get(name));
  });

  it("every metric with an etcd name is in the recorded list of etcd's metrics", async () => {
    const reference = await readFile(new URL('../../node/recorded/metric-names.txt', import.meta.url), 'utf8');
    const known = new Set(reference.split('\n'));
    const unknown = [...shapes(text).keys()].filter((name) => !name.startsWith('quorumbench_') && !known.has(name));
    expect(unknown).toEqual([]);
  });

  it('no metric of etcd 3.7 is missing, except those of Go, the gRPC proxy and the v2 store', async () => {
    const newest = await startEtcd({ binary: etcd37.etcd });
    const isOfEtcd = (name: string): boolean =>
      !/^(go_|etcd_grpc_proxy_|etcd_debugging_store_(reads|writes)_)/.test(name);
    const [ours, theirs] = [shapes(text), shapes(await scrape(newest.url))];
    expect([...theirs.keys()].filter((name) => isOfEtcd(name) && !ours.has(name))).toEqual([]);
    await newest.stop();
  });

  it('promtool reports no problem that it does not also report for etcd', () => {
    const said = (input: string): string[] =>
      spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' }).stderr.split('\n').filter(Boolean);
    const theirs = new Set(said(etcdText));
    expect(theirs.size).toBeGreaterThan(5);
    expect(said(text).filter((line) => !theirs.has(line))).toEqual([]);
  });

  /** From name to type, label names and bucket bounds; `le` and what a histogram adds to its name belong to the type. */
  function shapes(exposition: string): Map<string, string> {
    const all = new Map<string, Set<string>>();
    let name = '';
    for (const line of exposition.split('\n')) {
      const announced = /^# TYPE (\S+) (\S+)/.exec(line);
      if (announced !== null) all.set((name = announced[1]!), new Set([announced[2]!]));
      if (line.startsWith('#') || line === '') continue;
      for (const label of line.matchAll(/[{,](\w+)="/g)) all.get(name)!.add(label[1]!);
      const bound = /le="([^"]+)"/.exec(line);
      if (bound !== null) all.get(name)!.add(`le ${Number(bound[1])}`);
    }
    return new Map([...all].map(([each, parts]) => [each, [...parts].join(', ')]));
  }
});

it("/debug/vars has the same keys as etcd's, and the Raft status", async () => {
  const [ours, theirs] = (await Promise.all(
    [node, etcd].map(async ({ url }) => (await fetch(`${url}/debug/vars`)).json()),
  )) as Readonly<Record<string, object>>[];
  expect(Object.keys(ours!)).toEqual(Object.keys(theirs!));
  const raft = { term: 2, raftState: 'StateLeader' };
  for (const vars of [ours!, theirs!]) expect(vars['raft.status']).toMatchObject(raft);
  expect((await fetch(`${node.url}/debug/vars`, { method: 'POST' })).status).toBe(405);
});

describe('a Prometheus that scrapes bench node', () => {
  let prometheus: Prometheus;
  beforeAll(async () => {
    prometheus = await startPrometheus(new URL(node.url).host);
  });
  afterAll(() => prometheus.stop());

  it.each([
    ['up', 1],
    ['etcd_mvcc_put_total', puts],
    ['sum(grpc_server_handled_total{grpc_service="etcdserverpb.KV",grpc_method="Put"})', puts + 1],
    ['etcd_server_has_leader', 1],
  ])('evaluates the query %s to %d', (expression, value) =>
    expect.poll(() => prometheus.query(expression), { timeout: 20_000, interval: 200 }).toBe(value),
  );

  it('sees a new put in a later scrape', async () => {
    await client.unary(KV.Put, { key: utf8('late'), value: utf8('v') });
    await expect.poll(() => prometheus.query('etcd_mvcc_put_total'), { timeout: 10_000 }).toBe(puts + 1);
  });
});

/** Last, because it puts more. */
it('the counters of key-value operations grow as those of etcd 3.7 do', async () => {
  const newest = await startEtcd({ binary: etcd37.etcd });
  const key = utf8('counted');
  const counts = async (url: string): Promise<(number | null)[]> => {
    const page = parseExposition(await scrape(url));
    return ['put', 'range', 'delete', 'txn'].map((kind) => page.value(`etcd_mvcc_${kind}_total`));
  };
  const before = await Promise.all([node.url, newest.url].map(counts));
  for (const url of [node.url, newest.url]) {
    const other = clientOf(url);
    await other.unary(KV.Put, { key, value: utf8('a') });
    await other.unary(KV.Put, { key, value: utf8('b'), prev_kv: true });
    await other.unary(KV.Put, { key, value: utf8('c'), ignore_lease: true });
    for (const prev_kv of [false, true]) {
      const put = { $case: 'request_put', value: { key, value: utf8('d'), prev_kv } } as const;
      await other.unary(KV.Txn, { success: [{ request: put }] });
    }
    await other.close();
  }
  const grown = async (place: 0 | 1): Promise<number[]> =>
    (await counts([node.url, newest.url][place]!)).map((count, i) => count! - before[place]![i]!);
  const theirs = await grown(1);
  expect(theirs[0]).toBe(5);
  await expect.poll(() => grown(0), { timeout: 10_000 }).toEqual(theirs);
  await newest.stop();
});
