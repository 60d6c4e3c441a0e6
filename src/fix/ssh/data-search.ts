/** Commands that search a host for data that is not where etcd looks for it. They change nothing. */
import { shellLine } from '../../base/shell-line.ts';
import type { LogPlace } from '../../collect/member-log.ts';
import { anyId, type Installation } from './scripts.ts';

/** Each is downloaded before a restore. */
const formerDirectoriesMax = 20;
const loggedPeersMax = 50;

const hasBoltMagic = 'od -An -tx4 -j16 -N4 "$d" | grep -q ed0cdaed';

const roots = [
  '/var /var/lib /var/tmp /var/backup* /backup* /opt /srv /mnt /media /home /root /data* /etcd*',
  '$(findmnt -nlo TARGET -t ext3,ext4,xfs,btrfs,zfs | grep -vx /)',
].join(' ');

/**
 * Prints "TIME PATH" for the newest unused data where people leave it: in or next to the data directory, among their backups, or where
 * --data-dir may have pointed before. PATH is a `snap` directory, a renamed database, or a WAL without a database.
 */
export function printFormerDirectories({ dataDirectory, walDirectory, peerUrls }: Installation): string {
  const nearby = '"$1"/*/ "$1"/.[!.]*/ "$1"/*/*/ "$(dirname "$1")"/*/ "$(dirname "$1")"/*/*/';
  const skipOwn = `case $m in */before-${anyId}/member/ | */restored-${anyId}/ | */abandoned-${anyId}/) return; esac`;
  const isUnusedSnap = 'test -s "$d/db" -a ! "$d" -ef "$1/member/snap" && flock -sn 0 <"$d/db"';
  const liveWal = walDirectory ? shellLine([walDirectory]) : '"$1/member/wal"';
  const isLoneWal = `test -d "$d" -a ! "$d" -ef ${liveWal} -a ! -s "$m/snap\${d##*/wal}/db" && ls "$d"/*.wal >/dev/null`;
  const print = (dated: string): string =>
    `echo "$(date -ur ${dated} +%Y%m%d%H%M%S) $(realpath "$(dirname "$d")")/\${d##*/}"`;
  const examine = [
    skipOwn,
    `for d in "$m"snap*; do ${isUnusedSnap} && ${print('"$d/db"')}; done`,
    `for d in "$m"snap*/db?*; do case \${d##*/} in *.tmp*) ;; *) test -f "$d" -a -s "$d" && ${print('"$d"')}; esac; done`,
    `for d in "$m"wal*; do ${isLoneWal} && ${print('"$(ls "$d"/*.wal | tail -n 1)"')}; done`,
  ];
  const hasParts = 'hasDirectory "$m"snap* "$m"wal*';
  const hasPeerUrl = shellLine(['grep', '-qF', peerUrls[0]!]);
  const isLooseDatabase = `test -f "$d" && ${hasBoltMagic} && ${hasPeerUrl} "$d"`;
  const namesThisMember = `{ head -c 64K "$m"snap/*.snap "$m"wal/*.wal; cat "$m"snap/db*; } | ${hasPeerUrl}`;
  const search = [
    'hasDirectory() { for d; do test -d "$d" && return; done; }',
    `examine() { ${examine.join('; ')}; }`,
    `for m in ${nearby}; do examine "$1"; done`,
    `for r in ${roots}; do for m in "$r"/*/ "$r"/*/*/ "$r"/*/*/*/; do ${hasParts} && examine "$1"; done; done`,
    // The directories of test clusters must not crowd out the others.
    `for m in /*/ /*/*/ /tmp/*/member*/; do ${hasParts} && ${namesThisMember} && examine "$1"; done`,
    `for r in "$1" "$(dirname "$1")" ${roots}; do for d in "$r"/db* "$r"/*/db*; do ${isLooseDatabase} && ${print('"$d"')}; done; done`,
  ];
  return `${withTimeLimit(search, dataDirectory)} | sort -ru | head -n ${formerDirectoriesMax}`;
}

/** Prints the mount points that cover another database at the path of this one. It unmounts only in a mount namespace of its own. */
export function printCoveringMounts({ dataDirectory }: Installation): string {
  const printInode = 'stat -c %d:%i "$db"';
  const findMount = 'm=$db; until mountpoint -q "$m" || test "$m" = /; do m=$(dirname "$m"); done';
  const check = `test -s "$db" && test "$(${printInode})" != "$visible" && echo "$m"`;
  const search = [
    'db=$(readlink -m "$1/member/snap/db")',
    `visible=$(${printInode})`,
    `while ${findMount}; test "$m" != / && umount -inl "$m"; do ${check}; done`,
  ];
  return withTimeLimit(search, dataDirectory, ['unshare', '--mount', '--propagation', 'private']);
}

/** Prints the block devices that are not in use, and may have been mounted at the data. ext4 records its last mount point, but XFS does not. */
export function printUnmountedVolumes({ dataDirectory }: Installation): string {
  const isUnused = '! ls -d /sys/fs/*/$name /sys/class/block/$name/holders/* | grep -q .';
  const lastMountPoint = "$(dumpe2fs -h /dev/$name | sed -n 's/^Last mounted on: *//p')";
  const wasAtData = `m=${lastMountPoint}; test -n "$m" -a "\${db#"$m"/}" != "$db"`;
  const mayHaveData = `case $(blkid -p -o value -s TYPE /dev/$name) in xfs) ;; ext?) ${wasAtData} ;; *) false; esac`;
  const search = [
    'PATH=$PATH:/usr/sbin:/sbin',
    'db=$(readlink -m "$1/member/snap/db")',
    `for name in $(ls /sys/class/block); do ${isUnused} && ${mayHaveData} && echo /dev/$name; done`,
  ];
  return withTimeLimit(search, dataDirectory);
}

/** Prints the peer URLs that a server log in JSON names. */
export function printLoggedPeers({ dataDirectory }: Installation, place: LogPlace): string {
  const read = 'files' in place ? ['cat', ...place.files] : ['journalctl', '-r', '-o', 'cat', ...place.journal];
  const search = `${shellLine(['timeout', '8', ...read])} | grep -aoE 'peer-urls":[[]"https?://[^"]+' | cut -d'"' -f3 | sort -u`;
  return `${withTimeLimit([search], dataDirectory)} | head -n ${loggedPeersMax}`;
}

/** `$1` is the data directory. No signal ends a read from a dead disk or mount, so the limit is on the reader of the output. */
function withTimeLimit(lines: readonly string[], dataDirectory: string, wrapper: readonly string[] = []): string {
  return `(${shellLine([...wrapper, 'sh', '-c', lines.join('; '), 'sh', dataDirectory])} &) | timeout 10 cat`;
}
