/**
 * A small model of hosts that run etcd. Elections and replication take no time. A write creates a key of its own, deletes one,
 * or updates the two keys that every cluster starts with.
 * test/hosts/replay.ts compares it with real etcd.
 */
import type { Journal } from '../../../src/collect/repair-journal.ts';
import type { PastRestore } from '../../../src/collect/repair-marks.ts';
import type { Member } from '../../../src/fix/controller/state.ts';

export interface Write {
  readonly key: number;
  readonly revision: number;
}

/** Immutable, so that a snapshot or a directory that was moved aside is just a reference. */
export interface Disk {
  /** What bench cannot see: whose data this is, and which founding of the cluster it comes from. */
  readonly owner: 'us' | 'others';
  readonly lineage: number;
  readonly clusterId: string;
  readonly memberId: string;
  readonly members: readonly Member[];
  /** Only writes have a request ID. `key` is the one that the write creates. */
  readonly log: readonly { readonly term: number; readonly requestId?: number; readonly key?: number | undefined }[];
  readonly writes: readonly Write[];
  readonly revision: number;
  /** Two keys that are updated in turn. Every cluster gets them first, as from clients that register themselves. */
  readonly heartbeat: { readonly modRevision: number; readonly version: number; readonly value: number } | null;
  /** When its history last went through `--force-new-cluster`. */
  readonly forcedAt?: number;
  /** `disk` is its state before the last write, unless that has been compacted. */
  readonly past?: { readonly compactedRevision: number; readonly disk?: Disk };
  readonly hasAlarm?: boolean;
  /** A new member that replays its log gets other data. */
  readonly isUnreplayable?: boolean;
  readonly isCorrupt?: boolean;
  /** See Copy. */
  readonly salvages?: readonly string[] | undefined;
  /** Only the database is corrupt. */
  readonly hasWal?: boolean;
  readonly mark?: PastRestore | undefined;
}

export class Host {
  /** Whether systemd or the kubelet wants etcd to run. */
  isEnabled = true;
  isRunning = false;
  isPartitioned = false;
  /** It has been reinstalled as a cluster of one. */
  isReused = false;
  /** It has `--initial-cluster-state=existing`. */
  joins = false;
  /** `disk` has been deleted, and lasts only while etcd runs. */
  isUnlinked = false;
  /** etcd crashes at the next write, and cannot start. */
  isDiskFull = false;
  disk: Disk | null = null;
  /** Its `member` directory is only ever emptied, not replaced. */
  fixedDirectoryId: string | null = null;
  /** The newest is last. */
  staged: Disk[] = [];
  abandoned: Disk[] = [];
  lastRestore: PastRestore | null = null;
  /** Its data when it was last killed, as in a snapshot of a VM. */
  image: Disk | null = null;
  moved: { id: string; disk: Disk; isReplaced: boolean; isLatest: boolean }[] = [];
  journal: Journal | null = null;
  readonly name: string;
  founders: readonly string[];

  constructor(name: string, founders: readonly string[]) {
    this.name = name;
    this.founders = founders;
  }

  stop() {
    this.isEnabled = false;
    this.crash();
  }

  crash() {
    if (this.isUnlinked) this.disk = null;
    this.isRunning = this.isUnlinked = false;
  }
}

export const updatesPerKey = 5;

export const named = (name: string) => ({ name, peerUrls: [`http://${name}:2380`] });

export class Hosts {
  readonly ours: readonly Host[];
  /** The sole member of another cluster. */
  readonly stranger: Host;
  readonly all: readonly Host[];
  leaders: Host[] = [];
  /** Members with the same IDs but different histories have met. Real etcd then panics or mixes them, depending on timing. */
  isUnpredictable = false;
  /** The snapshots of deleted files on the operator's machine. */
  readonly rescued: { file: string; disk: Disk; isSettled: boolean }[] = [];
  readonly #restartsOnFailure: boolean;
  readonly #started = new Set<string>();
  #count = 0;
  #requests = 0;

  constructor(size: number, restartsOnFailure: boolean) {
    const names = Array.from({ length: size }, (_, i) => `h${i + 1}`);
    this.ours = names.map((name) => new Host(name, names));
    this.stranger = new Host(`h${size + 1}`, [`h${size + 1}`]);
    this.all = [...this.ours, this.stranger];
    this.#restartsOnFailure = restartsOnFailure;
    this.settle();
  }

  get ourLeaders() {
    return this.leaders.filter(({ disk, isReused }) => disk!.owner === 'us' && !isReused);
  }

  unique() {
    return ++this.#count;
  }

  get(name: string) {
    return this.all.find((host) => host.name === name)!;
  }

  /** As in etcd, the IDs follow from the token and the URLs. */
  found(name: string, founders: readonly string[], token: string, lineage: number): Disk {
    return {
      ...{ owner: name === this.stranger.name ? 'others' : 'us', lineage, writes: [], revision: 1, heartbeat: null },
      ...{ clusterId: `${token}-${founders.join()}`, memberId: `${token}-${name}` },
      members: founders.map((each) => ({ ...named(each), id: `${token}-${each}`, isLearner: false })),
      log: [{ term: 1 }],
    };
  }

  /** The members that `host` would lead, itself included. */
  followersOf(host: Host) {
    const { clusterId, members, forcedAt } = host.disk!;
    return this.#reachedBy(host).filter(
      ({ disk }) =>
        disk!.clusterId === clusterId && disk!.forcedAt === forcedAt && members.some(({ id }) => id === disk!.memberId),
    );
  }

  leaderOf(host: Host) {
    return this.leaders.find((leader) => this.followersOf(leader).includes(host));
  }

  commit(leader: Host, change: Partial<Disk>, term = leader.disk!.log.at(-1)!.term) {
    const followers = this.followersOf(leader);
    const past = { compactedRevision: 0, ...leader.disk!.past, ...('writes' in change && { disk: leader.disk! }) };
    const key =
      change.writes && change.writes.length > leader.disk!.writes.length ? change.writes.at(-1)!.key : undefined;
    leader.disk = {
      ...leader.disk!,
      past,
      ...change,
      log: [...leader.disk!.log, { term, ...('writes' in change && { requestId: ++this.#requests, key }) }],
    };
    for (const follower of followers) this.#replicate(leader, follower);
  }

  /** Returns the new key. */
  write(leader: Host) {
    const [key, revision] = [this.unique(), leader.disk!.revision + 1];
    this.commit(leader, { revision, writes: [...leader.disk!.writes, { key, revision }] });
    return key;
  }

  /** Enough updates to pass the revision of a member that is down. */
  update(leader: Host) {
    const { revision, heartbeat, writes } = leader.disk!;
    if (heartbeat === null && revision > 1) return;
    const [modRevision, version] = [revision + 2 * updatesPerKey, (heartbeat?.version ?? 0) + updatesPerKey];
    this.commit(leader, { writes, revision: modRevision, heartbeat: { modRevision, version, value: this.unique() } });
  }

  /** Returns the deleted key. */
  deleteNewest(leader: Host) {
    const { revision, writes } = leader.disk!;
    if (writes.length > 0) this.commit(leader, { writes: writes.slice(0, -1), revision: revision + 1 });
    return writes.at(-1)?.key;
  }

  /** `--force-new-cluster` keeps the IDs, and needs etcd to start. On foreign data it would leave nothing that tells the owner. */
  force(host: Host) {
    const own = host.disk?.members.filter(({ id, isLearner }) => id === host.disk!.memberId && !isLearner) ?? [];
    if (own.length === 0 || host.isDiskFull || host.disk!.isCorrupt || host.disk!.owner !== 'us') return;
    host.disk = { ...host.disk!, members: own, forcedAt: this.unique() };
    host.isEnabled = true;
  }

  reuse(host: Host) {
    const key = this.unique();
    const founded = this.found(host.name, [host.name], `other${key}`, key);
    Object.assign(host, new Host(host.name, [host.name]), { isReused: true });
    host.disk = { ...founded, writes: [{ key, revision: 2 }], revision: 2 };
  }

  /** `etcdutl snapshot restore` with the default token. Members that were restored from the same data have the same log. */
  restoreByHand(host: Host, { writes, heartbeat, revision, past, lineage, log, salvages }: Disk) {
    const founded = this.found(
      host.name,
      this.ours.map(({ name }) => name),
      'first',
      lineage + log.length / 1e4,
    );
    host.disk = { ...founded, writes, heartbeat, revision, salvages, ...(past && { past }) };
    host.isReused = false; // the data of the other cluster is gone
  }

  /** `etcdctl member remove`. */
  remove(leader: Host, { name }: Host) {
    const members = leader.disk!.members.filter((member) => member.name !== name);
    if (leader.name !== name && members.length < leader.disk!.members.length) this.commit(leader, { members });
  }

  /** Starts what is enabled, elects leaders and replicates. */
  settle() {
    const lineage = this.unique();
    const starting = this.all.filter((host) => host.isEnabled && !host.isRunning && !host.isDiskFull);
    for (const host of starting) host.isRunning = host.disk !== null && !host.disk.isCorrupt;
    const resuming = starting.filter(({ isRunning }) => isRunning);
    for (const host of starting.filter(({ disk }) => disk === null)) {
      // Peers that start at the same moment may not respond yet, and the member then starts with its old ID.
      if (!host.joins && resuming.some(({ name }) => host.founders.includes(name))) this.isUnpredictable = true;
      host.disk = this.#firstDisk(host, lineage);
      host.isRunning = host.disk !== null;
    }
    for (const host of this.all.filter((each) => each.isRunning && this.#isRemoved(each))) host.crash();
    for (const host of this.all) host.isEnabled = host.isRunning || (host.isEnabled && this.#restartsOnFailure);

    this.leaders = this.leaders.filter((host) => host.isRunning && this.#canLead(host));
    const termOf = ({ disk }: Host) => disk!.log.at(-1)!.term;
    const running = this.all.filter(({ isRunning }) => isRunning);
    for (const host of running.sort((a, b) => termOf(b) - termOf(a) || b.disk!.log.length - a.disk!.log.length)) {
      const followers = this.followersOf(host);
      if (followers.some(({ disk }) => disk!.lineage !== host.disk!.lineage)) this.isUnpredictable = true;
      const isOutvoted = (other: Host) => this.leaderOf(other) || running.indexOf(other) < running.indexOf(host);
      if (followers.some(isOutvoted) || !this.#canLead(host)) continue;
      this.leaders.push(host);
      this.commit(host, {}, termOf(host) + 1);
    }
    for (const leader of this.leaders) {
      const serving = this.followersOf(leader);
      const isNew = ({ id, clientUrls }: Member) => !clientUrls && serving.some(({ disk }) => disk!.memberId === id);
      const { members } = leader.disk!;
      if (members.some(isNew))
        this.commit(leader, {
          members: members.map((each) => (isNew(each) ? { ...each, clientUrls: [each.name] } : each)),
        });
      for (const host of serving) this.#replicate(leader, host);
    }
  }

  #reachedBy(host: Host) {
    return this.all.filter((each) => each.isRunning && (each === host || !(each.isPartitioned || host.isPartitioned)));
  }

  #canLead(host: Host) {
    const voters = host.disk!.members.filter(({ isLearner }) => !isLearner);
    const voting = this.followersOf(host).filter(({ disk }) => voters.some(({ id }) => id === disk!.memberId));
    return voting.includes(host) && 2 * voting.length > voters.length;
  }

  #isRemoved(host: Host) {
    const { lineage, log, memberId, members, forcedAt = 0 } = host.disk!;
    const isLater = (other: Disk) =>
      (other.forcedAt ?? 0) === forcedAt
        ? other.log.length >= log.length
        : (other.forcedAt ?? 0) > forcedAt && members.some(({ id }) => id === other.memberId);
    return this.#reachedBy(host).some(
      ({ disk }) => disk!.lineage === lineage && isLater(disk!) && disk!.members.every(({ id }) => id !== memberId),
    );
  }

  #replicate(leader: Host, host: Host) {
    host.disk = { ...leader.disk!, memberId: host.disk!.memberId, mark: host.disk!.mark };
    this.#started.add(`${host.disk.lineage} ${host.disk.memberId}`);
  }

  /** Null if etcd exits: "member has already been bootstrapped", or there is nothing to join. */
  #firstDisk(host: Host, lineage: number): Disk | null {
    let hasUnawarePeer = false;
    for (const { name: peer, disk } of this.#reachedBy(host)) {
      const entry = disk!.members.find(({ name }) => name === host.name);
      hasUnawarePeer ||= entry === undefined && host.founders.includes(peer);
      if (entry === undefined) continue;
      // etcd asks only the first peer that responds. It then starts with its old ID, and panics or catches up.
      if (hasUnawarePeer && !host.joins) this.isUnpredictable = true;
      // A founder looks for the ID that it derives, which a restore or a replacement has changed.
      const isRecognized = host.joins || entry.id === `first-${host.name}`;
      if (isRecognized && this.#started.has(`${disk!.lineage} ${entry.id}`)) return null;
      if (host.joins) return { ...disk!, memberId: entry.id, mark: undefined };
      if (isRecognized) return this.found(host.name, host.founders, 'first', disk!.lineage);
    }
    if (host.joins) return null;
    if (host === this.stranger) return this.found(host.name, host.founders, 'first', -lineage);
    const isApart = host.founders.length < this.ours.length;
    return this.found(host.name, host.founders, 'first', isApart ? this.unique() : lineage);
  }
}
