/** Slow disks, resource limits and loads that keep a cluster from responding in time, while all members are up. */
import { execFileSync } from 'node:child_process';
import { expect } from 'vitest';
import { KV, Maintenance } from '../../src/api/methods.ts';
import type { TargetDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { eventually } from '../tools/cluster.ts';
import { Cluster, signal, sleep } from './cluster.ts';
import { later, short, table } from './faults.ts';

table('on three members, bench run reports the listed cause when', () => Cluster.open(3), [
  {
    what: 'values are too large',
    cause: ['request-too-large'],
    run: (cluster) => cluster.run(['--set', 'values.size=2MiB', '--rate', '20', ...short], () => {}),
  },
  {
    what: 'the alarm NOSPACE is raised',
    cause: ['space-quota'],
    run: (cluster) => cluster.run([], () => cluster.raiseAlarm(1)),
  },
  {
    what: 'the alarm CORRUPT is raised',
    cause: ['corrupt'],
    run: (cluster) =>
      cluster.run([], async () => {
        await cluster.raiseAlarm(2);
        await sleep(3_500);
        cluster.ctl('alarm', 'disarm');
      }),
  },
  {
    what: 'the WAL fsync of the leader is slow',
    cause: ['wal-fsync-latency'],
    run: (cluster) => traced(cluster, 'fdatasync', 200_000),
  },
  {
    what: 'backend writes of the leader are slow',
    cause: ['backend-commit-latency'],
    run: (cluster) => traced(cluster, 'pwrite64', 200_000),
  },
  {
    what: 'bench itself is paused',
    cause: ['generator-stopped'],
    run: (cluster) =>
      cluster.run([], async (pid) => {
        signal(pid, 'SIGSTOP');
        await sleep(1_200);
        signal(pid, 'SIGCONT');
      }),
  },
  {
    what: 'the request timeout is only 3 ms',
    cause: ['short-timeout'],
    run: (cluster) => cluster.run(['--set', 'timeout=3ms', ...short], () => {}),
  },
  {
    what: 'the leader is defragmented',
    cause: ['defragmentation'],
    run: (cluster) =>
      cluster.run([], async () => {
        const [{ pid, url }] = await cluster.byRole();
        // Its database is small: what takes long in a large one is this.
        delayed(cluster, pid, 'rename,renameat', 1_200_000);
        await sleep(later);
        execFileSync('etcdctl', [`--endpoints=${url}`, 'defrag']);
      }),
  },
]);

const benchUser = ['--user', 'bench:secret'];

table('on one member with authentication, bench run reports the listed cause when', () => Cluster.open(1), [
  {
    what: 'the user may only read',
    cause: ['permission-denied'],
    run: (cluster) => {
      cluster.enableAuth();
      return cluster.run([...benchUser, ...short], () => {});
    },
  },
  {
    what: 'the user is deleted',
    cause: ['token-refused'],
    run: (cluster) => {
      cluster.enableAuth();
      cluster.ctl('role', 'grant-permission', 'bench', 'readwrite', '--prefix', '');
      return cluster.run(benchUser, async () => {
        await sleep(later);
        cluster.ctl('user', 'delete', 'bench');
      });
    },
  },
]);

const smallQuota = ['--quota-backend-bytes=16777216', '--max-request-bytes=10485760'];

table('on one member with a small quota, bench run reports the listed cause when', () => Cluster.open(1, smallQuota), [
  {
    what: 'another client exceeds the quota',
    cause: ['space-quota'],
    run: (cluster) =>
      cluster.run([], () =>
        cluster.call(async (client) => {
          // Two large values: with many small ones, bench may see the database fill up and stop before the alarm.
          const value = Buffer.alloc(9_000_000);
          await client.unary(KV.Put, { key: Buffer.from('first'), value });
          // etcd checks the quota against the size at the last backend commit.
          await eventually('the commit', async () => {
            const { dbSize } = await client.unary(Maintenance.Status, {});
            return dbSize > value.length || null;
          });
          const second = client.unary(KV.Put, { key: Buffer.from('second'), value });
          await expect(second).rejects.toThrow('database space exceeded');
        }),
      ),
  },
]);

/** Each call of `syscall` by the leader takes longer. */
function traced(cluster: Cluster, syscall: string, delayUs: number): Promise<TargetDocument> {
  return cluster.run([], async () => {
    const [{ pid }] = await cluster.byRole();
    await sleep(later);
    delayed(cluster, pid, syscall, delayUs);
  });
}

function delayed(cluster: Cluster, pid: number, syscall: string, delayUs: number): void {
  const injection = ['-e', `trace=${syscall}`, '-e', `inject=${syscall}:delay_exit=${delayUs}`];
  cluster.harm('strace', '-f', '-p', String(pid), ...injection);
}
