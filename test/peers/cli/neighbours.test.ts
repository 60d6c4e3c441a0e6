/**
 * Tests a host on which etcd is already running: how bench finds that etcd's process and disks, and how it asks for
 * confirmation before a test load.
 */
import { spawn } from 'node:child_process';
import { mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellLine } from '../../../src/base/shell-line.ts';
import { localHost } from '../../../src/collect/host.ts';
import { memberHostFacts } from '../../../src/collect/host-facts.ts';
import { etcdAt, localEtcds } from '../../../src/collect/local-etcds.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, main } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';

let folder: string;
let etcd: Etcd;
let embedded: Etcd;
let node: BenchNode;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-neighbours-'));
  await symlink('/usr/bin/etcd', join(folder, 'k3s-server')); // the kernel names a process by its file
  const walDir = await mkdtemp('/dev/shm/qb-wal-'); // another disk
  [etcd, embedded, node] = await Promise.all([
    startEtcd(),
    startEtcd({ binary: join(folder, 'k3s-server'), args: [`--wal-dir=${walDir}/wal`] }),
    startNode(),
  ]);
  return () => rm(walDir, { recursive: true, force: true });
});
afterAll(async () => {
  await Promise.all([etcd, embedded, node].map((each) => each.stop()));
  await rm(folder, { recursive: true, force: true });
});

it('etcdAt finds the local etcd process that listens at an endpoint', async () => {
  const all = await localEtcds(localHost);
  for (const { url, pid } of [etcd, embedded, node]) {
    expect((await etcdAt(parseEndpoint(url), all, localHost)).value?.pid).toBe(pid);
  }
  expect(all.find(({ pid }) => pid === embedded.pid)?.name).toBe('k3s-server');
  expect(all.find(({ pid }) => pid === node.pid)?.name).toBe('bench node');
  expect((await etcdAt(parseEndpoint(etcd.peerUrl.replace('127.0.0.1', 'localhost')), all, localHost)).value?.pid).toBe(
    etcd.pid,
  );
  expect((await etcdAt(parseEndpoint('http://127.0.0.1:1'), all, localHost)).missing).toContain('no etcd on this host');
});

it('the free space of the WAL is measured separately only if the WAL is on another disk', async () => {
  const all = await localEtcds(localHost);
  const facts = async ({ url }: Etcd): ReturnType<typeof memberHostFacts> =>
    memberHostFacts(await etcdAt(parseEndpoint(url), all, localHost), localHost);
  expect((await facts(embedded)).logFreeBytes).toBeGreaterThan(0);
  expect(await facts(etcd)).not.toHaveProperty('logFreeBytes');
});

describe('before a test load on a host that runs etcd', () => {
  it('the check tests nothing without a terminal, and suggests --yes', async () => {
    const { stdout, code } = await bench('check', '--json', '--no-load', '--dir', folder);
    const { verdict, meaning, findings } = JSON.parse(stdout) as CheckVerdict;
    expect({ verdict, code }).toEqual({ verdict: 'INCONCLUSIVE', code: 4 });
    expect(meaning).toContain(String(etcd.pid));
    expect(findings.find(({ id }) => id === 'load')?.remedy).toContain('--yes');
    expect(findings.find(({ id }) => id === 'sync-rate')?.status).toBe('skip');
  });

  const promptCases = [
    { outcome: '"n" gives INCONCLUSIVE', answer: 'n\n', ends: 'INCONCLUSIVE' },
    { outcome: 'Ctrl-C interrupts the check', answer: '\x03', ends: 'interrupted' },
    { outcome: '"y" starts the disk test', answer: 'y\n', ends: 'testing the disk' },
  ];
  for (const { outcome, answer, ends } of promptCases)
    it(`bench check asks for confirmation on a terminal, and ${outcome}`, async () => {
      const check = shellLine([process.execPath, main, 'check', '--no-load', '--quick', '--dir', folder]);
      const child = spawn('script', ['-qec', check, '/dev/null']);
      const ended = new Promise((resolve) => child.once('close', resolve));
      let screen = '';
      child.stdout.on('data', (chunk: Buffer) => (screen += chunk.toString()));
      await expect.poll(() => screen).toContain('[y/N]');
      child.stdin.write(answer);
      await expect.poll(() => screen).toContain(ends);
      child.kill();
      await ended;
      await expect.poll(() => readdir(folder)).toEqual(['k3s-server']);
    });
});
