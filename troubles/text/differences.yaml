# How members differ from each other, and from what they were started with.
differences: Differences between members
changes: Recent changes
unset: not set
differs: '{member}: {what} is {own} (other members: {usual})'
exceeds: '{member}: {own} {what} (other members: at most {usual})'
restarted: '{member} started {agoMs} ago; the oldest member has been running for {oldestMs}'
modified: '{path} was modified {agoMs} ago, after {member} started; etcd reads it only at startup'

traits:
  version: the etcd version
  clientIssuer: the issuer of the server certificate
  peerIssuer: the issuer of the peer certificate
  clientScheme: the scheme of the client URL
  peerScheme: the scheme of the peer URL
  cpus: GOMAXPROCS
  descriptorLimit: the file descriptor limit

amounts:
  database: database
  memory: resident memory
  goroutines: goroutines
  descriptors: open file descriptors
  watchers: watchers
  requests: requests during the check

flags:
  equal: the command lines of the members agree on timeouts, limits and authentication
  value: '{value} on {members}'
  unequal: '--{flag} is {values}, so {consequence}'
  timeouts: '{leader} has --heartbeat-interval={heartbeat}, but {followers} {followers|has|have} --election-timeout={election}, so a late heartbeat starts an election whenever {leader} is the leader'
  consequences:
    max-request-bytes: a large request succeeds on some members and is rejected by others
    max-txn-ops: a large transaction succeeds on some members and is rejected by others
    auth-token: a token from one member is rejected by another
    client-cert-auth: only some members identify clients by their certificate
    auto-compaction-retention: whether and when history is compacted depends on which member is the leader

detached:
  missing: '{path} was deleted or moved while {name} is running'
  replaced: '{path} was replaced while {name} is running, and {name} still serves the previous database'
staleCa: '{member} rejects certificates as signed by an unknown CA, and its CA file {path} changed after it started: etcd reads that file only at startup'
proxy: '{member} connects to {hosts} through a proxy, because {variable} is set in its environment and NO_PROXY does not list {hosts|that peer|those peers}'
