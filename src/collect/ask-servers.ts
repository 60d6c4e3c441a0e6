/**
 * Finds out which servers there are: those at the given endpoints, and those at the client URLs in their lists of members.
 * No address stands for a member: etcd's default client URL is `localhost`, and behind a load balancer one address has
 * several members.
 */
import type { Member } from '../api/gen/etcdserverpb/cluster.ts';
import type { TlsSettings } from '../client/channel.ts';
import { type Endpoint, parseEndpoint } from '../client/endpoint.ts';
import { targetFailure } from '../client/control.ts';
import type { Host } from './host.ts';
import { hostAt, hostsOf } from './member-hosts.ts';
import { peerListAt } from './peer-port.ts';
import { type Answer, hex, isSame, isTimeout, type Place, type Route, type ServerCalls } from './server-calls.ts';
import { BlockList, isIP } from 'node:net';
import { ConnectFailure } from '../client/connect-failure.ts';
import { Failure } from '../base/failure.ts';
import { readPage } from './member-witnesses.ts';

export interface Asked {
  /** One for each server and address, in the order of the endpoints. */
  readonly answers: readonly Answer[];
  /** The errors of the addresses where nobody answered, by URL. */
  readonly failures: ReadonlyMap<string, unknown>;
}

/** More URLs are not asked, so that a list cannot make this machine call thousands. */
const urlsMax = 100;
/** Each has one connection for each member. A load balancer with three members that chooses at random hides one in 130. */
const searchesMax = 4;

/** Waiting for a server that is silent takes less than a tenth. */
const busyShare = 0.3;

/** Throws a Failure if the user is refused. */
export async function askServers(
  endpoints: readonly Endpoint[],
  tls: TlsSettings | null,
  calls: ServerCalls,
  host?: Host,
): Promise<Asked> {
  const answers: Answer[] = [];
  const failures = new Map<string, unknown>();
  const ask = async (place: Place): Promise<void> => {
    const { url } = place.endpoint;
    try {
      const answer = await answerAt(place, calls);
      if (!answers.some((known) => known.place.endpoint.url === url && isSame(known, answer))) answers.push(answer);
    } catch (thrown) {
      failures.set(url, thrown);
    }
  };

  const routeTo = (endpoint: Endpoint): Route => ({ endpoint, tls, host: host && hostAt(host, endpoint) });
  const given = endpoints.map((endpoint) => ({ ...routeTo(endpoint), isTrusted: true }));
  const before = performance.eventLoopUtilization();
  await Promise.all(given.map(ask));
  // On a very busy machine the time runs out before this process has loaded its TLS, or read the answers.
  const wasBusy = performance.eventLoopUtilization(before).utilization > busyShare;
  const late = given.filter(({ endpoint }) => isTimeout(failures.get(endpoint.url)));
  if (wasBusy) await Promise.all(late.map(ask));
  const refused = given.filter(({ endpoint }) => targetFailure(failures.get(endpoint.url))?.code === 'AUTH');
  // A learner does not know users, nor does a member without a leader.
  const able = answers.filter(({ isLearner, status }) => !isLearner && (status.value?.leaderId ?? null) !== null);
  await calls.login([...able.map(({ place }) => place), ...refused]);
  await Promise.all(refused.map(ask));

  answers.splice(0, answers.length, ...(await Promise.all(answers.map(withPeerList))));
  const urls = new Set(clientUrlsOf(answers));
  for (const { url } of endpoints) urls.delete(url);
  const listed = [...urls].slice(0, urlsMax).map((url) => parseEndpoint(url));
  const isTrusted = (endpoint: Endpoint): boolean => !calls.hasUser || !isLocal(endpoint);
  await Promise.all(listed.map((endpoint) => ask({ ...routeTo(endpoint), isTrusted: isTrusted(endpoint) })));
  const otherHosts = host === undefined ? [] : hostsOf(host).slice(1);
  await Promise.all(
    sharedLoopbacks(answers).flatMap((endpoint) =>
      otherHosts.map((other) => ask({ endpoint, tls, host: other, isTrusted: isTrusted(endpoint) })),
    ),
  );

  for (let i = 0; i < searchesMax; i++) await Promise.all(searchPlaces(answers, given).map(ask));
  for (const { place } of answers) failures.delete(place.endpoint.url);
  const rankOf = ({ place }: Answer): number =>
    [...endpoints.map(({ url }) => url), place.endpoint.url].indexOf(place.endpoint.url);
  answers.sort((a, b) => rankOf(a) - rankOf(b));
  const proxied = answers.find(({ isProxied }) => isProxied);
  const isHidden = proxied !== undefined && answers.every(({ list }) => list === null);
  return { answers: isHidden ? await answersBehindProxy(proxied, calls) : answers, failures };
}

/** Who answers there, also through a tunnel. Rejects with the last error. */
export function answerAt(place: Place, calls: ServerCalls): Promise<Answer> {
  return calls.identify(place).catch((thrown: unknown) => askThroughTunnel(place, thrown, calls));
}

/** The client URLs in all lists, in the form of an endpoint. */
function clientUrlsOf(answers: readonly Answer[]): string[] {
  return answers.flatMap(({ list }) => list ?? []).flatMap(urlsOf);
}

/** The loopback URLs that several members advertise, as in k0s. Each leads to another member on each host. */
function sharedLoopbacks(answers: readonly Answer[]): readonly Endpoint[] {
  const members = answers.find(({ list }) => list !== null)?.list ?? [];
  const urls = members.flatMap(urlsOf).slice(0, urlsMax);
  return [...new Set(urls.filter((url, i) => urls.indexOf(url) < i))].map((url) => parseEndpoint(url)).filter(isLocal);
}

export function urlsOf({ clientURLs }: Pick<Member, 'clientURLs'>): string[] {
  return clientURLs.flatMap((url) => endpointOf(url)?.url ?? []);
}

/** Null for text that is no URL, which a list of another program may have. */
export function endpointOf(url: string): Endpoint | null {
  try {
    return parseEndpoint(url);
  } catch {
    return null;
  }
}

/**
 * A learner refuses to list the members, but its peer port lists them. That is the next port, unless somebody has changed
 * etcd's defaults.
 */
async function withPeerList(answer: Answer): Promise<Answer> {
  const { isLearner, list, place, clusterId } = answer;
  if (!isLearner || list !== null) return answer;
  const found = await peerListAt({ ...place, endpoint: { ...place.endpoint, port: place.endpoint.port + 1 } });
  return found?.clusterId === clusterId ? { ...answer, list: found.members } : answer;
}

/**
 * Where members may be that have not answered: behind a given endpoint that is no member's own URL, once for each member.
 * Empty if all have answered.
 */
function searchPlaces(answers: readonly Answer[], given: readonly Place[]): readonly Place[] {
  const members = new Map(answers.flatMap(({ list }) => list ?? []).map((member) => [hex(member.ID), member]));
  const missing = [...members].filter(
    ([id, { clientURLs }]) => clientURLs.length > 0 && !answers.some(({ memberId }) => memberId === id),
  );
  if (missing.length === 0) return [];
  const own = new Set(clientUrlsOf(answers));
  const shared = given.filter(
    ({ endpoint: { url } }) => !own.has(url) && answers.some(({ place }) => place.endpoint.url === url),
  );
  return shared.flatMap((place) => Array.from({ length: members.size }, () => place));
}

const local = new BlockList();
local.addSubnet('127.0.0.0', 8);
for (const address of ['::1', '::']) local.addAddress(address, 'ipv6');
local.addAddress('0.0.0.0');

/** Whether the address means this machine, whichever it is. */
export function isLocal({ host }: Pick<Endpoint, 'host'>): boolean {
  if (host === null || /^(.*\.)?localhost(\.localdomain)?$/i.test(host)) return true;
  const family = isIP(host);
  return family !== 0 && local.check(host, family === 6 ? 'ipv6' : 'ipv4');
}

/**
 * For tunnels to members on other machines, such as `ssh -L` and `kubectl port-forward`: the endpoint is a local
 * address there, and the certificate has the member's own names. Takes the server if its certificate has the host of
 * one of its own client URLs. Those come from its list, which is read first, without a password. Only with `--cacert`:
 * anybody gets a certificate for some name from a public authority. Rejects with `failure`, that of the local address,
 * if it does not fit.
 */
async function askThroughTunnel(place: Place, failure: unknown, calls: ServerCalls): Promise<Answer> {
  const { endpoint, tls } = place;
  const isRefused = failure instanceof ConnectFailure && failure.kind === 'certificate';
  if (!isRefused || !isLocal(endpoint) || tls === null || tls.caPem === null || tls.serverName !== null) throw failure;
  const unverified = { ...place, tls: { ...tls, insecureSkipVerify: true }, isTrusted: false };
  const claimed = await calls.identify(unverified).catch(() => null);
  const own = claimed?.list?.find(({ ID }) => hex(ID) === claimed.memberId);
  const hosts = new Set(own?.clientURLs.flatMap((url) => parseEndpoint(url).host ?? []));
  for (const serverName of hosts) {
    const answer = await calls.identify({ ...place, tls: { ...tls, serverName } }).catch(() => null);
    if (answer !== null) return answer;
  }
  throw failure;
}

/** The proxy asks one member after the other. */
const triesMax = 20;

/**
 * One answer of each member behind etcd's grpc-proxy, which lists only itself, with a list that has their ids. They are
 * known by their answers, and by the /metrics page of one of them, which the proxy passes on. Throws a Failure if a
 * member does not answer: the page may still have one that was removed.
 */
async function answersBehindProxy(first: Answer, calls: ServerCalls): Promise<readonly Answer[]> {
  const { place } = first;
  const answers = [first];
  let ids: readonly string[] | null = null;
  const hasAnswered = (id: string): boolean => answers.some(({ memberId }) => memberId === id);
  for (let i = 0; i < triesMax && ids?.every(hasAnswered) !== true; i++) {
    const answer = await calls.identify(place);
    if (!answers.some((known) => isSame(known, answer))) answers.push(answer);
    ids ??= await idsOnPage(answer);
  }
  if (ids?.length !== answers.length) {
    throw new Failure('GRPC_PROXY', `${place.endpoint.url} is a grpc-proxy, which hides unreachable members`, {
      remedy: "pass a member's client URL in --endpoints",
    });
  }
  const list = answers.map(({ memberId, isLearner }) => ({
    ID: BigInt(`0x${memberId}`),
    name: '',
    peerURLs: [],
    clientURLs: [place.endpoint.url],
    isLearner,
  }));
  return answers.map((answer) => ({ ...answer, list }));
}

/** The ids of a member and its peers. Null if the page is not its own. */
async function idsOnPage({ memberId, place }: Answer): Promise<readonly string[] | null> {
  const { value: page } = await readPage({ id: memberId, places: [place] });
  return page === null ? null : [memberId, ...page.labelValues('etcd_network_active_peers', 'Remote')];
}
