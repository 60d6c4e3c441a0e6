/** Checks that the StorageClasses of a run can provide its volumes. */
import type { Failure } from '../../base/failure.ts';
import { formatCount } from '../../base/figures.ts';
import { kubernetesQuantity } from '../../base/quantity.ts';
import type { PodPlan } from './pod-manifest.ts';
import { kubeFailure, type KubeObject, type Namespace } from './pod-namespace.ts';

export interface StorageClass extends KubeObject {
  readonly provisioner: string;
  readonly reclaimPolicy: string;
}

export interface Volume extends KubeObject {
  readonly spec: {
    readonly storageClassName?: string;
    readonly capacity: { readonly storage: string };
    readonly persistentVolumeReclaimPolicy: string;
  };
  readonly status: { readonly phase: string };
}

/** '' finds the default class. */
export function findClass(name: string, classes: readonly StorageClass[]): StorageClass | undefined {
  const isDefault = ({ metadata: { annotations = {} } }: StorageClass): boolean =>
    Object.entries(annotations).some(
      ([key, value]) => key.endsWith('kubernetes.io/is-default-class') && value === 'true',
    );
  return classes.find((each) => (name === '' ? isDefault(each) : each.metadata.name === name));
}

export async function storageObstacles(
  { storageClasses, members, volumeSize }: PodPlan,
  classes: readonly StorageClass[],
  namespace: Namespace,
): Promise<readonly Failure[]> {
  const unprovisioned = storageClasses.filter(
    (name) => findClass(name, classes)?.provisioner.endsWith('/no-provisioner') ?? true,
  );
  if (unprovisioned.length === 0) return [];
  // A claim binds to an existing volume even if no StorageClass has that name.
  const volumes = await namespace.tryList<Volume>('persistentvolumes');
  return unprovisioned.flatMap((name) => {
    const available = volumes?.filter(
      ({ spec, status }) =>
        status.phase === 'Available' &&
        (spec.storageClassName ?? '') === name &&
        kubernetesQuantity(spec.capacity.storage) >= kubernetesQuantity(volumeSize),
    );
    if (available !== undefined && available.length >= members) return [];
    if (findClass(name, classes) === undefined) return missingClass(name, classes, namespace);
    if (available === undefined) return [];
    return kubeFailure(
      'KUBE_STORAGE',
      `StorageClass ${name} has no provisioner, and ${formatCount(available.length, 'available volume')} of at least ${volumeSize} for ${formatCount(members, 'member')}`,
      `lower --volume-size, or add PersistentVolumes; list the existing ones: ${namespace.command('get', 'pv')}`,
    );
  });
}

function missingClass(name: string, classes: readonly StorageClass[], namespace: Namespace): Failure {
  const create = `create it as in docs/storage-classes.md: ${namespace.command('create', '-f', 'FILE')}`;
  const names = classes.map(({ metadata }) => metadata.name).join(', ');
  return kubeFailure(
    'KUBE_STORAGE',
    name === '' ? 'the cluster has no default StorageClass' : `StorageClass ${name} does not exist`,
    names === '' ? create : `pass an existing one (${names}) with --storage-class, or ${create}`,
  );
}
