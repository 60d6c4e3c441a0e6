told: the WorkingDirectory= or EnvironmentFile= of the systemd unit does not exist
why: systemd fails before it runs etcd, so etcd logs nothing.
remedy: Run "systemctl cat etcd", and create the directory or file that it names, or correct the path.
effect: does-not-start
error:
  - 'Failed at step CHDIR'
  - 'status=200/CHDIR'
  - 'Failed to load environment files'
examples:
  - 'etcd.service: Failed to load environment files: No such file or directory'
