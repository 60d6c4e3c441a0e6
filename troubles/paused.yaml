told: the etcd process is paused
why: A stop signal, a debugger or the cgroup freezer ("docker pause") keeps etcd from running. The kernel still accepts its connections.
remedy: Resume the process with "kill -CONT PID", or with the tool that froze its cgroup.
effect: away
explains:
  member: [member-hangs, member-apart, member-silent, member-down, no-client-served]
examples: []
