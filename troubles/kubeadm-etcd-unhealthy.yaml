told: kubeadm could not confirm that etcd is healthy
why: kubeadm contacts every etcd member when it joins, upgrades or resets a control plane node. The message shows that a request failed, but not why.
remedy: Run "bench check" on a working control plane node. It also finds members that remain from deleted nodes or failed joins. On the failing node, save the etcd log ("crictl ps -a --name etcd", then "crictl logs ID > etcd.log 2>&1"), and run "bench check etcd.log".
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'error execution phase check-etcd'
    - 'error execution phase control-plane-join/etcd'
    - 'error execution phase etcd-join'
    - 'etcd cluster is not healthy'
    - 'error syncing endpoints with etcd'
    - 'error creating local etcd static pod manifest file'
    - 'timeout waiting for etcd cluster to be available'
    - 'fatal error when trying to upgrade the etcd cluster'
    - 'fatal error upgrading local etcd cluster'
    - 'fatal error rolling back local etcd cluster'
    - 'failed to retrieve the current etcd version'
    - 'Failed to get etcd status for'
    - '[etcd] Promoting the learner … failed'
    - 'ERROR ExternalEtcdVersion'
  examples:
    - 'error execution phase check-etcd: etcd cluster is not healthy: failed to dial endpoint https://10.0.0.5:2379 with maintenance client: context deadline exceeded'
    - '[upgrade/apply] FATAL: fatal error when trying to upgrade the etcd cluster, rolled the state back to pre-upgrade state'
