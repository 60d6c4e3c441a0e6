/**
 * Finds out what the operating system refused to a server that bench has started: room on the disk, open files, a port,
 * a permission. It is at the end of the server's log, unless the log is on the disk that is full.
 */
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import { redact } from '../../base/secrets.ts';
import { brokenDisk, fullDisk, readOnlyDisk } from '../../logs/disk-errors.ts';
import { roomsUnder } from '../../metrics/disk-room.ts';
import type { ServerFault } from '../result/result.ts';

/** The words of Linux, as Go and Node write them. `permission denied` is also an answer of etcd to its users. */
const sayings: readonly (readonly [ServerFault['kind'], RegExp])[] = [
  ['disk-full', fullDisk],
  ['read-only-disk', readOnlyDisk],
  ['broken-disk', brokenDisk],
  ['open-files', /too many open files/i],
  ['address-in-use', /address already in use/i],
  ['no-permission', /\b(?:open|mkdir|bind|chmod|lstat|stat|rename|write|create)\b[^"]*: permission denied|EACCES/],
  ['no-memory', /cannot allocate memory|runtime: out of memory|out of memory allocating|heap out of memory/],
];

const logEndBytes = 16_384;
/** With less room nothing can be written, not even the line in the log. */
const fullBytes = 64 * 1024;

/** The last fault in these lines, with the words that tell it; null if there is none. */
export function faultIn(lines: readonly string[]): ServerEnd | null {
  for (const line of lines.toReversed()) {
    for (const [kind, says] of sayings) {
      const words = says.exec(line)?.[0];
      if (words !== undefined) return { kind, words };
    }
  }
  return null;
}

export interface WatchedServer {
  readonly endpoint: string;
  readonly logPath: string;
  /** Why it has ended; null if it runs, if it was told to end, or if nothing says why. */
  readonly end: ServerEnd | null;
}

export type ServerEnd = Pick<ServerFault, 'kind' | 'words'>;

/** One for each server that has a fault. `directories` have the data. `ended`: a server has ended. */
export async function serverFaults(
  servers: readonly WatchedServer[],
  directories: readonly string[],
  ended: boolean,
): Promise<readonly ServerFault[]> {
  const faults = await Promise.all(
    servers.map(async ({ endpoint, logPath, end }) => {
      if (end !== null) return [{ endpoint, ...end, log: basename(logPath) }];
      const fault = faultIn(await logEnd(logPath));
      return fault === null ? [] : [{ endpoint, ...fault }];
    }),
  );
  const found = faults.flat();
  if (!ended || found.some(({ kind }) => kind !== 'ended')) return found;
  const full = (await roomsUnder(directories)).some(({ freeBytes }) => freeBytes < fullBytes);
  return full ? servers.map(({ endpoint }) => ({ endpoint, kind: 'disk-full', words: 'no space left' })) : found;
}

/** The last lines, redacted; empty if there is no such file. `from` is where the lines of the server begin. */
export async function logEnd(path: string, from = 0, bytesMax = logEndBytes): Promise<readonly string[]> {
  try {
    const file = await open(path, 'r');
    try {
      const { size } = await file.stat();
      const buffer = Buffer.alloc(Math.min(size - from, bytesMax));
      await file.read(buffer, 0, buffer.length, size - buffer.length);
      return redact(buffer.toString('utf8'))
        .split('\n')
        .filter((line) => line.trim() !== '');
    } finally {
      await file.close();
    }
  } catch {
    return [];
  }
}
