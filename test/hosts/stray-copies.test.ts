/** Repairs when the user has left newer data somewhere on a host. */
import { beforeEach, expect, it } from 'vitest';
import { heartbeats, installWithBackup, restoreByHand, saveImages } from './by-hand.ts';
import { change, members, on, startBench, useLab } from './lab.ts';
import { copiesIn, restoreCopy } from './side-copies.ts';
import { data, done, etcdctl, expectExit, refused, revision, run, untilServing, values } from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

it.for([
  ['wal.bak', 'truncate -s 100 snap/db; mv wal wal.bak'],
  ['db.bak', 'rm -r wal; mv snap/db snap/db.bak'],
  ['member.bak', 'mkdir /mnt/b/copy; mv ../member /mnt/b/copy/member.bak'],
  ['etcd-old', 'mkdir /mnt/b/copy; mv ../member /mnt/b/copy/etcd-old'],
  ['emptied', 'truncate -s 0 snap/db; mv ../member ../emptied'],
  ['only-wal', 'rm -r snap; mv ../member ../only-wal'],
  ['db.old', 'rm -r wal; mv snap/db snap/db.old; mv ../member ../member.bak'],
  ['db.copy', 'cp snap/db ../db.copy; rm -r ../member'],
  ['.member', 'mv ../member ../.member'],
  ['snap.bak', 'mkdir /mnt/b/copy; mv snap /mnt/b/copy/snap.bak; mv wal /mnt/b/copy/wal.bak'],
  ['d/member', 'mkdir -p /mnt/b/copy/c/d; mv ../member /mnt/b/copy/c/d'],
  ['segments', 'mkdir /mnt/b/copy{,/segments}; mv wal/*.wal /mnt/b/copy/segments; rm -r ../member'],
  ['flat', 'mkdir /mnt/b/copy{,/flat}; mv wal/* snap/* /mnt/b/copy/flat'],
  ['just in case', 'mkdir /mnt/b/copy; cp snap/db "/mnt/b/copy/just in case"; rm -r ../member'],
  ['old.tgz', 'mkdir /mnt/b/copy; cd ..; tar -czf /mnt/b/copy/old.tgz member; rm -r member'],
  ['both.tar', 'cp ~-/backup.db ..; cd ..; tar -cf both.tar backup.db member; rm -r member'],
  ['crowded', 'cd ..; mv member crowded; sleep 1; truncate -s 16K $(seq 2000)'],
  ['db.xz', 'xz <snap/db >../db.xz; rm -r ../member'],
  ['any.tgz', 'mv snap/db 0102; tar -czf ../any.tgz 0102; rm -r ../member'],
  ['db.corrupt', 'rm -r wal; dd if=/dev/zero of=snap/db bs=4k count=2 conv=notrunc status=none; mv snap/db{,.corrupt}'],
  ['etcd/member', 'truncate -s 100 snap/db; for f in wal/*.wal; do mv $f $f.bak; done'],
  ['before-20200101000000', 'mv ../member ../before-20200101000000'],
  ['db.gz', 'gzip <snap/db >../db.gz; rm -r ../member'],
])(
  'restoring a backup needs a confirmation if newer writes exist in a manual copy of member data named "%s"',
  async ([name, script]) => {
    heartbeats('h1');
    on('h1', `systemctl stop etcd; cd ${data}/member; ${script}`);
    run(['h2', 'h3'], 'kill', 'wipe');
    expect(copiesIn(await refused('restore backup.db'))).toContainEqual(expect.stringMatching(`^h1:.*/${name}$`));
  },
);

it('restore asks about later writes in a backup directory', async () => {
  heartbeats('h1');
  change('h1', `mkdir /var/tmp/backup; systemctl stop etcd; mv ${data} /var/tmp/backup/old`, 'rm -r /var/tmp/backup');
  run(members, 'kill', 'wipe');
  expect(copiesIn(await refused('restore backup.db'))).toEqual(['h1:/var/tmp/backup/old/member']);
});

it('restore asks before it continues if a hanging mount ended the search for copies', async () => {
  // The process that holds the FUSE device never answers, like a dead NFS server.
  const mount = 'exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 hung /mnt/b/hung';
  const hold = 'setsid sleep 600 </dev/null &>/dev/null & echo $! >/run/holder';
  change('h1', `mkdir -p /mnt/b/hung; ${mount}; ${hold}`, 'kill $(</run/holder); umount -lc /mnt/b/hung');
  run(['h1'], 'kill', 'wipe');
  await untilServing(['h2']);
  expect(await refused('replace h1')).toContain('[search-timed-out]');
  run(members, 'kill', 'wipe');
  expect(await refused('restore backup.db')).toMatch(/ on h1;.*\[search-timed-out] bench fix restore .* no-newer-data/);
  await done('restore backup.db --confirm no-newer-data');
  expect(values()).toBe('saved');
});

it('restore points to a newer snapshot on a host, and does not ask about older or unreadable backups', async () => {
  for (const words of ['put key newer', 'snapshot save newer.db']) etcdctl('h1', words);
  const older = 'cp backup.db /mnt/b/copy; tar -cz backup.db | head -c 400 >/mnt/b/copy/cut.tgz';
  on('h1', `mkdir /mnt/b/copy; cp newer.db /mnt/b/copy/hourly; ${older}`);
  run(members, 'kill', 'wipe');
  const refusal = await refused('restore backup.db');
  expect(copiesIn(refusal)).toEqual(['h1:/mnt/b/copy/hourly']);
  on('h1', 'cp backup.db /mnt/b/copy/etcd.db.gpg');
  expect(await restoreCopy(refusal)).toContain('etcd.db.gpg on h1 could not be examined');
  expect(values()).toBe('newer');
});

it('restore compares every copy in an archive, not only the one with the highest revision', async () => {
  heartbeats('h1');
  on('h1', `systemctl stop etcd; mkdir /mnt/b/copy; cp ${data}/member/snap/db /mnt/b/copy/first.db`);
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
  for (const words of ['put key newer', 'snapshot save second.db']) etcdctl('h1', words);
  on('h1', 'cp second.db /mnt/b/copy; cd /mnt/b/copy; tar -cf all.tar --remove-files *.db');
  run(members, 'kill', 'wipe');
  expect(copiesIn(await refused('restore backup.db'))).toEqual(Array(2).fill('h1:/mnt/b/copy/all.tar'));
});

it('restore mentions an archive that cannot be unpacked', async () => {
  on('h1', 'mkdir /mnt/b/copy; tar -c backup.db | tail -c +300 >/mnt/b/copy/headless.tar');
  run(members, 'kill', 'wipe');
  expect(await done('restore backup.db')).toContain('headless.tar on h1 could not be examined');
});

it('restore names every copy that a confirmation covers, the latest first', async () => {
  heartbeats('h1');
  on('h1', `systemctl stop etcd; mkdir /mnt/b/copy; mv ${data}/member /mnt/b/copy/unwanted`);
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
  etcdctl('h2', 'put key newer');
  on('h2', `systemctl stop etcd; mv ${data}/member ${data}/member.bak`);
  run(members, 'kill', 'wipe');
  expect(copiesIn(await refused('restore backup.db'))).toEqual([`h2:${data}/member.bak`, 'h1:/mnt/b/copy/unwanted']);
});

it('restore finds the last good snapshot among newer snapshots of an emptied cluster', async () => {
  for (const words of [`put key ${'newer'.repeat(4000)}`, 'snapshot save good.db']) etcdctl('h1', words);
  on('h1', 'mkdir /mnt/b/copy; cp good.db /mnt/b/copy');
  run(members, 'kill', 'wipe', 'start');
  await untilServing();
  etcdctl('h1', 'snapshot save empty.db');
  on('h1', 'for hour in 1 2 3 4; do cp empty.db /mnt/b/copy/$hour.db; done');
  expect(copiesIn(await refused('restore backup.db'))).toEqual(['h1:/mnt/b/copy/good.db']);
});

it.for(['put late x', 'put key newer'])(
  'replace asks about a renamed directory with the write "%s" on a host that a restore omitted',
  async (words) => {
    run(['h1'], 'kill');
    await untilServing(['h2']);
    etcdctl('h2', words);
    on('h2', `systemctl stop etcd; mv ${data}/member ${data}/member.old`);
    run(['h3'], 'kill', 'wipe');
    await done('restore --confirm data-loss', ['h1']);
    for (const each of ['put key a', 'put key b']) etcdctl('h1', each);
    etcdctl('h1', `compact --physical ${revision()}`);
    expect(copiesIn(await refused('replace h2 h3'))).toEqual([`h2:${data}/member.old`]);
  },
);

it('restore asks about the renamed data of a cluster that formed after an earlier restore', async () => {
  await done('restore backup.db');
  run(members, 'kill');
  for (const host of ['h2', 'h3']) on(host, `rm -r ${data}`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2']);
  etcdctl('h2', 'put late x');
  on('h2', `systemctl stop etcd; mv ${data}/member ${data}/member.old`);
  run(['h3'], 'kill', 'wipe');
  expect(copiesIn(await refused('restore'))).toEqual([`h2:${data}/member.old`]);
});

it.for([':', 'truncate -s 100 member.bak/snap/db'])(
  'replace needs no confirmation for a renamed member directory without unique writes, whether its database is intact or truncated (case %$)',
  async (script) => {
    on('h1', `systemctl stop etcd; cd ${data}; mv member member.bak; ${script}`);
    await untilServing(['h2']);
    heartbeats('h2');
    for (const words of ['del key', 'put late x']) etcdctl('h2', words);
    etcdctl('h2', `compact --physical ${revision('h2')}`);
    await done('replace h1');
  },
);

it.for([':', 'truncate -s 100 member.bak/snap/db'])(
  'replace asks about a renamed member directory if the peers were rolled back, whether its database is intact or truncated (case %$)',
  async (script) => {
    const revert = await saveImages();
    for (const words of ['put late x', 'put key newer']) etcdctl('h1', words);
    on('h1', `systemctl stop etcd; cd ${data}; mv member member.bak; ${script}`);
    await revert();
    for (const words of ['put key a', 'put key b']) etcdctl('h2', words);
    etcdctl('h2', `compact --physical ${revision('h2')}`);
    expect(copiesIn(await refused('replace h1'))).toEqual([`h1:${data}/member.bak`]);
  },
);

it.for(['mv member member.bak; mkdir -p member/snap', 'mv member/wal{,.bak}'])(
  'restore prints no steps for a lagging member if a newer one\'s data was moved by "%s"',
  async (script) => {
    run(['h1'], 'kill');
    await untilServing(['h2']);
    heartbeats('h2');
    run(members, 'kill');
    on('h2', `cd ${data}; truncate -s 100 member/snap/db; ${script}`);
    for (const host of ['h1', 'h2']) on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy`);
    expect(await expectExit(2, startBench('fix restore h1.copy h2.copy').ended)).toMatch(/\.bak\S+ .*\[unread-copy]/);
  },
);

it('no repair advises starting rolled-back members if a renamed directory has newer data', async () => {
  await saveImages();
  heartbeats('h1');
  run(members, 'kill');
  for (const host of ['h2', 'h3']) on(host, `rm -r ${data}; mv /mnt/b/image ${data}`);
  on('h1', `mv ${data}/member ${data}/member.bak`);
  expect(await refused('replace h1')).toContain('[no-quorum] bench fix restore');
  expect(copiesIn(await refused('restore'))).toEqual([`h1:${data}/member.bak`]);
});

it('restore names every corrupt directory that is ahead, and prefers the one with an intact WAL', async () => {
  run(['h1'], 'kill');
  await untilServing(['h2']);
  heartbeats('h2');
  on(
    'h2',
    `sleep 1; systemctl stop etcd; rm ${data}/member/wal/*; dd if=/dev/zero of=${data}/member/snap/db bs=4k count=2 conv=notrunc status=none`,
  );
  run(members, 'kill');
  on('h3', `truncate -s 100 ${data}/member/snap/db`);
  for (const host of members) on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy`);
  const refusal = await expectExit(2, startBench('fix restore h1.copy h2.copy h3.copy').ended);
  expect(refusal).toMatch(/and so may .*h2.*bench fix salvage h3.copy/);
  expect(refusal).toContain('[corrupt-but-newer]');
});
