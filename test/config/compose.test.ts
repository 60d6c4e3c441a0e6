import { describe, expect, it } from 'vitest';
import { type Files, launchesOf, startsIn } from './launches.ts';

const service = (lines: string): string =>
  `services:\n  kv:\n    image: quay.io/coreos/etcd:v3.5.9\n${lines.replace(/^/gm, '    ')}\n`;

// Compared with what compose 2 makes of the same lines.
const cases: [what: string, text: string, found: string, files?: Files][] = [
  ['a command as text', service(`command: etcd --name 'a b' --data-dir /d`), '--name a b --data-dir /d'],
  ['a command as a list', service('command: [etcd, --name, a]'), '--name a'],
  ['flags without the binary name', service('command: --name a'), '--name a'],
  ['a folded command', service('command: >\n  etcd\n  --name a'), '--name a'],
  ['an inline shell script', service('entrypoint: sh -c\ncommand:\n  - exec etcd --name $$NODE'), '--name $NODE'],
  ['an entry point', service('entrypoint: /usr/local/bin/etcd\ncommand: --name a'), '--name a'],
  ['variables as a list', service('environment:\n  - ETCD_NAME=a\n  - ETCD_X'), 'ETCD_NAME=a ETCD_X=${ETCD_X}'],
  ['variables as a map', service('environment:\n  ETCD_NAME: a\n  ETCD_DEBUG: true'), 'ETCD_DEBUG=true ETCD_NAME=a'],
  [
    'variables with default values',
    service('command: etcd --name ${N:-a} --data-dir ${D-${E:-/d}}'),
    '--name a --data-dir /d',
  ],
  ['a required variable', service('command: etcd --name ${N:?no name}'), '--name ${N:?no name}'],
  [
    'a value from .env',
    service('command: etcd --name ${N:-a} ${O:+--x}'),
    '--name b --x',
    { '.env': 'N="b" # b\nO=1' },
  ],
  ['an empty value from .env', service('command: etcd --name ${N:-a}${N-b}'), '--name a', { '.env': 'N=' }],
  ['an env_file', service('env_file: e.env'), 'ETCD_NAME=a b', { 'e.env': "ETCD_NAME='a b'" }],
  [
    'several env_file entries and an inline variable',
    service('env_file: [e.env, {path: f.env}]\nenvironment: {ETCD_C: 3}'),
    'ETCD_A=1 ETCD_B=2 ETCD_C=3',
    { 'e.env': 'export ETCD_A=1\nETCD_B=1', 'f.env': 'ETCD_B=2\nETCD_C=2 # two' },
  ],
  [
    'YAML anchors and merge keys',
    `x-etcd: &etcd\n  image: etcd\n  environment: &env {ETCD_A: 1, ETCD_B: 1}\nservices:\n  kv:\n    <<: *etcd\n    environment: {<<: *env, ETCD_B: 2}`,
    'ETCD_A=1 ETCD_B=2',
  ],
  [
    'a service that extends another',
    `services:\n  base:\n    build: .\n    environment: [ETCD_A=1, ETCD_B=1]\n  kv:\n    extends: {service: base}\n    image: etcd\n    environment: [ETCD_B=2]`,
    'ETCD_A=1 ETCD_B=2',
  ],
  ['version 1 of the Compose format', 'kv:\n  image: etcd\n  command: --name a', '--name a'],
  [
    'docker stack',
    `version: "3.8"\n${service('deploy: {replicas: 1}\ncommand: etcd --name {{.Node}}')}`,
    '--name {{.Node}}',
  ],
];

describe('an Ansible task', () => {
  const container =
    'image: "etcd:{{ tag }}", command: "etcd --name {{ a + b }}{% if x %} --debug{% endif %}", env: { ETCD_A: 1 }';
  it.each([
    ['docker_container', `- name: kv\n  docker_container: { ${container}, volumes: "{{ v }}" }\n`],
    ['podman_container', `- hosts: kv\n  tasks: [{ containers.podman.podman_container: { ${container} } }]\n`],
  ])('is recognized when it starts an etcd container with %s', async (_, text) => {
    expect(await startsIn('main.yml', text)).toEqual(['--name {{a_b}} --debug ETCD_A=1']);
  });

  it('that removes a container does not count as starting etcd', async () => {
    const text = `- name: kv\n  docker_container: { ${container}, state: absent }\n`;
    await expect(launchesOf('main.yml', text)).rejects.toThrow('a list of Ansible tasks');
  });
});

describe('reading a compose file', () => {
  it('reports environment list entries that have no effect', async () => {
    const text = service('environment:\n  - "ETCD_NAME: a"\n  - "ETCD_INITIAL_CLUSTER: a=http://a:2380"\n  - ETCD_A=1');
    expect(await launchesOf('stack.yml', text)).toMatchObject([
      {
        variables: [{ name: 'ETCD_A' }],
        dropped: [
          { line: 5, text: 'ETCD_NAME has no effect: list entries must have the form NAME=value' },
          { line: 6, text: 'ETCD_INITIAL_CLUSTER has no effect: list entries must have the form NAME=value' },
        ],
      },
    ]);
  });

  it.each(cases)("extracts etcd's flags and variables from a file that uses %s", async (_, text, found, files) =>
    expect(await startsIn('stack.yml', text, files)).toEqual([found]),
  );

  it('finds several etcd services among other services', async () => {
    const text =
      'services:\n  a: {image: "etcd:v3.6.1", command: --name a}\n  ui: {image: etcdkeeper}\n  b: {image: etcd, command: --name b}';
    expect(await launchesOf('compose.yml', text)).toMatchObject([
      { format: 'a compose file', what: 'the service a', version: 'v3.6.1' },
      { what: 'the service b', version: null },
    ]);
  });

  it('records the line of each argument and variable', async () => {
    const [launch] = await launchesOf(
      'compose.yml',
      service('command: |\n  etcd\n  --name a\nenvironment:\n  ETCD_A: 1'),
    );
    expect(launch?.args.map(({ line }) => line)).toEqual([6, 6]);
    expect(launch?.variables).toEqual([{ name: 'ETCD_A', text: '1', file: 'compose.yml', line: 8 }]);
  });

  it.each([
    ['volumes: ["./conf:/etc/etcd:ro"]', './conf/e.yml'],
    ['volumes: [{type: bind, source: ./conf/e.yml, target: /etc/etcd/e.yml}]', './conf/e.yml'],
    ['configs: [{source: e, target: /etc/etcd/e.yml}]', 'e.yml'],
  ])("finds etcd's configuration file when it is mounted with %s", async (mount, source) => {
    const text = `${service(`command: etcd --config-file /etc/etcd/e.yml\n${mount}`)}configs: {e: {file: e.yml}}`;
    const [launch] = await launchesOf('compose.yml', text, { [source]: 'name: a' });
    expect(launch).toMatchObject({ configFile: { text: 'name: a', file: source, line: 1 }, unread: [], partOf: null });
  });

  it("finds etcd's configuration file when its content is inline", async () => {
    const text = `${service('command: etcd --config-file /e.yml\nconfigs: [{source: e, target: /e.yml}]')}configs:\n  e:\n    content: |\n      name: a\n`;
    expect((await launchesOf('compose.yml', text))[0]?.configFile).toMatchObject({ text: 'name: a\n', line: 9 });
  });

  it('marks the configuration as partial when an env_file is missing', async () => {
    const [launch] = await launchesOf('compose.yml', service('env_file: gone.env'));
    expect(launch).toMatchObject({ partOf: 'gone.env', unread: [expect.stringMatching(/^gone\.env: /)] });
  });

  it('merges the override file in the same directory', async () => {
    const text = 'services: {kv: {command: etcd --name b}}';
    expect(
      await startsIn('x/compose.yaml', service('command: etcd --name a'), { 'compose.override.yaml': text }),
    ).toEqual(['--name b']);
  });

  it('follows an entrypoint script that is mounted from the host, which may change variables', async () => {
    const text =
      'services: {kv: {image: etcd, entrypoint: /go.sh, volumes: ["./go.sh:/go.sh"], environment: {ETCD_A: 1}}}';
    const script = '#!/bin/sh\nETCD_A=2\nexec etcd --name a';
    expect(await startsIn('compose.yml', text, { './go.sh': script })).toEqual(['--name a ETCD_A=2']);
  });
});
