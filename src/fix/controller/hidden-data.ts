/** A missing or new mount makes intact data look deleted. It cannot be compared, so only the user can tell whether it is needed. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { refusal } from '../refusal.ts';
import { fingerprintOf, sharesHistory } from './copies.ts';
import { lossWord, type Risk } from './plan.ts';
import { isUsable } from './sources.ts';
import { type Copy, type HostState, lists, membersOn } from './state.ts';

export function risksOfHiddenData(source: Copy, hosts: readonly HostState[]): readonly Risk[] {
  const emptied = hosts.filter(
    ({ data }) => data === null || data.revision <= 1 || (data.isComplete && !sharesHistory(source, data)),
  );
  const untouched = hosts.filter((host) => host.data === null && hosts.some((peer) => predatesDataOf(host, peer)));
  const reasons = [
    ...emptied.flatMap(({ name, hidden }) => hidden?.mounts.map((path) => text.restore.covered({ name, path })) ?? []),
    ...emptied.flatMap(({ name, hidden }) =>
      hidden?.volumes.length ? text.restore.unmounted({ name, ...hidden }) : [],
    ),
    ...(untouched.length > 0 ? [text.restore.hidden({ hidden: untouched })] : []),
  ];
  if (reasons.length === 0) return [];
  const word = lossWord([], [fingerprintOf(source), reasons]);
  return [{ ...refusal('hidden-data', { signs: reasons.join('; '), word }), word, holders: [] }];
}

export function risksOfCutSearch(hosts: readonly HostState[]): readonly Risk[] {
  const cut = hosts.filter(({ hidden }) => hidden?.isSearchCut);
  return cut.length > 0 ? [{ ...refusal('search-timed-out', { cut }), word: 'no-newer-data' }] : [];
}

export function notesOnArchives(hosts: readonly HostState[]): readonly string[] {
  return hosts.flatMap(({ name, hidden }) =>
    hidden?.archives.length ? text.restore.unread({ name, paths: hidden.archives }) : [],
  );
}

/**
 * A deletion or a new disk changes the directory that had the data. If that is older than the data of a peer, it is rather the mount
 * point of a volume that is not mounted, and that /etc/fstab does not list.
 */
function predatesDataOf(host: HostState, peer: HostState): boolean {
  const isOlder = (host.sinceSeconds ?? Infinity) < (peer.sinceSeconds ?? 0);
  // After a restore has staged its data, the directory has that time instead.
  return isOlder && host.stagedId === null && peer.hasFiles && isUsable(peer) && lists(membersOn(peer), host);
}
