/** `bench fix --ssh`: plans a repair from the hosts, or resumes the one that was interrupted. */
import { ExitCode } from '../base/failure.ts';
import { memberVersions } from '../checks/newer-version.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { describeGap } from '../collect/member-artifacts.ts';
import { hostNamesIn, routeOverSsh, withSites } from '../collect/sources/ssh.ts';
import { defragProcedure } from '../fix/defragment.ts';
import { FixedCluster } from '../fix/fixed-cluster.ts';
import { demandAccess, demandKnownVersions, type Procedure, refused } from '../fix/procedure.ts';
import { spaceProcedure } from '../fix/space.ts';
import { RepairHosts } from '../fix/ssh/hosts.ts';
import { Journal } from '../fix/ssh/journal.ts';
import { replaceOverSsh } from '../fix/ssh/replace.ts';
import { demandLostQuorum, restoreProcedure } from '../fix/ssh/restore.ts';
import { text } from '../troubles/text/fix-ssh.gen.ts';
import { printVariables, readConnection, readUser } from './connection-options.ts';
import { isAgreed } from './fix-dialog.ts';
import { apply, type Settings, show } from './fix-steps.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { printLine } from './output.ts';
import { Progress } from './progress.ts';
import { repeatingCommand } from './repeating-command.ts';

type Options = Omit<Settings, 'cluster'> & { readonly peerUrls: readonly string[] };

/** Returns the exit code. */
export function fixOverSsh(typed: Typed, options: Options, interrupts: Interrupts): Promise<number> {
  const { flags, positional } = typed;
  printVariables(flags);
  const request = {
    ...readConnection(flags),
    ssh: flags.all('ssh'),
    command: repeatingCommand(typed.words, undefined),
  };
  return withSites(request, { user: () => readUser(flags, process.env) }, async (sites, gaps, given) => {
    const isRestore = positional[0] === 'restore';
    if (isRestore && gaps.length > 0) throw refused(describeGap(gaps[0]!), text.restore.gapRemedy);
    for (const gap of gaps) printLine(`warning: ${describeGap(gap)}`);
    const hosts = new RepairHosts(sites);
    await hosts.lock();
    const cluster = new FixedCluster(await routeOverSsh(sites, request, given));
    const journal = new Journal(hosts, [
      'bench',
      'fix',
      ...positional,
      '--ssh',
      hostNamesIn(flags.all('ssh')).toSorted().join(),
    ]);
    const remaining = await journal.unfinished();
    const evidence = await (isRestore ? cluster.lookIfReachable() : cluster.look());
    if (evidence !== null) demandKnownVersions(memberVersions(evidence));
    let isKept = remaining !== null;
    try {
      if (!isKept) await journal.discard();
      const plan = remaining
        ? { words: text.resuming, steps: remaining, notes: [] }
        : await planOn(hosts, positional, evidence, journal.directory, options);
      show(plan, evidence, flags.has('all'));
      if (plan.steps.length === 0 ? remaining === null : !(await isAgreed(flags))) return ExitCode.pass;
      // A quorum that has returned may have accepted writes since the data was copied. The last step starts the new cluster.
      if (isRestore && positional.length === 1 && plan.steps.length > 1)
        demandLostQuorum(await cluster.lookIfReachable());
      // The other repairs can be planned again from the state of the cluster.
      isKept ||= plan.steps.some((step) => step.do === 'by-hand' && step.automated);
      if (isKept) await journal.begin(plan.steps);
      return await apply(plan, evidence, { ...options, cluster, hosts, ...(isKept && { journal }) }, interrupts);
    } finally {
      if (!isKept) await journal.discard();
    }
  });
}

async function planOn(
  hosts: RepairHosts,
  [procedure, ...subjects]: readonly string[],
  evidence: ClusterEvidence | null,
  directory: string,
  { confirmed, peerUrls }: Options,
): Promise<Procedure> {
  if (procedure === 'restore' || evidence === null) {
    const progress = new Progress();
    progress.status(text.restore.preparing);
    return restoreProcedure({ hosts, snapshot: subjects[0] ?? null, evidence, directory, confirmed }).finally(() =>
      progress.clear(),
    );
  }
  demandAccess(evidence);
  if (procedure === 'replace') return replaceOverSsh(hosts, evidence, subjects, peerUrls);
  return procedure === 'space' ? spaceProcedure(evidence) : defragProcedure(evidence);
}
