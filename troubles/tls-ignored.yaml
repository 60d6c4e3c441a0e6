told: etcd serves plain HTTP on one of its URLs, although a certificate is configured
why: etcd uses TLS only for URLs that begin with https://.
remedy: To encrypt the traffic, use https:// in --listen-client-urls or --listen-peer-urls, and in the advertised URLs. Change peer URLs one member at a time, with "etcdctl member update".
destructive: true
effect: later
log:
  tells:
    - The scheme of client url … is HTTP while client cert auth (--client-cert-auth) is enabled. Ignored client cert auth for this url.
    - The scheme of client url … is HTTP while peer key/cert files are presented. Ignored key/cert files.
    - The scheme of peer url … is HTTP while client cert auth (--peer-client-cert-auth) is enabled. Ignored client cert auth for this url.
    - The scheme of peer url … is HTTP while peer key/cert files are presented. Ignored peer key/cert files.
    - scheme is HTTP while --client-cert-auth is enabled; ignoring client cert auth for this URL
    - scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for this URL
    - scheme is HTTP while key and cert files are present; ignoring key and cert files
    - scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth for this URL
    - scheme is http or unix while key and cert files are present; ignoring key and cert files
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/etcd.go:661","msg":"scheme is http or unix while key and cert files are present; ignoring key and cert files","client-url":"http://10.0.0.1:2379"}'
