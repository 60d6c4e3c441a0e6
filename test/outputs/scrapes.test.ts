/** Saved scrapes with values that etcd cannot have printed. */
import { expect, it } from 'vitest';
import { parseScrapes } from '../../src/outputs/scrapes.ts';

const valid = 'etcd_server_has_leader 1\netcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 5e+06';

it.each([
  ...['NaN', '+Inf', '-1', '1e999'].map((value) => `etcd_mvcc_db_total_size_in_bytes ${value}`),
  'etcd_disk_wal_fsync_duration_seconds_bucket{le="1e308"} 5',
])('parsing a /metrics scrape drops only the impossible sample %s, and keeps the rest of the scrape', (line) => {
  expect(parseScrapes(`${valid}\n${line}`).items).toEqual([{ atMs: null, text: valid }]);
});
