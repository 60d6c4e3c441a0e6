/**
 * kubeadm runs etcd as a static pod: the kubelet stops it when its manifest is moved away. Started empty, a first member makes a new
 * cluster beside the old one, so it joins anew by `kubeadm join`, which adds it.
 */
import { shellLine } from '../../../base/shell-line.ts';
import type { MemberEvidence } from '../../../bench/evidence/cluster-evidence.ts';
import { about } from '../about.ts';
import type { Force, Kubernetes } from '../distribution.ts';
import { byHand, on, until } from '../plain.ts';
import type { HandStep } from '../repair.ts';
import { helperOf, nameOf, othersOf } from './lines.ts';
import { away, manifests, startPods, stopPods } from './static-pods.ts';

const stop = stopPods('kube-apiserver', 'etcd');
const keepData = [...stop, `mv /var/lib/etcd ${away}`];

/** `helper` has a working API server. */
function joinAgain(member: MemberEvidence, helper: string): readonly HandStep[] {
  return [
    byHand(on(helper), [
      shellLine(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'delete', 'node', nameOf(member)]),
      'kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
    ]),
    byHand(
      on(nameOf(member)),
      ['kubeadm reset -f', '# then the line "kubeadm join ..." that was printed'],
      until(member, 'caught-up'),
    ),
  ];
}

const force: Force = (_members, survivor, prepare) => [
  byHand(on(nameOf(survivor)), [
    ...stop,
    `cp -a /var/lib/etcd ${away}`,
    ...prepare('/var/lib/etcd'),
    `cp ${away}/etcd.yaml /var/lib/forced-etcd.yaml`,
    String.raw`sed -i 's/^    - etcd$/&\n    - --force-new-cluster/' /var/lib/forced-etcd.yaml`,
    `mv /var/lib/forced-etcd.yaml ${manifests}/etcd.yaml`,
    'until curl -s http://127.0.0.1:2381/health | grep -q \'"true"\'; do sleep 1; done',
    '# now without that flag, which would remove the others again:',
    `cp ${away}/etcd.yaml ${away}/kube-apiserver.yaml ${manifests}`,
  ]),
];

export const kubeadm: Kubernetes = {
  ...about.kubeadm,
  replace: (evidence, member) => [
    byHand(on(nameOf(member)), keepData),
    { do: 'remove', member },
    ...joinAgain(member, nameOf(helperOf(evidence, member))),
  ],
  force,
  revive: (evidence, survivor) => [
    ...force(evidence.members, survivor, () => []),
    ...othersOf(evidence, survivor).flatMap((other) => [
      byHand(on(nameOf(other)), keepData),
      ...joinAgain(other, nameOf(survivor)),
    ]),
  ],
  restore: () => null,
  defragment: (plain) => plain,
  stop,
  start: startPods('etcd', 'kube-apiserver'),
};
