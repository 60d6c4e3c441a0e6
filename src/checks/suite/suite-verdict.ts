/**
 * Decides the verdict of a suite, which is a series of benchmark steps that shows whether hosts are ready for
 * production. The verdict follows from the criteria, each of which is a measured value and its limit. A criterion
 * without a result never passes. The verdict is a pure function of the suite's saved documents.
 */
import { ExitCode } from '../../base/failure.ts';
import { formatList, formatNumber, sentences } from '../../base/figures.ts';
import { shellLine, withFlag } from '../../base/shell-line.ts';
import { isRun, type SuiteResult } from '../../bench/result/suite.ts';
import { text } from '../../troubles/text/suite.gen.ts';
import type { Answer } from '../answer.ts';
import { describeMissingDirectory } from '../compare/host-setup.ts';
import { valueWords } from '../compare/parameter.ts';
import { etcdDefaults } from '../compare/timeout-figures.ts';
import { serverNotes } from '../decision/server-notes.ts';
import { hasHeld } from '../verdict.ts';
import { type Ceiling, ceilingOf } from './ceiling.ts';
import { type Criterion, hostNames, type Shortfall } from './criterion.ts';
import { hostCriteria, hostFindings, storageCriteria } from './host-criteria.ts';
import { purchaseOf } from './purchase.ts';
import { type JudgedStep, judgeStep, stepCriterion } from './step-criteria.ts';
import type { SuiteVerdict } from './suite-answer.ts';
import { describeLoad, type StepLoad, type TestedLoad, testedLoads } from './tested-loads.ts';
import { timeoutsCriterion } from './timeouts-criterion.ts';

const exitCodes = {
  PASS: ExitCode.pass,
  MEASURED: ExitCode.pass,
  FAIL: ExitCode.fail,
  INCONCLUSIVE: ExitCode.inconclusive,
  INTERRUPTED: ExitCode.interrupted,
};

/**
 * Judges all criteria, and builds the report. The headline is about the worst criterion. After a pass, the report also
 * recommends hardware. If the suite's `directory` is given, the advice can be to resume the suite.
 */
export function judgeSuite(suite: SuiteResult, directory?: string): SuiteVerdict {
  const steps = [...suite.runs].map(([name, result]) => judgeStep(name, result));
  const criteria = criteriaOf(suite, steps);
  const failed = criteria.filter(({ status }) => status === 'fail');
  // A failed load has a diagnosis, which is more informative than a missed limit.
  const failedLoads = failed.filter(({ id }) => suite.runs.has(id));
  const worst =
    failedLoads.find(({ problem }) => !problem?.isUnexplained) ??
    failedLoads[0] ??
    failed[0] ??
    criteria.find(({ status }) => status === 'skip');
  const verdict =
    suite.interrupted !== null
      ? 'INTERRUPTED'
      : failed.length > 0
        ? 'FAIL'
        : worst || suite.failure
          ? 'INCONCLUSIVE'
          : steps.every((step) => step.verdict.verdict === 'MEASURED')
            ? 'MEASURED'
            : 'PASS';
  const loads = loadsWith(verdict, steps);
  const deciding = verdict === 'FAIL' || (verdict === 'INCONCLUSIVE' && !suite.failure) ? worst : undefined;
  const hosts = hostNames(suite);
  const sized = verdict === 'PASS' && loads.length === 1 ? sizedStep(steps) : undefined;
  const ceiling = verdict === 'PASS' && suite.ceiling ? ceilingOf(suite.ceiling) : null;
  const headline = headlineOf(
    suite,
    { verdict, criteria, loads },
    deciding?.problem?.summary ?? suite.failure?.words ?? '',
  );
  const advice =
    verdict === 'PASS' ? adviceAfterPass(suite, criteria) : adviceAfterFailure(deciding?.problem, criteria);
  const settings = serverNotes([...suite.runs.values()]);
  const isResumable = directory !== undefined && mayResume(suite, verdict, steps);
  return {
    ...{ verdict, hosts, criteria, loads, ceiling, deciding: deciding?.id ?? null, hostFindings: hostFindings(suite) },
    ...{ checkedAt: suite.startedAt, causes: [], findings: [], blocks: [], names: [...hosts, 'fsync'] },
    exitCode: suite.failure?.exitCode ?? exitCodes[verdict],
    meaning: ceiling === null ? headline : `${headline}; ${describeCeiling(ceiling)}`,
    facts: deciding?.problem?.evidence ?? [],
    notes: untested(suite, ceiling),
    ...(settings.length > 0 && { serverNotes: settings }),
    resumptions: describeResumptions(suite),
    scope: loads.length === 1 ? describeLoad(steps.map(stepLoad)) : [],
    specification: sized ? specificationOf(sized, steps, criteria) : null,
    purchase: sized ? purchaseOf(suite, sized, sized.verdict.requirements!) : null,
    ...advice,
    ...(isResumable && {
      remedy: sentences(advice.remedy !== text.skipped.remedy && (advice.remedy ?? null), text.next.resume),
      next: shellLine(withFlag(suite.command, '--resume', directory)),
    }),
  };
}

/** Whether resuming the suite could help, because a step is missing or inconclusive. */
function mayResume(
  { steps, failure }: SuiteResult,
  verdict: SuiteVerdict['verdict'],
  judged: readonly JudgedStep[],
): boolean {
  if (verdict !== 'INCONCLUSIVE') return verdict === 'INTERRUPTED';
  const isUndecided = judged.some((step) => !hasHeld(step.verdict.verdict));
  return failure !== null || isUndecided || steps.some(({ skipped }) => skipped === text.skipped.stopped);
}

function describeCeiling({ parameter, low, high }: Ceiling): string {
  const [from, to] = [formatNumber(low), valueWords({ name: parameter }, high ?? low)];
  return high === null ? text.ceiling.atLeast({ to }) : text.ceiling.between({ from, to });
}

function describeResumptions({ resumptions = [] }: SuiteResult): readonly string[] {
  return resumptions.flatMap(({ at, steps }) =>
    steps.length === 0 ? [] : text.resumed({ at: `${at.slice(0, 16).replace('T', ' ')} UTC`, steps }),
  );
}

/**
 * The loads that the headline may name. A pass names only loads that passed. Searches and comparisons have no single
 * load.
 */
function loadsWith(verdict: SuiteVerdict['verdict'], steps: readonly JudgedStep[]): readonly TestedLoad[] {
  const fixed = steps.filter((step) => step.verdict.recommendation === null);
  const judged = fixed.filter((step) => ['PASS', verdict].includes(step.verdict.verdict));
  return testedLoads(judged.map(stepLoad));
}

function stepLoad({ name, result }: JudgedStep): StepLoad {
  return { ...result, name };
}

function criteriaOf(suite: SuiteResult, steps: readonly JudgedStep[]): readonly Criterion[] {
  const judged = (wanted: string) => steps.find(({ name }) => name === wanted);
  const differences = judged('load')?.verdict.placement?.warnings ?? [];
  const ofSteps = suite.steps.flatMap((step) =>
    step.name === 'hosts'
      ? hostCriteria(suite, step.skipped, differences)
      : isRun(suite, step.name)
        ? stepCriterion(suite, step, judged(step.name))
        : [],
  );
  const hasTimeouts = hasSteps(suite, 'hosts', 'load') && !hasSteps(suite, 'timeouts');
  return [...storageCriteria(suite), ...ofSteps, ...(hasTimeouts ? [timeoutsCriterion(suite, steps)] : [])];
}

function hasSteps({ steps }: SuiteResult, ...names: readonly string[]): boolean {
  return names.every((wanted) => steps.some(({ name }) => name === wanted));
}

/** A shortened load shows readiness only if it still spans a compaction interval of Kubernetes. */
const readyMsMin = 5 * 60_000;

function headlineOf(
  suite: SuiteResult,
  { verdict, criteria, loads }: Pick<SuiteVerdict, 'verdict' | 'criteria' | 'loads'>,
  problem: string,
): string {
  const { isQuick, isEtcd, placement, steps, runs } = suite;
  const names = loads.map(({ name, changedMs }) =>
    text.load.timed({ name, changedMs: verdict === 'PASS' && !isQuick ? changedMs : null }),
  );
  const load = formatList(names) || null;
  const warnings = criteria.filter(({ status }) => status === 'warn').length || null;
  const values = { hosts: hostNames(suite), server: isEtcd ? 'etcd' : text.builtIn, load, isQuick, warnings, problem };
  // Only etcd itself, with a host for each member, shows whether those hosts are ready.
  const isReal = isEtcd && placement !== null && suite.load !== null && loads.length === 1 && load !== null;
  const isFull = !isQuick && loads.every(({ changedMs }) => changedMs === null || changedMs >= readyMsMin);
  switch (verdict) {
    case 'PASS':
      return isReal && isFull ? text.headline.ready({ ...values, load }) : text.headline.passed(values);
    case 'MEASURED':
      return text.headline.measured(values);
    case 'FAIL':
      return isReal ? text.headline.notReady({ ...values, load }) : text.headline.failed(values);
    case 'INCONCLUSIVE':
      return text.headline.undecided(values);
    case 'INTERRUPTED': {
      const done = steps.filter(({ name, skipped }) => skipped === null && !runs.get(name)?.interrupted).length;
      return text.headline.interrupted({ ...values, done, steps: steps.length });
    }
  }
}

/** What the suite did not test, the most important first. */
function untested({ placement, isEtcd, isQuick }: SuiteResult, ceiling: Ceiling | null): readonly string[] {
  const applies = {
    local: placement === null,
    builtIn: !isEtcd,
    quick: isQuick,
    ceiling: ceiling !== null,
    credits: true,
    others: true,
  };
  const gaps = (Object.keys(applies) as (keyof typeof applies)[]).filter((gap) => applies[gap]);
  return [...describeMissingDirectory(placement?.hosts ?? []), ...gaps.map((gap) => text.untested[gap])];
}

/** The step from which the hardware recommendation is derived. The step `compaction` is preferred. */
function sizedStep(steps: readonly JudgedStep[]): JudgedStep | undefined {
  const sized = steps.filter(
    ({ name, verdict, result }) =>
      verdict.requirements && !result.search && !['headroom', 'member-down'].includes(name),
  );
  return sized.find(({ name }) => name === 'compaction') ?? sized[0];
}

/** The hardware requirements of the sized step, with the etcd flags to use. */
function specificationOf(
  step: JudgedStep,
  steps: readonly JudgedStep[],
  criteria: readonly Criterion[],
): SuiteVerdict['specification'] {
  const requirements = step.verdict.requirements!;
  const quotaBytes = requirements.recommended.databaseBytes;
  const outgrowsConfig = step.result.config && (quotaBytes ?? 0) > (requirements.quotaBytes ?? Infinity);
  const keepsTimeouts =
    criteria.some(({ id, status }) => id === 'timeouts' && status === 'pass') &&
    !steps.some(({ name }) => name === 'timeouts');
  const flags = {
    ...(keepsTimeouts && {
      'heartbeat-interval': etcdDefaults.heartbeatMs,
      'election-timeout': etcdDefaults.timeoutMs,
    }),
    ...(quotaBytes !== null && { 'quota-backend-bytes': quotaBytes }),
    ...step.result.workload.flags,
    ...(outgrowsConfig && { 'quota-backend-bytes': quotaBytes }),
  };
  return { ...requirements, flags: Object.entries(flags).map(([name, value]) => `--${name}=${value}`) };
}

const idleMeasurements = ['fsync-p99', 'peer-rtt-p99', 'packet-loss', 'peer-bandwidth'];

/**
 * The advice after a failure. If the failure has no known cause, a disk or link that was bad even while idle is the
 * best lead, so its remedy is used. That remedy only asks the user to check the disk or link.
 */
function adviceAfterFailure(
  problem: Shortfall | null | undefined,
  criteria: readonly Criterion[],
): Pick<Answer, 'remedy' | 'next'> {
  const lead = criteria.find(({ id, status }) => idleMeasurements.includes(id) && ['warn', 'fail'].includes(status));
  const remedy = (problem?.isUnexplained && lead ? lead.problem : problem)?.remedy;
  return { next: null, ...(remedy && { remedy }) };
}

function adviceAfterPass(
  { command, testbedFlags, isEtcd, isQuick }: SuiteResult,
  criteria: readonly Criterion[],
): Pick<Answer, 'remedy' | 'next'> {
  const [remedy] = criteria.flatMap(({ problem }) => problem?.remedy ?? []);
  if (remedy !== undefined) return { remedy, next: null };
  const full = command.filter((word) => word !== '--quick');
  if (!isEtcd) return { remedy: text.next.etcd, next: shellLine(withFlag(full, '--target', 'etcd')) };
  if (isQuick) return { remedy: text.next.full, next: shellLine(full) };
  return {
    remedy: text.next.soak,
    next: shellLine([...command.slice(0, command.indexOf('run') + 1), 'soak', ...testbedFlags]),
  };
}
