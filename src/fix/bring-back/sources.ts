/** Opens the past that the user names, and makes sure that it is one of this cluster. */
import { objectIn } from '../../api/kubernetes-object.ts';
import { formatCount } from '../../base/figures.ts';
import type { BackupEvidence } from '../../collect/backup.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import { isOfOthers } from '../../checks/backup-checks.ts';
import type { Client } from '../../client/client.ts';
import { refused } from '../procedure.ts';
import { clusterAt, type KeyStore, type Past } from './key-store.ts';
import { lastRevisionWith, revisionsOf } from './last-revision.ts';
import { usualRoots } from './object-keys.ts';

/** Throws a Failure if the cluster does not have that revision. Without one, the Failure says which one to give. */
export async function historyOf(client: Client, subject: string, revision: number | null): Promise<Past> {
  const revisions = await revisionsOf(client);
  const { oldest, newest } = revisions;
  if (revision !== null && revision >= oldest && revision <= newest) return clusterAt(client, revision);
  const has = `the cluster has revisions ${oldest} to ${newest}`;
  const last = await lastRevisionWith(subject, client, revisions);
  const lacks =
    revision === null ? 'from where?' : `revision ${revision} is ${revision < oldest ? 'compacted' : 'still to come'}:`;
  if (last === null)
    throw refused(`${lacks} ${has}, and no deletion of ${subject} was found in them`, 'use --from SNAPSHOT');
  const gone = last.keys === null ? subject : `${formatCount(last.keys, 'deleted key')} below ${subject}`;
  throw refused(
    `${lacks} the last revision with ${gone} is ${last.revision}`,
    `use --rev ${last.revision} before it is compacted, or --from SNAPSHOT`,
  );
}

/** Throws a Failure if it is of another cluster. A Kubernetes keeps the uid of kube-system, whatever happens to its members. */
export async function demandSameCluster(
  { backup, past }: { readonly backup: BackupEvidence; readonly past: Past },
  { evidence, now }: { readonly evidence: ClusterEvidence; readonly now: KeyStore },
): Promise<void> {
  const other = (why: string) =>
    refused(`${backup.file} is of another cluster: ${why}`, 'check --from and --endpoints');
  const uid = await kubernetesUid(now);
  const savedUid = uid === null ? null : await kubernetesUid(past);
  if (savedUid !== null && savedUid !== uid) throw other('its namespace kube-system has another uid');
  if (savedUid === null && isOfOthers(backup, evidence.members))
    throw other(`none of its members (${backup.peerUrls!.join(', ')}) is in this one`);
}

async function kubernetesUid(store: KeyStore): Promise<string | null> {
  const [namespace] = await store.read(usualRoots.map((root) => `${root}/namespaces/kube-system`));
  return namespace === undefined ? null : (objectIn(namespace.value)?.uid ?? null);
}
