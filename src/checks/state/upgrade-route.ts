/** Which releases lead from one version of etcd to another. A version is `3.6.14`, or `3.6` for any of this minor release. */
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import type { UpgradeOptions } from '../../collect/upgrade-gather.ts';
import { patchOf, releaseOf } from '../../flags/releases.ts';

/** Without its `v`; null for what is no version of the releases that are known. */
export function targetOf(text: string): string | null {
  return /^v?3\.\d+(\.\d{1,3})?$/.test(text) && releaseOf(text) !== null ? text.replace(/^v/, '') : null;
}

/** 6 for `3.6.14`. */
export function minorOf(version: string): number {
  return Number(/^3\.(\d+)/.exec(version)?.[1] ?? 0);
}

export function versionOf(member: MemberEvidence): string | null {
  return statusOf(member)?.version ?? null;
}

/** Whether a member of this version is where it is to go. */
export function isAt(version: string | null, to: string): boolean {
  return version !== null && minorOf(version) === minorOf(to) && [Infinity, patchOf(version)].includes(patchOf(to));
}

/** The minor release that the cluster as a whole has: the lowest of its members. */
export function lowestMinor({ members }: Pick<ClusterEvidence, 'members'>): number {
  return Math.min(...members.flatMap((member) => versionOf(member) ?? []).map(minorOf));
}

/**
 * The patch release that all members need before they leave a minor release, and the one that etcd's guide asks for. 3.5.26 mends the
 * stored member list, and 3.5.32 brings tools that find what is left of API v2.
 */
export const bridges: ReadonlyMap<number, { readonly needed: number; readonly advised: number }> = new Map([
  [5, { needed: 26, advised: 32 }],
  [6, { needed: 11, advised: 11 }],
]);

/** The first patch release that is fit to go to, and what is wrong with those before it. */
export const firstSound: ReadonlyMap<number, { readonly patch: number; readonly fault: string }> = new Map([
  [5, { patch: 4, fault: 'members can differ in their data, or end at their start if there are users' }],
  [6, { patch: 4, fault: 'a member can end at its start if members were removed and added again' }],
]);

/** `3.5.32 or a later 3.5`, `3.6.11 or a later 3.6`, `3.7`: what all members run, one after the other. */
export function stopsTo(to: string, versions: readonly string[]): readonly string[] {
  const stops = [];
  for (let minor = Math.min(...versions.map(minorOf)); minor < minorOf(to); minor++) {
    const patch = bridges.get(minor)?.advised ?? 0;
    const isAhead = versions.some(
      (each) => minorOf(each) < minor || (minorOf(each) === minor && patchOf(each) < patch),
    );
    if (isAhead) stops.push(patch === 0 ? `3.${minor}` : `3.${minor}.${patch} or a later 3.${minor}`);
  }
  return [...stops, to];
}

/** What has to be looked at on the way. */
export function wantedFor(evidence: Pick<ClusterEvidence, 'members'>, to: string): UpgradeOptions['wanted'] {
  const [from, target] = [lowestMinor(evidence), minorOf(to)];
  const isMinorStep = from < target;
  return { stored: target >= 6 && from <= 6, replays: isMinorStep && target >= 6, hasUsers: isMinorStep && from <= 4 };
}
