/**
 * Tests the choice of the data directory from which to recover a cluster. test/peers/cli/whose-data.test.ts follows the
 * resulting advice on real members.
 */
import { expect, it } from 'vitest';
import { blockOf } from '../../src/checks/answer.ts';
import type { DirectoryEvidence } from '../../src/collect/directories.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { judgeDirectories } from '../tools/judges.ts';

interface Shape {
  /** The last index of each term, from term 2 on. The first entry of a term is no write. */
  readonly ends?: readonly number[];
  readonly first?: number;
  readonly commit?: number;
  readonly applied?: number;
  readonly revision?: number;
  readonly voters?: string;
  readonly votersAfter?: string;
  readonly clusterId?: string;
  readonly lost?: 'log' | 'database';
}

/** The name of a member is its id. Upper case in a list of voters is a learner. */
function directory(id: string, shape: Shape = {}): DirectoryEvidence {
  const { ends = [100], first = 1, commit = 90, applied = 80, revision = applied, clusterId = 'c1', lost } = shape;
  const { voters = 'abc', votersAfter = voters } = shape;
  const terms = ends
    .map((to, i) => ({ term: i + 2, from: i === 0 ? first : ends[i - 1]! + 1, to }))
    .filter(({ from, to }) => from <= to);
  const listOf = (ids: string) =>
    [...ids].map((each) => ({ id: each.toLowerCase(), peerUrls: [], isLearner: each < 'a' }));
  const log = {
    ...{ memberId: id, clusterId, commitIndex: commit, terms },
    writes: terms.map(({ from, to }) => ({ from: from + 1, to })),
    members: [listOf(voters), listOf(votersAfter)] as const,
  };
  const members = [...'abcde'].map((each) => ({ id: each, name: each, clientUrls: [] }));
  return {
    ...{ path: id, isRunning: false, misfit: null },
    log: lost === 'log' ? unseen('a checksum does not match') : found(log),
    database: lost === 'database' ? unseen('it is empty') : found({ revision, appliedIndex: applied, members }),
  };
}

function told(...directories: readonly DirectoryEvidence[]) {
  const answer = judgeDirectories({ checkedAt: '2026-01-01T00:00:00Z', directories });
  return {
    first: `${answer.verdict} ${answer.meaning}`,
    why: answer.causes.map(({ words }) => words).join('\n'),
    lacks: blockOf(answer, 'table')!.rows.map((row) => row.at(-1)),
  };
}

it('a data directory with a higher Raft term is preferred to one with a longer Raft log', () => {
  const { first, lacks } = told(directory('a', { ends: [120] }), directory('b', { ends: [100, 104] }));
  expect(first).toMatch(/^PASS start b and a as they are/);
  expect(lacks).toEqual(['3 writes', 'nothing']);
});

it('with only one of three data directories, the result warns that acknowledged writes may be missing', () => {
  const { first, why } = told(directory('a', { applied: 99, commit: 99, revision: 9 }));
  expect(first).toBe('WARNING a has the best data: revision 9, and 1 more write in its WAL');
  expect(why).toContain('acknowledged writes may be missing');
});

it.each([
  ['a second copy of one member', [directory('a'), directory('a')]],
  ['a learner', [directory('a', { voters: 'abcD' }), directory('d', { voters: 'abcD' })]],
  ['a removed member', [directory('a', { ends: [101] }), directory('d', { voters: 'abcd' })]],
  ['a directory with a corrupt WAL', [directory('a'), directory('b', { lost: 'log' })]],
  ['a membership change that is still in progress', ['a', 'b'].map((id) => directory(id, { votersAfter: 'abcd' }))],
])(
  'a comparison of data directories warns that acknowledged writes may be missing if their quorum depends on %s',
  (_, directories) => {
    const { first, why } = told(...directories);
    expect(first).toMatch(/^WARNING a has the best data/);
    expect(why).toContain('acknowledged writes may be missing');
  },
);

it('the WAL of a member with a corrupt database still shows whether the best directory lacks writes', () => {
  expect(told(directory('a'), directory('b', { lost: 'database' })).why).toContain('no acknowledged write is missing');
  expect(told(directory('a'), directory('b', { lost: 'database', ends: [107] })).why).toContain(
    'lacks 7 writes from the WAL of b',
  );
});

it('a database with a corrupt WAL is chosen if it has the newest data', () => {
  const { first } = told(directory('a'), directory('b', { lost: 'log', applied: 300 }));
  expect(first).toBe('WARNING the database of b has the best data: revision 300');
});

it('if two databases are corrupt, the third is chosen although it is behind its Raft snapshot', () => {
  const behind = { ...directory('a', { applied: 40 }), misfit: 'its database ends before its raft snapshot' };
  const { first, why } = told(behind, ...['b', 'c'].map((id) => directory(id, { lost: 'database' })));
  expect(first).toBe('WARNING the database of a has the best data: revision 40');
  expect(why).toContain('lacks 60 writes');
});

it('starting two outdated directories is not advised, because they could elect a leader', () => {
  const { first, why } = told(directory('a'), directory('b'), directory('c', { ends: [500], commit: 499 }));
  expect(first).toMatch(/^WARNING c has the best data/);
  expect(why).toContain('a and b must be older');
});

it('for a member that is far behind, the length of the newest WAL is a lower bound on its missing writes', () => {
  const newest = directory('a', { first: 1_000, ends: [1_200], commit: 1_200, applied: 1_200 });
  expect(told(newest, directory('b'))).toMatchObject({ why: '', lacks: ['nothing', 'at least 200 writes'] });
});

it.each([
  ['the directories have different cluster IDs', 'different clusters', directory('b', { clusterId: 'c2' })],
  [
    'one directory has diverged into a single-member cluster with a higher term',
    'diverged',
    directory('b', { ends: [85, 88], commit: 88, voters: 'b' }),
  ],
  [
    'one directory has a far higher revision at a lower Raft index',
    'diverged',
    directory('b', { first: 1, ends: [9], commit: 9, applied: 9, revision: 1e9 }),
  ],
  [
    'a directory with a corrupt WAL has a far higher revision at a lower applied index',
    'diverged',
    directory('b', { lost: 'log', applied: 9, revision: 1e9 }),
  ],
  [
    'a directory with a corrupt WAL has a lower revision at a higher applied index',
    'diverged',
    directory('b', { lost: 'log', applied: 500, revision: 20 }),
  ],
])('no data directory is chosen for recovery if %s', (_, words, other) => {
  const { first, why } = told(directory('a', { first: 50 }), other);
  expect(first).toMatch(/^INCONCLUSIVE/);
  expect(why).toContain(words);
});

it('the comparison of data directories fails if none has an intact database', () => {
  expect(told(...['a', 'b'].map((id) => directory(id, { lost: 'database' }))).first).toMatch(/^FAIL do not start/);
});
