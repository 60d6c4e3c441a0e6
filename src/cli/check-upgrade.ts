/** Gathers what `bench check --upgrade-to` and `bench fix upgrade` judge, from a cluster or from files alone. */
import { nowMs } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import { describeNewer } from '../checks/newer-version.ts';
import { targetOf, wantedFor } from '../checks/state/upgrade-route.ts';
import type { UpgradeSubject } from '../checks/upgrade/subject.ts';
import { endpointOf } from '../collect/ask-servers.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { GatherOptions } from '../collect/gather-cluster.ts';
import { localHost } from '../collect/host.ts';
import { localDataDirectories, type LocalMember, localMembers } from '../collect/local/local-members.ts';
import { hasAddress } from '../collect/member-hosts.ts';
import { memberWith } from '../collect/member-identity.ts';
import { valueOf } from '../collect/settings.ts';
import { upgradeInBackup } from '../collect/upgrade-backup.ts';
import type { UpgradeEvidence } from '../collect/upgrade-evidence.ts';
import { gatherUpgrade } from '../collect/upgrade-gather.ts';
import type { MemberDirectory } from '../collect/upgrade-stored-lists.ts';
import { FixedCluster } from '../fix/fixed-cluster.ts';
import { newestRelease, releases } from '../flags/releases.ts';
import { text as newerText } from '../troubles/text/newer-version.gen.ts';
import { text } from '../troubles/text/upgrade.gen.ts';
import { examineBackup } from './check-files.ts';
import { type NamedCluster, readClusterAccess } from './connection-options.ts';
import { clusterFrom } from './fix-cluster.ts';
import type { TypedFlags } from './flags.ts';
import { Progress, stderrSink } from './progress.ts';

export async function gatherForUpgrade(typed: NamedCluster, files: Evidence): Promise<Evidence> {
  const { flags, local } = typed;
  const to = readTarget(typed, 'upgrade-to');
  if (!flags.has('endpoints') && !flags.has('backup') && !(files.config ?? files.story))
    throw new Failure('USAGE', text.usage.noInput, { remedy: text.usage.noInputFix });
  if (flags.all('backup').length > 1) throw new Failure('USAGE', text.usage.severalBackups);
  if (!flags.has('endpoints')) {
    await readClusterAccess(flags); // rejects connection flags
    const backup = flags.has('backup') ? await examineBackup(flags.text('backup')!, false) : null;
    const upgrade = await upgradeInBackup(to, backup?.backup.value ?? null);
    return { checkedAt: new Date().toISOString(), upgrade, ...(backup && { backup }) };
  }
  const cluster = await clusterFrom(typed);
  const evidence = await cluster.look();
  const { upgrade, configurations } = await lookBeforeUpgrade(to, evidence, { cluster, local });
  const config = { checkedAt: evidence.checkedAt, name: text.usage.localConfig, configurations, leftOut: null };
  return { cluster: evidence, host: null, upgrade, ...(!files.config && { config }) };
}

/** For `--ssh` and `--kube`, through which no data directory can be opened. */
export async function upgradeThroughTunnel(
  flags: TypedFlags,
  evidence: ClusterEvidence,
  options: GatherOptions,
): Promise<UpgradeEvidence> {
  const cluster = new FixedCluster({ ...options, logsInAtEach: true });
  return (await lookBeforeUpgrade(readTarget({ flags }, 'upgrade-to'), evidence, { cluster, local: [] })).upgrade;
}

/** The version in a flag. Throws a Failure USAGE. */
export function readTarget({ flags }: Pick<NamedCluster, 'flags'>, flag: string): string {
  const value = flags.text(flag);
  const to = targetOf(value ?? '');
  if (to !== null) return to;
  const newer = describeNewer([value]);
  if (newer !== null) throw new Failure('USAGE', `--${flag}: ${newer}`, { remedy: newerText.upgradeRemedy });
  const remedy = text.usage.versionFix({ flag, first: releases[0], last: newestRelease });
  throw new Failure('USAGE', value === null ? text.usage.noVersion : text.usage.badVersion({ flag, value }), {
    remedy,
  });
}

export async function lookBeforeUpgrade(
  to: string,
  evidence: ClusterEvidence,
  { cluster, local }: { readonly cluster: FixedCluster; readonly local: NamedCluster['local'] },
): Promise<UpgradeSubject> {
  const here = (local ?? (isAnyHere(evidence) ? await localMembers(localHost) : [])).flatMap((each) => {
    const member = memberWith(each.settings, evidence.members);
    return member === null ? [] : [{ ...each, memberId: member.id }];
  });
  const progress = new Progress(stderrSink(), nowMs);
  const upgrade = await gatherUpgrade(evidence, {
    to,
    cluster,
    wanted: wantedFor(evidence, to),
    directories: (await Promise.all(here.map(directoryOf))).flat(),
    tell: (words) => progress.status(words),
  }).finally(() => progress.clear());
  return { cluster: evidence, upgrade, configurations: here.map(({ settings }) => settings) };
}

function isAnyHere({ members }: ClusterEvidence): boolean {
  const endpoints = members.flatMap(({ endpoint, later }) =>
    later === null ? [] : (endpointOf(endpoint ?? '') ?? []),
  );
  return endpoints.some((endpoint) => hasAddress(localHost, endpoint));
}

async function directoryOf(member: LocalMember & { readonly memberId: string }): Promise<readonly MemberDirectory[]> {
  const wal = valueOf(member.settings, 'wal-dir');
  const walPath = wal === '' ? null : member.pathOf(wal);
  return (await localDataDirectories([member])).map(({ path }) => ({ memberId: member.memberId, path, walPath }));
}
