/** Shows the plan of a repair on the hosts, asks, and reports each step of the controller. */
import { nowMs, sleep } from '../base/clock.ts';
import { formatDurationMs } from '../base/duration.ts';
import { ExitCode, Failure } from '../base/failure.ts';
import { comment } from '../base/shell-line.ts';
import { on } from '../checks/repairs/plain.ts';
import { outlineOf } from '../fix/controller/outline.ts';
import { isRefusal, type Plan, type Step } from '../fix/controller/plan.ts';
import { reconcile, restartStopped, type World } from '../fix/controller/reconcile.ts';
import { planFor, type Request } from '../fix/controller/request.ts';
import { lists, type State } from '../fix/controller/state.ts';
import { afterChange, refused, stuck } from '../fix/procedure.ts';
import { demandSupported, type Installations, observableAmong, supportedAmong } from '../fix/ssh/installations.ts';
import { Observer } from '../fix/ssh/observer.ts';
import { perform, scriptsOf, type Session } from '../fix/ssh/perform.ts';
import {
  checkPeerUrls,
  checkRestore,
  checkUnits,
  compareHashes,
  demandDownloadSpace,
  demandPeerCertificates,
} from '../fix/ssh/prepare.ts';
import type { Replacement } from '../fix/ssh/replacement.ts';
import { withData, writeJournal } from '../fix/ssh/scripts.ts';
import { text } from '../troubles/text/fix-ssh.gen.ts';
import { isAgreed, print, showLines } from './fix-dialog.ts';
import { conclude } from './fix-steps.ts';
import type { TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { printLine } from './output.ts';
import { Progress } from './progress.ts';

interface Context extends Pick<Session, 'hosts' | 'cluster' | 'survey' | 'directory' | 'members' | 'rescued'> {
  readonly found: Installations;
  readonly replacement: Replacement | null;
  readonly awayMsMax: number;
  readonly flags: TypedFlags;
  readonly interrupts: Interrupts;
}

const pauseMs = 500;

function sessionOf({ kind }: Request, context: Context, progress: Progress): Session {
  const onProgress = (message: string): void => progress.status(message);
  const installations = observableAmong(context.found, kind);
  const hashes = async () => context.replacement?.hashes ?? compareHashes(context.cluster);
  const options = { ...context, kind, installations, compareHashes: hashes, onProgress };
  return { ...options, observer: new Observer(options) };
}

/** For the manual steps. Each call of the result observes the hosts, and throws a Failure if the controller would refuse. */
export function invariantCheck(request: Request, context: Context): () => Promise<void> {
  const progress = new Progress();
  const { observer } = sessionOf(request, context, progress);
  return async () => {
    const plan = planFor(request, await observer.observe([]).finally(() => progress.clear()));
    if (isRefusal(plan)) throw refused(plan.reason, plan.remedy);
  };
}

/** Returns the exit code. */
export async function runController(request: Request, context: Context): Promise<number> {
  const { flags, interrupts, cluster } = context;
  const progress = new Progress();
  const session = sessionOf(request, context, progress);
  const world = worldOf(session, progress, interrupts.stop);
  const state = await world.observe([]).finally(() => progress.clear());
  const unfinished = new Set(state.hosts.flatMap(({ journal }) => journal?.command ?? []));
  for (const command of request.kind === 'undo' ? [] : unfinished)
    printLine(text.unfinished({ command, flags: isPlainUndo(command) ? null : request.flags }));

  const plan = planFor(request, state);
  // A missing confirmation is no reason to restart anything: the user is about to give it.
  if (isRefusal(plan) && 'word' in plan) throw refused(plan.reason, plan.remedy);
  try {
    if (isRefusal(plan)) throw refused(plan.reason, plan.remedy);
    show(plan, await checkPlan(plan, state, context), state, session, flags.has('all'));
  } catch (thrown) {
    const mayRestart = thrown instanceof Failure && flags.has('yes') && unfinished.has(request.command);
    if (!mayRestart || !(await restartStopped(request, world).finally(() => progress.clear()))) throw thrown;
    throw stuck(thrown.message, text.restartedRemedy(request));
  }
  if (!(await isAgreed(flags))) return ExitCode.pass;

  process.stdout.write('\n');
  interrupts.watch();
  const resumable =
    isPlainUndo(request.command) && request.confirmed.length === 0 ? { ...request, flags: null } : request;
  let exitCode: number = ExitCode.pass;
  // The journal outlasts the last line of output. After a crash before that line, the same command would otherwise restore again.
  const perform: World['perform'] = async (step, ...rest) => {
    if (step.do === 'finish' && plan.kind !== 'abandon') {
      progress.clear();
      process.stdout.write('\n');
      const remaining = cluster.without(retiredUrls(plan, state));
      exitCode = await conclude(await remaining.look(), remaining, true, interrupts.stop);
    }
    return world.perform(step, ...rest);
  };
  try {
    const { end, done } = await reconcile(plan, { ...world, perform }, context.awayMsMax).catch((thrown: unknown) => {
      progress.line(text.unfinished(resumable));
      throw afterChange(thrown);
    });
    progress.clear();
    if (typeof end !== 'string' && done.length > 0) printLine(text.unfinished(resumable));
    if (typeof end !== 'string') throw (done.length > 0 ? stuck : refused)(end.reason, end.remedy);
    if (end === 'finished' && plan.kind !== 'abandon') return exitCode;
    process.stdout.write('\n');
    const interrupted = done.at(-1)?.do === 'start' ? text.interruptedAfterStart : text.interrupted;
    print('', end === 'finished' ? text.undo.abandoned(request) : interrupted(resumable));
    return end === 'finished' ? ExitCode.pass : ExitCode.interrupted;
  } finally {
    progress.clear();
    interrupts.release();
  }
}

/** "bench fix undo" may resume such a command, so the messages must not offer it as the way to abandon it. */
function isPlainUndo(command: string): boolean {
  return command.startsWith('bench fix undo') && !command.includes(' --from ');
}

/** The client URLs of the members that move to another host. */
function retiredUrls(plan: Plan, { quorums, hosts }: State): readonly string[] {
  if (plan.kind !== 'replace') return [];
  const [ids, targets] = [[...plan.formerIds.values()], hosts.filter(({ host }) => plan.hosts.includes(host))];
  const retired = quorums
    .flatMap(({ members }) => members)
    .filter((each) => ids.includes(each.id) && !lists(targets, each));
  return retired.flatMap(({ clientUrls = [] }) => clientUrls);
}

/** Returns further notes. */
async function checkPlan(
  plan: Plan,
  state: State,
  { replacement, found, hosts, survey, directory }: Context,
): Promise<readonly string[]> {
  if (plan.kind !== 'abandon') {
    await demandDownloadSpace(plan, state, directory);
    await demandPeerCertificates(plan, state, hosts);
  }
  const units = await checkUnits(plan, hosts, found);
  if (plan.kind !== 'restore') return [...((await replacement?.check()) ?? []), ...units];
  demandSupported(found);
  const moves = await checkPeerUrls(state, survey);
  return [...moves, ...(await checkRestore(plan, hosts, supportedAmong(found), survey.hasIdentity)), ...units];
}

function show(plan: Plan, notes: readonly string[], state: State, session: Session, showsScripts: boolean): void {
  const steps = outlineOf(plan, state)
    .map((step) => ({ step, scripts: scriptsOf(step, plan, state, session) }))
    .filter(({ step, scripts }) => step.do !== 'reset-unit' || scripts.length > 0);
  print('', plan.summary);
  process.stdout.write('\n');
  for (const [i, { step, scripts }] of steps.entries()) {
    const lines = scripts.flatMap(([host, script]) => [
      comment(`${on(host.host)}:`),
      withData(host, script).join(' && '),
    ]);
    showLines(`${i + 1}. `, titleOf(step, plan, session), showsScripts ? lines : []);
  }
  process.stdout.write('\n');
  for (const note of [...plan.risks.map(text.confirmed), ...plan.notes, ...notes]) print('', note);
}

function titleOf({ do: kind, hosts, member = '' }: Step, plan: Plan, { installations }: Session): string {
  const { service, dataDirectory } = installations.find(({ host }) => host === hosts[0]!.host)!;
  const facts = {
    hosts,
    member,
    id: plan.id,
    dataDirectory,
    isKubeadm: service === null,
    restarts: plan.kind === 'replace' && Boolean(service?.configFile),
  };
  return text.step[kind](facts);
}

function worldOf(session: Session, progress: Progress, stop: AbortSignal): World {
  const { hosts, installations, observer } = session;
  let count = 0;
  return {
    nowMs,
    isInterrupted: () => stop.aborted,
    observe: (renewed) => observer.observe(renewed),
    record: ({ host }, journal) =>
      hosts.run(
        installations.find((each) => each.host === host)!,
        writeJournal(journal),
      ),
    pause: (reason) => {
      progress.status(text.waiting({ reason }));
      return sleep(pauseMs, stop);
    },
    perform: async (step, plan, state) => {
      const startedMs = nowMs();
      progress.status(titleOf(step, plan, session));
      const outcome = await perform(step, plan, state, session).finally(() => progress.clear());
      if (typeof outcome !== 'string') return outcome;
      if (step.do !== 'finish' || plan.kind === 'abandon')
        print(`${++count}. `, `${outcome} (${formatDurationMs(nowMs() - startedMs)})`);
      return null;
    },
  };
}
