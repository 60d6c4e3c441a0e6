/**
 * Shell lines that give a stopped member the data of a snapshot. The new data are complete before the old ones are moved, and
 * the old ones are kept.
 */
import { shellLine } from '../base/shell-line.ts';
import { clusterList } from '../checks/repairs/initial-cluster.ts';

export interface RestoredMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export interface RestoredCluster {
  /** Its path, as the shell reads it. */
  readonly snapshot: string;
  readonly members: readonly RestoredMember[];
  /** `3.5`, without its patch, which no snapshot has; null if it is not known. */
  readonly release: string | null;
  /** False for a copy of a member's database. */
  readonly hasHash: boolean;
  /** With the old one, a member that was forgotten could find the new cluster and mix two histories. */
  readonly token: string;
}

/** With these, watchers notice that the revisions they know are gone, and read everything again. */
export const newRevisions = '--bump-revision=1000000000 --mark-compacted';

/**
 * Writes the data of `member` to the new folder DIR, where it runs. No release restores into a folder that has something in
 * it, and 3.4 into none that exists, as a mount point does.
 */
export function restoreLine(member: RestoredMember, cluster: RestoredCluster): string {
  const { snapshot, members, release, hasHash, token } = cluster;
  const flags = [
    ...['--data-dir=DIR', `--name=${member.name}`],
    `--initial-advertise-peer-urls=${member.peerUrls.join(',')}`,
    `--initial-cluster=${clusterList(members)}`,
    `--initial-cluster-token=${token}`,
    ...(takesNewRevisions(release) ? newRevisions.split(' ') : []),
    ...(hasHash ? [] : ['--skip-hash-check']),
  ];
  return `${restoreTool(release)} snapshot restore ${snapshot} ${shellLine(flags)}`;
}

export function restoreTool(release: string | null): 'etcdctl' | 'etcdutl' {
  return minorOf(release) < 5 ? 'etcdctl' : 'etcdutl';
}

/** Whether the restore has the flags of `newRevisions` for sure. 3.4 and 3.5 have them since 3.4.27 and 3.5.10. */
export function takesNewRevisions(release: string | null): boolean {
  return minorOf(release) >= 6;
}

/** NaN if it is not known. */
function minorOf(release: string | null): number {
  return Number(release?.split('.')[1]);
}

/** The first step of every restore. */
export const stopWords = [
  '1. Stop etcd on all machines that ever had a member, also those that are not named here. One that runs on, or starts',
  '   later with its old data, makes a second cluster. For a static pod of Kubernetes, move etcd.yaml out of',
  '   /etc/kubernetes/manifests.',
];

/** Where most machines have their data. The next lines change nothing if one of the two is wrong. */
export const usualPlaces = ['DATA=/var/lib/etcd', 'WAL=$DATA/member/wal'];

/**
 * Puts what is in the folder `from` into the place of the old data, which are kept in a folder `kept` beside them. A log that stayed would
 * replay its writes over the new data. Each part runs only if the one before it worked.
 */
export function exchangeParts(kept: string, from = 'DIR'): readonly string[] {
  const keepLog = `mkdir "$WAL/${kept}" && find "$WAL" -maxdepth 1 -name "*.wal" -exec mv {} "$WAL/${kept}" ";"`;
  return [
    `ls -d "$DATA/member" "$WAL" ${from}/member`,
    `mkdir "$DATA/${kept}"`,
    `mv "$DATA/member" "$DATA/${kept}"`,
    `if [ -d "$WAL" ]; then ${keepLog}; fi`,
    'mkdir -p -m 700 "$DATA/member" "$WAL"',
    `mv ${from}/member/snap "$DATA/member"`,
    `mv ${from}/member/wal/* "$WAL"`,
    'chown -R --reference="$DATA" "$DATA/member" "$WAL"',
    `rmdir ${from}/member/wal ${from}/member ${from}`,
  ];
}
