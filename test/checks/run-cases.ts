/** Runs with something changed about them, and what the verdict and the checks must make of each. */
import { LatencyRecorder } from '../../src/bench/measure/histogram.ts';
import type {
  EncodedHistogram,
  HostSample,
  PhaseResult,
  RoundResult,
  RunResult,
  ServerSample,
} from '../../src/bench/result/result.ts';
import type { Thresholds } from '../../src/bench/workload/workload.ts';
import type { FindingStatus } from '../../src/checks/check.ts';
import type { VerdictWord } from '../../src/checks/verdict-words.ts';
import { sampleResult } from '../tools/sample-result.ts';

/** `count` values: all `ms` but the last, which is `worstMs`. */
export function histogram(count: number, ms: number, worstMs = ms): EncodedHistogram {
  const recorder = new LatencyRecorder();
  for (let i = 0; i < count; i++) recorder.record((i === count - 1 ? worstMs : ms) * 1e3);
  const encoded = recorder.encode();
  recorder.free();
  return encoded;
}

export const healthy = sampleResult('pass');
const quick = histogram(6000, 2);

export interface Changes {
  readonly thresholds?: Thresholds;
  readonly phase?: Partial<PhaseResult>;
  readonly generator?: Partial<PhaseResult['generator']>;
  readonly round?: Partial<RoundResult>;
  readonly target?: Partial<RunResult['targets'][number]>;
  readonly run?: Partial<RunResult>;
}

/** One target, one measured minute: 6,000 requests of 2 ms at 100/s, and whatever is changed about it. */
export function run({
  thresholds = {},
  phase = {},
  generator = {},
  round = {},
  target = {},
  run = {},
}: Changes): RunResult {
  const [first] = healthy.rounds;
  const measured: PhaseResult = {
    ...first!.phases[1]!,
    offsetMs: 0,
    elapsedMs: 60_000,
    scheduledMs: 60_000,
    planned: 6000,
    released: 6000,
    sent: 6000,
    completed: 6000,
    errors: {},
    latency: quick,
    fromRelease: quick,
    service: quick,
    timeline: timelineOf(phase.latency?.summary.max ?? 2),
    failures: failuresOf(phase.errors ?? {}),
    ...phase,
    generator: { ...first!.phases[1]!.generator, ...generator },
  };
  return {
    ...healthy,
    targets: [{ ...healthy.targets[0]!, ...target }],
    workload: { ...healthy.workload, thresholds },
    rounds: [{ ...first!, phases: [measured], ...round }],
    ...run,
  };
}

/** The slowest request ends in second 20. */
function timelineOf(worstMs: number): PhaseResult['timeline'] {
  const quantiles = { p50Ms: 2, p90Ms: 2, p99Ms: 2 };
  const buckets = Array.from({ length: 60 }, (_, second) => {
    return { offered: 100, completed: 100, errors: 0, ...quantiles, maxMs: second === 20 ? worstMs : 2 };
  });
  return { bucketMs: 1_000, buckets };
}

const messages: Readonly<Record<string, string>> = {
  Unavailable: 'etcdserver: request timed out',
  DeadlineExceeded: 'context deadline exceeded',
  ResourceExhausted: 'etcdserver: mvcc: database space exceeded',
  Unauthenticated: 'etcdserver: invalid auth token',
};

function failuresOf(errors: PhaseResult['errors']): PhaseResult['failures'] {
  const { endpoints } = healthy.targets[0]!;
  return Object.entries(errors).map(([code, count]) => {
    const seconds = [{ second: 20, count }];
    return { endpoint: endpoints[0]!, code, message: messages[code] ?? '', count, seconds };
  });
}

export const late = { latency: histogram(6000, 2, 900) };
export const slow = { ...late, fromRelease: late.latency };
export const behind = { planned: 6000, released: 5900 };
const connectionsLost = { reason: 'connections-lost', words: 'all connections were lost' } as const;
/** 1.1 % and 0.9 % of the minute. */
const lateSlip = { scheduleSlip: histogram(6000, 660) };
const inTimeSlip = { scheduleSlip: histogram(6000, 540) };

/** Eight of them. `why`: for those that are left out, from the third on. */
function partsLess(...why: readonly string[]): Partial<RoundResult> {
  const figures = { achievedPerSec: 12.5, lateP99Ms: 0.4, roundTripsMs: [0.3] };
  const parts = Array.from({ length: 8 }, (_, i) => {
    return { part: i + 1, hostname: `node-${i + 1}`, ...figures, leftOut: why[i - 2] ?? null };
  });
  return { parts };
}
const silent = 'no report was received';
const threeMissing = partsLess(silent, 'it was interrupted', silent);

export const verdictCases: readonly { what: string; changes: Changes; verdict: VerdictWord }[] = [
  { what: 'no thresholds', changes: {}, verdict: 'MEASURED' },
  { what: 'a latency threshold that is met', changes: { thresholds: { maxLatencyMs: 500 } }, verdict: 'PASS' },
  {
    what: 'a rate exactly at the minimum, which etcdctl check perf also fails',
    changes: { thresholds: { minRatePerSec: 100 } },
    verdict: 'FAIL',
  },
  { what: 'a rate just above the minimum', changes: { thresholds: { minRatePerSec: 99.9 } }, verdict: 'PASS' },
  { what: 'a latency exactly at its threshold', changes: { thresholds: { maxP50Ms: 2 } }, verdict: 'PASS' },
  {
    what: 'one request above the latency limit',
    changes: { thresholds: { maxLatencyMs: 500 }, phase: slow },
    verdict: 'FAIL',
  },
  {
    what: 'one request above the latency limit only because the generator sent it late',
    changes: { thresholds: { maxLatencyMs: 500 }, phase: late },
    verdict: 'INVALID',
  },
  {
    what: 'a request that the generator sent late, and a rate below the minimum anyway',
    changes: { thresholds: { maxLatencyMs: 500, minRatePerSec: 200 }, phase: late },
    verdict: 'FAIL',
  },
  {
    what: 'a request that the generator sent late, with no threshold exceeded',
    changes: { thresholds: { maxP99Ms: 500 }, phase: late },
    verdict: 'PASS',
  },
  {
    what: 'a generator 1.7 % behind schedule, with thresholds met',
    changes: { thresholds: { minRatePerSec: 90 }, phase: behind },
    verdict: 'INVALID',
  },
  {
    what: 'a generator 1.7 % behind schedule, with a rate below the minimum',
    changes: { thresholds: { minRatePerSec: 200 }, phase: behind },
    verdict: 'INVALID',
  },
  { what: 'a generator 1.7 % behind schedule, with no thresholds', changes: { phase: behind }, verdict: 'INVALID' },
  {
    what: 'a generator 1 % behind schedule, with no thresholds',
    changes: { phase: { planned: 6000, released: 5940 } },
    verdict: 'MEASURED',
  },
  {
    what: 'a rate below the minimum, with a generator constantly late by 1.1 % of the run',
    changes: { thresholds: { minRatePerSec: 200 }, generator: lateSlip },
    verdict: 'INVALID',
  },
  {
    what: 'a rate below the minimum, with a generator constantly late by 0.9 % of the run',
    changes: { thresholds: { minRatePerSec: 200 }, generator: inTimeSlip },
    verdict: 'FAIL',
  },
  {
    what: 'a rate above the minimum, with a generator constantly late by 1.1 % of the run',
    changes: { thresholds: { minRatePerSec: 90 }, generator: lateSlip },
    verdict: 'PASS',
  },
  {
    what: 'one error, with no errors allowed',
    changes: { thresholds: { maxErrorFraction: 0 }, phase: { completed: 5999, errors: { Unavailable: 1 } } },
    verdict: 'FAIL',
  },
  {
    what: 'an error rate within its threshold',
    changes: { thresholds: { maxErrorFraction: 0.01 }, phase: { completed: 5999, errors: { Unavailable: 1 } } },
    verdict: 'PASS',
  },
  {
    what: 'an error rate within its threshold, and a rate below the minimum',
    changes: {
      thresholds: { maxErrorFraction: 0.01, minRatePerSec: 200 },
      phase: { completed: 5999, errors: { Unavailable: 1 } },
    },
    verdict: 'FAIL',
  },
  {
    what: 'an error rate of exactly 1 %, with no error threshold',
    changes: { thresholds: { maxP99Ms: 500 }, phase: { completed: 5940, errors: { Unavailable: 60 } } },
    verdict: 'PASS',
  },
  {
    what: 'NOSPACE errors just above 1 %, with no error threshold',
    changes: { thresholds: { maxP99Ms: 500 }, phase: { completed: 5939, errors: { ResourceExhausted: 61 } } },
    verdict: 'FAIL',
  },
  {
    what: 'an error rate just above 1 %, with 50 % allowed',
    changes: {
      thresholds: { maxP99Ms: 500, maxErrorFraction: 0.5 },
      phase: { completed: 5939, errors: { Unavailable: 61 } },
    },
    verdict: 'PASS',
  },
  {
    what: '17 % client timeouts, with a constantly late generator',
    changes: {
      thresholds: { maxP99Ms: 500 },
      phase: { completed: 5000, errors: { DeadlineExceeded: 1000 } },
      generator: lateSlip,
    },
    verdict: 'INVALID',
  },
  {
    what: '50 % NOSPACE errors, with a constantly late generator',
    changes: {
      thresholds: { maxErrorFraction: 0.4, maxP50Ms: 1 },
      phase: { completed: 3000, errors: { ResourceExhausted: 3000 } },
      generator: lateSlip,
    },
    verdict: 'FAIL',
  },
  {
    what: 'server errors just above 1 % among client timeouts, with a late generator and no error threshold',
    changes: {
      phase: { completed: 4000, errors: { Unavailable: 61, DeadlineExceeded: 1939 } },
      generator: lateSlip,
    },
    verdict: 'FAIL',
  },
  {
    what: 'server errors at exactly 1 % among client timeouts, with a late generator and no error threshold',
    changes: {
      phase: { completed: 4000, errors: { Unavailable: 60, DeadlineExceeded: 1940 } },
      generator: lateSlip,
    },
    verdict: 'INVALID',
  },
  {
    what: 'a server that was killed during the run',
    changes: {
      thresholds: { maxP99Ms: 500, maxErrorFraction: 1 },
      phase: { completed: 5000, errors: { Unavailable: 1000 } },
      round: { earlyEnd: { reason: 'server-ended', words: 'the server ended with signal SIGKILL' } },
    },
    verdict: 'FAIL',
  },
  {
    what: 'a server that exited before anything was measured',
    changes: {
      phase: { completed: 0, latency: histogram(0, 0) },
      round: { earlyEnd: { reason: 'server-ended', words: 'the server ended with exit code 7' } },
    },
    verdict: 'FAIL',
  },
  {
    what: 'all connections lost, with failed requests',
    changes: {
      thresholds: { maxP99Ms: 500 },
      phase: { completed: 5000, errors: { Unavailable: 1000 } },
      round: { earlyEnd: connectionsLost },
    },
    verdict: 'FAIL',
  },
  {
    what: 'all connections lost, with no failed requests',
    changes: { thresholds: { maxP99Ms: 500 }, round: { earlyEnd: connectionsLost } },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'a run stopped early by --max-bytes',
    changes: { round: { earlyEnd: { reason: 'bound-used-up', words: '--max-bytes was used up in phase "load"' } } },
    verdict: 'MEASURED',
  },
  {
    what: "a run stopped early to stay within the target's quota",
    changes: {
      thresholds: { maxP99Ms: 500 },
      round: { earlyEnd: { reason: 'quota-used-up', words: 'the bound was used up in phase "load"' } },
    },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'an auth token that expired during the run',
    changes: {
      thresholds: { minRatePerSec: 200 },
      phase: { completed: 5000, errors: { Unauthenticated: 1000 } },
      run: { command: ['bench', 'run', 's.yaml', '--user', 'bench:PASSWORD'] },
    },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'invalid auth token errors in a run without --user',
    changes: { phase: { completed: 5000, errors: { Unauthenticated: 1000 } } },
    verdict: 'FAIL',
  },
  {
    what: 'SIGINT after a failed request',
    changes: { run: { interrupted: 'SIGINT' }, phase: { completed: 5999, errors: { Unavailable: 1 } } },
    verdict: 'INTERRUPTED',
  },
  {
    what: 'every request failing, with a minimum rate',
    changes: { thresholds: { minRatePerSec: 10 }, phase: { completed: 0, errors: { Unavailable: 6000 } } },
    verdict: 'FAIL',
  },
  {
    what: 'every request failing, with no thresholds',
    changes: { thresholds: {}, phase: { completed: 0, errors: { Unavailable: 6000 } } },
    verdict: 'FAIL',
  },
  {
    what: 'all connections lost before anything was measured',
    changes: {
      thresholds: { minRatePerSec: 10 },
      phase: { completed: 0, latency: histogram(0, 0) },
      round: { earlyEnd: connectionsLost },
    },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'too few samples for a p99',
    changes: { thresholds: { maxP99Ms: 500 }, phase: { completed: 99, latency: histogram(99, 2) } },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'just enough samples for a p99',
    changes: { thresholds: { maxP99Ms: 500 }, phase: { completed: 100, latency: histogram(100, 2) } },
    verdict: 'PASS',
  },
  {
    what: 'too few samples for a p99.9, and a p50 above its limit',
    changes: {
      thresholds: { maxP999Ms: 500, maxP50Ms: 1 },
      phase: { latency: histogram(99, 2), fromRelease: histogram(99, 2) },
    },
    verdict: 'FAIL',
  },
  {
    what: 'a distributed run with results missing from one of eight generators',
    changes: { thresholds: { minRatePerSec: 110 }, round: partsLess(silent) },
    verdict: 'PASS',
  },
  {
    what: 'a distributed run with results missing from three of eight generators',
    changes: { round: threeMissing },
    verdict: 'INCONCLUSIVE',
  },
  {
    what: 'a distributed run with three of eight results missing, and a request above the latency limit',
    changes: { thresholds: { maxLatencyMs: 500 }, phase: slow, round: threeMissing },
    verdict: 'FAIL',
  },
  {
    what: 'keys left behind after the cleanup',
    changes: { round: { cleanup: { keysRemoved: 5, keysLeft: 3, tookMs: 1, error: null } } },
    verdict: 'CLEANUP FAILED',
  },
  {
    what: 'a cleanup that failed with a connection error',
    changes: {
      phase: behind,
      round: { cleanup: { keysRemoved: 5, keysLeft: null, tookMs: 1, error: 'connection refused' } },
    },
    verdict: 'CLEANUP FAILED',
  },
  { what: 'SIGINT during the run', changes: { run: { interrupted: 'SIGINT' }, phase: behind }, verdict: 'INTERRUPTED' },
  {
    what: 'SIGTERM during the run, with keys left behind',
    changes: {
      run: { interrupted: 'SIGTERM' },
      round: { cleanup: { keysRemoved: 5, keysLeft: 1, tookMs: 1, error: null } },
    },
    verdict: 'INTERRUPTED',
  },
  {
    what: 'the built-in server meeting its thresholds',
    changes: { target: { kind: 'embedded' }, thresholds: { maxLatencyMs: 500 } },
    verdict: 'PASS',
  },
  {
    what: 'the built-in server with a rate below the minimum',
    changes: { target: { kind: 'embedded' }, thresholds: { minRatePerSec: 200 } },
    verdict: 'FAIL',
  },
  {
    what: 'a cluster that meets its thresholds while the generator host is CPU-saturated',
    changes: {
      target: { kind: 'endpoints', name: 'http://a:1,http://b:1', storage: null },
      round: { target: 'http://a:1,http://b:1' },
      thresholds: { maxLatencyMs: 500 },
      generator: { hostCpuFraction: 0.99 },
    },
    verdict: 'PASS',
  },
];

/** A scrape each second with these figures. */
export function scraped(
  figures: Partial<ServerSample>,
  extra: readonly Partial<ServerSample>[] = [],
): Partial<RoundResult> {
  const [round] = healthy.rounds;
  const plain = { ...round!.server.series[0]!.samples[5]!, ...figures };
  const samples = [...Array.from({ length: 20 }, () => plain), ...extra.map((each) => ({ ...plain, ...each }))];
  const timed = samples.map((sample, i) => ({ ...sample, atMs: i * 1000 }));
  return { server: { ...round!.server, series: [{ endpoint: 'e', unavailable: null, failures: [], samples: timed }] } };
}

/** A sample of the host each second with these shares. */
function hostShares(shares: Partial<HostSample>): Partial<RoundResult> {
  const [sample] = healthy.rounds[0]!.host.samples;
  const samples = Array.from({ length: 20 }, (_, i) => ({ ...sample!, ...shares, atMs: i * 1000 }));
  return { host: { source: '/proc', samples, programs: [] } };
}

const tmpfs = { storage: { directory: '/d', fileSystem: 'tmpfs', device: 'tmpfs' } };
const nothingScraped = {
  server: { ...healthy.rounds[0]!.server, series: [{ endpoint: 'e', unavailable: '404', failures: [], samples: [] }] },
};

export const checkCases: readonly { id: string; what: string; changes: Changes; status: FindingStatus }[] = [
  {
    id: 'wal-fsync-latency',
    what: 'with a p99 of exactly 10 ms',
    changes: { round: scraped({ walFsyncP99Ms: 10 }) },
    status: 'pass',
  },
  {
    id: 'wal-fsync-latency',
    what: 'with a p99 just above 10 ms',
    changes: { round: scraped({ walFsyncP99Ms: 10.1 }) },
    status: 'warn',
  },
  {
    id: 'wal-fsync-latency',
    what: 'with one slow second',
    changes: { round: scraped({ walFsyncP99Ms: 2 }, [{ walFsyncP99Ms: 400 }]) },
    status: 'pass',
  },
  {
    id: 'wal-fsync-latency',
    what: 'on tmpfs',
    changes: { target: tmpfs, round: scraped({ walFsyncP99Ms: 0.01 }) },
    status: 'skip',
  },
  {
    id: 'wal-fsync-latency',
    what: 'with no fsync observed',
    changes: { round: scraped({ walFsyncP99Ms: null }) },
    status: 'skip',
  },
  { id: 'wal-fsync-latency', what: 'with /metrics unavailable', changes: { round: nothingScraped }, status: 'skip' },
  {
    id: 'backend-commit-latency',
    what: 'with a p99 of exactly 25 ms',
    changes: { round: scraped({ backendCommitP99Ms: 25 }) },
    status: 'pass',
  },
  {
    id: 'backend-commit-latency',
    what: 'with a p99 just above 25 ms',
    changes: { round: scraped({ backendCommitP99Ms: 25.4 }) },
    status: 'warn',
  },
  {
    id: 'leader-changes',
    what: 'with no leader change',
    changes: { round: scraped({ leaderChangesTotal: 7 }) },
    status: 'pass',
  },
  {
    id: 'leader-changes',
    what: 'with one leader change',
    changes: { round: scraped({ leaderChangesTotal: 7 }, [{ leaderChangesTotal: 8 }]) },
    status: 'warn',
  },
  {
    id: 'leader-changes',
    what: 'without a leader',
    changes: { round: scraped({ leaderChangesTotal: 7, hasLeader: false }) },
    status: 'warn',
  },
  {
    id: 'leader-changes',
    what: 'without a leader or a leader change counter',
    changes: { round: scraped({ leaderChangesTotal: null, hasLeader: false }) },
    status: 'warn',
  },
  {
    id: 'leader-changes',
    what: 'with the leader change counter in only one scrape',
    changes: { round: scraped({ leaderChangesTotal: null }, [{ leaderChangesTotal: 1 }]) },
    status: 'skip',
  },
  { id: 'leader-changes', what: 'with /metrics unavailable', changes: { round: nothingScraped }, status: 'skip' },
  { id: 'storage', what: 'on ext4', changes: {}, status: 'pass' },
  { id: 'storage', what: 'on tmpfs', changes: { target: tmpfs }, status: 'skip' },
  {
    id: 'storage',
    what: 'on overlay',
    changes: { target: { storage: { ...tmpfs.storage, fileSystem: 'overlay' } } },
    status: 'skip',
  },
  {
    id: 'storage',
    what: 'on nfs',
    changes: { target: { storage: { ...tmpfs.storage, fileSystem: 'nfs4' } } },
    status: 'warn',
  },
  { id: 'storage', what: 'with an unknown file system', changes: { target: { storage: null } }, status: 'skip' },
  { id: 'cpu-steal', what: 'at 2 %', changes: { generator: { stealFraction: 0.02 } }, status: 'pass' },
  { id: 'cpu-steal', what: 'above 2 %', changes: { generator: { stealFraction: 0.03 } }, status: 'warn' },
  {
    id: 'cpu-steal',
    what: 'with no steal measurement',
    changes: { generator: { stealFraction: null }, round: { host: { source: 'none', samples: [], programs: [] } } },
    status: 'skip',
  },
  {
    id: 'cpu-steal',
    what: 'at 40 %, measured only in the host samples',
    changes: { generator: { stealFraction: null }, round: hostShares({ stealFraction: 0.4 }) },
    status: 'warn',
  },
  { id: 'host-cpu', what: 'below 90 %', changes: { generator: { hostCpuFraction: 0.89 } }, status: 'pass' },
  { id: 'host-cpu', what: 'at 90 %', changes: { generator: { hostCpuFraction: 0.9 } }, status: 'warn' },
  {
    id: 'host-cpu',
    what: 'saturated by other processes',
    changes: {
      generator: { hostCpuFraction: 1, cpuCores: 0.25 },
      round: { server: { ...healthy.rounds[0]!.server, cpuUsPerOpFromProc: 2500 } },
    },
    status: 'warn',
  },
  { id: 'schedule-slip', what: 'in a closed loop', changes: { phase: { model: 'closed' } }, status: 'skip' },
  {
    id: 'schedule-slip',
    what: 'with requests sent 5 ms late',
    changes: { generator: { scheduleSlip: histogram(10, 5) } },
    status: 'pass',
  },
  {
    id: 'schedule-slip',
    what: 'with requests sent more than 5 ms late',
    changes: { generator: { scheduleSlip: histogram(10, 5.1) } },
    status: 'warn',
  },
  { id: 'schedule-slip', what: 'with the generator 1.7 % behind schedule', changes: { phase: behind }, status: 'fail' },
  {
    id: 'schedule-slip',
    what: 'with one of several generators sending 48 ms late',
    changes: { round: { parts: [{ ...partsLess().parts![1]!, lateP99Ms: 48 }, ...partsLess().parts!] } },
    status: 'warn',
  },
  { id: 'parts', what: 'with results from all eight generators', changes: { round: partsLess() }, status: 'pass' },
  {
    id: 'parts',
    what: 'with results missing from two of eight generators',
    changes: { round: partsLess(silent, silent) },
    status: 'warn',
  },
  {
    id: 'parts',
    what: 'with results missing from three of eight generators',
    changes: { round: threeMissing },
    status: 'fail',
  },
  {
    id: 'gc-pause',
    what: 'with a longest pause of 20 ms',
    changes: { generator: { gcPauseMsMax: 20 } },
    status: 'pass',
  },
  {
    id: 'gc-pause',
    what: 'with a longest pause above 20 ms',
    changes: { generator: { gcPauseMsMax: 21 } },
    status: 'warn',
  },
  {
    id: 'event-loop-lag',
    what: 'with a p99 of 5 ms',
    changes: { generator: { eventLoopLagMsP99: 5 } },
    status: 'pass',
  },
  {
    id: 'event-loop-lag',
    what: 'with a p99 above 5 ms',
    changes: { generator: { eventLoopLagMsP99: 5.5 } },
    status: 'warn',
  },
  { id: 'errors', what: 'with no failed request', changes: {}, status: 'pass' },
  {
    id: 'errors',
    what: 'with one failed request',
    changes: { phase: { completed: 5999, errors: { Unavailable: 1 } } },
    status: 'warn',
  },
  { id: 'clients', what: 'with some clients idle', changes: {}, status: 'pass' },
  {
    id: 'clients',
    what: 'with all clients waiting for responses',
    changes: { phase: { service: histogram(6000, 500) } },
    status: 'warn',
  },
];
