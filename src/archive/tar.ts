/** Streams the regular files of an uncompressed tar archive. */
import { Parser } from 'tar/parse';
import type { ReadEntry } from 'tar/read-entry';
import { Failure } from '../base/failure.ts';
import type { Chunks } from './chunks.ts';
import type { Member } from './member.ts';

const fileTypes = new Set(['File', 'OldFile', 'ContiguousFile']);

/** If the archive is truncated or corrupt, the current member ends early, and the request for the next one throws. */
export async function* tarMembers(source: Chunks): AsyncGenerator<Member> {
  const tokens = new TarTokens(source);
  let current: ReadEntry | null = null;

  async function* contentOf(header: ReadEntry): AsyncGenerator<Buffer> {
    while (current === header && (await tokens.fill()) && Buffer.isBuffer(tokens.queue[0]))
      yield tokens.queue.shift() as Buffer;
    if (tokens.error instanceof Failure) throw tokens.error;
  }

  while (tokens.queue.length > 0 || (await tokens.fill())) {
    const token = tokens.queue.shift()!;
    if (Buffer.isBuffer(token)) continue;
    current = token;
    const modifiedMs = token.mtime?.getTime() ?? null;
    yield { name: token.path, sizeBytes: token.size, modifiedMs, read: () => contentOf(token) };
    current = null;
  }
  if (tokens.error !== null) throw tokens.error;
}

/** Turns the parser's events into a queue, in which each header is followed by its content. It buffers one input chunk. */
class TarTokens {
  readonly queue: (ReadEntry | Buffer)[] = [];
  error: Error | null = null;
  readonly #input: AsyncIterator<Buffer>;
  readonly #parser = new Parser({ filter: (_, entry) => fileTypes.has((entry as ReadEntry).type) });
  #sawEndMarker = false;
  #isDone = false;

  constructor(source: Chunks) {
    this.#input = source[Symbol.asyncIterator]();
    this.#parser.on('nullBlock', () => (this.#sawEndMarker = true));
    this.#parser.on('warn', () => (this.error ??= new Error('the tar archive has a corrupt header')));
    this.#parser.on('entry', (entry: ReadEntry) => {
      if (this.error !== null) return void entry.resume();
      this.queue.push(entry);
      entry.on('data', (chunk: Buffer) => this.queue.push(chunk));
    });
  }

  /** Reads until there is a token. False if there are no more. */
  async fill(): Promise<boolean> {
    while (this.queue.length === 0 && !this.#isDone && this.error === null) {
      try {
        const next = await this.#input.next();
        if (next.done === true) this.#end(this.#sawEndMarker ? null : new Error('the tar archive is truncated'));
        // The padding after the end marker is still read, so that the decompressor verifies its checksum.
        else if (!this.#sawEndMarker) this.#parser.write(next.value);
      } catch (error) {
        this.#end(error as Error);
      }
    }
    return this.queue.length > 0;
  }

  #end(error: Error | null): void {
    this.#isDone = true;
    this.error = error;
    if (error !== null) this.#parser.end(); // Flushes the last partial block.
  }
}
