told: a health check of etcd failed
why: The message shows that at least one member did not pass the check, but not why. The member may be down or unreachable, the cluster may have no quorum, or the caller may use the wrong TLS settings.
remedy: Run "bench check" on an etcd host. If etcd is not running there, save its log ("journalctl -u etcd > etcd.log", or "docker logs etcd > etcd.log 2>&1" with RKE), and run "bench check etcd.log".
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'is unhealthy: failed to commit proposal'
    - 'is unhealthy: failed to connect'
    - 'Error: unhealthy cluster'
    - 'failed to fetch endpoints from etcd cluster member list'
    - 'Failed to get the status of endpoint'
    - 'etcd cluster is unhealthy'
    - 'failed to report healthy'
    - 'Failed to bring up Etcd Plane'
    - 'Failed to reconcile etcd plane'
    - 'failed to check health for etcd host'
    - 'FAILED - RETRYING: …Wait for etcd cluster to be healthy'
    - 'FAILED - RETRYING: …Check if etcd cluster is healthy'
    - 'FAILED - RETRYING: …Wait for etcd up'
    - 'all members must be healthy to perform an upgrade'
    - 'waiting for probes: …etcd'
  examples:
    - 'https://10.0.0.5:2379 is unhealthy: failed to commit proposal: context deadline exceeded'
    - 'FATA[0120] [etcd] Failed to bring up Etcd Plane: etcd cluster is unhealthy: hosts [10.0.0.5] failed to report healthy. Check etcd container logs on each host for more information'
    - 'FAILED - RETRYING: [node1]: Configure | Wait for etcd cluster to be healthy (4 retries left).'
