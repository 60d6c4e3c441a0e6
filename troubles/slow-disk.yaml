told: WAL fsyncs to disk are slow
says: the disk of {who} took up to {time} for a WAL fsync
why: Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.
check: '"bench check" on that host measures the disk.'
remedy: 'Find out what else writes to that disk. If the disk is still slow without those writes, put the data directory, or only the WAL, on a dedicated SSD. {move-wal}'
# test/peers/checks/move-wal.test.ts runs these commands.
procedure:
  title: Move the WAL of an existing member to a dedicated disk
  steps:
    - text: 'Check that all members are healthy ("etcdctl endpoint health --cluster"), and save a snapshot. Change one member at a time. These steps are for standalone etcd and kubeadm: other distributions manage the flags and mounts of etcd themselves.'
    - text: Stop the member, and keep it stopped until step 6. With kubeadm, move etcd.yaml out of /etc/kubernetes/manifests.
    - text: In a root shell on its host, set both paths. WAL_DIR must be a new directory directly below the mount point of the new disk.
      commands: |
        DATA_DIR=/var/lib/etcd
        WAL_DIR=/mnt/wal/etcd
    - text: Copy the WAL, verify the copy, and move the original aside. If a command fails, the rest is skipped and the member is unchanged. In that case, do not continue with step 5.
      commands: |
        (
          set -eu
          old="$DATA_DIR/member/wal"
          ls "$old"/*.wal
          mountpoint "$(dirname "$WAL_DIR")"
          exec 9<"$DATA_DIR/member/snap/db"
          flock -n 9 || { echo "etcd is still running" >&2; exit 1; }
          mkdir "$WAL_DIR"
          trap 'rm -r "$WAL_DIR"' EXIT
          cp -a "$old/." "$WAL_DIR"
          chown -R --reference="$old" "$WAL_DIR"
          sync -f "$WAL_DIR"
          diff -r "$old" "$WAL_DIR"
          mv -T "$old" "$old.before-move"
          trap - EXIT
          echo "Done. Start etcd with --wal-dir=$WAL_DIR"
        )
    - text: 'Set --wal-dir to that path, and add the disk to /etc/fstab. With systemd, also add the path to RequiresMountsFor=. With kubeadm, also add a hostPath volume and a volumeMount for the mount point to etcd.yaml. "kubeadm upgrade" rewrites that file, so keep these changes in a patch (--patches).'
    - text: 'Start the member, and wait until it is healthy before you change the next one. Then delete member/wal.before-move: it is now out of date, and etcd must never start from it.'
effect: slow
observed-by: [wal-fsync-latency]
caused-by:
  member: [cpu, defragmentation]
log:
  tells:
    - slow fdatasync
    - sync duration of …, expected less than …
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2.4s","expected-duration":"1s"}'
