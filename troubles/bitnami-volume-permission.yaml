told: the container's user cannot write to the data volume
cause: data-permission
why: Bitnami's image runs as UID 1001, but a new volume usually belongs to root.
check: '"ls -ldn" on the directory of the volume shows another owner.'
remedy: Give UID 1001, or the runAsUser that you have set, write access to the volume. In Kubernetes, set securityContext.fsGroup in the pod. If the volume ignores fsGroup, as hostPath does, set volumePermissions.enabled=true in the Helm chart.
effect: does-not-start
self-explanatory: true
log:
  only-at-end: true
  last-words:
    - 'create directory …/bitnami/etcd/data…: Permission denied'
    - '/bitnami/etcd/data…: Permission denied'
    - '/bitnami/etcd/data…: Operation not permitted'
examples:
  - '2026-03-01 10:00:00.000001 C | etcdmain: cannot access data directory: open /bitnami/etcd/data/.touch: permission denied'
client:
  examples:
    - "mkdir: cannot create directory '/bitnami/etcd/data': Permission denied"
    - "chmod: changing permissions of '/bitnami/etcd/data': Operation not permitted"
