/**
 * Tests how a repeating check alternates quick samples with full checks. The cluster is simulated, because a real one
 * cannot be made to fail in the middle of a check.
 */
import { afterEach, expect, it, vi } from 'vitest';
import { nowMs } from '../../src/base/clock.ts';
import { Failure } from '../../src/base/failure.ts';
import type { Answer } from '../../src/checks/answer.ts';
import type { Finding } from '../../src/checks/check.ts';
import { profiles } from '../../src/checks/profiles.ts';
import { watchCluster } from '../../src/cli/check-watch.ts';
import { Interrupts } from '../../src/cli/interrupts.ts';
import { Progress } from '../../src/cli/progress.ts';

const healthy: Answer = {
  ...{ verdict: 'PASS', exitCode: 0, meaning: 'healthy: 2 members', checkedAt: null, next: null },
  ...{ facts: [], notes: [], causes: [], findings: [], blocks: [], names: [] },
};
const down = {
  id: 'members',
  members: ['b'],
  words: 'b is down',
  remedy: null,
  confidence: 'confirmed' as const,
  explains: [],
};
const ailing: Answer = { ...healthy, verdict: 'FAIL', exitCode: 1, meaning: 'b is down', causes: [down] };

afterEach(() => vi.restoreAllMocks());

/** `answers` are those of the looks, of which the last one is repeated. */
async function watched(
  results: readonly (Answer | Failure)[],
  told: RegExp,
  answers: readonly (Answer | null)[] = [null],
): Promise<void> {
  const interrupts = new Interrupts(nowMs);
  const written: string[] = [];
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => written.push(String(text)) > 0);
  let checks = 0;
  let looks = 0;
  const cluster = {
    check: async () => {
      const result = results[Math.min(checks++, results.length - 1)]!;
      if (result instanceof Failure) throw result;
      return Promise.resolve({ evidence: {}, profile: profiles.etcd, answer: result });
    },
    look: () => {
      const answer = answers[Math.min(looks++, answers.length - 1)]!;
      return Promise.resolve({
        seen: `look ${answers.length > 1 ? '' : Math.min(checks, results.length - 1)}`,
        answer,
      });
    },
  };
  const progress = new Progress({ redraws: false, columns: 80, write: () => {} }, nowMs);
  const end = watchCluster(cluster, { everyMs: 1, isJson: false, progress, metrics: null }, interrupts);
  await vi.waitFor(() => expect(written.join('')).toMatch(told));
  interrupts.note('SIGINT');
  await end;
  interrupts.release();
  expect(checks).toBe(results.length);
}

it('bench check --every reports a problem that only the quick samples show, without running a full check each time', async () => {
  const slowDisk: Answer = {
    ...healthy,
    verdict: 'WARNING',
    causes: [{ ...down, id: 'wal-fsync-latency', words: 'b is slow', explains: ['wal-fsync-latency'] }],
    findings: [{ id: 'wal-fsync-latency', status: 'warn', effect: 'slow' } as Finding],
  };
  const calm: Answer = { ...healthy, findings: [{ id: 'wal-fsync-latency', isOver: true } as Finding] };
  // The first look leads to a check, and so does the one that has news.
  await watched(
    [healthy, healthy, slowDisk],
    /B is slow, since \S+\n\S+ {2}Resolved after .*: b is slow\n\S+ {2}Healthy/,
    [...[healthy, healthy, slowDisk, slowDisk, slowDisk, calm]],
  );
});

it('bench check --every does not report the result of a check during which the cluster changed', () =>
  watched(
    [healthy, { ...ailing, causes: [{ ...down, id: 'leader', words: 'nobody leads' }] }, ailing],
    /members\n.* B is down\n$/,
  ));

it('bench check --every reports a change that happened while the first check ran', () =>
  watched([healthy, ailing], /Healthy: 2 members\n.* B is down\n$/));

it('bench check --every does not report a problem as resolved while the cluster is unreachable', () =>
  watched(
    [ailing, new Failure('UNREACHABLE', 'cannot reach b'), healthy],
    /B is down\n\S+ {2}Cannot reach b\n\S+ {2}The cluster is reachable again\n\S+ {2}B is back\n/,
  ));
