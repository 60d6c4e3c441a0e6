/**
 * The Jobs of `bench run --kube`: one with a pod for each member, and one for the load generator. The pods idle until bench
 * starts its agent in them. The volume claims belong to the pods, so Kubernetes deletes everything together with the Jobs.
 */
import {
  generatorAffinity,
  generatorResources,
  restrictedContainer,
  restrictedPod,
  spreadOver,
  yamlOf,
} from '../parts/manifest.ts';

export interface PodPlan {
  /** The prefix of the Jobs' names. */
  readonly name: string;
  /** Null for that of the context. */
  readonly namespace: string | null;
  readonly members: number;
  /** Each member gets one volume of each class, so that all classes are tested on the same nodes. '' is the default class. */
  readonly storageClasses: readonly string[];
  readonly volumeSize: string;
  readonly nodeSelector: Readonly<Record<string, string>> | null;
  readonly image: string;
  /** Null if no target uses its etcd. */
  readonly etcdImage: string | null;
}

/** Unless bench extends their deadline, the Jobs end after this long. */
export const leaseSeconds = 90;

export function jobNames({ name }: PodPlan): Record<'members' | 'generator', string> {
  return { members: `${name}-members`, generator: `${name}-load` };
}

export function volumePath(index: number): string {
  return `/volumes/${index + 1}`;
}

export function podManifest(plan: PodPlan): string {
  const { members, generator } = jobNames(plan);
  const jobs = [jobOf(plan, members, plan.members, memberPod(plan)), jobOf(plan, generator, 1, generatorPod(plan))];
  return jobs.map(yamlOf).join('---\n');
}

function jobOf(plan: PodPlan, name: string, pods: number, podSpec: object): object {
  const labels = { 'app.kubernetes.io/name': 'quorumbench', 'app.kubernetes.io/instance': plan.name };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, ...(plan.namespace !== null && { namespace: plan.namespace }), labels },
    spec: {
      ...{ completionMode: 'Indexed', completions: pods, parallelism: pods, backoffLimit: 0 },
      ...{ activeDeadlineSeconds: leaseSeconds, ttlSecondsAfterFinished: 0 },
      template: { metadata: { labels }, spec: { ...restrictedPod, terminationGracePeriodSeconds: 1, ...podSpec } },
    },
  };
}

const workspace = { volume: { name: 'tmp', emptyDir: {} }, mount: { name: 'tmp', mountPath: '/tmp' } };

function benchContainer({ image }: PodPlan, resources: object, mounts: readonly object[] = []): object {
  const command = ['sleep', String(2 ** 31 - 1)];
  return {
    name: 'bench',
    image,
    command,
    ...restrictedContainer,
    resources,
    volumeMounts: [workspace.mount, ...mounts],
  };
}

function memberPod(plan: PodPlan): object {
  const { storageClasses, volumeSize: storage, nodeSelector, etcdImage } = plan;
  const volumes = storageClasses.map((storageClassName, i) => {
    const spec = {
      accessModes: ['ReadWriteOnce'],
      ...(storageClassName !== '' && { storageClassName }),
      resources: { requests: { storage } },
    };
    return { name: `data-${i + 1}`, ephemeral: { volumeClaimTemplate: { spec } } };
  });
  const mounts = volumes.map(({ name }, i) => ({ name, mountPath: volumePath(i) }));
  const bench = benchContainer(plan, { requests: { cpu: '250m', memory: '512Mi' } }, mounts);
  return {
    ...(nodeSelector && { nodeSelector, tolerations: [{ operator: 'Exists', effect: 'NoSchedule' }] }),
    topologySpreadConstraints: spreadOver(jobNames(plan).members),
    affinity: awayFromMembers(plan),
    shareProcessNamespace: true,
    containers: etcdImage === null ? [bench] : [bench, etcdContainer(etcdImage)],
    volumes: [workspace.volume, ...volumes],
  };
}

/** etcd's images have no shell and no `cp`. An idle gateway keeps the binary at /proc/PID/exe, for `shellCommand` to copy. */
function etcdContainer(image: string): object {
  const command = ['etcd', 'gateway', 'start', '--listen-addr=127.0.0.1:0', '--endpoints=127.0.0.1:1'];
  return {
    name: 'etcd',
    image,
    command,
    ...restrictedContainer,
    resources: { requests: { cpu: '1m', memory: '32Mi' } },
  };
}

/** Starts a shell in the `bench` container, with etcd and the Node.js of deploy/Dockerfile in PATH. */
export const shellCommand = [
  'sh',
  '-c',
  `mkdir /tmp/bin; for process in /proc/[0-9]*; do [ "$(cat $process/comm)" != etcd ] || cp $process/exe /tmp/bin/etcd; done
   PATH=/tmp/bin:$PATH:/opt/quorumbench exec sh`,
];

function generatorPod(plan: PodPlan): object {
  return {
    affinity: { ...generatorAffinity, ...awayFromMembers(plan) },
    containers: [benchContainer(plan, generatorResources)],
    volumes: [workspace.volume],
  };
}

function awayFromMembers(plan: PodPlan): object {
  const labelSelector = { matchLabels: { 'job-name': jobNames(plan).members } };
  const podAffinityTerm = { topologyKey: 'kubernetes.io/hostname', labelSelector };
  return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] } };
}
