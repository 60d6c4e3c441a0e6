told: a peer is listed with an https:// URL, but serves plain HTTP
says: '{who} could not reach {peer}, which is listed with an https:// peer URL but serves plain HTTP'
why: Members connect with the scheme (http or https) of the peer URL in the member list, even if the peer listens with the other scheme.
check: '"etcdctl member list" shows a scheme that differs from the --listen-peer-urls of that member.'
remedy: Give that member an https:// URL in --listen-peer-urls and a peer certificate, or correct its URL with "etcdctl member update".
destructive: true
effect: away
observed-by: [members]
explains:
  member: [peer-away, cut-off]
  cluster: [no-majority]
examples: []
