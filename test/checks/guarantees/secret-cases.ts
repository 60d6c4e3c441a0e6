/** The positions of secrets, and the inputs that may contain them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Failure } from '../../../src/base/failure.ts';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { forOthers } from '../../../src/checks/evidence/redaction.ts';
import { profiles } from '../../../src/checks/profiles.ts';
import type { Evidence } from '../../../src/collect/evidence.ts';
import { diagnoseEvidence, formatCheck } from '../../../src/library/pipeline.ts';
import { writeBundle } from '../../../src/library/write-bundle.ts';
import { collectFrom } from '../../tools/recorded-cases.ts';

/** Every part of a secret contains it, so that a fragment is found too. A bundle would keep a number. */
export const canary = /qzj|8041793265/i;

/** `%w` is one word, `%p` may contain spaces, and `%u` is valid in a URL. */
export const positions = [
  ...['Authorization: Bearer %w', 'authorization: basic %w', 'Authorization: %w', 'map[Authorization:[Bearer %u]]'],
  ...['{"Authorization":["Bearer %u"]}', 'sent Bearer %w', 'X-Api-Key: %w', 'Cookie: session=%w'],
  ...[
    'password=%w',
    'token=%u,password: "%p"',
    'token=%w',
    'client_secret = %w',
    'apiKey=%w',
    'DB_PASS=%w',
    'AWS_SECRET_ACCESS_KEY=%w',
  ],
  ...['password: %w', 'rootPassword: "%p"', "passphrase: '%p'", '{Name:root Password:%u}', 'password:"%p"'],
  ...['"password":"%p"', '"token": "%p"', String.raw`{\"password\":\"%p\"}`, "{'secret': '%p'}", 'password="%p'],
  ...['ETCD_ROOT_PASSWORD %w', 'ETCD_ROOT_PASSWORD "%p"', 'ETCD_ROOT_PASSWORD=%w', 'ETCD_ROOT_PASSWORD="%p"'],
  ...['"ETCD_ROOT_PASSWORD=%p"', 'export ETCD_ROOT_PASSWORD=%w', 'ETCD_ROOT_PASSWORD: %w', 'ETCD_ROOT_PASSWORD = %w'],
  ...['ETCD_ROOT_PASSWORD=“%p”', 'ETCD-ROOT-PASSWORD=%w', '${ETCD_ROOT_PASSWORD:-%u}', 'ETCD_INITIAL_CLUSTER_TOKEN=%w'],
  ...['--password %w', '--password=%w', "--password '%p'", '-password %w', '"--password","%p"', '—password %w'],
  ...['--initial-cluster-token %w', '--discovery-token=%w', '--discovery-password "%p"', '--certificate-key %u'],
  ...['--user root:%w', '--user=root:%w', '-u root:%w', '--user "root:%p"', "--user root:'%p'", '"--user","root:%p"'],
  ...['ETCDCTL_USER=root:%w', 'ETCDCTL_USER="root:%p"', '--discovery-user=root:%w', 'etcdctl user add root:%w'],
  ...['etcdctl user add root --new-user-password %w', 'https://root:%u@10.0.0.1:2379', 'https://%u@10.0.0.1:2379'],
  ...['postgres://root:a%u/%u@db/kine', 'https://10.0.0.1/?a=1&access_token=%u', 'https://10.0.0.1/?key=%u&a=1'],
  ...['https://discovery.etcd.io/%u', '{"name":"ETCD_ROOT_PASSWORD","value":"%p"}', '{Name:DB_PASSWORD,Value:%u,}'],
  ...['- name: ETCD_ROOT_PASSWORD\n  value: %w', '{"kind":"Secret","data":{"a":"%u","b":"%u"}}'],
  String.raw`name: ETCD_ROOT_PASSWORD\n  value: %w`,
  ...['- value: %w\n  name: ETCD_ROOT_PASSWORD', '- name: ETCD_ROOT_PASSWORD\n  value: |\n    %w', 'password:\n  %w'],
  ...['password: |\n  %p\n  %p', '- name: DB_PASSWORD\n  value: >-\n    the %p\n    %p'],
  ...['HOOK_TOKEN=https://hooks.example/%u', '- name: HOOK_TOKEN\n  value: https://%u.example', 'password: --%u'],
  ...['ETCD_DISCOVERY=https://d.example/%u', '--discovery http://d:2379/v2/keys/%u', '- DB_PASSWORD=%p'],
  ...['discovery service token (http://d:2379/v2/keys/%u).', 'discovery cluster (100: Key not found (/%u) [7])'],
  ...['client-key-data: %u', 'tls.key: LS0tLS1CRUdJTiBSU0EgqzjA+qzj/A==', 'eyJhbGciOiJqzj.eyJ1c2Vyqzj.qzjSig'],
  ...['-----BEGIN EC PRIVATE KEY-----\nMHcCAQEqzj+A\nqzj/Aw==\n-----END EC PRIVATE KEY-----'],
  ...[
    'invalid auth token: %w',
    'deleting token AbQzjDefGhiJklMn.8041793265 for user root',
    'join qzjabc.0123456789abcqzj',
  ],
];

export const words = [
  'qzjsecret',
  'Qzj7',
  '8041793265',
  'qzj,qzj&qzj;qzj',
  'qzj+qzj/qzj==',
  'qzj:qzj@qzj!',
  'qzj9'.repeat(150),
];

export function secretAt(position: string, word: string): string {
  return position.replace(/%[wpu]/g, (kind) =>
    kind === '%w' ? word : kind === '%p' ? `${word} qzj 8041793265 qzj` : word.replace(/\W/g, ''),
  );
}

const zap = (level: string, msg: string, fields: object = {}): string =>
  JSON.stringify({ level, ts: '2026-03-01T10:00:00.000Z', caller: 'etcdmain/etcd.go:204', msg, ...fields });
const indented = (text: string, spaces: number): string => text.replaceAll('\n', `\n${' '.repeat(spaces)}`);
const oneLine = (text: string): string => text.replaceAll('\n', ' ');
const flags = '--name=a --data-dir=/d --listen-client-urls=http://10.0.0.1:2379';
const unit = (lines: string): string => `[Service]\n${lines}\n`;
const compose = (lines: string): string => `services:\n  etcd:\n    image: quay.io/coreos/etcd:v3.5.21\n    ${lines}\n`;
const pod = (container: object, status?: object): string =>
  JSON.stringify(
    {
      ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'etcd-a', namespace: 'kube-system' }, status },
      spec: { containers: [{ name: 'etcd', image: 'registry.k8s.io/etcd:3.6.4-0', command: ['etcd'], ...container }] },
    },
    null,
    2,
  );
const crashed = (message: string): object => ({
  containerStatuses: [{ name: 'etcd', restartCount: 3, state: { terminated: { exitCode: 1, message } } }],
});

/** By file name. Each puts a text where a report may quote it. */
export const inputs: Readonly<Record<string, (text: string) => string>> = {
  'client.txt': (text) => `rpc failed, ${oneLine(text)} : etcdserver: request is too large`,
  'client-json.txt': (text) => JSON.stringify({ level: 'error', error: `etcd call ${text} failed` }),
  'klog.txt': (text) => `E0301 10:01:05.000001 1 status.go:71] "etcd failed" err=${JSON.stringify(text)}`,
  'wrapper.txt': (text) => `etcd 10:00:00.00 ERROR ==> ${text}`,
  'fatal.log': (text) => zap('fatal', 'discovery failed', { error: text }),
  'warning.log': (text) => `${zap('warn', text)}\n${zap('error', 'something new', { error: text })}`,
  'rejected.log': (text) => zap('warn', 'rejected connection', { 'remote-addr': '10.0.0.9:1', error: text }),
  'text.log': (text) =>
    ['W', 'E', 'C'].map((level) => `2026-03-01 10:00:00.000000 ${level} | auth: ${text}`).join('\n'),
  'panic.log': (text) => `${zap('info', 'starting an etcd server')}\npanic: ${text}`,
  'etcdctl.txt': (text) =>
    `$ etcdctl endpoint health ${oneLine(text)}\nhttp://10.0.0.1:2379 is unhealthy: failed to commit proposal: ${text}\nError: ${text}`,
  'health.json': (text) =>
    JSON.stringify([{ endpoint: 'http://10.0.0.1:2379', health: false, took: '5s', error: text }]),
  'leftover.txt': (text) =>
    `http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms\n| http:// ${text}\nFailed to run ${text}`,
  'events.txt': (text) =>
    `LAST SEEN   TYPE      REASON      OBJECT       MESSAGE\n5s          Warning   Unhealthy   pod/etcd-0   Liveness probe failed: ${text}`,
  'crashed-pod.json': (text) => pod({}, crashed(text)),
  'line.env': (text) => `ETCD_NAME=a\nETCD_DATA_DIR=/d\n${text}\n`,
  'value.env': (text) => `ETCD_NAME=a\nETCD_QUOTA_BACKEND_BYTES=8000 ${text}\n`,
  'list.env': (text) => `ETCD_NAME=a\nETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380 ${text}\n`,
  'flags.service': (text) => unit(`ExecStart=/usr/bin/etcd ${flags} ${oneLine(text)}`),
  'lost-line.service': (text) => unit(`ExecStart=/usr/bin/etcd ${flags}\n  ${text}`),
  'variables.service': (text) => unit(`Environment=ETCD_NAME=a ${oneLine(text)}\nExecStart=/usr/bin/etcd`),
  'start.sh': (text) => `#!/bin/sh\nenv ETCD_NAME=a ${oneLine(text)}\netcd ${flags} ${oneLine(text)}\n`,
  'etcd.yaml': (text) => `name: a\ndata-dir: /d\nlisten-client-urls: http://10.0.0.1:2379\n${text}\n`,
  'argument.json': (text) => pod({ args: ['--name=a', text] }),
  'command.json': (text) => pod({ command: [`etcd ${flags} ${text}`] }),
  'probe.json': (text) =>
    pod({ livenessProbe: { exec: { command: ['sh', '-c', `etcdctl ${text} endpoint health`] } } }),
  'command.yml': (text) => compose(`command: >\n      etcd ${flags}\n      ${indented(text, 6)}`),
  'environment.yml': (text) => compose(`environment:\n      - ETCD_NAME=a\n      - ${indented(text, 8)}`),
  'k3s.yaml': (text) => `etcd-arg:\n  - quota-backend-bytes=8000\n  - ${indented(text, 4)}\n`,
};

export const encodings = {
  utf8: (text: string) => Buffer.from(text),
  crlf: (text: string) => Buffer.from(text.replaceAll('\n', '\r\n')),
  utf16: (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  // The error about the encoding quotes the line.
  latin1: (text: string) =>
    Buffer.from(text.replace(/[“”]/g, '"').replaceAll('—', '--').replace(/$/gm, ' é'), 'latin1'),
};

/** The reports in every format, the bundle, and the evidence that any future check could quote. */
export async function outputsOf(evidence: Evidence): Promise<string> {
  const diagnosis = diagnoseEvidence(evidence, profiles.etcd);
  const formats = ['text', 'details', 'json', 'html', 'junit'] as const;
  const reports = await Promise.all(formats.map((format) => formatCheck(diagnosis, format)));
  const shared = forOthers(evidence, true);
  const bundle = gunzipSync(writeBundle(shared, judgeEvidence(shared))).toString();
  return [...reports, bundle, JSON.stringify(evidence)].join('\n');
}

/** What `bench check [FLAG] FILE` produces: its outputs, or its error message. */
export async function check(name: string, content: Buffer, flag: readonly string[] = [], outputs = outputsOf) {
  const folder = mkdtempSync(join(tmpdir(), 'qb-secrets-'));
  try {
    writeFileSync(join(folder, name), content);
    return (await outputs(await collectFrom(...flag, join(folder, name)))).replaceAll(folder, '');
  } catch (thrown) {
    if (thrown instanceof Failure) return thrown.line.replaceAll(folder, '');
    throw thrown;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
