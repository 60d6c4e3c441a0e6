/**
 * Tests `bench run` against etcd with TLS, client certificates and authentication: what works, and which error each
 * mistake produces.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellLine } from '../../../src/base/shell-line.ts';
import { readResult } from '../../../src/bench/result/result-file.ts';
import { TestCa, type KeyPair } from '../../tools/certificates.ts';
import { resumeAndDrain, startEtcd, type Etcd } from '../../tools/etcd.ts';
import { bench, judged, linesOf, main, onlyRun, root, start } from '../../tools/bench.ts';

const s = join(root, 'workloads/s.yaml');
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-secure-'));
});
afterAll(() => rm(folder, { recursive: true }));

const place = (name: string): string => join(folder, name);

async function write(name: string, pair: KeyPair): Promise<{ certFile: string; keyFile: string }> {
  await writeFile(place(`${name}.crt`), pair.certPem);
  await writeFile(place(`${name}.key`), pair.keyPem);
  return { certFile: place(`${name}.crt`), keyFile: place(`${name}.key`) };
}

describe('bench run with TLS', () => {
  let etcd: Etcd;
  let expired: Etcd;
  beforeAll(async () => {
    const [ours, theirs] = [await TestCa.create(), await TestCa.create('another CA')];
    await writeFile(place('ca.crt'), ours.certPem);
    await writeFile(place('other-ca.crt'), theirs.certPem);
    const server = await write('server', await ours.issue({ usage: 'server' }));
    await write('client', await ours.issue({ usage: 'client', commonName: 'bench' }));
    await write('stranger', await theirs.issue({ usage: 'client' }));
    etcd = await startEtcd({ tls: { ...server, caFile: place('ca.crt') } });
    const old = await write('old', await ours.issue({ usage: 'server', validFromDays: -9, validToDays: -2 }));
    expired = await startEtcd({ tls: old });
  });
  afterAll(async () => {
    await Promise.all([etcd.stop(), expired.stop()]);
  });

  const pair = (name: string): string[] => ['--cert', place(`${name}.crt`), '--key', place(`${name}.key`)];
  const ca = (name = 'ca'): string[] => ['--cacert', place(`${name}.crt`)];

  it('succeeds with the right certificates, and also scrapes the metrics', async () => {
    const out = await mkdtemp(place('out-'));
    const ended = await bench(
      'run',
      s,
      '--endpoints',
      etcd.url,
      ...ca(),
      ...pair('client'),
      '--duration',
      '1s',
      '--out',
      out,
      '--json',
    );
    expect(ended.stderr).toBe('');
    expect([...judged.values()]).toContain(ended.code);
    const [round] = (await readResult(await onlyRun(out))).rounds;
    expect(round!.server.series[0]).toMatchObject({ unavailable: null });
    expect(round!.server.dbSizeBytesAfter).toBeGreaterThan(0);
    expect(round!.cleanup.keysRemoved).toBeGreaterThan(100);
  });

  it('prints a working command that removes leftover keys, both on stderr and in the verdict', async () => {
    const out = await mkdtemp(place('out-'));
    const flags = [...ca(), ...pair('client')];
    const env = { ...process.env, ETCDCTL_API: '3' };
    const get = (...args: string[]): string => {
      const connection = [`--endpoints=${etcd.url}`, ...flags, '--command-timeout=30s'];
      return execFileSync('etcdctl', [...connection, 'get', ...args], { encoding: 'utf8', env });
    };
    // The IDs of runs are hexadecimal, so this leaves out their markers.
    const aKey = (): string => get('/quorumbench/0', '/quorumbench/g', '--limit=1', '--keys-only');
    const revision = (): number =>
      (JSON.parse(get('any', '-w', 'json')) as { header: { revision: number } }).header.revision;
    const putMax = [join(root, 'workloads/put-max.yaml'), '--max-bytes', '200MB'];
    const run = start(['run', ...putMax, '--endpoints', etcd.url, ...flags, '--out', out]);
    await expect.poll(aKey, { timeout: 30_000 }).not.toBe('');
    process.kill(etcd.pid, 'SIGSTOP');
    try {
      run.child.kill('SIGINT');
      await new Promise((resolve) => setTimeout(resolve, 4_000)); // the load waits 2 s for replies, then the clean-up hangs
      run.child.kill('SIGINT');
      const { stderr } = await run.ended;
      const verdict = JSON.parse(await readFile(join(await onlyRun(out), 'verdict.json'), 'utf8')) as { next: string };
      expect(stderr).toContain(`; remove them with: ${verdict.next}\n`);
      await resumeAndDrain(etcd, revision);
      expect(aKey()).not.toBe('');
      execFileSync('sh', ['-c', verdict.next], { env });
      expect(aKey()).toBe('');
    } finally {
      process.kill(etcd.pid, 'SIGCONT');
    }
  });

  it.each([
    {
      what: 'without --cacert',
      flags: () => pair('client'),
      line: /x509: certificate signed by unknown authority.*--cacert/,
    },
    {
      what: 'with the wrong CA in --cacert',
      flags: () => [...ca('other-ca'), ...pair('client')],
      line: /x509: certificate signed by unknown authority/,
    },
    { what: 'without a client certificate', flags: () => ca(), line: /certificate.*--cert and --key/ },
    {
      what: 'with a client certificate of another CA',
      flags: () => [...ca(), ...pair('stranger')],
      line: /client certificate/,
    },
  ])('fails with one line $what', async ({ flags, line }) => {
    const ended = await bench('run', s, '--endpoints', etcd.url, ...flags(), '--out', place('none'));
    expect({ code: ended.code, stdout: ended.stdout, lines: linesOf(ended.stderr).length }).toEqual({
      code: 6,
      stdout: '',
      lines: 1,
    });
    expect(ended.stderr).toMatch(line);
  });

  it('fails with one line if the server certificate has expired', async () => {
    const ended = await bench('run', s, '--endpoints', expired.url, ...ca(), '--out', place('none'));
    expect(ended.code).toBe(6);
    expect(linesOf(ended.stderr)).toEqual([expect.stringMatching(/x509: certificate has expired/)]);
  });

  it('fails with one line if the endpoint URL is http', async () => {
    const ended = await bench('run', s, '--endpoints', etcd.url.replace('https', 'http'), '--out', place('none'));
    expect(ended.code).toBe(6);
    expect(linesOf(ended.stderr)).toEqual([expect.stringContaining('cannot reach http://')]);
  });
});

describe('bench run with authentication enabled', () => {
  let etcd: Etcd;
  beforeAll(async () => {
    etcd = await startEtcd();
    const ctl = (...args: readonly string[]): string =>
      execFileSync('etcdctl', [`--endpoints=${etcd.url}`, ...args], {
        encoding: 'utf8',
        env: { ...process.env, ETCDCTL_API: '3' },
      });
    ctl('user', 'add', 'root:secret');
    ctl('user', 'grant-role', 'root', 'root');
    ctl('user', 'add', 'poor:secret');
    ctl('auth', 'enable');
  });
  afterAll(() => etcd.stop());

  it('succeeds with a user and password, and keeps the password out of the result', async () => {
    const out = await mkdtemp(place('out-'));
    const ended = await bench(
      'run',
      s,
      '--endpoints',
      etcd.url,
      '--user',
      'root:secret',
      '--duration',
      '1s',
      '--out',
      out,
      '--json',
    );
    expect(ended.stderr).toBe('');
    expect([...judged.values()]).toContain(ended.code);
    const result = await readResult(await onlyRun(out));
    expect(result.rounds[0]!.cleanup.keysRemoved).toBeGreaterThan(100);
    expect(result.rounds[0]!.phases[0]!.errors).toEqual({});
    expect(JSON.stringify(result)).not.toContain('secret');
  });

  it('prompts for the password, and never shows it', async () => {
    const args = ['run', 's', '--endpoints', etcd.url, '--user', 'root', '--duration', '1s', '--out', place('typed')];
    const command = shellLine([process.execPath, main, ...args, '--json']);
    const terminal = spawn('script', ['-qec', command, '/dev/null'], { stdio: ['pipe', 'pipe', 'ignore'] });
    let screen = '';
    terminal.stdout.on('data', (chunk: Buffer) => {
      screen += chunk.toString();
      if (screen.endsWith('Password of root: ')) terminal.stdin.write('secret\n');
    });
    await once(terminal, 'close');
    expect(screen).toContain('"verdict"');
    expect(screen).not.toContain('secret');
  });

  it.each([
    { what: 'no --user is given', user: [], line: /user name is empty.*--user/ },
    {
      what: 'the password is wrong',
      user: ['--user', 'root:wrong'],
      line: /rejected the credentials: etcdserver: authentication failed/,
    },
    {
      what: 'the user has no permissions',
      user: ['--user', 'poor:secret'],
      line: /denied the request: etcdserver: permission denied/,
    },
  ])('exits with 2 and one line if $what', async ({ user, line }) => {
    const ended = await bench('run', s, '--endpoints', etcd.url, ...user, '--out', place('none'));
    expect({ code: ended.code, stdout: ended.stdout, lines: linesOf(ended.stderr).length }).toEqual({
      code: 2,
      stdout: '',
      lines: 1,
    });
    expect(ended.stderr).toMatch(line);
  });
});
