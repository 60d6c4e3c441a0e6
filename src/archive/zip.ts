/** Streams the regular files of a zip archive, which needs random access: it is read from disk, or buffered. */
import { crc32 } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import { systemCodeOf } from '../base/failure.ts';
import { type Chunks, counted } from './chunks.ts';
import { inflate } from './decompress.ts';
import type { Budget } from './limits.ts';
import type { Member } from './member.ts';
import { Unsupported } from './unsupported.ts';

/** With `decodeStrings`, one name that is absolute or contains `..` would fail the whole archive. */
const zipOptions = { autoClose: false, decodeStrings: false, validateEntrySizes: false };
const methods = { stored: 0, deflated: 8 };
const unixTypes = { mask: 0o170000, symlink: 0o120000 };

/** `source` is the path of a regular file, or a stream. `onBytes` reports what is read from that path. */
export async function* zipMembers(
  source: string | Chunks,
  budget: Budget,
  onBytes: (bytes: number) => void,
): AsyncGenerator<Member> {
  const zip = await openZip(typeof source === 'string' ? source : await buffered(source, budget));
  const onRead = typeof source === 'string' ? onBytes : () => {};
  let entryBytes = 0;
  try {
    for await (const entry of zip.eachEntry()) {
      budget.checkZipOverlap((entryBytes += entry.compressedSize), zip.fileSize);
      const name = yauzl.getFileNameLowLevel(entry.generalPurposeBitFlag, entry.fileNameRaw, entry.extraFields, false);
      const type = (entry.externalFileAttributes >>> 16) & unixTypes.mask;
      if (name.endsWith('/') || type === unixTypes.symlink) continue;
      if (entry.isEncrypted())
        throw new Unsupported(
          'is an encrypted zip archive',
          'extract it with `unzip` or `7z x`, and pass the directory',
        );
      yield {
        name,
        sizeBytes: entry.uncompressedSize,
        modifiedMs: entry.getLastModDate().getTime(),
        read: () => counted(contentOf(zip, entry, onRead), (bytes) => budget.addUnpacked(bytes)),
      };
    }
  } finally {
    zip.close();
  }
}

async function buffered(source: Chunks, budget: Budget): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of source) {
    budget.checkBufferedZip((bytes += chunk.length));
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function openZip(source: string | Buffer): Promise<ZipFile> {
  try {
    return await (typeof source === 'string'
      ? yauzl.openPromise(source, zipOptions)
      : yauzl.fromBufferPromise(source, zipOptions));
  } catch (error) {
    if (systemCodeOf(error) !== null) throw error;
    throw new Error(
      'the zip archive is truncated or its index is corrupt; `zip -FF FILE --out fixed.zip` may recover it',
    );
  }
}

async function* contentOf(zip: ZipFile, entry: Entry, onBytes: (bytes: number) => void): AsyncGenerator<Buffer> {
  const method = entry.compressionMethod;
  if (method !== methods.stored && method !== methods.deflated)
    throw new Error(`zip compression method ${method} is not supported; extract the archive with \`7z x\``);
  const raw = counted(await zip.openReadStreamPromise(entry, { decodeFileData: false }), onBytes);
  let checksum = 0;
  for await (const chunk of method === methods.stored ? raw : inflate(raw, 'deflate')) {
    checksum = crc32(chunk, checksum);
    yield chunk;
  }
  if (checksum !== entry.crc32) throw new Error('the zip entry is corrupt (checksum mismatch)');
}
