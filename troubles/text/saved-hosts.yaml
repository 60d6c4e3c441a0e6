# What saved output of dmesg, df, iostat and benchmarks shows about a host (src/checks/rules/host-clues.ts).
kernel:
  none:
    kernel-oom-kill: 'no OOM kill of etcd in {lines} kernel log {lines|line|lines}[ from {host}]'
    kernel-hung-task: 'no hung task of etcd in {lines} kernel log {lines|line|lines}[ from {host}]'
    kernel-disk-errors: "no error of etcd's disk in {lines} kernel log {lines|line|lines}[ from {host}]"
    kernel-conntrack: 'no conntrack table overflow in {lines} kernel log {lines|line|lines}[ from {host}]'
  oom:
    cgroup: '{process}[ on {host}] was OOM-killed at its cgroup memory limit[ of {limitBytes}]'
    host: '{process}[ on {host}] was OOM-killed because the host ran out of memory[, while {user} used {anonymousBytes}]'
    unknown: '{process}[ on {host}] was OOM-killed[ while it used {anonymousBytes}]'
    unnamed: 'the OOM killer ran[ on {host}]; the excerpt does not show whether it killed etcd'
    unnamedInCgroup: 'the OOM killer ran[ on {host}] because a container or service reached its cgroup memory limit[ of {limitBytes}]; the excerpt does not show whether it killed etcd'
  hung-task: '{process}[ on {host}] was blocked in the kernel for more than {blockedMs}'
  io-error: 'the kernel[ on {host}] logged I/O errors on {device}'
  filesystem-error: 'the kernel[ on {host}] logged file system errors on {device}'
  read-only: 'the kernel[ on {host}] remounted the file system on {device} read-only after an error'
  conntrack-full: 'the kernel[ on {host}] dropped packets because its connection tracking table was full'
  ownDisk: "{event}, the disk of etcd's data directory"
  unknownDisk: "{event}; the files do not show whether etcd's data is on that device"
  findVictim: 'On that host, run "sudo journalctl -k | grep ''Killed process''" to see which process was killed. If it was etcd: {fix}'
  findDevice: On that host, run "findmnt -T {directory}" and "lsblk" to see whether etcd's data directory is on {device}.
  event: '{event} ([{count} messages, the last ]{when})'
  when:
    at: at {time}
    sinceBoot: '{seconds} s after boot'
    unknown: at an unknown time
    old: '{when}, at least {ageMs} before the files were collected'
  confirm: The kernel log does not show whether this still affects etcd. To find out, run "bench check --endpoints local" on that host.

df:
  place: "the file system of etcd's {isConfigured|configured|usual} data directory {directory}[ on {host}] (mount point {mountPoint})"
  bytes: '{place} has {freeBytes} of {totalBytes} free'
  bytesExhausted: '{place} is full: {freeBytes} of {totalBytes} is free'
  inodes: '{place} has {free} of {total} inodes free'
  inodesExhausted: '{place} is out of inodes: {free} of {total} are free'
  unknown: "the df output[ from {host}] does not list the disk of etcd's data directory"
  collect: On the member's host, run "df -h {directory}" and "df -i {directory}".

fio:
  measured: 'the disk[ on {host}] is fast enough for etcd: fio measured a p99 fdatasync latency of {p99Ms}, and the limit is {limitMs}'
  slow: 'the disk[ on {host}] is too slow for etcd: fio measured a p99 fdatasync latency of {p99Ms}, and the limit is {limitMs}'
  unmeasured: 'the fio output[ from {host}] has no fdatasync percentiles for small writes, so it does not show whether the disk is fast enough for etcd'
  rerun: Run this test on the member's host, with fio 3.5 or later. It writes a temporary file of 22 MiB, so run it off-peak.

iostat:
  slow: 'writes to {device} took {writeMs} on average in iostat ({busyShare} busy), and etcd needs an fsync p99 under {limitMs}'
  measured: 'writes to {device} took {writeMs} on average in iostat ({busyShare} busy), which does not show whether the fsync p99 is under {limitMs}'
  idle: 'iostat shows no write latency on {device}, so it does not show whether the fsync p99 is under {limitMs}'

checkPerf: 'etcdctl check perf {result}: {writes}[ of {planned}] writes/s[, {errors} {errors|error|errors}][, slowest request {slowestMs} (limit 500 ms)][, standard deviation {stddevMs} (limit 100 ms)]'

benchmark:
  measured: "etcd's benchmark measured {rate} {requests}/s[ from {clients} {clients|client|clients}][ at a p99 of {p99Ms}][, with {errors} {errors|error|errors}]; it has no limit for speed"
  put: writes
  range: reads
  other: requests

next:
  title: Next step
  load: 'To find what limits such a load, run this. It loads the cluster, so avoid production hours:'
  capacity: 'To find the highest load that the cluster sustains, run this outside production hours:'
  disk: 'To test etcd itself on that disk, run this on its host, with a directory on the disk as DIR:'

memberDown: '{member} is down: {cause}'
