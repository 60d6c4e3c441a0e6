/** Plays a history: the real controller repairs the model, and the judge watches. */
import assert from 'node:assert';
import fc from 'fast-check';
import { Failure } from '../../../src/base/failure.ts';
import { isRefusal, type Plan, type Refusal, type Risk, type Step } from '../../../src/fix/controller/plan.ts';
import { reconcile, restartStopped, type World } from '../../../src/fix/controller/reconcile.ts';
import { planFor, type Request } from '../../../src/fix/controller/request.ts';
import { diskOf, fileOf, observe, perform, rescue } from './access.ts';
import { type Command, examples, type Fault, histories, type History, isCommand } from './histories.ts';
import { type Disk, type Host, Hosts } from './hosts.ts';
import { type Consent, hasOutdatedMajority, haveDiverged, isFragile, judge, keysOn } from './judge.ts';

export interface Outcome {
  /** The command line after `bench fix`. */
  readonly words: string;
  readonly end: 'finished' | 'interrupted' | 'refused' | 'stuck';
  readonly steps: readonly Step[];
  readonly refusal?: Refusal;
}

const stoppingFaults = ['kill', 'wipe', 'wipe-and-start', 'corrupt', 'rot', 'foreign', 'force', 'revert', 'etcdutl'];
const crash = new Error('bench was killed');

/** Behind two restores that never served, the second uninstall uncovers data that needs a new plan. */
const hasUncoveredData = (steps: readonly Step[]) => steps.filter((step) => step.do === 'uninstall').length > 1;

export class Simulation {
  readonly model: Hosts;
  readonly trace: string[] = [];
  #backup: Disk;
  /** The members of the snapshot that the current command names. */
  #saved: Disk['members'] = [];
  #last: { command: Command; confirmed: string[] } | null = null;
  readonly #givenUp = new Set<number>();
  /** The data on which a member was running when a repair stopped it. */
  readonly #stopped = new Set<Disk | null>();
  /** By confirmation word, the clusters that were serving when a refusal named it. */
  readonly #servingAt = new Map<string, number[]>();

  constructor({ size, restartsOnFailure }: Omit<History, 'events'>) {
    const model = (this.model = new Hosts(size, restartsOnFailure));
    model.update(model.leaderOf(model.ours[0]!)!);
    for (const leader of model.leaders) model.write(leader);
    this.#backup = model.ours[0]!.disk!;
    model.write(model.leaderOf(model.ours[0]!)!);
  }

  hostsOf({ hosts }: Pick<Fault, 'hosts'>) {
    return this.model.ours.filter((_, i, all) => hosts.some((each) => each % all.length === i));
  }

  inject(fault: Fault) {
    const { model } = this;
    const leaders = model.ourLeaders;
    for (const host of this.hostsOf(fault)) {
      if (stoppingFaults.includes(fault.do)) host.stop();
      if (fault.do === 'kill') host.image = host.disk;
      if (fault.do === 'revert') host.disk = host.image ?? host.disk;
      if (fault.do === 'revert' && host.isUntouched) model.mayHideLeader = true;
      if (fault.do === 'force') model.force(host);
      if (fault.do === 'wipe' || fault.do === 'wipe-and-start') host.disk = null;
      if (fault.do === 'corrupt') host.disk &&= { ...host.disk, isCorrupt: true, hasWal: false };
      if (fault.do === 'rot') host.disk &&= { hasWal: true, ...host.disk, isCorrupt: true };
      if (fault.do === 'etcdutl') model.restoreByHand(host, this.#backup);
      if (fault.do === 'keep-directory') host.fixedDirectoryId = String(host.disk?.lineage);
      if (fault.do === 'unlink') host.isUnlinked = host.isRunning;
      if (fault.do === 'fill' || fault.do === 'free') host.isDiskFull = fault.do === 'fill';
      if (fault.do === 'remove' && leaders[0]) model.remove(leaders[0], host);
      if (fault.do === 'reuse' && host === this.hostsOf(fault)[0]) model.reuse(host);
      if (fault.do === 'partition' || fault.do === 'heal') host.isPartitioned = fault.do === 'partition';
      if (fault.do === 'downgrade') host.journal &&= { ...host.journal, details: null };
      if (fault.do !== 'foreign') continue;
      const key = model.unique();
      const founded = model.found(host.name, [host.name, `x${key}`, `y${key}`], `other${key}`, key);
      host.disk = { ...founded, owner: 'others', writes: [{ key, revision: 2 }], revision: 2 };
    }
    if (fault.do === 'backup') this.#backup = leaders[0]?.disk ?? this.#backup;
    for (const leader of leaders) {
      if (fault.do === 'write') model.write(leader);
      if (fault.do === 'update') model.update(leader);
      if (fault.do === 'delete') this.#givenUp.add(model.deleteNewest(leader) ?? 0);
      if (fault.do === 'compact') model.commit(leader, { past: { compactedRevision: leader.disk!.revision } });
      if (fault.do === 'alarm') model.commit(leader, { hasAlarm: true });
      if (fault.do === 'upgrade') model.commit(leader, { isUnreplayable: true });
      if (fault.do === 'bump') model.commit(leader, { revision: leader.disk!.revision + 3e9 });
    }
    for (const host of model.ours) if (host.isDiskFull && fault.do === 'write') host.crash();
    model.settle();
    if (fault.do === 'start' || fault.do === 'wipe-and-start')
      for (const host of this.hostsOf(fault)) host.isEnabled = true;
    model.settle();
    this.#note(fault.do, this.hostsOf(fault));
  }

  async run(typed: Command): Promise<Outcome> {
    const last = typed.do === 'again' ? this.#last : null;
    const command = { ...(last?.command ?? typed), faults: typed.faults, end: typed.end };
    const confirmed = last?.confirmed ?? [];
    this.#last = { command, confirmed };
    const { model } = this;
    const ssh = { all: model.ours, some: this.hostsOf(command), 'with-stranger': model.all }[command.ssh];
    const request = this.#requestOf(command, ssh, confirmed);
    const serving = ssh.flatMap((host) => model.leaderOf(host)?.disk!.lineage ?? []);
    this.#saved = (request.kind === 'restore' && request.snapshot?.members) || [];
    rescue(model, ssh);
    const state = observe(model, ssh, this.#saved, []);
    let plan = planFor(request, state);
    for (; typed.confirms && 'word' in plan; plan = planFor(request, state)) {
      const { word } = plan as Risk;
      confirmed.push(word);
      if (!word.startsWith('loss-')) continue;
      this.#servingAt.set(word, serving);
      for (const key of keysOn(ssh)) this.#givenUp.add(key);
      const retired = state.hosts.flatMap((host) => host.retired.map(({ data }) => diskOf(data)));
      for (const { writes } of [...model.rescued.map(({ disk }) => disk), ...retired])
        for (const { key } of writes) this.#givenUp.add(key);
    }
    if (!isRefusal(plan) && !this.#passesCheck(plan, ssh)) plan = { reason: 'rejected by the check', remedy: '' };
    this.trace.push(`${request.command} ${confirmed.join()}: ${isRefusal(plan) ? plan.reason : plan.summary}`);

    const isRollback =
      request.kind === 'restore' &&
      !!request.snapshot?.isComplete &&
      ssh.every((host) => model.leaderOf(host) && !host.disk!.hasAlarm) &&
      ssh[0]!.disk!.members.every(({ name }) => model.leaderOf(model.get(name))) &&
      !ssh.some(({ isUnlinked }) => isUnlinked) &&
      !ssh.some(({ lastRestore }) => lastRestore?.sourceRevision === request.snapshot!.revision) &&
      !confirmed.some((word) => word.startsWith('loss-')) &&
      !ssh.some(({ journal }) => journal?.details?.restore);
    const lineages = [...(isRollback ? serving : []), ...confirmed.flatMap((word) => this.#servingAt.get(word) ?? [])];
    const taken = ssh.filter((host) => request.kind === 'restore' && host.isReused && model.leaders.includes(host));
    const consent = {
      keys: this.#givenUp,
      lineages,
      outage: request.kind !== 'replace' && serving.length > 0,
      words: confirmed,
      stoppedWhileServing: new Set<Disk>(),
      servingLineages: [...model.ourLeaders, ...taken].map(({ disk }) => disk!.lineage),
    };
    const [words, steps] = [request.command.replace('bench fix ', ''), [] as Step[]];
    if (isRefusal(plan)) {
      if (!('word' in plan)) await restartStopped(request, this.#world({ faults: [], end: null }, ssh, consent, steps));
      return { words, steps, end: steps.length > 0 ? 'stuck' : 'refused', refusal: plan };
    }
    const giveUp = () => {
      for (const key of keysOn(ssh, ({ lineage }) => lineages.includes(lineage))) this.#givenUp.add(key);
    };
    giveUp();
    const running = ssh.filter(({ isRunning }) => isRunning);
    // Members that were not serving may get a quorum when they restart, and the judge forbids that beside a rescued snapshot.
    const mayOutdateRescue = serving.length === 0 && model.rescued.some(({ isOpen }) => isOpen);
    const isSound = !model.ours.some(isFragile);
    const { end } = await reconcile(plan, this.#world(command, ssh, consent, steps), 20_000).catch(
      (thrown: unknown) => {
        if (thrown !== crash && !(thrown instanceof Failure)) throw thrown;
        return { end: thrown === crash ? ('interrupted' as const) : { reason: 'a step failed', remedy: '' } };
      },
    );
    this.trace.push(`  ${typeof end === 'string' ? end : end.reason}`);
    giveUp();
    if (end === 'interrupted' && command.end?.by === 'ctrl-c' && command.faults.length === 0) {
      const isArmed = ssh.every(
        ({ displaced, isEnabled, disk }) => displaced && !isEnabled && disk!.mark!.id === request.id,
      );
      assert(!isArmed, 'a reboot would complete the interrupted restore');
    }
    if (typeof end === 'string') return { words, steps, end };
    const mayHaveChanged = command.faults.length > 0 || !isSound || hasUncoveredData(steps);
    assert(mayHaveChanged || !end.reason.startsWith('the data has changed'), 'a repair tripped over its own steps');
    const isReversible =
      command.faults.every(({ fault }) => ['partition', 'write'].includes(fault.do)) &&
      isSound &&
      !mayOutdateRescue &&
      !steps.some((step) => step.do === 'remove' || step.do === 'install') &&
      model.ours.every(({ disk }) => disk?.members === model.ours[0]!.disk?.members) &&
      !haveDiverged(model.ours) &&
      !hasOutdatedMajority(ssh);
    // An uninstall may put back data that was not running either, such as that of a corrupt or a removed member.
    const uninstalled = steps.flatMap((step) => (step.do === 'uninstall' ? step.hosts.map(({ name }) => name) : []));
    const isBack = ({ name, isRunning, disk }: Host) =>
      isRunning || (uninstalled.includes(name) && !this.#stopped.has(disk));
    assert(!isReversible || running.every(isBack), 'a member was left stopped');
    return { words, steps, end: 'stuck', refusal: end };
  }

  #requestOf(command: Command, ssh: readonly Host[], confirmed: readonly string[]): Request {
    const [names, flags] = [
      this.hostsOf(command).map(({ name }) => name),
      `--ssh ${ssh.map(({ name }) => name).join()}`,
    ];
    const id = String(1e13 + this.model.unique());
    const invocation = (...words: string[]) => ({
      command: ['bench fix', ...words, flags].join(' '),
      flags,
      id,
      confirmed,
    });
    const restore = { kind: 'restore', snapshot: null, from: null } as const;
    const fromFile = (name: string, disk: Disk, isComplete = true) => {
      const snapshot = { ...fileOf(disk), name, isComplete };
      return { ...invocation('restore', name), ...restore, snapshot };
    };
    switch (command.do) {
      case 'replace': {
        const targets = names.map((host) => ({ host, formerId: null, mayBeNew: false, suspicion: null }));
        return { ...invocation('replace', ...names), kind: 'replace', targets, risks: [], disarms: false };
      }
      case 'restore-backup':
        return fromFile('backup.db', this.#backup);
      case 'restore-foreign':
        return fromFile('foreign.db', this.model.stranger.disk!);
      case 'restore-salvage': {
        const { disk: own, isReused } = this.hostsOf(command)[0]!;
        const disk = own?.owner === 'us' && !isReused ? own : this.#backup;
        const remains = { writes: disk.writes.slice(1), past: { compactedRevision: disk.revision } };
        const salvages = [...(disk.salvages ?? []), id];
        return fromFile('salvaged.db', { ...disk, ...remains, salvages, isCorrupt: false }, false);
      }
      case 'restore-from':
        return { ...invocation('restore --from', names[0]!), ...restore, from: names[0]! };
      case 'undo':
        return { ...invocation('undo'), kind: 'undo', unseen: [], from: null };
      default:
        return { ...invocation('restore'), ...restore };
    }
  }

  /** The rules of src/fix/replaceable.ts and src/fix/ssh/{prepare,replacement}.ts that the command applies to a plan. */
  #passesCheck(plan: Plan, ssh: readonly Host[]) {
    const needsSpace = plan.kind === 'replace' || (plan.kind === 'restore' && plan.source !== null);
    if (needsSpace && plan.hosts.some((name) => this.model.get(name).isDiskFull)) return false;
    if (plan.kind !== 'replace') return true;
    if (ssh.length === 1) return false;
    const leader = this.model.leaders.find(({ disk }) => disk!.clusterId === plan.clusterId)!;
    const { members } = leader.disk!;
    const stopsOneOfFew =
      members.length < 3 &&
      members.some(({ name }) => plan.hosts.includes(name) && this.model.leaderOf(this.model.get(name)) === leader);
    if (stopsOneOfFew) return false;
    const others = members.filter(({ name }) => !plan.hosts.includes(name));
    return others.every(({ name, isLearner }) => !isLearner && this.model.leaderOf(this.model.get(name)) === leader);
  }

  #world(
    { faults, end }: Pick<Command, 'faults' | 'end'>,
    ssh: readonly Host[],
    consent: Consent,
    steps: Step[],
  ): World {
    const { model } = this;
    const pending = new Set(faults);
    let nowMs = 0;
    return {
      nowMs: () => nowMs,
      pause: async () => void (nowMs += 15_000),
      isInterrupted: () => end?.by === 'ctrl-c' && steps.length >= end.after,
      record: async ({ name }, journal) => void (model.get(name).journal = journal),
      observe: async (renewed) => {
        if (end?.by === 'blindness' && steps.length >= end.after) throw new Failure('SSH_LOST', 'no response');
        for (const each of pending) if (each.after <= steps.length && pending.delete(each)) this.inject(each.fault);
        return observe(model, ssh, this.#saved, renewed);
      },
      perform: async (whole, plan) => {
        const isCut =
          (end?.by === 'crash' || end?.by === 'failure') && end.after === steps.length && whole.do !== 'restart';
        const reached = isCut ? whole.hosts.slice(0, 1) : whole.hosts;
        // Its script fails on a host where somebody has started etcd again, and succeeds on the others.
        const busy = reached.filter(({ name }) => whole.do === 'uninstall' && model.get(name).isRunning);
        const step = { ...whole, hosts: reached.filter((host) => !busy.includes(host)) };
        const isRestarted = ({ name }: { name: string }) =>
          model.leaderOf(model.get(name)) &&
          steps.some((each) => each.do === 'stop' && each.hosts.some((host) => host.name === name));
        if (plan.kind === 'restore' && step.do === 'stop' && plan.stopsQuorum)
          assert(!step.hosts.some(isRestarted), 'a cluster that served again was stopped a second time');
        for (const { isRunning, disk } of step.hosts.map(({ name }) => model.get(name)))
          if (step.do === 'stop' && isRunning) this.#stopped.add(disk);
        const verify = judge(model, ssh, step, plan, consent);
        const rejection = perform(model, step, plan);
        model.settle();
        this.#note(`  ${step.do}`, step.hosts);
        verify();
        steps.push(step);
        if (isCut && end.by === 'crash') throw crash;
        if (isCut || busy.length > 0) throw new Failure('FIX_STUCK', 'a command failed');
        return rejection;
      },
    };
  }

  #note(what: string, hosts: readonly { name: string }[]) {
    const describe = (host: Host) =>
      `${this.model.leaderOf(host) ? 'serves' : host.isRunning ? 'runs' : 'down'} ${host.disk?.lineage ?? '-'}[${[...keysOn([host])].join()}]`;
    this.trace.push(
      `${what} ${hosts.map(({ name }) => name).join()}`.padEnd(32) + this.model.ours.map(describe).join(' | '),
    );
  }
}

/** No history may end in a state that bench cannot repair: once the network and the hosts are ours again, a restore works. */
async function recover(simulation: Simulation) {
  const { ours } = simulation.model;
  for (const kind of ['heal', 'free'] as const) simulation.inject({ do: kind, hosts: [...ours.keys()] });
  const isLost = ({ disk, isReused, isUnlinked }: Host) => disk?.owner === 'others' || isReused || isUnlinked;
  for (const host of ours) {
    host.founders = ours.map(({ name }) => name);
    host.moved = host.moved.filter(({ disk }) => disk.owner === 'us');
  }
  simulation.inject({ do: 'wipe', hosts: [...ours.keys()].filter((i) => isLost(ours[i]!)) });
  const restore = () =>
    simulation.run({ do: 'restore-backup', hosts: [], ssh: 'all', confirms: true, faults: [], end: null });
  const first = await restore();
  const { end } = first.end === 'stuck' && hasUncoveredData(first.steps) ? await restore() : first;
  assert(end === 'finished' && ours.every(({ journal }) => journal === null), 'a restore was blocked');
}

/** Rejects with the shortest history that breaks an invariant. Otherwise returns how often each outcome and step occurred. */
export async function search(options: Pick<fc.Parameters, 'seed' | 'numRuns' | 'endOnFailure'>) {
  const counts: Record<string, number> = {};
  const play = async (history: History) => {
    const simulation = new Simulation(history);
    try {
      for (const event of history.events) {
        const outcome = isCommand(event) ? await simulation.run(event) : simulation.inject(event);
        for (const name of outcome ? [outcome.end, ...outcome.steps.map((step) => step.do)] : [])
          counts[name] = (counts[name] ?? 0) + 1;
      }
      await recover(simulation);
    } catch (cause) {
      throw new Error([String(cause), ...simulation.trace].join('\n'), { cause });
    }
  };
  await fc.assert(fc.asyncProperty(histories, play), {
    ...options,
    examples,
    unbiased: true,
    includeErrorInReport: true,
  });
  return counts;
}
