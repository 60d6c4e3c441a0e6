# The error counters in a member's metrics: gRPC calls by status code, Raft proposals, health probes and peer messages.
counts:
  now: '{failed} of {calls} in {ms}'
  sinceStart: '{failed} of {calls} since startup, most recently during this check'
uncounted: 'the gRPC metrics of {members} miss requests: early etcd 3.6 versions count those of only one client listener'

rejected:
  passed: 'rejected requests: {counts}'
  atApply: 'etcd rejects {method} requests when it applies them, usually for an expired lease or a missing permission: {counts}'
  reason:
    revision: because they ask for a compacted or a future revision
    ttl: because the TTL is too large
    lease: because the lease has already expired or was revoked
    leaseExists: because the lease ID is already in use
    missing: because they name a member or a lease that does not exist
    password: because the user name or the password is wrong
    invalid: because they lack credentials or are malformed
    token: because the auth token is expired or unknown
    denied: because the user lacks permission
    exhausted: because they are too large or too many
    state: because the state of the cluster does not allow them
    unimplemented: because this etcd version does not implement them
  remedy:
    revision: 'Check the client''s log for the error. For "required revision has been compacted", make the client list its keys again, or keep more history (--auto-compaction-retention; in Kubernetes, --etcd-compaction-interval). "required revision is a future revision" follows a restore: restart the client.'
    ttl: Make the client request a TTL of at most 9,000,000,000 seconds.
    lease: Make the client renew its lease in time, or give the lease a longer TTL.
    leaseExists: Make the client send the lease ID 0, so that etcd chooses one.
    missing: Find the client that logs "not found", and compare the ID that it sends with "etcdctl member list" or "etcdctl lease list".
    password: Find the user in the server log ("invalid password"), and correct the credentials of that client. Each attempt costs etcd a bcrypt hash.
    invalid: Check the client's log for the error. "user name is empty" means that authentication is enabled and the client sends no credentials. "revision of auth store is old" means that the client must authenticate again.
    token: Make the client authenticate again when it gets "invalid auth token", as the official clients do.
    denied: Find the client that logs "permission denied". Grant its role the missing permission with "etcdctl role grant-permission", or stop the client.
    exhausted: Check the client's log for the error. Split requests that are larger than --max-request-bytes, and reduce the client's concurrency after "too many requests".
    state: Find the error in the client's log, and pass it to "bench explain".
    unimplemented: Use a client library that matches the etcd version.

failed:
  passed: no significant failures or stalls during this check
  # By gRPC status code.
  meaning:
    Unavailable: they timed out in etcd, or the leader changed
    DeadlineExceeded: the client's deadline passed before etcd responded
    Canceled: the client timed out or disconnected before etcd responded
    Unknown: usually a timeout, a dropped proposal or "too many requests"
    Internal: a message could not be encoded or decoded
    DataLoss: etcd has detected corrupt data
  hanging: '{count} {method} {count|request has|requests have} been waiting on {member} for more than {ms}'
  pendingProposals: '{count} Raft {count|proposal is|proposals are} pending on {member}, which has applied nothing for {ms}'
  proposals: '{count} Raft proposals failed on {member} in {ms}'
  readIndexes: 'linearizable reads on {member} are waiting for the leader: {count} ReadIndex requests were slow or failed in {ms}'
  probes: '{member} fails its health probes ({paths})'
  defragmentation: 'a defragmentation has been blocking all requests to {members} for more than {ms}'

peer:
  passed: no significant send or receive failures during this check
  send: 'send {count} Raft messages to {peer}'
  receive: 'receive {count} Raft messages from {peer}'
  sendSnapshot: 'send {count} {count|snapshot|snapshots} to {peer}'
  receiveSnapshot: 'receive {count} {count|snapshot|snapshots} from {peer}'
