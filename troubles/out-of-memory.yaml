told: etcd was OOM-killed because its host or container ran out of memory
says: '{who} was OOM-killed because its host or container ran out of memory'
why: The OOM killer picks the process that uses the most memory.
check: '"journalctl -k" shows "Killed process" for etcd at that time.'
remedy: Give etcd more memory, or find out what else uses the host's memory.
effect: ends
explains-if-coinciding:
  member: [large-reads]
log:
  errors:
    - OOMKilled
  outside:
    - 'Killed process … (etcd'
    - 'Kill process … (etcd'
    - 'oom-kill:…task=etcd'
    - "etcd…: Failed with result 'oom-kill'"
    - 'etcd…: A process of this unit has been killed by the OOM killer'
examples:
  - 'Mar 01 10:00:00 infra1 kernel: Out of memory: Killed process 812 (etcd) total-vm:11800000kB, anon-rss:4100000kB'
  - "Mar 01 10:00:00 infra1 systemd[1]: etcd.service: Failed with result 'oom-kill'."
