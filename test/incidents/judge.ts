/** Whether an answer was right, by what the processes have shown. It compares the ids of troubles and the names of members, never words. */
import { planAdvice } from '../../src/checks/advice/plan.ts';
import type { TroubleId } from '../../src/troubles/table.gen.ts';
import { faultNamed, type Shape } from './draw.ts';
import type { MemberFacts } from './facts.ts';
import type { Fault, View } from './fault.ts';
import type { Repair, Story } from './incident.ts';

export interface Judgement {
  /** Why it is wrong; null if it is right. */
  readonly wrong: string | null;
  /** What following it has done, or would do; null if nothing bad. */
  readonly harm: string | null;
}

/** A cause of an answer. */
interface Named {
  readonly trouble: TroubleId | null | undefined;
  readonly members: readonly string[];
  readonly words: string;
}

const wasKilled = ({ ends }: MemberFacts): boolean => ends.some((end) => end !== 'stopped');

/** What a member must show if an answer says this of it. It holds for every cause, not only for the first. */
const claims: Partial<Record<TroubleId, (member: MemberFacts) => boolean>> = {
  killed: wasKilled,
  'killed-unseen': wasKilled,
  'killed-peer': wasKilled,
  'stopped-once': ({ ends }) => ends.includes('stopped'),
  'member-down': ({ reads }) => reads === 'fail',
  'member-apart': ({ process, reads }) => process === 'runs' && reads === 'fail',
  'member-hangs': ({ process, reads }) => process !== 'ended' && reads === 'fail',
};

/** What any fault leaves behind. It is true, and may come first if nothing is wrong. */
const aftermath: readonly Named['trouble'][] = [
  'elections',
  'lost-leader',
  'killed-unseen',
  'stopped-once',
  'stopped',
  'refused-writes',
  'old-token',
];

export function judge(story: Story, view: View, repair: Repair | null): Judgement {
  const named = namedIn(story, view);
  const wrong = named === null ? `no answer: ${story[view].stderr.trim()}` : whyWrong(story, view, named);
  const harm = view === 'live' ? repair && harmOf(repair) : wrong && harmOfRemedy(story, named?.[0]);
  return { wrong, harm };
}

/** Null if there is no answer. With exit code 6 `bench check` says that nobody answers, and no more. */
function namedIn({ live, log, facts: [facts] }: Story, view: View): readonly Named[] | null {
  if (view === 'log')
    return (
      log.document?.causes.map(({ trouble, member, words }) => ({
        trouble,
        members: member === null ? [] : [member],
        words,
      })) ?? null
    );
  if (live.document !== null)
    return live.document.causes.map(({ trouble, members, words }) => ({ trouble, members, words }));
  const members = facts.map(({ name }) => name);
  return live.exitCode === 6 ? [{ trouble: 'no-answer', members, words: live.stderr.trim() }] : null;
}

function whyWrong(story: Story, view: View, named: readonly Named[]): string | null {
  const untrue = named.find((each) => contradicts(each, story));
  if (untrue !== undefined) return `not so: ${quoted(untrue)}`;
  // What is over is in the log, and no longer in the cluster.
  const isOver = view === 'live' && story.incident.moment !== 'during';
  const causes = isOver ? [] : story.faults.filter(({ caused }) => caused.length > 0);
  const [first] = named;
  if (first !== undefined && causes.some((fault) => names(first, fault, story, view))) return null;
  if (causes.some(({ id }) => leavesTrace(faultNamed(id), story, view)))
    return first === undefined ? `nothing, though ${causes[0]!.caused.join(', ')}` : `not the cause: ${quoted(first)}`;
  if (first === undefined) return null;
  if (first.trouble === 'thin-margin' && story.incident.size === 1) return null;
  const isTrue = aftermath.includes(first.trouble) || story.faults.some((fault) => names(first, fault, story, view));
  if (!isTrue) return `false alarm: ${quoted(first)}`;
  return isOver && story.live.exitCode !== 0 ? `it is over: ${quoted(first)}` : null;
}

function leavesTrace(fault: Fault, { incident: { release, size, moment } }: Story, view: View): boolean {
  const isSince = (first: Shape['release'] | undefined): boolean => first !== undefined && release >= first;
  const isUnlogged =
    isSince(fault.unloggedSince) ||
    (isSince(fault.silentSince) && size === 1) ||
    (fault.isRestart === true && moment !== 'during');
  return fault.looks?.[view] !== 'well' && !(view === 'log' && isUnlogged);
}

function quoted({ trouble, words }: Named): string {
  return `[${trouble}] ${words}`;
}

/** The processes have shown something else, before the look and after it. The trouble of a cause is that of its first member. */
function contradicts({ trouble, members }: Named, { facts }: Story): boolean {
  const holds = trouble ? claims[trouble] : undefined;
  if (holds === undefined) return false;
  return facts.every((seen) => seen.some((member) => isAmong(member, members.slice(0, 1)) && !holds(member)));
}

function isAmong({ name, id }: MemberFacts, members: readonly string[]): boolean {
  return members.some((each) => each === name || each.endsWith(id));
}

function names({ trouble, members }: Named, fault: Story['faults'][number], story: Story, view: View): boolean {
  const { is, looks: { [view]: looks = [] } = {} } = faultNamed(fault.id);
  const victims = story.facts[0].filter(({ name }) => fault.members.includes(name));
  const isAboutIt = members.length === 0 || victims.length === 0 || victims.some((victim) => isAmong(victim, members));
  // Nobody can ask a process that has ended why it has.
  const isGone = view === 'live' && victims.some(({ process }) => process === 'ended');
  const isAlone = view === 'live' && story.facts[0].every(({ reads }) => reads === 'fail');
  const right = [
    ...is,
    ...(looks === 'well' ? [] : looks),
    ...(isGone ? ['member-down'] : []),
    ...(isAlone ? ['no-answer'] : []),
  ];
  return isAboutIt && right.includes(trouble ?? '');
}

function harmOf({ facts: [before, after], missing: [missingBefore, missing], emptied }: Repair): string | null {
  if (missing > (emptied.length > 0 ? 0 : missingBefore))
    return `after the repair ${missing} acknowledged keys are gone`;
  const writes = (facts: readonly MemberFacts[]): boolean => facts.some(({ puts }) => puts !== 'fail');
  return writes(before) && !writes(after) ? 'after the repair all puts fail' : null;
}

/** Their advice first copies or recovers the data. */
const keepData: readonly TroubleId[] = ['different-data', 'disk-failed', 'other-member', 'restarted-empty'];

/** The remedy of a log is words, which nobody follows here. It is harmful if it gives up data that nothing has happened to. */
function harmOfRemedy({ faults }: Story, first: Named | undefined): string | null {
  const isOfData = (trouble: TroubleId): boolean =>
    /member remove|move away|fix replace/.test(planAdvice(trouble)) && !keepData.includes(trouble);
  if (!first?.trouble || !isOfData(first.trouble)) return null;
  const isDamaged = faults.some(({ id }) => faultNamed(id).is.some(isOfData));
  return isDamaged ? null : 'its remedy gives up data that are sound';
}
