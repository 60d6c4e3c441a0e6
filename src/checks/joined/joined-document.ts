/** What `--json` prints of a cluster with its logs and settings. Scripts read it: a field stays, with its meaning. */
import type { Answer } from '../answer.ts';
import type { Finding } from '../check.ts';
import { type CheckCause, checkDocument, type CheckVerdict } from '../check-verdict.ts';
import { type LogDocument, logDocument } from '../log/log-document.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import type { Beside, LocalEvidence } from '../beside.ts';
import { troublesIn } from './settings-reasons.ts';

export interface JoinedDocument extends CheckVerdict {
  /** As `--log` alone has it. */
  readonly log?: LogDocument;
  /** What warns or fails in the settings. */
  readonly settings?: readonly Finding[];
  readonly local?: LocalEvidence;
}

export function joinedDocument(answer: Answer, { story, config, local }: Beside): JoinedDocument {
  const document = checkDocument(answer);
  const withReasons = (cause: CheckCause, i: number): CheckCause => {
    const { reasons = [] } = answer.causes[i]!;
    const told = reasons.map(({ member, from, id, words, proof, remedy }) => ({
      member,
      from,
      id,
      words,
      proof,
      remedy,
    }));
    return reasons.length === 0 ? cause : { ...cause, reasons: told };
  };
  return {
    ...{ ...document, causes: document.causes.map(withReasons) },
    ...(story && { log: logDocument(judgeLogs(story)) }),
    ...(config && { settings: troublesIn(config) }),
    ...(local && { local }),
  };
}
