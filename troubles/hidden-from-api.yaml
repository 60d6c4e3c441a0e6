told: the Kubernetes etcd does not listen on 127.0.0.1
why: The API server on the same host connects to etcd at 127.0.0.1, and cannot start without that connection.
remedy: Add https://127.0.0.1:2379 to the comma-separated list in --listen-client-urls.
effect: away
examples: []
