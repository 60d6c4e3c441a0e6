/** Stalls in the tail of a saved WAL fsync histogram. */
import { expect, it } from 'vitest';
import { fsyncStalls } from '../../../src/checks/rules/disk/fsync-stalls.ts';
import type { ObservedMember } from '../../../src/checks/view/reported-cluster.ts';
import { parseExposition } from '../../../src/metrics/exposition.ts';

it.each([
  [30, 100_000, 1],
  [3, 1_000, 0],
  [30, 10_000_000, 0],
])('%i WAL fsyncs slower than 512 ms among %i fsyncs give %i finding(s) about stalls', (stalls, total, expected) => {
  const bucket = 'etcd_disk_wal_fsync_duration_seconds_bucket';
  const last = parseExposition(`${bucket}{le="0.512"} ${total - stalls}\n${bucket}{le="+Inf"} ${total}\n`);
  const member = { name: 'a', metrics: { first: null, last } } as ObservedMember;
  expect(fsyncStalls([member])).toHaveLength(expected);
});
