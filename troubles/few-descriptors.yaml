told: etcd is running out of file descriptors
says: '{who} was running out of file descriptors, which makes new client connections and health checks hang'
# etcd warns at 80 %, and at 150 below its limit it takes no more connections, without a word.
why: Each connection uses a file descriptor. Near the limit, etcd stops accepting connections.
check: '"ls /proc/PID/fd | wc -l" is close to the limit in /proc/PID/limits.'
remedy: '{fewer-connections}'
effect: later
observed-by: [connections]
explains:
  member: [member-hangs, member-apart]
examples: []
