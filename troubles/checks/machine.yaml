# The checks of a host. src/troubles/rule.ts says what the fields are.

load:
  title: The host sustains the load
  threshold: 90 % of the rate, no put above 500 ms, no error
  warns: less than 90 % of the rate, a put above 500 ms, or an error; fails
  source: etcdctl check perf
  why: A host that cannot sustain the load while idle will not sustain it next to other workloads.
  remedy: Use a faster host, or check for a smaller load.
  remedies:
    untested: To check the running etcd without a load, use --endpoints local. To test the host anyway, add --yes, and run it off-peak.

cpu-steal:
  title: CPU steal is low
  threshold: '{stealFractionMax} steal'
  warns: other virtual machines take more than {stealFractionMax} of the CPU
  limits:
    stealFractionMax: 0.02
  why: etcd stalls while other virtual machines use the CPU, regardless of its configuration, and so does this measurement.
  remedy: Use dedicated CPUs, or repeat the check at a quieter time.

longest-sync:
  title: The disk has no long stalls
  threshold: no fsync above {syncMsMax} ms
  warns: one fsync takes longer than {syncMsMax} ms; fails
  limits:
    # Half of etcd's default election timeout.
    syncMsMax: 500
  source: half of etcd's election timeout
  trouble: slow-disk
  why: The leader sends no heartbeats while it waits for a WAL fsync, so the followers elect a new leader.
  remedy: Use a local SSD that nothing else writes to.

storage:
  title: The directory is on a local disk
  threshold: no tmpfs, no overlay, no network file system
  warns: a container's writable layer, or a network file system
  source: etcd's hardware guide
  why: Data on tmpfs is lost at a reboot, and data in a container is deleted with it. On a network file system, fsync is too slow.
  remedy: Use a local disk.

steady-disk:
  title: Disk performance is consistent
  threshold: three windows within a factor of {steadyFactor}, if one is too slow
  warns: too slow in one window, and {steadyFactor} times as fast in another
  limits:
    # The slowest and the fastest window may differ by this factor.
    steadyFactor: 3
  why: Another process uses the disk, or its burst credits ran out. The next measurement may give the opposite result.

sync-latency:
  title: An fsync takes under {ms} ms
  threshold: p99 of {ms} ms
  warns: a p99 above {ms} ms
  limits:
    ms: cluster.wal-fsync-latency.ms
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  remedy: Use a faster SSD.

sync-rate:
  title: The disk completes enough fsyncs
  threshold: 50 per second for s and m, 500 for l and xl
  warns: fewer than 50 fsyncs per second; 500 for `l` and `xl`
  source: etcd's hardware guide
  trouble: slow-disk
  why: Writes queue up while they wait for the WAL.
  remedy: Use a faster SSD.

other-writers:
  title: The disk is dedicated to etcd
  threshold: other processes write under {otherBytesMax} per second
  warns: other processes write more than {otherBytesMax} per second to the disk
  limits:
    # Normal system logs write much less.
    otherBytesMax: 5242880 # 5 MiB
  source: etcd's hardware guide
  trouble: other-writers

io-priority:
  title: etcd has at least the default I/O priority
  threshold: not the idle class, and no priority lower than the default of 4
  warns: a local etcd has a low I/O priority
  source: etcd's tuning guide
  trouble: io-priority

free-space:
  title: The disk has enough free space
  threshold: '{freeBytesMin} free, and never less than {segmentBytes}'
  warns: less than {freeBytesMin} free; {segmentBytes} fails
  limits:
    # Three times the default quota of 2 GiB: for the database, for its copy during a defragmentation, and for a snapshot.
    freeBytesMin: 6442450944 # 6 GiB
    # One WAL segment. etcd preallocates the next one, and crashes if it cannot.
    segmentBytes: 67108864 # 64 MiB
  source: 'own: three times the default quota'
  trouble: little-room

cores:
  title: There are enough cores
  threshold: 2 for s, 4 for m, 8 for l, 16 for xl
  warns: fewer than 2, 4, 8 or 16
  source: etcd's hardware guide
  why: Heartbeats and requests wait for a core when many clients are active at once.

cpu-quota:
  title: No CPU limit throttles etcd
  threshold: no limit below the recommended cores, and throttling in at most {heldBackShareMax} of scheduler periods
  warns: a CPU limit is too low, or throttles etcd
  limits:
    heldBackShareMax: 0.05
  trouble: cpu-quota

memory:
  title: There is enough memory
  threshold: 8 GB for s, 16 for m, 32 for l, 64 for xl
  warns: less than 8, 16, 32 or 64 GB
  source: etcd's hardware guide
  why: etcd memory-maps its database. If the database does not fit in memory, reads wait for the disk.

swap:
  title: Swap is disabled
  threshold: none
  warns: any
  source: own; Kubernetes also requires it
  why: A member whose memory was swapped out responds late and loses leadership.
  remedy: Run swapoff -a, and remove the swap entry from /etc/fstab.

file-limit:
  title: The open file limit is high enough
  threshold: '{openFilesMin}'
  warns: the open file limit is below {openFilesMin}
  limits:
    openFilesMin: 10000
  why: Each client connection uses a file descriptor. At the limit, etcd cannot accept new connections.
  remedy: Set LimitNOFILE=65536 in etcd's systemd unit. This check reads the limit of your shell; the unit may set a different one.
