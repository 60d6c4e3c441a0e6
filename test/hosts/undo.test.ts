/** `bench fix --ssh` after an interrupted repair, or one that the operator regrets. */
import { beforeEach, expect, it, vi } from 'vitest';
import { corrupt, installWithBackup, restoreByHand } from './by-hand.ts';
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

it('undoes a restore from the copies that agree, not from the one with a corrupt value', async () => {
  await corrupt('h1', 's/saved/SAVED/g');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  await done('undo');
  expect(values()).toBe('saved');
});

it('resumes a replacement after clients have deleted the newest keys of the member', async () => {
  etcdctl('h2', 'put job x');
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/added h2/));
  etcdctl('h1', 'del job');
  await done('replace h2');
});

it('remembers whom an interrupted restore has left out, for its undo and for its resumption', async () => {
  run(['h2', 'h3'], 'kill');
  await killAfterInstall('restore --confirm data-loss', ['h1']);
  for (const words of ['undo', 'restore', 'restore backup.db'])
    expect(await refused(words, ['h1'])).toMatch(/h. and h. (are not on these hosts|could not be examined)/);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  const id = /^(\w+), started, h1,/m.exec(etcdctl('h2', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h2', `member remove ${id}`), 30_000);
  for (const words of ['undo', 'restore']) expect(await refused(words, ['h1'])).toContain('are running but not on');
});

it('does not restart members that a later restore has left behind, although its data is gone', async () => {
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/stopped h1/));
  await done('restore --confirm data-loss', ['h1']);
  run(['h1'], 'kill', 'wipe');
  expect(await expectExit(0, fix('undo').ended)).toContain('h2 and h3 stay stopped');
  await expectExit(130, fix('restore --yes').ctrlCAt(/copied the new data/));
  expect(await done('undo')).not.toContain('restarted');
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

it('asks before it returns to an old copy that has missed a deletion', async () => {
  etcdctl('h1', 'put token x');
  run(['h3'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'del token');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  expect(await refused('undo --from h3')).toMatch(/h1 and h2 have writes/);
});

it('does not start a cancelled rollback when the same command is refused for another snapshot', async () => {
  for (const words of ['put key newer', 'snapshot save newer.db']) etcdctl('h1', words);
  await killAfterInstall('restore backup.db');
  on('laptop', 'mv newer.db backup.db');
  change('h3', `fallocate -l $(($(stat -f -c '%a * %S' ${data}) - 2 ** 26)) /mnt/a/filler`, 'rm /mnt/a/filler');
  expect(await expectExit(1, fix('restore backup.db --yes').ended)).toContain('restarted h1, h2 and h3');
  await untilServing();
  expect(values()).toBe('newer');
});

it('returns to the data from before a cancelled rollback, although an empty cluster has formed since', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  run(members, 'wipe', 'start');
  await untilServing();
  etcdctl('h1', 'put stray write');
  expect(await refused('restore backup.db')).toContain('run "bench fix undo');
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

it('returns to the member that was serving, not to two that an earlier restore had left out', async () => {
  run(['h1'], 'kill');
  await untilServing(['h2']);
  etcdctl('h2', 'put key abandoned');
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  etcdctl('h1', 'put key newer');
  const rollBack = async () => fix(`restore backup.db ${confirmationIn(await refused('restore backup.db'))} --yes`);
  await expectExit(130, (await rollBack()).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('restarted h1 ');
  await untilServing(['h1']);
  await expectExit(0, (await rollBack()).ended);
  expect(await refused('undo')).toMatch(/run "bench fix undo --from h[23] /);
  expect(await refused('undo --from h2')).toMatch(/h1 has writes that .* on h2 lacks/);
  await done(`undo ${confirmationIn(await refused('undo'))}`);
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

it('restarts the members of a cluster whose restore was undone by hand', async () => {
  await done('restore backup.db');
  run(members, 'kill', 'wipe');
  for (const host of members) on(host, `mv ${data}/before-*/member ${data}`);
  run(members, 'start');
  await untilServing();
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('restarted h1, h2 and h3');
});

it('remembers the revision of an unfinished restore whose data directories have been emptied', async () => {
  await killAfterInstall('restore backup.db');
  for (const host of members) on(host, `rm -r ${data}/*`);
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});

it('does not advise starting members whose data is older than the last restore', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  run(['h1'], 'kill', 'wipe');
  const before = Number(on('h1', `cut -d' ' -f2 ${data}/last-restore`));
  await done('restore');
  expect(revision()).toBeGreaterThan(before);
});

it('does not restart a member with its old log beside members that were restored by hand', async () => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/stopped h2/));
  etcdctl('h1', 'snapshot save backup.db');
  restoreByHand(['h1', 'h3']);
  expect(await expectExit(0, fix('undo').ended)).toContain('h2 stays stopped');
  run(['h1', 'h3'], 'start');
  await untilServing(['h1', 'h3']);
  expect(await done('undo')).toContain('h2 stays stopped');
  await done('replace h2');
});

it('restarts the healthy members beside one with a corrupt database', async () => {
  await done('restore backup.db');
  run(['h3'], 'kill');
  on('h3', `truncate -s 100 ${data}/member/snap/db`);
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  const confirmation = confirmationIn(await refused('restore backup.db'));
  await expectExit(130, fix(`restore backup.db --yes ${confirmation}`).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('restarted h1 and h2');
});

it.for(['replace h2', 'undo'])('%s removes the drop-in of a member that was promoted by hand', async (words) => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/started h2/));
  const learner = /^(\w+),.*true$/m;
  await vi.waitFor(() => etcdctl('h1', `member promote ${learner.exec(etcdctl('h1', 'member list'))![1]}`), 30_000);
  await done(words);
  expect(on('h2', 'systemctl cat etcd')).not.toContain('--initial-cluster-state');
});

it('undoes the last restore although the one before it ran on a clock that was ahead', async () => {
  await done('restore backup.db');
  for (const host of members) on(host, `mv ${data}/before-* ${data}/before-29990101000000`);
  etcdctl('h1', 'put key newer');
  await done('restore backup.db');
  await done('undo');
  expect(values()).toBe('newer');
});

it('restarts the old quorum beside a member that had been restored by hand under another cluster ID', async () => {
  restoreByHand(['h3'], '--initial-cluster-token other');
  run(['h3'], 'start');
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  const confirmation = confirmationIn(await refused('restore backup.db'));
  await expectExit(130, fix(`restore backup.db --yes ${confirmation}`).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('h3 stays stopped');
  await untilServing(['h1', 'h2']);
  expect(values(['h1', 'h2'])).toBe('newer');
});
