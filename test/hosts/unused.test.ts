/** `bench fix --ssh` after a restore that was cut short between its install and its start. */
import { beforeEach, expect, it, vi } from 'vitest';
import { installWithBackup } from './by-hand.ts';
import { change, members, on, useLab } from './lab.ts';
import {
  confirmationIn,
  data,
  done,
  etcdctl,
  expectExit,
  fix,
  refused,
  revision,
  run,
  untilServing,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const installed = /new data is in place/;

async function killAfterInstall(words: string, hosts = members) {
  expect((await fix(`${words} --yes`, hosts).killAt(installed)).stdout).not.toContain('started');
}

it('remembers whom an interrupted restore has left out, for its undo and for its resumption', async () => {
  run(['h2', 'h3'], 'kill');
  await killAfterInstall('restore --confirm data-loss', ['h1']);
  for (const words of ['restore', 'restore backup.db'])
    expect(await refused(words, ['h1'])).toMatch(/h. and h. are not on these hosts/);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  const id = /^(\w+), started, h1,/m.exec(etcdctl('h2', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h2', `member remove ${id}`), 30_000);
  expect(await refused('restore', ['h1'])).toContain('are running but not on');
  expect(await done('undo', ['h1'])).toContain('h1 stays stopped');
});

it('moves the old data back after Ctrl-C, so that a reboot does not complete a rollback', async () => {
  etcdctl('h1', 'put key newer');
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(installed));
  expect(on('h1', `cat ${data}/last-*`)).toBe('');
  run(members, 'start');
  await untilServing();
  expect(values()).toBe('newer');
});

it.for(['ctrlCAt', 'killAt'] as const)('resumes a rollback after %s its install', async (signalAt) => {
  etcdctl('h1', 'put key newer');
  await fix('restore backup.db --yes')[signalAt](installed);
  expect(await done('restore backup.db')).toContain('Resume the interrupted restore');
  expect(values()).toBe('saved');
  await done('undo');
  expect(values()).toBe('newer');
});

it.for(['restore', 'restore --from h1', 'undo'])(
  '%s keeps the writes behind a rollback that never served',
  async (words) => {
    etcdctl('h1', 'put key newer');
    await killAfterInstall('restore backup.db');
    run(['h2'], 'start');
    await done(words);
    await untilServing();
    expect(values()).toBe('newer');
  },
);

it('does not move the old data back once the new data has served on other hosts', async () => {
  await killAfterInstall('restore backup.db');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  etcdctl('h1', 'put key newest');
  expect(await refused('undo', ['h3'])).toContain('are running but not on');
  expect(await done('undo')).toContain('restarted h3');
  await untilServing();
  expect(values()).toBe('newest');
});

it('keeps the restored data of a member that never started, if those that served it are lost', async () => {
  for (const words of ['del key', 'put stray write']) etcdctl('h1', words);
  await killAfterInstall('restore backup.db');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  run(['h1', 'h2'], 'kill', 'corrupt');
  await done(`restore ${confirmationIn(await refused('restore'))}`);
  expect(values()).toBe('saved');
});

it('keeps the displaced data in view behind a second unused restore', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  expect(await refused('replace h1')).toContain('a start would complete the unfinished restore');
  for (const host of ['h1', 'h2']) on(host, `rm -r ${data}/* /var/lib/quorumbench-repair`);
  await killAfterInstall('undo');
  expect(await refused('restore backup.db')).toContain('may have writes that no member has any more');
  await done('restore');
  expect(values()).toBe('newer');
});

it('keeps the new data in place if the old data has been deleted', async () => {
  await killAfterInstall('restore backup.db');
  for (const host of members) on(host, `rm -r ${data}/before-*`);
  await done('undo');
  await untilServing();
  expect(values()).toBe('saved');
});

it('moves the old data back when the restore after a crashed one gets Ctrl-C', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  await expectExit(130, fix('restore --yes').ctrlCAt(/copied the new data/));
  run(members, 'start');
  await untilServing();
  expect(values()).toBe('newer');
});

it('does not start a cancelled rollback when the same command is refused for another snapshot', async () => {
  for (const words of ['put key newer', 'snapshot save newer.db']) etcdctl('h1', words);
  await killAfterInstall('restore backup.db');
  on('laptop', 'mv newer.db backup.db');
  change('h3', `fallocate -l $(($(stat -f -c '%a * %S' ${data}) - 2 ** 26)) /mnt/a/filler`, 'rm /mnt/a/filler');
  expect(await expectExit(1, fix('restore backup.db --yes').ended)).toContain('has tried to restart');
  await untilServing();
  expect(values()).toBe('newer');
});

it('returns to the data from before a cancelled rollback, although an empty cluster has formed since', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  run(members, 'wipe', 'start');
  await untilServing();
  etcdctl('h1', 'put stray write');
  expect(await refused('restore')).toContain('run "bench fix undo');
  expect(await refused('restore backup.db')).toContain('in the data that an unfinished repair has moved aside');
  await done(`undo ${confirmationIn(await refused('undo'))}`);
  expect(values()).toBe('newer');
});

it('returns to the newest data after a cancelled undo on a stale member', async () => {
  run(['h3'], 'kill');
  etcdctl('h1', 'put key newer');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  run(members, 'kill');
  await killAfterInstall('undo --confirm data-loss', ['h3']);
  await done('undo');
  await done('undo');
  expect(values()).toBe('newer');
});

it('recovers the old quorum beside a host with the data of a cancelled restore', async () => {
  run(['h2', 'h3'], 'kill');
  await killAfterInstall('restore backup.db --confirm data-loss', ['h1']);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  etcdctl('h2', 'put key newer');
  run(['h2', 'h3'], 'kill');
  run(['h3'], 'wipe');
  await done('restore');
  expect(values()).toBe('newer');
});

it('remembers the revision of an unfinished restore whose data directories have been emptied', async () => {
  await killAfterInstall('restore backup.db');
  for (const host of members) on(host, `rm -r ${data}/*`);
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});
