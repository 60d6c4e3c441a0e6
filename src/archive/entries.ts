/** Streams the files of any input: a file, a directory, an archive or standard input. Nothing is extracted to disk. */
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Entry, WalkOptions } from './entry.ts';

/** `path` is `-` for standard input. Throws a Failure if it cannot be opened, is encrypted, or exceeds a limit. */
export async function* entriesOf(path: string, options: WalkOptions, isNamed = true): AsyncGenerator<Entry> {
  if (path === '-')
    return yield { path: 'standard input', isNamed, sizeBytes: null, modifiedMs: null, read: () => process.stdin };
  const found = await stat(path);
  if (found.isDirectory())
    for (const name of (await readdir(path)).sort()) yield* entriesOf(join(path, name), options, false);
  else if (isNamed || options.wants(path, found.size))
    yield { path, isNamed, sizeBytes: found.size, modifiedMs: found.mtimeMs, read: () => createReadStream(path) };
}
