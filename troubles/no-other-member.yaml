told: the member tried to join an existing cluster, but no peer responded
why: A joining member first fetches the member list from its peers.
remedy: Check that the other members are running, that their peer URLs in --initial-cluster are correct, and that no firewall or certificate problem blocks the connection. To bootstrap a new cluster, use --initial-cluster-state=new.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - cannot fetch cluster info from peer urls
    - could not retrieve cluster information from the given URLs
  follows:
    - 'could not get cluster response from …: …'
    - 'could not parse the cluster ID from cluster res: …'
    - 'could not read the body of cluster response: …'
    - 'could not unmarshal cluster response: …'
    - failed to get cluster response
    - failed to parse cluster ID
    - failed to read body of cluster response
    - failed to unmarshal cluster response
    - failed to get cluster from remote peers
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs"}'
