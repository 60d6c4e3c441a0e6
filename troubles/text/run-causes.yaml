# Why the requests of a run failed or were late (src/checks/cause): each `cause` follows "because". Syntax: src/troubles/template.ts.
server: the server
roles:
  server: the server {endpoint}
  leader: the leader {endpoint}
  member: member {endpoint}

fault:
  cause: '{problem}[ ({error})]'
  remedy: '{remedy}[ The server log is {log} in the run directory.]'
rejected:
  cause: the server rejected requests with "{error}"
  remedy: Search the server log for "{error}".
  valuesUpTo: up to {maxBytes}

outageRemedies:
  down: Find the reason at the end of the log of {member}, then start it again.
  restarted: Check the logs of {member} and of its supervisor (systemd, kubelet) to find out why the member restarted.
  silent: Check whether the process of {member} stalled (a paused VM, a hung disk) or its network was partitioned or saturated.
  cut: Check the proxies, load balancers and firewalls between bench and {member}.
  startedByBench: Find the reason at the end of the log of {member}, which is in the same directory as this report.
quorumLost:
  cause: 'the cluster lost quorum: {count} of {size} members were unavailable {when} ({members})'
  remedy: Start {members} again. A cluster accepts writes only while more than half of its members are running.
leaderless:
  headline: a member lost contact with the leader
  words: a member had no leader {when}
  remedy: Check the network between the members, and run "bench check --log" on the logs of all members.
election: the leader changed {when}
defragmentation: '{member} was defragmented {when}, which blocked its requests for {tookMs}'
compaction:
  cause: "{isOwn|the workload's own|a} compaction blocked writes for {blockedMs} {when}[, with {faults} major page faults]"
  remedy: The duration of a compaction grows with the data written since the last one. Compact more often, or lower the write rate.
snapshot:
  cause: '{member} streamed a snapshot for {tookMs} {when}'
  remedy: Take backups from a follower, at a quiet time. If a member received the snapshot, find out why that member fell behind.
pageFaults:
  cause: '{member} had to read its memory pages from disk: {faults} major page faults[ {when}][, at its memory limit of {limitBytes}]'
  raiseLimit: Raise the memory limit in {file}, so that the database fits into the page cache.
  keepCached: 'Give the host enough memory to cache the database.[ If it has enough, and drops idle pages anyway, start etcd with {flag} and an unlimited "ulimit -l".]'

# A resource that was saturated for as long as the load fell short.
cpuLimit:
  cause: '{member} was throttled in {throttledShare} of the scheduler periods, at its CPU limit of {cores} {cores|core|cores}'
  remedy: Raise or remove the CPU limit in {file}.
containerLimit:
  cause: '{member} used {used} cores, at its CPU limit of {cores}'
  remedy: Raise or remove resources.limits.cpu of the etcd container.
ioLimit:
  iops: '{member} used {used} of the {max} {isWrite|write|read} IOPS that its cgroup allows'
  bandwidth: '{member} {isWrite|wrote|read} {usedBytes}/s, and its cgroup allows {maxBytes}/s'
  remedy: Raise or remove the I/O limit in {file}.
secondLimit: '{remedy}[ That alone may not be enough: {second}.]'
hostCpu:
  cause: 'the CPUs were saturated {when} ({usage})[, and the disk was {diskShare} busy]'
  moreCores: Use a host with more cores.
  remedy: '{remedy} At {cpuMs} of CPU time per request, this load needs about {cores} cores for the {members|server|members together} (an estimate).'
serverCpu:
  cause: '{member} used {cores} {cores|core|cores}, and can run on only {cpus} {cpus|CPU|CPUs}'
  remedy: Give the server more CPUs. If its host has more, check its CPU affinity and GOMAXPROCS.
  loadFrom: The load generator shares those CPUs. Send the load from another host, with `--load-from HOST`.
sharedCpus:
  headline: the CPUs are busy with other work
  cause: 'the CPUs of {member} were {busyShare} busy, but it used only {cores} of {cpus} cores'
  remedy: Find out what else runs on those CPUs, such as other pods, containers or members.
singleThread:
  applyLoop: '{member} spent {busyShare} of the time applying entries, which uses one core at a time'
  cause: one thread of {member} was running {busyShare} of the time, although other CPUs had idle time
  remedy: Use a CPU with faster cores, or lower the rate. More cores will not help.
busyDisk:
  cause: '{member} spent {busyShare} of the time in {what}s[, which took {meanMs} on average][; the disk completed {writes} writes/s and {writtenBytes}/s]'
  remedy: Check the IOPS and bandwidth limits of the volume, or use a faster disk.
peerLatency:
  cause: a round trip between the members takes {roundTripMs}, and the mean response took {meanMs}
  remedy: 'Every write and linearizable read waits for a quorum. {isSimulated|Lower network.rtt|Place the members closer together}[, or send more than {clients} requests at a time].'
  reported:
    headline: the members respond slowly to each other, because of the network or their load
    remedy: etcd measures this round trip itself, so a busy member also prolongs it. Compare it with `ping` between the members.

networkStall:
  cause: all traffic between the members was blocked for {mostMs} {when}
  remedy: No action is needed. The workload injects these stalls (network.stall).

shortTimeout:
  cause: requests time out after {timeoutMs}, and the median response takes {medianMs}
  noResponse: requests time out after {timeoutMs}, and no response arrived in that time
  remedy: Set the workload's timeout to 1s or more (the default is 5s).
fewClients: '{clients} {clients|client|clients} can send at most {maxPerSec} when a response takes {meanMs}'
overload:
  cause: 'the server{isNetworkKnown||, or the network to it,} is saturated at {achievedPerSec}, and {clients|the|all} {clients} {clients|client was|clients were} waiting for responses'
  remedy: Lower the rate. This run does not show that other hardware would help.
serverFlags:
  headline: '{flags|the flag|one of the flags} {flags} slows it down'
  cause: the members were started with {flags}
  remedy: '{flags|Remove that flag|Remove those flags one at a time}, and run again.'
lowOffer:
  cause: the workload sends only {offeredPerSec}
  remedy: Raise the workload's rate, or lower its minRate.
slowNetwork:
  cause: 'the network between bench and {member} is slow: even the fastest probe request took {mostMs} {when}'
  remedy: Measure the round-trip time to the server with `ping`. If it is long only during the load, a link is full. Otherwise check the route, proxies and load balancers.
  loadFrom: Send the load from a host near the members, with `--load-from HOST`.
slowProbes:
  headline: '{member} responds slowly'
  cause: '{member} also answered probe requests slowly, although they need no disk and no quorum'
  remedy: From here, a slow network looks like a member without CPU time. Measure the members' hosts with --ssh, which only reads from them.
slowMember:
  cause: '{endpoint} took {ms} per request on average, while the other members took at most {othersMs}'
  remedy: Compare the disk latency and CPU usage of {endpoint} with the other members.
slowWatchers:
  watchers: '{member} could not send watch events fast enough: {count} {count|watcher was|watchers were} behind {when}'
  events: '{member} could not send watch events fast enough: {count} {count|event was|events were} pending {when}'
  remedy: Reduce the number of clients that watch the same keys. For example, run one watcher per host, and let it forward the events to the other clients.

generatorStalled:
  cause: the load generator stalled for {totalMs}[ {when}]
  remedy: Repeat the run. If the stall recurs, run bench on a host with idle cores.
steal: other virtual machines took up to {stolenShare} of the CPU {when} (steal)
otherProcesses: 'other processes used up to {cores} of {cpuCount} {cpuCount|core|cores} {when}, and no core was idle'
generatorCpus: the load generator's CPUs are the bottleneck
cpuSaturated: "the CPUs of {isLocal|this host|the load generator's host} were saturated {when}[ ({usage})]"
slowDisk: '[{writers}, and ]{what} p99[ of {member}] rose to {p99Ms} {when} (etcd recommends under {limitMs})'
