/** Tests which findings the network probes of a cluster produce, and which conditions must not produce a finding. */
import { expect, it } from 'vitest';
import { suspectedLink } from '../../src/checks/rules/network/link-state.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import type { MemberNetwork, PeerProbe, Transfer, UrlFault } from '../../src/collect/network/network-evidence.ts';
import { judgeCluster } from '../tools/judges.ts';
import { away, healthy, newMetrics, newStatus, withAll, withDown, withLately, withMember } from './cluster-cases.ts';

const small = { count: 40, stalls: 0, fastestMs: 0.3, medianMs: 0.4, slowestMs: 2 };
const fast: Transfer = { small, large: { bytes: 32_768, ms: 1 }, sizeLimit: null };
const tcp = { rttMs: 0.3, minRttMs: 0.1, segments: 70, retransmits: 0, ackedBytes: 40_000, receiverLimitedMs: 0 };

type Change = (probes: MemberNetwork) => Partial<MemberNetwork>;
type Changes = Partial<Record<'infra1' | 'infra2' | 'infra3' | 'all', Change>>;

function probed(changes: Changes, evidence = healthy): ClusterEvidence {
  const members = evidence.members.map(({ id, name, peerUrls, clientUrls }) => {
    const plain: MemberNetwork = {
      id,
      peer: { url: peerUrls[0]!, fault: null, addresses: [], connectMs: 0.2, transfer: fast, tcp: null },
      failedClientUrls: [],
      client: { url: clientUrls[0]!, grpc: fast, failedPaths: [], losesLargeResponses: false },
      local: null,
    };
    return { ...plain, ...changes.all?.(plain), ...changes[name as keyof Changes]?.(plain) };
  });
  return { ...evidence, network: { members } };
}

const peer =
  (change: Partial<PeerProbe>): Change =>
  (probes) => ({ peer: { ...probes.peer!, ...change } });
const local: Change = () => ({ local: { listeners: [], backlogs: [] } });
const failing = (fault: UrlFault): Change => peer({ fault, connectMs: null, transfer: null });
const clientUrl =
  (fault: UrlFault): Change =>
  ({ client }) => ({ failedClientUrls: [{ url: client!.url, fault, addresses: [] }] });
const backlog =
  (counters: Partial<typeof tcp>): Change =>
  () => {
    const backlogs = [{ peerId: 'a2', queuedBytes: 900_000, intervalMs: 800, tcp: { ...tcp, ...counters } }];
    return { local: { listeners: [], backlogs } };
  };

const blackHole = peer({ transfer: { small, large: null, sizeLimit: { deliveredBytes: 1_450, lostBytes: 1_500 } } });
const stalling = { ...fast, small: { ...small, stalls: 8, slowestMs: 420 } };
const lossy = peer({ transfer: stalling, tcp: { ...tcp, retransmits: 8 } });
const starved = peer({ transfer: stalling, tcp });
const narrow = peer({ transfer: { ...fast, large: { bytes: 32_768, ms: 600 } } });
const distant = {
  ...fast,
  small: { ...small, stalls: 17, fastestMs: 120, medianMs: 121, slowestMs: 125 },
  large: { bytes: 32_768, ms: 370 },
};
const far = peer({ connectMs: 120, transfer: distant });
const erratic = peer({ connectMs: 300, transfer: { ...fast, small: { ...small, fastestMs: 290, medianMs: 450 } } });
const hangs: Change = ({ client }) => ({ client: { ...client!, failedPaths: [{ path: '/version', status: null }] } });

it.each<[string, Changes]>([
  ['nothing is wrong', { infra1: local }],
  ['this host is far from all members', { all: far }],
  ['the link of this host loses packets', { all: lossy }],
  ['the link of this host has low bandwidth', { all: narrow }],
  ['this process stalls', { all: starved }],
  ['this process is slow for every member, also the local one', { all: far, infra1: local }],
  ['this process waits for a CPU while it probes one member', { infra1: local, infra3: erratic }],
  ['a firewall admits only members to the peer ports', { all: failing('dropped') }],
  ['the peer ports trust another CA', { all: failing('tls-alert'), infra1: local }],
  ['a client URL is behind NAT', { infra1: clientUrl('dropped') }],
  ['one connection took long to open', { infra1: local, infra2: peer({ connectMs: 300 }) }],
  ['a peer is slow to read from its socket', { infra1: backlog({ receiverLimitedMs: 700 }) }],
  ['a fast link is busy', { infra1: backlog({ ackedBytes: 80e6 }) }],
])('the network probes report no problem if %s', (_, changes) => {
  expect(judgeCluster(probed(changes)).causes).toEqual([]);
});

it.each<[string, string, string[], Changes]>([
  [
    'large packets from one member to both others are lost',
    'path-mtu',
    ['infra1', 'infra2', 'infra3'],
    { infra1: local, infra2: blackHole, infra3: blackHole },
  ],
  ['the TLS handshake with one member is lost', 'path-mtu', ['infra3'], { infra3: failing('handshake-lost') }],
  ['requests to one member stall with TCP retransmits', 'packet-loss', ['infra2'], { infra2: lossy }],
  ['a large transfer to one member is slow', 'low-bandwidth', ['infra2'], { infra2: narrow }],
  [
    'data queues up on the connection between two members',
    'low-bandwidth',
    ['infra1', 'infra2'],
    { infra1: backlog({}) },
  ],
  [
    'the TCP round trip to one member grows to 900 ms',
    'low-bandwidth',
    ['infra2'],
    { infra1: local, infra2: peer({ tcp: { ...tcp, rttMs: 900 } }) },
  ],
  ['every round trip to one member takes 120 ms', 'slow-network', ['infra3'], { infra1: local, infra3: far }],
  [
    'round trips to one member behind a proxy take 120 ms',
    'slow-network',
    ['infra3'],
    { infra1: local, infra3: peer({ transfer: distant, tcp }) },
  ], // behind a proxy
  ['requests to one member stall without TCP retransmits', 'slow-member', ['infra2'], { infra2: starved }],
  ['packets to one peer port are dropped', 'peer-port-unreachable', ['infra3'], { infra3: failing('dropped') }],
  [
    'an advertised client URL refuses connections',
    'wrong-client-url',
    ['infra1'],
    { all: local, infra1: clientUrl('refused') },
  ],
  ['GET /version hangs on one member', 'http-not-served', ['infra2'], { infra2: hangs }],
])('if %s, the network probes report "%s" on the members %j', (_, trouble, members, changes) => {
  expect(judgeCluster(probed(changes)).causes).toMatchObject([{ trouble, members }]);
});

it('a full conntrack table is a cause only if packets were dropped', () => {
  const evidence = probed({ infra1: local });
  const causes = (drops: number) =>
    judgeCluster({ ...evidence, network: { ...evidence.network!, conntrack: { count: 1e3, max: 1e3, drops } } }).causes;
  expect([causes(0), causes(9)]).toMatchObject([[], [{ trouble: 'conntrack-full' }]]);
});

it('a firewall that drops packets to the client port is a confirmed cause', () => {
  const evidence = withMember(2, () => away);
  const { causes } = judgeCluster(probed({ infra3: clientUrl('dropped') }, evidence));
  expect(causes).toMatchObject([{ trouble: 'wrong-client-url', members: ['infra3'], confidence: 'confirmed' }]);
});

const slowTrips = withAll((member) => {
  const roundTrip = { count: 500, usualMs: 250, p99Ms: 300 };
  return newMetrics({ peers: member.metrics.value!.peers.map((each) => ({ ...each, roundTrip })) })(member);
});

it.each<[string, Changes, boolean]>([
  ['advised if the probes find a slow link', { infra1: local, infra3: far }, true],
  ['not advised if the probes find a slow member', { infra1: local, infra3: starved }, false],
  ['not advised if the link is fast again', { infra1: local }, false],
])('with slow peer round trips, raising the election timeout is %s', (_, changes, isAdvised) => {
  const { findings } = judgeCluster(probed(changes, slowTrips));
  expect(findings.some(({ remedy }) => remedy?.includes('--election-timeout'))).toBe(isAdvised);
  expect(findings.find(({ id }) => id === 'slow-network')!.status).toBe(isAdvised ? 'warn' : 'pass');
});

it('a member that cannot dial its peers is the cause of its broken links, unless it has just started', () => {
  const causesAfter = (uptimeSeconds: number) =>
    judgeCluster(
      withMember(2, (member) => {
        const peers = member.metrics.value!.peers.map((each) => ({ ...each, connected: false, cut: true }));
        return newMetrics({ peers, uptimeSeconds })(member);
      }),
    ).causes;
  expect(causesAfter(60)).toMatchObject([{ id: 'one-way-link', explains: ['one-way-link', 'peer-links'] }]);
  expect(causesAfter(3)).toEqual([]);
});

it('without a leader, closed peer ports are blamed only from the host of a member', () => {
  const leaderless = withAll(() => newStatus({ leaderId: null }));
  const seen = (changes: Changes) =>
    judgeCluster(probed(changes, leaderless)).findings.find(({ id }) => id === 'leader')!.evidence;
  for (const fault of ['dropped', 'unresolved'] as const) {
    expect(seen({ all: failing(fault) })).not.toMatch(/firewall|DNS/);
    expect(seen({ all: failing(fault), infra1: local })).toMatch(/firewall|DNS/);
  }
});

it('an MTU fault on every link from a host outside the cluster is attributed to that host', () => {
  const elections = withAll(newMetrics({ leaderChanges: 900 }));
  const { causes, findings } = judgeCluster(probed({ all: blackHole }, elections));
  expect(causes).toMatchObject([{ id: 'elections' }, { id: 'path-mtu', members: [], explains: ['path-mtu'] }]);
  expect(findings.find(({ id }) => id === 'path-mtu')!.remedy).toContain("the MTU of that host's interface");
});

const jitter = withAll((member) => {
  const roundTrip = { count: 500, usualMs: 1, p99Ms: 400 };
  return newMetrics({ peers: member.metrics.value!.peers.map((each) => ({ ...each, roundTrip })) })(member);
});

it.each<[string, Changes, ClusterEvidence, boolean]>([
  ['not reported if it is measured only from outside the cluster', {}, healthy, false],
  ['reported if it is measured from outside the cluster, and etcd measures delays too', {}, jitter, true],
  ['reported if it is measured from the host of a member', { infra1: local }, healthy, true],
])('heavy packet loss to one member, with slight loss to another, is %s', (_, changes, evidence, isFound) => {
  const slight = peer({ transfer: stalling, tcp: { ...tcp, retransmits: 1 } });
  const { causes } = judgeCluster(probed({ ...changes, infra2: lossy, infra3: slight }, evidence));
  expect(causes.some(({ id }) => id === 'packet-loss')).toBe(isFound);
});

it('the disk is not blamed if the member also stalls on trivial requests', () => {
  const { causes } = judgeCluster(probed({ infra2: starved }, withLately([[10, 10]], [[600, 10]], [[10, 10]])));
  expect(causes).toMatchObject([{ trouble: 'slow-sync', confidence: 'unknown' }]);
});

it.each([
  [
    'a gRPC gateway that rejects a client certificate for its common name is reported as that problem',
    'gateway-common-name',
    'gateway-common-name',
  ],
  [
    'an HTTP rejection whose reason is unknown to this version is reported as "http-not-served"',
    'of-a-later-version',
    'http-not-served',
  ],
])('%s', (_, problem, trouble) => {
  const failedPaths = [{ path: '/v3/maintenance/status', status: 400, problem }];
  const { causes } = judgeCluster(probed({ all: ({ client }) => ({ client: { ...client!, failedPaths } }) }));
  expect(causes).toMatchObject([{ trouble }]);
});

const electing = withAll(newMetrics({ leaderChanges: 900 }));

it.each([
  ['explains elections if it flaps during the check', true, 'link-down'],
  ['does not explain elections if it is stable during the check', false, 'elections'],
])('a network interface that has lost its carrier %s', (_, hasChanged, trouble) => {
  const link = { device: 'eth0', hasCarrier: true, carrierLosses: 9, hasChanged };
  expect(judgeCluster(probed({ infra1: () => ({ link }) }, electing)).causes).toMatchObject([{ trouble }]);
});

it.each<[string, (from: string, to: string) => boolean, boolean]>([
  [
    'suspected if only the connections of that member break, in both directions',
    (from, to) => from === 'a3' || to === 'a3',
    true,
  ],
  ['not suspected if only its peers count disconnects, as after a restart', (_, to) => to === 'a3', false],
  ['not suspected if all connections between members break', () => true, false],
])("from the peer disconnect counters, a member's network link is %s", (_, breaks, expected) => {
  const evidence = withAll(({ id, metrics }) => {
    const lost = metrics.value!.peers.filter((each) => breaks(id, each.id));
    const text = lost.map((each) => `etcd_network_disconnected_peers_total{Remote="${each.id}"} 8\n`).join('');
    return { scrapes: [{ atMs: 0, text }] };
  });
  expect(suspectedLink(evidence) !== null).toBe(expected);
});

it('a deposed leader is not reported as following itself', () => {
  const { findings } = judgeCluster(withMember(1, () => newStatus({ leaderId: 'a2', term: 3 })));
  expect(findings.find(({ id }) => id === 'leader')!.evidence.match(/infra2/g)).toHaveLength(1);
});

it.each([
  ['reported as having another CA if the key IDs differ', '02', true],
  ['not reported as having another CA if the key IDs are equal', '01', false],
])('a member that is down, and whose CA has the same name as that of its peers, is %s', (_, key, expected) => {
  const evidence = withDown(healthy, 2);
  const usual = { ...healthy.members[0]!.certificates[0]!, port: 'peer', issuer: 'CN=ca' } as const;
  const members = evidence.members.map((each, i) => ({
    ...each,
    certificates: [{ ...usual, issuerKeyId: i === 2 ? key : '01' }],
  }));
  expect(judgeCluster({ ...evidence, members }).causes[0]!.trouble === 'certificate-ca').toBe(expected);
});

it('a leader that has stepped down is not reported as partitioned from itself', () => {
  const { findings } = judgeCluster(withMember(0, () => newStatus({ leaderId: null, term: 5 })));
  expect(findings.find(({ id }) => id === 'leader')!.trouble).toBe('no-leader');
});

it('member statuses from before an election are not mistaken for a partition', () => {
  const evidence = withAll(({ id }) => newStatus(id === 'a2' ? { term: 5 } : { leaderId: null }));
  expect(judgeCluster(evidence).causes).toEqual([]);
});
