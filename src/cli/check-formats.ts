/** The output formats of a check, for the command and the library. */
import { unreachable } from '../base/assert.ts';
import type { Answer } from '../checks/answer.ts';
import { documentOf } from '../checks/evidence/document.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import { judgeEvidence } from '../checks/evidence/judge.ts';
import { withoutHotKeys } from '../checks/evidence/redaction.ts';
import type { Profile } from '../checks/profiles.ts';
import { renderCheck } from '../report/check-text.ts';
import { checkJunit } from '../report/junit.ts';
import { toolVersion } from '../base/files.ts';
import { toolName } from './flags.ts';

export interface Diagnosis {
  readonly evidence: Evidence;
  readonly profile: Profile;
  readonly answer: Answer;
}

/** HTML and JUnit files are passed on to others, so they come from a second diagnosis, without single keys. */
export async function formatCheck(
  { evidence, profile, answer }: Diagnosis,
  format: 'text' | 'details' | 'json' | 'html' | 'junit',
  { width = 100, showsKeys = false } = {},
): Promise<string> {
  const shared = (): Answer => judgeEvidence(withoutHotKeys(evidence, showsKeys), profile);
  switch (format) {
    case 'text':
    case 'details':
      return renderCheck(answer, { width, all: format === 'details' });
    case 'json':
      return `${JSON.stringify(documentOf(evidence, answer))}\n`;
    case 'junit':
      return checkJunit(shared());
    case 'html': // loads the chart library, which would slow down every other check
      return (await import('../report/answer-html.ts')).renderAnswerPage(shared(), `${toolName} ${toolVersion()}`);
    default:
      return unreachable(format);
  }
}
