/** Whether a member can still create threads. */
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/resources.gen.ts';
import type { ResourceCheck } from './reading.ts';

const rule = clusterRules['thread-limit'];

export const threadLimit: ResourceCheck = {
  rule,
  needs: ['pids'],
  read: ({ name: member, resources }) => {
    const { limit } = resources.threads;
    if (limit === null) return { evidence: text.threads.none({ member }) };
    const evidence = text.threads.evidence({ member, ...limit });
    if (limit.used < rule.limits.usedShareMax * limit.max) return { evidence };
    return { evidence, abnormal: { cause: text.threads.nearLimit({ member, ...limit }), effect: 'later' } };
  },
};
