/** A mirror of etcd and Node.js releases, in a directory or on loopback. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import type { AddressInfo, Server, Socket } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { writeTar } from '../../src/archive/tar.ts';
import { filesOf, type Release } from '../../src/bench/releases/release.ts';

/** Publishes a binary as a Linux release. `tools` maps names such as `etcdutl` to paths. Returns the archive's path. */
export function publish(
  directory: string,
  release: Release,
  binaryPath: string,
  tools: Record<string, string> = {},
): string {
  const { name, executable } = filesOf(release);
  const paths = Object.entries({ [executable]: binaryPath, ...tools });
  const files = paths.map(([file, path]) => [`${name}/${file}`, readFileSync(path)] as const);
  return publishArchive(directory, release, tarGz(Object.fromEntries(files)));
}

export function publishArchive(directory: string, release: Release, bytes: Buffer): string {
  const { archive, checksums } = filesOf(release);
  const folder = join(directory, `v${release.version}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, archive), bytes);
  appendFileSync(join(folder, checksums), `${createHash('sha256').update(bytes).digest('hex')}  ${archive}\n`);
  return join(folder, archive);
}

export function tarGz(files: Record<string, string | Buffer>): Buffer {
  return gzipSync(writeTar(new Map(Object.entries(files)), new Date(0)), { level: 1 });
}

/** Variables with which bench uses only this mirror and cache, and no proxy. */
export function mirrorVariables(mirror: string, cache: string): Record<string, string | undefined> {
  const proxies = ['http_proxy', 'https_proxy', 'no_proxy'].flatMap((name) => [name, name.toUpperCase()]);
  const unset = Object.fromEntries(proxies.map((name) => [name, undefined]));
  return { ...unset, BENCH_ETCD_MIRROR: mirror, BENCH_NODE_MIRROR: mirror, XDG_CACHE_HOME: cache };
}

/** Also responds to the absolute URLs that a proxy receives. */
export function serveFiles(directory: string): RequestListener {
  return (request, response) => {
    const path = join(directory, new URL(request.url!, 'http://127.0.0.1').pathname);
    if (existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(404).end();
  };
}

/** Listens on loopback until the test finishes. Returns `127.0.0.1:PORT`. */
export async function listen(server: Server): Promise<string> {
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
