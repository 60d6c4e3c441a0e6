told: bootstrapping through the discovery service failed
why: With --discovery, the members of a new cluster find each other through a shared discovery service.
remedy: Check that the member can reach the discovery service, and that the cluster size is set there. Use a new discovery token for each cluster, or list the members in --initial-cluster instead.
effect: does-not-start
log:
  last-words:
    - discovery service
    - 'discovery:'
    - discovery token
    - discovery cluster
  follows:
    - --discovery flag is not set
    - V2 discovery settings (i.e., --discovery) or v3 discovery settings (i.e., --discovery-token, --discovery-endpoints) are not set
    - V3 discovery settings (i.e., --discovery-token, --discovery-endpoints) are not set
    - discovery cluster is full, falling back to proxy
    - error while waiting for peers
    - failed to get from discovery server
    - discovery failed to get cluster
    - discovery failed to join cluster
    - failed to get cluster members from discovery service
    - failed to get cluster size from discovery service
    - failed to register members itself to the discovery service
    - retry connecting to discovery service
    - 'error #0: …'
    - cURL the discovery token URL for details
    - member with duplicated name has already been registered
    - member with duplicated name has registered with discovery service token(…).
    - please check (cURL) the discovery token for more information.
    # etcd blames a reused token for any other error too, such as a wrong URL.
    - do not reuse discovery token; generate a new one to bootstrap a cluster
    - failed to bootstrap; discovery token was already used
    - please do not reuse the discovery token and generate a new one to bootstrap the cluster.
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"discovery: size key not found"}'
  - '2026-03-01 10:00:00.000001 E | etcdmain: failed to join discovery cluster (discovery: bad discovery endpoint)'
  - 'etcdmain: discovery token https://discovery.example.com/3e86b59982e4906e was used, but failed to bootstrap the cluster.'
