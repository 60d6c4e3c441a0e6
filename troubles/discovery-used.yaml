told: the discovery token has already been used, and the data directory contains no member
why: A discovery token bootstraps one cluster, once. The discovery service has already registered this member.
remedy: If the member has run before, find its old data directory and start the member with that directory. For a new cluster, use a new token.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - previously registered with discovery service token
    - discovery token … was used, but failed
  follows:
    - But etcd could not find valid cluster configuration in the given data dir (…).
    - but could not find valid cluster configuration
    - cURL the discovery token URL for details
    - check data dir if previous bootstrap succeeded
    - do not reuse discovery token; generate a new one to bootstrap a cluster
    - failed to bootstrap; discovery token was already used
    - member "…" has previously registered with discovery service token (…).
    - member has been registered with discovery service
    - member with duplicated name has already been registered
    - member with duplicated name has registered with discovery service token(…).
    - or use a new discovery token if previous bootstrap failed
    - please check (cURL) the discovery token for more information.
    - please do not reuse the discovery token and generate a new one to bootstrap the cluster.
examples:
  - '2026-03-01 10:00:00.000001 E | etcdmain: member "infra1" has previously registered with discovery service token (https://discovery.example.com/3e86b59982e4906e).'
  - 'etcdmain: discovery token https://discovery.example.com/3e86b59982e4906e was used, but failed to bootstrap the cluster.'
