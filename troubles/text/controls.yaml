# Control runs, and the causes that they or the hosts' own measurements show (src/checks/cause). Syntax: src/troubles/template.ts.
change:
  baseline: baseline
  no-disk: without the disk[ of {host}]
  without: without {host}
  alone: with one member alone
  beside: with the load from the leader's host
  more-clients: with {factor} times the clients
  default-flags: with the default flags
outcome:
  passes: 'control run: {change}, the load passes ({figures})'
  improves: 'control run: {change}, the load does much better, but still fails ({figures})'
  fails: 'control run: {change}, the load still fails ({figures}){isDisk|, so a faster disk would not be enough|}'
  unclear: 'control run: {change}, the result is inconclusive ({figures})'
rate: '{afterPerSec} instead of {beforePerSec}'
latency: '{measure} {afterMs} instead of {beforeMs}'
measures:
  latency-p50: p50
  latency-p90: p90
  latency-p99: p99
  latency-p999: p99.9
  latency-max: slowest request
  latency-stddev: stddev
  event-latency-p99: watch event p99
measured: measured directly, not confirmed by a control run
savesCpu: '{words}, but that change also saves CPU time'
notReproduced: a short repeat of the load did not reproduce the failure, so no control run could test the cause
repeatFirst: 'Run again before you buy or move anything. If it fails again: {remedy}'
ruleOutReclaim: 'A member reached its memory limit, and reclaiming pages costs CPU time. Raise the limit in {file}, and run again. If that does not help: {remedy}'
notEnough: '{remedy} That alone will not be enough: run again afterwards, to find the next limit.'
unconfirmed: The control run did not confirm this as the only cause. Investigate it, and run again before you buy or move anything.
table:
  title: Control runs
  run: control run
  offered: offered
  served: served
  slowest: slowest
  result: thresholds

disk:
  slow:
    headline: the disk[ of {hosts}] is too slow
    cause: a WAL fsync[ on {hosts}] took {meanMs} on average[ in round {round}][, against {othersMs} elsewhere][; the disk completed {writes} writes/s and {writtenBytes}/s]
    remedy: Check whether the volume[ of {hosts}] is at its IOPS or its bandwidth limit, and raise that one. Otherwise use a faster disk.
  stalls:
    headline: the disk[ of {hosts}] stalls
    cause: most writes to the disk[ of {hosts}] were fast, but some took up to {longestMs}
    remedy: Find out what blocks the disk[ of {hosts}] at times, such as snapshots, backups, fstrim or the throttling of a volume.
  shared:
    headline: other processes keep the disk[ of {hosts}] busy
    cause: '{activity}, and a WAL fsync[ on {hosts}] took {meanMs} on average'
    remedy: Find those processes with "sudo iotop -o"[ on {hosts}]. Stop them, or keep them off the disk of etcd.
  written: the disk wrote {totalBytes}/s[ ({names})] for a load of {loadBytes}/s
  busyWhileIdle: the disk was {busyShare} busy[ ({names})] while no member was running
  ruleOutThrottling: "From here, a slow disk looks like CPU throttling or a lack of memory. Measure the members' hosts with --ssh, which only reads from them."
  ruleOutCpu: The CPUs were busy, which also prolongs fsyncs. Test the disk alone with bench check --no-load on that host.

cpu:
  cause: 'on {host}, {why}'
  stolen: other virtual machines took {stolenShare} of the CPU (steal)
  taken: other processes[ ({names})] used {cores} {cores|core|cores}[, and the member waited {delayMs} each time that it needed a CPU]
  starved: a busy thread got only {coreShare} of a core while no member was running
  cpu-steal:
    headline: other virtual machines take the CPUs[ of {hosts}]
    remedy: Use dedicated CPUs[ for {hosts}]. On a burstable instance, check the CPU credits.
  other-programs:
    headline: other processes take the CPUs[ of {hosts}]
    remedy: Find those processes with "top"[ on {hosts}]. Stop them, or give etcd priority over them.
  cpu-quota:
    headline: the CPUs[ of {hosts}] are throttled
    remedy: Look for a CPU limit[ on {hosts}] in the hypervisor or in an outer cgroup, and check the CPU credits.
paused:
  headline: the member[ on {hosts}] was paused
  cause: the member on {host}, or its whole host, did not run for {totalMs} of one round
  remedy: Find out what pauses {host}, such as VM snapshots, live migration, a real-time process, a debugger or cpulimit.
weak:
  headline: '{host} is the weak host, but the reason was not found'
  cause: 'for {host}, {why}'
  leader: the p99 was {ownMs} while it led, and at most {othersMs} under the other leaders
  responses: the mean response time was {responseMs}
  remedy: Read the server log of {host} in the run directory, and the kernel log of that host.

link:
  of: the network link {hosts|of|between} {hosts}
  path: the network from the load generator to the members
  peers: the network between the members
loss:
  headline: '{link} loses packets'
  cause: 'TCP retransmitted up to {resentShare} of the segments[, and {stalledShare} of the probes on the idle link stalled]'
  remedy: Find out where {link} drops packets, with "ip -s link" and "mtr". Check for firewalls and rate limits too.
delay:
  headline: '{link} has too long a round trip'
  cause: a round trip on {link} takes {roundTripMs} without any load
  remedy: Shorten the round trip on {link}. Check the route, or place the hosts closer together.
narrow:
  headline: '{link} has too little bandwidth'
  cause: '{link} carries {carried} Mbit/s, and this load needs up to {needed} Mbit/s'
  remedy: Check {link} for a low speed ("ethtool") or a rate limit ("tc qdisc", the switch, the instance type). Add bandwidth only if "iperf3 -P 8" is as slow.
capped: '{link} sent a constant {carried} Mbit/s and retransmitted {resentShare} of its segments, and this load needs up to {needed} Mbit/s'
longPath:
  headline: TCP throughput on {link} is too low
  cause: 'one connection on {link} carries {carried} Mbit/s at a round trip of {roundTripMs}, and this load needs up to {needed} Mbit/s'
  remedy: Test {link} with "iperf3 -P 8". If that is much faster, raise net.ipv4.tcp_rmem and tcp_wmem. If not, look for a rate limit.
blackHole:
  headline: '{link} does not deliver large messages'
  cause: small probes crossed {link}, but a large one timed out
  remedy: Check the MTU along {link} with "tracepath", and look for a rate limit.
unreachable:
  headline: '{link} is down'
  cause: no probe crossed {link} after the load
  remedy: Check the state of {link}, its routes and its firewalls.
traffic:
  headline: other traffic fills {link}
  cause: '{link} carried {taken} Mbit/s while no member was running, which left {left} Mbit/s for a probe'
  remedy: Find the other traffic on {link} with "ss -tip", and stop or limit it.
path:
  headline: the load generator or its network path is the bottleneck
  cause: the result depends on which host sends the load
  remedy: Send the load from a host near the members, with "--load-from HOST".

clients:
  cause: '{host} used {cores} {cores|core|cores}, while other clients {traffic}'
  outwrote: other clients wrote {othersBytes}/s, and this load {ownBytes}/s
  loggedIn: logged in {logins} times per second
  wrote: sent it {receivedBytes}/s
  read: received {sentBytes}/s from it
  sent: sent it {others} requests per second (this load sent {own})
  scanned: sent it {reads} range requests per second
  logins:
    headline: the logins of other clients take the CPU[ of {hosts}]
    remedy: Each login hashes a password. Make those clients reuse their tokens, or use client certificates.
  requests:
    headline: other clients put a heavy load on the cluster[ at {hosts}]
    remedy: Find those clients with bench check --traffic, and repeat the run when they are quiet.
