/**
 * Tests `bench fix --ssh` when etcd still runs on data files that were deleted. bench then saves a snapshot from the
 * running member (a "rescued snapshot"), because that member may have the last copy of the data.
 */
import { beforeEach, expect, it } from 'vitest';
import { configure, fillDisk, heartbeats, installWithBackup, restoreByHand, restoreFiles } from './by-hand.ts';
import { change, members, on, useLab } from './lab.ts';
import { copiesIn, restoreCopy } from './side-copies.ts';
import {
  confirmationIn,
  data,
  done,
  etcdctl,
  expectExit,
  fix,
  install,
  refused,
  revision,
  run,
  untilServing,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

/** Unlike `rm -r member`, this does not crash etcd at its next purge. */
function unlink(hosts: readonly string[]) {
  for (const host of hosts) on(host, `rm ${data}/member/snap/db ${data}/member/wal/*.wal`);
}

const rescuedIn = (output: string) => /its data is saved as (\S+)/.exec(output)?.[1] ?? expect.fail(output);
const shrinkStateDirectory = () =>
  change('laptop', 'mkdir -p state; mount -t tmpfs -o size=4m tmpfs state', 'umount state');

/** Leaves the last write only in a rescued snapshot, and returns its path. */
async function crashAfterRescue() {
  run(['h3'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  unlink(['h1', 'h2']);
  const path = rescuedIn(await refused('restore'));
  run(['h1', 'h2'], 'kill', 'wipe');
  return path;
}

it('restore saves a snapshot of members that run on deleted files, even if the local disk is almost full', async () => {
  shrinkStateDirectory();
  unlink(members);
  rescuedIn(await refused('restore'));
});

it('replace saves nothing to an almost full local disk if only one member runs on deleted files', async () => {
  shrinkStateDirectory();
  run(['h3'], 'partition');
  unlink(['h3']);
  await untilServing(['h1']);
  expect(await refused('replace h3')).toContain('[local-disk-full]');
  expect(on('laptop', 'find state -type f')).toBe('');
});

it('a snapshot of members on deleted files is saved before the repair is refused because of an unusable host', async () => {
  unlink(members);
  const refusal = await refused('restore', [...members, 'h4']);
  expect(refusal).toContain('[no-etcd-on-host]');
  rescuedIn(refusal);
});

it('after the members crash, restore points to the rescued snapshot instead of restoring older data', async () => {
  const path = await crashAfterRescue();
  for (const words of ['restore --from h3', 'restore backup.db'])
    expect(copiesIn(await refused(words))).toEqual([path]);
  await restoreCopy(await refused('restore'));
  expect(values()).toBe('newer');
});

it('replace asks before it accepts a quorum that lacks the rescued writes', async () => {
  unlink(members);
  const path = rescuedIn(await refused('restore'));
  run(members, 'kill', 'wipe');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  expect(copiesIn(await refused('replace h3'))).toEqual([path]);
});

it('restore keeps the data of a running member whose files were replaced by hand', async () => {
  etcdctl('h1', 'put key newer');
  run(['h2', 'h3'], 'kill', 'wipe');
  restoreFiles(['h1']);
  expect(await refused('restore backup.db')).toMatch(/h1 has writes that backup.db lacks.*\[snapshot-outdated]/);
  await done('restore');
  expect(values()).toBe('newer');
});

it('replace does not count serving members whose files were replaced by hand towards the quorum', async () => {
  etcdctl('h1', 'put key newer');
  restoreFiles(['h1', 'h2']);
  expect(await refused('replace h3')).toContain('[voter-files-deleted]');
  restoreFiles(['h3']);
  const refusal = await refused('restore backup.db');
  rescuedIn(refusal);
  confirmationIn(refusal);
});

it('replace works for two serving members whose files were overwritten with older ones', async () => {
  for (const host of ['h2', 'h3']) on(host, `tar -C ${data} -Scf /mnt/b/copy.tar member || true`);
  heartbeats('h1');
  for (const host of ['h2', 'h3']) on(host, `tar -C ${data} -xf /mnt/b/copy.tar`);
  await done('replace h2 h3');
  expect(values()).toBe('saved');
});

it('replace does not stop a voter that runs on deleted files while the disk of another voter is full', async () => {
  unlink(['h2']);
  fillDisk('h3');
  expect(await refused('replace h2')).toMatch(/ of h3 .*\[voter-disk-full]/);
});

it('undo asks about a rescued snapshot before it restarts the members after a failed restore', async () => {
  etcdctl('h1', 'put later x');
  unlink(members);
  const path = rescuedIn(await refused('restore'));
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
  const restore = fix(`restore backup.db --yes ${confirmationIn(await refused('restore backup.db'))}`);
  const ended = restore.meanwhileAt(/\d\. stopped/, () => on('h2', `rm -r ${data}/restored-*`));
  expect(await expectExit(1, ended)).toContain('etcd stays stopped on h1, h2 and h3');
  const refusal = await refused('undo');
  expect(copiesIn(refusal)).toEqual([path]);
  await done(`undo ${confirmationIn(refusal)}`);
  await untilServing();
});

it('restore does not advise starting members that were restored by hand from an older backup', async () => {
  etcdctl('h1', 'put later x');
  etcdctl('h1', 'snapshot save newer.db');
  restoreByHand(members, '--initial-cluster-token new --bump-revision 1000000000 --mark-compacted');
  expect(await refused('restore newer.db')).toContain('[writes-on-both-sides]');
});

it('restore asks about a rescued snapshot before it resumes a rollback', async () => {
  await fix('restore backup.db --yes').killAt(/copied the new data/);
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newer');
  unlink(members);
  const path = rescuedIn(await refused('restore backup.db'));
  run(members, 'kill', 'wipe');
  expect(copiesIn(await refused('restore backup.db'))).toEqual([path]);
});

it('restore distinguishes two clusters that both have the default peer URL', async () => {
  for (const host of ['h1', 'h4']) {
    await install([host]);
    run([host], 'kill', 'wipe');
    on(host, "sed -i 's|//[0-9.]*:2380|//localhost:2380|' /etc/systemd/system/etcd.service; systemctl daemon-reload");
    run([host], 'start');
    await untilServing([host]);
    for (const words of [`put key ${host}`, `snapshot save ${host}.db`, 'put later x']) etcdctl(host, words);
  }
  unlink(['h1']);
  const path = rescuedIn(await refused('restore', ['h1']));
  run(['h1'], 'kill', 'wipe');
  await done('restore h4.db', ['h4']);
  expect(await refused('restore h1.db', ['h1'])).toContain(path);
  on('laptop', `rm ${path}`);
  expect(await refused('restore h4.db', ['h1'])).toContain('[foreign-snapshot]');
});

it('a snapshot of a member on deleted files is saved even if its configuration makes bench refuse the repair', async () => {
  run(['h1', 'h3'], 'kill', 'wipe');
  unlink(['h2']);
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  const refusal = await refused('restore');
  expect(refusal).toContain('[force-new-cluster]');
  rescuedIn(refusal);
});

it('replace asks about a rescued snapshot even after the cluster has compacted its history', async () => {
  etcdctl('h1', 'put later x');
  unlink(members);
  const path = rescuedIn(await refused('restore'));
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
  heartbeats('h1');
  etcdctl('h1', `compact ${revision()} --physical`);
  const refusal = await refused('replace h3');
  expect(copiesIn(refusal)).toEqual([path]);
  await done(`replace h3 ${confirmationIn(refusal)}`);
});

it('restore asks only once about a rescued snapshot of an earlier cluster at the same addresses', async () => {
  const path = await crashAfterRescue();
  run(members, 'kill', 'wipe', 'start');
  await untilServing();
  for (const words of ['put key second', 'snapshot save second.db']) etcdctl('h1', words);
  const refusal = await refused('restore second.db');
  expect(copiesIn(refusal)).toEqual([path]);
  await done(`restore second.db ${confirmationIn(refusal)}`);
  await done('restore second.db');
  expect(values()).toBe('second');
});

it('restore stops asking about a rescued snapshot once the user has confirmed its loss', async () => {
  await crashAfterRescue();
  await done(`restore --from h3 ${confirmationIn(await refused('restore --from h3'))}`);
  await done('restore backup.db');
});

it('defrag saves a snapshot instead of defragmenting if the data exists only in deleted files', async () => {
  unlink(members);
  const refusal = await refused('defrag');
  expect(refusal).toContain('[defrag-on-deleted-files]');
  run(members, 'kill', 'wipe');
  await done(`restore ${rescuedIn(refusal)}`);
  expect(values()).toBe('saved');
});
