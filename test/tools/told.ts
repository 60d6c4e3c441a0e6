/** What `bench check --log --json` says of a story. */
import { logDocument, type LogDocument } from '../../src/checks/log/log-document.ts';
import type { LogStory } from '../../src/logs/story.ts';
import { judgeLogs } from './judges.ts';

export type { LogDocument };

export function toldOf(story: LogStory): LogDocument {
  return logDocument(judgeLogs(story));
}
