/** The decisions of `bench monitor` for setups that no lab has. The members come from the real collector, with canned API objects. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { assessMonitoring } from '../../src/checks/monitoring/assess-monitoring.ts';
import { withMetricsListener } from '../../src/checks/monitoring/kubeadm-configuration.ts';
import { openingSteps } from '../../src/checks/monitoring/opening-steps.ts';
import { situationOf } from '../../src/checks/monitoring/situation.ts';
import { type Kubectl, KubectlError } from '../../src/collect/kube/kubectl.ts';
import { membersInKubernetes } from '../../src/collect/monitoring/kube-members.ts';
import { gatherKubernetes } from '../../src/collect/monitoring/operator-stack.ts';
import { readShippedFiles } from '../../src/collect/monitoring/read-shipped-files.ts';
import type { CheckRequest } from '../../src/collect/sources/request.ts';
import { monitoringFiles } from '../../src/report/monitoring/monitoring-files.ts';
import { problemsIn, stepIds, stepIn } from '../tools/monitor.ts';

const shipped = readShippedFiles();

/** `lists` has the items by the end of a path. A proxied port is closed, unless `open` matches its path. */
async function monitor(lists: Record<string, readonly object[]>, namespace: string | null = null, open = /^$/) {
  const refused = new KubectlError('', 'failed', null, { stdout: '', stderr: 'connect: connection refused' });
  const run = async ([, raw]: readonly string[]) => {
    if (open.test(raw!)) return 'etcd_server_id{server_id="1"} 1\n';
    if (raw!.includes('/proxy/')) throw refused;
    const items = lists[raw!.split('?')[0]!.split('/').at(-1)!];
    if (items === undefined) throw new KubectlError('', 'not-found');
    return JSON.stringify({ items });
  };
  const forward = () => Promise.reject(new KubectlError('', 'forbidden'));
  const kubectl = { words: ['kubectl'], run, forward } as Partial<Kubectl> as Kubectl;
  const tls = { cacert: null, cert: null, key: null, insecureSkipVerify: false };
  const request = { kube: { namespace, selector: null }, tls } as CheckRequest;
  const members = await membersInKubernetes({ kubectl, reads: [], gaps: [] }, request);
  const situation = situationOf(
    { ...members, kubernetes: await gatherKubernetes(kubectl, null) },
    { folder: 'out', command: ['bench', 'monitor', '--kube'], name: null },
  );
  const files = monitoringFiles(situation.setup, shipped);
  const result = assessMonitoring(situation, { folder: 'out', current: [], kept: [] }, shipped.ruleNames);
  return { situation, result, files, read: (path: string): unknown => parse(files.get(path)!) };
}

const three = <T>(make: (n: number) => T) => [1, 2, 3].map(make);

const node = (n: number, nodeInfo: object = {}, role = 'control-plane') => ({
  metadata: { name: `n${n}`, labels: { [`node-role.kubernetes.io/${role}`]: 'true' } },
  status: {
    nodeInfo,
    addresses: [{ type: 'InternalIP', address: `10.0.0.${n}` }],
    conditions: [{ type: 'Ready', status: 'True' }],
  },
});

const pod = (n: number, flags: readonly string[], { hostNetwork = false, labels = {} } = {}) => ({
  metadata: { name: `etcd-${n}`, labels: { app: 'etcd', ...labels } },
  spec: {
    ...{ hostNetwork, nodeName: `n${n}` },
    containers: [{ name: 'etcd', image: 'etcd:3.6.4', command: ['etcd', `--name=n${n}`, ...flags] }],
  },
  status: {
    podIP: `10.0.0.${n}`,
    conditions: [{ type: 'Ready', status: 'True' }],
    containerStatuses: [{ name: 'etcd', ready: true, state: { running: {} } }],
  },
});

const kubeadmPod = (n: number, loopback = '127.0.0.1') =>
  pod(
    n,
    [
      `--listen-metrics-urls=http://${loopback}:2381`,
      `--listen-client-urls=https://10.0.0.${n}:2379`,
      '--cert-file=/etc/kubernetes/pki/etcd/server.crt',
    ],
    { hostNetwork: true, labels: { component: 'etcd' } },
  );

const prometheus = (spec: object, labels = {}) => ({
  metadata: { namespace: 'monitoring', name: 'main', labels },
  spec,
});

describe('bench monitor on a kubeadm cluster', () => {
  it.each([
    { setup: 'it is printed for three members', pods: three((n) => kubeadmPod(n)), hasCommand: true },
    { setup: 'it is omitted for two members', pods: three((n) => kubeadmPod(n)).slice(1), hasCommand: false },
    { setup: 'it is omitted for IPv6', pods: three((n) => kubeadmPod(n, '[::1]')), hasCommand: false },
  ])('prints the command that opens the metrics port only for tested setups: $setup', async ({ pods, hasCommand }) => {
    const { result } = await monitor({ pods });
    expect(stepIn(result, 'open-port').commands !== undefined).toBe(hasCommand);
  });

  it('treats a metrics port that responds as open, despite outdated arguments in the mirror pod', async () => {
    const { result } = await monitor({ pods: three((n) => kubeadmPod(n)) }, null, /etcd-3:2381/);
    expect(result.members.map(({ state }) => state)).toEqual(['closed', 'closed', 'open']);
  });

  it.each([
    { what: 'nothing if the metrics ports are closed', open: /^$/, steps: [] },
    {
      what: 'only how to keep the setting across upgrades if the metrics ports are open',
      open: /:2381/,
      steps: ['keep-on-upgrade'],
    },
  ])('whose members are all scraped already advises $what', async ({ open, steps }) => {
    const { situation } = await monitor({ pods: three((n) => kubeadmPod(n)) }, null, open);
    const setup = { ...situation.setup, kubeadmPatch: { clusterConfiguration: '', resourceVersion: '1' } };
    expect(openingSteps({ ...situation, setup }, []).map(({ id }) => id)).toEqual(steps);
  });

  it('counts a control plane node without a pod as a member that is down, and restarts nothing', async () => {
    const { result } = await monitor({ pods: [kubeadmPod(1), kubeadmPod(2)], nodes: three((n) => node(n)) });
    expect(problemsIn(result)).toContain('members-up n3');
    expect(stepIds(result)).toEqual(['repair-first']);
  });

  const url = 'http://0.0.0.0:2381';
  const configuration = (version: string, etcd: object) =>
    JSON.stringify({ apiVersion: `kubeadm.k8s.io/${version}`, etcd });
  const listener = (value: string) => ({ name: 'listen-metrics-urls', value });
  const quota = { name: 'quota-backend-bytes', value: '1' };

  it.each([
    { what: 'no extraArgs', version: 'v1beta4', before: undefined, after: [listener(url)] },
    { what: 'another flag in extraArgs', version: 'v1beta4', before: [quota], after: [quota, listener(url)] },
    {
      what: 'a metrics listener on localhost',
      version: 'v1beta4',
      before: [listener('http://127.0.0.1:2381'), quota],
      after: [listener(url), quota],
    },
    { what: 'no extraArgs', version: 'v1beta3', before: undefined, after: { 'listen-metrics-urls': url } },
    {
      what: 'another flag in extraArgs',
      version: 'v1beta3',
      before: { metrics: 'basic' },
      after: { metrics: 'basic', 'listen-metrics-urls': url },
    },
  ])('sets listen-metrics-urls in a $version ClusterConfiguration that has $what', ({ version, before, after }) => {
    const patched = withMetricsListener(configuration(version, { local: { extraArgs: before } }), url);
    expect(parse(patched!)).toEqual(parse(configuration(version, { local: { extraArgs: after } })));
  });

  it.each([
    ['is external', { external: {} }],
    ['already serves metrics on all addresses', { local: { extraArgs: [listener('http://[::]:2381')] } }],
  ])('does not patch a ClusterConfiguration whose etcd %s', (_, etcd) => {
    expect(withMetricsListener(configuration('v1beta4', etcd), url)).toBeNull();
  });
});

describe('bench monitor on a distribution without etcd pods', () => {
  const k3s = { kubeletVersion: 'v1.34.3+k3s1' };

  it.each([
    { source: 'docs.k3s.io', nodes: three((n) => node(n, k3s, 'etcd')) },
    { source: 'docs.siderolabs.com', nodes: three((n) => node(n, { osImage: 'Talos (v1.13.0)' })) },
  ])(
    'gives advice from $source marked as untested, and puts the node addresses in the Helm values',
    async ({ source, nodes }) => {
      const ofChart = { metadata: { name: 'kube-etcd' }, spec: { ports: [{ targetPort: 2381 }] } };
      const { result, read } = await monitor({
        ...{ pods: [], nodes, services: [ofChart], servicemonitors: [ofChart] },
        prometheuses: [prometheus({ ruleSelector: {} }, { chart: 'kube-prometheus-stack-97.3.1', release: 'r' })],
      });
      expect(stepIds(result)).toEqual(['open-port', 'helm-values', 'apply', 'dashboards', 'verify']);
      expect(new URL(stepIn(result, 'open-port').untested!.source).host).toBe(source);
      expect(read('values.yaml')).toMatchObject({ kubeEtcd: { endpoints: three((n) => `10.0.0.${n}`) } });
    },
  );

  it('rejects a k3s cluster that uses SQLite', async () => {
    await expect(monitor({ pods: [], nodes: [node(1, k3s)] })).rejects.toMatchObject({ code: 'KUBE_PODS' });
  });
});

describe("bench monitor on an application's own etcd", () => {
  const urls = (scheme: string, n: number) => [
    `--listen-client-urls=${scheme}://0.0.0.0:2379`,
    `--advertise-client-urls=${scheme}://etcd-${n}.etcd.shop.svc:2379`,
  ];

  it('scrapes members by DNS name if they use TLS', async () => {
    const pods = three((n) => pod(n, [...urls('https', n), '--trusted-ca-file=/tls/ca.crt']));
    const { read } = await monitor({ pods }, 'shop');
    const job = {
      static_configs: [{ targets: three((n) => `etcd-${n}.etcd.shop.svc:2379`) }],
      tls_config: { ca_file: 'etcd-tls/ca.crt', key_file: 'etcd-tls/client.key' },
    };
    expect(read('prometheus.yml')).toMatchObject({ scrape_configs: [job] });
  });

  it('writes no static targets for pod addresses, which can change', async () => {
    const pods = three((n) => pod(n, urls('http', n)));
    const { files } = await monitor({ pods }, 'shop');
    expect([files.has('prometheus.yml'), files.has('prometheus-in-cluster.yml')]).toEqual([false, true]);
  });

  it('uses the labels and namespace that Prometheus selects, and warns if Prometheus would ignore a resource kind', async () => {
    const ruleSelector = {
      matchLabels: { team: 'a' },
      matchExpressions: [{ key: 'role', operator: 'In', values: ['on'] }],
    };
    const { result, files, read } = await monitor(
      {
        pods: three((n) => pod(n, urls('http', n))),
        prometheuses: [prometheus({ ruleSelector, ruleNamespaceSelector: { matchLabels: { rules: 'yes' } } })],
        namespaces: [{ metadata: { name: 'rules' } }],
      },
      'shop',
    );
    const metadata = { namespace: 'rules', labels: { team: 'a', role: 'on' } };
    expect(read('kubernetes/rules.yaml')).toMatchObject({ metadata });
    expect(files.has('kubernetes/etcd-monitor.yaml')).toBe(false);
    expect(problemsIn(result)).toContain('operator');
  });
});
