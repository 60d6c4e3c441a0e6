/** The verdict on data directories: whose data to start from, and whether an acknowledged write can be missing. */
import { formatCount, formatNumber } from '../../base/figures.ts';
import type { DirectoryEvidence } from '../../collect/directories.ts';
import { directoriesRules as rules } from '../../troubles/rules.gen.ts';
import type { Answer, Table } from '../answer.ts';
import { type Check, type Finding, judgeAll } from '../check.ts';
import { checkAnswer, explain, severityOf } from '../check-verdict.ts';
import { canStart, type Choice, choose, lackOf, nameIn } from './choice.ts';
import { lastOf } from './logs.ts';
import {
  apartWords,
  bestWords,
  faultOf,
  labelOf,
  labelsOf,
  lackWords,
  proofWords,
  reachWords,
  restoreLineOf,
  unlessOlder,
} from './words.ts';

export interface DirectoriesEvidence {
  readonly checkedAt: string;
  readonly directories: readonly DirectoryEvidence[];
}

interface Subject extends Choice {
  readonly directories: readonly DirectoryEvidence[];
}

const whole: Check<Subject> = {
  ...rules['directory-whole'],
  judge: ({ directories, way }) => {
    const faults = directories.flatMap((each) => {
      const fault = faultOf(each);
      return fault === null ? [] : [`${labelOf(directories, each)} cannot start: ${fault}`];
    });
    if (faults.length === 0) return { status: 'pass', evidence: 'every record and every page is sound' };
    const { replace, backup } = rules['directory-whole'].remedies;
    if (way.is === 'none') return { status: 'fail', evidence: faults.join('. '), remedy: backup };
    return { status: 'warn', evidence: faults.join('. '), ...(way.is === 'start' && { remedy: replace }) };
  },
};

const oneHistory: Check<Subject> = {
  ...rules['directory-history'],
  judge: ({ directories, way }) => {
    if (way.is === 'apart') return { status: 'warn', evidence: apartWords(directories, way) };
    if (directories.filter(({ log }) => log.value !== null).length < 2)
      return { status: 'skip', evidence: 'there are no two logs to compare' };
    return { status: 'pass', evidence: 'the newest log has all that the others have committed' };
  },
};

const majority: Check<Subject> = {
  ...rules['directory-majority'],
  judge: (subject) => {
    const { directories, way, able, voters, outdated } = subject;
    if (!('best' in way)) return { status: 'skip', evidence: 'none can be chosen' };
    const counted = `${able.length} of ${formatCount(voters, 'member')} can start`;
    if (way.is === 'start') return { status: 'pass', evidence: counted };
    const proof = proofWords(directories, subject);
    return {
      status: 'warn',
      evidence: voters === 0 || outdated.length > 0 ? proof : `of these, ${counted}; ${proof}`,
      ...(outdated.length > 0 && { remedy: rules['directory-majority'].remedies.outdated }),
      commands: [restoreLineOf(directories)],
    };
  },
};

export const directoryChecks: readonly Check<Subject>[] = [majority, oneHistory, whole];

export function judgeDirectories({ checkedAt, directories }: DirectoriesEvidence): Answer {
  const subject = { directories, ...choose(directories) };
  const findings = judgeAll(directoryChecks, subject);
  const answer = checkAnswer({
    verdict: subject.way.is === 'apart' ? 'INCONCLUSIVE' : severityOf(findings),
    meaning: meaningOf(subject),
    ...{ checkedAt, findings, causes: explain(subject, findings, []) },
    table: tableOf(subject),
    names: directories.flatMap(({ path, log }) => [
      path,
      (log.value && nameIn(directories, log.value.memberId)) ?? path,
    ]),
  });
  return { ...answer, facts: factsOf(subject) };
}

/** A directory alone is a backup too: `asBackup` is the answer about its database, whose findings and table stay. */
export function withLog(asBackup: Answer, directory: DirectoryEvidence): Answer {
  const own = judgeDirectories({ checkedAt: asBackup.checkedAt!, directories: [directory] });
  // The remedy for a missing sha256 restores the database alone, which loses what only the log has.
  const isUnsummed = ({ id, status }: Finding): boolean =>
    id === 'backup-integrity' && status === 'warn' && canStart(directory);
  const joined = {
    causes: [...own.causes, ...asBackup.causes],
    findings: [
      ...asBackup.findings.map((each) => (isUnsummed(each) ? { ...each, remedy: null, commands: [] } : each)),
      ...own.findings,
    ],
    blocks: [...asBackup.blocks, ...own.blocks],
  };
  if (asBackup.verdict !== 'WARNING') return { ...asBackup, ...joined, facts: [...asBackup.facts, own.meaning] };
  return { ...asBackup, ...joined, meaning: own.meaning, facts: own.facts, names: own.names };
}

function meaningOf({ directories, way, able }: Subject): string {
  switch (way.is) {
    case 'start':
      return able.length === 1
        ? `start ${labelsOf(directories, able)} as it is: it has every acknowledged write`
        : `start ${labelsOf(directories, able)} as they are, and do nothing else: they have every acknowledged write`;
    case 'force':
      return bestWords(directories, way.best);
    case 'database':
      return `the database of ${labelOf(directories, way.best)} has the best data: revision ${formatNumber(way.best.database.value.revision)}`;
    case 'apart':
      return 'nobody can say whose data are right';
    case 'none':
      return 'no cluster can start from these data';
  }
}

function factsOf({ directories, way }: Subject): readonly string[] {
  if (way.is !== 'start') return [];
  return [
    unlessOlder,
    `${labelOf(directories, way.best)} has the newest data: ${reachWords(way.best)}`,
    'never start one with --force-new-cluster: that can drop the newest writes',
  ];
}

function tableOf({ directories, way, newest }: Subject): Table {
  const rowOf = (directory: DirectoryEvidence): readonly string[] => {
    const { path, log, database } = directory;
    const last = log.value === null ? null : lastOf(log.value);
    const isCompared = newest !== null && way.is !== 'apart' && (log.value ?? database.value) !== null;
    const lack = isCompared ? lackOf(directory, newest) : undefined;
    return [
      path,
      log.value === null ? '–' : (nameIn(directories, log.value.memberId) ?? log.value.memberId),
      ...[last?.term, last?.index, log.value?.commitIndex, database.value?.revision].map((figure) =>
        figure === undefined ? '–' : formatNumber(figure),
      ),
      lack === undefined ? '–' : lack === null ? 'nothing' : lackWords(lack),
    ];
  };
  return {
    ...{ kind: 'table', title: 'Data directories', of: 'results' },
    columns: ['directory', 'member', 'term', 'last entry', 'committed', 'database revision', 'lacks'],
    rows: directories.map(rowOf),
    minor: ['committed', 'database revision'],
    chosen: directories.map((each) => 'best' in way && each === way.best),
  };
}
