told: the member has v2 API keys, which etcd 3.6 does not support
why: 3.5 is the last version with the v2 API. etcd 3.6 exits if the latest Raft snapshot contains v2 keys.
remedy: Before upgrading to 3.6, list the keys with "ETCDCTL_API=2 etcdctl ls -r" (requires --enable-v2), and find out which application wrote them. "etcdutl check v2store" (3.5) reports whether any remain.
effect: later
log:
  tells:
    - detected custom v2store content. Etcd v3.5 is the last version allowing to access it using API v2. Please remove the content.
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/util.go:45","msg":"detected custom v2store content. Etcd v3.5 is the last version allowing to access it using API v2. Please remove the content."}'
