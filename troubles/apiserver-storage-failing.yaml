told: the Kubernetes API server cannot read from etcd
why: The API server reports that its requests to etcd fail, but not why. etcd may be down, slow or without a quorum, or may reject the connection.
remedy: Run "bench check" on a control plane node. If etcd is not running there, save its log ("crictl ps -a --name etcd", then "crictl logs ID > etcd.log 2>&1"), and run "bench check etcd.log".
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - '[-]etcd failed'
    - '[-]etcd-readiness failed'
    - 'etcd check failed'
    - 'etcd-readiness check failed'
    - 'error getting data from etcd'
    - 'etcd client connection not yet established'
    - 'Unable to create storage backend'
    - 'error creating storage factory'
    - 'Error creating leases: error creating storage factory'
    - 'etcd: endpoint (…) compact failed'
  examples:
    - '[-]etcd failed: reason withheld'
    - '[-]etcd-readiness failed: error getting data from etcd: context deadline exceeded'
    - 'F0301 10:00:00.000001 1 instance.go:225] Error creating leases: error creating storage factory: context deadline exceeded'
