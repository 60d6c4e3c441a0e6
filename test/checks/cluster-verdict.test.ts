import { describe, expect, it } from 'vitest';
import { backupChecks } from '../../src/checks/backup/backup-checks.ts';
import { profileNamed, profiles } from '../../src/checks/profiles.ts';
import { clusterChecks } from '../../src/checks/rules/cluster-checks.ts';
import { historyChecks } from '../../src/checks/rules/history-checks.ts';
import { cpu } from '../../src/checks/rules/resources/cpu-headroom.ts';
import { objectSize } from '../../src/checks/rules/space/contents.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { renderAnswer } from '../../src/report/answer-text.ts';
import { judgeCluster } from '../tools/judges.ts';
import { clientCases } from './client-cases.ts';
import { clusterCases, healthy, newMetrics, newStatus, service, withAll, withMember } from './cluster-cases.ts';
import { quorumCases } from './quorum-cases.ts';

function troubles(evidence: ClusterEvidence): Record<string, string> {
  const { findings } = judgeCluster(evidence);
  return Object.fromEntries(
    findings.filter(({ status }) => status !== 'pass' && status !== 'skip').map(({ id, status }) => [id, status]),
  );
}

describe('a healthy cluster', () => {
  it('is reported in one line, with exit code 0', () => {
    const verdict = judgeCluster(healthy);
    expect(verdict).toMatchObject({ verdict: 'PASS', exitCode: 0, causes: [] });
    expect(renderAnswer(verdict, { width: 100, all: false })).toMatch(
      /^PASS {2}healthy: 3 members of etcd 3\.5\.30, infra1 leads; \d+ checks passed\n$/,
    );
  });

  it('reports how many leader changes were not counted as elections', () => {
    const moved = withAll(newMetrics({ leaderChanges: 4, service: { ...service, leaderMoves: 1 } }));
    const elections = judgeCluster(moved).findings.find(({ id }) => id === 'elections');
    expect(elections?.evidence).toMatch(/saw 0 leader changes .* not counting 3 /);
  });
});

describe('a fourth voting member', () => {
  const startedAgo = (uptimeSeconds: number): ClusterEvidence => {
    const fourth = {
      ...healthy.members[2]!,
      id: 'a4',
      name: 'infra4',
      ...newMetrics({ uptimeSeconds })(healthy.members[2]!),
    };
    return { ...healthy, members: [...healthy.members, fourth] };
  };
  const membershipOf = (evidence: ClusterEvidence) =>
    judgeCluster(evidence).findings.find(({ id }) => id === 'membership');

  it('passes if it started recently, as during a member replacement', () => {
    expect(membershipOf(startedAgo(60))).toMatchObject({ status: 'pass', evidence: '4 voting members' });
  });

  it('is a warning about an even number of voters after an hour', () => {
    expect(membershipOf(startedAgo(3_600))).toMatchObject({
      status: 'warn',
      trouble: 'even-voters',
    });
  });
});

describe('the advice on upgrading from 3.5 to 3.6', () => {
  const of = (version: string, first = version): ClusterEvidence => {
    const all = withAll(() => newStatus({ version }));
    return { ...all, members: [{ ...all.members[0]!, ...newStatus({ version: first }) }, ...all.members.slice(1)] };
  };

  it.each([
    ['tells a 3.5.25 cluster to upgrade to 3.5.26 first', '3.5.25', /all members need 3\.5\.26/],
    ['is not printed for a 3.5.26 cluster', '3.5.26', /^[^\n]*\n$/],
    ['tells a 3.5.9 cluster to upgrade to 3.5.26 first', '3.5.9', /all members need 3\.5\.26/],
    ['is not printed for a 3.6.4 cluster', '3.6.4', /^[^\n]*\n$/],
  ])('%s', (_, version, says) => {
    expect(renderAnswer(judgeCluster(of(version)), { width: 100, all: false })).toMatch(says);
  });

  it('tells a partly upgraded cluster to bring old 3.5 members to 3.5.26 before finishing', () => {
    const remedyOf = (evidence: ClusterEvidence): string =>
      judgeCluster(evidence).findings.find(({ id }) => id === 'membership')!.remedy!;
    expect(remedyOf(of('3.5.17', '3.6.4'))).toMatch(/^First upgrade every 3\.5 member to 3\.5\.26/);
    expect(remedyOf(of('3.5.30', '3.6.4'))).toBe('Finish the upgrade.');
  });
});

describe('the diagnosis of a cluster', () => {
  it.each([...clusterCases, ...quorumCases, ...clientCases])(
    'for the scenario $what warns or fails in exactly these checks: $says',
    ({ says, evidence }) => {
      expect(troubles(evidence)).toEqual(says);
      const { causes, exitCode } = judgeCluster(evidence);
      expect(exitCode).toBe(Object.values(says).includes('fail') ? 1 : 0);
      expect(causes.flatMap(({ explains }) => explains).sort()).toEqual(Object.keys(says).sort());
    },
  );

  it.each(clientCases)(
    'for the scenario $what describes the first cause with the expected details, or reports no cause',
    ({ evidence, facts = /^$/ }) => {
      expect(judgeCluster(evidence).causes[0]?.words ?? '').toMatch(facts);
    },
  );

  it.each([
    ['member c of three is down', 'members', ['c']],
    ['member c of five is down', 'members', ['c']],
    ['member c is down, and the voter that was to replace it never started', 'members', ['c', 'http://10.0.0.4:2380']],
    ['member c has a new peer address, and the others dial the old one', 'peer-connections', ['c']],
    ['member c was bootstrapped as a new cluster instead of joining', 'outsiders', ['http://10.0.0.3:2380']],
    ['there are two voters', 'quorum-margin', []],
    ['a member is corrupt', 'corruption', ['infra2']],
    ['uncompacted revisions bring the database close to its quota', 'space-quota', []],
    ["a follower's disk is slow", 'wal-fsync-latency', ['infra3']],
    ['the applied index of a member is stalled far behind the others', 'member-behind', ['infra3']],
    ['clients authenticate for every second request', 'logins', []],
  ])(
    'for the scenario "%s" names the check "%s" as the first cause, with the affected members %j',
    (name, id, members) => {
      const { evidence } = [...clusterCases, ...quorumCases, ...clientCases].find(({ what }) => what === name)!;
      expect(judgeCluster(evidence).causes[0]).toMatchObject({ id, members });
    },
  );

  it('is tested with at least one failing case for every check', () => {
    const failed = new Set([...clusterCases, ...quorumCases, ...clientCases].flatMap(({ says }) => Object.keys(says)));
    const checks = [...clusterChecks(profiles.etcd), ...historyChecks(profiles.etcd), ...backupChecks, cpu, objectSize];
    expect(checks.map(({ id }) => id).filter((id) => !failed.has(id))).toEqual([]);
  });
});

it('the fsync latency limit comes from the selected profile', () => {
  const slow = clusterCases.find(({ what }) => what.startsWith("a follower's disk"))!.evidence; // 38 ms
  const statuses = ['etcd', 'cloud', 'alerts'].map((name) => judgeCluster(slow, profileNamed(name)).verdict);
  expect(statuses).toEqual(['WARNING', 'WARNING', 'PASS']);
  const { findings } = judgeCluster(slow, profiles.cloud);
  expect(findings.find(({ id }) => id === 'wal-fsync-latency')).toMatchObject({
    source: profiles.cloud.fsync.source,
    threshold: 'p99 of 20 ms, over at least 1,000 since the start',
  });
});

it('the remedy for a stale alarm is only to disarm it, unless the member that raised it may still be full', () => {
  const left = { ...healthy, alarms: found([{ memberId: 'a2', name: 'NOSPACE' }]) };
  const advice = (evidence: ClusterEvidence): string =>
    judgeCluster(evidence)
      .findings.filter(({ id }) => id === 'alarms')
      .flatMap(({ commands }) => commands)
      .join('\n');
  expect(judgeCluster(left).causes[0]).toMatchObject({ trouble: 'alarm-left' });
  expect(advice(left)).toMatch(/^.*etcdctl alarm disarm$/);
  const away = { status: unseen('connection refused'), later: null };
  const members = healthy.members.map((member) => (member.id === 'a2' ? { ...member, ...away } : member));
  expect(advice({ ...left, members })).toContain('compact');
});

it('no defragmentation is advised while a member is down', () => {
  const roomy = (evidence: ClusterEvidence): ClusterEvidence => ({
    ...evidence,
    members: evidence.members.map((member) => {
      const sizes = { dbSizeBytes: 900 * 2 ** 20, dbSizeInUseBytes: 100 * 2 ** 20 };
      return member.later === null ? member : { ...member, later: { ...member.later, ...sizes } };
    }),
  });
  const commandsFor = (evidence: ClusterEvidence): number =>
    judgeCluster(roomy(evidence))
      .findings.find(({ id }) => id === 'fragmentation')!
      .commands.filter((command) => command.endsWith(' defrag')).length;
  expect(commandsFor(healthy)).toBe(3);
  expect(commandsFor(clusterCases.find(({ what }) => what === 'one of three members is down')!.evidence)).toBe(0);
});

it('checks whose evidence is missing are skipped, not passed', () => {
  const members = healthy.members.map((member) => ({
    ...member,
    metrics: unseen('HTTP 404'),
    hash: unseen('refused'),
  }));
  const skipped = judgeCluster({ ...healthy, members }).findings.filter(({ status }) => status === 'skip');
  expect(skipped.map(({ id }) => id)).toEqual([
    'peer-connections',
    'peer-links',
    'first-snapshot',
    'corruption',
    'quota-used',
    'history-kept',
    'refusals',
    'connections',
    'logins',
    'watchers',
    'slow-watchers',
    'leases',
    'bulk-reads',
    'wal-fsync-latency',
    'backend-commit-latency',
    'elections',
    'round-trip',
  ]);
});

it('a passed check names the members for which its evidence is missing', () => {
  const no = unseen('refused');
  const silent = withMember(2, () => ({ metrics: no, hash: no, reads: no, clockAheadMs: no, certificates: [] }));
  const { findings, verdict } = judgeCluster(silent);
  expect(verdict).toBe('PASS');
  const partly = findings.filter(({ evidence }) => evidence.includes('; unknown for infra3 ('));
  expect(partly.map(({ id }) => id)).toEqual([
    'peer-links',
    'reads',
    'corruption',
    'quota-used',
    'refusals',
    'connections',
    'logins',
    'watchers',
    'slow-watchers',
    'leases',
    'bulk-reads',
    'wal-fsync-latency',
    'backend-commit-latency',
    'elections',
    'round-trip',
    'clocks',
    'certificates',
  ]);
});

it('a member that its peers can reach, but this host cannot, still counts towards the quorum', () => {
  const [first, second, third] = healthy.members;
  const unreached = { ...third!, status: unseen('timed out'), later: null };
  expect(troubles({ ...healthy, members: [first!, second!, unreached] })).toEqual({ members: 'warn' });
});
