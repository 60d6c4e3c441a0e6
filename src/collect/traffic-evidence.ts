/** The writes to a cluster, by prefix and by key. */
import type { PrefixEvidence } from './prefix-tallies.ts';

/** What was written while every write was watched. */
export interface TrafficEvidence {
  /** For how long nothing was missed, of the time that was asked for. */
  readonly seconds: number;
  readonly askedSeconds: number;
  /** How often the watch had to end: it was behind, there was more than it may bring, or the member was away. */
  readonly gaps: Readonly<Record<'behind' | 'rate' | 'lost', number>>;
  /** All of them, the largest first, by bytes. */
  readonly prefixes: readonly PrefixTrafficEvidence[];
  /** Those with the most writes or bytes. */
  readonly keys: readonly KeyTrafficEvidence[];
}

export interface PrefixTrafficEvidence extends Pick<PrefixEvidence, 'prefix' | 'isKind'> {
  readonly creates: number;
  readonly updates: number;
  /** Also by the end of a lease. */
  readonly deletes: number;
  /** Of keys and values. */
  readonly bytes: number;
}

/** `prefix` is the one that has it. */
export interface KeyTrafficEvidence extends Pick<PrefixEvidence, 'prefix' | 'isKind'> {
  readonly key: string;
  readonly writes: number;
  readonly bytes: number;
}
