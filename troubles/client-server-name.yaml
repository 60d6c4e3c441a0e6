told: the client verifies the certificate against a different name than the address that it dialled
why: The certificate is valid for the dialled address. The etcd client in Kubernetes before 1.16.3 verifies every endpoint against the name of the first one. A configured TLS server name has the same effect.
remedy: Upgrade the client (for kube-apiserver, to 1.16.3 or later), or remove its TLS server name setting. The certificate does not need to be reissued.
effect: none
self-explanatory: true
examples: []
