told: the headless Service does not resolve to one IP address per initial member
why: The Bitnami start script waits until DNS lists every pod before it bootstraps a cluster. A pod has no IP address yet, the cluster domain is wrong, or DNS does not work.
remedy: Check with "kubectl get pods -o wide" that every etcd pod has an IP address. Then compare the chart value clusterDomain with the domain in /etc/resolv.conf of a pod, and check that cluster DNS works.
effect: does-not-start
examples: []
client:
  messages:
    - 'Headless service domain does not have an IP per initial member'
  examples:
    - 'etcd 10:00:00.00 ERROR ==> Headless service domain does not have an IP per initial member in the cluster'
