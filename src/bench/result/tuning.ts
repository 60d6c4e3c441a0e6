/** What a result of `bench run tune` records besides its rounds. Each candidate is a target with the candidate's name. */
import { z } from 'zod';
import { tuningGoals } from '../workload/workload.ts';

const [text, number] = [z.string(), z.number()];
const settings = z.record(text, text);

/** The target with the user's own settings. */
export const baselineName = 'baseline';

/** The fresh rounds of the confirmation belong to targets of their own. */
export function confirmationOf(name: string): string {
  return `${name}, confirmation`;
}

const candidate = z.object({ name: text, flags: settings, env: settings, caveats: z.array(text).readonly() });

export const tuning = z.object({
  goal: z.enum(tuningGoals),
  /** The name of the workload that each round sends. */
  load: text,
  withinMs: number,
  /** The memory that one tested member may use. */
  memoryBytes: number,
  candidates: z.array(candidate).readonly(),
  /** The names of the candidates that were left out, because the memory of the user's members is unknown. */
  untried: z.array(text).readonly().optional(),
  /** The winners of the screening, combined, in the last confirmation. Missing if there were none. */
  finalist: candidate.optional(),
  /** The names of the winners whose earlier confirmation failed. */
  unconfirmed: z.array(text).readonly().optional(),
  /** Set if the run stopped because `withinMs` was too short for any result: an estimate of the time that suffices. */
  neededMs: number.optional(),
});

export type Tuning = Readonly<z.output<typeof tuning>>;
