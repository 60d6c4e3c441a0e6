/** Clusters whose members report that they are healthy, while clients have problems. */
import type {
  CallsEvidence,
  ClusterEvidence,
  MemberEvidence,
  ReadEvidence,
  ServiceCounts,
} from '../../src/collect/cluster-evidence.ts';
import type { ClientEvidence } from '../../src/collect/client-tallies.ts';
import { found } from '../../src/collect/seen.ts';
import {
  away,
  type ClusterCase,
  healthy,
  member,
  newMetrics,
  newStatus,
  service,
  withAll,
  withMember,
} from './cluster-cases.ts';

interface ClientCase extends ClusterCase {
  /** What the first cause must state. Absent if nothing is wrong. */
  readonly facts?: RegExp;
}

const answered: ReadEvidence = { outcome: 'answered', ms: 3, why: null };
const hangs: ReadEvidence = { outcome: 'late', ms: 8_000, why: 'context deadline exceeded' };
const noToken: ReadEvidence = { outcome: 'token-refused', ms: 1, why: 'etcdserver: invalid auth token' };
const denied: ReadEvidence = { ...answered, why: 'etcdserver: permission denied' };

/** All members have refused this since their start, of `writes` transactions. */
function refusing(writes: number, ...refused: readonly CallsEvidence[]): ClusterEvidence {
  const [first] = service.lately;
  const ok = { method: 'Txn', code: 'OK', count: writes - refused.reduce((sum, { count }) => sum + count, 0) };
  const silent = { ...service, sinceStart: first!, lately: [] };
  const sinceStart = { ...first!, writes: [ok, ...refused] };
  const { members } = withAll(newMetrics({ service: { ...silent, sinceStart: { ...first!, writes: [] } } }));
  return {
    ...healthy,
    members: [
      { ...members[0]!, ...newMetrics({ service: { ...silent, sinceStart } })(members[0]!) },
      ...members.slice(1),
    ],
  };
}

const mib = 1024 ** 2;
const bulk: ServiceCounts = { writes: [], sentBytes: 64 * mib, smallBytesMax: 2 * mib };

function cutFrom(id: string): (member: MemberEvidence) => Partial<MemberEvidence> {
  return (each) => {
    const peers = each.metrics.value!.peers.map((peer) =>
      peer.id === id ? { ...peer, connected: false, heard: false, cut: true } : peer,
    );
    return newMetrics({ peers })(each);
  };
}

/** A fourth voter that has started and does not answer, and the snapshots that the leader sent it. */
function joining(inFlight: number, failed: number, failedLately = failed): ClusterEvidence {
  const snapshots = { inFlight, arrived: 0, failed, failedLately };
  const peer = { id: 'a4', connected: true, heard: true, roundTrip: null, snapshots };
  const { members } = withMember(0, (each) => newMetrics({ peers: [...each.metrics.value!.peers, peer] })(each));
  return { ...healthy, members: [...members, { ...member('a4', 'infra4'), ...away, takesConnections: true }] };
}

/** An API server beside a client that does something else than usual, both at infra2. */
function clientsWith(odd: Partial<ClientEvidence>): Pick<ClusterEvidence, 'clients'> {
  const server: ClientEvidence = {
    ...{ member: 'a2', address: '10.0.0.6', program: null, host: 'api-server' },
    ...{ connections: 90, opened: 0, ended: 0, bytes: { in: mib, out: 9 * mib }, unread: 0, silent: 0 },
  };
  const client = { ...server, address: '10.0.0.9', host: null, connections: 1, bytes: { in: 0, out: 0 }, ...odd };
  return { clients: found({ seconds: 30, clients: [server, client], withoutBytes: null }) };
}

const lister = { name: 'python3 list.py', pid: 812, processes: 1 };
const slowWatch = withMember(1, (each) => newMetrics({ use: { ...each.metrics.value!.use, slowWatchers: 1 } })(each));

/** infra2 at each look: slow watches, events that wait, and those sent so far. */
function withBacklogs(...looks: readonly (readonly [number, number, number])[]): ClusterEvidence {
  const backlogs = looks.map(([watchers, events, sent]) => ({ watchers, events, sent }));
  return withMember(1, (each) => newMetrics({ backlogs, use: { ...each.metrics.value!.use, slowWatchers: 1 } })(each));
}

const stuckWatch = withBacklogs([1, 128, 44], [1, 131, 900], [1, 128, 2_700]);

export const clientCases: readonly ClientCase[] = [
  {
    what: 'linearizable reads hang at a follower',
    says: { reads: 'fail' },
    evidence: withMember(1, () => ({ reads: found({ linearizable: hangs, serializable: answered }) })),
    facts: /^linearizable reads .* infra2: .* 8 s/,
  },
  {
    what: 'one member rejects the auth token as invalid',
    says: { reads: 'fail' },
    evidence: withMember(2, () => ({ reads: found({ linearizable: noToken, serializable: noToken }) })),
    facts: /^infra3 rejects .* other members .*"invalid auth token"/,
  },
  {
    what: 'all members deny the user permission to read',
    says: {},
    evidence: withAll(() => ({ reads: found({ linearizable: denied, serializable: denied }) })),
  },
  {
    what: 'only one member denies the user permission to read',
    says: { reads: 'fail' },
    evidence: withMember(2, () => ({ reads: found({ linearizable: denied, serializable: denied }) })),
    facts: /^infra3 rejects .*"permission denied"/,
  },
  {
    what: 'a member that was queried without the password denies reads to the client certificate user',
    says: {},
    evidence: withMember(2, () => ({
      endpoint: 'https://127.0.0.1:32379',
      reads: found({ linearizable: denied, serializable: denied }),
    })),
  },
  {
    what: 'many Puts are rejected with InvalidArgument, as for oversized values',
    says: { refusals: 'warn' },
    evidence: refusing(
      90_000,
      { method: 'Put', code: 'InvalidArgument', count: 4_000 },
      { method: 'Put', code: 'OK', count: 6_000 },
    ),
    facts: /Put .*InvalidArgument.: 4,000 of 10,000 since/,
  },
  {
    what: 'members advertise 0.0.0.0 to clients',
    says: { membership: 'warn' },
    evidence: withAll(() => ({ clientUrls: ['http://0.0.0.0:2379'] })),
    facts: /^infra1, infra2 and infra3 advertise http:\/\/0\.0\.0\.0:2379/,
  },
  {
    what: 'many transactions are rejected with InvalidArgument, as for too many operations',
    says: { refusals: 'warn' },
    evidence: refusing(90_000, { method: 'Txn', code: 'InvalidArgument', count: 9_000 }),
    facts: /Txn .*InvalidArgument.: 9,000 of 90,000 since/,
  },
  {
    what: 'a tiny share of all transactions since startup failed with InvalidArgument or Unavailable',
    says: {},
    evidence: refusing(
      40_000_000,
      { method: 'Txn', code: 'InvalidArgument', count: 25 },
      { method: 'Txn', code: 'Unavailable', count: 90_000 },
    ),
  },
  {
    what: 'an unidentified client repeatedly lists all keys',
    says: { 'bulk-reads': 'warn' },
    evidence: withMember(1, newMetrics({ service: { ...service, lately: [bulk, bulk] } })),
    facts: /infra2 sent 124 MiB/,
  },
  {
    what: 'a client lists all keys once, and a backup is saved',
    says: {},
    evidence: withMember(
      1,
      newMetrics({ service: { ...service, lately: [bulk, { ...bulk, smallBytesMax: 64 * mib }] } }),
    ),
  },
  {
    what: 'a new voter loads its first snapshot',
    says: { 'first-snapshot': 'warn' },
    evidence: joining(1, 0),
    facts: /^infra4 is receiving .* one more failure/,
  },
  {
    what: 'a new voter loads its first snapshot, after transfers failed before the voter was started',
    says: { 'first-snapshot': 'warn' },
    evidence: joining(1, 7, 0),
    facts: /^infra4 is receiving .* one more failure/,
  },
  {
    what: 'a new voter loads its first snapshot, and only the leader reaches another member',
    says: { members: 'warn', 'first-snapshot': 'warn' },
    evidence: {
      ...healthy,
      members: joining(1, 0).members.map((each, i) => (i === 1 ? { ...each, ...away } : each)),
    },
    facts: /^infra4 is receiving .* one more failure/,
  },
  {
    what: 'every snapshot transfer to a new voter fails',
    says: { 'first-snapshot': 'fail' },
    evidence: joining(0, 198),
    facts: /infra4 never arrives: .*infra1.* 198 times/,
  },
  {
    what: 'two followers are not connected',
    says: { 'peer-links': 'warn' },
    evidence: withMember(1, cutFrom('a3')),
    facts: /^infra2 and infra3 .* if infra1 stops/,
  },
  {
    what: 'bench fix has moved the leader often',
    says: {},
    evidence: withMember(1, newMetrics({ leaderChanges: 90, service: { ...service, leaderMoves: 88 } })),
  },
  {
    what: 'a downgrade from 3.5 to 3.4 was enabled and never carried out',
    says: { downgrade: 'fail' },
    evidence: { ...healthy, downgrade: found({ to: '3.4' }) },
    facts: /no member runs 3\.4\. .* fail to start/,
  },
  {
    what: 'a downgrade from 3.6 to 3.5 was enabled and never carried out',
    says: { downgrade: 'warn' },
    evidence: { ...withAll(() => newStatus({ version: '3.6.4' })), downgrade: found({ to: '3.5' }) },
    facts: /no member runs 3\.5$/,
  },
  {
    what: 'one identified client process repeatedly lists all keys',
    says: { 'bulk-reads': 'warn', 'heavy-client': 'warn' },
    evidence: {
      ...withMember(1, newMetrics({ service: { ...service, lately: [bulk, bulk] } })),
      ...clientsWith({ program: lister, bytes: { in: 0, out: 900 * mib } }),
    },
    facts: /^10\.0\.0\.9 \(python3 list\.py, process 812\) reads 30 MiB\/s, 99\.01 % .* infra2/,
  },
  {
    what: 'a script repeatedly lists all keys, each time on a new connection',
    says: { 'bulk-reads': 'warn', 'heavy-client': 'warn' },
    evidence: {
      ...withMember(1, newMetrics({ service: { ...service, lately: [bulk, bulk] } })),
      ...clientsWith({ opened: 1, ended: 1, bytes: { in: 0, out: 60 * mib } }),
    },
    facts: /^10\.0\.0\.9 reads at least 2 MiB\/s, 87 %/,
  },
  {
    what: 'none of the observed clients accounts for the large reads',
    says: { 'bulk-reads': 'warn' },
    evidence: {
      ...withMember(1, newMetrics({ service: { ...service, lately: [bulk, bulk] } })),
      ...clientsWith({}),
    },
    facts: /infra2 sent 124 MiB/,
  },
  {
    what: 'a client opens a thousand connections, through a proxy',
    says: { 'heavy-client': 'warn' },
    evidence: {
      ...healthy,
      ...clientsWith({ program: { name: 'haproxy', pid: 7, processes: 2 }, connections: 1_000 }),
    },
    facts: /^10\.0\.0\.9 \(haproxy, 2 processes, a proxy\) has 1,000 connections .* 92 %/,
  },
  {
    what: 'a Kubernetes API server has 1,500 connections for its many resource kinds',
    says: {},
    evidence: { ...healthy, ...clientsWith({ host: 'api-server', connections: 1_500 }) },
  },
  {
    what: 'the connections of one client use up the file descriptors of a member',
    says: { connections: 'fail', 'heavy-client': 'warn' },
    evidence: {
      ...withMember(1, (each) =>
        newMetrics({ use: { ...each.metrics.value!.use, openFiles: 1_020, openFilesMax: 1_024 } })(each),
      ),
      ...clientsWith({ connections: 800 }),
    },
    facts: /^10\.0\.0\.9 has 800 connections .* 90 %/,
  },
  {
    what: 'watch events stay queued for one watcher, while other watchers receive theirs',
    says: { 'slow-watchers': 'warn' },
    evidence: stuckWatch,
    facts: /128 events .* infra2/,
  },
  {
    what: 'a client reads watch events far more slowly than they queue up',
    says: { 'slow-watchers': 'warn' },
    evidence: withBacklogs([700, 80_000, 0], [722, 87_000, 500], [722, 99_000, 1_500]),
    facts: /99,000 events .* infra2/,
  },
  {
    what: 'each put briefly fills the event queue of a fast client with 900 watches',
    says: {},
    evidence: withBacklogs([900, 643, 45_606], [900, 605, 74_550], [900, 757, 102_341]),
  },
  {
    what: 'etcd reports slow watchers, but no pending events',
    says: {},
    evidence: withBacklogs([293, 0, 500], [293, 0, 500], [293, 0, 500]),
  },
  {
    what: 'a client does not read its watch stream',
    says: { 'heavy-client': 'warn', 'slow-watchers': 'warn' },
    evidence: { ...stuckWatch, ...clientsWith({ unread: 1 }) },
    facts: /^10\.0\.0\.9 does not read .* infra2/,
  },
  {
    what: 'a client on another host does not read its watch stream',
    says: { 'heavy-client': 'warn' },
    evidence: { ...slowWatch, ...clientsWith({ silent: 1 }) },
    facts: /^10\.0\.0\.9 probably does not read .* infra2/,
  },
  {
    what: 'a client connection is idle, and etcd reports no slow watchers',
    says: {},
    evidence: { ...healthy, ...clientsWith({ silent: 1, unread: 1 }) },
  },
];
