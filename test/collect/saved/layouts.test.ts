/** Which files of a support archive are read, and as what. */
import { expect, it } from 'vitest';
import { collectorOf, placeOf } from '../../../src/collect/saved/layouts.ts';

const openshift = 'mg/image/namespaces/openshift-etcd/pods';
const rancher = 'cp1-2026-01-05_10_00_00';
const sos = 'sosreport-cp1-2026-01-05-abcdefg';
const uid = '0123456789abcdef0123456789abcdef';

it.each([
  [`${openshift}/etcd-cp1/etcd/etcd/logs/previous.log`, 'member', 'cp1'],
  [`${openshift}/etcd-cp1/etcd-cp1.yaml`, 'context', null],
  ['mg/image/etcd_info/alarm_list.json', 'output', null],
  ['mg/timestamp', 'clock', null],
  [`${rancher}/rke2/podlogs/kube-system-etcd-cp1-previous`, 'member', 'cp1'],
  [`${rancher}/rke2/podlogs/kube-system-kube-apiserver-cp1`, 'client', 'cp1'],
  [`${rancher}/rke/containerlogs/etcd`, 'member', 'cp1'],
  [`${rancher}/journald/k3s`, 'journal', 'cp1'],
  [`${rancher}/etcd/etcd-metrics-10.0.0.1:2379.txt`, 'output', 'cp1'],
  ['10.5.0.2/service-logs/etcd.log', 'member', '10.5.0.2'],
  [`${sos}/var/log/pods/kube-system_etcd-cp1_${uid}/etcd/3.log`, 'member', 'cp1'],
  [`${sos}/etc/etcd/etcd.conf`, 'context', 'cp1'],
  ['b/cluster-resources/pods/logs/milvus/milvus-etcd-0/etcd-previous.log', 'member', null],
  ['b/host-collectors/run-host/journalctl-k0s.txt', 'journal', null],
  ['notes/status.txt', 'unknown', null],
])('in a support archive, the file %s is classified as "%s" input', (path, role, node) => {
  expect(placeOf(`a.tgz/${path}`, 'a.tgz')).toMatchObject({ role, node });
});

it.each([
  `${openshift}/etcd-cp1/etcd-metrics/etcd-metrics/logs/current.log`,
  `${openshift}/etcd-cp1/etcd-health-monitor/etcd-health-monitor/logs/current.log`,
  `${openshift}/etcd-cp1/etcdctl/etcdctl/logs/current.log`,
  `${openshift}/etcd-quorum-guard-85b4/etcd-quorum-guard-85b4.yaml`,
  'mg/image/namespaces/openshift-etcd-operator/pods/etcd-operator-1/etcd-operator/etcd-operator/logs/current.log',
  'mg/image/namespaces/openshift-etcd/core/secrets.yaml',
  `${rancher}/rke2/podlogs/kube-system-coredns-1`,
  `${rancher}/rke/containerlogs/etcd-rolling-snapshots`,
  `${sos}/proc/1/status`,
  'dump/kube-system/coredns-1/logs.txt',
  'pki/etcd/server.key',
])('in a support archive, the file %s is skipped as irrelevant', (path) => {
  expect(placeOf(`a.tgz/${path}`, 'a.tgz').role).toBe('skip');
});

it.each(['lifeguard-cp1', 'monitoring-cp1', 'dc-backup-2', 'proxy-pool-x7k2b', 'prod-etcd-a1b2c'])(
  "in a support archive, words in the node name %s do not change which files count as etcd's logs",
  (node) => {
    const roleOf = (path: string): string => placeOf(`a.tgz/${path}`, 'a.tgz').role;
    const pods = [`etcd-${node}`, `kube-apiserver-${node}`, `kube-scheduler-${node}`, 'etcd-defrag-29461920-x7k2b'];
    const roles = pods.map((pod) => roleOf(`${node}-2026-01-05_10_00_00/rke2/podlogs/kube-system-${pod}`));
    expect(roles).toEqual(['member', 'client', 'skip', 'skip']);
    expect(roleOf(`${openshift}/etcd-${node}/etcd-${node}.yaml`)).toBe('context');
  },
);

it.each(['kube-system-etcd-monitoring-cp1', 'monitoring-etcd-0'])(
  "the pod log %s is read as a member's log, although its node is unknown",
  (file) => {
    expect(placeOf(`logs/rke2/podlogs/${file}`, 'logs').role).toBe('member');
  },
);

it('the names of the directories above the input do not affect the role of a file', () => {
  expect(placeOf('/data/sys/namespaces/case/a.log', '/data/sys/namespaces/case').role).toBe('unknown');
});

it.each([
  [`${openshift}/x`, 'must-gather'],
  [`${rancher}/systeminfo/date`, 'rancher'],
  ['10.5.0.2/service-logs/etcd.log', 'talos'],
  [`${sos}/sos_commands/etcd/x`, 'sos'],
  ['notes/status.txt', null],
])('the tool that made a support archive is inferred from the path %s: %j', (path, collector) => {
  expect(collectorOf(path)).toBe(collector);
});
