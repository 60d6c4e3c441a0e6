/** Builds the State of the controller from real hosts. It only reads, and downloads data again only if that has changed. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Failure, systemCodeOf, systemReason } from '../../base/failure.ts';
import { parseJournal } from '../../collect/repair-journal.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { lossOf } from '../controller/copies.ts';
import type { Copy, HostState, Member, Quorum, State } from '../controller/state.ts';
import { asBeforeUnusedInstalls, isUntouched, type ObservedHost } from '../controller/unused.ts';
import { refused } from '../procedure.ts';
import { writeAtomically } from '../saved-copy.ts';
import type { RepairHosts } from './hosts.ts';
import { parseLastMembers } from './last-members.ts';
import { readDatabase, readDirectory, readSnapshotFile, readWal, type Wal } from './read-copy.ts';
import { parseRestoreMark, parseRestoreMarks, type RestoreMark } from './restore-mark.ts';
import { type Facts, factsOf, type Installation } from './scripts.ts';
import type { Server } from './server.ts';
import type { Serving, ServingCluster, Survey } from './survey.ts';

export interface ObserverOptions {
  readonly hosts: RepairHosts;
  readonly installations: readonly Installation[];
  readonly survey: Survey;
  /** For the downloads. */
  readonly directory: string;
  readonly kind: 'replace' | 'restore' | 'undo';
  /** Members that the hosts may not list, such as those of a snapshot. */
  readonly members: readonly Member[];
  /** The IDs of the members whose data must be read from themselves, because their hashes differ. It is called at most once. */
  readonly inconsistent: () => Promise<readonly string[]>;
  readonly onProgress: (message: string) => void;
  /** Called with the hosts in each pass of the first observation, whose downloads are still on disk. */
  readonly onFirst: (hosts: readonly HostState[]) => Promise<void>;
}

export class Observer {
  readonly #options: ObserverOptions;
  readonly #copies = new Map<string, { readonly version: string; readonly copy: Copy }>();
  readonly #wals = new Map<string, Wal | null>();
  #facts = new Map<string, Facts>();
  #clusters: readonly ServingCluster[] = [];
  #inconsistent: readonly string[] = [];
  #downloads = 0;
  /** A plan can restore any copy of the first observation, so those files are kept. */
  #isFirst = true;

  constructor(options: ObserverOptions) {
    this.#options = options;
  }

  /** As of the last observation. */
  stampOn(host: string): string {
    return this.#facts.get(host)!.stamp;
  }

  /** As of the last observation. */
  clusterWith(memberId: string): ServingCluster | undefined {
    const listing = this.#clusters.filter(({ members }) => members.some(({ id }) => id === memberId));
    return listing.sort((a, b) => b.members.length - a.members.length)[0];
  }

  /** A download can take minutes, so another pass follows it, to see who serves by then. */
  async observe(renewed: readonly string[]): Promise<State> {
    const downloads = this.#downloads;
    const first = await this.#pass(renewed);
    const state = this.#downloads === downloads ? first : await this.#pass(renewed);
    this.#isFirst = false;
    this.#options.hosts.demandConnected();
    return state;
  }

  async #pass(renewed: readonly string[]): Promise<State> {
    const { hosts, installations, survey, kind } = this.#options;
    const stored = (): readonly Member[] => [...this.#copies.values()].flatMap(({ copy }) => copy.members);
    this.#clusters = await survey.clusters(kind === 'replace' ? [...this.#options.members, ...stored()] : stored());
    if (this.#facts.size === 0 && this.#clusters.length > 0) this.#inconsistent = await this.#options.inconsistent();
    const reads = installations.map(async (each) => [each.host, await hosts.read(each, factsOf(each))] as const);
    this.#facts = new Map(await Promise.all(reads));
    const idle: ObservedHost[] = [];
    for (const each of installations) idle.push(await this.#hostState(each, renewed.includes(each.host)));

    const needsData = renewed.length === 0 || idle.some(({ data }) => data !== null) || this.#clusters.length > 1;
    const quorums: Quorum[] = [];
    for (const cluster of this.#clusters) {
      const data = needsData ? { ...(await this.#dataOf(cluster, idle)), ...(await this.#walOf(cluster, idle)) } : null;
      const marks = cluster.servers.flatMap(
        ({ host }) => parseRestoreMark(this.#facts.get(host!)?.installed ?? '') ?? [],
      );
      const sourceRevision = marks[0]?.sourceRevision ?? 0;
      quorums.push({
        ...cluster,
        serving: cluster.servers.map(({ id }) => id),
        data: data && { ...data, sourceRevision },
      });
    }
    const observed = idle.map((host): ObservedHost => {
      const at = this.#clusters.findIndex((cluster) => servingOn(cluster, host));
      const [cluster, quorum] = [this.#clusters[at], quorums[at]];
      if (!cluster || !quorum) return host;
      const common = quorum.data && {
        ...quorum.data,
        revision: Math.max(quorum.data.revision, cluster.revision),
      };
      return { ...host, memberId: servingOn(cluster, host)!.id, quorum, data: host.mayDiffer ? host.data : common };
    });
    const states = asBeforeUnusedInstalls(observed, quorums);
    if (this.#isFirst) await this.#options.onFirst(states);
    const named = states.flatMap((host) => [
      ...host.initialCluster,
      ...(host.lastMembers?.members ?? []),
      ...(host.journal?.details?.restore?.omitted ?? []),
    ]);
    const known = [...stored(), ...this.#options.members, ...named];
    return { hosts: states, quorums, outsiders: kind === 'replace' ? [] : await survey.outsiders(known) };
  }

  /** Without what its quorum adds. */
  async #hostState(installation: Installation, isRenewed: boolean): Promise<ObservedHost> {
    const facts = this.#facts.get(installation.host)!;
    const cluster = this.#clusters.find((each) => servingOn(each, installation));
    const isServing = cluster !== undefined;
    const mayDiffer = isServing && !isRenewed && this.#inconsistent.includes(servingOn(cluster, installation)!.id);
    const served = mayDiffer ? await this.#servedBy(servingOn(cluster, installation)!, cluster, 'own') : null;
    const server = facts.hasDatabaseAndWal || isRenewed ? undefined : this.#options.survey.serverOn(installation.host);
    const unlinkedRevision = (await server?.revision()) ?? null;
    // With authentication, a member without a quorum accepts no login.
    if (facts.strayDatabase && !isServing && unlinkedRevision === null)
      throw refused(text.strayDatabase(installation), text.strayDatabaseRemedy({ path: facts.strayDatabase }));
    const stagedIds = parseRestoreMarks(facts.staged).map(({ id }) => id);
    const installed = parseRestoreMark(facts.installed);
    const isUp = isServing || facts.isLocked !== '' || unlinkedRevision !== null;
    const read = (): Promise<Copy | null> =>
      unlinkedRevision === null
        ? this.#dataOn(installation, facts)
        : this.#copy(installation.host, installation.host, String(unlinkedRevision), (file) =>
            readServer(server!, file),
          );
    const data = isRenewed || isServing ? served : await read();
    const waiting = { stagedId: stagedIds.at(-1) ?? null, staged: await this.#staged(installation, facts) };
    const isUnfinished = movedIdsIn(facts).includes(facts.keptId);
    const isOrphaned = isUnfinished && installed === null && !isRenewed;
    const readsKept = this.#isFirst && facts.keptId !== '' && this.#options.kind === 'undo';
    const kept = readsKept ? await this.#movedAside(installation, facts.keptId) : null;
    return {
      ...installation,
      service: facts.isStopped ? (isUp ? 'stopping' : 'stopped') : isUp ? 'running' : 'failing',
      isUnlinked: isServing ? !facts.hasDatabaseAndWal : unlinkedRevision !== null,
      isDiskFull: facts.isDiskFull !== '',
      ...{ memberId: null, quorum: null, mayDiffer, hasDropIn: facts.hasDropIn !== '' },
      ...{ hasFiles: facts.created !== '', generation: facts.created + (isServing ? facts.touched : '') },
      ...{ data, ...waiting, stagedIds, installedId: installed?.id ?? null },
      ...(installed && data && isUntouched(data)
        ? await this.#beforeInstall(installation, facts, data, waiting)
        : { beforeInstall: null, moved: isOrphaned ? [await this.#movedAside(installation, facts.keptId)] : [] }),
      lastRestore: parseRestoreMark(facts.lastRestore),
      lastMembers: parseLastMembers(facts.lastMembers),
      kept: kept && { id: facts.keptId, data: kept, isUnfinished },
      journal: parseJournal(facts.journal),
    };
  }

  async #dataOn(installation: Installation, facts: Facts): Promise<Copy | null> {
    const { host } = installation;
    const read = (file: string): Promise<Copy> => readDirectory(installation, file);
    const inPlace = facts.created ? await this.#copy(host, host, facts.stamp, read) : null;
    return this.#withMoved(installation, inPlace, parseRestoreMark(facts.installed), movedIdsIn(facts));
  }

  async #beforeInstall(
    installation: Installation,
    facts: Facts,
    restored: Copy,
    { stagedId, staged }: Pick<HostState, 'stagedId' | 'staged'>,
  ): Promise<Pick<ObservedHost, 'beforeInstall' | 'moved'>> {
    const [{ id, origin }, mark] = [parseRestoreMark(facts.installed)!, parseRestoreMark(facts.installedBefore)];
    const old = facts.keptId === id ? await this.#movedAside(installation, id) : null;
    const others = movedIdsIn(facts).filter((each) => each !== id);
    const moved = old ? [old] : [];
    for (const each of others.toReversed()) moved.push(await this.#movedAside(installation, each));
    const beforeInstall = {
      data: await this.#withMoved(installation, old, mark, others),
      ...{ hasFiles: old !== null, installedId: mark?.id ?? null },
      stagedId: stagedId !== null && stagedId > id ? stagedId : id,
      staged: origin === 'member' ? [...staged, { directory: `restored-${id}`, data: restored }] : staged,
    };
    return { beforeInstall, moved };
  }

  /** What an unfinished repair has moved aside may have become the last copy. A learner that never caught up must not hide it. */
  async #withMoved(
    installation: Installation,
    inPlace: Copy | null,
    mark: RestoreMark | null,
    ids: readonly string[],
  ): Promise<Copy | null> {
    const { revision = 0, sourceRevision = 0 } = mark ?? {};
    // A corrupt database hides its revision, but clients have seen at least that of the last restore.
    let best: Copy | null = inPlace && { ...inPlace, revision: Math.max(inPlace.revision, revision), sourceRevision };
    for (const id of mark ? [] : ids.toReversed()) {
      const moved: Copy = { ...(await this.#movedAside(installation, id, best === null)), directory: null };
      if (best === null || (lossOf(moved, best) !== null && (best.keys.size === 0 || lossOf(best, moved) === null)))
        best = moved;
    }
    return best;
  }

  /** Each is downloaded once, because all hosts get the same database. One that cannot be read from this host is left out. */
  async #staged({ host, dataDirectory }: Installation, facts: Facts): Promise<HostState['staged']> {
    const waiting = { restored: facts.staged, abandoned: this.#options.kind === 'replace' ? '' : facts.abandoned };
    const copies = [];
    for (const [prefix, lines] of Object.entries(waiting)) {
      for (const { id, origin, sourceRevision } of parseRestoreMarks(lines)) {
        const [key, directory] = [`staged ${id}`, `${prefix}-${id}`];
        if (origin !== 'member' || !(this.#isFirst || this.#copies.has(key))) continue;
        const read = (file: string) => readDatabase(host, `${dataDirectory}/${directory}/snap/db`, file);
        const copy = await this.#copy(key, host, id, read).catch((thrown: unknown) => {
          if (thrown instanceof Failure) throw thrown;
          return null;
        });
        if (copy) copies.push({ directory, data: { ...copy, sourceRevision } });
      }
    }
    return copies;
  }

  /** A move changes no file, so the last copy of `member` is still valid if `isLatest`, and nothing has taken its place. */
  async #movedAside({ host, dataDirectory }: Installation, id: string, isLatest = false): Promise<Copy> {
    const moved = { host, dataDirectory: `${dataDirectory}/before-${id}`, walDirectory: '' };
    const key = `${host}:${moved.dataDirectory}`;
    const isKnown = isLatest && !this.#facts.get(host)!.created && !this.#copies.has(key);
    const known = isKnown ? this.#copies.get(host)?.copy : undefined;
    return known ?? this.#copy(key, host, id, (file) => readDirectory(moved, file));
  }

  /** A snapshot stays valid for a comparison until the data of another host changes, or a member starts from new files. */
  #dataOf(cluster: ServingCluster, hosts: readonly ObservedHost[]): Promise<Copy> {
    const source = cluster.servers.find(({ id }) => !this.#inconsistent.includes(id));
    if (source === undefined) return this.#servedBy(cluster.servers[0]!, cluster, 'own');
    const version = hosts
      .map((each) => each.data?.file ?? (each.host === source.host && this.#facts.get(each.host)!.modified))
      .join();
    return this.#servedBy(source, cluster, version);
  }

  /** Only the WAL of a serving member shows whether its cluster has the writes in the WAL of a corrupt one. */
  async #walOf({ servers }: ServingCluster, hosts: readonly ObservedHost[]): Promise<Wal | null> {
    const { installations, directory, onProgress } = this.#options;
    const corrupt = hosts.flatMap((host) => {
      const { data } = host.beforeInstall ?? host;
      return data?.log && !data.isComplete ? data.file : [];
    });
    const source = installations.find(({ host }) => host === servers.find((each) => each.host !== null)?.host);
    if (source === undefined || corrupt.length === 0) return null;
    const key = [source.host, this.#facts.get(source.host)!.modified, ...corrupt].join();
    if (!this.#wals.has(key)) {
      onProgress(text.reading(source));
      this.#wals.set(key, await readWal(source, join(directory, `${++this.#downloads}.d`)));
    }
    return this.#wals.get(key)!;
  }

  async #servedBy(
    { server, host, id }: Serving,
    { clusterId, members }: ServingCluster,
    version: string,
  ): Promise<Copy> {
    const copy = await this.#copy(`${clusterId} ${id}`, host ?? id, version, (file) => readServer(server, file));
    return { ...copy, clusterId, members, term: Infinity };
  }

  async #copy(key: string, host: string, version: string, read: (file: string) => Promise<Copy>): Promise<Copy> {
    const [known, { directory, onProgress }] = [this.#copies.get(key), this.#options];
    if (known?.version === version) return known.copy;
    onProgress(text.reading({ host }));
    const copy = await read(join(directory, `${++this.#downloads}.db`)).catch((thrown: unknown) => {
      if (systemCodeOf(thrown) !== 'ENOSPC') throw thrown;
      throw refused(text.noLocalSpace({ directory, reason: systemReason(thrown) }), text.noLocalSpaceRemedy);
    });
    if (!this.#isFirst) await rm(copy.file);
    this.#copies.set(key, { version, copy });
    return copy;
  }
}

function movedIdsIn({ movedIds }: Facts): readonly string[] {
  return movedIds.match(/\d+/g) ?? [];
}

function servingOn({ servers }: ServingCluster, { host }: { readonly host: string }) {
  return servers.find((each) => each.host === host);
}

async function readServer(server: Server, file: string): Promise<Copy> {
  await writeAtomically(file, server.snapshot(), () => {});
  return readSnapshotFile(file);
}
