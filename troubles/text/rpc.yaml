# The error counters in a member's metrics: gRPC calls by status code, Raft proposals, health probes and peer messages.
counts:
  now: '{perSec}, {failed}[ of {calls}] in {ms}'
  sinceStart: '{failed} of {calls} since startup'
uncounted: 'the gRPC metrics of {members} miss requests: early etcd 3.6 versions count those of only one client listener'

rejected:
  passed: no sustained rejections during this check
  writesPassed: '{failed} of {calls} writes were rejected since startup'
  reason:
    revision: because they ask for a compacted or a future revision
    ttl: because the TTL is too large
    lease: because the lease has already expired or was revoked
    leaseExists: because the lease ID is already in use
    missing: because they name a member or a lease that does not exist
    password: because the user name or the password is wrong
    invalid: because they lack credentials or are malformed
    invalidWrite: as invalid, usually because they are too large or lack credentials
    invalidTransaction: as invalid, usually because they have too many operations or are too large
    compactedWatch: again and again, probably because they watch from a compacted revision
    rejectedWatch: again and again, probably because the user lacks permission or the auth token has expired
    uncounted: for a reason that its metrics do not show, such as an expired lease, a missing permission or a compacted revision
    token: because the auth token is expired or unknown
    denied: because the user lacks permission
    exhausted: because they are too large or too many
    state: because the state of the cluster does not allow them
    unimplemented: because this etcd version does not implement them
  remedy:
    revision: 'Check the client''s log for the error. For "required revision has been compacted", make the client list its keys again, or keep more history (--auto-compaction-retention; in Kubernetes, --etcd-compaction-interval). "required revision is a future revision" follows a restore: restart the client.'
    ttl: Make the client request a TTL of at most 9,000,000,000 seconds.
    lease: Make the client grant a new lease once the old one has expired. To prevent the expiry, renew the lease in time, or give it a longer TTL.
    leaseExists: Make the client send the lease ID 0, so that etcd chooses one.
    missing: Find the client that logs "not found", and compare the ID that it sends with "etcdctl member list" or "etcdctl lease list".
    password: Find the user in the server log ("invalid password"), and correct the credentials of that client. Each attempt costs etcd a bcrypt hash.
    invalid: Check the client's log for the error. "user name is empty" means that authentication is enabled and the client sends no credentials. "revision of auth store is old" means that the client must authenticate again.
    invalidWrite: 'Check the client''s log for the error. The most common is "request is too large" (above 1.5 MiB): split the value, or raise --max-request-bytes on every member. "user name is empty" means that the client must authenticate.'
    invalidTransaction: 'Check the client''s log for the error. The most common is "too many operations in txn request": split the transaction, or raise --max-txn-ops (128 by default) on every member. Other causes are a request above 1.5 MiB (--max-request-bytes), a duplicate key in a transaction, and a client that has not authenticated.'
    compactedWatch: Find the client that logs "required revision has been compacted". Make it list its keys again, and watch from the revision of that response.
    rejectedWatch: Find the client whose watches are canceled, and read the reason in its log. For "permission denied", grant its role read access with "etcdctl role grant-permission". For "invalid auth token", make it authenticate again.
    uncounted: Find the error in the client's log or in the server log ("failed to apply request"), and pass it to "bench explain".
    token: Make the client authenticate again when it gets "invalid auth token", as the official clients do.
    denied: Find the client that logs "permission denied". Grant its role the missing permission with "etcdctl role grant-permission", or stop the client.
    exhausted: Check the client's log for the error. Split requests that are larger than --max-request-bytes, and reduce the client's concurrency after "too many requests".
    state: Find the error in the client's log, and pass it to "bench explain".
    unimplemented: Use a client library that matches the etcd version.

connections:
  found: '{member} keeps rejecting TLS connections from a client at {caller}{error}: {perSec}, {count} in {ms}'
  remedy: 'Find the client at {caller}, and correct its TLS configuration: the https:// URL, its certificate and key, the CA that it trusts, and its TLS version.'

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
