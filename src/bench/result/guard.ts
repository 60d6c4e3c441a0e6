/** The part of `result.json` that says what a round did to the canary, which stands for the cluster's other clients. */
import { z } from 'zod';

const number = z.number();

export const guardResult = z.object({
  /** The limits of the guard. */
  latencyMs: number,
  leaseMs: number,
  /** The median latency before the load. */
  beforeMs: number,
  /** Null if the load ended before the first probe. */
  during: z.object({ medianMs: number, maxMs: number }).nullable(),
  leasesLost: number,
  /** From the end of the load until the canary was fast again. Null if the guard gave up waiting. */
  recoveryMs: number.nullable(),
});

export type GuardResult = Readonly<z.output<typeof guardResult>>;
