/** Tests `bench fix --ssh` in situations that differ from the simple cases by one ordinary operator mistake. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it } from 'vitest';
import { change, members, on, startBench, useLab } from './lab.ts';
import { restoreCopy } from './side-copies.ts';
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
  url,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });

const interrupted = (words: string, after: RegExp) => expectExit(130, fix(`${words} --yes`).ctrlCAt(after));

beforeEach(async () => {
  await install();
  for (const words of ['put key saved', 'snapshot save backup.db', 'put key newer']) etcdctl('h1', words);
});

it('the consent to an interrupted rollback expires once the cluster has served clients again', async () => {
  await interrupted('restore backup.db', /stopped h1/);
  expect((await startBench('check --ssh h1,h2,h3').ended).stdout).toMatch(/^ +bench fix restore backup.db --ssh/m);
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newest');
  expect(await refused('restore backup.db')).toContain('[writes-on-serving-member]');
  etcdctl('h1', 'snapshot save backup.db');
  await done('restore backup.db');
  expect(values()).toBe('newest');
});

it('a rollback is not resumed over writes that a quorum accepted before it went down again', async () => {
  await interrupted('restore backup.db', /stopped h1/);
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newest');
  run(members, 'kill');
  expect(await refused('restore backup.db')).toContain('[snapshot-outdated]');
  run(members, 'start');
  await untilServing();
  expect(values()).toBe('newest');
});

it('a rollback during an outage accepts only the data loss that was confirmed, and can be undone', async () => {
  run(members, 'kill');
  const outdated = confirmationIn(await refused('restore backup.db --confirm data-loss'));
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newest');
  run(members, 'kill');
  await done(`restore backup.db ${confirmationIn(await refused(`restore backup.db ${outdated}`))}`);
  expect(values()).toBe('saved');
  const seen = revision();
  await done('undo');
  expect(values()).toBe('newest');
  expect(revision()).toBeGreaterThan(seen);
  confirmationIn(await refused('undo'));
});

it('the only good member is kept, although an empty cluster has its IDs, its key and a higher revision', async () => {
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2']);
  for (const words of ['put key default', 'put key default', 'put other x']) etcdctl('h2', words);
  expect(await refused('replace h1')).toMatch(/restore --from h1 .*\[writes-on-stopped-member\]/);
  await done(`restore --from h1 ${confirmationIn(await refused('restore --from h1'))}`);
  expect(values()).toBe('newer');
});

it('a host of another cluster is left alone, and its snapshot is restored only with a confirmation', async () => {
  await install(['h4']);
  for (const words of ['put key staging', 'snapshot save staging.db']) etcdctl('h4', words);
  expect(await refused('restore backup.db', [...members, 'h4'])).toContain('[other-cluster]');
  expect(await refused(`replace h4=${url('h4', 2380)}`, [...members, 'h4'])).toContain('[host-of-other-cluster]');
  expect(await refused('restore staging.db')).toContain('--confirm other-cluster [foreign-snapshot]');
  await done('restore staging.db --confirm other-cluster');
  expect(values([...members, 'h4'])).toBe('staging');
});

it('replace points to undo, which restarts a member that an earlier run stopped and the quorum now needs', async () => {
  await interrupted('replace h2', /stopped h2/);
  run(['h3'], 'kill');
  expect(await refused('replace h2')).toContain('[no-quorum] bench fix undo');
  expect(await done('undo')).toContain('restarted h2');
  await untilServing(['h1', 'h2']);
  expect(await refused('replace h2')).toContain('[member-needed]');
  await done('replace h3');
  expect(values()).toBe('newer');
});

it('replace keeps the quorum while a new member cannot join', async () => {
  run(['h2', 'h3'], 'kill');
  expect(await refused('restore', ['h1'])).toContain('--confirm data-loss [omitted-members]');
  await done('restore --confirm data-loss', ['h1']);
  run(['h3'], 'partition');
  await interrupted('replace h3', /started h3/);
  etcdctl('h1', 'put key newest');
  run(['h3'], 'heal');
  await done('replace h2 h3');
  expect(values()).toBe('newest');
});

it('restore works despite an unfinished repair in journal format 1, a missing data directory and one that root owns', async () => {
  const journal = readFileSync(new URL('../golden/journals/1.txt', import.meta.url), 'utf8');
  for (const host of members) on(host, `printf '${journal}' >/var/lib/quorumbench-repair`);
  run(['h2', 'h3'], 'kill', 'wipe');
  on('h2', `rm -r ${data}`);
  on('h3', `chown root ${data}; chmod 770 ${data}`);
  change('h2', `echo '/dev/none ${data} ext4 defaults' >/etc/fstab`, ': >/etc/fstab');
  expect(await refused('restore')).toMatch(/is not mounted.*\[host-not-ready\]/);
  on('h2', `: >/etc/fstab; echo Where=${data} >/etc/systemd/system/etcd-data.mount`);
  expect(await refused('restore')).toMatch(/is not mounted.*\[host-not-ready\]/);
  on('h2', 'rm /etc/systemd/system/etcd-data.mount');
  expect(await done('restore')).toContain('is unfinished');
  expect(values()).toBe('newer');
});

it('a rollback that loses a host halfway leaves the other members stopped until an undo', async () => {
  const { ended } = fix('restore backup.db --yes');
  await expect
    .poll(() => on('h3', 'cat /var/lib/quorumbench-repair 2>&1 || true'), { timeout: 60_000 })
    .toContain('"stop"');
  await expect.poll(() => on('h1', 'systemctl is-active etcd || true'), { timeout: 60_000 }).not.toBe('active');
  on('h3', 'pkill -KILL -u ops sshd');
  expect(await expectExit(6, ended)).toContain('bench fix undo');
  expect(on('h1', 'systemctl is-active etcd || true')).not.toBe('active');
  await done('undo');
  await untilServing();
  expect(values()).toBe('newer');
});

it('restore saves the data of a member whose files were deleted while it runs', async () => {
  run(['h2', 'h3'], 'kill', 'wipe');
  on('h1', `rm ${data}/member/snap/db ${data}/member/wal/*.wal`);
  confirmationIn(await refused('restore backup.db'));
  expect(await done('restore')).toMatch(/\d\. saved as/);
  expect(values()).toBe('newer');
});

it('restore saves the data of a cluster on deleted files even when it refuses, and does not call it healthy', async () => {
  for (const host of members) on(host, `rm ${data}/member/snap/db ${data}/member/wal/*.wal`);
  confirmationIn(await refused('restore backup.db'));
  const [, saved] = /saved as (\S+)/.exec(await refused('restore'))!;
  expect(await refused(`restore ${saved}`)).toContain('[writes-in-deleted-files]');
  run(members, 'kill', 'wipe');
  await done(`restore ${saved}`);
  expect(values()).toBe('newer');
});

it('undo leaves staged data on disk if a cluster that lacks its writes has begun to serve', async () => {
  run(['h2', 'h3'], 'kill', 'wipe');
  await interrupted('restore', /copied the new data/);
  run(['h1'], 'kill', 'wipe');
  run(members, 'start');
  await untilServing();
  for (const value of ['saved', 'a', 'b', 'c']) etcdctl('h1', `put key ${value}`);
  await done('undo');
  expect(on('h1', `grep -c newer ${data}/abandoned-*/snap/db`)).not.toBe('0');
  expect(await refused('restore')).toMatch(/abandoned-.*\[side-copies\]/);
});

it('undo keeps the staged data of a restore whose source has been lost since', async () => {
  run(['h2', 'h3'], 'kill', 'wipe');
  await interrupted('restore', /copied the new data/);
  run(['h1'], 'kill', 'wipe');
  await done('undo');
  expect(await refused('restore backup.db')).toContain('[side-copies]');
  run(members, 'start');
  await untilServing();
  await restoreCopy(await refused('restore'));
  expect(values()).toBe('newer');
});

it('an interrupted undo is abandoned unless its data loss is confirmed again', async () => {
  await done('restore backup.db');
  etcdctl('h1', 'put key newest');
  await interrupted(`undo ${confirmationIn(await refused('undo'))}`, /copied the new data/);
  await done('undo');
  await untilServing();
  expect(values()).toBe('newest');
});

it('undo reverts a rollback, although the upload of an earlier undo was interrupted', async () => {
  await done('restore backup.db');
  await interrupted('undo', /copied the new data/);
  on('h3', `rm ${data}/restored-*/restored`);
  await done('undo');
  await done('undo');
  expect(values()).toBe('newer');
});

it('--yes is enough for a rollback only if the cluster is healthy and the snapshot is from its own past', async () => {
  run(['h3'], 'kill');
  await untilServing(['h1']);
  expect(await refused('restore backup.db')).toContain('[writes-on-serving-member]');
  expect(await refused('restore backup.db --confirm data-loss', ['h1', 'h2'])).toContain('[writes-on-serving-member]');
  run(['h3'], 'start');
  await untilServing();
  const alarm = { action: 'ACTIVATE', memberID: '1', alarm: 'NOSPACE' };
  on('laptop', `curl -sf --noproxy '*' -d '${JSON.stringify(alarm)}' ${url('h1', 2379)}/v3/maintenance/alarm`);
  expect(await refused('restore backup.db')).toContain('[writes-on-serving-member]');

  await install();
  for (const words of ['put key saved', 'put other x', 'put other y']) etcdctl('h1', words);
  etcdctl('h1', 'snapshot save rebuilt.db');
  await install();
  for (const words of ['put key saved', 'put order paid']) etcdctl('h1', words);
  const confirmation = confirmationIn(await refused('restore rebuilt.db'));
  expect(await done(`restore rebuilt.db ${confirmation}`)).toContain('have writes that rebuilt.db lacks');
});

it('a resumed restore does not restore a second time after a crash in the final check', async () => {
  const first = fix('restore backup.db --yes');
  await first.untilPrinted(/started h1.*\n\n/);
  first.kill();
  await first.ended;
  etcdctl('h1', 'put key newest');
  expect(await done('restore backup.db')).toContain('Resume the interrupted restore');
  expect(values()).toBe('newest');
});

it.for(['member', 'member/wal'])(
  'replace does not count a member whose %s directory was deleted towards the quorum',
  async (path) => {
    on('h2', `rm -r ${data}/${path}`);
    expect(await refused('replace h1')).toMatch(/h2.*\[(voter-files-deleted|member-needed|voters-down)\]/);
  },
);

it('restore detects running members that only the local host can reach', async () => {
  on(
    'h1',
    "nft 'table ip cut { chain i { type filter hook input priority 0; ip saddr { 192.0.2.2, 192.0.2.3 } drop; }; }'",
  );
  await untilServing(['h2']);
  expect(await refused('restore --confirm data-loss', ['h1'])).toContain('[omitted-member-running]');
});

it('undo reverts a restore, although a compaction has made the data of a member that was down unverifiable', async () => {
  etcdctl('h3', 'put job x');
  await sleep(500); // for the commit index to reach the WAL
  run(['h3'], 'kill');
  await untilServing(['h1']);
  for (const words of ['del job', 'put key newest']) etcdctl('h1', words);
  etcdctl('h1', `compact ${revision()} --physical`);
  const refusal = await refused('restore backup.db');
  expect(refusal).toContain('[writes-on-serving-member]');
  const rollback = `restore backup.db ${confirmationIn(refusal)}`;
  await interrupted(rollback, /stopped h1/);
  expect(await done('undo')).toContain('restarted h1 and h2');
  await untilServing(['h1', 'h2']);
  await done(`restore backup.db ${confirmationIn(await refused(rollback))}`);
  await done('undo');
  expect(values()).toBe('newest');
});

it('undo restarts a member whose last key the others have compacted away, but still have in their WAL', async () => {
  etcdctl('h2', 'put job x');
  await interrupted('replace h2', /stopped h2/);
  for (const words of ['del job', 'put key newest']) etcdctl('h1', words);
  etcdctl('h1', `compact ${revision()} --physical`);
  run(['h3'], 'kill');
  expect(await done('undo')).toContain('restarted h2');
  await untilServing(['h1', 'h2']);
});

it('restore finds the last copy of the data on the host of a learner that never caught up', async () => {
  await interrupted('replace h2', /added h2/);
  run(['h1', 'h3'], 'kill', 'wipe');
  on('h2', `install -d -o guest ${data}/member/snap; touch ${data}/member/snap/db`);
  expect(await refused('restore backup.db')).toContain('[side-copies]');
  await restoreCopy(await refused('restore'));
  expect(values()).toBe('newer');
});

it('the confirmation from an earlier outage does not apply to the members that are down now', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  await expectExit(0, fix('replace h2 h3 --yes').ended);
  run(['h2', 'h3'], 'kill');
  await done(`restore ${confirmationIn(await refused('restore --confirm data-loss', ['h1']))}`, ['h1']);
});

it('restore reports that a snapshot lacks the last write, a deletion, even after an earlier restore', async () => {
  for (const words of ['put token x', 'snapshot save backup.db', 'del token']) etcdctl('h1', words);
  await sleep(500); // for the commit index to reach the WAL
  run(['h2', 'h3'], 'kill', 'wipe');
  await done('restore');
  run(['h2', 'h3'], 'kill');
  expect(await refused('restore backup.db')).toMatch(/writes that backup.db lacks.*\[writes-on-both-sides]/);
});

it('undo asks before it restarts the old quorum if it cannot examine a member', async () => {
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/stopped h1/));
  on('h2', 'echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/etcd.conf');
  for (const hosts of [members, ['h1', 'h3']])
    expect(await refused('undo', hosts)).toMatch(/h2 could not be examined.*\[restart-unexamined\]/);
  await done('undo --confirm no-newer-data');
  await untilServing(['h1', 'h3']);
  expect(values(['h1', 'h3'])).toBe('newer');
});
