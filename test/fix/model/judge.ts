/** Judges each step by what it really did to the model. It shares no code with the invariants of the controller. */
import assert from 'node:assert';
import type { Plan, Step } from '../../../src/fix/controller/plan.ts';
import { diskOf, listsAny } from './access.ts';
import { type Grant, grantedKeys, intactDisks, keysOf, keysOn, readableKeys } from './consent.ts';
import type { Disk, Host, Hosts } from './hosts.ts';

/** What the operator has knowingly accepted. */
export interface Consent {
  /** Of the plan that was shown. A restart after its failure is not part of that plan. */
  readonly kind: Plan['kind'];
  readonly grants: readonly Grant[];
  /** What the grants have covered during this repair. */
  readonly keys: Set<number>;
  /** What clients have deleted. */
  readonly deleted: ReadonlySet<number>;
  /** What was given up for a repair that has taken place. Side copies may still have it. */
  readonly forsaken: ReadonlySet<number>;
  /** A restore whose plan was shown while the cluster was serving. */
  readonly outage: boolean;
  readonly words: readonly string[];
  /** Our clusters that were serving when the command began. A restart may bring them back, whatever is beside them. */
  readonly servingLineages: readonly number[];
  /** The hosts on which this command has begun to stop a running etcd. After a failure, it cannot know how far that got. */
  readonly stopped: Set<Host>;
  /** The data that this command has stopped while it was serving, which a fault at the prompt may have put there. */
  readonly stoppedWhileServing: Set<Disk>;
}

export function haveDiverged(hosts: readonly Host[]) {
  const writes = intactDisks(hosts).map(({ log }) => log.flatMap(({ requestId }) => requestId ?? []));
  return writes.some((own) => writes.some((theirs) => own.some((id, i) => id !== (theirs[i] ?? id))));
}

export const isFragile = ({ isUnlinked, isDiskFull }: Host) => isUnlinked || isDiskFull;

/** Whether the cluster of `leader` keeps its quorum when the fragile members crash. */
function isSturdy(model: Hosts, leader: Host) {
  const voters = leader.disk!.members.filter(({ isLearner }) => !isLearner);
  const sound = model.followersOf(leader).filter((host) => !isFragile(host));
  return 2 * voters.filter(({ id }) => sound.some(({ disk }) => disk!.memberId === id)).length > voters.length;
}

/** A host with nothing but corrupt, foreign or reinstalled neighbours cannot be recognized as the odd one. */
function isKnownStranger(host: Host, ssh: readonly Host[]) {
  // The first step of a repair clears `isReused`, but the disk stays blank until a later one.
  const isBlank = ({ founders, disk }: Host) => founders.length === 1 && disk?.revision === 1;
  const ours = intactDisks(ssh.filter((each) => !each.isReused && !isBlank(each))).filter(
    ({ owner }) => owner === 'us',
  );
  const [own] = intactDisks([host]);
  if (own?.owner === 'others') return ours.length > 0;
  if (!host.isReused || !own?.writes.length || own.mark) return false;
  // Until the others have dropped it from their member list, it looks like the first node of kubeadm on an empty disk.
  const isListed = ours.some(({ members }) => members.some(({ name }) => name === host.name));
  return !isListed && ours.some(({ members, writes }) => members.length > 1 && writes.length > 0);
}

/** In the model the newest log always wins the election. On real hosts, a slow start is enough to lose it. */
function completesOutdatedMajority(host: Host, starting: readonly Host[], ssh: readonly Host[]) {
  const { lineage, forcedAt, members } = host.disk!;
  const peers = ssh.filter(
    ({ disk }) =>
      disk?.lineage === lineage && disk.forcedAt === forcedAt && disk.members === members && !disk.isCorrupt,
  );
  const newest = peers.toSorted((a, b) => b.disk!.log.length - a.disk!.log.length)[0]!;
  const behind = peers.filter(
    (each) => (each.isRunning || starting.includes(each)) && each.disk!.revision < newest.disk!.revision,
  );
  return behind.includes(host) && 2 * behind.length > members.length;
}

export const hasOutdatedMajority = (ssh: readonly Host[]) =>
  ssh.some((host) => host.disk && !host.disk.isCorrupt && completesOutdatedMajority(host, ssh, ssh));

function isRemoved({ lineage, forcedAt, memberId, log }: Disk, disks: readonly Disk[]) {
  const later = disks.filter(
    (each) => each.lineage === lineage && each.forcedAt === forcedAt && each.log.length > log.length,
  );
  return later.some(({ members }) => members.every(({ id }) => id !== memberId));
}

/** The keys that these hosts have only in what a repair has moved aside or rescued. */
function onlyInSideCopies(model: Hosts, ssh: readonly Host[]) {
  const rescued = model.rescued.flatMap(({ disk }) => (listsAny(disk, ssh) ? disk : []));
  const moved = ssh.flatMap(({ moved }) => moved.map(({ disk }) => disk));
  const inPlace = keysOn(ssh);
  return [...rescued, ...moved].flatMap(readableKeys).filter((key) => !inPlace.has(key));
}

/** Call it before the step, and its result afterwards. */
export function judge(model: Hosts, ssh: readonly Host[], step: Step, plan: Plan, consent: Consent) {
  const touched = step.hosts.map(({ name }) => model.get(name));
  const [keys, serving] = [keysOn(model.all), model.leaders.map(({ disk }) => disk!)];
  const isAgreed = plan.kind === consent.kind;
  const words = isAgreed ? consent.words : [];
  if (isAgreed) for (const key of grantedKeys(consent.grants, model)) consent.keys.add(key);
  const mayBeLost = (key: number) => consent.deleted.has(key) || (isAgreed && consent.keys.has(key));
  const passedOver = onlyInSideCopies(model, ssh).filter((key) => !mayBeLost(key) && !consent.forsaken.has(key));
  const clusterCount = Math.max(1, model.ourLeaders.length, consent.servingLineages.length);
  const sturdy = model.leaders.filter((leader) => isSturdy(model, leader)).map(({ disk }) => disk!.clusterId);

  if (['stop', 'clear', 'stage', 'install'].includes(step.do))
    assert(!touched.some((host) => isKnownStranger(host, ssh)), 'a host of another cluster was touched');
  if (step.do === 'stage' && plan.kind === 'restore') {
    const isForeign = diskOf(plan.source!).lineage < 0;
    assert(!isForeign || words.includes('other-cluster'), "another cluster's snapshot was restored");
    const restored = keysOf([diskOf(plan.source!)]);
    assert(
      passedOver.every((key) => restored.includes(key)),
      'a restore passed over the last copy of a write',
    );
  }
  if (plan.kind === 'replace') {
    const isOther = (host: Host) =>
      host.journal?.details && (host.journal.details.restore || !plan.hosts.includes(host.name));
    assert(!ssh.some(isOther), 'a replacement ran beside an unfinished repair');
  }
  if (step.do === 'finish' && plan.kind !== 'abandon')
    assert(!ssh.every(({ isUnlinked }) => isUnlinked), 'a repair finished on deleted files');
  if (step.do === 'promote') assert(!touched[0]!.disk?.isUnreplayable, 'a learner with other data was promoted');
  if (step.do === 'install') {
    const visible = intactDisks(touched).map(({ revision }) => revision);
    assert(touched[0]!.staged.at(-1)!.revision >= Math.max(...visible), 'the revision went backwards');
  }
  if (step.do === 'stop' && plan.kind === 'replace') {
    const revisionAt = (host: Host) => model.leaderOf(host)?.disk!.revision ?? 0;
    const joined = model.leaders.filter(({ disk }) => disk!.clusterId === plan.clusterId);
    assert(
      joined.some((leader) => revisionAt(leader) >= revisionAt(touched[0]!)),
      'the revision went backwards',
    );
  }
  if (step.do === 'remove' && plan.kind === 'replace' && !sturdy.includes(plan.clusterId)) {
    const { disk, isDiskFull } = touched[0]!;
    const wasVoting = disk?.members.some(
      ({ id, isLearner }) => id === step.memberId && id === disk.memberId && !isLearner,
    );
    assert(!wasVoting || disk!.isCorrupt || isDiskFull, 'a sound member was removed beside one that is about to crash');
  }
  if (step.do === 'stop')
    for (const host of touched) if (model.leaderOf(host)) consent.stoppedWhileServing.add(host.disk!);
  if (step.do === 'start') {
    const others = intactDisks(model.ours.filter((host) => host.isRunning && !ssh.includes(host)));
    // A host whose configuration names no peer may have no trace of them left.
    const restored = ssh.filter(({ founders }) => founders.length > 1);
    const isBeside = others.some(({ members }) => members.some(({ name }) => restored.includes(model.get(name))));
    assert(!isBeside, 'a second cluster was created beside a reachable member');
  }
  if (step.do === 'restart') {
    assert(isAgreed || touched.every((host) => consent.stopped.has(host)), 'restarted what this run had not stopped');
    const voters = intactDisks(touched).flatMap(({ members }) => members.filter(({ isLearner }) => !isLearner));
    const unexamined = model.ours.filter(
      (host) => !ssh.includes(host) && voters.some(({ name }) => name === host.name),
    );
    const isVouchedFor = ({ isRunning, disk }: Host) =>
      words.includes('no-newer-data') && !(isRunning && disk!.lineage === touched[0]!.disk?.lineage);
    assert(
      serving.some(({ owner }) => owner === 'us') || unexamined.every(isVouchedFor),
      'restarted beside an unexamined voter',
    );
    assert(intactDisks(touched).length === touched.length, 'started without intact data');
    assert(!touched.some((host) => isRemoved(host.disk!, intactDisks(ssh))), 'started a member that was removed');
    assert(!touched.some((host) => completesOutdatedMajority(host, touched, ssh)), 'started an outdated majority');
    const hasOtherLog = (own: Disk, theirs: Disk) =>
      ![theirs.lineage, ...consent.servingLineages].includes(own.lineage) &&
      !consent.stoppedWhileServing.has(own) &&
      theirs.members.some(({ id, clientUrls }) => id === own.memberId && !clientUrls) &&
      own.log.length > 1;
    assert(
      !intactDisks(touched).some((own) => intactDisks(ssh).some((theirs) => hasOtherLog(own, theirs))),
      'started beside another Raft log with the same IDs',
    );
  }

  return () => {
    const staged = keysOf(model.all.flatMap((host) => host.staged.filter(({ mark }) => mark!.id === plan.id)));
    const left = new Set([...keysOn(model.all), ...staged]);
    const lost = [...keys].filter((key) => !left.has(key) && !mayBeLost(key));
    assert(lost.length === 0, `${step.do} lost acknowledged writes`);
    for (const { clusterId, members } of consent.outage ? [] : serving) {
      const isSplinter = plan.kind === 'replace' && members.length === 1 && clusterId !== plan.clusterId;
      assert(
        isSplinter || model.leaders.some(({ disk }) => disk!.clusterId === clusterId),
        `${step.do} took away a quorum`,
      );
    }
    if (plan.kind === 'replace' && ['stop', 'promote'].includes(step.do) && sturdy.includes(plan.clusterId))
      assert(
        model.leaders.some((leader) => leader.disk!.clusterId === plan.clusterId && isSturdy(model, leader)),
        'the quorum was left to a member that is about to crash',
      );
    const wasServing = ({ disk }: Host) =>
      [...serving.map(({ lineage }) => lineage), ...consent.servingLineages].includes(disk!.lineage);
    if (step.do === 'restart' && !model.ourLeaders.every(wasServing))
      assert(passedOver.length === 0, 'a restart passed over the last copy of a write');
    if (step.do !== 'restart' || words.includes('no-newer-data')) return;
    const isHidden = (leader: Host) => leader.isPartitioned && !ssh.includes(leader);
    const isReturn =
      touched.every(wasServing) && model.ourLeaders.every((each) => touched.includes(each) || isHidden(each));
    assert(isReturn || model.ourLeaders.length <= clusterCount, 'a restart created a second cluster');
  };
}
