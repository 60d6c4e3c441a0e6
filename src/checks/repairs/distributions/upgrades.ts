/**
 * How etcd is upgraded in each distribution. It comes with the distribution, whose versions are its own: VERSION stands for one that
 * brings the etcd that is wanted.
 */
import { shellLine } from '../../../base/shell-line.ts';
import type { MemberEvidence } from '../../../collect/cluster-evidence.ts';
import type { about } from '../about.ts';
import { addressOf } from './lines.ts';

export interface Turn {
  readonly member: MemberEvidence;
  /** No member is new yet. */
  readonly isFirst: boolean;
  /** The versions of etcd. */
  readonly from: string;
  readonly to: string;
}

export interface UpgradeWay {
  /** Where its lines are documented. */
  readonly source: string;
  /** Where they are typed; null for the machine of the member. */
  readonly where: string | null;
  /** It goes through the members by itself, so its lines are typed once. */
  readonly isOwnRoll?: true;
  readonly lines: (turn: Turn) => readonly string[];
  /** For a member that does not come back, while another one is still old. */
  readonly back: (turn: Turn) => readonly string[];
}

export const plainWay: UpgradeWay = {
  source: 'https://etcd.io/docs/latest/upgrades/',
  where: null,
  lines: ({ to }) => [
    `# stop etcd, replace its program by etcd ${to}, and start it with the same data. Keep the old program`,
  ],
  back: ({ from }) => [`# stop etcd, and start etcd ${from} again with the same data and its old settings`],
};

const keepData = '# keep the data of the member, and upgrade nothing else';

export const upgradeWays: Readonly<Record<keyof typeof about, UpgradeWay>> = {
  // Not its install script, which forgets the arguments that it got the first time.
  k3s: {
    source: 'https://docs.k3s.io/upgrades/manual',
    where: null,
    lines: () => [
      '# keep /usr/local/bin/k3s under another name, and put k3s VERSION in its place',
      'systemctl restart k3s',
    ],
    back: () => ['# put the old /usr/local/bin/k3s back', 'systemctl restart k3s'],
  },
  rke2: {
    source: 'https://docs.rke2.io/upgrades/manual',
    where: null,
    lines: () => ['curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=VERSION sh -', 'systemctl restart rke2-server'],
    back: () => ['# install the version of RKE2 that it had before', 'systemctl restart rke2-server'],
  },
  kubeadm: {
    source: 'https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/',
    where: null,
    lines: ({ isFirst }) => [
      '# install kubeadm VERSION',
      isFirst ? 'kubeadm upgrade apply VERSION' : 'kubeadm upgrade node',
      '# then the kubelet, as the guide says',
    ],
    back: () => [
      '# kubeadm goes back by itself. If it has not, copy etcd.yaml of the newest',
      '# /etc/kubernetes/tmp/kubeadm-backup-manifests-* to /etc/kubernetes/manifests',
    ],
  },
  kubespray: {
    source: 'https://github.com/kubernetes-sigs/kubespray/blob/master/docs/operations/upgrades.md',
    ...{ where: 'where Ansible works', isOwnRoll: true },
    lines: () => ['ansible-playbook upgrade-cluster.yml -b -i INVENTORY -e kube_version=VERSION'],
    back: ({ from }) => [
      `# stop Ansible, and on the machine of the member start etcd ${from} again with the same data`,
    ],
  },
  talos: {
    source:
      'https://docs.siderolabs.com/talos/latest/configure-your-talos-cluster/lifecycle-management/upgrading-talos',
    where: 'where talosctl works',
    lines: ({ member }) => [
      '# IMAGE is the installer of Talos VERSION, with the extensions that the machine has',
      shellLine(['talosctl', 'upgrade', '--nodes', addressOf(member), '--image', 'IMAGE']),
    ],
    back: ({ member }) => [shellLine(['talosctl', 'rollback', '--nodes', addressOf(member)])],
  },
  openshift: {
    source: 'https://docs.redhat.com/en/documentation/openshift_container_platform/4.18/html/updating_clusters/',
    ...{ where: 'where oc works', isOwnRoll: true },
    lines: () => ['oc adm upgrade --to=VERSION'],
    back: () => ['# OpenShift has no way back to an older version: ask its support', keepData],
  },
  k0s: {
    source: 'https://docs.k0sproject.io/stable/upgrade/',
    where: null,
    lines: () => [
      'k0s stop',
      '# keep the program k0s under another name, and put k0s VERSION in its place',
      'k0s start',
    ],
    back: () => ['k0s stop', '# put the old program back', 'k0s start'],
  },
  kops: {
    source: 'https://kops.sigs.k8s.io/operations/updates_and_upgrades/',
    ...{ where: 'where kops works', isOwnRoll: true },
    lines: () => [
      '# set kubernetesVersion to VERSION, and the version in etcdClusters if it has one:',
      'kops edit cluster CLUSTER',
      '# before kops 1.31, "kops update cluster" and "kops rolling-update cluster" in place of this:',
      'kops reconcile cluster CLUSTER --yes',
    ],
    back: () => ['# etcd-manager decides what runs: /var/log/etcd.log says what it waits for', keepData],
  },
  bitnami: {
    source: 'https://github.com/bitnami/charts/tree/main/bitnami/etcd',
    ...{ where: 'where helm works', isOwnRoll: true },
    lines: () => [
      '# with the values that it was installed with:',
      'helm upgrade RELEASE CHART --version VERSION -f VALUES',
    ],
    back: () => ['helm rollback RELEASE', '# then delete the pod that does not start, and keep its volume'],
  },
};
