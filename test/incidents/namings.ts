/** How each kind of deployment names member 1, 2 and so on. */
export const namings = {
  plain: (n: number) => `infra${n}`,
  chart: (n: number) => `etcd-${n - 1}`,
  kubeadm: (n: number) => `ip-192-0-2-${10 + n}.ec2.internal`,
  kubespray: (n: number) => `etcd${n}`,
  k3s: (n: number) => `server${n}-${(0x9c41d2e7 + n * 0x0123abcd).toString(16)}`,
};
