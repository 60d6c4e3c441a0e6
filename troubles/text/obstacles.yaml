# What a member on this host lacks to start, to complete TLS handshakes, or to be part of its cluster.
handshakes: 'new TLS connections of {member} fail: {reason}'
unverified: '{member} is running, but its certificate cannot be verified, and it would not start again: {reason}'
noClientCertificate: '{member} is running, but requires a client certificate, and no valid one was found on its host'
separate: '{members} {members|runs|run} as a separate cluster, although --initial-cluster also names {peers}: the data directory of {member} is from an earlier start or another cluster, so etcd ignores that flag'

faults:
  tlsMissing: 'its --{flag} {path} does not exist'
  tlsEmpty: 'its --{flag} {path} is empty'
  tlsInvalid: 'its --{flag} {path} has no valid, unencrypted PEM data'
  tlsMismatch: 'its --{flag} {path} does not match the certificate {certificate}'
  tlsDenied: 'its user ({user}) cannot read its --{flag}: {path} is owned by {fileOwner} with mode {mode}'
  dataDenied: 'its user ({user}) cannot write to its data directory: {path} is owned by {fileOwner} with mode {mode}'
  programDenied: 'its user ({user}) cannot execute its binary: {path} is owned by {fileOwner} with mode {mode}'
  notExecutable: 'its binary {path} is not executable'
  portTaken: 'its port {port} is in use by {program} (PID {pid})'
  noAddress: 'it is configured to listen on {ip}, which is not an address of its host'
  noData: 'its data directory {path} is empty or missing, so with --initial-cluster-state=existing it can start only as a newly added member'
  noWal: 'it has a database, but no WAL in {path}'
  noDatabase: 'its database {path} is missing, although the WAL exists'
  emptyDatabase: 'its database {path} has a length of zero'

remedy:
  tlsFile: Put a valid file there, or correct the path in the configuration.
  tlsMismatch: Install the certificate together with the key that it was issued for.
  access: 'Give {user} access to {path}, with chown or chmod.'
  dataDenied: 'If the data of a member has disappeared, check that its volume is mounted. Otherwise, make {user} the owner of the data directory and its contents ("chown -R"), and check that it can enter the parent directories. Then start etcd.'
  notExecutable: Make the binary executable ("chmod 755"), and start etcd.
  portTaken: 'Identify that process ("ps -fp {pid}"). Stop it or move it to another port, and start etcd.'
  noAddress: 'Compare the listen URLs with "ip addr". Restore the address, or correct the URLs. A new peer address must also be updated in the member list.'
  data: 'Check that the volume is mounted, and that --data-dir and --wal-dir are right: the data may still exist. If it is lost, keep what is left, and run "bench check" against the other members for the next steps.'
  noClientCertificate: Pass a client certificate that is signed by its --trusted-ca-file, with --cert and --key.
