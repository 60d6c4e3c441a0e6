told: etcd dials an http:// URL, but the other side expects TLS
why: Enabling TLS on an existing cluster does not change the http:// peer URLs in the member list.
remedy: Compare "etcdctl member list" with the --listen-peer-urls of each member, and correct the scheme with "etcdctl member update".
destructive: true
effect: away
self-explanatory: true
log:
  errors:
    - 'malformed HTTP response …x15…x03'
examples: []
