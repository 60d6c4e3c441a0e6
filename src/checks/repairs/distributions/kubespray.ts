/**
 * kubespray installs etcd as a service of systemd, and has a playbook that replaces members. Its way back without a quorum fails
 * with etcd 3.6 after it has emptied the data, so that one is done as for any etcd.
 */
import { shellLine } from '../../../base/shell-line.ts';
import { about } from '../about.ts';
import type { Force, Kubernetes } from '../distribution.ts';
import { byHand, on, until } from '../plain.ts';
import { helperOf, nameOf, othersOf } from './lines.ts';
import { startPods, stopPods } from './static-pods.ts';

const settings = '/etc/etcd.env';
const stop = [...stopPods('kube-apiserver'), 'systemctl stop etcd'];
const start = ['systemctl start etcd', ...startPods('kube-apiserver')];

const force: Force = (members, survivor, prepare) => [
  byHand(on(...members.map(nameOf)), [...stop, 'cp -a /var/lib/etcd /var/lib/etcd-before']),
  byHand(on(nameOf(survivor)), [
    ...prepare('/var/lib/etcd'),
    `sed -i '$a ETCD_FORCE_NEW_CLUSTER=true' ${settings}`,
    'systemctl start etcd',
    '# now without that setting, which would remove the others again:',
    `sed -i /ETCD_FORCE_NEW_CLUSTER/d ${settings}`,
    'systemctl restart etcd',
    ...startPods('kube-apiserver'),
  ]),
];

export const kubespray: Kubernetes = {
  ...about.kubespray,
  replace: (evidence, member) => {
    const [lost, good] = [member, helperOf(evidence, member)].map((each) => shellLine([nameOf(each)]));
    return [
      byHand(on(nameOf(member)), ['systemctl stop etcd', 'mv /var/lib/etcd /var/lib/etcd-before']),
      byHand(
        'where ansible-playbook works, in the folder of kubespray',
        [
          `# in the inventory: the machine with the etcd_member_name ${lost} also goes into the groups broken_etcd and broken_kube_control_plane`,
          `# and that of ${good} comes first in the groups etcd and kube_control_plane`,
          'ansible-playbook -b -i INVENTORY recover-control-plane.yml --limit etcd,kube_control_plane -e etcd_retries=10',
        ],
        until(member, 'caught-up'),
      ),
    ];
  },
  force,
  revive: (evidence, survivor) => [
    ...force(evidence.members, survivor, () => []),
    ...othersOf(evidence, survivor).flatMap((other) =>
      kubespray.replace({ ...evidence, members: [survivor, other] }, other)!,
    ),
  ],
  restore: () => null,
  defragment: (plain) => plain,
  stop,
  start,
};
