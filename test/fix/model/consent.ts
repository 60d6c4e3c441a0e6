/** What the operator has agreed to lose: only the writes that a refusal has named, and only for the repair that it was about. */
import assert from 'node:assert';
import { quorumFor } from '../../../src/fix/controller/invariants.ts';
import type { Plan, Risk } from '../../../src/fix/controller/plan.ts';
import type { State } from '../../../src/fix/controller/state.ts';
import { diskOf } from './access.ts';
import type { Disk, Host, Hosts } from './hosts.ts';

export interface Grant {
  readonly keys: ReadonlySet<number>;
  /** The clusters that were serving, whose further writes are given up too. */
  readonly lineages: readonly number[];
  /** What the data that was to survive had, which no grant covers. */
  readonly kept: ReadonlySet<number>;
}

export const intactDisks = (hosts: readonly Host[]) =>
  hosts.flatMap(({ disk }) => (disk && !disk.isCorrupt ? disk : []));

export const keysOf = (disks: readonly Disk[]) => disks.flatMap(({ writes }) => writes.map(({ key }) => key));

/** A WAL counts as a copy, but has no write from before a restore. */
export function readableKeys({ isCorrupt, hasWal, writes, log }: Disk) {
  const keys = writes.map(({ key }) => key);
  return isCorrupt ? keys.filter((key) => hasWal && log.some((entry) => entry.key === key)) : keys;
}

export function keysOn(hosts: readonly Host[], isWanted: (disk: Disk) => boolean = () => true) {
  return new Set(hosts.flatMap(({ disk }) => (disk && isWanted(disk) ? readableKeys(disk) : [])));
}

function survivingKeys(plan: Plan, state: State) {
  const survivor =
    plan.kind === 'restore' ? plan.source : plan.kind === 'replace' ? quorumFor(plan, state)!.data : null;
  return new Set(survivor ? keysOf([diskOf(survivor)]) : []);
}

/** As of the moment when the operator reads the refusal. */
export function grantOf({ holders = [], reason }: Risk, plan: Plan, state: State, model: Hosts): Grant {
  assert(
    holders.every((holder) => reason.includes(holder)),
    'a confirmation covers data that its refusal does not name',
  );
  const hosts = model.all.filter(({ name }) => holders.includes(name));
  const copies = [
    ...state.rescued.filter(({ file }) => holders.includes(file)),
    ...state.hosts.flatMap(({ sideCopies }) =>
      sideCopies.flatMap(({ place, data }) => (holders.includes(place) ? data : [])),
    ),
  ];
  return {
    keys: new Set([...keysOn(hosts), ...copies.map(diskOf).flatMap(readableKeys)]),
    lineages: hosts.flatMap((host) => model.leaderOf(host)?.disk!.lineage ?? []),
    kept: survivingKeys(plan, state),
  };
}

/** `--yes` is enough to take a healthy cluster back to a snapshot. */
export function grantOfRollback(lineages: readonly number[], plan: Plan, state: State): Grant {
  return { keys: new Set(), lineages, kept: survivingKeys(plan, state) };
}

/** The keys that the grants cover now. */
export function grantedKeys(grants: readonly Grant[], model: Hosts) {
  return grants.flatMap(({ keys, lineages, kept }) =>
    [...keys, ...keysOn(model.all, ({ lineage }) => lineages.includes(lineage))].filter((key) => !kept.has(key)),
  );
}
