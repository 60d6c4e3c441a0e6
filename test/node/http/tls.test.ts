/**
 * Tests on real sockets which clients and certificates a TLS listener accepts. test/node/peer/tls.test.ts covers TLS
 * between members.
 */
import { createPrivateKey } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { StartFailure } from '../../../src/node/config/start-failure.ts';
import type { TlsConfig } from '../../../src/node/config/config.ts';
import { opensslName, type Secured, securedBy } from '../../../src/node/http/tls.ts';
import { ByteBudget } from '../../../src/wire/byte-budget.ts';
import { listen, type WireServer } from '../../../src/wire/server-socket.ts';
import { type KeyPair, type LeafOptions, TestCa } from '../../tools/certificates.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-client-tls-'));
const servers: WireServer[] = [];
const problems: string[] = [];
let ca: TestCa;
let stranger: TestCa;
let files = 0;

beforeAll(async () => {
  ca = await TestCa.create();
  stranger = await TestCa.create('another CA');
});
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close(0)));
  problems.length = 0;
});
afterAll(() => rmSync(folder, { recursive: true }));

function file(content: string | Buffer): string {
  const path = join(folder, `${files++}`);
  writeFileSync(path, content);
  return path;
}

/** Replaces a file in one step, as tools that renew certificates do. */
function replace(path: string, content: string | Buffer): void {
  renameSync(file(content), path);
}

async function configOf(options: LeafOptions = {}, changes: Partial<TlsConfig> = {}): Promise<TlsConfig> {
  const { certPem, keyPem } = await ca.issue({ usage: 'server', ...options });
  return {
    certFile: file(certPem),
    keyFile: file(keyPem),
    isSelfSigned: false,
    dialPair: null,
    caFile: null,
    requiresCertificate: false,
    crlFile: null,
    allowedHostnames: [],
    allowedCommonNames: [],
    checksAddress: false,
    cipherSuites: [],
    minVersion: 'TLSv1.2',
    maxVersion: 'TLSv1.3',
    ...changes,
  };
}

/** For servers that want a certificate of every client. */
const strict = (): Partial<TlsConfig> => ({ caFile: file(ca.certPem), requiresCertificate: true });

async function serve(config: TlsConfig, servesPlain = false): Promise<WireServer> {
  return serveBy(await opened(config), servesPlain);
}

function opened(config: TlsConfig): Promise<Secured> {
  const line = (message: string): void => void problems.push(message);
  return securedBy(config, 'client', { debug: line, info: line, warn: line, error: line, fatal: line });
}

async function serveBy(secured: Secured, servesPlain = false): Promise<WireServer> {
  const { tls, tlsRules } = secured.listener();
  const server = await listen({
    address: { host: '127.0.0.1', port: 0 },
    tls,
    tlsRules: { ...tlsRules, servesPlain },
    routes: { unary: new Map(), streaming: new Map() },
    http: (request) =>
      Promise.resolve({ status: 200, headers: [], body: Buffer.from(`hello ${request.peer.tlsSubject ?? 'nobody'}`) }),
    budget: new ByteBudget(1e6),
    onProblem: (_, error) => problems.push(error.message),
  });
  servers.push(server);
  return server;
}

interface Asked {
  /** The body of the answer, or the code of the error. */
  readonly answer: string;
  readonly session: Buffer | undefined;
  readonly isResumed: boolean;
}

function ask({ port }: WireServer, options: ConnectionOptions = {}): Promise<Asked> {
  return new Promise((resolve) => {
    let session: Buffer | undefined;
    let text = '';
    const socket: TLSSocket = connect({ host: '127.0.0.1', port, ca: ca.certPem, servername: 'localhost', ...options });
    const done = (answer: string): void => {
      const isResumed = socket.isSessionReused();
      socket.destroy();
      resolve({ answer, session, isResumed });
    };
    socket.on('session', (ticket) => (session = ticket));
    socket.on('error', (error: NodeJS.ErrnoException) => done(error.code ?? error.message));
    socket.on('close', () => done('closed'));
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      const body = /\r\n\r\n(hello .*)/.exec(text)?.[1];
      if (body !== undefined) done(body);
    });
    socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n');
  });
}

const identity = ({ certPem, keyPem }: KeyPair): ConnectionOptions => ({ cert: certPem, key: keyPem });

describe("a client verifies the server's certificate", () => {
  it.each([
    { title: 'by name', leaf: {}, client: {}, answer: 'hello nobody' },
    { title: 'by name, with an RSA key', leaf: { keys: 'RSA' }, client: {}, answer: 'hello nobody' },
    { title: 'by IPv4 address', leaf: {}, client: { servername: '', host: '127.0.0.1' }, answer: 'hello nobody' },
    { title: 'by IPv6 address', leaf: { ipAddresses: ['::1'] }, client: { servername: '::1' }, answer: 'hello nobody' },
    {
      title: 'by a wildcard',
      leaf: { dnsNames: ['*.etcd.local'] },
      client: { servername: 'a.etcd.local' },
      answer: 'hello nobody',
    },
    {
      title: 'and rejects a name with more labels than the wildcard covers',
      leaf: { dnsNames: ['*.etcd.local'] },
      client: { servername: 'a.b.etcd.local' },
      answer: 'ERR_TLS_CERT_ALTNAME_INVALID',
    },
    {
      title: 'and rejects it for another name',
      leaf: {},
      client: { servername: 'other' },
      answer: 'ERR_TLS_CERT_ALTNAME_INVALID',
    },
    {
      title: 'and rejects it if it has expired',
      leaf: { validFromDays: -9, validToDays: -2 },
      client: {},
      answer: 'CERT_HAS_EXPIRED',
    },
    {
      title: 'and rejects it if it is not valid yet',
      leaf: { validFromDays: 2, validToDays: 9 },
      client: {},
      answer: 'CERT_NOT_YET_VALID',
    },
    { title: 'with TLS 1.2', leaf: {}, client: { maxVersion: 'TLSv1.2' }, answer: 'hello nobody' },
  ] as const)('$title', async ({ leaf, client, answer }) => {
    expect(await ask(await serve(await configOf(leaf)), client)).toMatchObject({ answer });
  });

  it('and rejects one from another CA', async () => {
    const { answer } = await ask(await serve(await configOf()), { ca: stranger.certPem });
    expect(answer).toMatch(/UNABLE_TO|SELF_SIGNED/);
  });
});

describe.each(['TLSv1.2', 'TLSv1.3'] as const)('with %s, a server that requires client certificates', (maxVersion) => {
  it.each([
    { title: 'accepts a certificate from its CA', leaf: { usage: 'client', commonName: 'alice' }, ok: true },
    { title: 'accepts a certificate for both client and server authentication', leaf: { commonName: 'bob' }, ok: true },
    {
      title: 'accepts a certificate with the extended key usage "any"',
      leaf: { commonName: 'carol', usage: 'any' },
      ok: true,
    },
    {
      title: 'accepts a certificate with only keyEncipherment, as in the Kubernetes instructions',
      leaf: { commonName: 'dave', keyUsage: 'keyEncipherment' },
      ok: true,
    },
    { title: 'rejects an expired certificate', leaf: { validFromDays: -9, validToDays: -2 }, ok: false },
    { title: 'rejects a certificate that is not valid yet', leaf: { validFromDays: 2, validToDays: 9 }, ok: false },
    { title: 'rejects a certificate that is for servers only', leaf: { usage: 'server' }, ok: false },
  ] as const)('$title', async ({ leaf, ok }) => {
    const server = await serve(await configOf({}, strict()));
    const { answer } = await ask(server, { maxVersion, ...identity(await ca.issue(leaf)) });
    if (ok) expect(answer).toBe(`hello ${leaf.commonName}`);
    else expect(answer).not.toContain('hello');
  });

  it('rejects a certificate from another CA and a missing certificate, even on session resumption', async () => {
    const server = await serve(await configOf({}, strict()));
    expect((await ask(server, { maxVersion, ...identity(await stranger.issue()) })).answer).not.toContain('hello');
    const first = await ask(server, { maxVersion });
    expect(first.answer).not.toContain('hello');
    const second = await ask(server, { maxVersion, ...(first.session && { session: first.session }) });
    expect(second.answer).not.toContain('hello');
  });

  it('never resumes a session, so that it verifies the client on every connection', async () => {
    const server = await serve(await configOf({}, strict()));
    const alice = identity(await ca.issue({ commonName: 'alice' }));
    const { session } = await ask(server, { maxVersion, ...alice });
    expect(await ask(server, { maxVersion, ...alice, session })).toMatchObject({
      answer: 'hello alice',
      isResumed: false,
    });
    expect((await ask(server, { maxVersion, session })).answer).not.toContain('hello');
  });

  it("rejects a certificate from a foreign CA that has the trusted CA's name and key identifier", async () => {
    const twin = await TestCa.create(undefined, { keyIdentifier: ca.keyIdentifier! });
    const server = await serve(await configOf({}, strict()));
    for (const leaf of [{}, { keyUsage: 'keyEncipherment' }, { usage: 'any' }] as const) {
      const { certPem, keyPem } = await twin.issue(leaf);
      for (const chain of [certPem, `${certPem}\n${twin.certPem}`, `${certPem}\n${ca.certPem}`]) {
        const { answer } = await ask(server, { maxVersion, ...identity({ certPem: chain, keyPem }) });
        expect(answer).not.toContain('hello');
      }
    }
    expect(new Set(problems)).toEqual(
      new Set(['its certificate is refused: x509: certificate signed by unknown authority']),
    );
  });

  it('tells a client without a certificate that one is required', async () => {
    const { answer } = await ask(await serve(await configOf({}, strict())), { maxVersion, ALPNProtocols: ['h2'] });
    expect(answer).toMatch(/CERTIFICATE_REQUIRED|EPROTO/);
  });

  it('accepts clients of an intermediate CA when it trusts only that intermediate', async () => {
    const inter = await ca.intermediate();
    const server = await serve(await configOf({}, { ...strict(), caFile: file(inter.certPem) }));
    const alice = await inter.issue({ commonName: 'alice', keyUsage: 'keyEncipherment' });
    expect((await ask(server, { maxVersion, ...identity(alice) })).answer).toBe('hello alice');
    expect((await ask(server, { maxVersion, ...identity(await ca.issue()) })).answer).not.toContain('hello');
  });

  it('rejects a certificate that is revoked later, even on session resumption', async () => {
    const crlFile = file(await ca.revoke([]));
    const server = await serve(await configOf({}, { ...strict(), crlFile }));
    const [alice, bob] = [
      await ca.issue({ commonName: 'alice', keyUsage: 'keyEncipherment' }),
      await ca.issue({ commonName: 'bob' }),
    ];
    const first = await ask(server, { maxVersion, ...identity(alice) });
    expect(first.answer).toBe('hello alice');
    replace(crlFile, await ca.revoke([alice]));
    await later();
    expect((await ask(server, { maxVersion, ...identity(alice) })).answer).not.toContain('hello');
    expect((await ask(server, { maxVersion, session: first.session })).answer).not.toContain('hello');
    expect(problems.join()).toContain('is revoked');
    expect((await ask(server, { maxVersion, ...identity(bob) })).answer).toBe('hello bob');
  });
});

it.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'with %s, the server rejects clients whose issuer was revoked, even on session resumption',
  async (maxVersion) => {
    const inter = await ca.intermediate();
    const leaf = await inter.issue({ commonName: 'alice' });
    const client = identity({ certPem: `${leaf.certPem}\n${inter.certPem}`, keyPem: leaf.keyPem });
    const crlFile = file(await ca.revoke([]));
    const server = await serve(await configOf({}, { ...strict(), crlFile }));
    const first = await ask(server, { maxVersion, ...client });
    expect(first.answer).toBe('hello alice');
    replace(crlFile, await ca.revoke([inter]));
    await later();
    expect((await ask(server, { maxVersion, ...client })).answer).not.toContain('hello');
    expect((await ask(server, { maxVersion, session: first.session, ...client })).answer).not.toContain('hello');
    expect(problems.join()).toContain('is revoked');
  },
);

/** Files are looked at once a second. */
const later = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1_050));

describe('when the TLS files change, the server', () => {
  it('reloads a valid key pair, keeps the old pair if the new one is mismatched, and never reloads the CA', async () => {
    const config = await configOf({ dnsNames: ['old'] }, strict());
    const server = await serve(config);
    const client = identity(await ca.issue({ commonName: 'alice' }));
    const asked = async (servername: string): Promise<string> => (await ask(server, { servername, ...client })).answer;
    expect(await asked('old')).toBe('hello alice');
    const renewed = await ca.issue({ dnsNames: ['new'], usage: 'server' });
    replace(config.certFile, renewed.certPem);
    await later();
    expect(await asked('old')).toBe('hello alice'); // the key is still that of the old certificate
    expect(problems).toContain('a changed TLS file cannot be used');
    replace(config.keyFile, renewed.keyPem);
    await later();
    expect(await asked('new')).toBe('hello alice');
    replace(config.caFile!, stranger.certPem);
    rmSync(config.keyFile);
    await later();
    expect(await asked('new')).toBe('hello alice');
  });

  it('uses the new key pair on every listen address', async () => {
    const config = await configOf({ dnsNames: ['old'] });
    const secured = await opened(config);
    const [one, other] = [await serveBy(secured), await serveBy(secured)];
    const renewed = await ca.issue({ dnsNames: ['new'], usage: 'server' });
    replace(config.keyFile, renewed.keyPem);
    replace(config.certFile, renewed.certPem);
    await later();
    expect((await ask(one, { servername: 'new' })).answer).toBe('hello nobody');
    expect((await ask(other, { servername: 'new' })).answer).toBe('hello nobody');
  });

  it('still applies an expired revocation list, and rejects only the certificates on it', async () => {
    const alice = await ca.issue({ commonName: 'alice' });
    const crlFile = file(await ca.revoke([alice], -1));
    const server = await serve(await configOf({}, { ...strict(), crlFile }));
    expect((await ask(server, identity(alice))).answer).not.toContain('hello');
    expect((await ask(server, identity(await ca.issue({ commonName: 'bob' })))).answer).toBe('hello bob');
  });
});

for (const { names, allowed, ok } of [
  { names: ['web.example'], allowed: ['web.example'], ok: true },
  { names: ['*.web.example'], allowed: ['a.web.example'], ok: true },
  { names: ['other.example'], allowed: ['web.example'], ok: false },
  { names: ['b.example'], allowed: ['a.example', 'b.example'], ok: true },
])
  it(`a client certificate for ${names.join(', ')} is ${ok ? 'accepted' : 'rejected'} if the server allows only ${allowed.join(' and ')}`, async () => {
    const server = await serve(await configOf({}, { ...strict(), allowedHostnames: allowed }));
    const { answer } = await ask(server, identity(await ca.issue({ commonName: 'web', dnsNames: names })));
    expect(answer.includes('hello')).toBe(ok);
  });

it('the server accepts clients without a certificate if none is required, even with a revocation list', async () => {
  const crlFile = file(await ca.revoke([]));
  const server = await serve(await configOf({}, { crlFile, allowedHostnames: ['web.example'] }));
  expect((await ask(server)).answer).toBe('hello nobody');
});

describe('TLS versions and cipher suites', () => {
  for (const { changes, client, ok } of [
    { changes: { minVersion: 'TLSv1.3' }, client: { maxVersion: 'TLSv1.2' }, ok: false },
    { changes: { minVersion: 'TLSv1.3' }, client: {}, ok: true },
    { changes: { maxVersion: 'TLSv1.2' }, client: { minVersion: 'TLSv1.3' }, ok: false },
    { changes: { maxVersion: 'TLSv1.2' }, client: {}, ok: true },
    {
      changes: { maxVersion: 'TLSv1.2', cipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'] },
      client: {},
      ok: true,
    },
    {
      changes: { maxVersion: 'TLSv1.2', cipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'] },
      client: { ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' },
      ok: false,
    },
  ] as const)
    it(`a server with ${JSON.stringify(changes)} ${ok ? 'accepts' : 'rejects'} a client with ${Object.keys(client).length === 0 ? 'default settings' : JSON.stringify(client)}`, async () => {
      const { answer } = await ask(await serve(await configOf({}, changes)), client);
      expect(answer.includes('hello')).toBe(ok);
    });

  it.each([
    ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
    ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
    ['TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA', 'ECDHE-RSA-AES256-SHA'],
    ['TLS_RSA_WITH_AES_128_CBC_SHA256', 'AES128-SHA256'],
    ['TLS_AES_128_GCM_SHA256', 'TLS_AES_128_GCM_SHA256'],
  ])("Go's cipher suite %s is called %s in OpenSSL", (go, openssl) => expect(opensslName(go)).toBe(openssl));
});

it('the server accepts plaintext clients on a TLS port when that port also has an http URL', async () => {
  const server = await serve(await configOf(), true);
  expect((await ask(server)).answer).toBe('hello nobody');
  expect(await (await fetch(`http://127.0.0.1:${server.port}/`)).text()).toBe('hello nobody');
  const alone = await serve(await configOf());
  await expect(fetch(`http://127.0.0.1:${alone.port}/`)).rejects.toThrow();
});

describe('a TLS listener fails to start', () => {
  const failure = async (changes: Partial<TlsConfig>): Promise<string> => {
    const thrown = await serve(await configOf({}, changes)).catch((error: StartFailure) => error);
    expect(thrown).toMatchObject({ exitCode: 1 });
    const { message, fields } = thrown as StartFailure;
    return `${message}: ${String(fields['error'])}`;
  };

  it.each([
    {
      title: 'a missing certificate file',
      changes: () => ({ certFile: '/nowhere.crt' }),
      words: 'listener failed: open /nowhere.crt: no such file or directory',
    },
    {
      title: 'a missing CA file',
      changes: () => ({ caFile: '/nowhere.crt' }),
      words: 'listener failed: open /nowhere.crt: no such file or directory',
    },
    {
      title: 'a CA file without a certificate',
      changes: () => ({ caFile: file('no certificate') }),
      words: /has no certificate in PEM format/,
    },
    {
      title: 'a missing CRL file',
      changes: () => ({ crlFile: '/nowhere.crl' }),
      words: 'listener failed: open /nowhere.crl: no such file or directory',
    },
    {
      title: 'a key file without a key',
      changes: () => ({ keyFile: file('no key') }),
      words: /are not a valid certificate and key/,
    },
    {
      title: 'an unsupported cipher suite',
      changes: () => ({ cipherSuites: ['TLS_ECDHE_RSA_WITH_RC4_128_SHA'] }),
      words: /unexpected TLS cipher suite "TLS_ECDHE_RSA_WITH_RC4_128_SHA"/,
    },
  ])('with $title', async ({ changes, words }) => expect(await failure(changes())).toMatch(words));

  it('with a key that needs a password', async () => {
    const key = createPrivateKey((await ca.issue()).keyPem);
    const locked = key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' });
    expect(await failure({ keyFile: file(locked) })).toContain('is encrypted');
  });

  it('with a key that belongs to another certificate', async () => {
    const { keyPem } = await ca.issue();
    expect(await failure({ keyFile: file(keyPem) })).toContain('tls: private key does not match public key');
  });
});
