told: etcd is at the thread limit of its user or container
why: The Go runtime needs a thread for each blocking system call, and crashes when it cannot create one. Each thread counts against TasksMax= in systemd, the PID limit of a container, and "ulimit -u". An old container runtime that blocks clone3 causes the same error.
remedy: Raise the limit (TasksMax= in systemd, --pids-limit in Docker, podPidsLimit of the kubelet), or stop the other processes that count against it. If the error is "Operation not permitted", upgrade the container runtime.
effect: ends
rule:
  title: Members can create threads
  threshold: '{usedShareMax} of the pids limit of a cgroup'
  warns: The check warns if a member on this host has reached {usedShareMax} of its cgroup's limit on processes and threads (`pids.max`).
  limits: { usedShareMax: 0.9 }
log:
  only-at-end: true
  last-words:
    - newosproc
    - pthread_create failed
    - 'pthread_create failed: Resource temporarily unavailable'
examples:
  - 'fatal error: newosproc'
