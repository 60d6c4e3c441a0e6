told: the host ran out of memory
says: '{who} ran out of memory, which invoked the OOM killer'
cause: no-memory
why: The OOM killer picks the process that uses the most memory, which may be etcd.
check: '"journalctl -k" on that host shows "invoked oom-killer" at that time.'
remedy: Give etcd more memory, or find out what else uses the host's memory.
effect: later
log:
  outside:
    - 'etcd invoked oom-killer'
examples:
  - 'Mar 01 10:00:00 infra1 kernel: etcd invoked oom-killer: gfp_mask=0x14000c0(GFP_KERNEL), order=0, oom_score_adj=0'
