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

declared:
  title: Declared and running
  evidence: '{first}[; --all lists {more} more {more|disagreement|disagreements}]'
  unstarted: 'it is configured with the peer URL {declared}, but the member list expects a new member at {running}'
  manifests:
    found: '{files} each define the etcd pod of {member}, and the kubelet may run any of them: move the copies out of that directory'
    remedy: Compare the files first, because etcd restarts if the kubelet runs a copy now. Change one node at a time.
  displaced:
    found: 'the etcd of {file}[ on {host}] cannot start, because another etcd (pid {pid}) uses port {port}{quote}'
    remedy: 'Find out which of the two your clients need, and keep both data directories: {dataDirectory} belongs to {file}, and {held} to the running process. "cat /proc/{pid}/cgroup" shows the unit or container of that process. If it is not needed, stop and disable it. Otherwise give one of the two other ports.'
  found:
    nestedData: '{member} serves the data in {running}, but {declared} is another data directory with a larger database'
    forced: '{member} runs with --force-new-cluster, which drops all other members at each start: --initial-cluster names {declared}, but the member list has only {running}'
    members: 'the --initial-cluster of {member} names {declared}, but the member list has only {running}'
    peerUrls: '{member} is configured with the peer URL {declared}, but the member list has {running}'
    process: '{file} sets --{flag}={declared}, but in the running process of {member} it is {running}'
    configFile: '{member} ignores --{flag}={declared}, because it runs with --config-file, where the value is {running}'
  remedy:
    nestedData: Delete neither directory. If keys are missing, the data was likely copied one level too deep. "bench check --backup DIR --contents" shows what the inner directory contains.
    forced: Remove --force-new-cluster from the configuration before you add a member. Keep the former members stopped, and keep their data, which may have newer writes.
    members: If the other members were removed on purpose, remove them from --initial-cluster too. Otherwise run "etcdctl member list" on their hosts, because they may serve a separate cluster. etcd ignores this flag once it has data.
    peerUrls: Find this member in "etcdctl member list". If its URL there is right, correct the configuration. Otherwise run "etcdctl member update", but not for a learner, which some versions would turn into a voter.
    process: Decide which value is intended before the next restart. If etcd has restarted since the change, it does not read that file, or systemd has not reloaded the unit.
    configFile: Move the setting into the configuration file, or remove it. With --config-file, etcd ignores all other flags and environment variables.
