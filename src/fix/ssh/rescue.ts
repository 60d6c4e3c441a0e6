/** etcd on deleted files crashes within 30 s, so its data is saved before anything can refuse the repair. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { type Rescued, lists } from '../controller/state.ts';
import { rethrowAsNoSpace } from '../local-space.ts';
import { writeAtomically, writeCopy } from '../saved-copy.ts';
import type { RepairHosts } from './hosts.ts';
import { readSnapshotFile } from './read-copy.ts';
import { factsOf, type Installation } from './scripts.ts';
import type { Server } from './server.ts';
import type { ServingCluster, Survey } from './survey.ts';

interface RescueOptions {
  readonly hosts: RepairHosts;
  readonly installations: readonly Installation[];
  readonly survey: Survey;
  /** For the snapshots, which outlast the command. */
  readonly directory: string;
  /** Of the repair. */
  readonly id: string;
  readonly warn: (line: string) => void;
}

interface Endangered {
  readonly host: string;
  readonly server: Server;
  /** Null unless it serves. */
  readonly clusterId: string | null;
  readonly revision: number;
}

/** Saves each member that runs on deleted files, unless it is in a quorum with a member that has its files. */
export async function rescueDeletedData(options: RescueOptions): Promise<void> {
  const { survey, directory, id, warn } = options;
  const onDisk = await hostsWithFiles(options);
  const unlinked = options.installations.filter(({ host, pid }) => pid !== null && !onDisk.includes(host));
  if (unlinked.length === 0) return;
  const clusters = await survey.clusters([]);
  const isOnDisk = ({ servers }: ServingCluster): boolean => servers.some(({ host }) => onDisk.includes(host!));
  const endangered: Endangered[] = [];
  for (const { host } of unlinked) {
    const cluster = clusters.find(({ servers }) => servers.some((each) => each.host === host));
    const server = cluster?.servers.find((each) => each.host === host)?.server ?? survey.serverOn(host);
    const revision = cluster && isOnDisk(cluster) ? null : await server?.revision();
    if (server && revision) endangered.push({ host, server, clusterId: cluster?.clusterId ?? null, revision });
  }
  // The reserve protects a cluster that may run on this disk. Without one, the last copy is worth all free space.
  const write = clusters.some(isOnDisk) ? writeCopy : writeAtomically;
  const newestFirst = endangered.sort((a, b) => b.revision - a.revision);
  const groups = groupBy(newestFirst, ({ host, clusterId, revision }) => `${clusterId ?? host} ${revision}`);
  for (const [i, group] of [...groups.values()].entries()) {
    const path = join(directory, `rescued-${id}-${i + 1}.db`);
    await fromAny(group, ({ server }) => write(path, server.snapshot())).catch((thrown: unknown) =>
      rethrowAsNoSpace(directory, thrown),
    );
    warn(text.rescued({ hosts: group.map(({ host }) => host), path }));
  }
}

async function hostsWithFiles({ hosts, installations }: RescueOptions): Promise<readonly string[]> {
  const reads = installations.map((each) => hosts.read(each, { hasFiles: factsOf(each).hasDatabaseAndWal }));
  return (await Promise.all(reads)).flatMap(({ hasFiles }, i) => (hasFiles ? installations[i]!.host : []));
}

/** A member may crash during the download. */
function fromAny(
  [first, ...others]: readonly Endangered[],
  save: (member: Endangered) => Promise<void>,
): Promise<void> {
  return others.reduce((saved, member) => saved.catch(() => save(member)), save(first!));
}

/** The snapshots in `directory` that list one of these hosts as a member. */
export async function readRescued({ directory, installations, warn }: RescueOptions): Promise<readonly Rescued[]> {
  const found: Rescued[] = [];
  for (const name of (await readdir(directory)).sort()) {
    const [path, id] = [join(directory, name), /^rescued-(\d{14})-\d+\.db$/.exec(name)?.[1]];
    if (id === undefined) continue;
    const data = await readSnapshotFile(path).catch(() => warn(text.unreadableRescue({ path })));
    if (data && data.members.some((member) => lists(installations, member))) found.push({ id, data });
  }
  return found;
}
