/** Tests ssh logins that fail, ssh configurations that interfere, and what an ssh session leaves behind. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connectSsh } from '../../src/collect/ssh/ssh-host.ts';
import { upload } from '../../src/collect/ssh/transfer.ts';
import { type Alias, Sshd } from './sshd.ts';

const sshd = new Sshd();
const temporary = sshd.file('tmp');
mkdirSync(temporary);
writeFileSync(sshd.file('public'), 'text');
const patience = (): AbortSignal => AbortSignal.timeout(30_000);

beforeEach(() => void vi.stubEnv('PATH', sshd.path).stubEnv('TMPDIR', temporary));
afterEach(() => {
  vi.unstubAllEnvs();
  expect(readdirSync(temporary)).toEqual([]);
});
afterAll(() => rmSync(sshd.directory, { recursive: true }));

it.each<[string, string, Alias]>([
  [
    'SSH_HOST_KEY_UNKNOWN',
    'the host key is unknown',
    { client: ['HostKeyAlias unknown', 'StrictHostKeyChecking accept-new', 'LogLevel QUIET'] },
  ],
  [
    'SSH_HOST_KEY_CHANGED',
    'the host key has changed',
    { client: ['HostKeyAlias changed', 'StrictHostKeyChecking no'] },
  ],
  ['SSH_DENIED', 'the server rejects the key of the user', { client: [`IdentityFile ${sshd.file('other')}`] }],
  ['SSH_UNREACHABLE', 'the port is closed', { client: ['ProxyCommand none', 'HostName 127.0.0.1', 'Port 1'] }],
  ['SSH_LOGIN', 'the account has no shell', { server: ['ForceCommand echo This account is currently not available.'] }],
])('connectSsh fails with %s if %s, and leaves known_hosts unchanged', async (code, _cause, alias) => {
  const knownHosts = readFileSync(sshd.file('known_hosts'), 'utf8');
  await expect(connectSsh(sshd.alias(code.toLowerCase(), alias))).rejects.toMatchObject({ code, exitCode: 6 });
  expect(readFileSync(sshd.file('known_hosts'), 'utf8')).toBe(knownHosts);
});

it('connectSsh fails and names UserKnownHostsFile if the ssh configuration discards host keys', async () => {
  const alias = sshd.alias('forgetful', { client: ['UserKnownHostsFile /dev/null', 'StrictHostKeyChecking no'] });
  await expect(connectSsh(alias)).rejects.toHaveProperty('line', expect.stringContaining('UserKnownHostsFile'));
});

it.each(['-oProxyCommand=id', 'user@-oX', 'a b', '$(id)', 'a;b', 'a\nb', ''])(
  'connectSsh rejects the unsafe or empty destination %j',
  async (name) => {
    await expect(connectSsh(name)).rejects.toMatchObject({ code: 'SSH_DESTINATION' });
  },
);

it('connectSsh reports that ssh is not installed', async () => {
  vi.stubEnv('PATH', temporary);
  await expect(connectSsh('cp1')).rejects.toMatchObject({ code: 'SSH_MISSING', exitCode: 2 });
});

it('an SSH session logs in once, whatever the ssh configuration and the shell profile do', async () => {
  const client = [
    ...['RemoteCommand top', 'RequestTTY force', 'SessionType none', 'StdinNull yes', 'ForkAfterAuthentication yes'],
    ...[
      'ControlMaster auto',
      'ControlPersist 60',
      `ControlPath ${temporary}/own`,
      `LocalForward ${temporary}/forward 127.0.0.1:1`,
    ],
    ...['PermitLocalCommand yes', `LocalCommand touch ${temporary}/local`],
  ];
  const chatty = `ForceCommand printf '1 welcome'; echo warning >&2; eval "$SSH_ORIGINAL_COMMAND"`;
  const name = sshd.alias('chatty', { client, server: [`Banner ${sshd.file('public')}`, chatty, 'MaxSessions 1'] });
  const host = await connectSsh(name);
  const server = createServer((socket) => socket.end('hello')).listen(sshd.file('socket'));
  expect(await host.read(sshd.file('public'))).toBe('text');
  expect(await text(await host.dial({ host: null, port: 0, socketPath: sshd.file('socket') }, patience()))).toBe(
    'hello',
  );
  expect(host).toMatchObject({ isRoot: true, isTunneled: true });
  server.close();
  await host.close();
  expect(host.lost()).toBeNull();
  expect(readFileSync(sshd.file(`${name}.log`), 'utf8').match(/Accepted publickey/g)).toHaveLength(1);
});

it('an SSH session reads as the login user if sudo is not allowed', async () => {
  const asNobody = 'ForceCommand exec setpriv --reuid 65534 --regid 65534 --clear-groups sh -c "$SSH_ORIGINAL_COMMAND"';
  mkdirSync(sshd.file('private'), { mode: 0o700 });
  const host = await connectSsh(sshd.alias('nobody', { server: [asNobody] }));
  expect(host.isRoot).toBe(false);
  expect(await Promise.all(['user', 'public'].map((name) => host.read(sshd.file(name))))).toEqual(['', 'text']);
  await expect(host.files.list(sshd.file('private'))).rejects.toMatchObject({ code: 'EACCES' });
  await expect(host.files.stat(sshd.file('private/file'))).rejects.toMatchObject({ code: 'EACCES' });
  await expect(host.files.link(`/proc/${process.pid}/exe`)).rejects.toMatchObject({ code: 'EACCES' });
  await host.close();
});

it('an SSH session reads other files while one read hangs, and leaves no process after close', async () => {
  execFileSync('mkfifo', [sshd.file('fifo')]);
  const host = await connectSsh(sshd.alias('hung'));
  const [hung, other] = ['fifo', 'public'].map((name) => host.read(sshd.file(name)));
  expect(await other).toBe('text');
  await host.close();
  expect(await hung).toBe('');
  await expect.poll(() => sshd.processes('hung')).toEqual([]);
});

it('an SSH session reports a dropped connection, and leaves no process on the host', async () => {
  const host = await connectSsh(sshd.alias('dropped'));
  const running = host.run(['sh', '-c', `touch ${sshd.file('started')}; sleep 60; :`], 60_000);
  await expect.poll(() => existsSync(sshd.file('started'))).toBe(true);
  const isClient = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'ssh\n';
  process.kill(sshd.processes('dropped').find(isClient)!, 'SIGKILL');
  await expect(running).rejects.toMatchObject({ code: 'SSH_LOST', exitCode: 6 });
  expect(host.lost()).toMatchObject({ code: 'SSH_LOST' });
  await expect.poll(() => sshd.processes('dropped')).toEqual([]);
});

it('an upload to a full disk is reported as such, not as a dropped connection', async () => {
  const uploading = upload(sshd.alias('full'), process.execPath, '/dev/full');
  await expect(uploading).rejects.toHaveProperty('line', expect.stringContaining('No space left on device'));
});

it('an SSH session forwards connections even if no control socket can be created', async () => {
  vi.stubEnv('TMPDIR', sshd.file('missing'));
  const host = await connectSsh(sshd.alias('uncontrolled'));
  const server = createServer((socket) => socket.end('hello'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await text(await host.dial({ host: '127.0.0.1', port, socketPath: null }, patience()))).toBe('hello');
  server.close();
  await host.close();
  await expect.poll(() => sshd.processes('uncontrolled')).toEqual([]);
});

it('prohibited TCP forwarding is reported as such, not as a member that is down', async () => {
  const server = [sshd.busybox('nc', 'busybox'), 'AllowTcpForwarding no'];
  const host = await connectSsh(sshd.alias('hardened', { server }));
  const dialing = host.dial({ host: '127.0.0.1', port: 1, socketPath: null }, patience());
  await expect(dialing).rejects.toMatchObject({ code: 'SSH_FORWARDING' });
  expect(host.lost()).toMatchObject({ code: 'SSH_FORWARDING' });
  await host.close();
});
