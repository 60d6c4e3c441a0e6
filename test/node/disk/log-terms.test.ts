/**
 * In a recovered WAL, the term never decreases from one entry to the next, even where later leaders replaced entries.
 */
import { describe, expect, it } from 'vitest';
import { encodeSnap, snapFileName } from '../../../src/wal/snap-format.ts';
import { Batch, WalEncoder } from '../../../src/wal/wal-encoder.ts';
import { segmentFileName } from '../../../src/wal/wal-format.ts';
import { recoverLog } from '../../../src/node/disk/wal-recovery.ts';
import { memberId, directories } from './log-run.ts';
import { MemoryFiles } from './memory-files.ts';

type Step = readonly [kind: 'entry' | 'snapshot' | 'commit', index: number, term: number];

const logger = { debug: () => {}, warn: () => {} };
const path = `${directories.walDir}/${segmentFileName({ sequence: 0, firstIndex: 0 })}`;
const start = {
  metadata: { memberId, clusterId: 5n },
  hardState: { term: 0, vote: 0n, commit: 0 },
  crc: 0,
  position: 0,
  lastIndex: 0,
};

interface Written {
  readonly image: Map<string, Uint8Array>;
  /** Where the last record begins. */
  readonly lastAt: number;
}

function written(steps: readonly Step[]): Written {
  const batch = new Batch();
  const encoder = new WalEncoder(batch, 2 ** 20, start);
  const image = new Map<string, Uint8Array>();
  encoder.begin();
  let lastAt = 0;
  for (const [kind, index, term] of steps) {
    const snapshot = { index, term, confState: { voters: [memberId], learners: [] } };
    lastAt = batch.length;
    if (kind === 'entry') encoder.entry({ index, term, type: 0, data: new Uint8Array(20) });
    else if (kind === 'commit') {
      encoder.onWriting();
      encoder.onPersisted();
      encoder.state({ term, vote: 0n, commit: index });
    } else {
      encoder.snapshot(snapshot);
      image.set(`${directories.snapDir}/${snapFileName(snapshot)}`, encodeSnap(snapshot));
    }
  }
  image.set(path, batch.bytes.slice(0, batch.length));
  return { image, lastAt };
}

/** The terms of the entries that a start finds. */
function recovered({ image }: Written): Record<number, number> {
  const { restored } = recoverLog({ files: new MemoryFiles(image), ...directories, logger })!;
  return Object.fromEntries(restored.entries.map(({ index, term }) => [index, term]));
}

const entry = (index: number, term: number): Step => ['entry', index, term];
const snapshot = (index: number, term: number): Step => ['snapshot', index, term];
const commit = (index: number, term: number): Step => ['commit', index, term];

describe('WAL recovery', () => {
  it.each([
    { what: 'increase', steps: [entry(1, 1), entry(2, 1), entry(3, 4)], terms: { 1: 1, 2: 1, 3: 4 } },
    {
      what: 'are those of entries that a later leader rewrote',
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), entry(2, 4), entry(3, 4)],
      terms: { 1: 1, 2: 4, 3: 4 },
    },
    {
      // A leader of term 3 wrote entry 2. The leader of term 4 replaces it by one of term 2.
      what: 'decrease at the index that is replaced',
      steps: [entry(1, 1), entry(2, 3), entry(2, 2), entry(3, 4)],
      terms: { 1: 1, 2: 2, 3: 4 },
    },
    {
      // Entries 2 to 4 got no majority, and a forced start has put its own in their place.
      what: 'stay the same when an entry is replaced, which drops the entries after it',
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), entry(4, 2), entry(2, 2), entry(3, 2), entry(4, 3)],
      terms: { 1: 1, 2: 2, 3: 2, 4: 3 },
    },
    {
      what: 'increase after a snapshot',
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), snapshot(2, 2), entry(4, 5)],
      terms: { 3: 2, 4: 5 },
    },
    {
      what: "are those of entries that a later leader's snapshot replaced",
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), snapshot(2, 3)],
      terms: {},
    },
    {
      what: 'continue after the snapshot of a later leader',
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), snapshot(2, 3), entry(3, 3)],
      terms: { 3: 3 },
    },
  ])('succeeds when the terms $what', ({ steps, terms }) => {
    expect(recovered(written(steps))).toEqual(terms);
  });

  it.each([
    {
      what: 'decrease',
      steps: [entry(1, 1), entry(2, 3), entry(3, 2)],
      text: 'entry 3 of term 2 follows one of term 3',
    },
    {
      what: 'decrease at a replaced entry',
      steps: [entry(1, 1), entry(2, 3), entry(3, 3), entry(3, 2)],
      text: 'entry 3 of term 2 follows one of term 3',
    },
    {
      what: 'decrease after a snapshot',
      steps: [entry(1, 3), snapshot(1, 3), entry(2, 2)],
      text: 'entry 2 of term 2 follows one of term 3',
    },
    {
      what: 'stay the same while a committed entry is replaced',
      steps: [entry(1, 1), entry(2, 2), entry(3, 2), commit(2, 2), entry(2, 2)],
      text: 'a committed entry is replaced',
    },
  ])('reports corruption when the terms $what', ({ steps, text }) => {
    const log = written(steps);
    expect(() => recovered(log)).toThrow(`${path}: byte ${log.lastAt}: ${text}`);
  });
});
