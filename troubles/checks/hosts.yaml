# The checks of saved output of dmesg, df and fio (`bench check FILE`). src/troubles/rule.ts describes the fields.

kernel-oom-kill:
  title: The kernel log shows no recent OOM kill of etcd
  threshold: no OOM kill of etcd or k3s in the last day
  warns: The check warns if etcd or k3s was OOM-killed, unless that is known to be more than a day ago. It fails if the kill was within an hour of the collection and the member is down.
  trouble: out-of-memory
  effect: thin-margin
  remedy: Find out what used the host's memory; the kernel log lists every process before the kill. Add memory to the host, or move other workloads off it.
  remedies:
    cgroup: Raise or remove the memory limit of the container or systemd unit that runs etcd.
    unknown: Raise the memory limit of etcd if it has one. Otherwise add memory to the host, or move other workloads off it.

kernel-hung-task:
  title: The kernel log shows no recent hung task of etcd
  threshold: no hung task of etcd or k3s in the last day
  warns: The check warns if the kernel reported etcd or k3s as a hung task, unless that is known to be more than a day ago.
  trouble: blocked
  effect: thin-margin
  remedy: A hung task usually waits for storage. Check the disk of the data directory with "iostat -x 1", and read the call trace that follows the message in the kernel log.

kernel-disk-errors:
  title: The kernel log shows no recent errors of etcd's disk
  threshold: no I/O error, file system error or read-only remount in the last day
  warns: The check warns of I/O errors, file system errors and read-only remounts, unless they are known to be on another disk or more than a day old. It fails if they were within an hour of the collection and the member is down.
  trouble: disk-failed
  effect: thin-margin
  remedy: Check the health of that disk or volume. After it is repaired, run "bench check --endpoints local" on that host to see whether the member's data is intact.

kernel-conntrack:
  title: The kernel log shows no recent overflow of the conntrack table
  threshold: no "table full" message in the last day
  warns: The check warns if the kernel dropped packets because the connection tracking table was full, unless that is known to be more than a day ago.
  trouble: conntrack-full
  effect: slow

df-space:
  title: The file system of the data directory has free space
  threshold: 10 % or 6 GiB free; less than 64 MiB fails
  warns: The check warns if the file system of the data directory has less than 10 % and less than 6 GiB free. It fails below 64 MiB, the size of one WAL segment.
  trouble: little-room

df-inodes:
  title: The file system of the data directory has free inodes
  threshold: 2 % of the inodes free; fewer than 8 fails
  warns: The check warns if less than 2 % of the inodes are free on the file system of the data directory. It fails if fewer than 8 are free.
  trouble: few-inodes

fio-fdatasync:
  title: An fdatasync in the fio test takes under {ms} ms
  threshold: p99 of {ms} ms
  warns: The check warns if the p99 fdatasync latency that fio measured is above {ms} ms.
  limits:
    ms: cluster.wal-fsync-latency.ms
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  effect: slow
  remedy: Find out what else writes to that disk. If the disk is still slow without those writes, move etcd's data directory to a dedicated SSD.

iostat-writes:
  title: Writes take under {ms} ms in iostat
  threshold: a mean of {ms} ms
  warns: The check warns if writes to a device took more than {ms} ms on average in `iostat -x`. It never passes, because iostat does not show the fsync p99.
  limits:
    ms: cluster.wal-fsync-latency.ms
  why: Every etcd write waits for a WAL fsync, which includes a write to the device.
  remedy: Run "findmnt -T" on etcd's data directory to see whether it is on that device.

check-perf:
  title: etcdctl check perf passed
  threshold: no errors, 90 % of the planned rate, a slowest request of 500 ms, and a standard deviation of 100 ms
  warns: The check fails if a saved run of `etcdctl check perf` failed.
  source: etcdctl check perf
  why: The cluster or the client did not sustain that load.
  effect: slow
  remedy: Run "bench check" on the cluster, or on its logs from the time of the run.

etcd-benchmark:
  title: No request of etcd's benchmark failed
  threshold: no errors
  warns: The check warns if a saved run of etcd's `benchmark` had errors. Its throughput and latency have no general limit.
  why: The throughput and the latencies of that run cover only the requests that succeeded.
  remedy: Run "bench check" on the cluster, or on its logs from the time of the run.
