/** Tests faults that appear only after a member starts or stops, and data that is not where the configuration says. */
import { beforeEach, expect, it, vi } from 'vitest';
import { etcd37 } from '../tools/releases.ts';
import { configure, fillDisk, heartbeats, installWithBackup, lead, saveImages } from './by-hand.ts';
import { change, drop, members, on, startBench, useLab } from './lab.ts';
import { data, etcdctl, expectExit, install, refused, revision, run, untilServing, url } from './systemd-cluster.ts';

useLab({ systemd: true });
beforeEach(installWithBackup);

const bench = (code: number, words: string) => expectExit(code, startBench(words).ended);

function reconfigure(script: string) {
  for (const host of members) {
    const file = host === 'h1' ? '/etc/systemd/system/etcd.service' : '/etc/etcd.conf';
    on(host, `sed -Ei '${script}' ${file}; systemctl daemon-reload`);
  }
}

function stopAndCopy() {
  for (const host of members) on(host, `systemctl stop etcd; rm -rf ${host}.copy; cp -r ${data} ${host}.copy`);
}

function fragment(megabytes: number) {
  const put = `head -c 1M /dev/zero | ${etcd37.etcdctl} --endpoints ${url('h1', 2379)} put large`;
  on('laptop', `for i in $(seq ${megabytes}); do ${put}; done`);
  etcdctl('h1', `compact --physical ${revision()}`);
}

/** They keep serving. */
function corruptUnreadPage(hosts = ['h1']) {
  for (let i = 0; i < 20; i++) etcdctl('h1', `put key${i} ${(i === 0 ? 'cold' : 'warm').repeat(100)}`);
  const database = `${data}/member/snap/db`;
  const zero = `dd if=/dev/zero of=${database} bs=4k count=1 seek=$((at / 4096)) conv=notrunc status=none`;
  for (const host of hosts)
    on(host, `sleep 1; for at in $(grep -abo coldcold ${database} | cut -d: -f1); do ${zero}; done`);
}

/** Afterwards all members are down, and h3 lacks the last writes. */
async function crashWithLag() {
  run(['h3'], 'kill');
  await untilServing(['h1', 'h2']);
  heartbeats('h1');
  run(members, 'kill');
}

it.for(['member', 'member/wal'])('check never advises starting a member without its %s directory', async (path) => {
  await crashWithLag();
  on('h2', `rm -r ${data}/${path}`);
  for (const hosts of ['h2,h3', 'h1,h2,h3'])
    expect(await bench(6, `check --ssh ${hosts}`)).toMatch(/Next .*stop etcd on h2\b/i);
});

it('check warns before a member is started if that member would form a separate cluster', async () => {
  lead('h1');
  on('h2', 'systemctl stop etcd');
  const check = () => bench(1, 'check --ssh h1,h2,h3');
  expect(await check()).toContain('Next Check the server log of h2');
  configure('$a ETCD_FORCE_NEW_CLUSTER=true');
  expect(await check()).toContain('Next First remove --force-new-cluster from the configuration of h2');
  configure('/FORCE/d');
  run(['h2'], 'wipe');
  expect(await check()).toContain('Next Unless the cluster is new, stop etcd on h2');
});

it.for(['partition', 'kill'] as const)(
  'check warns before a member returns from a %s to peers that were rolled back',
  async (fault) => {
    const revert = await saveImages();
    etcdctl('h1', 'put key newer');
    run(['h1'], fault);
    await revert();
    expect(await bench(1, 'check --ssh h1,h2,h3')).toMatch(
      /Next [^.]*do not start or reconnect h1 until "bench fix replace h1 --ssh h1,h2,h3"/,
    );
  },
);

it('check does not advise emptying the last member that has the data of a restored cluster', async () => {
  await bench(0, 'fix restore backup.db --ssh h1,h2,h3 --yes');
  run(members, 'kill');
  for (const host of ['h2', 'h3']) on(host, `rm -r ${data}/member`);
  run(members, 'start');
  await untilServing(['h2', 'h3']);
  etcdctl('h2', 'put key anew');
  expect(await bench(1, 'check --ssh h1,h2,h3')).toContain('Do not empty that server');
  expect(await refused('replace h1')).toMatch(/h1 has writes.*\[writes-on-stopped-member\]/);
});

it('restore does not advise using an outdated member instead of a newer snapshot', async () => {
  etcdctl('h1', 'put job x');
  on('h3', 'sleep 1; systemctl stop etcd');
  await untilServing(['h1', 'h2']);
  etcdctl('h1', 'del job');
  heartbeats('h1');
  for (const words of ['compact --physical 20', 'snapshot save backup.db']) etcdctl('h1', words);
  run(['h1', 'h2'], 'kill', 'wipe');
  expect(await refused('restore backup.db')).toMatch(
    /h3 also lacks writes .*revision 20.*revision 11.*\[writes-on-both-sides\]/,
  );
});

it('fix space advises no restart for a larger quota after --data-dir has changed', async () => {
  on('laptop', 'printf %0500000d 0 >value');
  for (const key of 'abcdefgh') etcdctl('h1', `put ${key} <value`);
  configure('$a ETCD_QUOTA_BACKEND_BYTES=4500000');
  on('h2', 'systemctl restart etcd');
  await untilServing();
  expect(await bench(0, 'fix space --ssh h1,h2,h3')).toContain('start etcd again');
  configure(`s|${data}|/mnt/b/etcd|`);
  expect(await refused('space')).toMatch(/--data-dir has changed.*\[unsafe-restart\]/);
});

it('restore says that it found no data before it restores a cluster that has started empty', async () => {
  run(members, 'kill', 'wipe', 'start');
  await untilServing();
  expect(await bench(0, 'fix restore backup.db --ssh h1,h2,h3')).toContain('No data was found on h1, h2 and h3');
});

it.for([data, '/mnt/a'])(
  'restore asks about the data hidden under a new mount at %s, and leaves that mount alone',
  async (path) => {
    run(members, 'kill');
    run(['h2', 'h3'], 'wipe');
    change(
      'h1',
      `mount -t tmpfs none ${path}; mount --make-rshared /mnt`,
      `umount -l ${path}; mount --make-rprivate /mnt`,
    );
    run(members, 'start');
    await untilServing();
    const refusal = await refused('restore backup.db');
    expect(refusal).toMatch(new RegExp(`the mount at ${path} on h1 .*\\[hidden-data\\]`));
    expect(on('h1', `stat -f -c %T ${data}`)).toContain('tmpfs');
    await bench(0, `fix restore backup.db --ssh h1,h2,h3 --yes ${/--confirm loss-\w+/.exec(refusal)![0]}`);
  },
);

it('restore asks about a volume that was mounted by hand, after etcd has started without it', async () => {
  run(members, 'kill');
  // All labs see this device, so it gets a mount point that no other test uses.
  const path = '/mnt/b/by-hand';
  const device = on('h1', 'truncate -s 400M volume; mkfs.ext4 -q volume; losetup -f --show volume').trim();
  change(
    'h1',
    `mkdir -m 777 ${path}; mount ${device} ${path}; cp -a ${data}/. ${path}; umount ${path}`,
    `losetup -d ${device}`,
  );
  run(members, 'wipe');
  await bench(0, 'fix restore backup.db --ssh h1,h2,h3');
  for (const host of members) change(host, `mkdir -p -m 777 ${path}`, `rm -r ${path}`);
  reconfigure(`s|${data}|${path}|`);
  run(members, 'start');
  await untilServing();
  expect(await refused('restore backup.db')).toMatch(new RegExp(`${device} on h1 .*\\[hidden-data\\]`));
});

it('restore notices a volume inside the data directory that is not mounted', async () => {
  await crashWithLag();
  change('h1', `echo 'none ${data}/member xfs' >>/etc/fstab`, "sed -i '$d' /etc/fstab");
  expect(await refused('restore')).toMatch(/is not mounted.*\[host-not-ready\]/);
});

it('restore does not prefer an empty quorum to a corrupt directory with newer data', async () => {
  for (const host of members) on(host, 'systemctl stop etcd');
  on('h1', `rm -r ${data}/member/wal; dd if=/dev/zero of=${data}/member/snap/db bs=8k count=1 conv=notrunc 2>&1`);
  run(['h2', 'h3'], 'wipe', 'start');
  await untilServing(['h2', 'h3']);
  run(members, 'kill');
  for (const host of members) on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy`);
  expect(await bench(2, 'fix restore h1.copy h2.copy h3.copy')).toMatch(
    /\[corrupt-but-newer\] bench fix salvage h1\.copy/,
  );
});

it.for(['rm member/wal/*', 'truncate -s 100 member/snap/db'])(
  'check reports diverged data if two emptied members formed a new cluster, after "%s" on the third member',
  async (damage) => {
    for (const host of members) on(host, 'systemctl stop etcd');
    on('h1', `cd ${data}; ${damage}`);
    run(['h2', 'h3'], 'wipe', 'start');
    await untilServing(['h2', 'h3']);
    for (const host of ['h2', 'h3']) heartbeats(host);
    stopAndCopy();
    expect(await bench(4, 'check --backup h1.copy --backup h2.copy --backup h3.copy')).toContain('have diverged');
  },
);

it('restore compares the keys of a directory without a WAL with those of a quorum that was rolled back', async () => {
  const revert = await saveImages();
  etcdctl('h1', 'put key newer');
  on('h1', `systemctl stop etcd; rm ${data}/member/wal/*`);
  await revert();
  for (let i = 0; i < 5; i++) etcdctl('h2', 'del missing');
  stopAndCopy();
  expect(await bench(2, 'fix restore h1.copy h2.copy h3.copy')).toContain('[directories-diverged]');
});

it('restore does not count a member that started on an emptied directory towards the quorum', async () => {
  await crashWithLag();
  run(['h1', 'h2'], 'start');
  await untilServing(['h1']);
  for (const host of members) on(host, 'systemctl stop etcd');
  on('h1', `mv ${data}/member ${data}/member.bak`);
  run(['h1'], 'start');
  await vi.waitFor(() => on('laptop', `curl -fs ${url('h1', 2380)}/members | grep h3`), 30_000);
  expect(await refused('replace h1', ['h1', 'h3'])).toMatch(/keep etcd stopped .*\[no-quorum\]/);
  expect(await bench(6, 'check --ssh h1,h3')).toMatch(/Next (On h3: )?If the data of h1 was lost/);
  run(['h1'], 'kill');
  for (const host of members) on(host, `rm -rf ${host}.copy; cp -r ${data} ${host}.copy`);
  on('laptop', 'cp h2.copy/member/snap/db h3.copy/second.db');
  expect(await bench(2, 'fix restore h1.copy h3.copy')).toMatch(/member.bak\/snap\/db .*second.db.*\[newer-copy\]/);
  on('laptop', 'rm -r h1.copy/member.bak h3.copy/second.db');
  expect(await bench(0, 'fix restore h1.copy h3.copy')).toContain('Acknowledged writes may be missing');
  expect(await bench(0, 'fix restore h1.copy h2.copy h3.copy')).toContain('h2 (h2.copy) has the best data');
});

it.for(['put key newer', 'del key'])(
  'replace asks before it discards a member with a truncated database, whose last write "%s" its peers lack',
  async (words) => {
    const revert = await saveImages();
    etcdctl('h1', words);
    run(['h1'], 'kill');
    on('h1', `truncate -s 100 ${data}/member/snap/db`);
    await revert();
    heartbeats('h2');
    expect(await refused('replace h1')).toMatch(
      /h1 (has|may have) .*--confirm loss-.*\[writes-(on-stopped-member|unproven)\]/,
    );
  },
);

it.for([20, 140])(
  'defrag and check do not crash a single member of %i MiB that has a corrupt page',
  async (megabytes) => {
    await install(['h1']);
    fragment(megabytes);
    corruptUnreadPage();
    expect(await bench(2, 'fix defrag --ssh h1 --yes')).toContain('[sole-member-corrupt]');
    await startBench(`check --endpoints ${url('h1', 2379)}`).ended;
    expect(etcdctl('h1', 'get key19')).toContain('warm');
    expect(() => etcdctl('h1', 'endpoint hashkv')).toThrow();
  },
);

it('check reports two voters with a corrupt page, and does not crash the second one', async () => {
  lead('h1');
  corruptUnreadPage(['h2', 'h3']);
  const report = await bench(1, 'check --ssh h1,h2,h3');
  expect(report).toContain('the database of h3 has a corrupt page');
  expect(report).toContain('h2 down');
  expect(etcdctl('h1', 'put last x')).toBe('OK');
});

it('check and fix do not crash a voter with a corrupt page while the quorum needs it', async () => {
  lead('h2');
  run(['h3'], 'kill', 'wipe');
  corruptUnreadPage();
  expect(await bench(1, 'check --ssh h1,h2,h3')).toContain('the database of h1 has a corrupt page');
  for (const words of ['replace h3 --ssh h1,h2,h3', `defrag --endpoints ${url('h2', 2379)}`])
    expect(await bench(2, `fix ${words}`)).toMatch(/database of h1 .*\[corrupt-page\]/);
  for (const words of ['put last x', 'snapshot save intact.db']) etcdctl('h2', words);
  await bench(0, 'fix restore intact.db --ssh h1,h2,h3 --yes');
  expect(etcdctl('h1', 'get key0')).toContain('cold');
});

it('replace asks about a renamed directory, even after rolled-back peers have passed its revision', async () => {
  const revert = await saveImages();
  etcdctl('h1', 'put key newer');
  on('h1', `systemctl stop etcd; mv ${data}/member ${data}/member.bak`);
  await revert();
  heartbeats('h2');
  expect(await refused('replace h1')).toMatch(/h1:\S+\/member\.bak .*\[side-copies\]/);
});

it('the advice recovers the newest data if only its WAL is missing', async () => {
  run(['h3'], 'kill');
  await untilServing(['h1', 'h2']);
  etcdctl('h1', 'put key newer');
  for (const host of ['h1', 'h2']) on(host, `sleep 1; systemctl stop etcd; rm -r ${data}/member/wal`);
  expect(await refused('restore')).toMatch(/directory of h1 .*\[writes-in-corrupt-data\]/);
  stopAndCopy();
  await startBench('fix salvage h1.copy --out no-wal.db').ended;
  await bench(0, 'fix restore no-wal.db --ssh h1,h2,h3 --yes');
  expect(etcdctl('h3', 'get key')).toContain('newer');
});

it('restore advises salvaging a newer data directory that has only a WAL, instead of ignoring it', async () => {
  await crashWithLag();
  on('h1', `rm -r ${data}/member/snap`);
  stopAndCopy();
  expect(await bench(2, 'fix restore h1.copy h3.copy')).toContain('create an empty member/snap');
  on('laptop', 'mkdir h1.copy/member/snap');
  expect(await bench(2, 'fix restore h1.copy h3.copy')).toMatch(/\[corrupt-but-newer\] bench fix salvage h1\.copy/);
});

it('restore finds the data on another volume after --data-dir has changed', async () => {
  await crashWithLag();
  reconfigure(`s|${data}|/mnt/b/copy|`);
  expect(await refused('restore')).toMatch(new RegExp(`h1:${data}/member .*\\[side-copies\\]`));
  expect(await refused('restore backup.db')).toMatch(/h[12]:\S+\/member .*\[side-copies\]/);
});

it.for([
  ['database', 'truncate -s 8192 newer/member/snap/db'],
  ['database and WAL', 'truncate -s 8192 newer/member/snap/db; LC_ALL=C sed -i s/last/XXXX/ newer/member/wal/*.wal'],
])('restore prints no steps for a lagging member if a newer one has a corrupt %s', async ([, damage]) => {
  await crashWithLag();
  run(['h1', 'h2'], 'start');
  await untilServing(['h1']);
  for (const key of ['last', 'a', 'b']) etcdctl('h1', `put ${key} newer`);
  run(members, 'kill');
  on('h1', `rm -rf newer; cp -r ${data} newer; ${damage}`);
  on('h3', `rm -rf stale; cp -r ${data} stale`);
  expect(await bench(2, 'fix restore newer stale --yes')).toMatch(
    /\[corrupt-but-newer\] bench fix salvage newer --out/,
  );
  expect(await bench(0, 'fix restore newer stale --yes --confirm data-loss')).toContain('snapshot restore');
});

it('replace does not stop a voter that clients cannot reach, while the disk of another voter is full', async () => {
  lead('h1');
  fillDisk('h3');
  expect(await bench(0, `fix replace h2 --endpoints ${url('h1', 2379)}`)).toContain('Check first: on h1 and h3, df');
  drop('h2', 'tcp dport 2379');
  expect(await refused('replace h2')).toMatch(/of h3 .*\[voter-disk-full\]/);
});

it('replace does not stop a voter while another voter cannot create its next WAL segment', async () => {
  on('h3', `chmod 755 ${data}/member/wal; chown root ${data}/member/wal`);
  expect(await refused('replace h2')).toMatch(/of h3 .*\[voter-disk-full\]/);
  expect(await refused('defrag')).toMatch(new RegExp(`h3 .*${data}/member/wal.*\\[data-not-writable\\]`));
});

it('no repair stops a member that could not reconnect because a certificate has expired', async () => {
  const names = members.map((host) => `IP:192.0.2.${host.slice(1)}`).join();
  const request = `-newkey rsa:2048 -nodes -subj /CN=peer -addext subjectAltName=${names}`;
  on('laptop', `openssl req -x509 ${request} -keyout peer.key -out peer.crt 2>&1; chmod a+r peer.key`);
  const files = { 'cert-file': 'peer.crt', 'key-file': 'peer.key', 'trusted-ca-file': 'ca.crt' };
  for (const host of members) on(host, 'cp peer.* /mnt/b; cp peer.crt /mnt/b/ca.crt');
  run(members, 'kill', 'wipe');
  on('h3', 'echo peer-transport-security: >>/etc/etcd.conf');
  for (const [flag, file] of Object.entries(files)) {
    on('h1', `sed -i 's|--name h1|& --peer-${flag} /mnt/b/${file}|' /etc/systemd/system/etcd.service`);
    on('h2', `echo ETCD_PEER_${flag.toUpperCase().replaceAll('-', '_')}=/mnt/b/${file} >>/etc/etcd.conf`);
    on('h3', `echo '  ${flag}: /mnt/b/${file}' >>/etc/etcd.conf`);
  }
  reconfigure('/listen.peer/I s/http:/https:/');
  expect(await refused('restore backup.db')).toContain('[plain-peer-url]');

  reconfigure('s|http(://[0-9.]+:2380)|https\\1|g');
  run(members, 'start');
  await untilServing();
  for (const words of ['put key saved', 'snapshot save backup.db']) etcdctl('h1', words);
  on('h2', 'openssl x509 -in peer.crt -signkey peer.key -days 0 -out /mnt/b/peer.crt 2>&1');
  for (const words of ['restore backup.db', 'replace h2'])
    expect(await refused(words)).toMatch(/\/mnt\/b\/peer\.crt on h2 .*\[certificate-expired\]/);
});
