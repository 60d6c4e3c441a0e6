/** `bench check --ssh`: what `--endpoints local` gives, for the members on several hosts in one diagnosis. */
import { ExitCode, Failure } from '../base/failure.ts';
import { formatList } from '../base/figures.ts';
import { shellLine, withFlag, withoutFlag } from '../base/shell-line.ts';
import { type Evidence, has } from '../checks/evidence/evidence.ts';
import { describeGap } from '../checks/verdicts/ssh-report.ts';
import { parseEndpoints } from '../client/endpoint.ts';
import { urlsOf } from '../collect/ask-servers.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { GatherOptions } from '../collect/gather-cluster.ts';
import type { Host } from '../collect/host.ts';
import { askPeers } from '../collect/local/ask-peers.ts';
import { gatherLocal } from '../collect/local/gather-local.ts';
import { namedTlsFlags } from '../collect/local/local-cluster.ts';
import type { MemberArtifacts, HostGap } from '../collect/member-artifacts.ts';
import { joinHosts } from '../collect/member-hosts.ts';
import { joinHostArtifacts } from '../collect/ssh/join-hosts.ts';
import {
  advertisedUrlOf,
  arrangeSites,
  isRunning,
  peerUrlsOf,
  readTls,
  type Site,
  surveyHost,
} from '../collect/ssh/sites.ts';
import { connectSsh, type SshHost } from '../collect/ssh/ssh-host.ts';
import { askCluster, silenceOf } from './check-cluster.ts';
import { type ClusterAccess, readGivenCredentials } from './connection-options.ts';
import type { Typed, TypedFlags } from './flags.ts';
import { metricsFinderOf } from './metrics-sources.ts';
import { repeatingCommand } from './repeating-command.ts';

type Given = Awaited<ReturnType<typeof readGivenCredentials>>;
type Sites = readonly [Site, ...Site[]];
type LiveCheck = Pick<Evidence, 'cluster' | 'host' | 'silence'>;

/** More than any cluster has members, and few enough ssh processes for a laptop. */
const hostsMax = 16;

export function examineOverSsh(typed: Typed): Promise<Evidence> {
  return withSites(typed.flags, (sites, gaps, given) => examineHosts(sites, gaps, typed, given));
}

/** Keeps the hosts of `--ssh` connected during `use`. */
export async function withSites<T>(
  flags: TypedFlags,
  use: (sites: Sites, gaps: readonly HostGap[], given: Given) => Promise<T>,
): Promise<T> {
  const names = hostNamesIn(flags.all('ssh'));
  const given = await readGivenCredentials(flags);
  const named = namedTlsFlags((flag) => flags.has(flag));
  const connections: SshHost[] = [];
  const survey = async (name: string): Promise<Site | HostGap> => {
    const connection = await connectSsh(name).catch((thrown: unknown) => {
      if (thrown instanceof Failure && names.length > 1) return thrown;
      throw thrown;
    });
    if (connection instanceof Failure) return { host: name, kind: 'unreachable', why: connection.line };
    connections.push(connection);
    return surveyHost(name, connection, named);
  };
  const [result] = await Promise.allSettled([
    Promise.all(names.map(survey)).then((surveyed) => {
      const gaps = surveyed.filter((each) => 'kind' in each);
      const [first, ...others] = arrangeSites(surveyed.filter((each) => 'etcds' in each));
      if (first === undefined) throw noUsableHost(gaps);
      return use([first, ...others], gaps, given);
    }),
  ]);
  // After a connection is lost, every member behind it looks as if it were down.
  const [lost] = connections.flatMap((connection) => connection.lost() ?? []);
  await Promise.all(connections.map((connection) => connection.close()));
  if (lost !== undefined) throw lost;
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

export function hostNamesIn(lists: readonly string[]): readonly string[] {
  const names = [...new Set(lists.flatMap((list) => list.split(',')).map((name) => name.trim()))].filter(Boolean);
  if (names.length > 0 && names.length <= hostsMax) return names;
  throw new Failure('USAGE', `--ssh needs 1 to ${hostsMax} hosts`, { remedy: 'for example, use --ssh cp1,cp2,cp3' });
}

async function examineHosts(sites: Sites, gaps: readonly HostGap[], typed: Typed, given: Given): Promise<Evidence> {
  const [first] = sites;
  const live = await checkLive(sites, typed, given);
  const cluster = live.cluster ?? null;
  const hasClientCertificate = Boolean(given.tls.certPem ?? first.access?.cert);
  const besides = await Promise.all(
    sites.map((site) =>
      gatherLocal(site.host, site.etcds, {
        endpoints: clientUrlsOf(site),
        cluster,
        hasClientCertificate,
        readsLogs: true,
      }),
    ),
  );
  if (cluster !== null) rejectOtherClusters(sites, besides, cluster);
  const limited = sites.flatMap(({ name, host }): HostGap[] =>
    host.remote.isRoot ? [] : [{ host: name, kind: 'not-root' }],
  );
  return {
    ...live,
    ...joinHostArtifacts(new Map(sites.map(({ name }, i) => [name, besides[i]!]))),
    zoneMinutes: first.host.remote.zoneMinutes,
    ssh: {
      hosts: sites.map(({ name }) => name),
      gaps: [...gaps, ...limited],
      command: repeatingCommand(typed.words, undefined),
    },
  };
}

function noUsableHost(gaps: readonly HostGap[]): Failure {
  const isUnreachable = gaps.some(({ kind }) => kind === 'unreachable');
  return new Failure('SSH', `--ssh found no usable host: ${gaps.map(describeGap).join('; ')}`, {
    exitCode: isUnreachable ? ExitCode.unreachable : ExitCode.usage,
  });
}

/** The advertised URL first, because only that one identifies the member from every host. */
function clientUrlsOf(site: Site): readonly string[] {
  return [
    ...new Set([advertisedUrlOf(site.etcds[0]), site.access?.endpoints].flatMap((urls) => urls?.split(',') ?? [])),
  ];
}

function memberUrls(sites: Sites): readonly string[] {
  const [first] = sites;
  const [own] = clientUrlsOf(first);
  const advertised = sites.slice(1).flatMap((site) => advertisedUrlOf(site.etcds[0]) ?? []);
  const urls = [...new Set([...(own === undefined ? [] : [own]), ...advertised])];
  if (urls.length === 0)
    throw new Failure('SSH', `--ssh found no client URL in the configuration of etcd on ${first.name}`, {
      remedy: 'use --endpoints URL',
    });
  return urls;
}

/** If no advertised URL works, the first member may still respond at its loopback URL. */
async function checkLive(sites: Sites, typed: Typed, given: Given): Promise<LiveCheck> {
  const [first] = sites;
  const [urls, [, loopback]] = [memberUrls(sites), clientUrlsOf(first)];
  const live = await checkAt(urls, sites, typed, given);
  if (live.cluster) return live;
  const connection = { isSecure: urls[0]!.startsWith('https:'), hasPassword: given.user !== null };
  const ofPeers = await askPeers(first.etcds[0], connection, async (endpoints) => {
    const untried = endpoints.map(({ url }) => url).filter((url) => !urls.includes(url));
    const check = untried.length === 0 ? live : await checkAt(untried, sites, typed, given);
    return has(check, 'cluster') ? check : null;
  });
  if (ofPeers !== null) return ofPeers;
  if (live.silence?.kind === 'timeout' || loopback === undefined || !isRunning(first)) return live;
  const second = await checkAt([loopback], sites, typed, given);
  return second.cluster ? second : live;
}

async function checkAt(urls: readonly string[], sites: Sites, typed: Typed, given: Given): Promise<LiveCheck> {
  const [first] = sites;
  const { host, ...access } = await accessAt(urls, sites, typed, given);
  try {
    return await askCluster(access, asTypedOn(first, urls, typed), given.user, undefined, host);
  } catch (thrown) {
    if (!(thrown instanceof Failure) || thrown.exitCode !== ExitCode.unreachable) throw thrown;
    return { silence: await silenceOf(thrown, access, host) };
  }
}

async function accessAt(
  urls: readonly string[],
  sites: Sites,
  typed: Typed,
  given: Given,
): Promise<ClusterAccess & { readonly host: Host }> {
  const [first] = sites;
  const host = joinHosts(sites.map((site) => site.host));
  const endpoints = parseEndpoints(urls.join(), false);
  const tls = endpoints.some(({ secure }) => secure) ? await readTls(first, given.tls) : null;
  const metrics = metricsFinderOf(
    typed.flags,
    [],
    sites.flatMap(({ etcds }) => etcds),
  );
  return { host, endpoints, others: [], tls, metrics };
}

/** For `bench fix`. */
export async function connectionOverSsh(sites: Sites, typed: Typed, given: Given): Promise<GatherOptions> {
  const urls = memberUrls(sites);
  const command = repeatingCommand(asTypedOn(sites[0], urls, typed).words, undefined);
  const nothingElse = { ownCertificates: [], hashAll: false, prometheus: null, backup: null, contents: null };
  return { ...(await accessAt(urls, sites, typed, given)), user: given.user, command, ...nothingElse };
}

/** The same check with `--endpoints` on one host. Printed commands take their connection flags from it. */
function asTypedOn({ name, access }: Site, urls: readonly string[], typed: Typed): Typed {
  const connection = { endpoints: urls.join(), cacert: access?.cacert, cert: access?.cert, key: access?.key };
  const texts = new Map(Object.entries(connection).flatMap(([flag, text]) => (text ? [[flag, text] as const] : [])));
  // The user's files are not on that host.
  let words = ['--ssh', '--password-file', '--cacert', '--cert', '--key'].reduce(withoutFlag, typed.words);
  for (const [flag, text] of texts) words = withFlag(words, `--${flag}`, text);
  const used = new Map([...texts].filter(([flag]) => !typed.flags.has(flag)));
  return { ...typed, words, flags: typed.flags.withVariables(used, (flag) => `--${flag} on ${name}`) };
}

/** An etcd whose configuration names a member is not rejected: if it runs as a separate cluster, that is a finding. */
function rejectOtherClusters(sites: Sites, besides: readonly MemberArtifacts[], { members }: ClusterEvidence): void {
  const listed = members.flatMap(({ peerUrls }) => urlsOf({ clientURLs: [...peerUrls] }));
  const isForeign = (site: Site, i: number): boolean => {
    const peers = peerUrlsOf(site.etcds[0]);
    const isMember = besides[i]!.local!.members.some(({ id }) => id !== null);
    return !isMember && (isRunning(site) || peers.length > 0) && !peers.some((url) => listed.includes(url));
  };
  const foreign = sites.filter(isForeign).map(({ name }) => name);
  const own = sites.map(({ name }) => name).filter((name) => !foreign.includes(name));
  if (foreign.length === 0 || own.length === 0) return;
  throw new Failure(
    'USAGE',
    `--ssh: etcd on ${formatList(foreign)} is not in the same cluster as etcd on ${formatList(own)}`,
    {
      remedy: `check one cluster at a time, for example with ${shellLine(['--ssh', own.join()])}`,
    },
  );
}
