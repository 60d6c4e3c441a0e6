told: etcd is CPU-throttled
why: Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.
check: '"cat /sys/fs/cgroup/CGROUP/cpu.stat", for the cgroup of etcd, shows nr_throttled increasing.'
remedy: Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.
effect: slow
explains-if-coinciding:
  member: [cut-off]
observed-by: [cpu-quota]
explains:
  member:
    [
      cpu,
      cpu-contention,
      slow-disk,
      slow-commits,
      late-heartbeats,
      standstill,
      failed-reads,
      member-hangs,
      member-apart,
      member-down,
      no-leader,
      standstill-in-sync,
      clock-or-network,
    ]
rule:
  title: No CPU limit throttles etcd
  threshold: throttling in {throttledShareMin} of scheduler periods while the member is slow, or in {severeShareMin} in any case
  warns: The check warns if a member on this host is CPU-throttled in at least {severeShareMin} of scheduler periods. If the member is slow, the threshold is {throttledShareMin}. The check also warns if the member was throttled in more than {totalShareMax} of all periods since it started.
  limits:
    throttledShareMin: 0.25
    severeShareMin: 0.7
    totalShareMax: machine.cpu-quota.heldBackShareMax
examples: []
