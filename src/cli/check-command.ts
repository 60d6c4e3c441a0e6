/** `bench check`: collects evidence, judges it, and reports. */
import { checkFolderOf } from '../bench/result/run-directory.ts';
import { judgeEvidence } from '../checks/evidence/judge.ts';
import { forOthers } from '../checks/evidence/redaction.ts';
import { profileNamed } from '../checks/profiles.ts';
import { text } from '../troubles/text/diagnosis.gen.ts';
import { type Diagnosis, formatCheck } from './check-formats.ts';
import { withChildPrograms } from './check-remote.ts';
import { collectEvidence, validateFlags } from './check-sources.ts';
import { withStandardInput } from './check-stdin.ts';
import { type NamedCluster, withNamedCluster } from './connection-options.ts';
import type { Typed, TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { printLine, saveFile, textWidth } from './output.ts';

/** Returns the exit code. */
export function checkCommand(typed: Typed, interrupts: Interrupts): Promise<number> {
  return withInputs(typed, interrupts, (resolved) => check(resolved, interrupts));
}

/** Validates and resolves the inputs, and cleans up after `use`. */
export async function withInputs(
  typed: Typed,
  interrupts: Interrupts,
  use: (typed: NamedCluster) => Promise<number>,
): Promise<number> {
  const given = typed.positional.length > 0 ? await (await import('./check-saved.ts')).resolveFiles(typed) : typed;
  const unused = validateFlags(given);
  if (unused.length > 0) printLine(text.unusedFlags({ flags: unused.map((flag) => `--${flag}`) }));
  const used = { ...given, flags: given.flags.without(unused) };
  const run = (): Promise<number> =>
    withStandardInput(used, interrupts, async (resolved) => use(await withNamedCluster(resolved, process.env)));
  return used.flags.has('kube') || used.flags.has('ssh') ? withChildPrograms(interrupts, run) : run();
}

async function check(given: NamedCluster, interrupts: Interrupts): Promise<number> {
  const { flags } = given;
  for (const file of ['bundle', 'html', 'junit'].flatMap((name) => flags.text(name) ?? [])) await checkFolderOf(file);
  const profile = profileNamed(flags.text('profile') ?? 'etcd');
  if (flags.has('every') && flags.has('kube'))
    return (await import('./check-kube-every.ts')).watchKube(given, profile, interrupts);
  if (flags.has('every')) return (await import('./check-every.ts')).checkEvery(given, profile, interrupts);

  const evidence = await collectEvidence(given, interrupts);
  const diagnosis = { evidence, profile, answer: judgeEvidence(evidence, profile) };
  const format = flags.has('json') ? 'json' : flags.has('all') ? 'details' : 'text';
  process.stdout.write(await formatCheck(diagnosis, format, { width: textWidth() }));
  await saveReports(diagnosis, flags);
  return diagnosis.answer.exitCode;
}

async function saveReports(diagnosis: Diagnosis, flags: TypedFlags): Promise<void> {
  const showsKeys = flags.has('show-keys');
  if (flags.has('bundle')) {
    const { writeBundle } = await import('./write-bundle.ts');
    const shared = forOthers(diagnosis.evidence, showsKeys);
    await saveFile(flags.text('bundle')!, writeBundle(shared, judgeEvidence(shared, diagnosis.profile)));
  }
  for (const format of ['html', 'junit'] as const)
    if (flags.has(format)) await saveFile(flags.text(format)!, await formatCheck(diagnosis, format, { showsKeys }));
}
