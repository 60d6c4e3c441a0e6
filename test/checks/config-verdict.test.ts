import { describe, expect, it } from 'vitest';
import { configChecks } from '../../src/checks/config/config-checks.ts';
import { type Settings, settingsOf } from '../../src/collect/settings.ts';
import { upgradeEvidence } from '../../src/checks/evidence/migrate.ts';
import { launchesOf } from '../config/launches.ts';
import { brokenDeployments } from './config/deployment-cases.ts';
import { configCases, verdictOn } from './config-cases.ts';

describe('bench check --config', () => {
  it.each(configCases)(
    'for the sample configuration $what warns or fails in exactly these checks: $says',
    async ({ text, says }) => {
      const { findings } = await verdictOn(text);
      const troubles = findings.filter(({ status }) => status !== 'pass' && status !== 'skip');
      expect(Object.fromEntries(troubles.map(({ id, status }) => [id, status]))).toEqual(says);
    },
  );

  it('is tested with at least one failing case for every check', () => {
    const failed = new Set([
      ...configCases.flatMap(({ says }) => Object.keys(says)),
      ...brokenDeployments.map(({ first }) => first[1]),
    ]);
    expect(configChecks.map(({ id }) => id).filter((id) => !failed.has(id))).toEqual([]);
  });

  it.each([
    '',
    'hello',
    'name: my-app\nversion: 1\n',
    'kind: Pod\nspec: { containers: [{ command: [nginx] }] }',
    '[1, 2',
    'kind: ClusterConfiguration\netcd: { external: { endpoints: [https://10.0.0.5:2379] } }',
  ])('rejects %j as not being an etcd configuration', async (text) => {
    await expect(verdictOn(text, 'x.yaml')).rejects.toThrow(
      /^x.yaml (is not an etcd configuration|does not start etcd)/,
    );
  });

  it.each([
    ['--name a # mine', 'no comment within the command'],
    ['\\ --name a', 'backslash'],
    ['--pre-vote true --name a b', 'boolean flag'],
  ])('reports only the first word that is not a flag in %j', async (words, wanted) => {
    const { findings } = await verdictOn(`services: { kv: { image: etcd, command: 'etcd ${words}' } }`, 'compose.yml');
    const evidence = findings.find(({ id }) => id === 'start')?.evidence ?? '';
    expect(evidence).toContain(wanted);
    expect(evidence.match(/is not a valid flag/g)).toHaveLength(1);
  });
});

it('upgrading a bundle of format 4 recovers the name of the StatefulSet from its description', async () => {
  const flags = '--name=kv-0, --initial-cluster=kv-0=http://localhost:2380';
  const text = `{ kind: StatefulSet, metadata: { name: kv }, spec: { replicas: 2, template: { spec: { containers: [{ image: etcd, args: [${flags}] }] } } } }`;
  const [{ statefulSet, ...early }] = (await launchesOf('kv.yaml', text)).map(settingsOf) as [Settings];
  const evidence = { name: 'kv.yaml', checkedAt: '', leftOut: null, configurations: [early] };
  expect(statefulSet).toBe('kv');
  expect(upgradeEvidence({ kind: 'config', evidence }, 4)).toMatchObject({
    config: { configurations: [{ statefulSet }] },
  });
});

describe('the configuration check of an etcd container', () => {
  const image = 'quay.io/coreos/etcd:v3.6.4';
  const flags = '--data-dir /data --wal-dir /wal';
  const compose = (rest: string, words = flags): string =>
    `services: { kv: { image: '${image}', command: 'etcd ${words}', ${rest} } }`;
  const pod = (volume: string, folder = '/wal'): string => `kind: Pod
spec:
  containers:
    - { image: '${image}', command: [etcd, --data-dir=/data, --wal-dir=${folder}], volumeMounts: [{ name: d, mountPath: /data }, { name: w, mountPath: /wal }] }
  volumes: [{ name: w, ${volume} }]`;
  const findingOf = async (id: string, path: string, text: string) =>
    (await verdictOn(text, path)).findings.find((each) => each.id === id)!;

  it.each([
    ['a Compose bind mount', 'compose.yml', compose("volumes: ['/mnt/a:/wal/']")],
    ['a Compose volume in the long syntax', 'compose.yml', compose('volumes: [{ type: volume, target: /wal }]')],
    ['a Compose tmpfs', 'compose.yml', compose("tmpfs: '/wal:size=1g'")],
    [
      'a Compose volume at the default path member/wal',
      'compose.yml',
      compose("volumes: ['w:/data/member/wal']", '--data-dir /data'),
    ],
    ['docker run -v', 'run.sh', `docker run -v /mnt/a:/wal ${image} etcd ${flags}`],
    [
      'docker run --mount, with the path in ETCD_WAL_DIR',
      'run.sh',
      `docker run --mount type=tmpfs,dst=/wal -e ETCD_WAL_DIR=/wal/ ${image} etcd`,
    ],
    [
      'a bind mount in a Podman quadlet',
      'etcd.container',
      `[Container]\nImage=${image}\nExec=etcd ${flags}\nMount=type=bind,src=/mnt/a,dst=/wal\n`,
    ],
    ['a hostPath volume of a pod', 'pod.yaml', pod('hostPath: { path: /mnt/a }')],
    ['an emptyDir volume of a pod', 'pod.yaml', pod('emptyDir: {}')],
  ])('fails if the WAL directory is itself the mount point of %s', async (_, path, text) => {
    expect(await findingOf('start', path, text)).toMatchObject({ status: 'fail', trouble: 'wal-mount' });
  });

  it.each([
    ['hostPath: { path: /mnt/a }', 'pass'],
    ['emptyDir: {}', 'warn'],
  ])(
    'accepts a WAL in a subdirectory of %s, and rates the persistence of that volume as %s',
    async (volume, status) => {
      const text = pod(volume, '/wal/etcd');
      expect(await findingOf('start', 'pod.yaml', text)).toMatchObject({ status: 'pass' });
      expect(await findingOf('data-volume', 'pod.yaml', text)).toMatchObject({ status });
    },
  );

  it.each([
    [image, 'fail'],
    ['quay.io/coreos/etcd:v2.3.8', 'pass'],
    ['example.com/own/etcd:v3.6.4', 'pass'],
  ])(
    'gives "docker run %s --name a", which has flags but names no binary, the startup status "%s"',
    async (name, status) => {
      expect(await findingOf('start', 'run.sh', `docker run ${name} --name a`)).toMatchObject({ status });
    },
  );

  it.each([
    ['fails for three Bitnami replicas without a member list', '', 'fail'],
    [
      'skips the member list of three Bitnami replicas if envFrom may provide it',
      'envFrom: [{ configMapRef: { name: more } }]',
      'skip',
    ],
    [
      'skips the member list of three Bitnami replicas if a mounted configuration may provide it',
      'volumeMounts: [{ name: c, mountPath: /opt/bitnami/etcd/conf }]',
      'skip',
    ],
  ])('%s', async (_, more, status) => {
    const text = `kind: StatefulSet\nspec: { replicas: 3, template: { spec: { containers: [{ image: bitnami/etcd, ${more} }] } } }`;
    expect(await findingOf('initial-cluster', 'set.yaml', text)).toMatchObject({ status });
  });
});
