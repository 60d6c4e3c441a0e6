/**
 * Tests how `--force-new-cluster` rewrites the Raft log. test/sim/lost-majority.test.ts runs whole members with that
 * flag.
 */
import { describe, expect, it } from 'vitest';
import { emptyBytes, utf8Text } from '../../../src/base/bytes.ts';
import type { Restored } from '../../../src/node/raft/effects.ts';
import { ConfChangeType, encodeConfChange, type Entry, EntryType, readConfChange } from '../../../src/wal/raftpb.ts';
import type { Beginning } from '../../../src/node/start/bootstrap.ts';
import { withoutOthers } from '../../../src/node/start/forced-start.ts';

const own = 5n;
const { addNode, removeNode, addLearnerNode } = ConfChangeType;

function changeAt(index: number, type: ConfChangeType, nodeId: bigint): Entry {
  const data = encodeConfChange({ id: 1n, type, nodeId, context: emptyBytes });
  return { term: 3, index, type: EntryType.confChange, data };
}

function putAt(index: number): Entry {
  return { term: 3, index, type: EntryType.normal, data: Uint8Array.of(index) };
}

/** Entries 11 and 12 are known to be committed, and 11 is applied. */
function forced(entries: readonly Entry[], confState: Restored['confState']): Beginning {
  const hardState = { term: 3, vote: 7n, commit: 12 };
  const restored = { hardState, confState, snapshotIndex: 10, snapshotTerm: 2, entries, applied: 11 };
  return withoutOthers({ restored, bootstrap: null }, own);
}

/** `INDEX: TYPE MEMBER` for each entry that is added. */
function addedBy({ bootstrap }: Beginning): string[] {
  return (bootstrap?.entries ?? []).map(({ index, data }) => {
    const { type, nodeId } = readConfChange(data)!;
    return `${index}: ${type === removeNode ? 'remove' : 'add'} ${nodeId}`;
  });
}

describe('a start with --force-new-cluster', () => {
  it('keeps the whole Raft log, because its tail may have been acknowledged, and removes all other members', () => {
    const entries = [11, 12, 13, 14].map(putAt);
    const beginning = forced(entries, { voters: [own, 7n], learners: [9n] });
    expect(addedBy(beginning)).toEqual(['15: remove 7', '16: remove 9']);
    expect(beginning.restored.entries).toEqual([...entries, ...beginning.bootstrap!.entries]);
    expect(beginning.restored.hardState).toEqual({ term: 3, vote: 7n, commit: 16 });
    expect(beginning.bootstrap).toMatchObject({ mustSync: true, hardState: beginning.restored.hardState });
  });

  it('takes membership changes into account that have not been applied yet', () => {
    const entries = [putAt(11), changeAt(12, removeNode, 7n), changeAt(13, addNode, 8n), putAt(14)];
    expect(addedBy(forced(entries, { voters: [own, 7n], learners: [] }))).toEqual(['15: remove 8']);
  });

  it('truncates the Raft log before an entry that would remove the last member', () => {
    const entries = [putAt(11), putAt(12), putAt(13), changeAt(14, removeNode, own), putAt(15)];
    const beginning = forced(entries, { voters: [own, 7n], learners: [] });
    expect(addedBy(beginning)).toEqual(['14: remove 7']);
    expect(beginning.restored.entries.slice(0, 3)).toEqual(entries.slice(0, 3));
  });

  const learnerCases = [
    { what: 'is', entries: [11, 12].map(putAt), learners: [own] },
    { what: 'becomes', entries: [putAt(11), changeAt(12, addLearnerNode, own)], learners: [] },
  ];
  for (const { what, entries, learners } of learnerCases)
    it(`promotes the member to a voter if it ${what} a learner`, () => {
      const beginning = forced(entries, { voters: [7n], learners });
      expect(addedBy(beginning)).toEqual(['13: add 5', '14: remove 7']);
      const { context } = readConfChange(beginning.bootstrap!.entries[0]!.data)!;
      expect(JSON.parse(utf8Text(context))).toEqual({ isPromote: true });
    });

  it('commits the entries that an earlier forced start wrote before it was killed', () => {
    const entries = [putAt(11), putAt(12), changeAt(13, removeNode, 7n), changeAt(14, removeNode, 8n)];
    const { restored, bootstrap } = forced(entries, { voters: [own, 7n, 8n], learners: [] });
    expect(bootstrap).toBeNull();
    expect(restored.hardState.commit).toBe(14);
  });
});
