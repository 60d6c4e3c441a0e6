/** `bench fix restore --ssh`: builds the data of a new cluster on this machine, from a snapshot or from the members' own data. */
import { mkdir, open, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { entriesOf } from '../../archive/entries.ts';
import type { Unreadable } from '../../archive/entry.ts';
import { shellLine } from '../../base/shell-line.ts';
import { BoltFile } from '../../bolt/bolt-file.ts';
import { keptRevisions } from '../../bolt/live-keys.ts';
import { foundingRecords, type SavedMember } from '../../bolt/member-records.ts';
import { raisedRevision, restoredImage } from '../../bolt/restored-database.ts';
import { choose, lackOf } from '../../checks/directories/choice.ts';
import { apartWords, labelOf, labelsOf } from '../../checks/directories/words.ts';
import { isVendor } from '../../checks/repairs/distribution.ts';
import { type Installation, planRestore } from '../../checks/repairs/host-steps.ts';
import type { NamedMember } from '../../checks/repairs/repair.ts';
import { whoHas } from '../../checks/repairs/who-runs-it.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import { gatherDirectories } from '../../collect/directories.ts';
import { hasMajority, highestRevision } from '../../collect/member-state.ts';
import { download } from '../../collect/ssh/transfer.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { text as restoreText } from '../../troubles/text/restore.gen.ts';
import { firstLogOf } from '../../wal/first-log.ts';
import { foundersOf } from '../../wal/new-cluster.ts';
import { type Procedure, refused } from '../procedure.ts';
import { revisionBump } from '../restore-commands.ts';
import { restorableBackup, timeOf } from '../restore.ts';
import { isComplete, withSalvage } from '../salvage-directory.ts';
import { savedCluster } from '../saved-cluster.ts';
import { writeAtomically } from '../saved-copy.ts';
import type { RepairHosts } from './hosts.ts';

export interface Request {
  readonly hosts: RepairHosts;
  /** Null: the newest data on the hosts. */
  readonly snapshot: string | null;
  /** Null if no member responds. */
  readonly evidence: ClusterEvidence | null;
  /** For the files of the new cluster. */
  readonly directory: string;
  readonly confirmed: readonly string[];
}

interface Source {
  readonly file: string;
  readonly origin: string;
  readonly loss: string;
}

/** etcd preallocates two WAL segments. */
const walBytes = 128_000_000;

/** It only reads from the hosts. */
export async function restoreProcedure(request: Request): Promise<Procedure> {
  const { hosts, snapshot, evidence, directory, confirmed } = request;
  const found = await Promise.all(hosts.sites.map((site) => hosts.installationOn(site)));
  const obstacle = found.find((each) => typeof each === 'string');
  if (obstacle !== undefined) throw refused(obstacle, text.restore.printRemedy);
  const members = (found as Installation[]).sort((a, b) => a.name.localeCompare(b.name));
  const urls = new Map(members.map(({ name, peerUrls }) => [name, peerUrls]));
  if (Math.min(urls.size, new Set(members.map(({ peerUrls }) => peerUrls[0])).size) < members.length)
    throw refused(text.restore.twins, text.restore.printRemedy);

  await mkdir(directory, { recursive: true, mode: 0o700 });
  const { file, origin, loss } =
    snapshot === null ? await fromMembers(members, request) : await fromSnapshot(snapshot, evidence);
  const saved = await savedCluster(file);
  const candidates = whoHas({ members, keys: saved.keyMarks, certificates: [] });
  if (candidates.every(isVendor))
    throw refused(text.unsupported.vendor({ host: members, runner: candidates }), text.restore.printRemedy);
  const isIncluded = ({ name, peerUrls }: NamedMember): boolean =>
    urls.has(name) || members.some((each) => each.peerUrls.includes(peerUrls[0]!));
  const omitted = (evidence?.members ?? saved.voters)
    .filter((member) => !isIncluded(member))
    .map(({ name, peerUrls }) => name || peerUrls.join());
  if (omitted.length > 0 && !confirmed.includes('data-loss'))
    throw refused(text.restore.omitted({ omitted }), text.restore.omittedRemedy({ omitted }));

  const id = timeOf(new Date());
  const founders = foundersOf(urls, `restored-${id}`);
  const database = join(directory, 'db');
  await demandSpace(hosts, members, await writeDatabase(file, founders, database));
  const files = new Map<string, Record<string, string>>();
  for (const { ID, name } of founders) {
    const [{ segment, snap }, path] = [firstLogOf(founders, ID), join(directory, ID.toString(16))];
    await writeFile(`${path}.wal`, segment.bytes, { flush: true });
    await writeFile(`${path}.snap`, snap.bytes, { flush: true });
    files.set(name, {
      'snap/db': database,
      [`snap/${snap.name}`]: `${path}.snap`,
      [`wal/${segment.name}`]: `${path}.wal`,
    });
  }
  const clients = members[0]!.service === null ? 'kubeadm' : saved.keyMarks.length > 0 ? 'kubernetes' : 'other';
  return {
    words: text.restore.plan({ members, origin }),
    steps: planRestore(members, id, ({ name }) => files.get(name)!),
    notes: [
      loss,
      ...(omitted.length > 0 ? [text.restore.keepStopped({ omitted })] : []),
      text.restore.clients[clients],
    ],
  };
}

/** The old data stays on the same disk. */
export async function demandSpace(
  hosts: RepairHosts,
  members: readonly Installation[],
  databaseBytes: number,
): Promise<void> {
  for (const member of members) {
    const facts = { ...member, freeBytes: await hosts.freeBytes(member), neededBytes: databaseBytes + walBytes };
    if (facts.freeBytes < facts.neededBytes) throw refused(text.noSpace(facts), text.noSpaceRemedy);
  }
}

async function fromSnapshot(path: string, evidence: ClusterEvidence | null): Promise<Source> {
  const { file, keys, revision } = await restorableBackup(path);
  const current = evidence && highestRevision(evidence);
  return {
    file,
    origin: text.restore.snapshot({ file, keys }),
    loss: text.restore.sinceSnapshot({ revision: revision ?? 0, current }),
  };
}

/** Without a quorum nothing is committed, so the files of a running member can be copied. */
async function fromMembers(members: readonly Installation[], { evidence, directory }: Request): Promise<Source> {
  demandLostQuorum(evidence);
  const copies = join(directory, 'copies');
  const paths: string[] = [];
  for (const member of members) {
    const path = join(copies, encodeURIComponent(member.name));
    if (await copyData(member, path)) paths.push(path);
  }
  const directories = await gatherDirectories(paths);
  const choice = choose(directories);
  const { way, newest } = choice;
  if (way.is === 'start')
    throw refused(text.restore.intact({ members: labelsOf(directories, choice.able) }), text.restore.intactRemedy);
  if (way.is === 'apart') throw refused(apartWords(directories, way), restoreText.directories.divergedRemedy);
  const file = join(directory, 'snapshot.db');
  // The newest WAL may be next to a corrupt database.
  for (const source of new Set([newest, 'best' in way ? way.best : null].filter((each) => each !== null))) {
    const recovered = await withSalvage(source.path, null, async (result) => {
      if (!isComplete(result)) return null;
      await writeAtomically(file, result.snapshot(false), () => {});
      return { keys: result.keys.length, revision: result.revision };
    });
    if (recovered === null) continue;
    await rm(copies, { recursive: true });
    const lack = newest && lackOf(source, newest);
    const loss = lack
      ? text.restore.lacksWrites(lack)
      : choice.isProven || choice.voters === 1
        ? text.restore.noLoss
        : text.restore.unknownLoss;
    return { file, origin: text.restore.member({ member: labelOf(directories, source), ...recovered }), loss };
  }
  throw refused(text.restore.noData, text.restore.noDataRemedy);
}

export function demandLostQuorum(evidence: ClusterEvidence | null): void {
  if (evidence !== null && hasMajority(evidence)) throw refused(text.restore.hasQuorum, text.restore.hasQuorumRemedy);
}

const dataFile = /\/(member\/(?:snap\/(?:db|[\da-f-]+\.snap(?:\.db)?)|wal\/[\da-f-]+\.wal))$/;

/** False if the member has no data. */
async function copyData({ host, dataDirectory }: Installation, to: string): Promise<boolean> {
  const archive = `${to}.tar.gz`;
  await mkdir(join(to, 'member/snap'), { recursive: true });
  // tar exits with 1 if a file has changed meanwhile, as a WAL does with every election.
  await download(
    host,
    `${shellLine(['cd', dataDirectory])} && { test ! -d member || tar -I 'gzip -1' --exclude='*.tmp' -cf - member || test $? = 1; }`,
    archive,
  );
  const onUnreadable = ({ why }: Unreadable): never => {
    throw refused(text.failed({ host, output: why }), text.resume);
  };
  let hasData = false;
  for await (const entry of entriesOf(archive, { wants: () => true, onUnreadable, onBytes() {} })) {
    const path = dataFile.exec(entry.path)?.[1];
    if (path === undefined) continue;
    await mkdir(dirname(join(to, path)), { recursive: true });
    await writeFile(join(to, path), entry.read());
    hasData = true;
  }
  await rm(archive);
  return hasData;
}

/** Returns its size. */
async function writeDatabase(snapshot: string, founders: readonly SavedMember[], path: string): Promise<number> {
  const file = await open(snapshot);
  try {
    const database = BoltFile.open(file.fd)!;
    const own = [
      ...foundingRecords(founders, founders.length),
      ...raisedRevision(keptRevisions(database).newest, revisionBump),
    ];
    const image = restoredImage(database, own);
    await writeAtomically(path, image.chunks(), () => {});
    return image.bytes;
  } finally {
    await file.close();
  }
}
