/**
 * Tests `bench fix --ssh` after a restore that was interrupted after it installed the new data, but before it started
 * the members.
 */
import { beforeEach, expect, it, vi } from 'vitest';
import { installWithBackup } from './by-hand.ts';
import { change, members, on, useLab } from './lab.ts';
import { copiesIn, restoreCopy } from './side-copies.ts';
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

const installed = /new data is in place/;
const oldData = () => members.map((host) => `${host}:${on(host, `ls -d ${data}/before-*`)}`);

async function killAfterInstall(words: string, hosts = members) {
  expect((await fix(`${words} --yes`, hosts).killAt(installed)).stdout).not.toContain('started');
}

it('after an interrupted restore of one member, undo and restore are refused because of the omitted members', async () => {
  run(['h2', 'h3'], 'kill');
  await killAfterInstall('restore --confirm data-loss', ['h1']);
  for (const words of ['undo', 'restore backup.db'])
    expect(await refused(words, ['h1'])).toMatch(/h. and h. .*\[omitted-members]/);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  const id = /^(\w+), started, h1,/m.exec(etcdctl('h2', 'member list'))![1];
  await vi.waitFor(() => etcdctl('h2', `member remove ${id}`), 30_000);
  expect(await refused('restore', ['h1'])).toContain('[omitted-member-running]');
  expect(await refused('undo', ['h1'])).toContain('[omitted-member-running]');
  expect(await done('undo')).toContain('h1 stays stopped');
});

it('restore resumes a rollback that was interrupted after it installed the data', async () => {
  etcdctl('h1', 'put key newer');
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(installed));
  expect(await done('restore backup.db')).toContain('Resume the interrupted restore');
  expect(values()).toBe('saved');
  await done('undo');
  expect(values()).toBe('newer');
});

it('undo reverts a rollback that was interrupted after it installed the data', async () => {
  etcdctl('h1', 'put key newer');
  await expectExit(130, fix('restore backup.db --yes').ctrlCAt(installed));
  run(['h2'], 'start');
  await done('undo');
  expect(values()).toBe('newer');
});

it('the data of a rollback that never served clients is not mistaken for the newest data', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  expect(await refused('replace h1')).toContain('[unfinished-repair] bench fix restore');
  expect(copiesIn(await refused('restore --from h1'))).toEqual(oldData());
  const refusal = await refused('restore');
  expect(copiesIn(refusal)).toEqual(oldData());
  await restoreCopy(refusal);
  expect(values()).toBe('newer');
});

it('undo does not return to the old data once the new data has served clients on other hosts', async () => {
  await killAfterInstall('restore backup.db');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  etcdctl('h1', 'put key newest');
  expect(await refused('undo', ['h3'])).toContain('[omitted-member-running]');
  expect(await done('undo')).toContain('restarted h3');
  await untilServing();
  expect(values()).toBe('newest');
});

it('restore keeps the restored data of a member that never started, if the members that served it are lost', async () => {
  for (const words of ['del key', 'put stray write']) etcdctl('h1', words);
  await killAfterInstall('restore backup.db');
  run(['h1', 'h2'], 'start');
  await untilServing(['h1', 'h2']);
  run(['h1', 'h2'], 'kill', 'corrupt');
  await done(`restore ${confirmationIn(await refused('restore'))}`);
  expect(values()).toBe('saved');
});

it('undo keeps the new data in place if the old data has been deleted', async () => {
  await killAfterInstall('restore backup.db');
  for (const host of members) on(host, `rm -r ${data}/before-*`);
  await done('undo');
  await untilServing();
  expect(values()).toBe('saved');
});

it('the members stay stopped after an interrupted rollback if a retry with a newer snapshot is refused', async () => {
  for (const words of ['put key newer', 'snapshot save newer.db']) etcdctl('h1', words);
  await killAfterInstall('restore backup.db');
  on('laptop', 'mv newer.db backup.db');
  change('h3', `fallocate -l $(($(stat -f -c '%a * %S' ${data}) - 2 ** 26)) /mnt/a/filler`, 'rm /mnt/a/filler');
  expect(await refused('restore backup.db')).toContain('[host-disk-full]');
  for (const host of members) expect(on(host, 'systemctl is-active etcd || true')).not.toMatch(/^activ/);
  on('h3', 'truncate -s 0 /mnt/a/filler');
  await done('restore backup.db');
  expect(values()).toBe('newer');
});

it('undo returns to the data from before a cancelled rollback, although an empty cluster has formed since', async () => {
  etcdctl('h1', 'put key newer');
  await killAfterInstall('restore backup.db');
  run(members, 'wipe', 'start');
  await untilServing();
  etcdctl('h1', 'put stray write');
  for (const words of ['restore', 'restore backup.db']) expect(copiesIn(await refused(words))).toEqual(oldData());
  await done(`undo ${confirmationIn(await refused('undo'))}`);
  expect(values()).toBe('newer');
});

it("restore recovers the old quorum's data, although one host has the data of a cancelled restore", async () => {
  run(['h2', 'h3'], 'kill');
  await killAfterInstall('restore backup.db --confirm data-loss', ['h1']);
  run(['h2', 'h3'], 'start');
  await untilServing(['h2', 'h3']);
  etcdctl('h2', 'put key newer');
  run(['h2', 'h3'], 'kill');
  run(['h3'], 'wipe');
  await done('restore');
  expect(values()).toBe('newer');
});

it('restore bumps the revision above that of an unfinished restore whose data directories have been emptied', async () => {
  await killAfterInstall('restore backup.db');
  for (const host of members) on(host, `rm -r ${data}/*`);
  await done('restore backup.db');
  expect(revision()).toBeGreaterThan(2e9);
});

it.for([
  ['stop', 'restore backup.db', 'saved'],
  ['stop', 'undo', 'newer'],
  ['install', 'restore backup.db', 'saved'],
  ['install', 'undo', 'newer'],
] as const)(
  'a restore that bench 1.0.0 left unfinished after its %s step is resolved by "%s"',
  async ([step, words, value]) => {
    // The journal has fingerprints of exactly these writes.
    for (const each of ['del a', 'del b', 'snapshot save backup.db', 'put key newer']) etcdctl('h1', each);
    if (step === 'install') await killAfterInstall('restore backup.db');
    else await expectExit(130, fix('restore backup.db --yes').ctrlCAt(/\d\. stopped/));
    const id = /\d{14}/.exec(on('h1', `ls ${data}`))![0];
    const steps = step === 'install' ? '"stage","stop","install"' : '"stage","stop"';
    const journal = `bench fix restore backup.db --ssh h1,h2,h3
{"format":2,"id":"${id}","steps":[${steps}],"discards":"5826cbb158a20288:13:177231591","restore":{"origin":"snapshot :12:67484280","revision":2000000000,"members":["h1","h2","h3"],"omitted":[]}}`;
    const mark = `echo ${id} 2000000000 0 12 snapshot`;
    const files =
      step === 'install'
        ? `${mark} | tee member/restored >last-restore; touch member/last-{restore,members}`
        : `${mark} >restored-${id}/restored`;
    for (const host of members) on(host, `echo '${journal}' >/var/lib/quorumbench-repair; cd ${data}; ${files}`);
    const output = await done(words);
    if (words !== 'undo') expect(output).toContain('Resume the interrupted restore');
    await untilServing();
    expect(values()).toBe(value);
  },
);
