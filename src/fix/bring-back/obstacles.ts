/** Why a key stays away. */
import { addressesOfService, encryptionOf, objectIn, vitalClaimOf } from '../../api/kubernetes-object.ts';
import { coreRootOf, definitions, type ObjectKey, pluralOf } from './object-keys.ts';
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
  const defined: Need = { key: `${root}/${definitions}/${plural}`, kind: 'crd', name: plural };
  return [...(namespace === '' ? [] : [inside]), ...(plural.includes('.') ? [defined] : [])];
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
  if (place.resource !== 'services/specs') return null;
  const taken = await present.serviceAddresses(place);
  const address = addressesOfService(value).find((each) => taken.has(each));
  if (address === undefined) return null;
  return { id: 'address-taken', why: `another Service has its ${address} now`, remedy: 'create it anew' };
}

/** The claim has to be there already: one that is only planned may stay away, or wait for the restart. */
async function unclaimed(place: ObjectKey, value: Uint8Array, present: PresentObjects): Promise<Obstacle | null> {
  const claim = place.resource === 'persistentvolumes' ? vitalClaimOf(value) : null;
  if (claim === null) return null;
  const there = await present.read(`${place.root}/persistentvolumeclaims/${claim.namespace}/${claim.name}`);
  const object = there === null ? null : objectIn(there.value);
  if (object?.uid === claim.uid && !object.isBeingDeleted) return null;
  return {
    id: 'claim-gone',
    why: 'without the claim that it had, its reclaim policy would delete its data',
    remedy: `bring back pvc/${claim.namespace}/${claim.name} first`,
  };
}
