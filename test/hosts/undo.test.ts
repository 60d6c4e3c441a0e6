/** `bench fix --ssh` after an interrupted repair, or one that the operator regrets. */
import { beforeEach, expect, it, vi } from 'vitest';
import { corrupt, heartbeats, installWithBackup, restoreByHand } from './by-hand.ts';
import { members, on, startBench, useLab } from './lab.ts';
import { copiesIn } from './side-copies.ts';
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

it('undo restores from the old copies that agree, not from the one with a corrupt value', async () => {
  await corrupt('h1', 's/saved/SAVED/g');
  await done('restore backup.db');
  await done('undo');
  expect(values()).toBe('saved');
});

it('undo asks before it returns to a stale copy while the newer copies are corrupt', async () => {
  run(['h2'], 'kill');
  await untilServing(['h1', 'h3']);
  for (const words of ['put key newer', 'defrag']) etcdctl('h1', words);
  run(members, 'kill');
  for (const host of ['h1', 'h3']) on(host, `truncate -s 100 ${data}/member/wal/*.wal`);
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  const [host, directory] = copiesIn(await refused('undo'))[0]!.split(':');
  on(host!, `rm -rf old salvaged.db; cp -r ${directory} old`);
  await expectExit(1, startBench('fix salvage old --out salvaged.db').ended);
  await done('restore salvaged.db');
  expect(values()).toBe('newer');
});

it('a rollback aborts if a colleague starts the cluster that the rollback has stopped', async () => {
  const ended = fix('restore backup.db --yes').meanwhileAt(/^2\. stopped/m, () => {
    run(members, 'start');
    etcdctl('h1', '--dial-timeout 30s --command-timeout 30s put key newer');
  });
  expect(await expectExit(1, ended)).toContain('[quorum-is-back]');
  expect(values()).toBe('newer');
});

it.for([false, true])(
  'restore asks before it uses a snapshot that was only partly salvaged from a corrupt database (an intact but lagging member exists: %s)',
  async (hasIntact) => {
    for (let i = 0; i < 30; i++) etcdctl('h1', `put old${i} ${'x'.repeat(1_000)}`);
    etcdctl('h1', 'snapshot save backup.db');
    await done('restore backup.db');
    run(['h2'], 'kill');
    await untilServing(['h1', 'h3']);
    for (const words of ['put late newer', 'snapshot save backup.db']) etcdctl('h1', words);
    run(members, 'kill');
    run(hasIntact ? ['h3'] : ['h2', 'h3'], 'wipe');
    const zeroBranchPages = String.raw`BEGIN { $/ = \4096 } $_ = "\0" x 4096 if substr($_, 8, 2) eq "\1\0"`;
    on('h1', `perl -pi -e '${zeroBranchPages}' ${data}/member/snap/db; rm -rf old salvaged.db; cp -r ${data} old`);
    for (const host of members) on(host, `rm -rf ${data}/before-*`);
    expect(await expectExit(1, startBench('fix salvage old --out salvaged.db').ended)).toContain('--include-deleted');
    const refusal = await refused('restore salvaged.db');
    if (hasIntact) {
      expect(refusal).toMatch(/\(33 keys\).*\[writes-on-both-sides]/);
      await done(`restore --from h2 ${confirmationIn(await refused('restore --from h2'))}`);
      await expectExit(0, startBench('fix bring-back late --from salvaged.db --endpoints 192.0.2.1:2379 --yes').ended);
      expect(values()).toBe('saved');
    } else await done(`restore salvaged.db ${confirmationIn(refusal)}`);
    expect(etcdctl('h1', 'get late')).toContain('newer');
  },
);

it('no repair advises starting a member whose data directory was emptied', async () => {
  run(members, 'kill');
  run(['h2'], 'wipe');
  expect(await refused('replace h2', ['h2', 'h3'])).toContain('[no-quorum] bench fix restore');
  expect(await refused('restore')).toMatch(/the data of h1 and h3 .*\[data-intact]/);
});

it("replace resumes after clients have deleted the member's newest keys", async () => {
  etcdctl('h2', 'put job x');
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/added h2/));
  etcdctl('h1', 'del job');
  await done('replace h2');
});

it('undo does not restart members that a later restore omitted, even if the restored data is gone', async () => {
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/stopped h1/));
  await done('restore --confirm data-loss', ['h1']);
  run(['h1'], 'kill', 'wipe');
  expect(await expectExit(0, fix('undo').ended)).toContain('h2 and h3 stay stopped');
  await expectExit(130, fix('restore --yes').ctrlCAt(/copied the new data/));
  expect(await done('undo')).not.toContain('restarted');
});

it('undo does not restart a removed member if a peer was rolled back to before the removal', async () => {
  run(['h1'], 'kill');
  on('h1', `rm -rf /mnt/b/image; cp -a ${data} /mnt/b/image`);
  run(['h1'], 'start');
  await untilServing();
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/\d\. stopped h2/));
  etcdctl('h1', `member remove ${/^(\w+), started, h2,/m.exec(etcdctl('h1', 'member list'))![1]}`);
  etcdctl('h1', 'put key newer');
  run(['h1', 'h3'], 'kill');
  on('h1', `rm -r ${data}; mv /mnt/b/image ${data}`);
  run(['h1'], 'start');
  expect(await done('undo')).toContain('h2 stays stopped');
  await done('restore');
  expect(values()).toBe('newer');
});

it('no repair restarts a stale member, or advises that, if an emptied member would vote for it', async () => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/\d\. stopped h2/));
  heartbeats('h1');
  etcdctl('h1', 'put key newer');
  run(['h1', 'h3'], 'kill');
  run(['h3'], 'wipe');
  expect(await refused('replace h2')).toContain('[no-quorum] bench fix restore');
  expect(await done('undo')).toContain('h2 stays stopped');
  await done('restore');
  expect(values()).toBe('newer');
});

it('undo asks before it returns to an old copy that has missed a deletion', async () => {
  etcdctl('h1', 'put token x');
  run(['h3'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'del token');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  expect(copiesIn(await refused('undo --from h3')).join()).toMatch(/^h1:\S+before-\d+,h2:\S+before-\d+$/);
});

it('undo returns to the data of the member that was serving, not of two that an earlier restore omitted', async () => {
  run(['h1'], 'kill');
  await untilServing(['h2']);
  etcdctl('h2', 'put key abandoned');
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  etcdctl('h1', 'put key newer');
  const rollBack = async () => fix(`restore backup.db ${confirmationIn(await refused('restore backup.db'))} --yes`);
  await expectExit(130, (await rollBack()).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('h1 stays stopped');
  expect(await refused('restore')).toContain('[data-diverged]');
  await expectExit(0, (await rollBack()).ended);
  expect(copiesIn(await refused('undo --from h2')).join()).toMatch(/^h1:\S+before-\d+$/);
  const refusal = await refused('undo');
  expect(copiesIn(refusal).join()).toMatch(/^h2:\S+before-\d+,h3:\S+before-\d+$/);
  await done(`undo ${confirmationIn(refusal)}`);
  expect(values()).toBe('newer');
});

it('if pre-restore data was put back by hand and a second restore is interrupted, undo leaves the members stopped, and a new restore bumps the revision', async () => {
  await done('restore backup.db');
  run(members, 'kill', 'wipe');
  for (const host of members) on(host, `mv ${data}/before-*/member ${data}`);
  run(members, 'start');
  await untilServing();
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('h1, h2 and h3 stay stopped');
  await done('restore');
  expect(values()).toBe('saved');
  expect(revision()).toBeGreaterThan(2e9);
});

it('members whose data is older than the last restore are restored with a higher revision, not just started', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  run(['h1'], 'kill', 'wipe');
  const before = Number(on('h1', `cut -d' ' -f2 ${data}/last-restore`));
  await done('restore');
  expect(revision()).toBeGreaterThan(before);
});

it('undo does not restart a member with its old Raft log if the other members were restored by hand', async () => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/stopped h2/));
  etcdctl('h1', 'snapshot save backup.db');
  restoreByHand(['h1', 'h3']);
  expect(await expectExit(0, fix('undo').ended)).toContain('h2 stays stopped');
  run(['h1', 'h3'], 'start');
  await untilServing(['h1', 'h3']);
  expect(await done('undo')).toContain('h2 stays stopped');
  await done('replace h2');
});

it('undo restarts the healthy members, but not one with a corrupt database', async () => {
  await done('restore backup.db');
  run(['h3'], 'kill');
  on('h3', `truncate -s 100 ${data}/member/snap/db`);
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  const confirmation = confirmationIn(await refused('restore backup.db'));
  await expectExit(130, fix(`restore backup.db --yes ${confirmation}`).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toContain('restarted h1 and h2');
});

it.for(['replace h2', 'undo'])(
  'bench fix %s removes the systemd drop-in of a member that was promoted by hand',
  async (words) => {
    await expectExit(130, fix('replace h2 --yes').ctrlCAt(/started h2/));
    const learner = /^(\w+),.*true$/m;
    await vi.waitFor(() => etcdctl('h1', `member promote ${learner.exec(etcdctl('h1', 'member list'))![1]}`), 30_000);
    await done(words);
    expect(on('h2', 'systemctl cat etcd')).not.toContain('--initial-cluster-state');
  },
);

it('undo reverts the last restore, although the restore before it ran while the clock was ahead', async () => {
  await done('restore backup.db');
  for (const host of members) on(host, `mv ${data}/before-* ${data}/before-29990101000000`);
  etcdctl('h1', 'put key newer');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  await done('undo');
  expect(values()).toBe('newer');
});

it('restore asks before it repeats a rollback that has finished, or was undone', async () => {
  etcdctl('h1', 'put key undone');
  await done('restore backup.db');
  etcdctl('h1', 'put key newer');
  const confirmation = confirmationIn(await refused('undo'));
  expect(await refused('restore backup.db')).toMatch(/has already run.*\[writes-on-serving-member]/);
  await done(`undo ${confirmation}`);
  etcdctl('h1', 'put key newer');
  confirmationIn(await refused('restore backup.db'));
  expect(values()).toBe('newer');
});

it('the advice recovers the newest data, although one member was restored by hand under another cluster ID', async () => {
  restoreByHand(['h3'], '--initial-cluster-token other');
  run(['h3'], 'start');
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  const confirmation = confirmationIn(await refused('restore backup.db'));
  await expectExit(130, fix(`restore backup.db --yes ${confirmation}`).ctrlCAt(/stopped h1/));
  expect(await done('undo')).toMatch(/h1, h2 and h3 stay stopped.* bench fix restore --ssh/);
  await done('restore');
  expect(values()).toBe('newer');
});

it('undo asks before it discards a new password', async () => {
  const changePassword = (to: string) => etcdctl('h1', `user passwd app --interactive=false <<<${to}`);
  for (const words of ['user add app:first', 'snapshot save backup.db']) etcdctl('h1', words);
  changePassword('second');
  await done('restore backup.db');
  changePassword('third');
  expect(await refused('undo')).toMatch(/users or roles.*\[writes-on-serving-member]/);
});
