/**
 * Tests the diagnosis of a member's process and host. In these tests, resource measurements are available for infra2, a
 * follower.
 */
import { describe, expect, it } from 'vitest';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import { describeShortage } from '../../src/checks/rules/disk/disk-space.ts';
import { planFollowUps } from '../../src/checks/rules/follow-ups/plan.ts';
import type { ClusterEvidence, MemberEvidence } from '../../src/collect/cluster-evidence.ts';
import type { LocalMemberEvidence, MemberArtifacts } from '../../src/collect/member-artifacts.ts';
import {
  isShortOfMemory,
  type Neighbour,
  type ResourceEvidence,
  shortageOf,
  type VolumeEvidence,
} from '../../src/collect/resources/resource-evidence.ts';
import { found } from '../../src/collect/seen.ts';
import { judgeCluster, judgeSilence } from '../tools/judges.ts';
import { healthy, newMetrics, newStatus, withAll, withDown, withLately, withMember } from './cluster-cases.ts';

const [mib, gib] = [2 ** 20, 2 ** 30];
const volume: VolumeEvidence = {
  ...{ mountPoint: '/var', isReadOnly: false, totalBytes: 100 * gib, freeBytes: 50 * gib },
  ...{ inodes: 1e6, freeInodes: 9e5, consumers: [] },
};
const calm = {
  ...{ pid: 7, seconds: 2, uptimeSeconds: 600, owner: { kind: 'pod', name: 'kube-system/etcd-infra2' } },
  threads: { count: 10, halt: null, stuck: null, blockedShare: 0, limit: null },
  cpu: {
    ...{ usedCores: 0.05, waitingThreads: 0.01, delayMs: 0.1, cpus: 2, busyShare: 0.2, stealShare: 0 },
    ...{ nice: 0, weightShare: 1, quota: null, neighbours: [] },
  },
  memory: {
    ...{ residentBytes: 300 * mib, anonymousBytes: 200 * mib, swappedBytes: 0, majorFaultsPerSec: 0 },
    ...{ hostBytes: 8 * gib, hostAvailableBytes: 4 * gib, limit: null, neighbours: [] },
  },
  disk: { device: 'sda', busyShare: 0.1, bytesPerSec: mib, ownBytesPerSec: mib / 2, throttle: null, neighbours: [] },
  volumes: [volume],
  descriptors: { open: 90, max: 65_536 },
} as const satisfies ResourceEvidence;

const neighbour = (amount: number): Neighbour[] => [
  { name: 'rsync', pid: 9, processes: 1, owner: { kind: 'pod', name: 'payroll/backup' }, amount },
];
const changed =
  <Key extends 'cpu' | 'memory' | 'disk' | 'threads'>(key: Key) =>
  (change: Partial<NonNullable<ResourceEvidence[Key]>>): ResourceEvidence => ({
    ...calm,
    [key]: { ...calm[key], ...change },
  });
const [cpu, memory, disk, threads] = [changed('cpu'), changed('memory'), changed('disk'), changed('threads')];

const quota = (throttled: number, earlier = 0) =>
  cpu({
    quota: {
      cores: 0.02,
      periods: 20,
      throttled,
      total: { periods: 1_000, throttled: earlier },
      file: 'cpu.max',
      neighbours: [],
    },
  });
const limit = { bytes: 400 * mib, anonymousBytes: 210 * mib, hits: 0, oomKills: 0, file: 'memory.max', neighbours: [] };
const starved = cpu({ usedCores: 0.02, waitingThreads: 3, delayMs: 20, busyShare: 1, neighbours: neighbour(1.9) });
const crowded = cpu({ usedCores: 0.13, waitingThreads: 1.3, delayMs: 0.7, busyShare: 1, neighbours: neighbour(1.5) });
const busyDisk = disk({ busyShare: 0.98, bytesPerSec: 200 * mib, neighbours: neighbour(190 * mib) });
const throttle = (used: number) => disk({ throttle: { kind: 'wiops', max: 20, used, file: 'io.max', neighbours: [] } });

const kills = { count: 3, last: { ageSeconds: 9, of: 'cgroup', limitBytes: gib, anonymousBytes: gib } } as const;

const fsyncs = (ms: number) => withLately([[10, 10]], [[10 * ms, 10]], [[10, 10]]);
const slowTrips = withMember(0, (member) => {
  const roundTrip = { count: 500, usualMs: 256, p99Ms: 900 };
  return newMetrics({
    peers: member.metrics.value!.peers.map((peer) => (peer.id === 'a2' ? { ...peer, roundTrip } : peer)),
  })(member);
});
const read = { outcome: 'answered', ms: 400, why: null } as const;
const slowReads = withMember(1, () => ({ reads: found({ linearizable: read, serializable: read }) }));
const down = withDown(healthy, 1);

function at(evidence: ClusterEvidence, change: Partial<MemberEvidence>, place = 1): ClusterEvidence {
  return { ...evidence, members: evidence.members.map((each, i) => (i === place ? { ...each, ...change } : each)) };
}
const hanging = at(down, { takesConnections: true });

// prettier-ignore
it.each<[string, ClusterEvidence, ResourceEvidence, string[][]]>([
  ['reports nothing when nothing is wrong', healthy, calm, []],
  ['attributes slow peer round trips to CPU throttling', slowTrips, quota(19), [['cpu-quota', 'round-trip']]],
  ['attributes slow fsyncs to CPU throttling', fsyncs(60), quota(8), [['cpu-quota', 'wal-fsync-latency']]],
  ['reports nearly constant CPU throttling even without a symptom', healthy, quota(19), [['cpu-quota']]],
  ['ignores brief CPU throttling without a symptom', healthy, quota(6), []],
  ['does not attribute slow fsyncs to a CPU quota that is never reached', fsyncs(60), quota(0), [['wal-fsync-latency']]],
  ['reports slow fsyncs separately from CPU throttling that happened only before the check', fsyncs(60), quota(0, 100), [['wal-fsync-latency'], ['cpu-quota']]],
  ['attributes slow fsyncs to another process that takes the CPU', fsyncs(60), starved, [['cpu-contention', 'wal-fsync-latency']]],
  ['ignores CPU starvation without a symptom', healthy, starved, []],
  ['does not attribute slow fsyncs to a host that is merely busy', fsyncs(60), crowded, [['wal-fsync-latency']]],
  ['reports CPU contention when reads are slow and CPU steal is high', slowReads, cpu({ stealShare: 0.6 }), [['cpu-contention']]],
  ['attributes a hanging member to CPU starvation', hanging, starved, [['cpu-contention', 'quorum-margin', 'members']]],
  ['attributes slow fsyncs to another process that saturates the disk', fsyncs(60), busyDisk, [['other-writers', 'wal-fsync-latency']]],
  ['attributes slow fsyncs to another process that writes in bursts', fsyncs(60), disk({ ...busyDisk.disk, busyShare: 0.4 }), [['other-writers', 'wal-fsync-latency']]],
  ['ignores a busy disk whose fsyncs are fast', slowReads, busyDisk, []],
  ['reports only slow fsyncs when a busy disk has no other writers', fsyncs(60), disk({ busyShare: 1 }), [['wal-fsync-latency']]],
  ['attributes slow fsyncs to an I/O limit that is reached', fsyncs(60), throttle(20), [['io-throttled', 'wal-fsync-latency']]],
  ['does not attribute slow fsyncs to an I/O limit that is far from reached', fsyncs(60), throttle(2), [['wal-fsync-latency']]],
  ['reports memory pressure when the member thrashes at its memory limit', slowReads, memory({ majorFaultsPerSec: 90, limit: { ...limit, hits: 9 } }), [['memory-pressure']]],
  ['reports memory pressure when the member swaps', slowReads, memory({ majorFaultsPerSec: 90, swappedBytes: 100 * mib }), [['memory-pressure']]],
  ['ignores page faults from reading a cold database', slowReads, memory({ majorFaultsPerSec: 900 }), []],
  ['ignores a page cache that fills the memory limit', slowReads, memory({ limit: { ...limit, hits: 900 } }), []],
  ['reports memory pressure when the member was OOM-killed', healthy, memory({ limit: { ...limit, oomKills: 2 } }), [['memory-pressure']]],
  ['reports memory pressure when the member has restarted after an OOM kill', healthy, { ...calm, kills }, [['memory-pressure']]],
  ['ignores the OOM kill of another process', healthy, memory({ anonymousBytes: mib, limit: { ...limit, oomKills: 2 } }), []],
  ['reports a nearly exhausted thread limit', healthy, threads({ limit: { file: 'pids.max', used: 19, max: 20 } }), [['thread-limit']]],
  ['reports a volume without free inodes', healthy, { ...calm, volumes: [{ ...volume, freeInodes: 0 }] }, [['few-inodes']]],
])('the diagnosis of the resources of a member %s', (_, evidence, resources, expected) => {
  const { causes } = judgeCluster(at(evidence, { resources }));
  expect(causes.map(({ explains }) => explains)).toEqual(expected);
});

it('raising timeouts is not advised for a CPU-throttled member', () => {
  const { causes, findings } = judgeCluster(at(slowTrips, { resources: quota(19) }));
  expect(causes).toMatchObject([{ trouble: 'cpu-quota', members: ['infra2'], confidence: 'confirmed' }]);
  expect(findings.find(({ id }) => id === 'round-trip')).toMatchObject({ status: 'warn', remedy: null });
});

it("one member's resources are not blamed for another member's symptoms", () => {
  for (const evidence of [fsyncs(60), slowTrips]) {
    const { causes } = judgeCluster(at(evidence, { resources: quota(19) }, 2));
    expect(causes.find(({ id }) => id === 'cpu-quota')!.explains).toEqual(['cpu-quota']);
  }
});

const remedyOf = (id: string, evidence: ClusterEvidence) =>
  judgeCluster(evidence).findings.find((finding) => finding.id === id)!.remedy;

it.each<[string, ResourceEvidence, string]>([
  ['its own', memory({ limit: { ...limit, anonymousBytes: 399 * mib } }), 'resources.limits.memory'],
  [
    'that of a parent cgroup',
    memory({ limit: { ...limit, anonymousBytes: 399 * mib, isShared: true } }),
    'parent cgroup',
  ],
  [
    'that of a parent cgroup, after an OOM kill',
    { ...memory({ limit: { ...limit, bytes: gib, isShared: true } }), kills },
    'parent cgroup',
  ],
  [
    'not the limit that caused the OOM kill',
    { ...memory({ limit: { ...limit, isShared: true } }), kills },
    'has been raised',
  ],
])("the remedy says where to raise a member's memory limit if the limit is %s", (_, resources, advice) => {
  expect(remedyOf('memory-pressure', at(healthy, { resources }))).toContain(advice);
});

it.each([
  ['/var/lib/etcd/member/snap/db', /^Do not restart/],
  ['/wal/0000000000000001-00000000000000a0.wal', /^Do not restart/],
  ['/var/log/etcd.log', /^Restart etcd/],
])(
  'if etcd holds the deleted file %s open on a full disk, a restart is advised only if no data would be lost',
  (path, advice) => {
    const consumers = [{ path, kind: 'deleted', amount: gib, holder: { name: 'etcd', pid: 7 } }] as const;
    const shortage = { of: 'bytes', isExhausted: true } as const;
    expect(describeShortage('infra2', { ...volume, consumers }, shortage).remedy).toMatch(advice);
  },
);

const frozen = { resources: threads({ stuck: { on: 'freeze', wchan: null } }) };

it.each<[string, ClusterEvidence]>([
  ['follows a former leader', at(healthy, { ...newStatus({ leaderId: 'a3' }), ...frozen })],
  ['has no leader', at(healthy, { ...newStatus({ leaderId: null }), ...frozen })],
  ['is the leader', at(withDown(healthy, 0), { takesConnections: true, ...frozen }, 0)],
  ['shares it with all others', withAll(() => ({ ...newStatus({ leaderId: null }), ...frozen }))],
])('the remedy is fsfreeze, not checking peer ports, if a member with a frozen file system %s', (_, evidence) => {
  const remedies = judgeCluster(evidence)
    .findings.map(({ remedy }) => remedy)
    .join(' ');
  expect(remedies).toContain('fsfreeze');
  expect(remedies).not.toContain('peer ports');
});

describe('a member that does not respond', () => {
  const beside = (change: Partial<LocalMemberEvidence>): MemberArtifacts => ({
    local: {
      members: [{ id: 'a2', name: 'infra2', startedAt: null, log: null, certificates: [], ...change }],
      others: [],
    },
  });
  const silence = {
    checkedAt: healthy.checkedAt,
    endpoints: ['http://infra2:2379'],
    why: 'timeout',
    remedy: null,
    certificate: null,
  };
  const reasonsOf = ({ causes }: ReturnType<typeof judgeCluster>) => causes[0]!.reasons?.map(({ id }) => id);

  it.each<[string, string, ResourceEvidence]>([
    ['paused if its process is stopped', 'paused', threads({ halt: { kind: 'stopped', file: null } })],
    [
      'paused if its cgroup is frozen',
      'paused',
      threads({ halt: { kind: 'frozen', file: 'cgroup.freeze' }, stuck: { on: 'disk', wchan: null } }),
    ],
    ['blocked if it waits for a frozen file system', 'blocked', threads({ stuck: { on: 'freeze', wchan: null } })],
    [
      'short of file descriptors if it uses 900 of 1,024',
      'few-descriptors',
      { ...calm, descriptors: { open: 900, max: 1_024 } },
    ],
  ])('is diagnosed as %s', (_, problem, resources) => {
    expect(reasonsOf(judgeCluster(at(hanging, { resources })))).toEqual([problem]);
    const local = beside({ resources, startedAt: healthy.checkedAt });
    expect(reasonsOf(judgeSilence({ evidence: { ...silence, kind: 'timeout' }, ...local }))).toEqual([problem]);
  });

  it('is reported as waiting for memory, not for the disk, if its kernel wait channel shows that', () => {
    const resources = threads({ stuck: { on: 'disk', wchan: 'mem_cgroup_oom_synchronize' } });
    expect(judgeCluster(at(hanging, { resources })).causes[0]!.words).toContain('blocked waiting for memory');
  });

  it.each([
    ['diagnosed as out of memory if OOM kills were logged', kills, ['out-of-memory']],
    ['not diagnosed as out of memory merely because its database exceeds its memory limit', null, undefined],
  ])('is %s', (_, logged, expected) => {
    const local = beside({
      exit: { kills: logged, podKills: 0, limit: { bytes: mib, file: 'etcd.yaml' }, databaseBytes: gib },
    });
    expect(reasonsOf(judgeCluster(down, undefined, null, local))).toEqual(expected);
    expect(reasonsOf(judgeSilence({ evidence: { ...silence, kind: 'refused' }, ...local }))).toEqual(expected);
  });

  it.each<[string, Partial<VolumeEvidence>, string[] | undefined]>([
    ['explained by a full disk if 1 MiB is free', { freeBytes: mib }, ['disk-full']],
    ['explained by a full disk if no inode is free', { freeInodes: 0 }, ['disk-full']],
    ['explained by a read-only file system', { isReadOnly: true }, ['read-only-disk']],
    ['not explained by a full disk if 1 GiB is free', { freeBytes: gib }, undefined],
  ])('is %s', (_, change, expected) => {
    const local = beside({ volumes: [{ ...volume, ...change }] });
    expect(reasonsOf(judgeCluster(down, undefined, null, local))).toEqual(expected);
    expect(reasonsOf(judgeSilence({ evidence: { ...silence, kind: 'refused' }, ...local }))).toEqual(expected);
  });
});

it('a member is short of memory near its cgroup limit, or when the host has little memory available', () => {
  const cases = [
    calm,
    memory({ limit: { ...limit, anonymousBytes: 390 * mib } }),
    memory({ hostAvailableBytes: 99 * mib }),
  ];
  expect(cases.map(isShortOfMemory)).toEqual([false, true, true]);
});

it.each([
  ['sent to a follower if the members have enough memory', calm, { followerId: expect.any(String) as string }],
  [
    'not sent while the members are swapping',
    memory({ swappedBytes: 100 * mib, majorFaultsPerSec: 5_000 }),
    { obstacle: 'memory-pressure' },
  ],
])('extra diagnostic reads are %s', (_, resources, plan) => {
  const members = healthy.members.map((member) => ({ ...member, resources }));
  expect(planFollowUps({ ...healthy, members }, { isSwitchedOff: false })).toMatchObject(plan);
});

it('a bundle contains no names of pods, files or clients', () => {
  const resources: ResourceEvidence = {
    ...starved,
    volumes: [
      {
        ...volume,
        consumers: [
          { path: '/var/payroll.csv', kind: 'other', amount: 1 },
          { path: '/payroll/member/snap/db', kind: 'deleted', amount: 1 },
        ],
      },
    ],
    descriptors: { open: 900, max: 1_024, holder: { address: '10.9.8.7', program: null, connections: 800 } },
  };
  const bundled = JSON.stringify(forOthers({ cluster: at(healthy, { resources }), host: null }));
  expect(bundled).not.toMatch(/payroll|10\.9\.8\.7/);
  expect(bundled).toContain('rsync');
  expect(bundled).toContain('/member/snap/db');
});

describe('a resource that could not be read', () => {
  const judged = (evidence: ClusterEvidence) => {
    const { findings, meaning } = judgeCluster(evidence);
    return { meaning, finding: (id: string) => findings.find((each) => each.id === id) };
  };

  it.each<[string, Partial<MemberEvidence>, string[]]>([
    ['the CPU and memory cgroups', { resources: calm, unread: ['cpu', 'memory'] }, ['cpu-quota', 'memory-pressure']],
    ['the I/O and PID cgroups', { resources: calm, unread: ['blkio', 'pids'] }, ['io-throttled', 'thread-limit']],
    [
      'the file system of the member',
      { resources: { ...calm, disk: null, volumes: [] }, unread: ['files'] },
      ['few-inodes', 'other-writers'],
    ],
    ['the whole etcd process', { unread: ['process'] }, ['cpu-quota', 'cpu-contention', 'few-inodes']],
  ])('has its checks skipped, and the headline names the member, if it is %s', (_, change, ids) => {
    const evidence = at(healthy, change);
    const { meaning, finding } = judged(evidence);
    expect(ids.map((id) => finding(id)?.status)).toEqual(ids.map(() => 'skip'));
    expect(meaning).toContain('infra2');
    const shared = forOthers({ cluster: evidence, host: null });
    expect(shared).toHaveProperty('cluster.members.1.unread', change.unread);
  });

  it('is still mentioned when the same check passes for another member', () => {
    const { finding } = judged(at(at(healthy, { resources: calm, unread: ['cpu'] }), { resources: calm }, 0));
    expect(finding('cpu-quota')).toMatchObject({ status: 'pass', members: ['infra1'] });
    expect(finding('cpu-quota')!.evidence).toContain('infra2');
  });

  it('does not hide a problem that was measured', () => {
    const { finding } = judged(at(healthy, { resources: memory({ hostAvailableBytes: mib }), unread: ['memory'] }));
    expect(finding('memory-pressure')?.status).toBe('warn');
  });

  it('such as a disk without I/O statistics has its check skipped', () => {
    expect(judged(at(healthy, { resources: { ...calm, disk: null } })).finding('other-writers')?.status).toBe('skip');
  });
});

describe('CPU pressure below the threshold for starvation', () => {
  const pressed: ResourceEvidence = { ...cpu({ delayMs: 3 }), pressure: { cpu: { of: 'host', share: 0.8 } } };

  it.each<[string, Partial<MemberEvidence>, boolean]>([
    ['ruled out as the cause of slow applies on an idle host', { resources: calm }, true],
    ['not ruled out as the cause of slow applies if PSI shows pressure', { resources: pressed }, false],
    ['not ruled out as the cause of slow applies on a busy host without PSI', { resources: crowded }, false],
    ['not ruled out as the cause of slow applies on a host that was not measured', {}, false],
  ])('is %s', (_, change, expected) => {
    const scrapes = [0, 50].map((count, i) => ({ atMs: i * 1e3, text: `etcd_server_slow_apply_total ${count}\n` }));
    const [cause] = judgeCluster(at(fsyncs(1), { scrapes, ...change })).causes;
    expect(cause!.ruledOut!.some(({ trouble }) => trouble === 'cpu')).toBe(expected);
  });

  it('leaves the cause of slow fsyncs unknown, unless they are too slow for CPU pressure to explain', () => {
    const causes = [30, 300].map((ms) => judgeCluster(at(fsyncs(ms), { resources: pressed })).causes[0]);
    expect(causes).toMatchObject([
      { trouble: 'slow-sync', confidence: 'unknown' },
      { trouble: 'slow-disk', confidence: 'confirmed' },
    ]);
  });

  it('is no reason to raise the timeouts', () => {
    expect(remedyOf('round-trip', at(slowTrips, { resources: pressed }))).not.toContain('--election-timeout');
  });
});

it('a small volume is short of space before it is 90% full', () => {
  const shortages = [mib, 30 * mib].map((unit) =>
    shortageOf({ ...volume, totalBytes: 1e3 * unit, freeBytes: 155 * unit }),
  );
  expect(shortages).toEqual([{ of: 'bytes', isExhausted: false }, null]);
});
