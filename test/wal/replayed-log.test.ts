/**
 * Reads data directories in states that real etcd versions rarely leave. test/peers/cli/upgrade-table.test.ts reads
 * real ones.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { EntryType } from '../../src/wal/raftpb.ts';
import { readReplayedLog } from '../../src/wal/replayed-log.ts';
import { encodeSnap, snapFileName } from '../../src/wal/snap-format.ts';
import { v2KeysIn, v2RequestIn } from '../../src/wal/v2-content.ts';
import { Batch, WalEncoder } from '../../src/wal/wal-encoder.ts';
import { segmentFileName } from '../../src/wal/wal-format.ts';

const field = (number: number, bytes: Uint8Array): Uint8Array => Uint8Array.of(number * 8 + 2, bytes.length, ...bytes);
const v2 = (method: string, path = ''): Uint8Array =>
  Uint8Array.of(8, 7, ...field(2, utf8(method)), ...field(3, utf8(path)));
const putOfV3 = field(4, field(1, utf8('QGET')));

for (const { what, data, is } of [
  {
    what: 'a v2 QGET is recognized as the v2 request of a client',
    data: v2('QGET'),
    is: { method: 'QGET', isOwn: false },
  },
  {
    what: 'a v2 PUT of member attributes is recognized as an internal v2 request of etcd',
    data: v2('PUT', '/0/members/8e9e05c52164694d/attributes'),
    is: { method: 'PUT', isOwn: true },
  },
  {
    what: 'a v2 PUT of a user key is recognized as the v2 request of a client',
    data: v2('PUT', '/1/0/version'),
    is: { method: 'PUT', isOwn: false },
  },
  {
    what: 'a wrapped v2 PUT of the cluster version is recognized as an internal v2 request of etcd',
    data: field(2, v2('PUT', '/0/version')),
    is: { method: 'PUT', isOwn: true },
  },
  { what: 'a v3 put of the key QGET is not mistaken for a v2 request', data: putOfV3, is: null },
  { what: 'a truncated v2 request is not recognized as a v2 request', data: v2('QGET').subarray(0, 6), is: null },
])
  it(`in a WAL entry, ${what}`, () => expect(v2RequestIn(data)).toEqual(is));

it('v2KeysIn counts the v2 store keys that etcd 3.6 rejects, excluding members, hidden keys and empty user directories', () => {
  const folder = (Children: object): object => ({ Children });
  const count = (keys: object, users: object): number =>
    v2KeysIn(
      utf8(
        JSON.stringify({
          Root: folder({
            0: folder({ members: {} }),
            1: folder(keys),
            2: folder({ enabled: {}, users: folder(users) }),
          }),
        }),
      ),
    );
  expect([count({ _hidden: {} }, {}), count({ flannel: {} }, { root: {} })]).toEqual([0, 2]);
});

let folder = '';
beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'qb-replay-'))));
afterEach(() => rm(folder, { recursive: true }));

const snapshotAt = (index: number) => ({ index, term: 1, confState: { voters: [7n], learners: [] } });

async function leave(
  entries: readonly (readonly [number, Uint8Array])[],
  { named = 0, files = [] as number[], cutBytes = 0 },
) {
  const batch = new Batch();
  const [metadata, hardState] = [
    { memberId: 7n, clusterId: 1n },
    { term: 0, vote: 0n, commit: 0 },
  ];
  const log = new WalEncoder(batch, Infinity, { metadata, hardState, crc: 0, position: 0, lastIndex: 0 });
  log.begin();
  for (const [index, data] of entries) {
    log.entry({ index, term: 1, type: EntryType.normal, data });
    if (index === named) log.snapshot(snapshotAt(index));
  }
  await writeFile(
    join(folder, segmentFileName({ sequence: 0, firstIndex: 0 })),
    batch.bytes.subarray(0, batch.length - cutBytes),
  );
  for (const index of files)
    await writeFile(join(folder, snapFileName(snapshotAt(index))), encodeSnap(snapshotAt(index)));
  const { v2Requests, entries: count } = await readReplayedLog(folder, folder);
  return [count, ...v2Requests.map(({ method }) => method)];
}

const three = [
  [1, v2('PUT')],
  [2, v2('QGET')],
  [3, putOfV3],
] as const;

it('the WAL replay starts after the Raft snapshot', async () =>
  expect(await leave(three, { named: 2, files: [2] })).toEqual([1]));

it('the WAL replay skips a snapshot file that the WAL does not refer to, as etcd does', async () =>
  expect(await leave(three, { named: 1, files: [1, 3] })).toEqual([2, 'QGET']));

it('the WAL replay drops entries that a new leader has replaced', async () =>
  expect(await leave([...three, [2, putOfV3]], {})).toEqual([2, 'PUT']));

it('the WAL replay stops before a record that is only partly written', async () =>
  expect(await leave(three, { cutBytes: 12 })).toEqual([2, 'PUT', 'QGET']));

it('reading a directory without a WAL fails', () =>
  expect(readReplayedLog(folder, folder)).rejects.toThrow('has no WAL'));
