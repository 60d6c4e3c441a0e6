/**
 * With a quota of a few pages, as etcd's own tests set it, a small put succeeds and a series of larger ones is
 * rejected. etcd's documented recovery procedure must make writes possible again.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../src/api/gen/etcdserverpb/maintenance.ts';
import { KV, Maintenance } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { type Pair, startPair } from '../../tools/etcd-and-node.ts';
import { RawGrpc } from '../../tools/raw-grpc.ts';

let pair: Pair;
beforeAll(async () => {
  pair = await startPair([`--quota-backend-bytes=${13 * 4096}`]);
});
afterAll(() => pair.stop());

it.each([
  ['etcd', 'etcdUrl'],
  ['bench node', 'nodeUrl'],
] as const)(
  '%s rejects puts above the quota, and accepts them again after compaction, defragmentation and alarm disarm',
  async (_server, which) => {
    const grpc = new RawGrpc(new URL(pair[which]).host);
    const put = (bytes: number) =>
      grpc.unary(KV.Put.path, KV.Put.request.encode({ key: utf8('a'), value: new Uint8Array(bytes) }));
    const fill = async (): Promise<void> => {
      for (let i = 0; i < 1_000; i++) await put(4096);
    };
    await put(64);
    await expect(fill()).rejects.toMatchObject({ details: 'etcdserver: mvcc: database space exceeded' });
    await expect(put(64)).rejects.toMatchObject({ details: 'etcdserver: mvcc: database space exceeded' });

    const { header } = KV.Range.response.decode(
      await grpc.unary(KV.Range.path, KV.Range.request.encode({ key: utf8('a') })),
    );
    const compaction = { revision: header!.revision, physical: true };
    await grpc.unary(KV.Compact.path, KV.Compact.request.encode(compaction));
    await grpc.unary(Maintenance.Defragment.path, new Uint8Array(0));
    const disarming = { action: AlarmRequest_AlarmAction.DEACTIVATE, alarm: AlarmType.NOSPACE };
    const memberID = header!.member_id;
    await grpc.unary(Maintenance.Alarm.path, Maintenance.Alarm.request.encode({ ...disarming, memberID }));
    await put(64);
    grpc.close();
  },
);
