/** The incidents of a period, from the history in Prometheus. */
import type { PeriodEvidence } from '../../collect/prometheus/period.ts';
import type { Profile } from '../profiles.ts';
import type { Answer } from '../answer.ts';

export function judgePeriod(_evidence: PeriodEvidence, _profile: Profile): Answer {
  throw new Error('not implemented');
}
