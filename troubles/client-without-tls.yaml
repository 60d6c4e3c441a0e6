told: the client sent plain HTTP to a port that expects TLS
why: The client's endpoint starts with http:// or has no scheme, and the server responded with a TLS error.
remedy: Use https:// in the client's endpoints, and give it the CA and a client certificate (etcdctl --cacert, --cert and --key; with the v2 API, --ca-file, --cert-file and --key-file). etcd needs no change.
effect: none
self-explanatory: true
examples: []
