told: the member was removed from the cluster
why: A removed member ID can never rejoin the cluster. The peers reject the member, and it exits.
check: '"etcdctl member list" on another member does not show its ID.'
remedy: If the removal was intended, leave the member stopped.
repair: rejoin
effect: does-not-start
run:
  says: '{who} was removed from the cluster'
  remedy: Find out who else is changing the membership of this cluster.
log:
  errors:
    - 'permanently removed from the cluster'
  last-words:
    - permanently removed from the cluster
  follows:
    - server error
    - … attempted to restore snapshot but it is not in the ConfState …; should never happen
    - data-dir used by this member must be removed
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:830","msg":"server error","error":"the member has been permanently removed from the cluster"}'
