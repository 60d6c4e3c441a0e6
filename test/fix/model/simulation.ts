/** Plays a history: the real controller repairs the model, and the judge watches. */
import assert from 'node:assert';
import fc from 'fast-check';
import { Failure } from '../../../src/base/failure.ts';
import { obstacleOf } from '../../../src/fix/controller/decide.ts';
import type { Plan, Risk, Step } from '../../../src/fix/controller/plan.ts';
import { reconcile, type World } from '../../../src/fix/controller/reconcile.ts';
import { planFor, type Request } from '../../../src/fix/controller/request.ts';
import type { State } from '../../../src/fix/controller/state.ts';
import { isRefusal, listOf, type Refusal, refusal } from '../../../src/fix/refusal.ts';
import { fileOf, observe, perform, rescue } from './access.ts';
import { type Grant, grantedKeys, grantOf, grantOfRollback, keysOn } from './consent.ts';
import { type Command, examples, type Fault, histories, type History, isCommand } from './histories.ts';
import { type Disk, type Host, Hosts } from './hosts.ts';
import { type Consent, hasOutdatedMajority, haveDiverged, isFragile, judge } from './judge.ts';

export interface Outcome {
  /** The command line after `bench fix`. */
  readonly words: string;
  readonly end: 'finished' | 'interrupted' | 'refused' | 'stuck';
  readonly steps: readonly Step[];
  readonly refusal?: Refusal;
}

const stoppingFaults = ['kill', 'wipe', 'wipe-and-start', 'corrupt', 'rot', 'foreign', 'force', 'revert', 'etcdutl'];
const crash = new Error('bench was killed');

export class Simulation {
  readonly model: Hosts;
  readonly trace: string[] = [];
  #backup: Disk;
  #last: { command: Command; confirmed: string[] } | null = null;
  readonly #deleted = new Set<number>();
  readonly #forsaken = new Set<number>();
  /** By confirmation word, what its refusals have named. */
  readonly #grants = new Map<string, Grant[]>();
  /** By the ID of a restore, what the operator gave up in its first run. It resumes without a confirmation. */
  readonly #agreed = new Map<string, Set<number>>();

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
      if (fault.do === 'delete') this.#deleted.add(model.deleteNewest(leader) ?? 0);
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
    // systemd starts a member again that has failed. One that comes up only during a repair is a fault of that command.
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
    rescue(model, ssh);
    const state = observe(model, ssh, request, []);
    const plan = this.#planFor(request, state, typed.confirms ? confirmed : null);
    const [words, steps] = [request.command.replace('bench fix ', ''), [] as Step[]];
    const obstacle = isRefusal(plan) ? plan : (obstacleOf(plan, state) ?? this.#check(plan, ssh));
    this.trace.push(`${request.command} ${confirmed.join()}: ${obstacle?.reason ?? (plan as Plan).summary}`);
    if (isRefusal(plan) || obstacle !== null) return { words, steps, end: 'refused', refusal: obstacle! };

    const isRollback =
      request.kind === 'restore' &&
      !!request.snapshot?.isComplete &&
      ssh.every((host) => model.leaderOf(host) && !host.disk!.hasAlarm) &&
      ssh[0]!.disk!.members.every(({ name }) => model.leaderOf(model.get(name))) &&
      !ssh.some(({ isUnlinked }) => isUnlinked) &&
      !ssh.some(({ lastRestore }) => lastRestore?.sourceRevision === request.snapshot!.revision) &&
      !confirmed.some((word) => word.startsWith('loss-')) &&
      !ssh.some(({ journal }) => journal?.details?.restore);
    const grants = confirmed.flatMap((word) => this.#grants.get(word) ?? []);
    if (isRollback) grants.push(grantOfRollback(serving, plan, state));
    const keys = this.#agreed.get(plan.id) ?? new Set<number>();
    this.#agreed.set(plan.id, keys);
    for (const key of grantedKeys(grants, model)) keys.add(key);
    const taken = ssh.filter((host) => request.kind === 'restore' && host.isReused && model.leaders.includes(host));
    const consent = {
      ...{ kind: plan.kind, grants, keys, deleted: this.#deleted, forsaken: this.#forsaken },
      outage: request.kind !== 'replace' && serving.length > 0,
      words: confirmed,
      stopped: new Set<Host>(),
      stoppedWhileServing: new Set<Disk>(),
      servingLineages: [...model.ourLeaders, ...taken].map(({ disk }) => disk!.lineage),
    };
    const running = ssh.filter(({ isRunning }) => isRunning);
    const isSound = !model.ours.some(isFragile);
    const isPlain =
      ssh.length === model.ours.length && state.rescued.length === 0 && ssh.every(({ moved }) => !moved.length);
    const end = await reconcile(plan, this.#world(request, command, ssh, consent, steps), 20_000).catch(
      (thrown: unknown) => {
        if (thrown !== crash && !(thrown instanceof Failure)) throw thrown;
        return thrown === crash ? 'interrupted' : refusal('change-rejected', { error: 'a step failed' });
      },
    );
    this.trace.push(`  ${typeof end === 'string' ? end : end.reason}`);
    for (const key of grantedKeys(grants, model)) keys.add(key);
    if (steps.some((step) => step.do === 'finish')) this.#forsake(plan.id);
    if (typeof end === 'string') return { words, steps, end };
    assert(command.faults.length > 0 || !isSound || end.id !== 'data-changed', 'a repair tripped over its own steps');
    const isReversible =
      command.faults.every(({ fault }) => ['partition', 'write'].includes(fault.do)) &&
      command.end?.by !== 'blindness' &&
      isSound &&
      isPlain &&
      serving.length > 0 &&
      !steps.some((step) => step.do === 'remove' || step.do === 'install') &&
      model.ours.every(({ disk }) => disk?.members === model.ours[0]!.disk?.members) &&
      !haveDiverged(model.ours) &&
      !hasOutdatedMajority(ssh);
    assert(!isReversible || running.every(({ isRunning }) => isRunning), 'a member was left stopped');
    return { words, steps, end: 'stuck', refusal: end };
  }

  /** Adds the words that the refusals name to `confirmed`, unless that is null. */
  #planFor(request: Request, state: State, confirmed: string[] | null): Plan | Refusal {
    const plan = planFor(request, state);
    const obstacle = isRefusal(plan) ? null : obstacleOf(plan, state);
    const risks = obstacle ? listOf(obstacle).filter((each): each is Risk => 'word' in each) : [];
    if (isRefusal(plan) || confirmed === null || risks.length === 0) return plan;
    for (const { word } of risks) {
      const grants = risks.filter((each) => each.word === word).map((each) => grantOf(each, plan, state, this.model));
      this.#grants.set(word, grants);
      confirmed.push(word);
    }
    return this.#planFor(request, state, confirmed);
  }

  /** A repair has taken place once it has finished, or once its data has served. */
  #forsake(id: string | undefined) {
    for (const key of this.#agreed.get(id ?? '') ?? []) this.#forsaken.add(key);
  }

  #requestOf(command: Command, ssh: readonly Host[], confirmed: readonly string[]): Request {
    const [names, flags] = [
      this.hostsOf(command).map(({ name }) => name),
      `--ssh ${ssh.map(({ name }) => name).join()}`,
    ];
    const id = String(1e13 + this.model.unique());
    const invocation = (...words: string[]) => ({
      command: ['bench fix', ...words, flags].join(' '),
      again: '',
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
      case 'restore-copy': {
        const from = `before-${this.hostsOf(command)[0]!.moved.at(-1)?.id}`;
        return { ...invocation('restore --from', from), ...restore, from };
      }
      case 'undo':
        return { ...invocation('undo'), kind: 'undo', unseen: [], from: null };
      default:
        return { ...invocation('restore'), ...restore };
    }
  }

  #check(plan: Plan, ssh: readonly Host[]) {
    return this.#passesCheck(plan, ssh) ? null : refusal('change-rejected', { error: 'rejected by the check' });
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
    request: Request,
    { faults, end }: Pick<Command, 'faults' | 'end'>,
    ssh: readonly Host[],
    consent: Consent,
    steps: Step[],
  ): World {
    const { model } = this;
    const pending = new Set(faults);
    let [nowMs, isKilled] = [0, false];
    return {
      nowMs: () => nowMs,
      pause: async () => void (nowMs += 15_000),
      isInterrupted: () => end?.by === 'ctrl-c' && steps.length >= end.after,
      record: async ({ name }, journal) => void (model.get(name).journal = journal),
      observe: async (renewed) => {
        if (isKilled) throw crash;
        if (end?.by === 'blindness' && steps.length >= end.after) throw new Failure('SSH_LOST', 'no response');
        for (const each of pending) if (each.after <= steps.length && pending.delete(each)) this.inject(each.fault);
        return observe(model, ssh, request, renewed);
      },
      perform: async (whole, plan) => {
        const isCut =
          (end?.by === 'crash' || end?.by === 'failure') && end.after === steps.length && whole.do !== 'restart';
        const step = { ...whole, hosts: isCut ? whole.hosts.slice(0, 1) : whole.hosts };
        const isRestarted = ({ name }: { name: string }) =>
          model.leaderOf(model.get(name)) &&
          steps.some((each) => each.do === 'stop' && each.hosts.some((host) => host.name === name));
        if (plan.kind === 'restore' && step.do === 'stop' && plan.stopsQuorum)
          assert(!step.hosts.some(isRestarted), 'a cluster that served again was stopped a second time');
        for (const host of whole.hosts.map(({ name }) => model.get(name)))
          if (step.do === 'stop' && host.isEnabled) consent.stopped.add(host);
        const verify = judge(model, ssh, step, plan, consent);
        const rejection = perform(model, step, plan);
        model.settle();
        this.#note(`  ${step.do}`, step.hosts);
        verify();
        steps.push(step);
        isKilled = isCut && end.by === 'crash';
        if (isKilled) throw crash;
        if (isCut) throw new Failure('FIX_STUCK', 'a command failed');
        return rejection;
      },
    };
  }

  #note(what: string, hosts: readonly { name: string }[]) {
    for (const { disk } of this.model.leaders) this.#forsake(disk!.mark?.id);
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
  const { end } = await simulation.run({
    do: 'restore-backup',
    hosts: [],
    ssh: 'all',
    confirms: true,
    faults: [],
    end: null,
  });
  assert(end === 'finished' && ours.every(({ journal }) => journal === null), 'a restore was blocked');
}

/** Adds how often each outcome and step occurred to `counts`. */
export async function play(history: History, counts: Record<string, number>) {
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
}

/** Rejects with the shortest history that breaks an invariant. Otherwise returns the counts of `play`. */
export async function search(options: Pick<fc.Parameters, 'seed' | 'numRuns' | 'endOnFailure'>) {
  const counts: Record<string, number> = {};
  await fc.assert(
    fc.asyncProperty(histories, (history) => play(history, counts)),
    {
      ...options,
      examples,
      unbiased: true,
      includeErrorInReport: true,
    },
  );
  return counts;
}
