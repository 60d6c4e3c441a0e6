/**
 * What a member's peer port tells without a login, also while the member answers no client: the time of its clock, its cluster
 * with the list of members, and the hash of its data. Its certificate is not verified, because the checks look for bad ones.
 * Nothing secret is sent.
 */
import { type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import type { Member } from '../api/gen/etcdserverpb/cluster.ts';
import { nowMs } from '../base/clock.ts';
import { messageOf } from '../base/failure.ts';
import type { TlsSettings } from '../client/channel.ts';
import type { Endpoint } from '../client/endpoint.ts';
import type { HashEvidence } from './cluster-evidence.ts';
import { found, type Seen, unseen } from './seen.ts';

const timeoutMs = 2_000;
const handshakeTimeoutMs = 1_000;
/** The list of a large cluster has a few kilobytes. */
const answerBytesMax = 1024 * 1024;

/**
 * How far a member's clock is ahead of ours, with an error of up to half a round trip. etcd's members compare their
 * clocks in the same way.
 */
export async function clockAhead(peer: Endpoint, tls: TlsSettings | null): Promise<Seen<number>> {
  const askedMs = Date.now();
  const startMs = nowMs();
  try {
    const { Now: now } = JSON.parse((await get(peer, '/raft/probing', tls)).body) as { readonly Now?: string };
    const atMs = Date.parse(now ?? '');
    if (Number.isNaN(atMs)) return unseen(`${peer.url} does not tell its time`);
    const tookMs = nowMs() - startMs;
    const aheadMs = atMs - (askedMs + tookMs / 2);
    // Its time was read between the question and the answer. If that may be our time, the difference is only that of the way.
    return found(Math.abs(aheadMs) <= tookMs / 2 ? 0 : aheadMs);
  } catch (thrown) {
    return unseen(`${peer.url}: ${messageOf(thrown)}`);
  }
}

/** What `take` gives after the event; null if the socket fails, or nothing comes in time. Closes it. */
export function settled<T>(socket: Socket, event: 'connect' | 'secureConnect', take: () => T): Promise<T | null> {
  return new Promise((resolve) => {
    const end = (value: T | null): void => {
      socket.destroy();
      resolve(value);
    };
    socket.setTimeout(timeoutMs, () => end(null));
    socket.once('error', () => end(null));
    socket.once(event, () => end(take()));
  });
}

/** Whether the port speaks TLS, whatever the URL says. Null if nobody answers there. */
export function speaksTls({ host, port }: Endpoint): Promise<boolean | null> {
  return new Promise((resolve) => {
    const socket = connect({ host: host ?? 'localhost', port, rejectUnauthorized: false });
    const end = (speaks: boolean | null): void => {
      socket.destroy();
      resolve(speaks);
    };
    socket.setTimeout(handshakeTimeoutMs, () => end(null));
    socket.once('secureConnect', () => end(true));
    // A server with TLS may refuse a client without a certificate, and one without TLS does not answer in its form.
    socket.once('error', ({ code = '' }: NodeJS.ErrnoException) => {
      end(code.startsWith('ERR_SSL_') ? !/WRONG_VERSION_NUMBER|PACKET_LENGTH|HTTP_REQUEST/.test(code) : null);
    });
  });
}

export interface PeerList {
  /** Hexadecimal. */
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/** The cluster of the server that answers there; null if it is no etcd, or none answers. */
export async function peerListAt(peer: Endpoint, tls: TlsSettings | null): Promise<PeerList | null> {
  try {
    const { clusterId, body } = await get(peer, '/members', tls);
    // Ids are numbers that JavaScript does not read exactly.
    const list: unknown = JSON.parse(body.replace(/"id":(\d+)/g, '"id":"$1"'));
    if (clusterId === null || !Array.isArray(list)) return null;
    return { clusterId, members: list.map(memberOf) };
  } catch {
    return null;
  }
}

function memberOf(member: { readonly [field: string]: unknown } | null): Member {
  const textOf = (field: string): string => {
    const value = member?.[field];
    return typeof value === 'string' ? value : '';
  };
  const textsOf = (field: string): string[] => {
    const value = member?.[field];
    return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];
  };
  return {
    ID: BigInt(textOf('id')),
    name: textOf('name'),
    peerURLs: textsOf('peerURLs'),
    clientURLs: textsOf('clientURLs'),
    isLearner: member?.['isLearner'] === true,
  };
}

/** It reads as much as a hash by `HashKV`. */
const hashTimeoutMs = 10_000;

/**
 * The hash at this revision, as the members compare them among themselves. Where the member has no such revision any more, it is
 * that of its newest one. Etcd 3.4 has no answer for a revision that a member does not have, so its newest one comes first.
 */
export async function hashAtPeer(
  peer: Endpoint,
  revision: number,
  tls: TlsSettings | null,
): Promise<Seen<HashEvidence>> {
  try {
    const newest = await askHash(peer, 0, tls);
    if (newest.revision < revision) return unseen(`its data are at revision ${newest.revision}`);
    return found(
      newest.revision === revision || newest.compactRevision >= revision
        ? newest
        : { ...(await askHash(peer, revision, tls)), revision },
    );
  } catch (thrown) {
    return unseen(`${peer.url}: ${messageOf(thrown)}`);
  }
}

async function askHash(peer: Endpoint, revision: number, tls: TlsSettings | null): Promise<HashEvidence> {
  const { body } = await get(peer, '/members/hashkv', tls, { body: JSON.stringify({ revision }), ms: hashTimeoutMs });
  const { header, hash, compact_revision: compactRevision } = JSON.parse(body) as HashAnswer;
  return { revision: header.revision, compactRevision, hash };
}

interface HashAnswer {
  readonly header: { readonly revision: number };
  readonly hash: number;
  readonly compact_revision: number;
}

async function get(
  { secure, host, port }: Endpoint,
  path: string,
  tls: TlsSettings | null,
  { body: sent, ms }: { readonly body: string; readonly ms: number } = { body: '', ms: timeoutMs },
) {
  const headers = sent === '' ? {} : { 'content-length': Buffer.byteLength(sent) };
  const options = { host, port, path, headers, timeout: ms, signal: AbortSignal.timeout(ms) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = secure ? httpsRequest({ ...options, ...unverified(tls) }, resolve) : httpRequest(options, resolve);
    request.once('error', reject);
    request.end(sent);
  });
  const clusterId = response.headers['x-etcd-cluster-id'];
  let body = '';
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    body += chunk;
    if (body.length > answerBytesMax) throw new Error(`more than ${answerBytesMax} bytes`);
  }
  return { clusterId: typeof clusterId === 'string' ? clusterId : null, body };
}

export function unverified(tls: TlsSettings | null): ConnectionOptions {
  const { certPem = null, keyPem = null } = tls ?? {};
  return { rejectUnauthorized: false, ...(certPem === null || keyPem === null ? {} : { cert: certPem, key: keyPem }) };
}
