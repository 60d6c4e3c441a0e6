/**
 * Plays histories of test/fix/model on real hosts. After each event, the command must have ended as in the model, the same members
 * must serve, and they must have the same keys.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { text } from '../../src/troubles/text/fix-ssh.gen.ts';
import { type Command, type Fault, histories, isCommand } from '../fix/model/histories.ts';
import { updatesPerKey } from '../fix/model/hosts.ts';
import { keysOn } from '../fix/model/consent.ts';
import { type Outcome, Simulation } from '../fix/model/simulation.ts';
import { members, on, startBench, useLab } from './lab.ts';
import { etcdctl, install, run } from './systemd-cluster.ts';

type Event = Fault | Command;
const cluster = { size: 3, restartsOnFailure: false };
const exitCodes = { finished: 0, stuck: 1, refused: 2, interrupted: 130 };
const commandsMax = 3;
const modelOnly =
  'foreign alarm bump force revert unlink rot fill free remove reuse etcdutl upgrade restore-salvage'.split(' ');

/** Faults fall between the commands, because a fault between two real steps would race with the observation. */
function replayable(events: readonly Event[]) {
  const kept = events.flatMap((event): Event[] => {
    if (modelOnly.includes(event.do)) return [];
    if (!isCommand(event)) return [event];
    return [{ ...event, faults: [], end: event.end && { after: event.end.after || 1, by: 'ctrl-c' } }];
  });
  return kept.slice(0, kept.indexOf(kept.filter(isCommand)[commandsMax - 1]!) + 1);
}

/** It has a fault, two commands that take steps, no wait of ten minutes, and nothing that depends on timing. */
async function isWorthReplaying(events: readonly Event[]) {
  const simulation = new Simulation(cluster);
  const outcomes: Outcome[] = [];
  for (const event of events) {
    if (isCommand(event)) outcomes.push(await simulation.run(event));
    else simulation.inject(event);
  }
  const hasFault = events.some((event) =>
    ['kill', 'corrupt', 'wipe', 'wipe-and-start', 'partition'].includes(event.do),
  );
  const dependsOnLeader = outcomes.some(
    ({ end, steps }) => end === 'interrupted' && steps.at(-1)?.do === 'move-leader',
  );
  return (
    hasFault &&
    !dependsOnLeader &&
    !simulation.model.isUnpredictable &&
    outcomes.filter(({ steps }) => steps.length > 0).length >= 2 &&
    outcomes.every(({ refusal }) => refusal?.awaits !== 'member')
  );
}

export async function replayHistories({
  binary,
  seed,
  hasAuth = false,
}: {
  binary: string;
  seed: number;
  hasAuth?: boolean;
}) {
  const sample: Event[][] = [];
  for (const { events } of fc.sample(histories, { seed, numRuns: 500, unbiased: true }))
    if (sample.length < 10 && (await isWorthReplaying(replayable(events)))) sample.push(replayable(events));
  useLab({ systemd: true });
  it.for(sample.map((events) => ({ events })))(
    'random history %$ has the same outcome on real hosts as in the repair model',
    async ({ events }) => {
      const replay = new Replay(hasAuth ? ' --user root:secret' : '');
      await replay.setUp(binary);
      for (const event of events) await replay.play(event);
    },
  );
}

class Replay {
  readonly #simulation = new Simulation(cluster);
  readonly #user: string;
  readonly #transcript: string[] = [];
  /** The real name of each directory of old data, by its name in the model. The real names contain the time. */
  readonly #directories = new Map<string, string>();
  #confirmations = '';

  constructor(user: string) {
    this.#user = user;
  }

  async setUp(binary: string) {
    for (const [hosts, file] of [
      [members, 'backup.db'],
      [['h4'], 'foreign.db'],
    ] as const) {
      await install([...hosts], { binary, restart: 'no' });
      const host = hosts[0];
      const [first, ...later] = keysOn([this.#simulation.model.get(host)]);
      if (this.#user) for (const words of ['user add root:secret', 'auth enable']) etcdctl(host, words);
      if (host !== 'h4') this.#update(host);
      for (const words of [`put ${first} x`, `snapshot save ${file}`, ...later.map((key) => `put ${key} x`)])
        etcdctl(host, words + this.#user);
    }
    await this.#compare();
  }

  async play(event: Event) {
    await (isCommand(event) ? this.#run(event) : this.#inject(event));
    await this.#compare();
  }

  async #inject(fault: Fault) {
    const leaders = this.#simulation.model.ourLeaders;
    const hosts = this.#simulation.hostsOf(fault).map(({ name }) => name);
    const before = leaders.map(({ name, disk }) => ({ name, ...disk! }));
    this.#simulation.inject(fault);
    switch (fault.do) {
      case 'write':
        for (const { name, disk } of leaders) etcdctl(name, `put ${disk!.writes.at(-1)!.key} x${this.#user}`);
        return;
      case 'update':
        for (const [i, { name, revision }] of before.entries())
          if (leaders[i]!.disk!.revision > revision) this.#update(name);
        return;
      case 'delete':
        for (const { name, writes } of before) etcdctl(name, `del ${writes.at(-1)?.key}${this.#user}`);
        return;
      case 'compact':
        for (const { name } of before)
          etcdctl(
            name,
            `compact ${/"Revision" : (\d+)/.exec(etcdctl(name, `get x -w fields${this.#user}`))![1]}${this.#user} || true`,
          );
        return;
      case 'backup':
        return void (leaders[0] && etcdctl(leaders[0].name, `snapshot save backup.db${this.#user}`));
      case 'downgrade':
        for (const host of hosts) on(host, 'sed -i 2d /var/lib/quorumbench-repair 2>/dev/null || true');
        return;
      case 'wipe':
      case 'corrupt':
        return run(hosts, 'kill', fault.do);
      case 'wipe-and-start':
        run(hosts, 'kill', 'wipe', 'start');
        break;
      default:
        run(hosts, fault.do as 'kill' | 'start' | 'partition' | 'heal');
    }
    await sleep(1_500); // for a member that cannot start to exit
  }

  #update(host: string) {
    for (let i = 0; i < 2 * updatesPerKey; i++) etcdctl(host, `put ${'ab'[i % 2]} $RANDOM${this.#user}`);
  }

  async #run(command: Command) {
    const { end, steps, ...outcome } = await this.#simulation.run(command);
    const words = outcome.words.replace(/before-\d+/, (name) => this.#directories.get(name) ?? name);
    if (command.do !== 'again') this.#confirmations = '';
    const hosts = words.split(' ').at(-1)!.split(',');
    const failsCheck =
      end === 'finished' && words.startsWith('replace') && hosts.some((host) => this.#failsFinalCheck(host));
    for (;;) {
      const bench = startBench(`fix ${words} --yes${this.#user}${this.#confirmations}`);
      const last = end === 'interrupted' ? steps[command.end!.after - 1]! : null;
      const line =
        last &&
        (last.do === 'save' || last.do === 'disarm'
          ? `saved as \\S*/${last.hosts[0]!.name}`
          : text.done[last.do]({ member: '', ...last }));
      const { code, stdout, stderr } = await (line ? bench.ctrlCAt(new RegExp(`\\d\\. ${line}`)) : bench.ended);
      this.#transcript.push(`$ bench fix ${words}${this.#confirmations}\n${stdout}${stderr}`);
      this.#learnDirectory(stdout);
      const flag = / --confirm [\w-]+/.exec(stderr)?.[0];
      if (!command.confirms || !flag || this.#confirmations.includes(flag))
        return expect(code, this.#story()).toBe(failsCheck ? 1 : exitCodes[end]);
      this.#confirmations += flag;
    }
  }

  /** The final check of a replacement covers all named hosts, except a stopped former member that still has its data. */
  #failsFinalCheck(name: string) {
    const { model } = this.#simulation;
    const host = model.get(name);
    const isMember = model.ourLeaders.some(({ disk }) => disk!.members.some((member) => member.name === name));
    const awaitsReplacement = !isMember && !host.isRunning && host.disk !== null;
    return !model.leaderOf(host) && !awaitsReplacement;
  }

  /** Pairs the directory that the printed plan names with the one that the model has just created. */
  #learnDirectory(plan: string) {
    const real = /data to\s+\S*(before-\d+)/.exec(plan)?.[1];
    const names = this.#simulation.model.ours.flatMap(({ moved }) => moved.map(({ id }) => `before-${id}`));
    const created = names.find((name) => !this.#directories.has(name));
    if (real && created) this.#directories.set(created, real);
  }

  async #compare() {
    const { model } = this.#simulation;
    const expected = model.all.map((host) => {
      const isVoter = host.disk?.members.some(({ id, isLearner }) => id === host.disk!.memberId && !isLearner);
      return model.leaderOf(host) && isVoter ? [...keysOn([host])].map(String).sort() : null;
    });
    const served = () => model.all.map(({ name }) => this.#keysServedBy(name));
    await expect.poll(served, { timeout: 40_000, message: this.#story() }).toEqual(expected);
  }

  #keysServedBy(host: string) {
    try {
      on(host, 'pgrep -x etcd');
      return (
        etcdctl(host, `get --prefix '' --keys-only --dial-timeout 1s --command-timeout 1s${this.#user}`).match(
          /\d+/g,
        ) ?? []
      );
    } catch {
      return null;
    }
  }

  #story() {
    return [...this.#simulation.trace, ...this.#transcript].join('\n');
  }
}
