/** `bench fix replace --endpoints`, which sees of a host only what still runs there. */
import { beforeEach, expect, it, vi } from 'vitest';
import { configure, heartbeats, installWithBackup, restoreByHand } from './by-hand.ts';
import { members, on, startBench, useLab } from './lab.ts';
import { etcdctl, expectExit, install, run, untilServing, url } from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const replace = (code: number, words: string, host: string) =>
  expectExit(code, startBench(`fix replace ${words} --endpoints ${url(host, 2379)}`).ended);

it('asks about a member that was forced into a cluster of its own, and has accepted writes', async () => {
  run(members, 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'partition', 'start');
  await untilServing(['h2']);
  etcdctl('h2', 'put key newer');
  run(['h1', 'h3'], 'start');
  await untilServing();
  heartbeats('h1');
  expect(await replace(2, 'h2 --yes', 'h1')).toContain('h2 is running as a separate cluster');
  expect(await replace(0, 'h2 --confirm data-loss', 'h1')).toContain('Confirmed with --confirm data-loss');
});

it('does not remove a running member that is ahead of the restored ones', async () => {
  heartbeats('h1');
  run(members, 'kill');
  restoreByHand(['h2', 'h3']);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  run(['h1'], 'start');
  await vi.waitFor(() => on('laptop', `curl -fs ${url('h1', 2380)}/members`), 30_000);
  expect(await replace(2, 'h1 --yes', 'h2')).toMatch(/h1 has revision 1[1-8], but the cluster only 10/);
});

it('adds no member of another cluster', async () => {
  await install(['h4']);
  expect(await replace(2, `h2=${url('h2', 2380)} --yes`, 'h4')).toContain('is a member of another cluster');
  expect(etcdctl('h4', 'member list')).not.toContain(url('h2', 2380));
});

it('says that it cannot compare a member that is down', async () => {
  run(['h2'], 'kill');
  await untilServing(['h1', 'h3']);
  expect(await replace(0, 'h2', 'h1')).toContain('The data of h2 could not be compared');
});
