told: k3s could not join the etcd cluster of the existing servers
why: A new server fetches the member list from the existing servers and then joins. The fatal error shows why that failed.
remedy: Fix the problem in the fatal error, and check the k3s log on the first server for the same time period. Ports 2379 and 2380 must be reachable on all servers.
effect: does-not-start
log:
  outside:
    - etcd cluster join failed
examples:
  - 'Mar 01 10:00:00 infra2 k3s[812]: time="2026-03-01T10:00:00Z" level=fatal msg="etcd cluster join failed: duplicate node name found"'
client:
  kind: wrapper
  messages:
    - 'ETCD join failed'
  examples:
    - 'ETCD join failed: rpc error: code = Unknown'
