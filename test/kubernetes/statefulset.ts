/**
 * An application's etcd in the lab: a three-member StatefulSet with Bitnami's labels, TLS and a root password from Secrets.
 * The lab has no DNS, so each pod uses the network of the node that has its volume, and finds its peers through hostAliases.
 */
import { randomUUID } from 'node:crypto';
import { shellLine } from '../../src/base/shell-line.ts';
import { TestCa } from '../tools/certificates.ts';
import { addresses, eventually, kubectl, mustRun, type NodeName, nodes, type RunOptions } from './lab.ts';

export const namespace = 'shop';
export const rootPassword = 'correct-horse-battery';
export const pods = ['etcd-0', 'etcd-1', 'etcd-2'] as const;

const domain = `etcd.${namespace}.svc`;
const labels = { 'app.kubernetes.io/name': 'etcd', 'app.kubernetes.io/component': 'etcd' };
const directory = `/var/lib/${namespace}`;

/** How the pod template differs from the healthy one. */
export interface Variant {
  readonly flags?: readonly string[];
  readonly limits?: { readonly cpu?: string; readonly memory?: string };
  readonly tlsSecret?: 'etcd-tls' | 'etcd-tls-expired';
}

export async function createStatefulSet(): Promise<void> {
  await deleteStatefulSet(); // a lab that is kept may have one from an aborted run
  const ca = await TestCa.create('etcd-ca', { validFromDays: -30, validToDays: 365 });
  const tlsFiles = async (validToDays: number): Promise<Record<string, string>> => {
    const names = { commonName: 'etcd', dnsNames: [`*.${domain}`, 'localhost'], ipAddresses: ['127.0.0.1'] };
    const { certPem, keyPem } = await ca.issue({ ...names, validFromDays: -20, validToDays });
    return { 'ca.crt': ca.certPem, 'tls.crt': certPem, 'tls.key': keyPem };
  };
  const valid = await tlsFiles(365);
  await apply([
    object('v1', 'Namespace', namespace, {}),
    object('v1', 'Secret', 'etcd', { stringData: { 'etcd-root-password': rootPassword } }),
    object('v1', 'Secret', 'etcd-tls', { stringData: valid }),
    object('v1', 'Secret', 'etcd-tls-expired', { stringData: await tlsFiles(-2) }),
    ...pods.map((pod) => volumeOf(pod)),
    await statefulSet({}),
  ]);
  for (const [name, input] of Object.entries(valid))
    await Promise.all(
      nodes.map((node) => mustRun(node, `mkdir -p ${directory} && cat >${directory}/${name}`, { input })),
    );
  await eventually(() => etcdctl(['user', 'add', `root:${rootPassword}`]));
  await etcdctl(['auth', 'enable']);
}

export async function deleteStatefulSet(): Promise<void> {
  await kubectl('cp1', ['delete', '--ignore-not-found', 'namespace', namespace]);
  await kubectl('cp1', ['delete', '--ignore-not-found', 'pv', ...pods.map((pod) => `${namespace}-${pod}`)]);
  await Promise.all(nodes.map((node) => mustRun(node, `rm -rf ${directory}`)));
}

/** Recreates only these pods from the changed template. */
export async function redeploy(names: readonly string[], variant: Variant): Promise<void> {
  await apply([await statefulSet(variant)]);
  await kubectl('cp1', ['delete', '-n', namespace, 'pod', ...names]);
}

/** Deletes the pod, its claim and its volume. The new pod is pending until `provideVolume`. */
export async function deleteClaim(pod: string, variant: Variant = {}): Promise<void> {
  await apply([await statefulSet(variant)]);
  await kubectl('cp1', ['delete', '-n', namespace, `pvc/data-${pod}`, `pod/${pod}`, `pv/${namespace}-${pod}`]);
}

export async function provideVolume(pod: string): Promise<void> {
  await apply([volumeOf(pod, randomUUID())]);
}

/** Talks to the member on a node as root. */
export function etcdctl(args: readonly string[], options?: RunOptions, node: NodeName = 'cp1'): Promise<string> {
  const tls = [`--cacert=${directory}/ca.crt`, `--cert=${directory}/tls.crt`, `--key=${directory}/tls.key`];
  const connection = ['--endpoints=https://127.0.0.1:12379', ...tls, `--user=root:${rootPassword}`];
  return mustRun(node, shellLine(['etcdctl', ...connection, ...args]), options);
}

/** `endpoint status --cluster` would fail, because the nodes cannot resolve the members' names. */
export async function waitForMembers(): Promise<void> {
  for (const node of nodes) await eventually(() => etcdctl(['get', 'key'], {}, node));
}

/** The metrics of etcd-0. */
export function scrape(): Promise<string> {
  const tls = `--cacert ${directory}/ca.crt --cert ${directory}/tls.crt --key ${directory}/tls.key`;
  return mustRun('cp1', `curl -fsS ${tls} https://127.0.0.1:12379/metrics`);
}

function apply(items: readonly object[]): Promise<string> {
  return kubectl('cp1', ['apply', '--validate=false', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
}

function object(apiVersion: string, kind: string, name: string, fields: object): object {
  return { apiVersion, kind, metadata: { name, namespace }, ...fields };
}

const storage = { accessModes: ['ReadWriteOnce'], storageClassName: '' };

function volumeOf(pod: string, folder = 'data'): object {
  const index = pods.findIndex((each) => each === pod);
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [nodes[index]] };
  return object('v1', 'PersistentVolume', `${namespace}-${pod}`, {
    spec: {
      ...storage,
      capacity: { storage: '1Gi' },
      claimRef: { namespace, name: `data-${pod}` },
      hostPath: { path: `${directory}/${folder}`, type: 'DirectoryOrCreate' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
    },
  });
}

async function statefulSet({ flags = [], limits = {}, tlsSecret = 'etcd-tls' }: Variant): Promise<object> {
  const imageOfControlPlane = ['get', '-n', 'kube-system', 'pod/etcd-cp1', '-o=jsonpath={.spec.containers[0].image}'];
  const variables = {
    ETCD_NAME: '$(MY_POD_NAME)',
    ETCD_DATA_DIR: '/bitnami/etcd/data',
    ETCD_ADVERTISE_CLIENT_URLS: `https://$(MY_POD_NAME).${domain}:12379`,
    ETCD_LISTEN_CLIENT_URLS: 'https://0.0.0.0:12379',
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://$(MY_POD_NAME).${domain}:12380`,
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:12380',
    ETCD_INITIAL_CLUSTER: pods.map((pod) => `${pod}=http://${pod}.${domain}:12380`).join(),
    ETCD_AUTO_COMPACTION_RETENTION: '1h',
    ETCD_CLIENT_CERT_AUTH: 'true',
    ETCD_CERT_FILE: '/certs/tls.crt',
    ETCD_KEY_FILE: '/certs/tls.key',
    ETCD_TRUSTED_CA_FILE: '/certs/ca.crt',
  };
  const container = {
    name: 'etcd',
    image: await kubectl('cp1', imageOfControlPlane),
    command: ['etcd', ...flags],
    env: [
      { name: 'MY_POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'ETCD_ROOT_PASSWORD', valueFrom: { secretKeyRef: { name: 'etcd', key: 'etcd-root-password' } } },
      ...Object.entries(variables).map(([name, value]) => ({ name, value })),
    ],
    resources: { limits },
    volumeMounts: [
      { name: 'data', mountPath: '/bitnami/etcd' },
      { name: 'certs', mountPath: '/certs' },
    ],
  };
  const pod = {
    hostNetwork: true,
    hostAliases: pods.map((name, i) => ({ ip: addresses[nodes[i]!], hostnames: [`${name}.${domain}`] })),
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 2,
    containers: [container],
    volumes: [{ name: 'certs', secret: { secretName: tlsSecret } }],
  };
  const claim = { metadata: { name: 'data' }, spec: { ...storage, resources: { requests: { storage: '1Gi' } } } };
  return object('apps/v1', 'StatefulSet', 'etcd', {
    spec: {
      serviceName: 'etcd',
      replicas: pods.length,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: pod },
      volumeClaimTemplates: [claim],
    },
  });
}
