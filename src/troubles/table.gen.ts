/** Made by `npm run troubles` of the files in `troubles`: one file because it is not to be read. */
import type { Trouble } from './trouble.ts';

export type TroubleId =
  | 'address-of-one-node'
  | 'alarm-left'
  | 'auth-token'
  | 'auto-tls'
  | 'away-peer'
  | 'broken-data'
  | 'certificate-ca'
  | 'certificate-ends'
  | 'certificate-file'
  | 'certificate-name'
  | 'certificate-time'
  | 'certificate-use'
  | 'certificate'
  | 'cipher-suites'
  | 'clock-or-network'
  | 'clocks'
  | 'clusters-of-one'
  | 'compacted-revision'
  | 'compaction-failed'
  | 'cpu-or-disk'
  | 'cpu-quota'
  | 'cpu'
  | 'crash'
  | 'cut-off'
  | 'damaged-backup'
  | 'damaged-database'
  | 'damaged-log'
  | 'damaged-snapshot'
  | 'data-locked'
  | 'data-permission'
  | 'defragmentation-failed'
  | 'defragmentation'
  | 'different-data'
  | 'discovery-used'
  | 'discovery'
  | 'disk-failed'
  | 'disk-full'
  | 'disk-write'
  | 'dns-discovery'
  | 'downgrade-left'
  | 'downgrade-refused'
  | 'dropped-messages'
  | 'election-timeout'
  | 'elections'
  | 'equal-names'
  | 'etcd-bug'
  | 'even-voters'
  | 'failed-probe'
  | 'failed-reads'
  | 'far-apart'
  | 'few-descriptors'
  | 'first-snapshot'
  | 'followers-apart'
  | 'forced'
  | 'former-members'
  | 'fragmentation'
  | 'future-revision'
  | 'heavy-client'
  | 'heavy-writer'
  | 'hidden-from-api'
  | 'hidden-in-container'
  | 'host-refused'
  | 'io-priority'
  | 'k0s-join'
  | 'k3s-join-unanswered'
  | 'k3s-join'
  | 'k3s-own-etcd'
  | 'k3s-turn'
  | 'killed-peer'
  | 'killed-unseen'
  | 'killed'
  | 'known-already'
  | 'large-object'
  | 'large-quota'
  | 'large-reads'
  | 'large-request-limit'
  | 'large-request'
  | 'late-heartbeats'
  | 'leader-changed'
  | 'learner-asked'
  | 'learner-behind'
  | 'learner-left'
  | 'lease-gone'
  | 'leases-stay'
  | 'left-stopped'
  | 'listener-failed'
  | 'little-room'
  | 'log-refused'
  | 'login-refused'
  | 'lost-data'
  | 'lost-heartbeats'
  | 'lost-leader'
  | 'lost-lease'
  | 'lost-passwords'
  | 'many-leases'
  | 'many-logins'
  | 'many-pings'
  | 'many-watches'
  | 'member-apart'
  | 'member-behind'
  | 'member-down'
  | 'member-hangs'
  | 'member-known'
  | 'member-silent'
  | 'member-unknown'
  | 'members-refused'
  | 'missing-database'
  | 'missing-file'
  | 'name-for-binding'
  | 'name-not-listed'
  | 'never-started'
  | 'no-answer'
  | 'no-client-address'
  | 'no-client-certificate'
  | 'no-client-served'
  | 'no-compaction'
  | 'no-leader-known'
  | 'no-leader'
  | 'no-listener'
  | 'no-majority'
  | 'no-memory'
  | 'no-other-member'
  | 'no-program'
  | 'no-quota'
  | 'no-room'
  | 'no-such-address'
  | 'no-such-user'
  | 'no-tls'
  | 'no-user'
  | 'no-users'
  | 'no-way-between'
  | 'not-in-list'
  | 'not-leader'
  | 'old-api-entry'
  | 'old-api'
  | 'old-backup'
  | 'old-entry'
  | 'old-keys'
  | 'old-peer-urls'
  | 'old-release'
  | 'old-token'
  | 'older-snapshot'
  | 'open-files'
  | 'other-backup'
  | 'other-cluster'
  | 'other-member'
  | 'other-release'
  | 'other-writers'
  | 'out-of-memory'
  | 'patroni-alone'
  | 'peer-away'
  | 'peer-cut-off'
  | 'peer-down'
  | 'peer-refuses'
  | 'peer-url'
  | 'peer-without-name'
  | 'permission-denied'
  | 'platform'
  | 'port-permission'
  | 'port-taken'
  | 'proxy-data'
  | 'quota-near'
  | 'quota'
  | 'refused-connections'
  | 'refused-writes'
  | 'removed-and-started'
  | 'removed-data'
  | 'removed-while-away'
  | 'removed'
  | 'reverted-learners'
  | 'revision-fall'
  | 'scarce-memory'
  | 'set-twice'
  | 'settings'
  | 'short-log'
  | 'silent'
  | 'slow-commits'
  | 'slow-disk'
  | 'slow-requests'
  | 'slow-watcher'
  | 'small-quota'
  | 'snapshot-not-sent'
  | 'snapshot-without-database'
  | 'standstill-in-sync'
  | 'standstill'
  | 'stopped-once'
  | 'stopped-server'
  | 'stopped'
  | 'stored-members'
  | 'stuck-reads'
  | 'talos-spec'
  | 'thin-margin'
  | 'timed-out-requests'
  | 'tls-ignored'
  | 'tls-to-plain'
  | 'too-many-learners'
  | 'too-many-operations'
  | 'too-many-requests'
  | 'unequal-clusters'
  | 'unequal-data'
  | 'unequal-files'
  | 'unequal-releases'
  | 'unequal-users'
  | 'unfit-file-system'
  | 'unknown-end'
  | 'unknown-flag'
  | 'unknown-name'
  | 'unopened-database'
  | 'unreached-peer'
  | 'unreadable-entry'
  | 'unreadable-members'
  | 'upgrade-left'
  | 'url-not-listed'
  | 'wal-mount';

export const troubles: Readonly<Record<TroubleId, Omit<Trouble, 'examples'>>> = {
  "address-of-one-node": {
    "told": "kubeadm gives the address of one node to the etcd of each",
    "why": "etcd does not start on the second one, which has another address.",
    "remedy": "Leave these settings out: kubeadm sets the address of each node itself.",
    "effect": "does-not-start"
  },
  "alarm-left": {
    "told": "the alarm NOSPACE is still raised, though there is room again",
    "why": "etcd never disarms an alarm by itself, and refuses every put until somebody does.",
    "remedy": "Run \"etcdctl alarm disarm\".",
    "effect": "no-writes",
    "check": "\"etcdctl alarm list\" has NOSPACE, and \"etcdctl endpoint status --cluster -w table\" has sizes well below the quota."
  },
  "auth-token": {
    "told": "it does not take its --auth-token",
    "why": "For \"jwt\" it needs sign-method, and a key that fits.",
    "remedy": "Write it as \"jwt,pub-key=FILE,priv-key=FILE,sign-method=RS256,ttl=10m\", with files that its user may read, or leave the flag out, which is \"simple\". All members need the same.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "problem loading JWT options",
        "problem loading JWT options: …",
        "invalid token option",
        "invalid token specific option, duplicated parameters (…): …",
        "invalid token specific option: …",
        "unknown token type",
        "unknown token type: …",
        "failed to create token provider",
        "failed to create token provider,err is …"
      ],
      "last-words": [
        "auth: invalid auth options",
        "auth: invalid auth signature method",
        "auth: invalid auth method",
        "auth: missing key data",
        "auth: public and private keys don't match"
      ]
    }
  },
  "auto-tls": {
    "told": "it could not make its own certificates, as --auto-tls and --peer-auto-tls ask",
    "why": "It writes them to the folder fixtures in its data directory.",
    "remedy": "The error says what failed. Its user must be able to write to the data directory, and --self-signed-cert-validity must be above 0.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "cannot cert file",
        "cannot create cert directory",
        "cannot generate ECDSA key",
        "cannot generate cert",
        "cannot generate random number",
        "cannot generate x509 certificate",
        "cannot key file"
      ],
      "last-words": [
        "failed to get client self-signed certs",
        "failed to get peer self-signed certs",
        "could not get certs",
        "failed to get self-signed certs for peer",
        "failed to initialize self-signed client cert",
        "proxy: could not initialize self-signed client certs"
      ]
    }
  },
  "away-peer": {
    "told": "another member did not answer, or a connection to it broke",
    "why": "It was stopped or restarted, or the network between them failed.",
    "remedy": "Look with \"etcdctl endpoint health --cluster\" whether all members run. If they do, look at the network.",
    "effect": "away",
    "log": {
      "tells": [
        "peer became inactive (message send to peer failed)",
        "lost TCP streaming connection with remote peer",
        "lost the TCP streaming connection with peer … (… reader)",
        "lost the TCP streaming connection with peer … (… writer)",
        "cannot get the version of member … (…)",
        "failed to get version",
        "failed to reach the peer URL",
        "failed to reach the peerURL(…) of member … (…)"
      ],
      "follows": [
        "failed to decode Raft message",
        "failed to find member … in cluster …",
        "failed to find remote peer in cluster",
        "failed to parse from … into ID (…)",
        "failed to parse path into ID",
        "failed to read Raft message",
        "failed to read raft message (…)",
        "failed to unmarshal Raft message",
        "failed to unmarshal raft message (…)",
        "unexpected Raft message type",
        "unexpected raft message type … on snapshot path",
        "failed to process Raft message",
        "failed to process raft message (…)",
        "failed to convert response",
        "failed to get downgrade enabled status",
        "failed to parse cluster version of remote member",
        "failed to read body of response",
        "failed to read out the response body from the peerURL(…) of member … (…)",
        "failed to unmarshal response",
        "failed to unmarshal the response body got from the peerURL(…) of member … (…)",
        "failed to parse server version of remote member",
        "health check for peer … could not connect: …",
        "failed to dial … on … (…)",
        "failed to read … on … (…)",
        "failed to write … on … (…)",
        "failed to heartbeat … on … (…)",
        "failed to post … on … (…)",
        "failed to decode raft message (…)"
      ]
    }
  },
  "broken-data": {
    "told": "it cannot read its own data",
    "why": "A power cut, a full disk or a failing one damages the files that were written last.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its own data",
    "run": {
      "says": "{who} cannot read its own data",
      "remedy": "Look with `dmesg` for errors of the disk."
    }
  },
  "certificate-ca": {
    "told": "a certificate is of a CA that the other side does not know",
    "why": "Each side takes only certificates that its --trusted-ca-file or --cacert has signed.",
    "remedy": "Give all members and clients the same --trusted-ca-file, and certificates of that CA. \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "check": "\"openssl verify -CAfile CA-FILE FILE\" says whether this CA has signed it.",
    "says": "{whose} was refused, because it is of a CA that the other side does not know[: {error}]",
    "cause": "certificate",
    "error": [
      "unknown authority",
      "unknown certificate authority"
    ]
  },
  "certificate-ends": {
    "told": "a certificate ends soon",
    "why": "From its last day on, members and clients refuse each other.",
    "remedy": "Renew it (\"kubeadm certs renew all\" with kubeadm), and restart one member after the other.",
    "effect": "later",
    "check": "\"openssl x509 -noout -dates -in FILE\" has the date."
  },
  "certificate-file": {
    "told": "it cannot use a file of its certificate or key {what}",
    "why": "With TLS it reads the certificate, its key and the CA before it starts.",
    "remedy": "Check that the file is there, that its user may read it, and that the key belongs to the certificate.",
    "effect": "does-not-start",
    "log": {
      "tells": [
        "failed to create client certificate",
        "failed to create peer certificate",
        "failed to find client cert files",
        "failed to find peer cert files"
      ],
      "last-words": [
        "open {what.pem}: no such file or directory",
        "open {what.crt}: no such file or directory",
        "open {what.key}: no such file or directory",
        "open {what.cert}: no such file or directory",
        "open {what.pem}: permission denied",
        "open {what.crt}: permission denied",
        "open {what.key}: permission denied",
        "open {what.cert}: permission denied",
        "private key does not match public key",
        "failed to find any PEM",
        "failed to parse certificate",
        "failed to parse private key",
        "KeyFile and CertFile must both",
        "x509: malformed",
        "x509: negative"
      ],
      "only-at-end": true
    }
  },
  "certificate-name": {
    "told": "a certificate does not name the address by which its owner is called",
    "why": "A certificate counts for the names and IP addresses that stand in it (subjectAltName), and for no others.",
    "remedy": "Make a new one that names all addresses and host names of this member (subjectAltName), for clients and for peers. \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "check": "\"openssl x509 -noout -ext subjectAltName -in FILE\" lists the names and addresses in it.",
    "says": "{whose} was refused, because it does not name the address by which it is called[: {error}]",
    "cause": "certificate",
    "error": [
      "doesn't contain any IP SANs",
      "not valid for any names",
      "certificate is valid for …, not",
      "does not match any of DNSNames"
    ]
  },
  "certificate-time": {
    "told": "a certificate has expired, or is not valid yet",
    "why": "Certificates end after a time, those of kubeadm after a year. A clock that is wrong has the same effect.",
    "remedy": "Renew it (\"kubeadm certs renew all\" with kubeadm), and restart what uses it. Compare the clock of the machine, too. \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "check": "\"openssl x509 -noout -dates -in FILE\" has both dates, and \"date\" the clock.",
    "says": "{whose} was refused, because it has expired, or is not valid yet[: {error}]",
    "cause": "certificate",
    "error": [
      "certificate has expired",
      "expired certificate",
      "not yet valid"
    ]
  },
  "certificate-use": {
    "told": "a certificate is not made for this use",
    "why": "A certificate says whether it is for a server, for a client, or for both.",
    "remedy": "A member calls the others too: its peer certificate needs both serverAuth and clientAuth. \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "check": "\"openssl x509 -noout -ext extendedKeyUsage -in FILE\" lists what it is for.",
    "says": "{whose} was refused, because it is not made for this use[: {error}]",
    "cause": "certificate",
    "error": [
      "incompatible key usage"
    ]
  },
  "certificate": {
    "told": "a certificate was refused",
    "why": "With TLS both sides check the certificate of the other one.",
    "remedy": "Replace it by one that the others accept. \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "check": "Look at the log of the other side for the same time: it says what it does not like.",
    "says": "{whose} was refused[: {error}]",
    "error": [
      "bad certificate"
    ]
  },
  "cipher-suites": {
    "told": "its listener was closed at once, most often because --cipher-suites has none that HTTP/2 requires",
    "why": "HTTP/2 requires ECDHE with AES_128_GCM_SHA256. Without it etcd starts, cannot serve, and ends, and its last words do not say why.",
    "remedy": "Add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 to --cipher-suites, for an ECDSA key TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, or leave the flag out.",
    "effect": "ends",
    "check": "\"bench check --config FILE\" looks at the cipher suites, or look for --cipher-suites in its settings.",
    "log": {
      "last-words": [
        "http2: TLSConfig.CipherSuites is missing an HTTP/2-required",
        "listener failed: accept tcp …: use of closed network connection",
        "accept tcp …: use of closed network connection"
      ],
      "only-at-end": true
    }
  },
  "clock-or-network": {
    "told": "its clock is a little ahead of that of another member, or the network between them is very slow",
    "why": "etcd compares clocks by a question over the network, and takes both ways for equally long.",
    "remedy": "Let all members take their time from the same servers (chrony, systemd-timesyncd). If they do, look at the network with \"ping\".",
    "effect": "later",
    "check": "Compare \"chronyc tracking\" or \"timedatectl\" on both machines, and run \"ping\" between them.",
    "says": "the clock of {who} was {time} ahead of that of {peer}, or answers from there took twice as long",
    "cause": "clocks"
  },
  "clocks": {
    "told": "its clock is ahead of that of another member",
    "why": "etcd works all the same, but leases, certificates and the times in logs differ.",
    "remedy": "Let all members take their time from the same servers (chrony, systemd-timesyncd).",
    "effect": "later",
    "check": "Compare \"chronyc tracking\" or \"timedatectl\" on both machines.",
    "says": "the clock of {who} was {time} ahead of that of {peer}",
    "log": {
      "tells": [
        "prober found high clock drift",
        "the clock difference against peer … is too high [… > …]"
      ]
    }
  },
  "clusters-of-one": {
    "told": "several replicas are started without --initial-cluster, each as a cluster of its own",
    "why": "What a client writes to one of them, the others do not have.",
    "remedy": "Give all the same --initial-cluster, with each of them in it.",
    "effect": "wrong-data"
  },
  "compacted-revision": {
    "told": "a client asked for a revision that etcd has no more",
    "why": "Compactions remove old revisions. A client that was away for longer than the time between two of them cannot go on where it was.",
    "remedy": "The client has to read its keys anew, and watch from that revision on. kube-apiserver and its clients do so by themselves. If it happens all the time, compact less often (--auto-compaction-retention).",
    "effect": "none",
    "error": [
      "required revision has been compacted",
      "too old resource version"
    ]
  },
  "compaction-failed": {
    "told": "its automatic compaction failed, so its database grows",
    "why": "A compaction is a write, and needs a leader.",
    "remedy": "It tries again by itself. If that fails too, look whether there is a leader (\"etcdctl endpoint status --cluster\"), and compact by hand: \"etcdctl compact REVISION\".",
    "effect": "later",
    "log": {
      "tells": [
        "failed auto periodic compaction",
        "failed auto revision compaction",
        "Failed compaction"
      ],
      "follows": [
        "compaction encountered error"
      ]
    }
  },
  "cpu-or-disk": {
    "told": "it is short of CPU, or its disk is slow",
    "why": "A leader sends its heartbeats late if it gets no CPU, and if it waits for its disk. etcd tells only of syncs that take a second.",
    "remedy": "\"bench check --endpoints ...\" tells them apart. Then give etcd more CPU, or a disk of its own, or move other programs away.",
    "effect": "slow",
    "check": "\"bench check --endpoints ...\" has the time of its syncs, and the CPU that it uses.",
    "says": "{who} was short of CPU, or had a slow disk: its heartbeats were [up to {time} ]late, and {syncs} sync took a second",
    "cause": "cpu"
  },
  "cpu-quota": {
    "told": "a quota holds its CPU back",
    "why": "When its share of 100 ms is used up, etcd stands still until the next 100 ms, and heartbeats are late.",
    "remedy": "Raise CPUQuota= in the systemd unit, or limits.cpu of the container; requests.cpu alone does no harm.",
    "effect": "slow"
  },
  "cpu": {
    "told": "it is short of CPU",
    "why": "A leader that gets no CPU in time sends its heartbeats late.",
    "remedy": "Give etcd more CPU, or move other programs away. A disk that needs some tenths of a second for a sync looks the same: \"bench check\" on that machine tells them apart.",
    "effect": "slow",
    "says": "{who} was short of CPU: its heartbeats were [up to {time} ]late, and {syncs} sync took a second"
  },
  "crash": {
    "told": "it crashed",
    "why": "Go ends a program at once when it meets a state that it cannot go on from.",
    "remedy": "Look at the lines before the crash, and at the issues of this release of etcd.",
    "effect": "ends",
    "says": "{who} crashed",
    "run": {
      "says": "{who} crashed",
      "remedy": "Look at the lines before the crash in the log, and at the issues of this release."
    }
  },
  "cut-off": {
    "told": "it ran, and was cut off from the others",
    "why": "A member that hears nothing of the leader for as long as the election timeout counts it as lost.",
    "remedy": "Look at the network and the firewalls between the members at that time; \"bench run timeouts\" finds timeouts for a slow one.",
    "effect": "away",
    "says": "{who} ran, and was cut off from the others[ for about {time}]: the network was down, or slower than the election timeout"
  },
  "damaged-backup": {
    "told": "its newest backup is not whole",
    "why": "etcd refuses a snapshot whose sha256 does not fit. It takes one with damaged pages, and then keys are missing.",
    "remedy": "Save another one, keep the one before it, and look at what saved and copied this file.",
    "effect": "later",
    "check": "\"bench check --backup FILE\" reads all of it."
  },
  "damaged-database": {
    "told": "its database file member/snap/db is damaged, as a power cut or a failing disk leaves it",
    "why": "etcd checks the pages of its database when it reads them, and ends when one cannot be right.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member, keep a copy of its data, and restore your latest backup: \"bench fix restore FILE\".",
    "effect": "wrong-data",
    "says": "{who} could not read its own data: {told}",
    "cause": "broken-data",
    "log": {
      "follows": [
        "Opening bbolt db (…) failed: …",
        "both meta pages are invalid, meta0: …, meta1: …",
        "failed to get db file's stats (…): …",
        "failed to get page size from db file (…): …",
        "failed to initialize db file (…): …",
        "failed to map db file (…): …",
        "failed to open db file (…): …"
      ],
      "last-words": [
        "freepages:",
        "page … already freed",
        "page …: multiple references",
        "cannot free page",
        "invalid freelist page",
        "failed to get all reachable pages",
        "invalid database",
        "Page expected to be",
        "unexpected page type",
        "invalid page type",
        "file size too small",
        "cursor.… mismatch",
        "unexpected fault address",
        "fatal error: fault",
        "db…: checksum error",
        "db…: version mismatch",
        "backend…: checksum error",
        "backend…: version mismatch",
        "not allow nil root",
        "failed to unmarshal role struct",
        "failed to unmarshal user struct",
        "bolt.DB.meta(): invalid meta pages",
        "invalid page allocation",
        "pgids not sorted",
        "invalid childAt(…) on a leaf node",
        "inline bucket non-zero page access(2): … != 0",
        "misplaced bucket header: … ->",
        "unexpected bucket header flag",
        "leading element count … overflows int",
        "detected duplicated free page ID: … in existing f.ids",
        "detected overlapped free page ID: … between ids: … and existing f.ids",
        "Detected mismatch, f.freemaps: …, f.backwardMap",
        "Detected mismatch, f.freemaps: …, f.forwardMap",
        "detected duplicated free ID: … in ids",
        "detected duplicated free page ID: … in f.backwardMap",
        "detected duplicated free page ID: … in f.forwardMap",
        "detected duplicated free page ID: … in f.freemaps",
        "detected overlapped free page ID: … between ids: … and existing f.freemaps",
        "pgId (…) above high water mark",
        "assertion failed: The page ID (…) isn't 0 for an inline bucket",
        "assertion failed: can't get freelist page IDs from a non-freelist page",
        "assertion failed: can't get freelist page count from a non-freelist page",
        "assertion failed: page …: has unexpected type/flags",
        "assertion failed: freePagesCount (…) is out of sync with free pages map",
        "failed to recover v3 backend from snapshot",
        "failed to open snapshot backend",
        "failed to restore alarm store",
        "failed to restore mvcc store",
        "recovering backend from snapshot error",
        "restore KV error",
        "restore alarms error",
        "cannot open database at … (invalid database)",
        "cannot open database at … (checksum error)",
        "cannot open database at … (version mismatch)",
        "cannot open database at … (file size too small",
        "failed to open database: checksum error",
        "failed to open database: version mismatch",
        "bucket … does not exist",
        "cannot unmarshal confState json retrieved from the backend",
        "range cannot find rev",
        "cannot unmarshal event",
        "unexpected panic during defrag",
        "failed to find a bucket",
        "failed to recover store from backend",
        "invalid revision length",
        "invalid separator in bucket key:",
        "failed to unmarshal mvccpb.KeyValue",
        "failed to unmarshal 'authpb.Role'",
        "failed to get users",
        "failed to unmarshal 'authpb.User'",
        "unexpected number of key: … when getting cluster version from backend",
        "failed to unmarshal lease proto item",
        "lease ID must be 8-byte",
        "couldn't read members from backend",
        "failed to parse member id from key",
        "failed to unmarshal downgrade information",
        "unexpected number of keys when getting cluster version from backend",
        "unexpected version format of the downgrade target version from backend",
        "range failed to find revision pair"
      ],
      "only-at-end": true
    }
  },
  "damaged-log": {
    "told": "its write-ahead log in member/wal is damaged, as a power cut or a failing disk leaves it",
    "why": "Each entry of the log has a checksum. etcd mends an end that is cut off by itself, but no damage before the end.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its own data: {told}",
    "cause": "broken-data",
    "log": {
      "follows": [
        "failed to copy",
        "failed to create backup file",
        "failed to fsync",
        "failed to read file",
        "failed to repair",
        "failed to truncate",
        "could not repair error (…)",
        "could not repair …, failed to copy file",
        "could not repair …, failed to create backup file",
        "could not repair …, failed to read file",
        "could not repair …, failed to sync file",
        "could not repair …, failed to truncate file"
      ],
      "last-words": [
        "crc mismatch",
        "max entry size limit exceeded",
        "read wal error",
        "failed to read WAL",
        "failed to find WAL",
        "failed to open WAL",
        "failed to repair WAL",
        "wal: file not found",
        "wal: slice bounds",
        "wal: conflicting metadata",
        "wal: snapshot mismatch",
        "wal: snapshot not found",
        "wal: unexpected EOF",
        "walpb:",
        "snap: corrupted",
        "snap: snapshot file is corrupted",
        "snap: empty snapshot",
        "snap: no available snapshot",
        "slice bounds out of range…wal",
        "slice bounds out of range…entries",
        "proto: wrong wireType",
        "proto: illegal tag",
        "unmarshal …failed",
        "WAL error (…) cannot be repaired",
        "open wal error",
        "failed to parse WAL file name",
        "failed to parse WAL name",
        "parse correct name should never fail",
        "bad wal name",
        "wal: file sequence numbers",
        "unexpected block type",
        "wal: decoder not found"
      ],
      "only-at-end": true
    }
  },
  "damaged-snapshot": {
    "told": "it cannot read a snapshot in member/snap that it needs",
    "why": "A power cut, a full disk or a failing one damages files that were written last.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "failed to recover from snapshot",
        "failed to restore v2 store",
        "recovered store from snapshot error",
        "recovery store error"
      ],
      "only-at-end": true
    }
  },
  "data-locked": {
    "told": "another process uses its data directory",
    "why": "etcd locks its database file, because two processes that write to it would destroy it.",
    "remedy": "Look for another etcd with the same --data-dir, and stop one of them. Remove no lock file.",
    "effect": "does-not-start",
    "check": "\"fuser -v DATA-DIR/member/snap/db\" names the process that has it.",
    "log": {
      "tells": [
        "another etcd process is using \"…\" and holds the file lock, or loading backend file is taking >10 seconds",
        "db file is flocked by another process, or taking too long"
      ],
      "follows": [
        "waiting for it to exit before starting...",
        "failed to lock db file (…), readonly: …, error: …"
      ],
      "last-words": [
        "resource temporarily unavailable",
        "cannot allocate the lock",
        "file already locked"
      ]
    }
  },
  "data-permission": {
    "told": "it may not use its data directory, which must belong to its user and, since 3.4.10, be open to nobody else",
    "why": "The data have all keys of the cluster, with the secrets in them.",
    "remedy": "As root, give it to the user that etcd runs as (\"chown -R\"), and set \"chmod 700\" on the data directory alone.",
    "effect": "does-not-start",
    "check": "\"ls -ld DATA-DIR\" must show drwx------ and the user that etcd runs as.",
    "run": {
      "says": "{who} may not use its files or ports",
      "remedy": "Let the user who runs bench write to the folder of the data, or name another folder with --out."
    },
    "log": {
      "last-words": [
        "cannot access data directory",
        "cannot write to data directory",
        "cannot stat data directory",
        "without desired file permission",
        "mkdir …: permission denied",
        "/etcd…: permission denied",
        "/member…: permission denied",
        "/data…: permission denied",
        "error listing data dir",
        "failed to list data directory",
        "cannot write to WAL directory",
        "cannot write to member directory",
        "cannot access member directory"
      ],
      "only-at-end": true
    }
  },
  "defragmentation-failed": {
    "told": "its defragmentation failed, and its database is as large as before",
    "why": "A defragmentation writes a new file, which needs room for a second database.",
    "remedy": "Do not retry until you have fixed the logged error. Check the free disk space with \"df -h\": defragmentation needs room for a copy of the data in use. Then run \"bench fix defrag\".",
    "effect": "later",
    "log": {
      "tells": [
        "failed to defragment",
        "failed to defragment the storage backend (…)"
      ],
      "follows": [
        "failed to remove db.tmp after defragmentation completed",
        "failed to remove temporary file"
      ]
    }
  },
  "defragmentation": {
    "told": "it was defragmented, and answered nothing meanwhile",
    "why": "A defragmentation copies the whole database, and everything else waits for it.",
    "remedy": "Defragmentation blocks the member, so avoid it unless it frees a lot of space. \"bench fix defrag\" checks that first, and takes one member at a time, the leader last.",
    "effect": "slow",
    "says": "{who} {was} defragmented, and answered nothing for {time}"
  },
  "different-data": {
    "told": "it has other data than the other members, and does not start with them",
    "why": "It compares them before it serves, because of --experimental-initial-corrupt-check or the feature gate InitialCorruptCheck.",
    "remedy": "Compare \"etcdctl endpoint hashkv --cluster\" on the others. If they agree, \"bench fix replace\" gives this one their data. Logs do not say who has the newest writes: copy its data directory and, if it has one, its --wal-dir before, and empty nothing.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "checkInitialHashKV failed",
        "compact revision from follower must be less than or equal to leader's",
        "compact revision … from member …, expected at most …",
        "hash … at revision … from member …, expected hash …",
        "mismatched hashes … and … for revision …",
        "revision from follower must be less than or equal to leader's",
        "revision … from member …, expected at most …",
        "Detected compaction hash mismatch",
        "Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the memberID as 0",
        "failed compaction hash check",
        "found different hash values from remote peer",
        "found hash mismatch",
        "same compact revision then hashes must match",
        "…'s hash … != …'s hash … (revision …, peer revision …, compact revision …)"
      ],
      "last-words": [
        "found data inconsistency with peers"
      ]
    }
  },
  "discovery-used": {
    "told": "its discovery token was used before, and its data directory has no member",
    "why": "A token is for the first start of one cluster. The service knows this member already.",
    "remedy": "If it has run before, look for its old data directory, and start it with that. For a new cluster take a new token.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "But etcd could not find valid cluster configuration in the given data dir (…).",
        "but could not find valid cluster configuration",
        "cURL the discovery token URL for details",
        "check data dir if previous bootstrap succeeded",
        "do not reuse discovery token; generate a new one to bootstrap a cluster",
        "failed to bootstrap; discovery token was already used",
        "member \"…\" has previously registered with discovery service token (…).",
        "member has been registered with discovery service",
        "member with duplicated name has already been registered",
        "member with duplicated name has registered with discovery service token(…).",
        "or use a new discovery token if previous bootstrap failed",
        "please check (cURL) the discovery token for more information.",
        "please do not reuse the discovery token and generate a new one to bootstrap the cluster."
      ],
      "last-words": [
        "previously registered with discovery service token",
        "discovery token … was used, but failed"
      ],
      "only-at-end": true
    }
  },
  "discovery": {
    "told": "the discovery service did not give it a cluster",
    "why": "Members of a new cluster can find each other by a service at an address that all know (--discovery).",
    "remedy": "Take a new discovery token for each cluster, or list the members in --initial-cluster instead.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "--discovery flag is not set",
        "V2 discovery settings (i.e., --discovery) or v3 discovery settings (i.e., --discovery-token, --discovery-endpoints) are not set",
        "V3 discovery settings (i.e., --discovery-token, --discovery-endpoints) are not set",
        "discovery cluster is full, falling back to proxy",
        "error while waiting for peers",
        "failed to get from discovery server",
        "discovery failed to get cluster",
        "discovery failed to join cluster",
        "failed to get cluster members from discovery service",
        "failed to get cluster size from discovery service",
        "failed to register members itself to the discovery service",
        "retry connecting to discovery service"
      ],
      "last-words": [
        "discovery service",
        "discovery:",
        "discovery token",
        "discovery cluster"
      ]
    }
  },
  "disk-failed": {
    "told": "its disk failed",
    "why": "etcd ends when it cannot save a write.",
    "remedy": "Look with \"dmesg\" for the errors of that disk. If it is broken, \"bench fix replace\" brings the member back on another one.",
    "effect": "ends",
    "check": "\"dmesg\" has errors of that disk.",
    "says": "{who} ended because its disk failed",
    "run": {
      "says": "the disk of {who} fails",
      "remedy": "Look with `dmesg` for errors of the disk, and replace it."
    }
  },
  "disk-full": {
    "told": "its disk is full",
    "why": "etcd ends when it cannot save a write.",
    "remedy": "Enlarge the volume or remove unrelated files, then start etcd. In the data directory, delete only member/snap/db.tmp.* files, which a failed defragmentation leaves behind. Never delete WAL files.",
    "effect": "ends",
    "check": "\"df -h\" and \"df -i\" of its data directory show no room.",
    "says": "{who} ended because its disk was full",
    "run": {
      "says": "the disk of {who} is full",
      "remedy": "Make room on the disk of the data, or name a folder on another disk with --out."
    }
  },
  "disk-write": {
    "told": "it could not write to its disk",
    "why": "etcd ends when it cannot save a write: it would lose it otherwise.",
    "remedy": "The error behind the message says why: look at the room (\"df -h\" and \"df -i\"), at the rights of its user, and at \"dmesg\" for errors of that disk. Then start it again: its data are as they were after the last write that it confirmed.",
    "effect": "ends",
    "run": {
      "says": "the file system of {who} takes no writes",
      "remedy": "Look with `dmesg` why the kernel made the file system read-only: a broken disk, most of the time."
    },
    "log": {
      "follows": [
        "Creating bucket \"…\" failed: …",
        "Creating bucket if not exist \"…\" failed: …",
        "Deleting bucket \"…\" failed: …",
        "Deleting key \"…\" failed: …",
        "Putting key \"…\" failed: …",
        "Starting a new transaction [writable: …] failed: …",
        "[GOOS: …, GOARCH: …] maximum db size reached, minSize: … (allocSize: …), db.MaxSize: …",
        "[GOOS: …, GOARCH: …] maximum db size reached, size: …, db.MaxSize: …",
        "[GOOS: …, GOARCH: …] mmap failed, size: …, error: …",
        "[GOOS: …, GOARCH: …] munmap failed, db.datasz: …, error: …",
        "[GOOS: …, GOARCH: …] syncing bbolt db (…) failed: …",
        "[GOOS: …, GOARCH: …] syncing file failed, db.datasz: …, error: …",
        "[GOOS: …, GOARCH: …] truncating file failed, size: …, db.datasz: …, error: …",
        "getting file size failed: …",
        "getting map size failed: …",
        "starting readwrite transaction failed: …",
        "writeAt failed: …",
        "Committing transaction failed: …",
        "[GOOS: …, GOARCH: …] fdatasync failed: …",
        "allocating failed, txid: …, count: …, error: …",
        "committing freelist failed: …",
        "failed to close the file (…): …",
        "growing db size failed, pgid: …, pagesize: …, error: …",
        "spilling data onto dirty pages failed: …",
        "writeAt failed, offset: …: …",
        "writeAt failed, pgid: …, pageSize: …, error: …",
        "writeMeta failed: …",
        "writing data failed: …",
        "failed to remove file",
        "failed to unlock/close",
        "failed to remove a broken snap file",
        "failed to remove broken snapshot file …",
        "failed to write a snap file",
        "error unlocking … when purging file (…)",
        "failed to remove file, path: …, error: …",
        "failed to preallocate space when creating a new WAL",
        "failed to create a temporary WAL directory",
        "failed to flock an initial WAL file",
        "failed to fsync the parent data directory file",
        "failed to open the parent data directory",
        "failed to preallocate an initial WAL file",
        "failed to rename the temporary WAL directory",
        "failed to seek an initial WAL file",
        "failed to allocate space when creating new wal file (…)"
      ],
      "last-words": [
        "failed to create WAL",
        "failed to save hard state and entries",
        "create wal error",
        "failed to close Raft storage",
        "failed to release Raft wal",
        "failed to save Raft hard state and entries",
        "failed to save Raft snapshot",
        "failed to save state and entries error",
        "failed to sync Raft snapshot",
        "raft close storage error",
        "create snapshot directory error",
        "failed to close old backend",
        "failed to create snapshot",
        "failed to purge snap db file",
        "failed to purge snap file",
        "failed to purge wal file",
        "failed to release wal",
        "failed to get snapshot from Raft storage",
        "failed to save snapshot",
        "get snapshot from raft storage error",
        "save snapshot error",
        "failed to save v2 store data",
        "store save should never fail",
        "cannot begin tx",
        "cannot close database",
        "cannot rename database",
        "failed to remove db.tmp after defragmentation completed",
        "cannot commit tx",
        "cannot create bucket",
        "cannot delete key from bucket",
        "cannot put key into bucket",
        "cannot rollback tx",
        "failed to begin tx",
        "failed to close database",
        "failed to close tmp database",
        "failed to rename tmp database",
        "failed to commit tx",
        "failed to create a bucket",
        "failed to delete a bucket",
        "failed to delete a key",
        "failed to rollback tx",
        "failed to write to a bucket",
        "failed to close WAL during cleanup",
        "failed to close WAL during reopen",
        "failed to rename WAL during cleanup"
      ]
    }
  },
  "dns-discovery": {
    "told": "DNS does not name the members of its cluster, or not this one",
    "why": "With --discovery-srv it asks DNS for the service records _etcd-server-ssl._tcp and _etcd-server._tcp of that domain.",
    "remedy": "Look with \"dig SRV _etcd-server-ssl._tcp.DOMAIN\" on that machine: each member needs a record, and its host name must be the one in --initial-advertise-peer-urls.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "couldn't resolve during SRV discovery (…)",
        "failed to resolve during SRV discovery"
      ],
      "last-words": [
        "cannot find local etcd member … in SRV records",
        "error querying DNS SRV records"
      ]
    }
  },
  "downgrade-left": {
    "told": "a downgrade is switched on and not finished",
    "why": "The cluster keeps to the older release in what it offers and in how it stores data.",
    "remedy": "Finish it, one member after the other. If nobody is at it, switch it off before you restart anything: \"bench check --endpoints ...\" prints the command.",
    "effect": "later"
  },
  "downgrade-refused": {
    "told": "a downgrade was refused",
    "why": "It goes to the minor release before, and only when all members have the same release.",
    "remedy": "Look with \"etcdctl endpoint status --cluster -w table\" at all releases, and with \"etcdctl downgrade validate VERSION\" at what etcd says. \"etcdctl downgrade cancel\" ends one that was begun.",
    "effect": "later",
    "error": [
      "etcdserver: invalid downgrade target version",
      "etcdserver: cluster has a downgrade job in progress"
    ],
    "log": {
      "tells": [
        "reject downgrade request",
        "Cannot downgrade from cluster-version to downgrade-target",
        "Cannot downgrade from minimal-server-version to downgrade-target"
      ]
    }
  },
  "dropped-messages": {
    "told": "it had more to send to another member, or to take from it, than the network or that member could do",
    "why": "etcd drops what does not fit into its buffers, and sends it again later.",
    "remedy": "Look whether that member runs, and at the bandwidth and the losses between the two (\"ping\", \"iperf3\").",
    "effect": "slow",
    "log": {
      "tells": [
        "dropped internal Raft message since sending buffer is full",
        "dropped Raft message since sending buffer is full (overloaded network)",
        "dropped internal Raft message since sending buffer is full (overloaded network)",
        "dropped Raft message since receiving buffer is full (overloaded network)",
        "dropped internal Raft message since receiving buffer is full (overloaded network)",
        "dropped internal raft message to … since … sending buffer is full (bad/overloaded network)",
        "dropped internal raft message to … since sending buffer is full (bad/overloaded network)",
        "dropped internal raft message from … since receiving buffer is full (overloaded network)"
      ]
    }
  },
  "election-timeout": {
    "told": "its --election-timeout does not fit its --heartbeat-interval",
    "why": "Followers that miss a few heartbeats must not elect another leader. etcd wants room for five.",
    "remedy": "Make it ten times the heartbeat interval, and at most 50 s.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "--election-timeout[…] should be at least",
        "--election-timeout[…] is too long",
        "election timeout … too"
      ],
      "only-at-end": true
    }
  },
  "elections": {
    "told": "its leader changes again and again",
    "why": "Nothing is written during an election, for about one election timeout.",
    "remedy": "Find what delays heartbeats: the disk, the CPU or the network. All members need the same --heartbeat-interval and --election-timeout.",
    "effect": "slow",
    "check": "The metric etcd_server_leader_changes_seen_total grows, and \"bench check --log\" says what came before each election."
  },
  "equal-names": {
    "told": "two members have the same name",
    "why": "etcd asks for a member by its name while it starts, and each must have its own.",
    "remedy": "Give each member another --name, and write these names in --initial-cluster: its place in the cluster and its data stay the same.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "two member with same name found",
        "two members with the given name \"…\" exist"
      ],
      "only-at-end": true
    }
  },
  "etcd-bug": {
    "told": "it came into a state that must not be, by a fault of etcd or a damaged file",
    "why": "etcd checks itself, and ends before a wrong state can reach the data.",
    "remedy": "Keep this log, and start it again: most often it goes on. If it ends so again, copy its data directory and, if it has one, its --wal-dir, and start it with the newest patch release of the same minor release. Empty nothing. The issues of etcd may have the same words.",
    "effect": "ends",
    "log": {
      "tells": [
        "error occurred during starting a new node: …",
        "verification of persisted state failed",
        "unknown auth type",
        "unknown auth type: …",
        "token … is already used",
        "check fail: …",
        "flag … is not supported",
        "Unknown V2DeprecationEnum: …",
        "unexpected error setting up discovery-fallback flag: …",
        "unexpected error setting up listen-metrics-urls: …",
        "unexpected error setting up proxyFlag: …",
        "unhandled dir type …",
        "unexpected error (…) when getting cluster version from store",
        "unhandled stream type",
        "unhandled stream type …",
        "unknown stream type",
        "failed NewURLs",
        "transport stopped",
        "STUB: lease handler",
        "STUB: raft handler",
        "STUB",
        "not implemented",
        "not implemented apply",
        "close backend error: …",
        "empty confstate",
        "failed to compact",
        "failed to configure",
        "json marshal error: …",
        "unexpected RLock",
        "unexpected RUnlock",
        "unknown color …",
        "feature \"…\" is not registered in FeatureGate \"…\"",
        "assertion failed: invalid pageBytes (…) value, it must be greater than 0",
        "unknown level \"…\"",
        "marshal should never fail (…)",
        "execute job failed",
        "dup id …",
        "index, …, is out of range […]",
        "invalid slice … > …",
        "empty entry was dropped",
        "need non-empty snapshot",
        "unknown transition: …",
        "unexpected error: …",
        "unexpected state",
        "unexpected DeleteRange",
        "unexpected Put",
        "unexpected cost",
        "unhandled",
        "Verification failed",
        "unreachable",
        "assertion failed: …"
      ],
      "last-words": [
        "unexpected error during txn",
        "unexpected error from lease Attach",
        "failed to assign already-used simple token to a user",
        "failed to marshal role struct (name",
        "failed to marshal user struct (name",
        "mergepgids bad len … < … +",
        "free: freed page (…) was allocated by the same transaction",
        "rollback: freed page (…) was allocated by the same transaction",
        "mlock is supported only on UNIX systems",
        "munlock is supported only on UNIX systems",
        "inode overflow: … (pgid=",
        "put: zero-length new key",
        "put: zero-length old key",
        "unknown log level:",
        "unknown directory type",
        "Health check: … not registered",
        "failed to marshal HTTPError",
        "cannot marshal versions to json",
        "ConfChange type should be either AddNode, RemoveNode or UpdateNode",
        "failed to delete member from backend",
        "failed to get members from store",
        "failed to get removed members from store",
        "failed to save member to backend",
        "failed to unmarshal confChangeContext",
        "get storeMembers should never fail",
        "get storeRemovedMembers should never fail",
        "unknown ConfChange type",
        "unmarshal confChangeContext should never fail",
        "member should always have some peer url",
        "create raftAttributes should never fail",
        "create removedMember should never fail",
        "delete member should never fail",
        "marshal raftAttributes should never fail",
        "save cluster version should never fail",
        "unexpected parse member id error",
        "update raftAttributes should never fail",
        "failed to create removedMember",
        "failed to delete member from store",
        "failed to get cluster version from store",
        "failed to marshal attributes",
        "failed to marshal raftAttributes",
        "failed to save cluster version to store",
        "failed to save member to store",
        "failed to update attributes",
        "failed to update raftAttributes",
        "store has membership info",
        "encode message error",
        "failed to encode message",
        "newURLs … should never fail",
        "unexpected removal of unknown peer",
        "unexpected removal of unknown remote peer",
        "unexpected new request error",
        "marshal HTTPError should never fail",
        "unexpected nil resp.Header",
        "unexpected nil gRPC health server",
        "unexpected watchId: …, wanted: …, since both 'Canceled' and 'Created' are true",
        "unimplemented alarm activation",
        "Apply, could not find a header",
        "unsupported bootstrap config",
        "failed to save v2 store",
        "proto: unexpected type … in oneof",
        "ConfChange Type should be either ConfChangeAddNode or ConfChangeRemoveNode!",
        "cannot create raft logger",
        "marshal member should never fail",
        "applyEntryNormal, could not find a header",
        "configure trigger value should never be nil",
        "consistent_index(…) is older than snapshot index",
        "consistent_index(…) isn't equal to snapshot index",
        "entry type should be either EntryNormal or EntryConfChange",
        "failed to marshal JSON",
        "members in v2store doesn't match v3store",
        "got different member ID",
        "nodeID should always be equal to member ID",
        "unexpected compaction error",
        "unexpected create snapshot error",
        "unknown entry type; must be either EntryNormal or EntryConfChange",
        "unexpected sort target",
        "failed to get error from context",
        "store.index: unexpected delete failure during compaction",
        "store.keyindex: cannot restore non-empty keyIndex",
        "store.keyindex: put with unexpected smaller revision [… /",
        "store.keyindex: unexpected compact on empty keyIndex",
        "store.keyindex: unexpected get on empty keyIndex",
        "store.keyindex: unexpected tombstone on empty keyIndex",
        "cannot append mark to non normal revision bytes",
        "cannot append tombstone mark to non-normal revision bytes",
        "cannot tombstone an existing key",
        "cannot marshal event",
        "unexpected multiple revisions in notification",
        "new StringsValue should never fail",
        "new UniqueStringsValue should never fail",
        "new UniqueURLs should never fail",
        "new URLsValue should never fail",
        "schedule: schedule to stopped scheduler",
        "waitWithResponse.IsRegistered() shouldn't be called",
        "applying entry size (…-…)=… not positive",
        "storage must not be nil",
        "invalid unstable.slice … >",
        "no peers given; use RestartNode instead",
        "cannot specify both newRaft(peers, learners) and ConfState.(Voters, Learners)",
        "invalid transition [follower -> leader]",
        "invalid transition [leader -> candidate]",
        "invalid transition [leader -> pre-candidate]",
        "message should not be self-addressed when sending",
        "refused un-refusable auto-leaving ConfChangeV2",
        "term should be set when sending",
        "term should not be set when sending … (was",
        "term(…) must be valid, but got",
        "unable to restore config",
        "stepped empty MsgProp",
        "Advance must not be called when using AsyncStorageWrites",
        "two accepted Ready structs without call to Advance",
        "cannot find corresponding read state from pending map",
        "cannot add into a Full inflights",
        "sending append in unhandled state",
        "not a vote message",
        "do not use unsafeRange on non-keys bucket",
        "Broke the rule of monotonically increasing, existingMaxKey: …, currentKey",
        "Called inside of APPLY!",
        "Called outside of APPLY!",
        "Lock called outside of unit test!",
        "bucket … data mismatch write TXN: … read TXN: … diff",
        "failed to delete during compaction",
        "'compact' got an unexpected empty keyIndex",
        "'get' got an unexpected empty keyIndex",
        "'put' with an unexpected smaller revision",
        "'restore' got an unexpected non-empty generations",
        "'since' got an unexpected empty keyIndex",
        "'tombstone' got an unexpected empty keyIndex",
        "revision … shouldn't be less than the previous revision",
        "failed to marshal mvccpb.KeyValue",
        "failed to tombstone an existing key",
        "no lessor to attach lease",
        "no lessor to detach lease",
        "negative revision: main=… sub=",
        "Event.ModRevision(…) is less than the w.startRev(…) for watchID",
        "unexpected multiple revisions in watch notification",
        "watcher not victim but not in watch groups",
        "add watcher twice!",
        "could not remove watcher from interval tree",
        "removing missing watcher!",
        "watcher minimum revision … should not exceed current revision",
        "Cannot recover from revert error",
        "failed to marshal alarm member",
        "failed to marshal 'authpb.Role'",
        "update of consistent index not advancing: previous: … new",
        "Cannot marshal raftpb.ConfState",
        "failed to marshal lease proto item",
        "failed to marshal downgrade information",
        "failed to marshal member",
        "error updating attributes of unknown member",
        "failed to update; member unknown",
        "consistent_index isn't equal to snapshot index. details",
        "consistent_index is older than snapshot_index. details",
        "update of consistent index not advancing. details",
        "revision shouldn't be less than the previous revision. details",
        "Event.ModRevision is less than the w.startRev for watchID. details",
        "Broke the rule of monotonically increasing. details",
        "bucket data mismatch. details"
      ]
    }
  },
  "even-voters": {
    "told": "it has an even number of voters",
    "why": "They survive no more losses than one voter less does.",
    "remedy": "Run an odd number of voters.",
    "effect": "later"
  },
  "failed-probe": {
    "told": "it was restarted because it did not answer a liveness probe in time",
    "why": "The kubelet restarts a container whose probe fails several times. A restart helps no etcd that has a full quota or a slow disk.",
    "remedy": "Let the probe ask /livez, or /health?exclude=NOSPACE&serializable=true, and give it more time.",
    "effect": "ends",
    "says": "{who} was restarted because it did not answer a liveness probe in time",
    "log": {
      "outside": [
        "Container etcd failed {what} probe",
        "Container \"etcd\" failed {what} probe",
        "Liveness probe …failed…containerName=\"etcd",
        "Liveness probe …failed…containerName=etcd",
        "Startup probe …failed…containerName=\"etcd",
        "Startup probe …failed…containerName=etcd"
      ]
    }
  },
  "failed-reads": {
    "told": "a member answers its status, and no read",
    "why": "Clients that are connected to this member wait, or get errors, while its status looks healthy.",
    "remedy": "Look into the log of that member for the error that its clients get.",
    "effect": "away"
  },
  "far-apart": {
    "told": "a round trip between its members takes long",
    "why": "Every write waits for a round trip to a majority. With default timeouts, longer ones start elections.",
    "remedy": "Put the members closer together. If they have to be far apart, raise --heartbeat-interval above the round trip time and --election-timeout to ten times that.",
    "effect": "slow",
    "check": "Run \"ping\" between the two machines. If that is fast, one of the members is short of CPU."
  },
  "few-descriptors": {
    "told": "it has nearly no file descriptors left",
    "why": "Each connection needs one. Near its limit etcd takes no more of them.",
    "remedy": "Find who keeps so many connections (ss -tnp on that machine): a client needs one, and closes it when it ends. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart one member after the other.",
    "effect": "later",
    "check": "\"ls /proc/PID/fd | wc -l\" is near the limit in /proc/PID/limits.",
    "says": "{who} had nearly no file descriptors left: then new clients, and health checks, wait without an answer"
  },
  "first-snapshot": {
    "told": "a new member waits for its first snapshot",
    "why": "It answers no client, and acknowledges no write, but the majority that a write needs is counted with it.",
    "remedy": "Wait, and restart no other member meanwhile. The log of the new one says \"saved database snapshot\" when it has all.",
    "effect": "away"
  },
  "followers-apart": {
    "told": "two followers reach the leader, and not each other",
    "why": "When the leader stops, these two cannot elect one of them, and writes stop.",
    "remedy": "Look at the firewall and the routes between these two, for their peer ports in both directions. Do not restart the leader before.",
    "effect": "away"
  },
  "forced": {
    "told": "members were thrown out of the cluster, because another one was started with --force-new-cluster",
    "why": "That flag makes a new cluster of one member and its data. The others are no members of it, and may have newer writes.",
    "remedy": "Delete nothing: the removed members may have the newest writes. Stop all members, and for each one copy its data directory and, if it has one, its --wal-dir. Find out which side has the newest writes. Remove --force-new-cluster from the configuration. If the removed members have the newest writes, keep the forced member stopped, start the others with their data, and then replace the forced one.",
    "effect": "wrong-data",
    "says": "{who} {was} thrown out of the cluster: {by} was started with --force-new-cluster"
  },
  "former-members": {
    "told": "its database has another list of members than the cluster, and 3.6 takes that one",
    "why": "A restore with etcdctl 3.4, a forced start, or a promotion by 3.5.1 to 3.5.19 changed only the list that 3.5 reads.",
    "remedy": "Upgrade each member of 3.5 to 3.5.26 or a later 3.5 first, and restart each once more. Wait until all are healthy, and then go on to 3.6. If the cluster runs 3.6 already, take out each member that does not exist with \"etcdctl member remove ID\".",
    "effect": "later",
    "check": "\"bench check --endpoints ... --upgrade-to 3.6\" compares the stored list with the running one."
  },
  "fragmentation": {
    "told": "its database file is mostly unused",
    "why": "Unused space counts towards the quota, and every snapshot and backup copies it.",
    "remedy": "Run \"bench fix defrag\": it defragments one member at a time, the leader last. Each member blocks requests meanwhile. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, and no snapshot is being streamed.",
    "effect": "later"
  },
  "future-revision": {
    "told": "a client asked for a revision that does not exist yet",
    "why": "The cluster was restored from an older backup, or the client has talked to another cluster before.",
    "remedy": "Restart the client, so that it reads its keys anew. After a restore restart all of Kubernetes. \"etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted\" keeps revisions from going back.",
    "effect": "none",
    "error": [
      "required revision is a future revision"
    ]
  },
  "heavy-client": {
    "told": "one client reads very much, or has very many connections",
    "why": "It takes CPU, memory or connections of etcd that all other clients need.",
    "remedy": "Let it read once and then watch, and use one connection for all its requests.",
    "effect": "slow",
    "check": "\"bench check --endpoints local --traffic\" on the machine of a member names the client."
  },
  "heavy-writer": {
    "told": "most writes are of one key or prefix, and fill the quota or slow the disks",
    "why": "Less of these writes helps at once, and a faster disk or a larger quota only for a while.",
    "remedy": "Find out who writes there, and let it write less often, or only what has changed.",
    "effect": "slow",
    "check": "\"bench check --endpoints ... --traffic\" names the key or the prefix."
  },
  "hidden-from-api": {
    "told": "the etcd of a Kubernetes does not listen at 127.0.0.1",
    "why": "The API server on the same machine connects there, and does not start without it.",
    "remedy": "Add https://127.0.0.1:2379 to --listen-client-urls, with a comma.",
    "effect": "away"
  },
  "hidden-in-container": {
    "told": "it listens at localhost only, in a container that has one of its own",
    "why": "No client outside of the container can connect, nor can one through a port that is published.",
    "remedy": "Set --listen-client-urls to 0.0.0.0, and --advertise-client-urls to an address that clients reach.",
    "effect": "away"
  },
  "host-refused": {
    "told": "it refused HTTP requests because of the host name in them",
    "why": "Without TLS it answers only for the names in --host-whitelist, so that no web page can reach it through a name of its own.",
    "remedy": "Add the name that the caller uses to --host-whitelist, or use https.",
    "effect": "later",
    "log": {
      "tells": [
        "rejecting HTTP request from \"…\" to prevent DNS rebinding attacks",
        "rejecting HTTP request to prevent DNS rebinding attacks"
      ]
    }
  },
  "io-priority": {
    "told": "it has a low priority for the disk",
    "why": "Its log is written after everything else, and heartbeats wait for it.",
    "remedy": "Raise it for every thread, as root: \"ionice -p PID\" alone reaches one. In the systemd unit it is IOSchedulingClass=best-effort and IOSchedulingPriority=0.",
    "effect": "slow"
  },
  "k0s-join": {
    "told": "k0s could not join the etcd of the controllers that run already",
    "why": "A new controller asks one that runs to add it as a member. That one refused, or could not do it at that time.",
    "remedy": "Look at the log of k0s on the controller that the join token names, at the same time. Add controllers one after the other: etcd must be healthy before the next one comes.",
    "effect": "does-not-start",
    "log": {
      "outside": [
        "failed to sync etcd config: …when trying to join etcd cluster",
        "failed to sync etcd config"
      ]
    }
  },
  "k3s-join-unanswered": {
    "told": "k3s could not join the other servers: no answer came from their etcd at port 2379, as behind a firewall",
    "why": "A new server asks them for the list of members, and becomes one itself. It needs their ports 2379 and 2380. An etcd without a leader does not answer either.",
    "remedy": "Open both ports between all servers, both ways. If they are open, look at the log of k3s on the first server for the same time.",
    "effect": "does-not-start",
    "check": "\"nc -zv ADDRESS 2379\" from this machine to the first server, and 2380 both ways.",
    "log": {
      "outside": [
        "etcd cluster join failed: context deadline exceeded"
      ]
    }
  },
  "k3s-join": {
    "told": "k3s could not join the etcd of the servers that run already",
    "why": "A new server asks them for the list of members, and becomes one itself. Its last words say why that failed.",
    "remedy": "Correct what its last words name, and look at the log of k3s on the first server for the same time. It needs the ports 2379 and 2380 of all servers.",
    "effect": "does-not-start",
    "log": {
      "outside": [
        "etcd cluster join failed"
      ]
    }
  },
  "k3s-own-etcd": {
    "told": "k3s or RKE2 does not reach the etcd of its own machine",
    "why": "Each of their servers with etcd asks its own member first. It is still starting, has no leader, or has ended.",
    "remedy": "Look at the log of etcd on that machine: k3s has it in its own journal, and RKE2 in /var/log/pods/kube-system_etcd-*.",
    "effect": "does-not-start",
    "check": "\"nc -zv 127.0.0.1 2379\" on that machine is refused if etcd does not run.",
    "error": [
      "Failed to check local etcd status for learner management",
      "Failed to test data store connection"
    ]
  },
  "k3s-turn": {
    "told": "another server of k3s joins at the same time, and etcd takes one after the other",
    "why": "A new member is a learner until it has all data, and a cluster takes only one learner.",
    "remedy": "Wait: systemd restarts k3s, and it joins once the other server has finished. Only if that server is gone for good, and \"etcdctl member list\" shows it as a learner, remove it with \"etcdctl member remove ID\".",
    "effect": "does-not-start",
    "log": {
      "outside": [
        "ETCD join failed: etcdserver: too many learner members"
      ]
    }
  },
  "killed-peer": {
    "told": "a connection broke, as when a member is killed or crashes",
    "why": "A member that is stopped closes its connections in order. One that is killed does not.",
    "remedy": "Look at the log of that member for the same time.",
    "effect": "away",
    "says": "{who} was killed, or crashed",
    "cause": "killed"
  },
  "killed-unseen": {
    "told": "it was killed, or its machine stopped",
    "why": "A new process began, and the one before it has no last words.",
    "remedy": "The journal of the machine says which: its log has no last words.",
    "effect": "ends",
    "says": "{who} was killed, or its machine stopped",
    "cause": "killed"
  },
  "killed": {
    "told": "something killed it",
    "why": "A signal ended it at once, without a last word.",
    "remedy": "Find out who or what killed it: the journal of the machine says more.",
    "effect": "ends",
    "says": "{who} was killed",
    "run": {
      "says": "{who} was killed from outside",
      "remedy": "Find out who or what killed the server. `dmesg` says if the kernel did, because memory had run out."
    },
    "log": {
      "outside": [
        "etcd…: Main process exited, code=killed, status={what}",
        "etcd…: Main process exited, code=dumped, status={what}"
      ]
    }
  },
  "known-already": {
    "told": "its data directory was empty, though the cluster knows the member",
    "why": "It was to start as a new member, and the others say that it has run before. With empty data it would forget writes that it has confirmed.",
    "remedy": "If its data or WAL directory was just changed, or a volume is not mounted, correct that: the data may still exist. If the data is lost: Check that the other members have a quorum and the data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps.",
    "effect": "wrong-data",
    "check": "\"etcdctl member list\" on another member has its name, and its data directory is empty.",
    "cause": "lost-data",
    "log": {
      "last-words": [
        "has already been bootstrapped"
      ],
      "only-at-end": true
    }
  },
  "large-object": {
    "told": "an object is nearly as large as a request may be",
    "why": "etcd refuses a put above the limit (\"etcdserver: request is too large\"), so nobody can change the object any more.",
    "remedy": "Split it, or keep its data in another store. A higher --max-request-bytes, on every member, helps for a while: large requests delay all others.",
    "effect": "later"
  },
  "large-quota": {
    "told": "its quota is larger than etcd recommends",
    "why": "A large database takes long to start with, to defragment, and to send to a member that was away. etcd recommends 8 GiB at most.",
    "remedy": "Watch the size of the database, and how long a restart takes. \"bench check --endpoints ...\" says what is in it.",
    "effect": "later",
    "log": {
      "tells": [
        "backend quota … exceeds maximum recommended quota …",
        "quota exceeds the maximum value"
      ]
    }
  },
  "large-reads": {
    "told": "clients read very much at once",
    "why": "etcd puts a whole answer together in memory, and others wait meanwhile.",
    "remedy": "Find the client that lists so much, and let it ask for pages (--limit) or watch instead.",
    "effect": "slow",
    "says": "clients read up to {size} at once[ below \"{key}\"], in up to {time}"
  },
  "large-request-limit": {
    "told": "it takes requests of more than 10 MB",
    "why": "Each large write delays all others, and the heartbeats of the leader.",
    "remedy": "Set --max-request-bytes as low as the largest value needs (1.5 MB without the flag).",
    "effect": "later",
    "log": {
      "tells": [
        "exceeded recommended request limit",
        "MaxRequestBytes … exceeds maximum recommended size …"
      ]
    }
  },
  "large-request": {
    "told": "a request or its answer is larger than allowed",
    "why": "etcd takes 1.5 MiB for a write without --max-request-bytes, and clients take answers up to a limit of their own.",
    "remedy": "Split what is written: in Kubernetes it is most often a large ConfigMap, Secret or custom resource. Let clients read in pages (--limit). A higher --max-request-bytes makes all others slower.",
    "effect": "none",
    "error": [
      "etcdserver: request is too large",
      "received message larger than max",
      "trying to send message larger than max"
    ],
    "run": {
      "says": "the server refuses requests with values of {size} as too large",
      "remedy": "Send smaller values, or start the server with a larger --max-request-bytes (1.5 MiB by default)."
    }
  },
  "late-heartbeats": {
    "told": "it was late with its heartbeats, or stood still for a moment",
    "why": "A slow disk, a busy CPU or a paused machine keeps it from its work. The others elect another leader if it lasts for longer than their election timeout.",
    "remedy": "Look at what else ran at that time, and at the disk: \"bench check\" measures both.",
    "effect": "slow",
    "log": {
      "tells": [
        "failed to send out heartbeat on time (exceeded the … timeout for …, to …)",
        "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk",
        "… A tick missed to fire. Node blocks too long!"
      ]
    }
  },
  "leader-changed": {
    "told": "another member became the leader while the request waited",
    "why": "It is normal when the leader is restarted. Otherwise the old leader was too slow, or was lost.",
    "remedy": "The client can send it again. If it happens often, look at the logs of all members: \"bench check --log\" names the reason.",
    "effect": "none",
    "error": [
      "etcdserver: leader changed"
    ]
  },
  "learner-asked": {
    "told": "a client asked a learner, which answers only a few requests",
    "why": "A learner takes all data, and has no vote yet. It refuses writes and most reads.",
    "remedy": "Take it out of the endpoints of the client, or promote it with \"etcdctl member promote\" when it has all data.",
    "effect": "none",
    "error": [
      "rpc not supported for learner"
    ]
  },
  "learner-behind": {
    "told": "a learner could not be promoted yet: it does not have all data",
    "why": "A new member takes the whole database first.",
    "remedy": "Wait, and promote it again. kubeadm does so by itself. If it takes long, look at the log of the learner.",
    "effect": "none",
    "error": [
      "etcdserver: can only promote a learner member which is in sync with leader"
    ],
    "log": {
      "follows": [
        "rejecting promote learner: learner is not ready"
      ]
    }
  },
  "learner-left": {
    "told": "a member is still a learner",
    "why": "It does not vote, and refuses most requests.",
    "remedy": "Promote it once it has caught up. Until then give clients the endpoint of a voter.",
    "effect": "later"
  },
  "lease-gone": {
    "told": "the lease has ended, and its keys are deleted",
    "why": "A client must renew its lease before the time is over. It was away or too slow, or somebody has revoked the lease.",
    "remedy": "Let the client ask for a new lease, and write its keys again. If it happens often, give it a longer time.",
    "effect": "none",
    "error": [
      "requested lease not found"
    ]
  },
  "leases-stay": {
    "told": "leases do not end, because it cannot sign a token for itself",
    "why": "Users are switched on, and it revokes leases as the user root. With --auth-token=jwt that needs the private key.",
    "remedy": "Give each member the private key too (priv-key= in --auth-token), and restart one after the other.",
    "effect": "later",
    "log": {
      "tells": [
        "failed to assign token for lease revoking",
        "failed to assign token for lease revoking: …"
      ],
      "follows": [
        "failed to generate prefix of internally used token"
      ]
    }
  },
  "left-stopped": {
    "told": "it was asked to stop, and nobody started it again",
    "why": "A member that is stopped still counts, so the cluster survives one loss less.",
    "remedy": "Start it, if it is meant to run. If it is gone for good, it has to be removed from the list: \"bench check --endpoints ...\" says how.",
    "effect": "away",
    "says": "{who} was asked to stop, and was not started again",
    "cause": "stopped"
  },
  "listener-failed": {
    "told": "it could not go on listening at one of its addresses",
    "why": "Each of its addresses has a listener, and etcd ends if one of them fails.",
    "remedy": "The error says why. Look for another program at that port (\"ss -ltnp\"), and start it again.",
    "effect": "ends",
    "log": {
      "follows": [
        "closing client listener",
        "closing peer listener",
        "creating peer listener failed",
        "creating peer listener failed: …",
        "failed to setup grpc-gateway client",
        "grpc gateway failed to dial",
        "setting up serving from embedded etcd failed.",
        "Configure http server failed",
        "Configure http server failed: …",
        "Configure https server failed",
        "Configure https server failed: …",
        "registerGateway failed",
        "registerGateway failed: …",
        "stopped insecure grpc server due to error",
        "stopped insecure grpc server due to error: …",
        "stopped secure grpc server due to error",
        "stopped secure grpc server due to error: …",
        "stopping insecure grpc server due to error",
        "stopping insecure grpc server due to error: …",
        "stopping secure grpc server due to error",
        "stopping secure grpc server due to error: …"
      ],
      "last-words": [
        "done serving",
        "listener failed",
        "Failed to configure the http server",
        "failed to create TLS listener",
        "failed to set up TLS",
        "gRPC proxy server metrics URL returned"
      ]
    }
  },
  "little-room": {
    "told": "its disk has little room left",
    "why": "etcd ends when its disk is full, and a defragmentation needs the room of a second database.",
    "remedy": "Make room.",
    "effect": "later"
  },
  "log-refused": {
    "told": "a fault of its release refuses sound write-ahead logs",
    "why": "3.3.21 and 3.4.8 check the log from its first file on, and take it for damaged when that file was purged. Most likely nothing is damaged.",
    "remedy": "Start it with 3.3.22 or 3.4.9, or a later patch release of the same minor release, and with the same data. Empty nothing, and do not restart the other members with this release. Only if the new release refuses the log too, it is damaged.",
    "effect": "wrong-data",
    "check": "The first lines of its log have the release, and all members with it end so when they are started again.",
    "says": "{who} did not start: release {release} has a fault, and refuses each sound write-ahead log whose first files were purged; {next} reads it",
    "cause": "broken-data"
  },
  "login-refused": {
    "told": "somebody logged in with a name or a password that it does not know",
    "why": "Users are switched on, and each client needs one.",
    "remedy": "Compare the user of the client with \"etcdctl user list\". In a cluster that has both 3.4 and 3.5, set the password again when all members are 3.5.",
    "effect": "later",
    "error": [
      "authentication failed, invalid user ID or password"
    ],
    "log": {
      "tells": [
        "invalid authentication request to user … was issued",
        "invalid authentication was requested"
      ],
      "follows": [
        "failed to create a merged permission",
        "user doesn't exist",
        "'has-role' requested for non-existing user",
        "cannot find a user for permission check",
        "invalid user name … for permission checking",
        "tried to check user … has role …, but user … doesn't exist"
      ]
    }
  },
  "lost-data": {
    "told": "it has lost writes that it had confirmed",
    "why": "Its data were emptied, or replaced by an older copy, while the others still count on what it had. It ends, because it could vote for a leader that lacks writes.",
    "remedy": "Check that the other members have a quorum and the data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps.",
    "effect": "wrong-data",
    "check": "Compare the size and the age of its data directory with those of the others.",
    "says": "{who} had lost writes that it had confirmed, and ended: its data were emptied, or are an older copy",
    "run": {
      "says": "{who} has lost data that the cluster knows",
      "remedy": "Find out who or what removes the server's files."
    },
    "log": {
      "last-words": [
        "tocommit(…) is out of range"
      ],
      "only-at-end": true
    }
  },
  "lost-heartbeats": {
    "told": "heartbeats of a leader that ran did not reach the others in time",
    "why": "A member that hears nothing for as long as the election timeout asks for votes. Without --pre-vote that ends the term of the leader.",
    "remedy": "Look at the network between the members with \"ping\", and for a member that is short of CPU. \"bench run timeouts\" finds timeouts for a slow network.",
    "effect": "no-writes",
    "says": "the others heard no more of {who}, the leader, though it ran and was not late: most likely the network was slow, or lost packets",
    "cause": "lost-leader"
  },
  "lost-leader": {
    "told": "the others heard no more of the leader",
    "why": "It stood still, ended, or was cut off. Only its own log tells which.",
    "remedy": "Look at the logs of that member, and at the network between the members.",
    "effect": "no-writes",
    "says": "the others heard no more of {who}, the leader, and these logs do not say why"
  },
  "lost-lease": {
    "told": "keys have lost their lease, and stay until somebody deletes them",
    "why": "Their lease was gone when the member read its data.",
    "remedy": "Programs that renew their keys write them with a new lease. Look for the others by their names, before anybody relies on them.",
    "effect": "later",
    "log": {
      "tells": [
        "unexpected Attach error: …",
        "failed to attach a lease"
      ]
    }
  },
  "lost-passwords": {
    "told": "users are on, and 3.4 does not understand a password that is set through 3.5",
    "why": "3.5 sends the hash of a password in a field that 3.4 does not know. A member that runs 3.4 then stores another password, and keeps it after its upgrade.",
    "remedy": "Add no user and change no password until all members run 3.5. If that has happened, set these passwords again with \"etcdctl user passwd\" when all are new. etcd supports this upgrade only while users are off.",
    "effect": "later"
  },
  "many-leases": {
    "told": "clients leave leases behind",
    "why": "Each new leader starts all leases again, and etcd ends 1,000 a second at most. Until then their keys stay.",
    "remedy": "Find who grants a new lease where it should renew its own (etcdctl lease list; lease timetolive ID --keys names the keys of one). A client needs one lease, and revokes it when it ends. Keys that end together can share one.",
    "effect": "later"
  },
  "many-logins": {
    "told": "clients log in again and again",
    "why": "etcd needs 50 to 100 ms of CPU for each login, and other requests wait meanwhile.",
    "remedy": "Let each client log in once and keep its connection and its token. Scripts that start etcdctl for each request: use client certificates (--client-cert-auth) in place of passwords, which need no login.",
    "effect": "slow"
  },
  "many-pings": {
    "told": "a client asked so often whether the connection still stands that etcd closed it",
    "why": "A server takes such pings every 5 s at most (--grpc-keepalive-min-time).",
    "remedy": "Give the client a longer keepalive time, or this etcd a shorter --grpc-keepalive-min-time.",
    "effect": "later",
    "log": {
      "tells": [
        "…transport: Got too many pings from the client, closing the connection.",
        "…Client received GoAway with error code ENHANCE_YOUR_CALM and debug data equal to ASCII \"too_many_pings\"."
      ]
    }
  },
  "many-watches": {
    "told": "clients leave watches open that they do not need",
    "why": "Each watch takes memory, and each change of a key is sent to all its watches. etcd ends when its memory is full.",
    "remedy": "Restart the clients one after the other: etcd_debugging_mvcc_watcher_total falls with the one that does it. It has to cancel a watch before it opens another in its place.",
    "effect": "later"
  },
  "member-apart": {
    "told": "a member runs, and takes no part",
    "why": "It does not stand still, and the leader hears nothing from it. It is cut off from the others, or waits for its disk. With users on, or after a start, such a member answers no client.",
    "remedy": "Look at the network and the firewall between it and the others, in both directions. Its log says whom it does not reach. If it has nothing of that, look at its disk.",
    "effect": "away"
  },
  "member-behind": {
    "told": "a member is far behind the leader",
    "why": "A member that is behind answers old data to serializable reads, and cannot take over as leader.",
    "remedy": "Look at the disk and the network of that member. It gets a snapshot when it is too far behind.",
    "effect": "later",
    "check": "Run \"etcdctl endpoint status --cluster -w table\" twice: its RAFT APPLIED INDEX comes no closer to the others."
  },
  "member-down": {
    "told": "a member is down",
    "why": "It does not answer, and the other members hear nothing from it.",
    "remedy": "Find out from its log why etcd stopped (\"bench check --log\"), and start it. Replace the member only if its data or its host is lost: \"bench check --endpoints ...\" prints the procedure.",
    "effect": "away"
  },
  "member-hangs": {
    "told": "a member takes connections and answers nobody",
    "why": "Its process is stopped, or waits for its disk.",
    "remedy": "Look at its process (ps -o stat,wchan -p PID): T is stopped, until kill -CONT; D waits for the disk.",
    "effect": "away"
  },
  "member-known": {
    "told": "the cluster has a member with this peer URL already",
    "why": "Somebody has added it before, or the old entry of a member that was replaced is still there.",
    "remedy": "Check \"etcdctl member list\". If that entry is the new member, just start it. If it belongs to an old member that no longer runs, remove it first (\"etcdctl member remove ID\").",
    "effect": "none",
    "error": [
      "Peer URLs already exists",
      "member ID already exist"
    ]
  },
  "member-silent": {
    "told": "a member does not answer",
    "why": "The others carry the load of a member that is away, and the cluster survives fewer losses.",
    "remedy": "Look whether etcd runs there, and at the network and the firewall before it.",
    "effect": "away",
    "check": "\"etcdctl endpoint health --cluster\" names the members that do not answer."
  },
  "member-unknown": {
    "told": "the cluster has no member with this ID",
    "why": "It was removed, or the ID is a name or that of another cluster.",
    "remedy": "Take the ID from the first column of \"etcdctl member list\".",
    "effect": "none",
    "error": [
      "etcdserver: member not found"
    ]
  },
  "members-refused": {
    "told": "a change of the members was refused, because too few of them were there",
    "why": "With one member more or less, those that run would have had no majority.",
    "remedy": "Look with \"etcdctl endpoint health --cluster\" and \"etcdctl member list\" who is away. Start that one, or remove it first if it never comes back, and repeat the change. Just after a start etcd waits for 5 s.",
    "effect": "later",
    "error": [
      "etcdserver: re-configuration failed due to not enough started members",
      "etcdserver: unhealthy cluster"
    ],
    "log": {
      "tells": [
        "Reject add member request: the number of started member (…) will be less than the quorum number of the cluster (…)",
        "Reject promote member request: the number of started member (…) will be less than the quorum number of the cluster (…)",
        "Reject remove member request: the number of started member (…) will be less than the quorum number of the cluster (…)",
        "rejecting member add; started member will be less than quorum",
        "rejecting member promote; started member will be less than quorum",
        "rejecting member remove; started member will be less than quorum",
        "not enough started members, rejecting member add …",
        "not enough started members, rejecting promote member …",
        "not enough started members, rejecting remove member …",
        "rejecting member add request; not enough healthy members",
        "rejecting member promote request; not enough healthy members",
        "rejecting member remove request; not enough healthy members"
      ],
      "follows": [
        "error promoting member … (…)",
        "failed to promote a member",
        "unexpected v2 response error",
        "v2 response error",
        "Validation on configuration change failed",
        "Validation on configuration change failed: …",
        "not healthy for reconfigure, rejecting member add …",
        "reconfigure breaks active quorum, rejecting remove member …",
        "rejecting member add request; local member has not been connected to all peers, reconfigure breaks active quorum",
        "rejecting member add request; local member has not been connected to majority peers, reconfigure breaks active quorum",
        "rejecting member remove request; local member has not been connected to all peers, reconfigure breaks active quorum"
      ]
    }
  },
  "missing-database": {
    "told": "its database file member/snap/db is gone, though its write-ahead log is there",
    "why": "Somebody or something has removed or moved a part of its data.",
    "remedy": "Look for the file, for example on a volume that is not mounted, and put it back. If it is gone, the member needs new data. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member, keep a copy of its data, and restore your latest backup: \"bench fix restore FILE\".",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "database file (…) of the backend is missing"
      ],
      "only-at-end": true
    }
  },
  "missing-file": {
    "told": "the file {what} is not there",
    "why": "A setting names it.",
    "remedy": "Put it there, or correct the setting that names it.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "open {what}: no such file or directory",
        "stat {what}: no such file or directory"
      ]
    }
  },
  "name-for-binding": {
    "told": "it is to listen at a name, and etcd takes only IP addresses there",
    "why": "A name can lead to several addresses, or to another machine.",
    "remedy": "Give --listen-peer-urls and --listen-client-urls an IP address, such as 0.0.0.0. The advertised URLs may have names.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "expected IP in URL for binding"
      ],
      "only-at-end": true
    }
  },
  "name-not-listed": {
    "told": "its --name {what} is not in --initial-cluster",
    "why": "A member finds its own URLs in that list by its name. Without them it does not start when it has no data yet.",
    "remedy": "Write the same name in both: --initial-cluster=NAME=PEER-URL,... must have an entry for each member, also for this one. Without --name it is called \"default\".",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "couldn't find local name",
        "couldn't find local name \"{what}\""
      ],
      "only-at-end": true
    }
  },
  "never-started": {
    "told": "a member was added and never started",
    "why": "A voter counts for the majority from the moment in which it is added, and a learner keeps the next one out.",
    "remedy": "Start it, or remove it if nobody needs it: \"bench check --endpoints ...\" prints the commands.",
    "effect": "later",
    "check": "\"etcdctl member list\" has it as unstarted."
  },
  "no-answer": {
    "told": "no answer came in time",
    "why": "The member is overloaded or has no leader, or a firewall drops the connection without a word.",
    "remedy": "\"bench check --endpoints ...\" tells them apart. If it does not reach the member either, try the port with \"nc -zv ADDRESS 2379\".",
    "effect": "away",
    "error": [
      "context deadline exceeded",
      "i/o timeout",
      "no route to host",
      "network is unreachable"
    ]
  },
  "no-client-address": {
    "told": "a member advertises 0.0.0.0 to clients",
    "why": "Clients that ask for the endpoints look for it on their own machine then.",
    "remedy": "Restart it with its own address in --advertise-client-urls.",
    "effect": "later"
  },
  "no-client-certificate": {
    "told": "a client or member showed no certificate, and etcd asks for one",
    "why": "With --client-cert-auth, or --peer-client-cert-auth for members, each caller needs a certificate of the CA.",
    "remedy": "Find that caller by its address: it may be a client, a probe or a member. Give it a certificate and its key (--cert, --key). No certificate of etcd has to be replaced.",
    "effect": "later",
    "says": "{who} showed no certificate, and etcd asks for one",
    "error": [
      "client didn't provide a certificate",
      "tls: certificate required"
    ]
  },
  "no-client-served": {
    "told": "a member works with the others, and answers no client",
    "why": "The system takes connections for it that it cannot take itself when its file descriptors are used up. A network that passes very little looks the same.",
    "remedy": "Count the files in /proc/PID/fd, and compare them with \"open files\" in /proc/PID/limits. etcd keeps 150 of these from clients. If the rest is used, raise LimitNOFILE and restart it. If not, look at the network and the firewall.",
    "effect": "away"
  },
  "no-compaction": {
    "told": "nobody removes its old revisions",
    "why": "etcd keeps every value that a key ever had until somebody compacts. The database grows to its quota.",
    "remedy": "Compact now, and let etcd do it each hour (--auto-compaction-retention=1h). Kubernetes compacts by itself, every 5 minutes.",
    "effect": "later"
  },
  "no-leader-known": {
    "told": "the members looked for a leader",
    "why": "They do so at each start, and whenever the old leader is gone.",
    "remedy": "Look at the logs of the other members, and at the network between the members.",
    "effect": "no-writes",
    "says": "the members looked for a leader, and these logs do not say why",
    "cause": "lost-leader"
  },
  "no-leader": {
    "told": "there was no leader, so probes and linearizable reads failed",
    "why": "A member that has just started, or cannot reach the others, has none.",
    "remedy": "Look with \"etcdctl endpoint status --cluster\" who leads, and at the log for what happened before.",
    "effect": "no-writes",
    "error": [
      "etcdserver: no leader"
    ],
    "log": {
      "follows": [
        "Health check error",
        "Health check error path=…, reason=… (status code …)",
        "serving /health false; QGET fails",
        "serving /health false; Range failed … (status code …)",
        "serving /health false; Range fails",
        "/health error; no leader (status code …)",
        "serving /health false; no leader",
        "… stepped down to follower since quorum is not active"
      ]
    }
  },
  "no-listener": {
    "told": "nothing listens at this address",
    "why": "etcd does not run there, listens at another address or port, or has not come so far yet.",
    "remedy": "Look on that machine whether etcd runs, and with \"ss -ltnp\" where it listens. \"bench check --log\" says why one has ended.",
    "effect": "away",
    "check": "\"nc -zv ADDRESS PORT\" is refused, too.",
    "error": [
      "connection refused"
    ]
  },
  "no-majority": {
    "told": "the members found no majority for a leader",
    "why": "More than half of all members must run and reach each other. Without that nothing is written.",
    "remedy": "Start the members that are away. A majority must run and reach each other before anything can be written. Only if most members have lost their data, \"bench fix restore\" prints the way back from the data directories that are left, or from a snapshot.",
    "effect": "no-writes",
    "check": "\"etcdctl endpoint status --cluster -w table\" shows fewer than half of the members, or no leader.",
    "says": "{who} found no majority for a leader[: {away}]"
  },
  "no-memory": {
    "told": "there was no memory left for it",
    "why": "etcd maps its whole database into memory, and keeps an index of all keys there.",
    "remedy": "Give it more memory, or find out who else uses it.",
    "effect": "ends",
    "run": {
      "says": "{who} got no more memory",
      "remedy": "Stop other programs, or use a machine with more memory."
    },
    "log": {
      "follows": [
        "[GOOS: …, GOARCH: …] mlock failed, fileSize: …, db.datasz: …, error: …",
        "[GOOS: …, GOARCH: …] munlock failed, fileSize: …, db.datasz: …, error: …"
      ],
      "last-words": [
        "cannot allocate memory",
        "runtime: out of memory",
        "out of memory allocating",
        "heap out of memory",
        "out of memory"
      ]
    }
  },
  "no-other-member": {
    "told": "it was to join a cluster, and none of the others answered",
    "why": "A member that joins asks the others for their list first.",
    "remedy": "Check that the other members run, that their peer URLs in --initial-cluster are right, and that no firewall or certificate keeps it away. For the first start of a new cluster it is --initial-cluster-state=new.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "could not get cluster response from …: …",
        "could not parse the cluster ID from cluster res: …",
        "could not read the body of cluster response: …",
        "could not unmarshal cluster response: …",
        "failed to get cluster response",
        "failed to parse cluster ID",
        "failed to read body of cluster response",
        "failed to unmarshal cluster response",
        "failed to get cluster from remote peers"
      ],
      "last-words": [
        "cannot fetch cluster info from peer urls",
        "could not retrieve cluster information from the given URLs"
      ],
      "only-at-end": true
    }
  },
  "no-program": {
    "told": "systemd could not run its program {what}",
    "why": "The file that ExecStart= names is not there, its user may not run it, or it is for another kind of processor.",
    "remedy": "Correct the path in the unit (\"systemctl cat etcd\"), or install etcd there and make it executable. Then type \"systemctl daemon-reload\", and start it.",
    "effect": "does-not-start",
    "check": "Type that path with --version on this machine.",
    "log": {
      "outside": [
        "etcd…: Main process exited, code=exited, status=203/EXEC",
        "etcd…: Failed at step EXEC spawning {what}: ",
        "etcd…: Failed to locate executable {what}: "
      ]
    }
  },
  "no-quota": {
    "told": "its quota is switched off, so the database may fill the disk",
    "why": "--quota-backend-bytes is below 0. A full disk ends etcd, while a full quota only refuses writes.",
    "remedy": "Set --quota-backend-bytes to less than the room on its disk, the same for all members, and restart one after the other.",
    "effect": "later",
    "log": {
      "tells": [
        "disabling backend quota"
      ]
    }
  },
  "no-room": {
    "told": "it had no room left on its disk for a snapshot from another member",
    "why": "A member that was away for long takes the whole database from the leader.",
    "remedy": "Make room on that disk: etcd ends as soon as it cannot write its log.",
    "effect": "later",
    "says": "{who} had no room left on its disk, and could not save a snapshot from another member"
  },
  "no-such-address": {
    "told": "this machine does not have the address {what} at which it is to listen",
    "why": "It can only listen at addresses of its own network interfaces. One behind a load balancer or NAT is none of these.",
    "remedy": "Give --listen-peer-urls and --listen-client-urls an address of this machine, or 0.0.0.0. Others reach it by the advertised URLs.",
    "effect": "does-not-start",
    "check": "\"ip addr\" lists the addresses of this machine.",
    "log": {
      "last-words": [
        "cannot assign requested address",
        "listen tcp… {what}: bind: cannot assign requested address"
      ],
      "only-at-end": true
    }
  },
  "no-such-user": {
    "told": "systemd could not run it as the user that its unit names",
    "why": "The user or group in User= or Group= does not exist on this machine.",
    "remedy": "Make the user (\"useradd --system NAME\") and give it the data directory, or correct the unit. Then type \"systemctl daemon-reload\", and start it.",
    "effect": "does-not-start",
    "check": "\"id NAME\" finds no such user.",
    "log": {
      "outside": [
        "etcd…: Main process exited, code=exited, status=217/USER",
        "etcd…: Failed at step USER spawning",
        "etcd…: Failed to determine user credentials"
      ]
    }
  },
  "no-tls": {
    "told": "a client or member speaks plain HTTP to a port with TLS",
    "why": "The port takes https only, and the caller has a URL with http.",
    "remedy": "Find that caller by its address: it may be a client, a probe or a member. Give it https:// and the CA (--cacert). No certificate of etcd has to be replaced.",
    "effect": "later",
    "says": "{who} speaks plain HTTP to a port with TLS",
    "error": [
      "first record does not look like a TLS handshake",
      "tls: oversized record received",
      "client sent an HTTP request to an HTTPS server",
      "server gave HTTP response"
    ]
  },
  "no-user": {
    "told": "the client named no user, though users are switched on",
    "why": "Since \"etcdctl auth enable\" each request needs a user, by a name and a password or by a client certificate.",
    "remedy": "Give the client a user: etcdctl and bench take --user NAME, and ask for the password.",
    "effect": "none",
    "error": [
      "etcdserver: user name is empty",
      "auth: user name is empty"
    ]
  },
  "no-users": {
    "told": "a client logged in, and users are not switched on",
    "why": "It has a name and a password, and this cluster asks for none.",
    "remedy": "Leave out --user, or switch users on with \"etcdctl auth enable\".",
    "effect": "none",
    "error": [
      "authentication is not enabled"
    ]
  },
  "no-way-between": {
    "told": "members run, and find no majority because they do not reach each other",
    "why": "More than half of all members must run and reach each other. Without that nothing is written.",
    "remedy": "Look at the network and the firewalls between them, and whether each listens at its peer URL. Their data are sound, so restore nothing.",
    "effect": "no-writes",
    "check": "On each of them, \"nc -vz HOST 2380\" to the others fails.",
    "says": "{who} found no majority for a leader: {apart} run, and do not reach each other[; {away}]",
    "cause": "no-majority"
  },
  "not-in-list": {
    "told": "the cluster does not have this member in its list, or not with these URLs, so it may not join",
    "why": "The others are asked for their list of members, and it must be the same as --initial-cluster.",
    "remedy": "Add it first with \"etcdctl member add\", and start it with the --initial-cluster that this prints and --initial-cluster-state=existing. Compare the peer URLs with \"etcdctl member list\".",
    "effect": "does-not-start",
    "check": "\"etcdctl member list\" on another member has no entry with its peer URL.",
    "log": {
      "last-words": [
        "member count is unequal",
        "unmatched member while checking PeerURLs",
        "PeerURLs: no match found for existing member",
        "error validating peerURLs"
      ],
      "only-at-end": true
    }
  },
  "not-leader": {
    "told": "only the leader can do that, and another member was asked",
    "why": "A hand-over of the leadership goes to the leader itself.",
    "remedy": "Find it with \"etcdctl endpoint status --cluster -w table\", and give its URL in --endpoints.",
    "effect": "none",
    "error": [
      "etcdserver: not leader",
      "no leader endpoint found"
    ]
  },
  "old-api-entry": {
    "told": "its log has a request of the API v2, which this release has dropped: one GET of /health from etcd 3.4 is enough",
    "why": "etcd 3.4, and 3.5 with --enable-v2, answer /health with a read of the API v2 that goes through the log. etcd 3.6 replays the log from the last raft snapshot on, and ends at any such request.",
    "remedy": "Start the release again that it had before, without --enable-v2: its data are intact. Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other.",
    "effect": "does-not-start",
    "cause": "old-api",
    "log": {
      "last-words": [
        "detected disallowed v2 WAL"
      ],
      "only-at-end": true
    }
  },
  "old-api": {
    "told": "it has keys of the API v2, which this release has dropped",
    "why": "etcd 3.6 ends when it finds such keys in the last snapshot of its log.",
    "remedy": "Start the previous version again: the data is intact. \"etcdutl check v2store\" (3.5) reports whether v2 keys remain. Export the ones that you need, because snapshots do not include them, and then delete them. Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "detected disallowed custom content",
        "illegal v2store content"
      ],
      "only-at-end": true
    }
  },
  "old-backup": {
    "told": "it has no new backup",
    "why": "When a majority of the members is lost for good, all that was written since the last backup is gone.",
    "remedy": "Save one now, and let a timer do it every few hours, on another machine.",
    "effect": "later"
  },
  "old-entry": {
    "told": "its log has an entry of an earlier release, which this one cannot read",
    "why": "A release replays the log from the last raft snapshot on. etcd 3.7 ends at the entry that each start of 3.5 writes. The release before still starts, so the log is not damaged.",
    "remedy": "Start the release again that it had before: its data are intact. Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other.",
    "effect": "does-not-start"
  },
  "old-keys": {
    "told": "it has keys of the API v2, which 3.6 does not take",
    "why": "3.5 is the last release that has this API. 3.6 ends when it finds such keys in the last snapshot of the log.",
    "remedy": "Before an upgrade to 3.6 look at them with \"ETCDCTL_API=2 etcdctl ls -r\" (the member needs --enable-v2), and ask who wrote them. \"etcdutl check v2store\" (3.5) says whether some are left.",
    "effect": "later",
    "log": {
      "tells": [
        "detected custom v2store content. Etcd v3.5 is the last version allowing to access it using API v2. Please remove the content."
      ]
    }
  },
  "old-peer-urls": {
    "told": "its database has peer URLs from before a \"member update\": etcd 3.5.1 to 3.5.19 did not note the change where 3.6 looks for it",
    "why": "3.6 reads the members from its database. After its next raft snapshot and restart it calls the old URLs, and the cluster has no leader.",
    "remedy": "Upgrade each member of 3.5 to 3.5.26 or a later 3.5 first, and restart each once more. Wait until all are healthy, and then go on to 3.6. If the cluster runs 3.6 already, let each member listen at its old URL too, and repeat \"etcdctl member update\" for each.",
    "effect": "no-writes",
    "check": "\"bench check --endpoints ... --upgrade-to 3.6\" compares the stored list with the running one."
  },
  "old-release": {
    "told": "this release does not have what the client asked for",
    "why": "The client is newer than the server, or the members are in the middle of an upgrade.",
    "remedy": "Compare \"etcdctl version\" with \"etcdctl endpoint status --cluster -w table\", and finish the upgrade.",
    "effect": "none",
    "error": [
      "etcdserver: not capable",
      "unknown method … for service etcdserverpb"
    ]
  },
  "old-token": {
    "told": "a client came with a token that was no longer valid",
    "why": "Tokens end after 5 minutes without use, when the member restarts, and when users or roles change.",
    "remedy": "Nothing: clients of etcd log in again by themselves. A program that uses the HTTP gateway must ask for a new token.",
    "effect": "none",
    "error": [
      "etcdserver: invalid auth token",
      "etcdserver: revision of auth store is old"
    ],
    "run": {
      "says": "the server refused the token of the user, and gave no other",
      "remedy": "Let tokens live longer than the load (--auth-token=jwt,…,ttl=1h), and change no users meanwhile."
    },
    "log": {
      "follows": [
        "failed to obtain claims from a JWT token",
        "failed to obtain revision claims from jwt token",
        "failed to obtain user claims from jwt token",
        "failed to parse a JWT token",
        "failed to parse jwt token: …",
        "invalid JWT token",
        "invalid jwt token: …",
        "invalid auth token",
        "invalid auth token: …",
        "request auth revision is less than current node auth revision",
        "request auth revision is less than current node auth revision,current node auth revision is …,request auth revision is …,request key is …, err is …"
      ]
    }
  },
  "older-snapshot": {
    "told": "a snapshot of its log was damaged, and it took an older one",
    "why": "A power cut or a full disk leaves such a file in member/snap. etcd renames it to *.broken, and reads more of its write-ahead log instead.",
    "remedy": "Look with \"dmesg\" for errors of that disk. If the member has started and \"etcdctl endpoint status --cluster\" shows it with the others, nothing else is to do.",
    "effect": "none",
    "log": {
      "tells": [
        "corrupted snapshot file …: crc mismatch",
        "corrupted snapshot file …: …",
        "snap file is corrupt"
      ],
      "follows": [
        "cannot read file …: …",
        "cannot rename broken snapshot file … to …: …",
        "failed to read a snap file",
        "failed to read empty snapshot data",
        "failed to read empty snapshot file",
        "failed to rename a broken snap file",
        "failed to unmarshal raftpb.Snapshot",
        "failed to unmarshal snappb.Snapshot",
        "renamed to a broken snap file",
        "unexpected empty snapshot"
      ]
    }
  },
  "open-files": {
    "told": "it may not open more files",
    "why": "Each connection needs one, too.",
    "remedy": "Raise its limit (LimitNOFILE= in systemd), and look for clients that leave connections open.",
    "effect": "ends",
    "run": {
      "says": "{who} may not open more files or connections",
      "remedy": "Raise the server's limit of open files (`ulimit -n`, LimitNOFILE= of systemd), or lower the connections."
    },
    "log": {
      "follows": [
        "80% of file descriptors are used",
        "80% of the file descriptor limit is used [used = …, limit = …]",
        "http: Accept error: …"
      ],
      "last-words": [
        "too many open files",
        "file descriptor limit of etcd process is too low; please set higher",
        "file descriptor limit[…] of etcd process is too low, and should be set higher than … to ensure internal usage"
      ]
    }
  },
  "other-backup": {
    "told": "its backup is of another cluster",
    "why": "A backup of another cluster brings back other data.",
    "remedy": "Save one of this cluster. If all members were replaced since then, it is only old.",
    "effect": "later"
  },
  "other-cluster": {
    "told": "a member is in another cluster than the others",
    "why": "Each cluster has an ID, and members talk only to those with the same. A member that starts with --initial-cluster-state=new and empty data makes a cluster of its own.",
    "remedy": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
    "effect": "away",
    "check": "\"etcdctl endpoint status -w json\", with all members in --endpoints, has the cluster_id of each.",
    "says": "{who} was in another cluster than the others: it was started as a new one"
  },
  "other-member": {
    "told": "another member calls it by the ID of a third one",
    "why": "Their lists of members differ, or a peer URL leads to the wrong member.",
    "remedy": "Ask each member alone for its list (\"etcdctl member list\"), and compare the IDs and peer URLs. A peer URL must lead to one member, not to a load balancer. \"bench fix replace\" replaces a member whose list differs from that of the majority.",
    "effect": "away",
    "says": "{peer} called {who} by the ID of another one: their lists of members differ, or that address leads to the wrong one",
    "log": {
      "tells": [
        "ignored streaming request; ID mismatch",
        "streaming request ignored (ID mismatch got … want …)"
      ],
      "follows": [
        "rejected Raft message to mismatch member",
        "rejected message to mismatch member …"
      ]
    }
  },
  "other-release": {
    "told": "its data, or the cluster, are of another release: the upgrade left out a minor release, or went back",
    "why": "Each minor release reads the data of the one before it, and none reads those of a later one.",
    "remedy": "Start the release again that it had before: its data are intact. Upgrade all members by one minor release at a time (3.4, 3.5, 3.6). To go back, use \"etcdctl downgrade\" (3.6 and later), or a backup.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "Failed to validate schema",
        "Changing major storage version is not supported"
      ],
      "last-words": [
        "cannot be downgraded",
        "invalid downgrade",
        "lower than determined cluster version",
        "cluster version cannot be",
        "cluster version can not be",
        "unsupported storage version",
        "unsupported WAL version",
        "storage version…not supported",
        "storage version…is higher",
        "storage version…higher than",
        "WAL contains entries",
        "WAL contains entry",
        "incompatible with current running cluster",
        "cannot detect storage schema version",
        "cannot create migration plan",
        "version \"…\" is not supported"
      ],
      "only-at-end": true
    }
  },
  "other-writers": {
    "told": "other programs write much to its disk",
    "why": "A sync waits for what others have written, so their peaks are etcd's pauses.",
    "remedy": "Give etcd a disk of its own, or move them to another one.",
    "effect": "slow"
  },
  "out-of-memory": {
    "told": "the kernel killed it, because the machine or its container had no memory left",
    "why": "The kernel ends the program that frees the most.",
    "remedy": "Give etcd more memory, or find out who else uses it.",
    "effect": "ends",
    "check": "\"journalctl -k\" of that time says \"Killed process\" with etcd.",
    "says": "{who} was killed because the machine or its container had no memory left",
    "log": {
      "outside": [
        "Killed process … (etcd",
        "Kill process … (etcd",
        "oom-kill:…task=etcd",
        "etcd…: Failed with result 'oom-kill'",
        "etcd…: A process of this unit has been killed by the OOM killer"
      ]
    }
  },
  "patroni-alone": {
    "told": "Patroni reaches no member of etcd",
    "why": "It has tried all members that it knows, and none answered. Without etcd its PostgreSQL becomes read-only, unless failsafe_mode is on.",
    "remedy": "Look whether etcd runs and has a leader: \"bench check --endpoints ...\" says it. If it does, compare the hosts, the protocol and the certificates in the etcd section of patroni.yml.",
    "effect": "away",
    "check": "\"bench check --endpoints ...\" with the hosts of its settings, from the machine of Patroni.",
    "error": [
      "No more machines in the cluster",
      "etcd.EtcdConnectionFailed"
    ]
  },
  "peer-away": {
    "told": "another member cannot be reached",
    "why": "The error says more.",
    "remedy": "Look at the log of that member for the same time.",
    "effect": "away",
    "says": "{who} [did not reach {peer}, which ]cannot be reached",
    "cause": "unreached"
  },
  "peer-cut-off": {
    "told": "nothing answers at the address of another member",
    "why": "A machine that runs would at least refuse the connection.",
    "remedy": "Try its peer port from the other machine (\"nc -zv ADDRESS 2380\"), and open it in the firewall or security group both ways. If the machine is off, start it.",
    "effect": "away",
    "says": "{who} [did not reach {peer}, which ]is cut off: nothing answers at its address, as behind a firewall that drops connections",
    "cause": "unreached"
  },
  "peer-down": {
    "told": "another member does not run, or listens elsewhere",
    "why": "Its machine answers, and refuses the connection.",
    "remedy": "Look at its own log, start it, and compare its --listen-peer-urls with its peer URL in \"etcdctl member list\".",
    "effect": "away",
    "says": "{who} [did not reach {peer}, which ]does not run, or listens elsewhere",
    "cause": "unreached"
  },
  "peer-refuses": {
    "told": "another member refuses its certificate",
    "why": "With TLS both sides check the certificate of the other one.",
    "remedy": "Compare the certificates and CA files of both; \"bench check --endpoints ...\" looks at all of them.",
    "effect": "away",
    "says": "{who} [did not reach {peer}, which ]refuses its certificate",
    "cause": "unreached"
  },
  "peer-url": {
    "told": "the others cannot connect to a member at the peer URL that the list has for it",
    "why": "Members that the others cannot connect to do not reach each other either. They need a third one between them.",
    "remedy": "If it has a new address, write that into the list now, while there is a majority. If not, look at the firewall, and at the certificate of its peer port.",
    "effect": "away",
    "check": "Compare \"etcdctl member list\" with the --listen-peer-urls of that member."
  },
  "peer-without-name": {
    "told": "another member has a name that DNS does not know",
    "why": "Members call each other by the names in their peer URLs.",
    "remedy": "Look the name up on that machine with \"getent hosts\".",
    "effect": "away",
    "says": "{who} [did not reach {peer}, which ]has a name that DNS does not know",
    "cause": "unreached"
  },
  "permission-denied": {
    "told": "the user of this client has no right to do that",
    "why": "Users are switched on. Each role names the keys that it may read and write; all else is for users with the role root.",
    "remedy": "Look at the rights with \"etcdctl user get NAME --detail\", and give the missing one with \"etcdctl role grant-permission\".",
    "effect": "none",
    "check": "\"etcdctl user get NAME --detail\" lists what the user may do.",
    "error": [
      "etcdserver: permission denied",
      "auth: permission denied"
    ],
    "run": {
      "says": "the user may not write these keys",
      "remedy": "Grant the role of the user readwrite on the prefix of the run (--prefix)."
    }
  },
  "platform": {
    "told": "etcd is not tested on this kind of processor, and wants to hear that you know",
    "why": "It is tested on amd64, arm64, ppc64le and s390x. Older releases know fewer of them.",
    "remedy": "Set the variable ETCD_UNSUPPORTED_ARCH, for example to arm64, or take a release for this processor.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "Refusing to run etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set"
      ],
      "last-words": [
        "unsupported platform",
        "ETCD_UNSUPPORTED_ARCH"
      ],
      "only-at-end": true
    }
  },
  "port-permission": {
    "told": "it may not listen at that port",
    "why": "Ports below 1024 are for root.",
    "remedy": "Take a port above 1023, or run it as another user.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "bind: permission denied"
      ],
      "only-at-end": true
    }
  },
  "port-taken": {
    "told": "another program has the port {what}, most often another etcd that runs there already",
    "why": "Two programs cannot listen at the same address and port.",
    "remedy": "Find it with \"ss -ltnp\", and stop one of them, or give this one other ports.",
    "effect": "does-not-start",
    "check": "\"ss -ltnp\" names the program that listens there.",
    "run": {
      "says": "another program has a port of {who}",
      "remedy": "Repeat the run: it takes other ports."
    },
    "log": {
      "last-words": [
        "address already in use",
        "listen tcp… {what}: bind: address already in use",
        "listen udp… {what}: bind: address already in use"
      ],
      "only-at-end": true
    }
  },
  "proxy-data": {
    "told": "its data directory has data of a proxy, which this release does not have, or both a proxy's and a member's",
    "why": "The proxy for the API v2 kept a folder proxy beside the folder member. 3.6 has dropped it.",
    "remedy": "If this is to be a member, move the folder proxy out of the data directory, and keep the folder member. For a proxy use \"etcd grpc-proxy start\" or \"bench grpc-proxy\".",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "invalid datadir. Both member and proxy directories exist.",
        "invalid datadir; both member and proxy directories exist",
        "v2 http proxy has already been deprecated in 3.6"
      ],
      "only-at-end": true
    }
  },
  "quota-near": {
    "told": "its database is nearly as large as its quota allows",
    "why": "At the quota etcd raises the alarm NOSPACE and refuses every put.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "effect": "later",
    "check": "Compare DB SIZE in \"etcdctl endpoint status --cluster -w table\" with --quota-backend-bytes."
  },
  "quota": {
    "told": "its database is as large as its quota allows, and it refuses writes",
    "why": "Old revisions and free pages count, too.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts, defragments and disarms the alarm. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, and no snapshot is being streamed. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "effect": "no-writes",
    "check": "\"etcdctl alarm list\" has NOSPACE, and \"etcdctl endpoint status --cluster -w table\" the size of each database.",
    "says": "the database was [{count} times ]as large as its quota allows, and all writes were refused[, for {time} in all]",
    "error": [
      "database space exceeded"
    ],
    "run": {
      "says": "the database has reached its space quota (alarm NOSPACE), and takes no more writes",
      "remedy": "Raise --quota-backend-bytes or write less data. To clear the alarm on your own cluster, run `bench fix space`."
    },
    "log": {
      "follows": [
        "/health error due to …",
        "applying raft message exceeded backend quota",
        "/health error; QGET failed … (status code …)",
        "serving /health false due to an alarm",
        "alarm disarmed",
        "alarm raised",
        "alarm … raised by peer …",
        "message exceeded backend quota; raising alarm"
      ]
    }
  },
  "refused-connections": {
    "told": "it refused connections of others, or they refused its certificate",
    "why": "With TLS both sides check the certificate of the other one.",
    "remedy": "The error says what does not fit: a certificate that has expired, is of another CA, or does not name the address; or a caller that speaks plain HTTP.",
    "effect": "away",
    "log": {
      "tells": [
        "rejected connection",
        "rejected connection on client endpoint",
        "rejected connection on peer endpoint"
      ]
    }
  },
  "refused-writes": {
    "told": "it refuses many writes of clients",
    "why": "What is refused is not written, and trying it again does not help.",
    "remedy": "The error in the log of the client says why, and \"bench explain\" says what it means.",
    "effect": "none"
  },
  "removed-and-started": {
    "told": "it was started again though it had been removed from the cluster",
    "why": "Members never come back under the same ID. The others refuse it.",
    "remedy": "To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
    "effect": "does-not-start",
    "says": "{who} was started though it had been removed: with its old data, or with --initial-cluster-state=new",
    "cause": "removed"
  },
  "removed-data": {
    "told": "its data directory was emptied or moved while it ran",
    "why": "etcd looks into it every 30 s for files that it does not need any more, and ends when it is gone.",
    "remedy": "Find out what removed the data: a /tmp cleaner, an unmounted volume, or a script. If the data still exists, put it back before you start etcd. Otherwise, restore a single-member cluster from its latest backup (\"bench fix restore FILE\"). In a larger cluster: Check that the other members have a quorum and the data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps.",
    "effect": "ends",
    "says": "{who} ended: {told}",
    "log": {
      "last-words": [
        "member/wal: no such file or directory",
        "member/snap: no such file or directory"
      ],
      "only-at-end": true
    }
  },
  "removed-while-away": {
    "told": "it was removed from the cluster, perhaps while it was away, or it was started with an old WAL directory",
    "why": "Members never come back under the same ID. The others refuse it, and it ends.",
    "remedy": "To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
    "effect": "does-not-start",
    "says": "{who} was removed from the cluster, perhaps while it was away, or it was started with an old WAL directory; the others refuse it",
    "cause": "removed"
  },
  "removed": {
    "told": "it was removed from the cluster",
    "why": "Members never come back under the same ID. The others refuse it, and it ends.",
    "remedy": "To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
    "effect": "does-not-start",
    "check": "\"etcdctl member list\" on another member does not have its ID.",
    "run": {
      "says": "{who} was removed from the cluster",
      "remedy": "Find out who else changes this cluster."
    },
    "log": {
      "follows": [
        "server error",
        "… attempted to restore snapshot but it is not in the ConfState …; should never happen",
        "data-dir used by this member must be removed"
      ],
      "last-words": [
        "permanently removed from the cluster"
      ]
    }
  },
  "reverted-learners": {
    "told": "it takes members for learners that were promoted: etcd 3.5.1 to 3.5.19 did not note that where 3.6 looks for it",
    "why": "3.6 reads the members from its database, and 3.5 from another place. There the members are still learners, and more than 3.6 allows.",
    "remedy": "Start the release again that it had before: its data are intact. Upgrade each member of 3.5 to 3.5.26 or a later 3.5 first, and restart each once more. Wait until all are healthy, and then go on to 3.6.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "membership: too many learner members"
      ],
      "only-at-end": true
    }
  },
  "revision-fall": {
    "told": "its revision went back, as when it is restored from an older backup",
    "why": "Clients that watched before get no events until the old revision is reached again, and keep old data in their caches, as those of Kubernetes do.",
    "remedy": "Restart the clients that ran before the restore: in Kubernetes the API servers, then controllers, schedulers and kubelets. Next time restore with --bump-revision 1000000000 --mark-compacted (3.4.27, 3.5.10, 3.6 and later): it tells them to read everything again.",
    "effect": "wrong-data"
  },
  "scarce-memory": {
    "told": "its machine had no memory left",
    "why": "The kernel ends the program that frees the most, and that may be etcd.",
    "remedy": "Give etcd more memory, or find out who else uses it.",
    "effect": "later",
    "says": "{who} had no memory left, and the kernel looked for a program to kill",
    "cause": "no-memory",
    "log": {
      "outside": [
        "etcd invoked oom-killer"
      ]
    }
  },
  "set-twice": {
    "told": "a setting is given twice, as a flag and as the variable {what}",
    "why": "etcd takes no setting from both, even if they are equal.",
    "remedy": "Take out one of the two, and start it again. \"bench check --config FILE\" finds all that are set twice.",
    "effect": "does-not-start",
    "check": "\"systemctl cat etcd\" shows the flags, and Environment= or the file behind EnvironmentFile= the variables.",
    "log": {
      "last-words": [
        "conflicting environment variable \"{what}\" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)",
        "conflicting environment variable is shadowed by corresponding command-line flag"
      ],
      "only-at-end": true
    }
  },
  "settings": {
    "told": "it does not take its settings",
    "why": "It checks all flags, variables and its configuration file before it starts.",
    "remedy": "Correct what it names. \"bench check --config FILE\" explains it.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "advertise client URLs are not set",
        "When listening on specific address(es), this etcd process must advertise accessible url(s) to each connected client.",
        "error verifying flags, …. See 'etcd --help'."
      ],
      "last-words": [
        "conflicting environment variable",
        "is required when",
        "URL scheme must",
        "URL address does not",
        "etcd --help",
        "must be set",
        "must be \"host:port\"",
        "must be in the format \"host:port\"",
        "must be specified",
        "must be provided",
        "error verifying flags",
        "invalid value",
        "is not a valid",
        "is not valid",
        "parse …missing port",
        "parse …invalid",
        "error parsing",
        "unmarshal errors",
        "cannot unmarshal … into Go struct field configYAML",
        "URL must not contain a path",
        "exceeds maximum",
        "exceed maximum",
        "Expect at least one context able to serve grpc",
        "multiple discovery or bootstrap flags are set",
        "unexpected clusterState",
        "auto-compaction-mode",
        "has duplicate url",
        "initial cluster unset",
        "invalid peer-transport-security",
        "cipher suites cannot be configured",
        "is greater than max version",
        "cannot bind both",
        "--log-outputs requires",
        "invalid log rotation config",
        "unknown logger option",
        "requires enabling feature gate"
      ]
    }
  },
  "short-log": {
    "told": "its write-ahead log in member/wal ends before the last write that it had confirmed, as a power cut or a full disk leaves it",
    "why": "It notes which writes are confirmed, and finds that some of them are not in its log.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its own data: {told}",
    "cause": "broken-data",
    "log": {
      "last-words": [
        "state.commit … is out of range"
      ],
      "only-at-end": true
    }
  },
  "silent": {
    "told": "it fell silent",
    "why": "The others lost it, and its own log has ended.",
    "remedy": "See whether its process runs. If not, the journal of the machine says who killed it; if it does, look at the network and the disk.",
    "effect": "ends",
    "says": "{who} fell silent (killed, halted or cut off)",
    "cause": "killed"
  },
  "slow-commits": {
    "told": "its disk is slow to commit its database",
    "why": "Reads and writes of that member wait while it commits.",
    "remedy": "Put the data on a faster disk that nothing else writes to.",
    "effect": "slow",
    "check": "\"bench check\" on that machine measures its disk."
  },
  "slow-disk": {
    "told": "its disk is slow to sync what etcd writes",
    "why": "Every write waits for an fsync on a majority. Slow ones also delay heartbeats, which starts elections.",
    "remedy": "Find out what else writes to that disk. If it is still slow, put the data directory, or only the WAL, on a dedicated SSD. Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
    "effect": "slow",
    "check": "\"bench check\" on that machine measures its disk.",
    "says": "the disk of {who} needed up to {time} for a sync",
    "procedure": {
      "title": "Move the WAL of an existing member to a dedicated disk",
      "steps": [
        {
          "text": "Check that all members are healthy (\"etcdctl endpoint health --cluster\"), and save a snapshot. Change one member at a time. These steps are for standalone etcd and kubeadm: other distributions manage the flags and mounts of etcd themselves."
        },
        {
          "text": "Stop the member, and keep it stopped until step 6. With kubeadm, move etcd.yaml out of /etc/kubernetes/manifests."
        },
        {
          "text": "In a root shell on its host, set both paths. WAL_DIR must be a new directory directly below the mount point of the new disk.",
          "commands": "DATA_DIR=/var/lib/etcd\nWAL_DIR=/mnt/wal/etcd\n"
        },
        {
          "text": "Copy the WAL, verify the copy, and move the original aside. If a command fails, the rest is skipped and the member is unchanged. In that case, do not continue with step 5.",
          "commands": "(\n  set -eu\n  old=\"$DATA_DIR/member/wal\"\n  ls \"$old\"/*.wal\n  mountpoint \"$(dirname \"$WAL_DIR\")\"\n  exec 9<\"$DATA_DIR/member/snap/db\"\n  flock -n 9 || { echo \"etcd is still running\" >&2; exit 1; }\n  mkdir \"$WAL_DIR\"\n  trap 'rm -r \"$WAL_DIR\"' EXIT\n  cp -a \"$old/.\" \"$WAL_DIR\"\n  chown -R --reference=\"$old\" \"$WAL_DIR\"\n  sync -f \"$WAL_DIR\"\n  diff -r \"$old\" \"$WAL_DIR\"\n  mv -T \"$old\" \"$old.before-move\"\n  trap - EXIT\n  echo \"Done. Start etcd with --wal-dir=$WAL_DIR\"\n)\n"
        },
        {
          "text": "Set --wal-dir to that path, and add the disk to /etc/fstab. With systemd, also add the path to RequiresMountsFor=. With kubeadm, also add a hostPath volume and a volumeMount for the mount point to etcd.yaml. \"kubeadm upgrade\" rewrites that file, so keep these changes in a patch (--patches)."
        },
        {
          "text": "Start the member, and wait until it is healthy before you change the next one. Then delete member/wal.before-move: it is now out of date, and etcd must never start from it."
        }
      ]
    },
    "log": {
      "tells": [
        "slow fdatasync"
      ]
    }
  },
  "slow-requests": {
    "told": "requests took long",
    "why": "The disk, the network, a busy machine or a large answer delays them.",
    "remedy": "Look at the logs of all members for the same time. Most often it is a slow disk (\"bench check\" on that machine tries it), too little CPU, or a network that loses packets; \"bench check --endpoints ...\" tells them apart.",
    "effect": "slow",
    "says": "requests at {who} took up to {time}, and these logs do not say why",
    "log": {
      "tells": [
        "timed out waiting for read index response (local node might have slow network)",
        "waiting for ReadIndex response took too long, retrying",
        "apply request took too long"
      ],
      "follows": [
        "avoid queries with large range/delete range!",
        "request stats",
        "server is likely overloaded",
        "timed out sending read state",
        "failed to get read index from Raft",
        "ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader",
        "…request \"…\" with result \"…\" took too long (…) to execute",
        "ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader (request ID want …, got …)",
        "timed out waiting for read index response (local node might have slow network) timeout: …",
        "waiting for ReadIndex response took too long, retrying (sent-request-id: …, retry-timeout: …)",
        "… (leader …) A tick missed to fire. Node blocks too long!",
        "sync duration of …, expected less than …",
        "failed to publish local member to cluster through raft"
      ]
    }
  },
  "slow-watcher": {
    "told": "a client does not read its watches, or not fast enough",
    "why": "Its cache is behind, and etcd keeps the events for it in memory. After the next compaction it has to list all keys again.",
    "remedy": "Find the client: \"bench check --endpoints local --traffic\" on the machine of that member names it. Restart it. If it falls behind again, give it more CPU or a faster network, or let it watch less.",
    "effect": "slow",
    "check": "The metrics etcd_debugging_mvcc_slow_watcher_total and etcd_debugging_mvcc_pending_events_total of one member stay above 0."
  },
  "small-quota": {
    "told": "a member has a smaller quota than the others, and is full before them",
    "why": "etcd refuses every put in the cluster as soon as one member has reached its own quota.",
    "remedy": "Restart that member with the --quota-backend-bytes of the others. Then disarm the alarm, if it is raised.",
    "effect": "no-writes",
    "check": "Compare the metric etcd_server_quota_backend_bytes of the members."
  },
  "snapshot-not-sent": {
    "told": "a member that was far behind did not get the database from it",
    "why": "The connection broke, or the other member had no room for it. The leader tries again.",
    "remedy": "Look at the log of that member, at the room on its disk (it needs twice the size of the database), and at the network between the two. A large database needs minutes: watches and backups can wait until then.",
    "effect": "away",
    "log": {
      "tells": [
        "failed to save incoming database snapshot",
        "database snapshot [index: …, to: …] failed to be sent out (…)",
        "failed to send database snapshot"
      ],
      "follows": [
        "failed to send database snapshot to writer",
        "failed to write database snapshot out [written bytes: …]: …"
      ]
    }
  },
  "snapshot-without-database": {
    "told": "a snapshot in member/snap has no database file beside it, as a power cut or a crash leaves it",
    "why": "A snapshot of the log and the database belong together. etcd was ended between the two.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its own data: {told}",
    "cause": "broken-data",
    "log": {
      "follows": [
        "failed to find [SNAPSHOT-INDEX].snap.db"
      ],
      "last-words": [
        "failed to find database snapshot file",
        "snapshot file doesn't exist",
        "recovering backend from snapshot error: …snapshot file doesn't exist"
      ],
      "only-at-end": true
    }
  },
  "standstill-in-sync": {
    "told": "it stood still in a sync, because its disk did not answer, or it was paused",
    "why": "A disk that is slow is so more than once. A single long sync may as well be a process that did not run.",
    "remedy": "Look for a snapshot or a migration of its virtual machine at that time, and for programs that used all of its CPU. \"bench check\" on that machine tries its disk.",
    "effect": "no-writes",
    "says": "{who} stood still for {time} in a sync: its disk did not answer, or it was paused",
    "cause": "standstill"
  },
  "standstill": {
    "told": "it stood still, because it was paused, or got no CPU",
    "why": "A virtual machine stands still while it is copied or moved.",
    "remedy": "Look for a snapshot or a migration of its virtual machine at that time, and for programs that used all of its CPU.",
    "effect": "no-writes",
    "says": "{who} stood still for {time}: it was paused, or got no CPU"
  },
  "stopped-once": {
    "told": "something outside stopped it",
    "why": "Somebody asked it to stop, a probe of Kubernetes failed, or systemd gave up its start.",
    "remedy": "Look at what asked: \"kubectl describe pod\" names a probe that failed, and \"journalctl -u etcd\" a start that systemd gave up (TimeoutStartSec=). Compare the address, port and certificates of the probe with those of etcd, and give it more time.",
    "effect": "later",
    "says": "something outside stopped {who} {time} after its start: that is no fault of etcd, and if it happens after each start, most likely a probe fails",
    "cause": "stopped"
  },
  "stopped-server": {
    "told": "the member that was asked is being stopped",
    "why": "It closes its connections in order. A client with all members in its endpoints goes on at another one.",
    "remedy": "Give the client all members in --endpoints. If nobody stopped it, \"bench check --log\" says why it ended.",
    "effect": "none",
    "error": [
      "etcdserver: server stopped"
    ]
  },
  "stopped": {
    "told": "something outside stops it again and again",
    "why": "A probe of Kubernetes, or systemd, ends what is not ready in time.",
    "remedy": "Look at what asked: \"kubectl describe pod\" names a probe that failed, and \"journalctl -u etcd\" a start that systemd gave up (TimeoutStartSec=). Compare the address, port and certificates of the probe with those of etcd, and give it more time.",
    "effect": "ends",
    "says": "something outside stopped {who} {time} after each of {count} starts, most likely a probe that failed: etcd did what it was asked, and had no fault of its own"
  },
  "stored-members": {
    "told": "its database has other members than its log, which an upgrade to 3.6 would take over",
    "why": "Releases before 3.5.26 did not always write changes of the members to both.",
    "remedy": "Run the newest 3.5 before any upgrade to 3.6, and wait for its next snapshot of the log. \"bench check --endpoints ...\" compares the two lists.",
    "effect": "later",
    "log": {
      "tells": [
        "failed to delete zombie member from backend",
        "Failed to sync learner promotion for v3store"
      ]
    }
  },
  "stuck-reads": {
    "told": "reads waited for an answer of the leader",
    "why": "A linearizable read asks the leader whether what it has is the newest.",
    "remedy": "Look at the logs of all members for the same time. Most often it is a slow disk (\"bench check\" on that machine tries it), too little CPU, or a network that loses packets; \"bench check --endpoints ...\" tells them apart.",
    "effect": "slow",
    "says": "requests at {who} waited for an answer of the leader, and these logs do not say why",
    "cause": "slow-requests"
  },
  "talos-spec": {
    "told": "Talos has not started etcd yet: it does not know with which address",
    "why": "Talos makes the settings of etcd of the name and the addresses of the machine. Without an address that fits cluster.etcd.advertisedSubnets it has none.",
    "remedy": "Give the machine an address in cluster.etcd.advertisedSubnets, or correct that setting. \"talosctl get addresses\" lists what it has.",
    "effect": "does-not-start",
    "check": "\"talosctl get addresses\" has no address in these subnets, or \"talosctl get etcdspec\" is empty.",
    "error": [
      "service[etcd](Waiting): Waiting for etcd spec"
    ]
  },
  "thin-margin": {
    "told": "writes stop when one more member fails",
    "why": "Every write needs a majority of the voters. Those that are down or never started count too.",
    "remedy": "Bring back the members that are away. Run three or five members.",
    "effect": "later"
  },
  "timed-out-requests": {
    "told": "requests found no majority in time",
    "why": "A write counts when more than half of the members have it on their disks. The leader was lost meanwhile, or they were too slow.",
    "remedy": "Look at the logs of all members for the same time. Most often it is a slow disk (\"bench check\" on that machine tries it), too little CPU, or a network that loses packets; \"bench check --endpoints ...\" tells them apart.",
    "effect": "slow",
    "says": "requests at {who} found no majority in time, and these logs do not say why",
    "cause": "slow-requests",
    "error": [
      "etcdserver: request timed out"
    ]
  },
  "tls-ignored": {
    "told": "it speaks plain HTTP at one of its addresses, though it has a certificate",
    "why": "etcd uses certificates only for addresses that begin with https://.",
    "remedy": "If nobody may read along, write https:// in --listen-client-urls or --listen-peer-urls, and in the URLs that it advertises. For peers change one member after the other, with \"etcdctl member update\".",
    "effect": "later",
    "log": {
      "tells": [
        "The scheme of client url … is HTTP while client cert auth (--client-cert-auth) is enabled. Ignored client cert auth for this url.",
        "The scheme of client url … is HTTP while peer key/cert files are presented. Ignored key/cert files.",
        "The scheme of peer url … is HTTP while client cert auth (--peer-client-cert-auth) is enabled. Ignored client cert auth for this url.",
        "The scheme of peer url … is HTTP while peer key/cert files are presented. Ignored peer key/cert files.",
        "scheme is HTTP while --client-cert-auth is enabled; ignoring client cert auth for this URL",
        "scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for this URL",
        "scheme is HTTP while key and cert files are present; ignoring key and cert files",
        "scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth for this URL",
        "scheme is http or unix while key and cert files are present; ignoring key and cert files"
      ]
    }
  },
  "tls-to-plain": {
    "told": "a client speaks TLS to a port without it",
    "why": "The client has a URL with https, and this etcd was started with http there.",
    "remedy": "Write http:// in the client's endpoints, or better, give etcd a certificate (--cert-file, --key-file) and an https URL.",
    "effect": "away",
    "error": [
      "authentication handshake failed: tls: first record does not look like a TLS handshake"
    ]
  },
  "too-many-learners": {
    "told": "the cluster has a learner already, and takes no second one",
    "why": "Each learner is sent the whole database. One is the limit without --max-learners (3.6).",
    "remedy": "Wait until the one that is there has all data, and repeat it: kubeadm, k3s and Talos promote it by themselves. If it stays a learner, promote it (\"etcdctl member promote\"), or remove it if it is gone for good.",
    "effect": "none",
    "error": [
      "etcdserver: too many learner members in cluster"
    ]
  },
  "too-many-operations": {
    "told": "a transaction has more operations than allowed",
    "why": "etcd takes 128 in one transaction without --max-txn-ops.",
    "remedy": "Split it into several, or raise --max-txn-ops on all members.",
    "effect": "none",
    "error": [
      "too many operations in txn request"
    ]
  },
  "too-many-requests": {
    "told": "it refused requests, because it has too many that it has not carried out yet",
    "why": "More than 5,000 writes are confirmed and wait. Its disk or its CPU is too slow for the load.",
    "remedy": "Look with \"bench check --endpoints ...\" at what limits it, and with --traffic at who writes so much.",
    "effect": "no-writes",
    "error": [
      "etcdserver: too many requests"
    ],
    "run": {
      "says": "more than 5,000 requests waited to be applied, and the server refused others",
      "remedy": "Lower the rate or --clients. A slow backend commit lets requests wait."
    }
  },
  "unequal-clusters": {
    "told": "it is in another cluster than the others",
    "why": "It was started as a new cluster once, or with the data of another one. Each cluster has an ID, and members talk only to those with the same.",
    "remedy": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "cluster ID mismatch",
        "request cluster ID mismatch",
        "request cluster ID mismatch (got … want …)",
        "request sent was ignored (cluster ID mismatch: peer[…]=…, local=…)",
        "request sent was ignored by remote peer due to cluster ID mismatch",
        "request sent was ignored (cluster ID mismatch: remote[…]=…, local=…)",
        "request sent was ignored due to cluster ID mismatch"
      ],
      "last-words": [
        "cluster ID mismatch"
      ]
    }
  },
  "unequal-data": {
    "told": "two members have different data",
    "why": "etcd compares the members now and then, and raises the alarm CORRUPT. Until 3.5 it names whoever differs from the leader, which may be the only one that is right.",
    "remedy": "Compare the members with \"etcdctl endpoint hashkv --cluster\". If one differs from a majority that agrees, copy its data and replace it, whichever member the alarm names; \"bench check --endpoints ...\" prints the procedure. If all hashes are equal, only disarm the alarm. If no majority agrees, delete nothing, and save a snapshot of each member.",
    "effect": "wrong-data",
    "check": "\"etcdctl endpoint hashkv --cluster -w table\" has different hashes for the same revision.",
    "says": "{who} had different data, and these logs do not say which are right",
    "cause": "broken-data",
    "error": [
      "etcdserver: corrupt cluster"
    ],
    "run": {
      "says": "the members hold different data (alarm CORRUPT), and take no more writes",
      "remedy": "Find the member whose hash differs (`etcdctl endpoint hashkv --cluster`), and replace it with an empty one."
    }
  },
  "unequal-files": {
    "told": "its write-ahead log in member/wal and its database in member/snap are of different moments",
    "why": "One of them was copied, restored or emptied without the other, or a crash cost one its last writes.",
    "remedy": "If the WAL or the database was replaced by an older copy and you still have the newer one, copy the data directory and put the newer one back. Otherwise the member needs new data. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "does-not-start",
    "log": {
      "tells": [
        "unexpected error (…)"
      ],
      "last-words": [
        "unexpected committed entry index",
        "unexpected leader snapshot from outdated index",
        "first index of committed entry[…] should <= appliedi[…] + 1",
        "snapshot index […] should > appliedi[…] + 1",
        "after(…) is out of range [committed",
        "applied(…) is out of range [prevApplied(…), committed",
        "applying(…) is out of range [prevApplying(…), committed",
        "entries[…:…) is unavailable from storage",
        "entry … conflict with committed entry [committed",
        "slice[…,…) out of bound",
        "unexpected error when getting the last term",
        "unexpected error when getting unapplied entries",
        "error scanning unapplied entries",
        "unexpected error getting unapplied entries",
        "compact … is out of bound lastindex",
        "entries' hi(…) is out of bound lastindex",
        "missing log entry [last: …, append at",
        "snapshot … is out of bound lastindex",
        "failed to find local ID in cluster members",
        "failed to find local ID … in cluster",
        "database file (… index …) does not match with snapshot (index …)"
      ],
      "only-at-end": true
    }
  },
  "unequal-releases": {
    "told": "members of releases that do not work together call each other",
    "why": "etcd works with the minor release before and after its own.",
    "remedy": "Compare the releases with \"etcdctl endpoint status --cluster -w table\", and bring the odd member to the minor release of the others, one minor release at a time.",
    "effect": "away",
    "log": {
      "tells": [
        "request version incompatibility (…)",
        "request sent was ignored by remote peer due to server version incompatibility",
        "request sent was ignored by peer",
        "request sent was ignored by peer … (server version incompatible)",
        "cluster version of remote member is not compatible; too high",
        "cluster version of remote member is not compatible; too low",
        "the running cluster version(…) is higher than the maximum cluster version(…) supported",
        "the running cluster version(…) is lower than the minimal cluster version(…) supported"
      ],
      "follows": [
        "failed to check version compatibility",
        "failed version compatibility check",
        "cannot understand the cluster version of member … (…)",
        "cannot understand the version of member … (…)"
      ]
    }
  },
  "unequal-users": {
    "told": "a member refuses a user whom the others let in",
    "why": "Its keys for --auth-token=jwt are not those of the others, or it was added with a snapshot, after which early releases of 3.5 forget tokens or users.",
    "remedy": "With --auth-token=jwt, give all members the same key pair. Without it, restart that member, and update etcd.",
    "effect": "away"
  },
  "unfit-file-system": {
    "told": "the file system of its data directory cannot lock a file, or map one into memory",
    "why": "etcd does both with its database. Shared folders of virtual machines and some network file systems refuse that. The data are not damaged by it.",
    "remedy": "Put the data directory on a local disk or a block volume. If it has data already, copy them there while etcd is stopped, and remove nothing.",
    "effect": "does-not-start",
    "check": "\"findmnt -T DATA-DIR\" shows the kind of file system: nfs, cifs, vboxsf, 9p or fuse.",
    "log": {
      "last-words": [
        "no locks available",
        "cannot open database at … (no locks available)",
        "failed to open database: invalid argument",
        "cannot open database at … (invalid argument)",
        "failed to open database: no such device",
        "cannot open database at … (no such device)",
        "failed to open database: errno 524",
        "cannot open database at … (errno 524)",
        "failed to open database: operation not supported",
        "cannot open database at … (operation not supported)",
        "failed to open database: function not implemented",
        "cannot open database at … (function not implemented)"
      ],
      "only-at-end": true
    }
  },
  "unknown-end": {
    "told": "it ended by itself",
    "why": "Its last words name something that it cannot go on with.",
    "remedy": "Correct what it names, and start it again.",
    "effect": "ends",
    "says": "{who} ended by itself",
    "cause": "start",
    "run": {
      "says": "{who} ended by itself",
      "remedy": "Correct what the server names, and repeat."
    }
  },
  "unknown-flag": {
    "told": "this release does not have the flag {what}",
    "why": "Each release drops some flags of the one before.",
    "remedy": "Take it out of the settings. \"bench check --config FILE\" names all that this release does not take.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "flag provided but not defined: {what}",
        "unknown flag",
        "unknown shorthand flag"
      ],
      "only-at-end": true
    }
  },
  "unknown-name": {
    "told": "DNS does not know the name {what}",
    "why": "It looks up the names in its settings before it starts.",
    "remedy": "Look it up on that machine with \"getent hosts\". In Kubernetes, the service of the members needs publishNotReadyAddresses.",
    "effect": "does-not-start",
    "check": "\"getent hosts NAME\" on that machine finds nothing.",
    "log": {
      "follows": [
        "failed to parse URL Host while resolving URL",
        "failed to resolve URL Host",
        "failed to resolve URL Host; returning",
        "failed resolving host … (…); retrying in …",
        "could not resolve host …",
        "could not parse url … during tcp resolving"
      ],
      "last-words": [
        "no such host",
        "lookup {what}: no such host",
        "lookup {what} …: no such host",
        "lookup {what} …server misbehaving",
        "lookup {what} …i/o timeout",
        "lookup {what}: i/o timeout"
      ]
    }
  },
  "unopened-database": {
    "told": "it could not open its database file member/snap/db",
    "why": "The error behind these words says why. By themselves they are no sign of damage.",
    "remedy": "Look at the error, and at the owner, the rights and the file system of that file. Empty nothing. \"bench check --backup DATA-DIR/member/snap/db\" says whether the file is whole.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "failed to open database",
        "cannot open database at"
      ],
      "only-at-end": true
    }
  },
  "unreached-peer": {
    "told": "another member stood still, or the network was cut",
    "why": "Nothing came from it any more, though the connection was there.",
    "remedy": "Look at the log of that member for the same time.",
    "effect": "away",
    "says": "{who} could not be reached: it stood still, or the network was cut",
    "cause": "cut-off"
  },
  "unreadable-entry": {
    "told": "it cannot read an entry of its write-ahead log: another release wrote it, or it is damaged",
    "why": "An upgrade over two minor releases in a short time leaves entries that the new release does not know.",
    "remedy": "If etcd was just upgraded, start the previous version again. Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other. Otherwise the WAL is corrupt. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "does-not-start",
    "log": {
      "tells": [
        "failed to unmarshal",
        "unmarshal … should never fail: …",
        "failed to unmarshal member",
        "unmarshal member should never fail: …"
      ],
      "last-words": [
        "unmarshal should never fail",
        "cannot parse invalid wire-format data"
      ],
      "only-at-end": true
    }
  },
  "unreadable-members": {
    "told": "it cannot read its stored list of members",
    "why": "It needs the list to know whom to call.",
    "remedy": "In etcd 3.6.0 to 3.6.3 this is a bug after a member was removed and added again: the data is intact, so start a later patch version. In other versions the member list is corrupt. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "failed to nodeToMember",
        "nodeToMember should never fail"
      ],
      "only-at-end": true
    }
  },
  "upgrade-left": {
    "told": "its members run different releases",
    "why": "An upgrade goes on, or was not finished. The cluster offers only what the oldest member has.",
    "remedy": "Finish the upgrade.",
    "effect": "later"
  },
  "url-not-listed": {
    "told": "its --initial-advertise-peer-urls are not those that --initial-cluster has for it",
    "why": "The others would call it at another address than the one that it tells them.",
    "remedy": "Write the same URLs in both, with the same scheme and port. Names must resolve to the same addresses.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "forgot to set --initial-advertise-peer-urls?",
        "forgot to set --initial-cluster?"
      ],
      "last-words": [
        "--initial-cluster has",
        "--initial-cluster must include",
        "--initial-advertise-peer-urls …must",
        "--initial-advertise-peer-urls …does not",
        "--initial-advertise-peer-urls has … but missing from --initial-cluster",
        "failed to resolve … to match --initial-cluster",
        "has different advertised URLs"
      ],
      "only-at-end": true
    }
  },
  "wal-mount": {
    "told": "its --wal-dir {what} is a mount point, which etcd cannot replace",
    "why": "At its first start it makes the folder beside it, as NAME.tmp, and renames that.",
    "remedy": "Set --wal-dir to a subdirectory of the mount point: /mnt/wal/etcd instead of /mnt/wal. Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
    "effect": "does-not-start",
    "check": "\"findmnt DIRECTORY\" shows that a file system is mounted there.",
    "log": {
      "last-words": [
        "unlinkat {what}: device or resource busy",
        "rename {what} …: device or resource busy"
      ],
      "only-at-end": true
    }
  }
};

/** Words that several remedies share. */
export const ways: Readonly<Record<'its-data' | 'replace-steps' | 'replace' | 'restore' | 'restore-if-intact' | 'restore-backup' | 'replace-if-quorum' | 'replace-or-restore' | 'replace-or-restore-backup' | 'join' | 'defrag-preconditions' | 'shrink-data' | 'free-disk' | 'move-wal' | 'bridge' | 'raft-snapshot' | 'outside' | 'find-stranger' | 'find-caller' | 'look-at-certificates' | 'look-for-pause' | 'fewer-connections' | 'find-slowness', string>> = {
  "its-data": "its data directory and, if it has one, its --wal-dir",
  "replace-steps": "(1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps.",
  "replace": "Check that the other members have a quorum and the data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps.",
  "restore": "Stop the member, and copy its data directory and, if it has one, its --wal-dir. Delete nothing. Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "restore-if-intact": "Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "restore-backup": "Stop the member, and copy its data directory and, if it has one, its --wal-dir. Delete nothing. Its database is unusable, so restore your latest backup: \"bench fix restore FILE\".",
  "replace-if-quorum": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup.",
  "replace-or-restore": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member: Verify its database with \"bench check --backup DATA-DIR/member/snap/db\". If that is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "replace-or-restore-backup": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory and, if it has one, its --wal-dir. (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start it with --initial-cluster-state=existing. Never start it empty before it is removed. \"bench fix replace\" guides you through these steps. If the quorum is lost for good, give \"bench fix restore\" a copy of each data directory, or a backup. If it is the only member, keep a copy of its data, and restore your latest backup: \"bench fix restore FILE\".",
  "join": "To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
  "defrag-preconditions": "Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, and no snapshot is being streamed.",
  "shrink-data": "Defragmenting now would free almost nothing: live keys, and any history that is not yet compacted, fill the database. Find the largest key prefixes with \"bench check --endpoints ... --contents\", delete the keys that you do not need, and stop their writer. Then run \"bench fix space\", which also compacts the history. If you need all the data, check that the disks have room, restart each member with a larger --quota-backend-bytes, and run \"etcdctl alarm disarm\".",
  "free-disk": "Free disk space first, and do not defragment until then: defragmentation writes a copy of the data in use, and a full disk can crash the member. Delete any member/snap/db.tmp.* file that a failed defragmentation left behind, but nothing else in the data directory. Enlarge the volume, or remove unrelated files, until that copy fits. Then run \"bench check --endpoints ...\" for the next step.",
  "move-wal": "Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
  "bridge": "Upgrade each member of 3.5 to 3.5.26 or a later 3.5 first, and restart each once more. Wait until all are healthy, and then go on to 3.6.",
  "raft-snapshot": "Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other.",
  "outside": "Look at what asked: \"kubectl describe pod\" names a probe that failed, and \"journalctl -u etcd\" a start that systemd gave up (TimeoutStartSec=). Compare the address, port and certificates of the probe with those of etcd, and give it more time.",
  "find-stranger": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To bring it back, first check that the other members have a quorum and the data (\"bench check --endpoints ...\"). (1) Stop it, move away its data directory and, if it has one, its --wal-dir, and keep what you moved. (2) Run \"etcdctl member add\". (3) Start it with --initial-cluster-state=existing and the --initial-cluster that this command printed.",
  "find-caller": "Find that caller by its address: it may be a client, a probe or a member.",
  "look-at-certificates": "\"bench check --endpoints ...\" looks at all of them.",
  "look-for-pause": "Look for a snapshot or a migration of its virtual machine at that time, and for programs that used all of its CPU.",
  "fewer-connections": "Find who keeps so many connections (ss -tnp on that machine): a client needs one, and closes it when it ends. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart one member after the other.",
  "find-slowness": "Look at the logs of all members for the same time. Most often it is a slow disk (\"bench check\" on that machine tries it), too little CPU, or a network that loses packets; \"bench check --endpoints ...\" tells them apart."
};

/** Warnings and errors of a healthy etcd. */
export const harmless: readonly string[] = [
  "failed to apply request",
  "failed to apply request \"…\" with response \"…\" took (…) to execute, err is …",
  "Running http and grpc server on single port. This is not recommended for production.",
  "The underlying file has changed, so reuse the already opened file (…): …",
  "An incompatible key … exists in the source bucket",
  "An incompatible key … exists in the target bucket",
  "Moving bucket \"…\" failed: …",
  "The source and target buckets are not in the same db file, source bucket in … and target bucket in …",
  "The source bucket (…) and the target bucket (…) are the same bucket",
  "Failed to decode request: …",
  "Failed to get header from client: …",
  "Failed to send request: …",
  "Failed to start streaming: …",
  "Failed to terminate client stream: …",
  "unknown JWT options",
  "unknown JWT options: …",
  "'root' user cannot revoke 'root' role",
  "cannot delete 'root' role",
  "cannot delete 'root' user",
  "the role root must not be deleted",
  "the role root must not be revoked from the user root",
  "the user root must not be deleted",
  "Use default bcrypt-cost … instead of the invalid value …",
  "use default bcrypt cost instead of the invalid given cost",
  "failed to bcrypt hash password",
  "failed to hash password: …",
  "failed to save consistentIndex,syncConsistentIndex is nil",
  "ignored grant role request to a user",
  "user … is already granted role …",
  "ignoring common name in gRPC-gateway proxy request",
  "ignoring common name in gRPC-gateway proxy request …",
  "simple token is not cryptographically signed",
  "check file permission",
  "check file permission: …",
  "remove file failed",
  "failed to remove temp file(s) in snapshot directory",
  "failed to lock file",
  "failed to lock file, path: …, error: …",
  "failed to read files",
  "failed to read files, dir: …, error: …",
  "AllowedCN is deprecated, use AllowedCNs instead",
  "AllowedHostname is deprecated, use AllowedHostnames instead",
  "automatically generate certificates",
  "Detected that checkpointing is enabled without persistence. Consider enabling experimental-enable-lease-checkpoint-persist",
  "Detected that checkpointing is enabled without persistence. Consider enabling feature gate LeaseCheckpointPersist",
  "ignoring client auto TLS since certs given",
  "ignoring peer auto TLS since certs given",
  "it isn't recommended to use default name, please set a value for --name. Note that etcd might run into issue when multiple members have the same default name",
  "unable to set a member local address due to lack of suitable local addresses",
  "couldn't parse log level string: …, continuing with default levels",
  "Flag `enable-v2` is deprecated and will get removed in etcd 3.6.",
  "Flag `experimental-enable-v2v3` is deprecated and will get removed in etcd 3.6.",
  "failed to close conn to …: …",
  "failed to close connection",
  "path is already registered by user handler",
  "path … already registered by user handler",
  "--experimental-warning-unary-request-duration is deprecated, and will be decommissioned in v3.7. Use --warning-unary-request-duration instead.",
  "cannot set special environment variable",
  "'data-dir' was empty; using default",
  "no data-dir provided, using default data-dir ./…",
  "DNS SRV discovery ignored since the proxy has already been initialized. Valid cluster file found at \"…\"",
  "DNS SRV discovery ignored since the proxy has already been initialized; valid cluster file found",
  "discovery token ignored since the proxy has already been initialized. Valid cluster file found at \"…\"",
  "discovery token ignored since the proxy has already been initialized; valid cluster file found",
  "found invalid file under data directory",
  "found invalid file/dir … under data dir … (Ignore this if you are upgrading etcd)",
  "proxy failed to marshal peer URLs",
  "proxy failed to rename cluster file",
  "proxy failed to write cluster file",
  "proxy: error on marshal peer urls …",
  "proxy: error on updating clusterfile …",
  "proxy: error on writing urls …",
  "proxy: …",
  "running etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set",
  "--insecure-skip-tls-verify was given, this grpc proxy process skips authentication of etcd server TLS certificates. This option should be enabled only for testing purposes.",
  "ordering recovery failed, retrying in 1s",
  "failed to notify systemd for readiness",
  "failed to notify systemd for readiness: …",
  "failed to validate discovered endpoints",
  "/health error",
  "/health error (status code …)",
  "Health request error",
  "Health request error path=… (status code …)",
  "some health checks cannot be excluded",
  "some health checks cannot be excluded, missing-health-checks=…",
  "failed to encode members response",
  "failed to encode membership members",
  "Removing zombie member from v3store",
  "Syncing member in v3store",
  "skipped attributes update of removed member",
  "skipped removing already removed member",
  "skipped updating attributes of removed member …",
  "skipped removing already removed peer",
  "failed to add peer into prober",
  "failed to add peer … into prober",
  "closed TCP streaming connection with remote peer",
  "closed an existing TCP streaming connection with peer … (… writer)",
  "established TCP streaming connection with remote peer",
  "failed to close connection with remote peer",
  "failed to close remote peer connection",
  "peer … (reader) connection close error: …",
  "peer … (writer) connection close error: …",
  "stopped TCP streaming connection with remote peer",
  "rate limit on stream reader with remote peer",
  "streaming with peer … (… reader) rate limiter error: …",
  "failed to parse index from filename",
  "failed to parse index from filename: … (…)",
  "found unexpected non-snap file; skipping",
  "skipped unexpected non snapshot file …",
  "failed to remove orphaned .snap.db file",
  "failed to remove orphaned .snap.db file: … (…)",
  "found orphaned .snap.db file; deleting",
  "found orphaned .snap.db file; deleting: …",
  "attempted to grant a duplicate role for a user",
  "attempted to revoke a ungranted role for a user",
  "error creating guest role. aborting auth enable.",
  "error disabling auth (…)",
  "error enabling auth (…)",
  "failed to create a guest role; aborting auth enable",
  "failed to disable auth",
  "failed to enable auth",
  "failed to create auth directories",
  "failed to create auth directories in the store (…)",
  "failed to detect auth settings",
  "failed to detect auth settings (…)",
  "internal bookkeeping value for enabled isn't valid JSON",
  "internal bookkeeping value for enabled isn't valid JSON (…)",
  "error adding member … (…)",
  "error removing member … (…)",
  "error updating member … (…)",
  "error writing event (…)",
  "failed to add a member",
  "failed to encode event",
  "failed to encode members response (…)",
  "failed to remove a member",
  "failed to update a member",
  "failed to write key event",
  "a user does not have root role for resource",
  "auth: incorrect password for user: …",
  "auth: invalid access for unauthenticated user on resource ….",
  "auth: invalid access for user … on key ….",
  "auth: malformed basic auth encoding",
  "auth: user … does not have the … role for resource ….",
  "baseRoles error encoding on …",
  "baseUsers error encoding on …",
  "error encoding auth state on …",
  "failed to encode a auth state",
  "failed to encode a role",
  "failed to encode a user",
  "failed to encode base roles",
  "failed to encode roles",
  "failed to encode users",
  "forRole error encoding on …",
  "forUser error encoding on …",
  "incorrect password",
  "invalid access for a guest role on key",
  "invalid access for user on key",
  "malformed basic auth encoding",
  "error marshalling leader stats (…)",
  "failed to marshal leader stats",
  "Failed to close conn to …: …",
  "etcdserver: failed to register grpc metrics",
  "grpc service status changed",
  "failed to receive lease keepalive request from gRPC stream",
  "failed to receive lease keepalive request from gRPC stream (\"…\")",
  "failed to send lease keepalive response to gRPC stream",
  "failed to send lease keepalive response to gRPC stream (\"…\")",
  "failed to receive watch request from gRPC stream",
  "failed to receive watch request from gRPC stream (\"…\")",
  "failed to send pending watch response to gRPC stream",
  "failed to send pending watch response to gRPC stream (\"…\")",
  "failed to send watch control response to gRPC stream",
  "failed to send watch control response to gRPC stream (\"…\")",
  "failed to send watch response to gRPC stream",
  "failed to send watch response to gRPC stream (\"…\")",
  "error closing snapshot (…)",
  "failed to close snapshot",
  "adjusting watch progress notify interval to minimum period",
  "adjusting watch progress notify interval to minimum period …",
  "unexpected error code",
  "unimplemented alarm activation (…)",
  "unimplemented alarm deactivation",
  "unimplemented alarm deactivation (…)",
  "V2 discovery is deprecated!",
  "consistent index was never saved",
  "consistent index never saved (snapshot index=…)",
  "discovery token is ignored since cluster already initialized; valid logs are found",
  "discovery token ignored since a cluster has already been initialized. Valid log found at \"…\"",
  "member … has a higher version …",
  "the local etcd version … is not up-to-date",
  "leader found higher-versioned member",
  "Skipped peer's hash",
  "cannot fetch hash from remote peer; local member is behind",
  "cannot fetch hash from slow remote peer",
  "failed hash kv request",
  "failed to get hashKV",
  "failed to marshal hashKV response",
  "failed to unmarshal request",
  "found different compact revision values from remote peer",
  "skipped revision in compaction hash check; was not able to check all peers",
  "… cannot check hash of peer(…): peer has a different compact revision … (revision:…)",
  "… cannot check the hash of peer(\"…\") at revision …: local node is lagging behind(\"…\")",
  "… cannot check the hash of peer(\"…\") at revision …: peer is lagging behind(\"…\")",
  "… hash-kv error \"…\" on peer \"…\" with revision …",
  "failed to check hash KV",
  "cannot monitor file descriptor usage (…)",
  "failed to get file descriptor limit",
  "failed to get file descriptor usage",
  "Current member isn't a leader",
  "Current member … isn't a leader (new-lead=…)",
  "Failed to check current member's leadership",
  "Failed to check current member's leadership: …",
  "Ignore the checkpoint request because current member isn't a leader",
  "Ignore the checkpoint request because current member … isn't a leader",
  "Ignore the lease revoking request because current member isn't a leader",
  "Ignore the lease revoking request because current member … isn't a leader",
  "Failed to detect schema version",
  "Failed to detect storage schema version. Please wait till wal snapshot before upgrading cluster.",
  "Failed to monitor cluster version",
  "error updating cluster version (…)",
  "failed to revoke lease",
  "failed to revoke … (\"…\")",
  "failed to update cluster version",
  "failed to cancel downgrade",
  "aborting cluster version update; server is stopped",
  "canceled sending merged snapshot; server stopping",
  "server has stopped (skipping goAttach)",
  "server has stopped; skipping GoAttach",
  "server has stopped; skipping goAttach",
  "stopped publish because server is stopped",
  "stopped publish because server is stopping",
  "leadership transfer failed",
  "… failed to transfer leadership (…)",
  "unexpected error during readonly txn",
  "Unexpected lease renew context error",
  "failed to update storage version",
  "remotes server has mismatching etcd version",
  "snapshotting is taking more than … seconds to finish transferring … MB [started at …]",
  "snapshotting taking too long to transfer",
  "cannot detach …",
  "unexpected error from lease detach: …",
  "failed to detach old lease from a key",
  "Overriding default of GA feature gate …=…. It will be removed in a future release.",
  "Overriding default of deprecated feature gate …=…. It will be removed in a future release.",
  "Setting GA feature gate …=…. It will be removed in a future release.",
  "Setting deprecated feature gate …=…. It will be removed in a future release.",
  "found invalid env …",
  "found invalid environment variable",
  "unrecognized environment variable",
  "unrecognized environment variable …",
  "flag \"-…\" is no longer supported - ignoring.",
  "flag is no longer supported - ignoring",
  "index(…) is out of range [0, lastIndex(…)] in findConflictByTerm",
  "ignoring MsgForgetLeader due to ReadOnlyLeaseBased",
  "pending MsgReadIndex should be released only after first commit in current term",
  "… appending new entries to log would exceed uncommitted entry size limit; dropping proposal",
  "… attempted to restore snapshot as leader; should never happen",
  "… cannot campaign at term … since there are still pending configuration changes to apply",
  "… cannot campaign at term … since there are still … pending configuration changes to apply",
  "… invalid format of MsgReadIndexResp from …, entries count: …",
  "… is unpromotable and can not campaign",
  "… is unpromotable and can not campaign; ignoring MsgHup",
  "… is unpromotable; campaign() should have been called",
  "tombstone encountered error",
  "Unexpected negative revision range start",
  "WARNING: --v2-deprecation=write-only-skip-check is enabled; v2 content detected, but validation check is being bypassed",
  "ignored file in WAL directory",
  "ignored file … in wal",
  "failed to close WAL",
  "failed to close the parent data directory file",
  "failed to close:",
  "failed to unlock during closing wal: …",
  "--… is deprecated in … and will be decommissioned in …",
  "Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead",
  "…grpc: Server.processUnaryRPC failed to write status…",
  "…grpc: Server.processStreamingRPC failed to write status…",
  "…grpc: Server.handleStream failed to write status…",
  "…grpc: Server.Serve failed to create ServerTransport: …",
  "…grpc: Server.Serve failed to complete security handshake from …",
  "…grpc: server failed to encode response: …",
  "…transport: http2Server.HandleStreams failed to read frame: …",
  "…transport: http2Server.HandleStreams received bogus greeting from client: …",
  "…transport: loopyWriter.run returning. …",
  "…Encountered http2.StreamError: …",
  "…Failed to decode metadata header …",
  "…ccResolverWrapper: reporting error to cc: …",
  "…Adjusting keepalive ping interval to minimum period of …",
  "…grpc: addrConn.…",
  "a client connection failed",
  "a peer connection failed",
  "failed to revoke expired leases",
  "a changed TLS file cannot be used",
  "the backup has no sha256, so nothing shows whether its values have changed",
  "the log beside the backup begins later, so the writes between are missing",
  "the log beside the backup cannot be read, so the writes that only it had are missing",
  "cannot render the metrics",
  "cannot remove a segment of the log",
  "cannot remove a snapshot",
  "a snapshot file cannot be used",
  "cut a torn record off the log",
  "dropped a Raft message that is too long",
  "no more client connections are accepted until others end; new clients have to wait",
  "failed to raise the alarm CORRUPT",
  "request sent was ignored by remote peer",
  "found hash mismatch: the data of a member differ from those of the others",
  "rejected stream from remote peer because it was removed",
  "rejected the stream from peer … since it was removed",
  "reject message from removed member …",
  "rejected Raft message from removed member"
];
