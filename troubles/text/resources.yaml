# The findings about a member's process and host (src/checks/rules/resources). src/troubles/template.ts describes the syntax.
headline:
  slow: 'writes are slow: {cause}'
  unresponsive: '{member} does not respond: {cause}'
  hangs: '{member} hangs: {cause}'
  down: '{member} is down: {cause}'

harm:
  unresponsive: '{member} does not respond in time'
  read: a read on {member} took {ms}
  fsync: a WAL fsync on {member} takes {ms}
  commit: a backend commit on {member} takes {ms}
  applies: '{member} took more than 100 ms to apply {count} {count|request|requests}'
  heartbeats: '{member} sent {count} {count|heartbeat|heartbeats} late'
  roundTrip: peer round trips to {member} take {ms}
  behind: '{member} lags behind the leader'

unread:
  skipped: 'not checked on {members}: {why}'
  noStatistics: no statistics are available
  process:
    area: 'host resources on {members}'
    why: the etcd process could not be identified
    remedy: 'The etcd process of {members} could not be identified. To check host resources, run the check as root (in a container or systemd unit, with CAP_SYS_PTRACE).'
  files:
    area: 'disk space and I/O on {members}'
    why: etcd's open files could not be read
    remedy: 'The open files of {members} could not be read. To check disk space and I/O, run the check as root (in a container or systemd unit, with CAP_SYS_PTRACE).'
  cgroup:
    area: 'cgroup limits on {members}'
    why: etcd's cgroup could not be read
    remedy: 'The cgroups of {members} could not be read. To check CPU, memory, I/O and thread limits, run the check as root on the host, outside any container.'

neighbour:
  one: '{name} (pid {pid}[, {owner}])'
  many: '{name} ({processes} processes[, {owner}])'
  launcher: '{who} with its short-lived [{child} ]subprocesses'
  cpu: '{who} uses {cores} {cores|CPU|CPUs}'
  memory: '{who} uses {bytes}'
  disk: '{who} reads and writes {bytes}/s'

cpuQuota:
  none: '{member} has no CPU limit'
  evidence: '{member} was throttled in {throttled} of {periods} scheduler periods (limit: {limit} CPU in {file})'
  throttled: 'etcd on {member} is CPU-throttled in {share} of scheduler periods (limit: {limit} CPU)[, and {neighbour} of that limit]'
  earlier: 'etcd on {member} has been CPU-throttled in {share} of scheduler periods since its cgroup was created (limit: {limit} CPU)'
  remedy:
    pod: Remove resources.limits.cpu from the etcd pod on {member}. For kubeadm, edit /etc/kubernetes/manifests/etcd.yaml.
    container: Raise or remove the CPU limit (--cpus) of the etcd container on {member}.
    unit: Raise or remove CPUQuota= in the systemd unit of etcd on {member}, or in its slice.
    none: Raise or remove the CPU limit in {file} on {member}.
  shared: '{who} counts against the same limit: move it to another cgroup.'

cpuContention:
  evidence: '{member} spends {waitShare} of its runnable time waiting for a CPU ({delayMs} per time slice), and its {cpus} {cpus|CPU is|CPUs are} {busyShare} busy[, with {stealShare} steal time]'
  neighbours: 'etcd on {member} is starved of CPU by other processes, and spends {waitShare} of its runnable time waiting[: {neighbour}]'
  steal: 'etcd on {member} is starved of CPU because the hypervisor takes {stealShare} of the CPU time (steal)'
  lowWeight: its cgroup has {weightShare} of the default CPU weight
  nice: it runs at nice {nice}
  move: Stop or limit {who}, or move that workload off the host of {member}.
  find: Run "top" on the host of {member} to find the processes that use the CPU, and move them elsewhere.
  reserve:
    pod: Reserve CPU for etcd with a higher resources.requests.cpu in its pod.
    container: Reserve CPU for etcd with a higher --cpu-shares for its container.
    unit: Reserve CPU for etcd with a higher CPUWeight= in its systemd unit.
    none: Reserve CPU for etcd with a higher CPU weight for its cgroup (CPUWeight= in systemd, a CPU request in Kubernetes).
  renice: Start etcd at nice 0 or lower.
  stealRemedy: Move the VM of {member} to a less loaded hypervisor, or to an instance type with dedicated CPUs. A burstable instance may have run out of CPU credits.

memory:
  evidence: '{member} uses {residentBytes} of memory[, {swappedBytes} is swapped out], with {faults} major page faults per second[; its cgroup uses {usedBytes} of {limitBytes} ({file})]; the host has {availableBytes} available'
  atLimit: 'etcd on {member} is thrashing at its memory limit of {limitBytes}[ (shared with other cgroups, in {sharedFile})], with {faults} major page faults per second[; {neighbour} of that limit]'
  throttled: 'the kernel throttles etcd on {member} because it exceeds its memory limit of {limitBytes} (memory.high)[ (shared with other cgroups, in {sharedFile})][; {neighbour} of that limit]'
  swapping: 'etcd on {member} is swapping, with {swappedBytes} of its memory in swap and {faults} major page faults per second[; {neighbour}]'
  hostThrashing: 'the host of {member} is out of memory ({availableBytes} available), and etcd has {faults} major page faults per second[; {neighbour}]'
  killed: 'etcd on {member} runs out of memory: its cgroup has had {kills} OOM {kills|kill|kills} at its limit of {limitBytes}[ (shared with other cgroups, in {sharedFile})], and etcd started {uptimeMs} ago'
  nearLimit: 'etcd on {member} is close to an OOM kill: its cgroup uses {usedBytes} of its memory limit of {limitBytes}[ (shared with other cgroups, in {sharedFile})][; {neighbour}]'
  hostLow: 'the host of {member} is almost out of memory, with {availableBytes} of {hostBytes} available[; {neighbour}]'
  raise:
    pod: Raise resources.limits.memory of the etcd pod on {member}.
    container: Raise the memory limit (--memory) of the etcd container on {member}.
    unit: Raise MemoryMax= and MemoryHigh= in the systemd unit of etcd on {member}, or in its slice.
    none: Raise the memory limit in {file} on {member}.
    shared: The limit in {file} on {member} belongs to a parent cgroup, not to etcd's own cgroup. Raise it, or move other workloads out of that cgroup.
  add: Add memory to the host of {member}.
  move: Alternatively, stop or limit {who}.
  noSwap: Keep etcd out of swap (MemorySwapMax=0 in systemd, or no swap on the host).

oom:
  cgroup: 'was OOM-killed {ageMs} ago at its memory limit[ of {limitBytes}][ ({count} kills within an hour)]'
  host: 'was OOM-killed {ageMs} ago because the host ran out of memory[, while etcd used {anonymousBytes}][ ({count} kills within an hour)]'
  logged: 'it {kill}'
  restarted: 'etcd on {member} {kill}, and has restarted'
  counted: 'it is OOM-killed: the cgroup of its pod has had {podKills} OOM {podKills|kill|kills}[, with a memory limit of {limitBytes}]'
  suspected: 'it is likely OOM-killed: it exited {exits} times without logging an error, and its memory limit of {limitBytes} is smaller than its database ({databaseBytes})'
  confirm: Look for "Killed process" in "journalctl -k", or for OOMKilled in the status of the container.
  raise: 'Raise or remove the memory limit of etcd on {member}[ in {file}], then start etcd.[ It needs memory for its database ({databaseBytes}), its key index and its recent Raft entries.]'
  raised: etcd now runs without that limit. Watch its memory use.
  checkRaised: Check that the memory limit of etcd on {member} has been raised or removed since then.
  free: Add memory to the host of {member}, or move other workloads off it. "journalctl -k" lists the memory of each process at the time of the kill.
  keepData: An OOM kill does not corrupt the data directory, so keep it.

pressure:
  cgroup: the cgroup of {member} was stalled on {resource} for {share} of the time (PSI)
  host: tasks on the host of {member} were stalled on {resource} for {share} of the time (PSI)
  cpu: CPU
  memory: memory
  io: I/O

ioThrottle:
  none: '{member} has no I/O limit'
  rate:
    wiops: '{count} write IOPS'
    riops: '{count} read IOPS'
    wbps: '{bytes}/s of writes'
    rbps: '{bytes}/s of reads'
  evidence: the cgroup of {member} uses {used}, and {file} allows {max}
  throttled: 'the disk I/O of etcd on {member} is throttled by a cgroup limit of {max}[, which it shares: {neighbour}]'
  remedy: Raise or remove the I/O limit in {file} on {member}. It is set by the IO*Max= options of systemd, or the --device-* options of Docker.
  shared: '{who} counts against the same limit: stop it, or move it to another cgroup.'

otherWriters:
  evidence: 'the disk of {member} ({device}) is {busyShare} busy with {bytes}/s, of which etcd causes {ownBytes}/s'
  saturated: 'other processes {isSaturated|saturate|slow down} the disk of {member} ({device}, {busyShare} busy)[, and a WAL fsync takes {fsyncMs}][; {neighbour}]'
  move: Stop or throttle {who}, or move its files to another disk. Give etcd a dedicated disk.
  find: Run "iotop -oa" on the host of {member} to find the other processes. Give etcd a dedicated disk.

threads:
  none: '{member} has no thread limit'
  evidence: the cgroup of {member} has {used} of the {max} threads and processes that {file} allows
  nearLimit: 'etcd on {member} is about to crash for lack of threads: its cgroup has {used} of {max} tasks (pids limit)'

cgroupDrivers: '{words}, likely because the kubelet and containerd are configured with different cgroup drivers'

halt:
  stopped: its process (pid {pid}) is paused by a stop signal such as SIGSTOP
  stoppedRemedy: Find out who stopped the process, and resume it.
  traced: its process (pid {pid}) is paused by a debugger
  tracedRemedy: Detach the debugger. TracerPid in /proc/{pid}/status identifies it.
  frozen: its process (pid {pid}) is paused because its cgroup is frozen
  frozenRemedy: Resume etcd with the tool that froze it, such as "docker unpause" or "systemctl thaw". The state is in {file}.
  disk: 'its process (pid {pid}) is blocked on disk I/O (state D[ in {wchan}])'
  memory: 'its process (pid {pid}) is blocked waiting for memory[, with a limit of {limitBytes}][ (state D in {wchan})]'
  diskRemedy: Check "dmesg" on that host for I/O errors and hung tasks, and check the storage behind the data directory.
  freeze: its process (pid {pid}) is blocked because the file system with its data is frozen (fsfreeze)
  freezeRemedy: Find the snapshot or backup job that froze the file system. When it has finished, thaw the file system with "fsfreeze --unfreeze".
  pipe: its process (pid {pid}) is blocked writing its log to a full pipe
  pipeRemedy: Restart the process that reads the output of etcd, such as the log collector or the container runtime's logger.

descriptors:
  normal: '{member} has {open} of {max} file descriptors open'
  cause: 'etcd has {open} of {max} file descriptors open, and reserves {reserved} for itself[; {holder} has opened {connections} connections]'
  nearLimit: '{member} {isExhausted|has run|is running} out of file descriptors: {cause}'
  exhausted: 'it has run out of file descriptors: {cause}'
  program: '{name} (pid {pid})'
  address: the client at {address}
  remedy: 'Fix or restart {holder}: a client needs only one connection. If the connections are legitimate, raise the open file limit of etcd (LimitNOFILE=65536 in systemd).'

volume:
  inodes: '{member} has {free} of {inodes} inodes free on {mountPoint}'
  bytes: 'the disk of {member} is {isExhausted|full|almost full}, with {freeBytes} of {totalBytes} free on {mountPoint}[: {consumers}]'
  noInodes: 'the disk of {member} {isExhausted|has run|is running} out of inodes, with {free} of {inodes} free on {mountPoint}[: {consumers}]'
  readOnly: the file system with the data of {member} ({mountPoint}) is mounted read-only
  readOnlyRemedy: Check "dmesg" for disk errors, after which the kernel remounts a file system read-only. Repair the file system or correct the mount options, then start etcd.
  files: '{path} contains {count} files'
  uses:
    database: etcd's database uses {bytes}
    wal: etcd's WAL uses {bytes} in {path}
    snapshots: etcd's snapshots use {bytes} in {path}
    temporary: etcd's temporary file {path} uses {bytes}
    deleted: 'the deleted file {path} uses {bytes}[ and is still open in {holder}]'
    other: '{path} uses {bytes}'
  remedy:
    database: Enlarge the volume. Defragmentation needs free space for a second copy of the database.
    wal: Enlarge the volume, or lower --snapshot-count if values are large. etcd keeps all WAL files since its last Raft snapshot, and otherwise up to --max-wals. Never delete WAL files.
    snapshots: Enlarge the volume, and check --max-snapshots. Do not delete files in the data directory.
    temporary: An interrupted defragmentation or snapshot transfer leaves such a file. If none is in progress, move {path} to another disk. Otherwise, enlarge the volume.
    deleted: Restart {holder}, or make it reopen its files, to release the space.
    other: Check what writes to {path}, and move what is not etcd's data to another disk. Alternatively, enlarge the volume. Never delete WAL files.
    unknown: Run "du -x" on {mountPoint} (with --inodes for inodes) to find what fills it, or enlarge the volume. Never delete WAL files.
  start: Then start etcd.
