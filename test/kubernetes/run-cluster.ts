/** What a managed cluster has and the lab lacks: volumes, a provisioner, OpenShift's user IDs and a registry. */
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { checkoutOn, kubectl, mustRun, nodes, start } from './lab.ts';

export const apply = (items: object[]) =>
  kubectl('cp1', ['apply', '-f', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
export const onNodes = (script: string) => Promise.all(nodes.map((node) => mustRun(node, script)));

const labels = { test: 'run' };

export function storageClass(name: string, fields: object): object {
  return { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name, labels }, ...fields };
}

export function volumeOf(node: string, storageClassName: string) {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${storageClassName}-${node}`, labels },
    spec: {
      ...{ storageClassName, accessModes: ['ReadWriteOnce'], capacity: { storage: '10Gi' } },
      local: { path: `/mnt/${storageClassName}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

export const provisioner = 'csi.example.com';

interface ClaimOrVolume {
  readonly kind: string;
  readonly metadata: Record<'name' | 'namespace' | 'uid', string>;
  readonly spec: { readonly storageClassName: string };
  readonly status: { readonly phase: string };
}

/** Until the test ends, creates and deletes volumes as a CSI provisioner does for Immediate binding. Each node is a zone. */
export function startProvisioner(): void {
  const stop = new AbortController();
  const running = (async () => {
    for (; !stop.signal.aborted; await sleep(4_000)) {
      const { items } = JSON.parse(await kubectl('cp1', ['get', 'pvc,pv', '-A', '-o=json'])) as {
        items: ClaimOrVolume[];
      };
      const pending = items.filter(({ kind, status }) => kind.endsWith('Claim') && status.phase === 'Pending');
      const released = items.flatMap(({ metadata, status }) => (status.phase === 'Released' ? metadata.name : []));
      if (pending.length > 0) await apply(pending.map(provisionedVolume));
      if (released.length > 0) await kubectl('cp1', ['delete', 'pv', ...released]);
    }
  })();
  onTestFinished(() => {
    stop.abort();
    return running;
  });
}

/** The zone is a hash of the claim's last word but one, plus its final number (kubernetes-csi/external-provisioner). */
function provisionedVolume({ metadata: { name, namespace, uid }, spec }: ClaimOrVolume): object {
  const [, hashed = name, ordinal = 0] = /([^-]+)-(\d+)$/.exec(name) ?? [];
  const zone = Buffer.from(hashed).reduce((sum, byte) => sum + byte, Number(ordinal)) % nodes.length;
  const volume = volumeOf(nodes[zone]!, spec.storageClassName);
  return {
    ...volume,
    metadata: { name: `pvc-${uid}`, labels, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
    spec: { ...volume.spec, claimRef: { name, namespace, uid }, persistentVolumeReclaimPolicy: 'Delete' },
  };
}

export const userId = 1_000_630_000;
const groupId = 1_000_640_000;

/** A namespace that enforces the restricted standard, and admits only the IDs that OpenShift's restricted-v2 would. */
export function restrictedNamespace(name: string): object[] {
  const annotations = {
    'openshift.io/sa.scc.uid-range': `${userId}/10000`,
    'openshift.io/sa.scc.supplemental-groups': `${groupId}/10000`,
  };
  const validations = [
    {
      expression: `object.spec.containers.map(c, c.securityContext.?runAsUser.orValue(object.spec.securityContext.runAsUser))
        .all(id, id >= ${userId} && id < ${userId + 10_000})`,
      message: `runAsUser: must be in the ranges: [${userId}, ${userId + 9_999}]`,
    },
    { expression: `object.spec.securityContext.fsGroup == ${groupId}`, message: 'fsGroup: not an allowed group' },
  ];
  const matchConstraints = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
    resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
  };
  const policy = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'user-ids', labels } };
  const enforced = { ...labels, 'pod-security.kubernetes.io/enforce': 'restricted' };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name, annotations, labels: enforced } },
    { ...policy, kind: 'ValidatingAdmissionPolicy', spec: { matchConstraints, validations } },
    {
      ...policy,
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: 'user-ids', validationActions: ['Deny'] },
    },
  ];
}

/** Until the test ends, each node has a registry that responds with this status. Returns an image in it. */
export async function failingRegistry(status: number): Promise<string> {
  const server = `http.createServer((_, response) => response.writeHead(${status}).end()).listen(5000, "127.0.0.1", () => console.log("up"))`;
  await Promise.all(nodes.map((node) => start(node, `${checkoutOn(node)}/../node -e '${server}'`).waitFor(/^up/)));
  return `127.0.0.1:5000/node:${status}`;
}

/** Gives a new ServiceAccount that role in namespace bench. Returns the prefix for its commands on the laptop. */
export async function loginAs(role: string): Promise<string> {
  await mustRun(
    'laptop',
    `kubectl -n bench create serviceaccount ${role}
     kubectl -n bench create rolebinding ${role} --clusterrole=${role} --serviceaccount=bench:${role}
     token=$(kubectl -n bench create token ${role}); kubectl config view --raw >/tmp/${role}; export KUBECONFIG=/tmp/${role}
     kubectl config set-credentials ${role} --token=$token; kubectl config set-context --current --user=${role}`,
  );
  return `KUBECONFIG=/tmp/${role}`;
}
