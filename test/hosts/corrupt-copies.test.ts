/** Tests `bench fix --ssh` when some hosts have corrupt data, and after the restore of an incomplete salvage. */
import { beforeEach, expect, it, vi } from 'vitest';
import { heartbeats, installWithBackup, restoreByHand, saveImages } from './by-hand.ts';
import { change, members, on, startBench, useLab } from './lab.ts';
import {
  confirmationIn,
  data,
  done,
  etcdctl,
  expectExit,
  refused,
  run,
  untilServing,
  url,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const pair = ['h1', 'h2'];

/** The WALs then no longer reach the first writes. */
async function restartFromBackup() {
  etcdctl('h1', 'snapshot save backup.db');
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
}

/** Afterwards h3 has the only copy of the key old11, and backup.db is a salvage that lacks it. */
async function salvageWithGap() {
  for (let i = 0; i < 30; i++) etcdctl('h1', `put old${i} ${'x'.repeat(1_000)}`);
  await restartFromBackup();
  for (const words of ['put late newer', 'defrag']) etcdctl('h1', words);
  run(members, 'kill');
  const zeroOneLeaf = String.raw`BEGIN { $/ = \4096 } $_ = "\0" x 4096 if /old11/`;
  on('h1', `perl -pi -e '${zeroOneLeaf}' ${data}/member/snap/db; rm -rf old backup.db; cp -r ${data} old`);
  await expectExit(1, startBench('fix salvage old --out backup.db').ended);
  run(pair, 'wipe');
}

it.for(['ssh', 'etcdutl'])(
  'after an incomplete salvage is restored via %s, a repair asks before it discards the member with the missing keys',
  async (tool) => {
    await salvageWithGap();
    if (tool === 'ssh') await done('restore backup.db --confirm data-loss', pair);
    else restoreByHand(pair, '--initial-cluster-token=new --bump-revision=1000000000 --mark-compacted');
    run(pair, 'start');
    await untilServing(pair);
    expect(etcdctl('h1', 'get old11')).toBe('');
    for (const words of ['put key newer', 'defrag', 'snapshot save later.db']) etcdctl('h1', words);
    expect(await refused('replace h3')).toMatch(/h3 has writes.*\[writes-on-stopped-member\]/);
    run(pair, 'kill', 'wipe');
    expect(await refused('restore later.db')).toMatch(/h3 has writes that later\.db lacks.*\[writes-on-both-sides\]/);
  },
);

/** Stops all members. Afterwards h1 and h2 have writes that h3 lacks, but no WAL. */
async function loseWals() {
  run(['h3'], 'kill');
  await untilServing(pair);
  for (let i = 0; i < 3; i++) heartbeats('h1');
  for (const words of ['put late newer', 'defrag']) etcdctl('h1', words);
  run(pair, 'kill');
  for (const host of pair) on(host, `rm ${data}/member/wal/*`);
}

/** Starts `hosts`, and waits until `command` succeeds on each. */
async function startUntil(hosts: readonly string[], command: string) {
  run(hosts, 'start');
  for (const host of hosts) await vi.waitFor(() => on(host, command), 60_000);
}

const hasStarted = (host: string) => `curl -sf -m 1 ${url(host, 2380)}/members`;

it('restore names the members that lost their WALs but whose databases are ahead of the quorum', async () => {
  await loseWals();
  // The partition keeps h1 and h2 from electing one of themselves, so h3 wins with its longer log.
  run(pair, 'partition');
  await startUntil(pair, `ls ${data}/member/wal/*.wal 2>&1`);
  await startUntil(['h3'], hasStarted('h3'));
  for (const host of pair) {
    run([host], 'heal');
    await untilServing(['h3']);
  }
  expect(await refused('restore')).toMatch(/lack writes that h[12] has.*bench fix salvage.*\[quorum-lacks-writes\]/);
});

it('restore names members that lost their WALs, even if they elected a leader before the intact member started', async () => {
  await loseWals();
  for (const host of pair) on(host, 'rm /var/log/etcd.log');
  await startUntil(pair, `grep -s 'elected leader' /var/log/etcd.log`);
  await startUntil(['h3'], hasStarted('h3'));
  // The log of h3 is ahead of the leader's, so the next election decides whether there is a quorum.
  expect(await refused('restore')).toMatch(
    /(h1 (has|and h2 have) writes|writes that h[12] has).*bench fix salvage.*\[(writes-in-corrupt-data|quorum-lacks-writes)\]/,
  );
});

it('restore names members that lost their WALs, even if they cannot start because the intact member started first', async () => {
  await loseWals();
  await startUntil(['h3'], hasStarted('h3'));
  await startUntil(pair, 'systemctl is-failed etcd');
  // h2 has fewer keys if it was killed before its backend commit.
  expect(await refused('restore')).toMatch(
    /(h1 and h2 have writes that the data of h3 lacks|h1 has writes that the data of h3 lacks.*as does h2).*\[writes-in-corrupt-data\]/,
  );
});

it('no repair stops a serving member that is ahead of peers which were restored by hand', async () => {
  for (let i = 0; i < 3; i++) heartbeats('h1');
  run(['h3'], 'partition');
  restoreByHand(pair);
  run(pair, 'start');
  await untilServing(pair);
  run(['h3'], 'heal');
  await untilServing();
  expect(await expectExit(1, startBench('check --ssh h1,h2,h3').ended)).toContain('newer or only on h3');
  expect(await refused('replace h3')).toContain('[undecided-data]');
  expect(await refused('restore')).toContain('[quorum-differs]');
  await untilServing();
});

it('replace needs no confirmation for a member that joined a salvaged cluster later', async () => {
  await salvageWithGap();
  run(['h3'], 'wipe');
  await done('restore backup.db');
  await done('replace h3');
  for (const words of ['del old20', 'put key newer']) etcdctl('h1', words);
  await untilServing();
  run(['h3'], 'kill');
  await untilServing(pair);
  etcdctl('h1', 'del old21');
  await done('replace h3');
});

it('a member without a database is compared by the readable part of its WAL', async () => {
  await restartFromBackup();
  for (const key of ['first', 'second', 'third', 'last']) etcdctl('h1', `put ${key} newer`);
  const damage = `truncate -s 0 ${data}/member/snap/db; LC_ALL=C sed -i s/third/XXXXX/ ${data}/member/wal/*.wal`;
  run(['h2'], 'kill');
  on('h2', damage);
  await done('replace h2');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  on('h2', `rm -r ${data}/before-*`);
  on('h1', damage);
  expect(await refused('restore backup.db')).toMatch(/h1 may have writes.*\[writes-in-corrupt-data\]/);
});

it('restore uses a copied directory together with its WAL, and not the older snapshot in it', async () => {
  await untilServing();
  on('h1', `systemctl stop etcd; cp ${data}/member/snap/db /mnt/b/copy; systemctl start etcd`);
  await untilServing();
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  // As after a crash, the database lacks the last write.
  on('h1', `rm -rf old; cp -r ${data} old; cp /mnt/b/copy old/member/snap/db; cp backup.db old`);
  run(members, 'wipe');
  expect(await expectExit(0, startBench('check --backup old').ended)).not.toContain('backup.db');
  await done('restore old');
  expect(values()).toBe('newer');
  on('h1', 'mkdir copied; cp -r old/member copied/member.bak');
  await done('restore copied/member.bak');
  expect(values()).toBe('newer');
  on('h1', 'truncate -s 100 old/member/snap/db');
  expect(await refused('restore old')).toContain('[ambiguous-directory]');
});

it('replace asks about a member whose only unique write deleted every key', async () => {
  const revert = await saveImages();
  etcdctl('h1', "del --prefix ''");
  await untilServing();
  on('h1', 'systemctl stop etcd');
  await revert();
  heartbeats('h2');
  expect(await refused('replace h1')).toMatch(/h1 has writes.*\[writes-on-stopped-member\]/);
});

it('restore asks before it uses a lagging member while the volumes of the others are not mounted', async () => {
  run(['h3'], 'kill');
  await untilServing(pair);
  etcdctl('h1', 'put key newer');
  run(pair, 'kill');
  const unmount = 'mkdir /mnt/b/held; mount --bind /mnt/a /mnt/b/held; umount /mnt/a; mount -t tmpfs none /mnt/b/held';
  const mount = `systemctl stop etcd; rm -rf ${data}; umount /mnt/b/held; mount --move /mnt/b/held /mnt/a; rmdir /mnt/b/held`;
  for (const host of pair) change(host, unmount, mount);
  const refusal = await refused('restore');
  expect(refusal).toMatch(/h1 and h2 have no data.*\[hidden-data\]/);
  await done(`restore ${confirmationIn(refusal)}`);
});

it('replace asks about a renamed member directory before it adds that host to an empty cluster', async () => {
  run(members, 'kill');
  on('h3', `mv ${data}/member ${data}/member.bak`);
  run(pair, 'wipe', 'start');
  await untilServing(pair);
  const refusal = await refused('replace h3');
  expect(refusal).toMatch(/h3:\S+\/member\.bak .*\[side-copies\]/);
  await done(`replace h3 ${confirmationIn(refusal)}`);
});
