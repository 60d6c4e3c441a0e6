/** One diagnosis from saved files of any kind. */
import type { Answer } from '../answer.ts';
import { checkAnswer, severityOf } from '../check-verdict.ts';
import { diagnoseFindings, measurementsOf } from '../diagnosis/causes.ts';
import type { Profile } from '../profiles.ts';
import { clientContribution } from '../saved/client-errors.ts';
import { hostContribution } from '../saved/hosts.ts';
import { missingEvidence } from '../saved/missing-evidence.ts';
import { podContribution } from '../saved/pods.ts';
import type { SavedInput } from '../saved/saved-input.ts';

export function judgeSavedFiles(input: SavedInput, _profile: Profile): Answer {
  const parts = [podContribution, hostContribution, clientContribution].map((contribute) => contribute(input, []));
  const findings = parts.flatMap((part) => part.findings);
  const observations = [...parts.flatMap((part) => part.clues), ...findings.flatMap((each) => measurementsOf(each))];
  const diagnosed = diagnoseFindings(findings, observations);
  const answer = checkAnswer({
    ...diagnosed,
    verdict: severityOf(diagnosed.findings),
    meaning: '',
    checkedAt: input.saved.collectedAt ?? input.checkedAt,
    table: { kind: 'table', title: '', of: 'figures', columns: [], rows: [] },
  });
  return { ...answer, blocks: [...answer.blocks, ...missingEvidence(input, answer)] };
}
