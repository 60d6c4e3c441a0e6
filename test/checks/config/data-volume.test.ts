/** Tests the data-volume check, which reports whether etcd's data survives the removal of its container. */
import { expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';

const service = (volumes: string, more = ''): string =>
  `services: { kv: { image: etcd, command: --data-dir=/d/kv, volumes: ${volumes}${more} } }`;
const pod = (volume: string): string => `kind: Pod
spec:
  containers: [{ image: etcd, args: [--data-dir=/d], volumeMounts: [{ name: data, mountPath: /d/ }] }]
  volumes: [{ name: data, ${volume} }]
`;

it.each([
  ['passes for a Compose volume above the data directory', 'compose.yml', service("['kv:/d']"), 'pass'],
  ['passes for an anonymous Compose volume at the data directory', 'compose.yml', service('[/d/kv]'), 'pass'],
  ['passes for a Compose bind mount from a Windows path', 'compose.yml', service("['C:\\kv:/d:rw']"), 'pass'],
  ['passes for a Compose volume at the member subdirectory', 'compose.yml', service("['kv:/d/kv/member']"), 'pass'],
  [
    'passes for a Compose volume in the long syntax',
    'compose.yml',
    service('[{ type: volume, source: kv, target: /d }]'),
    'pass',
  ],
  ['passes for a Compose service with volumes_from', 'compose.yml', service('[]', ', volumes_from: [data]'), 'pass'],
  ['warns if a Compose service mounts only certificates', 'compose.yml', service("['./certs:/certs']"), 'warn'],
  [
    'warns if a Compose volume is at /d/k and the data directory is /d/kv',
    'compose.yml',
    service("['kv:/d/k']"),
    'warn',
  ],
  [
    'warns if a Compose service keeps the data on tmpfs',
    'compose.yml',
    service('[{ type: tmpfs, target: /d }]'),
    'warn',
  ],
  [
    'is skipped for a third-party image without --data-dir',
    'compose.yml',
    'services: { kv: { image: me/etcd-tools, command: etcd --name a } }',
    'skip',
  ],
  ['warns about a Bitnami image without a volume', 'compose.yml', 'services: { kv: { image: bitnami/etcd } }', 'warn'],
  [
    'passes for a Bitnami image with a volume at /bitnami/etcd',
    'compose.yml',
    "services: { kv: { image: bitnami/etcd, volumes: ['kv:/bitnami/etcd'] } }",
    'pass',
  ],
  [
    'warns about a Bitnami image whose volume is at ETCD_DATA_DIR, not at /bitnami/etcd',
    'compose.yml',
    "services: { kv: { image: bitnami/etcd, environment: [ETCD_DATA_DIR=/d], volumes: ['kv:/d'] } }",
    'warn',
  ],
  [
    'passes for docker run -v at the default data directory NAME.etcd',
    'run.sh',
    'docker run -v /srv/kv:/a.etcd etcd etcd --name a',
    'pass',
  ],
  [
    'passes for docker run --mount at /var/lib/etcd',
    'run.sh',
    'docker run --mount source=kv,target=/var/lib/etcd etcd etcd --name a',
    'pass',
  ],
  [
    'passes for docker run $VOLUMES, which may add a volume',
    'run.sh',
    'docker run $VOLUMES etcd:v3.5.9 etcd --name a',
    'pass',
  ],
  [
    'is skipped for docker run with a volume if --data-dir is an unknown variable',
    'run.sh',
    'docker run -v kv:/kv etcd etcd --data-dir $DATA',
    'skip',
  ],
  [
    'warns about docker run without any volume, even if --data-dir is an unknown variable',
    'run.sh',
    'docker run --rm etcd etcd --data-dir $DATA',
    'warn',
  ],
  ['passes if etcd does not run in a container', 'run.sh', 'etcd --name a', 'pass'],
  [
    'passes for a Podman quadlet with a volume at /default.etcd',
    'kv.container',
    '[Container]\nImage=etcd\nVolume=kv.volume:/default.etcd',
    'pass',
  ],
  ['warns about a Podman quadlet without a volume', 'kv.container', '[Container]\nImage=etcd', 'warn'],
  [
    'passes for a pod with a PersistentVolumeClaim',
    'pod.yaml',
    pod('persistentVolumeClaim: { claimName: kv }'),
    'pass',
  ],
  ['warns about a pod with "emptyDir: {}"', 'pod.yaml', pod('emptyDir: {}'), 'warn'],
  ['warns about a pod with "emptyDir:" and no value', 'pod.yaml', pod('emptyDir:'), 'warn'],
])("the check that etcd's data survives the removal of its container %s", async (_, path, text, status) => {
  const { findings } = await verdictOn(text, path);
  expect(findings.find(({ id }) => id === 'data-volume')).toMatchObject({ status });
});
