/** Failures of cluster members, and of the network between them. */
import { expect } from 'vitest';
import type { TargetDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { Cluster, signal, sleep } from './cluster.ts';
import { later, short, table } from './faults.ts';
import { TcpProxy } from '../tools/tcp-proxy.ts';

table('on three members, bench run reports one of the listed causes when', () => Cluster.open(3), [
  {
    what: 'a follower is killed',
    cause: ['member-down', 'members'],
    run: (cluster) => cluster.run([], async () => signal((await cluster.byRole())[1]!.pid, 'SIGKILL')),
  },
  {
    what: 'the leader is killed',
    cause: ['member-down', 'members'],
    run: (cluster) => cluster.run([], async () => signal((await cluster.byRole())[0].pid, 'SIGKILL')),
  },
  {
    what: 'a follower is stopped',
    cause: ['member-down', 'members'],
    run: (cluster) => cluster.run([], async () => signal((await cluster.byRole())[1]!.pid, 'SIGTERM')),
  },
  {
    what: 'a follower restarts',
    cause: ['member-restarted', 'members'],
    run: (cluster) => cluster.run([], async () => cluster.restart((await cluster.byRole())[1]!)),
  },
  {
    what: 'the leader restarts',
    cause: ['member-restarted', 'members'],
    run: (cluster) => cluster.run([], async () => cluster.restart((await cluster.byRole())[0])),
  },
  { what: 'a follower is paused', cause: ['member-silent', 'members'], run: (cluster) => frozen(cluster, 1, 1_500) },
  { what: 'the leader is paused', cause: ['member-silent', 'members'], run: (cluster) => frozen(cluster, 0, 2_000) },
  {
    what: 'two members are killed',
    cause: ['quorum-lost'],
    run: (cluster) =>
      cluster.run([], async () => {
        for (const { pid } of (await cluster.byRole()).slice(1)) signal(pid, 'SIGKILL');
        await sleep(3_500);
        await cluster.mend(); // for the clean-up
      }),
  },
  {
    // The leader is there, and answers after each time-out: "Unavailable: etcdserver: request timed out".
    what: 'both followers are paused',
    cause: ['quorum-lost', 'member-silent'],
    run: async (cluster) => {
      const [, ...followers] = await cluster.byRole();
      const verdict = await cluster.run(['--set', 'timeout=1s'], async () => {
        await sleep(later);
        for (const { pid } of followers) signal(pid, 'SIGSTOP');
        await sleep(2_500);
        for (const { pid } of followers) signal(pid, 'SIGCONT');
      });
      const slowest = verdict.findings.find(({ id }) => id === 'latency-max')?.figure?.measured ?? 0;
      expect(slowest, 'what hung counts with its full time').toBeGreaterThanOrEqual(1_000);
      return verdict;
    },
  },
  {
    what: 'leadership is transferred repeatedly',
    cause: ['leader-changes'],
    run: (cluster) =>
      cluster.run(['--set', 'thresholds.maxLatency=50ms'], async () => {
        // A transfer harms only the puts that arrive during its few milliseconds, and eight in a row can miss them all.
        for (let transfers = 0; transfers < 30; transfers++) await cluster.moveLeader();
      }),
  },
  {
    what: 'connections are reset',
    cause: ['member-cut', 'members'],
    run: (cluster) =>
      proxied(cluster, async ([proxy]) => {
        proxy!.reset();
        await sleep(0);
      }),
  },
  {
    what: 'the network to one member stalls',
    cause: ['member-silent', 'members'],
    run: (cluster) =>
      proxied(cluster, async ([proxy]) => {
        proxy!.pause();
        await sleep(1_800);
        proxy!.resume();
      }),
  },
  {
    what: 'the network to one member is slow',
    cause: ['network'],
    run: (cluster) =>
      proxied(cluster, async ([proxy]) => {
        proxy!.delayMs = 200;
        await sleep(0);
      }),
  },
  {
    what: 'the network is slow',
    cause: ['network'],
    run: (cluster) =>
      proxied(cluster, async (proxies) => {
        for (const proxy of proxies) proxy.delayMs = 200;
        await sleep(0);
      }),
  },
  {
    what: 'a member is down from the start',
    cause: ['members', 'member-down'],
    run: async (cluster) => {
      await (await cluster.byRole())[1]!.stop(true);
      return cluster.run(short, () => {});
    },
  },
]);

function frozen(cluster: Cluster, role: number, ms: number): Promise<TargetDocument> {
  return cluster.run([], async () => {
    const { pid } = (await cluster.byRole())[role]!;
    await sleep(later);
    signal(pid, 'SIGSTOP');
    await sleep(ms);
    signal(pid, 'SIGCONT');
  });
}

async function proxied(
  cluster: Cluster,
  inject: (proxies: readonly TcpProxy[]) => Promise<unknown>,
): Promise<TargetDocument> {
  const proxies = await Promise.all(cluster.members.map(({ clientPort }) => TcpProxy.to(clientPort)));
  try {
    return await cluster.run(['--endpoints', proxies.map(({ url }) => url).join(',')], async () => {
      await sleep(later);
      await inject(proxies);
    });
  } finally {
    for (const proxy of proxies) proxy.close();
  }
}
