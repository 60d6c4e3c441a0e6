/**
 * The table that maps etcd's log messages to event kinds. Each row lists the wording of all etcd versions, in text and
 * JSON logs. In a pattern, `{name}` captures a value (a fact), and `…` matches anything. JSON lines have the same facts
 * in fields, which messages.ts reads.
 */
export const rows = {
  // Startup and shutdown
  named: ['name = {name}'],
  /** The first lines of a process, before the line with its version. */
  begins: [
    'recognized and used environment variable …',
    'recognized and used environment variable',
    'Running http and grpc server on single port. This is not recommended for production.',
    'Running: …',
    'server has been already initialized',
    'server has already been initialized',
    'configuring peer listeners',
  ],
  started: ['etcd Version: {why}', 'starting an etcd server'],
  /** The member found no data, and creates or joins a cluster. */
  bootstrapped: ['starting member {self} in cluster …', 'starting local member'],
  /** The member found its WAL. */
  resumed: ['restarting member {self} in cluster …', 'restarting local member'],
  'database-opened': ['kvstore restored'],
  /** The election timeout. JSON logs have it in `started`. */
  elects: ['election = {seconds}'],
  /** The member serves requests, so any earlier error did not stop it. */
  serves: [
    'ready to serve client requests',
    'serving client requests on …',
    'serving insecure client requests on …',
    'serving client traffic securely',
    'serving client traffic insecurely; this is strongly discouraged!',
  ],
  published: ['published {Name:{name} ClientURLs:…} to cluster …', 'published local member to cluster through raft'],
  'asked-to-stop': ['received {why} signal, shutting down...', 'received signal; shutting down'],
  stopped: ['closed etcd server'],
  panicked: [
    'goroutine … [running]:',
    'panic: {why} [recovered…',
    'panic: {why}',
    'fatal error: {why}',
    'FATAL ERROR: {why}',
    'panic',
  ],
  /** Recognized by the error, whatever the message is. */
  'disk-full': [],
  /** The disk is full, but etcd kept running: it could not save a snapshot from another member. */
  'no-room': [],
  'disk-failed': [],
  /** Any other fatal error, including a failed start. The catalogue in `troubles` classifies it. */
  ended: [
    ...['discovery failed', 'failed to verify flags', 'error verifying flags, …', 'failed to start'],
    'flag provided but not defined: …',
    // After an error of the discovery service, etcd logs some of these and exits without a fatal line.
    'discovery token … was used, but failed to bootstrap the cluster.',
    'failed to bootstrap; discovery token was already used',
    'failed to join discovery cluster (…)',
    'member has been registered with discovery service',
    'member with duplicated name has already been registered',
    'member with duplicated name has registered with discovery service token(…).',
  ],
  'data-locked': [
    'another etcd process is using "…" and holds the file lock, or loading backend file is taking >10 seconds',
    'db file is flocked by another process, or taking too long',
  ],
  forced: ['forcing restart of member {peer} in cluster …', 'forcing restart member'],

  // Elections
  'has-leader': [
    'raft.node: {self} elected leader {peer} at term {term}',
    'raft.node: {self} changed leader from … to {peer} at term {term}',
  ],
  'lost-leader': ['raft.node: {self} lost leader {peer} at term {term}'],
  campaigned: [
    '{self} became candidate at term {term}',
    '{self} became pre-candidate at term {term}',
    // Logged when a health probe arrives while there is no leader.
    'serving /health false; no leader',
    '/health error; no leader …',
  ],
  leads: ['{self} became leader at term {term}'],
  'lost-quorum': ['{self} stepped down to follower since quorum is not active'],
  'took-over': ['{self} [term {term}] received MsgTimeoutNow from {peer} and starts an election to get leadership.'],
  'hands-over': ['{self} [term {term}] starts to transfer leadership to {peer}'],
  /** `why` is the term of the candidate's last Raft log entry. */
  'asked-for-vote': ['{self} [logterm: {why}, …] sent MsgVote request to {peer} at term {term}'],
  'vote-denied': ['{self} received MsgVoteResp rejection from {name} at term {term}'],
  'ignored-vote': ['{self} […] ignored … from {name} […] at term {term}: lease is not expired …'],
  leaderless: ['{self} no leader at term {term}; dropping …'],
  'gave-vote': ['{self} […] cast MsgVote for {peer} […] at term {term}'],
  'got-vote': ['{self} received MsgVoteResp from {peer} at term {term}'],
  'late-tick': ['{self} A tick missed to fire. Node blocks too long!', 'A tick missed to fire. Node blocks too long!'],

  /** `why` has the voters' ids, in hex or decimal. */
  voters: ['{self} switched to configuration voters=({why})'],

  // Disk and speed
  'slow-sync': ['sync duration of {seconds}, expected less than 1s', 'slow fdatasync'],
  'late-heartbeat': [
    'failed to send out heartbeat on time (exceeded the … timeout for {seconds}, to {peer})',
    'failed to send out heartbeat on time (exceeded the … timeout for {seconds})',
    'failed to send out heartbeat on time (deadline exceeded for {seconds})',
    'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk',
  ],
  'slow-request': [
    'read-only … took too long ({seconds}) to execute',
    'request … took too long ({seconds}) to execute',
    'apply entries took too long [{seconds} for …',
    'apply request took too long',
  ],
  /** See request-traces.ts. */
  traced: [],
  'request-timeout': [
    'publish error: etcdserver: request timed out…',
    'failed to publish local member to cluster through raft',
    'got unexpected response error (etcdserver: request timed out…',
    'unexpected error: etcdserver: request timed out…',
    'etcdserver: request timed out…',
    'request timed out…',
  ],
  'stuck-read': [
    'waiting for ReadIndex response took too long, retrying',
    'timed out waiting for read index response (local node might have slow network)',
  ],

  // Peers
  'peer-active': ['peer {peer} became active', 'the connection with {peer} became active', 'peer became active'],
  'peer-inactive': [
    'the connection with {peer} became inactive',
    'peer {peer} became inactive (message send to peer failed)',
    'peer became inactive (message send to peer failed)',
  ],
  /** A text log gives the reason on a separate line, and gives none if the peer closed the connection. */
  'peer-closed': ['lost the TCP streaming connection with peer {peer} (…'],
  'peer-lost': ['failed to read {peer} on stream … ({why})', 'lost TCP streaming connection with remote peer'],
  'peer-unhealthy': ['health check for peer {peer} could not connect: {why}', 'prober detected unhealthy status'],
  /**
   * The leader asks each member for its version. A complete log has more specific lines about members that do not
   * respond.
   */
  'peer-silent': [
    'failed to reach the peerURL({name}) of member {peer} ({why})',
    'cannot get the version of member {peer} ({why})',
    'failed to reach the peer URL',
    'failed to get version',
  ],
  'clock-ahead': [
    'the clock difference against peer {peer} is too high [{seconds} > …',
    'prober found high clock drift',
  ],
  'other-cluster': [
    'request cluster ID mismatch (got …',
    'streaming request ignored (cluster ID mismatch got …', // 2.x
    'request received was ignored (cluster ID mismatch got …',
    'request sent was ignored (cluster ID mismatch: peer[{peer}]=…',
    'request sent was ignored (cluster ID mismatch: remote[{peer}]=…',
    'request sent was ignored by remote peer due to cluster ID mismatch',
    'request sent was ignored due to cluster ID mismatch',
    'request cluster ID mismatch',
  ],
  /** The caller asked for a different member than the one that runs at this address. */
  'other-member': [
    'streaming request ignored (ID mismatch got … want {self})',
    'ignored streaming request; ID mismatch',
  ],
  'refused-connection': [
    'rejected connection from "{name}" (error "{why}", …',
    'rejected connection from "{name}" (error "{why}', // a truncated line
    'rejected connection from "{name}" ({why})', // 3.2
    'TLS handshake error from {name}: {why}',
    'http: TLS handshake error from {name}: {why}',
    'rejected connection',
    'rejected connection on client endpoint',
    'rejected connection on peer endpoint',
  ],

  // Space, compaction, snapshots
  'quota-set': ['enabled backend quota', 'enabled backend quota with default value'],
  'no-space-alarm': ['message exceeded backend quota; raising alarm'],
  'corrupt-alarm': ['alarm CORRUPT raised by peer {peer}'],
  'alarm-raised': ['alarm {why} raised by peer {peer}', 'alarm raised'],
  'alarm-disarmed': ['alarm disarmed …', 'alarm disarmed'],
  'write-refused': [
    'failed to apply request … with response "…" took … to execute, err is {why}',
    'failed to apply request',
  ],
  'unhealthy-probe': ['serving /health false due to an alarm', '/health error; … {why}'],
  compacted: ['finished scheduled compaction at … (took {seconds})', 'finished scheduled compaction'],
  defragmenting: ['starting to defragment …', 'defragmenting'],
  defragmented: ['finished defragmenting the storage backend…', 'finished defragmenting directory', 'defragmented'],
  'sends-snapshot': ['start to send database snapshot [index: …, to {peer}]…', 'sending database snapshot'],
  'receives-snapshot': ['receiving database snapshot [index: …, from {peer}] …', 'receiving database snapshot'],
  'snapshot-failed': ['{self} snapshot failed, resumed sending replication messages to {peer} …'],
  'backed-up': ['sending database snapshot to client …', 'sending database snapshot to client'],

  // Members and data
  removed: [
    'the member has been permanently removed from the cluster',
    'the data-dir used by this member must be removed.',
    'data-dir used by this member must be removed',
  ],
  /** Logged by every member, and again after each start. */
  'member-removed': ['removed member {peer} from cluster …', 'removed member'],
  'member-added': ['added member {peer} [{why}] to cluster …', 'added member'],
  'lost-data': ['tocommit({term}) is out of range [lastIndex(…)]. Was the raft log corrupted, truncated, or lost?'],
  'different-data': [
    "{self}'s hash … != {peer}'s hash …",
    'found different hash values from remote peer',
    'failed compaction hash check',
    'same compact revision then hashes must match',
    'found hash mismatch',
    'Detected compaction hash mismatch',
    'Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the memberID as 0',
  ],
  'broken-data': [
    'read wal error ({why}) and cannot be repaired',
    'failed to read WAL, cannot be repaired',
    'range failed to find revision pair',
    'failed to find [SNAPSHOT-INDEX].snap.db',
    // Go prints this when the memory-mapped database has been truncated or cannot be read.
    'fatal error: fault',
  ],
  'few-descriptors': [
    '80% of the file descriptor limit is used …',
    '80% of file descriptors are used',
    'http: Accept error: … too many open files; retrying in …',
    'Accept error: … too many open files; retrying in …',
  ],
} as const satisfies Readonly<Record<string, readonly string[]>>;
