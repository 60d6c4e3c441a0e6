/** The fields of a workload file that configure a cluster that bench starts. */
import { z } from 'zod';
import { bandwidth, called, durationFrom, fields, mustBe, onlyIfOn } from './schema-values.ts';

const flagValue = z.union([z.string(), z.number(), z.boolean()], mustBe('a single value')).transform(String);
const interval = durationFrom(1_000, '1s').optional();

export const clusterFields = {
  flags: z
    .record(z.string(), flagValue, mustBe('a mapping of etcd flags, such as {snapshot-count: 5000}'))
    .optional()
    .describe('etcd flags for every member, without the leading dashes. Requires a cluster started with --target.'),
  env: z
    .record(z.string(), flagValue, mustBe('a mapping of Go variables, such as {GOGC: 200}'))
    .optional()
    .describe('GOGC, GOMEMLIMIT, GOMAXPROCS or GODEBUG for every member. Requires etcd, started with --target.'),
  maintenance: fields({
    compact: called('compactMs', interval.describe('Time between two compactions of the key history.')),
    snapshot: called(
      'snapshotMs',
      interval.describe('Time between two snapshots, which are downloaded and discarded.'),
    ),
    defragment: called(
      'defragmentMs',
      interval.describe('Time between two defragmentations of all members, one member at a time.'),
    ),
    once: onlyIfOn('Run each of these only once, after its interval.'),
  })
    .optional()
    .describe('Periodic maintenance during the load. Requires a cluster started with --target.'),
  memberDown: onlyIfOn(
    'Start the cluster without its strongest member, so that the quorum depends on the weaker ones.',
  ),
  tls: onlyIfOn('Use TLS with the servers started by --target, to measure its overhead.'),
  network: fields({
    rtt: called(
      'rttMs',
      durationFrom(0, '0ms')
        .prefault('0ms')
        .describe('Round-trip time to add between any two members, or between zones.'),
    ),
    zones: z
      .array(z.string(mustBe('the name of a zone')), mustBe('a list with the zone of each member, such as [a, a, b]'))
      .optional()
      .describe('The zone of each member. "rtt" and "jitter" then apply only between different zones.'),
    jitter: called(
      'jitterMs',
      durationFrom(0, '0ms').prefault('0ms').describe('Maximum random delay to add to each message.'),
    ),
    bandwidth: called('bytesPerSec', bandwidth.optional().describe('Bandwidth limit from each member to each peer.')),
    stall: fields({
      every: called(
        'everyMs',
        durationFrom(1_000, '1s').describe('Time from the start of one stall to the start of the next.'),
      ),
      for: called('forMs', durationFrom(10, '10ms').describe('Length of each stall.')),
    })
      .optional()
      .describe('Periodic network stalls, which delay all messages between members until the stall ends.'),
  })
    .optional()
    .describe('Simulated network between the members. Requires a cluster started with --target.'),
};
