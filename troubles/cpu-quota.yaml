told: etcd is CPU-throttled
why: Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.
check: '"cat /sys/fs/cgroup/CGROUP/cpu.stat", for the cgroup of etcd, shows nr_throttled increasing.'
remedy: Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.
effect: slow
examples: []
