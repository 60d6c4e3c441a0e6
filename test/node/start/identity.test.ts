/**
 * A member that joins without a WAL asks its peers for its member ID. These tests cover each response, and the errors
 * use etcd's messages.
 */
import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { readNodeConfig } from '../../../src/node/config/node-config.ts';
import { dialPublic } from '../../../src/node/http/tls.ts';
import { type Identity, identityOf } from '../../../src/node/start/identity.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const own = 'http://127.0.0.1:1';

interface Listed {
  readonly id: number;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
}

/** The peer URL of a member that names its cluster so. */
async function host(listOf: (url: string) => readonly Listed[]): Promise<string> {
  const server = createServer((_request, response) => {
    response.setHeader('X-Etcd-Cluster-ID', 'cafe').end(JSON.stringify(listOf(url)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  servers.push(server);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return url;
}

async function join(...hosts: readonly string[]): Promise<Identity | string> {
  const cluster = [`x=${own}`, ...hosts.map((url, i) => `host${i}=${url}`)].join();
  const words = ['--name=x', `--initial-advertise-peer-urls=${own}`, `--initial-cluster=${cluster}`];
  const request = await readNodeConfig([...words, '--initial-cluster-state=existing'], {}, []);
  if (request.kind !== 'start') throw new Error(request.kind);
  return identityOf(request.config, dialPublic).catch((error: Error) => error.message);
}

const fresh: Listed = { id: 7, peerURLs: [own] };

it('a joining member gets its ID from a peer that knows it, even if another peer does not yet', async () => {
  const urls: string[] = [];
  const members = (): Listed[] => [fresh, ...urls.map((url, i) => ({ id: i + 1, peerURLs: [url] }))];
  urls.push(await host(() => members().slice(1)), await host(members));
  expect(await join(...urls)).toMatchObject({ memberId: 7n, clusterId: 0xcafen, founders: [] });
});

it.each<{ what: string; listOf: (url: string) => readonly Listed[]; error: RegExp }>([
  {
    what: 'it was not added',
    listOf: (url) => [{ id: 1, peerURLs: [url] }],
    error:
      /^error validating peerURLs \{ClusterID:cafe Members:\[&\{ID:1 RaftAttributes:\{PeerURLs:\[\S+\] IsLearner:false\} Attributes:\{Name: ClientURLs:\[\]\}\}\] RemovedMemberIDs:\[\]\}: member count is unequal$/,
  },
  {
    what: 'it was added with another URL',
    listOf: (url) => [
      { id: 1, peerURLs: [url] },
      { id: 7, peerURLs: ['http://127.0.0.1:2'] },
    ],
    error:
      /: PeerURLs: no match found for existing member \(7, \[http:\/\/127\.0\.0\.1:2\]\), last resolver error \(<nil>\)$/,
  },
  {
    what: 'it has already been bootstrapped',
    listOf: (url) => [
      { id: 1, peerURLs: [url] },
      { ...fresh, clientURLs: ['http://127.0.0.1:3'] },
    ],
    error: /^member 7 has already been bootstrapped$/,
  },
])('a member does not join when $what', async ({ listOf, error }) => {
  expect(await join(await host(listOf))).toMatch(error);
});

it('a member does not join when no peer responds', async () => {
  const error = 'cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs';
  expect(await join('http://127.0.0.1:4')).toBe(error);
});
