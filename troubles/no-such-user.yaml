told: systemd could not start etcd as the user in its unit file
why: The user in User= or the group in Group= does not exist on the host.
check: '"id NAME" reports that there is no such user.'
remedy: Create the user ("useradd --system NAME") and make it the owner of the data directory, or correct the unit. Then run "systemctl daemon-reload", and start etcd.
effect: does-not-start
log:
  outside:
    - 'etcd…: Main process exited, code=exited, status=217/USER'
    - 'etcd…: Failed at step USER spawning'
    - 'etcd…: Failed to determine user credentials'
examples:
  - 'Mar 01 10:00:00 infra1 systemd[1]: etcd.service: Main process exited, code=exited, status=217/USER'
