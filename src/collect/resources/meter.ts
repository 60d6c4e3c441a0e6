/** What the meters of all resources have in common. */
import type { Host } from '../host.ts';
import type { Cgroups } from './cgroups.ts';
import type { Neighbours } from './neighbours.ts';

/** The process that is measured. */
export interface Target {
  readonly host: Host;
  readonly pid: number;
  readonly cgroups: Cgroups;
}

/** The time between the two samples, and what other processes did in it. */
export interface Window {
  readonly seconds: number;
  readonly neighbours: Neighbours;
}

/** Starting a meter takes the first sample. Calling it takes the second, and returns the evidence. */
export type Meter<Evidence> = (window: Window) => Promise<Evidence>;

export function share(part: number, whole: number): number {
  return whole > 0 ? Math.min(1, Math.max(0, part / whole)) : 0;
}

/** The item with the highest score, and the first of equal ones. */
export function highest<Item>(items: readonly Item[], score: (item: Item) => number): Item | null {
  return items.toSorted((a, b) => score(b) - score(a))[0] ?? null;
}

/** Names of processes and files are chosen by users, and end up in reports. */
export function printable(name: string): string {
  return name.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '?').slice(0, 200);
}
