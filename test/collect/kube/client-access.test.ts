/** Which Secrets a check reads for each distribution, and how failures of its port-forwards reach the collectors. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Maintenance } from '../../../src/api/methods.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { httpRequest } from '../../../src/client/dial.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { openClientAccess } from '../../../src/collect/kube/client-access.ts';
import type { Credentials } from '../../../src/collect/kube/client-credentials.ts';
import { credentialSourcesOf } from '../../../src/collect/kube/credential-sources.ts';
import type { FoundPod } from '../../../src/collect/kube/etcd-pods.ts';
import { type Kubectl, KubectlError, type Tunnel } from '../../../src/collect/kube/kubectl.ts';
import { PodHost } from '../../../src/collect/kube/pod-host.ts';
import { launchOfPod } from '../../../src/collect/kube/pod-launch.ts';
import type { KubeSession } from '../../../src/collect/kube/session.ts';
import { fromPod } from '../../../src/outputs/kubernetes/objects.ts';
import { TestCa } from '../../tools/certificates.ts';

interface Spec {
  readonly namespace?: string;
  readonly labels?: object;
  readonly flags?: readonly string[];
  readonly env?: readonly object[];
  /** Volumes by their mount path. */
  readonly mounts?: Readonly<Record<string, object>>;
}

async function podOf(spec: Spec, name = 'etcd-0'): Promise<FoundPod> {
  const { namespace = 'shop', labels, flags = [], env, mounts = {} } = spec;
  const scheme = flags.some((flag) => flag.startsWith('--cert-file')) ? 'https' : 'http';
  const container = {
    name: 'etcd',
    image: 'quay.io/coreos/etcd:v3.5.21',
    command: ['etcd', `--advertise-client-urls=${scheme}://${name}.peers:2379,${scheme}://service:2379`, ...flags],
    env,
    volumeMounts: Object.keys(mounts).map((mountPath, i) => ({ name: `v${i}`, mountPath })),
  };
  const object = {
    metadata: { name, namespace, labels },
    spec: { containers: [container], volumes: Object.values(mounts).map((each, i) => ({ name: `v${i}`, ...each })) },
    status: { phase: 'Running', containerStatuses: [{ name: 'etcd', state: { running: {} } }] },
  };
  const launch = await launchOfPod(object, container);
  return { namespace, name, object, container: 'etcd', state: fromPod(object)!, launch };
}

describe('the lookup of client credentials for an etcd pod', async () => {
  const ca = await TestCa.create();
  // Expired, which the check has to report instead of failing.
  const { certPem, keyPem } = await ca.issue({ usage: 'any', validFromDays: -9, validToDays: -1 });
  const files = {
    ...{ 'tls.crt': certPem, 'tls.key': keyPem, 'etcd-client.crt': certPem, 'etcd-client.key': keyPem },
    ...{ 'ca.crt': ca.certPem, 'bundle.crt': ca.certPem, 'ca-bundle.crt': ca.certPem, password: 'hunter2\n' },
  };

  async function open(spec: Spec, given?: Credentials) {
    const requests: string[] = [];
    const run = ([, path = '']: readonly string[]): Promise<string> => {
      const object = path.replace(/^.*namespaces\/[^/]+\/|\?$/g, '');
      requests.push(object);
      if (object.endsWith('/hidden')) return Promise.reject(new KubectlError('forbidden', 'forbidden', 'get secrets'));
      const encode = object.startsWith('secrets/') ? btoa : String;
      const data = Object.fromEntries(Object.entries(files).map(([key, text]) => [key, encode(text)]));
      return Promise.resolve(JSON.stringify({ data }));
    };
    const forward = () => Promise.resolve({ closed: new Promise(() => {}), close() {} });
    const session: KubeSession = { kubectl: { run, forward } as unknown as Kubectl, reads: [], gaps: [] };
    const access = await openClientAccess(session, [await podOf(spec)], given);
    return { access, requests: requests.sort(), gaps: session.gaps };
  }

  const secret = (secretName: string): object => ({ secret: { secretName } });
  const passwordIn = (name: string, key = 'password'): Spec => ({
    env: [{ name: 'ETCD_ROOT_PASSWORD', valueFrom: { secretKeyRef: { name, key } } }],
  });
  const flags = ['--cert-file=/tls/tls.crt', '--key-file=/tls/tls.key', '--trusted-ca-file=/tls/ca.crt'];

  it.each<[string, Spec, readonly string[]]>([
    ['a Secret', passwordIn('etcd'), ['secrets/etcd']],
    ['the spec', { env: [{ name: 'ETCD_ROOT_PASSWORD', value: 'hunter2' }] }, []],
    [
      'a mounted file',
      {
        env: [{ name: 'ETCD_ROOT_PASSWORD_FILE', value: '/secrets/root' }],
        mounts: {
          '/secrets/': {
            projected: { sources: [{ secret: { name: 'a', items: [{ key: 'password', path: 'root' }] } }] },
          },
          '/jwt': secret('etcd-jwt-token'),
        },
      },
      ['secrets/a'],
    ],
  ])("reads root's password from %s", async (_, spec, expected) => {
    const { access, requests } = await open(spec);
    expect(access).toMatchObject({ tls: null, user: { name: 'root', password: 'hunter2' } });
    expect(requests).toEqual(expected);
  });

  it.each<[string, Spec, readonly string[]]>([
    ['Bitnami', { mounts: { '/tls': secret('certs'), '/peer': secret('peer') } }, ['secrets/certs']],
    ['OpenShift', { namespace: 'openshift-etcd' }, ['configmaps/etcd-ca-bundle', 'secrets/etcd-client']],
    [
      'Kamaji',
      { labels: { 'app.kubernetes.io/name': 'kamaji-etcd' }, mounts: { '/tls': secret('k-certs') } },
      ['secrets/k-root-client-certs'],
    ],
    [
      'Kamaji with cert-manager',
      { labels: { 'app.kubernetes.io/name': 'kamaji-etcd' }, mounts: { '/tls': secret('k-server-certs') } },
      ['secrets/k-client-certs', 'secrets/k-server-certs'],
    ],
    [
      'etcd-operator',
      { labels: { controller: 'kv' }, mounts: { '/tls': secret('kv-server-tls') } },
      ['secrets/kv-client-tls', 'secrets/kv-server-tls'],
    ],
    [
      'Gardener',
      { mounts: { '/var/etcd/ssl/client': secret('client'), '/var/etcd/ssl/ca': secret('ca') } },
      ['secrets/ca', 'secrets/client'],
    ],
    [
      'HyperShift',
      { mounts: { '/etc/etcd/tls/client': secret('client'), '/etc/etcd/tls/etcd-ca': { configMap: { name: 'ca' } } } },
      ['configmaps/ca', 'secrets/client'],
    ],
  ])('finds the client certificate where %s stores it', async (name, spec, expected) => {
    const { access, requests } = await open({ flags, ...spec });
    const caPem = name === 'Kamaji' ? null : ca.certPem; // that Secret also has the CA's key
    expect(access?.tls).toEqual({ caPem, certPem, keyPem, serverName: null, insecureSkipVerify: caPem === null });
    expect(access?.endpoints.map(({ url }) => url)).toEqual(['https://etcd-0.peers:2379']);
    expect(requests).toEqual(expected);
  });

  it.each<[string, Spec, readonly string[]]>([
    ['certificates on the node', { flags, mounts: { '/tls': { hostPath: { path: '/etc/kubernetes/pki/etcd' } } } }, []],
    ['a forbidden Secret', passwordIn('hidden'), ['forbidden']],
    ['a missing key', passwordIn('etcd', 'other'), ['not-found']],
    ['a listener that is not on localhost', { flags: ['--listen-client-urls=http://10.0.0.5:2379'] }, ['failed']],
  ])('finds no usable credentials with %s', async (_, spec, reasons) => {
    const { access, gaps } = await open(spec);
    expect([access, gaps.map(({ reason }) => reason)]).toEqual([null, reasons]);
  });

  it.each<[string, readonly string[], boolean]>([
    ['requires a', ['--client-cert-auth'], true],
    ['requires a', ['--client-cert-auth', '--name=a'], true],
    ['requires a', ['--client-cert-auth=1'], true],
    ['requires no', ['--client-cert-auth', '--client-cert-auth=false'], false],
    ['requires no', ['--peer-client-cert-auth'], false],
  ])('concludes that etcd %s client certificate from the flags %j', async (_, given, expected) => {
    expect(credentialSourcesOf(await podOf({ flags: given })).needsCertificate).toBe(expected);
  });

  it('reads no Secret for credentials that the user has given', async () => {
    const tls = { caPem: 'ca', certPem: 'cert', keyPem: 'key', serverName: null, insecureSkipVerify: false };
    const given = { tls, user: { name: 'ops', password: 'secret' } };
    const { access, requests } = await open({ ...passwordIn('etcd'), flags, mounts: { '/tls': secret('tls') } }, given);
    expect(access).toMatchObject(given);
    expect(requests).toEqual([]);
  });
});

describe('a port-forward', () => {
  const refusal =
    'E1226 portforward.go:424] "Unhandled Error" err="an error occurred forwarding 41233 -> 2379: error forwarding port 2379 to pod 5f1c, uid : failed to execute portforward in network namespace \\"host\\": failed to connect to localhost:2379 inside namespace \\"5f1c\\", IPv4: dial tcp4 127.0.0.1:2379: connect: connection refused"\nerror: lost connection to pod';

  /** Like kubectl, it accepts a connection, and then either passes on a response or exits with `error`. */
  async function fakeTunnel(error: string | null): Promise<Tunnel> {
    const server = createServer((socket: Socket) => {
      socket.resume().end(error === null ? 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok' : '');
      if (error !== null) server.close();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const localPorts = new Map([[2379, (server.address() as AddressInfo).port]]);
    return { localPorts, closed: once(server, 'close').then(() => error ?? ''), close: () => void server.close() };
  }

  /** Each kubectl has the next outcome. Returns the response or the error code for each URL. */
  async function request(outcomes: (string | null | KubectlError)[], ...urls: readonly string[]): Promise<unknown[]> {
    const forward = (): Promise<Tunnel> => {
      const [outcome = null] = outcomes.splice(0, 1);
      return outcome instanceof KubectlError ? Promise.reject(outcome) : fakeTunnel(outcome);
    };
    const tunnels = new PodHost({ forward }, [await podOf({}), await podOf({}, 'etcd-1')]);
    onTestFinished(() => tunnels.close());
    const options = { dial: tunnels.host.dial, tls: null, timeoutMs: 5_000, path: '/', bytesMax: 9 };
    const results = [];
    for (const url of urls) {
      const sending = httpRequest(parseEndpoint(url), options).then(({ body }) => body);
      results.push(await sending.catch(({ code }: NodeJS.ErrnoException) => code));
    }
    return results;
  }

  it.each<[string, string | KubectlError, readonly string[]]>([
    ['nothing listens in the pod', refusal, ['ECONNREFUSED', 'ECONNREFUSED']],
    [
      'the pod is not running',
      new KubectlError('unable to forward port because pod is not running. Current status=Pending'),
      ['ECONNREFUSED', 'ECONNREFUSED'],
    ],
    [
      'the kubelet is unreachable',
      new KubectlError('error dialing backend: dial tcp 192.0.2.13:10250: connect: connection refused'),
      ['TUNNEL_FAILED', 'TUNNEL_FAILED'],
    ],
    ['the tunnel is dropped', 'error: lost connection to pod', ['TUNNEL_FAILED', 'ok']],
  ])('reports that %s', async (_, outcome, expected) => {
    expect(await request([outcome], 'etcd-0.peers', 'etcd-0.peers')).toEqual(expected);
  });

  it('is blamed, instead of the member, if it opens too late', async () => {
    const { host } = new PodHost({ forward: () => new Promise(() => {}) }, [await podOf({})]);
    const endpoint = parseEndpoint('etcd-0.peers');
    const scrape = httpRequest(endpoint, { dial: host.dial, tls: null, timeoutMs: 10, path: '/', bytesMax: 9 });
    await expect(scrape).rejects.toMatchObject({ code: 'TUNNEL_FAILED' });
    const channel = { ...defaultChannelSettings, transport: 'wire', dial: host.dial, connectTimeoutMs: 10 } as const;
    const client = new Client({ endpoints: [endpoint], channel, user: null, attemptsMax: 1, timeoutMs: 5_000 });
    onTestFinished(() => client.close());
    await expect(client.unary(Maintenance.Status, {})).rejects.toMatchObject({ kind: 'tunnel' });
  });

  it('is opened only to a port of one specific etcd pod', async () => {
    const results = await request([], 'etcd-1.peers.shop.svc', 'service', 'elsewhere', 'etcd-0.peers:22');
    expect(results).toEqual(['ok', 'TUNNEL_FAILED', 'TUNNEL_FAILED', 'TUNNEL_FAILED']);
  });
});
