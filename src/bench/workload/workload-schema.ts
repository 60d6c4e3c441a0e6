/**
 * The schema of a workload file: the allowed values, the meaning and the default of each field.
 * tools/workload-schema.mjs makes `workloads/workload.schema.json` from it, for editors.
 *
 * Promises: each message says what is allowed, so that one line is enough to correct a file. Rules between fields are
 * in workload-rules.ts.
 */
import { z } from 'zod';
import { event } from './event-schema.ts';
import { mix } from './mix-schema.ts';
import {
  bandwidth,
  called,
  choice,
  durationFrom,
  fields,
  mustBe,
  named,
  neighbour,
  onlyIfOn,
  orNull,
  sizes,
  whole,
} from './schema-values.ts';
import { watchers } from './watchers-schema.ts';

/** The limits are high, but exclude obvious typing mistakes. */
const workloadLimits = {
  clients: 100_000,
  connections: 20_000,
  ratePerSec: 10_000_000,
  requests: 1_000_000_000_000,
  keyBytes: 65_536,
  valueBytes: 16 * 1024 * 1024,
  keys: 2 ** 26,
  phases: 100,
  shape: 3_600,
  variants: 16,
  events: 100,
} as const;

const belowHundredPattern = /^\d{1,2}(\.\d+)?%$/;
const percentPattern = /^(\d{1,2}(\.\d+)?|100(\.0+)?)%$/;

const rate = z
  .number(mustBe('a number of requests per second above 0'))
  .gt(0, mustBe('a number of requests per second above 0'))
  .max(workloadLimits.ratePerSec, mustBe(`at most ${workloadLimits.ratePerSec} requests per second`));

const rampEnd = z
  .number(mustBe('a number of requests per second, 0 or more'))
  .min(0, mustBe('a number of requests per second, 0 or more'))
  .max(workloadLimits.ratePerSec, mustBe(`at most ${workloadLimits.ratePerSec} requests per second`));

const shapeFactor = z.number(mustBe('a number, 0 or more')).min(0, mustBe('a number, 0 or more'));

const arrival = z
  .discriminatedUnion(
    'model',
    [
      fields({
        model: z.literal('open').describe('Requests leave by the clock, whatever the server does.'),
        spacing: choice('constant', 'poisson')
          .default('constant')
          .describe('Even gaps, or random ones as of many independent users.'),
        rate: z
          .union(
            [
              rate.transform((perSec) => ({ fromPerSec: perSec, toPerSec: perSec })),
              fields({ from: called('fromPerSec', rampEnd), to: called('toPerSec', rampEnd) }),
            ],
            mustBe('requests per second, or {from: …, to: …} for a ramp'),
          )
          .optional()
          .describe(
            'Requests per second; {from, to} goes from one to the other in a straight line over the phase. When it is ' +
              'left out, the sum of the rates in the mix.',
          ),
        shape: z
          .array(shapeFactor, mustBe('a list of numbers, such as [1.2, 0.8, 1]'))
          .min(1, mustBe('a list of at least one number'))
          .max(workloadLimits.shape, mustBe(`a list of at most ${workloadLimits.shape} numbers`))
          .optional()
          .describe(
            'How the rate goes up and down: a number for each equal part of the phase, beside the others. The rate is ' +
              'their mean.',
          ),
      }),
      fields({
        model: z.literal('closed').describe('Each client sends its next request when the reply to its last has come.'),
      }),
    ],
    { error: () => 'must be {model: open, rate: …} or {model: closed}' },
  )
  .describe('When requests leave.');

const phase = fields({
  name: z.string(mustBe('a name')).min(1, mustBe('a name')).max(100, mustBe('a name of at most 100 letters')),
  warmUp: z
    .boolean(mustBe('true or false'))
    .default(false)
    .describe('A warm-up is sent and drawn, but does not count.'),
  arrival: arrival.optional(),
  duration: called(
    'durationMs',
    orNull(durationFrom(1, '1ms')).describe('How long; the phase ends at whichever of duration and count comes first.'),
  ),
  count: orNull(whole(1, workloadLimits.requests)).describe('How many requests.'),
  mix,
});

const keys = fields({
  size: called(
    'sizeBytes',
    sizes(1, workloadLimits.keyBytes).prefault('256B').describe("Bytes of a key after the run's prefix."),
  ),
  count: orNull(whole(1, workloadLimits.keys)).describe(
    'How many different keys; left out, every put has a new random key. With create or delete-oldest, preload says it.',
  ),
  order: choice('sequential', 'uniform', 'zipfian').default('uniform').describe('How keys are picked.'),
  theta: called(
    'zipfTheta',
    z
      .number(mustBe('a number between 0 and 1'))
      .gt(0, mustBe('a number between 0 and 1'))
      .lt(1, mustBe('a number between 0 and 1'))
      .default(0.99)
      .describe('Skew of the zipfian order: the nearer to 1, the more the popular keys are asked for.'),
  ),
});

const values = fields({ size: sizes(0, workloadLimits.valueBytes).prefault('1KiB') }).transform(({ size }) => size);

const preload = whole(0, workloadLimits.keys)
  .default(0)
  .describe('Keys put once before the first phase, so that ranges and deletes find something.');

const wrongShare = mustBe('a share from 0 to 1, or a percentage such as 1%');
const toFraction = (percentage: string): number => Number.parseFloat(percentage) / 100;
const share = z.union(
  [
    z.number(wrongShare).min(0, wrongShare).max(1, wrongShare),
    z.string(wrongShare).regex(percentPattern, wrongShare).transform(toFraction),
  ],
  wrongShare,
);
const wrongMinRate = mustBe('requests per second, or a percentage of the offered rate below 100%, such as 90%');
const latency = durationFrom(0.001, '1us').optional();

/** As a number, or as a share of the offered rate. */
interface MinRate {
  readonly minRatePerSec?: number;
  readonly minRateFraction?: number;
}

const thresholds = fields({
  minRate: z
    .union(
      [
        rate.transform((minRatePerSec): MinRate => ({ minRatePerSec })),
        z
          .string(wrongMinRate)
          .regex(belowHundredPattern, wrongMinRate)
          .transform((text): MinRate => ({ minRateFraction: toFraction(text) })),
      ],
      wrongMinRate,
    )
    .optional()
    .describe(
      'More completed requests per second than this, or than this share of what was offered. All of it is no rate that ' +
        'can be exceeded, as the last answers come after the last request: for that, set maxErrors to 0.',
    ),
  maxLatency: called('maxLatencyMs', latency.describe('The slowest request.')),
  maxStddev: called('maxStddevMs', latency.describe('Standard deviation of the latency.')),
  maxP50: called('maxP50Ms', latency.describe('Half of the requests take no longer.')),
  maxP90: called('maxP90Ms', latency.describe('90 of 100 requests take no longer.')),
  maxP99: called('maxP99Ms', latency.describe('99 of 100 requests take no longer.')),
  maxP999: called('maxP999Ms', latency.describe('999 of 1,000 requests take no longer.')),
  maxEventP99: called('maxEventP99Ms', latency.describe('From the moment a put was due to the event at a watcher.')),
  maxErrors: called(
    'maxErrorFraction',
    share.optional().describe('Share of requests that may fail; 0 is none, 1 % when not set.'),
  ),
}).transform(({ minRate, ...rest }) => ({ ...rest, ...minRate }));

const wrongScalar = mustBe('a value, or a list of values to compare');
const scalar = z.union([z.string(), z.number(), z.boolean()], wrongScalar);
/** One value, or a list of values to compare. */
function oneOrMore<T extends z.ZodType>(one: T): z.ZodUnion<readonly [T, z.ZodArray<T>]> {
  return z.union([one, z.array(one).min(1, wrongScalar)], wrongScalar);
}

const disk = z.union([whole(1, 9), z.string()], mustBe('the number or the name of a --disk'));

const settings = {
  members: oneOrMore(whole(1, 9))
    .optional()
    .describe('Members of the cluster: 1, 3, 5, 7 or 9. When it is left out, as many as --target says.'),
  flags: z
    .record(z.string(), oneOrMore(scalar), mustBe("a group of etcd's flags, such as {heartbeat-interval: 50}"))
    .default({})
    .describe("etcd's flags without their dashes, for every member."),
  set: z
    .record(z.string(), z.unknown(), mustBe('a group of fields, such as {values.size: 4KiB}'))
    .default({})
    .describe('Fields of this file, by the path that --set takes.'),
  data: oneOrMore(disk).optional().describe("Where members keep their data: the first --disk is 1; or a disk's name."),
  wal: oneOrMore(disk).optional().describe('A disk for the WAL alone.'),
  memberDisks: z
    .array(disk, mustBe('a list of disks, such as [1, 1, 2]'))
    .optional()
    .describe('In place of data and wal: a disk for each member.'),
  leader: oneOrMore(whole(1, 9)).optional().describe('Which member leads when the load begins, from 1.'),
};

const variant = fields({
  name: z.string(mustBe('a name')).min(1, mustBe('a name')).max(100, mustBe('a name')).optional(),
  ...settings,
  without: z
    .array(fields(settings), mustBe('a list of combinations, such as [{members: 5}]'))
    .prefault([])
    .describe('Combinations to leave out: each that has all of these values.'),
  neighbour: fields(neighbour).optional().describe('Who writes to the disk of the data meanwhile.'),
  disks: whole(1, 9).optional().describe('Only when so many --disk are given.'),
});

const rounds = whole(1, 1_000);

const goal = fields({
  p99: called('p99Ms', durationFrom(0.001, '1us').describe('Latency that 99 of 100 requests must not exceed.')),
  errors: called('errorFraction', share.prefault(0).describe('Share of requests that may fail.')),
  probe: called('probeMs', durationFrom(500, '500ms').prefault('5s').describe('How long each rate is tried.')),
});

/** The whole file. Units such as `10s` and the rules between fields are handled later. */
export const workloadSchema = fields({
  name: z
    .string(mustBe('a name'))
    .min(1, mustBe('a name'))
    .max(100, mustBe('a name of at most 100 letters'))
    .optional()
    .describe("The file's name when it is left out."),
  description: z.string(mustBe('a text')).max(10_000, mustBe('a text of at most 10000 letters')).trim().default(''),
  parameters: named(
    { pattern: /^[A-Za-z]\w{0,63}$/, words: 'letters and digits' },
    z.number(mustBe('a number')),
    'a group of numbers, such as {nodes: 1000}',
  )
    .default({})
    .describe('Numbers that --set NAME=VALUE changes, and that others are computed from: rate: =nodes / 10.'),
  clients: whole(1, workloadLimits.clients).describe('Requests in flight at most, over all connections.'),
  connections: whole(1, workloadLimits.connections)
    .optional()
    .describe('TCP connections over which the clients are spread; one for each client when it is left out.'),
  spread: choice('leader', 'followers', 'all')
    .default('all')
    .describe('Send to the leader alone, to the followers in turn, or to all endpoints in turn.'),
  timeout: called(
    'requestTimeoutMs',
    durationFrom(1, '1ms')
      .prefault('5s')
      .describe('How long a request may take; then it counts as an error, and its latency as this.'),
  ),
  repeatWrites: called(
    'repeatsWrites',
    onlyIfOn("Send a write again when its answer was lost. etcd's own clients leave that to the application."),
  ),
  seed: whole(0, 2 ** 32 - 1)
    .default(1)
    .describe('Of everything random: the same seed sends the same requests.'),
  keys: keys.prefault({}),
  values: values.prefault({}),
  preload,
  prefixes: named(
    { pattern: /^[\w.-]{1,64}$/, words: 'letters, digits, points and dashes, as it is part of the keys' },
    fields({ keys: keys.prefault({}), values: values.prefault({}), preload }),
    'a group of prefixes, such as {pods: {keys: {count: 1000}}}',
  )
    .prefault({})
    .describe('Keys with sizes of their own, each below its name. Operations name one: {op: put, prefix: pods}.'),
  watchers: watchers.optional(),
  phases: z
    .array(phase, mustBe('a list of phases'))
    .min(1, mustBe('a list of at least one phase'))
    .max(workloadLimits.phases, mustBe(`a list of at most ${workloadLimits.phases} phases`)),
  thresholds: thresholds.prefault({}),
  goal: goal.optional().describe('Bench searches the highest rate that keeps it, in place of the rates of the phases.'),
  variants: z
    .array(variant, mustBe('a list of variants, such as [{members: 1}, {members: 3}]'))
    .max(workloadLimits.variants, mustBe(`a list of at most ${workloadLimits.variants} variants`))
    .prefault([])
    .describe('What is compared, in rounds that take turns. Lists of values make every combination.'),
  rounds: rounds.optional().describe('How often each variant is measured, unless --rounds says it.'),
  confirm: called(
    'confirmMs',
    orNull(durationFrom(1_000, '1s')).describe(
      'How long the recommended variant then runs without events, to confirm it; not with --quick.',
    ),
  ),
  quick: fields({
    rounds: rounds.optional(),
    set: z.record(z.string(), z.unknown(), mustBe('a group of fields')).default({}),
  })
    .optional()
    .describe('What --quick changes, for a first answer.'),
  events: z
    .array(event, mustBe('a list of events, such as [{at: 10s, do: kill, member: leader, for: 5s}]'))
    .max(workloadLimits.events, mustBe(`a list of at most ${workloadLimits.events} events`))
    .prefault([])
    .describe('What goes wrong while the load runs. It needs a cluster that bench starts.'),
  tls: onlyIfOn('Encrypt what clients and servers that bench starts send to each other, to see what it costs.'),
  network: fields({
    rtt: called(
      'rttMs',
      durationFrom(0, '0ms')
        .prefault('0ms')
        .describe('How much longer a round trip between two members takes than on this machine.'),
    ),
    jitter: called(
      'jitterMs',
      durationFrom(0, '0ms').prefault('0ms').describe('Each message comes up to that much later.'),
    ),
    bandwidth: called(
      'bytesPerSec',
      bandwidth.optional().describe('How much passes a second, from each member to each other one.'),
    ),
    stall: fields({
      every: called('everyMs', durationFrom(1_000, '1s').describe('From the beginning of one to that of the next.')),
      for: called('forMs', durationFrom(10, '10ms').describe('How long each lasts.')),
    })
      .optional()
      .describe('Now and then nothing passes between members, and comes later.'),
  })
    .optional()
    .describe('Between the members of a cluster that bench starts: proxies delay what they send to each other.'),
});

export type VariantFile = z.output<typeof variant>;
export type WorkloadFile = z.output<typeof workloadSchema>;
export type PhaseFile = WorkloadFile['phases'][number];
export type EventFile = WorkloadFile['events'][number];

/**
 * The text of `workloads/workload.schema.json`, without the rules of workload-rules.ts. Editors support draft 7 for
 * YAML.
 */
export function workloadJsonSchema(): string {
  const schema = z.toJSONSchema(workloadSchema, { io: 'input', target: 'draft-7' });
  const titled = { $schema: schema.$schema, title: 'quorumbench workload', ...schema };
  return `${JSON.stringify(titled, withFormulas, 2)}\n`;
}

/** Lets editors accept `=nodes / 10` for every number. */
function withFormulas(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('type' in value)) return value;
  const { type, description, default: standard, ...limits } = value as Record<string, unknown>;
  if (type !== 'integer' && type !== 'number') return value;
  const number = { ...limits, type: [type, 'string'], pattern: '^=' };
  return { description, default: standard, ...number };
}
