/** No repair may break a working quorum, or destroy the only copy of the data. */
import { describe, expect, it } from 'vitest';
import { guidedReplacement } from '../../../src/checks/advice/fix-commands.ts';
import { defragmentSteps } from '../../../src/checks/repairs/defragmentation.ts';
import { restartOf } from '../../../src/checks/repairs/plain.ts';
import { blockerOf, isPromotable, spareVoter, unmetPreconditions } from '../../../src/checks/repairs/preconditions.ts';
import { printSteps } from '../../../src/checks/repairs/print-steps.ts';
import { planReplacement } from '../../../src/checks/repairs/replacement.ts';
import type { ClusterEvidence, MemberEvidence } from '../../../src/collect/cluster-evidence.ts';
import { found } from '../../../src/collect/seen.ts';
import { removeMember } from '../../../src/fix/member-steps.ts';
import type { StepContext } from '../../../src/fix/procedure.ts';
import { replaceProcedure } from '../../../src/fix/replace.ts';
import { clusterOf } from '../quorum-cases.ts';

type Change = (member: MemberEvidence) => Partial<MemberEvidence>;

/** Changes the members with these letters. */
function changed(evidence: ClusterEvidence, letters: string, change: Change): ClusterEvidence {
  const members = evidence.members.map((each) => (letters.includes(each.id[0]!) ? { ...each, ...change(each) } : each));
  return { ...evidence, members };
}

const status =
  (facts: object): Change =>
  ({ later }) => ({ later: { ...later!, ...facts } });
const withThird = (c: Parameters<typeof clusterOf>[0][string]): ClusterEvidence => clusterOf({ a: 'up', b: 'up', c });
const replace = (evidence: ClusterEvidence, ...names: string[]) => replaceProcedure(evidence, names, []);

describe.each([
  ['has lost the leader', withThird('cutOff')],
  ['still names the leader', changed(withThird('cutOff'), 'c', status({ leaderId: 'a1' }))],
  ['has no metrics', clusterOf({ a: 'up', b: 'up', c: 'cutOff' }, { hasMetrics: false })],
])('when the cluster has a partitioned member that %s', (_, evidence) => {
  const member = evidence.members[1]!;

  it('no other member is replaced, restarted or defragmented', () => {
    expect(() => replace(evidence, 'b')).toThrow('partitioned');
    expect(guidedReplacement(evidence, member)).toBeUndefined();
    expect(spareVoter({ evidence })).not.toBeNull();
    for (const steps of [planReplacement(evidence, [member]), [restartOf(member, 'restart')]])
      expect(printSteps(evidence, steps)).toEqual([expect.stringMatching(/^# start or reconnect c first/)]);
  });

  it('the partitioned member is replaced first', () => {
    const { steps } = replace(evidence, 'b', 'c');
    expect(steps.flatMap((step) => (step.do === 'remove' ? step.member.name : []))).toEqual(['c', 'b']);
    expect(blockerOf(evidence, steps)).toBeNull();
  });
});

it.for(['down', 'up'] as const)(
  'a leader with divergent data hands over leadership before a member that was %s is re-added',
  (b) => {
    const { keySets: _, ...cluster } = clusterOf({ e: 'up', a: 'up', b, c: 'up', d: 'up' });
    const evidence = changed(cluster, 'e', ({ hash }) => ({ hash: found({ ...hash.value!, hash: 1 }) }));
    const kinds = planReplacement(
      evidence,
      evidence.members.filter(({ name }) => 'be'.includes(name)).toReversed(),
    ).flatMap((step) => (step.do === 'move-leader' || step.do === 'add' ? step.do : []));
    expect(kinds).toEqual(['move-leader', 'add', 'add']);
  },
);

it('a member removal is not retried once another member is partitioned', async () => {
  const looks = [withThird('up'), withThird('cutOff')];
  const step = { do: 'remove', member: looks[0]!.members[1]! } as const;
  const cluster = {
    lookIfReachable: () => Promise.resolve(looks.shift()),
    on: () => Promise.reject(new Error('etcdserver: unhealthy cluster')),
  };
  const context = { cluster, steps: [step], tell: () => null, stop: new AbortController().signal };
  await expect(removeMember(step, context as unknown as StepContext)).rejects.toMatchObject({ code: 'FIX_REFUSED' });
});

it('leadership is moved only to a connected voter', () => {
  const evidence = clusterOf({ a: 'up', b: 'cutOff', c: 'up', d: 'up', e: 'up' });
  const [from, to] = [evidence.members[0]!, evidence.members[1]!];
  expect(defragmentSteps(evidence, [from])[0]).toMatchObject({ do: 'move-leader', to: { name: 'c' } });
  expect(blockerOf(evidence, [{ do: 'move-leader', from, to }])?.id).toBe('successor');
});

it.each([
  ['a voter that is down removes, re-adds and promotes it', 'down', 'remove by-hand add by-hand promote'],
  ['a learner that never started has only manual steps and a promotion', 'unstartedLearner', 'by-hand by-hand promote'],
  ['a running learner only promotes it', 'learner', 'promote'],
  ['a learner that is down removes, re-adds and promotes it', 'learnerDown', 'remove by-hand add by-hand promote'],
  ['a voter that never started has only manual steps', 'unstarted', 'by-hand by-hand'],
] as const)('the plan to replace %s, and needs no confirmation', (_, life, expected) => {
  const evidence = withThird(life);
  const { steps } = replace(evidence, 'c');
  expect(steps.map((step) => step.do).join(' ')).toBe(expected);
  expect(unmetPreconditions(evidence, steps)).toEqual([]);
});

it.each<[string, Change, boolean]>([
  ['can be promoted if it has caught up', () => ({}), true],
  ['cannot be promoted if it died during the check', () => ({ later: null }), false],
  ['cannot be promoted if it is partitioned', status({ leaderId: null }), false],
  ['cannot be promoted if it is behind', status({ appliedIndex: 89_000 }), false],
  ['cannot be promoted if it has skipped writes', status({ revision: 1 }), false],
])('a learner %s', (_, change, expected) => {
  const evidence = changed(withThird('learner'), 'c', change);
  expect(isPromotable(evidence, evidence.members[2]!)).toBe(expected);
});

it.each([
  ['blocks a member replacement on etcd 3.5.17, which allows only one learner', '3.5.17', {}, 'learner-limit'],
  ['blocks a member replacement on etcd 3.6.4 with the default learner limit', '3.6.4', {}, 'learner-limit'],
  [
    'does not block a member replacement on etcd 3.6.4 with --max-learners=2',
    '3.6.4',
    { 'max-learners': '2' },
    undefined,
  ],
])('an existing learner %s', (_, version, flags, expected) => {
  const cluster = clusterOf({ a: 'up', b: 'up', c: 'down', d: 'learner' });
  const evidence = changed(cluster, 'ab', (member) => ({ ...status({ version })(member), flags }));
  expect(blockerOf(evidence, replace(evidence, 'c').steps)?.id).toBe(expected);
});

it.each([
  ['on etcd 3.5.19 warns that the promotion of the learner is not persisted', '3.5.19', true],
  ['on etcd 3.5.20 has no warning about an unpersisted learner promotion', '3.5.20', false],
])('a member replacement %s', (_, version, expected) => {
  const { notes } = replace(changed(withThird('down'), 'ab', status({ version })), 'c');
  expect(notes.join().includes('3.5.26')).toBe(expected);
});

it.each([
  ['has no keys', changed(withThird('down'), 'ab', status({ revision: 1 }))],
  ['has never seen a founding member', changed(withThird('unstarted'), 'c', () => ({ name: 'c' }))],
])('a replacement needs a confirmation if the quorum %s', (_, evidence) => {
  const steps = planReplacement(evidence, [evidence.members[2]!]);
  expect(unmetPreconditions(evidence, steps)).toMatchObject([{ id: 'only-copy' }]);
  expect(printSteps(evidence, steps).join()).toMatch(/Type no-newer-data.*move away/);
});
