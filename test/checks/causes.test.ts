import { describe, expect, it } from 'vitest';
import { during, lateCases, refusalCases, runWith, type Scene } from './cause-cases.ts';
import { documentOf } from '../tools/sample-report.ts';

function judged(scene: Scene) {
  return documentOf(runWith(scene)).targets[0]!;
}

describe('the cause that bench run reports', () => {
  const late = [8, 10] as const;
  for (const { what, scene, cause } of lateCases) {
    it(`for slow requests with ${what} is ${cause === null ? 'left undetermined' : `"${cause}"`}`, () => {
      const { verdict, causes } = judged(scene);
      // It may pass without these.
      expect(verdict).toBe({ 'cpu-steal': 'INCONCLUSIVE', 'generator-stopped': 'INVALID' }[cause ?? ''] ?? 'FAIL');
      expect(causes.map(({ id }) => id)).toEqual(cause === null ? [] : [cause]);
    });
  }

  it.each(refusalCases)('for requests that fail with $message is $cause', ({ message, code, cause }) => {
    const full = { host: () => ({ cpuFraction: 1 }) };
    const { causes, parts } = judged({ ...full, failures: [{ message, code, count: 9 }] });
    expect(causes).toMatchObject([{ id: cause, explains: [{ kind: 'failed', share: 1 }] }]);
    if (cause === 'refused') expect(parts.why).toContain(message);
  });

  it('is the one that explains nine of ten rejected requests, not the one that explains the tenth', () => {
    const failures = [
      { message: 'etcdserver: permission denied', code: 'PermissionDenied', count: 1 },
      { message: 'etcdserver: request is too large', code: 'InvalidArgument', count: 9 },
    ];
    expect(judged({ failures }).causes).toMatchObject([{ id: 'request-too-large', explains: [{ share: 0.9 }] }]);
  });

  it('has the confidence "unknown" if the leader changes for no known reason', () => {
    const { causes } = judged({ late, member: (second) => ({ leaderChangesTotal: second < 8 ? 1 : 2 }) });
    expect(causes).toMatchObject([{ id: 'leader-changes', confidence: 'unknown' }]);
  });

  it('is not an unresponsive member if that member kept completing requests', () => {
    const silence = { endpoint: 'http://a:2379', connections: 2, words: '', fromMs: 7_100, toMs: 9_900 };
    const { members } = runWith({}).rounds[0]!.phases[0]!;
    const { causes } = judged({ late, phase: { members, connections: [{ ...silence, kind: 'silent' }] } });
    expect(causes.map(({ id }) => id)).not.toContain('member-silent');
  });

  it('is a paused leader, even if its metrics endpoint recovers before its client connections', () => {
    const silence = { endpoint: 'http://a:2379', connections: 2, words: '', fromMs: 7_100, toMs: 9_900 };
    const result = runWith({
      late,
      phase: { connections: [{ ...silence, kind: 'silent' }] },
      // The scrape of second 8 waits until the leader continues, and the next one is left out.
      member: (second, url) => ({
        leaderChangesTotal: second < 7 ? 1 : 2,
        ...(url === silence.endpoint && (second === 7 || second === 8) && { atMs: 9_150 }),
      }),
    });
    expect(documentOf(result).targets[0]!.causes).toMatchObject([
      { id: 'member-silent', member: silence.endpoint, confidence: 'confirmed' },
    ]);
  });

  describe('when a member does not respond for half a second and a scrape is delayed', () => {
    const [leader, follower, otherFollower] = ['http://a:2379', 'http://b:2379', 'http://c:2379'];
    const silence = { connections: 2, words: '', fromMs: 8_700, toMs: 9_250 };
    const causesWith = (disk: (second: number) => object, { silent = leader, slow = leader } = {}) =>
      judged({
        late: [8, 9],
        waitMs: 550,
        phase: { connections: [{ ...silence, endpoint: silent, kind: 'silent' }] },
        member: (second, url) => ({
          ...(url === slow && disk(second)),
          ...(url === silent && second === 8 && { atMs: 9_200 }),
        }),
      }).causes.map(({ id }) => id);
    const slowFsyncs = during(7, 10)({ walFsyncP99Ms: 300 });

    it.each([7, 8])('is the disk, if WAL fsyncs are slow from second %i on', (first) => {
      expect(causesWith(during(first, 10)({ walFsyncP99Ms: 300 }))).toEqual(['wal-fsync-latency']);
    });

    it('is the disk, if backend commits are slow', () => {
      expect(causesWith(during(7, 10)({ backendCommitP99Ms: 600 }))).toEqual(['backend-commit-latency']);
    });

    it("is the leader's disk, if the unresponsive member is a follower that waits for the leader", () => {
      expect(causesWith(slowFsyncs, { silent: follower })).toEqual(['wal-fsync-latency']);
    });

    it('is the unresponsive member, if only another follower has a slow disk', () => {
      expect(causesWith(slowFsyncs, { slow: otherFollower })).toEqual(['member-silent']);
    });

    it('is the unresponsive member, if it was paused during a single fsync and a single commit', () => {
      expect(causesWith(during(8, 9)({ walFsyncP99Ms: 550, backendCommitP99Ms: 550 }))).toEqual(['member-silent']);
    });
  });

  it('is determined separately for failed requests and for slow requests', () => {
    const failures = [{ message: 'etcdserver: request is too large', code: 'InvalidArgument' }];
    const { causes } = judged({ failures, late, member: during(7, 10)({ walFsyncP99Ms: 600 }) });
    expect(causes.map(({ id }) => id)).toEqual(['request-too-large', 'wal-fsync-latency']);
  });

  it.each([
    { reason: 'no answer within 900 ms' }, // as in older results
    { reason: 'in other words', kind: 'silent' as const, waitedMs: 900 },
  ])(
    'is an unresponsive member, even if bench closed its connections to it (whatever the wording of the scrape error, here $reason)',
    (failure) => {
      const event = { endpoint: 'http://b:2379', connections: 17, words: '' };
      const connections = [
        { ...event, kind: 'silent', fromMs: 7_500, toMs: 11_000 },
        { ...event, kind: 'lost', fromMs: 11_000, toMs: 11_050 },
      ] as const;
      const failures = [{ message: 'keepalive ping failed', count: 17, seconds: [{ second: 11, count: 17 }] }];
      const result = runWith({ failures, phase: { connections } });
      const [round] = result.rounds;
      const series = round!.server.series.map((each) => {
        const away = each.endpoint === event.endpoint ? [8_500, 9_500, 10_500, 11_500] : [];
        const samples = each.samples.filter(({ atMs }) => away.length === 0 || atMs < 8_000 || atMs > 12_000);
        return { ...each, samples, failures: away.map((atMs) => ({ atMs, ...failure })) };
      });
      const rounds = [{ ...round!, server: { ...round!.server, series } }];
      expect(documentOf({ ...result, rounds }).targets[0]!.causes).toMatchObject([{ id: 'member-silent' }]);
    },
  );

  for (const { fsyncs, isRestart } of [
    { fsyncs: 600, isRestart: false },
    { fsyncs: 5, isRestart: true },
  ]) {
    it(`is ${isRestart ? 'a' : 'not a'} restart if the start time of a member changes and its fsync counter goes from 500 to ${fsyncs}`, () => {
      const endpoint = 'http://b:2379';
      const { causes } = judged({
        failures: [{ message: 'keepalive ping failed', count: 2, seconds: [{ second: 10, count: 2 }] }],
        phase: { connections: [{ endpoint, kind: 'silent', words: '', connections: 2, fromMs: 10_100, toMs: 10_900 }] },
        member: (second, url) =>
          url === endpoint && second >= 10
            ? { startedAtSeconds: 1_009, walFsyncsTotal: fsyncs }
            : { startedAtSeconds: 1_000, walFsyncsTotal: 500 },
      });
      expect(causes.some(({ id }) => id === 'member-restarted')).toBe(isRestart);
    });
  }

  it.each([
    { what: 'the next scrape finds a new process', newFromSecond: 10, cause: 'member-restarted' },
    { what: 'the old process answers one more scrape', newFromSecond: 11, cause: 'member-restarted' },
    { what: 'the process is replaced much later', newFromSecond: 18, cause: 'member-cut' },
  ])('for closed connections is $cause if $what', ({ newFromSecond, cause }) => {
    const endpoint = 'http://b:2379';
    const { causes } = judged({
      failures: [{ message: 'connection closed by the peer', count: 2 }],
      phase: { connections: [{ endpoint, kind: 'lost', words: '', connections: 2, fromMs: 10_950, toMs: 10_955 }] },
      member: (second, url) => ({ startedAtSeconds: url === endpoint && second >= newFromSecond ? 2_000 : 1_000 }),
    });
    expect(causes).toMatchObject([{ id: cause, member: endpoint }]);
  });

  it('is "unknown", with a list of what was ruled out, when nothing explains the slow requests', () => {
    const { parts, causes } = judged({ late });
    expect(causes).toEqual([]);
    expect(parts.why).toMatch(/^cause unknown \(late requests from 0:08 to 0:10\); ruled out: .*WAL fsync p99 2 ms/);
  });
});
