/** Checks a cluster through the peers of a member that is down, because the right repair depends on whether they have quorum. */
import { Failure } from '../../base/failure.ts';
import type { Endpoint } from '../../client/endpoint.ts';
import { isLocal, urlsOf } from '../ask-servers.ts';
import type { ClusterEvidence } from '../cluster-evidence.ts';
import { storedMembers } from '../data-directory.ts';
import { memberWith } from '../member-identity.ts';
import { memberState } from '../member-state.ts';
import { endpointsOf } from '../metrics-routes.ts';
import { peerListAt } from '../peer-port.ts';
import { afterExit } from './gather-local.ts';
import { localDataDirectories, type LocalMember } from './local-members.ts';
import { peerSettings } from './waiting-member.ts';

/** How the member itself was dialled. */
interface Connection {
  readonly isSecure: boolean;
  readonly hasPassword: boolean;
}

const peersMax = 8;

/** Null if the member is running, or if no peer responds that has it in its member list. */
export async function askPeers<Subject extends { readonly cluster: ClusterEvidence }>(
  local: LocalMember,
  connection: Connection,
  ask: (endpoints: readonly Endpoint[]) => Promise<Subject | null>,
): Promise<Subject | null> {
  const etcd = await afterExit(local);
  const endpoints = etcd.pid !== null && etcd === local ? [] : await peerEndpoints(etcd, connection);
  if (endpoints.length === 0) return null;
  try {
    const subject = await ask(endpoints);
    if (subject === null) return null;
    const member = memberWith(etcd.settings, subject.cluster.members);
    const isDown = member !== null && ['down', 'unknown'].includes(memberState(member, subject.cluster));
    return isDown ? subject : null;
  } catch (thrown) {
    if (thrown instanceof Failure) return null;
    throw thrown;
  }
}

/** The client URLs of the other members, according to the first peer that lists this member. */
async function peerEndpoints(etcd: LocalMember, { isSecure, hasPassword }: Connection): Promise<readonly Endpoint[]> {
  const { initialCluster, advertisedPeerUrls, tls } = await peerSettings(etcd);
  const isOwn = (url: string): boolean => advertisedPeerUrls.includes(url);
  const known = new Set([...(await storedPeerUrls(etcd)), ...initialCluster.map(({ url }) => url)]);
  const peers = endpointsOf([...known].filter((url) => !isOwn(url))).filter(({ host }) => host !== null);
  const answers = peers.slice(0, peersMax).map(async (peer) => {
    const members = (await peerListAt({ endpoint: peer, tls, host: etcd.host }))?.members ?? [];
    const others = members.filter(({ peerURLs }) => !peerURLs.some(isOwn));
    // The list is unauthenticated, so it must not turn TLS off, or lead to an unrelated process on this host.
    const isUsable = (each: Endpoint): boolean =>
      each.secure === isSecure && (!isLocal(each) || (isLocal(peer) && !hasPassword));
    if (others.length === members.length) return [];
    return others.slice(0, peersMax).flatMap((member) => endpointsOf(urlsOf(member)).find(isUsable) ?? []);
  });
  return (await Promise.all(answers)).find((endpoints) => endpoints.length > 0) ?? [];
}

/** `--initial-cluster` lacks the members that joined later. A database cannot be opened over ssh. */
async function storedPeerUrls(etcd: LocalMember): Promise<readonly string[]> {
  const [directory] = etcd.host.remote === undefined ? await localDataDirectories([etcd]) : [];
  const members = directory && (await storedMembers(directory.path));
  return members?.flatMap(({ peerUrls }) => peerUrls) ?? [];
}
