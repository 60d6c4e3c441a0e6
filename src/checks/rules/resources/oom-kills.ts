/** Whether a member that is down was OOM-killed. Without the kernel's own record, that is only a suspicion. */
import type { ExitEvidence, OomKills } from '../../../collect/resources/resource-evidence.ts';
import type { MemberLog } from '../../../logs/story.ts';
import { text } from '../../../troubles/text/resources.gen.ts';
import { sentences } from '../../../base/figures.ts';
import type { Explanation } from './reading.ts';

/** One silent exit may be a reboot. */
const silentExitsMin = 2;
const exitKinds: readonly string[] = ['asked-to-stop', 'stopped', 'panicked', 'ended'];

/** `was OOM-killed 5 s ago at its memory limit of 128 MiB` */
export function describeKills({ count, last }: OomKills): string {
  const { of, ageSeconds, limitBytes, anonymousBytes } = last;
  const values = { ageMs: Math.max(1, Math.round(ageSeconds)) * 1e3, limitBytes, anonymousBytes };
  return text.oom[of]({ ...values, count: count > 1 ? count : null });
}

export function oomExit(member: string, exit: ExitEvidence, log: MemberLog | undefined): Explanation | null {
  const { kills, podKills, limit, databaseBytes } = exit;
  const raise = sentences(text.oom.raise({ member, file: limit?.file, databaseBytes }), text.oom.keepData);
  if (kills !== null) {
    const remedy = kills.last.of === 'cgroup' ? raise : sentences(text.oom.free({ member }), text.oom.keepData);
    return { problem: 'out-of-memory', cause: text.oom.logged({ kill: describeKills(kills) }), remedy };
  }
  const exits = log === undefined ? 0 : silentExitsIn(log);
  // The counter has no date, so the log must show that the kills continue.
  if (podKills > 0 && exits > 0)
    return { problem: 'out-of-memory', cause: text.oom.counted({ podKills, limitBytes: limit?.bytes }), remedy: raise };
  if (exits < silentExitsMin || limit === null || limit.bytes > (databaseBytes ?? 0)) return null;
  const cause = text.oom.suspected({ exits, limitBytes: limit.bytes, databaseBytes: databaseBytes! });
  return { problem: 'killed-unseen', cause, remedy: sentences(text.oom.confirm, raise) };
}

/** How many of the last processes in a row logged neither a shutdown nor a fatal error. */
function silentExitsIn({ lives, entries }: MemberLog): number {
  const lastExitMs = entries.findLast(({ kind }) => exitKinds.includes(kind))?.toMs ?? -Infinity;
  return lives.filter(({ fromMs }) => fromMs > lastExitMs).length;
}
