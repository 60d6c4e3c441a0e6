/** Judges each step by what it really did to the model. It shares no code with the invariants of the controller. */
import assert from 'node:assert';
import type { Plan, Step } from '../../../src/fix/controller/plan.ts';
import { diskOf } from './access.ts';
import type { Disk, Host, Hosts } from './hosts.ts';

/** What the operator has knowingly accepted. */
export interface Consent {
  readonly keys: Set<number>;
  /** Clusters whose writes are given up, including those during this run. */
  readonly lineages: readonly number[];
  /** A restore whose plan was shown while the cluster was serving. */
  readonly outage: boolean;
  readonly words: readonly string[];
}

const intactDisks = (hosts: readonly Host[]) => hosts.flatMap(({ disk }) => (disk && !disk.isCorrupt ? disk : []));

export function keysOn(hosts: readonly Host[], isWanted: (disk: Disk) => boolean = () => true) {
  return new Set(
    intactDisks(hosts)
      .filter(isWanted)
      .flatMap(({ writes }) => writes.map(({ key }) => key)),
  );
}

/** Call it before the step, and its result afterwards. */
export function judge(model: Hosts, ssh: readonly Host[], step: Step, plan: Plan, consent: Consent) {
  const touched = step.hosts.map(({ name }) => model.get(name));
  const [keys, serving] = [keysOn(model.all), model.leaders.map(({ disk }) => disk!)];
  for (const key of keysOn(model.all, ({ lineage }) => consent.lineages.includes(lineage))) consent.keys.add(key);

  // A host with nothing but corrupt or foreign neighbours cannot be recognized as the odd one.
  if (['stop', 'clear', 'stage', 'install'].includes(step.do) && intactDisks(ssh).some(({ owner }) => owner === 'us'))
    assert(
      intactDisks(touched).every(({ owner }) => owner === 'us'),
      'a host of another cluster was touched',
    );
  if (step.do === 'stage' && plan.kind === 'restore') {
    const isForeign = diskOf(plan.source!).lineage < 0;
    assert(!isForeign || consent.words.includes('other-cluster'), "another cluster's snapshot was restored");
  }
  if (step.do === 'install') {
    const visible = intactDisks(touched).map(({ revision }) => revision);
    assert(touched[0]!.staged!.revision >= Math.max(...visible), 'the revision went backwards');
  }
  if (step.do === 'stop' && plan.kind === 'replace') {
    const revisionAt = (host: Host) => model.leaderOf(host)?.disk!.revision ?? 0;
    const joined = model.leaders.filter(({ disk }) => disk!.clusterId === plan.clusterId);
    assert(
      joined.some((leader) => revisionAt(leader) >= revisionAt(touched[0]!)),
      'the revision went backwards',
    );
  }
  if (step.do === 'start') {
    const others = intactDisks(model.ours.filter((host) => host.isRunning && !ssh.includes(host)));
    const isBeside = others.some(({ members }) => members.some(({ name }) => ssh.includes(model.get(name))));
    assert(!isBeside, 'a second cluster was created beside a reachable member');
  }
  if (step.do === 'restart') assert(intactDisks(touched).length === touched.length, 'started without intact data');

  return () => {
    const staged = model.all.flatMap((host) => host.staged?.writes.map(({ key }) => key) ?? []);
    const left = new Set([...keysOn(model.all), ...(step.do === 'install' ? staged : [])]);
    const lost = [...keys].filter((key) => !left.has(key) && !consent.keys.has(key));
    assert(lost.length === 0, `${step.do} lost acknowledged writes`);
    for (const { clusterId, members } of consent.outage ? [] : serving) {
      const isSplinter = plan.kind === 'replace' && members.length === 1 && clusterId !== plan.clusterId;
      assert(
        isSplinter || model.leaders.some(({ disk }) => disk!.clusterId === clusterId),
        `${step.do} took away a quorum`,
      );
    }
    if (step.do !== 'restart') return;
    const ours = (disks: readonly Disk[]) => disks.filter(({ owner }) => owner === 'us').length;
    assert(ours(intactDisks(model.leaders)) <= Math.max(1, ours(serving)), 'a restart created a second cluster');
  };
}
