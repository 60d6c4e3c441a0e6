/** What is stored below each prefix: how many keys, and how large they and their values are. No I/O. */
import type { KeyValue } from '../../api/gen/mvccpb/kv.ts';
import { parentOf, prefixOf, type Sample, shownPrefix } from '../../collect/prefix-tallies.ts';
import { Sizes } from './sizes.ts';

export class StoredPrefix {
  readonly keySizes = new Sizes();
  /** Of some values, each for as many keys as it stands for. */
  readonly valueSizes = new Sizes();
  /** How many keys there were at the last sample. */
  sampledAt = 0;
}

/** A value stands for at most a fiftieth of the keys of its prefix, as in PrefixTallies. */
const samplesPerPrefix = 50;
const prefixesMax = 2_000;

export class StoredKeys {
  readonly #prefixes = new Map<string, StoredPrefix>();

  /** Adds the next keys. Returns those whose values it needs. */
  add(kvs: readonly KeyValue[]): Sample[] {
    return kvs.flatMap(({ key }) => {
      const stored = this.#of(prefixOf(key));
      stored.keySizes.add(key.length);
      const standsFor = stored.keySizes.count - stored.sampledAt;
      if (standsFor < stored.keySizes.count / samplesPerPrefix) return [];
      stored.sampledAt = stored.keySizes.count;
      return { key, weigh: (valueBytes: number) => stored.valueSizes.add(valueBytes, standsFor) };
    });
  }

  prefixes(): ReadonlyMap<string, StoredPrefix> {
    return new Map([...this.#prefixes].map(([prefix, stored]) => [shownPrefix(prefix), stored]));
  }

  #of(prefix: string): StoredPrefix {
    const known = this.#prefixes.get(prefix);
    if (known !== undefined) return known;
    if (this.#prefixes.size >= prefixesMax && prefix !== '') return this.#of(parentOf(prefix));
    const stored = new StoredPrefix();
    this.#prefixes.set(prefix, stored);
    return stored;
  }
}
