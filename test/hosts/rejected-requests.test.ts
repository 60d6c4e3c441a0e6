/** `bench fix --ssh` on Raft logs with requests that etcd has denied, or that a later version denies. */
import { expect, it } from 'vitest';
import { etcd35, etcd35Late, etcd36, etcd37 } from '../tools/releases.ts';
import { members, on, startBench, useLab } from './lab.ts';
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
  values,
} from './systemd-cluster.ts';

useLab({ systemd: true });

const root = '--user root:secret';
const addUsers = () => {
  for (const words of ['user add root:secret', 'user add app:app', 'role add app', 'put key saved'])
    etcdctl('h1', words);
};

/** Later versions reject a reversed range. A member that has crashed replays the grant, and so loses it. */
async function upgradeAfterReversedGrant({ crashesH1 = false } = {}) {
  const editUnit = (host: string, script: string) =>
    on(host, `sed -i '${script}' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  await install(members, { binary: etcd35.etcd });
  addUsers();
  editUnit('h1', 's|--name h1|& --backend-batch-interval 1h|');
  on('h1', 'systemctl restart etcd');
  etcdctl('h1', 'role grant-permission app read z a');
  await untilServing();
  if (crashesH1) run(['h1'], 'kill');
  for (const host of members) {
    on(host, 'systemctl stop etcd');
    editUnit(host, `s|${etcd35.etcd}|${etcd35Late.etcd}|; s| --backend-batch-interval 1h||`);
  }
  run(members, 'start');
  await untilServing();
  etcdctl('h1', 'auth enable');
}

it('replace keeps a member that has a permission grant which another member has lost', async () => {
  await upgradeAfterReversedGrant({ crashesH1: true });
  expect(members.filter((host) => etcdctl(host, `role get app ${root}`).includes('[z, a)'))).toEqual(['h2', 'h3']);
  expect(await expectExit(1, fix(`replace h2 ${root} --yes`).ended)).toMatch(
    /writes on h2 could be lost.*\[data-changed\]/,
  );
  expect(etcdctl('h1', `member list ${root}`)).toMatch(/ h2, .*false/);
  expect(await refused(`replace h2 ${root}`)).toMatch(/h2 has changes to users or roles.*\[writes-on-stopped-member\]/);
});

it('replace does not promote a learner that rejects an old request, and a restore then repairs the cluster', async () => {
  await upgradeAfterReversedGrant();
  expect(await expectExit(1, fix(`replace h2 ${root} --yes`).ended)).toMatch(/h2 stays a learner.*\[learner-differs\]/);
  const withoutSsh = startBench(`fix replace h2 --endpoints 192.0.2.1:2379 ${root} --yes`);
  expect(await expectExit(1, withoutSsh.ended)).toContain('lacks writes that the leader has');
  expect(etcdctl('h1', `member list ${root}`)).toMatch(/ h2, .*true/);

  etcdctl('h1', `snapshot save backup.db ${root}`);
  await done(`restore backup.db ${root}`);
  await done(`replace h2 ${root}`);
  etcdctl('h2', `put key later ${root}`);
  expect(etcdctl('h1', `get key ${root}`)).toContain('later');
});

it.for([etcd35, etcd37])(
  'with authentication enabled on etcd $version, replace compares the data of a learner, although a learner accepts no login',
  async ({ etcd }) => {
    await install(members, { binary: etcd });
    addUsers();
    etcdctl('h1', 'auth enable');
    await done(`replace h2 ${root}`);
  },
);

it('replace explains how to continue if a learner on 3.5.1 rejects all tokens after a Raft snapshot', async () => {
  await install(members, { binary: etcd35.etcd });
  addUsers();
  for (const words of ['auth enable', `snapshot save backup.db ${root}`]) etcdctl('h1', words);
  await done(`restore backup.db ${root}`);
  expect(await expectExit(1, fix(`replace h2 ${root} --yes`).ended)).toMatch(
    /restart etcd on h2.*\[learner-not-compared\]/,
  );
  on('h2', 'systemctl restart etcd');
  await done(`replace h2 ${root}`);
  expect(etcdctl('h2', `get key ${root}`)).toContain('saved');
});

it('restore keeps the TTL of a lease whose revocation was denied', async () => {
  await install();
  addUsers();
  const lease = etcdctl('h1', 'lease grant 999999').split(' ')[1];
  for (const words of [`put leased x --lease ${lease}`, 'auth enable']) etcdctl('h1', words);
  expect(() => etcdctl('h1', `lease revoke ${lease} --user app:app`)).toThrow();
  for (const key of 'ab') etcdctl('h1', `put ${key} x ${root}`);
  run(['h2', 'h3'], 'kill', 'wipe');
  await done(`restore ${root}`);
  expect(etcdctl('h1', `lease timetolive ${lease} ${root}`)).toContain('TTL(999999s)');
});

it('restore does not replay puts that etcd rejected because their lease did not exist', async () => {
  await install();
  for (const words of ['put key saved', 'put a x', 'put b x']) etcdctl('h1', words);
  for (const words of ['put key rejected --lease 7', 'lease revoke 7']) expect(() => etcdctl('h1', words)).toThrow();
  await done('replace h2');
  run(['h2', 'h3'], 'kill', 'wipe');
  await done('restore');
  expect(values()).toBe('saved');
});

it("restore does not replay a put that was rejected by an alarm which a non-root user's write raised", async () => {
  await install(['h2']);
  on('h2', 'echo ETCD_QUOTA_BACKEND_BYTES=1000000 >>/etc/etcd.conf; systemctl restart etcd');
  const users = ['user add root:secret', 'user add app:app', 'role add app', 'user grant-role app app'];
  for (const words of [...users, 'role grant-permission app readwrite key', 'put key saved', 'auth enable'])
    etcdctl('h2', words);
  for (const value of ['< <(yes | head -c 1100000)', 'rejected'])
    expect(() => etcdctl('h2', `put key ${value} --user app:app`)).toThrow();
  run(members, 'kill');
  on('h2', `truncate -s 0 ${data}/member/snap/db`);
  await done(`restore ${root}`, ['h2']);
  expect(etcdctl('h2', `get key ${root}`)).toContain('saved');
});

it('restore does not mistake an intact member for a corrupt one after a denied deletion', async () => {
  await install(members, { binary: etcd35Late.etcd });
  addUsers();
  etcdctl('h1', 'snapshot save backup.db');
  await done('restore backup.db');
  for (const words of ['put a x', 'auth enable', `put b x ${root}`]) etcdctl('h1', words);
  expect(() => etcdctl('h1', 'del key --user app:app')).toThrow();
  etcdctl('h1', `role add other ${root}`);
  run(['h2', 'h3'], 'kill', 'wipe');
  await done(`restore ${root}`);
  expect(etcdctl('h1', `get key ${root}`)).toContain('saved');
});

it('restore does not mistake a cluster for being down because the user may not read its status', async () => {
  await install(members, { binary: etcd36.etcd });
  addUsers();
  etcdctl('h1', 'auth enable');
  expect(await refused('restore --from h1 --user app:app')).toContain('[root-only]');
});

it('replace promotes a learner on 3.4, which sends no snapshot', async () => {
  await install(members, { binary: on('laptop', 'cp /usr/bin/etcd .; realpath etcd') });
  etcdctl('h1', 'put key saved');
  await done('replace h2');
  expect(values()).toBe('saved');
});

it('restore warns that a rollback will disable authentication', async () => {
  await install();
  addUsers();
  for (const words of ['snapshot save backup.db', 'auth enable']) etcdctl('h1', words);
  expect(await expectExit(0, fix(`restore backup.db ${root}`).ended)).toContain('Authentication will be disabled');
});
