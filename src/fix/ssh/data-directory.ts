/** The copies in the data directory of one host, whose layout scripts.ts describes. */
import { posix } from 'node:path';
import { lossOf } from '../controller/copies.ts';
import { type Copy, type HostState, lists, type PastRestore, type Retired } from '../controller/state.ts';
import { isUntouched, type ObservedHost } from '../controller/unused.ts';
import type { Downloads } from './downloads.ts';
import { nullIfCorrupt, readDatabase, readDirectory } from './read-copy.ts';
import { isFromHosts, parseRestoreMark, parseRestoreMarks } from './restore-mark.ts';
import type { Facts, Installation } from './scripts.ts';
import { readStrayCopies, type StrayCopy } from './stray-copies.ts';

type Staging = Pick<ObservedHost, 'stagedId' | 'stagedIds' | 'staged'>;

export class DataDirectory {
  readonly installed: PastRestore | null;
  readonly #installation: Installation;
  readonly #facts: Facts;
  readonly #downloads: Downloads;
  readonly #movedIds: readonly string[];

  constructor(installation: Installation, facts: Facts, downloads: Downloads) {
    this.installed = parseRestoreMark(facts.installed);
    this.#installation = installation;
    this.#facts = facts;
    this.#downloads = downloads;
    this.#movedIds = facts.movedIds.match(/\d+/g) ?? [];
  }

  async data(): Promise<Copy | null> {
    const [{ host }, { created, stamp }] = [this.#installation, this.#facts];
    const read = (file: string): Promise<Copy> => readDirectory(this.#installation, file);
    const inPlace = created ? await this.#downloads.copy(host, host, stamp, read) : null;
    return this.#withMoved(inPlace, this.installed, this.#movedIds);
  }

  async kept(): Promise<HostState['kept']> {
    const { keptId: id } = this.#facts;
    return id === '' ? null : { id, data: await this.#movedAside(id), isUnfinished: this.#movedIds.includes(id) };
  }

  /** What finished repairs have moved aside. */
  async retired(isWanted: (id: string) => boolean): Promise<readonly Retired[]> {
    const copies: Retired[] = [];
    for (const id of this.#facts.retiredIds.match(/\d+/g)?.filter(isWanted) ?? []) {
      const { key, host, read } = this.#before(id);
      const [data] = await this.#downloads.forComparison(key, host, async (file) => [await read(file)]);
      copies.push({ id, data: data! });
    }
    return copies;
  }

  /** What the user has moved aside, and the archives that cannot be read in full. `isEmptied` if the data directory has no keys. */
  async renamed(strays: readonly StrayCopy[], isEmptied: boolean): Promise<{ copies: Retired[]; unread: string[] }> {
    const [{ host }, copies, unread] = [this.#installation, [] as Retired[], [] as string[]];
    for (const stray of strays) {
      const { id, kind, path, isRecent } = stray;
      const read = (file: string) => readStrayCopies(host, stray, file);
      const all = (await this.#downloads.forComparison(`${host}:${path}`, host, read).catch(nullIfCorrupt)) ?? [];
      if (kind === 'archive' && (all.length === 0 || all.includes(null))) unread.push(path);
      // A purged WAL or a corrupt database may list no members, and the peer URL may have changed since.
      const isInside = path.startsWith(posix.join(this.#installation.dataDirectory, '/'));
      const isOurs = ({ members }: Copy): boolean =>
        members.length === 0 || (isInside && kind !== 'snapshot') || lists(members, this.#installation);
      for (const data of all.filter((each) => each !== null).filter(isOurs))
        copies.push({
          id,
          data,
          path: path.replace(/\/(snap|wal)$/, ''),
          isCurrent: isEmptied && isRecent && data.directory !== null,
          isSnapshot: data.isComplete && data.directory === null && kind !== 'database',
        });
    }
    return { copies, unread };
  }

  async staging(readsAbandoned: boolean): Promise<Staging> {
    const stagedIds = parseRestoreMarks(this.#facts.staged).map(({ id }) => id);
    const staged = [...(await this.#staged('restored', this.#facts.staged))];
    if (readsAbandoned) staged.push(...(await this.#staged('abandoned', this.#facts.abandoned)));
    return { stagedIds, stagedId: stagedIds.at(-1) ?? null, staged };
  }

  /** What the unfinished repairs have moved aside. `data` is null for a member that serves. */
  async behind(
    data: Copy | null,
    { stagedId, staged }: Staging,
  ): Promise<Pick<ObservedHost, 'beforeInstall' | 'moved'>> {
    const { keptId, installedBefore } = this.#facts;
    if (this.installed === null || data === null || !isUntouched(data))
      return { beforeInstall: null, moved: await this.#orphaned() };
    const [{ id, origin }, mark] = [this.installed, parseRestoreMark(installedBefore)];
    const old = keptId === id ? await this.#movedAside(id) : null;
    const others = this.#movedIds.filter((each) => each !== id);
    const moved = old ? [{ id, data: old }] : [];
    for (const each of others.toReversed()) moved.push({ id: each, data: await this.#movedAside(each) });
    const beforeInstall = {
      data: await this.#withMoved(old, mark, others),
      ...{ hasFiles: old !== null, installedId: mark?.id ?? null },
      stagedId: stagedId !== null && stagedId > id ? stagedId : id,
      staged: isFromHosts(origin) ? [...staged, { directory: `restored-${id}`, origin, data }] : staged,
    };
    return { beforeInstall, moved };
  }

  /** A replacement has compared the corrupt data that it was run for. */
  async #orphaned(): Promise<ObservedHost['moved']> {
    const copies = [];
    for (const id of movedAfter(this.installed, this.#movedIds).toReversed()) {
      const data = await this.#movedAside(id, id === this.#movedIds.at(-1));
      if (data.isComplete || id === this.#facts.keptId) copies.push({ id, data });
    }
    return copies;
  }

  /** What an unfinished repair has moved aside may have become the last copy. A learner that never caught up must not hide it. */
  async #withMoved(inPlace: Copy | null, mark: PastRestore | null, ids: readonly string[]): Promise<Copy | null> {
    const { revision = 0, sourceRevision = 0 } = mark ?? {};
    // A corrupt database hides its revision, but clients have seen at least that of the last restore.
    let best: Copy | null = inPlace && { ...inPlace, revision: Math.max(inPlace.revision, revision), sourceRevision };
    for (const id of movedAfter(mark, ids).toReversed()) {
      const moved: Copy = { ...(await this.#movedAside(id, best === null)), directory: null };
      if (best === null || (lossOf(moved, best) !== null && (best.keys.size === 0 || lossOf(best, moved) === null)))
        best = moved;
    }
    return best;
  }

  /** Each is downloaded once, because all hosts get the same database. One that is corrupt on this host is left out. */
  async #staged(prefix: string, marks: string): Promise<HostState['staged']> {
    const [{ host, dataDirectory }, downloads] = [this.#installation, this.#downloads];
    const copies = [];
    for (const { id, origin, sourceRevision } of parseRestoreMarks(marks)) {
      const [key, directory] = [`staged ${id}`, `${prefix}-${id}`];
      if (!isFromHosts(origin) || !(downloads.isFirstObservation || downloads.known(key))) continue;
      const read = (file: string): Promise<Copy> => readDatabase(host, `${dataDirectory}/${directory}/snap/db`, file);
      const copy = await downloads.copy(key, host, id, read).catch(nullIfCorrupt);
      if (copy) copies.push({ directory, origin, data: { ...copy, sourceRevision } });
    }
    return copies;
  }

  /** A move changes no file, so the last copy of `member` is still valid if `isLatest`, and nothing has taken its place. */
  async #movedAside(id: string, isLatest = false): Promise<Copy> {
    const [{ key, host, read }, downloads] = [this.#before(id), this.#downloads];
    const known = isLatest && !this.#facts.created && !downloads.known(key) ? downloads.known(host) : undefined;
    return known ?? downloads.copy(key, host, id, read);
  }

  #before(id: string) {
    const { host, dataDirectory } = this.#installation;
    const moved = { host, dataDirectory: `${dataDirectory}/before-${id}`, walDirectory: '' };
    return { host, key: `${host}:${moved.dataDirectory}`, read: (file: string) => readDirectory(moved, file) };
  }
}

/** A restore supersedes what it and earlier repairs have moved aside. Its data may return from a file backup after a later repair. */
function movedAfter(mark: PastRestore | null, ids: readonly string[]): readonly string[] {
  return ids.filter((id) => id > (mark?.id ?? ''));
}
