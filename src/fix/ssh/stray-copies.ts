/** Finds and reads the copies of a member's data that its operator has left on its host, whatever their names. */
import { posix } from 'node:path';
import { shellLine } from '../../base/shell-line.ts';
import type { Copy } from '../controller/state.ts';
import { readArchive, readDatabase, readFiles } from './read-copy.ts';
import { anyId, type Installation } from './scripts.ts';

export interface StrayCopy {
  /** The time of its last write, in the format of a repair ID. */
  readonly id: string;
  /** `snap` and `wal` are directories. */
  readonly kind: 'snap' | 'wal' | 'database' | 'snapshot' | 'archive';
  readonly path: string;
}

/** Each is downloaded. Scheduled backups leave many snapshots and archives, of which only the newest can matter. */
const countsMax: Readonly<Record<StrayCopy['kind'], number>> = {
  snap: 20,
  wal: 5,
  database: 5,
  snapshot: 2,
  archive: 2,
};
/** Relative to the newest of its kind. kubeadm leaves a copy at every upgrade. */
const ageMsMax = 7 * 24 * 3_600_000;
const secondsMax = 10;

const skippedNames = [
  'node_modules',
  '.git',
  '.cache',
  'overlay',
  'overlay2',
  'io.containerd.*',
  `repair-${'?'.repeat(16)}`,
];
const ownNames = ['before', 'restored', 'abandoned'].map((prefix) => `${prefix}-${anyId}`);
const isSkipped = [
  ...skippedNames.map((name) => `-name '${name}'`),
  ...ownNames.map((name) => `-path "$data/${name}"`),
].join(' -o ');

/**
 * Prints "TIME SIZE PATH" for the files that may have data: a database consists of pages, to which a snapshot adds a SHA-256. The roots
 * are walked in parallel, so that a large or dead one hides no other. Most directories in /tmp belong to test clusters.
 */
const listCandidates = String.raw`
walk() {
  depth=$1; shift
  TZ=UTC timeout ${secondsMax - 1} find "$@" -xdev -maxdepth $depth \( ${isSkipped} \) -prune \
    -o -type f -size +0 -size -17G -printf '%TY%Tm%Td%TH%TM%.2TS %s %p\n' |
    awk '$2 >= 16384 && $2 % 4096 == 0 || $2 % 4096 == 32 || /(\/db|\.(wal|tar|tar\.gz|tgz|zip)|(db|etcd|snap|backup)[^\/]*\.gz)$/ { print; fflush() }'
}
list() {
  walk 6 "$data" &
  walk 1 / /tmp &
  walk 2 /tmp/member* /tmp/snap* /tmp/wal* /tmp/*/member* /tmp/*/snap /tmp/*/wal &
  walk 5 /tmp/etcd* /tmp/backup* &
  { ls -d /* "$(dirname "$data")" /usr/local/etc* /var/lib; findmnt -nlo TARGET -t ext3,ext4,xfs,btrfs,zfs,nfs,nfs4,cifs,tmpfs; } |
    grep -vE '^/(|tmp|usr|(dev|proc|run|sys|var/lib/kubelet)(/.*)?)$' | sort -u |
    while read -r root; do walk 6 "$root" & done
}`;

/** Prints "TIME KIND PATH" if the file `$f` is part of an unused copy of this member's cluster. An archive that takes long to unpack counts. */
const classify = String.raw`
has_magic() { test "$(od -An -tx4 -j16 -N4)" = ' ed0cdaed'; }
names_data() { grep -aqE 'member[^/]*/(snap|wal)|snap/db|-[0-9a-f]{16}\.(wal|snap)|(etcd|snap|backup)[^/]*\.db'; }
is_ours() { case $f in "$data"/*) ;; *) grep -qsF "$peer" "$@"; esac; }
may_be_ours() { { timeout 2 "$@"; test $? != 124 || echo "$peer"; } | grep -qF "$peer"; }
classify() {
  d=${'$'}{f%/*}
  case $f in
    "$snap"/db | "$snap"/*.snap.db | "$snap"/*tmp* | "$wal"/*.wal | *.tmp | *.part) ;;
    *.wal) test -s "$(echo "$d" | sed -E 's|/wal([^/]*)$|/snap\1|')/db" || { is_ours "$f" && echo "$time wal $d"; } ;;
    *.zip) tail -c 64K "$f" | names_data && echo "$time archive $f" ;;
    *.tar | *.tar.gz | *.tgz) timeout 1 stdbuf -oL tar -tf "$f" | names_data && may_be_ours tar -xOf "$f" && echo "$time archive $f" ;;
    *.gz) gzip -dc "$f" | has_magic && may_be_ours gzip -dc "$f" && echo "$time archive $f" ;;
    */db) flock -sn 0 <"$f" && is_ours "$f" "$d"/*.snap "$d"/../wal*/*.wal && echo "$time snap $d" ;;
    *) has_magic <"$f" && flock -sn 0 <"$f" && is_ours "$f" &&
      if test $((size % 512)) = 32; then echo "$time snapshot $f"; else echo "$time database $f"; fi
  esac
}`;

const candidatesMax = 300;

/** No signal ends a read from a dead disk or mount, so the limits are on the readers of the output. */
const search = String.raw`${listCandidates}${classify}
data=$(readlink -m "$1") snap=$(readlink -m "$1/member/snap") wal=$(readlink -m "$2") peer=$3
list | timeout ${secondsMax} cat | sort -ru | head -n ${candidatesMax} |
  while read -r time size f; do classify </dev/null; done`;

export function printStrayCopies({ dataDirectory, walDirectory, peerUrls }: Installation): string {
  const words = [dataDirectory, walDirectory || `${dataDirectory}/member/wal`, peerUrls[0]!];
  return `(${shellLine(['sh', '-c', search, 'sh', ...words])} &) | timeout ${2 * secondsMax} cat`;
}

/** The newest of each kind. */
export function parseStrayCopies(output: string): readonly StrayCopy[] {
  const copies: StrayCopy[] = [];
  for (const [, id = '', word, path = ''] of output.matchAll(/^(\d+) (\w+) (\/.*)$/gm)) {
    const kind = word as StrayCopy['kind'];
    const newer = copies.filter((each) => each.kind === kind);
    const isRecent = newer.length < countsMax[kind] && dayOf(newer[0]?.id ?? id) - dayOf(id) <= ageMsMax;
    if (isRecent && newer.every((each) => each.path !== path)) copies.push({ id, kind, path });
  }
  return copies;
}

function dayOf(id: string): number {
  return Date.parse(id.replace(/(....)(..)(..).*/, '$1-$2-$3'));
}

export function readStrayCopy(host: string, { kind, path }: StrayCopy, file: string): Promise<Copy> {
  if (kind === 'archive') return readArchive(host, path, file);
  if (kind === 'database' || kind === 'snapshot') return readDatabase(host, path, file);
  const [parent, name] = [posix.dirname(path), posix.basename(path)];
  // The WAL of `snap.bak` is `wal.bak`.
  const wal = kind === 'snap' && name.startsWith('snap') ? posix.join(parent, name.replace('snap', 'wal')) : path;
  return readFiles(host, path, `db *.snap *.snap.db ${shellLine([wal])}/*.wal`, file);
}
