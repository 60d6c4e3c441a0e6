told: clients authenticate too often
why: Each password authentication costs etcd 50 to 100 ms of CPU time, which delays other requests.
remedy: Make each client authenticate once and reuse its connection and token. For scripts that run etcdctl for each request, use client certificates (--client-cert-auth) instead of passwords.
effect: slow
examples: []
