told: 'k3s could not join the existing servers: their etcd did not respond on port 2379, which suggests a firewall'
why: A new server fetches the member list from the existing servers and then joins, using their ports 2379 and 2380. The request also gets no response if the etcd cluster has no leader.
check: Run "nc -zv ADDRESS 2379" from this host to the first server, and test port 2380 in both directions.
remedy: Open ports 2379 and 2380 between all servers, in both directions. If they are open, check the k3s log on the first server for the same time period.
effect: does-not-start
log:
  outside:
    - 'etcd cluster join failed: context deadline exceeded'
examples:
  - 'Mar 01 10:00:00 infra2 k3s[812]: time="2026-03-01T10:00:00Z" level=fatal msg="etcd cluster join failed: context deadline exceeded"'
