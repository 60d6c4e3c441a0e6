/**
 * The vendors' documented procedures, with their known traps. No test runs these distributions, so nothing here is a sequence of our
 * own: a `command` is the vendor's single supported command with its arguments filled in, and `preserve` only copies.
 *
 * The text is printed as shell comments, which zsh runs by default. So it has no apostrophes, semicolons or redirections.
 */
import { shellLine } from '../../../base/shell-line.ts';
import { about } from '../about.ts';
import type { Vendor } from '../distribution.ts';
import { copyAndVerify, etcdHasStopped } from '../host-commands.ts';
import type { NamedMember } from '../repair.ts';
import { addressOf } from './lines.ts';

export type Task = 'replace' | 'lostQuorum' | 'restore';

export interface Guide {
  /** The title of the vendor's page or section. */
  readonly title: string;
  /** Default: the distribution's `source`. */
  readonly url?: string;
  /** `member` is the one to replace, or the one to recover from. `file` is the absolute path of the snapshot, for a restore. */
  readonly command?: (member: NamedMember, file: string) => readonly string[];
  readonly traps: readonly string[];
}

export interface VendorGuides extends Readonly<Record<Task, Guide>> {
  /** Where the commands are typed; null for the member's host. */
  readonly where: string | null;
  /** Preserves a member's data without changing it. */
  readonly preserve: (member: NamedMember) => readonly string[];
  /** A command for the member's host, where `etcdctl defrag` from here is wrong. */
  readonly defragment?: string;
}

function copyOnHost(data: string, ...others: readonly string[]): VendorGuides['preserve'] {
  return () => [
    '# as root, once etcd is stopped and before any step that deletes data, copy the data',
    ...[`DATA=${data}`, etcdHasStopped(), ...copyAndVerify(others)],
  ];
}

function rancher(id: 'k3s' | 'rke2', service: string, joinGuide: Pick<Guide, 'title' | 'url'>): VendorGuides {
  const server = `/var/lib/rancher/${id}/server`;
  const stopTraps = id === 'rke2' ? ['systemctl stop rke2-server leaves the etcd pod running'] : [];
  const joinTrap = `a server that starts without data and without server: in /etc/rancher/${id}/config.yaml creates a new, empty cluster`;
  const resetTraps = [
    ...stopTraps,
    `stop ${service} on all servers before the reset, and remove server: from the configuration of the one that is reset`,
    `${server}/db also holds the local snapshots, so copy them before it is deleted on the other servers`,
    joinTrap,
  ];
  return {
    where: null,
    preserve: copyOnHost(`${server}/db/etcd`, `${server}/token`),
    replace: { ...joinGuide, traps: ['deleting the Node object also removes the etcd member', ...stopTraps, joinTrap] },
    lostQuorum: {
      title: id === 'k3s' ? 'Restoring Snapshots' : 'Cluster Reset',
      command: () => [id, 'server', '--cluster-reset'],
      traps: resetTraps,
    },
    restore: {
      title: id === 'k3s' ? 'Restoring Snapshots' : 'Restoring a Snapshot to Existing Nodes',
      command: (_, file) => [
        id,
        'server',
        '--cluster-reset',
        '--etcd-s3=false',
        `--cluster-reset-restore-path=${file}`,
      ],
      traps: [...resetTraps, 'the restore path must be absolute', 'a new host needs --token with the old server token'],
    },
    // Each start defragments. etcdctl would stall the API server for as long (https://github.com/k3s-io/k3s/pull/5340).
    defragment: `systemctl restart ${service}`,
  };
}

const kubesprayGuide: Guide = {
  title: 'Recovering the control plane',
  traps: [
    'unless most etcd hosts in the inventory are healthy, recover-control-plane.yml assumes lost quorum and deletes the data of the survivor',
    'it then runs etcdctl snapshot restore, which etcd 3.6 does not have, and fails with the data already deleted',
  ],
};

const talosTraps = [
  'talosctl bootstrap without --recover-from creates a new, empty cluster',
  'from Talos 1.14 etcd can have its own partition, which survives a wipe of EPHEMERAL',
];

const k0sResetTrap =
  'k0s reset deletes all of /var/lib/k0s, including the CA and service account keys in pki, which no etcd snapshot contains';
const k0sRestore: Guide = {
  ...{ title: 'Backup/Restore', url: 'https://docs.k0sproject.io/stable/backup/' },
  traps: ['k0s restore needs an archive from k0s backup, not an etcd snapshot', k0sResetTrap],
};
const [k0sCa, k0sCertificate, k0sKey] = about.k0s.certificates;

const kopsRestore: Guide = {
  title: 'Restore backups',
  traps: [
    'etcd-manager restores only backups in its own store, which lack the writes made since',
    'the main and events clusters are restored separately',
    'the restore fails on kops 1.35.0 with etcd 3.6',
  ],
};

const bitnamiTraps = [
  'the claim that holds the snapshot must be ReadWriteMany',
  'switch startFromSnapshot.enabled off afterwards, or a pod that starts empty restores the old snapshot again',
];

export const vendorGuides: Readonly<Record<Vendor['id'], VendorGuides>> = {
  k3s: rancher('k3s', 'k3s', {
    title: 'High Availability Embedded etcd',
    url: 'https://docs.k3s.io/datastore/ha-embedded',
  }),
  rke2: rancher('rke2', 'rke2-server', { title: 'High Availability', url: 'https://docs.rke2.io/install/ha' }),
  kubespray: {
    ...{ where: null, preserve: copyOnHost('/var/lib/etcd') },
    ...{ replace: kubesprayGuide, lostQuorum: kubesprayGuide, restore: kubesprayGuide },
  },
  talos: {
    where: 'where talosctl works',
    preserve: (member) => {
      const copy = `etcd-copy-${addressOf(member)}`;
      return [
        `# copy the data of ${shellLine([member.name])}`,
        shellLine(['mkdir', copy]),
        shellLine(['talosctl', '-n', addressOf(member), 'cp', '/var/lib/etcd', copy]),
      ];
    },
    replace: {
      title: 'Scale down a Talos cluster',
      url: 'https://docs.siderolabs.com/talos/v1.13/deploy-and-manage-workloads/scaling-down',
      traps: [
        'a broken member cannot leave by itself, so run talosctl etcd remove-member against a healthy node',
        'talosctl reset erases the disks of the node and powers it off',
        'do not use the disaster recovery procedure while there is a quorum: it wipes every member',
        ...talosTraps,
      ],
    },
    lostQuorum: {
      title: 'Disaster Recovery',
      traps: [
        'a copy of member/snap/db needs --recover-skip-hash-check, and lacks the writes that only the WAL has',
        ...talosTraps,
      ],
    },
    restore: {
      title: 'Disaster Recovery',
      command: (member, file) => ['talosctl', '-n', addressOf(member), 'bootstrap', `--recover-from=${file}`],
      traps: talosTraps,
    },
  },
  openshift: {
    ...{ where: null, preserve: copyOnHost('/var/lib/etcd') },
    replace: {
      title: 'Replacing an unhealthy etcd member',
      traps: ['the procedure turns the quorum guard off, and it must be turned on again'],
    },
    lostQuorum: {
      title: 'Quorum restoration',
      command: () => ['sudo', '-E', '/usr/local/bin/quorum-restore.sh'],
      traps: ['before OpenShift 4.18 there is no quorum restore, and a backup must be restored instead'],
    },
    restore: {
      title: 'Restoring to a previous cluster state',
      traps: [
        'the restore needs the whole directory that cluster-backup.sh wrote, from the same z-stream version',
        'use the page for your version: disable-etcd.sh does not exist before 4.18',
      ],
    },
  },
  k0s: {
    ...{ where: null, preserve: copyOnHost('/var/lib/k0s/etcd', '/var/lib/k0s/pki') },
    replace: {
      title: 'Remove or replace a controller',
      traps: [
        k0sResetTrap,
        'a controller that starts without data and without a join token creates a new, empty cluster',
      ],
    },
    ...{ lostQuorum: k0sRestore, restore: k0sRestore },
    // Every member listens on 127.0.0.1 only.
    defragment: shellLine([
      ...['etcdctl', '--endpoints=https://127.0.0.1:2379', `--cacert=${k0sCa}`, `--cert=${k0sCertificate}`],
      ...[`--key=${k0sKey}`, '--command-timeout=10m', 'defrag'],
    ]),
  },
  kops: {
    where: 'at your cloud provider',
    preserve: ({ name }) => [`# take a snapshot of the etcd volume of ${shellLine([name])}`],
    replace: {
      ...{
        title: 'Issue 9264, on replacing a member that lost its volume',
        url: 'https://github.com/kubernetes/kops/issues/9264',
      },
      traps: ['etcd-manager replaces a member with an empty volume by itself only from kops 1.36 on'],
    },
    ...{ lostQuorum: kopsRestore, restore: kopsRestore },
  },
  bitnami: {
    where: 'where kubectl works',
    preserve: (member) => {
      const namespace = addressOf(member).split('.')[2] ?? 'NAMESPACE'; // POD.SERVICE.NAMESPACE.svc.cluster.local
      const claim = ['kubectl', '-n', namespace, 'get', 'pvc', `data-${member.name}`];
      return [
        `# keep the volume of ${shellLine([member.name])} when its claim is deleted`,
        shellLine(claim),
        `VOLUME=$(${shellLine([...claim, '-o', 'jsonpath={.spec.volumeName}'])})`,
        `kubectl patch pv "$VOLUME" -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
      ];
    },
    replace: {
      title: 'README of the chart',
      traps: [
        'a pod that starts empty fails with already been bootstrapped until its old member is removed',
        'kubectl scale does not change the member list',
      ],
    },
    lostQuorum: {
      title: 'Backup and restore, in the README of the chart',
      traps: [
        'authentication is on by default, and then snapshot save does not work without quorum',
        'with etcd 3.6.4 the automatic disaster recovery deletes the data and then fails',
        ...bitnamiTraps,
      ],
    },
    restore: { title: 'Backup and restore, in the README of the chart', traps: bitnamiTraps },
  },
};
