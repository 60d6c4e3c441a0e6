/**
 * Tests `lossOf`, which finds the writes that one copy of the data has and a surviving copy lacks. It covers the
 * updates and deletions that the model in test/fix/model leaves out.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { lossOf, putOf, revisionAfterRestore } from '../../src/fix/controller/copies.ts';
import { fromSnapshot } from '../../src/fix/controller/sources.ts';
import type { Copy, State } from '../../src/fix/controller/state.ts';

const member = (id: string) => ({ id, name: id, peerUrls: [id], clientUrls: [id], isLearner: false });
const empty: Copy = {
  ...{
    file: '',
    clusterId: 'a',
    log: null,
    members: [member('m1'), member('m2'), member('m3')],
    revision: 1,
    committedRevision: 1,
    term: 2,
    index: 0,
  },
  ...{
    keys: new Map(),
    history: new Set<number>(),
    historySpan: { after: 0, upTo: Infinity },
    unappliedDeletions: new Set<number>(),
    entries: new Map(),
    entriesAfter: Infinity,
    auth: { changes: 0, hash: '', passwordHash: '' },
    isComplete: true,
    salvages: [],
    directory: null,
  },
};

/** `a=1` is a put, and `a` a deletion. */
function after(writes: string, from = empty): Copy {
  const keys = new Map(from.keys);
  const history = new Set(from.history);
  let { revision } = from;
  for (const [name, value] of writes.split(' ').map((write) => write.split('='))) {
    const key = name!.charCodeAt(0) * 2 ** 40;
    const { createRevision = revision + 1, version = 0 } = keys.get(key) ?? {};
    if (value === undefined) revision += Number(keys.delete(key));
    else
      keys.set(key, {
        createRevision,
        modRevision: ++revision,
        version: version + 1,
        valueHash: Number(value) * 2 ** 30,
        hasLease: false,
      });
    if (keys.has(key)) history.add(putOf(key, keys.get(key)!));
  }
  return { ...from, keys, history, revision, committedRevision: revision };
}

const restored = (copy: Copy) => ({
  ...copy,
  clusterId: 'b',
  members: [],
  revision: revisionAfterRestore(copy.revision),
  historySpan: { after: revisionAfterRestore(copy.revision), upTo: Infinity },
});

it("lossOf finds no loss if the survivor continues a copy's history, and a loss if the survivor is older", () => {
  const writes = fc.array(fc.stringMatching(/^[a-d](=[1-3])?$/)).map((list) => list.join(' '));
  fc.assert(
    fc.property(writes, writes, (first, second) => {
      const older = after(`z=1 ${first}`);
      const newer = after(second, older);
      expect(lossOf(older, newer)).toBeNull();
      expect(lossOf(older, restored(older))).toBeNull();
      expect(lossOf(newer, older) === null).toBe(newer.revision === older.revision);
    }),
    { numRuns: 1_000 },
  );
});

it.for([
  ['a new cluster with the same keys and revisions', after('a=1 b=1'), after('a=2 b=2 c=1'), 2],
  ['a new cluster that only updates one key', after('a=1 b=1 c=1'), after('a=1 a=2 a=3 a=4 a=1'), 2],
  ['a new cluster whose first keys are gone', after('a=1'), after('b=1 b c=1'), 1],
  ['a fork', after('a=1 b=1'), after('a=1 c=1 d=1'), 1],
  ['a fork that only updates', after('a=1 c=1 b=1'), after('a=1 c=1 a=2 c=2 a=3 c=3'), 1],
  ['a fork that lacks a deletion, and has updated all other keys', after('a=1 b=1 b'), after('a=1 b=1 a=2 a=3'), 0],
  ['a restore of an older backup', after('a=1 b=1'), after('c=1', restored(after('a=1'))), 1],
  ['a restore from before a deletion', after('a=1 b=1 b'), restored(after('a=1 b=1')), 0],
  ['a restore from before all keys were deleted', after('a=1 b=1 a b'), restored(after('a=1')), 0],
  ['the undo of a restore after a deletion', after('b', restored(after('a=1 b=1'))), after('a=1 b=1'), 0],
] as const)(
  'discarding a copy of the data is reported as losing writes if the data that is kept is %s',
  ([, copy, survivor, keys]) => {
    expect(lossOf(copy, survivor)).toEqual({ keys, isCertain: true });
  },
);

it('an uncommitted write may be dropped only if the survivor has a later term', () => {
  const deposed = { ...after('a=1 b=1'), committedRevision: 2 };
  expect(lossOf(deposed, { ...after('a=1 c=1'), term: 3 })).toBeNull();
  expect(lossOf(deposed, after('a=1'))).toMatchObject({ keys: 1 });
});

it('a deletion that the survivor lacks is ignored only if it was never committed', () => {
  const [b] = after('b=1').keys.keys();
  const deleting = { ...after('a=1 b=1 b'), committedRevision: 3, unappliedDeletions: new Set([b!]) };
  const survivor = { ...after('a=1 b=1 a=2 a=3'), term: 3 };
  expect(lossOf(deleting, survivor)).toBeNull();
  expect(lossOf({ ...after('a=1 b=1 b c=1'), committedRevision: 4 }, survivor)).not.toBeNull();
});

it('a missing key is an uncertain loss only if the survivor has compacted all proof that it had the key', () => {
  const compacted = (copy: Copy) => ({
    ...{ ...copy, historySpan: { after: copy.revision, upTo: Infinity } },
    history: new Set([...copy.keys].map(([name, key]) => putOf(name, key))),
  });
  expect(lossOf(after('a=1 b=1 c=1'), compacted(after('a=1 b=1 c=1 b c=2')))).toBeNull();
  expect(lossOf(after('a=1 b=1'), compacted(after('a=1 b=1 b')))).toEqual({ keys: 1, isCertain: false });
});

it('a missing key with a lease counts as expired in a replica, but as lost in a restored cluster', () => {
  const [older, newer] = [after('a=1'), after('a=1 b=1')];
  const leased = { ...newer, keys: new Map([...newer.keys].map(([name, key]) => [name, { ...key, hasLease: true }])) };
  const compacted = { ...older, revision: 9, historySpan: { after: 9, upTo: Infinity } };
  expect(lossOf(leased, compacted)).toBeNull();
  expect(lossOf(leased, after('a=2', restored(older)))).toEqual({ keys: 1, isCertain: true });
});

/** Each entry from index `from` on is a write: its term, and a letter for its request. */
function withWal(entries: string, { from = 1, uncommitted = 0 } = {}): Copy {
  const all = entries.split(' ').map(([term, id], i) => ({ term: Number(term), id: id!.charCodeAt(0), at: from + i }));
  const terms = [...new Set(all.map(({ term }) => term))].map((term) => ({
    term,
    from: all.find((each) => each.term === term)!.at,
    to: all.findLast((each) => each.term === term)!.at,
  }));
  const { term, at: index } = all.at(-1)!;
  const log = {
    memberId: 'm1',
    clusterId: 'a',
    commitIndex: index - uncommitted,
    terms,
    writes: [{ from, to: index }],
  };
  return {
    ...{ ...empty, term, index, log: { ...log, members: [empty.members, empty.members] } },
    entries: new Map(all.map(({ at, id }) => [at, id])),
    entriesAfter: from,
  };
}

const serving = { ...empty, term: Infinity, index: 9 };

it.for([
  ['loses nothing if the data that is kept is a replica that is ahead', '2a 2b 2c', 0, withWal('2a 2b 2c 2d'), false],
  [
    'loses nothing if the data that is kept is a replica that got a Raft snapshot',
    '2a 2b 2c',
    0,
    withWal('2c', { from: 3 }),
    false,
  ],
  [
    'loses nothing if the data that is kept is a later leader that replaced an uncommitted write',
    '2a 2b 2c',
    1,
    withWal('2a 2b 3d'),
    false,
  ],
  [
    'loses nothing if the data that is kept is a snapshot of the same entry',
    '2a 2b 2c',
    0,
    { ...after('a=1'), term: 0, index: 3 },
    false,
  ],
  [
    'may lose writes if the data that is kept is a snapshot that shares only its index',
    '2a 2b 2c',
    0,
    { ...empty, term: 0, index: 3 },
    true,
  ],
  [
    'loses nothing if the data that is kept is a serving cluster that is far ahead',
    '2a 2b 2c',
    0,
    { ...serving, entriesAfter: 8 },
    false,
  ],
  [
    'may lose writes if the data that is kept is a serving cluster whose WAL could not be read',
    '2a 2b 2c',
    0,
    serving,
    true,
  ],
  [
    'may lose writes if the data that is kept is a rolled-back quorum that has passed its index',
    '2a 2b',
    0,
    { ...withWal('2a 3c 3d'), log: null, term: Infinity },
    true,
  ],
  [
    'may lose writes if the data that is kept is a deposed leader with a longer log',
    '2a 3b',
    0,
    withWal('2a 2c 2d 2e'),
    true,
  ],
  [
    'may lose writes if the data that is kept is a follower that lacks a write whose commit was not synced',
    '2a 2b 2c',
    1,
    withWal('2a 2b'),
    true,
  ],
  [
    'may lose writes if the data that is kept is a log from before a restore by etcdutl',
    '2a 2b 2c',
    0,
    withWal('2x 2y', { from: 50 }),
    true,
  ],
  [
    'may lose writes if the data that is kept is a snapshot from before a restore by etcdutl',
    '2a 2b 2c',
    0,
    { ...empty, term: 0, index: 50 },
    true,
  ],
] as const)('discarding a corrupt member, judged by its WAL, %s', ([, entries, uncommitted, survivor, isLost]) => {
  const corrupt = {
    ...withWal(entries, { uncommitted }),
    keys: survivor.keys,
    revision: survivor.revision,
    isComplete: false,
  };
  expect(lossOf(corrupt, survivor)).toEqual(isLost ? { keys: 0, isCertain: false } : null);
});

it('an uncommitted update does not hide committed updates that a rolled-back quorum lacks', () => {
  const withKeys = (writes: string, wal: Copy) => {
    const { keys, history, revision } = after(writes);
    return { ...wal, keys, history, revision, committedRevision: revision };
  };
  const copy = { ...withKeys('a=1 b=1 b=2', withWal('2n 2a 2b 2c', { uncommitted: 1 })), committedRevision: 3 };
  expect(lossOf(copy, withKeys('a=1 b=1 c=1', withWal('2n 2a 2b 3x')))).toBeNull();
  expect(lossOf(copy, withKeys('a=1 c=1 c=2', withWal('2n 2a 3x 3y')))).toEqual({ keys: 1, isCertain: true });
});

it.for([
  ["is not a loss if that member's WAL has every write", '2n 2a 2b 2d', null],
  ["is a loss if that member's WAL lacks the write of the key", '2n 2a 2x 2d', { keys: 1, isCertain: true }],
] as const)('a key that the surviving member has deleted and compacted %s', ([, entries, loss]) => {
  const { keys, history, revision } = after('a=1 b=1 a=2');
  const copy = { ...withWal('2n 2a 2b 2d'), keys, history, revision, committedRevision: revision };
  const later = after('a=1 b=1 a=2 b');
  const survivor = {
    ...{ ...withWal(entries), keys: later.keys, revision: later.revision },
    history: new Set([...later.keys].map(([name, key]) => putOf(name, key))),
    historySpan: { after: later.revision, upTo: Infinity },
  };
  expect(lossOf(copy, survivor)).toEqual(loss);
});

it.for([
  ['loses no users or roles if the survivor has the same users', { changes: 4, hash: 'a' }, withWal('2a 2b'), null],
  [
    'loses no users or roles if the survivor has later auth changes',
    { changes: 6, hash: 'b' },
    withWal('2a 2b 2c'),
    null,
  ],
  [
    'loses auth changes if the survivor has fewer, although the users are the same again',
    { changes: 2, hash: 'a' },
    withWal('2a'),
    true,
  ],
  [
    'loses auth changes if the survivor has as many, but different ones',
    { changes: 4, hash: 'b' },
    withWal('2a 2b'),
    true,
  ],
  [
    'may lose auth changes if the survivor has more, but another WAL',
    { changes: 6, hash: 'b' },
    withWal('2a 3x 3y'),
    false,
  ],
  [
    'may lose auth changes if the survivor has more, but another cluster ID',
    { changes: 6, hash: 'a' },
    { ...empty, clusterId: 'b' },
    false,
  ],
] as const)('discarding a copy of the data %s', ([, auth, survivor, isCertain]) => {
  const loss = lossOf(
    { ...withWal('2a 2b'), auth: { changes: 4, hash: 'a', passwordHash: '' } },
    { ...survivor, auth: { ...auth, passwordHash: '' } },
  );
  expect(loss).toEqual(isCertain === null ? null : { keys: 0, isCertain, isAuth: true });
});

it.for([
  { what: 'a cluster that has moved', ids: ['m1', 'm2', 'm3'], isForeign: false },
  { what: 'a clone that was forced into a cluster of its own', ids: ['m1'], isForeign: true },
])('a snapshot with other peer addresses is recognized as coming from $what', ({ ids, isForeign }) => {
  const members = ids.map((id) => ({ ...member(id), peerUrls: [`other-${id}`] }));
  const hosts = empty.members.map((each) => ({ ...each, initialCluster: [], quorum: null, data: empty }));
  const snapshot = { ...empty, name: 'backup.db', clusterId: null, members };
  expect(fromSnapshot(snapshot, { hosts } as unknown as State).isForeign).toBe(isForeign);
});
