/** The damage that public reports show in etcd's database file. */
import type { Random } from '../../src/base/random.ts';
import { Pages } from '../../src/salvage/pages.ts';

const pageBytes = 4_096;

export interface Versions {
  readonly current: Buffer;
  /** The file a few commits earlier, a few seconds earlier, and before the last compaction. */
  readonly older: readonly Buffer[];
}

function zeroed(file: Buffer, ...pages: number[]): Buffer {
  const copy = Buffer.from(file);
  for (const page of pages) copy.fill(0, page * pageBytes, (page + 1) * pageBytes);
  return copy;
}

function pagesInUse(file: Buffer) {
  const { roots, committedRoots, branches } = new Pages(file, file.length);
  const all = [roots.get(committedRoots[0]!)!];
  for (const page of all) all.push(...(branches.get(page) ?? []).map((child) => child.page));
  return {
    root: committedRoots[0]!,
    branches: all.filter((page) => branches.has(page)),
    leaves: all.filter((page) => !branches.has(page)),
  };
}

function pick<T>(items: readonly T[], random: Random): T {
  return items[random.below(items.length)]!;
}

function lostWrites(current: Buffer, old: Buffer, random: Random): Buffer {
  const [copy, share] = [Buffer.from(current), 0.05 + random.float() / 2];
  for (let at = 0; at < copy.length; at += pageBytes)
    if (random.float() < share) copy.fill(0, at, at + pageBytes).set(old.subarray(at, at + pageBytes), at);
  return copy;
}

export const damages: Record<string, (versions: Versions, random: Random) => Buffer> = {
  meta: ({ current }, random) => zeroed(current, ...pick([[0], [1], [0, 1], [0, 1, pagesInUse(current).root]], random)),
  branch: ({ current }, random) => zeroed(current, pick(pagesInUse(current).branches, random)),
  'recent writes': ({ current, older }, random) => lostWrites(current, older[random.below(2)]!, random),
  'writes of a compaction': ({ current, older }, random) => lostWrites(current, older[2]!, random),
  leaf: ({ current }, random) => zeroed(current, pick(pagesInUse(current).leaves, random)),
  'any pages': ({ current }, random) =>
    zeroed(current, ...Array.from({ length: 20 }, () => random.below(current.length / pageBytes))),
  truncation: ({ current }, random) => current.subarray(0, random.below(4) === 0 ? 0 : random.below(current.length)),
  'old file': ({ older }, random) => pick(older, random),
};
