told: a running member cannot load its certificate or key
why: etcd reads the certificate and key files at each TLS handshake. Established connections keep working, but new ones fail, and so does a restart.
remedy: Restore the certificate and its key, and make them readable for the etcd user. No restart is needed.
effect: away
rule:
  title: The local member can load its certificates and keys
  threshold: the files exist, are readable for its user, and form pairs
  warns: The check fails if a certificate or key file of a member running on this host is missing or is not readable by the member's user. It also fails if a key does not match its certificate.
  effect: thin-margin
examples: []
