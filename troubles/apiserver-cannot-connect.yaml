told: a Kubernetes API server cannot use a healthy etcd
why: The API server has a wrong endpoint, CA or client certificate, or a firewall blocks its connections.
remedy: Check --etcd-servers, --etcd-cafile, --etcd-certfile and --etcd-keyfile of kube-apiserver, and the firewall.
effect: away
examples: []
