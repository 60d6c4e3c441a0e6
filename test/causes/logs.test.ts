/** Injects faults into real clusters. `bench check --log -` must identify each fault from the logs alone. */
import { rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { KV } from '../../src/api/methods.ts';
import { sleep } from '../../src/base/clock.ts';
import { PeerNetwork } from '../../src/bench/targets/peer-network.ts';
import type { ToldOutage } from '../../src/checks/log/timeline-types.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { start } from '../tools/bench.ts';
import type { Etcd } from '../tools/etcd.ts';
import { Cluster } from './cluster.ts';

interface Incident {
  readonly what: string;
  /** Returns what the answer has to say. Logs of processes that have ended are added to `ended`. */
  readonly run: (cluster: Cluster, ended: Etcd[]) => Promise<RegExp>;
  readonly args?: readonly string[];
}

const incidents: readonly Incident[] = [
  {
    what: 'the leader is paused',
    // Text has whole seconds, too coarse for an election.
    args: ['--logger=zap', '--log-outputs=stderr'],
    run: async (cluster) => {
      await sleep(3_000); // what the members log when they meet is no sign of life during the pause
      const [leader] = await cluster.byRole();
      process.kill(leader.pid, 'SIGSTOP');
      await sleep(3_000);
      process.kill(leader.pid, 'SIGCONT');
      return new RegExp(`^At [\\d:]+ ${leader.name}, the leader, stalled for [2-5]`);
    },
  },
  {
    what: 'a follower is killed and started again',
    run: async (cluster, ended) => {
      const [, follower] = await cluster.byRole();
      await follower!.kill();
      ended.push(follower!);
      await sleep(1_000);
      await cluster.restart(follower!);
      return new RegExp(`^At [\\d:]+ ${follower!.name} was killed, or its host went down, and restarted`);
    },
  },
  {
    what: 'a follower loses its data',
    run: async (cluster, ended) => {
      const [, follower] = await cluster.byRole();
      await follower!.kill();
      ended.push(follower!);
      rmSync(follower!.dataDir, { recursive: true });
      const failed = await follower!.restart().catch((thrown: unknown) => String(thrown));
      expect(failed).toContain('already been bootstrapped');
      return new RegExp(`^At [\\d:]+ ${follower!.name} stopped logging and responding, and the logs show no restart`);
    },
  },
  {
    what: 'the quota is full',
    args: ['--quota-backend-bytes=1000000'],
    run: (cluster) => {
      const value = 'x'.repeat(100_000);
      try {
        for (let i = 0; i < 20; i++) cluster.ctl('put', `key${i}`, value);
      } catch (thrown) {
        expect(String(thrown)).toContain('database space exceeded');
      }
      return Promise.resolve(/^At [\d:]+ the database reached its quota/);
    },
  },
  { what: 'nothing is wrong', run: () => Promise.resolve(/^No problems found/) },
];

it.concurrent.each(incidents)(
  'bench check --log diagnoses a three-member cluster correctly from its logs alone when $what',
  async ({ run, args = [] }) => {
    const cluster = await Cluster.open(3, args);
    try {
      const ended: Etcd[] = [];
      const answer = await run(cluster, ended);
      await sleep(6_000); // members tell every 5 s that another one is away
      const input = [...new Set([...ended, ...cluster.members])].map((member) => member.log()).join('\n');
      const { stdout, stderr } = await start(['check', '--log', '-', '--json'], { input }).ended;
      expect(stderr).toBe('');
      expect((JSON.parse(stdout) as { readonly answer: string }).answer).toMatch(answer);
    } finally {
      await cluster.close();
    }
  },
);

/** When no member took a write, in Unix milliseconds. */
interface Pause {
  readonly fromMs: number;
  readonly toMs: number;
}

const lengthOf = ({ fromMs, toMs }: Pause): number => (toMs - fromMs) / 1e3;

/** Writes to all members again and again while `harm` goes on, and returns the longest time in which none took a write. */
async function longestPause(cluster: Cluster, harm: () => Promise<void>): Promise<Pause> {
  const clients = cluster.urls.map(
    (url) =>
      new Client({ endpoints: [parseEndpoint(url)], channel: defaultChannelSettings, user: null, timeoutMs: 300 }),
  );
  const put = { key: Buffer.from('a'), value: Buffer.from('b') };
  const write = (): Promise<boolean> =>
    Promise.any(clients.map((client) => client.unary(KV.Put, put))).then(
      () => true,
      () => false,
    );
  while (!(await write()));
  let [longest, lastMs, isOver] = [{ fromMs: 0, toMs: 0 }, Date.now(), false];
  const harmed = harm().finally(() => (isOver = true));
  for (let isWritten = true; !isOver || !isWritten; await sleep(10)) {
    isWritten = await write();
    if (!isWritten) continue;
    const pause = { fromMs: lastMs, toMs: Date.now() };
    if (lengthOf(pause) > lengthOf(longest)) longest = pause;
    lastMs = pause.toMs;
  }
  await harmed;
  await Promise.all(clients.map((client) => client.close()));
  return longest;
}

/** The longest outage that the logs tell of this time. */
async function toldOf({ fromMs, toMs }: Pause, input: string): Promise<ToldOutage | undefined> {
  const { stdout } = await start(['check', '--log', '-', '--json'], { input }).ended;
  const { outages } = JSON.parse(stdout) as { readonly outages: readonly ToldOutage[] };
  return outages
    .filter(({ from, to }) => Date.parse(from) < toMs && Date.parse(to) > fromMs)
    .sort((a, b) => b.seconds - a.seconds)[0];
}

/** Of all processes, the lines of the times that are kept. */
function linesOf(processes: readonly Etcd[], isKept: (atMs: number) => boolean): string {
  const lines = processes.flatMap((process) => process.log().split('\n'));
  return lines.filter((line) => isKept(Date.parse(/"ts":"([^"]+)"/.exec(line)?.[1] ?? ''))).join('\n');
}

it.concurrent(
  'reported outages last as long as clients saw them, and are not overstated when the logs are truncated',
  async () => {
    let network: PeerNetwork | null = null;
    const cluster = await Cluster.open(3, ['--logger=zap', '--log-outputs=stderr'], {
      openNetwork: async (ports) => {
        await network?.stop();
        network = await PeerNetwork.open(ports, { rttMs: 0, jitterMs: 0 }, 1);
      },
    });
    try {
      const ended: Etcd[] = [];
      const harms: Readonly<Record<string, () => Promise<void>>> = {
        'the leader is paused': async () => {
          const [{ pid }] = await cluster.byRole();
          process.kill(pid, 'SIGSTOP');
          await sleep(4_000);
          process.kill(pid, 'SIGCONT');
        },
        'no member reaches another': async () => {
          const mends = [0, 1].map((one) =>
            network!.disturb({ between: [one, [0, 1, 2].slice(one + 1)], cut: 'silent' }),
          );
          await sleep(6_000);
          for (const mend of mends) mend();
        },
        'two of three are killed': async () => {
          const [, ...followers] = await cluster.byRole();
          ended.push(...followers);
          await Promise.all(followers.map((follower) => follower.kill()));
          await sleep(6_000);
          await Promise.all(followers.map((follower) => cluster.restart(follower)));
        },
      };
      const pauses = new Map<string, Pause>();
      for (const [what, harm] of Object.entries(harms)) {
        pauses.set(what, await longestPause(cluster, harm));
        await sleep(2_000);
      }
      const processes = [...ended, ...cluster.members];
      const whole = linesOf(processes, () => true);
      for (const [what, pause] of pauses) {
        const [seen, told] = [lengthOf(pause), (await toldOf(pause, whole))?.seconds ?? 0];
        expect(Math.abs(told - seen), `${what}: ${told} s told, ${seen} s seen`).toBeLessThan(Math.max(1, seen / 5));
        if (seen < 4) continue; // too short to be cut
        const middleMs = (pause.fromMs + pause.toMs) / 2;
        for (const isKept of [(atMs: number) => atMs < middleMs, (atMs: number) => atMs > middleMs]) {
          const part = await toldOf(pause, linesOf(processes, isKept));
          expect(part?.seconds ?? 0, `${what}: a part of ${seen} s`).toBeLessThanOrEqual(seen);
          // Members that start again after the cut do not say for how long they were away.
          if (part !== undefined || what !== 'two of three are killed') expect(part).toMatchObject({ isAtLeast: true });
        }
      }
    } finally {
      await cluster.close();
      await network!.stop();
    }
  },
);
