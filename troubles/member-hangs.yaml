told: a member accepts connections but does not respond
why: The process is paused or blocked on disk I/O.
remedy: 'Check the process state (ps -o stat,wchan -p PID). T means paused: resume it with kill -CONT. D means blocked in the kernel, usually on disk I/O or memory.'
effect: away
caused-by:
  member:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      stopped-once,
      certificate,
      other-cluster,
      other-member,
      peer-without-name,
    ]
examples: []
