/** Whatever else the evidence shows, writes that fail are a FAIL. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import type { Answer } from '../../../src/checks/answer.ts';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import type { ClusterEvidence, MemberEvidence } from '../../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../../src/collect/seen.ts';
import { cases } from '../../tools/cases.ts';
import { bundleCases, collectFrom } from '../../tools/recorded-cases.ts';
import { clusterCases, healthy } from '../cluster-cases.ts';
import { quorumCases } from '../quorum-cases.ts';

const timeout = { ...unseen('context deadline exceeded'), code: 'timeout' } as const;
const late = { outcome: 'late', ms: 5_000, why: 'context deadline exceeded' } as const;

function withEach(cluster: ClusterEvidence, change: (member: MemberEvidence) => Partial<MemberEvidence>) {
  return { ...cluster, members: cluster.members.map((member) => ({ ...member, ...change(member) })) };
}

function withAlarm(name: string) {
  return (cluster: ClusterEvidence) => ({ ...cluster, alarms: found([{ memberId: cluster.members[0]!.id, name }]) });
}

/** The ways in which the responses of a cluster show that writes fail. */
const faults: Readonly<Record<string, (cluster: ClusterEvidence) => ClusterEvidence>> = {
  'a NOSPACE alarm is raised': withAlarm('NOSPACE'),
  'a CORRUPT alarm is raised': withAlarm('CORRUPT'),
  'a request through Raft times out': (cluster) => ({ ...cluster, alarms: timeout }),
  'every linearizable read times out': (cluster) =>
    withEach(cluster, () => ({ reads: found({ linearizable: late, serializable: { ...late, outcome: 'answered' } }) })),
  'no member has a leader': (cluster) =>
    withEach(cluster, ({ status: { value } }) =>
      value ? { status: found({ ...value, leaderId: null }), later: null } : {},
    ),
  'every status times out': (cluster) => withEach(cluster, () => ({ status: timeout, later: null })),
};

function expectFailure({ verdict, exitCode, impact, findings, causes }: Answer): void {
  expect({ verdict, exitCode, writes: impact?.writes }).toEqual({ verdict: 'FAIL', exitCode: 1, writes: 'fail' });
  // The summary and JUnit show the failure only through a finding, and its cause.
  const failed = findings.filter(({ status }) => status === 'fail').map(({ id }) => id);
  expect(causes.some(({ explains }) => explains.some((id) => failed.includes(id)))).toBe(true);
}

const clusters = [
  ...bundleCases().flatMap(([, evidence]) => (evidence.cluster && !evidence.upgrade ? evidence : [])),
  ...[...clusterCases, ...quorumCases].map(({ evidence }) => ({ cluster: evidence })),
];

it.each(Object.keys(faults))(
  'whatever else it finds, the check of a live cluster reports FAIL and failing writes if %s',
  (fault) => {
    const property = fc.property(fc.nat(clusters.length - 1), (at) => {
      const evidence = clusters[at]!;
      expectFailure(judgeEvidence({ ...evidence, cluster: faults[fault]!(evidence.cluster!) }));
    });
    fc.assert(property, { numRuns: cases(25, 500) });
  },
);

it('a single-member cluster is a FAIL if it returns its member list, but not its status', () => {
  const cluster = faults['every status times out']!({ ...healthy, members: healthy.members.slice(0, 1) });
  expectFailure(judgeEvidence({ cluster }));
});

it('the report does not claim that writes fail if only this client is denied permission', () => {
  const cluster = withEach(healthy, () => ({ status: unseen('etcdserver: permission denied'), later: null }));
  expect(judgeEvidence({ cluster }).impact?.writes).not.toBe('fail');
});

async function judgeText(text: string): Promise<Answer> {
  const folder = mkdtempSync(join(tmpdir(), 'qb-writes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'paste.txt'), text);
  return judgeEvidence(await collectFrom(join(folder, 'paste.txt')));
}

const failedPut = (error: string) => `$ etcdctl put color blue\nError: etcdserver: ${error}\n`;
const statusOf = (members: number) =>
  Array.from(
    { length: members },
    (_, i) => `https://192.0.2.${i + 1}:2379, ${i + 1}a2b3c4d5e6f7081, 3.3.25, 61 MB, ${i === 0}, 41, 7700100\n`,
  ).reduce((text, row) => text + row, '$ etcdctl endpoint status\n');

it('saved etcdctl output with a rejected write is a FAIL, although each member reports its status', async () => {
  const errors = ['mvcc: database space exceeded', 'corrupt cluster', 'request timed out', 'too many requests'];
  const transcripts = fc
    .tuple(fc.constantFrom(...errors).map(failedPut), fc.integer({ min: 1, max: 5 }).map(statusOf))
    .chain((commands) => fc.shuffledSubarray(commands, { minLength: 2 }));
  const property = fc.asyncProperty(transcripts, async (commands) => expectFailure(await judgeText(commands.join(''))));
  await fc.assert(property, { numRuns: cases(20, 200) });
});

it('a write timeout is only a warning if a health check in the same output succeeded', async () => {
  const health = 'https://192.0.2.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n';
  const answer = await judgeText(`${failedPut('request timed out')}${statusOf(1)}$ etcdctl endpoint health\n${health}`);
  expect(answer.verdict).toBe('WARNING');
});
