told: etcd dials an http:// URL, but the other side expects TLS
why: The member list keeps its http:// peer URLs when TLS is enabled later, until they are updated.
remedy: Compare "etcdctl member list" with the --listen-peer-urls of each member, and correct the scheme with "etcdctl member update".
effect: away
log:
  errors:
    - 'malformed HTTP response …x15…x03'
examples: []
