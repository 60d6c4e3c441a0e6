# The "Impact" line of a check (src/checks/assess/impact.ts).
unknown: This input does not show whether writes work now, or which members serve.
failing: writes fail

writes:
  work: Writes work.
  displaced: 'Clients reach the wrong etcd, which accepts their writes. In its cluster:'
  split: 'Writes are accepted, but by separate clusters. In one of them:'
  diverged: Writes are accepted, but reads may return wrong data.
  notAccepting: Writes work, but new connections to the affected members may fail.
  rejecting: The cluster commits writes, but rejects some requests.
  no-quorum: 'Writes fail: quorum is lost.'
  no-quorum-here: 'Writes fail on every reachable member: they have no quorum. If the others are only partitioned, they may still serve.'
  no-leader: 'Writes fail: there is no leader.'
  stalled: 'Writes stall: a request through Raft timed out.'
  NOSPACE: Puts are rejected; reads and deletes work.
  CORRUPT: Writes are rejected; reads work, and may be wrong.
  unknown: Whether writes work is unknown.

failingClients: Requests of other clients fail at a rate of {perSec}.

members:
  serving: '{serving} {serving|serves|serve} clients[; {notServing} {notServing|does|do} not]'
  notServing: '{notServing} cannot serve clients'
  unverified: '{count} {count|other member|other members} could not be tested'

margin:
  none: One more failure stops all writes.
  left: '{failures} more {failures|member|members} may fail.'
  unknown: The fault tolerance is unknown.

silence:
  none: 'Writes fail: the only member, {members}, does not serve clients.'
  silent: 'Writes fail from this host: neither {members} nor any peer serves clients.'
  most: 'Writes fail: none of {members} responds to clients.'
  unknown: '{members} {members|does|do} not serve clients. Whether writes work on other members is unknown.'
  rejected: No connection succeeded, so it is unknown whether writes work for other clients.
