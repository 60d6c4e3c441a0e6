/** `bench fix restore --ssh` when the user has left newer data somewhere on a host. */
import { beforeEach, expect, it } from 'vitest';
import { heartbeats, installWithBackup } from './by-hand.ts';
import { change, members, on, useLab } from './lab.ts';
import { data, done, etcdctl, refused, run, values } from './systemd-cluster.ts';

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
  ['db.gz', 'gzip <snap/db >../db.gz; rm -r ../member'],
])('asks about later writes in %s', async ([name, script]) => {
  heartbeats('h1');
  on('h1', `systemctl stop etcd; cd ${data}/member; ${script}`);
  run(['h2', 'h3'], 'kill', 'wipe');
  expect(await refused('restore backup.db')).toContain(`${name} on h1 may have the last copy`);
});

it('asks about later writes in a folder of backups', async () => {
  heartbeats('h1');
  change('h1', `mkdir /var/tmp/backup; systemctl stop etcd; mv ${data} /var/tmp/backup/old`, 'rm -r /var/tmp/backup');
  run(members, 'kill', 'wipe');
  expect(await refused('restore backup.db')).toContain('/var/tmp/backup/old/member on h1 may have the last copy');
});

it('leads to a newer snapshot on a host, and does not ask about older or unreadable backups', async () => {
  for (const words of ['put key newer', 'snapshot save newer.db']) etcdctl('h1', words);
  const older = 'cp backup.db /mnt/b/copy; tar -cz backup.db | head -c 400 >/mnt/b/copy/cut.tgz';
  on('h1', `mkdir /mnt/b/copy; cp newer.db /mnt/b/copy/hourly; ${older}`);
  run(members, 'kill', 'wipe');
  expect(await refused('restore backup.db')).toMatch(/copy\/hourly on h1 may have the last copy.*copy that snapshot/);
  await done('restore newer.db');
  expect(values()).toBe('newer');
});
