/**
 * Attributes missed thresholds to the load generator (INVALID), to other processes on the host (INCONCLUSIVE), or to the
 * server (FAIL). One threshold without an excuse is enough for a FAIL.
 */
import { diagnose, diagnoseDrill, diagnoseGenerator, type Diagnosis } from '../cause/diagnosis.ts';
import { isExcused } from '../cause/excuse.ts';
import { crowdingBehind, generatorStops, type Hindrance, hindranceCause, neighbours } from '../cause/hindrances.ts';
import { lateWords, ranLate } from '../run/generator-checks.ts';
import { areShortages, spoiltByOthers } from '../run/other-programs.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { type Broken, errorFractionMax } from '../run/thresholds.ts';
import { text } from '../../troubles/text/verdict.gen.ts';

export interface Blame extends Diagnosis {
  readonly verdict: 'FAIL' | 'INVALID' | 'INCONCLUSIVE';
  /** The thresholds that the server has failed; none unless it is a FAIL. */
  readonly blamed: readonly Broken[];
  /** Why the others do not count, to be reported before or after them. */
  readonly before?: string;
  readonly after?: string;
}

/** `failed` is not empty. */
export function blameFor(failed: readonly Broken[], evidence: RunEvidence): Blame {
  if (failed.every(({ holdsWithoutSlip }) => holdsWithoutSlip === true)) return sentLate(failed, evidence);
  const { summary, workload } = evidence;
  const stops = generatorStops(evidence);
  const unexcused = failed.filter((each) => !isExcused(each, evidence, stops));
  const rejected = tooManyRejected(evidence) ? unexcused.filter(({ id }) => id === 'error-rate') : [];
  if (unexcused.length === 0) return generatorStalled(failed, evidence, stops);
  if (ranLate(summary) && rejected.length === 0) {
    const before = text.blame.sentLate({ lateness: lateWords(summary) });
    return { verdict: 'INVALID', blamed: [], before, ...tracedToOthers(diagnoseGenerator(evidence), evidence) };
  }
  const blamed = ranLate(summary) ? rejected : unexcused;
  if (workload.events.length > 0) return { verdict: 'FAIL', blamed, ...diagnoseDrill(evidence, blamed) };
  if (rejected.length > 0) return { verdict: 'FAIL', blamed, ...diagnose(evidence, blamed) };
  return blameUnderContention(blamed, evidence, stops);
}

function sentLate(failed: readonly Broken[], evidence: RunEvidence): Blame {
  const words = failed.every(({ id }) => id.startsWith('event-'))
    ? { before: text.blame.eventsReadLate }
    : { after: text.blame.onlySentLate({ failed: failed.length }) };
  return { verdict: 'INVALID', blamed: [], ...words, ...tracedToOthers(diagnoseGenerator(evidence), evidence) };
}

function generatorStalled(failed: readonly Broken[], evidence: RunEvidence, stops: readonly Hindrance[]): Blame {
  const found = diagnoseGenerator(evidence);
  const diagnosis = tracedToOthers(found.causes.length > 0 ? found : because(stops, evidence), evidence);
  return { verdict: 'INVALID', blamed: [], after: text.blame.mayBeMet({ failed: failed.length }), ...diagnosis };
}

/** Short stalls of the generator are only a symptom if other processes had its core. */
function tracedToOthers(diagnosis: Diagnosis, evidence: RunEvidence): Diagnosis {
  if (diagnosis.causes[0]?.id !== 'generator-stopped') return diagnosis;
  const crowding = crowdingBehind(generatorStops(evidence), evidence);
  return crowding.length === 0 ? diagnosis : because(crowding, evidence);
}

function blameUnderContention(failed: readonly Broken[], evidence: RunEvidence, stops: readonly Hindrance[]): Blame {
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
      return { ...undecided, after: text.blame.mayBeMet({ failed: failed.length }), ...found };
    }
    // On a saturated host even a good disk is slow, so this run must not recommend a new one.
    const causes = diagnosis.causes.map((each) => ({ ...each, remedy: cause!.remedy }));
    return { ...undecided, ...diagnosis, causes, after: text.blame.meanwhile({ cause: cause!.words }) };
  }
  if (throughout !== null) {
    const why = diagnosis.causes.length > 0 ? diagnosis.why : [text.during({ condition: throughout })];
    return { ...undecided, causes: diagnosis.causes, why };
  }
  return { verdict: 'FAIL', blamed, ...(blamed.length === failed.length ? diagnosis : diagnose(evidence, blamed)) };
}

function because(hindrances: readonly Hindrance[], evidence: RunEvidence): Diagnosis {
  const cause = hindranceCause(hindrances, evidence);
  return { causes: [cause], why: [text.because({ cause: cause.words })] };
}

/** Whether there are too many errors without time-outs, which a late generator can cause. */
function tooManyRejected({ summary, workload }: RunEvidence): boolean {
  const rejected = summary.errors - (summary.errorsByCode['DeadlineExceeded'] ?? 0);
  return rejected > (workload.thresholds.maxErrorFraction ?? errorFractionMax) * (summary.completed + summary.errors);
}
