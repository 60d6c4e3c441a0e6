/** `bench check FILE…`: reads files, directories and archives, and recognizes each file by its content. */
import { readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { entriesOf } from '../archive/entries.ts';
import { Failure, systemReason } from '../base/failure.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { SavedInput } from '../checks/saved/saved-input.ts';
import { isBareDirectory } from '../collect/backup.ts';
import { type LogSource, readLogSources } from '../collect/log-sources.ts';
import type { MemberArtifacts } from '../collect/member-artifacts.ts';
import { logsAt } from '../collect/read-logs.ts';
import { withHostEvents } from '../collect/saved/host-events.ts';
import { Intake, isSnapshot, unrecognized } from '../collect/saved/intake.ts';
import { inOrder } from '../collect/saved/log-order.ts';
import { hasLogEvidence } from '../collect/saved/pasted.ts';
import { savedConfigurations } from '../collect/saved/saved-config.ts';
import type { SavedEvidence } from '../collect/saved/saved-evidence.ts';
import { peek, sniffBytes } from '../collect/saved/streams.ts';
import { parseBundleEvidence } from './check-bundle.ts';
import { readConfig } from './check-files.ts';
import { warnIncomplete } from './check-log.ts';
import type { Typed } from './flags.ts';
import { tellWaiting } from './output.ts';
import { withReadProgress } from './progress.ts';

/** Turns data directories, or one snapshot, into `--backup`. Throws a Failure for a missing file. */
export async function resolveFiles(typed: Typed): Promise<Typed> {
  const { flags, positional } = typed;
  const [snapshots, directories]: [string[], string[]] = [[], []];
  for (const path of positional.filter((each) => each !== '-')) {
    const found = await stat(path).catch((thrown: unknown) => {
      throw new Failure('CHECK_FILE', `${path} cannot be read: ${systemReason(thrown)}`, {
        remedy: 'pass another file, or check a cluster with --endpoints',
      });
    });
    if (found.isFile() && (await isSnapshotFile(path))) snapshots.push(path);
    else if (found.isDirectory() && (await isBareDirectory(path))) directories.push(path);
  }
  const backups = directories.length === 0 && snapshots.length === 1 ? snapshots : directories;
  if (backups.length === 0 || flags.has('backup')) return typed;
  // Some deployments keep a log or a configuration file next to `member`.
  const hasFiles = (path: string): boolean =>
    directories.includes(path) && readdirSync(path, { withFileTypes: true }).some((entry) => entry.isFile());
  const others = positional.filter((path) => !backups.includes(path) || hasFiles(path));
  return { ...typed, positional: others, flags: flags.with('backup', backups) };
}

async function isSnapshotFile(path: string): Promise<boolean> {
  for await (const entry of entriesOf(path, { wants: () => true, onUnreadable() {}, onBytes() {} }))
    return entry.isNamed && isSnapshot((await peek(entry.read(), sniffBytes)).head);
  return false;
}

export async function gatherSaved(typed: Typed): Promise<Evidence> {
  const { bundles, ...input } = await readInputs(typed);
  const [bundle] = bundles;
  if (bundle === undefined) {
    if (input.config || input.story || input.saved.files.some(({ uses }) => uses.some((use) => use !== 'log')))
      return input;
    if (typed.positional.every((path) => typed.flags.all('backup').includes(path))) return {};
    throw nothingRecognized(typed.positional, input.saved);
  }
  const isAlone =
    typed.positional.length === 1 && !['log', 'config', 'backup', 'prometheus'].some((name) => typed.flags.has(name));
  if (!isAlone || input.saved.files.some(({ uses }) => uses.length > 0)) throw bundleAmongOthers(bundle[0]);
  return parseBundleEvidence(bundle[1], nameOf(bundle[0]));
}

/** A live cluster supplies everything but logs and configuration. */
export async function savedBesideCluster(typed: Typed): Promise<Pick<MemberArtifacts, 'config' | 'story'>> {
  const { bundles, config, story } = await readInputs(typed);
  const [bundle] = bundles.keys();
  if (bundle !== undefined) throw bundleAmongOthers(bundle);
  if (config ?? story) return { ...(config && { config }), ...(story && { story }) };
  throw new Failure('USAGE', `no etcd log or configuration was found in ${namesOf(typed.positional)}`, {
    remedy: 'check these files separately',
  });
}

async function readInputs({ positional, flags }: Typed): Promise<SavedInput & Pick<Intake, 'bundles'>> {
  const checkedAt = new Date().toISOString();
  const configPath = flags.text('config');
  const named = configPath === null ? null : await readConfig(configPath);
  if ([...positional, ...flags.all('log')].includes('-')) tellWaiting('the input');
  const intake = new Intake(positional.length === 1 && !flags.has('log'));
  async function* logs(onBytes: (bytes: number) => void): AsyncGenerator<LogSource> {
    for (const path of new Set(positional)) yield* intake.read(path, onBytes);
    yield* logsAt(flags.all('log'), onBytes, warnIncomplete);
  }
  const logged = await withReadProgress((onBytes) => readLogSources(inOrder(logs(onBytes))));
  const found = await savedConfigurations(intake.configs);
  const configurations = [...(named?.configurations ?? []), ...found];
  const saved = intake.finish(logged);
  const story = withHostEvents(logged, saved);
  const paths = saved.files.filter(({ uses }) => uses.includes('config')).map(({ path }) => path);
  const name = namesOf([...(named ? [named.name] : []), ...(paths.length > 3 ? positional : paths)]);
  return {
    checkedAt,
    saved,
    bundles: intake.bundles,
    ...(configurations.length > 0 && { config: { checkedAt, name, configurations, leftOut: named?.leftOut ?? null } }),
    ...(hasLogEvidence(story) && { story }),
  };
}

function nameOf(path: string): string {
  return path === '-' ? 'standard input' : path;
}

function namesOf(paths: readonly string[]): string {
  return paths.map(nameOf).join(', ');
}

function bundleAmongOthers(path: string): Failure {
  return new Failure(
    'USAGE',
    `${nameOf(path)} contains a bench check bundle, which cannot be combined with other inputs`,
    {
      remedy: 'pass the bundle alone',
    },
  );
}

function nothingRecognized(paths: readonly string[], { files }: SavedEvidence): Failure {
  const unusable = files.find(({ problem }) => problem !== null && problem !== unrecognized);
  if (unusable !== undefined) return new Failure('CHECK_FILE', `${unusable.path} cannot be used: ${unusable.problem}`);
  return new Failure('CHECK_FILE', `nothing about etcd was recognized in ${namesOf(paths)}`, {
    remedy: 'pass etcd logs, etcdctl or kubectl output, saved metrics, a configuration, or a support archive',
  });
}
