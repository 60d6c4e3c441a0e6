told: etcd was restarted because its liveness probe failed
says: '{who} was killed because its liveness probe failed'
why: The kubelet restarts a container whose probe fails several times in a row. A restart does not fix an exceeded quota or a slow disk.
remedy: Point the probe at /livez or /health?exclude=NOSPACE&serializable=true, and increase its timeout.
effect: ends
log:
  outside:
    - 'Container etcd failed {what} probe'
    - 'Container "etcd" failed {what} probe'
    - 'Liveness probe …failed…containerName="etcd'
    - 'Liveness probe …failed…containerName=etcd'
    - 'Startup probe …failed…containerName="etcd'
    - 'Startup probe …failed…containerName=etcd'
examples:
  - 'Mar 01 10:00:00 infra1 kubelet[900]: Container etcd failed liveness probe, will be restarted'
