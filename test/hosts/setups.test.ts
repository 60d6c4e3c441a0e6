/** `bench fix --ssh` on hosts that an operator has already worked on by hand, or that are set up in an unusual way. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { etcd35Late, etcd37 } from '../tools/releases.ts';
import { change, members, on, useLab } from './lab.ts';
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

/** h2 is configured by variables. */
const configure = (script: string) => on('h2', `sed -i '${script}' /etc/etcd.conf`);
const heartbeats = (host: string) => {
  for (const key of 'abababab') etcdctl(host, `put ${key} $RANDOM`);
};

/** Copies the data of `hosts`, as a snapshot of their VMs would. The result goes back to it, and lets clients write. */
async function saveImages(hosts = ['h2', 'h3']) {
  run(hosts, 'kill');
  for (const host of hosts) on(host, `rm -rf /mnt/b/image; cp -a ${data} /mnt/b/image`);
  run(hosts, 'start');
  await untilServing();
  return async () => {
    run(hosts, 'kill');
    for (const host of hosts) on(host, `rm -r ${data}; mv /mnt/b/image ${data}`);
    run(hosts, 'start');
    await untilServing(hosts);
    heartbeats(hosts[0]!);
  };
}

function restoreByHand(hosts: readonly string[], more = '') {
  run(hosts, 'kill');
  const cluster = members.map((host) => `${host}=${url(host, 2380)}`).join();
  for (const host of hosts) {
    const flags = `--data-dir ${data} --name ${host} --initial-advertise-peer-urls ${url(host, 2380)} --initial-cluster ${cluster}`;
    on(
      host,
      `rm -r ${data}; ${etcd37.etcdutl} snapshot restore backup.db ${flags} ${more} 2>&1; chown -R guest ${data}`,
    );
  }
}

async function corrupt(host: string, script: string) {
  on(host, `systemctl stop etcd; LC_ALL=C sed -i '${script}' ${data}/member/snap/db`);
  run([host], 'start');
  await untilServing();
}

/** Configures h4 as the new host of h3, and returns the command. */
async function prepareMove() {
  await install(['h4']);
  run(['h4'], 'kill');
  on('h4', `rm -r ${data}; sed -i 's/h4/h3/g' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  return `replace h3=${url('h4', 2380)}`;
}

beforeEach(async () => {
  await install();
  heartbeats('h1');
  for (const words of ['put key saved', 'snapshot save backup.db']) etcdctl('h1', words);
});

it('sees the writes that a forced member lacks, although clients have only updated keys since', async () => {
  await vi.waitFor(() => expect(values()).toBe('saved'));
  run(['h2'], 'kill');
  await untilServing(['h1']);
  etcdctl('h1', 'put later x');
  run(['h1', 'h3'], 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  heartbeats('h2');
  expect(await refused('restore backup.db')).toContain('remove that flag');
  configure('$d');
  expect(await refused('replace h1 h3')).toContain('h1 and h3 have writes that the running cluster lacks (1 key)');
  expect(await refused('restore')).toContain('restore --from h');
});

it('does not take the later revision of a stopped, forced member for newer data', async () => {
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
  expect(await refused('restore')).toContain('--from MEMBER');
});

it('looks for the last write of a corrupt member in the WAL of a serving one', async () => {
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

it('does not roll back to the snapshot of an earlier cluster with the same IDs and the same first key', async () => {
  const begin = async (writes: readonly string[]) => {
    await install();
    for (const words of ['put schema 1', ...writes]) etcdctl('h1', words);
  };
  await begin(['put test x', 'snapshot save backup.db']);
  await begin(['put job x', 'del job', 'put key newer']);
  confirmationIn(await refused('restore backup.db'));
});

it('tells keys that a reverted quorum never had from keys that it has deleted', async () => {
  const revert = await saveImages();
  for (const key of ['order1', 'order2']) etcdctl('h1', `put ${key} x`);
  await sleep(500); // for the commit index to reach the WAL
  run(['h1'], 'kill');
  await untilServing(['h2']);
  etcdctl('h2', 'del order --prefix');
  expect(await expectExit(0, fix('replace h1').ended)).toContain('Nothing was changed');

  await revert();
  expect(await refused('replace h1')).toContain('h1 has writes that the running cluster lacks');
  etcdctl('h2', `compact ${/"Revision" : (\d+)/.exec(etcdctl('h2', 'get key -w fields'))![1]} --physical`);
  expect(await refused('replace h1')).toContain('h1 may have writes');
  run(['h2'], 'kill', 'wipe');
  expect(await refused('restore')).toContain('h1 may have writes that the data of h3 lacks');
});

it('replaces a serving member with one corrupt value, but asks if most of its values differ', async () => {
  for (const key of 'cdefg') etcdctl('h1', `put ${key} original`);
  await corrupt('h1', 's/saved/SAVED/g');
  expect(await refused('restore backup.db')).toContain('repair the cluster without a restore');
  await done('replace h1');
  await corrupt('h1', 's/original/ORIGINAL/g');
  const refusal = await refused('replace h1');
  expect(refusal).toContain('h1 may have writes that the running cluster lacks (5 keys');
  await done(`replace h1 ${confirmationIn(refusal)}`);
  expect(etcdctl('h1', 'get c --print-value-only')).toBe('original');
});

it('lets no member join while a leader with a corrupt value could send it a snapshot', async () => {
  await done('restore backup.db'); // so that a new member needs a snapshot
  await corrupt('h3', 's/saved/SAVED/g');
  const id = /^(\w+), started, h3,/m.exec(etcdctl('h1', 'member list'))![1];
  on('laptop', `${etcd37.etcdctl} --endpoints ${members.map((host) => url(host, 2379)).join()} move-leader ${id}`);
  expect(await done('replace h2 h3')).toMatch(/Remove h3.*Add h3.*Stop etcd on h2.*removed h3.*stopped h2/);
  expect(values()).toBe('saved');
});

it('undoes a restore from the copies that agree, not from the one with a corrupt value', async () => {
  await corrupt('h1', 's/saved/SAVED/g');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  await done('undo');
  expect(values()).toBe('saved');
});

it('asks before it drops the keys of the v2 API', async () => {
  await install(members, { binary: etcd35Late.etcd });
  configure('$a ETCD_ENABLE_V2=true');
  run(['h2'], 'kill', 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toContain('--confirm v2-data');
});

it('sees --force-new-cluster in the environment of systemd', async () => {
  change(
    'h1',
    'systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true',
    'systemctl unset-environment ETCD_FORCE_NEW_CLUSTER',
  );
  expect(await refused('replace h1')).toContain('remove that flag');
});

it('does not take a new host for the member whose name it has', async () => {
  await install(['h4']);
  run([...members, 'h4'], 'kill');
  run(['h2', 'h4'], 'wipe');
  const cluster = ['h4', 'h2', 'h3'].map((host, i) => `${members[i]}=${url(host, 2380)}`).join();
  on(
    'h4',
    `sed -i 's|--name h4|--name h1|; s|h4=\\S*|${cluster}|' /etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await refused('restore', ['h2', 'h3', 'h4'])).toContain('--confirm data-loss');
});

it('resumes a replacement after clients have deleted the newest keys of the member', async () => {
  etcdctl('h2', 'put job x');
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/added h2/));
  etcdctl('h1', 'del job');
  await done('replace h2');
});

it('does not restart a member from a configuration that has changed since its start', async () => {
  configure('$a ETCD_DATA_DIR=/mnt/b/etcd');
  expect(await refused('restore backup.db')).toContain('--data-dir has changed');
  configure('$d');
  on('h3', `cp -a ${data} /mnt/b/copy; sed -i 's|^data-dir:.*|data-dir: /mnt/b/copy|' /etc/etcd.conf`);
  expect(await refused('replace h3')).toContain('runs on another database');
});

it('repairs only the etcd that was chosen, on hosts that run two', async () => {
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
  expect(await refused('restore backup.db --confirm other-cluster')).toContain('--etcd-port');
  await done('restore backup.db --etcd-port 2379');
  expect(values()).toBe('saved');
  for (const host of members) expect(events(host, 'get key --print-value-only')).toBe('event');
});

it('counts the WAL and the revision of a restored cluster whose databases are corrupt', async () => {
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

it('remembers the revision of a restore whose data has been deleted', async () => {
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
  etcdctl('h1', 'put key newer');
  const seen = revision();
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(seen);
});

it('counts the WAL that began with a restore by etcdutl, although the snapshot has a higher index', async () => {
  for (let i = 0; i < 3; i++) heartbeats('h1');
  etcdctl('h1', 'snapshot save backup.db');
  restoreByHand(members);
  expect(await refused('restore')).toContain('is intact');
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put job new');
  run(members, 'kill');
  for (const host of members) on(host, `truncate -s 100 ${data}/member/snap/db`);
  expect(await refused('restore backup.db')).toContain('may have writes that backup.db lacks');
});

it('remembers the revision that it saw during a replacement', async () => {
  restoreByHand(members, '--bump-revision 5000000000 --mark-compacted');
  run(members, 'start');
  await untilServing();
  await done('replace h2');
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(6e9);
});

it('does not lower the revision of a member that was restored alone', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  run(['h2', 'h3'], 'start');
  await untilServing();
  expect(await refused('replace h1')).toContain('would see the revision fall');
  expect(await expectExit(0, fix('undo').ended)).toContain('This undoes the restore');
  etcdctl('h2', 'snapshot save backup.db');
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});

it('names an outdated peer URL, instead of calling its member a stranger', async () => {
  const id = /^(\w+), started, h2/m.exec(etcdctl('h1', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h1', `member update ${id} --peer-urls ${url('h2', 2390)}`), 10_000);
  configure('/LISTEN_PEER/s/2380/2390/');
  run(['h2'], 'kill', 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toContain('correct its --initial-advertise-peer-urls');
});

it('takes neither a stopped host of another cluster, nor a running member whose host is not named', async () => {
  expect(await refused(`replace h2=${url('h3', 2380)}`)).toContain('belongs to h3, not to h2');
  expect(await refused('replace h3', ['h1', 'h2'])).toContain('add its host to --ssh');
  await install(['h4']);
  run(['h3', 'h4'], 'kill');
  expect(await refused(`replace h3=${url('h4', 2380)}`, ['h1', 'h2', 'h4'])).toContain('not in the same cluster');
});

it('restores a serving cluster with authentication enabled, whose new members never reach the index of the old token', async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  etcdctl('h1', 'snapshot save backup.db --user root:secret');
  await done('restore backup.db --user root:secret');
});

it('asks for a user before it restores data with authentication enabled', async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore')).toContain('add --user root');
  await done('restore --user root:secret');
});

it('does not stop a member on deleted files whose data it cannot read without a login', async () => {
  for (const words of ['user add root:secret', 'auth enable']) etcdctl('h1', words);
  run(['h2', 'h3'], 'kill', 'wipe');
  for (const mistake of ['mv member/snap/db member/db', 'rm member/db']) {
    on('h1', `cd ${data}; ${mistake}`);
    expect(await refused('restore backup.db --user root:secret')).toMatch(/moved or deleted.* copy \/proc\//);
  }
});

it('does not take back a former member that has become a cluster of its own', async () => {
  const hosts = [...members, 'h4'];
  await install(hosts);
  etcdctl('h1', 'put key saved');
  const [id] = /^\w+(?=, started, h4)/m.exec(etcdctl('h1', 'member list'))!;
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 20_000);
  await install(['h4']);
  etcdctl('h4', 'put other x');
  run(hosts, 'kill');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore', hosts)).toContain('etcd on h4 is not in the same cluster');
});

it('asks before emptied members join a reinstalled host that their configuration still names', async () => {
  run(['h1', 'h2'], 'kill', 'corrupt');
  await install(['h3']);
  expect(await refused('replace h1 h2')).toContain('h3 is a cluster of its own');
});

it('does not stop a healthy member while the disk of another is full', async () => {
  change('h3', `fallocate -l $(($(stat -f -c '%a * %S' ${data}) - 2 ** 25)) /mnt/a/filler`, 'rm /mnt/a/filler');
  expect(await refused('replace h2')).toContain('a data volume of h3 is full');
});

it('also looks at the volume of a separate WAL directory', async () => {
  on('h3', `systemctl stop etcd; install -d -o guest /mnt/b/etcd; mv ${data}/member/wal /mnt/b/etcd`);
  on('h3', 'echo "wal-dir: /mnt/b/etcd/wal" >>/etc/etcd.conf');
  run(['h3'], 'start');
  await untilServing();
  change(
    'h3',
    `fallocate -l $(($(stat -f -c '%a * %S' /mnt/b) - 2 ** 25)) /mnt/b/filler`,
    'rm -r /mnt/b/{filler,etcd}',
  );
  expect(await refused('replace h2')).toContain('a data volume of h3 is full');
});

it('adds no member whose quota is below the size of the database', async () => {
  configure('$a ETCD_QUOTA_BACKEND_BYTES=10000');
  expect(await refused('replace h2')).toContain('exceeds the quota of etcd on h2');
});

it('does not count on a host that it cannot examine', async () => {
  expect(await refused('replace h1', ['h1', 'h2'])).toContain('would depend on h3');
  configure('$a ETCD_NAME=other');
  expect(await refused('replace h1')).toContain('would depend on h2');
  run(['h1'], 'kill');
  await untilServing(['h2']);
  expect(await refused('replace h1')).toContain('would depend on h2');
});

it('compares the data of a member with a separate WAL directory before the manual steps', async () => {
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
  expect(await refused('replace h2', ['h1', 'h3'])).toContain('h2 may have writes that the cluster lacks');
  const unread = fix('replace h2 --confirm data-loss', ['h1', 'h3']);
  expect(await expectExit(0, unread.ended)).toContain('Confirmed with --confirm data-loss');
  for (const member of ['h2', `h2=${url('h4', 2380)}`]) confirmationIn(await refused(`replace ${member}`));
  on('h2', 'rm -r /mnt/b/etcd');
});

it('does not restore with an outdated peer address from the configuration', async () => {
  configure('s/2\\.2:2380,/2.12:2380,/; /ADVERTISE_PEER/s/2\\.2:/2.12:/');
  on('h2', 'systemctl restart etcd');
  await untilServing();
  expect(await refused('restore backup.db')).toContain('http://192.0.2.12:2380, which is not an address');
});

it('asks before it moves a member whose data it has not read, whatever the state of its host', async () => {
  const move = await prepareMove();
  etcdctl('h1', 'put key newer');
  restoreByHand(['h1', 'h2'], '--initial-cluster-token other');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  expect(await refused(move, ['h1', 'h2', 'h4'])).toContain('--confirm data-loss');
  run(['h3'], 'kill', 'partition');
  expect(await refused(move, ['h1', 'h2', 'h4'])).toContain('--confirm data-loss');
  change('h3', `echo 'none ${data} xfs' >>/etc/fstab`, "sed -i '$d' /etc/fstab");
  expect(await refused(move, [...members, 'h4'])).toMatch(/not mounted.*--confirm data-loss/);
  expect(await done(`${move} --confirm data-loss --confirm no-newer-data`, ['h1', 'h2', 'h4'])).toContain(
    'moves to h4',
  );
});

it('advises stopping a member for its move only if the quorum can do without it', async () => {
  const [move, hosts] = [await prepareMove(), [...members, 'h4']];
  expect(await refused(move, hosts)).toContain('stop etcd there first');
  run(['h2'], 'kill');
  await untilServing(['h1']);
  expect(await refused(move, hosts)).not.toContain('stop etcd');
});

it('adds no member to one whose next start would drop it again', async () => {
  run(members, 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  expect(await refused('replace h1')).toContain('remove that flag');
});

it('does not take a host with a copy of the configuration or the data of a member for that member', async () => {
  await install(['h4']);
  run(['h1', 'h4'], 'kill');
  on('h4', `rm -r ${data}/member`);
  on(
    'h4',
    `echo ${on('h1', `tar -C ${data} --exclude='*.tmp' -cJ member | base64 -w0`)} | base64 -d | tar -C ${data} -xJ`,
  );
  run(['h1'], 'start');
  await untilServing();
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  const hosts = ['h2', 'h3', 'h4'];
  expect(await refused('restore', hosts)).toContain('h1 is not on these hosts');
  on(
    'h4',
    `sed -i '/advertise-peer/s/2\\.4:/2.1:/; s/h4/h1/' /etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await refused('restore', hosts)).toContain('which is not an address of that host');
});

it.for(['127.0.1.1', '192.0.2.4'])('recognizes a clone that resolves the name of the original to %s', async (own) => {
  await prepareMove();
  run(members, 'kill');
  const hosts = ['h1', 'h2', 'h4'];
  for (const host of hosts) {
    const entry = `${host === 'h4' ? own : '192.0.2.3'} etcd3`;
    change(host, `cp /etc/hosts /mnt/b/hosts; echo ${entry} >>/etc/hosts`, 'cat /mnt/b/hosts >/etc/hosts');
  }
  on('h4', `sed -i '/advertise-peer/s/192.0.2.4/etcd3/' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  expect(await refused('restore backup.db', hosts)).toContain('which is not an address of that host');
});

it('goes by the configuration too if only a minority still has a member list', async () => {
  run(members, 'kill');
  run(['h1', 'h2'], 'wipe');
  configure(`s|h3=${url('h3', 2380)}|h4=${url('h4', 2380)}|`);
  expect(await refused('restore')).toContain('h4 is not on these hosts');
});

it('asks before it restores from a member that was removed', async () => {
  const id = /^(\w+), started, h3,/m.exec(etcdctl('h1', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 30_000);
  await sleep(500); // for the entry to reach the WAL
  run(members, 'kill');
  run(['h1', 'h2'], 'wipe');
  expect(await refused('restore')).toContain('a member that was removed');
});

it('does not let the long log of a stale member hide who has joined since a restore by etcdutl', async () => {
  await prepareMove();
  for (let i = 0; i < 3; i++) heartbeats('h1');
  etcdctl('h1', 'snapshot save backup.db');
  run(['h3'], 'kill');
  restoreByHand(['h1', 'h2']);
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  etcdctl('h1', 'put key newer');
  const id = /^(\w+), \w+, h3,/m.exec(etcdctl('h1', 'member list'))![1];
  etcdctl('h1', `member update ${id} --peer-urls ${url('h4', 2380)}`);
  etcdctl('h1', 'put key newest');
  run(['h1', 'h2'], 'kill');
  expect(await refused('restore --from h3')).toContain(`h3 at ${url('h4', 2380)} is not on these hosts`);
});

it('tells how to forget a retired host that only an old configuration names, and that runs another etcd', async () => {
  const [move, hosts] = [await prepareMove(), ['h1', 'h2', 'h4']];
  run(['h3'], 'kill');
  await done(move, [...members, 'h4']);
  await install(['h3']);
  etcdctl('h3', 'put key unrelated');
  run(hosts, 'kill');
  run(['h2', 'h4'], 'wipe');
  expect(await refused('restore', hosts)).toContain('remove it from --initial-cluster on h1');
  const forget = `s|,h3=${url('h3', 2380)}||`;
  configure(forget);
  on('h1', `sed -i '${forget}' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  await done('restore', hosts);
  expect(values(['h3'])).toBe('unrelated');
});

it('remembers the new hosts of a restore, although a member that it left out has data again', async () => {
  await install(['h4']);
  run(['h3', 'h4'], 'kill');
  on(
    'h4',
    `rm -r ${data}; sed -i 's|cluster h4=|cluster h1=${url('h1', 2380)},h2=${url('h2', 2380)},h4=|' /etc/systemd/system/etcd.service`,
  );
  on('h4', 'systemctl daemon-reload');
  const hosts = ['h1', 'h2', 'h4'];
  await done('restore backup.db --confirm data-loss', hosts);
  run(hosts, 'kill');
  run(['h1', 'h2'], 'wipe');
  expect(await refused('restore')).toContain('h4 is not on these hosts');
});

it('remembers whom an interrupted restore has left out, for its undo and for its resumption', async () => {
  run(['h2', 'h3'], 'kill');
  await expectExit(130, fix('restore --confirm data-loss --yes', ['h1']).ctrlCAt(/new data is in place/));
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
  expect(await done('undo')).toContain('h2 and h3 stay stopped');
});

it('does not take the data of a cancelled rollback for the newest', async () => {
  etcdctl('h1', 'put key newer');
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/new data is in place/));
  for (const words of ['restore', 'restore --from h1']) expect(await refused(words)).toContain('run "bench fix undo');
  await done(`restore ${confirmationIn(await refused('restore'))}`);
  expect(values()).toBe('saved');
  await done('undo');
  expect(values()).toBe('newer');
});

it('recovers the old quorum beside a host with the data of a cancelled restore', async () => {
  run(['h2', 'h3'], 'kill');
  await expectExit(130, fix('restore backup.db --confirm data-loss --yes', ['h1']).ctrlCAt(/new data is in place/));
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
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/new data is in place/));
  for (const host of members) on(host, `rm -r ${data}/*`);
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});

it('names the host that a member has moved to, when the old members have a quorum of older data', async () => {
  const move = await prepareMove();
  run(['h2', 'h3'], 'kill');
  on('h2', `rm -rf /mnt/b/image; cp -a ${data} /mnt/b/image`);
  run(['h2'], 'start');
  await untilServing(['h1', 'h2']);
  heartbeats('h1');
  await done(move, [...members, 'h4']);
  run(['h1', 'h2', 'h4'], 'kill');
  run(['h1'], 'wipe');
  on('h2', `rm -r ${data}; mv /mnt/b/image ${data}`);
  expect(await refused('restore')).toContain(`h3 at ${url('h4', 2380)} is not on these hosts`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  expect(await refused('replace h1')).toContain(`when h3 at ${url('h4', 2380)} was a member`);
});

it('sees a member that was restored alone, although only this machine can reach it', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  on('h2', `nft 'table ip cut { chain o { type filter hook output priority 0; ip daddr 192.0.2.1 drop; }; }'`);
  expect(await refused('restore --confirm data-loss', ['h2'])).toContain('h1 is running but not on these hosts');
});

it('says so if a member will not start after a reboot', async () => {
  on(
    'h2',
    `printf '[Install]\\nWantedBy=multi-user.target\\n' >>/etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await expectExit(0, fix('replace h2').ended)).toContain('etcd on h2 will not start after a reboot');
});

it('does not advise starting members whose data is older than the last restore', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  run(['h1'], 'kill', 'wipe');
  const before = Number(on('h1', `cut -d' ' -f2 ${data}/last-restore`));
  await done('restore');
  expect(revision()).toBeGreaterThan(before);
});

it('remembers where a member has moved, although its old host still has data', async () => {
  const move = await prepareMove();
  run(['h3'], 'kill');
  await done(move, [...members, 'h4']);
  for (const words of ['put key newer', 'snapshot save backup.db']) etcdctl('h1', words);
  run(['h1', 'h2'], 'kill', 'wipe');
  const moved = `h3 at ${url('h4', 2380)} is`;
  expect(await refused('restore')).toContain(`${moved} running but not on these hosts`);
  await install(['h4']);
  on('h4', `sed -i 's/h4/h3/' /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart etcd`);
  expect(await refused('restore --confirm data-loss')).toContain(`${moved} running`);
  run(['h4'], 'kill');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  heartbeats('h1');
  expect(await refused('restore --from h3')).toContain(`${moved} not on these hosts`);
  run(['h1', 'h2'], 'kill', 'wipe');
  for (const host of members) on(host, `rm ${data}/last-members`);
  expect(await refused('restore backup.db')).toContain('--confirm data-loss');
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

it('tells the members apart although they advertise the same client URL', async () => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  const edit = `/advertise-client/s|http://[0-9.:]*|${url('h2', 2379)}|; s|,http://127.0.0.1:2379||`;
  on('h1', `sed -i '${edit}' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  expect(await refused('restore')).toContain('lack writes that h1 has');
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

it('does not take a clone with the same cluster ID for a member', async () => {
  await install(['h4']);
  run([...members, 'h4'], 'kill');
  on('h1', `cp -a ${data} clone`);
  on('h4', `rm -r ${data}; mv clone ${data}; systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true`);
  run(['h4'], 'start');
  await untilServing(['h4']);
  on('h4', 'systemctl unset-environment ETCD_FORCE_NEW_CLUSTER');
  etcdctl('h4', `member update ${etcdctl('h4', 'member list').split(',')[0]} --peer-urls ${url('h4', 2380)}`);
  on('h4', 'systemctl restart etcd');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore --from h1', [...members, 'h4'])).toMatch(/h4 is not in the same cluster/);
});

it('leaves a unit with a wrapper to the manual steps, and guards their quorum', async () => {
  on('h2', `printf '#!/bin/sh\\nexec ${etcd37.etcd}\\n' >/mnt/b/run-etcd; chmod 755 /mnt/b/run-etcd`);
  on('h2', "sed -i 's|^ExecStart=.*|ExecStart=/mnt/b/run-etcd|' /etc/systemd/system/etcd.service");
  on('h2', 'systemctl daemon-reload; systemctl restart etcd');
  await untilServing();
  expect(await expectExit(0, fix('replace h2').ended)).toContain('By hand');
  on('h3', `rm ${data}/member/snap/db`);
  expect(await refused('replace h2')).toContain('the quorum cannot count on that member');
});

it('sees the updates of an old quorum that has served again after a restore', async () => {
  await vi.waitFor(() => expect(values()).toBe('saved'));
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  for (const value of 'abcd') etcdctl('h1', `put key ${value}`);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2']);
  etcdctl('h2', 'put key latest');
  run(['h2', 'h3'], 'kill');
  expect(await refused('replace h2 h3')).toContain('writes that the running cluster lacks');
});

it('does not promote a learner whose database has been deleted', async () => {
  await expectExit(130, fix('replace h2 --yes').ctrlCAt(/started h2/));
  on('h2', `rm ${data}/member/snap/db`);
  const { stdout, stderr } = await fix('replace h2 --yes').ended;
  expect(stderr).toContain('the data files of h2 have been deleted');
  expect(stdout).not.toContain('promoted');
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

it('does not advise stopping an unrelated etcd that has got the address of a lost member', async () => {
  run(members, 'kill');
  await install(['h3']);
  on('h3', `systemctl stop etcd; rm -r ${data}; sed -i 's/h3/other/' /etc/etcd.conf`);
  run(['h3'], 'start');
  await untilServing(['h3']);
  run(['h2'], 'wipe');
  expect(await refused('restore', ['h1', 'h2'])).toContain('--confirm data-loss');
});
