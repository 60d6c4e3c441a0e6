/** The evidence of `bench check` of any kind, as plain JSON, which can be judged again. */
import { unreachable } from '../base/assert.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { DirectoryEvidence } from '../collect/directories.ts';
import type { HostEvidence } from '../collect/host-facts.ts';
import type { UpgradeEvidence } from '../collect/upgrade-evidence.ts';
import type { LogStory } from '../logs/story.ts';
import type { Answer } from './answer.ts';
import { judgeBackup, type SnapshotEvidence } from './backup-verdict.ts';
import { checkDocument, type CheckVerdict } from './check-verdict.ts';
import { judgeCluster } from './cluster/cluster-verdict.ts';
import { type ConfigEvidence, judgeSettings } from './config/config-verdict.ts';
import { type DirectoriesEvidence, judgeDirectories, withLog } from './directories/directories-verdict.ts';
import type { Beside, SilenceEvidence } from './beside.ts';
import { joinedDocument } from './joined/joined-document.ts';
import { joinCluster } from './joined/joined-verdict.ts';
import { judgeSilence } from './joined/silence-verdict.ts';
import { type LogDocument, logDocument } from './log/log-document.ts';
import { judgeLogs } from './log/log-verdict.ts';
import type { MachineEvidence } from './machine/evidence.ts';
import { judgeMachine } from './machine/machine-verdict.ts';
import { type Profile, profiles } from './profiles.ts';
import { judgeUpgradeOfFiles } from './upgrade/files-verdict.ts';
import { judgeUpgrade } from './upgrade/upgrade-verdict.ts';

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
  | FilesEvidence;

/** Several inputs without a cluster, such as `--log` with `--config`, or `--upgrade-to` with `--backup`. */
export interface FilesEvidence extends Pick<Beside, 'config' | 'story'> {
  readonly kind: 'files';
  readonly checkedAt: string;
  readonly backup?: SnapshotEvidence;
  readonly upgrade?: UpgradeEvidence;
}

export function judgeEvidence(of: Evidence, profile: Profile = profiles.etcd): Answer {
  switch (of.kind) {
    case 'cluster':
      if (of.upgrade !== undefined)
        return judgeUpgrade({
          cluster: of.evidence,
          upgrade: of.upgrade,
          configurations: of.config?.configurations ?? [],
        });
      return joinCluster(judgeCluster(of.evidence, profile, of.host), of);
    case 'silence':
      return judgeSilence(of);
    case 'machine':
      return judgeMachine(of.evidence, profile);
    case 'config':
      return judgeSettings(of.evidence);
    case 'backup':
      return of.directory === undefined ? judgeBackup(of.evidence) : withLog(judgeBackup(of.evidence), of.directory);
    case 'directories':
      return judgeDirectories(of.evidence);
    case 'log':
      return judgeLogs(of.story);
    case 'files':
      if (of.upgrade !== undefined) return judgeUpgradeOfFiles({ ...of, upgrade: of.upgrade });
      return judgeSettings(of.config!);
    default:
      return unreachable(of);
  }
}

/** What `--json` prints. */
export function documentOf(of: Evidence, answer: Answer): CheckVerdict | LogDocument {
  const restore = backupIn(of)?.tried;
  return { ...verdictOf(of, answer), ...(restore && { restore }) };
}

export function backupIn(of: Evidence): BackupEvidence | null {
  return of.kind === 'cluster' || of.kind === 'backup' ? (of.evidence.backup?.value ?? null) : null;
}

function verdictOf(of: Evidence, answer: Answer): CheckVerdict | LogDocument {
  if (of.kind === 'cluster' || of.kind === 'silence') return joinedDocument(answer, of);
  return of.kind === 'log' ? logDocument(answer) : checkDocument(answer);
}
