/** Gathers what `bench check --upgrade-to` and `bench fix upgrade` judge, beside the usual evidence of a cluster. */
import { nowMs } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import { endpointOf } from '../collect/ask-servers.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { isHere } from '../collect/local-etcds.ts';
import { gatherUpgrade } from '../collect/upgrade-gather.ts';
import type { MemberDirectory } from '../collect/upgrade-stored-lists.ts';
import { valueOf } from '../checks/config/settings.ts';
import type { Evidence } from '../checks/evidence.ts';
import { memberWith } from '../checks/state/whose.ts';
import { targetOf, wantedFor } from '../checks/state/upgrade-route.ts';
import type { UpgradeSubject } from '../checks/upgrade/subject.ts';
import type { FixedCluster } from '../fix/fixed-cluster.ts';
import { releases } from '../flags/releases.ts';
import { readConfig } from './check-files.ts';
import type { NamedCluster } from './connection-options.ts';
import { clusterFrom } from './fix-cluster.ts';
import { localDataDirectories, type LocalMember, localMembers } from './local-members.ts';
import { Progress, stderrSink } from './progress.ts';

/** These ask other questions. */
const otherFlags = ['log', 'prometheus', 'contents', 'traffic', 'for', 'nodes', 'dir', 'no-load', 'quick', 'yes'];

export async function gatherForUpgrade(typed: NamedCluster): Promise<Evidence> {
  const { flags, local } = typed;
  const to = readTarget(typed, 'upgrade-to');
  if (!flags.has('endpoints'))
    throw new Failure('USAGE', '--upgrade-to needs --endpoints', { remedy: 'name the cluster' });
  const other = otherFlags.find((name) => flags.has(name));
  if (other !== undefined)
    throw new Failure('USAGE', `--${other} does not go with --upgrade-to`, { remedy: 'leave it out' });
  const given = flags.has('config') ? await readConfig(flags.text('config')!) : null;
  const cluster = await clusterFrom(typed);
  const evidence = await cluster.look();
  const { upgrade, configurations } = await lookBeforeUpgrade(to, evidence, { cluster, local });
  const config = given ?? { checkedAt: evidence.checkedAt, name: 'this machine', configurations, leftOut: null };
  return { kind: 'cluster', evidence, host: null, config, upgrade };
}

/** The version in a flag. Throws a Failure USAGE. */
export function readTarget({ flags }: NamedCluster, name: string): string {
  const text = flags.text(name);
  const to = targetOf(text ?? '');
  if (to !== null) return to;
  const remedy = `write --${name} 3.6 or --${name} 3.6.14; bench knows ${releases[0]} to ${releases.at(-1)!}`;
  throw new Failure('USAGE', text === null ? 'to which version?' : `--${name} ${text} is no version of etcd`, {
    remedy,
  });
}

export async function lookBeforeUpgrade(
  to: string,
  evidence: ClusterEvidence,
  { cluster, local }: { readonly cluster: FixedCluster; readonly local: NamedCluster['local'] },
): Promise<UpgradeSubject> {
  const here = (local ?? (isAnyHere(evidence) ? await localMembers() : [])).flatMap((each) => {
    const member = memberWith(each.settings, evidence.members);
    return member === null ? [] : [{ ...each, memberId: member.id }];
  });
  const progress = new Progress(stderrSink(), nowMs);
  const upgrade = await gatherUpgrade(evidence, {
    ...{ to, cluster, wanted: wantedFor(evidence, to) },
    directories: (await Promise.all(here.map(directoryOf))).flat(),
    tell: (words) => progress.status(words),
  }).finally(() => progress.clear());
  return { cluster: evidence, upgrade, configurations: here.map(({ settings }) => settings) };
}

function isAnyHere({ members }: ClusterEvidence): boolean {
  const endpoints = members.flatMap(({ endpoint, later }) =>
    later === null ? [] : (endpointOf(endpoint ?? '') ?? []),
  );
  return endpoints.some(isHere);
}

async function directoryOf(member: LocalMember & { readonly memberId: string }): Promise<readonly MemberDirectory[]> {
  const wal = valueOf(member.settings, 'wal-dir');
  const walPath = wal === '' ? null : member.pathOf(wal);
  return (await localDataDirectories([member])).map(({ path }) => ({ memberId: member.memberId, path, walPath }));
}
