/** A healthy cluster of three, and for every check of a cluster something that it must notice. */
import type { BackupEvidence } from '../../src/collect/backup.ts';
import type {
  CertificateEvidence,
  ClusterEvidence,
  MemberEvidence,
  MetricsEvidence,
  ReadEvidence,
  ServiceCounts,
  ServiceEvidence,
  UseEvidence,
  WorkEvidence,
} from '../../src/collect/cluster-evidence.ts';
import type { HistoryEvidence } from '../../src/collect/history-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import type { StatusEvidence } from '../../src/collect/status-evidence.ts';

const mib = 1024 ** 2;

const status: StatusEvidence = {
  version: '3.5.30',
  leaderId: 'a1',
  term: 4,
  appliedIndex: 90_000,
  revision: 80_000,
  dbSizeBytes: 300 * mib,
  dbSizeInUseBytes: 280 * mib,
};

const quiet: ServiceCounts = {
  writes: [{ method: 'Txn', code: 'OK', count: 600 }],
  sentBytes: 90 * mib,
  smallBytesMax: 95 * mib,
};
export const service: ServiceEvidence = {
  sinceStart: {
    ...quiet,
    writes: [
      { method: 'Txn', code: 'OK', count: 900_000 },
      { method: 'Txn', code: 'Unavailable', count: 7_000 },
    ],
  },
  lately: [quiet],
  leaderMoves: 0,
};

const metrics: MetricsEvidence = {
  uptimeSeconds: 20 * 3600,
  startedAtSeconds: 1_777_564_800,
  quotaBytes: 2048 * mib,
  leaderChanges: 2,
  walFsync: { count: 50_000, p99Ms: 3 },
  backendCommit: { count: 20_000, p99Ms: 7 },
  peers: [],
  backlogs: [0, 40].map((sent) => ({ watchers: 0, events: 0, sent })),
  compactRevision: 79_000,
  use: {
    openFiles: 90,
    openFilesMax: 65_536,
    keys: 9_000,
    watchers: 400,
    watchStreams: 20,
    leases: 60,
    logins: 0,
    changes: 10_000, // 500 an hour
    requests: 2_000_000,
    lately: { logins: 0, requests: 30 },
  },
  service,
};

function certificate(of: string, day: string): CertificateEvidence {
  const port = of.endsWith('peer port') ? 'peer' : 'client';
  return { of, port, subject: 'CN=etcd', validTo: `${day}T00:00:00.000Z`, lacks: [], refusal: null };
}

export function member(id: string, name: string): MemberEvidence {
  const others = ['a1', 'a2', 'a3'].filter((other) => other !== id);
  const roundTrip = { count: 500, usualMs: 0.6, p99Ms: 1.5 };
  const peers = others.map((other) => ({ id: other, connected: true, heard: true, roundTrip, cut: false }));
  const read: ReadEvidence = { outcome: 'answered', ms: 2, why: null };
  return {
    id,
    name,
    endpoint: `https://${name}:2379`,
    clientUrls: [`https://${name}:2379`],
    peerUrls: [`https://${name}:2380`],
    takesConnections: null,
    isLearner: false,
    status: found(status),
    later: { ...status, appliedIndex: status.appliedIndex + 100 },
    metrics: found({ ...metrics, peers }),
    hash: found({ revision: 80_000, compactRevision: 79_000, hash: 0xabcdef }),
    reads: found({ linearizable: read, serializable: read }),
    clockAheadMs: found(3),
    certificates: [certificate(`${name}'s client port`, '2027-03-01')],
  };
}

export const healthy: ClusterEvidence = {
  checkedAt: '2026-05-01T12:00:00.000Z',
  members: [member('a1', 'infra1'), member('a2', 'infra2'), member('a3', 'infra3')],
  strangers: [],
  outsiders: [],
  alarms: found([]),
  downgrade: found({ to: null }),
  history: null,
  contents: null,
  backup: null,
  ownCertificates: [],
  command: ['bench', 'check', '--endpoints', 'https://infra1:2379', '--cacert', 'ca.crt', '--user', 'root'],
};

const workflows = { prefix: '/registry/argoproj.io/workflows', isKind: true };

/** One key is written 150 times a second, and the leases of 50 nodes as usual. */
function trafficOf({ valueBytes, ...of }: Hot): NonNullable<ClusterEvidence['traffic']> {
  const { prefix, isKind } = of;
  const [seconds, writes] = [30, 4_500];
  const bytes = writes * valueBytes;
  const leases = { prefix: '/registry/leases', isKind: true, creates: 0, updates: 150, deletes: 0, bytes: 60_000 };
  const prefixes = [{ prefix, isKind, creates: 0, updates: writes, deletes: 0, bytes }, leases];
  const gaps = { behind: 0, rate: 0, lost: 0 };
  return found({ seconds, askedSeconds: seconds, gaps, prefixes, keys: [{ ...of, writes, bytes }] });
}

interface Hot {
  readonly key: string;
  readonly prefix: string;
  readonly isKind: boolean;
  readonly valueBytes: number;
}

const otherHash = found({ revision: 80_000, compactRevision: 79_000, hash: 0x123 });

/** infra2 has other data than the rest. */
function keySetsOf(of: { own: number; othersOwn: number; shared?: number }): NonNullable<ClusterEvidence['keySets']> {
  const { own, othersOwn, shared = 0 } = of;
  const pods = { prefix: '/registry/pods', isKind: true, keys: own };
  return found({
    sides: [
      { memberIds: ['a1', 'a3'], keys: shared + othersOwn, own: othersOwn, prefixes: [] },
      { memberIds: ['a2'], keys: shared + own, own, prefixes: [pods, { prefix: '/planted/', isKind: false, keys: 1 }] },
    ],
    shared,
  });
}

type MemberChange = (member: MemberEvidence) => Partial<MemberEvidence>;

/** The healthy cluster with another member in that place, from 0. */
export function withMember(place: number, change: MemberChange): ClusterEvidence {
  const members = healthy.members.map((each, i) => (i === place ? { ...each, ...change(each) } : each));
  return { ...healthy, members };
}

export function withAll(change: MemberChange): ClusterEvidence {
  return { ...healthy, members: healthy.members.map((each) => ({ ...each, ...change(each) })) };
}

export const newStatus = (change: Partial<StatusEvidence>): Partial<MemberEvidence> => ({
  status: found({ ...status, ...change }),
  later: { ...status, ...change },
});

export const newMetrics =
  (change: Partial<MetricsEvidence>): MemberChange =>
  (each) => ({ metrics: found({ ...each.metrics.value!, ...change }) });

const newUse =
  (change: Partial<UseEvidence>): MemberChange =>
  (each) =>
    newMetrics({ use: { ...metrics.use, ...change } })(each);

export const away: Partial<MemberEvidence> = {
  status: unseen('connection refused'),
  later: null,
  metrics: unseen('connection refused'),
  hash: unseen('not asked'),
  clockAheadMs: unseen('connection refused'),
  certificates: [],
};

/** The member does not respond, and the others have lost their connections to it. */
export function withDown(evidence: ClusterEvidence, place: number): ClusterEvidence {
  const { id } = evidence.members[place]!;
  const members = evidence.members.map((each) => {
    const peers = each.metrics.value!.peers.map((peer) =>
      peer.id === id ? { ...peer, connected: false, heard: false } : peer,
    );
    return { ...each, ...(each.id === id ? away : newMetrics({ peers })(each)) };
  });
  return { ...evidence, members };
}

const idleWork: WorkEvidence = {
  ...{ seconds: 1, cpuSeconds: 0.1, cpus: 2, walFsync: null, backendCommit: null },
  writes: [{ method: 'Txn', code: 'OK', count: 600 }],
};

/** The time and the number of the syncs of each member, at one look after the other. */
export function withLately(
  ...members: readonly (readonly (readonly [totalMs: number, count: number])[])[]
): ClusterEvidence {
  return withAll(({ id, metrics: { value } }) => {
    const looks = members[healthy.members.findIndex((each) => each.id === id)] ?? [];
    const lately = looks.map(([totalMs, count]) => {
      const slowestMsMax = count === 0 ? 0 : 2 ** Math.ceil(Math.log2(totalMs / count));
      return { ...idleWork, walFsync: { count, totalMs, slowestMsMax } };
    });
    return { metrics: found({ ...value!, lately }) };
  });
}

/** Nobody is connected to the members in these places any more. */
function withAway(...places: readonly number[]): ClusterEvidence {
  const gone = places.map((place) => healthy.members[place]!.id);
  const members = healthy.members.map((each, i) => {
    if (places.includes(i)) return { ...each, ...away };
    const peers = each.metrics.value!.peers.map((peer) => ({
      ...peer,
      connected: !gone.includes(peer.id),
      heard: !gone.includes(peer.id),
    }));
    return { ...each, ...newMetrics({ peers })(each) };
  });
  return { ...healthy, members };
}

const refused: Partial<MemberEvidence> = {
  ...newStatus({ leaderId: null }),
  certificates: [{ ...certificate("infra2's peer port", '2027-03-01'), lacks: ['the name 10.0.0.6'] }],
};

const farPeers = ['a2', 'a3'].map((id) => ({
  id,
  connected: true,
  heard: true,
  roundTrip: { count: 500, usualMs: 82, p99Ms: 130 },
}));

const backup: BackupEvidence = {
  file: '/backup/etcd.db',
  savedAt: '2026-05-01T06:00:00.000Z',
  bytes: 290 * mib,
  damage: null,
  hasDamagedPages: false,
  hasHash: true,
  keys: 6_000,
  revision: 79_000,
  memberIds: ['a1', 'a2', 'a3'],
  peerUrls: ['https://infra1:2380', 'https://infra2:2380', 'https://infra3:2380'],
  packing: null,
  unread: null,
};

export const quietWeek: HistoryEvidence = {
  walFsyncMs: { member: 'infra2', value: 4, endedAt: '2026-04-28T03:00:00.000Z' },
  backendCommitMs: { member: 'infra2', value: 6, endedAt: '2026-04-28T03:00:00.000Z' },
  leaderChanges: { member: 'infra1', value: 1, endedAt: '2026-04-28T03:00:00.000Z' },
  bytesPerDay: mib,
  growthHours: 168,
  revisionFall: null,
  failed: {},
};

export interface ClusterCase {
  readonly what: string;
  /** Checks that do not pass, with what they say. */
  readonly says: Readonly<Record<string, 'warn' | 'fail'>>;
  readonly evidence: ClusterEvidence;
}

export const clusterCases: readonly ClusterCase[] = [
  { what: 'one of three members is down', says: { members: 'fail', 'quorum-margin': 'fail' }, evidence: withAway(2) },
  {
    what: 'two of three members are down',
    says: { members: 'fail', 'quorum-margin': 'fail', leader: 'fail' },
    evidence: {
      ...withAway(1, 2),
      alarms: unseen('alarms cannot be listed without a leader'),
      members: withAway(1, 2).members.map((each, i) =>
        i === 0 ? { ...each, ...newStatus({ leaderId: null }) } : each,
      ),
    },
  },
  {
    what: 'members disagree about who the leader is',
    says: { leader: 'fail', 'quorum-margin': 'fail' },
    evidence: withMember(2, () => newStatus({ leaderId: 'a2' })),
  },
  {
    what: 'the database has reached its quota and is mostly fragmented free space',
    says: { alarms: 'fail', 'quota-used': 'fail', fragmentation: 'warn' },
    evidence: {
      ...withAll(() => newStatus({ dbSizeBytes: 2048 * mib, dbSizeInUseBytes: 300 * mib })),
      alarms: found([{ memberId: 'a1', name: 'NOSPACE' }]),
    },
  },
  {
    what: 'space has been freed, but the NOSPACE alarm is still raised',
    says: { alarms: 'fail' },
    evidence: { ...healthy, alarms: found([{ memberId: 'a2', name: 'NOSPACE' }]) },
  },
  {
    what: 'uncompacted revisions bring the database close to its quota',
    says: { 'quota-used': 'warn', 'history-kept': 'warn' },
    evidence: withAll((each) => ({
      ...newStatus({ dbSizeBytes: 1700 * mib, dbSizeInUseBytes: 1690 * mib, revision: 9_000_000 }),
      ...newMetrics({ compactRevision: -1 })(each),
    })),
  },
  {
    what: 'Kubernetes events fill the database',
    says: { 'quota-used': 'warn' },
    evidence: {
      ...withAll(() => newStatus({ dbSizeBytes: 1700 * mib, dbSizeInUseBytes: 1690 * mib })),
      contents: found({
        keys: 950_000,
        keysSeen: 720_000,
        stopped: 'the time limit was reached',
        prefixes: [
          { prefix: '/registry/events', isKind: true, keys: 610_000, revisions: 610_000, bytes: 1_150 * mib },
          { prefix: '/registry/leases', isKind: true, keys: 900, revisions: 90_000, bytes: 40 * mib },
          { prefix: '/planted/app/', isKind: false, keys: 109_100, revisions: 110_000, bytes: 22 * mib },
        ],
        largest: null,
      }),
    },
  },
  {
    what: 'frequent writes to one lock key bring the database close to its quota',
    says: { 'quota-used': 'warn', 'heavy-writer': 'warn' },
    evidence: {
      ...withAll(() => newStatus({ dbSizeBytes: 1700 * mib, dbSizeInUseBytes: 1690 * mib })),
      traffic: trafficOf({ key: '/planted/locks/a', prefix: '/planted/locks/', isKind: false, valueBytes: 900 }),
    },
  },
  {
    what: 'an operator constantly updates one object, and the leader has a slow disk',
    says: { 'wal-fsync-latency': 'warn', 'heavy-writer': 'warn' },
    evidence: {
      ...withMember(0, newMetrics({ walFsync: { count: 50_000, p99Ms: 38 } })),
      traffic: trafficOf({ key: '/registry/argoproj.io/workflows/ci/planted', ...workflows, valueBytes: 9_000 }),
    },
  },
  {
    what: 'a Kubernetes Secret is close to the request size limit',
    says: { 'object-size': 'warn' },
    evidence: {
      ...healthy,
      contents: found({
        keys: 9_000,
        keysSeen: 9_000,
        stopped: null,
        prefixes: [
          { prefix: '/registry/pods', isKind: true, keys: 8_900, revisions: 9_100, bytes: 71 * mib },
          { prefix: '/registry/secrets', isKind: true, keys: 100, revisions: 100, bytes: 30 * mib },
        ],
        largest: { prefix: '/registry/secrets', bytes: 1.4 * mib },
      }),
    },
  },
  {
    what: 'a member is corrupt',
    says: { alarms: 'fail', corruption: 'fail' },
    evidence: {
      ...withMember(1, () => ({ hash: found({ revision: 80_000, compactRevision: 79_000, hash: 0x123 }) })),
      alarms: found([{ memberId: 'a2', name: 'CORRUPT' }]),
    },
  },
  {
    what: 'two members lost their disks and formed a new cluster, and only the third has the old data',
    says: { corruption: 'fail' },
    evidence: { ...withMember(1, () => ({ hash: otherHash })), keySets: keySetsOf({ own: 9_000, othersOwn: 75 }) },
  },
  {
    what: 'two members lost their disks, and nobody has written to their new cluster',
    says: { corruption: 'fail' },
    evidence: { ...withMember(1, () => ({ hash: otherHash })), keySets: keySetsOf({ own: 9_000, othersOwn: 0 }) },
  },
  {
    what: 'a member has a different hash, and a key that the others lack',
    says: { corruption: 'fail' },
    evidence: {
      ...withMember(1, () => ({ hash: otherHash })),
      keySets: keySetsOf({ own: 1, othersOwn: 0, shared: 8_000 }),
    },
  },
  {
    what: 'a member lacks keys that the others have',
    says: { corruption: 'fail' },
    evidence: {
      ...withMember(1, () => ({ hash: otherHash })),
      keySets: keySetsOf({ own: 0, othersOwn: 3, shared: 8_000 }),
    },
  },
  {
    what: 'a member is one revision behind at the same applied index',
    says: { corruption: 'fail' },
    evidence: withAll(({ name }) => {
      const first = { ...status, revision: status.revision - Number(name === 'infra3') };
      const hash = unseen('etcdserver: mvcc: required revision is a future revision');
      const later = { ...first, appliedIndex: first.appliedIndex + 1 };
      return { status: found(first), later, ...(name === 'infra3' && { hash }) };
    }),
  },
  {
    what: 'the hashes of members differ, and their keys cannot be read',
    says: { corruption: 'fail' },
    evidence: { ...withMember(1, () => ({ hash: otherHash })), keySets: unseen('etcdserver: permission denied') },
  },
  {
    what: 'a member times out on status requests, and has a different hash',
    says: { corruption: 'fail' },
    evidence: {
      ...withMember(1, () => ({
        hash: otherHash,
        ...{ takesConnections: true, status: unseen('timed out'), later: null, metrics: unseen('timed out') },
      })),
      keySets: null,
    },
  },
  {
    what: 'a client opens a connection for each request',
    says: { connections: 'fail' },
    evidence: withMember(1, newUse({ openFiles: 897, openFilesMax: 1_024 })),
  },
  {
    what: 'clients authenticate for every second request',
    says: { logins: 'warn' },
    evidence: withAll(newUse({ logins: 400_000, requests: 1_240_000 })),
  },
  {
    what: 'a script that authenticates for each request was started recently',
    says: { logins: 'warn' },
    evidence: withMember(1, newUse({ logins: 90_000, requests: 900_000_000, lately: { logins: 11, requests: 24 } })),
  },
  {
    what: 'a client opens watches and cancels none',
    says: { watchers: 'warn' },
    evidence: withMember(2, newUse({ keys: 310, watchers: 86_000, watchStreams: 12 })),
  },
  {
    what: 'a service grants a lease for each heartbeat',
    says: { leases: 'warn' },
    evidence: withAll(newUse({ keys: 6_100, leases: 41_000 })),
  },
  {
    what: "the leader's disk is slow",
    says: { 'wal-fsync-latency': 'warn', 'backend-commit-latency': 'warn', elections: 'warn' },
    evidence: withMember(
      0,
      newMetrics({
        walFsync: { count: 50_000, p99Ms: 38 },
        backendCommit: { count: 20_000, p99Ms: 61 },
        leaderChanges: 200,
      }),
    ),
  },
  {
    what: "the leader's disk is slow now, although its fsync p99 since startup is good",
    says: { 'wal-fsync-latency': 'warn' },
    evidence: withLately([[2_136, 3]], [[38, 3]], [[2, 3]]),
  },
  {
    what: 'clients saturate the CPU of a member, which delays its WAL fsyncs',
    says: { cpu: 'warn', 'wal-fsync-latency': 'warn' },
    evidence: {
      ...healthy,
      members: withLately([[6, 3]], [[240, 3]], [[6, 3]]).members.map((each) =>
        each.name !== 'infra2'
          ? each
          : {
              ...each,
              ...newMetrics({ lately: each.metrics.value!.lately!.map((work) => ({ ...work, cpuSeconds: 1.97 })) })(
                each,
              ),
            },
      ),
    },
  },
  {
    what: "a follower's disk is slow",
    says: { 'wal-fsync-latency': 'warn' },
    evidence: withMember(2, newMetrics({ walFsync: { count: 50_000, p99Ms: 38 } })),
  },
  {
    what: 'the applied index of a member is stalled far behind the others',
    says: { 'member-behind': 'warn' },
    evidence: withMember(2, () => newStatus({ appliedIndex: 20_000 })),
  },
  {
    what: 'peer round trips are consistently slow',
    says: { 'round-trip': 'warn', elections: 'warn' },
    evidence: withMember(0, newMetrics({ peers: farPeers, leaderChanges: 200 })),
  },
  {
    what: 'a peer link stalls intermittently',
    says: { 'round-trip': 'warn' },
    evidence: withMember(
      0,
      newMetrics({
        peers: [{ id: 'a2', connected: true, heard: true, roundTrip: { count: 2_000, usualMs: 9, p99Ms: 410 } }],
      }),
    ),
  },
  {
    what: 'the clock of a member is 4 s ahead',
    says: { clocks: 'warn' },
    evidence: withMember(1, () => ({ clockAheadMs: found(4_200) })),
  },
  {
    what: 'a peer certificate expires in three days',
    says: { certificates: 'fail' },
    evidence: withMember(1, () => ({
      certificates: [certificate("infra2's peer port", '2026-05-04')],
    })),
  },
  {
    what: 'the peer certificate of a member lacks its current IP address',
    says: { certificates: 'fail', leader: 'fail', 'peer-connections': 'fail', 'quorum-margin': 'fail' },
    evidence: {
      ...healthy,
      members: withAway(1).members.map((each, i) => (i === 1 ? { ...healthy.members[1]!, ...refused } : each)),
    },
  },
  {
    what: 'a member has restarted with a certificate that has expired',
    says: { certificates: 'fail', members: 'fail', 'quorum-margin': 'fail' },
    evidence: {
      ...healthy,
      members: withAway(1).members.map((each, i) =>
        i === 1 ? { ...each, certificates: [certificate("infra2's peer port", '2026-04-30')] } : each,
      ),
    },
  },
  {
    what: 'a certificate has the hostname only in its CN, which Go clients ignore',
    says: { certificates: 'warn' },
    evidence: withMember(1, ({ certificates: [of] }) => ({
      certificates: [{ ...of!, lacks: ['the subject alternative name infra2 (the CN does not count)'] }],
    })),
  },
  {
    what: 'certificates allow server authentication only, but are also used as client certificates',
    says: { certificates: 'warn' },
    evidence: withAll(({ certificates: [of] }) => ({
      certificates: [
        { ...of!, refusal: 'its certificate allows only server authentication, but it connects as a client' },
      ],
    })),
  },
  {
    what: 'members run mixed versions, and a learner was never promoted',
    says: { membership: 'warn' },
    evidence: {
      ...healthy,
      members: [
        ...withMember(1, () => newStatus({ version: '3.4.23' })).members,
        { ...member('a4', 'infra4'), isLearner: true },
      ],
    },
  },
  {
    what: 'the newest backup is old and truncated',
    says: { 'backup-age': 'warn', 'backup-integrity': 'fail' },
    evidence: {
      ...healthy,
      backup: found({
        ...backup,
        savedAt: '2026-04-29T06:00:00.000Z',
        damage: 'the file is truncated: it has 80 MiB of 290 MiB',
      }),
    },
  },
  {
    what: 'the newest backup contains corrupt database pages',
    says: { 'backup-integrity': 'fail' },
    evidence: { ...healthy, backup: found({ ...backup, damage: 'page 12 is empty', hasDamagedPages: true }) },
  },
  {
    what: 'the newest backup contains no keys',
    says: { 'backup-integrity': 'warn' },
    evidence: { ...healthy, backup: found({ ...backup, keys: 0 }) },
  },
  {
    what: 'the newest backup has a higher revision than the cluster, as after restoring an older backup',
    says: { 'backup-revision': 'warn' },
    evidence: { ...healthy, backup: found({ ...backup, revision: 12_000_000 }) },
  },
  {
    what: 'the backup is of another cluster',
    says: { 'backup-revision': 'warn' },
    evidence: {
      ...healthy,
      backup: found({ ...backup, memberIds: ['b1'], peerUrls: ['https://staging1:2380'], revision: 12_000_000 }),
    },
  },
  {
    what: 'the backup is compressed with zstd',
    says: { 'backup-integrity': 'warn' },
    evidence: {
      ...healthy,
      backup: found({
        ...backup,
        file: '/backup/etcd.db.zst',
        packing: 'zstd',
        unread: 'this compression format is not supported',
        revision: null,
        memberIds: null,
        peerUrls: null,
      }),
    },
  },
  {
    what: 'the backup directory contains no snapshot',
    says: { 'backup-age': 'fail' },
    evidence: { ...healthy, backup: unseen('/backup contains no snapshot (*.db)') },
  },
  {
    what: 'Prometheus shows slow fsyncs and elections at night, and growth that will soon reach the quota',
    says: { 'worst-hour-disk': 'warn', 'worst-hour-elections': 'warn', 'quota-forecast': 'warn' },
    evidence: {
      ...healthy,
      history: {
        ...quietWeek,
        walFsyncMs: { member: 'infra2', value: 74, endedAt: '2026-04-28T03:00:00.000Z' },
        leaderChanges: { member: 'infra1', value: 9, endedAt: '2026-04-28T03:00:00.000Z' },
        bytesPerDay: 160 * mib,
      },
    },
  },
  {
    what: 'Prometheus shows a drop in the revision, as after restoring an old backup',
    says: { 'revision-fall': 'warn' },
    evidence: {
      ...healthy,
      history: { ...quietWeek, revisionFall: { from: 912_000, to: 640_500, endedAt: '2026-04-28T03:00:00.000Z' } },
    },
  },
  {
    what: 'Prometheus rejects queries with HTTP 401',
    says: { prometheus: 'warn' },
    evidence: {
      ...healthy,
      history: {
        ...quietWeek,
        failed: { prometheus: 'http://prom:9090 cannot be queried: HTTP 401, Unauthorized' },
        faults: { prometheus: 'login' },
      },
    },
  },
];
