/** `bench fix --ssh` when an old or staged copy may have become the newest data. */
import { beforeEach, expect, it } from 'vitest';
import { heartbeats, installWithBackup, restoreByHand, saveImages } from './by-hand.ts';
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

it.for(['corrupt', 'wipe'] as const)(
  'restore names newer data that a member replacement moved aside, after the fault "%s" hits the data of every member',
  async (fault) => {
    etcdctl('h1', 'put key newer');
    await done('replace h2');
    run(members, 'kill', fault, 'start');
    if (fault === 'wipe') await untilServing();
    const [place, refusal] = [`h2:${on('h2', `ls -d ${data}/before-*`)}`, await refused('restore')];
    expect(copiesIn(refusal)).toEqual([place]);
    expect(copiesIn(await refused('restore backup.db'))).toEqual([place]);
    await restoreCopy(refusal);
    expect(values()).toBe('newer');
  },
);

it.for([
  [data, `${data}.old`, `${data}.old/member`],
  [`${data}/member`, `${data}/member bak`, `${data}/member bak`],
])('restore names newer data that the user has moved from %s to %s', async ([from, to, member]) => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  change('h1', `mv ${from} '${to}'`, `rm -r '${to}'`);
  run(members, 'wipe');
  const refusal = await refused('restore backup.db');
  expect(copiesIn(refusal)).toEqual([`h1:${member}`]);
  await restoreCopy(refusal);
  expect(values()).toBe('newer');
});

it.for([
  ['renamed snap and wal', 'mv member/snap{,.bak}; mv member/wal{,.bak}', 'member/snap.bak'],
  [
    'made further copies',
    'mv member member.0; sleep 1; for i in 1 2 3 4; do mkdir -p member.$i/snap; cp $lab/backup.db member.$i/snap/db; done',
    'member.0',
  ],
])('restore names newer data after the user has %s', async ([, script, place]) => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  on('h1', `lab=$PWD; cd ${data}; ${script}`);
  run(['h2', 'h3'], 'wipe');
  const refusal = await refused('restore backup.db');
  expect(copiesIn(refusal)).toEqual([`h1:${data}/${place}`]);
  await restoreCopy(refusal);
  expect(values()).toBe('newer');
});

it('restore names a newer copy next to the data directories before it advises starting the members', async () => {
  await saveImages(members);
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  change('h1', `cp -a ${data} ${data}-new`, `rm -r ${data}-new`);
  for (const host of members) on(host, `rm -r ${data}; mv /mnt/b/image ${data}`);
  const refusal = await refused('restore');
  expect(copiesIn(refusal)).toEqual([`h1:${data}-new/member`]);
  expect(refusal).toMatch(/\[side-copies].*\[data-intact]/);
  await restoreCopy(refusal);
  expect(values()).toBe('newer');
});

it('restore names a corrupt directory that the user moved aside, even if only its WAL has newer writes', async () => {
  await done('restore backup.db');
  for (const words of ['put key restored', 'snapshot save backup.db', 'put late newer']) etcdctl('h1', words);
  run(members, 'kill');
  on('h1', `truncate -s 100 ${data}/member/snap/db; mv ${data}/member ${data}/member.bak`);
  run(members, 'wipe');
  expect(copiesIn(await refused('restore backup.db'))).toContain(`h1:${data}/member.bak`);
});

it('restore does not ask about an old copy that the user has kept', async () => {
  change('h1', `systemctl stop etcd; cp -a ${data} ${data}.old; systemctl start etcd`, `rm -r ${data}.old`);
  on('h1', `find ${data}.old -exec touch -d 'last month' {} +`);
  await untilServing();
  etcdctl('h1', 'del key');
  heartbeats('h1');
  for (const words of [`compact ${revision()} --physical`, 'snapshot save backup.db']) etcdctl('h1', words);
  run(members, 'kill', 'wipe');
  await done('restore backup.db');
});

it('restore names data that a replacement moved aside, even after an empty cluster has passed its revision', async () => {
  etcdctl('h1', 'put key newer');
  await done('replace h2');
  run(members, 'kill', 'wipe', 'start');
  await untilServing();
  for (let i = 0; i < 3; i++) heartbeats('h1');
  await done('replace h2');
  const directory = on('h2', `ls ${data} | grep -m 1 before`);
  expect(copiesIn(await refused('restore backup.db'))).toContain(`h2:${data}/${directory}`);
});

it('restore does not ask about the old data of members that were added back after a restore', async () => {
  etcdctl('h1', 'put job x');
  run(['h2', 'h3'], 'kill');
  await done('restore --confirm data-loss', ['h1']);
  await done('replace h2 h3');
  etcdctl('h1', 'del job');
  heartbeats('h1');
  etcdctl('h1', `compact ${revision()} --physical`);
  const refusal = await refused('restore');
  expect(refusal).toContain('[has-quorum]');
  expect(refusal).not.toContain('[side-copies]');
  run(['h2', 'h3'], 'kill', 'wipe');
  await done('restore');
});

it.for(['undo', 'restore backup.db'])(
  'the last copy of the data, staged by an interrupted restore, is found even after "%s"',
  async (words) => {
    run(['h3'], 'kill');
    await untilServing(['h1']);
    etcdctl('h1', 'put key newer');
    run(['h2'], 'kill', 'wipe');
    await expectExit(130, fix('restore --from h1 --yes').ctrlCAt(/copied the new data/));
    if (words === 'undo') await done(words);
    else await expectExit(130, fix(`${words} --yes ${confirmationIn(await refused(words))}`).ctrlCAt(/copied the new/));
    run(['h1'], 'kill', 'wipe');
    const refusal = await refused('restore');
    expect(copiesIn(refusal).join()).toMatch(/^h1:\S+\/(restored|abandoned)-\d+$/);
    await restoreCopy(refusal);
    expect(values()).toBe('newer');
  },
);

it('restore offers the staged copy, although an old backup was restored by hand with a higher revision', async () => {
  etcdctl('h1', 'put other newer');
  run(['h2', 'h3'], 'kill', 'wipe');
  await expectExit(130, fix('restore --yes').ctrlCAt(/copied the new data/));
  run(['h1'], 'kill', 'wipe');
  on('h1', `rm ${data}/restored-*/snap/db`);
  restoreByHand(['h2'], '--bump-revision 1000000000 --mark-compacted');
  const refusal = await refused('restore');
  expect(copiesIn(refusal).join()).toMatch(/^h3:\S+\/restored-\d+$/);
  await restoreCopy(refusal, 0, confirmationIn(await restoreCopy(refusal, 2)));
  expect(etcdctl('h1', 'get other --print-value-only')).toBe('newer');
});

it('a rollback aborts if a colleague puts newer data back while it runs', async () => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  for (const host of members) change(host, `tar -C ${data} -cf ${host}.image member`, `rm ${host}.image`);
  restoreByHand(members);
  run(members, 'start');
  await untilServing();
  const ended = fix('restore backup.db --yes').meanwhileAt(/^1\. copied/m, () => {
    run(members, 'kill');
    for (const host of members) on(host, `rm -r ${data}/member; tar -C ${data} -xf ${host}.image`);
  });
  expect(await expectExit(1, ended)).toContain('[data-changed]');
  run(members, 'start');
  await untilServing();
  expect(values()).toBe('newer');
});
