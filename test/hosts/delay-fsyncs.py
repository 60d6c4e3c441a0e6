"""delay-fsyncs.py MS COMMAND...: runs the command, and delays every fsync and fdatasync of it and of its descendants.

Other system calls keep their speed. strace cannot promise that: even with --seccomp-bpf, it stops a thread at every system call
until the thread makes its first traced call, and most threads of etcd never sync.
"""
import collections, contextlib, os, select, subprocess, sys, time

import seccomp

SECCOMP_USER_NOTIF_FLAG_CONTINUE = 1
delay = float(sys.argv[1]) / 1e3

calls = seccomp.SyscallFilter(seccomp.ALLOW)
calls.set_attr(seccomp.Attr.CTL_NNP, 0)  # no_new_privs would disable sudo
for name in ("fsync", "fdatasync"):
    calls.add_rule(seccomp.NOTIFY, name)
calls.load()

command = subprocess.Popen(sys.argv[2:])
notifications, exited = calls.get_notify_fd(), os.pidfd_open(command.pid)

queue = collections.deque()
while True:
    timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
    readable, _, _ = select.select([notifications, exited], [], [], timeout)
    if exited in readable:
        sys.exit(command.wait())
    # A signal cancels a call that is waiting here, and libseccomp then raises an error. A restarted call arrives as a new one.
    with contextlib.suppress(RuntimeError):
        if readable:
            queue.append((time.monotonic() + delay, calls.receive_notify()))
        while queue and queue[0][0] <= time.monotonic():
            _, call = queue.popleft()
            calls.respond_notify(seccomp.NotificationResponse(call, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE))
