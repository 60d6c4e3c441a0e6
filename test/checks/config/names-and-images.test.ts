/**
 * Tests which settings reach etcd when a configuration refers to variables that nothing expands, or uses an image with
 * its own entry point.
 */
import { describe, expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';

interface Kept {
  readonly what: string;
  readonly path: string;
  readonly text: string;
  /** Checks with trouble, each with a part of what it says. */
  readonly says: Readonly<Record<string, string>>;
}

const retention = '--auto-compaction-retention=1';
const member = (name: string, port: number): string => `${name}=http://127.0.0.1:${port}`;
const local = `--initial-cluster ${member('a', 1)},${member('b', 2)}`;
const unit = (...lines: readonly string[]): string => ['[Service]', ...lines].join('\n');
const volumes = 'volumeMounts: [{ name: data, mountPath: /var/lib/etcd }]';
/** With a client in the same pod, so that localhost is enough. */
const pods = (words: string, more = '', replicas = 1): string => `
kind: StatefulSet
metadata: { name: kv }
spec: { replicas: ${replicas}, template: { spec: { containers: [{ image: etcd, command: ${words}${more}, ${volumes} }, { image: ui }] } } }
`;
const podName = ', env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]';
const contents = unit(`ExecStart=/bin/etcd --listen-peer-urls https://\${ip}:2380 ${retention}`);
const kvMembers = "'--initial-cluster=kv-0=https://kv-0.kv:2380,kv-1=https://kv-1.kv:2380'";
const kvMember =
  "--name=$(POD), '--initial-advertise-peer-urls=https://$(POD).kv:2380', '--listen-peer-urls=https://0.0.0.0:2380', --peer-trusted-ca-file=/ca, --peer-cert-file=/c, --peer-key-file=/k, --peer-client-cert-auth";
const dbMembers = "'--initial-cluster=db-0=http://db-0.kv:2380,db-1=http://db-1.kv:2380'";

const kept: readonly Kept[] = [
  {
    what: 'the pod names of a StatefulSet differ from those in --initial-cluster',
    path: 'kv.yaml',
    text: pods(`[etcd, --name=$(POD), ${dbMembers}, ${retention}]`, podName),
    says: {
      'initial-cluster': 'a member "kv-0" in --initial-cluster, which has db-0 and db-1',
      'advertised-urls': 'http://localhost:2380',
    },
  },
  {
    what: 'a shell expands HOSTNAME to the pod name',
    path: 'kv.yaml',
    text: pods(`[sh, -c, "exec etcd --name $HOSTNAME ${retention} --initial-cluster db-0=http://db-0.kv:2380"]`),
    says: { 'initial-cluster': 'a member "kv-0"' },
  },
  {
    what: 'Kubernetes does not expand $(HOSTNAME)',
    path: 'kv.yaml',
    text: pods(`[etcd, --name=$(HOSTNAME), ${retention}]`),
    says: { 'ignored-settings': 'kv.yaml:4: --name: etcd receives $(HOSTNAME) unexpanded' },
  },
  {
    what: 'a unit uses variables that nothing sets',
    path: 'kv.service',
    text: unit(
      `ExecStart=/bin/etcd --name $host --data-dir /d ${retention} \\`,
      '  --initial-cluster a=https://$ip:2380 --initial-advertise-peer-urls https://$ip:2380',
    ),
    says: {
      'initial-cluster': 'couldn\'t find local name "--data-dir"',
      start: 'kv.service:2: /d: etcd expects a value after --name',
      'ignored-settings': 'host is not set, so systemd drops it',
    },
  },
  {
    what: 'a unit template has variables that another tool fills in',
    path: 'kv.service.j2',
    text: unit(`ExecStart=/bin/etcd --name $host --data-dir /d ${retention}`),
    says: {},
  },
  {
    what: 'a flag is given as an environment variable',
    path: 'kv.container',
    text: '[Container]\nNetwork=host\nVolume=kv:/var/lib/etcd\nImage=quay.io/coreos/etcd:v3.5.21\nEnvironment=--name a\nEnvironment=ETCD_AUTO_COMPACTION_RETENTION=1\n',
    says: { 'ignored-settings': 'kv.container:5: --name in Environment= has no effect: use ETCD_NAME=a' },
  },
  {
    what: 'a value with spaces has no quotes',
    path: 'kv.service',
    text: unit(`Environment=OPTS=${retention} --name a`, 'ExecStart=/bin/etcd $OPTS'),
    says: { 'ignored-settings': '--name in Environment= has no effect: put quotes around NAME=value' },
  },
  {
    what: 'a missing quote drops the rest of an Environment= line, but not its start',
    path: 'kv.service',
    text: unit(
      'Environment="ETCD_AUTO_COMPACTION_RETENTION=1" "ETCD_DATA_DIR=/d ETCD_SNAPSHOT_COUNT=x',
      "Environment=ETCD_NAME=a ETCD_HEARTBEAT_INTERVAL='x",
      'ExecStart=/bin/etcd',
    ),
    says: {
      'ignored-settings': 'does not set ETCD_DATA_DIR and ETCD_SNAPSHOT_COUNT, because a closing quote is missing',
    },
  },
  {
    what: 'env on its own line does not affect etcd',
    path: 'kv.sh',
    text: `env ETCD_NAME=a\netcd ${retention}\n`,
    says: {
      'ignored-settings': 'kv.sh:1: env ETCD_NAME=a has no effect on the following lines: use export instead of env',
    },
  },
  {
    what: 'the member does not advertise its peer URL from --initial-cluster',
    path: 'kv.yaml',
    text: pods(`[etcd, --name=$(POD), ${kvMembers}, ${retention}]`, podName).replace(', { image: ui }', ''),
    says: {
      'listen-urls': 'outside its container',
      'initial-cluster': 'but missing from --initial-advertise-peer-urls=http://localhost:2380',
      'advertised-urls': 'the member advertises http://localhost:2380',
    },
  },
  {
    what: 'all pods of a StatefulSet listen on localhost',
    path: 'kv.yaml',
    text: pods(
      `[etcd, --name=$(POD), '--initial-advertise-peer-urls=http://$(POD).kv:2380', ${kvMembers.replaceAll('https', 'http')}, ${retention}]`,
      podName,
      2,
    ),
    says: { 'advertised-urls': 'cannot bootstrap because all 2 replicas' },
  },
  {
    what: 'a StatefulSet has more pods than --initial-cluster lists',
    path: 'kv.yaml',
    text: pods(`[etcd, ${kvMember}, ${kvMembers}, ${retention}]`, podName, 4),
    says: { 'initial-cluster': 'has 4 replicas, but --initial-cluster omits kv-2 and kv-3' },
  },
  {
    what: 'a StatefulSet has fewer pods than --initial-cluster lists',
    path: 'kv.yaml',
    text: pods(`[etcd, ${kvMember}, ${kvMembers}, ${retention}]`, podName),
    says: { 'initial-cluster': 'has 1 replica, but --initial-cluster also lists kv-1' },
  },
  {
    what: 'a pod of a StatefulSet has a different domain in --initial-cluster',
    path: 'kv.yaml',
    text: pods(`[etcd, ${kvMember}, ${kvMembers.replace('kv-1.kv', 'kv-1.db')}, ${retention}]`, podName, 2),
    says: { 'initial-cluster': 'the URL of kv-1 in --initial-cluster does not follow the pattern of kv-0' },
  },
  {
    what: 'the number of replicas is a placeholder',
    path: 'kv.yaml',
    text: pods(`[etcd, ${kvMember}, ${kvMembers}, ${retention}]`, podName).replace('replicas: 1', 'replicas: $(N)'),
    says: {},
  },
  {
    what: 'a cluster has several StatefulSets',
    path: 'kv.yaml',
    text: pods(`[etcd, ${kvMember}, ${kvMembers.replaceAll('kv-1', 'zone2-kv-0')}, ${retention}]`, podName),
    says: {},
  },
  {
    what: 'the pods of a StatefulSet have no --initial-cluster',
    path: 'kv.yaml',
    text: pods(`[etcd, --name=$(POD), ${retention}]`, podName, 3),
    says: { 'initial-cluster': '3 replicas starts its own' },
  },
  {
    what: 'the command of a pod is one string that no shell splits',
    path: 'kv.yaml',
    text: pods(`["etcd --name a", ${retention}]`),
    says: { start: 'separate argument (exec: "etcd --name a": executable file not found' },
  },
  {
    what: 'a unit uses shell syntax, which systemd does not expand',
    path: 'kv.service',
    text: unit('EnvironmentFile=/etc/kv', `ExecStart=/bin/etcd --name $(hostname) --data-dir /d/$host ${retention}`),
    says: {
      'named-files': '/etc/kv',
      'ignored-settings': 'etcd receives $(hostname) unexpanded, because systemd does not run a shell',
    },
  },
  {
    what: 'a unit has a command substitution with several words',
    path: 'kv.service',
    text: unit(`ExecStart=/bin/etcd --name $(hostname -s) ${retention}`),
    says: { 'known-flags': 'command substitution', 'ignored-settings': 'systemd does not run a shell' },
  },
  {
    what: 'a shell script expands variables in the unit that it writes',
    path: 'kv.sh',
    text: `cat <<EOF > /etc/systemd/system/kv.service\n${unit(`ExecStart=/bin/etcd --name $(hostname) ${retention}`)}\nEOF\n`,
    says: {},
  },
  {
    what: 'a shell script expands variables in the pod manifest that it writes',
    path: 'kv.sh',
    text: `cat <<EOF | kubectl apply -f -${pods(`[etcd, --name=$node, ${retention}]`)}EOF\n`,
    says: {},
  },
  {
    what: 'Terraform fills in the variables of an Ignition unit',
    path: 'kv.ign',
    text: JSON.stringify({ systemd: { units: [{ name: 'etcd.service', dropins: [{ name: 'a.conf', contents }] }] } }),
    says: { 'open-ports': 'https://${ip}:2380 requires no client certificate' },
  },
  {
    what: 'environment variables are named like flags, without ETCD_',
    path: 'kv.sh',
    text: `docker run --net host -v /d:/var/lib/etcd -e NAME=kv1 -e initial-cluster=kv1=http://kv1:2380 etcd etcd ${retention}\n`,
    says: {
      'ignored-settings': '--name is ETCD_NAME; kv.sh:1: initial-cluster has no effect',
    },
  },
  {
    what: 'a variable had another name in etcd 2',
    path: 'etcd.conf',
    text: 'ETCD_NAME=a\nETCD_CA_FILE=/ca.crt\n',
    says: { 'known-flags': 'etcd.conf:2: ETCD_CA_FILE is ignored: did you mean ETCD_TRUSTED_CA_FILE' },
  },
  {
    what: 'ETCD_VERSION prevents etcd 3.4 from starting',
    path: 'kv.sh',
    text: `docker run --net host -v /d:/var/lib/etcd -e ETCD_VERSION=3.4.1 etcd:v3.4.1 etcd --name a ${retention}\n`,
    says: { start: 'invalid value "3.4.1" for ETCD_VERSION' },
  },
  {
    what: 'ETCD_VERSION is harmless in etcd 3.5',
    path: 'kv.sh',
    text: `docker run --net host -v /d:/var/lib/etcd -e ETCD_VERSION=3.5.1 etcd:v3.5.1 etcd --name a ${retention}\n`,
    says: {},
  },
  {
    what: 'a YAML key has the wrong name for its section',
    path: 'etcd.yml',
    text: 'name: a\nauto-compaction-mode: periodic\nauto-compaction-retention: 1h\npeer-transport-security: { peer-client-cert-auth: true }\n',
    says: { 'known-flags': 'ignored: did you mean peer-transport-security.client-cert-auth' },
  },
  {
    what: 'a drop-in uses the machine ID as the member name',
    path: 'kv.service.d/a.conf',
    text: unit('Environment=ETCD_INITIAL_CLUSTER=%m=https://10.0.0.1:2380'),
    says: {},
  },
  {
    what: 'the election timeout is exactly five long heartbeat intervals',
    path: 'etcd.conf',
    text: 'ETCD_HEARTBEAT_INTERVAL=500\nETCD_ELECTION_TIMEOUT=2500\n',
    says: {},
  },
  {
    what: 'the certificates belong to Kubernetes, whose API server compacts',
    path: 'kv.service',
    text: '[Service]\nExecStart=/bin/etcd --name a --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379 --cert-file=/etc/etcd/kubernetes.pem --key-file=/etc/etcd/kubernetes-key.pem\n',
    says: {},
  },
  {
    what: 'a flag uses an environment variable of the same name',
    path: 'kv.sh',
    text: `docker run --net host -v /d:/var/lib/etcd -e NAME=kv1 etcd sh -c 'exec etcd --name $NAME ${retention}'\n`,
    says: {},
  },
  {
    what: 'a script sources variables from a file that was not provided',
    path: 'supervisord.conf',
    text: '[program:kv]\ncommand=sh -c "set -a; . /etc/kv.conf; etcd --name a"\n',
    says: {},
  },
  {
    what: "upper-case placeholders are filled in by a user's script",
    path: 'kv.sh',
    text: `etcd3 --name KV_HOST ${retention} --initial-cluster a=http://KV_IP:2380,b=http://KV_IP2:2380 --initial-advertise-peer-urls http://KV_IP:2380 --listen-peer-urls http://KV_IP:2380`,
    says: { 'open-ports': 'has no TLS' },
  },
  {
    what: 'a script pipes a faulty manifest to kubectl',
    path: 'kv.sh',
    text: `cat <<EOF | kubectl apply -f -${pods(`[etcd, --election-timeout=300, ${retention}]`)}EOF\n`,
    says: { 'election-ratio': 'kv.sh:4: --election-timeout=300' },
  },
  {
    what: 'the entry point of a third-party image may set what is missing',
    path: 'compose.yml',
    text: 'services: { kv: { image: me/patroni, command: etcd -listen-client-urls http://127.0.0.1:1 } }',
    says: {},
  },
  {
    what: 'a third-party etcd image may have its own start script',
    path: 'kv.sh',
    text: 'docker run -p 2379:2379 me/etcd:3.5\n',
    says: {},
  },
  {
    what: "explicit wrong values are reported despite the image's entry point",
    path: 'compose.yml',
    text: 'services: { kv: { image: bitnami/etcd, environment: [ETCD_ELECTION_TIMEOUT=60000, ETCD_ROOT_PASSWORD=a], volumes: [/bitnami] } }',
    says: { 'election-ratio': 'is too long', 'open-ports': 'has no TLS' },
  },
  {
    what: 'a flag is also set by the entry point of the image',
    path: 'compose.yml',
    text: 'services: { kv: { image: bitnami/etcd, command: etcd --data-dir /bitnami/kv, volumes: [/bitnami] } }',
    says: { 'set-twice': 'the entry point of bitnami/etcd: ETCD_DATA_DIR', 'open-ports': 'has no TLS' },
  },
  {
    what: 'a pod overrides the entry point of the image',
    path: 'kv.yaml',
    text: pods(`[etcd, --data-dir=/var/lib/etcd, ${retention}]`).replace('image: etcd', 'image: bitnami/etcd'),
    says: {},
  },
  {
    what: 'members on 127.0.0.1 form a test cluster on one host',
    path: 'Procfile',
    text: `a: etcd --name a --listen-peer-urls http://127.0.0.1:1 ${local} --initial-advertise-peer-urls http://127.0.0.1:1\n`,
    says: {},
  },
  {
    what: 'members in separate containers advertise 127.0.0.1',
    path: 'kv.sh',
    text: `docker run -v /d:/var/lib/etcd etcd etcd --name a --listen-peer-urls http://127.0.0.1:1 ${retention} ${local} --initial-advertise-peer-urls http://127.0.0.1:1\n`,
    says: {
      'advertised-urls': 'connects to their own host',
      'listen-urls': 'only on http://localhost:2379, which',
    },
  },
  {
    what: 'a container publishes a port, but etcd listens on localhost',
    path: 'compose.yml',
    text: 'services: { kv: { image: etcd, command: --auto-compaction-retention=1, volumes: [/var/lib/etcd], ports: [2379:2379] } }',
    says: { 'listen-urls': 'only on http://localhost:2379' },
  },
  {
    what: 'an environment file lacks a setting that the unit may provide',
    path: 'kv.env',
    text: 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379\n',
    says: { 'listen-urls': 'ETCD_ADVERTISE_CLIENT_URLS is not set in this file' },
  },
  {
    what: 'k3s generates the configuration file of its etcd',
    path: 'config',
    text: 'name: a\nclient-transport-security: { cert-file: /var/lib/rancher/k3s/server/tls/etcd/a.crt }\n',
    says: {},
  },
  {
    what: 'etcd shares the network of another container',
    path: 'kv.sh',
    text: `docker run -v /d:/var/lib/etcd --network container:api etcd etcd ${retention}\n`,
    says: {},
  },
];

describe('the configuration check', () => {
  it.each(kept)('reports the expected findings for the case: $what', async ({ path, text, says }) => {
    const { findings } = await verdictOn(text, path);
    // The lists have two members for brevity.
    const troubles = findings.filter(({ id, status }) => id !== 'cluster-size' && /warn|fail/.test(status));
    expect(troubles.map(({ id }) => id).sort()).toEqual(Object.keys(says).sort());
    for (const { id, evidence } of troubles) expect(evidence).toContain(says[id]);
  });

  it('reports ignored settings first, once per line, when no setting reaches etcd', async () => {
    const text = '[Container]\nImage=quay.io/coreos/etcd:v3.5.21\nEnvironment=--name a\nEnvironment=--data-dir /d\n';
    const { causes, findings } = await verdictOn(text, 'kv.container');
    expect(causes[0]!.id).toBe('ignored-settings');
    expect(findings.find(({ id }) => id === 'ignored-settings')!.evidence.match(/has no effect/g)).toHaveLength(2);
  });

  it('reads the variables that an upstart job sets with env', async () => {
    const text = 'start on runlevel [2345]\nenv ETCD_ELECTION_TIMEOUT=300\nexec /usr/bin/etcd\n';
    const { findings } = await verdictOn(text, 'etcd.conf');
    expect(findings.find(({ id }) => id === 'election-ratio')).toMatchObject({ status: 'fail' });
  });
});
