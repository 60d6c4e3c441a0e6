/** The entry point of the diagnosis. The artifacts decide what is judged, whichever source they came from. */
import { found } from '../../collect/seen.ts';
import { withNewerVersions } from '../advice/newer-version.ts';
import type { Answer } from '../answer.ts';
import { judgeBackup } from '../backup/backup-verdict.ts';
import { judgeSettings } from '../config/config-verdict.ts';
import { judgeDirectories, withLog } from '../directories/directories-verdict.ts';
import { withAccessReport, withKubeReport } from '../kube/access-report.ts';
import { probedCluster } from '../kube/probed-cluster.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import { judgeMachine } from '../machine/machine-verdict.ts';
import { type MaybeVersion, memberVersions } from '../newer-version.ts';
import { type Profile, profiles } from '../profiles.ts';
import { type SavedCluster, savedCluster } from '../saved/saved-cluster.ts';
import { judgeUpgradeOfFiles } from '../upgrade/files-verdict.ts';
import { judgeUpgrade } from '../upgrade/upgrade-verdict.ts';
import { judgeApiServer } from '../verdicts/api-server-verdict.ts';
import { judgeCluster } from '../verdicts/cluster-verdict.ts';
import { combine } from '../verdicts/combine.ts';
import { judgePeriod } from '../verdicts/period-verdict.ts';
import { judgePods } from '../verdicts/pods-verdict.ts';
import { judgeSavedFiles } from '../verdicts/saved-verdict.ts';
import { judgeSilence } from '../verdicts/silence-verdict.ts';
import { withHostNames } from '../verdicts/ssh-report.ts';
import { type Artifact, backupIn, type Evidence, type EvidenceWith, has } from '../../collect/evidence.ts';

interface Subject {
  /** No later subject sees these artifacts. */
  readonly covers: readonly Artifact[];
  /** Null if an artifact that it needs is absent. */
  judge(of: Evidence, profile: Profile): Answer | null;
}

function subject<Needed extends Artifact>(
  needs: readonly Needed[],
  uses: readonly Artifact[],
  judge: (of: EvidenceWith<Needed>, profile: Profile) => Answer,
): Subject {
  const covers = [...needs, ...uses].filter((artifact) => artifact !== 'checkedAt');
  return { covers, judge: (of, profile) => (has(of, ...needs) ? judge(of, profile) : null) };
}

/** These explain the state of a cluster if it is known, and are judged alone otherwise. */
const ofMembers = ['story', 'config', 'kube'] as const;

const subjects: readonly Subject[] = [
  subject(['cluster', 'upgrade'], ofMembers, (of) =>
    withHostNames(judgeUpgrade({ ...of, configurations: of.config?.configurations ?? [] }, !!(of.ssh ?? of.kube)), of),
  ),
  subject(['cluster'], ofMembers, (of, profile) => withHostNames(judgeCluster(of.cluster, profile, of.host, of), of)),
  subject(['silence'], ofMembers, (of) =>
    withHostNames(judgeSilence({ ...of, evidence: of.silence }), { ...of, cluster: null }),
  ),
  subject(['kube', 'checkedAt'], ofMembers, judgePods),
  subject(['apiServer'], [], ({ apiServer }) => judgeApiServer(apiServer)),
  subject(['period'], [], ({ period }, profile) => judgePeriod(period, profile)),
  subject(['saved', 'checkedAt'], ofMembers, judgeSavedFiles),
  subject(['upgrade', 'checkedAt'], ['config', 'backup'], judgeUpgradeOfFiles),
  subject(['config'], [], ({ config }) => judgeSettings(config)),
  subject(['backup', 'directory'], [], judgeDataDirectory),
  subject(['backup'], [], ({ backup }) => judgeBackup(backup)),
  subject(['directories'], [], ({ directories }) => judgeDirectories(directories)),
  subject(['machine'], [], ({ machine }, profile) => judgeMachine(machine, profile)),
  subject(['story'], [], ({ story }) => judgeLogs(story)),
];

export function judgeEvidence(of: Evidence, profile: Profile = profiles.etcd): Answer {
  const remaining = { ...of };
  const parts = subjects.flatMap((each) => {
    const part = each.judge({ ...remaining }, profile);
    if (part !== null) for (const artifact of each.covers) delete remaining[artifact];
    return part ?? [];
  });
  const answer = combine(parts);
  return withNewerVersions(
    of.kube ? (of.ssh ? withAccessReport : withKubeReport)(answer, of.kube) : answer,
    versionsIn(of),
  );
}

/** The WAL can make up for damage to the database, or reveal it. */
function judgeDataDirectory({ backup, directory }: EvidenceWith<'backup' | 'directory'>): Answer {
  const { value } = backup.backup;
  const database = value === null ? backup.backup : found({ ...value, damage: directory.database.missing });
  return withLog(judgeBackup({ ...backup, backup: database }), directory);
}

function versionsIn(of: Evidence): readonly MaybeVersion[] {
  const cluster = of.cluster ?? reconstructedCluster(of)?.evidence;
  return [
    ...(cluster ? memberVersions(cluster) : []),
    backupIn(of)?.storageVersion,
    ...(of.directories?.directories ?? []).map(({ database }) => database.value?.storageVersion),
    ...[...(of.story?.members ?? []), ...(of.config?.configurations ?? [])].map(({ version }) => version),
  ];
}

/** The members as saved files or pods show them. */
export function reconstructedCluster(of: Evidence): SavedCluster | null {
  if (has(of, 'saved', 'checkedAt')) return savedCluster(of);
  return has(of, 'kube', 'checkedAt') ? probedCluster(of) : null;
}
