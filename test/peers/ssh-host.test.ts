/** The same assertions for the local Host and for the ssh Host, with each kind of shell and utilities. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { createServer as createHttpsServer } from 'node:https';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { httpRequest } from '../../src/client/dial.ts';
import { type Host, localHost } from '../../src/collect/host.ts';
import { connectSsh, type SshHost } from '../../src/collect/ssh/ssh-host.ts';
import { Sshd } from './sshd.ts';

const sshd = new Sshd();
const at = (name: string): string => sshd.file(`files/${name}`);
const names = [
  ...[
    'plain',
    '-n',
    '-',
    'two  words',
    "it's",
    '"q"',
    'new\nline\n',
    'back\\slash\\n',
    '*',
    '.[!.]*',
    '..x',
    '.hidden',
  ],
  ...['$(touch injected)', '`touch injected`', '; touch injected', '%s', 'é☃', '\x01\x7f\r\t', "a' -> 'b"],
];
const large = randomBytes(4.5 * 2 ** 20);
const servers: Server[] = [];
const ports = { echo: 0, https: 0, closed: 0 };

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

beforeAll(async () => {
  vi.stubEnv('PATH', sshd.path);
  for (const directory of ['named', 'links', 'empty']) mkdirSync(at(directory), { recursive: true });
  for (const name of names) {
    writeFileSync(at(`named/${name}`), `${name}\0${name}`);
    symlinkSync(`../named/${name}`, at(`links/${name}`));
  }
  symlinkSync('loop', at('loop'));
  symlinkSync('missing', at('dangling'));
  writeFileSync(at('large'), large);
  const certificate = 'req -x509 -newkey ed25519 -nodes -subj /CN=localhost'.split(' ');
  execFileSync('openssl', [...certificate, '-keyout', at('key'), '-out', at('cert')], { stdio: 'ignore' });
  const tls = { key: readFileSync(at('key')), cert: readFileSync(at('cert')) };
  ports.echo = await listen(createServer((socket) => socket.on('error', () => {}).pipe(socket)));
  ports.https = await listen(createHttpsServer(tls, (_, response) => response.end('hello')));
  ports.closed = await listen(createServer());
  servers.pop()!.close();
});

afterAll(() => {
  for (const server of servers) server.close();
  vi.unstubAllEnvs();
  rmSync(sshd.directory, { recursive: true });
});

function bashAsSh(): string {
  mkdirSync(sshd.file('bash'));
  symlinkSync('/bin/bash', sshd.file('bash/sh'));
  return `ForceCommand PATH=${sshd.file('bash')}:$PATH exec tcsh -fc "$SSH_ORIGINAL_COMMAND"`;
}

function rustCoreutils(): string {
  const directory = '/usr/lib/cargo/bin/coreutils';
  if (!existsSync(directory)) throw new Error('install the package rust-coreutils');
  return `ForceCommand PATH=${directory}:$PATH exec sh -c "$SSH_ORIGINAL_COMMAND"`;
}

const noForwarding = 'AllowTcpForwarding no';
const hosts: Readonly<Record<string, () => Promise<Host | SshHost>>> = {
  'the local host': () => Promise.resolve(localHost),
  'an SSH host with dash and coreutils': () => connectSsh(sshd.alias('dash')),
  'an SSH host with Rust coreutils': () => connectSsh(sshd.alias('rust', { server: [rustCoreutils()] })),
  'an SSH host with bash below tcsh, without forwarding': () =>
    connectSsh(sshd.alias('bash', { server: [bashAsSh(), noForwarding] })),
  'an SSH host with busybox, without forwarding': () =>
    connectSsh(sshd.alias('busybox', { server: [sshd.busybox(), noForwarding] })),
};

describe.each(Object.entries(hosts))('file, process and network access to %s', (title, connect) => {
  let host: Host | SshHost;
  beforeAll(async () => void (host = await connect()));
  afterAll(() => ('close' in host ? host.close() : undefined));
  const forEachName = <T>(read: (name: string) => Promise<T>): Promise<T[]> => Promise.all(names.map(read));
  const dial = (port: number, name = '127.0.0.1', signal = AbortSignal.timeout(30_000)) =>
    host.dial({ host: name, port, socketPath: null }, signal);

  it('treats file names as data, never as shell syntax', async () => {
    expect(await forEachName((name) => host.read(at(`named/${name}`)))).toEqual(names.map((n) => `${n}\0${n}`));
    expect(await forEachName((name) => host.files.link(at(`links/${name}`)))).toEqual(
      names.map((n) => `../named/${n}`),
    );
    expect(await forEachName((name) => host.files.realpath(at(`links/${name}`)))).toEqual(
      names.map((n) => at(`named/${n}`)),
    );
    expect(await forEachName((name) => host.read(at(`empty/${name}`)))).toEqual(names.map(() => ''));
    expect((await host.files.list(at('named'))).toSorted()).toEqual(names.toSorted());
    const streamed: string[] = [];
    for await (const name of host.files.names(at('named'))) streamed.push(name);
    expect(streamed.sort()).toEqual(names.toSorted());
    expect(await host.files.list(at('empty'))).toEqual([]);
    expect(String(await host.run(['printf', '%s/', ...names], 30_000))).toBe(`${names.join('/')}/`);
    expect(existsSync('/injected')).toBe(false);
  });

  it('reports the metadata of files and file systems', async () => {
    const { size, dev, uid, gid, mode, ino, blocks, mtimeMs } = statSync(at('named/plain'));
    const stats = await host.files.stat(at('links/plain'));
    expect(stats).toMatchObject({ size, dev, uid, gid, mode, ino, blocks });
    expect(Math.abs(stats.mtimeMs - mtimeMs)).toBeLessThan(1_000);
    expect([stats.isFile(), (await host.files.stat(at('empty'))).isFile()]).toEqual([true, false]);
    const kinds = await Promise.all(['empty', 'dangling'].map((name) => host.files.lstat(at(name))));
    expect(kinds.map((each) => each.isDirectory())).toEqual([true, false]);
    const { bsize, blocks: total } = await localHost.files.statfs(at(''));
    expect(await host.files.statfs(at(''))).toMatchObject({ bsize, blocks: total });
    await expect(host.files.freeBytes('/proc')).rejects.toThrow();
  });

  it.each([
    ['stat', 'a missing file', 'ENOENT', 'missing'],
    ['stat', 'a dangling symlink', 'ENOENT', 'dangling'],
    ['stat', 'a symlink loop', 'ELOOP', 'loop'],
    ['lstat', 'a path below a regular file', 'ENOTDIR', 'large/x'],
    ['list', 'a missing directory', 'ENOENT', 'missing'],
    ['list', 'a regular file', 'ENOTDIR', 'large'],
    ['link', 'a file that is not a symlink', 'EINVAL', 'large'],
    ['link', 'a missing file', 'ENOENT', 'missing'],
    ['realpath', 'a dangling symlink', 'ENOENT', 'dangling'],
    ['statfs', 'a missing file', 'ENOENT', 'missing'],
    ['stat', 'a name with a NUL byte', 'ERR_INVALID_ARG_VALUE', 'nul\0'],
  ] as const)('the file operation %s on %s fails with %s', async (operation, _path, code, name) => {
    await expect(host.files[operation](at(name))).rejects.toMatchObject({ code });
  });

  it('reads files in /proc, and returns an empty text for a directory', async () => {
    const command = `/proc/${process.pid}/cmdline`;
    const texts = await Promise.all([at('empty'), '', ...Array<string>(600).fill(command)].map(host.read));
    expect(texts).toEqual(['', '', ...Array<string>(600).fill(readFileSync(command, 'utf8'))]);
    expect(await host.files.link(`/proc/${process.pid}/exe`)).toBe(process.execPath);
  });

  it('streams a range of a file', async () => {
    const read = (name: string, start: number, end: number) => buffer(host.files.stream(at(name), { start, end }));
    expect(await read('large', 3, 9)).toEqual(large.subarray(3, 10));
    expect((await read('large', 7, 2 * large.length)).equals(large.subarray(7))).toBe(true);
    await expect(read('missing', 0, 1)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(read('empty', 0, 1)).rejects.toMatchObject({ code: 'EISDIR' });
  });

  it('reports why a program failed', async () => {
    const failing = host.run(['sh', '-c', 'echo out; printf why >&2; exit 127'], 30_000);
    await expect(failing).rejects.toMatchObject({ code: 127, stderr: Buffer.from('why') });
    await expect(host.run(['no-such-program'], 30_000)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(host.run(['sleep', '60'], 10)).rejects.toMatchObject({ killed: true });
  });

  it('opens a TCP connection that transfers data in both directions', async () => {
    const socket = await dial(ports.echo, 'localhost');
    // More than the window of an ssh channel, or than a pipe.
    const sent = large.subarray(0, title.includes('without forwarding') ? 200_000 : large.length);
    socket.write(sent);
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      if ((bytes += chunk.length) >= sent.length) break;
    }
    expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  });

  it('opens a connection that works for an HTTPS request', async () => {
    const address = { host: '127.0.0.1', port: ports.https, socketPath: null, authority: 'localhost' };
    const options = { dial: host.dial, tls: { rejectUnauthorized: false }, timeoutMs: 30_000, bytesMax: 99 };
    expect(await httpRequest(address, { ...options, path: '/' })).toMatchObject({ status: 200, body: 'hello' });
  });

  it('reports why a connection failed', async () => {
    await expect(dial(ports.closed)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
    await expect(dial(ports.echo, '127.0.0.1', AbortSignal.abort())).rejects.toMatchObject({ name: 'AbortError' });
    // The resolver rejects an empty label without sending a query.
    await expect(dial(ports.echo, 'no..name')).rejects.toMatchObject({ code: 'ENOTFOUND' });
    const unix = host.dial({ host: null, port: 0, socketPath: at('missing') }, AbortSignal.timeout(30_000));
    await expect(unix).rejects.toMatchObject({ code: 'ENOENT' });
  });
});
