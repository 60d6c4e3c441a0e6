/**
 * A value in the backend of one member is changed on disk. The corruption checks of `bench node` must identify that
 * member, and no other.
 */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AlarmType } from '../../src/api/gen/etcdserverpb/maintenance.ts';
import { KV, Maintenance } from '../../src/api/methods.ts';
import { emptyBytes, utf8 } from '../../src/base/bytes.ts';
import { openStorage } from '../../src/node/disk/lmdb-storage.ts';
import { clientOf } from '../tools/foreign-program.ts';
import type { BenchNode } from '../tools/node.ts';
import { eventually, startNodeCluster } from '../tools/cluster.ts';

/** With the right checksum, as a fault of the program would leave it. */
async function plant({ dataDir }: BenchNode): Promise<void> {
  const storage = openStorage(join(dataDir, 'member/snap/db'));
  const changed: { key: Uint8Array; value: Uint8Array }[] = [];
  storage.scan('key', emptyBytes, null, (key, value) => {
    const text = Buffer.from(value);
    const at = text.indexOf('right');
    if (at >= 0)
      changed.push({
        key: Buffer.from(key),
        value: Buffer.concat([text.subarray(0, at), Buffer.from('wrong'), text.subarray(at + 5)]),
      });
    return true;
  });
  expect(changed).toHaveLength(1);
  const transaction = storage.begin();
  for (const { key, value } of changed) transaction.put('key', key, value);
  await new Promise((resolve) => transaction.commit(resolve));
  await storage.close();
}

it.each([
  {
    label: 'raises a CORRUPT alarm in the hash check after a compaction',
    by: 'compactions',
    flags: ['--feature-gates=CompactHashCheck=true', '--compact-hash-check-time=1s'],
  },
  {
    label: 'fails InitialCorruptCheck, and raises a CORRUPT alarm in the periodic check',
    by: 'time',
    flags: ['--corrupt-check-time=1s'],
  },
])('a member with altered data $label', async ({ by, flags }) => {
  const members = await startNodeCluster(3, { args: flags });
  const client = clientOf(members[0]!.url);
  const put = (key: string, value: string) => client.unary(KV.Put, { key: utf8(key), value: utf8(value) });
  const { header } = await put('a', 'right');
  await eventually('the key everywhere', async () => {
    const other = clientOf(members[2]!.url);
    const { kvs } = await other.unary(KV.Range, { key: utf8('a'), serializable: true });
    await other.close();
    return kvs[0] ?? null;
  });
  const damaged = members[2]!;
  await damaged.stop(true);
  await plant(damaged);
  const isFirst = by === 'time';
  if (isFirst) {
    const looking = damaged.restart([...damaged.args, '--feature-gates=InitialCorruptCheck=true']);
    await expect(looking).rejects.toThrow('checkInitialHashKV failed');
  }
  const again = await damaged.restart();
  const own = clientOf(again.url);
  const { header: ownHeader } = await own.unary(Maintenance.Status, {});
  if (!isFirst) {
    await put('b', 'x');
    await client.unary(KV.Compact, { revision: header!.revision });
  }
  const alarms = await eventually('an alarm', async () => {
    const found = (await client.unary(Maintenance.Alarm, {})).alarms;
    return found.length === 0 ? null : found;
  });
  expect(alarms).toEqual([{ memberID: ownHeader!.member_id, alarm: AlarmType.CORRUPT }]);
  await Promise.all([client, own].map((each) => each.close()));
  await Promise.all([...members.slice(0, 2), again].map((member) => member.stop()));
});
