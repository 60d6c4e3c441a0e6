/** The verdict on all that a file or a folder starts. */
import { formatList } from '../../base/figures.ts';
import { effects } from '../../troubles/rule.ts';
import { configRules } from '../../troubles/rules.gen.ts';
import { text } from '../../troubles/text/config.gen.ts';
import { type Check, type CheckJudgement, type Finding, judgeAll } from '../check.ts';
import type { Answer, Table } from '../answer.ts';
import { checkAnswer, severityOf } from '../check-verdict.ts';
import { diagnoseFindings } from '../diagnosis/causes.ts';
import { isOldVersion } from '../../flags/releases.ts';
import { configChecks } from './config-checks.ts';
import { isKnown, listOf, settingOf, type Settings, valueOf } from './settings.ts';
import { judgeWithFaults, possibleReleases, type StartFault, startFaults } from './start-faults.ts';
import { unboundPeerUrls } from './address-checks.ts';
import { judgeProblems, locationOf, unplaced } from './places.ts';

/** These checks fail only if the cluster cannot bootstrap. */
const neverForms: ReadonlySet<string> = new Set(['pod-order', 'advertised-urls']);

export interface ConfigEvidence {
  readonly checkedAt: string;
  /** Of the file or folder, as it was typed. */
  readonly name: string;
  /** One for each etcd that it starts. */
  readonly configurations: readonly Settings[];
  /** What was not read of a large folder; null if all was. */
  readonly leftOut: string | null;
}

export function judgeSettings({ configurations, name, checkedAt, leftOut }: ConfigEvidence): Answer {
  const faultsOf = new Map(configurations.map((settings) => [settings, startFaults(settings)]));
  const checks = configChecks.map((check) => ofEach(check, faultsOf));
  const findings = judgeAll([...checks, ...(configurations.length > 1 ? comparisonChecks : [])], configurations);
  const verdict = severityOf(findings);
  const contents = describeContents(configurations);
  return checkAnswer({
    verdict,
    meaning: text.verdict.headline({ meaning: meaningOf(findings, verdict), name, contents, leftOut }),
    checkedAt,
    causes: diagnoseFindings(findings).causes,
    findings,
    table: tableOf(configurations),
  });
}

function meaningOf(findings: readonly Finding[], verdict: ReturnType<typeof severityOf>): string {
  const troubles = findings.filter(({ status }) => status === 'warn' || status === 'fail');
  const failed = troubles.filter(({ status }) => status === 'fail');
  if (failed.some(({ effect }) => effect === 'no-writes')) return text.verdict.noStart;
  if (failed.some(({ id }) => neverForms.has(id))) return text.verdict.neverForms;
  const isUnread = troubles.length > 0 && troubles.every(({ id }) => id === 'named-files');
  return isUnread ? text.verdict.partlyRead : text.verdict[verdict];
}

type ComparisonCheck = Check<readonly Settings[]>;

/** Judges each configuration, and reports those with a problem. */
function ofEach(check: Check<Settings>, faultsOf: ReadonlyMap<Settings, readonly StartFault[]>): ComparisonCheck {
  return {
    ...check,
    judge: () => {
      const all = [...faultsOf].map(([settings, faults]) => ({
        settings,
        ...judgeWithFaults(check, settings, faults),
      }));
      const having = (wanted: string): Judged[] => all.filter(({ status }) => status === wanted);
      const groups = [[...having('fail'), ...having('warn')], having('pass'), having('skip')];
      const reported = groups.find((group) => group.length > 0)!;
      const remedies = new Set(reported.flatMap(({ remedy }) => remedy ?? []));
      return {
        ...reported[0]!,
        effect: effects.find((effect) => reported.some((each) => each.effect === effect)) ?? 'later',
        evidence: evidenceOf(reported, all.length),
        ...(remedies.size > 0 && { remedy: [...remedies].join(' ') }),
      };
    },
  };
}

type Judged = CheckJudgement & { readonly settings: Settings };

/** Evidence that several configurations share is reported once. */
function evidenceOf(reported: readonly Judged[], count: number): string {
  const all = [...new Set(reported.map(({ evidence }) => evidence))];
  if (count === 1 || (all.length === 1 && reported.length === count)) return all.join();
  const words = all.map((evidence) => {
    const alike = reported.filter((each) => each.evidence === evidence);
    const isPlaced = alike[0]!.at?.file === alike[0]!.settings.file;
    return isPlaced ? evidence : `${formatList(alike.map(({ settings }) => labelOf(settings)))}: ${evidence}`;
  });
  return words.join('; ');
}

function labelOf({ what, file }: Settings): string {
  return what ?? file;
}

/** `a compose file with 12 settings for etcd v3.5.21` */
function describeContents(configurations: readonly Settings[]): string {
  const [only, ...others] = configurations;
  const formats = [...new Set(configurations.map(({ format }) => format))];
  if (only === undefined || others.length > 0) return text.verdict.several({ count: configurations.length, formats });
  const possible = possibleReleases(only);
  const range = text.verdict.versionRange({ first: possible[0]!, last: possible.at(-1)! });
  const version = isOldVersion(only.version)
    ? text.verdict.oldVersion({ version: only.version!, range })
    : ((only.release && only.version) ?? range);
  const count = only.settings.filter(({ from }) => from !== 'added').length;
  return text.verdict.one({ format: only.format, count, version });
}

function tableOf(configurations: readonly Settings[]): Table {
  const rowsOf = ({ settings }: Settings): string[][] => settings.map((each) => [`--${each.name}`, each.text]);
  const [only, ...others] = configurations;
  const isOne = only !== undefined && others.length === 0;
  return {
    kind: 'table',
    title: text.verdict.tableTitle,
    of: 'settings',
    columns: isOne ? ['flag', 'value'] : ['etcd', 'flag', 'value'],
    rows: isOne ? rowsOf(only) : configurations.flatMap((each) => rowsOf(each).map((row) => [labelOf(each), ...row])),
  };
}

/** Groups configurations whose member lists overlap. Two with the same name are variants, such as one for tests, not peers. */
function clustersIn(all: readonly Settings[]): readonly (readonly Settings[])[] {
  const clusters: Settings[][] = [];
  for (const each of all.filter((settings) => isKnown(settings, 'name'))) {
    const members = listOf(each, 'initial-cluster');
    const isPeer = (other: Settings): boolean =>
      listOf(other, 'initial-cluster').some((member) => members.includes(member));
    const own = clusters.find(
      (cluster) => cluster.some(isPeer) && cluster.every((other) => valueOf(other, 'name') !== valueOf(each, 'name')),
    );
    if (own === undefined) clusters.push([each]);
    else own.push(each);
  }
  return clusters.filter((cluster) => cluster.length > 1);
}

/** `a.yaml:3: --x is 1, b.yaml: --x is 2`, if the members do not all have the same value. */
function differenceIn(cluster: readonly Settings[], flag: string): string[] {
  // The order of a list does not matter.
  const values = new Map(cluster.map((each) => [valueOf(each, flag).split(',').sort().join(), each]));
  if (values.size < 2) return [];
  const seen = [...values.values()].map((each) => {
    const [setting, value] = [settingOf(each, flag), valueOf(each, flag)];
    const place = setting === null || setting.from === 'added' ? `${labelOf(each)}: ` : locationOf(setting);
    return place + (value === '' ? text.members.unset({ flag }) : text.members.value({ flag, value }));
  });
  return [seen.join(', ')];
}

const oneCluster: ComparisonCheck = {
  ...configRules['one-cluster'],
  judge: (all) => {
    const problems = clustersIn(all).flatMap((cluster) => {
      const isLoopbackOnly = cluster.every((each) => unboundPeerUrls(each).length > 0);
      const fresh = cluster.filter((each) => valueOf(each, 'initial-cluster-state') === 'new');
      const differences = ['initial-cluster', 'initial-cluster-token'].flatMap((name) => differenceIn(fresh, name));
      return isLoopbackOnly ? [text.members.allLoopback, ...differences] : differences;
    });
    return judgeProblems(problems.map(unplaced), 'fail', text.members.oneCluster);
  },
};

const alike: ComparisonCheck = {
  ...configRules['same-settings'],
  judge: (all) => {
    const names = ['heartbeat-interval', 'election-timeout', 'quota-backend-bytes'];
    const problems = clustersIn(all).flatMap((cluster) => {
      const versions = [...new Set(cluster.flatMap(({ release }) => release ?? []))].sort();
      const mixed = versions.length < 2 ? [] : [text.members.mixedVersions({ versions })];
      return [...names.flatMap((name) => differenceIn(cluster, name)), ...mixed];
    });
    return judgeProblems(problems.map(unplaced), 'warn', text.members.alike);
  },
};

export const comparisonChecks: readonly ComparisonCheck[] = [oneCluster, alike];
