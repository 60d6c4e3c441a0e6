import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Failure } from '../../../src/base/failure.ts';
import { fetchRelease, isCached } from '../../../src/bench/releases/fetch-release.ts';
import { httpDownload } from '../../../src/bench/releases/http-download.ts';
import { Mirror } from '../../../src/bench/releases/mirror.ts';
import { type Release, versionIn } from '../../../src/bench/releases/release.ts';
import { listen, mirrorVariables, publish, publishArchive, serveFiles, tarGz } from '../../tools/mirror.ts';

const etcd: Release = { program: 'etcd', version: '3.6.4', system: 'Linux', architecture: 'x86_64' };
const node: Release = { program: 'node', version: '24.11.0', system: 'Linux', architecture: 'aarch64' };
const top = 'etcd-v3.6.4-linux-amd64';
const intact = tarGz({ [`${top}/etcd`]: 'server', [`${top}/etcdutl`]: 'tool', [`${top}/README.md`]: 'text' });
const never = new AbortController().signal;
let folder: string, mirror: string, cache: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'qb-releases-'));
  [mirror, cache] = [join(folder, 'mirror'), join(folder, 'quorumbench/releases')];
  mkdirSync(mirror);
  for (const [name, value] of Object.entries(mirrorVariables(mirror, folder))) vi.stubEnv(name, value);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const get = (release = etcd, signal = never): Promise<string> =>
  fetchRelease(release, { signal, onProgress: () => {} });

/** Also asserts that the cache is empty. */
async function failureOf(download: Promise<string>): Promise<string> {
  const line = await download.catch((failure: Failure) => failure.line);
  expect(existsSync(cache) ? readdirSync(cache) : []).toEqual([]);
  return line;
}

describe('versions and download URLs', () => {
  it.each([
    ['3.6.4', '3.6.4'],
    ['v3.6.4', '3.6.4'],
    ['v3.8.0-alpha.0', '3.8.0-alpha.0'],
    ['3.6', null],
    ['./3.6.4', null],
    ['3.6.4/etcd', null],
  ])('parsing the argument %s as an etcd version to download returns %s', (text, version) =>
    expect(versionIn(text)).toBe(version),
  );

  it('uses the official URLs by default', () => {
    expect(new Mirror(etcd, {}).describe('F')).toBe('https://github.com/etcd-io/etcd/releases/download/v3.6.4/F');
    expect(new Mirror(node, {}).describe('F')).toBe('https://nodejs.org/dist/v24.11.0/F');
  });

  it("prefers BENCH_NODE_MIRROR to nvm's mirror variable", () => {
    const nvm = { NVM_NODEJS_ORG_MIRROR: 'http://127.0.0.1/nvm/' };
    expect(new Mirror(node, nvm).describe('F')).toBe('http://127.0.0.1/nvm/v24.11.0/F');
    expect(new Mirror(node, { ...nvm, BENCH_NODE_MIRROR: mirror }).describe('F')).toBe(`${mirror}/v24.11.0/F`);
  });

  it('rejects a platform that has no official build', async () => {
    const release = { ...etcd, architecture: 'armv7l' };
    expect(isCached(release)).toBe(false);
    expect(await failureOf(get(release))).toContain('no official build for Linux on armv7l');
  });
});

describe('downloading a release from a local mirror directory', () => {
  it.each(['DIR', 'DIR/v3.6.4', 'file://DIR'])(
    'caches only the executables when BENCH_ETCD_MIRROR has the form %s',
    async (value) => {
      publishArchive(mirror, etcd, intact);
      vi.stubEnv('BENCH_ETCD_MIRROR', value.replace('DIR', mirror));
      expect(isCached(etcd)).toBe(false);
      const path = await get();
      expect(readFileSync(path, 'utf8')).toBe('server');
      expect(statSync(path).mode & 0o700).toBe(0o700);
      expect(readdirSync(cache, { recursive: true })).toEqual([top, `${top}/etcd`, `${top}/etcdutl`]);
      rmSync(mirror, { recursive: true });
      expect(await get()).toBe(path);
    },
  );

  it('extracts the Node.js binary for the requested architecture', async () => {
    publish(mirror, { ...node, architecture: 'x86_64' }, 'LICENSE');
    const archive = publishArchive(mirror, node, tarGz({ 'node-v24.11.0-linux-arm64/bin/node': 'arm' }));
    expect(readdirSync(dirname(archive))).toEqual([
      'SHASUMS256.txt',
      'node-v24.11.0-linux-arm64.tar.gz',
      'node-v24.11.0-linux-x64.tar.gz',
    ]);
    expect(readFileSync(await get(node), 'utf8')).toBe('arm');
  });

  it("extracts etcd's zip archive for macOS", async () => {
    const release = { ...etcd, system: 'Darwin', architecture: 'arm64' };
    publishArchive(mirror, release, readFileSync(new URL('darwin.zip', import.meta.url)));
    expect(readFileSync(await get(release), 'utf8')).toBe('server');
  });

  it.each<[string, string, () => unknown]>([
    ['the mirror is empty', `copy ${top}.tar.gz and SHA256SUMS from`, () => {}],
    [
      'the archive was modified',
      'does not match its checksum',
      () => appendFileSync(publishArchive(mirror, etcd, intact), '\0'),
    ],
    [
      'the mirror has only another architecture',
      'has no checksum for',
      () => publishArchive(mirror, { ...etcd, architecture: 'aarch64' }, intact),
    ],
    ['the archive is cut short', 'truncated', () => publishArchive(mirror, etcd, intact.subarray(0, -20))],
    [
      'the archive has a path outside its directory',
      'contains a path with "../"',
      () => publishArchive(mirror, etcd, tarGz({ [`${top}/etcd`]: 'a', '../b': 'b' })),
    ],
    [
      'the archive lacks the etcd binary',
      `does not contain ${top}/etcd`,
      () => publishArchive(mirror, etcd, tarGz({ [`${top}/etcdctl`]: 'a' })),
    ],
    ['the cache directory cannot be created', 'cannot write to', () => writeFileSync(dirname(cache), '')],
    [
      'the mirror is a file',
      'a directory with the release files',
      () => vi.stubEnv('BENCH_ETCD_MIRROR', publishArchive(mirror, etcd, intact)),
    ],
    ['the mirror does not exist', 'nor an existing directory', () => rmSync(mirror, { recursive: true })],
  ])('fails if %s, with an error that contains "%s"', async (_, message, prepare) => {
    prepare();
    expect(await failureOf(get())).toContain(message);
  });

  it('deletes the partial download of a killed process, but not a recent partial download', async () => {
    publishArchive(mirror, etcd, intact);
    for (const name of ['.partial-old', '.partial-new', 'old']) mkdirSync(join(cache, name), { recursive: true });
    for (const name of ['.partial-old', 'old']) utimesSync(join(cache, name), 0, 0);
    await get();
    expect(readdirSync(cache)).toEqual(['.partial-new', top, 'old']);
  });
});

describe('downloading a release from a mirror URL', () => {
  const basic = `Basic ${btoa('me:secret/')}`;
  const withLogin = (address: string): string => `http://me:secret%2F@${address}`;
  beforeEach(() => void publishArchive(mirror, etcd, intact));

  async function serve(listener = serveFiles(mirror)) {
    const requests: Record<string, unknown>[] = [];
    const server = createServer(listener).on('request', ({ url, headers }) => requests.push({ url, ...headers }));
    const address = await listen(server);
    vi.stubEnv('BENCH_ETCD_MIRROR', withLogin(address));
    return { server, address, requests };
  }

  function partialArchive(then: 'close' | 'stall'): RequestListener {
    return (request, response) => {
      if (request.url!.endsWith('SUMS')) return serveFiles(mirror)(request, response);
      response.writeHead(200, { 'content-length': 100 });
      response.write(intact.subarray(0, 10), () => then === 'close' && response.destroy());
    };
  }

  it('follows a redirect, and does not pass the credentials on', async () => {
    const store = await serve();
    const front = await serve(({ url }, response) =>
      response.writeHead(302, { location: `http://${store.address}${url}` }).end(),
    );
    await get();
    expect(front.requests.map(({ authorization }) => authorization)).toEqual([basic, basic]);
    expect(store.requests.map(({ authorization }) => authorization)).toEqual([undefined, undefined]);
  });

  it('downloads once for concurrent calls', async () => {
    const { requests } = await serve();
    await Promise.all([get(), get(), get()]);
    expect(requests.map(({ url }) => url)).toEqual(['/v3.6.4/SHA256SUMS', `/v3.6.4/${top}.tar.gz`]);
  });

  it("accepts the URL of the version's directory", async () => {
    vi.stubEnv('BENCH_ETCD_MIRROR', `http://${(await serve()).address}/v${etcd.version}/`);
    await get();
    expect(readdirSync(cache)).toEqual([top]);
  });

  it('completes independent downloads while another one is cancelled', async () => {
    await serve();
    const signals = [AbortSignal.abort(), never, new AbortController().signal];
    const results = await Promise.allSettled(signals.map((signal) => get(etcd, signal)));
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
    expect(readdirSync(cache)).toEqual([top]);
  });

  it.each<[string, string, RequestListener]>([
    [
      'the server responds with 404',
      'HTTP 404 Not Found; check the version number',
      (_, response) => response.writeHead(404).end(),
    ],
    [
      'the server responds with a login page',
      'is not a list of checksums',
      (_, response) => response.end('<html>Sign in</html>'),
    ],
    ['the server responds with 401', 'valid credentials', (_, response) => response.writeHead(401).end()],
    [
      'the server redirects in a loop',
      'more than 10 redirects',
      (_, response) => response.writeHead(302, { location: '/' }).end(),
    ],
    [
      'the server sends an oversized file',
      'the file is larger than',
      (_, response) => response.end(Buffer.alloc(2 ** 21)),
    ],
    [
      'the server closes the connection early',
      'the connection closed before the download was complete',
      partialArchive('close'),
    ],
  ])('fails if %s, with an error that contains "%s"', async (_, message, listener) => {
    await serve(listener);
    const line = await failureOf(get());
    expect(line).toContain(message);
    expect(line).not.toContain('secret');
  });

  it.each(['BENCH_ETCD_MIRROR', 'HTTP_PROXY'])('does not print an unencoded password in %s', async (name) => {
    const { address } = await serve();
    vi.stubEnv(name, `http://${address}/secret@${address}`);
    const line = await failureOf(get());
    expect(line).toContain(`${name} is n`);
    expect(line).not.toContain('secret');
  });

  it('reports progress, and stops when interrupted', async () => {
    await serve(partialArchive('stall'));
    const stop = new AbortController();
    const onProgress = (status: string): void => void (/: 10 \w+ of 100 /.test(status) && stop.abort());
    expect(await failureOf(fetchRelease(etcd, { signal: stop.signal, onProgress }))).toBe('interrupted');
  });

  it.each(['http', 'https'])('times out if the proxy for %s stalls', async (scheme) => {
    const { server, address } = await serve(() => {});
    server.on('connect', () => {});
    vi.stubEnv(`${scheme}_proxy`, address);
    const chunks = httpDownload(new URL(`${scheme}://${address}`), { signal: never, silenceMsMax: 100 });
    await expect(chunks.next()).rejects.toThrow('no data arrived for 100 ms');
  });

  it.each(['http', 'https'])('reports that the proxy for %s needs credentials', async (scheme) => {
    const { server, address } = await serve((_, response) => response.writeHead(407).end('log in'));
    server.on('connect', (_, socket) => socket.end('HTTP/1.1 407 No\r\n\r\n'));
    vi.stubEnv(`${scheme}_proxy`, address).stubEnv('BENCH_ETCD_MIRROR', `${scheme}://${address}`);
    expect(await failureOf(get())).toMatch(/\b407\b/);
  });

  it('uses HTTP_PROXY, except for the hosts in NO_PROXY', async () => {
    const [proxy, origin] = [await serve(), await serve()];
    vi.stubEnv('HTTP_PROXY', withLogin(proxy.address));
    rmSync(await get());
    expect(proxy.requests[0]).toMatchObject({
      url: `http://${origin.address}/v3.6.4/SHA256SUMS`,
      'proxy-authorization': basic,
    });
    vi.stubEnv('NO_PROXY', 'localhost, 127.0.0.1');
    await get();
    expect([proxy.requests.length, origin.requests.length]).toEqual([2, 2]);
  });
});
