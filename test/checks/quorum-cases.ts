/** Clusters whose members are down, cut off, unstarted or elsewhere. test/golden has the causes and the report of each. */
import type { ClusterEvidence, MemberEvidence, OutsiderEvidence } from '../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { type ClusterCase, healthy } from './cluster-cases.ts';

/**
 * What happened to a member. `moved`: it works, and the others dial its old address. `cutOff`: no other member reaches it, nor
 * it them. `far`: this machine does not reach it. `noFiles`: it takes no new connection any more.
 */
type Life =
  | 'up'
  | 'down'
  | 'hangs'
  | 'moved'
  | 'cutOff'
  | 'far'
  | 'noFiles'
  | 'unstarted'
  | 'learner'
  | 'learnerDown'
  | 'unstartedLearner';

/** The evidence that such a cluster shows. The first one that is `up` or `far` leads, if a majority of the voters runs. */
export function clusterOf(
  lives: Readonly<Record<string, Life>>,
  { hasMetrics = true, ...more }: Partial<ClusterEvidence> & { readonly hasMetrics?: boolean } = {},
): ClusterEvidence {
  const names = Object.keys(lives);
  const is = (name: string, ...kinds: readonly Life[]): boolean => kinds.includes(lives[name]!);
  const voters = names.filter((name) => !is(name, 'learner', 'learnerDown', 'unstartedLearner'));
  const joined = names.filter(
    (name) => !is(name, 'down', 'learnerDown', 'hangs', 'cutOff', 'unstarted', 'unstartedLearner'),
  );
  const hub = joined.find((name) => is(name, 'up', 'far'));
  const hasQuorum = joined.filter((name) => voters.includes(name)).length > voters.length / 2;
  const leader = hasQuorum ? hub : undefined;
  const isOutside = names.some((name) => is(name, 'far')); // a tunnel leads to the others
  const members = names.map((name): MemberEvidence => {
    const [base] = healthy.members;
    const isStarted = !is(name, 'unstarted', 'unstartedLearner');
    const url = `http://10.0.0.${names.indexOf(name) + 1}`;
    const common = {
      ...base!,
      id: `${name}1`,
      name: isStarted ? name : `${url}:2380`,
      endpoint: isStarted ? (isOutside ? 'http://127.0.0.1:12379' : `${url}:2379`) : null,
      clientUrls: isStarted ? [`${url}:2379`] : [],
      peerUrls: [`${url}:2380`],
      isLearner: is(name, 'learner', 'learnerDown', 'unstartedLearner'),
      certificates: [],
    };
    if (!is(name, 'up', 'moved', 'cutOff', 'learner')) {
      const why = unseen(
        is(name, 'down', 'learnerDown')
          ? 'connection refused'
          : isStarted
            ? 'timed out'
            : 'the member never joined the cluster',
      );
      const takesConnections = isStarted ? is(name, 'hangs', 'noFiles') : null;
      return { ...common, takesConnections, status: why, later: null, metrics: why, hash: why, clockAheadMs: why };
    }
    const leaderId = leader !== undefined && joined.includes(name) ? `${leader}1` : null;
    const status = { ...base!.status.value!, leaderId };
    const peers = names
      .filter((other) => other !== name)
      .map((other) => ({
        id: `${other}1`,
        connected: !is(name, 'cutOff') && joined.includes(other) && !is(other, 'moved'),
        heard: leader === name || leader === other ? joined.includes(name) && joined.includes(other) : null,
        roundTrip: null,
      }));
    return {
      ...common,
      status: found(status),
      later: status,
      ...(is(name, 'moved') && { clockAheadMs: unseen('connection refused') }),
      metrics: hasMetrics ? found({ ...base!.metrics.value!, peers }) : unseen('HTTP 404'),
    };
  });
  return { ...healthy, members, command: ['bench', 'check', '--endpoints', 'http://10.0.0.1:2379'], ...more };
}

/** The member cannot reach the leader any more, and the other way round. */
function withoutLink(evidence: ClusterEvidence, leaderId: string, id: string): ClusterEvidence {
  const members = evidence.members.map((member): MemberEvidence => {
    const far = { [leaderId]: id, [id]: leaderId }[member.id];
    const { value } = member.metrics;
    const peers = value!.peers.map((peer) => (peer.id === far ? { ...peer, connected: false, heard: false } : peer));
    const status = { ...member.status.value!, leaderId: member.id === id ? null : leaderId };
    return { ...member, status: found(status), later: status, metrics: found({ ...value!, peers }) };
  });
  return { ...evidence, members };
}

/** No member has noticed yet that the connection to this one is dead. */
function stillConnected(evidence: ClusterEvidence, id: string, heard: boolean | null): ClusterEvidence {
  const members = evidence.members.map((member): MemberEvidence => {
    const { value } = member.metrics;
    if (value === null) return member;
    const peers = value.peers.map((peer) => (peer.id === id ? { ...peer, connected: true, heard } : peer));
    return { ...member, metrics: found({ ...value, peers }) };
  });
  return { ...evidence, members };
}

/** Nobody refuses a connection. */
function timedOut(evidence: ClusterEvidence): ClusterEvidence {
  const members = evidence.members.map((member) =>
    member.status.value === null ? { ...member, status: unseen('timed out') } : member,
  );
  return { ...evidence, members };
}

/** All members but the first one have this name. */
function renamed(evidence: ClusterEvidence, name: string): ClusterEvidence {
  return { ...evidence, members: evidence.members.map((member, i) => (i === 0 ? member : { ...member, name })) };
}

const outsider: OutsiderEvidence = {
  endpoint: 'http://10.0.0.3:2379',
  kind: 'other-cluster',
  clusterId: 'ff',
  memberId: 'f1',
  name: 'c',
  ownList: ['c'],
  listedAs: 'c1',
  status: { ...healthy.members[0]!.status.value!, revision: 1 },
};

const margin = { members: 'fail', 'quorum-margin': 'fail' } as const;

export const quorumCases: readonly ClusterCase[] = [
  {
    what: 'member c of three is down',
    says: margin,
    evidence: clusterOf({ a: 'up', b: 'up', c: 'down' }),
  },
  {
    what: 'member c of five is down',
    says: { members: 'fail' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'down', d: 'up', e: 'up' }),
  },
  {
    what: 'only member a of three is running',
    says: { ...margin, leader: 'fail' },
    evidence: clusterOf({ a: 'up', b: 'down', c: 'down' }),
  },
  {
    what: 'member c of three is paused',
    says: margin,
    evidence: clusterOf({ a: 'up', b: 'up', c: 'hangs' }),
  },
  {
    what: 'member c is down, and the former leader b is paused',
    says: { ...margin, leader: 'fail' },
    evidence: stillConnected(clusterOf({ a: 'up', b: 'hangs', c: 'down' }), 'b1', null),
  },
  {
    what: 'three of five members are down, and member b hangs after a restart',
    says: { ...margin, leader: 'fail' },
    evidence: stillConnected(clusterOf({ a: 'up', b: 'hangs', c: 'down', d: 'down', e: 'down' }), 'b1', true),
  },
  {
    what: 'member a is alone on its side of a network partition',
    says: { ...margin, leader: 'fail' },
    evidence: timedOut(clusterOf({ a: 'up', b: 'down', c: 'down' })),
  },
  {
    what: 'a partition has just begun, and member a has not noticed that its peer connections are dead',
    says: { members: 'fail', leader: 'fail' },
    evidence: ['b1', 'c1'].reduce(
      (evidence, id) => stillConnected(evidence, id, null),
      timedOut(clusterOf({ a: 'up', b: 'down', c: 'down' })),
    ),
  },
  {
    what: 'member c has run out of file descriptors',
    says: { members: 'fail' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'noFiles' }),
  },
  {
    what: 'member c has a new peer address, and the others dial the old one',
    says: { 'peer-connections': 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'moved' }),
  },
  {
    what: 'members b and c have new peer addresses that the member list lacks',
    says: { 'peer-connections': 'fail', 'quorum-margin': 'fail' },
    evidence: clusterOf({ a: 'up', b: 'moved', c: 'moved' }),
  },
  {
    what: 'members b and c have new peer addresses, and member a is down',
    says: { 'peer-connections': 'fail', members: 'fail', leader: 'fail' },
    evidence: clusterOf({ a: 'down', b: 'moved', c: 'moved' }),
  },
  {
    what: 'member c is partitioned from the others',
    says: { 'peer-connections': 'fail', 'quorum-margin': 'fail', leader: 'fail' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'cutOff' }),
  },
  {
    what: 'a fourth voter was added but never started',
    says: { 'quorum-margin': 'fail', membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'unstarted' }),
  },
  {
    what: 'member c is down, and the voter that was to replace it never started',
    says: { ...margin, leader: 'fail', membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'down', d: 'unstarted' }),
  },
  {
    what: 'a second voter was added but never started',
    says: { 'quorum-margin': 'fail', leader: 'fail', membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'unstarted' }),
  },
  {
    what: 'there are two voters',
    says: { 'quorum-margin': 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up' }),
  },
  {
    what: 'a learner never started',
    says: { membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'unstartedLearner' }),
  },
  {
    what: 'a learner was never promoted',
    says: { membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'learner' }),
  },
  {
    what: 'member c was bootstrapped as a new cluster instead of joining',
    says: { outsiders: 'fail', 'quorum-margin': 'fail' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'unstarted' }, { outsiders: [outsider] }),
  },
  {
    what: 'member c was bootstrapped as a new cluster, and clients have written to it',
    says: { outsiders: 'fail', 'quorum-margin': 'fail' },
    evidence: clusterOf(
      { a: 'up', b: 'up', c: 'down' },
      { outsiders: [{ ...outsider, status: { ...outsider.status!, revision: 51 } }] },
    ),
  },
  {
    what: 'member c was restarted with --force-new-cluster, and has the newest writes',
    says: { outsiders: 'fail', 'quorum-margin': 'fail' },
    evidence: clusterOf(
      { a: 'up', b: 'up', c: 'down' },
      {
        outsiders: [
          { ...outsider, kind: 'own-list', memberId: 'c1', status: { ...outsider.status!, revision: 90_000 } },
        ],
      },
    ),
  },
  {
    what: 'two separate servers have identical IDs because both use the default configuration',
    says: { outsiders: 'fail', 'quorum-margin': 'warn' },
    evidence: clusterOf(
      { default: 'up' },
      {
        outsiders: [
          {
            ...outsider,
            kind: 'same-ids',
            memberId: 'default1',
            name: 'default',
            ownList: ['default'],
            listedAs: null,
          },
        ],
      },
    ),
  },
  {
    what: 'member d was removed, but still runs with the old member list',
    says: { outsiders: 'fail' },
    evidence: clusterOf(
      { a: 'up', b: 'up', c: 'up' },
      { outsiders: [{ ...outsider, kind: 'removed', name: 'd', listedAs: null, ownList: ['a', 'b', 'c', 'd'] }] },
    ),
  },
  {
    what: 'only the leader is reachable from this host, through a tunnel',
    says: {},
    evidence: clusterOf({ a: 'up', b: 'far', c: 'far' }),
  },
  {
    what: 'only the leader is reachable from this host, and /metrics is disabled',
    says: { members: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'far', c: 'far' }, { hasMetrics: false }),
  },
  {
    what: 'member c refuses connections, and /metrics is disabled',
    says: margin,
    evidence: clusterOf({ a: 'up', b: 'up', c: 'down' }, { hasMetrics: false }),
  },
  {
    what: 'only one follower is reachable from this host, through a tunnel',
    says: {},
    evidence: clusterOf({ a: 'far', b: 'up', c: 'far' }, { outsiders: [] }),
  },
  {
    what: 'a learner has lost its data, and panics',
    says: { members: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'learnerDown' }),
  },
  {
    what: 'two of four voters never started',
    says: { 'quorum-margin': 'fail', leader: 'fail', membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'unstarted', d: 'unstarted' }),
  },
  {
    what: 'member c is partitioned from the leader, and member b reaches both',
    says: { 'quorum-margin': 'fail', leader: 'fail' },
    evidence: withoutLink(clusterOf({ a: 'up', b: 'up', c: 'up' }), 'a1', 'c1'),
  },
  {
    what: 'two members have the same name, and one of them is down',
    says: margin,
    evidence: renamed(clusterOf({ a: 'up', b: 'up', c: 'down' }), 'b'),
  },
  {
    what: 'one of six voters is down in the middle of a migration',
    says: { members: 'fail', membership: 'warn' },
    evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'up', e: 'up', f: 'down' }),
  },
  {
    what: 'the endpoints include a new host that was bootstrapped as a separate cluster',
    says: { outsiders: 'fail' },
    evidence: clusterOf(
      { a: 'up', b: 'up', c: 'up' },
      { outsiders: [{ ...outsider, name: 'd', listedAs: null, ownList: ['d'] }] },
    ),
  },
  {
    what: 'member c was started with --force-new-cluster, and the former members are down',
    says: { members: 'fail', 'quorum-margin': 'warn' },
    evidence: clusterOf(
      { c: 'up' },
      {
        strangers: ['http://10.0.0.8:2379', 'http://10.0.0.9:2379'].map((endpoint) => ({
          endpoint,
          why: 'connection refused',
        })),
      },
    ),
  },
];
