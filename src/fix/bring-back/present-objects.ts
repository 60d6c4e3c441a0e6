/** What Kubernetes has in the cluster now. Its keys are listed once, and values are read when they are asked for. */
import type { KeyValue } from '../../api/gen/mvccpb/kv.ts';
import { addressesOfService, encryptionOf } from '../../api/kubernetes-object.ts';
import { groupBy } from '../../base/group-by.ts';
import type { KeyStore } from './key-store.ts';
import { type ObjectKey, objectKeyOf } from './object-keys.ts';

/** The first few objects of a kind mostly answer a question about it. */
const sampleKeys = 16;

export class PresentObjects {
  readonly #now: KeyStore;
  readonly #keys: ReadonlySet<string>;
  readonly #formerKeys: ReadonlySet<string>;
  readonly #byKind: ReadonlyMap<string, readonly ObjectKey[]>;
  readonly #byName: ReadonlyMap<string, readonly ObjectKey[]>;
  readonly #values = new Map<string, Promise<KeyValue | null>>();
  readonly #encryptions = new Map<string, Promise<boolean>>();
  readonly #addresses = new Map<string, Promise<ReadonlySet<string>>>();

  private constructor(now: KeyStore, keys: readonly string[], formerKeys: readonly string[]) {
    const placesOf = (all: Iterable<string>): ObjectKey[] => [...all].flatMap((key) => objectKeyOf(key) ?? []);
    this.#now = now;
    this.#keys = new Set(keys);
    this.#formerKeys = new Set(formerKeys);
    this.#byKind = groupBy(placesOf(keys), kindOf);
    this.#byName = groupBy(placesOf(new Set([...keys, ...formerKeys])), ({ name }) => name);
  }

  /** Looks below the roots that `formerKeys` have. */
  static async of(now: KeyStore, formerKeys: readonly string[]): Promise<PresentObjects> {
    const roots = new Set(formerKeys.map((key) => key.slice(0, key.indexOf('/', 1) + 1)));
    return new PresentObjects(now, await now.keys([...roots]), formerKeys);
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  /** What the past lacks too is kept elsewhere, as by an API server with an etcd of its own. */
  isGone(key: string): boolean {
    return this.#formerKeys.has(key) && !this.#keys.has(key);
  }

  /** Present and former objects of any kind that an object in `namespace` can mean by this name. */
  named(name: string, namespace: string): readonly ObjectKey[] {
    return this.#byName.get(name)?.filter((each) => each.namespace === namespace || each.namespace === '') ?? [];
  }

  async read(key: string): Promise<KeyValue | null> {
    return this.has(key) ? once(this.#values, key, async () => (await this.#now.read([key]))[0] ?? null) : null;
  }

  hasKindOf(place: ObjectKey): boolean {
    return this.#byKind.has(kindOf(place));
  }

  /** Whether an object of this kind is encrypted so; null is not at all. */
  hasEncryption(place: ObjectKey, encryption: string | null): Promise<boolean> {
    return once(this.#encryptions, `${kindOf(place)} ${encryption}`, async () => {
      for await (const { value } of this.#ofKind(place)) if (encryptionOf(value) === encryption) return true;
      return false;
    });
  }

  /** The cluster IPs and node ports of all Services. `place` is that of one. */
  serviceAddresses(place: ObjectKey): Promise<ReadonlySet<string>> {
    return once(this.#addresses, kindOf(place), async () => {
      const taken = new Set<string>();
      for await (const { value } of this.#ofKind(place)) for (const each of addressesOfService(value)) taken.add(each);
      return taken;
    });
  }

  async *#ofKind(place: ObjectKey): AsyncGenerator<KeyValue> {
    const keys = this.#byKind.get(kindOf(place))?.map(({ key }) => key) ?? [];
    for (let at = 0; at < keys.length; at += sampleKeys) yield* await this.#now.read(keys.slice(at, at + sampleKeys));
  }
}

function kindOf({ root, resource }: ObjectKey): string {
  return `${root}/${resource}`;
}

function once<T>(known: Map<string, T>, key: string, find: () => T): T {
  if (!known.has(key)) known.set(key, find());
  return known.get(key)!;
}
