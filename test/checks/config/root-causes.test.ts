import { describe, expect, it } from 'vitest';
import { troublesOf } from '../../../src/report/answer-words.ts';
import { verdictOn } from '../config-cases.ts';

const unit = (flags: string, lines = ''): string => `[Service]\nExecStart=/usr/bin/etcd ${flags}\n${lines}\n`;
const member = (name: string): string =>
  `name: ${name}\ninitial-cluster: ${name}=http://localhost:2380\ninitial-advertise-peer-urls: http://localhost:2380\n`;
const kubeadm = (value: string): string =>
  `kind: ClusterConfiguration\netcd: { local: { extraArgs: { election-timeout: ${value} } } }\n`;
const pod = (app: string): string => `kind: Pod
metadata: { name: ${app}, labels: { app: ${app} } }
spec: { hostNetwork: true, containers: [{ command: [etcd, --name=${app}] }] }
---
`;
const service = 'kind: Service\nmetadata: { name: kv }\nspec: { selector: { app: b }, ports: [{ port: 2379 }] }\n';
const compose = (client: string): string => `services:
  etcd: { image: 'bitnami/etcd:3.5', environment: [ALLOW_NONE_AUTHENTICATION=yes], volumes: ['data:/bitnami/etcd'] }
  app: { image: app, ${client} }
`;

describe('the headline of a configuration check', () => {
  it.each([
    [
      'a duplicate name key in a YAML file',
      'FAIL',
      'etcd.yml',
      `${member('a')}name: b\n`,
      'name is set again in line 4',
    ],
    [
      'a variable that an environment file sets twice',
      'WARNING',
      'etcd.conf',
      'ETCD_DATA_DIR=/a\nETCD_DATA_DIR=/b\n',
      'ETCD_DATA_DIR is set again in line 2',
    ],
    [
      'a flag that a systemd unit gives twice',
      'WARNING',
      'etcd.service',
      unit('--data-dir /a --data-dir /b'),
      '--data-dir is set again',
    ],
    [
      'a duplicate etcd-arg key in a k3s configuration',
      'WARNING',
      'config.yaml',
      'etcd-arg: max-wals=6\netcd-arg: max-snapshots=6\n',
      'etcd-arg is set again',
    ],
    [
      'a k3s etcd-arg that is written as a YAML map',
      'WARNING',
      'config.yaml',
      'etcd-arg:\n  - max-wals: 6\n',
      'is a YAML map',
    ],
    [
      'a flag and its value in one list item',
      'WARNING',
      'args.yaml',
      '  - --quota-backend-bytes 8589934592\n',
      'is one list item',
    ],
    [
      "an unquoted number in kubeadm's extraArgs",
      'FAIL',
      'kubeadm.yaml',
      kubeadm('5000'),
      'election-timeout in extraArgs must be a string',
    ],
    [
      'a quota of "8G" in Ansible variables, where etcd expects an integer',
      'FAIL',
      'etcd.yml',
      'etcd_deployment_type: host\netcd_quota_backend_bytes: 8G\n',
      'expects an integer',
    ],
    [
      'a --config-file path that ends in .env',
      'WARNING',
      'etcd.service',
      unit('--config-file /etc/etcd.env'),
      'looks like an environment file',
    ],
    [
      'a variable that a systemd unit uses but never sets',
      'WARNING',
      'etcd.service',
      unit('--name ${NODE}'),
      'nothing in the unit sets NODE',
    ],
    [
      'a listen URL without a host',
      'FAIL',
      'etcd.service',
      unit('--listen-peer-urls http://:2380'),
      'a URL has no host',
    ],
    [
      'a second ExecStart= in a systemd unit',
      'FAIL',
      'etcd.service',
      unit('', 'ExecStart=/usr/bin/etcd --name b'),
      'second ExecStart=',
    ],
    [
      'a variable reference that an environment file does not expand',
      'WARNING',
      'etcd.conf',
      'HOST=a\nETCD_NAME=${HOST}\n',
      'does not expand',
    ],
    [
      'a gRPC keepalive timeout of 20 ms',
      'WARNING',
      'etcd.conf',
      'ETCD_GRPC_KEEPALIVE_TIMEOUT=20ms\n',
      'does not answer a ping',
    ],
    [
      'a backend batch interval of 100 s',
      'WARNING',
      'etcd.conf',
      'ETCD_BACKEND_BATCH_INTERVAL=100s\n',
      'delays backend commits',
    ],
    [
      'a WAL directory that is also the data directory',
      'WARNING',
      'etcd.conf',
      'ETCD_DATA_DIR=/a\nETCD_WAL_DIR=/a/\n',
      'is also the data directory',
    ],
    [
      'a space after a comma in initial-cluster',
      'WARNING',
      'etcd.yml',
      member('a').replace('2380', '2380, b=http://b:2380'),
      'the space after a comma',
    ],
    ['a Service whose selector matches no pod', 'WARNING', 'pod.yaml', pod('a') + service, 'matches no pod'],
    [
      'a client that connects to a missing Compose service',
      'WARNING',
      'compose.yaml',
      compose('environment: [ETCD_HOST=my-etcd:2379]'),
      'no service in this file',
    ],
    [
      'a client that shares no Compose network with etcd',
      'WARNING',
      'compose.yaml',
      compose('networks: [b], environment: [ETCD_HOST=etcd:2379]'),
      'no network in common',
    ],
    [
      'only missing auto-compaction for a unit without mistakes',
      'WARNING',
      'etcd.service',
      unit('--name a'),
      'no mistake found; general advice: --auto-compaction-retention',
    ],
  ])('names %s, and says %s', async (_, verdict, path, text, words) => {
    expect(await verdictOn(text, path)).toMatchObject({ verdict, meaning: expect.stringContaining(words) as string });
  });

  it('says that --config-file names an environment file', async () => {
    const files = { '/etc/etcd.conf': 'ETCD_NAME=a\n' };
    const { meaning } = await verdictOn(unit('--config-file /etc/etcd.conf'), 'etcd.service', files);
    expect(meaning).toContain('names an environment file');
  });
});

describe('a correct configuration file', () => {
  it.each([
    ['a name that looks like an exponent', 'etcd.yml', member('e1')],
    ['a default value that a later line overrides', 'etcd.conf', 'ETCD_NAME=default\nETCD_NAME=a\n'],
    ['a quoted number', 'kubeadm.yaml', kubeadm('"5000"')],
    ['an ExecStart that is reset', 'etcd.service', unit('', 'ExecStart=\nExecStart=/usr/bin/etcd --name b')],
    ['a variable that systemd sets', 'etcd.service', unit('--data-dir ${STATE_DIRECTORY}', 'StateDirectory=etcd')],
    ['a Service for another pod', 'pods.yaml', pod('a') + pod('b') + service],
  ])('gets no false finding for %s', async (_, path, text) => {
    const ids = troublesOf(await verdictOn(text, path)).map(({ id }) => id);
    expect(ids.filter((id) => id !== 'auto-compaction' && id !== 'data-volume')).toEqual([]);
  });

  it.each([
    ['the name of the CA file', unit('--trusted-ca-file /etc/etcd/kube-ca.crt')],
    ['the cluster token', unit('--initial-cluster-token k8s_etcd')],
    ['the description of the unit', `[Unit]\nDescription=etcd for Kubernetes\n${unit('--name a')}`],
    ['Before=kube-apiserver.service', `[Unit]\nBefore=kube-apiserver.service\n${unit('--name a')}`],
  ])('gets no auto-compaction warning if %s shows that etcd serves Kubernetes', async (_, text) => {
    expect(troublesOf(await verdictOn(text, 'etcd.service')).map(({ id }) => id)).not.toContain('auto-compaction');
  });
});
