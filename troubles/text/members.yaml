# The members of a running cluster: their state, peer connections, membership and first snapshot.
names:
  unnamed: the {urls|member with peer URL|members with peer URLs} {urls}
  learners: '{members|learner|learners} {who}'
  leader: the leader ({leader})

state:
  down: '{who} {members|is|are} {mayRun|down or partitioned|down}: {members|it does|they do} not respond[ ({why})], and {peers}'
  isolated: '{who} {members|is|are} running but not participating: client requests get no response, and {peers}'
  hangs: '{who} {members|hangs: it accepts connections but does|hang: they accept connections but do} not respond, and {peers}'
  unstarted: '{who} {members|was|were} added but never started'
  absentFounder: '{who} {members|has|have} not joined since this cluster was formed'
  waiting: '{who} {members|is|are} running, but will not serve clients until a leader is elected'
  servesNoClient: '{who} {members|accepts connections but serves|accept connections but serve} no clients, although {peers}'
  unreached: '{who} {members|is|are} unreachable from {here}[ ({why})] but running: {peers}'
  failsTls: 'new client connections to {who} fail[ ({why})], but {peers}'
  missed: 'the reachable members have no quorum: {who} {members|is|are} down or unreachable[ ({why})]'
  unknown: '{who} {members|does|do} not respond[ ({why})], and no other member reports whether {members|it is|they are} running'

# What other members observe. These fill {peers} above.
peers:
  silent: '{who} {observers|receives|receive} no messages from {members|it|them}'
  disconnected: '{who} cannot connect to {members|it|them}'
  allSilent: no other member receives messages from {members|it|them}
  heard: '{who} {observers|receives|receive} messages from {members|it|them}'
  connected: '{who} {observers|is|are} connected to {members|it|them}'
  reached: other members reach {members|it|them}

availability:
  passed: '{count} {count|member|members}[; {unreached}]'
  strangers: '[{only} is the only member of its cluster, and ]{urls} {urls|does|do} not respond[ ({why})] and {urls|is|are} not in the member list'
  remedy:
    stranger: Check the endpoint's address. If a member ran there, it was removed, and its log says "permanently removed". It can only rejoin after "member add --learner", with an empty data directory.
    strangersOfOne: Check the endpoint addresses. If members ran there, {only} was restored without them or started with --force-new-cluster, so they may have newer writes. Keep them stopped, because they could form a second cluster. Remove that flag from {only} if it is still set. Then add them back with "bench fix replace NAME --ssh HOSTS", which compares the keys first. A higher revision on {only} proves nothing, because a restore raises it.
    partitioned: Check for a network partition first. If there is one, the other side has its own leader and accepts writes, and the cluster recovers once the network is fixed. If the members are down, start those whose data directories are intact.
    downWithoutQuorum: 'Check the server {members|log|logs} of {members} to find out why etcd stopped. Start etcd on each member whose data directory is intact, without --force-new-cluster. Do not start a member whose log says "tocommit ... is out of range" or "has already been bootstrapped": it has lost its data.'
    down: Check the server {members|log|logs} of {members} to find out why etcd stopped, then start etcd on its own data, without --force-new-cluster. Replace or remove a member only in one of three cases. (1) Its host is permanently lost. (2) Its data directory is empty, or its log says "tocommit ... is out of range" or "has already been bootstrapped", which means that it has lost its data. (3) Its log says "forcing restart", which means that it ran with --force-new-cluster, and its old data would crash the other members.
    unknown: Check whether etcd is running on {members}, and read the server log there (bench check --log FILE). If it is running, pass an endpoint that is reachable from {here}.
    noMetrics: The other members' /metrics would also show whether etcd is running there, but could not be read.
    waiting: '{members} will serve clients once quorum is restored.'
    firewall: 'Check the firewall between {here} and {members}: it may block clients too. Also compare --listen-client-urls there with the advertised URL.'
  # Comments among commands. Tests carry out those that follow "on NAME:" (test/tools/hand-lines.ts).
  steps:
    # test/incidents/incident.ts recognizes this condition by "only ... lost:".
    ifLost: 'only {members|if the data or the host of the member is lost|for members whose data or host is lost}:'
    ifOthersNewer: 'only if the others were members, and have writes that this member lacks:'
    stopForced: stop etcd, and do not start it with this data again, or the other members will crash
    startOthers: 'at {urls}: start etcd without --force-new-cluster'
    replaceForced: once the other members serve requests, replace {name}

connections:
  notObserved: no other member reports its peer connections
  passed: every running member is reachable by its peers
  partitioned: '{who} {urls|is partitioned: it has|are partitioned: they have} no leader, and the other members cannot connect to {urls|its peer URL|their peer URLs} {urls}'
  unreachable: '{who} {urls|is|are} running, but the other members cannot connect to {urls|its peer URL|their peer URLs} {urls}'
  unknownName: the hostname of {member} does not resolve on {here}
  protocol: the peer port of {member} {hasTls|uses TLS|does not use TLS}, but the member list has an {hasTls|http|https} URL for it
  remedy:
    withoutQuorum: Changing the member list requires quorum. Start a member that the others can connect to, or restore the old address and TLS configuration of one of these members. Then update the peer URLs in the member list.
    blocked: That URL is reachable from {here}. Check the network, firewall and DNS between the members, and their peer certificates. The other members' logs show the dial errors.
    hasTls: Give the other members peer certificates from the same CA, one at a time, then change the peer URL to https. Alternatively, restart the member without peer TLS, as before.
    hasNoTls: Restart the member with TLS on its peer port, as before.
  steps:
    enableTls: stop etcd, and start it with --peer-cert-file=CERT --peer-key-file=KEY --peer-trusted-ca-file=CA
    listen: start etcd again with an address that other hosts can reach in --listen-peer-urls

membership:
  duplicates: 'the member list has {count} members on {urls} peer {urls|URL|URLs}, so {extra} {extra|entry is|entries are} stale'
  compareLists: Remove no member yet. Compare "etcdctl member list" of each member with the IDs in "etcdctl endpoint status", which are those that run. "bench explain former-members" describes how removed members come back.
  passed: '{voters} voting {voters|member|members}[; the version of {silent} is not known]'
  cannotJoin: 'The new member cannot join: the member list has {urls} for {hidden}, so the new member would connect to its own host. Fix that peer URL, then add the member again.'
  unstartedLearner: '{who} is a learner that never started; etcd accepts no other learner until it is promoted or removed'
  unstartedVoter: '{state}, and still counts toward quorum'
  inspectFirst: 'Start {member} only if it has no data yet. If it has, the other members may have lost theirs and formed a new cluster: run "bench check --backup DATA-DIR" on {member}, and if that is your data, "bench fix restore DATA-DIR".'
  start: 'Start the member{canRemove|, or remove it if it is not needed|}. The cluster does not know its name yet, so replace NAME with the name of the member.'
  or: 'or:'
  learner: '{member} is a learner: it does not vote, and rejects most requests'
  skippedWrites: Do not promote the learner. It has applied the Raft log, but lacks writes that the leader has.
  promote: '{isReady|The learner has caught up: promote it|Promote the learner once it has caught up}. Until then, point clients at a voting member.'
  mixedVersions: 'members run different versions: {versions}'
  upgradeNote: before an upgrade to etcd 3.6, all members need 3.5.26 or a later 3.5
  wildcardUrl: '{members} {members|advertises|advertise} {urls}, so clients that discover endpoints connect to their own host'
  advertise: Restart {members|the member with its own address|the members one at a time, each with its own address} in --advertise-client-urls.

downgrade:
  passed: no downgrade is enabled
  notStarted: a downgrade to {to} is enabled, but no member runs {to}{blocksRestart|. A 3.5 member that is restarted now will fail to start|}
  unfinished: a downgrade to {to} is enabled, but only {done} {done|runs|run} {to}{blocksRestart|. A 3.5 member that is restarted now will fail to start|}
  finish: Finish the downgrade, one member at a time.
  cancel: Cancel the downgrade, unless someone is working on it.
  cancelFirst: Unless someone is working on the downgrade, cancel it before you restart any member. This requires etcdctl 3.6 or later. etcd 3.5 responds with "request timed out" even when it succeeds, so run this check again.

firstSnapshot:
  passed: no member is waiting for a snapshot
  loading: '{who} {members|is receiving its|are receiving their} first snapshot'
  failing: 'the first snapshot for {who} never arrives: the leader[ ({leader})] failed to send it {failed} times'
  # By the effect of the finding.
  later: '{seen}. Meanwhile {members|it serves|they serve} no clients'
  thinMargin: '{seen}. Meanwhile {members|it serves|they serve} no clients, and one more failure may stop writes'
  noWrites: '{seen}. Meanwhile {members|it serves|they serve} no clients, and writes fail'
  remedy: Search the new member's log for "failed to save incoming database snapshot" (often a full disk), and the leader's log for "failed to send database snapshot" (often a proxy or firewall that closes long-lived connections).

outsiders:
  passed: no other server responds
  server: the server {name}
  twin: a member
  listed: "{who} runs a separate cluster, although it is in this cluster's member list"
  alone: '{who} runs a separate cluster'
  otherCluster: '{who} belongs to another cluster, with the members {members}'
  sameIds: '{endpoint} and {twin} are separate clusters with the same IDs: each was bootstrapped or restored with the same membership flags'
  forced: '{who} runs a separate cluster, as after a start with --force-new-cluster: its member list has only {members}'
  removed: '{who} was removed from the cluster, but is still serving requests'
  remedy:
    removed: Stop that server, and keep {itsData}. Clients must not read from it.
    otherCluster: Check one cluster at a time.
    newer: That server has the higher revision ({revision}, compared with {clusterRevision}), so it may have the newest writes. Before you stop either side, find out which one clients write to, and copy all data directories.
    ownWrites: That server has accepted up to {writes} {writes|write|writes} that the cluster lacks, and rejoining discards them. Stop it, so that it accepts no more, and copy {itsData}. Once you know which of the keys written there you need, rejoin the server with "bench fix replace".
    sameIds: Decide which cluster to keep. To make the other server a member of it, stop that server, move away {itsData}, and add it with "member add --learner". Promote it once it has caught up.
    rejoinManaged: 'Stop that server, and copy {itsData}. Anything that clients wrote to that server exists only in this data. Then rejoin the server to the cluster.'
    rejoin: Stop that server, move away {itsData}, and rejoin it with --initial-cluster-state=existing. Anything that clients wrote to that server exists only in the moved data.
    uncompared: Do not empty that server, because it may have the only copy of your data. Rejoin it with "bench fix replace", which compares the data first if you pass all hosts to --ssh.

kine:
  found: "{endpoint} is kine, not etcd: it emulates part of etcd's API on a SQL database, and is the default datastore of k3s"
  remedy: bench does not support kine; check its database and its log instead (on k3s, "journalctl -u k3s")

# Why a check is skipped.
skipped:
  because: 'not known: {why}'
  forMembers: not known for {members}
  others: the other members
  notReported: no member reports it
  notCollected: not collected
  noMetric: the required metrics are missing
  noResponse: no response
  singleMember: a single member has no peers
  noLeader: no leader

hints:
  guided: 'bench can guide you through these steps: {command}'
  password: 'each command prompts for the password: set ETCDCTL_PASSWORD before you paste several commands'

period:
  minutes: '{count} {count|minute|minutes}'
  hours: '{count} {count|hour|hours}'
  days: '{count} {count|day|days}'
