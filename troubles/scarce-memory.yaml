told: etcd triggered the OOM killer
says: '{who} triggered the OOM killer'
cause: no-memory
why: The OOM killer runs when a container or service reaches its memory limit, or when the host has no free memory. It may kill etcd.
check: '"journalctl -k" on that host shows "invoked oom-killer" at that time.'
remedy: Raise etcd's memory limit if it has one. Otherwise find out what else uses the host's memory.
effect: later
log:
  outside:
    - 'etcd invoked oom-killer'
examples:
  - 'Mar 01 10:00:00 infra1 kernel: etcd invoked oom-killer: gfp_mask=0x14000c0(GFP_KERNEL), order=0, oom_score_adj=0'
