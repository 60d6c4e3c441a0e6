/**
 * Tests `bench fix --ssh` with a wrong list of hosts: one that is outdated after a member has moved, includes a clone
 * or a host of another cluster, or omits a member.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it, vi } from 'vitest';
import { configure, heartbeats, installWithBackup, lead, prepareMove, restoreByHand } from './by-hand.ts';
import { change, members, on, useLab } from './lab.ts';
import {
  data,
  done,
  etcdctl,
  expectExit,
  fix,
  install,
  refused,
  run,
  untilServing,
  url,
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const movedH3 = `h3 at ${url('h4', 2380)}`;
const omitted = (member: string) => new RegExp(`${member} is not .*\\[omitted-members\\]`);
const running = (member: string) => new RegExp(`${member} is running .*\\[omitted-member-running\\]`);

it('restore does not mistake a new host for the member whose name it uses', async () => {
  await install(['h4']);
  run([...members, 'h4'], 'kill');
  run(['h2', 'h4'], 'wipe');
  const cluster = ['h4', 'h2', 'h3'].map((host, i) => `${members[i]}=${url(host, 2380)}`).join();
  on(
    'h4',
    `sed -i 's|--name h4|--name h1|; s|h4=\\S*|${cluster}|' /etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await refused('restore', ['h2', 'h3', 'h4'])).toContain('--confirm data-loss [omitted-members]');
});

it('restore reports an outdated peer URL, instead of treating its member as foreign', async () => {
  const id = /^(\w+), started, h2/m.exec(etcdctl('h1', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h1', `member update ${id} --peer-urls ${url('h2', 2390)}`), 10_000);
  configure('/LISTEN_PEER/s/2380/2390/');
  run(['h2'], 'kill', 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toContain('[peer-url-mismatch]');
});

it('replace rejects a stopped host of another cluster, and a running member whose host is not listed', async () => {
  expect(await refused(`replace h2=${url('h3', 2380)}`)).toMatch(/h3, not to h2.*\[peer-url-taken\]/);
  expect(await refused('replace h3', ['h1', 'h2'])).toContain('[host-not-named]');
  await install(['h4']);
  run(['h3', 'h4'], 'kill');
  expect(await refused(`replace h3=${url('h4', 2380)}`, ['h1', 'h2', 'h4'])).toContain('[host-of-other-cluster]');
});

it('restore rejects a former member that has become a separate cluster', async () => {
  const hosts = [...members, 'h4'];
  await install(hosts);
  etcdctl('h1', 'put key saved');
  const [id] = /^\w+(?=, started, h4)/m.exec(etcdctl('h1', 'member list'))!;
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 20_000);
  await install(['h4']);
  etcdctl('h4', 'put other x');
  run(hosts, 'kill');
  run(['h2', 'h3'], 'wipe');
  expect(await refused('restore', hosts)).toMatch(/etcd on h4 is not .*\[other-cluster\]/);
});

it('replace asks before emptied members join a reinstalled host that their configuration still names', async () => {
  run(['h1', 'h2'], 'kill', 'corrupt');
  await install(['h3']);
  expect(await refused('replace h1 h2')).toMatch(/h3 is a cluster of its own.*\[cluster-may-be-reset\]/);
});

it('restore rejects an outdated peer address in the configuration', async () => {
  configure('s/2\\.2:2380,/2.12:2380,/; /ADVERTISE_PEER/s/2\\.2:/2.12:/');
  on('h2', 'systemctl restart etcd');
  await untilServing();
  expect(await refused('restore backup.db')).toMatch(/192.0.2.12:2380.*\[wrong-address\]/);
});

it('replace asks about the unread data of a member that moves to a new host, unless its old host is dead', async () => {
  const move = await prepareMove();
  etcdctl('h1', 'put key newer');
  restoreByHand(['h1', 'h2'], '--initial-cluster-token other');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  expect(await refused(move, ['h1', 'h2', 'h4'])).toContain('--confirm data-loss [omitted-host-data]');
  run(['h3'], 'kill', 'partition');
  expect(await refused(move, ['h1', 'h2', 'h4'])).toContain('--confirm no-newer-data [cluster-may-be-reset]');
  change('h3', `echo 'none ${data} xfs' >>/etc/fstab`, "sed -i '$d' /etc/fstab");
  expect(await refused(move, [...members, 'h4'])).toMatch(/not mounted.*--confirm data-loss \[unreadable-data\]/);
  expect(await done(`${move} --confirm no-newer-data`, ['h1', 'h2', 'h4'])).toContain('moves to h4');
});

it('replace advises stopping a member for its move only if the cluster keeps quorum without it', async () => {
  const [move, hosts] = [await prepareMove(), [...members, 'h4']];
  lead('h3');
  expect(await refused(move, hosts)).toMatch(/move-leader.*\[running-elsewhere\]/);
  lead('h1');
  expect(await refused(move, hosts)).toMatch(/stop etcd there.*\[running-elsewhere\]/);
  expect(await refused(move, ['h2', 'h3', 'h4'])).toMatch(/depend on h1.*\[voter-unexamined\]/);
  run(['h2'], 'kill');
  await untilServing(['h1']);
  expect(await refused(move, hosts)).not.toContain('stop etcd');
});

it('replace does not advise stopping a member for its move while the disk of another member is frozen', async () => {
  const move = await prepareMove();
  lead('h1');
  change('h2', 'fsfreeze -f /mnt/a', 'fsfreeze -u /mnt/a');
  expect(await refused(move, [...members, 'h4'])).not.toContain('[running-elsewhere]');
});

it("restore does not mistake a host with a copy of a member's configuration or data for that member", async () => {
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
  expect(await refused('restore', hosts)).toMatch(omitted('h1'));
  on(
    'h4',
    `sed -i '/advertise-peer/s/2\\.4:/2.1:/; s/h4/h1/' /etc/systemd/system/etcd.service; systemctl daemon-reload`,
  );
  expect(await refused('restore', hosts)).toContain('[wrong-address]');
});

it.for(['127.0.1.1', '192.0.2.4'])(
  'restore recognizes a cloned host that resolves the name of the original to %s',
  async (own) => {
    await prepareMove();
    run(members, 'kill');
    const hosts = ['h1', 'h2', 'h4'];
    for (const host of hosts) {
      const entry = `${host === 'h4' ? own : '192.0.2.3'} etcd3`;
      change(host, `cp /etc/hosts /mnt/b/hosts; echo ${entry} >>/etc/hosts`, 'cat /mnt/b/hosts >/etc/hosts');
    }
    on('h4', `sed -i '/advertise-peer/s/192.0.2.4/etcd3/' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
    expect(await refused('restore backup.db', hosts)).toContain('[wrong-address]');
  },
);

it('restore also reads the members from the configuration if only a minority still has a member list', async () => {
  run(members, 'kill');
  run(['h1', 'h2'], 'wipe');
  configure(`s|h3=${url('h3', 2380)}|h4=${url('h4', 2380)}|`);
  expect(await refused('restore')).toMatch(omitted('h4'));
});

it('restore asks before it uses the data of a member that was removed', async () => {
  const id = /^(\w+), started, h3,/m.exec(etcdctl('h1', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 30_000);
  await sleep(500); // for the entry to reach the WAL
  run(members, 'kill');
  run(['h1', 'h2'], 'wipe');
  expect(await refused('restore')).toContain('[source-removed]');
});

it('restore names a member that moved after a restore by etcdutl, although its old host has a longer Raft log', async () => {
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
  expect(await refused('restore --from h3')).toMatch(omitted(movedH3));
});

it('restore explains how to drop a retired host that only an old configuration names, and that runs another etcd', async () => {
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

it('restore reports that --ssh omits a host that an earlier restore added, although the member it replaced has data', async () => {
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
  expect(await refused('restore')).toMatch(omitted('h4'));
});

it('replace names the host that a member has moved to, when the old members form a quorum on older data', async () => {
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
  expect(await refused('restore')).toMatch(omitted(movedH3));
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  expect(await refused('replace h1')).toContain(`${movedH3} was a member`);
  for (let i = 0; i < 2; i++) heartbeats('h2');
  expect(await refused('replace h1')).toContain('--confirm no-newer-data [cluster-may-be-reset]');
});

it('restore detects a member that was restored alone, although only the local host can reach it', async () => {
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  on('h2', `nft 'table ip cut { chain o { type filter hook output priority 0; ip daddr 192.0.2.1 drop; }; }'`);
  expect(await refused('restore --confirm data-loss', ['h2'])).toMatch(running('h1'));
});

it('restore remembers where a member has moved, although its old host still has data', async () => {
  const move = await prepareMove();
  run(['h3'], 'kill');
  await done(move, [...members, 'h4']);
  for (const words of ['put key newer', 'snapshot save backup.db']) etcdctl('h1', words);
  run(['h1', 'h2'], 'kill', 'wipe');
  expect(await refused('restore')).toMatch(running(movedH3));
  await install(['h4']);
  on('h4', `sed -i 's/h4/h3/' /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart etcd`);
  expect(await refused('restore --confirm data-loss')).toMatch(running(movedH3));
  run(['h4'], 'kill');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  heartbeats('h1');
  expect(await refused('restore --from h3')).toMatch(omitted(movedH3));
  run(['h1', 'h2'], 'kill', 'wipe');
  for (const host of members) on(host, `rm ${data}/last-members`);
  expect(await refused('restore backup.db')).toContain('--confirm data-loss [omitted-members]');
});

it('a member can move only after an unfinished rollback is undone, and a new rollback then needs the new host', async () => {
  const move = await prepareMove();
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/copied the new data/));
  run(['h3'], 'kill', 'corrupt');
  await untilServing(['h1']);
  expect(await refused(move, [...members, 'h4'])).toContain('[unfinished-repair]');
  await done('undo');
  await done(move, [...members, 'h4']);
  run([...members, 'h4'], 'kill');
  run(['h1', 'h2'], 'corrupt');
  expect(await refused('restore backup.db')).toMatch(omitted(movedH3));
});

it('undo drops a learner from the recorded members if it removes that learner before it got any data', async () => {
  const move = await prepareMove();
  run(['h3'], 'kill');
  await untilServing(['h1']);
  on('h4', "sed -i '/^ExecStart=/i ExecStartPre=/bin/false' /etc/systemd/system/etcd.service; systemctl daemon-reload");
  await expectExit(130, fix(`${move} --yes`, [...members, 'h4']).ctrlCAt(/added h3/));
  await done('undo', [...members, 'h4']);
  expect(on('h1', `cat ${data}/last-members`)).not.toContain(url('h4', 2380));
});

it('restore rejects the snapshot of an earlier cluster that used one of the same addresses', async () => {
  await install(['h1']);
  run(['h1'], 'kill', 'wipe');
  on('h1', "sed -i 's/h1/staging/g' /etc/systemd/system/etcd.service; systemctl daemon-reload");
  run(['h1'], 'start');
  await untilServing(['h1']);
  for (const words of ['put key staging', 'snapshot save staging.db']) etcdctl('h1', words);
  await install();
  run(members, 'kill', 'wipe');
  expect(await refused('restore staging.db')).toContain('--confirm other-cluster [foreign-snapshot]');
});

it('replace moves a member off a host with a frozen disk', async () => {
  const move = await prepareMove();
  run(['h3'], 'kill');
  await untilServing(['h1']);
  change('h3', 'fsfreeze -f /mnt/a', 'fsfreeze -u /mnt/a');
  expect(await done(move, [...members, 'h4'])).toContain('promoted h3');
});

it('restore does not mistake a clone with the same cluster ID for a member', async () => {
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
  expect(await refused('restore --from h1', [...members, 'h4'])).toMatch(/etcd on h4 is not .*\[other-cluster\]/);
});

it('restore does not advise stopping an unrelated etcd that now has the address of a lost member', async () => {
  run(members, 'kill');
  await install(['h3']);
  on('h3', `systemctl stop etcd; rm -r ${data}; sed -i 's/h3/other/' /etc/etcd.conf`);
  run(['h3'], 'start');
  await untilServing(['h3']);
  run(['h2'], 'wipe');
  expect(await refused('restore', ['h1', 'h2'])).toContain('--confirm data-loss [omitted-members]');
});

it('restore finds running members that are named only in the server log of the first member', async () => {
  await install(['h1']);
  for (const words of ['put key alone', 'snapshot save alone.db']) etcdctl('h1', words);
  await install();
  run(['h1'], 'kill', 'wipe');
  on('h1', "sed -i 's|,h2=\\S*||' /etc/systemd/system/etcd.service; systemctl daemon-reload");
  expect(await refused('restore alone.db', ['h1'])).toContain('[omitted-member-running]');
});
