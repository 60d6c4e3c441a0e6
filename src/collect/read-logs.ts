/** Reads logs of any size from files, folders and standard input, packed by gzip or not. */
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { Failure, systemReason } from '../base/failure.ts';
import { formatBytes } from '../base/figures.ts';
import { type Packing, packingOf } from '../base/packing.ts';
import { type Encoding, encodingOf } from '../base/text-file.ts';
import { hasOnlyBareMessages, withBareMessages } from '../logs/bare-messages.ts';
import { mendPaste } from '../logs/pasted-text.ts';
import type { LogStory } from '../logs/story.ts';
import { readStamp, stampPattern } from '../logs/timestamps.ts';
import { LogPartsReader, type TakePart } from './log-parts.ts';

/** Told how many bytes were read. */
type OnBytes = (bytes: number) => void;

/** Each thread has several of them at a time, as bytes and as text. */
const chunkBytes = 262_144;
const filesMax = 10_000;

/** `-` is standard input. Throws a Failure LOG_FILE for what cannot be read. */
export async function readLogs(paths: readonly string[], onBytes: OnBytes): Promise<LogStory> {
  const sources: LogSource[] = [];
  for (const path of paths) {
    if (path === '-')
      sources.push({ path: 'standard input', savedMs: Date.now(), origin: 'etcd', open: () => process.stdin });
    else sources.push(...(await filesAt(path)).map(wholeFile));
  }
  return readLogSources(sources, onBytes);
}

interface LogFile {
  readonly path: string;
  readonly savedMs: number;
  /** What its lines come from, if they do not say it themselves. */
  readonly origin: string;
}

export interface LogSource extends LogFile {
  open(): AsyncIterable<Buffer>;
}

function wholeFile(file: LogFile): LogSource {
  return { ...file, open: () => createReadStream(file.path, { highWaterMark: chunkBytes }) };
}

/** One after the other. Throws as `readLogs` does. */
export async function readLogSources(sources: readonly LogSource[], onBytes: OnBytes = () => {}): Promise<LogStory> {
  const reader = new LogPartsReader();
  let cutLines = 0;
  try {
    for (const source of sources) cutLines += await readLines(source.open(), source, reader, onBytes);
    const story = await reader.finish();
    return cutLines === 0 ? story : { ...story, cutLines };
  } finally {
    await reader.close();
  }
}

function unreadable(path: string, why: string, remedy = 'pass another file'): Failure {
  return new Failure('LOG_FILE', `${path} cannot be read: ${why}`, { remedy });
}

async function filesAt(path: string): Promise<readonly LogFile[]> {
  const found = await stat(path).catch((thrown: unknown) => {
    throw unreadable(path, systemReason(thrown));
  });
  if (!found.isDirectory()) return [{ path, savedMs: found.mtimeMs, origin: originOf(basename(path)) }];
  const entries = await readdir(path, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const logs = ofEtcd(files.filter((file) => /\.(log|txt|json|gz|out)$|\.log\b/.test(file)).sort());
  if (logs.length === 0) throw unreadable(path, 'it contains no log files', 'pass the log files by name');
  return Promise.all(
    logs.slice(0, filesMax).map(async (file) => {
      return { path: file, savedMs: (await stat(file)).mtimeMs, origin: originOf(relative(path, file)) };
    }),
  );
}

/** Other containers of its pod write lines of the same form. */
const neighbours =
  /[/\\](etcd-metrics|etcd-readyz|etcd-rev|etcdctl|guard|setup|etcd-ensure-env-vars|etcd-resources-copy)[/\\]/;

/** A folder with the logs of a whole cluster has thousands of others. */
function ofEtcd(files: readonly string[]): readonly string[] {
  const own = files.filter((file) => /[/\\]pods[/\\]etcd-[^/\\]*[/\\]/.test(file) && !neighbours.test(file));
  return own.length > 0 ? own : files;
}

/** `infra1` for `infra1.log.2.gz`; for a log in the folder of a pod, the name of the pod. */
function originOf(path: string): string {
  const parts = path.split(sep);
  const pod = parts[parts.lastIndexOf('pods') + 1];
  if (parts.includes('pods') && pod !== undefined) return pod.replace(/^[^_]*_([^_]+)_.*$/, '$1');
  const name = parts.at(-1)!.replace(/(\.(log|txt|json|out|gz|\d+))+$/, '');
  return /^(current|previous|etcd|)$/.test(name) && parts.length > 1 ? parts.at(-2)! : name;
}

/** Returns how many lines are too long. */
async function readLines(
  stream: AsyncIterable<Buffer>,
  file: LogFile,
  reader: LogPartsReader,
  onBytes: OnBytes,
): Promise<number> {
  try {
    const { packing, chunks } = await peeked(stream, onBytes);
    if (packing === 'gzip') {
      return await pipeline(chunks, createGunzip({ chunkSize: chunkBytes }), (data: AsyncIterable<Buffer>) =>
        cut(limited(data, file.path), file, reader),
      );
    }
    if (packing === null) return await cut(chunks, file, reader);
    throw unreadable(file.path, `it is compressed (${packing})`, 'decompress it first');
  } catch (thrown) {
    throw thrown instanceof Failure ? thrown : unreadable(file.path, systemReason(thrown));
  }
}

/** More than any log of weeks. A small archive can hold zeros without end. */
const unpackedBytesMax = 16 * 2 ** 30;
/** Of a line, before its end is looked for no more. */
const endlessLineBytes = 256 * 2 ** 20;

/** The same data, up to a limit. */
async function* limited(data: AsyncIterable<Buffer>, path: string): AsyncGenerator<Buffer> {
  let [bytes, lineBytes] = [0, 0];
  for await (const chunk of data) {
    bytes += chunk.length;
    lineBytes = chunk.includes(0x0a) ? 0 : lineBytes + chunk.length;
    if (lineBytes > endlessLineBytes) {
      throw unreadable(
        path,
        `it decompresses to a line longer than ${formatBytes(endlessLineBytes)}`,
        'pass the uncompressed log file',
      );
    }
    if (bytes > unpackedBytesMax) {
      throw unreadable(
        path,
        `it decompresses to more than ${formatBytes(unpackedBytesMax)}`,
        'decompress it, and pass only the relevant part',
      );
    }
    yield chunk;
  }
}

/** Looks at the first bytes, and gives them back with the rest. */
async function peeked(
  stream: AsyncIterable<Buffer>,
  onBytes: OnBytes,
): Promise<{ readonly packing: Packing | null; readonly chunks: AsyncIterable<Buffer> }> {
  const rest = stream[Symbol.asyncIterator]();
  const first = await rest.next();
  async function* chunks(): AsyncGenerator<Buffer> {
    for (let next = first; next.done !== true; next = await rest.next()) {
      onBytes(next.value.length);
      yield next.value;
    }
  }
  return { packing: first.done === true ? null : packingOf(first.value), chunks: chunks() };
}

/** Far above the lines of etcd, which have some MB at most. */
const lineBytesMax = 16 * 2 ** 20;

/** Gives the lines to the reader, in parts. Returns how many are too long. */
async function cut(
  chunks: AsyncIterable<Buffer>,
  { origin, savedMs }: LogFile,
  reader: LogPartsReader,
): Promise<number> {
  let [take, cutLines, isBare] = [null as TakePart | null, 0, false];
  for await (const part of partsOf(decoded(chunks), () => cutLines++)) {
    const isAll = take === null && part.length < chunkBytes; // so short that it may be pasted
    if (take === null && !isAll) isBare = hasOnlyBareMessages(part.toString('utf8', 0, chunkBytes));
    const mend = isAll ? mendPaste : isBare ? withBareMessages : null;
    const lines = mend === null ? part : Buffer.from(mend(part.toString()));
    take ??= reader.file(origin, yearIn(lines, savedMs));
    await take(lines);
  }
  return cutLines;
}

/** Parts that end with a line, and then the rest. Of a line that is too long they have only the beginning. */
async function* partsOf(chunks: AsyncIterable<Buffer>, onCut: () => void): AsyncGenerator<Buffer> {
  let held: Buffer[] = [];
  let [bytes, lineBytes] = [0, 0]; // of all that is held, and of its last line, which goes on
  for await (const chunk of chunks) {
    const from = lineBytes > lineBytesMax ? chunk.indexOf('\n') : 0;
    if (from === -1) continue;
    const more = chunk.subarray(from);
    const end = more.lastIndexOf('\n') + 1;
    held.push(more);
    bytes += more.length;
    lineBytes = end === 0 ? lineBytes + more.length : more.length - end;
    if (lineBytes > lineBytesMax) onCut();
    if (end === 0 || bytes - lineBytes < chunkBytes) continue;
    held.push(held.pop()!.subarray(0, end));
    yield Buffer.concat(held);
    held = [more.subarray(end)];
    bytes = lineBytes;
  }
  yield Buffer.concat(held);
}

const halfYearMs = 183 * 86_400_000;
const datedPattern = new RegExp(stampPattern);

/**
 * Lines without a year are of the last one before the log was saved. If others beside them have a year, it is known better: then
 * this is half a year after those.
 */
function yearIn(part: Buffer, savedMs: number): number {
  const dated = datedPattern.exec(part.toString('latin1'))?.[0];
  return dated === undefined ? savedMs : Math.min(savedMs, readStamp(dated).atMs + halfYearMs);
}

/** To UTF-8. */
async function* decoded(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [encoding, decoder] = [null as Encoding | null, new TextDecoder()];
  for await (const chunk of chunks) {
    if (encoding === null) {
      encoding = encodingOf(chunk);
      decoder = new TextDecoder(encoding);
    }
    yield encoding === 'utf-8' ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}
