/**
 * Keeps a load from filling the disk below the servers that bench starts: too little room is refused before the start,
 * and a load ends before nothing is left for others.
 */
import { Failure } from '../../base/failure.ts';
import { formatBytes, formatCount } from '../../base/figures.ts';
import { type DiskRoom, roomsUnder, roomUnder } from '../../metrics/disk-room.ts';

/** A server creates the first file of its log in full size. */
const logFileBytes = 64 * 1024 ** 2;
/** Older files of the log are removed when there are more than five. */
const logBytesMax = 5 * logFileBytes;

/** A load ends when a tenth of the initial free space is left, within these bounds. */
export type Reserve = Record<'minBytes' | 'maxBytes', number>;
const localReserve: Reserve = { minBytes: 0, maxBytes: 128 * 1024 ** 2 };
/** The host may serve others. Between two samples, a member can allocate a WAL segment and grow its database. */
export const remoteReserve: Reserve = { minBytes: 256 * 1024 ** 2, maxBytes: 2 * 1024 ** 3 };

/** What a server writes at least, for this size of keys and values: its log, and its database. */
export function neededBytes(dataBytes: number): number {
  return Math.max(logFileBytes, Math.min(dataBytes, logBytesMax)) + dataBytes;
}

/** `directories` has one for each server. Throws a Failure DISK_FULL if their data certainly do not fit. */
export async function refuseFullDisks(
  directories: readonly string[],
  dataBytes: number,
  reserve = localReserve,
): Promise<void> {
  const rooms = await Promise.all(directories.map(roomUnder));
  for (const room of rooms) {
    if (room === null) continue;
    const servers = rooms.filter((each) => each?.device === room.device).length;
    // Each soon creates the next file of its log too, which the last one can do without for a while.
    const needed = servers * neededBytes(dataBytes) + (servers - 1) * logFileBytes + reserve.minBytes;
    if (room.freeBytes >= needed) continue;
    const who = servers === 1 ? 'the server needs' : `${formatCount(servers, 'member')} need`;
    throw new Failure(
      'DISK_FULL',
      `the disk of ${room.directory} has ${formatBytes(room.freeBytes)} free, but ${who} at least ${formatBytes(needed)}`,
      { remedy: 'free up space, or use --out or --dir to choose a directory on another disk' },
    );
  }
}

const keptShare = 0.1;

export class DiskGuard {
  readonly #rooms: readonly DiskRoom[];
  readonly #reserve: Reserve;
  readonly #full = new AbortController();

  /** Call it when the servers run. `directories` have their data. */
  static async open(directories: readonly string[], reserve = localReserve): Promise<DiskGuard> {
    return new DiskGuard(await roomsUnder(directories), reserve);
  }

  private constructor(rooms: readonly DiskRoom[], reserve: Reserve) {
    this.#reserve = reserve;
    this.#rooms = rooms;
  }

  /** Aborts when a disk is nearly full. The reason says how much is left. */
  get full(): AbortSignal {
    return this.#full.signal;
  }

  /** Call it once a second. Never rejects. */
  async look(): Promise<void> {
    const { minBytes, maxBytes } = this.#reserve;
    for (const { directory, freeBytes: atStart } of this.#rooms) {
      const left = (await roomUnder(directory))?.freeBytes ?? Infinity;
      if (left >= Math.max(minBytes, Math.min(maxBytes, keptShare * atStart))) continue;
      this.#full.abort(`only ${formatBytes(left)} free`);
    }
  }
}
