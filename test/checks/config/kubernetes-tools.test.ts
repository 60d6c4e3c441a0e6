/**
 * Tests how etcd's settings are read from the configuration of tools that start etcd and add settings of their own,
 * such as kubeadm, k3s and RKE2.
 */
import { describe, expect, it } from 'vitest';
import { settingsOf } from '../../../src/collect/settings.ts';
import { verdictOn } from '../config-cases.ts';
import { launchesOf } from '../../config/launches.ts';
import { kindOf, launchesIn, wordsOf } from '../../config/yaml-launches.ts';

const local = 'local: { imageTag: 3.5.21-0, extraArgs: { quota-backend-bytes: "8589934592" } }';
const kubeadm = `kind: ClusterConfiguration\napiVersion: kubeadm.k8s.io/v1beta3\netcd: { ${local} }\n`;

describe('a kubeadm configuration', () => {
  it('is completed with the etcd flags that kubeadm adds', async () => {
    const node =
      'kind: InitConfiguration\nnodeRegistration: { name: n1 }\nlocalAPIEndpoint: { advertiseAddress: 10.0.0.1 }\n';
    const [launch, ...others] = await launchesIn(`${node}---\n${kubeadm}`);
    expect(others).toEqual([]);
    expect(launch).toMatchObject({ version: '3.5.21-0', ofKubernetes: true });
    expect(wordsOf(launch!)).toEqual(['7: --quota-backend-bytes=8589934592']);
    expect(launch!.added).toMatchObject({
      'client-cert-auth': 'true',
      'initial-cluster': 'n1=https://10.0.0.1:2380',
      'listen-client-urls': 'https://127.0.0.1:2379,https://10.0.0.1:2379',
    });
  });

  it('may give extraArgs and extraEnvs as lists, as in v1beta4', async () => {
    const args = 'extraArgs: [{ name: log-level, value: warn }], extraEnvs: [{ name: ETCD_CORS, value: a }]';
    const [launch] = await launchesIn(`kind: MasterConfiguration\netcd: { local: { ${args} } }\n`);
    expect(wordsOf(launch!)).toEqual(['2: --log-level=warn', '2: ETCD_CORS=a']);
  });

  it.each([
    { version: 'v1beta4', args: '{ log-level: warn }', wanted: /v1beta4 requires a list/ },
    { version: 'v1beta3', args: '[{ name: log-level, value: warn }]', wanted: /v1beta3 requires a map/ },
  ])('is reported if extraArgs has the wrong form for its API version: $version', async ({ version, args, wanted }) => {
    const type = `kind: ClusterConfiguration\napiVersion: kubeadm.k8s.io/${version}\n`;
    const [launch] = await launchesIn(`${type}etcd:\n  local:\n    extraArgs: ${args}\n`);
    expect(launch!.args.map(({ text }) => text)).toEqual(['--log-level=warn']);
    expect(launch!.dropped).toMatchObject([{ line: 5, text: expect.stringMatching(wanted) as string }]);
  });

  it.each([
    [
      'gets a warning if etcd listens only on the node address, while the API server connects to localhost',
      'listen-client-urls: "https://10.0.0.1:2379"',
      'warn',
    ],
    // The API server then connects there.
    [
      'passes if etcd listens only on the node address and advertises it, so that the API server connects there',
      'listen-client-urls: "https://10.0.0.1:2379", advertise-client-urls: "https://10.0.0.1:2379"',
      'pass',
    ],
  ])('%s', async (_, args, status) => {
    const text = `kind: ClusterConfiguration\netcd: { local: { extraArgs: { ${args} } } }\n`;
    const { findings } = await verdictOn(text, 'a.yaml');
    expect(findings.find(({ id }) => id === 'listen-urls')).toMatchObject({ status });
  });

  it.each([
    {
      what: 'gets a warning if they name the address of one node, and there is a controlPlaneEndpoint',
      urls: 'https://127.0.0.1:2379,https://10.0.0.1:2379',
      status: 'warn',
    },
    {
      what: 'passes if they use 0.0.0.0, which suits every control plane node',
      urls: 'https://127.0.0.1:2379,https://0.0.0.0:2379',
      status: 'pass',
    },
    {
      what: 'passes if they name the address of one node, and controlPlaneEndpoint is empty',
      urls: 'https://127.0.0.1:2379,https://10.0.0.1:2379',
      endpoint: '""',
      status: 'pass',
    },
  ])('with listen-client-urls $what', async ({ urls, endpoint = 'lb:1', status }) => {
    const text = `kind: ClusterConfiguration\ncontrolPlaneEndpoint: ${endpoint}\netcd: { local: { extraArgs: { listen-client-urls: '${urls}' } } }\n`;
    const { findings } = await verdictOn(text, 'a.yaml');
    expect(findings.find(({ id }) => id === 'listen-urls')).toMatchObject({ status });
  });

  it('is reported if it has etcd settings outside etcd.local, which kubeadm ignores', async () => {
    const [launch] = await launchesIn(`${kubeadm.replace('etcd: {', 'etcd: { extraArgs: { log-level: warn },')}`);
    expect(launch!.dropped).toMatchObject([
      { line: 3, text: expect.stringMatching(/^extraArgs: kubeadm accepts/) as string },
    ]);
  });

  it('with an external etcd yields no etcd settings', async () => {
    const text = 'kind: ClusterConfiguration\netcd: { external: { endpoints: [https://10.0.0.1:2379] } }\n';
    expect(await launchesIn(text)).toEqual([]);
    expect(await kindOf(text)).toMatch(/with an external etcd: pass the configuration of the external etcd/);
  });

  const inner = kubeadm.replaceAll(/^/gm, '      ').trimEnd();
  it.each([
    {
      where: 'the kubeadmConfigPatches of a kind cluster',
      text: `apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nkubeadmConfigPatches:\n  - |\n${inner}\n`,
    },
    {
      where: 'the kubeadmConfigPatches of a kind node',
      text: `apiVersion: kind.x-k8s.io/v1alpha4\nnodes:\n  - kubeadmConfigPatches:\n    - |\n${inner}\n`,
    },
    {
      where: 'the kubeadm-config ConfigMap',
      text: `kind: ConfigMap\nmetadata: { name: kubeadm-config }\ndata:\n  ClusterConfiguration: |\n${inner}\n`,
    },
  ])('is found as embedded text in $where', async ({ text }) => {
    expect((await launchesIn(text)).flatMap(wordsOf)).toEqual(['7: --quota-backend-bytes=8589934592']);
  });

  it.each([
    { kind: 'KubeadmControlPlane', spec: `{ kubeadmConfigSpec: { clusterConfiguration: { etcd: { ${local} } } } }` },
    { kind: 'KubeadmConfigTemplate', spec: `{ template: { spec: { clusterConfiguration: { etcd: { ${local} } } } } }` },
  ])('is found inside a $kind resource', async ({ kind, spec }) => {
    const [launch] = await launchesIn(`kind: ${kind}\nmetadata: { name: a }\nspec: ${spec}\n`);
    expect(launch).toMatchObject({ what: `the ${kind} a`, version: '3.5.21-0' });
  });
});

describe('a k3s or RKE2 configuration', () => {
  it.each([
    {
      what: 'the etcd flags in an etcd-arg list',
      text: 'cluster-init: true\netcd-arg:\n  - heartbeat-interval=200\n',
      words: ['3: --heartbeat-interval=200'],
    },
    {
      what: 'the etcd flag in a single etcd-arg string',
      text: 'etcd-arg: --metrics=extensive\n',
      words: ['1: --metrics=extensive'],
    },
    {
      what: 'the etcd flags in an etcd-arg+ list',
      text: 'etcd-arg+: [snapshot-count=5000]\n',
      words: ['1: --snapshot-count=5000'],
    },
    { what: 'only the default etcd flags of k3s if it has no etcd-arg', text: 'cluster-init: true\n', words: [] },
    {
      what: 'only the etcd flags of the last etcd-arg key if there are two',
      text: 'etcd-arg: [metrics=basic]\ndebug: true\netcd-arg: [pre-vote=true]\n',
      words: ['3: --pre-vote=true'],
    },
  ])('yields $what', async ({ text, words }) => {
    const [launch] = await launchesIn(text);
    expect(wordsOf(launch!)).toEqual(words);
    expect(launch!.added).toMatchObject({ 'election-timeout': '5000' });
  });

  it.each([
    {
      arg: 'auto-compaction-retention=1',
      status: 'fail',
      says: 'a.yaml:1: auto-compaction-retention=1: etcd expects a duration such as 1h',
    },
    { arg: 'auto-compaction-retention=1h', status: 'warn', says: 'etcd 3.4 and 3.5 expect --auto-compaction-mode' },
  ])(
    "with the etcd-arg $arg gets the status $status, as that value would in etcd's configuration file",
    async ({ arg, status, says }) => {
      const { findings } = await verdictOn(`etcd-arg: [${arg}]\n`, 'a.yaml');
      const finding = findings.find(({ id }) => id === 'auto-compaction');
      expect(finding).toMatchObject({ status, evidence: expect.stringContaining(says) as string });
    },
  );

  it.each([
    ['heartbeat-interval=200', 200],
    ['pre-vote=True', true],
    ['log-outputs=[stderr, "/e.log"]', ['stderr', '/e.log']],
    ['metrics=extensive', 'extensive'],
  ])('with the etcd-arg %s yields the typed value %j', async (arg, value) => {
    const [launch] = await launchesIn(`etcd-arg: ['${arg}']\n`);
    expect(settingsOf(launch!).settings[0]).toMatchObject({ from: 'file', value });
  });

  it.each([
    ['https://10.0.0.1:2379', 'warn'],
    ['https://$IP:2379', 'warn'],
    ['https://10.0.0.1:2379,https://127.0.0.1:2379', 'pass'],
    ['https://0.0.0.0:2379', 'pass'],
  ])('must let etcd listen on localhost: listen-client-urls=%s gets the status "%s"', async (urls, status) => {
    const { findings } = await verdictOn(`etcd-arg: ['listen-client-urls=${urls}']\n`, 'a.yaml');
    expect(findings.find(({ id }) => id === 'listen-urls')).toMatchObject({ status });
  });

  it('is reported if an etcd-arg has no value, because that argument is ignored', async () => {
    const [launch] = await launchesIn('etcd-arg: [pre-vote]\n');
    expect(launch!.args).toEqual([]);
    expect(launch!.dropped).toMatchObject([
      { line: 1, text: expect.stringContaining('pre-vote has no value') as string },
    ]);
  });

  it.each([
    [
      'a systemd unit that runs k3s server with quoted arguments',
      'kv.service',
      "[Service]\nEnvironmentFile=-/etc/a\nExecStart=/bin/k3s \\\n  server '--cluster-init' '--etcd-arg' 'log-level=warn'\n",
    ],
    [
      'a systemd unit that runs rke2 server',
      'kv.service',
      '[Service]\nExecStart=/bin/rke2 server --etcd-arg=--log-level=warn --kubelet-arg a=b\n',
    ],
    [
      'the arguments of a piped install script',
      'in.sh',
      'curl -sfL https://a | sh -s - server --cluster-init --etcd-arg log-level=warn\n',
    ],
    [
      'the arguments of a piped install script with INSTALL_K3S_EXEC',
      'in.sh',
      'curl -sfL https://a | INSTALL_K3S_EXEC="server --debug" sh -s - --etcd-arg log-level=warn\n',
    ],
    [
      'the command of a k3s service in a Compose file',
      'compose.yml',
      'services: { a: { image: rancher/k3s, command: server --etcd-arg=log-level=warn } }\n',
    ],
  ])('yields the --etcd-arg flags in %s', async (_, path, text) => {
    const [launch] = await launchesOf(path, text);
    expect(launch).toMatchObject({ ofKubernetes: true, writesFile: true, partOf: null, unread: [], dropped: [] });
    expect(launch!.args.map((word) => word.text)).toEqual(['--log-level=warn']);
  });

  it.each(['agent --etcd-arg=a=b', 'server --etcd-arg=a=b --datastore-endpoint=mysql://a', 'server --debug'])(
    'is rejected if it does not configure etcd: k3s %s',
    async (words) => {
      await expect(launchesOf('kv.service', `[Service]\nExecStart=/bin/k3s ${words}\n`)).rejects.toThrow(
        'does not start etcd',
      );
    },
  );

  it('yields no etcd settings if it uses another datastore', async () => {
    expect(await launchesIn('datastore-endpoint: postgres://a\netcd-arg: [a=b]\n')).toEqual([]);
  });
});

it.each([
  {
    what: 'an RKE configuration',
    format: /RKE/,
    text: 'nodes: []\nservices: { etcd: { extra_args: { log-level: warn } } }\n',
  },
  {
    what: 'an RKE configuration with an etcd image and other services',
    format: /RKE/,
    text: 'nodes: []\nservices: { etcd: { image: r/etcd:v3.5.9, extra_args: { log-level: warn }, external_urls: [] }, api: { image: b } }\n',
  },
  {
    what: 'an RKE configuration under rancher_kubernetes_engine_config',
    format: /RKE/,
    text: 'rancher_kubernetes_engine_config: { services: { etcd: { extra_args: { log-level: warn } } } }\n',
  },
  {
    what: 'a Talos machine configuration',
    format: /Talos/,
    text: 'machine: {}\ncluster: { etcd: { extraArgs: { log-level: warn } } }\n',
  },
  {
    what: 'a k0s configuration',
    format: /k0s/,
    text: 'apiVersion: k0s.k0sproject.io/v1beta1\nspec: { storage: { etcd: { externalCluster: null, extraArgs: { log-level: warn } } } }\n',
  },
  {
    what: 'an EtcdCluster resource',
    format: /EtcdCluster/,
    text: 'kind: EtcdCluster\nspec: { options: { log-level: warn } }\n',
  },
  {
    what: 'a Rancher Cluster resource',
    format: /Rancher/,
    text: 'kind: Cluster\nspec: { rkeConfig: { machineGlobalConfig: { etcd-arg: [log-level=warn] } } }\n',
  },
])('etcd flags are read from $what', async ({ format, text }) => {
  const [launch, ...others] = await launchesIn(text);
  expect(others).toEqual([]);
  expect(launch!.format).toMatch(format);
  expect(launch!.args.map((word) => word.text)).toEqual(['--log-level=warn']);
});

it.each([
  { text: 'coreos:\n  etcd2:\n    listen-peer-urls: http://a:1\n', version: '2' },
  { text: 'etcd:\n  version: 3.3.9\n  listen_peer_urls: http://a:1\n', version: '3.3.9' },
])(
  'the settings for etcd $version in a CoreOS configuration become environment variables of its systemd unit',
  async ({ text, version }) => {
    const [launch] = await launchesIn(text);
    expect(launch).toMatchObject({ version, ofKubernetes: false });
    expect(wordsOf(launch!)).toContain('3: ETCD_LISTEN_PEER_URLS=http://a:1');
  },
);

it('the unit drop-ins in a CoreOS configuration are read too', async () => {
  const text =
    'etcd:\n  listen_peer_urls: https://a:1\nsystemd:\n  units:\n  - name: etcd-member.service\n    dropins:\n    - name: a.conf\n      contents: |\n        [Service]\n        Environment="ETCD_PEER_CERT_FILE=/a"\n';
  expect(wordsOf((await launchesIn(text))[0]!)).toContain('10: ETCD_PEER_CERT_FILE=/a');
});

describe("etcd's own configuration file", () => {
  it.each([
    ['has only name and data-dir', 'name: a\ndata-dir: /d\n'],
    ['is JSON', '{"name": "a",\n "listen-client-urls": "http://0.0.0.0:2379"}\n'],
    ['has misspelled keys', 'nmae: a\nlisten-client-urls: http://0.0.0.0:2379\nadvertize-client-urls: http://a:2379\n'],
    ['has only the keys for a peer certificate', 'peer-cert-file: /c\npeer-key-file: /k\n'],
    [
      'is a Jinja template',
      'name: {{ name }}\n{% if tls %}\nclient-transport-security:\n  cert-file: /c\n{% endif %}\n',
    ],
  ])('is recognized if it %s', async (_, text) => {
    expect(await launchesIn(text)).toMatchObject([{ args: [], configFile: { text, line: 1 } }]);
  });

  it('is not confused with another file that has the keys name and logger', async () => {
    expect(await launchesIn('name: a\nlogger: zap\ncors: x\n')).toEqual([]);
  });
});
