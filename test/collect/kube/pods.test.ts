/** Which pods `--kube` checks, and what it collects from them without client credentials. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { dialDirectly } from '../../../src/client/dial.ts';
import { findEtcdPods, type FoundPod } from '../../../src/collect/kube/etcd-pods.ts';
import { gatherPods } from '../../../src/collect/kube/gather-pods.ts';
import { type Kubectl, KubectlError, type Tunnel } from '../../../src/collect/kube/kubectl.ts';
import { flagOf } from '../../../src/collect/kube/pod-launch.ts';
import { PodProber, type PortProbe } from '../../../src/collect/kube/pod-probe.ts';
import { presentedCertificate } from '../../../src/collect/kube/presented-certificate.ts';
import type { KubeSession } from '../../../src/collect/kube/session.ts';
import { TestCa } from '../../tools/certificates.ts';

const startedAt = '2026-12-26T23:12:17Z';
const running = { ready: true, restartCount: 0, containerID: 'containerd://09bf15', state: { running: { startedAt } } };

function pod(name: string, metadata: object, container: object = {}, status: object = running): object {
  return {
    metadata: { name, uid: name, ...metadata },
    spec: { nodeName: name.slice(-3), containers: [{ name: 'etcd', image: 'etcd:3.6.4', ...container }] },
    status: { phase: 'Running', podIP: '10.0.0.1', containerStatuses: [{ name: 'etcd', ...status }] },
  };
}

function replica(set: string, index: number, container: object = {}): object {
  const labels = { app: 'etcd', 'app.kubernetes.io/instance': set, 'controller-revision-hash': set };
  return pod(`${set}-${index}`, { labels, ownerReferences: [{ kind: 'StatefulSet', name: set }] }, container);
}

function kubeadmPod(node: string, options: { limits?: object; flag?: string; status?: object } = {}) {
  const { limits = {}, flag = '--snapshot-count=10000', status = running } = options;
  const metadata = {
    namespace: 'kube-system',
    labels: { component: 'etcd', tier: 'control-plane' },
    annotations: { 'kubernetes.io/config.source': 'file' },
  };
  const command = [
    ...['etcd', `--name=${node}`, `--advertise-client-urls=https://${node}:2379`, flag],
    ...['--listen-metrics-urls=http://127.0.0.1:2381', '--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt'],
  ];
  return pod(`etcd-${node}`, metadata, { command, resources: { limits } }, status);
}

type Responses = Readonly<Record<string, object | string>>;

/** A request gets the response of the first pattern that it matches. */
function sessionWith(responses: Responses): KubeSession & { readonly requests: string[] } {
  const requests: string[] = [];
  const run = (args: readonly string[]): Promise<string> => {
    const request = decodeURIComponent(args.join(' '));
    requests.push(request);
    const response = Object.entries(responses).find(([pattern]) => new RegExp(pattern).test(request))?.[1] ?? [];
    if (response instanceof Error) return Promise.reject(response);
    return Promise.resolve(
      typeof response === 'string' ? response : JSON.stringify({ kind: 'PodList', items: response }),
    );
  };
  return { kubectl: { words: ['kubectl'], run } as unknown as Kubectl, reads: [], gaps: [], requests };
}

function find(pods: readonly object[]): Promise<readonly FoundPod[]> {
  return findEtcdPods(sessionWith({ pods }), { namespace: 'shop', selector: null });
}

const forbidden = (right: string): KubectlError => new KubectlError('forbidden', 'forbidden', right);

describe('the search for etcd pods', () => {
  it('recognizes the StatefulSet of deploy/node', async () => {
    const manifest = readFileSync(new URL('../../../deploy/node/statefulset.yaml', import.meta.url), 'utf8');
    const { spec } = parse(manifest) as { spec: { template: { spec: { containers: object[] } } } };
    const pods = await find([
      replica('bench-node', 1, spec.template.spec.containers[0]),
      replica('web', 0, { name: 'node', image: 'node', args: ['node', '--inspect'] }),
    ]);
    expect(pods.map(({ launch }) => flagOf(launch, 'advertise-client-urls'))).toEqual([
      'http://bench-node-1.bench-node:2379',
    ]);
  });

  it('leaves out jobs, clients, proxies and operators', async () => {
    const others = [
      pod('kv-etcd-pre-upgrade-x', { ownerReferences: [{ kind: 'Job', name: 'job' }] }),
      pod('kv-etcd-client', {}, { command: ['sleep', 'infinity'] }),
      pod('front', {}, { command: ['etcd', 'grpc-proxy', 'start'] }),
      pod('etcd-operator-7d9f', {}, { name: 'manager', image: 'etcd-operator:v0.1' }),
    ];
    const found = await find([replica('kv', 10), ...others, replica('kv', 2)]);
    expect(found.map(({ name }) => name)).toEqual(['kv-2', 'kv-10']);
  });

  it('prints a selector for each of several clusters', async () => {
    await expect(find([replica('a', 0), replica('b', 0)])).rejects.toMatchObject({
      remedy: expect.stringMatching(/--selector \S*instance=a\b.*--selector \S*instance=b\b/) as string,
    });
  });

  it('treats StatefulSets that have the same peers as one cluster', async () => {
    const container = { command: ['etcd', '--initial-cluster=a=http://a-0:2380,b=http://b-0:2380'] };
    expect(await find([replica('a', 0, container), replica('b', 0, container)])).toHaveLength(2);
  });

  it('asks which of the two clusters of kops is meant', async () => {
    const kops = ['main', 'events'].map((cluster) => {
      const container = { name: 'etcd-manager', image: 'registry.k8s.io/etcdadm/etcd-manager-slim:v3.0' };
      return pod(`etcd-manager-${cluster}-i-0a1`, { labels: { 'k8s-app': `etcd-manager-${cluster}` } }, container);
    });
    await expect(
      findEtcdPods(sessionWith({ 'k8s-app': kops }), { namespace: null, selector: null }),
    ).rejects.toMatchObject({
      remedy: expect.stringMatching(/k8s-app=etcd-manager-events.*k8s-app=etcd-manager-main/) as string,
    });
  });

  it.each([
    {
      label: 'does not report a forbidden request in the namespace openshift-etcd',
      denied: 'openshift-etcd',
      gaps: [],
    },
    {
      label: 'reports the missing permission if listing pods in kube-system is forbidden',
      denied: 'pods',
      gaps: [{ evidence: 'pods', right: 'list pods' }],
    },
  ])('$label', async ({ denied, gaps }) => {
    const session = sessionWith({ [denied]: forbidden('list pods') });
    expect(await findEtcdPods(session, { namespace: null, selector: null })).toEqual([]);
    expect(session.gaps).toMatchObject(gaps);
  });

  it('resolves variables from the downward API', async () => {
    const env = [
      { name: 'MY_POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'ETCD_NAME', value: '$(MY_POD_NAME)' },
    ];
    const [found] = await find([replica('kv', 1, { image: 'docker.io/bitnami/etcd:3.5.21', env })]);
    expect(found!.state.memberName).toBe('kv-1');
  });
});

describe('the collector of pod evidence', () => {
  const open: PortProbe = { port: 'open', scrapes: [], health: null, certificates: [] };
  const status =
    '[{"Endpoint":"https://cp1:2379","Status":{"header":{"member_id":1},"dbSize":1,"raftIndex":2,"raftTerm":2}}]';
  const cadvisor = (throttled: number, workingSet: number): string =>
    Object.entries({
      cpu_cfs_periods_total: 1000,
      cpu_cfs_throttled_periods_total: throttled,
      memory_working_set_bytes: workingSet,
    })
      .map(
        ([name, value]) =>
          `container_${name}{container="etcd",id="/kubepods/pod65e4/09bf15",pod="etcd-cp1"} ${value} 1798326894288`,
      )
      .join('\n');

  async function gather(object: object, probe: PortProbe, responses: Responses) {
    const session = sessionWith(responses);
    const gathered = await gatherPods(session, await find([object]), { probes: [probe], isRepeated: false });
    return { ...gathered, execs: session.requests.filter((request) => request.startsWith('exec')) };
  }

  it.each([
    {
      what: 'runs etcdctl in a pod without resource limits',
      limits: {},
      page: forbidden('get nodes/proxy'),
      runs: true,
    },
    {
      what: 'does not run etcdctl in a pod with a CPU limit and unknown usage',
      limits: { cpu: '2' },
      page: forbidden('get nodes/proxy'),
      runs: false,
    },
    {
      what: 'runs etcdctl in a pod with measured headroom',
      limits: { cpu: '2', memory: '1Gi' },
      page: cadvisor(1, 5e7),
      runs: true,
    },
    {
      what: 'does not run etcdctl in a pod that is near its CPU limit',
      limits: { cpu: '1' },
      page: cadvisor(1, 5e7),
      runs: false,
    },
    {
      what: 'does not run etcdctl in a CPU-throttled pod',
      limits: { cpu: '2' },
      page: cadvisor(900, 5e7),
      runs: false,
    },
    {
      what: 'does not run etcdctl in a pod with little free memory',
      limits: { memory: '1Gi' },
      page: cadvisor(0, 1e9),
      runs: false,
    },
  ])('$what', async ({ limits, page, runs }) => {
    const scrapes = [0, 1].map((seconds) => ({
      atMs: seconds * 1e3,
      text: `process_cpu_seconds_total ${seconds * 0.9}`,
    }));
    const { kube, execs } = await gather(
      kubeadmPod('cp1', { limits }),
      { ...open, scrapes },
      {
        cadvisor: page,
        'endpoint status': status,
      },
    );
    expect(execs).toHaveLength(runs ? 2 : 0);
    expect(execs.join()).not.toContain('alarm');
    expect(kube.gaps.some(({ reason }) => reason === 'starved')).toBe(!runs);
  });

  it('keeps the last line of a start script that exits', async () => {
    const status = { restartCount: 3, state: { terminated: { exitCode: 1, reason: 'Error' } } };
    const { kube } = await gather(pod('etcd-0', {}, {}, status), open, {
      '/log': `${startedAt} sh: nslookup: not found\n`,
    });
    expect(kube.pods[0]!.pod.lastExit?.message).toBe('sh: nslookup: not found');
  });

  it.each([
    ['FailedCreate', 'exceeded quota'],
    ['SuccessfulCreate', null],
  ])(
    'reads the StatefulSet of a missing pod, and after a %s event records the creation error %j',
    async (reason, createError) => {
      const object = replica('db', 0, {
        command: ['etcd', '--initial-cluster=db-0=http://db-0:2380,db-1=http://db-1:2380'],
      });
      const { kube } = await gather(object, open, {
        'statefulsets/db': '{"spec":{"replicas":2}}',
        'kind=StatefulSet': [{ reason, message: 'exceeded quota' }],
      });
      expect(kube.statefulSet).toEqual({ name: 'db', replicas: 2, firstOrdinal: 0, createError });
    },
  );

  it('learns of an image pull error from a rejected log request if the mirror pod is stale', async () => {
    const declined = new KubectlError(
      'container "etcd" in pod "etcd-cp1" is waiting to start: trying and failing to pull image',
    );
    const { kube } = await gather(
      kubeadmPod('cp1'),
      { ...open, port: 'refused' },
      { proxy: forbidden('get nodes/proxy'), '/log': declined },
    );
    expect(kube.pods[0]!.pod).toMatchObject({ isRunning: false, reason: 'ErrImagePull' });
  });

  it('keeps the status of the members that respond, although etcdctl fails', async () => {
    const failure = new KubectlError('exit code 1', 'failed', null, { stdout: status, stderr: '' });
    const { kube } = await gather(kubeadmPod('cp1'), open, { 'endpoint status': failure });
    expect(kube.pods[0]!.probe!.etcdctl).toMatchObject([{ kind: 'status', id: '1' }]);
  });

  it('replaces a stale mirror pod with the pod that the kubelet reports', async () => {
    const crashing = { restartCount: 3, state: { waiting: { reason: 'CrashLoopBackOff' } } };
    const onNode = kubeadmPod('cp1', { flag: '--snapshot-cuont=10000', status: crashing });
    const mirror = kubeadmPod('cp1');
    const session = sessionWith({ 'proxy/pods': [onNode], 'component=etcd': [mirror] });
    const listed = await findEtcdPods(session, { namespace: null, selector: null });
    const { pods, kube } = await gatherPods(session, listed, {
      probes: [{ ...open, port: 'refused' }],
      isRepeated: false,
    });
    expect(kube.pods[0]!.pod).toMatchObject({ isRunning: false, reason: 'CrashLoopBackOff', restarts: 3 });
    expect(flagOf(pods[0]!.launch, 'snapshot-cuont')).toBe('10000');
  });

  it('does not trust the limits of a mirror pod that describes an earlier process', async () => {
    const scrapes = [{ atMs: 0, text: `process_start_time_seconds ${Date.parse(startedAt) / 1e3 + 600}` }];
    const { kube, execs } = await gather(
      kubeadmPod('cp1'),
      { ...open, scrapes },
      { proxy: forbidden('get nodes/proxy') },
    );
    expect({ usage: kube.pods[0]!.usage, execs }).toEqual({ usage: null, execs: [] });
    expect(kube.gaps).toContainEqual(expect.objectContaining({ evidence: 'kubelet', right: 'get nodes/proxy' }));
  });
});

describe('the probe of a pod', () => {
  async function listen(server: Server): Promise<number> {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return (server.address() as AddressInfo).port;
  }

  async function sample(port: number, closed: Promise<string>) {
    const tunnel: Tunnel = { localPorts: new Map([[2381, port]]), closed, close() {} };
    const session = sessionWith({});
    const [found] = await find([kubeadmPod('cp1')]);
    const prober = new PodProber({ forward: () => Promise.resolve(tunnel) } as unknown as Kubectl, found!);
    return { ...(await prober.sample(session)), gaps: session.gaps.length };
  }

  it.each([
    { label: 'skips /health, which would write to the Raft log', version: '3.4.37', paths: ['/metrics'], health: null },
    {
      label: 'requests both /metrics and /health',
      version: '3.6.4',
      paths: ['/metrics', '/health'],
      health: { isHealthy: false, reason: 'ALARM NOSPACE' },
    },
  ])('of etcd $version $label', async ({ version, paths, health }) => {
    const requested: unknown[] = [];
    const server = createServer(({ url }, response) => {
      requested.push(url);
      const metrics = `etcd_server_version{server_version="${version}"} 1\n`;
      response.end(url === '/metrics' ? metrics : '{"health":"false","reason":"ALARM NOSPACE"}');
    });
    expect(await sample(await listen(server), new Promise(() => {}))).toMatchObject({ port: 'open', health });
    expect(requested).toEqual(paths);
  });

  it.each([
    {
      label: 'the connection is refused inside the pod',
      stderr:
        'an error occurred forwarding 41745 -> 2381: error forwarding port 2381 to pod 3f1c, uid : failed to execute portforward in network namespace "host": failed to connect to localhost:2381 inside namespace "3f1c", IPv4: dial tcp4 127.0.0.1:2381: connect: connection refused',
      expected: { port: 'refused', gaps: 0 },
    },
    {
      label: 'the port-forward loses its connection',
      stderr: 'error: lost connection to pod',
      expected: { port: 'unknown', gaps: 1 },
    },
    {
      label: 'the kubelet refuses the connection',
      stderr: 'dial tcp 192.0.2.12:10250: connect: connection refused',
      expected: { port: 'unknown', gaps: 1 },
    },
  ])('reports the port as $expected.port if $label', async ({ stderr, expected }) => {
    const port = await listen(createServer().on('connection', (socket) => socket.destroy()));
    expect(await sample(port, Promise.resolve(stderr))).toMatchObject(expected);
  });

  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'reads a certificate without completing the handshake: %s',
    async (maxVersion) => {
      const { certPem: cert, keyPem: key } = await (await TestCa.create()).issue({ commonName: 'cp1' });
      const server = createTlsServer({ cert, key, maxVersion, requestCert: true });
      const aborted = once(server, 'tlsClientError');
      const address = { host: '127.0.0.1', port: await listen(server), socketPath: null };
      expect((await presentedCertificate(address, dialDirectly, 5_000)).subject).toContain('cp1');
      expect((await aborted)[0]).toMatchObject({ code: 'ECONNRESET' });
    },
  );
});
