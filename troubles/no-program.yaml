told: systemd could not execute the etcd binary {what}
why: The file in ExecStart= is missing, is not executable by the service user, or was built for another CPU architecture.
check: Run that binary with --version on the host.
remedy: Correct the path in the unit ("systemctl cat etcd"), or install etcd there and make it executable. Then run "systemctl daemon-reload", and start etcd.
effect: does-not-start
log:
  outside:
    - 'etcd…: Main process exited, code=exited, status=203/EXEC'
    - 'etcd…: Failed at step EXEC spawning {what}: '
    - 'etcd…: Failed to locate executable {what}: '
examples:
  - 'Mar 01 10:00:00 infra1 systemd[1]: etcd.service: Main process exited, code=exited, status=203/EXEC'
  - 'Mar 01 10:00:00 infra1 systemd[812]: etcd.service: Failed at step EXEC spawning /usr/local/bin/etcd: No such file or directory'
