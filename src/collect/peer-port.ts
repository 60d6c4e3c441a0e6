/**
 * What a peer port reports without authentication, even while the member serves no clients: its clock, its member list and the
 * hash of its data. Certificates are not verified, because the checks look for bad ones. Nothing secret is sent.
 */
import type { Member } from '../api/gen/etcdserverpb/cluster.ts';
import { nowMs } from '../base/clock.ts';
import { messageOf, systemCodeOf } from '../base/failure.ts';
import {
  type HttpOptions,
  httpRequest,
  type HttpResponse,
  serverNameOf,
  type SocketOptions,
  withSocket,
} from '../client/dial.ts';
import type { HashEvidence, MemberEvidence } from './cluster-evidence.ts';
import { localHost } from './host.ts';
import { found, type Seen, unseen } from './seen.ts';
import type { Route } from './server-calls.ts';
import { timeoutVia } from './tunnel.ts';

/** The member list of a large cluster has a few kilobytes. */
const bytesMax = 1024 * 1024;

/** Presents our client certificate, and accepts any server certificate. */
export function unverified({ endpoint, tls, host = localHost }: Route): SocketOptions {
  const own = tls?.certPem && tls.keyPem ? { cert: tls.certPem, key: tls.keyPem } : {};
  return {
    dial: host.dial,
    tls: endpoint.secure ? { ...own, ...serverNameOf(endpoint), rejectUnauthorized: false } : null,
    timeoutMs: timeoutVia(host, 2_000),
  };
}

export function probeHttp(route: Route, path: string, options: Partial<HttpOptions> = {}): Promise<HttpResponse> {
  return httpRequest(route.endpoint, { ...unverified(route), path, bytesMax, ...options });
}

/** How far a member's clock is ahead of ours, within half a round trip. etcd compares its members' clocks in the same way. */
export async function clockAt(peer: Route): Promise<Pick<MemberEvidence, 'clockAheadMs' | 'clockErrorMs'>> {
  const [askedMs, startMs] = [Date.now(), nowMs()];
  try {
    const { Now: now } = JSON.parse((await probeHttp(peer, '/raft/probing')).body) as { readonly Now?: string };
    const atMs = Date.parse(now ?? '');
    if (Number.isNaN(atMs)) return { clockAheadMs: unseen(`${peer.endpoint.url} does not report its time`) };
    const errorMs = (nowMs() - startMs) / 2;
    const aheadMs = atMs - (askedMs + errorMs);
    return { clockAheadMs: found(aheadMs), clockErrorMs: errorMs };
  } catch (thrown) {
    return { clockAheadMs: unseen(`${peer.endpoint.url}: ${messageOf(thrown)}`) };
  }
}

/** Whether the port uses TLS, whatever its URL says. Null if it does not respond. */
export function speaksTls({ endpoint, host = localHost }: Route): Promise<boolean | null> {
  const options = { dial: host.dial, tls: { rejectUnauthorized: false }, timeoutMs: timeoutVia(host, 1_000) };
  return withSocket(endpoint, options, () => true).catch((thrown: unknown) => {
    // A TLS server may reject a client without a certificate; a plain-text server sends no TLS record.
    const code = systemCodeOf(thrown) ?? '';
    return code.startsWith('ERR_SSL_') ? !/WRONG_VERSION_NUMBER|PACKET_LENGTH|HTTP_REQUEST/.test(code) : null;
  });
}

export interface PeerList {
  /** Hexadecimal. */
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/** The cluster of the server that answers there; null if it is no etcd, or none answers. */
export async function peerListAt(peer: Route): Promise<PeerList | null> {
  try {
    const { headers, body } = await probeHttp(peer, '/members');
    const clusterId = headers['x-etcd-cluster-id'];
    // Ids are numbers that JavaScript does not read exactly.
    const list: unknown = JSON.parse(body.replace(/"id":(\d+)/g, '"id":"$1"'));
    if (typeof clusterId !== 'string' || !Array.isArray(list)) return null;
    return { clusterId, members: list.map(memberOf) };
  } catch {
    return null;
  }
}

function memberOf(member: { readonly [field: string]: unknown } | null): Member {
  const isText = (value: unknown): value is string => typeof value === 'string';
  const textOf = (value: unknown): string => (isText(value) ? value : '');
  const textsOf = (value: unknown): string[] => (Array.isArray(value) ? value.filter(isText) : []);
  const { id, name, peerURLs, clientURLs, isLearner } = member ?? {};
  const urls = { peerURLs: textsOf(peerURLs), clientURLs: textsOf(clientURLs) };
  return { ID: BigInt(textOf(id)), name: textOf(name), ...urls, isLearner: isLearner === true };
}

/** It reads as much as a hash by `HashKV`. */
const hashTimeoutMs = 10_000;

/**
 * The hash at this revision, as the members compare them among themselves. Where the member has no such revision any more, it is
 * that of its newest one. Etcd 3.4 has no answer for a revision that a member does not have, so its newest one comes first.
 */
export async function hashAtPeer(peer: Route, revision: number): Promise<Seen<HashEvidence>> {
  try {
    const newest = await askHash(peer, 0);
    if (newest.revision < revision) return unseen(`its data is only at revision ${newest.revision}`);
    if (newest.revision === revision || newest.compactRevision >= revision) return found(newest);
    return found({ ...(await askHash(peer, revision)), revision });
  } catch (thrown) {
    return unseen(`${peer.endpoint.url}: ${messageOf(thrown)}`);
  }
}

/** Null if it does not respond. */
export async function revisionAtPeer(peer: Route): Promise<number | null> {
  return (await askHash(peer, 0).catch(() => null))?.revision ?? null;
}

async function askHash(peer: Route, revision: number): Promise<HashEvidence> {
  const options = { body: JSON.stringify({ revision }), timeoutMs: hashTimeoutMs };
  const { body } = await probeHttp(peer, '/members/hashkv', options);
  const { header, hash, compact_revision: compactRevision } = JSON.parse(body) as HashAnswer;
  return { revision: header.revision, compactRevision, hash };
}

interface HashAnswer {
  readonly header: { readonly revision: number };
  readonly hash: number;
  readonly compact_revision: number;
}
