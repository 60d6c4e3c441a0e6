/** `bench fix`: shows what it would do to a cluster, and does it one step at a time once somebody has agreed. */
import { nowMs, orAborted } from '../base/clock.ts';
import { formatDurationMs, parseDurationMs } from '../base/duration.ts';
import { ExitCode, Failure } from '../base/failure.ts';
import { formatCount, formatList } from '../base/figures.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { describeDistribution } from '../checks/repairs/by-distribution.ts';
import {
  confirmationQuestion,
  confirmations,
  type Unknown,
  unmetPreconditions,
} from '../checks/repairs/preconditions.ts';
import type { RepairStep } from '../checks/repairs/repair.ts';
import { carryOut } from '../fix/carry-out.ts';
import { defragProcedure } from '../fix/defragment.ts';
import {
  afterChange,
  blocked,
  demandAccess,
  demandKnownVersions,
  type Procedure,
  type StepContext,
} from '../fix/procedure.ts';
import { replaceProcedure } from '../fix/replace.ts';
import { spaceProcedure } from '../fix/space.ts';
import { stepWords } from '../fix/step-words.ts';
import { upgradeProcedure } from '../fix/upgrade.ts';
import { memberVersions } from '../checks/newer-version.ts';
import { lookBeforeUpgrade, readTarget } from './check-upgrade.ts';
import { withNamedCluster } from './connection-options.ts';
import { bringBackCommand } from './fix-bring-back.ts';
import { clusterFrom } from './fix-cluster.ts';
import { ask, isAgreed, print, showLines } from './fix-dialog.ts';
import { fixRestore } from './fix-restore.ts';
import type { Typed, TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { Progress, stderrSink } from './progress.ts';

const procedures = ['space', 'defrag', 'replace', 'restore', 'bring-back', 'upgrade'];
const subjectsOf: Readonly<Record<string, string>> = {
  replace: 'one or more member names',
  restore: 'a snapshot file or data directories',
  'bring-back': 'one key prefix, or one Kubernetes object such as namespace/demo',
};
/** Flags that only these procedures take. */
const ownFlags: Readonly<Record<string, readonly string[]>> = {
  to: ['upgrade'],
  confirm: ['space', 'defrag', 'replace'],
  wait: ['upgrade', 'bring-back'],
  ...Object.fromEntries(['from', 'rev', 'restarted', 'json'].map((name) => [name, ['bring-back']])),
};
/** A machine may restart with its member. */
const usualAwayMsMax = 10 * 60_000;

/** Returns the exit code. */
export async function fixCommand(typed: Typed, interrupts: Interrupts): Promise<number> {
  const given = await withNamedCluster(typed, process.env);
  const [procedure, ...subjects] = given.positional;
  if (procedure === undefined || !procedures.includes(procedure))
    throw usage(`bench fix needs one of these subcommands: ${procedures.join(', ')}`, 'see bench fix --help');
  const takes = subjectsOf[procedure] ?? 'no arguments';
  if ((subjects.length === 0) !== (takes === 'no arguments') || (subjects.length > 1 && procedure === 'bring-back'))
    throw usage(`bench fix ${procedure} expects ${takes}`, `see bench fix ${procedure} --help`);
  for (const [name, owners] of Object.entries(ownFlags)) {
    if (given.flags.has(name) && !owners.includes(procedure))
      throw usage(`--${name} applies only to bench fix ${formatList(owners)}`, `remove --${name}`);
  }
  const to = procedure === 'upgrade' ? readTarget(given, 'to') : null;
  const awayMsMax = waitIn(given.flags);
  const confirmed = confirmationsIn(given.flags);
  if (procedure === 'restore') return fixRestore(subjects, given.flags, interrupts);
  if (procedure === 'bring-back')
    return bringBackCommand({ given, subject: subjects[0]!, waitMsMax: awayMsMax }, interrupts);
  const cluster = await clusterFrom(given);
  const evidence = await cluster.look();
  demandKnownVersions(memberVersions(evidence));
  demandAccess(evidence);
  const plan =
    to !== null
      ? upgradeProcedure(await lookBeforeUpgrade(to, evidence, { cluster, local: given.local }))
      : procedure === 'space'
        ? spaceProcedure(evidence)
        : procedure === 'defrag'
          ? defragProcedure(evidence)
          : replaceProcedure(evidence, subjects, peerUrlsIn(given.flags));
  show(plan, evidence);
  if (plan.steps.length === 0) return ExitCode.pass;
  if (!(await isAgreed(given.flags))) return ExitCode.pass;
  interrupts.watch();
  try {
    return await carryOutAll(plan, evidence, { cluster, awayMsMax, confirmed }, interrupts);
  } finally {
    interrupts.release();
  }
}

function usage(message: string, remedy: string): Failure {
  return new Failure('USAGE', message, { remedy });
}

function waitIn(flags: TypedFlags): number {
  const text = flags.text('wait');
  const ms = text === null ? usualAwayMsMax : parseDurationMs(text);
  if (ms === null || ms <= 0)
    throw usage(`--wait ${text} is not a positive duration`, 'use a value such as --wait 10m');
  return ms;
}

function peerUrlsIn(flags: TypedFlags): readonly string[] {
  return (flags.text('peer-urls') ?? '').split(',').filter((url) => url !== '');
}

function confirmationsIn(flags: TypedFlags): readonly string[] {
  const words = flags.all('confirm').flatMap((text) => text.split(','));
  const unknown = words.find((word) => !Object.hasOwn(confirmations, word));
  if (unknown !== undefined)
    throw usage(`--confirm does not accept "${unknown}"`, `use ${Object.keys(confirmations).join(', ')}`);
  return words;
}

/** Throws a Failure, and shows no plan, if a precondition is already known to be false. */
export function show({ words, steps, notes }: Procedure, evidence: ClusterEvidence): void {
  const unmet = unmetPreconditions(evidence, steps);
  const blocker = unmet.find((each) => each.state === 'blocks');
  if (blocker !== undefined) throw blocked(blocker);
  print('', words);
  if (steps.length === 0) return;
  process.stdout.write('\n');
  for (const [i, step] of steps.entries())
    showLines(`${i + 1}. `, stepWords(step, evidence), step.do === 'by-hand' ? step.lines : []);
  process.stdout.write('\n');
  const distribution = steps.some((step) => step.do === 'by-hand' && !step.upgrades) && describeDistribution(evidence);
  if (distribution) print('', `Note: ${distribution}.`);
  for (const each of unmet) if (each.state === 'unknown') print('', `Check first: ${each.check}.`);
  for (const note of notes) print('', note);
}

interface Settings extends Pick<StepContext, 'cluster' | 'awayMsMax'> {
  /** The values of `--confirm`. */
  readonly confirmed: readonly string[];
}

/** Ctrl-C lets the current step finish, because etcd continues with it anyway. */
async function carryOutAll(
  { steps, next }: Procedure,
  evidence: ClusterEvidence,
  settings: Settings,
  interrupts: Interrupts,
): Promise<number> {
  const { cluster, awayMsMax, confirmed } = settings;
  const progress = new Progress(stderrSink(), nowMs);
  const done: RepairStep[] = [];
  const confirm = async (unknown: Unknown): Promise<boolean> => {
    if (unknown.confirmations.some((word) => confirmed.includes(word))) return true;
    progress.clear();
    const answer = await ask(`Check first: ${unknown.check}.\n${confirmationQuestion(unknown)} `, interrupts.stop);
    return unknown.confirmations.some((word) => word === answer);
  };
  process.stdout.write('\n');
  for (const [i, step] of steps.entries()) {
    if (interrupts.stop.aborted) return interrupted(steps.length - i);
    const startedMs = nowMs();
    const tell = (words: string): void => progress.status(`${i + 1} of ${steps.length}: ${words}`);
    const say = (words: string, lines: readonly string[]): void => {
      progress.clear();
      showLines(`${i + 1}. `, words, lines);
    };
    tell(stepWords(step, evidence));
    const context = { cluster, steps, done, confirm, stop: interrupts.stop, tell, say, awayMsMax };
    const running = carryOut(step, context).catch((thrown: unknown) => {
      throw done.every((each) => each.do === 'by-hand') ? thrown : afterChange(thrown);
    });
    const outcome = await orAborted(running, interrupts.abandon).finally(() => progress.clear());
    if (outcome === null) return interrupted(steps.length - i);
    if (!outcome.isSkipped) done.push(step);
    const ms = nowMs() - startedMs;
    print(`${i + 1}. `, ms < 1 ? outcome.text : `${outcome.text} (${formatDurationMs(ms)})`);
  }
  if (interrupts.stop.aborted) return interrupted(0);
  process.stdout.write('\n');
  if (next !== undefined) {
    const after = await cluster.look();
    const rest = next(after);
    try {
      if (rest !== null) {
        show(rest, after);
        return await carryOutAll(rest, after, settings, interrupts);
      }
    } catch (thrown) {
      throw afterChange(thrown);
    }
  }
  process.stdout.write('Done.\n');
  return ExitCode.pass;
}

function interrupted(left: number): number {
  const rest = left === 0 ? '' : ` with ${formatCount(left, 'step')} left: run the same command again to resume`;
  print('', `Interrupted${rest}.`);
  return ExitCode.interrupted;
}
