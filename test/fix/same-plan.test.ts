/** The commands that `bench check` prints are the steps that `bench fix` carries out. */
import { expect, it } from 'vitest';
import { printSteps } from '../../src/checks/repairs/print-steps.ts';
import { withUniqueNames } from '../../src/checks/view/unique-names.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import { found } from '../../src/collect/seen.ts';
import { defragProcedure } from '../../src/fix/defragment.ts';
import type { Procedure } from '../../src/fix/procedure.ts';
import { replaceProcedure } from '../../src/fix/replace.ts';
import { spaceProcedure } from '../../src/fix/space.ts';
import { clusterCases, newMetrics, newStatus, withAll, withMember } from '../checks/cluster-cases.ts';
import { clusterOf, quorumCases } from '../checks/quorum-cases.ts';
import { judgeCluster } from '../tools/judges.ts';

const mib = 1024 * 1024;
const full = newStatus({ dbSizeBytes: 2048 * mib, dbSizeInUseBytes: 2000 * mib });
const isFull = { alarms: found([{ memberId: 'a2', name: 'NOSPACE' }]) };

const cases: readonly { readonly what: string; readonly evidence: ClusterEvidence }[] = [
  ...clusterCases,
  ...quorumCases,
  {
    what: 'files are mostly unused',
    evidence: withAll(() => newStatus({ dbSizeBytes: 500 * mib, dbSizeInUseBytes: 100 * mib })),
  },
  { what: 'the leader alone is full', evidence: { ...withMember(0, () => full), ...isFull } },
  {
    what: 'one has a smaller quota',
    evidence: { ...withMember(1, newMetrics({ quotaBytes: 300 * mib })), ...isFull },
  },
  { what: 'two of five are down', evidence: clusterOf({ a: 'up', b: 'up', c: 'up', d: 'down', e: 'down' }) },
  {
    what: 'the leader is corrupt',
    evidence: withMember(0, () => ({ hash: found({ revision: 80_000, compactRevision: 79_000, hash: 0x123 }) })),
  },
];

const procedures: Readonly<Record<string, (evidence: ClusterEvidence, words: readonly string[]) => Procedure>> = {
  space: (evidence) => spaceProcedure(evidence),
  defrag: defragProcedure,
  replace: (evidence, words) => replaceProcedure(evidence, words, []),
};

const guide = '# bench can guide you through these steps: ';
/** They stand around the steps. */
const hints = /^# (to check first|if etcd uses a configuration file|if that is not enough|each command prompts|only )/;

/** What the checks print for a cluster, below the words of `bench fix` if there are any. Some of them stand alone. */
const printed = cases.flatMap(({ what, evidence }) =>
  judgeCluster(evidence).findings.flatMap(({ id, commands }) => {
    const at = commands.findIndex((line) => line.startsWith(guide));
    const isSpace = id === 'alarms' && evidence.alarms.value?.some(({ name }) => name === 'NOSPACE') === true;
    const [, words, connection] = /bench fix (.*?) (--.*)/.exec(commands[at] ?? '') ?? [];
    const lines = commands.slice(at + 1).filter((line) => !hints.test(line));
    if ((words === undefined && !isSpace) || lines.length === 0) return [];
    const command = connection?.split(' ') ?? evidence.command;
    return [{ what, id, words: (words ?? 'space').split(' '), evidence: { ...evidence, command }, lines }];
  }),
);

it.each(printed)(
  'bench check prints the same repair steps that bench fix $words.0 runs (finding $id, scenario $what)',
  ({ evidence, words, lines }) => {
    const [procedure, ...names] = words;
    const unique = withUniqueNames(evidence);
    expect(lines).toEqual(printSteps(unique, procedures[procedure!]!(unique, names).steps));
  },
);

it('the scenarios that compare bench check with bench fix cover every repair procedure', () => {
  expect(new Set(printed.map(({ words: [procedure] }) => procedure))).toEqual(new Set(Object.keys(procedures)));
  expect(printed.map(({ what }) => what)).toEqual(
    expect.arrayContaining(cases.slice(-5).map(({ what }) => what)) as readonly string[],
  );
});

it('the last hour of history is compacted too if nothing else can free enough space', () => {
  const [compactRevision, revision] = [79_900, 80_000]; // 12 minutes
  const compactions = ['3.5.17', '3.6.4'].map((version) => {
    const status = newStatus({ version, revision, dbSizeBytes: 2048 * mib, dbSizeInUseBytes: 2040 * mib });
    const evidence = withAll((each) => ({ ...status, ...newMetrics({ compactRevision })(each) }));
    return spaceProcedure({ ...evidence, ...isFull }).steps.filter((step) => step.do === 'compact');
  });
  expect(compactions).toEqual([[{ do: 'compact', revision }], [{ do: 'compact', revision }]]);
});

it("a compaction keeps an hour of history if the members' metrics show how many revisions that is", () => {
  const { evidence } = cases.find(
    ({ what }) => what === 'the database has reached its quota and is mostly fragmented free space',
  )!;
  const compaction = (of: ClusterEvidence): unknown =>
    spaceProcedure(of).steps.find((step) => step.do === 'compact')?.revision;
  expect(compaction(evidence)).toBe(79_500); // of 80,000, with 500 changes an hour
  const silent = newMetrics({ uptimeSeconds: null });
  expect(compaction({ ...evidence, members: evidence.members.map((each) => ({ ...each, ...silent(each) })) })).toBe(
    80_000,
  );
});

it.each([
  ['include a restart on etcd 3.5.1 with authentication', '3.5.1', ['--user', 'root'], true],
  ['include no restart on etcd 3.5.1 without authentication', '3.5.1', [], false],
  ['include no restart on etcd 3.5.6 with authentication', '3.5.6', ['--user', 'root'], false],
])('the steps to replace a member %s', (_, version, flags, isNeeded) => {
  const evidence = { ...withAll(() => newStatus({ version })), command: ['bench', 'check', ...flags] };
  const { steps } = replaceProcedure(evidence, ['infra2'], []);
  expect(printSteps(evidence, steps).join().includes('restart')).toBe(isNeeded);
});
