told: a peer is listed with an https:// URL, but serves plain HTTP
says: '{who} could not reach {peer}, which is listed with an https:// peer URL but serves plain HTTP'
why: Members dial the peer URL in the member list, whichever scheme the peer listens with.
check: '"etcdctl member list" shows another scheme than the --listen-peer-urls of that member.'
remedy: Give that member an https:// URL in --listen-peer-urls and a peer certificate, or correct its URL with "etcdctl member update".
effect: away
observed-by: [members]
explains:
  member: [peer-away, cut-off]
  cluster: [no-majority]
examples: []
