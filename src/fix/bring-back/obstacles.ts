/** Why a key is not brought back. A check that cannot read a value, because it is encrypted, does not pass. */
import {
  addressesOfService,
  encryptionOf,
  objectIn,
  versionOfCustomResource,
  versionsOfDefinition,
  vitalClaimOf,
} from '../../api/kubernetes-object.ts';
import { coreRootOf, definitions, type ObjectKey, objectKeyOf, pluralOf } from './object-keys.ts';
import type { Lost } from './plan.ts';
import type { PresentObjects } from './present-objects.ts';

export interface Obstacle {
  /** For scripts. */
  readonly id: string;
  readonly why: string;
  /** Null if nobody needs the key back. */
  readonly remedy: string | null;
}

export const stays = {
  lease: { id: 'lease', why: 'on a lease, and meant to end with it', remedy: null },
  deleting: { id: 'deletion-timestamp', why: 'already being deleted then (deletionTimestamp)', remedy: null },
  orphan: {
    id: 'owner-gone',
    why: 'the owner is gone or was made anew, so the garbage collector would delete it again',
    remedy: null,
  },
} as const satisfies Record<string, Obstacle>;

const services = 'services/specs';

/** The keys whose past values show that nothing relevant has changed, where the values themselves cannot be read. */
export function keysToCompare(lost: readonly Lost[], formerKeys: readonly string[]): readonly string[] {
  const places = lost.flatMap(({ place }) => place ?? []);
  const hasService = places.some(({ resource }) => resource === services);
  return [
    ...new Set(places.flatMap((place) => definitionKeyOf(place) ?? [])),
    ...(hasService ? formerKeys.filter((key) => objectKeyOf(key)?.resource === services) : []),
  ];
}

/** `coming` are the keys that are written before it. */
export async function obstacleOf(
  { kv, place, object }: Lost,
  present: PresentObjects,
  coming: ReadonlyMap<string, Lost>,
): Promise<Obstacle | null> {
  if (kv.lease !== 0n) return stays.lease;
  if (object?.isBeingDeleted === true) return stays.deleting;
  if (place === null) return encryptionOf(kv.value) === null ? null : unknownKind;
  for (const need of needsOf(place)) {
    if (coming.has(need.key)) continue;
    const subject = `${need.kind}/${need.name}`;
    if (present.isGone(need.key))
      return { id: `${need.kind}-gone`, why: `${subject} is gone`, remedy: `bring back ${subject} first` };
    const there = await present.read(need.key);
    if (there !== null && objectIn(there.value)?.isBeingDeleted === true) {
      const remedy = `wait until it is gone, and bring back ${subject}`;
      return { id: `${need.kind}-terminating`, why: `${subject} is still being deleted, with all in it`, remedy };
    }
  }
  return (
    (await unreadable(place, encryptionOf(kv.value), present)) ??
    (await droppedVersion(place, kv.value, present, coming)) ??
    (await givenAway(place, kv.value, present)) ??
    (await unclaimed(place, kv.value, present))
  );
}

const unknownKind: Obstacle = {
  id: 'encryption',
  why: 'encrypted, and the key does not tell its kind, so nobody knows whether the API servers can read it',
  remedy: 'create it anew',
};

interface Need {
  readonly key: string;
  readonly kind: 'namespace' | 'crd';
  readonly name: string;
}

/** Without these the object cannot be changed, or not even be seen. */
function needsOf(place: ObjectKey): readonly Need[] {
  const [root, { namespace }, plural] = [coreRootOf(place), place, pluralOf(place)];
  const inside: Need = { key: `${root}/namespaces/${namespace}`, kind: 'namespace', name: namespace };
  const key = definitionKeyOf(place);
  return [
    ...(namespace === '' ? [] : [inside]),
    ...(key === null ? [] : [{ key, kind: 'crd', name: plural } as const]),
  ];
}

/** Null for a built-in kind. */
function definitionKeyOf(place: ObjectKey): string | null {
  const plural = pluralOf(place);
  return plural.includes('.') ? `${coreRootOf(place)}/${definitions}/${plural}` : null;
}

/** One object in a version that its CRD does not list breaks every list of that kind. */
async function droppedVersion(
  place: ObjectKey,
  value: Uint8Array,
  present: PresentObjects,
  coming: ReadonlyMap<string, Lost>,
): Promise<Obstacle | null> {
  const key = definitionKeyOf(place);
  const definition = key === null ? null : (coming.get(key)?.kv ?? (await present.read(key)));
  if (key === null || definition === null) return null;
  const [crd, version, listed] = [
    `crd/${pluralOf(place)}`,
    versionOfCustomResource(value),
    versionsOfDefinition(definition.value),
  ];
  if (version !== null && listed !== null) {
    if (listed.includes(version)) return null;
    return {
      id: 'version-gone',
      why: `stored as ${version}, but ${crd} lists only ${listed.join(', ')}: listing this kind would fail`,
      remedy: `add ${version} to the CRD's spec.versions and run this again, or recreate the object with kubectl`,
    };
  }
  if (present.isUnchanged(definition)) return null;
  const former = present.formerValue(key);
  const possible = former === null ? null : versionsOfDefinition(former);
  if (listed !== null && possible?.every((each) => listed.includes(each)) === true) return null;
  return {
    id: 'version-unknown',
    why: `${crd} has changed, and encryption hides whether it still lists the version of this object`,
    remedy: 'recreate the object with kubectl',
  };
}

/** One value that an API server cannot read ends its lists and its watch of that kind. */
async function unreadable(place: ObjectKey, how: string | null, present: PresentObjects): Promise<Obstacle | null> {
  if ((how === null && !present.hasKindOf(place)) || (await present.hasEncryption(place, how))) return null;
  const stored = how === null ? 'not encrypted' : `encrypted with ${how}`;
  return {
    id: 'encryption',
    why:
      `${stored}, and the cluster has no ${pluralOf(place)} that are stored so: ` +
      'one that the API servers cannot read would end their watch of this kind',
    remedy: `let the API servers write one object of this kind ${how === null ? 'with the provider identity' : 'with that key'}, and run this again`,
  };
}

async function givenAway(place: ObjectKey, value: Uint8Array, present: PresentObjects): Promise<Obstacle | null> {
  if (place.resource !== services) return null;
  const { taken, hasChanged, hasChangedEncrypted } = await present.serviceAddresses(place);
  const addresses = addressesOfService(value);
  const address = addresses.find((each) => taken.has(each));
  if (address !== undefined)
    return { id: 'address-taken', why: `another Service has its ${address} now`, remedy: 'create it anew' };
  const isUnknown = encryptionOf(value) === null ? hasChangedEncrypted && addresses.length > 0 : hasChanged;
  if (!isUnknown) return null;
  return {
    id: 'address-unknown',
    why: 'encryption hides whether a newer Service has its cluster IP or node port',
    remedy: 'recreate the Service with kubectl',
  };
}

const unknownClaim: Obstacle = {
  id: 'claim-unknown',
  why: 'encryption hides whether the volume still has its claim; without the claim, its data could be deleted',
  remedy: 'recreate the PersistentVolume with kubectl, with persistentVolumeReclaimPolicy: Retain',
};

/** The claim has to be there already: one that is only planned may stay away, or wait for the restart. */
async function unclaimed(place: ObjectKey, value: Uint8Array, present: PresentObjects): Promise<Obstacle | null> {
  if (place.resource !== 'persistentvolumes') return null;
  if (encryptionOf(value) !== null) return unknownClaim;
  const claim = vitalClaimOf(value);
  if (claim === null) return null;
  const there = await present.read(`${place.root}/persistentvolumeclaims/${claim.namespace}/${claim.name}`);
  if (there !== null && encryptionOf(there.value) !== null) return unknownClaim;
  const object = there === null ? null : objectIn(there.value);
  if (object?.uid === claim.uid && !object.isBeingDeleted) return null;
  return {
    id: 'claim-gone',
    why: 'without the claim that it had, its reclaim policy would delete its data',
    remedy: `bring back pvc/${claim.namespace}/${claim.name} first`,
  };
}
