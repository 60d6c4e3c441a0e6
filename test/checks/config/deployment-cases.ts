/** Deployments whose parts contradict each other, after mistakes that operators report, and correct ones that are widely used. */

export interface DeploymentCase {
  readonly what: string;
  readonly path: string;
  readonly text: string;
  /** The first finding of the report: its status and check, and a word of its evidence. */
  readonly first: readonly [status: 'skip' | 'warn' | 'fail', id: string, word: string];
}

const kubeadm = `apiVersion: v1
kind: Pod
metadata: { name: etcd, namespace: kube-system }
spec:
  hostNetwork: true
  containers:
    - name: etcd
      image: registry.k8s.io/etcd:3.5.21-0
      command:
        - etcd
        - --advertise-client-urls=https://10.0.0.5:2379
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --client-cert-auth=true
        - --data-dir=/var/lib/etcd
        - --initial-advertise-peer-urls=https://10.0.0.5:2380
        - --initial-cluster=cp1=https://10.0.0.5:2380
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.5:2379
        - --listen-metrics-urls=http://127.0.0.1:2381
        - --listen-peer-urls=https://10.0.0.5:2380
        - --name=cp1
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-client-cert-auth=true
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
      ports: [{ containerPort: 2381, name: probe-port }]
      livenessProbe:
        failureThreshold: 8
        httpGet: { host: 127.0.0.1, path: /livez, port: probe-port, scheme: HTTP }
      readinessProbe:
        periodSeconds: 1
        httpGet: { host: 127.0.0.1, path: /readyz, port: 2381, scheme: HTTP }
      resources: { requests: { cpu: 100m, memory: 100Mi } }
      volumeMounts:
        - { mountPath: /var/lib/etcd, name: etcd-data }
        - { mountPath: /etc/kubernetes/pki/etcd, name: etcd-certs }
  volumes:
    - { name: etcd-certs, hostPath: { path: /etc/kubernetes/pki/etcd } }
    - { name: etcd-data, hostPath: { path: /var/lib/etcd } }
`;

/** After etcd's guide to StatefulSets. */
const statefulSet = `apiVersion: v1
kind: Service
metadata: { name: etcd, namespace: kv }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: etcd }
---
apiVersion: v1
kind: Service
metadata: { name: client, namespace: kv }
spec: { selector: { app: etcd }, ports: [{ port: 2379, targetPort: 2379 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd, namespace: kv }
spec:
  serviceName: etcd
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: etcd } }
  template:
    metadata: { labels: { app: etcd } }
    spec:
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.6.0
          command: [/usr/local/bin/etcd]
          args:
            - --name=$(HOSTNAME)
            - --data-dir=/data
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(HOSTNAME).etcd:2379
            - --initial-advertise-peer-urls=http://$(HOSTNAME).etcd:2380
            - --initial-cluster-state=new
            - --initial-cluster=etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
            - --listen-metrics-urls=http://0.0.0.0:8080
          env:
            - { name: HOSTNAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          readinessProbe: { httpGet: { path: /readyz, port: 8080 }, periodSeconds: 5, failureThreshold: 30 }
          livenessProbe: { httpGet: { path: /livez, port: 8080 } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { resources: { requests: { storage: 4Gi } } }
`;

const service = (n: number): string => `  etcd${n}:
    image: quay.io/coreos/etcd:v3.5.21
    command: >
      etcd --name etcd${n} --data-dir /data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd${n}:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://etcd${n}:2380 --initial-cluster-state new
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ports: ['${n}2379:2379']
    volumes: ['./data${n}:/data']
    healthcheck: { test: [CMD, etcdctl, endpoint, health] }
`;
const compose = `services:\n${[1, 2, 3].map(service).join('')}`;

const milvus = `services:
  etcd:
    image: quay.io/coreos/etcd:v3.5.18
    environment: [ETCD_AUTO_COMPACTION_MODE=revision, ETCD_AUTO_COMPACTION_RETENTION=1000, ETCD_QUOTA_BACKEND_BYTES=4294967296]
    volumes: ['\${DOCKER_VOLUME_DIRECTORY:-.}/volumes/etcd:/etcd']
    command: etcd -advertise-client-urls=http://127.0.0.1:2379 -listen-client-urls http://0.0.0.0:2379 --data-dir /etcd
    healthcheck: { test: [CMD, etcdctl, endpoint, health], interval: 30s }
`;

const bitnami = `services:
  etcd:
    image: bitnami/etcd:3.5
    environment: [ALLOW_NONE_AUTHENTICATION=yes, ETCD_ADVERTISE_CLIENT_URLS=http://etcd:2379]
    ports: ['2379:2379', '2380:2380']
    volumes: ['etcd_data:/bitnami/etcd']
`;

const bitnamiChart = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv-etcd, namespace: default }
spec:
  replicas: 3
  serviceName: kv-etcd-headless
  podManagementPolicy: Parallel
  template:
    spec:
      securityContext: { fsGroup: 1001 }
      containers:
        - name: etcd
          image: docker.io/bitnami/etcd:3.5.21-debian-12-r0
          securityContext: { runAsUser: 1001, readOnlyRootFilesystem: true }
          env:
            - { name: MY_POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: ETCD_NAME, value: $(MY_POD_NAME) }
            - { name: ALLOW_NONE_AUTHENTICATION, value: 'no' }
            - { name: ETCD_ROOT_PASSWORD, valueFrom: { secretKeyRef: { name: kv-etcd, key: etcd-root-password } } }
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(MY_POD_NAME).kv-etcd-headless.default.svc.cluster.local:2379,http://kv-etcd.default.svc.cluster.local:2379
            - { name: ETCD_LISTEN_CLIENT_URLS, value: 'http://0.0.0.0:2379' }
            - { name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: 'http://$(MY_POD_NAME).kv-etcd-headless.default.svc.cluster.local:2380' }
            - { name: ETCD_LISTEN_PEER_URLS, value: 'http://0.0.0.0:2380' }
            - name: ETCD_INITIAL_CLUSTER
              value: ${[0, 1, 2].map((n) => `kv-etcd-${n}=http://kv-etcd-${n}.kv-etcd-headless.default.svc.cluster.local:2380`).join()}
          resources: { limits: { cpu: 375m, memory: 384Mi } }
          livenessProbe: { httpGet: { port: 2379, path: /livez, scheme: HTTP }, periodSeconds: 30, failureThreshold: 5 }
          readinessProbe: { exec: { command: [/opt/bitnami/scripts/etcd/healthcheck.sh] } }
          volumeMounts: [{ name: data, mountPath: /bitnami/etcd }]
  volumeClaimTemplates: [{ metadata: { name: data }, spec: { resources: { requests: { storage: 8Gi } } } }]
`;

const unit = `[Service]
Type=notify
User=etcd
LimitNOFILE=40000
ExecStart=/usr/local/bin/etcd --name s1 --data-dir /var/lib/etcd \\
  --cert-file /etc/etcd/s1.pem --key-file /etc/etcd/s1-key.pem --client-cert-auth --trusted-ca-file /etc/etcd/ca.pem \\
  --peer-cert-file /etc/etcd/s1.pem --peer-key-file /etc/etcd/s1-key.pem --peer-trusted-ca-file /etc/etcd/ca.pem \\
  --listen-client-urls https://10.0.0.1:2379,https://127.0.0.1:2379 --advertise-client-urls https://10.0.0.1:2379 \\
  --listen-peer-urls https://10.0.0.1:2380 --initial-advertise-peer-urls https://10.0.0.1:2380 \\
  --initial-cluster s1=https://10.0.0.1:2380,s2=https://10.0.0.2:2380,s3=https://10.0.0.3:2380
`;

/** After etcd's guide to containers. */
const dockerRun = `#!/bin/sh
docker run -p 2379:2379 -p 2380:2380 --volume=/var/lib/etcd:/etcd-data --name etcd gcr.io/etcd-development/etcd:v3.5.21 \\
  /usr/local/bin/etcd --data-dir=/etcd-data --name n1 \\
  --initial-advertise-peer-urls http://10.20.30.1:2380 --listen-peer-urls http://0.0.0.0:2380 \\
  --advertise-client-urls http://10.20.30.1:2379 --listen-client-urls http://0.0.0.0:2379 \\
  --initial-cluster n1=http://10.20.30.1:2380,n2=http://10.20.30.2:2380,n3=http://10.20.30.3:2380
`;

const variables = `ETCD_NAME=a
ETCD_LISTEN_CLIENT_URLS=http://10.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://10.0.0.1:2379
ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.1:2380
ETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380
`;

const behindNat = `name: a
listen-client-urls: http://10.0.0.1:2379
advertise-client-urls: http://203.0.113.7:2379
`;

const helmValues = `etcd:
  replicaCount: 3
  autoCompactionMode: revision
  autoCompactionRetention: '1000'
  persistence: { enabled: true, size: 8Gi }
`;

const talosPatch = `- op: add
  path: /cluster/etcd/extraArgs
  value: { listen-metrics-urls: 'http://0.0.0.0:2381' }
`;

/** By the name of the file. */
export const correctDeployments = {
  'kubeadm.yaml': kubeadm,
  'statefulset.yaml': statefulSet,
  'compose.yaml': compose,
  'milvus.yaml': milvus,
  'bitnami.yaml': bitnami,
  'chart.yaml': bitnamiChart,
  'etcd.service': unit,
  'run.sh': dockerRun,
  'etcd.env': variables,
  'nat.yaml': behindNat,
  'values.yaml': helmValues,
  'talos.yaml': talosPatch,
};

type Edit = readonly [from: string | RegExp, to: string];
type Row = readonly [what: string, first: `${'skip' | 'warn' | 'fail'} ${string} ${string}`, ...edits: Edit[]];

function broken(path: keyof typeof correctDeployments, rows: readonly Row[]): readonly DeploymentCase[] {
  return rows.map(([what, first, ...edits]) => ({
    what: `${path}: ${what}`,
    path,
    text: edits.reduce((text, [from, to]) => text.replace(from, () => to), correctDeployments[path]),
    first: first.split(' ') as unknown as DeploymentCase['first'],
  }));
}

const limits = (text: string): Edit => ['requests: { cpu: 100m, memory: 100Mi }', `limits: { ${text} }`];
const directive = (text: string): Edit => ['User=etcd', `User=etcd\n${text}`];
const inSecondService = (text: string): Edit => ['  etcd2:\n', `  etcd2:\n    ${text}\n`];

// prettier-ignore
export const brokenDeployments: readonly DeploymentCase[] = [
  ...broken('kubeadm.yaml', [
    ['a very long election timeout', 'warn unusual-values 50000', ['--name=cp1', '--name=cp1\n        - --election-timeout=50000']],
    ['a tab in the YAML indentation', 'fail valid-file YAML', ['  hostNetwork', '\thostNetwork']],
    ['a misspelt volume name in a mount', 'fail valid-file etcd-dta', ['name: etcd-data }', 'name: etcd-dta }']],
    ['an undefined port name', 'fail valid-file probe-port', ['name: probe-port', 'name: metrics']],
    ["probes at the node's address, with metrics served on localhost only", 'fail probes 127.0.0.1:2381', [/host: 127.0.0.1, /g, '']],
    ['probes on the metrics port, with no metrics listener', 'fail probes 2381', [/.*listen-metrics.*\n/, '']],
    ['an HTTP probe on the TLS port', 'fail probes https://127.0.0.1:2379', ['port: probe-port', 'port: 2379']],
    ['a probe on a port that requires a client certificate', 'fail probes client-cert-auth', ['probe-port, scheme: HTTP', '2379, scheme: HTTPS']],
    ['/livez on an old version', 'fail probes 3.5.9', ['3.5.21', '3.5.9']],
    ['a restored data directory without a mount', 'warn data-volume /var/lib/restored', ['dir=/var/lib/etcd', 'dir=/var/lib/restored']],
    ['a read-only data directory', 'fail paths read-only', ['name: etcd-data }', 'name: etcd-data, readOnly: true }']],
    ['a certificate outside the mounts', 'fail paths /etc/ssl/ca.crt', [/pki.etcd.ca.crt\n(?= +ports)/, '../ssl/ca.crt\n'], ['kubernetes/../', '']],
    ['a flag indented too far', 'warn ignored-settings --snapshot-count', ['dir=/var/lib/etcd', 'dir=/var/lib/etcd\n          - --snapshot-count=10000']],
    ['a CPU limit', 'warn resource-limits 50m', limits('cpu: 50m')],
    ['a memory limit of 512m (millibytes)', 'fail resource-limits unit', limits('memory: 512m')],
    ['metrics on the client port', 'fail listeners 0.0.0.0:2379', ['http://127.0.0.1:2381', 'http://0.0.0.0:2379']],
  ]),
  ...broken('statefulset.yaml', [
    ['invalid YAML in one of several documents', 'fail valid-file YAML', ['  clusterIP', '\tclusterIP']],
    ['an unquoted number as the value of an environment variable', 'fail valid-file ETCD_SNAPSHOT_COUNT', ['env:', 'env:\n            - { name: ETCD_SNAPSHOT_COUNT, value: 10000 }']],
    ['a selector that does not match the pod template', 'fail valid-file selector', ['matchLabels: { app: etcd }', 'matchLabels: { app: kv }']],
    ['a shell in a distroless image', 'fail image distroless', ['[/usr/local/bin/etcd]', `[/bin/sh, -c, 'exec etcd "$@"', etcd]`]],
    ['a serviceName that does not match the peer URLs', 'fail peer-urls etcd-headless', ['serviceName: etcd', 'serviceName: etcd-headless']],
    ['a headless Service whose name does not match serviceName', 'fail peer-urls peers', ['name: etcd, namespace', 'name: peers, namespace']],
    ['a Service whose selector does not match the pods', 'fail peer-urls selector', ['selector: { app: etcd }', 'selector: { app: kv }']],
    ['peer URLs in the wrong namespace', 'fail peer-urls kv', [/\.etcd:/g, '.etcd.default.svc:']],
    ['bare pod names in the peer URLs', 'warn peer-urls etcd-1', [/\.etcd:/g, ':']],
    ['a peer Service that is not headless', 'warn peer-urls headless', ['  clusterIP: None\n', '']],
    ['the same member name for all replicas', 'fail peer-urls etcd-0', [/\$\(HOSTNAME\)/g, 'etcd-0'], [/ +env:\n.*\n/, '']],
    ['initial-cluster-state=existing on all replicas', 'warn peer-urls existing', ['state=new', 'state=existing']],
    ['a wrong targetPort', 'warn listeners 4001', ['targetPort: 2379', 'targetPort: 4001']],
    ['a probe on /healthz, which etcd does not serve', 'fail probes /healthz', ['/livez', '/healthz']],
    ['a liveness probe that needs a quorum', 'warn probes quorum', ['/livez', '/health']],
    ['a liveness probe that restarts the pod after one failure', 'warn probes 5', ['/livez, port: 8080 }', '/livez, port: 8080 }, periodSeconds: 5, failureThreshold: 1']],
    ['a non-root user without an fsGroup', 'warn volume-owner 1000', ['      containers:', '      securityContext: { runAsUser: 1000 }\n      containers:']],
    ['an NFS storage class', 'warn paths /data', ['spec: { resources', 'spec: { storageClassName: nfs-client, resources']],
    ['a volume smaller than the quota', 'warn resource-limits quota', ['args:', 'args:\n            - --quota-backend-bytes=8589934592']],
  ]),
  ...broken('compose.yaml', [
    ['wrong indentation', 'fail valid-file YAML', ['    ports', '   ports']],
    ['two members that publish the same host port', 'fail distinct-members 12379', ['22379:', '12379:']],
    ['two members that share a data directory', 'fail distinct-members data1', ['./data2', './data1']],
    ['two members with the same name', 'fail distinct-members etcd1', ['--name etcd2', '--name etcd1'], ['urls http://etcd2:2380', 'urls http://etcd1:2380']],
    ['members on separate networks', 'fail distinct-members network', inSecondService('networks: [back]')],
    ['initial-cluster-state=existing on all services', 'warn distinct-members existing', [/state new/g, 'state existing']],
    ['a service whose name does not match its peer URL', 'warn peer-urls etcd3', ['  etcd3:', '  etcd-3:']],
    ['client ports as peer URLs', 'fail listeners listen-client-urls', [/(?<=etcd\d):2380/g, ':2379']],
    ['a health check that needs curl, which the image lacks', 'fail probes curl', ['etcdctl, endpoint, health', "curl, -f, 'http://localhost:2379/health'"]],
    ['a health check that needs a shell, which the image lacks', 'fail probes sh', ['[CMD, etcdctl, endpoint, health]', 'etcdctl endpoint health']],
    ['a health check at the host port', 'fail probes 12379', ['etcdctl,', "etcdctl, '--endpoints=localhost:12379',"]],
    ['a small memory limit', 'warn resource-limits 128', inSecondService('mem_limit: 128m')],
  ]),
  ...broken('bitnami.yaml', [
    ['no root password', 'fail image ETCD_ROOT_PASSWORD', ['ALLOW_NONE_AUTHENTICATION=yes, ', '']],
    ['a client in another container that connects to localhost', 'warn listeners app', [/$/, "  app: { image: app, environment: { ETCD_ENDPOINTS: 'localhost:2379' } }\n"]],
    ['literal quotes around a URL in the environment list', 'fail listen-urls quotes', ['=http://etcd:2379', '="http://etcd:2379"']],
    ['a bind mount that the non-root user may be unable to write to', 'warn volume-owner 1001', ['etcd_data', './data']],
  ]),
  ...broken('milvus.yaml', [['a quota given in MiB instead of bytes', 'fail value-units 4096', ['4294967296', '4096']]]),
  ...broken('etcd.service', [
    ['Type=forking', 'fail service-unit forking', ['notify', 'forking']],
    ['WatchdogSec, which etcd does not support', 'fail service-unit WatchdogSec', directive('WatchdogSec=30')],
    ['a short start timeout', 'warn service-unit 10', directive('TimeoutStartSec=10s')],
    ['ProtectSystem=strict', 'fail paths /var/lib/etcd', directive('ProtectSystem=strict')],
    ['no data directory', 'warn paths WorkingDirectory', [' --data-dir /var/lib/etcd', '']],
    ['data in /tmp', 'warn paths /tmp/etcd', ['/var/lib/etcd', '/tmp/etcd']],
    ['a low LimitNOFILE', 'warn resource-limits 1,024', ['40000', '1024']],
    ['an http peer listener that is advertised as https', 'fail listeners TLS', ['listen-peer-urls https', 'listen-peer-urls http']],
    ['a peer without TLS', 'warn peer-urls s3', ['s3=https', 's3=http']],
    ['certificates with http URLs', 'warn tls-settings ignored', [/https(?=:..[\d.]+:2379)/g, 'http']],
    ['no CA for peers', 'warn tls-settings peer-trusted-ca-file', [' --peer-trusted-ca-file /etc/etcd/ca.pem', '']],
    ['swapped certificate and key files', 'warn tls-settings s1-key.pem', ['s1.pem --key-file /etc/etcd/s1-key', 's1-key.pem --key-file /etc/etcd/s1']],
  ]),
  ...broken('run.sh', [
    ["a container that listens on the host's address", 'fail listeners 10.20.30.1', [/0\.0\.0\.0/g, '10.20.30.1']],
    ['an unpublished peer port', 'warn listeners publish', [' -p 2380:2380', '']],
  ]),
  ...broken('etcd.env', [
    ['a client listener on localhost, advertised at another address', 'warn listeners 127.0.0.1', ['10.0.0.1:2379', '127.0.0.1:2379']],
    ["a peer listener on another member's address", 'warn listeners 10.0.0.2', ['10.0.0.1:2380', '10.0.0.2:2380']],
    ['listeners on 0.0.0.0 and on a specific address with the same port', 'fail listeners 0.0.0.0', ['CLIENT_URLS=', 'CLIENT_URLS=http://0.0.0.0:2379,']],
    ['a client port in ETCD_INITIAL_CLUSTER', 'warn peer-urls 10.0.0.3:2379', ['10.0.0.3:2380', '10.0.0.3:2379']],
    ['the same name for all three members', 'fail initial-cluster same', [/,[bc]=/g, ',a=']],
    ['an unclosed quote', 'warn ignored-settings ETCD_WAL_DIR', [/$/, 'ETCD_DATA_DIR="/d\nETCD_WAL_DIR="/w"\n']],
    ['a longer heartbeat interval with the default election timeout', 'warn election-ratio five', [/$/, 'ETCD_HEARTBEAT_INTERVAL=500\n']],
    ['https without a certificate', 'skip tls-settings ETCD_CERT_FILE', [/http(?=:..[\d.]+:2379)/g, 'https']],
    ['a cluster of only two members', 'warn cluster-size two', [/,c=.*/, '']],
  ]),
  ...broken('values.yaml', [
    ['an invalid auto-compaction mode in the args of Helm values', 'fail auto-compaction hourly', [/$/, '  args: [--auto-compaction-mode=hourly]\n'], [/.*autoCompactionMode.*\n/, '']],
    ['no persistence', 'warn data-volume volume', ['enabled: true', 'enabled: false']],
    ['a small memory limit', 'warn resource-limits 128', [/$/, '  resources: { limits: { memory: 128Mi } }\n']],
  ]),
  ...broken('talos.yaml', [['an override of a flag that Talos manages', 'fail valid-file listen-client-urls', ['listen-metrics', 'listen-client']]]),
];
