/** What src/fix/ssh does on real hosts, on the model: observe them, and take a step. */
import type { DirectoryEvidence } from '../../../src/collect/directories.ts';
import { found, unseen } from '../../../src/collect/seen.ts';
import { lastWriteOf, needsWal, putOf } from '../../../src/fix/controller/copies.ts';
import type { Plan, Step } from '../../../src/fix/controller/plan.ts';
import type { Request } from '../../../src/fix/controller/request.ts';
import { isSettled } from '../../../src/fix/controller/side-copies.ts';
import type { Copy, HostState, SideCopy, State } from '../../../src/fix/controller/state.ts';
import { type Refusal, refusal } from '../../../src/fix/refusal.ts';
import { type Disk, type Host, type Hosts, named } from './hosts.ts';

/** In the place of Copy.file. */
const disks = new WeakMap<Copy['keys'], Disk>();

export const diskOf = ({ keys }: Copy) => disks.get(keys)!;

function directoryOf({ isCorrupt, hasWal, log, members, revision, clusterId, memberId }: Disk): DirectoryEvidence {
  const common = { path: memberId, isRunning: false, misfit: null };
  if (isCorrupt && !hasWal) return { ...common, log: unseen('corrupt'), database: unseen('corrupt') };
  const all = log.map(({ term }) => term);
  const terms = [...new Set(all)].map((term) => ({ term, from: all.indexOf(term) + 1, to: all.lastIndexOf(term) + 1 }));
  const writes = log.flatMap(({ requestId }, i) => (requestId ? { from: i + 1, to: i + 1 } : []));
  return {
    ...common,
    log: found({ memberId, clusterId, commitIndex: log.length, terms, writes, members: [members, members] }),
    database: isCorrupt ? unseen('corrupt') : found({ revision, appliedIndex: log.length, members: [] }),
  };
}

function keysOf({ writes, heartbeat }: Pick<Disk, 'writes' | 'heartbeat'>) {
  const keys = new Map(
    writes.map(({ key, revision: at }) => [
      key,
      { createRevision: at, modRevision: at, version: 1, valueHash: 2 ** 42 + key * 2 ** 20, hasLease: false },
    ]),
  );
  for (const i of heartbeat ? [0, 1] : []) {
    const { modRevision, version, value } = heartbeat!;
    const valueHash = (value + i / 2) * 2 ** 20;
    keys.set(-i, { createRevision: 3 - i, modRevision: modRevision - i, version, valueHash, hasLease: false });
  }
  return keys;
}

const copies = new WeakMap<Disk, Copy>();

export function copyOf(disk: Disk): Copy {
  if (copies.has(disk)) return copies.get(disk)!;
  const hasWal = !disk.isCorrupt || disk.hasWal;
  const { clusterId, members, log } = hasWal ? disk : { clusterId: null, members: [], log: [] };
  const { revision, ...rest } = disk.isCorrupt
    ? { revision: disk.mark?.revision ?? 1, writes: [], heartbeat: null }
    : disk;
  const [keys, directory] = [keysOf(rest), directoryOf(disk)];
  const puts = [...keys].map(([name, key]) => putOf(name, key));
  const earlier = disk.isCorrupt ? undefined : disk.past?.disk;
  disks.set(keys, disk);
  copies.set(disk, {
    ...{
      file: '',
      clusterId,
      members: disk.isCorrupt ? members.map((member) => ({ ...member, clientUrls: [] })) : members,
      revision,
      committedRevision: revision,
      keys,
      directory,
    },
    sourceRevision: disk.mark?.sourceRevision ?? 0,
    salvages: disk.salvages ?? [],
    ...{ term: log.at(-1)?.term ?? 0, index: log.length, isComplete: !disk.isCorrupt, log: directory.log.value },
    ...{
      history: new Set([...puts, ...(earlier ? copyOf(earlier).history : [])]),
      entriesAfter: hasWal ? 0 : Infinity,
      unappliedDeletions: new Set<number>(),
      auth: { changes: 0, hash: '', passwordHash: '' },
      entries: new Map(log.flatMap(({ requestId }, i) => (requestId ? [[i + 1, requestId] as const] : []))),
    },
    historySpan: { after: disk.isCorrupt ? 1 : (disk.past?.compactedRevision ?? 0), upTo: Infinity },
  });
  return copies.get(disk)!;
}

function snapshotOf(disk: Disk): Copy {
  return { ...copyOf(disk), log: null, directory: null, entries: new Map(), entriesAfter: Infinity };
}

function walOf(disk: Disk) {
  const { entries, entriesAfter } = copyOf(disk);
  return { entries, entriesAfter };
}

/** A snapshot file, or a database without its WAL. */
export function fileOf(disk: Disk): Copy {
  return { ...snapshotOf(disk), clusterId: null, term: 0 };
}

function sideCopiesOn({ name, moved, staged, abandoned }: Host): readonly SideCopy[] {
  const stagedAs = (prefix: string, disks: readonly Disk[]) =>
    disks.flatMap((disk) => {
      const { id, origin } = disk.mark!;
      return /^(member|undo)/.test(origin)
        ? { place: `${name}:/${prefix}-${id}`, id, data: fileOf(disk), isCurrent: origin.startsWith('member') }
        : [];
    });
  return [
    ...moved.map(({ id, disk, isLatest }) => ({
      place: `${name}:/before-${id}`,
      id,
      data: copyOf(disk),
      isCurrent: isLatest,
    })),
    ...stagedAs('restored', staged),
    ...stagedAs('abandoned', abandoned),
  ];
}

export function observe(model: Hosts, ssh: readonly Host[], request: Request, renewed: readonly string[]): State {
  const saved = (request.kind === 'restore' && request.snapshot?.members) || [];
  const keptIdOn = ({ moved }: Host) => moved.findLast(({ isReplaced }) => !isReplaced)?.id ?? null;
  const isSource = (host: Host, { place }: SideCopy) =>
    request.kind !== 'replace' &&
    place.endsWith(`/${request.kind === 'undo' ? `before-${keptIdOn(host)}` : request.from}`);
  const listed = new Set([
    ...(saved.some(({ name }) => ssh.includes(model.get(name))) ? saved.map(({ name }) => name) : []),
    ...ssh.flatMap((host) => [
      ...host.founders,
      ...(host.disk ? copyOf(host.disk).members : []).map(({ name }) => name),
      ...sideCopiesOn(host).flatMap((copy) => (isSource(host, copy) ? copy.data.members.map(({ name }) => name) : [])),
      ...(host.journal?.details?.restore?.omitted ?? []).map(({ name }) => name),
    ]),
  ]);
  const isVisible = (host: Host) => listed.has(host.name) && (ssh.includes(host) || !host.isPartitioned);
  const leaders = model.leaders.filter((leader) => model.followersOf(leader).some(isVisible));
  const readOn = (host: Host) => (request.kind === 'replace' && model.leaderOf(host) ? [] : sideCopiesOn(host));
  const idle = ssh.flatMap((host) => [
    ...(host.disk && !model.leaderOf(host) ? [copyOf(host.disk)] : []),
    ...readOn(host).map(({ data }) => data),
  ]);
  const servedBy = (leader: Host) => {
    const [disk, marks] = [leader.disk!, model.followersOf(leader).flatMap((each) => each.disk!.mark ?? [])];
    const snapshot = { ...snapshotOf(disk), term: Infinity, sourceRevision: marks[0]?.sourceRevision ?? 0 };
    return { ...snapshot, ...(idle.some((each) => needsWal(each, snapshot)) && walOf(disk)) };
  };
  const quorums = leaders.map((leader) => ({
    ...{ clusterId: leader.disk!.clusterId, members: leader.disk!.members, leaderId: leader.disk!.memberId },
    serving: model.followersOf(leader).map(({ disk }) => disk!.memberId),
    ...{ revision: leader.disk!.revision, alarm: leader.disk!.hasAlarm ? ('NOSPACE' as const) : null },
    ...{ inconsistent: [], data: servedBy(leader) },
    learners: new Map(
      leader.disk!.members.map(({ id }) => [id, leader.disk!.isUnreplayable ? 'different' : 'equal'] as const),
    ),
  }));
  const hosts = ssh.map((host): HostState => {
    const { name, disk, journal, isUnlinked, isDiskFull, lastRestore } = host;
    const quorum = quorums[leaders.indexOf(model.leaderOf(host)!)] ?? null;
    const data = quorum?.data ?? (disk && !renewed.includes(name) ? (isUnlinked ? fileOf : copyOf)(disk) : null);
    return {
      ...{ ...named(name), host: name, initialCluster: host.founders.map(named), quorum, journal },
      service: host.isRunning ? 'running' : host.isEnabled ? 'failing' : 'stopped',
      ...{ memberId: quorum && disk!.memberId, hasDropIn: host.joins },
      ...{
        isUnlinked,
        isDiskFull,
        lastRestore,
        lastMembers: null,
        sinceSeconds: null,
        mayDiffer: false,
        servesV2: false,
        directoryId: host.fixedDirectoryId ?? String(disk?.lineage),
        generation: String(disk?.lineage),
      },
      ...{ data, hasFiles: disk !== null && !isUnlinked, sideCopies: [], keptId: keptIdOn(host) },
      installedId: (!isUnlinked && disk?.mark?.id) || null,
      stagedId: host.staged.at(-1)?.mark!.id ?? null,
    };
  });
  const outsiders = model.all
    .filter((host) => host.isRunning && listed.has(host.name) && !ssh.includes(host))
    .map(({ name, disk, isPartitioned }) => ({
      ...named(name),
      cluster: isPartitioned ? null : { id: disk!.clusterId, members: disk!.members },
    }));
  const rescued = model.rescued.flatMap(({ file, disk, isSettled }) =>
    listsAny(disk, ssh) ? { ...fileOf(disk), file, isSettled } : [],
  );
  const withSideCopies = (state: HostState, i: number) => ({
    ...state,
    sideCopies: readOn(ssh[i]!).filter(
      (copy) => isSource(ssh[i]!, copy) || copy.isCurrent || !isSettled(copy.id, state, hosts),
    ),
  });
  return { hosts: hosts.map(withSideCopies), quorums, outsiders, rescued };
}

export function listsAny({ members }: Disk, hosts: readonly Host[]) {
  return members.some(({ name }) => hosts.some((host) => host.name === name));
}

/** As src/fix/ssh/rescue.ts does before the first observation. */
export function rescue(model: Hosts, ssh: readonly Host[]) {
  for (const host of ssh.filter(({ isUnlinked }) => isUnlinked)) {
    const leader = model.leaderOf(host);
    const quorum = ssh.filter((each) => leader && model.leaderOf(each) === leader);
    const isOnDisk = leader && 2 * quorum.filter((each) => !each.isUnlinked).length >= quorum.length;
    if (!isOnDisk)
      model.rescued.push({ file: `rescued-${model.rescued.length}.db`, disk: host.disk!, isSettled: false });
  }
}

export function perform(model: Hosts, step: Step, plan: Plan): Refusal | null {
  const lineage = model.unique();
  for (const host of step.hosts.map(({ name }) => model.get(name))) {
    // The judge has accepted that the repair takes this host.
    if (plan.kind === 'replace' || plan.hosts.length > 1) host.isReused = false;
    if (step.do === 'stop') host.stop();
    if (step.do === 'clear' || step.do === 'install') {
      const { disk } = host;
      if (disk) host.moved.push({ id: plan.id, disk, isReplaced: step.do === 'clear', isLatest: true });
      host.disk = step.do === 'install' ? host.staged.pop()! : null;
    }
    if (step.do === 'install') host.lastRestore = host.disk!.mark!;
    if (step.do === 'clear' || step.do === 'start') host.joins = step.do === 'clear';
    if (step.do === 'finish')
      [host.staged, host.abandoned] = [[], plan.kind === 'restore' ? [] : [...host.abandoned, ...host.staged]];
    if (step.do === 'restart' || step.do === 'start' || step.do === 'join') host.isEnabled = true;
    if ((step.do === 'finish' && host.disk?.mark && model.leaderOf(host)) || step.do === 'promote')
      for (const each of host.moved) each.isLatest = false;
    if (step.do === 'reset-unit') host.joins = false;
    if (step.do === 'finish') host.journal = null;
    for (const each of step.do === 'finish' && plan.kind === 'restore' ? model.rescued : [])
      if (listsAny(each.disk, [host])) each.isSettled = true;
    if (step.do === 'stage' && plan.kind === 'restore') {
      const { writes, heartbeat, salvages } = diskOf(plan.source!);
      const past = { compactedRevision: plan.revision };
      const mark = { ...plan, sourceRevision: lastWriteOf(plan.source!) };
      const data = { writes, heartbeat, salvages, past, revision: plan.revision, mark };
      host.staged.push({ ...model.found(host.name, plan.hosts, plan.id, lineage), ...data });
    }
  }
  return step.memberId === undefined ? null : changeMembers(model, step);
}

/** Apart from the limit on learners, it has none of etcd's own safeguards, which `--strict-reconfig-check=false` turns off. */
function changeMembers(model: Hosts, { do: kind, hosts, memberId }: Step): Refusal | null {
  const leader = model.leaders.find(({ disk }) => disk!.members.some(({ id }) => id === memberId))!;
  const { members } = leader.disk!;
  if (kind === 'add' && members.some(({ isLearner }) => isLearner))
    return refusal('change-rejected', { error: 'too many learners' });
  if (kind === 'add')
    model.commit(leader, {
      members: [...members, { ...named(hosts[0]!.name), id: `added-${model.unique()}`, isLearner: true }],
    });
  if (kind === 'remove') model.commit(leader, { members: members.filter(({ id }) => id !== memberId) });
  if (kind === 'promote')
    model.commit(leader, {
      members: members.map((each) => (each.id === memberId ? { ...each, isLearner: false } : each)),
    });
  if (kind === 'move-leader')
    model.leaders[model.leaders.indexOf(leader)] = model
      .followersOf(leader)
      .find(({ disk }) => disk!.memberId === memberId)!;
  return null;
}
