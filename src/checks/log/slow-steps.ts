/** What the slowest traced request of an excerpt waited for. */
import type { MemberLog } from '../../logs/story.ts';
import { text } from '../../troubles/text/log.gen.ts';
import { about } from './cause.ts';
import type { ClusterStory } from './cluster-story.ts';

const waits = [
  [/^agreement among raft nodes|^read index received/, text.steps.agreement],
  [/^applied index is now/, text.steps.backlog],
  [/^process raft request/, text.steps.commit],
] as const;
const rangeStep = /^range keys|^count revisions|^filter and sort|^assemble the response/;
/** A smaller range is slow because the member is. */
const largeRangeKeys = 500;

/** A clause that is appended to a sentence; '' if no trace has a dominant step. */
export function describeSlowestStep(member: MemberLog, { entries }: ClusterStory): string {
  const traces = about(member, ['traced'], entries).filter(({ facts }) => facts.why !== undefined);
  const [slowest] = traces.sort((a, b) => b.seconds! - a.seconds!);
  if (slowest === undefined) return '';
  const { why: step = '', name, keys = 0 } = slowest.facts;
  if (!rangeStep.test(step)) return waits.find(([pattern]) => pattern.test(step))?.[1] ?? text.steps.other({ step });
  const prefix = name || null;
  return keys >= largeRangeKeys ? text.steps.largeRange({ count: keys, prefix }) : text.steps.range({ prefix });
}
