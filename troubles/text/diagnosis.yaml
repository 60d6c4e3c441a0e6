# The sentences with which a diagnosis is reported. src/troubles/template.ts describes the syntax.
causeNotFound: '{symptom}; cause not found'
likelyCause: '{symptom}; likely cause: {suspect}'
ruledOut: 'Ruled out: {problems}.'
ruledOutItem: '{problem} ({evidence})'
suspect: 'To check for {problem}: {check}'
checkFailed: 'the check failed with an internal error: {error}'
unusedFlags: 'warning: {flags} {flags|has|have} no effect with these inputs'
incomplete: 'only part of the input was read, and that part {isPass|shows no problem|needs attention}'
partlyKnown: '{evidence}; unknown for {members}'

cluster:
  PASS: healthy
  past: healthy now, but was slow before
  WARNING: needs attention
  FAIL: needs immediate attention
  incomplete: '{isPass|no problem found, but|needs attention, and} {areas} could not be checked'
  headline: '{state}: {count} {count|member|members}[ of etcd {versions}], {leadership}[; its backup {restored}]'
  leader: '{leader} leads'
  noLeader: no leader
  table: Members
  roles:
    leader: leader
    follower: follower
    learner: learner
    leaderless: no leader
    waiting: needs snapshot
    isolated: not serving
    displaced: other cluster
    unreached: unreachable
    hangs: hangs
    down: down
    unstarted: never started
    unknown: no response

# What a result must not be silent about, and how to include it.
unchecked:
  metrics:
    area: 'disk latency, quota and clients[ on {members}]'
    remedy: 'The metrics could not be read ({why}). To check disk latency, quota and clients, pass --metrics-url with the URL at which each member serves metrics (see its --listen-metrics-urls or --listen-client-http-urls). If a member serves metrics only on localhost, run "bench check --endpoints local" on that member''s host. Alternatively, pass --prometheus URL to check the disks and the quota from the last week of Prometheus data.'
  errors:
    area: some errors of clients
    remedy: 'Some errors of clients on {members} cannot be seen, because etcd 3.6.0 to 3.6.5 count the requests of only one client listener. Upgrade to 3.6.6 or later.'
  handshakes:
    area: rejected TLS connections
    remedy: Only the server log shows clients whose TLS handshakes fail.
  alarms:
    area: alarms
    remedy: 'The alarm list could not be read ({why}). {isTimeout|Repeat the check when the cluster responds faster|If authentication is enabled, pass --user root}.'
  hashes:
    area: data consistency
    risky: 'The hashes of the members were not compared ({why}).'
    remedy: 'The hashes of the members were not compared ({why}). To compare them, pass --hash if the database is large, and --user root if authentication is enabled.'

causes:
  certificateRejected: '{member} is partitioned because its certificate {fault}'
  corrupt: '{isKnown|the data of|members have different data}[ {members} differs from that of the other members], and etcd has rejected all writes since it detected the difference; reads continue, and may be wrong'
  cpu: 'requests are slow: {evidence}'
  slowDisk: 'writes are slow: a WAL fsync takes {ms} on {members}[ (the {role})][, while clients write {bytes}/s]'
  slowFollowerDisk: 'writes will be slow if another member fails: a WAL fsync takes {ms} on {members}'
  elections: the leader changes often as a result

space:
  alarmLeft: all puts are rejected because the NOSPACE alarm is still raised, although the database is below its quota again
  smallQuota:
    full: 'all puts are rejected because {members} reached {members|its|their} quota of {bytes}; the other members have {others}'
    near: '{members} {members|is|are} close to {members|its|their} quota of {bytes}, at which all puts are rejected; the other members have {others}'
    unlimited: no quota
  largeFile:
    full: 'all puts are rejected because {reason}'
    near: 'all puts will soon be rejected: {reason}'
    blocked: 'the database of {members} is {isFull|at|near} its quota; {reason}'
  full: 'all puts are rejected because the database reached its quota[ of {bytes}]; {reason}'
  near: 'the database uses {share} of its quota[ of {bytes}], and at 100 % all puts are rejected; {reason}'
  fragmented: '{share} of the database file is free pages, which a defragmentation reclaims'
  liveData: live data fills it, so compaction and defragmentation would free nothing
  staleSize: its history is compacted, but this etcd version does not show how much space the compaction freed, so live data may still fill the database
  neverCompacted: 'none of its {revisions} revisions was ever compacted'
  compact: compact and defragment it
  uncompacted: 'its history ({versions} versions of {keys} {keys|key|keys}) was never compacted: enable auto-compaction (--auto-compaction-retention)'
  compactAndFindWriter: compact and defragment it, and find the client that writes the most

disk:
  flooded: Clients write {bytes}/s, which may be all that the disks can take. Find their keys with "bench check --traffic", and slow those clients down before you replace a disk.
  walFsync: a WAL fsync
  backendCommit: a backend commit
  onMember: '{ms} on {member}'
  now: '{operation} takes {latencies}; p99 since the start: {history}'
  mean: '{operation} takes {latencies} on average'
  tail: 'at the 99th percentile, {operation} takes more than {latencies}'
  undecided: '{operation} was slow on {members}, but there were too few samples to judge'
  idle: no writes during the check
  sinceStart: '{operation} takes {latencies} (p99)'
  sinceStartThreshold: 'p99 of {limit} ms, over at least 1,000 since the start'
  fewSamples: 'only {count} {count|sample|samples} since the start'

cpu:
  ofQuota: '{member} uses {share} of its CPU limit of {cpus}'
  ofCpus: '{member} uses {used} of {cpus} {cpus|CPU|CPUs}'

network:
  elections: '{member} saw {changes} leader {changes|change|changes} in {period}[, not counting {planned} attributed to a transfer or a restart]'
  fewProbes: 'too few peer probes so far: etcd sends one every 30 s'
  roundTrip: 'a round trip from {from} to {to} takes {usualMs}[, and {p99Ms} at p99]'
  timeouts: 'Ping the peer addresses from each member. If ping shows the same latency, move the members closer together. If they must stay that far apart, {advice}.'
  tooFar: Ping the peer addresses from each member. If ping shows the same latency, move the members closer together, because no election timeout that etcd accepts is long enough.
  clocksAgree: 'at most {skew} ms apart'
  clockAhead: '{member} is {ms} ahead of {other}'

clues:
  down: '{member} is down: {reason}'
  hangs: '{member} does not respond: {reason}'
  partitioned: '{member} is partitioned: {reason}'
  rejected: 'clients reject {member}: {reason}'
  elections: 'the leader changes often: {reason}'
  logged: 'the log shows: {event}'
  askedToStop: 'it was asked to stop on {day} at {time}, and its log shows no start since'
  stopLoop: 'an external signal stopped it within {upMs} of each of its last {count} starts'
  restartLoop: '{member} is in a restart loop: it restarted {count} times, about every {everyMs}[; {event}]'
  noStart: 'it does not start with its configuration: {evidence}'
  logTitle: The logs show no current problem
  logThreshold: no problem that continues at the time of the check

certificates:
  title: The certificate files are valid
  threshold: not expired
  why: etcd and its clients, such as kube-apiserver, reject an expired certificate.
  expires: 'the certificate in {path} {isExpired|expired|expires} on {day} at {time} UTC'
  early: 'the certificate in {path} is not valid until {day} at {time} UTC'
  onMember: 'on {member}, {expiry}'
  foreign: its certificate is signed by another CA
  foreignProof: 'the CA in its --peer-trusted-ca-file did not sign {path}'
  foreignRemedy: Issue a certificate from the CA in the other members' --peer-trusted-ca-file, and restart the member with it (--peer-cert-file, --peer-key-file).
  unknownPath: its --cert-file
  renewal:
    kubeadm: On one control plane node at a time, renew the certificates and restart the control plane. Then replace your copies of /etc/kubernetes/admin.conf, which is renewed too.
    atStart: '{distribution} renews its certificates when it starts. Restart it on one host at a time.'
    kubespray: Let kubespray issue new certificates, and then restart etcd on one host at a time.
    openshift: The etcd operator of OpenShift renews it. Find out what blocks the operator.
    kops: etcd-manager renews it when it starts. Restart it on one control plane node at a time.
    manual: Have the same CA sign a new certificate with the same names, put it in this file, and restart one member at a time.
    early: 'Run "date -u" on the member''s host, and correct its clock if it is behind. If the clock is right, it was ahead when the certificate was issued. Then wait until the certificate is valid, or issue {isAuthority|the CA certificate (with the same key and subject) and the certificates that it signed|the certificate} again.'
    authority: This is a CA certificate, which renewal commands do not replace. Sign a new one with the same key and subject, distribute it to all members and clients, and restart one member at a time.

silence:
  title: An endpoint responds
  threshold: at least one of the named endpoints
  why: The state of the cluster is unknown. Members at other addresses may be working.
  whyOverSsh: None of the members on the checked hosts responds to clients.
  headline: 'no response from {endpoints}'
  notRunning: '{member} is not running on {here}'
  start: Find out why etcd was stopped or exited, and start it if its data directory is intact.

safeRestart: >-
  While there is no quorum, keep etcd stopped on any member whose data was lost or rolled back: its vote can discard
  writes.
checkBeforeStart: Before you start or reconnect a member, compare the data with "{command}", which asks before any change.
keepStopped: >-
  Unless the cluster is new, stop etcd on {empty} and keep it stopped: no usable data was found there, and a start can discard writes or
  create a second cluster.
stopWaiting: If the data of {waiting} was lost, restored or rolled back, stop etcd there before you start another member.
removeForce: First remove --force-new-cluster from the configuration of {forced}, because a start with it drops all other members.
mayOverwrite: >-
  {peers} restarted in the last 24 hours, or while {members} {members|was|were} down. If {peers|its|their} data was lost or rolled
  back, starting or reconnecting {members} can overwrite the only copy of the last writes, or crash the cluster.
compareBeforeStart: Unless you know that the other members kept their data, do not start or reconnect {members} until "{command}" has compared the data. It asks before any change.
copyBeforeStart: Copy the data directory of {members} before any start or reconnection.

files:
  PASS: no problem found in these files
  WARNING: these files need attention
  FAIL: these files show a failure

combined:
  PASS: no problem found in these inputs
  WARNING: these inputs need attention
  FAIL: these inputs show a failure
  INCONCLUSIVE: some of these inputs could not be checked

remarks:
  log: In the log
  settings: In the configuration
  notChecked: Not checked
  unread: 'the log of {member} was not read: {why}'
  readFrom: 'the log of {member} was read from {path}'
  foreign: 'the log of {name}[ ({id})] is not from a member of this cluster'
  thisHost: this host
  otherEtcds: '{host} has {count} other {count|etcd|etcds}: {etcds}'
  running: '{name} (PID {pid})'
  stopped: '{name} (not running)'

logs:
  read: '{lines} {lines|line|lines} of {members} {members|member|members}'
  empty: The input is empty.
  emptyRemedy: Check the file, or the output of the command before the pipe.
  noEtcd: 'No etcd log lines found in {lines} {lines|line|lines} of input[: these are {form}].'
  client: 'A client or wrapper of etcd reports: {problem}{evidence}. {rest}'
  event: '{when} {event}[; {consequences}]'
  cause: '{when} {event}[; {consequences}].'
  symptom: '{when} {event}[; {consequences}]. Cause not found.'
  lostLeadership: 'it lost leadership {times} times'
  stopped: 'writes stopped for {isAtLeast|at least|about} {ms}'
  stillStopped: 'there was no leader until the logs end, and writes stopped for {isAtLeast|at least|about} {ms}'

run:
  because: '{isFirst|cause|additional cause}: {cause}'
  explains: 'this explains {parts}'
  all: { failed: all failed requests, late: the whole delay, missing: the whole shortfall }
  some:
    failed: '{share} of the failed requests'
    late: '{share} of the delay'
    missing: '{share} of the shortfall'
  generatorLimit: this is more than bench can send from this host
  unknown: 'cause unknown[ ({kinds} requests {when})]'
  symptom: 'cause unknown: {symptom}'
  ruledOut: 'ruled out: {figures}'
  checkNetwork: check the network between bench and the server
  sameLeader: no leader change
  smallCall: fastest probe request
  cpuUse: CPU use
