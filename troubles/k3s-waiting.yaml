told: k3s or RKE2 is waiting for etcd to become ready
why: The server logs this during every start. If the message repeats for minutes, etcd has not started or has no quorum.
remedy: If the message keeps repeating, save the etcd log and run "bench check etcd.log". With k3s, use "journalctl -u k3s > etcd.log". With RKE2, the log is in /var/log/pods/kube-system_etcd-*.
effect: none
symptom: true
examples: []
client:
  kind: generic
  messages:
    - 'Waiting for etcd server to become available'
  ended-by:
    - 'etcd data store connection OK'
  examples:
    - 'level=info msg="Waiting for etcd server to become available"'
