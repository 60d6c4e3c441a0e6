/** Starts several `bench node` that form one cluster, on free loopback ports, each in a fresh directory. */
import { setTimeout as pause } from 'node:timers/promises';
import { Maintenance } from '../../src/api/methods.ts';
import type { EtcdOptions } from './etcd.ts';
import { freePort } from './ports.ts';
import { cleanEnvironment } from './server-process.ts';
import { clientOf } from './foreign-program.ts';
import { startNode, type BenchNode } from './node.ts';

export interface NodeClusterOptions {
  /** More flags for every member, after ours. */
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Called with what any member writes to stderr. */
  readonly onOutput?: (text: string) => void;
  /** The peer URL that the others are told, for a member that listens at `port`, with https if this has it. Default: that port itself. */
  readonly advertise?: (port: number, place: number) => Promise<string>;
  /** As in EtcdOptions. */
  readonly openNetwork?: EtcdOptions['openNetwork'];
  /** As in NodeOptions, for the member in that place. */
  readonly under?: (place: number) => readonly string[];
}

const patienceMs = 20_000;

/** `size` members that serve clients. All start at once, as the first start of a cluster needs it. */
export async function startNodeCluster(size: number, options: NodeClusterOptions = {}): Promise<BenchNode[]> {
  const {
    args = [],
    advertise = (port) => Promise.resolve(`http://127.0.0.1:${port}`),
    onOutput = () => {},
    env = cleanEnvironment(),
    under = () => [],
  } = options;
  const planned: { name: string; port: number; advertised: number; peerUrl: string }[] = [];
  for (let i = 0; i < size; i++) {
    const port = await freePort();
    const advertised = options.openNetwork === undefined ? port : await freePort();
    planned.push({ name: `infra${i}`, port, advertised, peerUrl: await advertise(advertised, i) });
  }
  await options.openNetwork?.(planned.map(({ port, advertised }) => ({ advertised, own: port })));
  const cluster = planned.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const flagsOf = ({ name, port, peerUrl }: (typeof planned)[number]): string[] => [
    `--name=${name}`,
    `--listen-peer-urls=${peerUrl.startsWith('unix') ? peerUrl : `${new URL(peerUrl).protocol}//127.0.0.1:${port}`}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${cluster}`,
    ...args,
  ];
  const started = await Promise.allSettled(
    planned.map((member, i) => startNode({ args: flagsOf(member), onOutput, env, under: under(i) })),
  );
  const running = started.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const failure = started.find((each) => each.status === 'rejected');
  if (failure === undefined) return running;
  await Promise.all(running.map((node) => node.stop()));
  throw failure.reason;
}

/** Resolves with the first value of `look` that is not null. */
export async function eventually<T>(what: string, look: () => Promise<T | null> | T | null): Promise<T> {
  const endMs = performance.now() + patienceMs;
  for (;;) {
    const found = await look();
    if (found !== null) return found;
    if (performance.now() > endMs) throw new Error(`waited in vain: ${what}`);
    await pause(20);
  }
}

export async function leaderOf(members: readonly BenchNode[]): Promise<BenchNode> {
  for (const member of members) {
    const client = clientOf(member.url);
    const { header, leader } = await client.unary(Maintenance.Status, {});
    await client.close();
    if (header!.member_id === leader) return member;
  }
  throw new Error('no member leads');
}
