/** Configurations of etcd in every format that it is given one in, and what is wrong with each. */

import type { Answer } from '../../src/checks/answer.ts';
import { settingsOf } from '../../src/collect/settings.ts';
import { type Files, launchesOf } from '../config/launches.ts';
import { judgeSettings } from '../tools/judges.ts';

export const kubeadmPod = `apiVersion: v1
kind: Pod
metadata: { name: etcd, namespace: kube-system }
spec:
  containers:
    - image: registry.k8s.io/etcd:3.5.21-0
      command:
        - etcd
        - --advertise-client-urls=https://10.0.0.5:2379
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --client-cert-auth=true
        - --data-dir=/var/lib/etcd
        - --experimental-initial-corrupt-check=true
        - --initial-advertise-peer-urls=https://10.0.0.5:2380
        - --initial-cluster=cp1=https://10.0.0.5:2380
        - --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.5:2379
        - --listen-metrics-urls=http://127.0.0.1:2381
        - --listen-peer-urls=https://10.0.0.5:2380
        - --name=cp1
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-client-cert-auth=true
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --snapshot-count=10000
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
      volumeMounts: [{ mountPath: /var/lib/etcd, name: etcd-data }]
`;

export async function verdictOn(text: string, path = 'etcd.conf', files: Files = {}): Promise<Answer> {
  const configurations = (await launchesOf(path, text, files)).map(settingsOf);
  return judgeSettings({ name: path, configurations, leftOut: null, checkedAt: '2026-05-01T12:00:00.000Z' });
}

export interface ConfigCase {
  readonly what: string;
  readonly text: string;
  /** Checks that do not pass. */
  readonly says: Readonly<Record<string, 'warn' | 'fail'>>;
}

export const configCases: readonly ConfigCase[] = [
  { what: "kubeadm's static pod", text: kubeadmPod, says: {} },
  {
    what: 'a static pod with a flag that does not exist',
    text: kubeadmPod.replace('--snapshot-count=10000', '--snapshot-cuont=10000'),
    says: { 'known-flags': 'fail' },
  },
  {
    what: 'an etcd YAML file with misspelt keys and a hostname in a listen URL',
    text: `name: infra1
data-dir: /var/lib/etcd
listen-client-urls: https://etcd1.lan:2379
client-transport-security: { cert-file: /a.crt, key-file: /a.key, client-cert-auth: true, ca-fiel: /ca.crt }
quota-backend-byte: 8589934592
auto-compaction-mode: periodic
auto-compaction-retention: 1h
`,
    says: { 'known-flags': 'warn', 'listen-urls': 'fail', 'tls-settings': 'warn' },
  },
  {
    what: "OpenShift's static pod, with a 16 GiB quota in an environment variable",
    text: `kind: Pod
metadata: { name: etcd, namespace: openshift-etcd }
spec:
  containers:
    - { name: etcdctl, command: [sleep, infinity] }
    - name: etcd
      command:
        - /bin/sh
        - -c
        - |
          exec nice -n -19 ionice -c2 -n0 etcd --client-cert-auth=True --cert-file=/a.crt --key-file=/a.key --trusted-ca-file=/ca.crt \\
            --advertise-client-urls=https://\${NODE_IP}:2379 --listen-client-urls=https://0.0.0.0:2379 \\
            --metrics=extensive
      volumeMounts: [{ mountPath: /var/lib/etcd/, name: data-dir }]
      env: [{ name: ETCD_QUOTA_BACKEND_BYTES, value: "17179869184" }, { name: ETCD_NAME, valueFrom: { fieldRef: {} } }]
`,
    says: { sizes: 'warn' },
  },
  {
    what: "an excerpt of etcd's sample file, which disables strict-reconfig-check",
    text: `name: 'default'
listen-peer-urls: http://localhost:2380
strict-reconfig-check: false
auto-compaction-mode: periodic
auto-compaction-retention: '1'
`,
    says: { 'dangerous-flags': 'warn' },
  },
  {
    what: 'ETCD_* variables that expose the client port without TLS or authentication',
    text: `# member
ETCD_NAME="infra1"
ETCD_LISTEN_CLIENT_URLS="http://0.0.0.0:2379"
ETCD_ADVERTISE_CLIENT_URLS='http://localhost:2379'
ETCD_INITIAL_CLUSTER="infra1=http://10.0.0.5:2380,infra2=http://10.0.0.6:2380,infra3=http://10.0.0.7:2380"
ETCD_INITIAL_ADVERTISE_PEER_URLS="http://10.0.0.5:2380"
ETCD_AUTO_COMPACTION_RETENTION=1000
`,
    says: { 'open-ports': 'warn', 'advertised-urls': 'warn', 'auto-compaction': 'warn' },
  },
  {
    what: 'a systemd unit with a leftover --force-new-cluster and too short an election timeout',
    text: `[Unit]
Description=etcd
[Service]
Environment=ETCD_HEARTBEAT_INTERVAL=300 "ETCD_ELECTION_TIMEOUT=1000"
ExecStart=/usr/local/bin/etcd --name infra1 \\
  --data-dir /var/lib/etcd --auto-compaction-retention=1h \\
  --force-new-cluster
`,
    says: { 'dangerous-flags': 'fail', 'election-ratio': 'fail' },
  },
  {
    what: 'an old CentOS systemd unit that sets the name as both a flag and a variable',
    text: `[Service]
Type=notify
EnvironmentFile=-/etc/etcd/etcd.conf
Environment=ETCD_NAME=infra1 ETCD_AUTO_COMPACTION_RETENTION=1h
User=etcd
ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\\"\${ETCD_NAME}\\" --data-dir=\\"/var/lib/etcd\\""
`,
    says: { 'set-twice': 'fail', 'named-files': 'warn' },
  },
  {
    what: 'an initial-cluster with two URLs for one member, and another name repeated for two hosts',
    text: `name: infra1
initial-cluster: infra1=http://10.0.0.5:2380,infra1=http://etcd1.lan:2380,infra2=http://10.0.0.6:2380,infra2=http://10.0.0.7:2380
initial-advertise-peer-urls: http://10.0.0.5:2380,http://etcd1.lan:2380
auto-compaction-mode: periodic
auto-compaction-retention: 1h
`,
    says: { 'initial-cluster': 'warn', 'advertised-urls': 'warn' },
  },
  {
    what: 'an etcd YAML file with a duplicate member name in initial-cluster',
    text: `name: infra1
data-dir: /var/lib/etcd
initial-cluster: infra1=http://10.0.0.5:2380,infra1=http://10.0.0.6:2380,infra3=http://10.0.0.7:2380
initial-advertise-peer-urls: http://10.0.0.8:2380
quota-backend-bytes: 17179869184
snapshot-count: 1000000
election-timeout: 700
`,
    says: {
      'initial-cluster': 'fail',
      'election-ratio': 'warn',
      sizes: 'warn',
      'auto-compaction': 'warn',
      'advertised-urls': 'warn', // peers are told an address at which nobody listens
    },
  },
  {
    what: "kubeadm's ClusterConfiguration",
    text: `kind: InitConfiguration
---
kind: ClusterConfiguration
etcd:
  local:
    extraArgs: [{ name: quota-backend-bytes, value: '-1' }]
`,
    says: { sizes: 'warn' },
  },
  {
    what: 'a script that separates a boolean flag from its value with a space',
    text: '#!/bin/sh\nexec etcd --name a --strict-reconfig-check true --auto-compaction-retention 1h\n',
    says: { start: 'fail' },
  },
  {
    what: 'an environment file with lines that systemd ignores',
    text: 'ETCD_AUTO_COMPACTION_RETENTION=1h\nexport ETCD_ELECTION_TIMEOUT=5000\nETCD-NAME=a\n',
    says: { 'ignored-settings': 'warn' },
  },
  {
    what: 'a script with --auto-tls, which makes --client-cert-auth ineffective',
    text: `exec etcd --name a --auto-compaction-retention 1h --listen-client-urls https://0.0.0.0:2379 \\
  --advertise-client-urls https://10.0.0.5:2379 --auto-tls --client-cert-auth --trusted-ca-file /ca.crt
`,
    says: { 'open-ports': 'warn' },
  },
  {
    what: 'an etcd YAML file with auto-compaction-retention but no mode, which compacts nothing',
    text: "name: a\ndata-dir: /var/lib/etcd\nauto-compaction-retention: '1'\n",
    says: { 'auto-compaction': 'warn' },
  },
  {
    what: 'a Compose file for etcd 2.3, with settings that later versions reject',
    text: `services:
  kv:
    image: quay.io/coreos/etcd:v2.3.8
    network_mode: host
    volumes: ['./data:/a.etcd']
    command: etcd --name a --ca-file /ca.crt
    environment: [ETCD_NAME=a]
`,
    says: { 'known-flags': 'warn', 'set-twice': 'warn' },
  },
  {
    what: 'a member name that is missing from an initial-cluster with an unresolved address',
    text: 'ETCD_NAME=kv1\nETCD_INITIAL_CLUSTER=default=https://${IP}:2380\n',
    says: { 'initial-cluster': 'fail' },
  },
  {
    what: 'a systemd unit that also passes its EnvironmentFile variables as flags',
    text: `[Service]
EnvironmentFile=/etc/kv.conf
ExecStart=/usr/bin/etcd --name=\${ETCD_NAME} --data-dir=\${ETCD_DATA_DIR}
`,
    says: { 'set-twice': 'fail', 'named-files': 'warn' },
  },
  {
    what: 'a systemd unit template with address placeholders, pasted with surrounding notes',
    text: `sudo nano /etc/systemd/system/kv.service
[Service]
ExecStart=/usr/bin/etcd --name ##NAME## --auto-compaction-retention 1h --listen-peer-urls https://##NODE_IP##:2380 \\
  --peer-cert-file /a.crt --peer-key-file /a.key --peer-trusted-ca-file /ca.crt --initial-advertise-peer-urls https://{ip}:2380
[Install]
WantedBy=multi-user.target
1. start it
`,
    says: {},
  },
  {
    what: 'a container whose volume does not contain the data directory',
    text: `services:
  meta:
    image: quay.io/coreos/etcd:v3.5.9
    network_mode: host
    environment: [ETCD_AUTO_COMPACTION_RETENTION=1]
    volumes: ['meta:/etcd']
volumes: { meta: {} }
`,
    says: { 'data-volume': 'warn' },
  },
  {
    what: 'a StatefulSet that starts pods in order, although readiness needs a quorum',
    text: `kind: StatefulSet
metadata: { name: kv }
spec:
  replicas: 3
  template:
    spec:
      containers:
        - image: quay.io/coreos/etcd:v3.5.21
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/d
            - --auto-compaction-retention=1h
            - --initial-cluster=kv-0=http://kv-0.kv:2380,kv-1=http://kv-1.kv:2380,kv-2=http://kv-2.kv:2380
            - --initial-advertise-peer-urls=http://$(POD).kv:2380
            - --listen-peer-urls=http://0.0.0.0:2380
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          readinessProbe: { exec: { command: [etcdctl, endpoint, health] } }
          volumeMounts: [{ name: data, mountPath: /d }]
        - image: ui
`,
    says: { 'pod-order': 'fail', 'open-ports': 'warn' },
  },
  {
    what: 'a Compose command with line-continuation backslashes, but no shell',
    text: `services:
  kv:
    image: quay.io/coreos/etcd:v3.5.9
    network_mode: host
    volumes: ['./data:/var/lib/etcd']
    command: >
      etcd \\
      --name a \\
      --auto-compaction-retention 1h
`,
    says: { start: 'fail', 'auto-compaction': 'warn' },
  },
];
