/** etcd on deleted files may crash at its next purge, within 30 s. So its data is saved before anything can refuse the repair. */
import { makeDirectories } from '../../base/files.ts';
import { groupBy } from '../../base/group-by.ts';
import type { Site } from '../../collect/ssh/sites.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { rethrowAsNoSpace } from '../local-space.ts';
import { writeAtomically, writeCopy } from '../saved-copy.ts';
import { pathForRescue, type RescueDirectory } from './rescued-files.ts';
import { factsOf, hasDeletedFiles, type Installation } from './scripts.ts';
import type { Server } from './server.ts';
import type { Serving, Survey } from './survey.ts';

interface RescueOptions extends RescueDirectory {
  /** Of the hosts that can be observed. */
  readonly installations: readonly Installation[];
  readonly survey: Survey;
  /** Of the repair. */
  readonly id: string;
}

interface Endangered {
  readonly host: string;
  readonly server: Server;
  /** Null unless it serves. */
  readonly clusterId: string | null;
  readonly revision: number;
}

/**
 * Returns the hosts whose member runs on deleted files. Saves each, unless half of its quorum has files: a minority may have other data.
 */
export async function rescueDeletedData(options: RescueOptions): Promise<readonly string[]> {
  const { hosts, survey, directory, id, warn } = options;
  const findings = await Promise.all(hosts.sites.map((site) => isUnlinked(site, options)));
  const unlinked = hosts.sites.flatMap(({ name }, i) => (findings[i] ? name : []));
  if (unlinked.length === 0) return [];
  const clusters = await survey.clusters((await Promise.all(unlinked.map((host) => survey.membersOn(host)))).flat());
  const mayHaveFiles = ({ host }: Serving): boolean => host === null || !unlinked.includes(host);
  const endangered: Endangered[] = [];
  for (const host of unlinked) {
    const cluster = clusters.find(({ servers }) => servers.some((each) => each.host === host));
    const named = cluster?.servers.filter((each) => each.host !== null);
    if (named && 2 * named.filter(mayHaveFiles).length >= named.length) continue;
    const server = cluster?.servers.find((each) => each.host === host)?.server ?? survey.serverOn(host);
    const revision = await server?.revision();
    if (server && revision) endangered.push({ host, server, clusterId: cluster?.clusterId ?? null, revision });
  }
  // The reserve protects a cluster that may run on this disk. Without one, the last copy is worth all free space.
  const write = clusters.some(({ servers }) => servers.some(mayHaveFiles)) ? writeCopy : writeAtomically;
  const newestFirst = endangered.sort((a, b) => b.revision - a.revision);
  const groups = groupBy(newestFirst, ({ host, clusterId, revision }) => `${clusterId ?? host} ${revision}`);
  for (const group of groups.values()) {
    makeDirectories(directory, 0o700);
    const path = await pathForRescue(options, id, group[0]!.host);
    await fromAny(group, ({ server }) => write(path, server.snapshot())).catch((thrown: unknown) =>
      rethrowAsNoSpace(directory, thrown),
    );
    warn(text.rescued({ hosts: group.map(({ host }) => host), path }));
  }
  return unlinked;
}

async function isUnlinked({ name, etcds: [{ pid }] }: Site, { hosts, installations }: RescueOptions): Promise<boolean> {
  if (pid === null) return false;
  const installation = installations.find(({ host }) => host === name);
  if (installation === undefined) return (await hosts.attempt(name, [hasDeletedFiles(pid)])).isDone;
  return !(await hosts.read(installation, { isOnDisk: factsOf(installation).hasDatabaseAndWal })).isOnDisk;
}

/** A member may crash during the download. */
function fromAny(
  [first, ...others]: readonly Endangered[],
  save: (member: Endangered) => Promise<void>,
): Promise<void> {
  return others.reduce((saved, member) => saved.catch(() => save(member)), save(first!));
}
