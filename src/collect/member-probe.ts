/**
 * What a member shows without a login: its certificates, and its metrics. Certificates are not verified, because the checks
 * look for expired ones. Nothing secret is sent.
 */
import type { X509Certificate } from 'node:crypto';
import { connect as connectTcp, isIP } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import type { TlsSettings } from '../client/channel.ts';
import { ConnectFailure } from '../client/connect-failure.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { Code, StatusError } from '../wire/status.ts';
import {
  type Exposition,
  type Histogram,
  histogramQuantile,
  histogramSince,
  observations,
} from '../metrics/exposition.ts';
import type {
  BackendEvidence,
  BacklogEvidence,
  CertificateEvidence,
  LatencyEvidence,
  MetricsEvidence,
  PeerEvidence,
  TimesEvidence,
  UseEvidence,
  WorkEvidence,
} from './cluster-evidence.ts';
import { settled, unverified } from './peer-port.ts';
import { snapshotsTo, writesSince } from './service-counts.ts';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { isMeantFor } from '../base/certificate-chain.ts';

const timeoutMs = 2_000;

/**
 * `of` names the certificate in messages, and `others` are more hosts at which clients find it. Null without TLS, or if the
 * handshake fails before the certificate.
 */
export async function certificateAt(
  endpoint: Endpoint,
  tls: TlsSettings | null,
  { of, isPeer, others = [] }: { readonly of: string; readonly isPeer: boolean; readonly others?: readonly string[] },
): Promise<CertificateEvidence | null> {
  const { secure, host, port } = endpoint;
  if (!secure || host === null) return null;
  const certificate = await shownAt({ host, port }, tls);
  if (certificate === null) return null;
  const refusal = isPeer ? null : await refusalOfItself(certificate, endpoint, unverified(tls));
  return { ...certificateEvidence(certificate, of, { hosts: [host, ...others], isPeer }), refusal };
}

function shownAt(
  at: { readonly host: string; readonly port: number },
  tls: TlsSettings | null,
): Promise<X509Certificate | null> {
  const socket = connect({ ...at, ALPNProtocols: ['h2', 'http/1.1'], ...unverified(tls) });
  return settled(socket, 'secureConnect', () => socket.getPeerX509Certificate() ?? null);
}

/**
 * Whether a process takes connections at an address where a call got no answer: one that stands still, or has no file
 * descriptor left. `failure` is the error of that call. One that was refused or closed at once says enough.
 */
export async function isHanging({ host, port, socketPath }: Endpoint, failure: unknown): Promise<boolean> {
  const isLate =
    failure instanceof ConnectFailure
      ? failure.kind === 'timeout'
      : failure instanceof StatusError && failure.code === Code.DeadlineExceeded;
  if (!isLate) return false;
  const socket = connectTcp(socketPath === null ? { host: host ?? 'localhost', port } : { path: socketPath });
  return (await settled(socket, 'connect', () => true)) ?? false;
}

/** `port` has the hosts and the kind of the port that showed it; null for a file. */
export function certificateEvidence(
  certificate: X509Certificate,
  of: string,
  port: { readonly hosts: readonly string[]; readonly isPeer: boolean } | null = null,
): CertificateEvidence {
  const { subject = '', issuer = '', validTo } = certificate; // cert-manager makes some without a subject
  const lacks = port?.isPeer === true ? lacksForPeers : lacksForClients;
  return {
    of,
    port: port === null ? null : port.isPeer ? 'peer' : 'client',
    subject: subject.replaceAll('\n', ', '),
    issuer: issuer.replaceAll('\n', ', '),
    validTo: new Date(validTo).toISOString(),
    lacks: [...new Set(port?.hosts.flatMap((host) => lacks(certificate, host)))],
    refusal: null,
  };
}

const fsyncName = 'etcd_disk_wal_fsync_duration_seconds';
const commitName = 'etcd_disk_backend_commit_duration_seconds';
const roundTripName = 'etcd_network_peer_round_trip_time_seconds';

/**
 * Takes the figures for the checks from a member's /metrics page. `nowSeconds` is Unix time, `peerIds` are the ids of the
 * other members.
 */
export function metricsEvidence(page: Exposition, peerIds: readonly string[], nowSeconds: number): MetricsEvidence {
  const startedAtSeconds = page.value('process_start_time_seconds');
  return {
    uptimeSeconds: startedAtSeconds === null ? null : Math.max(0, nowSeconds - startedAtSeconds),
    startedAtSeconds,
    quotaBytes: page.value('etcd_server_quota_backend_bytes'),
    leaderChanges: page.value('etcd_server_leader_changes_seen_total'),
    walFsync: latencyOf(page.histogram(fsyncName)),
    backendCommit: latencyOf(page.histogram(commitName)),
    peers: peerIds.map((id) => peerOf(page, id)),
    compactRevision: page.value('etcd_debugging_mvcc_compact_revision'),
    use: useOf(page),
    backend: backendOf(page),
  };
}

function backendOf(page: Exposition): BackendEvidence {
  // etcd 3.5.1 has no sample for a method until it has been called.
  const snapshotCalls = (name: string): number | null =>
    page.sum(name) === null ? null : (page.sum(name, { grpc_method: 'Snapshot' }) ?? 0);
  const [started, handled] = [snapshotCalls('grpc_server_started_total'), snapshotCalls('grpc_server_handled_total')];
  const toPeers = page.sum('etcd_network_snapshot_send_inflights_total') ?? 0;
  return {
    snapshotStreams: started === null ? null : started - (handled ?? 0) + toPeers,
    readTransactions: page.value('etcd_mvcc_db_open_read_transactions'),
    compactedRevisions: page.value('etcd_debugging_mvcc_db_compaction_keys_total'),
  };
}

/** A request that is no stream. Status and the like come from tools, not from clients. */
const clientServices = ['etcdserverpb.KV', 'etcdserverpb.Lease', 'etcdserverpb.Auth'];

function useOf(page: Exposition): UseEvidence {
  const handled = 'grpc_server_handled_total';
  const granted = page.value('etcd_debugging_lease_granted_total');
  const revoked = page.value('etcd_debugging_lease_revoked_total');
  const requests = clientServices.flatMap(
    (service) => page.sum(handled, { grpc_service: service, grpc_type: 'unary' }) ?? [],
  );
  return {
    openFiles: page.value('process_open_fds'),
    openFilesMax: page.value('process_max_fds'),
    keys: page.value('etcd_debugging_mvcc_keys_total'),
    watchers: page.value('etcd_debugging_mvcc_watcher_total'),
    watchStreams: page.value('etcd_debugging_mvcc_watch_stream_total'),
    slowWatchers: page.value('etcd_debugging_mvcc_slow_watcher_total'),
    leases: granted === null || revoked === null ? null : Math.max(0, granted - revoked),
    logins: page.value(handled, { grpc_method: 'Authenticate', grpc_code: 'OK' }),
    changes: changesOf(page),
    requests: requests.length === 0 ? null : requests.reduce((sum, count) => sum + count, 0),
    lately: null,
  };
}

/** Null if the page does not tell it: these metrics are for debugging. */
export function backlogOf(page: Exposition): BacklogEvidence | null {
  const watchers = page.value('etcd_debugging_mvcc_slow_watcher_total');
  const events = page.value('etcd_debugging_mvcc_pending_events_total');
  const sent = page.value('etcd_debugging_mvcc_events_total');
  return watchers === null || events === null || sent === null ? null : { watchers, events, sent };
}

function changesOf(page: Exposition): number | null {
  const [puts, deletes] = [page.value('etcd_mvcc_put_total'), page.value('etcd_mvcc_delete_total')];
  return puts === null ? null : puts + (deletes ?? 0);
}

/** What clients did between two pages. */
export function useSince(before: Exposition, after: Exposition): UseEvidence['lately'] {
  const [first, last] = [useOf(before), useOf(after)];
  if (first.logins === null || first.requests === null || last.logins === null || last.requests === null) return null;
  return { logins: last.logins - first.logins, requests: last.requests - first.requests };
}

/** What a member did between two of its pages. */
export function workSince(before: Exposition, after: Exposition): WorkEvidence {
  const times = (name: string): TimesEvidence | null => timesSince(before.histogram(name), after.histogram(name));
  const [cpuBefore, cpuAfter] = [before, after].map((page) => page.value('process_cpu_seconds_total')) as [
    number | null,
    number | null,
  ];
  return {
    seconds: (after.readMs - before.readMs) / 1e3,
    walFsync: times(fsyncName),
    backendCommit: times(commitName),
    cpuSeconds: cpuBefore === null || cpuAfter === null ? null : Math.max(0, cpuAfter - cpuBefore),
    cpus: after.value('go_sched_gomaxprocs_threads') ?? cpusByCaches(after),
    writes: writesSince(before, after),
  };
}

/** On 64 bits: of Go 1.16 to 1.23, of 1.24, of 1.26, and of 1.12 to 1.15. */
const cacheBytes = [1_200, 1_208, 2_296, 1_736];

/** Before 3.6 etcd does not say how many CPUs it may use. But Go keeps one cache of a fixed size for each of them. */
function cpusByCaches(page: Exposition): number | null {
  const bytes = page.value('go_memstats_mcache_inuse_bytes') ?? 0;
  return cacheBytes.map((each) => bytes / each).find((cpus) => cpus > 0 && Number.isInteger(cpus)) ?? null;
}

function timesSince(before: Histogram | null, after: Histogram | null): TimesEvidence | null {
  if (after === null || Number.isNaN(after.sum)) return null;
  const since = histogramSince(before, after);
  const { bounds, cumulative, sum } = since;
  const count = observations(since);
  const slowest = bounds[cumulative.indexOf(count)]!;
  // Above the last bound the time is anybody's guess: the double is as for the other buckets.
  const slowestMsMax = 1e3 * (Number.isFinite(slowest) ? slowest : 2 * (bounds.at(-2) ?? 0));
  return { count, totalMs: 1e3 * sum, slowestMsMax: count === 0 ? 0 : slowestMsMax };
}

function peerOf(page: Exposition, id: string): PeerEvidence {
  const histogram = page.histogram(roundTripName, { To: id });
  const latency = latencyOf(histogram);
  const roundTrip =
    histogram === null || latency === null
      ? null
      : {
          ...latency,
          // The mean is exact, but one slow first probe raises it for hours. For the median only the bucket is known.
          usualMs: Math.min(histogram.sum / latency.count, histogramQuantile(0.5, histogram) ?? Infinity) * 1e3,
        };
  const connected = isConnected(page, id);
  return { id, connected, heard: null, roundTrip, snapshots: snapshotsTo(page, id) };
}

export function isConnected(page: Exposition, id: string): boolean {
  return page.value('etcd_network_active_peers', { Remote: id }) === 1;
}

function latencyOf(histogram: Histogram | null): LatencyEvidence | null {
  const seconds = histogram === null ? null : histogramQuantile(0.99, histogram);
  return histogram === null || seconds === null ? null : { count: observations(histogram), p99Ms: seconds * 1e3 };
}

/**
 * What other members need in the certificate of a peer port. They connect to `host`, and this member connects with it
 * too. etcd and most of its clients are written in Go, which since 1.15 finds names only among the subject alternative
 * names (SAN). Node also takes the common name (CN) when there are none.
 */
export function lacksForPeers(certificate: X509Certificate, host: string): readonly string[] {
  return [
    ...(hasName(certificate, host) ? [] : [onlyAsCommonName(certificate, host) ? sanFor(host) : `the name ${host}`]),
    ...(['server', 'client'] as const).flatMap((use) => (isMeantFor(certificate, use) ? [] : [useAs(use)])),
  ];
}

/** As it stands in `lacks`. */
export function useAs(use: 'server' | 'client'): string {
  return `the use as a ${use}`;
}

/**
 * What clients need in the certificate of a client port. Looks only for what this process does not notice when it connects
 * to `host`: through a tunnel it is not the name that clients use.
 */
export function lacksForClients(certificate: X509Certificate, host: string): readonly string[] {
  return onlyAsCommonName(certificate, host) ? [sanFor(host)] : [];
}

function sanFor(host: string): string {
  return `the subject alternative name ${host} (the CN does not count)`;
}

function hasName(certificate: X509Certificate, host: string): boolean {
  const options = { subject: 'never', partialWildcards: false } as const;
  return (isIP(host) === 0 ? certificate.checkHost(host, options) : certificate.checkIP(host)) !== undefined;
}

function onlyAsCommonName(certificate: X509Certificate, host: string): boolean {
  return isIP(host) === 0 && certificate.checkHost(host) !== undefined && !hasName(certificate, host);
}

const unavailable = 503;
/** etcd 3.4 mostly says that the connection was closed, in many words, and not why. */
const refusedHandshake = /certificate|handshake|connection closed|closed network connection/;

/**
 * Why a member refuses its own HTTP API; null if it does not. That API, etcd's gRPC gateway, connects to its own
 * client port, as a client with the certificate of the server. With --client-cert-auth that can fail, and nothing else does.
 * Asks the API for the status, which needs no login.
 */
async function refusalOfItself(
  certificate: X509Certificate,
  { host, port }: Endpoint,
  tls: ConnectionOptions,
): Promise<string | null> {
  const options = { ...tls, host, port, method: 'POST', path: '/v3/maintenance/status' };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, signal: AbortSignal.timeout(timeoutMs) }, resolve)
        .once('error', reject)
        .end('{}');
    });
    const answer = await text(response);
    // Without a leader the API works, and passes on what etcd says.
    if (response.statusCode !== unavailable || answer.includes('etcdserver:')) return null;
    if (!isMeantFor(certificate, 'client')) return 'its certificate is for servers only, and it connects as a client';
    return refusedHandshake.test(answer)
      ? "it shows the member's own certificate, whose issuer or name is not allowed for clients"
      : null;
  } catch {
    return null; // it does not answer; the status says so
  }
}
