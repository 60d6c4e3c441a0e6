# Warnings and errors that a healthy etcd logs now and then. Each needs a proof: the place in etcd's source where it continues, or a healthy
# log that has it. Only the message is harmless: its error is still classified, and a flood of it is reported (src/checks/log/errors.ts).
- message: failed to apply request
  proof: 'txn/util.go: the caller gets the error'
- message: failed to apply request "…" with response "…" took (…) to execute, err is …
  proof: 'txn/util.go: the caller gets the error'
- message: Running http and grpc server on single port. This is not recommended for production.
  proof: embed/config.go serves both at one port
- message: 'The underlying file has changed, so reuse the already opened file (…): …'
  proof: 'bbolt: tx.go reads on from the file that is open'
- message: An incompatible key … exists in the source bucket
  proof: 'bbolt: bucket.go: etcd moves no buckets'
- message: An incompatible key … exists in the target bucket
  proof: 'bbolt: bucket.go: etcd moves no buckets'
- message: 'Moving bucket "…" failed: …'
  proof: 'bbolt: bucket.go: etcd moves no buckets'
- message: The source and target buckets are not in the same db file, source bucket in … and target bucket in …
  proof: 'bbolt: bucket.go: etcd moves no buckets'
- message: The source bucket (…) and the target bucket (…) are the same bucket
  proof: 'bbolt: bucket.go: etcd moves no buckets'
- message: 'Failed to decode request: …'
  proof: 'api/etcdserverpb/gw: the caller of the HTTP gateway gets the error'
- message: 'Failed to get header from client: …'
  proof: 'api/etcdserverpb/gw: the caller of the HTTP gateway gets the error'
- message: 'Failed to send request: …'
  proof: 'api/etcdserverpb/gw: the caller of the HTTP gateway gets the error'
- message: 'Failed to start streaming: …'
  proof: 'api/etcdserverpb/gw: the caller of the HTTP gateway gets the error'
- message: 'Failed to terminate client stream: …'
  proof: 'api/etcdserverpb/gw: the caller of the HTTP gateway gets the error'
- message: unknown JWT options
  proof: auth/jwt.go leaves out options that it does not know
- message: 'unknown JWT options: …'
  proof: auth/jwt.go leaves out options that it does not know
- message: "'root' user cannot revoke 'root' role"
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: cannot delete 'root' role
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: cannot delete 'root' user
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: the role root must not be deleted
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: the role root must not be revoked from the user root
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: the user root must not be deleted
  proof: auth/store.go refuses to remove root or its role, and the caller hears of it
- message: Use default bcrypt-cost … instead of the invalid value …
  proof: auth/store.go takes the default for a --bcrypt-cost that does not fit
- message: use default bcrypt cost instead of the invalid given cost
  proof: auth/store.go takes the default for a --bcrypt-cost that does not fit
- message: failed to bcrypt hash password
  proof: auth/store.go refuses the password that it could not hash, and the caller hears of it
- message: 'failed to hash password: …'
  proof: auth/store.go refuses the password that it could not hash, and the caller hears of it
- message: failed to save consistentIndex,syncConsistentIndex is nil
  proof: 'auth/store.go: only tests have no syncConsistentIndex'
- message: ignored grant role request to a user
  proof: auth/store.go answers that the user has the role already
- message: user … is already granted role …
  proof: auth/store.go answers that the user has the role already
- message: simple token is not cryptographically signed
  proof: auth/store.go warns whenever users are possible, and tokens work
- message: check file permission
  proof: client/pkg/fileutil only warns of folders that others may read
- message: 'check file permission: …'
  proof: client/pkg/fileutil only warns of folders that others may read
- message: remove file failed
  proof: etcdserver/bootstrap.go goes on with a temporary file left
- message: failed to remove temp file(s) in snapshot directory
  proof: etcdserver/bootstrap.go goes on with a temporary file left
- message: failed to lock file
  proof: client/pkg/fileutil/purge.go leaves a file that is in use, and tries again after 30 s
- message: 'failed to lock file, path: …, error: …'
  proof: client/pkg/fileutil/purge.go leaves a file that is in use, and tries again after 30 s
- message: failed to read files
  proof: client/pkg/fileutil/purge.go leaves a file that is in use, and tries again after 30 s
- message: 'failed to read files, dir: …, error: …'
  proof: client/pkg/fileutil/purge.go leaves a file that is in use, and tries again after 30 s
- message: AllowedCN is deprecated, use AllowedCNs instead
  proof: client/pkg/transport/listener.go takes the old names of its options
- message: AllowedHostname is deprecated, use AllowedHostnames instead
  proof: client/pkg/transport/listener.go takes the old names of its options
- message: automatically generate certificates
  proof: client/pkg/transport/listener.go says so before it makes them, as --auto-tls asks
- message: Detected that checkpointing is enabled without persistence. Consider enabling experimental-enable-lease-checkpoint-persist
  proof: embed/config.go goes on; leases end later after a change of the leader
- message: Detected that checkpointing is enabled without persistence. Consider enabling feature gate LeaseCheckpointPersist
  proof: embed/config.go goes on; leases end later after a change of the leader
- message: ignoring client auto TLS since certs given
  proof: embed/config.go takes the certificates that it was given
- message: ignoring peer auto TLS since certs given
  proof: embed/config.go takes the certificates that it was given
- message: it isn't recommended to use default name, please set a value for --name. Note that etcd might run into issue when multiple members have the same default name
  proof: embed/config.go only advises another name
- message: unable to set a member local address due to lack of suitable local addresses
  proof: embed/config.go lets the system choose the address from which it calls
- message: "couldn't parse log level string: …, continuing with default levels"
  proof: embed/config_logging.go takes the default level
- message: Flag `enable-v2` is deprecated and will get removed in etcd 3.6.
  proof: embed/etcd.go warns of flags that 3.6 has dropped, and they work in 3.5
- message: Flag `experimental-enable-v2v3` is deprecated and will get removed in etcd 3.6.
  proof: embed/etcd.go warns of flags that 3.6 has dropped, and they work in 3.5
- message: 'failed to close conn to …: …'
  proof: embed/serve.go closes this connection when the server ends
- message: failed to close connection
  proof: embed/serve.go closes this connection when the server ends
- message: path is already registered by user handler
  proof: embed/serve.go keeps the handler that was there first
- message: path … already registered by user handler
  proof: embed/serve.go keeps the handler that was there first
- message: --experimental-warning-unary-request-duration is deprecated, and will be decommissioned in v3.7. Use --warning-unary-request-duration instead.
  proof: etcdmain/config.go takes the old name of the flag
- message: cannot set special environment variable
  proof: etcdmain/config.go cannot set a variable for its own later use, and goes on
- message: "'data-dir' was empty; using default"
  proof: etcdmain/etcd.go names the folder that it takes without --data-dir
- message: no data-dir provided, using default data-dir ./…
  proof: etcdmain/etcd.go names the folder that it takes without --data-dir
- message: DNS SRV discovery ignored since the proxy has already been initialized. Valid cluster file found at "…"
  proof: etcdmain/etcd.go has found its data, and does not need to discover others
- message: DNS SRV discovery ignored since the proxy has already been initialized; valid cluster file found
  proof: etcdmain/etcd.go has found its data, and does not need to discover others
- message: discovery token ignored since the proxy has already been initialized. Valid cluster file found at "…"
  proof: etcdmain/etcd.go has found its data, and does not need to discover others
- message: discovery token ignored since the proxy has already been initialized; valid cluster file found
  proof: etcdmain/etcd.go has found its data, and does not need to discover others
- message: found invalid file under data directory
  proof: etcdmain/etcd.go passes over files that are not its own, such as lost+found
- message: found invalid file/dir … under data dir … (Ignore this if you are upgrading etcd)
  proof: etcdmain/etcd.go passes over files that are not its own, such as lost+found
- message: proxy failed to marshal peer URLs
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: proxy failed to rename cluster file
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: proxy failed to write cluster file
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: 'proxy: error on marshal peer urls …'
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: 'proxy: error on updating clusterfile …'
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: 'proxy: error on writing urls …'
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: 'proxy: …'
  proof: 'etcdmain/etcd.go: the proxy for the API v2 goes on with the URLs that it has'
- message: running etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set
  proof: 'etcdmain/etcd.go: ETCD_UNSUPPORTED_ARCH says that somebody knows'
- message: --insecure-skip-tls-verify was given, this grpc proxy process skips authentication of etcd server TLS certificates. This option should be enabled only for testing purposes.
  proof: etcdmain/grpc_proxy.go warns of a flag that somebody has set
- message: ordering recovery failed, retrying in 1s
  proof: etcdmain/grpc_proxy.go tries again after 1 s
- message: failed to notify systemd for readiness
  proof: etcdmain/main.go serves by then, and only systemd does not hear of it
- message: 'failed to notify systemd for readiness: …'
  proof: etcdmain/main.go serves by then, and only systemd does not hear of it
- message: failed to validate discovered endpoints
  proof: etcdmain/util.go uses the endpoints that DNS gave it
- message: /health error
  proof: etcdserver/api/etcdhttp/health.go answers requests other than GET with 405
- message: /health error (status code …)
  proof: etcdserver/api/etcdhttp/health.go answers requests other than GET with 405
- message: Health request error
  proof: etcdserver/api/etcdhttp/health.go answers requests other than GET with 405
- message: Health request error path=… (status code …)
  proof: etcdserver/api/etcdhttp/health.go answers requests other than GET with 405
- message: some health checks cannot be excluded
  proof: etcdserver/api/etcdhttp/health.go passes over names of checks that it does not know
- message: some health checks cannot be excluded, missing-health-checks=…
  proof: etcdserver/api/etcdhttp/health.go passes over names of checks that it does not know
- message: failed to encode members response
  proof: 'etcdserver/api/etcdhttp/peer.go: the caller has closed its connection'
- message: failed to encode membership members
  proof: 'etcdserver/api/etcdhttp/peer.go: the caller has closed its connection'
- message: Removing zombie member from v3store
  proof: etcdserver/api/membership/cluster.go removes what an older release has left in the database
- message: Syncing member in v3store
  proof: etcdserver/api/membership/cluster.go corrects the stored role of a member that was promoted
- message: skipped attributes update of removed member
  proof: 'etcdserver/api/membership/cluster.go and rafthttp/transport.go: the member was removed before'
- message: skipped removing already removed member
  proof: 'etcdserver/api/membership/cluster.go and rafthttp/transport.go: the member was removed before'
- message: skipped updating attributes of removed member …
  proof: 'etcdserver/api/membership/cluster.go and rafthttp/transport.go: the member was removed before'
- message: skipped removing already removed peer
  proof: 'etcdserver/api/membership/cluster.go and rafthttp/transport.go: the member was removed before'
- message: failed to add peer into prober
  proof: 'etcdserver/api/rafthttp/probing_status.go: only its probe is missing, and the member is reached'
- message: failed to add peer … into prober
  proof: 'etcdserver/api/rafthttp/probing_status.go: only its probe is missing, and the member is reached'
- message: closed TCP streaming connection with remote peer
  proof: etcdserver/api/rafthttp/stream.go replaces the connection by a newer one of the same member
- message: closed an existing TCP streaming connection with peer … (… writer)
  proof: etcdserver/api/rafthttp/stream.go replaces the connection by a newer one of the same member
- message: established TCP streaming connection with remote peer
  proof: 'etcdserver/api/rafthttp/stream.go: it is connected'
- message: failed to close connection with remote peer
  proof: etcdserver/api/rafthttp/stream.go has done with the connection
- message: failed to close remote peer connection
  proof: etcdserver/api/rafthttp/stream.go has done with the connection
- message: 'peer … (reader) connection close error: …'
  proof: etcdserver/api/rafthttp/stream.go has done with the connection
- message: 'peer … (writer) connection close error: …'
  proof: etcdserver/api/rafthttp/stream.go has done with the connection
- message: stopped TCP streaming connection with remote peer
  proof: etcdserver/api/rafthttp/stream.go has done with the connection
- message: rate limit on stream reader with remote peer
  proof: 'etcdserver/api/rafthttp/stream.go: the member stops while it waits to connect'
- message: 'streaming with peer … (… reader) rate limiter error: …'
  proof: 'etcdserver/api/rafthttp/stream.go: the member stops while it waits to connect'
- message: failed to parse index from filename
  proof: etcdserver/api/snap/snapshotter.go passes over files that are no snapshots
- message: 'failed to parse index from filename: … (…)'
  proof: etcdserver/api/snap/snapshotter.go passes over files that are no snapshots
- message: found unexpected non-snap file; skipping
  proof: etcdserver/api/snap/snapshotter.go passes over files that are no snapshots
- message: skipped unexpected non snapshot file …
  proof: etcdserver/api/snap/snapshotter.go passes over files that are no snapshots
- message: failed to remove orphaned .snap.db file
  proof: etcdserver/api/snap/snapshotter.go removes a file that no snapshot needs, or leaves it
- message: 'failed to remove orphaned .snap.db file: … (…)'
  proof: etcdserver/api/snap/snapshotter.go removes a file that no snapshot needs, or leaves it
- message: found orphaned .snap.db file; deleting
  proof: etcdserver/api/snap/snapshotter.go removes a file that no snapshot needs, or leaves it
- message: 'found orphaned .snap.db file; deleting: …'
  proof: etcdserver/api/snap/snapshotter.go removes a file that no snapshot needs, or leaves it
- message: attempted to grant a duplicate role for a user
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: attempted to revoke a ungranted role for a user
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: error creating guest role. aborting auth enable.
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: error disabling auth (…)
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: error enabling auth (…)
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to create a guest role; aborting auth enable
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to disable auth
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to enable auth
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to create auth directories
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to create auth directories in the store (…)
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to detect auth settings
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: failed to detect auth settings (…)
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: internal bookkeeping value for enabled isn't valid JSON
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: internal bookkeeping value for enabled isn't valid JSON (…)
  proof: 'etcdserver/api/v2auth: the caller of the API v2 gets the error'
- message: error adding member … (…)
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: error removing member … (…)
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: error updating member … (…)
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: error writing event (…)
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to add a member
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode event
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode members response (…)
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to remove a member
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to update a member
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to write key event
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: a user does not have root role for resource
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: 'auth: invalid access for unauthenticated user on resource ….'
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: 'auth: invalid access for user … on key ….'
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: 'auth: malformed basic auth encoding'
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: 'auth: user … does not have the … role for resource ….'
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: baseRoles error encoding on …
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: baseUsers error encoding on …
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: error encoding auth state on …
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode a auth state
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode a role
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode a user
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode base roles
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode roles
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: failed to encode users
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: forRole error encoding on …
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: forUser error encoding on …
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: invalid access for a guest role on key
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: invalid access for user on key
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: malformed basic auth encoding
  proof: 'etcdserver/api/v2http: the caller of the API v2 gets the error'
- message: error marshalling leader stats (…)
  proof: etcdserver/api/v2stats leaves out the statistics in one answer
- message: failed to marshal leader stats
  proof: etcdserver/api/v2stats leaves out the statistics in one answer
- message: 'Failed to close conn to …: …'
  proof: 'etcdserver/api/v3lock: the gateway ends, and closes its connection'
- message: grpc service status changed
  proof: etcdserver/api/v3rpc/health.go says so while it defragments, and when it stops
- message: failed to receive lease keepalive request from gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to receive lease keepalive request from gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send lease keepalive response to gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send lease keepalive response to gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to receive watch request from gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to receive watch request from gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send pending watch response to gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send pending watch response to gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send watch control response to gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send watch control response to gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send watch response to gRPC stream
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: failed to send watch response to gRPC stream ("…")
  proof: 'etcdserver/api/v3rpc: a client has closed its connection'
- message: error closing snapshot (…)
  proof: etcdserver/api/v3rpc/maintenance.go has sent the snapshot by then
- message: failed to close snapshot
  proof: etcdserver/api/v3rpc/maintenance.go has sent the snapshot by then
- message: adjusting watch progress notify interval to minimum period
  proof: etcdserver/api/v3rpc/watch.go takes the shortest interval that it allows
- message: adjusting watch progress notify interval to minimum period …
  proof: etcdserver/api/v3rpc/watch.go takes the shortest interval that it allows
- message: unexpected error code
  proof: etcdserver/api/v3rpc/watch.go refuses the watch, and the caller hears of it
- message: unimplemented alarm activation (…)
  proof: etcdserver/apply.go passes over an alarm that this release does not know
- message: unimplemented alarm deactivation
  proof: etcdserver/apply.go passes over an alarm that this release does not know
- message: unimplemented alarm deactivation (…)
  proof: etcdserver/apply.go passes over an alarm that this release does not know
- message: V2 discovery is deprecated!
  proof: etcdserver/bootstrap.go starts with V2 discovery all the same
- message: consistent index was never saved
  proof: 'etcdserver/bootstrap.go goes on with the snapshot: the data are of a very old release'
- message: consistent index never saved (snapshot index=…)
  proof: 'etcdserver/bootstrap.go goes on with the snapshot: the data are of a very old release'
- message: discovery token is ignored since cluster already initialized; valid logs are found
  proof: etcdserver/bootstrap.go has found its data, and does not need to discover others
- message: discovery token ignored since a cluster has already been initialized. Valid log found at "…"
  proof: etcdserver/bootstrap.go has found its data, and does not need to discover others
- message: Skipped peer's hash
  proof: etcdserver/corrupt.go compares the data again later
- message: cannot fetch hash from remote peer; local member is behind
  proof: etcdserver/corrupt.go compares the data again later
- message: cannot fetch hash from slow remote peer
  proof: etcdserver/corrupt.go compares the data again later
- message: failed hash kv request
  proof: etcdserver/corrupt.go compares the data again later
- message: failed to get hashKV
  proof: etcdserver/corrupt.go compares the data again later
- message: failed to marshal hashKV response
  proof: etcdserver/corrupt.go compares the data again later
- message: failed to unmarshal request
  proof: etcdserver/corrupt.go compares the data again later
- message: found different compact revision values from remote peer
  proof: etcdserver/corrupt.go compares the data again later
- message: skipped revision in compaction hash check; was not able to check all peers
  proof: etcdserver/corrupt.go compares the data again later
- message: '… cannot check hash of peer(…): peer has a different compact revision … (revision:…)'
  proof: etcdserver/corrupt.go compares the data again later
- message: '… cannot check the hash of peer("…") at revision …: local node is lagging behind("…")'
  proof: etcdserver/corrupt.go compares the data again later
- message: '… cannot check the hash of peer("…") at revision …: peer is lagging behind("…")'
  proof: etcdserver/corrupt.go compares the data again later
- message: … hash-kv error "…" on peer "…" with revision …
  proof: etcdserver/corrupt.go compares the data again later
- message: failed to check hash KV
  proof: etcdserver/corrupt.go compares the data again later
- message: cannot monitor file descriptor usage (…)
  proof: etcdserver/metrics.go serves without these metrics
- message: failed to get file descriptor limit
  proof: etcdserver/metrics.go serves without these metrics
- message: failed to get file descriptor usage
  proof: etcdserver/metrics.go serves without these metrics
- message: Current member isn't a leader
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Current member … isn't a leader (new-lead=…)
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Failed to check current member's leadership
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: "Failed to check current member's leadership: …"
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Ignore the checkpoint request because current member isn't a leader
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Ignore the checkpoint request because current member … isn't a leader
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Ignore the lease revoking request because current member isn't a leader
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Ignore the lease revoking request because current member … isn't a leader
  proof: 'etcdserver/server.go: the new leader ends the leases'
- message: Failed to detect schema version
  proof: 'storage/schema/schema.go goes on: the cluster has written no snapshot of its log yet'
- message: Failed to detect storage schema version. Please wait till wal snapshot before upgrading cluster.
  proof: 'storage/schema/schema.go goes on: the cluster has written no snapshot of its log yet'
- message: Failed to monitor cluster version
  proof: etcdserver/server.go tries again after some seconds
- message: error updating cluster version (…)
  proof: etcdserver/server.go tries again after some seconds
- message: failed to revoke lease
  proof: etcdserver/server.go tries again after some seconds
- message: failed to revoke … ("…")
  proof: etcdserver/server.go tries again after some seconds
- message: failed to update cluster version
  proof: etcdserver/server.go tries again after some seconds
- message: failed to cancel downgrade
  proof: etcdserver/server.go tries again after some seconds
- message: aborting cluster version update; server is stopped
  proof: 'etcdserver/server.go: the server stops'
- message: canceled sending merged snapshot; server stopping
  proof: 'etcdserver/server.go: the server stops'
- message: server has stopped (skipping goAttach)
  proof: 'etcdserver/server.go: the server stops'
- message: server has stopped; skipping GoAttach
  proof: 'etcdserver/server.go: the server stops'
- message: server has stopped; skipping goAttach
  proof: 'etcdserver/server.go: the server stops'
- message: stopped publish because server is stopped
  proof: 'etcdserver/server.go: the server stops'
- message: stopped publish because server is stopping
  proof: 'etcdserver/server.go: the server stops'
- message: leadership transfer failed
  proof: etcdserver/server.go stops without handing over, and the others elect a leader
- message: … failed to transfer leadership (…)
  proof: etcdserver/server.go stops without handing over, and the others elect a leader
- message: unexpected error during readonly txn
  proof: 'etcdserver/txn/txn.go: the caller gets the error, and nothing was written'
- message: Unexpected lease renew context error
  proof: 'etcdserver/v3_server.go: the client has given up'
- message: failed to update storage version
  proof: 'etcdserver/version/monitor.go tries again: there is no snapshot of the log yet'
- message: remotes server has mismatching etcd version
  proof: etcdserver/version/monitor.go waits until all members have the older release
- message: cannot detach …
  proof: 'storage/mvcc/kvstore_txn.go goes on: the old lease has ended'
- message: 'unexpected error from lease detach: …'
  proof: 'storage/mvcc/kvstore_txn.go goes on: the old lease has ended'
- message: failed to detach old lease from a key
  proof: 'storage/mvcc/kvstore_txn.go goes on: the old lease has ended'
- message: Overriding default of GA feature gate …=…. It will be removed in a future release.
  proof: pkg/featuregate takes the setting, which a later release will not
- message: Overriding default of deprecated feature gate …=…. It will be removed in a future release.
  proof: pkg/featuregate takes the setting, which a later release will not
- message: Setting GA feature gate …=…. It will be removed in a future release.
  proof: pkg/featuregate takes the setting, which a later release will not
- message: Setting deprecated feature gate …=…. It will be removed in a future release.
  proof: pkg/featuregate takes the setting, which a later release will not
- message: found invalid env …
  proof: pkg/flags/flag.go passes over variables that are no settings, such as those that Kubernetes and images set
- message: found invalid environment variable
  proof: pkg/flags/flag.go passes over variables that are no settings, such as those that Kubernetes and images set
- message: unrecognized environment variable
  proof: pkg/flags/flag.go passes over variables that are no settings, such as those that Kubernetes and images set
- message: unrecognized environment variable …
  proof: pkg/flags/flag.go passes over variables that are no settings, such as those that Kubernetes and images set
- message: flag "-…" is no longer supported - ignoring.
  proof: pkg/flags/ignored.go passes over a flag that has no effect any more
- message: flag is no longer supported - ignoring
  proof: pkg/flags/ignored.go passes over a flag that has no effect any more
- message: index(…) is out of range [0, lastIndex(…)] in findConflictByTerm
  proof: raft/log.go goes on with the index that it was given
- message: ignoring MsgForgetLeader due to ReadOnlyLeaseBased
  proof: raft/raft.go leaves out a request that etcd never makes
- message: pending MsgReadIndex should be released only after first commit in current term
  proof: raft/raft.go answers reads when the leader has written its first entry
- message: … attempted to restore snapshot as leader; should never happen
  proof: raft/raft.go leaves the snapshot out, and follows another leader
- message: … cannot campaign at term … since there are still pending configuration changes to apply
  proof: raft/raft.go stands for election later
- message: … cannot campaign at term … since there are still … pending configuration changes to apply
  proof: raft/raft.go stands for election later
- message: '… invalid format of MsgReadIndexResp from …, entries count: …'
  proof: raft/raft.go passes over the message, and the read is repeated
- message: … is unpromotable and can not campaign
  proof: 'raft/raft.go: a learner does not stand for election'
- message: … is unpromotable and can not campaign; ignoring MsgHup
  proof: 'raft/raft.go: a learner does not stand for election'
- message: … is unpromotable; campaign() should have been called
  proof: 'raft/raft.go: a learner does not stand for election'
- message: tombstone encountered error
  proof: 'storage/mvcc/kvstore.go: the key was deleted before'
- message: Unexpected negative revision range start
  proof: storage/mvcc/watchable_store.go begins with the first revision
- message: 'WARNING: --v2-deprecation=write-only-skip-check is enabled; v2 content detected, but validation check is being bypassed'
  proof: storage/util.go starts, because --v2-deprecation=write-only-skip-check says that somebody knows
- message: ignored file in WAL directory
  proof: storage/wal/util.go passes over files that are not its own
- message: ignored file … in wal
  proof: storage/wal/util.go passes over files that are not its own
- message: failed to close WAL
  proof: storage/wal/wal.go closes a file that it does not need any more
- message: failed to close the parent data directory file
  proof: storage/wal/wal.go closes a file that it does not need any more
- message: 'failed to close:'
  proof: storage/wal/wal.go closes a file that it does not need any more
- message: 'failed to unlock during closing wal: …'
  proof: storage/wal/wal.go closes a file that it does not need any more
- message: --… is deprecated in … and will be decommissioned in …
  proof: etcdmain/config.go takes the old name of the flag
- message: Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead
  proof: embed/config_logging.go takes the old form of the log
- message: '…grpc: Server.processUnaryRPC failed to write status…'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…grpc: Server.processStreamingRPC failed to write status…'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…grpc: Server.handleStream failed to write status…'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…grpc: Server.Serve failed to create ServerTransport: …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…grpc: Server.Serve failed to complete security handshake from …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…grpc: server failed to encode response: …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…transport: http2Server.HandleStreams failed to read frame: …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…transport: http2Server.HandleStreams received bogus greeting from client: …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…transport: loopyWriter.run returning. …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…Encountered http2.StreamError: …'
  proof: gRPC closes the connection, and the other side makes a new one
- message: …Failed to decode metadata header …
  proof: gRPC closes the connection, and the other side makes a new one
- message: '…ccResolverWrapper: reporting error to cc: …'
  proof: 'resolver_wrapper.go of gRPC: only the HTTP gateway has this connection'
- message: …Adjusting keepalive ping interval to minimum period of …
  proof: server.go of gRPC takes the shortest interval that it allows
- message: '…grpc: addrConn.…'
  proof: clientconn.go of gRPC connects again, and only the HTTP gateway waits for it
- message: a client connection failed
  proof: 'src/node/http/listener.ts: "bench node" goes on'
- message: a peer connection failed
  proof: 'src/node/peer/peers.ts: "bench node" goes on'
- message: failed to revoke expired leases
  proof: 'src/node/duties/lease-expiry.ts: "bench node" goes on'
- message: the backup has no sha256, so nothing shows whether its values have changed
  proof: 'src/node/start/restore.ts: "bench node" starts with the backup'
- message: the log beside the backup begins later, so the writes between are missing
  proof: 'src/node/start/restore.ts: "bench node" starts with the backup'
- message: the log beside the backup cannot be read, so the writes that only it had are missing
  proof: 'src/node/start/restore.ts: "bench node" starts with the backup'
- message: cannot render the metrics
  proof: 'src/node/start/services.ts: "bench node" goes on'
- message: cannot remove a segment of the log
  proof: 'src/node/disk/wal-log-store.ts: "bench node" goes on'
- message: cannot remove a snapshot
  proof: 'src/node/disk/wal-log-store.ts: "bench node" goes on'
- message: a snapshot file cannot be used
  proof: 'src/node/disk/wal-recovery.ts: "bench node" goes on'
- message: cut a torn record off the log
  proof: 'src/node/disk/wal-recovery.ts: "bench node" goes on'
- message: request sent was ignored by remote peer
  proof: 'src/node/peer/remote-member.ts: "bench node" goes on'
- message: forgot to set Type=notify in systemd service file?
  proof: etcdmain/main.go of 3.2 serves by then
