/**
 * Runs a load against three real members, one of which fails. The tests check which requests are lost, where later
 * requests go, and what the result records.
 */
import { kill } from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import { runLoad } from '../../../src/bench/load/load.ts';
import type { LoadSpec } from '../../../src/bench/load/load-spec.ts';
import type { PhaseResult } from '../../../src/bench/result/result.ts';
import type { Workload } from '../../../src/bench/workload/workload.ts';
import type { ChannelSettings, TransportName } from '../../../src/client/channel.ts';
import { Client, leaderEndpoint } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { discard } from '../../tools/cluster.ts';
import { startEtcdCluster, type Etcd } from '../../tools/etcd.ts';
import { bench, resultsFolder } from '../../tools/bench.ts';

const clients = 12;
const workload: Workload = {
  name: 't',
  description: '',
  clients,
  connections: clients,
  spread: 'all',
  requestTimeoutMs: 2_000,
  seed: 1,
  keys: { sizeBytes: { kind: 'fixed', bytes: 20 }, count: 100, order: 'uniform', zipfTheta: 0.9 },
  values: { kind: 'fixed', bytes: 100 },
  preload: 0,
  phases: [
    {
      name: 'load',
      warmUp: false,
      arrival: { model: 'open', spacing: 'constant', fromPerSec: 200, toPerSec: 200 },
      durationMs: 60_000, // it is stopped before
      count: null,
      mix: [
        { op: 'put', weight: 1 },
        { op: 'range', weight: 1, serializable: false, limit: 0, span: 'key' },
      ],
    },
  ],
  events: [],
  thresholds: {},
};

let members: Etcd[];
let client: Client;
beforeAll(async () => {
  members = await startEtcdCluster(3);
  const endpoints = members.map(({ url }) => parseEndpoint(url));
  client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 5_000 });
});
afterAll(async () => {
  await client.close();
  await discard(members);
});

async function leader(): Promise<number> {
  const found = await leaderEndpoint(client, 1_000);
  return found === null ? leader() : client.endpoints.indexOf(found);
}

const follower = async (): Promise<number> => ((await leader()) + 1) % 3;

async function restart(place: number): Promise<void> {
  members[place] = await members[place]!.restart();
}

/** After the fault, for connections to come back or to follow the leader, who is asked for once a second. */
const settleMs = 2_500;

interface Trial {
  readonly spec?: Partial<LoadSpec>;
  readonly settings?: Partial<ChannelSettings>;
  /** Begins a second into the load, which ends `settleMs` after it. */
  readonly fault: () => Promise<void>;
}

async function load({ spec = {}, settings = {}, fault }: Trial): Promise<PhaseResult> {
  const channel = { ...defaultChannelSettings, reconnect: { baseMs: 50, maxMs: 200 }, ...settings };
  const { endpoints } = client;
  const end = new AbortController();
  let underWay = Promise.resolve();
  const disturb = async (): Promise<void> => {
    await sleep(1_000);
    await fault();
    await sleep(settleMs);
  };
  const { phases } = await runLoad(
    { workload, endpoints, leader: null, absent: [], channel, token: null, prefix: utf8('/t/'), bound: null, ...spec },
    {
      onProgress: () => {},
      onPhaseStart: () => void (underWay = disturb().finally(() => end.abort())),
      onPhaseEnd: () => {},
      findLeader: leader,
      renewToken: () => Promise.resolve(null),
    },
    end.signal,
  );
  await underWay;
  return phases[0]!;
}

const failed = ({ errors }: PhaseResult): number => Object.values(errors).reduce((sum, count) => sum + count, 0);
const eventsAt = ({ connections }: PhaseResult, place: number): string[] => [
  ...new Set(connections.filter(({ endpoint }) => endpoint === members[place]!.url).map(({ kind }) => kind)),
];

describe.each<TransportName>(['wire', 'grpc-js'])('during a load over the gRPC transport "%s"', (transport) => {
  it('a killed follower loses only the writes in flight, and gets requests again when it returns', async () => {
    const victim = await follower();
    const phase = await load({
      settings: { transport },
      fault: async () => {
        await members[victim]!.kill();
        await sleep(1_000); // a connection is tried again, and refused, also on a slow machine
        await restart(victim);
      },
    });
    expect(phase.completed + failed(phase)).toBe(phase.sent);
    expect(failed(phase)).toBeLessThanOrEqual(clients / 3);
    expect(eventsAt(phase, victim)).toEqual(['lost', 'refused', 'returned']);
    expect(phase.members[victim]!.completed.at(-2)).toBeGreaterThan(0);
  });
});

it('a paused follower is detected, disconnected, and used again when it resumes', async () => {
  const victim = await follower();
  const phase = await load({
    settings: { transport: 'wire', keepAliveMs: 300, keepAliveTimeoutMs: 300 },
    fault: async () => {
      kill(members[victim]!.pid, 'SIGSTOP');
      await sleep(1_000);
      kill(members[victim]!.pid, 'SIGCONT');
    },
  });
  expect(failed(phase)).toBeLessThanOrEqual(clients / 3);
  expect(eventsAt(phase, victim)).toEqual(expect.arrayContaining(['silent', 'lost', 'returned']));
});

it('a load that targets the leader moves to the new leader after a failover', async () => {
  const victim = await leader();
  let next = -1;
  const phase = await load({
    spec: { leader: victim, workload: { ...workload, spread: 'leader' } },
    fault: async () => {
      await members[victim]!.kill();
      next = await leader();
    },
  });
  await restart(victim);
  expect(phase.members[victim]!.completed[0]).toBeGreaterThan(0);
  expect(phase.connections).toContainEqual(
    expect.objectContaining({ endpoint: members[next]!.url, kind: 'moved', words: 'the member is now the leader' }),
  );
});

it('a load that targets the followers avoids the leader, and also the new leader after a failover', async () => {
  const first = await leader();
  const spec: Partial<LoadSpec> = { leader: first, workload: { ...workload, spread: 'followers' } };
  let next = -1;
  const phase = await load({
    spec,
    fault: async () => {
      await members[first]!.kill();
      next = await leader();
    },
  });
  await restart(first);
  expect(phase.members[first]!.sent.every((count) => count === 0)).toBe(true);
  expect(phase.members[next]!.completed[0]).toBeGreaterThan(0);
  expect(phase.members[next]!.sent.at(-1)).toBe(0);
});

it('a run starts although a member is down, and reports that member', async () => {
  const victim = await follower();
  const out = await resultsFolder();
  await members[victim]!.kill();
  try {
    const endpoints = members.map(({ url }) => url).join(',');
    const run = await bench('run', 's', '--endpoints', endpoints, '--out', out.path, '--duration', '1s');
    expect(run.stderr).toContain(`${members[victim]!.url} is unreachable (connection refused)`);
    expect(run.stdout).toMatch(/errors +0 %/);
  } finally {
    await restart(victim);
    await out.remove();
  }
});
