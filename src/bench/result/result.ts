/**
 * The result document `result.json`: one schema, which checks a saved file and gives the types. It has what was measured;
 * `verdict.json` has the judgement. Times are in ms since the start of the phase or round, unless the comment says
 * otherwise. Histograms are in HDR's compressed V2 format in base64, with values in microseconds, so that runs can be
 * merged. A changed field needs a new `formatVersion` and an upgrade step in result-file.ts. Longer than most files, because
 * it describes one document. The whole is at the end.
 */
import { z } from 'zod';
import type { EncodedHistogram, LatencySummary } from '../measure/histogram.ts';
import type { TimeBucket, Timeline } from '../measure/timeline.ts';
import { operationKinds } from '../plan/operations/operations.ts';
import { clusterActions, memberActions, type Goal, type Variant, type Workload } from '../workload/workload.ts';
import { upgradeResult } from './upgrade-result.ts';

export type { EncodedHistogram, LatencySummary, TimeBucket, Timeline };

export const formatVersion = 4;

/** What a schema reads, and nobody changes. */
type Frozen<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;
type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;

const text = z.string();
const number = z.number();
const flag = z.boolean();
const textOrNull = text.nullable();
const numberOrNull = number.nullable();

// What other files declare:

const histogram: z.ZodType<EncodedHistogram> = z.object({
  base64: text,
  ...each(number, 'count', 'clamped'),
  summary: z.object(each(numberOrNull, 'p50', 'p90', 'p99', 'p999', 'max', 'mean', 'stddev')),
});

const timeBucket = z.object({
  ...each(number, 'offered', 'completed', 'errors'),
  ...each(numberOrNull, 'p50Ms', 'p90Ms', 'p99Ms', 'maxMs'),
});
const timeline: z.ZodType<Timeline> = z.object({ bucketMs: number, buckets: z.array(timeBucket) });

type PlannedPhase = Workload['phases'][number];
const workload: z.ZodType<Workload> = z.object({
  ...each(text, 'name', 'description'),
  spread: z.enum(['leader', 'followers', 'all']),
  ...each(number, 'clients', 'connections', 'requestTimeoutMs', 'seed', 'preload'),
  repeatsWrites: z.literal(true).optional(),
  parameters: z.record(text, number).optional(),
  prefixes: z.record(text, group<NonNullable<Workload['prefixes']>[string]>()).optional(),
  keys: group<Workload['keys']>(),
  values: group<Workload['values']>(),
  thresholds: group<Workload['thresholds']>(),
  events: z.array(group<Workload['events'][number]>()),
  network: group<NonNullable<Workload['network']>>().optional(),
  tls: z.literal(true).optional(),
  watchers: group<NonNullable<Workload['watchers']>>().optional(),
  phases: z.array(
    z.object({
      name: text,
      warmUp: flag,
      arrival: group<PlannedPhase['arrival']>(),
      ...each(numberOrNull, 'durationMs', 'count'),
      mix: z.array(group<PlannedPhase['mix'][number]>()),
    }),
  ),
});

const disk = z.object(each(text, 'name', 'directory', 'device', 'fileSystem', 'options'));
const variant: z.ZodType<Variant> = z.object({
  name: text,
  members: numberOrNull,
  ...each(z.record(text, text), 'flags', 'set'),
  ...each(disk.nullable(), 'data', 'wal'),
  memberDisks: z.array(disk).optional(),
  leader: number.optional(),
  neighbour: z.object({ bytesPerSec: number, sync: flag }).nullable(),
  workload,
});

const goal: z.ZodType<Goal> = z.object(each(number, 'p99Ms', 'errorFraction', 'probeMs'));

/** The events of the puts of one phase, at all watchers. */
const phaseEvents = z.object({
  count: number,
  /** From the start of the phase to its last event. `count / elapsedMs` is the rate. */
  elapsedMs: number,
  /** From the moment a put was due to the arrival of its event. */
  latency: histogram,
  /** The same without events that the generator had no CPU time to read at once. */
  prompt: histogram,
  /** `completed` counts events. */
  timeline,
});
export type PhaseEvents = Frozen<typeof phaseEvents>;

const watcherFault = z.object({
  /** From 1. */
  watcher: number,
  /** The member that it watched when the first fault came. */
  endpoint: text,
  /** The name of the prefix; '' for all keys of the run. */
  prefix: text,
  ...each(number, 'lost', 'doubled', 'disordered'),
  /** Of the first event that was lost, doubled or disordered. */
  revision: number,
});
export type WatcherFault = Frozen<typeof watcherFault>;

/** The watchers of one round. */
const watchResult = z.object({
  ...each(number, 'watchers', 'streams', 'events'),
  /** Events that a watcher never got although a later one came, as the sum over all watchers. */
  lost: number,
  doubled: number,
  /** Events that came after a later one. */
  disordered: number,
  /** Acknowledged puts of which no watcher was told, and the revision of the first; 0 without any. */
  untold: number,
  firstUntold: number,
  /** Events that were compacted while a watcher had no stream. It went on after them, as etcd's clients do. */
  compacted: number,
  /** Events that had not come when the wait after the load was over, and how many watchers missed them. */
  outstanding: number,
  behind: number,
  /** How long after the load all events had come; null if that did not happen within the limit. */
  settledMs: numberOrNull,
  /** Events that came after a progress notification had said that all up to them had come. */
  afterProgress: number,
  /** The watchers with faults: at most 20, the worst first. */
  faults: z.array(watcherFault),
  /** How often streams ended and went on elsewhere, by reason. */
  resumed: z.array(z.object({ endpoint: text, words: text, count: number })),
  /** The share of the load in which the generator had no CPU time to read events at once, 0 to 1. */
  delayedFraction: number,
});
export type WatchResult = Frozen<typeof watchResult>;

/** The machine, on which the results depend. Unknown values are null. */
const environment = z.object({
  ...each(text, 'hostname', 'os', 'kernel', 'cpuModel'),
  cpuCount: number,
  cpuMhz: numberOrNull,
  virtualization: textOrNull,
  memoryBytes: number,
  nodeVersion: text,
});
export type Environment = Frozen<typeof environment>;

const storage = z.object({ ...each(text, 'directory', 'fileSystem', 'device') });
export type Storage = Frozen<typeof storage>;

const targetInfo = z.object({
  /** `etcd`, `etcd@/path`, `embedded`, or the endpoints. Unique within the run. */
  name: text,
  kind: z.enum(['etcd', 'embedded', 'endpoints']),
  /** Empty for a server that bench should have started, and that never served. */
  endpoints: z.array(text),
  transport: text,
  /** The command of a server that bench has started, without the folder of the program; null for others. */
  serverCommand: z.array(text).nullable(),
  /** The file system of the data directory of a server that bench has started; null if unknown. */
  storage: storage.nullable(),
  /** Whether the server runs on the generator's host. */
  sharesHost: flag,
  /** The variant of this target, if the workload compares variants. */
  variant: variant.optional(),
  /**
   * The target that this one is once more: the recommended variant, for longer, or the only target, after a load that
   * failed in a few seconds.
   */
  confirms: text.optional(),
  /** Why this variant could not serve a round. It has no rounds after that. */
  gaveUp: text.optional(),
});
export type TargetInfo = Frozen<typeof targetInfo>;

const operationResult = z.object({
  op: z.enum(operationKinds),
  /** The prefix of the workload whose keys it uses; undefined for the keys of the workload itself. */
  prefix: text.optional(),
  completed: number,
  errors: number,
  /** How often somebody else had changed the key, and the request was sent again. Undefined for never. */
  conflicts: number.optional(),
  latency: histogram,
  service: histogram,
});
export type OperationResult = Frozen<typeof operationResult>;

/** The requests to one member in each second since the first intended time of the phase, for up to ten hours. */
const memberLoad = z.object({
  endpoint: text,
  /** A repeated request counts each time. */
  sent: z.array(number),
  /** Replies with status OK. */
  completed: z.array(number),
  /** Failed attempts, also those that were repeated. */
  failed: z.array(number),
  /**
   * The sum of the service times of all requests that ended in that second, with those that failed after they had hung.
   * Divided by `completed` it is the mean, unless some hung.
   */
  waitedMs: z.array(number),
});
export type MemberLoad = Frozen<typeof memberLoad>;

/** Requests that have finally failed with the same message at the same member. */
const requestFailure = z.object({
  /** Where the request was last sent; null if it never was, without a connection or a free client. */
  endpoint: textOrNull,
  /** The name of the gRPC status. */
  code: text,
  /** The message of the server, or of the client if no server has answered. */
  message: text,
  count: number,
  /** How many failed in each second of the phase. Only seconds with failures. */
  seconds: z.array(z.object({ second: number, count: number })),
});
export type RequestFailure = Frozen<typeof requestFailure>;

/**
 * An event of the load's connections to one member. Equal events of several connections are merged.
 *
 * `lost`: an open connection has ended. `refused`: an attempt to connect has failed. `silent`: the member has not
 * answered any request for half a second or more. `moved`: the connection now goes to this member, because another one
 * was lost or this one leads. `returned`: it is back at its own member.
 */
const connectionEvent = z.object({
  endpoint: text,
  kind: z.enum(['lost', 'refused', 'silent', 'moved', 'returned']),
  ...each(number, 'fromMs', 'toMs', 'connections'),
  /** The reason from the socket or the server; '' if there is none. */
  words: text,
});
export type ConnectionEvent = Frozen<typeof connectionEvent>;

const generatorHealth = z.object({
  lanes: number,
  /** The CPU time of the generator per completed request. */
  cpuUsPerOp: numberOrNull,
  /** The CPU usage of the whole process; 1 is one core. */
  cpuCores: numberOrNull,
  scheduleSlip: histogram.nullable(),
  eventLoopLagMsP99: numberOrNull,
  eventLoopLagMsMax: numberOrNull,
  /** The total time in which lanes were stopped for 20 ms or more at a time, as the mean over the lanes. */
  stoodStillMs: number,
  gcPauseMsMax: numberOrNull,
  gcPauseMsTotal: numberOrNull,
  /** The share of the host's CPU time that the hypervisor gave to other guests, 0 to 1. */
  stealFraction: numberOrNull,
  /** The share of the host's CPU time that was used, 0 to 1. */
  hostCpuFraction: numberOrNull,
  /** The worst lane in each second of the phase: its largest slip, and for how long it was stopped. */
  seconds: z.array(z.object({ slipMsMax: number, stoodStillMs: number })),
});
export type GeneratorHealth = Frozen<typeof generatorHealth>;

const phaseResult = z.object({
  name: text,
  warmUp: flag,
  model: z.enum(['open', 'closed']),
  /** From the start of the round to the first intended time of the phase. */
  offsetMs: number,
  /** From the first intended time to the last successful reply or the end of sending. Errors may come later. */
  elapsedMs: number,
  /** The length of the schedule. `sent / scheduledMs` is the rate of released requests. */
  scheduledMs: number,
  /** How many requests were due until the phase ended. For a closed loop: how many were sent. */
  planned: number,
  /**
   * `released`: each of these requests has completed or is an error, except those that waited for a client at an early
   * end. `sent`: the others found no client in time.
   */
  released: number,
  sent: number,
  /** Replies with status OK. */
  completed: number,
  /** The number of errors by status. DeadlineExceeded includes requests that found no client in time. */
  errors: z.record(text, number),
  requestBytes: number,
  operations: z.array(operationResult),
  /**
   * From the intended time to the reply, or to the failure of a request that has hung. In a closed loop it equals
   * `service`.
   */
  latency: histogram,
  /**
   * From the release to the reply, without the time in which the lane was stopped. It is the latency without delays of
   * the generator.
   */
  fromRelease: histogram,
  /** From the send to the reply. Tools without a schedule report this value. */
  service: histogram,
  timeline,
  /** One for each endpoint, in the order of the target's endpoints. */
  members: z.array(memberLoad),
  /** The errors by message. At most 64; the last one counts all others. */
  failures: z.array(requestFailure),
  connections: z.array(connectionEvent),
  generator: generatorHealth,
  /** Only if the workload has watchers. */
  events: phaseEvents.optional(),
});
export type PhaseResult = Frozen<typeof phaseResult>;

/** Quantiles are of the values since the last sample; null without values. */
const serverSample = z.object({
  atMs: number,
  walFsyncP99Ms: numberOrNull,
  backendCommitP99Ms: numberOrNull,
  /** The mean round trip to all peers since the last sample. etcd measures it every 30 s. */
  peerRoundTripMs: numberOrNull,
  /** How long the fastest of ten small calls of bench took, on a connection of their own. */
  smallCallMs: numberOrNull.optional(),
  ...each(numberOrNull, 'proposalsPending', 'proposalsFailedTotal', 'leaderChangesTotal'),
  hasLeader: flag.nullable(),
  isLeader: flag.nullable(),
  /** Counted at the end of a defragmentation, during which the member serves no requests. */
  defragSecondsTotal: numberOrNull,
  ...each(numberOrNull, 'dbSizeBytes', 'rssBytes', 'cpuSecondsTotal'),
  /** When the process started, in Unix time of the server's clock. It changes with a restart. */
  startedAtSeconds: numberOrNull,
  /** The index of the last applied log entry. */
  appliedIndex: numberOrNull.optional(),
  /** Counted since the process started. A member gets a snapshot when it is too far behind for the others' logs. */
  snapshotsReceived: numberOrNull.optional(),
  /** Watchers that are behind, and events that were not sent yet. Only if the workload has watchers. */
  slowWatchers: numberOrNull.optional(),
  pendingEvents: numberOrNull.optional(),
});
export type ServerSample = Frozen<typeof serverSample>;

const scrapeFailure = z.object({
  atMs: number,
  reason: text,
  /** `silent`: no answer within `waitedMs`. Results of older releases have only the reason. */
  kind: z.enum(['silent', 'refused', 'lost']).optional(),
  waitedMs: number.optional(),
});
export type ScrapeFailure = Frozen<typeof scrapeFailure>;

const serverSeries = z.object({
  endpoint: text,
  /** Why the endpoint served no metrics; null if it did. */
  unavailable: textOrNull,
  samples: z.array(serverSample),
  /** Scrapes without an answer, or with a malformed one. */
  failures: z.array(scrapeFailure),
});
export type ServerSeries = Frozen<typeof serverSeries>;

const serverResult = z.object({
  version: textOrNull,
  /** The CPU time of all members per completed request in the measured phases; null if these are too short. */
  cpuUsPerOp: numberOrNull,
  /** The same from /proc, if bench has started the server. */
  cpuUsPerOpFromProc: numberOrNull,
  /** The largest value of any member. */
  rssBytes: numberOrNull,
  dbSizeBytesBefore: numberOrNull,
  dbSizeBytesAfter: numberOrNull,
  /** One series for each endpoint. Times count from the start of the round. */
  series: z.array(serverSeries),
});
export type ServerResult = Frozen<typeof serverResult>;

const hostSample = z.object({
  atMs: number,
  /** Shares of the time of all cores since the last sample, 0 to 1. */
  ...each(numberOrNull, 'cpuFraction', 'stealFraction', 'ioWaitFraction'),
  ...each(numberOrNull, 'memoryAvailableBytes', 'diskWriteBytesPerSec', 'diskWritesPerSec'),
  /** The share of the time in which the device had a request. */
  diskBusyFraction: numberOrNull,
  /**
   * The cores that were busy, and neither for bench nor for the servers that it has started, and the share of the time in which no core
   * was idle. Missing without /proc, and in results of older releases.
   */
  otherCores: number.optional(),
  fullFraction: number.optional(),
});
export type HostSample = Frozen<typeof hostSample>;

/** All processes of one program together. */
const programUse = z.object({
  name: text,
  cpuCores: number,
  /** Null without permission; missing in results of older releases. */
  writtenBytesPerSec: numberOrNull.optional(),
});
export type ProgramUse = Frozen<typeof programUse>;

const hostSeries = z.object({
  /** The source of the samples: "/proc" or "systeminformation". */
  source: text,
  samples: z.array(hostSample),
  /**
   * The programs that used the most CPU in the round, and those that wrote the most to disks, without bench and the
   * servers that it has started.
   */
  programs: z.array(programUse),
  /** All such programs together. Missing in results of older releases. */
  others: programUse.omit({ name: true }).optional(),
});
export type HostSeries = Frozen<typeof hostSeries>;

const cleanupResult = z.object({
  keysRemoved: number,
  /** Counted after the removal; null if that was impossible. */
  keysLeft: numberOrNull,
  /** Only of a load with leases; null if unknown. They end by themselves. */
  leasesLeft: numberOrNull.optional(),
  tookMs: number,
  error: textOrNull,
});
export type CleanupResult = Frozen<typeof cleanupResult>;

const eventResult = z.object({
  action: z.enum([...memberActions, ...clusterActions]),
  /** Null if the event was not about a single member. */
  role: z.enum(['leader', 'follower']).nullable(),
  /** The event in words: `leader slowed by 50 ms`. */
  words: text,
  /** The member that it happened to; null if there was none. */
  endpoint: textOrNull,
  fromMs: number,
  /** When the member was ready for requests again; null if it did not come back. */
  toMs: numberOrNull,
  /** The longest time without an acknowledged put that began before the next event. Null if the load has no puts. */
  writesStoppedMs: numberOrNull,
  /** The median latency of the load during the event; null if no request ended. */
  p50Ms: numberOrNull,
  /** Why the event itself has failed; null if it did not. */
  error: textOrNull,
  /** Of a restart in an upgrade: the place of its stage. */
  stage: number.optional(),
});
export type EventResult = Frozen<typeof eventResult>;

const lostKey = z.object({ key: text, acknowledgedMs: number });
export type LostKey = Frozen<typeof lostKey>;

/**
 * One write or read of a key that only these clients use. All times are different. They count from the same start as
 * those of the events.
 */
const historyCall = z.object({
  key: number,
  /** The new value, unique in the run; null for a read. */
  wrote: numberOrNull,
  calledUs: number,
  /** Null if no answer came. */
  returnedUs: numberOrNull,
  /** The value and the version of the key before the call; null if it did not exist, or if no answer came. */
  found: numberOrNull,
  version: numberOrNull,
});
export type HistoryCall = Frozen<typeof historyCall>;

/** The events of a drill, and what they did to the data. */
const drillResult = z.object({
  events: z.array(eventResult),
  /** The median latency while no event lasted, in phases that have events; null if there was no such time. */
  quietP50Ms: numberOrNull,
  /** How many puts were acknowledged, without the preload. */
  acknowledged: number,
  /** How many of them were checked after the load. Fewer if there were too many, or if the cluster did not answer. */
  checked: number,
  /** How many of the checked keys are missing, and the first of them. */
  lost: number,
  lostKeys: z.array(lostKey),
  /** How long it took after the load until all members had the same revision. Null if they never did. */
  equalAfterMs: numberOrNull,
  /**
   * The calls of a few clients during the drill. Missing when variants are compared, because these calls are an
   * additional load.
   */
  history: z.array(historyCall).optional(),
});
export type DrillResult = Frozen<typeof drillResult>;

const leadership = z.object({
  /** Each time that a member asked for votes or pre-votes. */
  elections: z.array(z.object({ atMs: number, endpoint: text })),
  /** Late heartbeats, and how long the leader had been silent before each. */
  silences: z.array(z.object({ atMs: number, ms: number })),
});
export type Leadership = Frozen<typeof leadership>;

/** What the proxies between the members did. */
const networkResult = z.object({
  /** The real delays of all links together; null if no message was delayed. */
  medianMs: numberOrNull,
  p99Ms: numberOrNull,
  /** Spans in which no message passed between any two members: the first 200. */
  stalls: z.array(z.object({ fromMs: number, toMs: number })),
});
export type NetworkResult = Frozen<typeof networkResult>;

const serverFault = z.object({
  endpoint: text,
  kind: z.enum([
    'disk-full',
    'read-only-disk',
    'broken-disk',
    'open-files',
    'address-in-use',
    'no-permission',
    'no-memory',
    'killed',
    'crashed',
    'lost-data',
    'broken-data',
    'removed',
    'ended',
  ]),
  /** The words that tell it, as in the log: `no space left on device`. Empty if the kind says it all. */
  words: text,
  /** The name of the log of a server that has ended. It is in the folder of the run. */
  log: text.optional(),
});
export type ServerFault = Frozen<typeof serverFault>;

/** Why a round ended before its plan: `reason` is for the checks, `words` for people. */
const earlyEnd = z.object({
  reason: z.enum([
    'server-ended',
    'connections-lost',
    'preload-failed',
    'generator-broke',
    'failure',
    'quota-used-up',
    'bound-used-up',
    'interrupted',
  ]),
  words: text,
});
export type EarlyEnd = Frozen<typeof earlyEnd>;

/** One of several machines that have sent the load together. */
const loadPart = z.object({
  /** From 1. */
  part: number,
  /** Null if it has told nothing. The other figures are null then too. */
  hostname: textOrNull,
  /** In the measured phases. */
  ...each(numberOrNull, 'achievedPerSec', 'lateP99Ms'),
  /** To each endpoint of the target, in their order. */
  roundTripsMs: z.array(numberOrNull),
  /** Why its requests do not count, such as `it was interrupted`; null if they do. */
  leftOut: textOrNull,
});
export type LoadPart = Frozen<typeof loadPart>;

/** One run of all phases against one target. */
const roundResult = z.object({
  /** From 0, in the order in which they ran. */
  round: number,
  ...each(text, 'target', 'startedAt', 'prefix'),
  phases: z.array(phaseResult),
  server: serverResult,
  host: hostSeries,
  cleanup: cleanupResult,
  /** Null if the workload has no events. */
  drill: drillResult.nullable(),
  /** Only with `--to`. */
  upgrade: upgradeResult.optional(),
  /** Only if the workload has watchers. */
  watch: watchResult.optional(),
  /** From the logs of a cluster that bench has started; null or missing for others. */
  leadership: leadership.nullable().optional(),
  /** Only if the workload delays messages or has events of the network. */
  network: networkResult.optional(),
  /** What the operating system refused to servers that bench has started, and why they ended. Missing if nothing. */
  faults: z.array(serverFault).optional(),
  /** Only if several machines have sent the load. */
  parts: z.array(loadPart).optional(),
  /** Null if the round ran to the end of its plan. */
  earlyEnd: earlyEnd.nullable(),
});
export type RoundResult = Frozen<typeof roundResult>;

/** A round that failed before its end, or could not begin. It is the last one of the run. */
const runFailure = z.object({
  target: text,
  /** From 0. `rounds` has it if its load had begun. */
  round: number,
  words: text,
  /** The exit code of the run, unless an interrupt or remaining keys have a higher priority (docs/exit-codes.md). */
  exitCode: number,
});
export type RunFailure = Frozen<typeof runFailure>;

/** The ratio of the first target to another one: the geometric mean over paired rounds, with its 95 % interval. */
const ratio = z.object({
  ...each(text, 'metric', 'a', 'b'),
  value: number,
  /** Null with fewer than two pairs, when the spread is unknown. */
  low: numberOrNull,
  high: numberOrNull,
  /** The values of a and b in each pair, if there are several. Older results do not have them. */
  pairs: z.array(z.tuple([number, number])).optional(),
});
export type Ratio = Frozen<typeof ratio>;

/** Null if unknown. */
const busyParts = z.object({
  /** The share of this machine's CPU, 0 to 1. */
  cpuFraction: numberOrNull,
  /** The most that one member used. */
  memberCpuCores: numberOrNull,
  diskBusyFraction: numberOrNull,
  /** On the slowest member. */
  walFsyncP99Ms: numberOrNull,
  backendCommitP99Ms: numberOrNull,
  peerRoundTripMs: numberOrNull,
});
export type BusyParts = Frozen<typeof busyParts>;

const probe = z.object({
  /** Null for a closed loop. */
  ratePerSec: numberOrNull,
  /** The value of the parameter that was searched. */
  value: number.optional(),
  /** The first threshold that did not hold: `p99 812 ms, limit 100 ms`. Only for a parameter. */
  broken: text.optional(),
  achievedPerSec: number,
  p99Ms: numberOrNull,
  errorFraction: number,
  /** Whether the goal was kept. */
  holds: flag,
  /** What was busy meanwhile. Missing in results of older releases. */
  busy: busyParts.optional(),
  /** Set if this was the whole load, which confirms the rate of a shorter try. */
  confirms: z.literal(true).optional(),
  /** Set if the rate was tried a second time, because only a bad moment had broken the goal. */
  again: z.literal(true).optional(),
  /** What others took of the machine meanwhile, if it may have decided. It excuses a failure. */
  othersTook: text.optional(),
  /** Set if all thresholds hold without the delay of bench itself. Only for a parameter. */
  wasOnlyLate: z.literal(true).optional(),
});
export type Probe = Frozen<typeof probe>;

const rateSearch = z.object({
  /** Of a parameter, what the thresholds of the workload say of it. */
  goal: goal,
  /** What was searched, if it was not a rate, and its value in the workload. `unit` says what that is in requests and keys. */
  parameter: z.object({ name: text, value: number, unit: text.optional() }).optional(),
  /** Why no higher value was tried, if the target is not the reason. */
  notTried: text.optional(),
  /** In the order in which the rates were tried. */
  probes: z.array(probe),
  /** What other programs took of the machine, if that ended the search. */
  endedBy: text.optional(),
  /** What others took when a higher rate did not hold. So it may hold without them, and the rate that was found is a lower limit. */
  atLeastBecause: text.optional(),
});
export type RateSearch = Frozen<typeof rateSearch>;

/** What one server did in its turns of a pair. */
const pairSide = z.object({ ...each(numberOrNull, 'perSec', 'p99Ms'), ...each(number, 'completed', 'errors') });
export type PairSide = Frozen<typeof pairSide>;

/** Ten seconds of load, which changed sides between the first target and the second one. `tookMs` has the time between turns too. */
const pair = z.object({ before: pairSide, after: pairSide, tookMs: number });
export type Pair = Frozen<typeof pair>;

export const runResult = z.object({
  formatVersion: number,
  /** From `--name`. Without it the folder names the run. */
  name: text.optional(),
  tool: z.object({ name: text, version: text }),
  startedAt: text,
  endedAt: text,
  /** The arguments that repeat the run: ["bench", "run", …]. */
  command: z.array(text),
  /** The workload as it ran, with overrides. */
  workload: workload,
  /** The path of the file and the overrides, as typed. */
  workloadFile: text,
  overrides: z.array(text),
  environment: environment,
  /** All targets of the command, also those without a round. */
  targets: z.array(targetInfo),
  rounds: z.array(roundResult),
  /** How many rounds each target should have. If `rounds` has fewer, `failure` or `interrupted` says why. */
  roundsAsked: number,
  /** What ended the run early; null if nothing did, or if it was a signal. */
  failure: runFailure.nullable(),
  ratios: z.array(ratio),
  /** How the rate was found, if the workload has a goal. `rounds` has the rounds that confirmed it. */
  search: rateSearch.optional(),
  /** Of saved searches that `bench report` compares: each one, and the load at which it ended. */
  searches: z.array(z.object({ target: text, search: rateSearch, workload })).optional(),
  /** False for saved runs that `bench report` compares. */
  tookTurns: z.literal(false).optional(),
  /** From `--fail-if-worse 10%`: 0.1. */
  worseMax: z.number().optional(),
  /** Only of `bench run --fail-if-worse`. Each target has one round, with all its turns. */
  pairs: z.array(pair).optional(),
  /** The signal that ended the run early, or null. */
  interrupted: textOrNull,
});
export type RunResult = Frozen<typeof runResult>;

/** The same schema for several fields. */
function each<Schema, const Name extends string>(schema: Schema, ...names: readonly Name[]): Record<Name, Schema> {
  return Object.fromEntries(names.map((name) => [name, schema])) as Record<Name, Schema>;
}

/** Any object. Its fields are not checked. */
function group<T>(): z.ZodType<T> {
  return z.custom<T>((value) => typeof value === 'object' && value !== null && !Array.isArray(value), 'object');
}
