/**
 * Finds etcd in Kubernetes manifests of every workload kind, together with the variables, files and scripts that its
 * pod reads.
 */
import { describe, expect, it } from 'vitest';
import { kindOf, launchesIn, wordsOf } from './yaml-launches.ts';

const container = '{ name: etcd, image: "quay.io/coreos/etcd:v3.5.21", command: [etcd, --name=a] }';

describe('an etcd pod template', () => {
  it.each([
    { kind: 'Pod', spec: `{ containers: [${container}] }` },
    { kind: 'StatefulSet', spec: `{ template: { spec: { containers: [${container}] } } }` },
    { kind: 'DaemonSet', spec: `{ template: { spec: { containers: [${container}] } } }` },
    { kind: 'CronJob', spec: `{ jobTemplate: { spec: { template: { spec: { containers: [${container}] } } } } }` },
  ])('is found in a $kind', async ({ kind, spec }) => {
    const [launch] = await launchesIn(`kind: ${kind}\nmetadata: { name: db }\nspec: ${spec}\n`);
    expect(launch).toMatchObject({ what: `the ${kind} db`, version: 'v3.5.21', ofKubernetes: false });
    expect(wordsOf(launch!)).toEqual(['3: --name=a']);
  });

  it('is found in every YAML document and in every List', async () => {
    const pod = (name: string): string =>
      `{ kind: Pod, metadata: { name: ${name} }, spec: { containers: [${container}] } }`;
    const text = `${pod('a')}\n---\nkind: List\nitems:\n- ${pod('b')}\n- kind: Service\n- ${pod('c')}\n`;
    expect((await launchesIn(text)).map(({ what }) => what)).toEqual(['the Pod a', 'the Pod b', 'the Pod c']);
  });

  it('is found next to an invalid document, which is reported', async () => {
    const [launch] = await launchesIn(
      `{ kind: Pod, spec: { containers: [${container}] } }\n---\nkind: Pod\n  spec: a\n`,
    );
    expect(launch!.unread).toEqual([expect.stringMatching(/^a.yaml: the document at line [34] is invalid YAML/)]);
  });

  it('is not found, and the search terminates, in YAML with circular aliases', async () => {
    expect(await launchesIn('&a\nkind: List\nitems: [*a]\n')).toEqual([]);
    expect(await launchesIn('&a\nkind: Pod\n<<: *a\nspec: *a\n')).toEqual([]);
  });

  it('is found when the pod also has another container', async () => {
    const backup = '{ name: backup, image: quay.io/coreos/etcd, command: [etcdctl, snapshot, save, /d] }';
    const launches = await launchesIn(`kind: Pod\nspec: { containers: [${backup}, ${container}] }\n`);
    expect(launches.map(({ what }) => what)).toEqual(['the Pod without a name, container etcd']);
  });
});

describe('a readiness probe', () => {
  const health = 'httpGet: { path: /health, port: 2379 }';
  const service = (spec: string): string => `kind: Service\nmetadata: { name: kv }\nspec: { ${spec} }\n---\n`;
  it.each([
    {
      label: 'on /health is reported as blocking an ordered StatefulSet until there is a quorum',
      probe: health,
      gate: { isInOrder: true, isHidden: false, line: 11 },
    },
    {
      label: 'that runs etcdctl endpoint health is reported as blocking an ordered StatefulSet',
      probe: 'exec: { command: [sh, -c, "etcdctl endpoint health"] }',
      gate: { isInOrder: true },
    },
    {
      label: 'on /health is reported as blocking ordered pods and hiding them from a headless Service',
      probe: health,
      before: service('clusterIP: None'),
      gate: { isInOrder: true, isHidden: true },
    },
    {
      label: 'on /health is reported as hiding parallel pods from a headless Service',
      probe: health,
      policy: 'Parallel',
      before: service('clusterIP: None'),
      gate: { isInOrder: false, isHidden: true },
    },
    {
      label: 'on /health is harmless with parallel pods and publishNotReadyAddresses',
      probe: health,
      policy: 'Parallel',
      before: service('publishNotReadyAddresses: true'),
      gate: null,
    },
    {
      label: 'on /health is harmless with parallel pods and no Service',
      probe: health,
      policy: 'Parallel',
      gate: null,
    },
    {
      label: 'on /health?serializable=true is harmless, because it needs no quorum',
      probe: 'httpGet: { path: "/health?serializable=true" }',
      gate: null,
    },
    {
      label: 'on a TCP socket is harmless, because it needs no quorum',
      probe: 'tcpSocket: { port: 2379 }',
      gate: null,
    },
    {
      label: 'that runs etcdctl endpoint status is harmless, because it needs no quorum',
      probe: 'exec: { command: [etcdctl, endpoint, status] }',
      gate: null,
    },
  ])('$label', async ({ probe, policy = 'OrderedReady', before = '', gate }) => {
    const text = `kind: StatefulSet
metadata: { name: kv }
spec:
  replicas: 3
  serviceName: kv
  podManagementPolicy: ${policy}
  template:
    spec:
      containers:
        - image: etcd
          readinessProbe: { ${probe} }
`;
    const [launch] = await launchesIn(before + text);
    if (gate === null) expect(launch).not.toHaveProperty('gate');
    else expect(launch).toMatchObject({ gate });
  });
});

describe('the environment variables of a pod', () => {
  it('are expanded as Kubernetes expands them', async () => {
    const [launch] = await launchesIn(`
kind: ConfigMap
metadata: { name: settings }
data: { DATA_DIR: /d, level: warn }
---
kind: StatefulSet
spec:
  template:
    spec:
      containers:
        - image: registry.k8s.io/etcd:3.5.21-0
          command: [etcd]
          args: ['--name=$(POD)', '--data-dir=$$(POD)', '--cors=$(OTHER)']
          envFrom:
            - prefix: ETCD_
              configMapRef: { name: settings }
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: 'http://$(POD).db:2380' }
            - name: ETCD_LOG_LEVEL
              valueFrom: { configMapKeyRef: { name: settings, key: level } }
`);
    expect(wordsOf(launch!)).toEqual([
      '13: --name=$(POD)',
      '13: --data-dir=$(POD)',
      '13: --cors=$(OTHER)',
      '4: ETCD_DATA_DIR=/d',
      '4: ETCD_level=warn',
      '20: ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$(POD).db:2380',
      '4: ETCD_LOG_LEVEL=warn',
    ]);
    expect(launch!.partOf).toBeNull();
  });

  it('make the configuration partial if their ConfigMap is not in the file', async () => {
    const env = 'envFrom: [{ configMapRef: { name: settings } }]';
    const [launch] = await launchesIn(`kind: Pod\nspec: { containers: [{ image: etcd, ${env} }] }\n`);
    expect(launch!.partOf).toBe('the ConfigMap settings');
  });
});

describe('the configuration file of a pod', () => {
  const pod = (volume: string, mount = 'mountPath: /etc/etcd'): string => `
kind: Pod
spec:
  containers:
    - command: [etcd, --config-file, /etc/etcd/etcd.yaml]
      volumeMounts: [{ name: data, mountPath: /etc }, { name: config, ${mount} }]
  volumes: [{ name: config, ${volume} }]
`;
  const map =
    'kind: ConfigMap\nmetadata: { name: settings }\ndata:\n  etcd.yaml: |\n    name: a\n    data-dir: /d\n---';

  it.each([
    { label: 'as a volume', volume: 'configMap: { name: settings }' },
    { label: 'as a projected volume', volume: 'projected: { sources: [{ configMap: { name: settings } }] }' },
    {
      label: 'with a subPath',
      volume: 'configMap: { name: settings }',
      mount: 'mountPath: /etc/etcd/etcd.yaml, subPath: etcd.yaml',
    },
  ])('is read from a ConfigMap that is mounted $label', async ({ volume, mount }) => {
    const [launch] = await launchesIn(map + pod(volume, mount));
    expect(launch!.configFile).toEqual({ text: 'name: a\ndata-dir: /d\n', file: 'a.yaml', line: 5 });
  });

  it('is read from a hostPath volume', async () => {
    const [launch] = await launchesIn(pod('hostPath: { path: /srv/etcd }'), { '/srv/etcd/etcd.yaml': 'name: a\n' });
    expect(launch!.configFile).toEqual({ text: 'name: a\n', file: '/srv/etcd/etcd.yaml', line: 1 });
  });

  it('is reported if it cannot be read', async () => {
    const [launch] = await launchesIn(pod('configMap: { name: settings }'));
    expect(launch).toMatchObject({
      configFile: null,
      unread: ['/etc/etcd/etcd.yaml: no ConfigMap in this file contains it'],
    });
  });
});

describe('the start script of a pod', () => {
  const pod = (command: string): string => `
kind: Pod
spec:
  containers: [{ image: 'etcd:3.6', command: [${command}], volumeMounts: [{ name: run, mountPath: /run }] }]
  volumes: [{ name: run, configMap: { name: scripts } }]
`;
  const map =
    'kind: ConfigMap\nmetadata: { name: scripts }\ndata:\n  start: |\n    set -e\n    exec etcd --name "$1"\n---';

  it.each([['/run/start, a'], ['sh, -o, pipefail, /run/start, a']])(
    'is read from a ConfigMap if the command is [%s]',
    async (command) => {
      const [launch] = await launchesIn(map + pod(command));
      expect(wordsOf(launch!)).toEqual(['6: --name', '6: a']);
    },
  );

  it('makes the configuration partial if it is inside the image', async () => {
    expect(await launchesIn(pod('/start.sh'))).toMatchObject([{ partOf: 'the script /start.sh', version: '3.6' }]);
    expect(await launchesIn(pod('/backup.sh'))).toEqual([]);
  });
});

it('a patch for a pod counts as a partial configuration', async () => {
  const patch = (container: string): string => `kind: Pod\nspec: { containers: [{ name: etcd, ${container} }] }\n`;
  const [launch] = await launchesIn(patch('env: [{ name: ETCD_QUOTA_BACKEND_BYTES, value: "1" }]'));
  expect(launch!.partOf).toBe('the rest of the pod');
  expect(await launchesIn(patch('resources: {}'))).toEqual([]);
});

describe('an etcd manifest', () => {
  const pod = (metadata: string, flag = '--name=a', kind = 'Pod'): string => {
    const spec = `{ containers: [{ command: [etcd, ${flag}] }] }`;
    return `kind: ${kind}\nmetadata: ${metadata}\nspec: ${kind === 'Pod' ? spec : `{ template: { spec: ${spec} } }`}\n`;
  };
  const apiServer = 'kind: Pod\nspec: { containers: [{ image: registry.k8s.io/kube-apiserver:v1.33.0 }] }\n';

  it.each([
    {
      label: 'counts as the Kubernetes control plane if it is the pod etcd in kube-system',
      text: pod('{ name: etcd, namespace: kube-system }'),
      ofKubernetes: true,
    },
    {
      label: 'counts as the Kubernetes control plane if it has the label tier: control-plane',
      text: pod('{ labels: { component: etcd, tier: control-plane } }'),
      ofKubernetes: true,
    },
    {
      label: 'counts as the Kubernetes control plane if it uses certificates in /etc/kubernetes/pki',
      text: pod('{ name: etcd }', '--cert-file=/etc/kubernetes/pki/etcd/server.crt'),
      ofKubernetes: true,
    },
    {
      label: 'counts as the Kubernetes control plane if it is next to a kube-apiserver pod',
      text: `${pod('{ name: etcd }')}---\n${apiServer}`,
      ofKubernetes: true,
    },
    {
      label: 'does not count as the Kubernetes control plane only because the pod is called etcd',
      text: pod('{ name: etcd }'),
      ofKubernetes: false,
    },
    {
      label: 'does not count as the Kubernetes control plane if it is the DaemonSet calico-etcd in kube-system',
      text: pod('{ name: calico-etcd, namespace: kube-system }', '--name=a', 'DaemonSet'),
      ofKubernetes: false,
    },
    {
      label: 'does not count as the Kubernetes control plane if it is a StatefulSet in kube-system',
      text: pod('{ name: db, namespace: kube-system }', '--name=a', 'StatefulSet'),
      ofKubernetes: false,
    },
  ])('$label', async ({ text, ofKubernetes }) => {
    expect((await launchesIn(text))[0]).toMatchObject({ ofKubernetes });
  });
});

describe('a ConfigMap without a pod', () => {
  it("is recognized if it contains etcd's configuration file", async () => {
    const text =
      'kind: ConfigMap\nmetadata: { name: db }\ndata:\n  a: |\n    name: a\n    listen-peer-urls: http://0:2380\n';
    expect((await launchesIn(text))[0]).toMatchObject({ what: 'the ConfigMap db', configFile: { line: 5 } });
  });

  it('is recognized if it contains ETCD variables', async () => {
    const text = 'kind: ConfigMap\nmetadata: { name: db }\ndata:\n  ETCD_INITIAL_CLUSTER_STATE: new\n';
    const [launch] = await launchesIn(text);
    expect(wordsOf(launch!)).toEqual(['4: ETCD_INITIAL_CLUSTER_STATE=new']);
    expect(launch!.partOf).toBe('the pod that reads these variables');
  });
});

it.each([
  {
    label: 'a Kubernetes Service',
    text: 'apiVersion: v1\nkind: Service\n',
    kind: /^a Kubernetes Service: pass the manifest of the etcd pod/,
  },
  {
    label: 'a Helm template',
    text: 'apiVersion: v1\nkind: Pod\n{{- if .Values.a }}\n{{- end }}\n',
    kind: /^a Helm chart's template: .*helm template/,
  },
  { label: 'a template', text: 'kind: Pod\n{% if a %}\nspec: b\n{% endif %}\n', kind: /^a template:/ },
  {
    label: 'invalid YAML',
    text: 'kind: Pod\nspec:\n  containers:\n  - name: a\n   image: b\n',
    kind: /^invalid YAML at line [45] \(.+\): correct/,
  },
  { label: 'Helm values', text: 'image: { tag: v3 }\nreplicaCount: 3\n', kind: /^a Helm chart's values/ },
  { label: 'a workload file', text: 'name: s\nphases: []\n', kind: /^a workload file for `bench run`/ },
])('a file without an etcd configuration is identified in the error as $label', async ({ text, kind }) => {
  expect(await kindOf(text)).toMatch(kind);
});
