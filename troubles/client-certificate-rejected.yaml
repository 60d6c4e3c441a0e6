told: etcd rejected the client's certificate, or the client sent none
why: With --client-cert-auth or --trusted-ca-file, etcd accepts only clients that present a valid certificate signed by the trusted CA.
remedy: Check that the client is configured with a certificate and key (etcdctl --cert and --key; kube-apiserver --etcd-certfile and --etcd-keyfile), signed by the CA in etcd's --trusted-ca-file. etcd logs the reason as "rejected connection".
effect: none
examples: []
