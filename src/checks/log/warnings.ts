/** Warnings from members that keep running. The files in `troubles` list the messages. */
import { fullDisk } from '../../logs/disk-errors.ts';
import { type TroubleId, troubles, ways } from '../../troubles/table.gen.ts';
import { text } from '../../troubles/text/log.gen.ts';
import type { Effect } from '../../troubles/trouble.ts';
import { about, type Seen, spanOf } from './cause.ts';
import type { ClusterStory } from './cluster-story.ts';

/** These are never reported as ongoing, so that they do not fail a script. */
const mild: ReadonlySet<Effect> = new Set(['slow', 'later'] as const);

export function warnings(story: ClusterStory): readonly Seen[] {
  return story.members.flatMap((member) => {
    const told = about(member, ['trouble'], story.entries);
    const ids = [...new Set(told.map(({ facts }) => facts.name as TroubleId))];
    return ids.flatMap((trouble): readonly Seen[] => {
      const { effect } = troubles[trouble];
      if (effect === 'none') return [];
      const own = told.filter(({ facts }) => facts.name === trouble);
      const span = spanOf(own, story);
      const facts = { how: text.how.warned, error: own[0]!.facts.why };
      const seen: Seen = { trouble, members: [member.name], facts, ...span, holds: span.holds && !mild.has(effect) };
      const lacksDiskSpace = trouble === 'defragmentation-failed' && fullDisk.test(own.at(-1)!.facts.why ?? '');
      return [lacksDiskSpace ? { ...seen, remedy: ways['free-disk'] } : seen];
    });
  });
}
