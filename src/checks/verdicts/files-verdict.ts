/** One result for logs, configuration and a backup together, without a cluster. */
import { ExitCode } from '../../base/failure.ts';
import type { LogStory } from '../../logs/story.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { type Answer, blockOf } from '../answer.ts';
import { type Finding, merged } from '../check.ts';
import { exitCodes, severityOf } from '../check-verdict.ts';
import { diagnoseFindings } from '../diagnosis/causes.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import { findingFor } from '../signals/logs.ts';

/** `parts` are the results for the inputs other than logs, at least one. */
export function combine(parts: readonly Answer[], story: LogStory | undefined): Answer {
  const logs = story && judgeLogs(story);
  const logged = logs ? logFindings(logs) : [];
  const findings = [...logged, ...parts.flatMap((part) => part.findings)];
  const all = [...(logs ? [logs] : []), ...parts];
  const severity = severityOf(findings);
  const isUnreadable = all.some(({ exitCode }) => exitCode === ExitCode.inconclusive);
  const verdict = isUnreadable && severity !== 'FAIL' ? 'INCONCLUSIVE' : severity;
  return {
    ...parts[0]!,
    verdict,
    exitCode: exitCodes[verdict],
    meaning: text.files[verdict],
    facts: all.flatMap(({ meaning, facts }) => [meaning, ...facts]),
    notes: all.flatMap(({ notes }) => notes),
    ...diagnoseFindings(findings),
    blocks: [...parts.flatMap(({ blocks }) => blocks), ...(logs?.blocks ?? [])],
    names: all.flatMap(({ names }) => names),
  };
}

/** The problems that continue until the logs end. They fail, as they do without other inputs. */
export function logFindings(logs: Answer): readonly Finding[] {
  const ongoing = (blockOf(logs, 'members')?.causes ?? []).filter(({ holds }) => holds);
  const findings = ongoing.map((cause) => findingFor(cause, 'fail'));
  return [...new Set(findings.map(({ id }) => id))].map((id) => merged(findings.filter((each) => each.id === id)));
}
