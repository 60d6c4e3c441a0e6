/** What an operator does to the cluster of systemd-cluster.ts without bench. */
import { etcd37 } from '../tools/releases.ts';
import { change, members, on } from './lab.ts';
import { data, etcdctl, install, run, untilServing, url } from './systemd-cluster.ts';

/** h2 is configured by variables. */
export const configure = (script: string) => on('h2', `sed -i '${script}' /etc/etcd.conf`);
/** Leaves less than a WAL segment until the test ends. */
export const fillDisk = (host: string) =>
  change(host, `fallocate -l $(($(stat -f -c '%a * %S' ${data}) - 2 ** 25)) /mnt/a/filler`, 'rm /mnt/a/filler');
export const heartbeats = (host: string) => {
  for (const key of 'abababab') etcdctl(host, `put ${key} $RANDOM`);
};

/** Copies the data of `hosts`, as a snapshot of their VMs would. The result goes back to it, and lets clients write. */
export async function saveImages(hosts = ['h2', 'h3']) {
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

export function restoreByHand(hosts: readonly string[], more = '') {
  run(hosts, 'kill');
  restoreFiles(hosts, more);
}

/** Whether or not etcd runs. */
export function restoreFiles(hosts: readonly string[], more = '') {
  const cluster = members.map((host) => `${host}=${url(host, 2380)}`).join();
  for (const host of hosts) {
    const flags = `--data-dir ${data} --name ${host} --initial-advertise-peer-urls ${url(host, 2380)} --initial-cluster ${cluster}`;
    on(
      host,
      `rm -r ${data}; ${etcd37.etcdutl} snapshot restore backup.db ${flags} ${more} 2>&1; chown -R guest ${data}`,
    );
  }
}

export async function corrupt(host: string, script: string) {
  on(host, `systemctl stop etcd; LC_ALL=C sed -i '${script}' ${data}/member/snap/db`);
  run([host], 'start');
  await untilServing();
}

export function lead(host: string) {
  const id = new RegExp(`^(\\w+), started, ${host},`, 'm').exec(etcdctl(host, 'member list'))![1];
  on('laptop', `${etcd37.etcdctl} --endpoints ${members.map((each) => url(each, 2379)).join()} move-leader ${id}`);
}

/** Configures h4 as the new host of h3, and returns the command. */
export async function prepareMove() {
  await install(['h4']);
  run(['h4'], 'kill');
  on('h4', `rm -r ${data}; sed -i 's/h4/h3/g' /etc/systemd/system/etcd.service; systemctl daemon-reload`);
  return `replace h3=${url('h4', 2380)}`;
}

/** A new cluster with a few writes, and its snapshot in backup.db. */
export async function installWithBackup() {
  await install();
  heartbeats('h1');
  for (const words of ['put key saved', 'snapshot save backup.db']) etcdctl('h1', words);
}
