told: a thread of etcd is blocked in the kernel
why: etcd makes no progress while it waits for a stalled disk, a frozen file system, or a process that has stopped reading its log output.
remedy: Run "ps -L -o stat,wchan:32 -p PID" to see what the threads wait for, and check "dmesg" for I/O errors and hung tasks.
effect: away
explains:
  member:
    [
      member-hangs,
      member-apart,
      cut-off,
      member-down,
      member-silent,
      no-client-served,
      failed-reads,
      http-not-served,
      slow-member,
      member-behind,
      lost-heartbeats,
    ]
examples: []
