/** `bench run timeouts --stalls-from`: what each kind of bundle contributes, and the input that is rejected. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { describeBundle } from '../../src/checks/compare/timeout-stalls.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import { stallsIn } from '../../src/checks/evidence/stalls.ts';
import { runFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import { readRequest } from '../../src/cli/run-command.ts';
import { planRun, type RunPlan } from '../../src/library/run/plan.ts';
import { LogStoryReader } from '../../src/logs/story.ts';

const plan = (...words: string[]): Promise<RunPlan> =>
  readRequest({ ...parseWords(words, runFlags), words: ['run', ...words] }).then(planRun);
const golden = (name: string): string => join(import.meta.dirname, '../golden', name);

it.each([
  {
    bundle: 'bundles-5/cluster.tgz',
    isComplete: true,
    says: '10 s: slowest WAL fsync under 422 µs (infra1), peer round trip 800 µs',
  },
  {
    bundle: 'bundles-7/pods.tgz',
    isComplete: false,
    says: '4 minutes: slowest WAL fsync 1.69 s (cp1), longest leader stall in the logs 2.84 s to 2.94 s (cp1), 288 late heartbeats',
  },
  {
    bundle: 'bundles-7/ten-incidents.tgz',
    isComplete: true,
    says: '13 minutes: slowest WAL fsync 4.1 s to 39.36 s (10.58.0.2:2381), 141 late heartbeats',
  },
])(
  'bench run timeouts --stalls-from reads the slowest WAL fsync from the recorded bundle $bundle',
  async ({ bundle, isComplete, says }) => {
    const { stalls } = await plan('timeouts', '--stalls-from', golden(bundle));
    expect(describeBundle(stalls!)).toContain(`covers at least ${says}`);
    expect(stalls!.isComplete).toBe(isComplete);
  },
);

it('a saved scrape covers the uptime of its member, and does not count as a complete cluster', () => {
  const text = `process_start_time_seconds 1000
etcd_server_heartbeat_send_failures_total 0
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} 90
etcd_disk_wal_fsync_duration_seconds_bucket{le="8.192"} 97
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 99
`;
  const saved = {
    ...{ collectedAt: null, collectors: [], ignoredFiles: 0, etcdctl: [], pods: [], hosts: [], clientErrors: [] },
    files: [{ path: 'metrics.txt', uses: [], problem: null, node: 'cp1', modifiedMs: null }],
    scrapes: [{ file: 0, atMs: 1_000_000 + 3 * 86_400_000, text }],
  };
  const stalls = stallsIn({ checkedAt: '', saved }, 'b.tgz')!;
  expect(describeBundle(stalls)).toBe('the bundle (b.tgz) covers at least 3 days: slowest WAL fsync over 8.19 s (cp1)');
  expect(stalls.series[0]!.buckets.map(({ count }) => count)).toEqual([2, 7, 90]);
  expect(stalls.isComplete).toBe(false);
});

describe('reading stalls from a server log', () => {
  function logOf(lines: readonly object[]): Evidence {
    const reader = new LogStoryReader();
    const read = reader.file('cp1', 0);
    for (const [i, fields] of lines.entries())
      read(
        JSON.stringify({ level: 'warn', ts: `2026-01-01T00:00:0${i}.000Z`, caller: 'etcdserver/raft.go:1', ...fields }),
      );
    return { story: reader.story };
  }

  it('counts a late heartbeat once, although it is logged for each follower', () => {
    const msg =
      'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk';
    const late = ['1s', '2s', '1.5s'].flatMap((by) =>
      ['aaaaa', 'bbbbb'].map((to) => ({ msg, to, 'exceeded-duration': by })),
    );
    const buckets = [
      { minMs: 2_100, maxMs: 2_200, count: 1 },
      { minMs: 1_000, maxMs: 2_200, count: 2 },
    ];
    expect(stallsIn(logOf(late), 'b.tgz')).toMatchObject({ periodMs: 5_000, series: [{ buckets }, { buckets }] });
  });

  it('yields no evidence if the log shows no stall', () => {
    expect(stallsIn(logOf([{ msg: 'saved snapshot' }, { msg: 'saved snapshot' }]), 'b.tgz')).toBeNull();
  });
});

describe('the experiment that compares election timeouts', () => {
  const folder = mkdtempSync(join(tmpdir(), 'stalls-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const [good, truncated] = [golden('bundles-5/cluster.tgz'), join(folder, 'truncated.tgz')];
  writeFileSync(truncated, readFileSync(good).subarray(0, 500));
  const from = (path: string): string[] => ['timeouts', '--stalls-from', path];

  it.each([
    {
      label: 'a bundle without a WAL fsync histogram',
      words: from(golden('bundles/config.tgz')),
      line: /config.tgz has no WAL fsync histogram.*; create a bundle with/,
    },
    { label: 'a truncated bundle', words: from(truncated), line: /truncated.tgz is corrupt; create a bundle with/ },
    {
      label: 'a file that is not a bundle',
      words: from(import.meta.filename),
      line: /is not a bench check bundle; create a bundle with/,
    },
    {
      label: 'a bundle file that does not exist',
      words: from(join(folder, 'missing')),
      line: /missing cannot be read: no such file or directory; create a bundle/,
    },
    {
      label: '--stalls-from with another workload',
      words: ['s', '--stalls-from', good],
      line: /applies only to a workload that compares election timeouts/,
    },
    {
      label: 'an existing cluster in --endpoints',
      words: ['timeouts', '--endpoints', 'http://127.0.0.1:1'],
      line: /needs a cluster that bench starts/,
    },
    {
      label: '--endpoints, even with fault injection turned off',
      words: ['timeouts', '--endpoints', 'http://127.0.0.1:1', '--set', 'events=[]'],
      line: /cannot be used with --endpoints/,
    },
  ])('exits with code 2 and explains why, given $label', async ({ words, line }) => {
    await expect(plan(...words)).rejects.toMatchObject({ exitCode: 2, line: expect.stringMatching(line) as string });
  });
});
