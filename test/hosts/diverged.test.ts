/** `bench fix --ssh` where the hosts have different data that hashes and revisions do not show. */
import { beforeEach, expect, it, vi } from 'vitest';
import { etcd37 } from '../tools/releases.ts';
import { corrupt, heartbeats, installWithBackup, lead, restoreByHand, saveImages } from './by-hand.ts';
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
  url,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const compactAll = (host = 'h1') => etcdctl(host, `compact ${revision(host)} --physical`);

/** In the database of h1, while it runs. */
function overwrite(value: string, bytes: string, offset = 0) {
  const database = `${data}/member/snap/db`;
  const write = `printf '${bytes}' | dd of=${database} bs=1 seek=$((at + ${offset})) conv=notrunc status=none`;
  on('h1', `for at in $(grep -abo ${value} ${database} | cut -d: -f1); do ${write}; done`);
}

/** Repeats a script with etcdctl as `ctl` until the test ends. */
function keepWriting(host: string, script: string) {
  const ctl = `ctl() { ${etcd37.etcdctl} --endpoints ${url(host, 2379)} "$@"; }`;
  const loop = `${ctl}; for i in $(seq 5000); do test -e writing || break; ${script}; done`;
  change('laptop', `touch writing; (set +e; ${loop}) >/dev/null 2>&1 &`, 'rm -f writing');
}

it('replace does not trust the hash that etcd cached at the last compaction', async () => {
  compactAll();
  overwrite('saved', 'SAVED');
  expect(values()).toBe('SAVED,saved');
  for (const hosts of [members, ['h2', 'h3']])
    expect(await refused('replace h2', hosts)).toMatch(/ h1 .*\[(member-diverged|voter-differs)\]/);
  await done(`replace h1 ${confirmationIn(await refused('replace h1'))}`);
  expect(values()).toBe('saved');
});

it('restore and replace refuse to discard diverged members under writes, although their hashes are not comparable', async () => {
  compactAll();
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  for (const client of 'abc') keepWriting('h2', `ctl put ${client}$i x`);
  await vi.waitFor(() => expect(etcdctl('h2', 'get a30')).not.toBe(''), 30_000);
  run(['h1'], 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toContain('--confirm loss-');
  await refused('replace h1');
  await refused('replace h2');
  expect(values()).toBe('saved,');
});

it('replace works on a healthy member while clients delete and compact its newest keys', async () => {
  const head = `$(ctl del churn$((i - 1)) -w fields | sed -n 's/"Revision" : //p')`;
  keepWriting('h1', `ctl put churn$i x; ctl compact ${head}`);
  await done('replace h2');
});

it('replace finds the keys that only one member has, after it followed two emptied peers that then compacted', async () => {
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  for (let i = 0; i < 3; i++) heartbeats('h2');
  run(['h1'], 'start');
  await untilServing();
  heartbeats('h2');
  run(['h1'], 'kill');
  await untilServing(['h2']);
  for (let i = 0; i < 3; i++) heartbeats('h2');
  compactAll('h2');
  expect(await refused('replace h1')).toMatch(/h1 has writes .*\[writes-on-stopped-member\]/);
  run(['h2', 'h3'], 'kill');
  run(['h3'], 'wipe');
  expect(await refused('restore')).toContain('[data-diverged]');
});

/** Starts h1, which has deleted a key, beside peers that were rolled back to before the deletion. */
async function returnWithDeletion(leader: string) {
  lead(leader);
  const revert = await saveImages();
  etcdctl('h1', 'del key');
  compactAll();
  run(['h1'], 'kill');
  await revert();
  heartbeats('h2');
  run(['h1'], 'start');
}

it('replace finds a deletion that only a serving member has, even after a compaction', async () => {
  await returnWithDeletion('h2'); // both histories are then in the same term, so h1 serves again
  await untilServing();
  expect(values()).toBe(',saved');
  expect(await refused('replace h1')).toMatch(/h1 has writes .*\[writes-on-serving-member\]/);
});

it('replace finds a deletion that only a non-serving former leader has, and proceeds once that member is stopped', async () => {
  // With this timeout, h1 remains the leader while its peers restart, so the two histories are in different terms.
  on('h1', `sed -i 's/^ExecStart=\\S*/& --election-timeout 20000/' /etc/systemd/system/etcd.service`);
  on('h1', 'systemctl daemon-reload; systemctl restart etcd');
  await returnWithDeletion('h1');
  await vi.waitFor(() => on('laptop', `curl -fs ${url('h1', 2380)}/members`), 30_000);
  const refusal = await refused('replace h1');
  expect(refusal).toMatch(/h1 has writes .*\[writes-on-stopped-member\]/);
  expect(await refused(`replace h1 ${confirmationIn(refusal)}`)).toContain('[member-unreachable]');
  on('h1', 'systemctl stop etcd');
  await done(`replace h1 ${confirmationIn(await refused('replace h1'))}`);
  expect(values()).toBe('saved');
});

it('replace asks about a member with a lower revision, which may have acknowledged other transactions', async () => {
  run(members, 'kill');
  restoreByHand(['h1']);
  restoreByHand(['h2', 'h3'], '--bump-revision 5 --mark-compacted');
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put job x');
  const txn = `printf 'mod("job") = "${revision()}"\\n\\ndel job\\n\\n\\n'`;
  expect(etcdctl('h1', `txn < <(${txn})`)).toContain('SUCCESS');
  expect(etcdctl('h2', 'get job --print-value-only')).toBe('x');
  await done(`replace h1 ${confirmationIn(await refused('replace h1'))}`);
});

it('replace asks again if the cluster now lacks more keys than the confirmation covered', async () => {
  const revert = await saveImages();
  // A member that is killed at once has not recorded the commit of its last write, which alone would then pass for rejected.
  on('h1', `pid=$(pgrep -x etcd); for i in 1 2; do ${etcd37.etcdctl} put later $i; done; kill -STOP $pid`);
  run(['h1'], 'kill');
  await revert();
  const confirmation = confirmationIn(await refused('replace h1'));
  run(['h2', 'h3'], 'kill', 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  expect(await refused(`replace h1 ${confirmation}`)).toContain('lacks (4 keys)');
});

it('replace works on a serving member with a record that cannot be decoded', async () => {
  await corrupt('h1', ''); // a restart commits the database
  overwrite('saved', '\\177', -1);
  await done(`replace h1 ${confirmationIn(await refused('replace h1'))}`);
  expect(values()).toBe('saved');
});

it('replace compares the members even if the database is too large for a check to hash', async () => {
  on('laptop', 'head -c 1400000 /dev/zero >large');
  for (let i = 0; i < 80; i++) etcdctl('h1', `put large${i} <large`);
  await corrupt('h1', 's/saved/SAVED/g');
  expect(await refused('replace h2')).toMatch(/ h1 .*\[(member-diverged|voter-differs)\]/);
});

it('undo does not restart the quorum that a cancelled restore stopped, if another member has different data', async () => {
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  etcdctl('h2', 'put key new');
  const confirmation = confirmationIn(await refused('restore --from h1'));
  await expectExit(130, fix(`restore --from h1 --yes ${confirmation}`).ctrlCAt(/\d\. stopped/));
  expect(await done('undo')).toMatch(/h2 and h3 stay stopped.*bench fix restore/);
  expect(await refused('restore')).toContain('[data-diverged]');
  await done(`restore --from h2 ${confirmationIn(await refused('restore --from h2'))}`);
  expect(values()).toBe('new');
});

it('restore considers the copy that an interrupted undo has staged, once the source of that copy is lost', async () => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  await fix('undo --yes').killAt(/\d\. stopped/);
  on('h1', `rm -r ${data}/*`);
  expect(await refused('restore backup.db')).toContain('[side-copies]');
  const [, copy] = /bench fix restore (--from \S+).*\[side-copies\]/.exec(await refused('restore'))!;
  await done(`restore ${copy}`);
  expect(values()).toBe('newer');
});

it('restore considers data that a cancelled rollback moved aside, even after older files were copied back', async () => {
  await done('restore backup.db');
  run(members, 'kill');
  for (const host of members) on(host, `rm -rf /mnt/b/image; cp -a ${data}/member /mnt/b/image`);
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newer');
  await fix(`restore backup.db --yes ${confirmationIn(await refused('restore backup.db'))}`).killAt(
    /new data is in place/,
  );
  for (const host of members) on(host, `rm -r ${data}/member; cp -a /mnt/b/image ${data}/member`);
  expect(await refused('restore backup.db')).toContain('--confirm loss-');
  await done('undo');
  await untilServing();
  expect(values()).toBe('newer');
});

it('restore asks before a snapshot brings back a user who has been deleted since', async () => {
  for (const words of ['user add leaver:secret', 'snapshot save backup.db', 'user delete leaver']) etcdctl('h1', words);
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore backup.db')).toContain('h1 has changes to users or roles that');
  await done('restore');
  expect(etcdctl('h1', 'user list')).toBe('');
});

it('replace distinguishes user changes that a member has missed from those that only that member has', async () => {
  etcdctl('h1', 'user add first:secret');
  run(['h1'], 'kill');
  await untilServing(['h2']);
  etcdctl('h2', 'user grant-role first root');
  await done('replace h1');

  const revert = await saveImages();
  etcdctl('h1', 'role add lost');
  await vi.waitFor(() => on('h1', `grep -q lost ${data}/member/snap/db`), 5_000);
  run(['h1'], 'kill');
  await revert();
  for (const role of ['one', 'two']) etcdctl('h2', `role add ${role}`);
  expect(await refused('replace h1')).toContain('h1 has changes to users or roles that the running cluster may lack');
});

it('a confirmation for a serving member expires when another member restarts, possibly on other data', async () => {
  await corrupt('h1', 's/saved/SAVED/g');
  const confirmation = confirmationIn(await refused('replace h1'));
  run(['h2'], 'kill', 'start');
  await untilServing();
  expect(confirmationIn(await refused(`replace h1 ${confirmation}`))).not.toBe(confirmation);
});

it('undo asks before it discards a user who was added after the restore', async () => {
  for (const role of ['one', 'two']) etcdctl('h1', `role add ${role}`);
  await done('restore backup.db');
  etcdctl('h1', 'user add app:secret');
  expect(await refused('undo')).toContain('changes to users or roles');
});
