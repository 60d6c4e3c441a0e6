/** Compares a log of etcd with what our encoder writes. */
import { join } from 'node:path';
import { realFiles } from '../../../src/node/disk/real-files.ts';
import { SegmentReader } from '../../../src/wal/segment-reader.ts';
import { Batch, WalEncoder } from '../../../src/wal/wal-encoder.ts';
import {
  segmentFileName,
  segmentsAmong,
  RecordType,
  readMetadata,
  readWalSnapshot,
  type WalMetadata,
} from '../../../src/wal/wal-format.ts';
import { readEntry, readHardState } from '../../../src/wal/raftpb.ts';

export interface Rewritten {
  /** The records of etcd's first segment. */
  readonly theirs: Uint8Array;
  readonly ours: Uint8Array;
  readonly records: number;
}

/**
 * Encodes the records of etcd's first segment again, up to its first snapshot. etcd 3.4 leaves the configuration out of
 * that record; later releases and we write it.
 */
export function rewritten(walDir: string): Rewritten {
  const reader = new SegmentReader(realFiles, join(walDir, segmentFileName(segmentsAmong(realFiles.list(walDir))[0]!)));
  let encoder: WalEncoder | null = null;
  const batch = new Batch();
  let running = 0;
  let records = 0;
  for (; reader.next(running) === 'record'; records++) {
    const { record, bytes } = reader;
    const { type, dataFrom, dataTo } = record;
    running = record.crc;
    if (type === RecordType.metadata) encoder = begun(batch, readMetadata(bytes, dataFrom, dataTo)!);
    if (type === RecordType.snapshot && readWalSnapshot(bytes, dataFrom, dataTo)!.index > 0) break;
    if (type === RecordType.state) encoder!.state(readHardState(bytes, dataFrom, dataTo)!);
    if (type === RecordType.entry) {
      encoder!.entry(readEntry(bytes, dataFrom, dataTo)!);
      encoder!.onWriting();
      encoder!.onPersisted();
    }
  }
  const theirs = new Uint8Array(reader.offset);
  realFiles.read(reader.path, 0, theirs);
  return { theirs, ours: batch.bytes.slice(0, batch.length), records };
}

function begun(batch: Batch, metadata: WalMetadata): WalEncoder {
  const hardState = { term: 0, vote: 0n, commit: 0 };
  const encoder = new WalEncoder(batch, 64_000_000, { metadata, hardState, crc: 0, position: 0, lastIndex: 0 });
  encoder.begin();
  return encoder;
}
