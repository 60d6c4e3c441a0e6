/** The heartbeat interval and election timeout that a cluster uses. Advice starts from them, not from etcd's defaults. */
import type { ClusterEvidence, RaftTimeouts } from '../../collect/cluster-evidence.ts';
import { parseGoDurationMs } from '../../flags/go-values.ts';
import type { MemberLog } from '../../logs/story.ts';
import type { Beside } from '../beside.ts';
import { isKnown, valueOf } from '../config/settings.ts';
import { flagOf } from './member-flags.ts';
import { sortLogs } from './whose.ts';

/** Collects them from the members' command lines, configuration files and server logs. */
export function withTimeouts(
  evidence: ClusterEvidence,
  { config, story }: Pick<Beside, 'config' | 'story'>,
): ClusterEvidence {
  const timeouts = [
    ...evidence.members.flatMap((member) => timeoutsIn((flag) => Number(flagOf(member, flag)))),
    ...(config?.configurations ?? []).flatMap((settings) =>
      timeoutsIn((flag) => (isKnown(settings, flag) ? Number(valueOf(settings, flag)) : null)),
    ),
    ...sortLogs(story?.members ?? [], evidence.members).own.flatMap(atLastStart),
  ];
  return { ...evidence, timeouts };
}

function atLastStart({ entries }: MemberLog): readonly RaftTimeouts[] {
  const flags = entries.findLast(({ kind }) => kind === 'started')?.facts.flags ?? '';
  return timeoutsIn((flag) => parseGoDurationMs(new RegExp(`^${flag}=(.*)`, 'm').exec(flags)?.[1] ?? ''));
}

function timeoutsIn(msOf: (flag: string) => number | null): readonly RaftTimeouts[] {
  const [heartbeatMs, electionMs] = [msOf('heartbeat-interval'), msOf('election-timeout')];
  return heartbeatMs && electionMs ? [{ heartbeatMs, electionMs }] : [];
}
