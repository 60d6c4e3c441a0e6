/** Tests which writes in the WAL are applied when a lost record makes an exact replay impossible. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Compare_CompareTarget, TxnRequest } from '../../src/api/gen/etcdserverpb/kv.ts';
import { LeaseRevokeRequest } from '../../src/api/gen/etcdserverpb/lease.ts';
import { AlarmRequest, AlarmRequest_AlarmAction } from '../../src/api/gen/etcdserverpb/maintenance.ts';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { utf8, utf8Text } from '../../src/base/bytes.ts';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { metaKeys, RevisionKey } from '../../src/bolt/etcd-tables.ts';
import { RequestField } from '../../src/node/state/request-fields.ts';
import { salvage } from '../../src/salvage/salvage.ts';
import { EntryType } from '../../src/wal/raftpb.ts';
import { Batch, WalEncoder } from '../../src/wal/wal-encoder.ts';
import { segmentFileName } from '../../src/wal/wal-format.ts';
import { fieldOf } from '../tools/kubernetes-objects.ts';

interface Step {
  readonly request?: Uint8Array;
  readonly record?: Partial<KeyValue>;
  readonly isFailed?: boolean;
}

/** A transaction whose result is in the file. A null value deletes the key. */
function stored(
  expects: number | null,
  text: string | null,
  { name = 'k', lease = 0n, ignore_value = false } = {},
): Step {
  const [key, value] = [utf8(name), utf8(text ?? '')];
  const txn = TxnRequest.fromPartial({
    compare:
      expects === null
        ? []
        : [{ key, target: Compare_CompareTarget.MOD, target_union: { $case: 'mod_revision', value: expects } }],
    success: [
      {
        request:
          text === null
            ? { $case: 'request_delete_range', value: { key } }
            : { $case: 'request_put', value: { key, value, lease, ignore_value } },
      },
    ],
  });
  return {
    request: fieldOf(RequestField.txn, TxnRequest.encode(txn).finish()),
    record: text === null ? { key } : { key, value, lease, version: 1 },
  };
}

const lost: typeof stored = (...write) => ({ request: stored(...write).request! });
const failed: typeof stored = (...write) => ({ ...lost(...write), isFailed: true });
const other = (name: string): Step => stored(0, name, { name });
const revoke: Step = { request: fieldOf(RequestField.leaseRevoke, LeaseRevokeRequest.encode({ ID: 7n }).finish()) };
const disarm: Step = {
  request: fieldOf(
    RequestField.alarm,
    AlarmRequest.encode(AlarmRequest.fromPartial({ action: AlarmRequest_AlarmAction.DEACTIVATE })).finish(),
  ),
  isFailed: true,
};

/** Revision 2 is lost, `k` is created with the value `old` at 3, the WAL begins at 4, and the steps begin at 5. */
async function recover(steps: readonly Step[]): Promise<readonly (string | null)[]> {
  const all: Step[] = [{}, { record: stored(0, 'old').record! }, other('first'), ...steps];
  const records = all
    .filter(({ isFailed }) => !isFailed)
    .flatMap(({ record }, i) => {
      if (record === undefined) return [];
      const value = KeyValue.encode(
        KeyValue.fromPartial({ ...record, mod_revision: record.value ? i + 2 : 0 }),
      ).finish();
      return { key: new RevisionKey().write(i + 2, 0, !record.value), value };
    });
  const meta = [
    {
      key: metaKeys.consistentIndex,
      value: Uint8Array.of(
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        all.findLastIndex(({ record }) => record),
      ),
    },
  ];
  const file = Buffer.concat([
    ...new BoltImage([
      { name: 'key', records: () => records },
      { name: 'meta', records: () => meta },
    ]).chunks(),
  ]);

  const [batch, folder] = [new Batch(), mkdtempSync(join(tmpdir(), 'qb-salvage-'))];
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const wal = new WalEncoder(batch, Infinity, {
    metadata: { memberId: 1n, clusterId: 2n },
    hardState: { term: 0, vote: 0n, commit: 0 },
    crc: 0,
    position: 0,
    lastIndex: 1,
  });
  wal.begin();
  for (const [index, { request: data }] of all.entries())
    if (data) wal.entry({ term: 2, index, type: EntryType.normal, data });
  writeFileSync(join(folder, segmentFileName({ sequence: 1, firstIndex: 2 })), batch.bytes.subarray(0, batch.length));

  const result = await salvage(file, file.length, folder);
  const snapshot = BoltFile.open(Buffer.concat([...result.snapshot(false)]))!;
  const found = Array.from(snapshot.records('key'), ({ value }) => KeyValue.decode(value)).find(
    ({ key }) => utf8Text(key) === 'k',
  );
  return [found ? utf8Text(found.value) : null, result.doubts.get('k') ?? null];
}

const cases: readonly [name: string, steps: Step[], value: string | null, doubt: string | null][] = [
  ['a stale update', [failed(2, 'bad')], 'old', null],
  ['a stale deletion', [failed(2, null)], 'old', null],
  ['the creation of an existing key', [stored(3, 'new'), failed(0, 'bad')], 'new', null],
  ['an update of a deleted key', [stored(null, null), failed(3, 'bad')], null, null],
  ['any failed write between intact revisions', [failed(null, 'bad'), other('a'), other('b')], 'old', null],
  ['a retry of a rejected write', [failed(3, 'bad'), stored(3, 'new')], 'new', null],
  ['a lost retry after an alarm', [failed(3, 'bad'), disarm, lost(3, 'new')], 'new', 'unconfirmed'],
  ['an update of an expired key', [lost(3, 'new', { lease: 7n }), revoke, failed(5, 'bad')], null, 'deleted'],
  ['a stale update of a recreated key', [lost(3, null), lost(0, 'new'), failed(3, 'bad')], 'new', 'unconfirmed'],
  ['a failed repetition of the stored put', [lost(3, 'new'), failed(0, 'old')], 'new', 'unconfirmed'],
  ['a lost put with ignore_value', [lost(3, '', { ignore_value: true })], 'old', 'outdated'],
  ['a lost update', [lost(3, 'new'), failed(3, 'bad'), other('a'), other('b')], 'new', 'unconfirmed'],
  ['a lost deletion', [lost(3, null), other('a'), other('b')], null, 'deleted'],
  ['a lost creation after an expiry', [stored(3, 'a', { lease: 7n }), revoke, lost(0, 'b')], 'b', 'unconfirmed'],
];

for (const [name, steps, value, doubt] of cases) {
  const result = value === null ? 'omits the key' : `recovers the ${value === 'old' ? 'original' : 'newer'} value`;
  const mark = doubt === null ? '' : `, and marks it as "${doubt}"`;
  it(`salvage of a corrupt database whose WAL has ${name}: ${result}${mark}`, async () =>
    expect(await recover(steps)).toEqual([value, doubt]));
}
