/** Tests for which member the corruption check raises the CORRUPT alarm. */
import { expect, it } from 'vitest';
import { AlarmType } from '../../../src/api/gen/etcdserverpb/maintenance.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { CorruptionCheck } from '../../../src/node/duties/corruption-check.ts';
import { RpcRig } from '../rpc/rig.ts';

const good = { hash: 1, compactedRevision: 5 };
const bad = { hash: 2, compactedRevision: 5 };
const self = new RpcRig().status.memberId;

for (const { title, own, others, found } of [
  { title: 'reports no member if all hashes are equal', own: good, others: [good, good], found: [] },
  { title: 'reports the member whose hash differs', own: good, others: [good, bad], found: [2n] },
  { title: 'reports the leader if the others agree with each other', own: bad, others: [good, good], found: [self] },
  { title: 'reports the follower if two members disagree', own: good, others: [bad], found: [1n] },
  { title: 'does not report an unreachable member', own: good, others: [null, good], found: [] },
  {
    title: 'does not report a member that has compacted further',
    own: good,
    others: [{ hash: 3, compactedRevision: 9 }],
    found: [],
  },
])
  it(`the leader's corruption check ${title}`, async () => {
    const rig = new RpcRig();
    for (const id of [self, ...others.map((_, i) => BigInt(i + 1))]) {
      const context = utf8(`{"id":${id},"peerURLs":["http://m${id}:2380"]}`);
      rig.changeMember({ type: 0, nodeId: id, context }, { onApplied: () => {}, onFailed: () => {} });
    }
    rig.settle();
    const line = (): void => {};
    await new CorruptionCheck({
      requests: rig,
      clock: rig.clock,
      logger: { debug: line, info: line, warn: line, error: line, fatal: line },
      ownHash: () => Promise.resolve({ ...own, revision: 9 }),
      hashOf: ([url = '']) => Promise.resolve(others[Number(/m(\d+)/.exec(url)?.[1]) - 1] ?? null),
    }).check();
    rig.settle();
    expect(rig.state.alarms).toEqual(found.map((memberID) => ({ memberID, alarm: AlarmType.CORRUPT })));
  });
