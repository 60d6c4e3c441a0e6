/**
 * Whose failure it is that thresholds do not hold: the generator's (INVALID), that of others on the machine (INCONCLUSIVE), or the
 * server's (FAIL). One threshold that nothing excuses is enough for a FAIL.
 */
import { diagnose, diagnoseGenerator, type Diagnosis } from '../cause/diagnosis.ts';
import { isExcused } from '../cause/excuse.ts';
import { generatorStops, type Hindrance, hindranceCause, neighbours } from '../cause/hindrances.ts';
import { lateWords, ranLate } from '../run/generator-checks.ts';
import { areShortages, spoiltByOthers } from '../run/other-programs.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { type Broken, errorFractionMax } from '../run/thresholds.ts';

export interface Blame extends Diagnosis {
  readonly verdict: 'FAIL' | 'INVALID' | 'INCONCLUSIVE';
  /** The thresholds that the server has failed; none unless it is a FAIL. */
  readonly blamed: readonly Broken[];
  /** Why the others do not count, to be told before or after them. */
  readonly before?: string;
  readonly after?: string;
}

/** `failed` is not empty. */
export function blameFor(failed: readonly Broken[], evidence: RunEvidence): Blame {
  if (failed.every(({ holdsWithoutSlip }) => holdsWithoutSlip === true)) return leftLate(failed, evidence);
  const { summary, workload } = evidence;
  const stops = generatorStops(evidence);
  const unexcused = failed.filter((each) => !isExcused(each, evidence, stops));
  const refused = tooManyRefused(evidence) ? unexcused.filter(({ id }) => id === 'error-rate') : [];
  if (unexcused.length === 0) return stoodStill(failed, evidence, stops);
  if (ranLate(summary) && refused.length === 0) {
    const before = `requests left ${lateWords(summary)}, so the target may not be to blame`;
    return { verdict: 'INVALID', blamed: [], before, ...diagnoseGenerator(evidence) };
  }
  const blamed = ranLate(summary) ? refused : unexcused;
  // In a drill the events are the cause.
  if (workload.events.length > 0) return { verdict: 'FAIL', blamed, causes: [], why: [] };
  if (refused.length > 0) return { verdict: 'FAIL', blamed, ...diagnose(evidence, blamed) };
  return besideOthers(blamed, evidence, stops);
}

function leftLate(failed: readonly Broken[], evidence: RunEvidence): Blame {
  const holds = failed.length === 1 ? 'the threshold holds' : `all ${failed.length} hold`;
  const words = failed.every(({ id }) => id.startsWith('event-'))
    ? { before: 'bench had no CPU time to read events at once, so the target may not be to blame' }
    : { after: `only because requests left late: without that delay ${holds}` };
  return { verdict: 'INVALID', blamed: [], ...words, ...diagnoseGenerator(evidence) };
}

function stoodStill(failed: readonly Broken[], evidence: RunEvidence, stops: readonly Hindrance[]): Blame {
  const found = diagnoseGenerator(evidence);
  const diagnosis = found.causes.length > 0 ? found : because(stops, evidence);
  return { verdict: 'INVALID', blamed: [], after: mayHold(failed), ...diagnosis };
}

function besideOthers(failed: readonly Broken[], evidence: RunEvidence, stops: readonly Hindrance[]): Blame {
  const diagnosis = diagnose(evidence, failed);
  const others = areShortages(diagnosis.causes, evidence.target) ? neighbours(evidence) : [];
  const blamed =
    others.length === 0 ? failed : failed.filter((one) => !isExcused(one, evidence, [...stops, ...others]));
  const throughout = spoiltByOthers(evidence, diagnosis.causes);
  const undecided = { verdict: 'INCONCLUSIVE', blamed: [] } as const;
  if (blamed.length === 0) {
    const found = because(others, evidence);
    const [cause] = found.causes;
    if (diagnosis.causes.length === 0 || cause!.id === 'cpu-steal') {
      return { ...undecided, after: mayHold(failed), ...found };
    }
    // On a full machine a good disk is slow too: nobody should buy one because of this run.
    const causes = diagnosis.causes.map((each) => ({ ...each, remedy: cause!.remedy }));
    return { ...undecided, ...diagnosis, causes, after: `meanwhile ${cause!.words}` };
  }
  if (throughout !== null) {
    return {
      ...undecided,
      ...(diagnosis.causes.length > 0 ? diagnosis : { causes: [], why: [`while ${throughout}`] }),
    };
  }
  return { verdict: 'FAIL', blamed, ...(blamed.length === failed.length ? diagnosis : diagnose(evidence, blamed)) };
}

function because(hindrances: readonly Hindrance[], evidence: RunEvidence): Diagnosis {
  const cause = hindranceCause(hindrances, evidence);
  return { causes: [cause], why: [`because ${cause.words}`] };
}

function mayHold({ length }: readonly Broken[]): string {
  return `without that ${length === 1 ? 'the threshold' : `all ${length} thresholds`} may hold`;
}

/** Whether there are too many errors without time-outs, which a late generator can cause. */
function tooManyRefused({ summary, workload }: RunEvidence): boolean {
  const refused = summary.errors - (summary.errorsByCode['DeadlineExceeded'] ?? 0);
  return refused > (workload.thresholds.maxErrorFraction ?? errorFractionMax) * (summary.completed + summary.errors);
}
