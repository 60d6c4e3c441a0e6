/**
 * Tests repairs with `--endpoints`. Without ssh, bench cannot read the hosts' disks, and sees only the members that
 * still run.
 */
import { dirname } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { etcd37 } from '../tools/releases.ts';
import { RestoreSteps } from '../tools/restore-steps.ts';
import { configure, heartbeats, installWithBackup, restoreByHand, saveImages } from './by-hand.ts';
import { change, members, on, startBench, useLab } from './lab.ts';
import { data, etcdctl, expectExit, install, refused, run, untilServing, url } from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const replace = (code: number, words: string, host: string) =>
  expectExit(code, startBench(`fix replace ${words} --endpoints ${url(host, 2379)}`).ended);

it('replace asks about a member that ran with --force-new-cluster and has accepted writes', async () => {
  run(members, 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'partition', 'start');
  await untilServing(['h2']);
  etcdctl('h2', 'put key newer');
  run(['h1', 'h3'], 'start');
  await untilServing();
  heartbeats('h1');
  expect(await replace(2, 'h2 --yes', 'h1')).toMatch(/h2 is running outside this cluster.*\[member-has-writes\]/);
  expect(await replace(0, 'h2 --confirm data-loss', 'h1')).toContain('Confirmed with --confirm data-loss');
});

it('replace does not remove a running member that is ahead of the restored ones', async () => {
  heartbeats('h1');
  run(members, 'kill');
  restoreByHand(['h2', 'h3']);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  run(['h1'], 'start');
  await vi.waitFor(() => on('laptop', `curl -fs ${url('h1', 2380)}/members`), 30_000);
  expect(await replace(2, 'h1 --yes', 'h2')).toMatch(
    /h1 has revision 1[1-8], but the cluster only 10.*\[member-has-writes\]/,
  );
});

it('replace asks about a partitioned member only if its data has diverged', async () => {
  const revert = await saveImages();
  etcdctl('h1', 'put key newer');
  run(['h1'], 'partition');
  await untilServing(['h2', 'h3']);
  heartbeats('h2');
  await replace(0, 'h1', 'h2');
  await revert();
  expect(await replace(2, 'h1 --yes', 'h2')).toMatch(/h1 has other data at revision 11.*\[member-has-writes\]/);
});

it('replace adds no member of another cluster', async () => {
  await install(['h4']);
  expect(await replace(2, `h2=${url('h2', 2380)} --yes`, 'h4')).toContain('[foreign-peer]');
  expect(etcdctl('h4', 'member list')).not.toContain(url('h2', 2380));
});

it('replace rejects a host that --ssh omits if it runs another cluster, and asks about its data if it is down', async () => {
  await install(['h4']);
  const words = `replace h4=${url('h4', 2380)}`;
  expect(await refused(`${words} --confirm data-loss`)).toContain('[foreign-peer]');
  run(['h4'], 'kill');
  expect(await refused(words)).toMatch(/h4 may have writes.*--confirm data-loss.*\[omitted-host-data\]/);
});

it("replace does not pull a member out of the old quorum into a --force-new-cluster member's cluster", async () => {
  run(['h2'], 'kill', 'partition');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing();
  heartbeats('h2');
  expect(await replace(2, `h1=${url('h1', 2380)} --yes`, 'h2')).toContain('[foreign-peer]');
});

it('replace warns about a member that is down only if the other members have restarted', async () => {
  const check = () => expectExit(1, startBench(`check --endpoints ${url('h2', 2379)}`).ended);
  run(['h1'], 'kill');
  await untilServing(['h2', 'h3']);
  expect(await replace(0, 'h1', 'h2')).not.toContain('Check first');
  expect(await check()).not.toContain('rolled back');
  run(['h1'], 'start');
  await untilServing();
  const revert = await saveImages();
  etcdctl('h1', 'put key newer');
  run(['h1'], 'kill');
  await revert();
  expect(await check()).toMatch(
    /Next Unless you know that the other members kept their data, .* "bench fix replace h1 --ssh HOSTS"/,
  );
  expect(await replace(2, 'h3', 'h2')).toMatch(/a start can lose writes.*\[voters-down\]/);
  expect(await replace(2, 'h1 --yes', 'h2')).toMatch(
    /only h1 may have the last writes.*--confirm no-newer-data.*\[needs-confirmation\]/,
  );
  expect(etcdctl('h2', 'member list')).toContain('started, h1');
});

it('replace still asks after the member with the last writes briefly ran with the rolled-back members', async () => {
  const revert = await saveImages();
  etcdctl('h1', 'put key newer');
  run(['h1'], 'kill');
  await revert();
  // The write counters then pass the revision.
  for (let i = 0; i < 30; i++) etcdctl('h2', 'del missing');
  run(['h1'], 'start');
  const id = /^(\w+), started, h1,/m.exec(etcdctl('h2', 'member list'))![1];
  const isConnected = (host: string) => `curl -fs ${url(host, 2379)}/metrics | grep 'active_peers.*${id}'`;
  await vi.waitFor(() => on('laptop', ['h2', 'h3'].map(isConnected).join(' && ')), 30_000);
  run(['h1'], 'kill');
  expect(await replace(2, 'h1 --yes', 'h2')).toMatch(
    /only h1 may have the last writes.*--confirm no-newer-data.*\[needs-confirmation\]/,
  );
});

it('replace asks before it adds a member back to one that ran with --force-new-cluster', async () => {
  run(['h2'], 'kill');
  await untilServing(['h1', 'h3']);
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  run(['h2'], 'start');
  await untilServing(['h2']);
  const refusal = await replace(2, `h1=${url('h1', 2380)} --yes`, 'h2');
  expect(refusal).toMatch(/only h1 may have the last writes.*--confirm no-newer-data.*\[needs-confirmation\]/);
  expect(etcdctl('h2', 'member list')).not.toContain(url('h1', 2380));
});

const restore = (code: number, words: string, host = 'h1') =>
  expectExit(code, startBench(`fix restore ${words} --endpoints ${url(host, 2379)}`).ended);

it('restore prints the rollback of a healthy cluster, but asks about newer writes after a failure', async () => {
  etcdctl('h1', 'put key newer');
  expect(await restore(0, 'backup.db')).toMatch(/^The cluster at --endpoints is healthy, at revision 11,/);
  run(['h3'], 'kill');
  await untilServing(['h1']);
  expect(await restore(2, 'backup.db')).toContain('[cluster-is-newer]');
  on('h3', `rm -rf stale; cp -r ${data} stale; chmod -R a+rX stale`);
  heartbeats('h1');
  run(['h2'], 'kill');
  for (const source of ['backup.db', 'stale', 'stale --initial-cluster h3=http://192.0.2.3:2380'])
    expect(await restore(2, `${source} --yes`)).toMatch(/h1 has revision 19, .*\[member-is-newer\]/);
  expect(await restore(0, 'backup.db --confirm data-loss')).toContain('Only on h3');
});

it('restore prints no steps for the hosts of another cluster, or for an outdated member list', async () => {
  await install(['h4']);
  expect(await restore(2, 'backup.db', 'h4')).toContain('[wrong-cluster]');
  const list = `--initial-cluster=h4=${url('h4', 2380)}`;
  const clone = await expectExit(0, startBench(`fix restore backup.db ${list}`).ended);
  expect(clone).toContain('stop etcd only on these hosts');
  expect(clone).not.toContain('bench fix replace');
  expect(await restore(2, 'backup.db --confirm other-cluster', 'h4')).toContain(list);
  expect(await restore(0, `backup.db --confirm other-cluster ${list}`, 'h4')).not.toContain('h1');

  const id = /^(\w+), started, h3,/m.exec(etcdctl('h1', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 30_000);
  await untilServing(['h1', 'h2']);
  expect(await restore(2, 'backup.db')).toContain('[members-changed]');
  const alone = await restore(0, `backup.db --initial-cluster=h1=${url('h1', 2380)}`);
  expect(alone).toContain(`bench fix replace h2=${url('h2', 2380)} --endpoints`);
});

it('if a new, empty cluster has formed, restore asks first and check does not advise emptying a member', async () => {
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  expect(await restore(2, 'backup.db', 'h2')).toContain('[writes-not-compared]');
  const { stdout } = await startBench(`check --endpoints ${members.map((host) => url(host, 2379)).join()}`).ended;
  expect(stdout.replace(/\s+/g, ' ')).toContain('Start h1 only if it has no data yet');
  expect(stdout).not.toContain('empty data');
});

it('restore advises no start or restore from data directories while another member runs', async () => {
  run(['h2', 'h3'], 'kill');
  for (const host of ['h2', 'h3'])
    on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy; chmod -R a+rX ${host}.copy`);
  expect(await restore(2, 'h2.copy h3.copy')).toContain('[still-running]');
  expect(await restore(2, 'h2.copy --yes')).toContain('--confirm data-loss');
  for (const source of ['h2.copy h3.copy', 'h2.copy --yes', 'backup.db'])
    expect(await restore(2, source, 'h2')).toContain('--confirm data-loss');
  run(['h1'], 'kill');
  expect(await restore(0, 'h2.copy h3.copy')).toContain('No restore is needed');
});

it('restore asks before it prints steps if a member runs, but accepts no login', async () => {
  for (const words of ['user add root:secret', 'user grant-role root root', 'auth enable']) etcdctl('h1', words);
  run(['h2', 'h3'], 'kill');
  expect(await restore(2, 'backup.db --user root:secret')).toContain('--confirm data-loss');
  run(['h1'], 'kill');
  expect(await restore(0, 'backup.db --user root:secret')).toContain('a surviving member is usually newer');
});

it('replace adds no member while another one runs with --force-new-cluster', async () => {
  run(members, 'kill');
  on('h1', "sed -i 's/--name h1/& --force-new-cluster/' /etc/systemd/system/etcd.service; systemctl daemon-reload");
  run(['h1'], 'start');
  await untilServing(['h1']);
  const refusal = await replace(2, `h2=${url('h2', 2380)} --yes --confirm no-newer-data`, 'h1');
  expect(refusal).toMatch(/h1 runs with.*\[forced-member\]/);
});

it('upgrade is rejected for a member that still runs with --force-new-cluster', async () => {
  run(members, 'kill', 'wipe');
  on('h1', "sed -i 's/--name h1/& --force-new-cluster/' /etc/systemd/system/etcd.service; systemctl daemon-reload");
  run(members, 'start');
  await untilServing();
  const upgrade = startBench(`fix upgrade --to 3.7.5 --endpoints ${url('h1', 2379)}`);
  expect(await expectExit(2, upgrade.ended)).toMatch(/h1 runs with --force-new-cluster.*\[forced-member]/);
});

it('the printed --bump-revision exceeds the revision of a member that was restored alone', async () => {
  run(['h1'], 'kill');
  const alone = `--name h1 --initial-cluster h1=${url('h1', 2380)} --initial-advertise-peer-urls ${url('h1', 2380)}`;
  const bump = '--bump-revision 1000000000 --mark-compacted';
  on('h1', `rm -r ${data}; ${etcd37.etcdutl} snapshot restore backup.db --data-dir ${data} ${alone} ${bump} 2>&1`);
  on('h1', `chown -R guest ${data}`);
  run(['h1'], 'start');
  await untilServing();
  const endpoints = members.map((host) => url(host, 2379)).join();
  const list = members.map((host) => `${host}=${url(host, 2380)}`).join();
  const words = `fix restore backup.db --initial-cluster ${list} --endpoints ${endpoints} --confirm data-loss`;
  const printed = await expectExit(0, startBench(words).ended);
  expect(printed).toContain('--bump-revision=2000000000');
});

const printedRestore = async (path: string) => new RestoreSteps((await startBench(`fix restore ${path}`).ended).stdout);
const paste = (host: string, block: string) =>
  on(host, `PATH+=:${dirname(etcd37.etcdutl)}; { ${block}; } 2>&1 || true`);

it("a member's printed restore command stops if it is pasted on another member's host", async () => {
  const block = `${(await printedRestore('backup.db')).restoreOf('h1')} && rm -r DIR && echo restored`;
  expect(paste('h2', block)).toBe('STOP: this is not the host of h1');
  for (const host of ['h1', 'laptop']) expect(paste(host, block)).toMatch(/^restored$/m);
});

it('the printed restore command stops if the host has a different snapshot with the same name', async () => {
  const steps = await printedRestore('backup.db');
  for (const words of ['put key newer', 'snapshot save backup.db']) etcdctl('h1', words);
  expect(paste('h1', steps.restoreOf('h1'))).toBe('STOP: copy the snapshot here first');
});

const swap = (steps: RestoreSteps, answer: string) =>
  paste('h1', `DATA=${data} WAL=${data}/member/wal; ${steps.swapAnswering(answer)}`);

const copyOf = (host: string) =>
  on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy; cp ${data}/member/snap/db db`);

it.for(['h2.copy', 'backup.db'])(
  'the printed steps for a manual restore from %s ask before they replace member data that bench has not compared with that source',
  async (source) => {
    on('h2', 'systemctl stop etcd');
    await untilServing(['h1', 'h3']);
    etcdctl('h1', 'put key newer');
    run(members, 'kill');
    copyOf('h2');
    on('h1', `touch backup.db; chown root ${data}; chmod 770 ${data}`);
    const steps = await printedRestore(source);
    paste('h1', steps.restoreOf('h1'));
    expect(swap(steps, '')).toMatch(/has not seen the current data of this host.*STOP/);
    swap(steps, 'data-loss');
    expect(on('h1', `stat -c %U ${data}/{.,before-*}/member/snap/db`)).toBe('guest\nguest');
  },
);

it('the printed steps for a copied data directory ask only if members are omitted, and stop at a different copy', async () => {
  for (const host of members) on(host, 'systemctl stop etcd');
  copyOf('h1');
  const alone = await printedRestore(`h1.copy --initial-cluster h1=${url('h1', 2380)}`);
  paste('h1', alone.restoreOf('h1'));
  expect(swap(alone, '')).toMatch(/^The new cluster leaves out h[23] and h[23], .*STOP/m);
  const steps = await printedRestore('h1.copy');
  paste('h1', `rm -r DIR; ${steps.restoreOf('h1')}`);
  swap(steps, '');
  expect(on('h1', `ls ${data}`)).toMatch(/^before-/);
  copyOf('h2');
  expect(paste('h2', steps.restoreOf('h2'))).toBe('STOP: copy the snapshot here first');
});

it.for([
  ['mount point', 'member'],
  ['mount point', 'member/wal'],
  ['link', 'member/snap'],
  ['link', 'member/wal'],
])('the printed steps for a manual restore work with a %s at %s, and keep the old files', async ([kind, part]) => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  const [path, volume] = [`${data}/${part}`, '/mnt/b/volume'];
  const attach = kind === 'link' ? `ln -s ${volume} ${path}` : `mkdir ${path}; mount --bind ${volume} ${path}`;
  change('h1', `mv ${path} ${volume}; ${attach}`, `umount -l ${path} 2>&1 || true; rm -r ${volume}`);
  const checksumIn = (kept: string) => on('h1', `cd ${data}/member; cksum <snap/${kept}/db; cksum <wal/${kept}/*.wal`);
  const old = checksumIn('.');
  const steps = await printedRestore(`backup.db --initial-cluster h1=${url('h1', 2380)}`);
  paste('h1', steps.restoreOf('h1'));
  swap(steps, 'data-loss');
  expect(checksumIn('before-*')).toBe(old);
  on('h1', `test ${path} -ef ${volume}`);
  run(['h1'], 'start');
  await untilServing(['h1']);
  expect(etcdctl('h1', 'get key --print-value-only')).toBe('saved');
});
