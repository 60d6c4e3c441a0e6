/** Prints how one member starts alone on a copy of its data, and how the others join it. */
import { shellLine } from '../base/shell-line.ts';
import type { Distribution } from '../checks/repairs/distribution.ts';
import { clusterList } from '../checks/repairs/initial-cluster.ts';
import { isKubernetes } from '../checks/repairs/who-runs-it.ts';
import { wayWords } from './own-restore.ts';
import { exchangeParts, type RestoredMember, stopWords, usualPlaces } from './restore-lines.ts';

export interface ForcedStart {
  /** One, or several if nothing tells which of them runs it. */
  readonly runners: readonly Distribution[];
  readonly members: readonly (RestoredMember & { readonly isLearner: boolean })[];
  /** The one of them that starts. */
  readonly own: RestoredMember;
  readonly clientUrl: string;
  /** It has keys of a Kubernetes. */
  readonly isKubernetes: boolean;
  /** The name of the copy, and of the folder that keeps the old data. Both can stand in a shell line. */
  readonly folder: string;
  readonly kept: string;
  /** The path of the original database. */
  readonly database: string;
}

export function forcedSteps(start: ForcedStart): string {
  const { runners, members, own, folder, kept, database } = start;
  const isDoubtful = runners.length > 1;
  const ways = runners.map((runner) => {
    if (!isKubernetes(runner))
      return [...(isDoubtful ? ['If you start etcd yourself:', ''] : []), ...plainSteps(start)];
    const exchange = (data: string): readonly string[] => [
      `# in the folder that has ${folder}:`,
      ...[`DATA=${data}`, ...usualPlaces.slice(1), exchangeParts(kept, folder).join(' && ')],
    ];
    const steps = runner.force?.(members, own, exchange);
    if (steps !== undefined) return wayWords(runner, steps, isDoubtful);
    return [`If ${runner.name} runs this etcd, it takes no log: ${shellLine(['bench', 'fix', 'restore', database])}`];
  });
  return [
    `The copy is complete. Bring the folder ${folder} to the machine of ${own.name}, with its permissions: it has all keys.`,
    ...ways.flatMap((lines) => ['', ...lines]),
    ...joinWords(start),
    '',
  ].join('\n');
}

function plainSteps({ own, folder, kept, isKubernetes: hasApiServers }: ForcedStart): readonly string[] {
  return [
    ...stopWords,
    ...(hasApiServers ? ['   It has the data of a Kubernetes: stop all API servers first, and start them last.'] : []),
    '',
    `2. On ${own.name}, as root and in the folder that has the copy, say where etcd has its data: DATA is its --data-dir, and WAL`,
    '   its --wal-dir, if it has one.',
    '',
    ...usualPlaces.map((line) => `   ${line}`),
    '',
    `3. Put the copy in place. The old data are kept in ${kept}, beside it. If the first line finds no such file,`,
    '   nothing has changed: correct DATA or WAL.',
    '',
    `   ${exchangeParts(kept, folder).join(' &&\n   ')}`,
    '',
    `4. Start etcd on ${own.name} with --force-new-cluster. As soon as it serves, start it again without that flag.`,
  ];
}

function joinWords({ members, own, clientUrl }: ForcedStart): readonly string[] {
  const others = members.filter((member) => member !== own);
  const voters = others.filter(({ isLearner }) => !isLearner).map((member) => clusterList([member], member));
  const line = shellLine(['bench', 'fix', 'replace', ...voters, '--endpoints', clientUrl]);
  return [
    '',
    'Then the others join, empty. Never start one of them with its old data. This guides through it; add the certificates and the',
    'user that your cluster needs:',
    '',
    `   ${line}`,
    // Up to 3.5.24 and 3.6.5 a forced start leaves learners in the list.
    ...others
      .filter(({ isLearner }) => isLearner)
      .map(
        ({ name }) =>
          `\n${name} was a learner. If "etcdctl member list" still has it, remove it first. Add it again later.`,
      ),
  ];
}
