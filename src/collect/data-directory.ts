/**
 * Reads the data directory of an etcd: whose it is, which members it calls, and how far its log goes. It never writes.
 *
 * The members that an etcd before 3.6 calls are those of its raft snapshot, with the changes in its log. The list in its database
 * may be out of date, and counts only if the snapshot has none.
 */
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { utf8Text } from '../base/bytes.ts';
import { readWhole } from '../base/files.ts';
import { BoltFile } from '../bolt/bolt-file.ts';
import { type StoredMember, storedMembersIn } from '../bolt/stored-members.ts';
import { ConfChangeType, readConfChange } from '../wal/raftpb.ts';
import { fileBytesMax } from '../wal/replayed-log.ts';
import { snapFileName, snapsAmong, storeInSnap } from '../wal/snap-format.ts';
import { readWholeLog, type WholeLog } from '../wal/whole-log.ts';

export interface DataDirectory {
  readonly memberId: string;
  readonly clusterId: string;
  readonly members: readonly StoredMember[];
  /** The last entry of its log, and the last one that it knows to be committed. */
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly hasUsers: boolean;
}

const memberJson = z.object({
  peerURLs: z.array(z.string()).nullish(),
  isLearner: z.boolean().optional(),
});

function memberOf(id: string, json: string): StoredMember {
  const { peerURLs, isLearner = false } = memberJson.parse(JSON.parse(json));
  return { id, peerUrls: peerURLs ?? [], isLearner };
}

/** Throws if a file cannot be read, or is not what its name says. */
export async function readDataDirectory(directory: string): Promise<DataDirectory> {
  const { hasUsers } = await readDatabase(directory);
  const log = await readWholeLog(join(directory, 'member/wal'));
  const { metadata, hardState, terms } = log;
  return {
    ...{ memberId: metadata.memberId.toString(16), clusterId: metadata.clusterId.toString(16) },
    members: await membersUpTo(directory, log, hardState.commit),
    ...{ lastIndex: terms.at(-1)!.to, commitIndex: hardState.commit, hasUsers },
  };
}

/** The members once the entry at `lastIndex` is applied. Throws like readDataDirectory. */
export async function membersUpTo(
  directory: string,
  { changes, terms }: WholeLog,
  lastIndex: number,
): Promise<readonly StoredMember[]> {
  const snapshot = await readSnapshot(directory);
  const first =
    snapshot === null && terms[0]!.from === 1 ? [] : (snapshot?.members ?? (await readDatabase(directory)).members);
  const members = new Map(first.map((each) => [each.id, each]));
  for (const { index, data } of changes) {
    if (index > (snapshot?.index ?? 0) && index <= lastIndex) applyChange(members, data);
  }
  return [...members.values()];
}

/** The list in the database, which etcd 3.6 and later begin with; null if it cannot be read. */
export async function storedMembers(directory: string): Promise<readonly StoredMember[] | null> {
  return (await readDatabase(directory).catch(() => null))?.members ?? null;
}

/** The name of the newest raft snapshot; null without any. */
export async function newestSnapshot(directory: string): Promise<string | null> {
  const newest = snapsAmong(await readdir(join(directory, 'member/snap')).catch(() => [])).at(-1);
  return newest === undefined ? null : snapFileName(newest);
}

async function readDatabase(directory: string): Promise<Pick<DataDirectory, 'members' | 'hasUsers'>> {
  const file = await open(join(directory, 'member/snap/db'), 'r');
  try {
    const database = BoltFile.open(file.fd);
    if (database === null) throw new Error('member/snap/db is not an etcd database');
    return {
      members: storedMembersIn(file.fd),
      hasUsers: [...database.records('auth')].some(
        ({ key, value }) => key.toString() === 'authEnabled' && value[0] === 1,
      ),
    };
  } finally {
    await file.close();
  }
}

interface StoreNode {
  readonly Value?: string;
  readonly Children?: Readonly<Record<string, StoreNode>> | null;
}

/** `members` is null if the snapshot has none. */
async function readSnapshot(
  directory: string,
): Promise<{ readonly index: number; readonly members: readonly StoredMember[] | null } | null> {
  const name = await newestSnapshot(directory);
  if (name === null) return null;
  const store = storeInSnap(await readWhole(join(directory, 'member/snap', name), fileBytesMax));
  if (store === null) throw new Error(`member/snap/${name} is corrupt`);
  const { Root: root } = (store.length === 0 ? {} : JSON.parse(utf8Text(store))) as { readonly Root?: StoreNode };
  const members = Object.entries(root?.Children?.['0']?.Children?.['members']?.Children ?? {}).map(([id, node]) =>
    memberOf(id, node.Children?.['raftAttributes']?.Value ?? '{}'),
  );
  return { index: snapsAmong([name])[0]!.index, members: members.length === 0 ? null : members };
}

/** The log also has the changes that etcd has refused, such as a second member at the same URL. */
function applyChange(members: Map<string, StoredMember>, data: Uint8Array): void {
  const change = readConfChange(data);
  if (change === null) return;
  const id = change.nodeId.toString(16);
  if (change.type === ConfChangeType.removeNode) return void members.delete(id);
  const [known, told] = [members.get(id), memberOf(id, utf8Text(change.context))];
  const others = [...members.values()].filter((other) => other.id !== id);
  if (others.some(({ peerUrls }) => peerUrls.some((url) => told.peerUrls.includes(url)))) return;
  if (change.type === ConfChangeType.updateNode) {
    if (known !== undefined) members.set(id, { ...known, peerUrls: told.peerUrls });
  } else if (known !== undefined || told.peerUrls.length > 0) {
    members.set(id, { ...(known ?? told), isLearner: change.type === ConfChangeType.addLearnerNode });
  }
}
