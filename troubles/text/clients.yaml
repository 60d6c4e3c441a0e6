# What clients experience and do: reads, rejected writes, connections, watches and leases, and who the clients are (--traffic).
reads:
  noResponse: no response
  noLeader: it has no leader
  notTried: no read was attempted
  passed: the slowest took {ms}
  passedThroughTunnel: the slowest took {ms}, including the delay of the tunnel
  allHang: 'reads hang on {who}: no response within {seconds} s, although status requests succeed'
  linearizableHang: 'linearizable reads (the default) hang on {who}: no response within {seconds} s, although status requests and serializable reads succeed'
  unheard: '{seen}; the leader receives no messages from {members|it|them}'
  unheardRemedy: Point clients at the other endpoints for now. Check the firewall and the network between the members, in both directions. Then check whether etcd can write its server log and its data.
  hangRemedy: 'Point clients at the other endpoints for now. Check whether etcd can write its server log: reads hang while logging is blocked by journald, the container runtime or a full disk. Then check the data disk, and the network path to the leader. To find the cause in the log, run "bench check --log FILE".'
  token: '{who} {members|rejects|reject} a newly issued auth token{othersAccept| that the other members accept|}: clients with a password get "invalid auth token" there'
  # Different JWT keys are just as common, where each host or container generates its own. No restart fixes that.
  tokenRemedy: 'With --auth-token=jwt, give all members the same key pair. Otherwise restart {members}{members||, one at a time}, then upgrade: before 3.5.2, a member that joined from a snapshot rejects all tokens until it restarts.'
  denied: '{who} {members|rejects|reject} the user with "permission denied", while the other members let the same user read'
  deniedRemedy: 'Restart {members}{members||, one at a time,} to reload the users, then upgrade: etcd 3.5.5 loses the users when a member joins from a snapshot.'
  failed: reads on {member} fail[ with "{why}"]
  failedRemedy: Search the server log of {member} for this error.[ "bench explain {problem}" describes it.]

bulkReads:
  passed: no member sends much data, apart from watches and backups
  sinceStart: '{member} has sent {bytes}/s since it started'
  lately: '{member} sent {bytes} in the few seconds of this check'
  found: 'clients repeatedly read large ranges: {members}'

connections:
  passed: '{share} of the file descriptors for clients are in use'
  full: '{member} has {open} of {limit} file descriptors open, mostly for connections, and accepts at most {accepted} connections'

logins:
  counts: '{logins} {logins|login|logins} for {others} other {others|request|requests} {isNow|during this check|since startup}'
  always: 'clients authenticate for every request: {counts}'
  often: 'clients authenticate once every {every} requests: {counts}'

watchers:
  passed: at most {most} per member
  leaked: clients keep {watchers} watches open on {member}, in {streams} {streams|stream|streams}, although the database has only {keys} {keys|key|keys}
  noneSlow: no watcher is falling behind
  pending: at least {events} events are pending on {member}

leases:
  passed: '{count} active {count|lease|leases}'
  leaked: 'leases are piling up: {count} are active for fewer than {clients} clients[, although the database has only {keys} {keys|key|keys}]'

identity:
  proxy: a proxy
  backup: probably a backup
  nat: NAT, with other clients behind it
  apiServer: probably an API server
  network: probably {name}
  process: process {pid}
  processes: '{processes} processes'

summary:
  unknown: 'the clients could not be identified: {why}'
  none: no client is connected to the member
  withBytes: '{clients} {clients|client|clients} with {connections} {connections|connection|connections} {clients|receives|receive} {bytes}/s from {members}: {largest}'
  withoutBytes: '{clients} {clients|client has|clients have} {connections} {connections|connection|connections} to {members}: {largest}'
  bytes: '{share} of the bytes'
  connections: '{share} of the connections'
  largest: '{who} accounts for {shares}'
  even: no single client accounts for half of the total
  noBytes: 'Bytes per client are not known: {why}.'
  title: Clients
  more: The table shows the {rows} largest clients. --json lists all of them.

heavy:
  notCollected: not collected
  passed: no single client causes a problem
  unread: '{who} {isSure|does|probably does} not read its watch on {member}, which buffers the events'
  unreadRemedy: Restart this client. If it falls behind again, give it more CPU or a faster network, or make it watch fewer keys.
  reads: '{who} reads {isLowerBound|at least |}{bytes}/s, {share} of what {member} sends to clients'
  readsBriefly: '{who} reads large ranges from {member} over short-lived connections, at least {bytes}/s'
  readsRemedy: Make the client list once and then watch, or paginate its reads (--limit).
  connections: '{who} has {connections} connections open to {member}, which is {share} of the client connections of that member'
  connectionsRemedy: Make the client reuse one connection for all its requests, and close idle ones.
  behindProxy: 'This address is a proxy: look there for the actual clients.'
