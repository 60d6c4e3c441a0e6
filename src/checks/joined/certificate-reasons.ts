/** A certificate that has ended, or ends soon: when, which file, and how it is renewed where that file lies. */
import { type Runner, runnerOfPath } from '../../logs/runners.ts';
import { renewCertificates } from '../repairs/distributions/kubeadm.ts';
import type { CertificateFile } from '../beside.ts';
import type { Reason } from './reason.ts';

type Renewal = Pick<Reason, 'remedy' | 'commands'>;
export type EndingFile = Pick<CertificateFile, 'path' | 'validTo' | 'isAuthority'>;

const atItsStart = 'It renews its certificates when it starts. Restart it on one machine after the other.';

const renewals: Partial<Readonly<Record<Runner, Renewal>>> = {
  kubeadm: {
    remedy:
      'On one control plane node at a time, renew the certificates and restart the control plane. Then replace your copies of /etc/kubernetes/admin.conf, which is renewed too.',
    commands: [renewCertificates(false).join(' && ')],
  },
  k3s: { remedy: `k3s makes it. ${atItsStart}`, commands: ['systemctl restart k3s'] },
  rke2: { remedy: `RKE2 makes it. ${atItsStart}`, commands: ['systemctl restart rke2-server'] },
  k0s: { remedy: `k0s makes it. ${atItsStart}`, commands: ['systemctl restart k0scontroller'] },
  kubespray: {
    remedy: 'Let kubespray make new ones, and then restart etcd on one machine after the other.',
    commands: ['ansible-playbook -b -i INVENTORY cluster.yml -e force_etcd_cert_refresh=true'],
  },
  openshift: {
    remedy: "OpenShift's operator renews it. See what keeps it from that.",
    commands: ['oc describe clusteroperator etcd'],
  },
  kops: { remedy: 'etcd-manager renews it when it starts. Restart it on one control plane after the other.' },
};

const byHand: Renewal = {
  remedy:
    'Have the same CA sign a new one with the same names, put it in this file, and restart one member after the other.',
};
const ofAuthority: Renewal = {
  remedy:
    'It is that of a CA, which no command for renewals replaces. Sign a new one with the same key and subject, give it to all members and clients, and restart one member after the other.',
};

/** Null if it is good for longer than `days`. */
export function endOf(member: string, file: EndingFile, checkedAt: string, days = 0): Reason | null {
  const { path, validTo, isAuthority } = file;
  const leftMs = Date.parse(validTo) - Date.parse(checkedAt);
  if (leftMs > days * 86_400_000) return null;
  const when = `${validTo.slice(0, 10)} at ${validTo.slice(11, 16)} UTC`;
  const runner = runnerOfPath(path);
  // While the cluster works, its own finding has the steps, because it knows whether a member can be spared.
  const renewal = runner === 'kubeadm' && leftMs > 0 ? { remedy: null } : ((runner && renewals[runner]) ?? byHand);
  return {
    ...{ member, from: 'certificate', id: 'certificate-time', proof: null },
    words: `the certificate in ${path} ${leftMs < 0 ? 'expired' : 'ends'} on ${when}`,
    ...(isAuthority ? ofAuthority : renewal),
  };
}

/** Members of a cluster trust the same CA, so the others refuse what its own does not sign. */
export function foreignPeer(member: string, files: readonly CertificateFile[]): Reason | null {
  const file = files.find(({ of, isForeign }) => isForeign && of.startsWith('--peer-'));
  if (file === undefined) return null;
  return {
    ...{ member, from: 'certificate', id: 'certificate-ca', words: 'its certificate is of another CA' },
    proof: `the CA in its --peer-trusted-ca-file has not signed ${file.path}`,
    remedy: 'Give it a certificate that the CA of the members has signed, and restart it.',
  };
}
