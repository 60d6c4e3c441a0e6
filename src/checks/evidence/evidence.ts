/** The evidence of `bench check` of any kind, as plain JSON, which can be judged again. */
import { unreachable } from '../../base/assert.ts';
import type { BackupEvidence } from '../../collect/backup.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { DirectoryEvidence } from '../../collect/directories.ts';
import type { HostEvidence } from '../../collect/host-facts.ts';
import type { ApiServerEvidence } from '../../collect/kube/api-server.ts';
import type { KubeAccess } from '../../collect/kube/kube-evidence.ts';
import type { PeriodEvidence } from '../../collect/prometheus/period.ts';
import type { SavedFile } from '../../collect/saved/saved-evidence.ts';
import { found } from '../../collect/seen.ts';
import type { UpgradeEvidence } from '../../collect/upgrade-evidence.ts';
import type { LogStory } from '../../logs/story.ts';
import { type Answer, blockOf, type Incident } from '../answer.ts';
import { judgeBackup, type SnapshotEvidence } from '../backup/backup-verdict.ts';
import { checkDocument, type CheckVerdict } from '../check-verdict.ts';
import { judgeCluster } from '../verdicts/cluster-verdict.ts';
import { type ConfigEvidence, judgeSettings } from '../config/config-verdict.ts';
import { type DirectoriesEvidence, judgeDirectories, withLog } from '../directories/directories-verdict.ts';
import type { Beside, LocalEvidence, SilenceEvidence } from '../beside.ts';
import { risksIn } from '../signals/settings.ts';
import { combine } from '../verdicts/files-verdict.ts';
import { savedCluster } from '../saved/saved-cluster.ts';
import type { SavedInput } from '../saved/saved-input.ts';
import { judgeApiServer } from '../verdicts/api-server-verdict.ts';
import { judgePeriod } from '../verdicts/period-verdict.ts';
import { withKubeReport } from '../kube/access-report.ts';
import { type PodsInput, probedCluster } from '../kube/probed-cluster.ts';
import { judgePods } from '../verdicts/pods-verdict.ts';
import { judgeSavedFiles } from '../verdicts/saved-verdict.ts';
import { judgeSilence } from '../verdicts/silence-verdict.ts';
import { withHostNames } from '../verdicts/ssh-report.ts';
import type { Finding } from '../check.ts';
import { type LogDocument, logDocument } from '../log/log-document.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import type { MachineEvidence } from '../machine/evidence.ts';
import { judgeMachine } from '../machine/machine-verdict.ts';
import { type Profile, profiles } from '../profiles.ts';
import { judgeUpgradeOfFiles } from '../upgrade/files-verdict.ts';
import { judgeUpgrade } from '../upgrade/upgrade-verdict.ts';
import { type MaybeVersion, memberVersions } from '../newer-version.ts';
import { withNewerVersions } from '../verdicts/newer-version-report.ts';

export type Evidence =
  | (Beside & {
      readonly kind: 'cluster';
      readonly evidence: ClusterEvidence;
      /** Facts about this machine, if a member runs on it. */
      readonly host: HostEvidence | null;
      /** From `--upgrade-to`. */
      readonly upgrade?: UpgradeEvidence;
    })
  | (Beside & { readonly kind: 'silence'; readonly evidence: SilenceEvidence })
  | { readonly kind: 'machine'; readonly evidence: MachineEvidence }
  | { readonly kind: 'config'; readonly evidence: ConfigEvidence }
  | {
      readonly kind: 'backup';
      readonly evidence: SnapshotEvidence;
      /** If the backup is a data directory with a log. */
      readonly directory?: DirectoryEvidence;
    }
  | { readonly kind: 'directories'; readonly evidence: DirectoriesEvidence }
  | { readonly kind: 'log'; readonly story: LogStory }
  | (SavedInput & { readonly kind: 'saved' })
  | (PodsInput & { readonly kind: 'pods' })
  | { readonly kind: 'api-server'; readonly evidence: ApiServerEvidence }
  | { readonly kind: 'period'; readonly evidence: PeriodEvidence }
  | FilesEvidence;

/** Several inputs without a cluster, such as `--log` with `--config`, or `--upgrade-to` with `--backup`. */
export interface FilesEvidence extends Pick<Beside, 'config' | 'story'> {
  readonly kind: 'files';
  readonly checkedAt: string;
  readonly backup?: SnapshotEvidence;
  /** If the backup is a data directory with a WAL. */
  readonly directory?: DirectoryEvidence;
  readonly upgrade?: UpgradeEvidence;
}

export function judgeEvidence(of: Evidence, profile: Profile = profiles.etcd): Answer {
  const answer = judgeByKind(of, profile);
  return withNewerVersions('kube' in of ? withKubeReport(answer, of.kube) : answer, versionsIn(of));
}

function judgeByKind(of: Evidence, profile: Profile): Answer {
  switch (of.kind) {
    case 'cluster':
      if (of.upgrade !== undefined)
        return judgeUpgrade({
          cluster: of.evidence,
          upgrade: of.upgrade,
          configurations: of.config?.configurations ?? [],
          ...(of.story && { story: of.story }),
        });
      return withHostNames(judgeCluster(of.evidence, profile, of.host, of), { ...of, cluster: of.evidence });
    case 'silence':
      return withHostNames(judgeSilence(of), { ...of, cluster: null });
    case 'machine':
      return judgeMachine(of.evidence, profile);
    case 'config':
      return judgeSettings(of.evidence);
    case 'backup':
      return judgeSaved(of.evidence, of.directory);
    case 'directories':
      return judgeDirectories(of.evidence);
    case 'log':
      return judgeLogs(of.story);
    case 'files':
      return judgeFiles(of);
    case 'saved':
      return judgeSavedFiles(of, profile);
    case 'pods':
      return judgePods(of, profile);
    case 'api-server':
      return judgeApiServer(of.evidence);
    case 'period':
      return judgePeriod(of.evidence, profile);
    default:
      return unreachable(of);
  }
}

function judgeSaved(backup: SnapshotEvidence, directory: DirectoryEvidence | undefined): Answer {
  if (directory === undefined) return judgeBackup(backup);
  // The WAL can make up for a damage of the database, or reveal one.
  const { value } = backup.backup;
  const database = value === null ? backup.backup : found({ ...value, damage: directory.database.missing });
  return withLog(judgeBackup({ ...backup, backup: database }), directory);
}

function judgeFiles({ upgrade, ...files }: FilesEvidence): Answer {
  const { config, backup, story } = files;
  if (upgrade === undefined)
    return combine(
      [...(config ? [judgeSettings(config)] : []), ...(backup ? [judgeSaved(backup, files.directory)] : [])],
      story,
    );
  const answer = judgeUpgradeOfFiles({ ...files, upgrade });
  return story === undefined ? answer : combine([answer], story);
}

/** The etcd versions that the evidence shows. */
function versionsIn(of: Evidence): readonly MaybeVersion[] {
  switch (of.kind) {
    case 'cluster':
      return [...memberVersions(of.evidence), of.evidence.backup?.value?.storageVersion, ...inLogsAndConfig(of)];
    case 'saved':
      return [...memberVersions(savedCluster(of).evidence), ...inLogsAndConfig(of)];
    case 'pods':
      return [...memberVersions(probedCluster(of).evidence), ...inLogsAndConfig(of)];
    case 'files':
      return [of.backup?.backup.value?.storageVersion, ...inLogsAndConfig(of)];
    case 'silence':
    case 'log':
      return inLogsAndConfig(of);
    case 'config':
      return inLogsAndConfig({ config: of.evidence });
    case 'backup':
      return [of.evidence.backup.value?.storageVersion];
    case 'directories':
      return of.evidence.directories.map(({ database }) => database.value?.storageVersion);
    case 'machine':
    case 'api-server':
    case 'period':
      return [];
  }
}

function inLogsAndConfig({ story, config }: Pick<Beside, 'story' | 'config'>): readonly MaybeVersion[] {
  return [...(story?.members ?? []), ...(config?.configurations ?? [])].map(({ version }) => version);
}

/** What `--json` prints for several inputs. Scripts read it: a field stays, with its meaning. */
export interface CombinedDocument extends CheckVerdict {
  /** As `--log` alone prints it. */
  readonly log?: LogDocument;
  /** The findings of the configuration that warn or fail, as `--config` alone reports them. */
  readonly settings?: readonly Finding[];
  readonly local?: LocalEvidence;
  /** Only if the evidence shows etcd versions that are newer than bench knows. */
  readonly newerVersions?: readonly string[];
  /** Only for `bench check FILE…`: when the files were collected, or null if nothing shows it. */
  readonly collectedAt?: string | null;
  /** Only for `bench check FILE…`: what each file was used for, or why it could not be used. */
  readonly files?: readonly Pick<SavedFile, 'path' | 'uses' | 'problem'>[];
  /** Only with `--kube`: what was requested from the API server, and which evidence could not be collected. */
  readonly kube?: Pick<KubeAccess, 'reads' | 'gaps'>;
  /** Only for `--prometheus` alone: the period that was checked, and its incidents in the order of `causes`. */
  readonly period?: { readonly start: string; readonly end: string };
  readonly incidents?: readonly IncidentDocument[];
}

export interface IncidentDocument extends Pick<Incident, 'title' | 'status' | 'members' | 'isOngoing'> {
  /** The id of its cause. */
  readonly cause: string;
  readonly start: string;
  readonly end: string;
}

function periodDocument(answer: Answer): Pick<CombinedDocument, 'period' | 'incidents'> {
  const period = blockOf(answer, 'period');
  if (period === undefined) return {};
  const span = ({ fromMs, toMs }: Pick<Incident, 'fromMs' | 'toMs'>): Pick<IncidentDocument, 'start' | 'end'> => ({
    start: new Date(fromMs).toISOString(),
    end: new Date(toMs).toISOString(),
  });
  const incidents = period.incidents.map((incident, i) => {
    const { title, status, members, isOngoing } = incident;
    return { cause: answer.causes[i]!.id, title, status, members, ...span(incident), isOngoing };
  });
  return { period: span(period), incidents };
}

/** What `--json` prints. */
export function documentOf(of: Evidence, answer: Answer): CombinedDocument | LogDocument {
  if (of.kind === 'log') return logDocument(answer);
  const { story, config, local, kube }: Beside = hasBeside(of) ? of : {};
  const access = of.kind === 'api-server' ? of.evidence : kube;
  const restore = backupIn(of)?.tried;
  return {
    ...checkDocument(answer),
    ...periodDocument(answer),
    ...(story && { log: logDocument(judgeEvidence({ kind: 'log', story })) }),
    ...(config && { settings: risksIn(config) }),
    ...(local && { local }),
    ...(access && { kube: { reads: access.reads, gaps: access.gaps } }),
    ...(restore && { restore }),
    ...(answer.newerVersions && { newerVersions: answer.newerVersions }),
    ...(of.kind === 'saved' && {
      collectedAt: of.saved.collectedAt,
      files: of.saved.files.map(({ path, uses, problem }) => ({ path, uses, problem })),
    }),
  };
}

function hasBeside(
  of: Evidence,
): of is Extract<Evidence, { kind: 'cluster' | 'silence' | 'files' | 'saved' | 'pods' }> {
  return ['cluster', 'silence', 'files', 'saved', 'pods'].includes(of.kind);
}

export function backupIn(of: Evidence): BackupEvidence | null {
  if (of.kind === 'files') return of.backup?.backup.value ?? null;
  return of.kind === 'cluster' || of.kind === 'backup' ? (of.evidence.backup?.value ?? null) : null;
}
