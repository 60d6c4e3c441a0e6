/**
 * Corrupts a WAL by changing or zeroing bytes, or by truncating files. Recovery must either find every acknowledged
 * entry, or fail with an error that names the corrupt location.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { Failure } from '../../../src/base/failure.ts';
import { recoverLog, type FoundLog } from '../../../src/node/disk/wal-recovery.ts';
import { cases } from '../../tools/cases.ts';
import { LogRun, directories, type Mark } from './log-run.ts';
import { MemoryFiles } from './memory-files.ts';

const logger = { debug: () => {}, warn: () => {} };
const segmentBytes = 4096;
const offsetsPerFile = cases(50, 1_000);

let run: LogRun;
let image: Map<string, Uint8Array>;
let whole: FoundLog;
let segments: string[];
/** What was acknowledged when the newest segment began, so that older segments hold it. */
let beforeNewest: Mark;

beforeAll(async () => {
  run = new LogRun(new MemoryFiles(), 4);
  await run.live(38, segmentBytes, 20);
  image = run.files.image();
  whole = recover(image) as FoundLog;
  segments = [...image.keys()].filter((path) => path.endsWith('.wal')).sort();
  const { events } = run.files;
  beforeNewest = run.markAt(events.findIndex((event) => event.kind === 'rename' && event.to === segments.at(-1)));
});

function recover(damaged: ReadonlyMap<string, Uint8Array>): FoundLog | Failure | null {
  try {
    return recoverLog({ files: new MemoryFiles(damaged), ...directories, logger });
  } catch (error) {
    if (error instanceof Failure) return error;
    throw error;
  }
}

/**
 * Null when a start may find this. `isCut`: the end of the newest segment is missing, which looks like a crash, so only
 * the older segments have to be complete.
 */
function verdict(found: FoundLog | Failure | null, isCut: boolean): string | null {
  if (found === null) return 'took it for a new log';
  if (found instanceof Failure)
    return found.code === 'WAL_DAMAGED' && /^\/d\/\S+: byte \d+: /.test(found.message) ? null : found.line;
  const { restored } = found;
  if (isCut) return run.problemOf(restored, beforeNewest);
  const problem = run.problemOf(restored, { ...run.marks.at(-1)!, snapshotIndex: 0 });
  return restored.hardState.commit === whole.restored.hardState.commit ? problem : 'the commit index changed';
}

interface Tally {
  recovered: number;
  refused: number;
}

function tryEvery(damage: (bytes: Uint8Array, offset: number) => Uint8Array, isCut: (path: string) => boolean): Tally {
  const tally = { recovered: 0, refused: 0 };
  for (const [path, bytes] of image) {
    // An odd step reaches every byte of the 8-byte words of a record.
    const step = Math.floor(bytes.length / offsetsPerFile) | 1;
    for (let offset = 0; offset < bytes.length; offset += step) {
      const found = recover(new Map(image).set(path, damage(bytes, offset)));
      const problem = verdict(found, isCut(path));
      if (problem !== null) throw new Error(`${path} damaged at ${offset} of ${bytes.length}: ${problem}`);
      if (found instanceof Failure) tally.refused++;
      else tally.recovered++;
    }
  }
  return tally;
}

const changed = (change: (byte: number) => number) => (bytes: Uint8Array, offset: number) => {
  const copy = bytes.slice();
  copy[offset] = change(copy[offset]!);
  return copy;
};

describe('recovery of a corrupted WAL that has several segments and a snapshot', () => {
  it('starts from a fixture that is intact and has at least three segments and a snapshot', () => {
    expect(segments.length).toBeGreaterThanOrEqual(3);
    expect(whole.restored.snapshot.index).toBeGreaterThan(0);
    expect(run.problemOf(whole.restored)).toBeNull();
    expect(beforeNewest.states).toBeGreaterThan(0);
  });

  it.each([
    { what: 'with all bits flipped', change: (byte: number) => byte ^ 0xff },
    { what: 'with one bit flipped', change: (byte: number) => byte ^ (1 << (byte % 8)) },
    { what: 'with its lowest bit flipped', change: (byte: number) => byte ^ 1 },
    { what: 'zeroed', change: () => 0 },
  ])('never loses entries silently when any byte is changed ($what)', ({ change }) => {
    const { refused, recovered } = tryEvery(changed(change), () => false);
    expect(refused).toBeGreaterThan(recovered);
    expect(recovered).toBeGreaterThan(0); // padding, zeros, a .snap file that an older one stands in for
  });

  it('never loses entries silently when a file other than the last segment is truncated', () => {
    tryEvery(
      (bytes, offset) => bytes.subarray(0, offset),
      (path) => path === segments.at(-1),
    );
  });

  it('never loses entries silently when a segment other than the last is missing', () => {
    for (const path of segments) {
      const damaged = new Map(image);
      damaged.delete(path);
      expect([path, verdict(recover(damaged), path === segments.at(-1))]).toEqual([path, null]);
    }
  });

  it('fails when a segment was overwritten with a copy of another', () => {
    const damaged = new Map(image);
    damaged.set(segments[1]!, damaged.get(segments[2]!)!);
    expect(recover(damaged)).toBeInstanceOf(Failure);
  });
});
