/** The part of `result.json` that describes the experiments after a failed load. Members are indexes into its endpoints. */
import { z } from 'zod';

const number = z.number();

/** What a control run changes, compared with the baseline. */
export const control = z.object({
  /**
   * `no-disk`: the data is in memory, or else fsync is off. `without`: a cluster of the other members. `alone`: only the
   * leader. `beside`: the leader's host sends the load.
   */
  kind: z.enum(['baseline', 'no-disk', 'without', 'alone', 'beside', 'more-clients', 'default-flags']),
  /** For `without`, and for `no-disk` unless it applies to all members. */
  member: number.optional(),
});
export type Control = Readonly<z.output<typeof control>>;

/** How many times as many clients `more-clients` has. */
export const clientsFactor = 4;

const linkProbe = z.object({
  /** Null for the load generator. */
  from: number.nullable(),
  to: number,
  /** The median of small requests, and the share of them that took as long as a retransmission. */
  roundTripMs: number,
  stalledShare: number,
  /** A lower bound if it is well above what the load needs. */
  bytesPerSec: number,
});
export type LinkProbe = Readonly<z.output<typeof linkProbe>>;

const hostProbe = z.object({
  /** The share of one core that a busy thread got. */
  coreShare: number,
  diskBusyShare: number.nullable(),
  /** In the busier direction. */
  networkBytesPerSec: number,
});
export type HostProbe = Readonly<z.output<typeof hostProbe>>;

/** Remote hosts and their links, measured while no member was running. Whatever kept them busy was not ours. */
export const idleProbes = z.object({ hosts: z.array(hostProbe).readonly(), links: z.array(linkProbe).readonly() });
export type IdleProbes = Readonly<z.output<typeof idleProbes>>;
