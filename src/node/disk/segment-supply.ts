/**
 * Makes the next segment ahead of time: a file `0.tmp` or `1.tmp` that the next cut takes and renames.
 *
 *   prepare -> open -> whenever the log rests: write a piece of zeros, or sync that piece -> a cut takes it as it is
 *
 * The zeros are written, not just reserved by a size. Then a sync of the log finds its blocks allocated and does not
 * wait for the file system's journal, and a full disk shows here instead of under an acknowledged write. Measured for
 * write + fdatasync of 1.4 KB: p50 0.15 ms and 90 us of CPU, against 0.24 to 0.33 ms and 135 to 210 us in a file that
 * ftruncate has extended.
 *
 * But then every byte is written twice, so zeros are only written while the log rests. A log that never rests takes the
 * file half filled, and ftruncate extends it. Its batches are large, and the journal is a small part of their sync;
 * under 1,000 clients filling cost 8 % of the puts/s and of the CPU.
 */
import { join } from 'node:path';
import { assert } from '../../base/assert.ts';
import type { Done, Files, OpenFile } from '../ports.ts';

/**
 * Zeros per write and sync. A put that arrives meanwhile waits for that sync: 2 ms on a disk that writes 250 MB/s.
 * Larger than `inlineWriteBytesMax`, so that the thread pool writes them.
 */
const pieceBytes = 512 * 1024;

/** Gets the file, still under its temporary name. */
export type Taker = (error: Error | null, file: OpenFile | null) => void;

export class SegmentSupply {
  readonly #files: Files;
  readonly #directory: string;
  readonly #segmentBytes: number;
  readonly #zeros: Uint8Array;
  #count = 0;
  #file: OpenFile | null = null;
  /** Up to here the file has zeros, written or promised by its size. */
  #filledBytes = 0;
  #isSynced = true;
  /** An operation on the file is in progress. */
  #isBusy = false;
  #error: Error | null = null;
  #taker: Taker | null = null;
  /** What the taker wants filled; null takes the file as it is. */
  #wantedBytes: number | null = null;
  #onClosed: Done | null = null;
  readonly #onStep: Done = (error) => this.#afterStep(error);

  constructor(files: Files, directory: string, segmentBytes: number) {
    this.#files = files;
    this.#directory = directory;
    this.#segmentBytes = segmentBytes;
    this.#zeros = new Uint8Array(Math.min(pieceBytes, segmentBytes));
  }

  /** Starts to make the next file, unless there is one. */
  prepare(): void {
    if (this.#file !== null || this.#isBusy || this.#error !== null) return;
    this.#isBusy = true;
    this.#filledBytes = 0;
    this.#isSynced = true;
    const path = join(this.#directory, `${this.#count++ % 2}.tmp`);
    this.#files.open(path, 'create', (error, file) => {
      this.#file = file;
      this.#afterStep(error);
    });
  }

  /** The log has nothing to write: does one step. */
  onRest(): void {
    if (this.#file === null || this.#isBusy || this.#error !== null) return;
    const left = this.#segmentBytes - this.#filledBytes;
    if (!this.#isSynced) {
      this.#isBusy = true;
      this.#isSynced = true;
      this.#file.sync(this.#onStep);
    } else if (left > 0) this.#fill(this.#file, left);
  }

  /**
   * Hands over the file. A new log gets one of `wantedBytes`, all of them zeros. Later the log waits for the file, and takes
   * it as it is (null). Errors of its making are reported here and nowhere else.
   */
  take(wantedBytes: number | null, taker: Taker): void {
    assert(this.#taker === null, 'one cut at a time');
    this.#taker = taker;
    this.#wantedBytes = wantedBytes;
    this.prepare();
    if (!this.#isBusy) this.#deliver();
  }

  /** Removes a file that was not taken, after the operation in progress. */
  close(done: Done): void {
    assert(this.#taker === null, 'no cut is waiting at the end');
    this.#onClosed = done;
    if (!this.#isBusy) this.#discard(done);
  }

  #afterStep(error: Error | null): void {
    this.#isBusy = false;
    this.#error = error;
    if (this.#onClosed !== null) this.#discard(this.#onClosed);
    else if (this.#taker !== null) this.#deliver();
  }

  #fill(file: OpenFile, left: number): void {
    this.#isBusy = true;
    const piece = left < this.#zeros.length ? this.#zeros.subarray(0, left) : this.#zeros;
    const position = this.#filledBytes;
    this.#filledBytes += piece.length;
    this.#isSynced = false;
    file.write(piece, position, this.#onStep);
  }

  /** Called again after every step until the file has its size. */
  #deliver(): void {
    const file = this.#file;
    const left = (this.#wantedBytes ?? this.#segmentBytes) - this.#filledBytes;
    if (file !== null && this.#error === null && left > 0) {
      if (this.#wantedBytes !== null) return this.#fill(file, left);
      // The size needs no sync of its own: the first sync of the log's records includes it.
      this.#isBusy = true;
      this.#filledBytes = this.#segmentBytes;
      return file.truncate(this.#segmentBytes, this.#onStep);
    }
    const taker = this.#taker!;
    this.#taker = null;
    if (this.#error !== null) return taker(this.#error, null);
    this.#file = null;
    taker(null, file);
  }

  #discard(done: Done): void {
    const file = this.#file;
    if (file === null) return done(null);
    this.#file = null;
    file.close(() => this.#files.remove(file.path, done));
  }
}
