told: the Bitnami start script could not reach enough healthy members
why: The script checks the other members before it starts etcd. The check fails when all pods start at the same time, but also when the cluster has lost its quorum, or DNS or TLS is misconfigured.
remedy: If the pods do not become ready, delete no volume. Save the log of each pod ("kubectl logs POD > POD.log", also with --previous), and run "bench check *.log".
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'Cluster not responding!'
    - 'Cluster not healthy, not adding self to cluster'
    - 'There are no enough active endpoints'
    - 'No active endpoints in cluster'
  examples:
    - 'etcd 10:00:00.00 WARN  ==> Cluster not responding!'
