/** `bench check --endpoints`: asks the cluster, and adds the settings and logs of its members. */
import { trustedIn } from '../base/certificate-chain.ts';
import { nowMs } from '../base/clock.ts';
import { formatDurationMs, parseDurationMs } from '../base/duration.ts';
import { ExitCode, Failure } from '../base/failure.ts';
import { formatShare } from '../base/figures.ts';
import { withFlag } from '../base/shell-line.ts';
import type { Evidence, EvidenceWith } from '../checks/evidence/evidence.ts';
import { ConnectFailure } from '../client/connect-failure.ts';
import type { Endpoint } from '../client/endpoint.ts';
import type { User } from '../client/token-source.ts';
import type { CertificateEvidence } from '../collect/cluster-evidence.ts';
import { gatherCluster, type GatherOptions } from '../collect/gather-cluster.ts';
import { type HostEvidence, memberHostFacts, withLocalLimits } from '../collect/host-facts.ts';
import { type Host, localHost, timeOn } from '../collect/host.ts';
import { etcdAt, localEtcds } from '../collect/local-etcds.ts';
import type { SilenceEvidence } from '../collect/member-artifacts.ts';
import { hasAddress, hostAt, hostsOf } from '../collect/member-hosts.ts';
import { servesAt } from '../collect/member-identity.ts';
import { certificateAt, certificateEvidence } from '../collect/member-probe.ts';
import type { ServerCalls } from '../collect/server-calls.ts';
import { type ClusterAccess, type NamedCluster, readClusterAccess, readUser } from './connection-options.ts';
import type { Typed, TypedFlags } from './flags.ts';
import { followUpOptions } from './follow-up-options.ts';
import { metricsFinderOf } from './metrics-sources.ts';
import { Progress, stderrSink } from './progress.ts';
import { prometheusAtUrl } from './prometheus-options.ts';
import { repeatingCommand } from './repeating-command.ts';

export type ClusterSubject = EvidenceWith<'cluster'>;

/** The default time limits of `--contents` and `--traffic`. */
const contentsMs = 60_000;
const trafficMs = 30_000;

/** If nobody answers, and there is nothing else to look at, it throws the Failure that says so. */
export async function examineCluster(typed: NamedCluster, given: Evidence): Promise<Evidence> {
  const { flags, local } = typed;
  const access = (await readClusterAccess(flags))!;
  const user = await readUser(flags, process.env);
  const metrics = metricsFinderOf(flags, given.config?.configurations);
  const asked: Evidence = await askCluster({ ...access, metrics }, typed, user).catch(async (thrown: unknown) => {
    const isSilent = thrown instanceof Failure && thrown.exitCode === ExitCode.unreachable;
    if (!isSilent || (local === undefined && Object.keys(given).length === 0)) throw thrown;
    const ofPeers = await askLocalPeers({ ...access, metrics }, typed, user);
    return ofPeers ?? { silence: await silenceOf(thrown, access, localHost) };
  });
  const zoneMinutes = -new Date().getTimezoneOffset();
  if (local === undefined) return { ...asked, ...(given.story && { zoneMinutes }) };
  const { gatherLocal } = await import('../collect/local/gather-local.ts');
  const { config, ...found } = await gatherLocal(localHost, local, {
    endpoints: access.endpoints.map(({ url }) => url),
    cluster: asked.cluster ?? null,
    hasClientCertificate: Boolean(access.tls?.certPem),
    readsLogs: given.story === undefined,
  });
  return { ...asked, ...found, ...(config && !given.config && { config }), zoneMinutes };
}

/** Printed commands get the peers' URLs too, because they would fail at the local one. */
async function askLocalPeers(
  access: ClusterAccess,
  typed: NamedCluster,
  user: User | null,
): Promise<ClusterSubject | null> {
  const { url, secure } = access.endpoints[0]!;
  const etcd = typed.local?.find(({ settings }) => servesAt(settings, [url]));
  if (etcd === undefined) return null;
  const { askPeers } = await import('../collect/local/ask-peers.ts');
  return askPeers(etcd, { isSecure: secure, hasPassword: user !== null }, (endpoints) => {
    const words = withFlag(typed.words, '--endpoints', endpoints.map((each) => each.url).join());
    return askCluster({ ...access, endpoints }, { ...typed, words }, user);
  });
}

export async function silenceOf(
  { message, remedy, cause }: Failure,
  { endpoints, tls }: Pick<ClusterAccess, 'endpoints' | 'tls'>,
  host: Host,
): Promise<SilenceEvidence> {
  const kind = cause instanceof ConnectFailure ? cause.kind : 'timeout';
  const [first] = endpoints;
  return {
    ...{
      checkedAt: new Date(timeOn(host)).toISOString(),
      endpoints: endpoints.map(({ url }) => url),
      why: message,
      remedy,
      kind,
    },
    certificate:
      kind === 'certificate' ? await certificateAt(first!, tls, { of: first!.url, isPeer: true, host }) : null,
  };
}

/** The cluster alone. `repeated` has the login of a check that is repeated. */
export async function askCluster(
  { endpoints, tls, metrics, origins, hasContainerLimits }: Omit<ClusterAccess, 'others'>,
  { flags, words }: Typed,
  user: User | null,
  repeated?: ServerCalls,
  host: Host = localHost,
): Promise<ClusterSubject> {
  const progress = new Progress(stderrSink(), nowMs);
  const prometheus = await prometheusAtUrl(flags);
  const options: GatherOptions = {
    endpoints,
    tls,
    user,
    host,
    metrics,
    ownCertificates: [
      ...newestIn(tls?.certPem ?? '', origins?.cert ?? flags.shown('cert')),
      ...newestIn(tls?.caPem ?? '', origins?.cacert ?? flags.shown('cacert')),
    ],
    command: repeatingCommand(words, undefined),
    probesNetwork: repeated === undefined,
    hashAll: flags.has('hash'),
    prometheus,
    backup: flags.all('backup').length === 1 ? flags.text('backup') : null,
    ...trafficOptions(flags, progress),
    contents: contentsOptions(flags, progress),
    ...(repeated === undefined ? { followUp: followUpOptions(flags, progress, hasContainerLimits) } : { repeated }),
  };
  const evidence = await gatherCluster(options);
  progress.clear();
  for (const warning of prometheus?.warnings ?? [])
    progress.line(`warning: Prometheus may have returned partial data: ${warning}`);
  const [facts, withLimits] = await Promise.all([hostOf(endpoints, host), withLocalLimits(evidence, host)]);
  const upgrade =
    flags.has('upgrade-to') &&
    (await (await import('./check-upgrade.ts')).upgradeThroughTunnel(flags, evidence, options));
  return { cluster: withLimits, host: facts, ...(upgrade && { upgrade }) };
}

/**
 * Facts about the host of the member with the least free disk space, among those at `endpoints`. An address of a host can be a
 * tunnel to another one, so an etcd must run there.
 */
async function hostOf(endpoints: readonly Endpoint[], host: Host): Promise<HostEvidence | null> {
  const factsOn = async (one: Host): Promise<readonly HostEvidence[]> => {
    const own = endpoints.filter((each) => hostAt(host, each) === one && hasAddress(one, each));
    const etcds = own.length === 0 ? [] : await localEtcds(one);
    if (etcds.length === 0) return [];
    return Promise.all(own.map(async (each) => memberHostFacts(await etcdAt(each, etcds, one), one)));
  };
  const all = (await Promise.all(hostsOf(host).map(factsOn))).flat();
  const room = ({ freeBytes, logFreeBytes = Infinity }: HostEvidence): number =>
    Math.min(freeBytes ?? Infinity, logFreeBytes);
  return all.sort((a, b) => room(a) - room(b))[0] ?? null;
}

/** The options of `--contents` or `--contents=5m`; null without the flag. */
function contentsOptions(flags: TypedFlags, progress: Progress): GatherOptions['contents'] {
  const timeMs = timeOf(flags, 'contents', contentsMs);
  if (timeMs === null) return null;
  return { timeMs, onPage: (share) => progress.status(`reading keys: ${formatShare(share)}`) };
}

function trafficOptions(flags: TypedFlags, progress: Progress): Pick<GatherOptions, 'traffic' | 'clientsMs'> {
  const timeMs = timeOf(flags, 'traffic', trafficMs);
  if (timeMs === null) return {};
  return {
    clientsMs: timeMs,
    traffic: async (client, endpoint) => {
      progress.status(`watching all writes for ${formatDurationMs(timeMs)}`);
      const { gatherTraffic } = await import('../bench/record/gather-traffic.ts');
      return gatherTraffic(client, endpoint, timeMs);
    },
  };
}

/** The time in `--name=5m`, or `usualMs` without one; null without the flag. */
function timeOf(flags: TypedFlags, name: string, usualMs: number): number | null {
  const text = flags.text(name);
  if (text === null) return null;
  const timeMs = text === '' ? usualMs : parseDurationMs(text);
  if (timeMs === null)
    throw new Failure('USAGE', `--${name}=${text} is not a duration`, { remedy: `for example, use --${name}=5m` });
  return timeMs;
}

/** The certificate that ends last. While a certificate authority is replaced, its file also has the old one. */
function newestIn(pem: string, of: string): CertificateEvidence[] {
  const all = trustedIn(pem).map(({ x509 }) => certificateEvidence(x509, of));
  return all.sort((a, b) => (a.validTo < b.validTo ? 1 : -1)).slice(0, 1);
}
