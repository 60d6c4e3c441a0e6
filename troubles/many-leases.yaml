told: clients are leaking leases
why: Every leader change resets the TTL of all leases, and etcd revokes at most 1,000 expired leases per second. The keys of an expired lease remain until it is revoked.
remedy: 'Find the client that grants new leases instead of renewing one: "etcdctl lease list" lists the leases, and "etcdctl lease timetolive ID --keys" lists the keys of a lease. A client should hold one lease and revoke it on exit. Keys that expire together can share a lease.'
effect: later
examples: []
