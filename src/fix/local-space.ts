/** bench may run on the host of a member. etcd exits if its disk fills up even for a moment, so no copy may take the last of it. */
import { statfs } from 'node:fs/promises';
import { systemCodeOf } from '../base/failure.ts';
import { refuse } from './refusal.ts';

/** For a few WAL segments of 64 MB, and for the growth of the database. */
const reserveBytesMax = 256 * 2 ** 20;
const checkEveryBytes = 4 * 2 ** 20;

/** Throws a Failure unless `bytes` fit into `directory` beside the reserve. */
export async function demandLocalSpace(directory: string, bytes: number): Promise<void> {
  const { bavail, blocks, bsize } = await statfs(directory);
  const reserveBytes = Math.min(reserveBytesMax, (blocks * bsize) / 2);
  if (bavail * bsize - bytes < reserveBytes) throw refuse('local-disk-full', { directory, reserveBytes });
}

/** For a write that has no reserve, or that another process has overtaken. */
export function rethrowAsNoSpace(directory: string, thrown: unknown): never {
  if (systemCodeOf(thrown) !== 'ENOSPC' && systemCodeOf(thrown) !== 'EDQUOT') throw thrown;
  throw refuse('local-disk-full', { directory });
}

/** Passes on the chunks of a file in `directory` for as long as they fit. */
export async function* whileSpaceLasts(
  directory: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let allowedBytes = 0;
  for await (const chunk of chunks) {
    if (chunk.length > allowedBytes) {
      allowedBytes = Math.max(chunk.length, checkEveryBytes);
      await demandLocalSpace(directory, allowedBytes);
    }
    allowedBytes -= chunk.length;
    yield chunk;
  }
}
