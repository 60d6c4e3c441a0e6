told: etcd was killed
says: '{who} was killed'
why: A signal terminated the process before it could log anything.
remedy: Check the system journal of the host to find out what killed etcd.
effect: ends
run:
  says: '{who} was killed by an external signal'
  remedy: Find out what killed the server. `dmesg` shows whether it was the OOM killer.
log:
  outside:
    - 'etcd…: Main process exited, code=killed, status={what}'
    - 'etcd…: Main process exited, code=dumped, status={what}'
examples:
  - 'Mar 01 10:00:00 infra1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL'
