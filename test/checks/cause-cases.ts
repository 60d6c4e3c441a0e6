/** Runs in which requests were late or failed, and the cause that must be named. Real faults are in test/causes. */
import type {
  HostSample,
  MemberLoad,
  PhaseResult,
  RequestFailure,
  RunResult,
  ServerSample,
} from '../../src/bench/result/result.ts';
import type { Workload } from '../../src/bench/workload/workload.ts';
import { sampleResult } from '../tools/sample-result.ts';
import { histogram } from './run-cases.ts';

const healthy = sampleResult('pass');
const urls = ['http://a:2379', 'http://b:2379', 'http://c:2379'] as const;
const [a, b] = urls;
const seconds = 20;

export interface Scene {
  /** Seconds in which replies took `waitMs`: the first and the one after the last. */
  readonly late?: readonly [from: number, to: number];
  readonly waitMs?: number;
  /** From the send of a request to its reply; 2 ms as a rule. */
  readonly replyMs?: number;
  readonly phase?: Partial<PhaseResult>;
  readonly failures?: readonly Partial<RequestFailure>[];
  /** What the samples of a second say, where they say something else than usual. */
  readonly member?: (second: number, url: string) => Partial<ServerSample>;
  readonly host?: (second: number) => Partial<HostSample>;
  readonly generator?: (second: number) => { readonly slipMsMax?: number; readonly stoodStillMs?: number };
  readonly workload?: Partial<Workload>;
  readonly thresholds?: Workload['thresholds'];
}

/** Twenty seconds of 100 requests each against three members, of which the first leads. */
export function runWith(scene: Scene): RunResult {
  const { late = [0, 0], waitMs = 1_000, replyMs = 2, failures = [] } = scene;
  const [round] = healthy.rounds;
  const each = <T>(make: (second: number) => T): T[] => Array.from({ length: seconds }, (_, second) => make(second));
  const isLate = (second: number): boolean => second >= late[0] && second < late[1];
  const failed = failures.reduce((sum, { count = 1 }) => sum + count, 0);
  const members = urls.map((endpoint): MemberLoad => {
    const none = each(() => 0);
    const waitedMs = each(() => 33 * replyMs);
    const silences = scene.phase?.connections?.filter(
      (event) => event.endpoint === endpoint && event.kind === 'silent',
    );
    const isSilent = (second: number) =>
      silences?.some(({ fromMs, toMs }) => fromMs <= second * 1e3 && (second + 1) * 1e3 <= toMs);
    const completed = each((second) => (isSilent(second) ? 0 : 33));
    return { endpoint, sent: each(() => 33), completed, failed: none, waitedMs };
  });
  const phase: PhaseResult = {
    ...round!.phases[1]!,
    offsetMs: 0,
    elapsedMs: seconds * 1e3,
    scheduledMs: seconds * 1e3,
    completed: seconds * 100,
    errors: failed === 0 ? {} : { [failures[0]!.code ?? 'Unavailable']: failed },
    latency: histogram(2000, 2, late[1] > 0 ? waitMs : 2),
    fromRelease: histogram(2000, 2, late[1] > 0 ? waitMs : 2),
    service: histogram(2000, replyMs),
    timeline: {
      bucketMs: 1_000,
      buckets: each((second) => {
        const ms = isLate(second) ? waitMs : 2;
        return { offered: 100, completed: 100, errors: 0, p50Ms: ms, p90Ms: ms, p99Ms: ms, maxMs: ms };
      }),
    },
    members,
    failures: failures.map((failure) => ({
      ...{
        endpoint: b,
        code: 'Unavailable',
        message: '',
        count: 1,
        seconds: [{ second: 10, count: failure.count ?? 1 }],
      },
      ...failure,
    })),
    connections: [],
    ...scene.phase,
    generator: {
      ...round!.phases[1]!.generator,
      seconds: each((second) => ({ slipMsMax: 0, stoodStillMs: 0, ...scene.generator?.(second) })),
    },
  };
  const [sample] = round!.server.series[0]!.samples;
  const series = urls.map((endpoint) => ({
    endpoint,
    unavailable: null,
    failures: [],
    samples: each((second) => {
      const usual = {
        ...sample!,
        atMs: second * 1e3 + 1e3,
        isLeader: endpoint === a,
        walFsyncP99Ms: 2,
        backendCommitP99Ms: 4,
      };
      return { ...usual, ...scene.member?.(second, endpoint) };
    }),
  }));
  const idle = { ...round!.host.samples[1]!, cpuFraction: 0.2, stealFraction: 0 };
  const samples = each((second) => ({ ...idle, atMs: second * 1e3 + 1e3, ...scene.host?.(second) }));
  const { thresholds = { maxLatencyMs: 500, maxErrorFraction: 0 } } = scene;
  return {
    ...healthy,
    workload: { ...healthy.workload, thresholds, ...scene.workload },
    targets: [{ ...healthy.targets[0]!, kind: 'endpoints', endpoints: urls }],
    rounds: [
      {
        ...round!,
        phases: [phase],
        server: { ...round!.server, series },
        host: { source: '/proc', samples, programs: [] },
      },
    ],
  };
}

export const during =
  (from: number, to: number) =>
  <T>(values: T) =>
  (second: number): T | Record<string, never> =>
    second >= from && second < to ? values : {};

/** Two of the twenty seconds. */
export const late = [8, 10] as const;

/** Late for a workload that allows 100 ms. */
const short = { late, waitMs: 200, thresholds: { maxLatencyMs: 100 } };

export const lateCases: readonly { what: string; scene: Scene; cause: string | null }[] = [
  {
    what: 'slow WAL fsyncs at the same time',
    scene: { late, member: during(7, 10)({ walFsyncP99Ms: 600 }) },
    cause: 'wal-fsync-latency',
  },
  {
    what: 'a WAL fsync delay that is too small to explain them',
    scene: { late, member: during(7, 10)({ walFsyncP99Ms: 40 }) },
    cause: null,
  },
  {
    what: 'slow WAL fsyncs at a different time',
    scene: { late, member: during(1, 5)({ walFsyncP99Ms: 600 }) },
    cause: null,
  },
  {
    what: 'WAL fsyncs that are equally slow while requests are fast',
    scene: { late, member: () => ({ walFsyncP99Ms: 600 }) },
    cause: null,
  },
  {
    what: 'slow backend commits',
    scene: { late, member: during(7, 10)({ backendCommitP99Ms: 600 }) },
    cause: 'backend-commit-latency',
  },
  { what: '60 percent CPU steal', scene: { late, host: during(7, 10)({ stealFraction: 0.6 }) }, cause: 'cpu-steal' },
  { what: 'a constant 3 percent CPU steal', scene: { late, host: () => ({ stealFraction: 0.03 }) }, cause: null },
  {
    what: 'a CPU-saturated host with 18 percent CPU steal',
    scene: { ...short, host: during(7, 10)({ cpuFraction: 0.82, stealFraction: 0.18 }) },
    cause: 'host-cpu',
  },
  { what: 'a CPU-saturated host', scene: { ...short, host: during(7, 10)({ cpuFraction: 1 }) }, cause: 'host-cpu' },
  {
    what: 'a CPU-saturated host, and fsyncs that take longer than CPU waits explain',
    scene: { ...short, host: during(7, 10)({ cpuFraction: 1 }), member: during(7, 10)({ walFsyncP99Ms: 250 }) },
    cause: 'wal-fsync-latency',
  },
  {
    what: 'a CPU-saturated host, and fsyncs that wait for a core',
    scene: { ...short, host: during(7, 10)({ cpuFraction: 1 }), member: during(7, 10)({ walFsyncP99Ms: 60 }) },
    cause: 'host-cpu',
  },
  {
    what: 'a CPU-saturated host, and moderately slow fsyncs in the second before',
    scene: {
      ...short,
      late: [8, 9],
      host: during(8, 9)({ cpuFraction: 1 }),
      member: during(7, 8)({ walFsyncP99Ms: 53 }),
    },
    cause: 'host-cpu',
  },
  {
    what: 'a CPU-saturated host, and delays too long for CPU waits',
    scene: { late, host: during(7, 10)({ cpuFraction: 1 }) },
    cause: null,
  },
  {
    what: 'a host whose CPUs are also saturated while requests are fast',
    scene: { ...short, host: () => ({ cpuFraction: 1 }) },
    cause: null,
  },
  {
    what: 'a pause of the load generator',
    scene: { late, generator: during(7, 10)({ stoodStillMs: 900 }) },
    cause: 'generator-stopped',
  },
  {
    what: 'an election',
    scene: { late, member: (second) => ({ leaderChangesTotal: second < 8 ? 1 : 2 }) },
    cause: 'leader-changes',
  },
  {
    what: 'a defragmentation',
    scene: { late, member: (second, url) => ({ defragSecondsTotal: second > 8 && url === a ? 1.2 : 0 }) },
    cause: 'defragmentation',
  },
  {
    what: 'a compaction',
    scene: { late, member: (second) => ({ compactionPauseMsTotal: 900 * Math.min(2, Math.max(0, second - 7)) }) },
    cause: 'compaction',
  },
  {
    what: 'too few clients',
    scene: { late: [0, 20], workload: { clients: 1 }, replyMs: 10 },
    cause: 'clients',
  },
  {
    what: 'a constant backlog of pending proposals',
    scene: { late: [0, 20], replyMs: 900, member: () => ({ proposalsPending: 30 }) },
    cause: 'overload',
  },
  {
    what: 'a slow network',
    scene: { late: [0, 20], replyMs: 900, member: () => ({ smallCallMs: 800 }) },
    cause: 'network',
  },
  {
    what: 'a congested path, on which all connections are closed',
    scene: {
      late: [0, 20],
      replyMs: 900,
      waitMs: 5_000,
      member: () => ({ smallCallMs: 800 }),
      phase: {
        connections: [3, 9, 15].flatMap((second) =>
          urls.map((endpoint) => ({
            endpoint,
            kind: 'lost',
            fromMs: second * 1e3,
            toMs: second * 1e3 + 500,
            connections: 1,
            words: '',
          })),
        ),
      },
    },
    cause: 'network',
  },
  {
    what: 'a member whose requests all time out',
    scene: {
      late: [0, 20],
      phase: {
        members: urls.map((endpoint) => {
          const each = (ofB: number, others: number) => Array<number>(seconds).fill(endpoint === b ? ofB : others);
          return {
            endpoint,
            sent: each(3, 50),
            completed: each(0, 50),
            failed: each(3, 0),
            waitedMs: each(15_000, 100),
          };
        }),
      },
    },
    cause: 'member-slow',
  },
  {
    what: 'a busy server, which reads its sockets late',
    scene: { late: [0, 20], replyMs: 900, member: () => ({ proposalsPending: 0, smallCallMs: 60 }) },
    cause: 'overload',
  },
  {
    what: 'a network that is always a little slow',
    scene: { late, member: () => ({ smallCallMs: 100 }) },
    cause: null,
  },
];

export const refusalCases = [
  { message: 'etcdserver: request is too large', code: 'InvalidArgument', cause: 'request-too-large' },
  {
    message: 'grpc: received message larger than max (3000008 vs. 2097152)',
    code: 'ResourceExhausted',
    cause: 'request-too-large',
  },
  { message: 'etcdserver: mvcc: database space exceeded', code: 'ResourceExhausted', cause: 'space-quota' },
  { message: 'etcdserver: too many requests', code: 'Unknown', cause: 'too-many-requests' },
  { message: 'etcdserver: corrupt cluster', code: 'DataLoss', cause: 'corrupt' },
  { message: 'etcdserver: permission denied', code: 'PermissionDenied', cause: 'permission-denied' },
  { message: 'etcdserver: invalid auth token', code: 'Unauthenticated', cause: 'token-refused' },
  { message: 'etcdserver: duplicate key given in txn request', code: 'InvalidArgument', cause: 'refused' },
] as const;
