told: etcd could not create a thread, because it reached the process limit of its user or container
why: Each thread counts against TasksMax= in systemd, the PID limit of a container, and "ulimit -u". An old container runtime that blocks clone3 causes the same error.
remedy: Raise the limit, or find the process that uses it up. If the error is "Operation not permitted", upgrade the container runtime.
effect: ends
log:
  only-at-end: true
  last-words:
    - newosproc
    - pthread_create failed
examples:
  - 'fatal error: newosproc'
