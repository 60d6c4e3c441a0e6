/** `bench fix --ssh` where the hosts have different data that hashes and revisions do not show. */
import { beforeEach, expect, it, vi } from 'vitest';
import { corrupt, installWithBackup } from './by-hand.ts';
import { members, on, useLab } from './lab.ts';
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

/** Until the next write, a member that restarts reports another compaction revision than the others. */
const compactAll = () => etcdctl('h1', `compact ${revision()} --physical`);

it('compares the keys of serving members whose hashes cannot be compared', async () => {
  for (const key of 'cdefg') etcdctl('h1', `put ${key} original`);
  compactAll();
  await corrupt('h1', 's/original/ORIGINAL/g');
  expect(await refused('restore backup.db')).toContain('--confirm loss-');
  expect(await refused('replace h2')).toContain('the data of h1 differs from that of the majority');
  await done(`replace h1 ${confirmationIn(await refused('replace h1'))}`);
  expect(etcdctl('h1', 'get c --print-value-only')).toBe('original');
});

it('rolls back members with the same keys, although their hashes cannot be compared', async () => {
  etcdctl('h1', 'put key newer');
  compactAll();
  run(['h1'], 'kill', 'start');
  await untilServing();
  await done('restore backup.db');
  expect(values()).toBe('saved');
});

it('compares the members of a database that is too large for a check to hash', async () => {
  on('laptop', 'head -c 1400000 /dev/zero >large');
  for (let i = 0; i < 80; i++) etcdctl('h1', `put large${i} <large`);
  await corrupt('h1', 's/saved/SAVED/g');
  expect(await refused('replace h2')).toContain('the data of h1 differs from that of the majority');
});

it('restarts the quorum that a cancelled restore has stopped, beside a member with other data', async () => {
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  etcdctl('h2', 'put key new');
  const confirmation = confirmationIn(await refused('restore --from h1'));
  await expectExit(130, fix(`restore --from h1 --yes ${confirmation}`).ctrlCAt(/\d\. stopped/));
  expect(await done('undo')).toContain('restarted h2 and h3');
  await vi.waitFor(() => expect(values(['h2', 'h3'])).toBe('new'), 30_000);
});

it('counts the copy that an interrupted undo has staged, once its source is lost', async () => {
  etcdctl('h1', 'put key newer');
  run(members, 'kill');
  run(['h2', 'h3'], 'wipe');
  await done(`restore backup.db ${confirmationIn(await refused('restore backup.db'))}`);
  await fix('undo --yes').killAt(/\d\. stopped/);
  on('h1', `rm -r ${data}/*`);
  expect(await refused('restore backup.db')).toContain('may have writes that no member has any more');
  await done('restore');
  expect(values()).toBe('newer');
});

it('counts the data that a cancelled rollback has moved aside, behind a file backup of an earlier restore', async () => {
  await done('restore backup.db');
  run(members, 'kill');
  for (const host of members) on(host, `rm -rf /mnt/b/image; cp -a ${data}/member /mnt/b/image`);
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'put key newer');
  await fix('restore backup.db --yes').killAt(/new data is in place/);
  for (const host of members) on(host, `rm -r ${data}/member; cp -a /mnt/b/image ${data}/member`);
  expect(await refused('restore backup.db')).toContain('--confirm loss-');
  await done('undo');
  await untilServing();
  expect(values()).toBe('newer');
});
