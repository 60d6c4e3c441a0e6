/** One result for several subjects, such as logs, a configuration and a backup. */
import { assert } from '../../base/assert.ts';
import { ExitCode } from '../../base/failure.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { type Answer, blockOf, type TimedCause, timedCauses } from '../answer.ts';
import { exitCodes, verdictOf } from '../check-verdict.ts';
import { type Finding, merged } from '../check.ts';
import { diagnoseFindings } from '../diagnosis/causes.ts';
import { findingFor } from '../rules/log-clues.ts';

const statuses = { FAIL: 'fail', WARNING: 'warn' } as const;

/** Each part keeps its causes. The exit code of an unreachable cluster outranks that of the verdict. */
export function combine(all: readonly Answer[]): Answer {
  assert(all.length > 0, 'a subject');
  if (all.length === 1) return all[0]!;
  const parts = all.map(withLogFindings);
  const verdict = verdictOf(
    parts.flatMap(({ verdict: own }) => (own === 'FAIL' || own === 'WARNING' ? { status: statuses[own] } : [])),
    parts.some((part) => part.verdict === 'INCONCLUSIVE') ? 'insufficient' : 'full',
  );
  const isUnreachable = parts.some(({ exitCode }) => exitCode === ExitCode.unreachable);
  return {
    ...parts[0]!,
    verdict,
    exitCode: isUnreachable ? ExitCode.unreachable : exitCodes[verdict],
    meaning: text.combined[verdict],
    isMeaningSpecific: false,
    facts: all.flatMap(({ meaning, facts, causes }) => (meaning === causes[0]?.words ? facts : [meaning, ...facts])),
    notes: parts.flatMap(({ notes }) => notes),
    causes: parts.toSorted((a, b) => rankOf(a) - rankOf(b)).flatMap(({ causes }) => causes),
    findings: parts.flatMap(({ findings }) => findings),
    blocks: parts.flatMap(({ blocks }) => blocks),
    names: parts.flatMap(({ names }) => names),
  };
}

/** The incidents of a period refer to their causes by position, so those stay in front. */
function rankOf(part: Answer): number {
  return blockOf(part, 'period') ? 0 : part.verdict === 'FAIL' ? 1 : 2;
}

/** Logs alone have causes, but no findings. */
function withLogFindings(part: Answer): Answer {
  if (part.findings.length > 0) return part;
  const findings = logFindings(part);
  // One by one, because the logs have shown them to be independent, with times that findings lack.
  const causes = findings.flatMap((finding) => diagnoseFindings([finding]).causes);
  return { ...part, causes: [...causes, ...pastCauses(part)], findings };
}

export function pastCauses(logs: Answer): readonly TimedCause[] {
  return timedCauses(logs).filter(({ holds }) => !holds);
}

/** The problems that continue until the logs end. They fail, as they do without other inputs. */
export function logFindings(logs: Answer): readonly Finding[] {
  const ongoing = timedCauses(logs).filter(({ holds }) => holds);
  const findings = ongoing.map((cause) => findingFor(cause, 'fail'));
  return [...new Set(findings.map(({ id }) => id))].map((id) => merged(findings.filter((each) => each.id === id)));
}
