/**
 * One command line with all flags of etcd 3.7 must start both etcd and `bench node`, and the flags must take effect.
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { etcdFlags } from '../../../src/flags/flag-table.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { startNode, type BenchNode } from '../../tools/node.ts';
import { etcd37 } from '../../tools/releases.ts';

const etcdctl = (...words: readonly string[]): string =>
  execFileSync('etcdctl', [`--endpoints=${node.url}`, ...words], { encoding: 'utf8' });

let folder: string;
let httpUrl: string;
let node: BenchNode;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-all-flags-'));
  httpUrl = `http://127.0.0.1:${await freePort()}`;
});
afterAll(() => rm(folder, { recursive: true }));

/** What differs from the default. */
const chosen = (name: string): Readonly<Record<string, string>> => ({
  'listen-client-http-urls': httpUrl,
  'log-outputs': join(folder, `${name}.log`),
  'log-level': 'info',
  'enable-log-rotation': 'true',
  'log-rotation-config-json': '{"maxsize": 1, "maxbackups": 2}',
  'unsafe-no-fsync': 'true',
  'enable-pprof': 'true',
  'socket-reuse-address': 'true',
  'socket-reuse-port': 'true',
  'warning-apply-duration': '1us',
  'warning-unary-request-duration': '1us',
  'compaction-batch-limit': '10',
  'compaction-sleep-interval': '1ms',
  'bootstrap-defrag-threshold-megabytes': '1',
  'auto-compaction-retention': '1h',
  metrics: 'extensive',
});

/** Those that say where a member is, or end the process, come from elsewhere. */
const elsewhere =
  /^(name|config-file|version|data-dir|wal-dir|initial-|listen-(client|peer|metrics)-urls|advertise-|discovery|force-new|proxy)/;

function commandLine(name: string): string[] {
  const flags = [...etcdFlags.values()].filter(
    ({ name, kind, lastIn }) => lastIn === null && kind !== 'ignored' && !elsewhere.test(name),
  );
  const values = chosen(name);
  return flags.flatMap((flag) => {
    const value = values[flag.name] ?? flag.defaultText;
    return value === '' ? [] : [`--${flag.name}=${value}`];
  });
}

it('etcd 3.7 starts with the full set of flags', async () => {
  const words = commandLine('etcd');
  expect(words.length).toBeGreaterThan(60);
  const etcd = await startEtcd({ binary: etcd37.etcd, args: [...words, `--log-outputs=${folder}/etcd.log,stderr`] });
  await etcd.stop();
});

it('bench node starts with the full set of etcd flags, and keeps acknowledged writes when it is killed', async () => {
  node = await startNode({ args: [...commandLine('node'), `--log-outputs=${folder}/node.log,stderr`] });
  for (const word of ['socket-reuse-port', 'enable-pprof']) expect(node.log()).toContain(`--${word} has no effect`);
  expect(node.log()).toContain('--unsafe-no-fsync: fsync is disabled');
  for (let i = 0; i < 20; i++) etcdctl('put', `key${i}`, 'x');
  await vi.waitFor(() => expect(node.log()).toContain('/etcdserverpb.KV/Put'));
  expect(node.log()).toMatch(/"msg":"request stats".*"response type":"\/etcdserverpb.KV\/Put"/);
  expect(node.log()).toContain('apply request took too long');
  await node.kill();
  node = await node.restart();
  expect(etcdctl('get', '--prefix', 'key', '--write-out=fields')).toContain('"Count" : 20');
});

it('with --listen-client-http-urls, bench node serves plain HTTP only at that address', async () => {
  expect(await (await fetch(`${httpUrl}/health`)).json()).toMatchObject({ health: 'true' });
  const refused = await fetch(`${node.url}/health`);
  expect([refused.status, await refused.text()]).toEqual([404, 'HTTP is served at --listen-client-http-urls\n']);
  expect(await readdir(folder)).toContain('node.log');
  await node.stop();
});
