/** `bench check`: gathers evidence of one subject, judges it, and reports. */
import { Failure } from '../base/failure.ts';
import { checkFolderOf } from '../bench/result/run-directory.ts';
import type { Answer } from '../checks/answer.ts';
import { documentOf, type Evidence, judgeEvidence } from '../checks/evidence/evidence.ts';
import { withoutKeys } from '../checks/evidence/shared-story.ts';
import { forOthers, withoutHotKeys, withoutSecrets } from '../checks/evidence/redaction.ts';
import { type Profile, profileNamed } from '../checks/profiles.ts';
import { renderAnswer } from '../report/answer-text.ts';
import { checkJunit } from '../report/junit.ts';
import { examineDirectories, logBeside } from './check-directories.ts';
import { examineBackup, readConfig } from './check-files.ts';
import { isPeriod, rejectUnusableFlags, withChildPrograms } from './check-remote.ts';
import { withStandardInput } from './check-stdin.ts';
import { type NamedCluster, readClusterAccess, withNamedCluster } from './connection-options.ts';
import { toolName, toolVersion, type Typed, type TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { saveFile, textWidth } from './output.ts';

/** Returns the exit code. */
export async function checkCommand(typed: Typed, interrupts: Interrupts): Promise<number> {
  rejectUnusableFlags(typed);
  if (typed.flags.has('kube') || typed.flags.has('ssh'))
    return withChildPrograms(interrupts, () => check(typed, interrupts));
  const given = typed.positional.length > 0 ? await (await import('./check-saved.ts')).resolveFiles(typed) : typed;
  return withStandardInput(given, interrupts, (resolved) => check(resolved, interrupts));
}

async function check(typed: Typed, interrupts: Interrupts): Promise<number> {
  const given = await withNamedCluster(typed, process.env);
  const { flags } = given;
  const trying = flags.has('try') ? await import('./check-try.ts') : null;
  trying?.demandBackup(flags);
  for (const file of ['bundle', 'html', 'junit'].flatMap((name) => flags.text(name) ?? [])) await checkFolderOf(file);
  const profile = profileNamed(flags.text('profile') ?? 'etcd');
  if (flags.has('every') && flags.has('kube'))
    return (await import('./check-kube-every.ts')).watchKube(given, profile, interrupts);
  if (flags.has('every')) return (await import('./check-every.ts')).checkEvery(given, profile, interrupts);

  const seen =
    given.positional.length > 0 && !flags.has('endpoints')
      ? await (await import('./check-saved.ts')).gatherSaved(given)
      : withoutSecrets(await gather(given, interrupts));
  const evidence = trying === null ? seen : await trying.withTry(seen, interrupts);
  const answer = judgeEvidence(evidence, profile);
  print(evidence, answer, flags);
  await saveReports(evidence, answer, profile, flags);
  return answer.exitCode;
}

const clusterFlags = ['hash', 'contents', 'traffic', 'no-follow-up'];
const fileFlags = ['log', 'config', 'backup'];

/** Without a subject it is this machine. */
async function gather(typed: NamedCluster, interrupts: Interrupts): Promise<Evidence> {
  const { flags } = typed;
  const [config, backup] = [flags.text('config'), flags.text('backup')];
  if (flags.has('metrics-listen'))
    throw new Failure('USAGE', '--metrics-listen needs --every', { remedy: 'add --every 30s' });
  if (isPeriod(typed)) return (await import('./check-period.ts')).examinePeriod(typed);
  if (flags.has('kube')) return (await import('./check-kube.ts')).examineKube(typed);
  if (flags.has('ssh')) return (await import('./check-ssh.ts')).examineOverSsh(typed);
  if (flags.all('backup').length > 1) return examineDirectories(flags);
  if (flags.has('upgrade-to')) return (await import('./check-upgrade.ts')).gatherForUpgrade(typed);
  if (flags.has('endpoints')) return (await import('./check-cluster.ts')).examineCluster(typed);
  if (fileFlags.filter((name) => flags.has(name)).length > 1) return gatherFiles(flags);
  if (flags.has('log')) return (await import('./check-log.ts')).gatherLogs(flags);
  if (config !== null) return { kind: 'config', evidence: await readConfig(config) };
  await readClusterAccess(flags); // refuses the flags of a connection
  if (backup !== null)
    return {
      kind: 'backup',
      evidence: await examineBackup(backup, flags.has('contents')),
      ...(await logBeside(backup)),
    };
  const lost = clusterFlags.find((name) => flags.has(name));
  if (lost !== undefined)
    throw new Failure('USAGE', `--${lost} needs --endpoints`, {
      remedy: "pass the cluster's client URLs in --endpoints",
    });
  const { examineMachine } = await import('./check-machine.ts');
  return { kind: 'machine', evidence: await examineMachine(flags, interrupts) };
}

async function gatherFiles(flags: TypedFlags): Promise<Evidence> {
  await readClusterAccess(flags); // rejects the flags of a connection
  const [config, backup] = [flags.text('config'), flags.text('backup')];
  const lost = clusterFlags.find((name) => flags.has(name) && (name !== 'contents' || backup === null));
  if (lost !== undefined)
    throw new Failure('USAGE', `--${lost} needs --endpoints`, {
      remedy: "pass the cluster's client URLs in --endpoints",
    });
  return {
    kind: 'files',
    checkedAt: new Date().toISOString(),
    ...(config !== null && { config: await readConfig(config) }),
    ...(backup !== null && {
      backup: await examineBackup(backup, flags.has('contents')),
      ...(await logBeside(backup)),
    }),
    ...(flags.has('log') && { story: await (await import('./check-log.ts')).storyOf(flags) }),
  };
}

function print(of: Evidence, answer: Answer, flags: TypedFlags): void {
  const text = flags.has('json')
    ? `${JSON.stringify(documentOf(of, answer))}\n`
    : renderAnswer(answer, { width: textWidth(), all: flags.has('all') });
  process.stdout.write(text);
}

/** Files are for others, so each is judged anew from less than was seen. */
async function saveReports(of: Evidence, answer: Answer, profile: Profile, flags: TypedFlags): Promise<void> {
  const [bundle, page, xml] = [flags.text('bundle'), flags.text('html'), flags.text('junit')];
  const judged = (less: Evidence): Answer => (less === of ? answer : judgeEvidence(less, profile));
  const showsKeys = flags.has('show-keys');
  const shared = (): Evidence => forOthers(of, showsKeys);
  // Who looks at a cluster wants its prefixes in the page. Logs are shown around.
  const shown = (): Evidence =>
    of.kind !== 'log' ? withoutHotKeys(of) : showsKeys ? of : { ...of, story: withoutKeys(of.story) };
  // Both load the chart library, which would slow down every other check.
  if (bundle !== null) {
    const { writeBundle } = await import('./write-bundle.ts');
    await saveFile(bundle, writeBundle(shared(), judged(shared())));
  }
  if (page !== null) {
    const { renderAnswerPage } = await import('../report/answer-html.ts');
    await saveFile(page, renderAnswerPage(judged(shown()), `${toolName} ${toolVersion()}`));
  }
  if (xml !== null) await saveFile(xml, checkJunit(judged(withoutHotKeys(of))));
}
