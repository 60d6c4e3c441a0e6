# The checks of a host. src/troubles/rule.ts says what the fields are.

load:
  title: The host sustains the load
  threshold: 90 % of the rate, no put above 500 ms, no error
  warns: The check fails if the host sustains less than 90 % of the workload's rate, a put takes longer than 500 ms, or a request fails.
  source: etcdctl check perf
  why: If the host cannot sustain this load with nothing else running, it will not sustain the load when it is shared with other workloads.
  remedy: Use a faster host, or repeat the check with a smaller workload.
  remedies:
    untested: To check the running etcd without a load, use --endpoints local. To test the host anyway, add --yes, and run it off-peak.

cpu-steal:
  title: CPU steal is low
  threshold: '{stealFractionMax} steal'
  warns: The check warns if CPU steal, the CPU time lost to other virtual machines, is above {stealFractionMax}.
  limits:
    stealFractionMax: 0.02
  why: While other virtual machines use the CPU, etcd stalls regardless of its configuration. The stalls also distort this measurement.
  remedy: Use dedicated CPUs, or repeat the check at a quieter time.

longest-sync:
  title: The disk has no long stalls
  threshold: no fsync above {syncMsMax} ms
  warns: The check fails if a single fsync takes longer than {syncMsMax} ms.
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
  warns: The check warns if the tested directory is on a network file system, or in a container's writable layer.
  source: etcd's hardware guide
  why: Data on tmpfs is lost at a reboot, and data in a container's writable layer is deleted with the container. On a network file system, fsync is too slow.
  remedy: Use a local disk.

steady-disk:
  title: Disk performance is consistent
  threshold: three windows within a factor of {steadyFactor}, if one is too slow
  warns: The disk is measured in three consecutive periods, to detect unsteady performance. The check warns if the disk is too slow in one period, but more than {steadyFactor} times as fast in another.
  limits:
    # The slowest and the fastest window may differ by this factor.
    steadyFactor: 3
  why: Another process uses the disk, or its burst credits ran out. The next measurement may give the opposite result.

sync-latency:
  title: An fsync takes under {ms} ms
  threshold: p99 of {ms} ms
  warns: The check warns if the p99 fsync latency is above {ms} ms.
  limits:
    ms: cluster.wal-fsync-latency.ms
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  remedy: Use a faster SSD.

sync-rate:
  title: The disk completes enough fsyncs
  threshold: 50 per second for s and m, 500 for l and xl
  warns: The check warns if the disk completes fewer than 50 fsyncs per second for workload `s` or `m`, or fewer than 500 for `l` or `xl`.
  source: etcd's hardware guide
  trouble: slow-disk
  why: Writes queue up while they wait for the WAL.
  remedy: Use a faster SSD.

other-writers:
  title: The disk is dedicated to etcd
  threshold: other processes write under {otherBytesMax} per second
  warns: The check warns if other processes write more than {otherBytesMax} per second to the tested disk.
  limits:
    # Normal system logs write much less.
    otherBytesMax: 5242880 # 5 MiB
  source: etcd's hardware guide
  trouble: other-writers

io-priority:
  title: etcd has at least the default I/O priority
  threshold: not the idle class, and no priority lower than the default of 4
  warns: The check warns if an etcd process on this host has a lower I/O priority than the default, or is in the idle I/O class.
  source: etcd's tuning guide
  trouble: io-priority

free-space:
  title: The disk has enough free space
  threshold: '{freeBytesMin} free, and never less than {segmentBytes}'
  warns: The check warns if the disk has less than {freeBytesMin} of free space. It fails below {segmentBytes}, the size of one WAL segment.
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
  warns: 'The check warns if the host has fewer CPU cores than recommended: 2 for workload `s`, 4 for `m`, 8 for `l` and 16 for `xl`.'
  source: etcd's hardware guide
  why: Heartbeats and requests wait for a core when many clients are active at once.

cpu-quota:
  title: No CPU limit throttles etcd
  threshold: no limit below the recommended cores, and throttling in at most {heldBackShareMax} of scheduler periods
  warns: The check warns if a cgroup CPU limit allows fewer cores than are recommended for the workload. It also warns if the limit throttles etcd in more than {heldBackShareMax} of scheduler periods.
  limits:
    heldBackShareMax: 0.05
  trouble: cpu-quota

memory:
  title: There is enough memory
  threshold: 8 GB for s, 16 for m, 32 for l, 64 for xl
  warns: 'The check warns if the host has less memory than recommended: 8 GB for workload `s`, 16 GB for `m`, 32 GB for `l` and 64 GB for `xl`.'
  source: etcd's hardware guide
  why: etcd memory-maps its database. If the database does not fit in memory, reads wait for the disk.

swap:
  title: Swap is disabled
  threshold: none
  warns: The check warns if swap is enabled on the host.
  source: own; Kubernetes also requires it
  why: A member whose memory was swapped out responds late and loses leadership.
  remedy: Run swapoff -a, and remove the swap entry from /etc/fstab.

file-limit:
  title: The open file limit is high enough
  threshold: '{openFilesMin}'
  warns: The check warns if the open file limit of the shell that runs `bench` is below {openFilesMin}.
  limits:
    openFilesMin: 10000
  why: Each client connection uses a file descriptor. At the limit, etcd cannot accept new connections.
  remedy: Set LimitNOFILE=65536 in etcd's systemd unit. This check reads the limit of your shell; the unit may set a different one.
