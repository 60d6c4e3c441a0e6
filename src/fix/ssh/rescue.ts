/** etcd on deleted files crashes within 30 s, so its data is saved before anything can refuse the repair. */
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { valueOf } from '../../collect/settings.ts';
import type { Site } from '../../collect/ssh/sites.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { type Copy, hasLoopbackUrl, sharesUrl } from '../controller/state.ts';
import { rethrowAsNoSpace } from '../local-space.ts';
import { writeAtomically, writeCopy } from '../saved-copy.ts';
import type { RepairHosts } from './hosts.ts';
import { readSnapshotFile } from './read-copy.ts';
import { factsOf, hasDeletedFiles, type Installation } from './scripts.ts';
import type { Server } from './server.ts';
import { peerUrlsOn, type Serving, type Survey } from './survey.ts';

interface RescueOptions {
  readonly hosts: RepairHosts;
  /** Of the hosts that can be observed. */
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

/** An empty file beside a snapshot that a finished repair has either kept in service or asked about. */
const settledSuffix = '.settled';

/** Saves each member that runs on deleted files, unless it is in a quorum with a member that has its files. */
export async function rescueDeletedData(options: RescueOptions): Promise<void> {
  const { hosts, survey, directory, id, warn } = options;
  const findings = await Promise.all(hosts.sites.map((site) => isUnlinked(site, options)));
  const unlinked = hosts.sites.flatMap(({ name }, i) => (findings[i] ? name : []));
  if (unlinked.length === 0) return;
  const clusters = await survey.clusters((await Promise.all(unlinked.map((host) => survey.membersOn(host)))).flat());
  const mayHaveFiles = ({ host }: Serving): boolean => host === null || !unlinked.includes(host);
  const endangered: Endangered[] = [];
  for (const host of unlinked) {
    const cluster = clusters.find(({ servers }) => servers.some((each) => each.host === host));
    if (cluster?.servers.some((each) => each.host !== null && mayHaveFiles(each))) continue;
    const server = cluster?.servers.find((each) => each.host === host)?.server ?? survey.serverOn(host);
    const revision = await server?.revision();
    if (server && revision) endangered.push({ host, server, clusterId: cluster?.clusterId ?? null, revision });
  }
  // The reserve protects a cluster that may run on this disk. Without one, the last copy is worth all free space.
  const write = clusters.some(({ servers }) => servers.some(mayHaveFiles)) ? writeCopy : writeAtomically;
  const newestFirst = endangered.sort((a, b) => b.revision - a.revision);
  const groups = groupBy(newestFirst, ({ host, clusterId, revision }) => `${clusterId ?? host} ${revision}`);
  for (const group of groups.values()) {
    const path = await unusedPath(directory, id, await hostnameOf(hosts, group[0]!.host));
    await fromAny(group, ({ server }) => write(path, server.snapshot())).catch((thrown: unknown) =>
      rethrowAsNoSpace(directory, thrown),
    );
    warn(text.rescued({ hosts: group.map(({ host }) => host), path }));
  }
}

async function isUnlinked({ name, etcds: [{ pid }] }: Site, { hosts, installations }: RescueOptions): Promise<boolean> {
  if (pid === null) return false;
  const installation = installations.find(({ host }) => host === name);
  if (installation === undefined) return (await hosts.attempt(name, [hasDeletedFiles(pid)])).isDone;
  return !(await hosts.read(installation, { isOnDisk: factsOf(installation).hasDatabaseAndWal })).isOnDisk;
}

/** Two repairs have the same ID if the clock of this machine is behind that of the last one. */
async function unusedPath(directory: string, id: string, hostname: string): Promise<string> {
  const names = await readdir(directory);
  let count = 1;
  while (names.some((name) => name.startsWith(`rescued-${id}-${count}-`))) count++;
  return join(directory, `rescued-${id}-${count}-${hostname}.db`);
}

/** Unlike its ssh destination, this is the same in every command. */
async function hostnameOf(hosts: RepairHosts, host: string): Promise<string> {
  return (await hosts.attempt(host, ['uname -n'])).output.replace(/[^\w.-]/g, '_');
}

/** A member may crash during the download. */
function fromAny(
  [first, ...others]: readonly Endangered[],
  save: (member: Endangered) => Promise<void>,
): Promise<void> {
  return others.reduce((saved, member) => saved.catch(() => save(member)), save(first!));
}

/** The snapshots of these hosts that are not settled. */
export async function readRescued({ directory, hosts, warn }: RescueOptions): Promise<readonly Copy[]> {
  const names = (await readdir(directory)).sort();
  const found: Copy[] = [];
  for (const name of names.filter((each) => !names.includes(each + settledSuffix))) {
    const [path, hostname] = [join(directory, name), /^rescued-\d+-\d+-(.*)\.db$/.exec(name)?.[1]];
    if (hostname === undefined) continue;
    const data = await readSnapshotFile(path).catch(() => warn(text.unreadableRescue({ path })));
    if (!data) continue;
    const matches = await Promise.all(hosts.sites.map((site) => isOfSite(data, hostname, site, hosts)));
    if (matches.includes(true)) found.push(data);
  }
  return found;
}

async function isOfSite({ members }: Copy, hostname: string, site: Site, hosts: RepairHosts): Promise<boolean> {
  const member = members.find((each) => sharesUrl(each, { peerUrls: peerUrlsOn(site) }));
  if (member === undefined || !hasLoopbackUrl(member)) return member !== undefined;
  return member.name === valueOf(site.etcds[0].settings, 'name') && (await hostnameOf(hosts, site.name)) === hostname;
}

/** If that fails, the next repair only asks again. */
export async function settleRescued(files: readonly string[]): Promise<void> {
  await Promise.allSettled(files.map((file) => writeFile(file + settledSuffix, '')));
}
