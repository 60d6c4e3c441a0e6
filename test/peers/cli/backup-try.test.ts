/** `bench check --backup --try` on snapshots of a real etcd, and its weekly use in `deploy`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { Maintenance } from '../../../src/api/methods.ts';
import { writeVarint64 } from '../../../src/base/protobuf.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, main, root, serversBelow, start, type Started } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-try-'));
const temporary = join(folder, 'tmp');
const snapshot = join(folder, 'saved', 'etcd.db');
const [realEtcd, realEtcdctl] = ['etcd', 'etcdctl'].map((name) => execFileSync('which', [name]).toString().trim());
let etcd: Etcd;
let lease: string;

beforeAll(async () => {
  etcd = await startEtcd();
  for (const name of ['tmp', 'saved']) mkdirSync(join(folder, name));
  const object = (time: string): string =>
    JSON.stringify({ apiVersion: 'v1', kind: 'Thing', metadata: { name: 'a', creationTimestamp: time } });
  etcdctl(['put', '/registry/things/a', object('2021-03-04T03:00:12Z')]);
  etcdctl(['put', '/registry/things/of-a-wrong-clock', object('2999-01-01T00:00:00Z')]);
  // More than a page holds.
  for (let i = 0; i < 10; i++) etcdctl(['put', `large/${i}`], 'x'.repeat(1_100_000));
  lease = etcdctl(['lease', 'grant', '3600']).split(' ')[1]!;
  etcdctl(['put', 'leased', 'first', `--lease=${lease}`]);
  etcdctl(['put', 'leased', 'the-last-value', `--lease=${lease}`]);
  etcdctl(['del', 'large/3']);
  etcdctl(['snapshot', 'save', snapshot]);
});

afterAll(async () => {
  await etcd.stop();
  rmSync(folder, { recursive: true });
});

function etcdctl(words: readonly string[], input = ''): string {
  const options = { input, stdio: 'pipe', env: { ...cleanEnvironment(), ETCDCTL_API: '3' } } as const;
  return execFileSync('etcdctl', [`--endpoints=${etcd.url}`, ...words], options).toString();
}

function startTry(args: readonly string[], variables: NodeJS.ProcessEnv = {}): Started {
  const env = { ...process.env, TMPDIR: temporary, ...variables };
  return start(['check', '--json', '--try', '--backup', ...args], { env });
}

/** `told` is the status and evidence of the finding. */
async function tried(...given: Parameters<typeof startTry>): Promise<CheckVerdict & { readonly told: string }> {
  const { stdout, stderr, code } = await startTry(...given).ended;
  const verdict = JSON.parse(stdout) as CheckVerdict;
  expect([stderr, code]).toEqual(['', verdict.exitCode]);
  const { status, evidence } = verdict.findings.find(({ id }) => id === 'backup-restore')!;
  return { ...verdict, told: `${status}: ${evidence}` };
}

/** A PATH that begins with these shell scripts. */
function pathWith(scripts: Readonly<Record<string, string>>): { readonly PATH: string } {
  const first = mkdtempSync(join(folder, 'bin-'));
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(first, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { PATH: `${first}:${process.env['PATH']}` };
}

/** The snapshot with other bytes, and a sha256 that fits. */
function changed(name: string, from: Buffer, to: Buffer): string {
  const database = readFileSync(snapshot).subarray(0, -32);
  expect(database.includes(from)).toBe(true);
  for (let at = database.indexOf(from); at >= 0; at = database.indexOf(from, at + 1)) to.copy(database, at);
  return written(name, Buffer.concat([database, createHash('sha256').update(database).digest()]));
}

function written(name: string, content: Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** Runs a script of `deploy` on this day, with its files in `place`, however full the disk is. */
async function deployed(script: string, place: string, day: string): Promise<string> {
  const path = pathWith({ bench: `exec ${process.execPath} ${main} "$@"`, date: `exec /bin/date -d ${day} "$@"` });
  const here = script.replaceAll(place, mkdtempSync(join(folder, 'place-'))).replace('10000000', '0');
  const env = { ...cleanEnvironment(), ...path, TMPDIR: temporary, ETCDCTL_ENDPOINTS: etcd.url };
  return (await start(['-c', here], { program: ['/bin/sh'], env }).ended).stdout.replace(/\s+/g, ' ');
}

// These three mostly wait, because the check of a cluster looks for three seconds.
it.concurrent(
  'bench check --backup --try restores the newest backup of a cluster, and says so in the headline, in JSON and in a bundle',
  async () => {
    const bundle = join(folder, 'bundle.tar.gz');
    const { meaning, told, restore } = await tried([
      join(folder, 'saved'),
      '--endpoints',
      etcd.url,
      '--bundle',
      bundle,
    ]);
    expect(meaning).toMatch(
      /; its backup restores in .*s with etcd 3\.4\.\d+: 12 keys, the newest from 2021-03-04 03:00:12 UTC$/,
    );
    expect(told).toMatch(/^pass: restores in .*; all keys match the file$/);
    expect(restore).toMatchObject({ outcome: 'restored', keys: 12, isSame: true, alarms: [] });
    expect(JSON.parse((await bench('check', bundle, '--json')).stdout)).toMatchObject({ meaning, restore });
  },
);

it.concurrent(
  'bench check --backup --try writes nothing for a snapshot that is corrupt, from another cluster, or larger than the free space',
  async () => {
    const TMPDIR = mkdtempSync(join(folder, 'untouched-'));
    const before = statSync(TMPDIR).mtimeMs;
    const cut = written('cut.db', readFileSync(snapshot).subarray(0, 40_000));
    expect(await tried([cut], { TMPDIR })).toMatchObject({
      verdict: 'FAIL',
      told: 'skip: no test restore: the backup is corrupt',
    });

    const other = await startEtcd();
    const ofOther = await tried([snapshot, '--endpoints', other.url], { TMPDIR }).finally(() => other.stop());
    expect(ofOther.told).toBe('skip: no test restore: the backup belongs to another cluster');

    const sparse = written('sparse.db', readFileSync(snapshot).subarray(0, -32));
    const { blocks, bsize } = statfsSync(temporary);
    truncateSync(sparse, blocks * bsize);
    const { verdict, told } = await tried([sparse], { TMPDIR });
    expect(`${verdict} ${told}`).toMatch(
      /^INCONCLUSIVE .* the disk of .* free; the test restore needs .* for the etcd on this host$/,
    );
    expect(statSync(TMPDIR).mtimeMs).toBe(before);
  },
);

it.concurrent('the nightly systemd unit runs a test restore on Sundays, and so does the weekly CronJob', async () => {
  const unit = readFileSync(join(root, 'deploy/bench-check.service'), 'utf8').replaceAll('\\\n', ' ');
  const nightly = /^ExecStart=\/bin\/sh -c '(.*)'$/m.exec(unit)![1]!.replaceAll('%%', '%');
  const job = parse(readFileSync(join(root, 'deploy/check/cronjob-try.yaml'), 'utf8')) as {
    spec: { jobTemplate: { spec: { template: { spec: { containers: [{ args: [string] }] } } } } };
  };
  const [sunday, monday, weekly] = await Promise.all([
    deployed(nightly, '/var/lib/etcd-snapshots', 'sunday'),
    deployed(nightly, '/var/lib/etcd-snapshots', 'monday'),
    deployed(job.spec.jobTemplate.spec.template.spec.containers[0].args[0], '/tmp', 'sunday'),
  ]);
  expect(sunday).toContain('its backup restores in');
  expect(weekly).toMatch(/PASS .*etcd\.db restores in/);
  expect(monday).toMatch(/1 member of etcd(?!.*restores in)/);
});

it('bench check --backup --try uses bench node if etcd is not installed, and accepts a compressed copy without a checksum', async () => {
  const packed = written('copy.db.gz', gzipSync(readFileSync(snapshot).subarray(0, -32)));
  expect((await tried([packed], { PATH: folder })).told).toMatch(
    /^pass: .* with bench node: 12 keys, .* etcd was not found in PATH$/,
  );
});

it('bench check --backup --try fails if the restored server returns a value that differs from the snapshot', async () => {
  const other = changed('other.db', Buffer.from('the-last-value'), Buffer.from('the-lost-value'));
  const restoresOther = `[ $1 = version ] || { shift 3; set -- snapshot restore ${other} "$@"; }; exec ${realEtcdctl} "$@"`;
  expect(await tried([snapshot], pathWith({ etcdctl: restoresOther, etcd: `exec ${realEtcd} "$@"` }))).toMatchObject({
    verdict: 'FAIL',
    told: expect.stringMatching(/returns keys, values or revisions that differ from the file$/) as string,
  });
});

it("bench check --backup --try fails an intact snapshot that etcd rejects, and keeps etcd's error text out of a bundle", async () => {
  const id = Buffer.alloc(11, 0x08); // the first field of the lease's record
  const field = id.subarray(0, writeVarint64(id, 1, BigInt(`0x${lease}`)));
  const bundle = join(folder, 'refused.tar.gz');
  const { verdict, told, findings } = await tried([changed('lease.db', field, Buffer.of(0x0f)), '--bundle', bundle]);
  expect(findings.find(({ id }) => id === 'backup-integrity')?.status).toBe('pass');
  expect(`${verdict} ${told}`).toMatch(/^FAIL fail: .* does not restore with etcd 3\.4.*Unmarshal lease/);
  expect(gunzipSync(readFileSync(bundle)).toString()).not.toContain('Unmarshal lease');
});

it('bench check --backup --try does not blame the backup if etcd does not start even without it', async () => {
  const broken = `[ $1 = --version ] && exec ${realEtcd} --version; echo "no such machine"; exit 1`;
  expect(await tried([snapshot], pathWith({ etcd: broken }))).toMatchObject({
    verdict: 'INCONCLUSIVE',
    told: expect.stringMatching(/does not work on this host, even without the backup: .*no such machine$/) as string,
  });
});

/** An etcd that sends this signal to bench as it starts, and leaves its flags in `log`. */
function signalling(signal: string, log = '/dev/null'): { readonly PATH: string } {
  return pathWith({
    etcd: `[ $1 = --version ] || { kill -${signal} $PPID; echo "$@" > ${log}; }; exec ${realEtcd} "$@"`,
  });
}

it('bench check --backup --try keeps the restored data private, and still finds the keys of a lease that ends during the test', async () => {
  const log = join(folder, 'flags');
  const { child, ended } = startTry([snapshot], signalling('STOP', log));
  try {
    const urlIn = (): string =>
      /--listen-client-urls=(https:\/\/127\.0\.0\.1:\d+) /.exec(readFileSync(log, 'utf8'))![1]!;
    const url = await vi.waitFor(urlIn, 60_000);
    const own = join(temporary, readdirSync(temporary)[0]!);
    const ask = (...words: readonly string[]): string =>
      spawnSync('etcdctl', [`--endpoints=${url}`, `--cacert=${own}/tls/ca.crt`, ...words], {
        env: { ...cleanEnvironment(), ETCDCTL_API: '3' },
      }).stdout.toString();
    const certificate = [`--cert=${own}/tls/client.crt`, `--key=${own}/tls/client.key`];
    await vi.waitFor(() => expect(ask(...certificate, 'get', 'leased')).toContain('the-last-value'), 60_000);
    expect([ask('--command-timeout=300ms', 'get', 'leased'), statSync(own).mode & 0o777]).toEqual(['', 0o700]);
    expect(ask(...certificate, '--command-timeout=30s', 'lease', 'revoke', lease)).toContain('revoked');
  } finally {
    child.kill('SIGCONT');
  }
  expect(JSON.parse((await ended).stdout)).toMatchObject({ verdict: 'PASS', restore: { keys: 12, isSame: true } });
});

it('bench check --backup --try removes its files and server after Ctrl-C, and the earlier tests have left nothing behind', async () => {
  expect(await startTry([snapshot], signalling('INT')).ended).toMatchObject({ code: 130, stdout: '' });
  expect([readdirSync(temporary), serversBelow(temporary)]).toEqual([[], []]);
});

// The last one, because it changes the cluster.
it('bench check --backup --try reads a backup with authentication enabled, and warns about an alarm in it', async () => {
  etcdctl(['user', 'add', 'root:secret']);
  etcdctl(['user', 'grant-role', 'root', 'root']);
  etcdctl(['auth', 'enable']);
  const client = new Client({
    ...{ endpoints: [parseEndpoint(etcd.url)], user: { name: 'root', password: 'secret' }, timeoutMs: 30_000 },
    channel: { transport: 'wire', tls: null, connectTimeoutMs: 30_000, keepAliveMs: 0, maxReceiveBytes: 65_536 },
  });
  await client.unary(Maintenance.Alarm, { action: 1, memberID: 1n, alarm: 2 }); // ACTIVATE, CORRUPT
  await client.close();
  const file = join(folder, 'alarm.db');
  etcdctl(['--user=root:secret', 'snapshot', 'save', file]);
  const both = await Promise.all([tried([file]), tried([file], { PATH: folder })]);
  for (const { told, restore } of both)
    expect([told, restore]).toMatchObject([`warn: ${file} restores with the alarm CORRUPT`, { keys: 12 }]);
});
