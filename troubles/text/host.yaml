# The findings of the checks of a host (src/checks/machine), and the disk profiles. src/troubles/template.ts describes the syntax.
unavailable: not available on this system
diskUntested: the disk was not tested
repeat: Repeat the check while nothing else runs on this host.
disturbed: '{finding}, while {disturbance}'

verdict:
  workload: workload {loadClass} ({puts} puts per second)
  kubernetes: a short trial of Kubernetes with {nodes} nodes
  inconclusive: no result for {workload}, because {reason}
  noSpace: the disk has too little free space for {workload}
  tooSlow: this host is too slow for {workload}
  noLoad: no load was sent, so {workload} is untested
  ready: '{tested} sustains {workload}{isEtcd||; install etcd to test the CPU as well}'
  measured: 'measured: [request p99 {putMs}, ]fsync p99 {fsyncMs}, {syncs} sequential fsyncs/s ({needed} needed)'
  slowDisk: 'writes will queue under a higher load: the disk completes {syncs} fsyncs per second, with a p99 of {p99Ms}'

table:
  title: Appends of 2 KB, each with an fsync
  window: window
  rate: syncs/s
  p99: p99
  longest: longest
  cpu: CPU busy

load:
  skipped: 'nothing was tested: {reason}'
  passed: '{tested} sustained the load[, p99 {p99Ms}]'
  disturbed: '{disturbance}, and {cause}'

disk:
  longestSync: the longest fsync took {maxMs}
  syncLatency: fsync p99 is {p99Ms}
  syncRate: the disk completes {syncs} fsyncs per second, and etcd needs {needed}
  steady: from {least} to {most} fsyncs per second
  unsteady: the disk varies from {least} to {most} fsyncs per second
  unsteadyRemedy: Stop other processes that use the disk, and repeat the check.

storage:
  unknown: this system does not report its file systems
  local: '{directory} is on {storage}'
  network: '{directory} is on {storage}, a network file system'
  overlay: "{directory} is on {storage}, a container's writable layer, which is deleted with the container"
  overlayRemedy: Keep etcd's data on a volume, and pass its path with --dir.
  volatile: '{directory} is on {storage}, which is not a disk'
  volatileRemedy: Use --dir to test a directory on the disk that etcd will use.

writers:
  rate: other processes write {bytes} per second to this disk[, mostly {process}]
  asRoot: '{remedy} Run the check as root to see which processes write.'

ioPriority:
  all: the local etcd has I/O priority {priorities}
  some: '{low} of {total} threads of the local etcd have I/O priority {priorities}'

freeSpace:
  needsRoot: only root with CAP_SYS_PTRACE can see where etcd stores its data
  free: 'the {isWal|WAL disk (--wal-dir)|disk} has {freeBytes} free[ ({recommendedBytes} recommended)]{isFull|, and etcd will crash as soon as it needs more|}'
  remedy: Free up disk space now.

cores:
  few: "{cores} {cores|core|cores}; etcd's hardware guide recommends {needed}"
  remedy: Use a host with {needed} cores for a cluster of this size.
cpuLimit:
  none: no limit
  limited: the CPU limit is {cores} {cores|core|cores}[, with throttling in {throttledShare} of scheduler periods]
memory:
  little: "{memoryBytes} of memory; etcd's hardware guide recommends {needed} GB"
  remedy: Use a host with {needed} GB of memory for a cluster of this size.
swap:
  none: none
  enabled: '{bytes} of swap'
fileLimit: the open file limit is {limit}

profiles:
  etcd: local SSDs
  cloud: network disks
  alerts: the limits of etcd's own alerts
  unknown: --profile {name} must be {known}
