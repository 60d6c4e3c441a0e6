/** `bench fix --ssh` on hosts that an operator has already worked on by hand, or that are set up in an unusual way. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { etcd35Late, etcd37 } from '../tools/releases.ts';
import {
  configure,
  corrupt,
  fillDisk,
  heartbeats,
  installWithBackup,
  restoreByHand,
  saveImages,
  lead,
} from './by-hand.ts';
import { change, drop, limitDisk, members, on, useLab } from './lab.ts';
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
beforeEach(installWithBackup);

it('writes that a --force-new-cluster member lacks are detected, although clients have only updated keys since', async () => {
  await vi.waitFor(() => expect(values()).toBe('saved'));
  run(['h2'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'put later x');
  run(['h1', 'h3'], 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  heartbeats('h2');
  expect(await refused('restore backup.db')).toContain('[force-new-cluster]');
  configure('$d');
  expect(await refused('replace h1 h3')).toMatch(/h1 and h3 have writes .*\(1 key\).*\[writes-on-stopped-member\]/);
  expect(await refused('restore')).toMatch(/restore --from h.*\[quorum-lacks-writes\]/);
});

it('the higher revision of a stopped --force-new-cluster member is not mistaken for newer data', async () => {
  await vi.waitFor(() => expect(values()).toBe('saved'));
  run(['h2'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'put key newer');
  await sleep(500); // for the commit index to reach the WAL
  run(['h1', 'h3'], 'kill');
  run(['h3'], 'wipe');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  configure('$d');
  for (let i = 0; i < 5; i++) etcdctl('h2', 'put key $RANDOM');
  await sleep(500); // for the database to be flushed
  run(['h2'], 'kill');
  expect(await refused('restore')).toContain('[data-diverged]');
});

it('replace asks about a corrupt member only if its last write is not in the WAL of a serving member', async () => {
  await done('restore backup.db'); // so that the WAL alone cannot rebuild the keys
  const revert = await saveImages();
  for (const words of ['del key', 'alarm list']) etcdctl('h1', words); // the second syncs the commit of the first
  run(['h1'], 'kill');
  on('h1', `truncate -s 100 ${data}/member/snap/db`);
  await untilServing(['h2']);
  expect(await expectExit(0, fix('replace h1').ended)).toContain('Nothing was changed');

  await revert();
  confirmationIn(await refused('replace h1'));
});

it('restore asks before it rolls back to a snapshot of an earlier cluster with the same IDs and first key', async () => {
  const begin = async (writes: readonly string[]) => {
    await install();
    for (const words of ['put schema 1', ...writes]) etcdctl('h1', words);
  };
  await begin(['put test x', 'snapshot save backup.db']);
  await begin(['put job x', 'del job', 'put key newer']);
  confirmationIn(await refused('restore backup.db'));
});

it('replace asks about keys that a rolled-back quorum never had, but not about keys that the quorum has deleted', async () => {
  const revert = await saveImages();
  for (const key of ['order1', 'order2']) etcdctl('h1', `put ${key} x`);
  await sleep(500); // for the commit index to reach the WAL
  run(['h1'], 'kill');
  await untilServing(['h2']);
  etcdctl('h2', 'del order --prefix');
  expect(await expectExit(0, fix('replace h1').ended)).toContain('Nothing was changed');

  await revert();
  expect(await refused('replace h1')).toMatch(/h1 has writes.*\[writes-on-stopped-member\]/);
  etcdctl('h2', `compact ${/"Revision" : (\d+)/.exec(etcdctl('h2', 'get key -w fields'))![1]} --physical`);
  expect(await refused('replace h1')).toMatch(/h1 has writes.*\[writes-on-stopped-member\]/);
  run(['h2'], 'kill', 'wipe');
  expect(await refused('restore')).toContain('[data-diverged]');
});

it('replace asks about a serving member with a different value, whichever side is corrupt', async () => {
  etcdctl('h1', 'put other original');
  await corrupt('h1', 's/saved/SAVED/g');
  expect(await refused('restore backup.db')).toContain('[writes-on-serving-member]');
  const refusal = await refused('replace h1');
  expect(refusal).toContain('[writes-unproven]');
  await done(`replace h1 ${confirmationIn(refusal)}`);
  expect(values()).toBe('saved');
  for (const host of ['h2', 'h3']) await corrupt(host, 's/original/ORIGINAL/g');
  expect(await refused('replace h1')).toMatch(/1 key .* on h1 .*\[values-differ\]/);
});

it('replace adds no member while a leader with a corrupt value could send it a snapshot', async () => {
  await done('restore backup.db'); // so that a new member needs a snapshot
  await corrupt('h3', 's/saved/SAVED/g');
  lead('h3');
  const confirmation = confirmationIn(await refused('replace h2 h3')); // no WAL has the restored value
  expect(await done(`replace h2 h3 ${confirmation}`)).toMatch(
    /Remove h3.*Add h3.*Stop etcd on h2.*removed h3.*stopped h2/,
  );
  expect(values()).toBe('saved');
});

it('replace returns leadership to the only member that can reach both others', async () => {
  lead('h1');
  drop('h2', 'ip saddr 192.0.2.3');
  expect(await expectExit(1, fix('replace h1 --yes').ended)).toMatch(/without h1.*\[member-needed\]/);
  await untilServing();
});

it('replace keeps a reserve of free space on the local disk that receives its downloads', async () => {
  on('laptop', 'head -c 1400000 /dev/urandom >large');
  for (let i = 0; i < 15; i++) etcdctl('h1', `put large${i} <large`);
  run(['h3'], 'kill');
  change('laptop', 'mkdir -p state; mount -t tmpfs -o size=120m tmpfs state', 'umount state');
  expect(await refused('replace h3')).toMatch(/60 MiB.*\[local-disk-full\]/);
});

it('restore asks before it drops the keys of the v2 API', async () => {
  await install(members, { binary: etcd35Late.etcd });
  configure('$a ETCD_ENABLE_V2=true');
  run(['h2'], 'kill', 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toMatch(/--confirm v2-data.*\[v2-keys\]/);
});

it("replace detects --force-new-cluster in systemd's global environment", async () => {
  change(
    'h1',
    'systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true',
    'systemctl unset-environment ETCD_FORCE_NEW_CLUSTER',
  );
  expect(await refused('replace h1')).toContain('[force-new-cluster]');
});

it('no repair restarts a member whose configuration has changed since it started', async () => {
  configure('$a ETCD_DATA_DIR=/mnt/b/etcd');
  expect(await refused('restore backup.db')).toMatch(/--data-dir .*\[config-changed\]/);
  configure('$d');
  on('h3', `cp -a ${data} /mnt/b/copy; sed -i 's|^data-dir:.*|data-dir: /mnt/b/copy|' /etc/etcd.conf`);
  expect(await refused('replace h3')).toContain('[database-replaced]');
});

it('on hosts that run two etcd clusters, restore repairs only the one that --etcd-port selects', async () => {
  const events = (host: string, words: string) => etcdctl(host, words, 2381);
  for (const host of members) {
    const flags = `--name ${host} --data-dir /mnt/b/events --listen-client-urls ${url(host, 2381)} --advertise-client-urls ${url(host, 2381)} --listen-peer-urls http://127.0.0.1:2382`;
    const unit = `[Unit]\nDefaultDependencies=no\n[Service]\nType=notify\nExecStart=${etcd37.etcd} ${flags}`;
    on(host, `echo '${unit}' >/etc/systemd/system/etcd-events.service`);
    on(host, 'systemctl daemon-reload; systemctl start etcd-events');
    onTestFinished(() => void on(host, 'systemctl stop etcd-events'));
    events(host, 'put key event');
  }
  run(members, 'kill', 'corrupt');
  expect(await refused('restore backup.db --confirm other-cluster')).toContain('[several-etcds]');
  await done('restore backup.db --etcd-port 2379');
  expect(values()).toBe('saved');
  for (const host of members) expect(events(host, 'get key --print-value-only')).toBe('event');
});

it('restore considers the WAL and the revision of a restored cluster whose databases are corrupt', async () => {
  await done('restore backup.db');
  etcdctl('h1', 'snapshot save backup.db');
  await done('restore backup.db');
  etcdctl('h1', 'put key newer');
  const seen = revision();
  run(members, 'kill');
  for (const host of members) on(host, `truncate -s 100 ${data}/member/snap/db`);
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  expect(revision()).toBeGreaterThan(seen);
});

it('restore bumps the revision above that of an earlier restore whose data has been deleted', async () => {
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
  etcdctl('h1', 'put key newer');
  const seen = revision();
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(seen);
});

it('restore reports newer writes in a WAL that began with a restore by etcdutl, although the snapshot has a higher index', async () => {
  for (let i = 0; i < 3; i++) heartbeats('h1');
  etcdctl('h1', 'snapshot save backup.db');
  restoreByHand(members);
  expect(await refused('restore')).toContain('[data-intact]');
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put job new');
  run(members, 'kill');
  for (const host of members) on(host, `truncate -s 100 ${data}/member/snap/db`);
  expect(await refused('restore backup.db')).toMatch(
    /may have writes that backup\.db lacks.*\[writes-in-corrupt-data\]/,
  );
});

it('restore bumps the revision above the one that an earlier replacement recorded', async () => {
  restoreByHand(members, '--bump-revision 5000000000 --mark-compacted');
  run(members, 'start');
  await untilServing();
  await done('replace h2');
  run(members, 'kill', 'wipe');
  // In the old copy of h2, the bump looks like deletions. Without that copy, only `last-members` has the revision.
  expect(await refused('restore backup.db')).toMatch(/h2:\S+\/before-\d+.*\[side-copies\]/);
  on('h2', `rm -r ${data}/before-*`);
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(6e9);
});

it('no repair lowers the revision of a member that was restored alone', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  run(['h2', 'h3'], 'start');
  await untilServing();
  expect(await refused('replace h1')).toContain('[old-members-returned]');
  // A restore by hand leaves no record of which side is the current one.
  on('h1', `cd ${data}; mv last-restore /mnt/b/copy1; mv member/restored /mnt/b/copy2`);
  expect(await refused('replace h1')).toContain('[revision-would-fall]');
  on('h1', `cd ${data}; mv /mnt/b/copy1 last-restore; mv /mnt/b/copy2 member/restored`);
  run(['h1'], 'kill');
  expect(await refused('replace h1')).toMatch(/--confirm loss-.*\[revision-was-higher\]/);
  on('h1', `mv ${data}/member ${data}/hidden`);
  expect(await refused('replace h1')).toMatch(/h1 had revision 2,000,000,000.*\[revision-was-higher\]/);
  on('h1', `mv ${data}/hidden ${data}/member`);
  run(['h1'], 'start');
  await untilServing();
  expect(await expectExit(0, fix('undo').ended)).toContain('This undoes the restore');
  etcdctl('h2', 'snapshot save backup.db');
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});

it("restore works with authentication enabled, although the new members never reach the old token's index", async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  etcdctl('h1', 'snapshot save backup.db --user root:secret');
  await done('restore backup.db --user root:secret');
});

it('restore asks for --user before it restores data with authentication enabled', async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore')).toContain('[needs-user]');
  await done('restore --user root:secret');
});

it('restore does not stop a member on deleted files whose data it cannot read without a login', async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  run(['h2', 'h3'], 'kill', 'wipe');
  for (const mistake of ['mv member/snap/db member/db', 'rm member/db']) {
    on('h1', `cd ${data}; ${mistake}`);
    expect(await refused('restore backup.db --user root:secret')).toMatch(/copy \/proc\/.*\[stray-database\]/);
  }
});

it('replace does not stop a healthy member while the disk of another member is full', async () => {
  fillDisk('h3');
  expect(await refused('replace h2')).toMatch(/of h3 .*\[voter-disk-full\]/);
});

it.for([/The old data/, /stopped h2/])(
  "replace does not remove a member of an idle cluster if another member's disk stalls once replace prints %s",
  async (line) => {
    const replace = fix('replace h2 --yes').meanwhileAt(line, () => limitDisk('h3', '/mnt/a', 1, 'bps'));
    expect(await expectExit(1, replace)).not.toContain('removed h2');
    await vi.waitFor(() => etcdctl('h2', 'put key later'), 30_000);
  },
);

it('replace also checks the free space of a separate WAL volume', async () => {
  on('h3', `systemctl stop etcd; install -d -o guest /mnt/b/etcd; mv ${data}/member/wal /mnt/b/etcd`);
  on('h3', 'echo "wal-dir: /mnt/b/etcd/wal" >>/etc/etcd.conf');
  run(['h3'], 'start');
  await untilServing();
  change(
    'h3',
    `fallocate -l $(($(stat -f -c '%a * %S' /mnt/b) - 2 ** 25)) /mnt/b/filler`,
    'rm -r /mnt/b/{filler,etcd}',
  );
  expect(await refused('replace h2')).toMatch(/of h3 .*\[voter-disk-full\]/);
});

it('replace adds no member whose quota is below the size of the database', async () => {
  configure('$a ETCD_QUOTA_BACKEND_BYTES=10000');
  expect(await refused('replace h2')).toMatch(/on h2 .*\[small-quota\]/);
});

it('replace does not count a host that it cannot examine towards the quorum', async () => {
  expect(await refused('replace h1', ['h1', 'h2'])).toMatch(/depend on h3.*\[voter-unexamined\]/);
  configure('$a ETCD_NAME=other');
  expect(await refused('replace h1')).toMatch(/depend on h2.*\[voter-unexamined\]/);
  run(['h1'], 'kill');
  await untilServing(['h2']);
  expect(await refused('replace h1')).toMatch(/depend on h2.*\[voter-unexamined\]/);
});

it('replace compares the data of a member with a separate WAL directory before it prints manual steps', async () => {
  const revert = await saveImages(['h1', 'h3']);
  on('h2', `systemctl stop etcd; install -d -o guest /mnt/b/etcd; mv ${data}/member/wal /mnt/b/etcd`);
  configure('$a ETCD_WAL_DIR=/mnt/b/etcd/wal');
  run(['h2'], 'start');
  await untilServing();
  expect(await expectExit(0, fix('replace h1').ended)).toContain('Nothing was changed');
  const plan = await expectExit(0, fix('replace h2').ended);
  expect(plan).toContain('By hand');

  etcdctl('h1', 'put order x');
  await sleep(500); // for the commit index to reach the WAL
  run(['h2'], 'kill');
  await revert();
  expect(await refused('replace h2', ['h1', 'h3'])).toMatch(/h2 may have writes.*\[omitted-host-data\]/);
  const unread = fix('replace h2 --confirm data-loss', ['h1', 'h3']);
  expect(await expectExit(0, unread.ended)).toContain('Confirmed with --confirm data-loss');
  for (const member of ['h2', `h2=${url('h4', 2380)}`]) confirmationIn(await refused(`replace ${member}`));
  on('h2', 'rm -r /mnt/b/etcd');
});

it('replace adds no member to a cluster that --force-new-cluster would reset at its next start', async () => {
  run(members, 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  expect(await refused('replace h1')).toContain('[force-new-cluster]');
});

it('replace warns if a member will not start after a reboot', async () => {
  on(
    'h2',
    `printf '[Install]\\nWantedBy=multi-user.target\\n' >>/etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await expectExit(0, fix('replace h2').ended)).toContain('etcd on h2 will not start after a reboot');
});

it('restore distinguishes members that advertise the same client URL', async () => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  const edit = `/advertise-client/s|http://[0-9.:]*|${url('h2', 2379)}|; s|,http://127.0.0.1:2379||`;
  on('h1', `sed -i '${edit}' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  expect(await refused('restore')).toMatch(/lack writes that h1 has.*\[quorum-lacks-writes\]/);
});

it('replace prints manual steps for a unit with a wrapper script, and still checks the quorum', async () => {
  on('h2', `printf '#!/bin/sh\\nexec ${etcd37.etcd}\\n' >/mnt/b/run-etcd; chmod 755 /mnt/b/run-etcd`);
  on('h2', "sed -i 's|^ExecStart=.*|ExecStart=/mnt/b/run-etcd|' /etc/systemd/system/etcd.service");
  on('h2', 'systemctl daemon-reload; systemctl restart etcd');
  await untilServing();
  expect(await expectExit(0, fix('replace h2').ended)).toContain('By hand');
  on('h3', `rm ${data}/member/snap/db`);
  expect(await refused('replace h2')).toContain('[voter-files-deleted]');
});

it('replace detects the updates of an old quorum that has served again after a restore', async () => {
  await vi.waitFor(() => expect(values()).toBe('saved'));
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  for (const value of 'abcd') etcdctl('h1', `put key ${value}`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2']);
  etcdctl('h2', 'put key latest');
  run(['h2', 'h3'], 'kill');
  expect(await refused('replace h2 h3')).toContain('[writes-on-stopped-member]');
});

it('replace does not promote a learner whose database has been deleted', async () => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/started h2/));
  on('h2', `rm ${data}/member/snap/db`);
  const { stdout, stderr } = await fix('replace h2 --yes').ended;
  expect(stderr).toMatch(/of h2 .*\[learner-files-deleted\]/);
  expect(stdout).not.toContain('promoted');
});
