/** Reads and writes the regular files of an uncompressed tar archive. */
import { Header } from 'tar/header';
import { Parser } from 'tar/parse';
import type { ReadEntry } from 'tar/read-entry';
import { Failure } from '../base/failure.ts';
import type { Chunks } from './chunks.ts';
import type { Member } from './member.ts';

const fileTypes = new Set(['File', 'OldFile', 'ContiguousFile']);
const blockBytes = 512;

/** `files` maps names to contents. */
export function writeTar(files: ReadonlyMap<string, string | Buffer>, mtime: Date): Buffer {
  const blocks = [...files].flatMap(([path, text]) => {
    const [header, content] = [Buffer.alloc(blockBytes), Buffer.from(text)];
    new Header({ path, mtime, type: 'File', mode: 0o644, uid: 0, gid: 0, size: content.length }).encode(header);
    return [header, content, Buffer.alloc(-content.length & (blockBytes - 1))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * blockBytes)]);
}

/** The texts of the files, by their names without directories. Throws like `filesIn`. */
export function readTar(archive: Buffer): Map<string, string> {
  return new Map([...filesIn(archive)].map(({ name, content }) => [name.replace(/^.*\//, ''), content.toString()]));
}

/**
 * Throws an Error when it reaches a truncated or corrupt part. The contents are views of `archive`. This avoids `Parser`, which
 * would also decompress a nested gzip stream, past the caller's size limit.
 */
export function* filesIn(archive: Buffer): Generator<{ readonly name: string; readonly content: Buffer }> {
  for (let at = 0; at + blockBytes <= archive.length;) {
    const { nullBlock, cksumValid, type, path = '', size = 0 } = new Header(archive, at);
    if (nullBlock) return;
    if (!cksumValid || size < 0) throw new Error('the archive is corrupt');
    const end = at + blockBytes + size;
    if (end > archive.length) break;
    if (fileTypes.has(type)) yield { name: path, content: archive.subarray(at + blockBytes, end) };
    at = Math.ceil(end / blockBytes) * blockBytes;
  }
  throw new Error('the archive is truncated');
}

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
