told: the Kubernetes etcd does not listen on 127.0.0.1
why: The API server on the same host connects to that address, and cannot start without it.
remedy: Add https://127.0.0.1:2379 to the comma-separated list in --listen-client-urls.
effect: away
examples: []
