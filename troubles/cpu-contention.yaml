told: other workloads leave etcd no CPU time
why: etcd's threads wait in the run queue, which delays requests, fsyncs and heartbeats.
remedy: Move other workloads off the host, or reserve CPU for etcd (CPUWeight= in systemd, a CPU request in Kubernetes).
effect: slow
observed-by: [cpu-contention]
explains:
  member:
    [
      cpu,
      slow-disk,
      slow-commits,
      slow-applies,
      slow-requests,
      stuck-reads,
      timed-out-requests,
      late-heartbeats,
      cpu-or-disk,
      standstill,
      member-behind,
      member-silent,
      no-client-served,
      failed-reads,
      member-hangs,
      http-not-served,
      member-apart,
      member-down,
      no-leader,
      standstill-in-sync,
      clock-or-network,
    ]
  cluster: [far-apart, elections]
rule:
  title: Members get a CPU when they need one
  threshold: 'a slow member waits for a CPU for {waitShareMin} of its runnable time and {delayMsMin} ms per time slice, or steal time is {stealShareMin}'
  warns: The check warns if a slow member on this host spends at least {waitShareMin} of its runnable time waiting for a CPU, and the wait reaches {delayMsMin} ms per time slice. It also warns if CPU steal reaches {stealShareMin} while the member is slow.
  limits:
    waitShareMin: 0.9
    # On a host that is merely busy, a thread that wakes up waits for about a millisecond.
    delayMsMin: 4
    stealShareMin: 0.3
examples: []
