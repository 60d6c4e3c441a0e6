import { describe, expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';

const urls = '--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379';
const members = 'a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380';
const https = 'listen-client-urls: https://0.0.0.0:2379\nadvertise-client-urls: https://10.0.0.1:2379\n';
const kubeadm = 'apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\n';
const unit = (command: string): string => `[Service]\nExecStart=/usr/bin/etcd ${command}\n`;
const pod = (command: string): string => `kind: Pod
spec:
  containers:
    - image: quay.io/coreos/etcd:v3.4.9
      command: ${command}
      env: [{ name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
`;
const patroni = `services:
  etcd: { image: 'quay.io/coreos/etcd:v3.5.9', command: 'etcd ${urls}' }
  db: { image: patroni, environment: { PATRONI_ETCD_HOSTS: 'etcd:2379' } }
`;

describe('the headline of a configuration check', () => {
  // prettier-ignore
  it.each([
    ['a top-level cert-file key, which etcd ignores,', 'FAIL', 'a.yml', `${https}cert-file: /a.crt\nkey-file: /a.key`, /^etcd does not start: a.yml:3: cert-file is ignored.*as a result/],
    ['a systemd unit that lacks a backslash between two lines of flags', 'FAIL', 'a.service', unit(urls.replace(' --adv', '\n  --adv')), /^etcd does not start: a.service:3: .*backslash; as a result/],
    ['a systemd unit with two backslashes at the end of a line', 'FAIL', 'a.service', unit('\\\\\n  --name a'), /a single backslash/],
    ['a systemd unit with a backslash after the last flag', 'FAIL', 'a.service', unit('--name a \\\nRestart=always'), /no backslash after the last flag/],
    ['a space after a comma in --initial-cluster', 'FAIL', 'a.sh', `etcd --initial-cluster ${members.replace(',', ', ')}`, /commas without spaces/],
    ['--name without a value', 'FAIL', 'a.sh', 'etcd --name --data-dir /data', /a value after --name/],
    ['a member that advertises the peer URL of another member', 'FAIL', 'a.sh', `etcd --name a --initial-advertise-peer-urls http://10.0.0.2:2380 --initial-cluster ${members}`, /name of another member/],
    ['a pod with a flag and its value in one list item', 'FAIL', 'a.yaml', pod('[etcd, --name a]'), /"=" instead of a space/],
    ['a pod that uses shell syntax for a variable without a shell', 'WARNING', 'a.yaml', pod('[etcd, "--name=${POD_NAME}"]'), /expands only \$\(POD_NAME\)/],
    ['a pod without a data volume, whose shell expands its variables correctly,', 'WARNING', 'a.yaml', pod(`[sh, -c, "etcd --name=\${POD_NAME} ${urls}"]`), /^etcd loses its data/],
    ['a YAML key with underscores instead of hyphens', 'WARNING', 'a.yml', 'listen_client_urls: http://0.0.0.0:2379\nadvertise-client-urls: http://10.0.0.1:2379', /listen_client_urls is ignored/],
    ['an election timeout of 25 s', 'WARNING', 'a.sh', `etcd ${urls} --heartbeat-interval 5000 --election-timeout 25000`, /--election-timeout=25000/],
    ['--max-wals 0, which keeps every WAL file,', 'WARNING', 'a.sh', `etcd ${urls} --max-wals 0`, /keeps every WAL file/],
    ['a compaction retention of 5 s', 'WARNING', 'a.sh', `etcd ${urls} --auto-compaction-retention 5s`, /less than a minute/],
    ['--listen-client-urls given twice', 'WARNING', 'a.sh', `etcd ${urls} --listen-client-urls http://127.0.0.1:2379`, /more than once/],
    ['a script that sets ETCD_DATA_DIR without exporting it', 'WARNING', 'a.sh', '#!/bin/sh\nETCD_DATA_DIR=/data\netcd --name a', /ETCD_DATA_DIR is a shell variable/],
    ['a correct command without TLS', 'WARNING', 'a.sh', `./app-etcd ${urls} --auto-compaction-retention 1`, /^no mistake found; general advice: .* has no TLS/],
    ['a kubeadm configuration with extraargs instead of extraArgs', 'WARNING', 'a.yaml', `${kubeadm}etcd: { local: { extraargs: { a: b } } }`, /extraargs is ignored/],
    ['a k3s configuration with etcd-args instead of etcd-arg', 'WARNING', 'a.yaml', 'cluster-init: true\netcd-args: [a=b]', /the key is etcd-arg/],
    ['a Compose file in which Patroni uses the v2 API of etcd 3.5', 'WARNING', 'a.yaml', patroni, /v2 API/],
    ['a kubeadm configuration with default etcd settings', 'PASS', 'a.yaml', `${kubeadm}etcd: { local: {} }`, /distribution's defaults/],
    ['a k3s configuration with default etcd settings', 'PASS', 'a.yaml', 'cluster-init: true', /distribution's defaults/],
    ['a Talos configuration with default etcd settings', 'PASS', 'a.yaml', 'machine: { type: controlplane }\ncluster: { etcd: { ca: {} } }', /distribution's defaults/],
    ['a list of flags with only loopback client URLs', 'PASS', 'a.yaml', '- --advertise-client-urls=http://[::1]:2379\n- --listen-client-urls=http://127.0.0.1:2379,http://[::1]:2379', /^no problems/],
  ])('for %s says %s, and states why', async (_, verdict, path, text, meaning) => {
    expect(await verdictOn(text, path)).toMatchObject({ verdict, meaning: expect.stringMatching(meaning) as string });
  });
});
