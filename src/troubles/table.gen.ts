/** Made by `npm run troubles` of the files in `troubles`: one file because it is not to be read. */
import type { Trouble } from './trouble.ts';

export type TroubleId =
  | 'aborted-handshakes'
  | 'address-of-one-node'
  | 'alarm-left'
  | 'api-not-served'
  | 'apiserver-cannot-decode'
  | 'apiserver-cannot-decrypt'
  | 'apiserver-storage-failing'
  | 'apiserver-watch-cache'
  | 'apisix-gateway'
  | 'auth-token'
  | 'auto-tls'
  | 'away-peer'
  | 'bitnami-headless-service'
  | 'bitnami-member-id'
  | 'bitnami-no-snapshot'
  | 'bitnami-peers-silent'
  | 'blocked'
  | 'broken-data'
  | 'canceled-connection'
  | 'certificate-ca'
  | 'certificate-ends'
  | 'certificate-file'
  | 'certificate-name'
  | 'certificate-not-allowed'
  | 'certificate-time'
  | 'certificate-use'
  | 'certificate'
  | 'cipher-suites'
  | 'client-cannot-connect'
  | 'client-certificate-rejected'
  | 'client-host-error'
  | 'client-receive-limit'
  | 'client-server-name'
  | 'client-slow-operations'
  | 'client-without-tls'
  | 'clock-or-network'
  | 'clocks'
  | 'clusters-of-one'
  | 'compacted-revision'
  | 'compaction-failed'
  | 'connect-denied'
  | 'connection-closed'
  | 'conntrack-full'
  | 'container-setup'
  | 'cpu-contention'
  | 'cpu-or-disk'
  | 'cpu-quota'
  | 'cpu'
  | 'crash-loop'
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
  | 'detached-data'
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
  | 'duplicate-key'
  | 'election-timeout'
  | 'elections'
  | 'empty-host'
  | 'empty-path'
  | 'equal-names'
  | 'etcd-bug'
  | 'even-voters'
  | 'failed-probe'
  | 'failed-reads'
  | 'failing-requests'
  | 'far-apart'
  | 'few-descriptors'
  | 'few-inodes'
  | 'first-snapshot'
  | 'followers-apart'
  | 'forced'
  | 'former-members'
  | 'fragmentation'
  | 'future-revision'
  | 'gateway-common-name'
  | 'grpc-metrics-missing'
  | 'health-check-failed'
  | 'heavy-client'
  | 'heavy-writer'
  | 'hidden-from-api'
  | 'hidden-in-container'
  | 'host-refused'
  | 'host-unreachable'
  | 'http-not-served'
  | 'huge-response'
  | 'image-pull'
  | 'io-priority'
  | 'io-throttled'
  | 'k0s-join'
  | 'k3s-address-changed'
  | 'k3s-duplicate-name'
  | 'k3s-join-unanswered'
  | 'k3s-join'
  | 'k3s-newer-files'
  | 'k3s-own-etcd'
  | 'k3s-reset-flag'
  | 'k3s-token'
  | 'k3s-turn'
  | 'k3s-waiting'
  | 'killed-peer'
  | 'killed-unseen'
  | 'killed'
  | 'known-already'
  | 'kubeadm-data-exists'
  | 'kubeadm-etcd-unhealthy'
  | 'kubeadm-member-left'
  | 'kubeadm-no-endpoints'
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
  | 'learner-not-promoted'
  | 'lease-gone'
  | 'leases-stay'
  | 'left-stopped'
  | 'listener-failed'
  | 'little-room'
  | 'log-refused'
  | 'login-refused'
  | 'long-read'
  | 'lost-data'
  | 'lost-heartbeats'
  | 'lost-leader'
  | 'lost-lease'
  | 'lost-passwords'
  | 'low-bandwidth'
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
  | 'memory-pressure'
  | 'milvus-session-lost'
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
  | 'no-local-ports'
  | 'no-majority'
  | 'no-memory'
  | 'no-other-member'
  | 'no-program'
  | 'no-quota'
  | 'no-room'
  | 'no-root-user'
  | 'no-spare-member'
  | 'no-such-address'
  | 'no-such-user'
  | 'no-tls'
  | 'no-user'
  | 'no-users'
  | 'no-way-between'
  | 'not-grpc'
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
  | 'one-way-link'
  | 'open-files'
  | 'openshift-etcd-degraded'
  | 'other-backup'
  | 'other-cluster'
  | 'other-member'
  | 'other-release'
  | 'other-writers'
  | 'out-of-memory'
  | 'packet-loss'
  | 'path-mtu'
  | 'patroni-alone'
  | 'paused'
  | 'peer-away'
  | 'peer-cut-off'
  | 'peer-down'
  | 'peer-errors'
  | 'peer-port-unreachable'
  | 'peer-proxy'
  | 'peer-refuses'
  | 'peer-url'
  | 'peer-without-name'
  | 'peer-without-tls'
  | 'permission-denied'
  | 'plain-to-tls'
  | 'platform'
  | 'pod-evicted'
  | 'pod-not-ready'
  | 'pod-not-running'
  | 'pod-unschedulable'
  | 'port-permission'
  | 'port-taken'
  | 'probe-restarts'
  | 'proxy-data'
  | 'quota-near'
  | 'quota'
  | 'read-only-disk'
  | 'refused-connections'
  | 'refused-writes'
  | 'rejected-requests'
  | 'removed-and-started'
  | 'removed-data'
  | 'removed-peer-calls'
  | 'removed-while-away'
  | 'removed'
  | 'restarted-empty'
  | 'restore-target-exists'
  | 'reverted-learners'
  | 'revision-fall'
  | 'sandbox-restarts'
  | 'scarce-memory'
  | 'separate-cluster'
  | 'set-twice'
  | 'settings'
  | 'short-log'
  | 'silent'
  | 'slow-applies'
  | 'slow-commits'
  | 'slow-disk-history'
  | 'slow-disk'
  | 'slow-member'
  | 'slow-network'
  | 'slow-requests'
  | 'slow-snapshot-stream'
  | 'slow-watcher'
  | 'small-quota'
  | 'snapshot-endpoints'
  | 'snapshot-not-sent'
  | 'snapshot-without-database'
  | 'snapshot-without-hash'
  | 'stale-ca'
  | 'standstill-in-sync'
  | 'standstill'
  | 'start-timeout'
  | 'stopped-once'
  | 'stopped-server'
  | 'stopped'
  | 'stored-members'
  | 'stuck-reads'
  | 'talos-already-bootstrapped'
  | 'talos-bootstrap'
  | 'talos-members-differ'
  | 'talos-service'
  | 'talos-spec'
  | 'thin-margin'
  | 'thread-limit'
  | 'timed-out-requests'
  | 'tls-files'
  | 'tls-ignored'
  | 'tls-mismatch'
  | 'tls-to-plain'
  | 'token-signature'
  | 'too-few-pods'
  | 'too-many-learners'
  | 'too-many-operations'
  | 'too-many-requests'
  | 'unequal-clusters'
  | 'unequal-data'
  | 'unequal-files'
  | 'unequal-flags'
  | 'unequal-releases'
  | 'unequal-users'
  | 'unexpanded-variable'
  | 'unfit-file-system'
  | 'unit-path-missing'
  | 'unknown-end'
  | 'unknown-flag'
  | 'unknown-name'
  | 'unknown-peer'
  | 'unopened-database'
  | 'unreached-peer'
  | 'unreadable-entry'
  | 'unreadable-members'
  | 'upgrade-left'
  | 'url-not-listed'
  | 'version-too-old'
  | 'volume-mount'
  | 'volume-unbound'
  | 'wal-mount'
  | 'wrapper-error'
  | 'wrong-architecture'
  | 'wrong-client-url'
  | 'wrong-file-type'
  | 'wrong-probe';

export const troubles: Readonly<Record<TroubleId, Omit<Trouble, 'examples'>>> = {
  "aborted-handshakes": {
    "told": "a caller opens connections and closes them before the TLS handshake completes, as a TCP health check or a port scan does",
    "why": "etcd logs each connection that ends without a handshake. A client whose connect timeout is too short also causes these log lines.",
    "remedy": "Identify the caller by its address: it may be a client, a probe or a peer. If it is a probe or a load balancer, the log lines are harmless. To avoid them, have the caller request /health over HTTP on --listen-metrics-urls.",
    "effect": "none"
  },
  "address-of-one-node": {
    "told": "the kubeadm configuration gives every etcd member the address of a single node",
    "why": "etcd fails to start on the second control plane node, which has a different address.",
    "remedy": "Remove the settings with that address from the kubeadm configuration. kubeadm then fills in each node's own address.",
    "effect": "does-not-start"
  },
  "alarm-left": {
    "told": "the NOSPACE alarm is still raised, although the database is below its quota again",
    "why": "etcd never disarms an alarm by itself, and rejects every put while the alarm is raised.",
    "remedy": "Run \"etcdctl alarm disarm\".",
    "effect": "no-writes",
    "check": "\"etcdctl alarm list\" shows NOSPACE, and \"etcdctl endpoint status --cluster -w table\" shows sizes well below the quota."
  },
  "api-not-served": {
    "told": "the client uses an HTTP API that this etcd does not serve",
    "why": "The v2 API is disabled by default since etcd 3.4, and removed in 3.6. The v3 JSON gateway can be disabled, and is off by default in some versions if etcd uses a configuration file.",
    "remedy": "Switch the client to the v3 API. In Patroni, use the section \"etcd3\" instead of \"etcd\". If the client already uses v3, set \"enable-grpc-gateway: true\" in the etcd configuration.",
    "effect": "none",
    "client": {
      "messages": [
        "gRPC gateway is not enabled in etcd cluster",
        "Failed to get list of machines from …404 page not found",
        "Bad response : 404 page not found",
        "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint"
      ]
    }
  },
  "apiserver-cannot-decode": {
    "told": "the Kubernetes API server cannot decode an object that is stored in etcd",
    "why": "etcd returned the value, but it is not a valid Kubernetes object. It is corrupt, or was written by something other than the API server.",
    "remedy": "Take a snapshot before you change anything. Then run \"bench check\" on a control plane node, to see whether the members have the same data.",
    "effect": "none",
    "client": {
      "messages": [
        "unexpected ListAndWatch error: …proto: wrong wireType",
        "unexpected ListAndWatch error: …illegal tag",
        "unexpected ListAndWatch error: …illegal wireType"
      ]
    }
  },
  "apiserver-cannot-decrypt": {
    "told": "the Kubernetes API server cannot decrypt objects that are stored in etcd",
    "why": "etcd returned the data, but the encryption configuration of this API server lacks the key or provider that encrypted it, or its KMS plugin failed.",
    "remedy": "Compare the --encryption-provider-config file on all control plane nodes, and restore any key or provider that was removed. If you use KMS, check the log of the plugin. Do not delete the objects.",
    "effect": "none",
    "client": {
      "messages": [
        "identity transformer tried to read encrypted data",
        "the provided value does not match any of the supported transformers",
        "no matching prefix found",
        "no matching key was found for the provided",
        "failed to decrypt DEK",
        "unable to transform key \"/"
      ]
    }
  },
  "apiserver-storage-failing": {
    "told": "the Kubernetes API server cannot read from etcd",
    "why": "The API server reports that its requests to etcd fail, but not why. etcd may be down, slow or without a quorum, or may reject the connection.",
    "remedy": "Run \"bench check\" on a control plane node. If etcd is not running there, save its log (\"crictl ps -a --name etcd\", then \"crictl logs ID > etcd.log 2>&1\"), and run \"bench check etcd.log\".",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "[-]etcd failed",
        "[-]etcd-readiness failed",
        "etcd check failed",
        "etcd-readiness check failed",
        "error getting data from etcd",
        "etcd client connection not yet established",
        "Unable to create storage backend",
        "error creating storage factory",
        "Error creating leases: error creating storage factory",
        "etcd: endpoint (…) compact failed"
      ]
    },
    "symptom": true
  },
  "apiserver-watch-cache": {
    "told": "the Kubernetes API server had to rebuild a watch cache from etcd",
    "why": "The watch or list request that fills the cache failed. This happens once when etcd restarts or a CRD changes. If it repeats, the error on the same line shows why.",
    "remedy": "If the message repeats, run \"bench check\" on a control plane node.",
    "effect": "none",
    "client": {
      "kind": "wrapper",
      "messages": [
        "unexpected ListAndWatch error",
        "Terminating all watchers from cacher"
      ]
    },
    "symptom": true
  },
  "apisix-gateway": {
    "told": "APISIX gets no usable response from etcd's gRPC gateway, which is probably disabled",
    "why": "APISIX needs the gRPC gateway, which etcdctl does not use. Some etcd versions disable it when they read a configuration file. If \"curl -X POST http://127.0.0.1:2379/v3/maintenance/status\" on the etcd host returns 404, set \"enable-grpc-gateway: true\" in that file.",
    "remedy": "Set \"enable-grpc-gateway: true\" in the etcd configuration, and restart the members one at a time.",
    "effect": "none",
    "client": {
      "messages": [
        "failed to read etcd dir",
        "failed to fetch data from etcd: …invalid response code: 404",
        "failed to fetch data from etcd: …404 page not found"
      ]
    },
    "symptom": true
  },
  "auth-token": {
    "told": "the value of --auth-token is invalid",
    "why": "JWT tokens require a sign-method and a matching key.",
    "remedy": "Use the form \"jwt,pub-key=FILE,priv-key=FILE,sign-method=RS256,ttl=10m\", with files that the etcd user can read, or omit the flag to use \"simple\" tokens. Use the same setting on all members.",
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
    "told": "etcd could not generate the self-signed certificates for --auto-tls or --peer-auto-tls",
    "why": "etcd writes these certificates to the fixtures directory inside its data directory.",
    "remedy": "Check the logged error. The etcd user must be able to write to the data directory, and --self-signed-cert-validity must be greater than 0.",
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
    "told": "a peer did not respond, or the connection to it was lost",
    "why": "The peer was stopped or restarted, or the network between the members failed.",
    "remedy": "Check that all members are running: \"etcdctl endpoint health --cluster\". If they are, check the network.",
    "effect": "away",
    "observed-by": [
      "members"
    ],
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
  "bitnami-headless-service": {
    "told": "the headless Service does not resolve to one IP address per initial member",
    "why": "The Bitnami start script waits until DNS lists every pod before it bootstraps a cluster. A pod has no IP address yet, the cluster domain is wrong, or DNS does not work.",
    "remedy": "Check with \"kubectl get pods -o wide\" that every etcd pod has an IP address. Then compare the chart value clusterDomain with the domain in /etc/resolv.conf of a pod, and check that cluster DNS works.",
    "effect": "does-not-start",
    "client": {
      "messages": [
        "Headless service domain does not have an IP per initial member"
      ]
    }
  },
  "bitnami-member-id": {
    "told": "the start script could not find this member's ID, so it cannot update or rejoin the cluster",
    "why": "The Bitnami script reads the ID from the file member_id or from the member list. The ID is empty if the first start did not complete, or the member was removed when its pod stopped.",
    "remedy": "Delete nothing yet. Run \"bench check --endpoints ...\" against the other members, which shows whether they have a quorum and still list this member.",
    "effect": "does-not-start",
    "error": [
      "bad member ID arg (strconv.ParseUint: parsing \"\"",
      "member_id: No such file or directory"
    ]
  },
  "bitnami-no-snapshot": {
    "told": "the Bitnami start script tried to restore a snapshot, but found none",
    "why": "The script restores a snapshot if startFromSnapshot is enabled, or if disasterRecovery is enabled and too few members respond.",
    "remedy": "Delete no volume, because the members may still have their data. Check the snapshot volume and the file name in the chart values. If you did not intend a restore, find out why the other members do not respond.",
    "effect": "does-not-start",
    "client": {
      "messages": [
        "There was no snapshot to restore"
      ]
    }
  },
  "bitnami-peers-silent": {
    "told": "the Bitnami start script could not reach enough healthy members",
    "why": "The script checks the other members before it starts etcd. The check fails when all pods start at the same time, but also when the cluster has lost its quorum, or DNS or TLS is misconfigured.",
    "remedy": "If the pods do not become ready, delete no volume. Save the log of each pod (\"kubectl logs POD > POD.log\", also with --previous), and run \"bench check *.log\".",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "Cluster not responding!",
        "Cluster not healthy, not adding self to cluster",
        "There are no enough active endpoints",
        "No active endpoints in cluster"
      ]
    },
    "symptom": true
  },
  "blocked": {
    "told": "a thread of etcd is blocked in the kernel",
    "why": "etcd makes no progress while it waits for a stalled disk, a frozen file system, or a process that has stopped reading its log output.",
    "remedy": "Run \"ps -L -o stat,wchan:32 -p PID\" to see what the threads wait for, and check \"dmesg\" for I/O errors and hung tasks.",
    "effect": "away",
    "explains": {
      "member": [
        "member-hangs",
        "member-apart",
        "cut-off",
        "member-down",
        "member-silent",
        "no-client-served",
        "failed-reads",
        "http-not-served",
        "slow-member",
        "member-behind",
        "lost-heartbeats"
      ]
    }
  },
  "broken-data": {
    "told": "etcd cannot read its data",
    "why": "A power loss, a full disk or a failing disk can corrupt the most recently written files.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its data",
    "run": {
      "says": "{who} cannot read its data",
      "remedy": "Check `dmesg` for disk errors."
    }
  },
  "canceled-connection": {
    "told": "the client closed a connection or canceled a request that it no longer needed",
    "why": "gRPC logs a warning when a client abandons a connection attempt or a request. kube-apiserver does this periodically, also when etcd is healthy.",
    "remedy": "No action is needed. If requests also fail, look for other errors in the same log.",
    "effect": "none",
    "client": {
      "kind": "harmless",
      "messages": [
        "createTransport failed to connect…operation was canceled",
        "createTransport failed to connect…use of closed network connection",
        "createTransport failed to connect…context canceled",
        "Error while dialing…operation was canceled",
        "authentication handshake failed: context canceled",
        "retrying of unary invoker failed…code = Canceled desc = context canceled",
        "grpc: the client connection is closing",
        "loopyWriter.run returning. connection error: desc = \"transport is closing\""
      ]
    },
    "symptom": true
  },
  "certificate-ca": {
    "told": "a certificate is signed by an untrusted CA",
    "why": "Each side accepts only certificates signed by a CA in its --trusted-ca-file or --cacert.",
    "remedy": "Give all members and clients the same --trusted-ca-file, and certificates signed by that CA. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "check": "\"openssl verify -CAfile CA-FILE FILE\" shows whether this CA signed the certificate.",
    "says": "{whose} was rejected because it is signed by an untrusted CA[: {error}]",
    "cause": "certificate",
    "error": [
      "unknown authority",
      "unknown certificate authority"
    ],
    "client": {
      "messages": [
        "PKIX path building failed",
        "unable to find valid certification path",
        "unable to get local issuer certificate",
        "self signed certificate in certificate chain",
        "self-signed certificate in certificate chain",
        "alert unknown ca",
        "alert: unknown_ca",
        "ALERT_UNKNOWN_CA"
      ]
    },
    "self-explanatory": true,
    "log": {
      "errors": [
        "signed by unknown authority",
        "tls: unknown certificate authority"
      ]
    }
  },
  "certificate-ends": {
    "told": "a certificate expires soon",
    "why": "Once the certificate expires, members and clients reject each other's connections.",
    "remedy": "Renew the certificate (\"kubeadm certs renew all\" with kubeadm), and restart the members one at a time.",
    "effect": "later",
    "check": "\"openssl x509 -noout -dates -in FILE\" shows the expiry date."
  },
  "certificate-file": {
    "told": "etcd cannot load the certificate or key file {what}",
    "why": "With TLS enabled, etcd reads the certificate, the key and the CA file at startup.",
    "remedy": "Check that the file exists, that the etcd user can read it, and that the key matches the certificate.",
    "effect": "does-not-start",
    "log": {
      "tells": [
        "failed to create client certificate",
        "failed to create peer certificate",
        "failed to find client cert files",
        "failed to find peer cert files"
      ],
      "follows": [
        "a changed TLS file cannot be used"
      ],
      "errors": [
        "open {what.pem}: no such file or directory",
        "open {what.crt}: no such file or directory",
        "open {what.key}: no such file or directory",
        "open {what.pem}: permission denied",
        "open {what.crt}: permission denied",
        "open {what.key}: permission denied",
        "private key does not match public key",
        "failed to find any PEM data"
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
    "told": "a certificate is not valid for the hostname or IP address in use",
    "why": "A certificate is valid only for the hostnames and IP addresses in its subjectAltName (SAN) list.",
    "remedy": "Reissue the certificate with all client and peer addresses and hostnames of this member in subjectAltName. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "check": "\"openssl x509 -noout -ext subjectAltName -in FILE\" lists the hostnames and addresses.",
    "says": "{whose} was rejected because it is not valid for the hostname or IP address in use[: {error}]",
    "cause": "certificate",
    "error": [
      "certificate relies on legacy Common Name field",
      "does not match any of",
      "doesn't contain any IP SANs",
      "not valid for any names",
      "certificate is valid for …, not"
    ],
    "client": {
      "messages": [
        "No subject alternative names matching",
        "No subject alternative names present",
        "No subject alternative DNS name matching",
        "Hostname mismatch, certificate is not valid for",
        "IP address mismatch, certificate is not valid for",
        "is not in peer certificate",
        "certificate host mismatch"
      ]
    },
    "self-explanatory": true,
    "log": {
      "errors": [
        "doesn't contain any IP SANs",
        "not valid for any names",
        "certificate is valid for …, not",
        "certificate relies on legacy Common Name field"
      ]
    }
  },
  "certificate-not-allowed": {
    "told": "a certificate is signed by the trusted CA, but its name is not among the allowed ones",
    "why": "With --peer-cert-allowed-cn or an allowed-hostname flag, etcd accepts only certificates with that name.",
    "remedy": "Compare the Common Name and SANs of the certificate with --peer-cert-allowed-cn, --peer-cert-allowed-hostname and --client-cert-allowed-hostname.",
    "effect": "away",
    "says": "{whose} was rejected because its name is not among the allowed ones",
    "cause": "certificate",
    "error": [
      "client certificate authentication failed",
      "CommonName authentication failed"
    ],
    "log": {
      "errors": [
        "CommonName authentication failed"
      ]
    }
  },
  "certificate-time": {
    "told": "a certificate has expired or is not yet valid",
    "why": "Certificates expire; those issued by kubeadm do so after one year. A wrong system clock has the same effect.",
    "remedy": "Renew the certificate (\"kubeadm certs renew all\" with kubeadm), and restart whatever uses it. Also check the clock of the host. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "check": "\"openssl x509 -noout -dates -in FILE\" shows the validity period, and \"date\" shows the system clock.",
    "says": "{whose} was rejected because it {validity}[: {error}]",
    "cause": "certificate",
    "error": [
      "certificate has expired",
      "expired certificate",
      "not yet valid"
    ],
    "client": {
      "messages": [
        "CertificateExpiredException",
        "alert certificate expired",
        "alert: certificate_expired"
      ]
    },
    "self-explanatory": true,
    "log": {
      "errors": [
        "certificate has expired",
        "tls: expired certificate"
      ]
    }
  },
  "certificate-use": {
    "told": "a certificate has the wrong extended key usage",
    "why": "The extended key usage limits a certificate to server authentication, client authentication, or both.",
    "remedy": "Reissue the rejected certificate. Client certificates need clientAuth. Peer and server certificates need both serverAuth and clientAuth, because each member also connects to its peers and to itself. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "check": "\"openssl x509 -noout -ext extendedKeyUsage -in FILE\" lists the allowed usages.",
    "says": "{whose} was rejected because it has the wrong extended key usage[: {error}]",
    "cause": "certificate",
    "error": [
      "incompatible key usage"
    ],
    "log": {
      "errors": [
        "incompatible key usage"
      ]
    }
  },
  "certificate": {
    "told": "a certificate was rejected",
    "why": "With mutual TLS, each side verifies the certificate of the other.",
    "remedy": "Replace the certificate with one that the other members accept. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "check": "The log of the other side shows, for the same time period, why it rejected the certificate.",
    "says": "{whose} was rejected[: {error}]",
    "error": [
      "bad certificate"
    ],
    "client": {
      "messages": [
        "alert: bad_certificate",
        "ALERT_BAD_CERTIFICATE"
      ]
    }
  },
  "cipher-suites": {
    "told": "the listener closed immediately, usually because --cipher-suites lacks a cipher suite that HTTP/2 requires",
    "why": "HTTP/2 requires ECDHE with AES_128_GCM_SHA256. Without such a cipher suite, etcd starts, fails to serve, and exits with an error that does not mention cipher suites.",
    "remedy": "Add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 to --cipher-suites (TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 for an ECDSA key), or omit the flag.",
    "effect": "ends",
    "check": "Run \"bench check --config FILE\", or look for --cipher-suites in the etcd configuration.",
    "log": {
      "last-words": [
        "http2: TLSConfig.CipherSuites is missing an HTTP/2-required",
        "listener failed: accept tcp …: use of closed network connection",
        "accept tcp …: use of closed network connection"
      ],
      "only-at-end": true
    }
  },
  "client-cannot-connect": {
    "told": "a client cannot reach etcd",
    "why": "The client reports that its requests or connections fail, but not why. etcd may be down or without a quorum, or the client may use the wrong address or TLS settings.",
    "remedy": "On the host of the client, run \"bench check --endpoints ...\" with the endpoints and certificates from the configuration of the client.",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "has no healthy etcd endpoint available",
        "all etcd nodes are unavailable",
        "the etcd cluster needs at least 50% and above healthy nodes",
        "none of the configured etcd works well",
        "request etcd endpoint … error",
        "failed to fetch data from etcd",
        "update endpoint: … to unhealthy",
        "Failed to get list of machines from",
        "Error communicating with DCS",
        "DCS is not accessible",
        "Etcd is not responding properly",
        "waiting on etcd",
        "Could not get the list of servers",
        "Connection to etcd failed due to",
        "etcd connection failed",
        "etcd3.exceptions.ConnectionFailedError",
        "init with etcd failed",
        "failed to create etcd client",
        "failed to connect to etcd",
        "etcd cluster is unavailable or misconfigured",
        "etcdclient: no available endpoints",
        "all SubConns are in TransientFailure",
        "failed to connect to all addresses",
        "UNAVAILABLE: io exception"
      ]
    },
    "symptom": true
  },
  "client-certificate-rejected": {
    "told": "etcd rejected the client's certificate, or the client sent none",
    "why": "With --client-cert-auth or --trusted-ca-file, etcd accepts only clients that present a valid certificate signed by the trusted CA.",
    "remedy": "Check that the client is configured with a certificate and key (etcdctl --cert and --key; kube-apiserver --etcd-certfile and --etcd-keyfile), signed by the CA in etcd's --trusted-ca-file. etcd logs the reason as \"rejected connection\".",
    "effect": "none"
  },
  "client-host-error": {
    "told": "the client could not open a socket or write a file on its own host",
    "why": "The error comes from the operating system of the client, not from etcd.",
    "remedy": "Check the resource that the error names (open file limit, memory or disk) where the client runs.",
    "effect": "none",
    "self-explanatory": true
  },
  "client-receive-limit": {
    "told": "a response exceeds the 4 MiB receive limit of the gRPC client",
    "why": "Most gRPC clients reject responses of more than 4 MiB by default. The server's --max-request-bytes does not affect this limit.",
    "remedy": "Paginate the read, or raise the limit in the client (grpc.max_receive_message_length in Python, maxInboundMessageSize in Java, MaxCallRecvMsgSize in Go).",
    "effect": "none",
    "client": {
      "messages": [
        "received message larger than max (… vs. 4194304)",
        "gRPC message exceeds maximum size 4194304"
      ]
    }
  },
  "client-server-name": {
    "told": "the client verifies the certificate against a different name than the address that it dialled",
    "why": "The certificate is valid for the dialled address. The etcd client in Kubernetes before 1.16.3 verifies every endpoint against the name of the first one. A configured TLS server name has the same effect.",
    "remedy": "Upgrade the client (for kube-apiserver, to 1.16.3 or later), or remove its TLS server name setting. The certificate does not need to be reissued.",
    "effect": "none",
    "self-explanatory": true
  },
  "client-slow-operations": {
    "told": "requests to etcd are slow",
    "why": "The client measured slow requests, but cannot see why. The most common cause is a slow disk, which etcd logs as \"slow fdatasync\". CPU starvation and network latency are also possible.",
    "remedy": "Run \"bench check --endpoints ...\" to measure the disk, CPU and network latency of the members.",
    "effect": "slow",
    "client": {
      "kind": "wrapper",
      "messages": [
        "Slow etcd operation"
      ]
    },
    "symptom": true
  },
  "client-without-tls": {
    "told": "the client sent plain HTTP to a port that expects TLS",
    "why": "The client's endpoint starts with http:// or has no scheme, and the server responded with a TLS error.",
    "remedy": "Use https:// in the client's endpoints, and give it the CA and a client certificate (etcdctl --cacert, --cert and --key; with the v2 API, --ca-file, --cert-file and --key-file). etcd needs no change.",
    "effect": "none",
    "self-explanatory": true
  },
  "clock-or-network": {
    "told": "etcd measured a small clock difference to a peer",
    "why": "etcd estimates clock drift with a network probe and assumes equal latency in both directions, so clock skew and a very slow network look the same.",
    "remedy": "Compare the clocks of both hosts (\"chronyc tracking\" or \"timedatectl\"). If they agree, measure the round trip with \"ping\".",
    "effect": "later",
    "check": "Compare \"chronyc tracking\" or \"timedatectl\" on both hosts, and run \"ping\" between them.",
    "says": "{who} measured a clock difference of {time} to {peer}; a round trip of twice that time gives the same reading",
    "cause": "clocks",
    "symptom": true,
    "observed-by": [
      "clocks"
    ]
  },
  "clocks": {
    "told": "the member's clock is ahead of a peer's clock",
    "why": "etcd keeps working, but clock skew affects leases, certificate validity and log timestamps.",
    "remedy": "Synchronize all members with the same NTP servers (chrony, systemd-timesyncd).",
    "effect": "later",
    "check": "Compare \"chronyc tracking\" or \"timedatectl\" on both hosts.",
    "says": "the clock of {who} was {time} ahead of {peer}",
    "observed-by": [
      "clocks"
    ],
    "log": {
      "tells": [
        "prober found high clock drift",
        "the clock difference against peer … is too high [… > …]"
      ]
    }
  },
  "clusters-of-one": {
    "told": "several replicas start without --initial-cluster, so each forms its own single-member cluster",
    "why": "A write to one replica is not replicated to the others.",
    "remedy": "Give all replicas the same --initial-cluster, listing every one of them.",
    "effect": "wrong-data"
  },
  "compacted-revision": {
    "told": "a client requested a revision that has been compacted",
    "why": "Compaction removes old revisions. A client that was disconnected for longer than the compaction interval cannot resume where it left off.",
    "remedy": "Have the client list its keys again and watch from the new revision. kube-apiserver and its clients do this automatically. If the error is frequent, keep more history (--auto-compaction-retention).",
    "effect": "none",
    "error": [
      "required revision has been compacted",
      "too old resource version"
    ],
    "client": {
      "kind": "harmless",
      "messages": [
        "etcd3.exceptions.RevisionCompactedError",
        "CompactedException",
        "The resourceVersion for the provided watch is too old",
        "The provided continue parameter is too old",
        "event in requested index is outdated and cleared"
      ]
    }
  },
  "compaction-failed": {
    "told": "automatic compaction failed, so the database keeps growing",
    "why": "A compaction is a write, so it requires a leader.",
    "remedy": "etcd retries automatically. If the retry also fails, check that the cluster has a leader (\"etcdctl endpoint status --cluster\"), and compact manually: \"etcdctl compact REVISION\".",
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
  "connect-denied": {
    "told": "a firewall or security policy on this host blocks outgoing connections",
    "why": "The kernel returns this error when a local packet filter, SELinux or a network policy rejects a connection. With Cilium, it also means a Service without endpoints.",
    "remedy": "Check the host's firewall rules, network policies and SELinux denials (\"ausearch -m avc\") for the address in the error.",
    "effect": "away",
    "log": {
      "errors": [
        "connect: permission denied",
        "connect: operation not permitted"
      ]
    }
  },
  "connection-closed": {
    "told": "the connection was closed before the client received a response",
    "why": "This happens on every attempt if a client connects without TLS to a TLS port, or if etcd rejects its certificate. It happens once if etcd or a proxy restarts.",
    "remedy": "Check that the endpoint uses https:// if etcd serves TLS, and that the client has a CA, a certificate and a key. If etcd rejected the connection, its log shows why: run \"bench check etcd.log\".",
    "effect": "away",
    "client": {
      "messages": [
        "error reading server preface: EOF",
        "error reading server preface: …connection reset by peer",
        "error reading from server: EOF",
        "connection closed before server preface received",
        "authentication handshake failed: EOF",
        "authentication handshake failed: …connection reset by peer",
        "desc = transport is closing",
        "last connection error: connection closed",
        "UNAVAILABLE: Network closed for unknown reason",
        "Remote end closed connection without response"
      ]
    },
    "symptom": true
  },
  "conntrack-full": {
    "told": "the kernel's connection tracking table is full",
    "why": "The kernel drops the packets of new connections, so clients and peers time out while existing connections work.",
    "remedy": "Raise net.netfilter.nf_conntrack_max with sysctl. Find what opens so many connections with \"conntrack -L\".",
    "effect": "away",
    "explains": {
      "member": [
        "member-silent",
        "no-client-served",
        "peer-url",
        "cut-off",
        "wrong-client-url",
        "peer-port-unreachable",
        "http-not-served"
      ]
    }
  },
  "container-setup": {
    "told": "the kubelet cannot create the pod's sandbox or container",
    "why": "A Secret or ConfigMap that the pod refers to is missing, or the container runtime or network plugin fails.",
    "remedy": "Create the object that the error names. If the error comes from the runtime or the network plugin, check the kubelet's log on that node.",
    "effect": "does-not-start"
  },
  "cpu-contention": {
    "told": "other workloads leave etcd no CPU time",
    "why": "etcd's threads wait in the run queue, which delays requests, fsyncs and heartbeats.",
    "remedy": "Move other workloads off the host, or reserve CPU for etcd (CPUWeight= in systemd, a CPU request in Kubernetes).",
    "effect": "slow",
    "explains": {
      "member": [
        "cpu",
        "slow-disk",
        "slow-commits",
        "slow-applies",
        "slow-requests",
        "stuck-reads",
        "timed-out-requests",
        "late-heartbeats",
        "cpu-or-disk",
        "standstill",
        "member-behind",
        "member-silent",
        "no-client-served",
        "failed-reads",
        "member-hangs",
        "http-not-served",
        "member-apart",
        "member-down",
        "no-leader",
        "standstill-in-sync",
        "clock-or-network"
      ],
      "cluster": [
        "far-apart",
        "elections"
      ]
    },
    "observed-by": [
      "cpu-contention"
    ]
  },
  "cpu-or-disk": {
    "told": "the leader sends its heartbeats late",
    "why": "Both CPU starvation and a slow disk delay heartbeats. The log cannot distinguish them, because etcd logs only fsyncs that take more than 1 s.",
    "remedy": "Run \"bench check --endpoints ...\" to find out whether the CPU or the disk is the bottleneck.",
    "effect": "slow",
    "check": "\"bench check --endpoints ...\" reports the member's fsync latency and CPU usage.",
    "says": "{who} sent heartbeats [up to {time} ]late, and {syncs} WAL fsync took more than 1 s",
    "cause": "cpu",
    "symptom": true,
    "caused-by": {
      "member": [
        "any-ends",
        "cut-off",
        "defragmentation",
        "slow-disk",
        "standstill",
        "standstill-in-sync",
        "large-reads",
        "cpu",
        "cpu-quota"
      ]
    },
    "observed-by": [
      "wal-fsync-latency"
    ]
  },
  "cpu-quota": {
    "told": "etcd is CPU-throttled",
    "why": "Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.",
    "remedy": "Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.",
    "effect": "slow",
    "check": "\"cat /sys/fs/cgroup/CGROUP/cpu.stat\", for the cgroup of etcd, shows nr_throttled increasing.",
    "explains": {
      "member": [
        "cpu",
        "cpu-contention",
        "slow-disk",
        "slow-commits",
        "late-heartbeats",
        "standstill",
        "failed-reads",
        "member-hangs",
        "member-apart",
        "member-down",
        "no-leader",
        "standstill-in-sync",
        "clock-or-network"
      ]
    },
    "observed-by": [
      "cpu-quota"
    ]
  },
  "cpu": {
    "told": "etcd is starved of CPU",
    "why": "A leader that has to wait for a CPU sends its heartbeats late.",
    "remedy": "Give etcd more CPU, or move other workloads off the host. Fsyncs of a few hundred milliseconds cause the same symptoms: run \"bench check\" on that host to rule out the disk.",
    "effect": "slow",
    "check": "\"top\" on that host shows either no idle CPU or high steal time. It also shows which processes use the CPU.",
    "says": "{who} was starved of CPU: heartbeats were [up to {time} ]late, and {syncs} WAL fsync took more than 1 s",
    "caused-by": {
      "member": [
        "any-ends",
        "cut-off",
        "defragmentation"
      ]
    },
    "observed-by": [
      "cpu"
    ]
  },
  "crash-loop": {
    "told": "the etcd container keeps exiting",
    "why": "The kubelet restarts a container that exits, with a growing delay (CrashLoopBackOff).",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD --previous\", and pass the output to \"bench check\".",
    "effect": "away",
    "symptom": true,
    "explains": {
      "member": [
        "member-down",
        "member-silent",
        "never-started"
      ]
    },
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data"
      ]
    }
  },
  "crash": {
    "told": "etcd crashed",
    "why": "etcd panics when it reaches a state that it cannot recover from.",
    "remedy": "Read the log lines before the crash, and search the etcd issue tracker for this version.",
    "effect": "ends",
    "says": "{who} crashed",
    "run": {
      "says": "{who} crashed",
      "remedy": "Read the log lines before the crash, and search the issue tracker for this version."
    }
  },
  "cut-off": {
    "told": "the member was running, but partitioned from its peers",
    "why": "A member that receives nothing from the leader for one election timeout considers the leader lost.",
    "remedy": "Check the network and the firewalls between the members at that time. For a slow network, \"bench run timeouts\" finds suitable timeouts.",
    "effect": "away",
    "check": "While the partition lasts, \"nc -zv PEER 2380\" from that host to the other members fails or is slow.",
    "says": "{who} was running, but partitioned from its peers[ for about {time}]: the network was down, or its latency exceeded the election timeout",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name",
        "peer-url",
        "member-down",
        "member-hangs",
        "left-stopped"
      ],
      "cluster": [
        "no-majority",
        "no-way-between"
      ],
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data"
      ]
    },
    "observed-by": [
      "leader"
    ]
  },
  "damaged-backup": {
    "told": "the latest backup is corrupt or incomplete",
    "why": "etcd refuses to restore a snapshot whose SHA-256 checksum does not match. However, etcd does restore a snapshot with corrupt database pages, and keys are then missing.",
    "remedy": "Take a new backup, and keep the previous one. Check the job that saved and copied this file.",
    "effect": "later",
    "check": "\"bench check --backup FILE\" verifies the entire file.",
    "client": {
      "messages": [
        "expected sha256 …, got",
        "snapshot file integrity check failed"
      ]
    }
  },
  "damaged-database": {
    "told": "the database file member/snap/db is corrupt, typically after a power loss or a disk failure",
    "why": "etcd validates database pages as it reads them, and exits when it finds an invalid one.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, keep a copy of the member's data, and restore your latest backup: \"bench fix restore FILE\".",
    "effect": "wrong-data",
    "says": "{who} could not read its data: {told}",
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
        "stack trace in etcd's …bolt.(*DB).freepages",
        "stack trace in etcd's …bolt.(*freelist).read",
        "stack trace in etcd's …bolt.(*freelist).free",
        "stack trace in etcd's …bolt.(*page).fastCheck",
        "runtime error: …out of range… in etcd's bbolt.",
        "runtime error: …out of range… in etcd's bolt.",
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
    "told": "the WAL in member/wal is corrupt, typically after a power loss or a disk failure",
    "why": "Every WAL record has a checksum. etcd repairs a truncated final record automatically, but cannot repair corruption before it.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its data: {told}",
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
    "told": "etcd cannot read a required snapshot in member/snap",
    "why": "A power loss, a full disk or a failing disk can corrupt the most recently written files.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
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
    "told": "the data directory is locked by another process",
    "why": "etcd locks its database file, because two processes writing to it would corrupt it.",
    "remedy": "Look for another etcd with the same --data-dir, and stop one of the two. Do not delete any lock file.",
    "effect": "does-not-start",
    "check": "\"fuser -v DATA-DIR/member/snap/db\" shows the process that holds the lock.",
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
    "told": "the data directory has the wrong permissions: it must be owned by the etcd user and, since 3.4.10, be inaccessible to others",
    "why": "The data directory contains every key in the cluster, including secrets.",
    "remedy": "As root, make the etcd user the owner of the data directory (\"chown -R\"), and run \"chmod 700\" on that directory only.",
    "effect": "does-not-start",
    "check": "\"ls -ld DATA-DIR\" must show drwx------ and the user that etcd runs as.",
    "run": {
      "says": "{who} lacks permission to use its files or ports",
      "remedy": "Give the user who runs bench write access to the data directory, or choose another directory with --out."
    },
    "log": {
      "errors": [
        "member/…: permission denied",
        "member/…: operation not permitted"
      ],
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
    "told": "defragmentation failed, so the database file did not shrink",
    "why": "Defragmentation writes a new file, which needs disk space for a second copy of the database.",
    "remedy": "Do not retry until you have fixed the logged error. Check the free disk space with \"df -h\": defragmentation needs space for a copy of the data in use. Then run \"bench fix defrag\".",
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
    "told": "defragmentation blocked all requests to the member",
    "why": "Defragmentation copies the entire database, and all requests to the member wait until it finishes.",
    "remedy": "Defragmentation blocks the member, so avoid it unless it frees a lot of space. \"bench fix defrag\" checks that first, and defragments one member at a time, the leader last.",
    "effect": "slow",
    "check": "\"bench check --log FILE\" on the member's log shows when each defragmentation ran and how long it took.",
    "says": "{who} {was} blocked by defragmentation for {time}"
  },
  "detached-data": {
    "told": "the data files of a running member were deleted, moved or replaced",
    "why": "etcd keeps using the files that it has open, so it appears healthy. If the directory is gone, etcd exits at its next snapshot or WAL rotation. After a restart, etcd has only the data that is on disk.",
    "remedy": "Do not restart the member yet. First save its data with \"etcdctl snapshot save\". If the directory was moved, move it back. If the directory was deleted, replace the member; in a single-member cluster, restore the snapshot that you just saved. If a restore replaced the directory, the restored data is used only after all members have been stopped and started from restored directories.",
    "effect": "ends",
    "check": "\"ls -l /proc/PID/fd\" shows the open database and WAL, with \"(deleted)\" or another path."
  },
  "different-data": {
    "told": "the initial corruption check found that the member's data differs from its peers",
    "why": "With --experimental-initial-corrupt-check or the InitialCorruptCheck feature gate, etcd compares its data with its peers before serving, and refuses to start on a mismatch.",
    "remedy": "Run \"etcdctl endpoint hashkv --cluster\" on the other members. If they have quorum and their hashes agree, \"bench fix replace\" rebuilds this member from their data. The logs do not show which member has the latest writes, so before you replace this member, copy its data directory (and its --wal-dir, if set). Delete nothing.",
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
    "told": "the discovery token has already been used, and the data directory contains no member",
    "why": "A discovery token bootstraps one cluster, once. The discovery service has already registered this member.",
    "remedy": "If the member has run before, find its old data directory and start the member with that directory. For a new cluster, use a new token.",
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
    "told": "bootstrapping through the discovery service failed",
    "why": "With --discovery, the members of a new cluster find each other through a shared discovery service.",
    "remedy": "Use a new discovery token for each cluster, or list the members in --initial-cluster instead.",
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
    "told": "the disk failed",
    "why": "etcd exits when it cannot persist a write.",
    "remedy": "Check \"dmesg\" for I/O errors. Repair or reattach the volume, and start etcd with its existing data, which may be intact. If the disk is lost, run \"bench check --endpoints ...\" against any other members: a member can be replaced only while they have quorum.",
    "effect": "ends",
    "check": "\"dmesg\" shows I/O errors for that disk.",
    "says": "{who} exited because its disk failed",
    "run": {
      "says": "the disk of {who} is failing",
      "remedy": "Check `dmesg` for disk errors, and replace the disk."
    },
    "log": {
      "errors": [
        "input/output error",
        "structure needs cleaning",
        "stale NFS file handle",
        "stale file handle",
        "member/…: transport endpoint is not connected"
      ]
    }
  },
  "disk-full": {
    "told": "the disk is full",
    "why": "etcd exits when it cannot persist a write.",
    "remedy": "Enlarge the volume or remove unrelated files, then start etcd. In the data directory, delete only member/snap/db.tmp.* files, which a failed defragmentation leaves behind. Never delete WAL files.",
    "effect": "ends",
    "check": "\"df -h\" or \"df -i\" on the data directory shows no free space or no free inodes.",
    "says": "{who} exited because its disk was full",
    "run": {
      "says": "the disk of {who} is full",
      "remedy": "Free space on the data disk, or choose a directory on another disk with --out."
    },
    "log": {
      "errors": [
        "no space left on device",
        "disk quota exceeded"
      ]
    }
  },
  "disk-write": {
    "told": "etcd could not write to its disk",
    "why": "etcd exits when it cannot persist a write, because the write would otherwise be lost.",
    "remedy": "Read the error in the log message. Check the free space (\"df -h\" and \"df -i\"), the permissions of the etcd user, and \"dmesg\" for disk errors. Then start etcd again: its data is intact up to the last acknowledged write.",
    "effect": "ends",
    "run": {
      "says": "the file system of {who} is read-only",
      "remedy": "Check `dmesg` for why the kernel remounted the file system read-only. The usual cause is a failing disk."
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
    "told": "the DNS SRV records for the cluster are missing, or do not include this member",
    "why": "With --discovery-srv, etcd looks up the SRV records _etcd-server-ssl._tcp and _etcd-server._tcp in that domain.",
    "remedy": "Run \"dig SRV _etcd-server-ssl._tcp.DOMAIN\" on that host. Each member needs a record whose hostname matches its --initial-advertise-peer-urls.",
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
    "told": "a downgrade is enabled but not finished",
    "why": "The cluster is limited to the features and the storage format of the older version.",
    "remedy": "Finish the downgrade, one member at a time. If no downgrade is intended, cancel it before you restart any member: \"bench check --endpoints ...\" prints the command.",
    "effect": "later"
  },
  "downgrade-refused": {
    "told": "a downgrade request was rejected",
    "why": "etcd downgrades only to the previous minor version, and only when all members run the same version.",
    "remedy": "Compare the versions with \"etcdctl endpoint status --cluster -w table\", and run \"etcdctl downgrade validate VERSION\" to see the reason. \"etcdctl downgrade cancel\" cancels a downgrade in progress.",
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
    "told": "Raft messages to or from a peer were dropped because a buffer was full",
    "why": "When the network or the peer cannot keep up, etcd drops the messages that do not fit in its buffers and resends them later.",
    "remedy": "Check that the peer is running, and measure packet loss and bandwidth between the two members (\"ping\", \"iperf3\").",
    "effect": "slow",
    "log": {
      "tells": [
        "dropped … to … since …sending buffer is full",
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
  "duplicate-key": {
    "told": "a transaction modifies the same key more than once",
    "why": "All changes of a transaction have the same revision, so etcd allows only one change per key.",
    "remedy": "Change the client so that each branch of a transaction writes a key only once.",
    "effect": "none",
    "client": {
      "messages": [
        "duplicate key given in txn request"
      ]
    }
  },
  "election-timeout": {
    "told": "--election-timeout is out of range for the configured --heartbeat-interval",
    "why": "etcd requires an election timeout of at least five heartbeat intervals, so that a few missed heartbeats do not trigger an election.",
    "remedy": "Set --election-timeout to ten times the heartbeat interval, and to at most 50 s.",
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
    "told": "the leader changes frequently",
    "why": "Each election blocks writes for about one election timeout.",
    "remedy": "Run \"bench check --log\" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.",
    "effect": "slow",
    "check": "The metric etcd_server_leader_changes_seen_total increases, and \"bench check --log\" shows what preceded each election.",
    "symptom": true,
    "caused-by": {
      "leader": [
        "slow-disk",
        "standstill",
        "defragmentation",
        "member-hangs",
        "member-down"
      ],
      "cluster": [
        "cpu",
        "slow-network",
        "cpu-quota",
        "far-apart"
      ]
    }
  },
  "empty-host": {
    "told": "the URL {what} has an empty host, usually because a variable was unset when the configuration was written",
    "why": "A template or shell replaces an unset variable with nothing.",
    "remedy": "Put this member's IP address into the URL. Check the other listen and advertise URLs, and the list of initial members, for a missing address too.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "expected IP in URL for binding (http://:",
        "expected IP in URL for binding (https://:"
      ],
      "only-at-end": true
    }
  },
  "empty-path": {
    "told": "a required file name is empty, such as --cert-file or --key-file for an https:// URL",
    "why": "The option is missing, or its value comes from an unset variable.",
    "remedy": "Set --cert-file and --key-file for https:// client URLs, and --peer-cert-file and --peer-key-file for https:// peer URLs. Look for other options with an empty value.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "open : no such file or directory"
      ]
    }
  },
  "equal-names": {
    "told": "two members have the same name",
    "why": "etcd looks up a member by name at startup, so names must be unique.",
    "remedy": "Give each member a unique --name, and use these names in --initial-cluster. Renaming does not affect a member's membership or data.",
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
    "told": "an internal consistency check failed, because of an etcd bug or a corrupt file",
    "why": "When etcd detects an inconsistent internal state, it exits so that the inconsistency does not reach the stored data.",
    "remedy": "Save this log and restart etcd, which usually recovers. If it exits with the same error again, copy its data directory (and its --wal-dir, if set), and start the latest patch version of the same minor version. Delete nothing. Search the etcd issue tracker for the message.",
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
    "told": "the cluster has an even number of voting members",
    "why": "An even number of voting members tolerates no more failures than a cluster with one member fewer.",
    "remedy": "Run an odd number of voting members.",
    "effect": "later"
  },
  "failed-probe": {
    "told": "etcd was restarted because its liveness probe failed",
    "why": "The kubelet restarts a container whose probe fails several times in a row. A restart does not fix an exceeded quota or a slow disk.",
    "remedy": "Point the probe at /livez or /health?exclude=NOSPACE&serializable=true, and increase its timeout.",
    "effect": "ends",
    "says": "{who} was restarted because its liveness probe failed",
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
    "told": "a member responds to status requests, but its reads fail",
    "why": "Clients connected to this member hang or get errors, although its status looks healthy.",
    "remedy": "Check the log of that member for the error that its clients receive.",
    "effect": "away",
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "few-descriptors"
      ]
    }
  },
  "failing-requests": {
    "told": "client requests fail or hang inside etcd",
    "why": "A request waits for the leader, for a quorum of members to write to disk, and for earlier requests to be applied. The request fails if these waits exceed its timeout.",
    "remedy": "Check the member's server log, CPU and disk: run \"bench check --endpoints local\" on its host. If etcd is fast, check whether the client's timeout is too short.",
    "effect": "slow",
    "symptom": true,
    "caused-by": {
      "cluster": [
        "slow-disk",
        "slow-commits",
        "cpu",
        "cpu-quota",
        "large-reads",
        "defragmentation",
        "many-logins",
        "heavy-client",
        "heavy-writer",
        "slow-network",
        "far-apart",
        "few-descriptors",
        "elections",
        "member-behind",
        "slow-applies",
        "peer-errors",
        "any-slow",
        "blocked",
        "paused"
      ]
    }
  },
  "far-apart": {
    "told": "round trips between members are slow",
    "why": "Every write waits for a round trip to a quorum. With the default timeouts, long round trips trigger elections. Both network latency and a member that is starved of CPU slow down the round trip.",
    "remedy": "Run \"ping\" between the hosts. If ping is as slow as the round trips that etcd reports, check the network path, and compare the round trip time with --heartbeat-interval and --election-timeout. If ping is fast, check both members for CPU starvation or throttling.",
    "effect": "slow",
    "check": "Run \"ping\" between the two hosts. If ping is fast, one of the members is starved of CPU.",
    "symptom": true,
    "caused-by": {
      "cluster": [
        "cpu",
        "cpu-quota"
      ]
    }
  },
  "few-descriptors": {
    "told": "etcd is running out of file descriptors",
    "why": "Each connection uses a file descriptor. Near the limit, etcd stops accepting connections.",
    "remedy": "Run \"ss -tnp\" on the member's host to find the client that holds many connections. A client needs only one connection, and should close it on exit. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart the members one at a time.",
    "effect": "later",
    "check": "\"ls /proc/PID/fd | wc -l\" is close to the limit in /proc/PID/limits.",
    "says": "{who} was running out of file descriptors, which makes new client connections and health checks hang",
    "explains": {
      "member": [
        "member-hangs",
        "member-apart"
      ]
    },
    "observed-by": [
      "connections"
    ]
  },
  "few-inodes": {
    "told": "the disk is running out of inodes",
    "why": "Without a free inode, etcd cannot create its next WAL segment or snapshot. etcd then exits, although \"df -h\" shows free space.",
    "remedy": "Run \"du -x --inodes\" on that file system to find the directory with many small files, and move them elsewhere.",
    "effect": "later"
  },
  "first-snapshot": {
    "told": "a new member is waiting for its initial snapshot",
    "why": "Until the snapshot arrives, the member serves no clients and acknowledges no writes, but it already counts toward the quorum size.",
    "remedy": "Wait, and do not restart any other member in the meantime. The new member logs \"saved database snapshot\" when the transfer is complete.",
    "effect": "away"
  },
  "followers-apart": {
    "told": "two followers can reach the leader, but not each other",
    "why": "If the leader stops, these two followers cannot elect a new one, and writes stop.",
    "remedy": "Check the firewall rules and routes between the two followers, on the peer port and in both directions. Do not restart the leader until this is fixed.",
    "effect": "away"
  },
  "forced": {
    "told": "members were removed from the cluster because another member was started with --force-new-cluster",
    "why": "--force-new-cluster creates a new single-member cluster from one member's data. The other members are not part of it, and may have newer writes.",
    "remedy": "Delete nothing: the removed members may have the newest writes. Stop all members, and for each one copy its data directory (and its --wal-dir, if set). Find out whether the removed members or the forced member (the one started with the flag) has the newest writes. Remove --force-new-cluster from the configuration. If the removed members have the newest writes, keep the forced member stopped, start the others with their data, and then replace the forced one.",
    "effect": "wrong-data",
    "says": "{who} {was} removed from the cluster: {by} was started with --force-new-cluster"
  },
  "former-members": {
    "told": "the member list stored in the database differs from the live one, and etcd 3.6 uses the stored list",
    "why": "etcd keeps two copies of the member list, and one of these operations updated only the copy that 3.5 reads: a restore with etcdctl 3.4, a start with --force-new-cluster, or a learner promotion on 3.5.1 to 3.5.19.",
    "remedy": "First upgrade every 3.5 member to 3.5.26 or a later 3.5 version, and restart each one once more. Wait until all members are healthy before you upgrade to 3.6. If the cluster already runs 3.6, remove each member that no longer exists with \"etcdctl member remove ID\".",
    "effect": "later",
    "check": "\"bench check --endpoints ... --upgrade-to 3.6\" compares the stored list with the live one."
  },
  "fragmentation": {
    "told": "the database file is fragmented: most of it is unused",
    "why": "Unused space counts toward the quota, and every snapshot and backup copies it.",
    "remedy": "Run \"bench fix defrag\": it defragments one member at a time, the leader last. Each member blocks requests while it is defragmented. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, the member has caught up with the leader, and no snapshot is being streamed.",
    "effect": "later"
  },
  "future-revision": {
    "told": "a client requested a revision that does not exist yet",
    "why": "The cluster was restored from an older backup, or the client was previously connected to another cluster.",
    "remedy": "Restart the client so that it lists its keys again. After a restore, restart all Kubernetes components. \"etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted\" prevents the revision from going backward.",
    "effect": "none",
    "error": [
      "required revision is a future revision"
    ]
  },
  "gateway-common-name": {
    "told": "etcd does not authenticate clients of the HTTP gateway by the Common Name of their certificate",
    "why": "The gateway connects to etcd with the server's own certificate, so etcd ignores the Common Name in the client's certificate.",
    "remedy": "Authenticate with a user name and password, and use a client certificate that has no Common Name. Alternatively, use gRPC.",
    "effect": "none",
    "client": {
      "messages": [
        "CommonName of client sending a request against gateway",
        "\"client-cert-auth\" cannot be used with gRPC-gateway"
      ]
    },
    "log": {
      "tells": [
        "ignoring common name in gRPC-gateway proxy request",
        "ignoring common name in gRPC-gateway proxy request …"
      ]
    }
  },
  "grpc-metrics-missing": {
    "told": "etcd could not register its gRPC metrics, so the grpc_server_* metrics miss the requests of some listeners",
    "why": "Some 3.6 versions register these metrics once for each client listener, and only the first registration succeeds. Requests are not affected.",
    "remedy": "If you rely on the grpc_server_* metrics, upgrade to the latest patch version.",
    "effect": "none",
    "log": {
      "tells": [
        "etcdserver: failed to register grpc metrics"
      ]
    }
  },
  "health-check-failed": {
    "told": "a health check of etcd failed",
    "why": "The message shows that at least one member did not pass the check, but not why. The member may be down or unreachable, the cluster may have no quorum, or the caller may use the wrong TLS settings.",
    "remedy": "Run \"bench check\" on an etcd host. If etcd is not running there, save its log (\"journalctl -u etcd > etcd.log\", or \"docker logs etcd > etcd.log 2>&1\" with RKE), and run \"bench check etcd.log\".",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "is unhealthy: failed to commit proposal",
        "is unhealthy: failed to connect",
        "Error: unhealthy cluster",
        "failed to fetch endpoints from etcd cluster member list",
        "Failed to get the status of endpoint",
        "etcd cluster is unhealthy",
        "failed to report healthy",
        "Failed to bring up Etcd Plane",
        "Failed to reconcile etcd plane",
        "failed to check health for etcd host",
        "FAILED - RETRYING: …Wait for etcd cluster to be healthy",
        "FAILED - RETRYING: …Check if etcd cluster is healthy",
        "FAILED - RETRYING: …Wait for etcd up",
        "all members must be healthy to perform an upgrade",
        "waiting for probes: …etcd"
      ]
    },
    "symptom": true
  },
  "heavy-client": {
    "told": "one client reads a large amount of data or holds many connections",
    "why": "The client uses CPU, memory or connections that all other clients need.",
    "remedy": "Change the client to list once and then watch, and to reuse one connection for all requests.",
    "effect": "slow",
    "check": "\"bench check --endpoints local --traffic\" on a member's host identifies the client."
  },
  "heavy-writer": {
    "told": "most writes go to one key or prefix, and they fill the quota or load the disks",
    "why": "Reducing these writes helps immediately. A faster disk or a larger quota helps only temporarily.",
    "remedy": "Find the client that writes these keys, and make it write less often or only on changes.",
    "effect": "slow",
    "check": "\"bench check --endpoints ... --traffic\" identifies the key or prefix."
  },
  "hidden-from-api": {
    "told": "the Kubernetes etcd does not listen on 127.0.0.1",
    "why": "The API server on the same host connects to etcd at 127.0.0.1, and cannot start without that connection.",
    "remedy": "Add https://127.0.0.1:2379 to the comma-separated list in --listen-client-urls.",
    "effect": "away"
  },
  "hidden-in-container": {
    "told": "etcd listens only on localhost, inside a container with its own network namespace",
    "why": "Clients outside the container cannot connect, even through a published port.",
    "remedy": "Set --listen-client-urls to 0.0.0.0, and --advertise-client-urls to an address that clients can reach.",
    "effect": "away"
  },
  "host-refused": {
    "told": "etcd rejected HTTP requests because of their Host header",
    "why": "Without TLS, etcd accepts only the hostnames in --host-whitelist, to prevent DNS rebinding attacks.",
    "remedy": "Add the hostname that the client uses to --host-whitelist, or use HTTPS.",
    "effect": "later",
    "log": {
      "tells": [
        "rejecting HTTP request from \"…\" to prevent DNS rebinding attacks",
        "rejecting HTTP request to prevent DNS rebinding attacks"
      ]
    }
  },
  "host-unreachable": {
    "told": "the client has no network route to the etcd host",
    "why": "The host is down, its address has changed, a route is missing, or a firewall rejects the connection.",
    "remedy": "Test the port from the host of the client with \"nc -zv ADDRESS 2379\". If the etcd host responds to ping, check its firewall for ports 2379 and 2380.",
    "effect": "away",
    "client": {
      "messages": [
        "connect: no route to host",
        "connect: network is unreachable",
        "NoRouteToHostException",
        "[Errno 113] No route to host"
      ]
    },
    "symptom": true
  },
  "http-not-served": {
    "told": "a member serves gRPC, but its HTTP endpoints hang or fail",
    "why": "Health checks, Prometheus and clients of the JSON gateway, such as Patroni and APISIX, use HTTP. These clients fail, although etcdctl, which uses gRPC, still works.",
    "remedy": "Look for gateway errors in the member's log, and check any proxy in front of its client port. To separate HTTP from gRPC traffic, set --listen-client-http-urls. For health checks, set --listen-metrics-urls.",
    "effect": "away",
    "caused-by": {
      "member": [
        "few-descriptors",
        "cpu",
        "cpu-quota",
        "certificate",
        "path-mtu",
        "packet-loss",
        "low-bandwidth"
      ]
    }
  },
  "huge-response": {
    "told": "a client requested more data in one range read than gRPC can send",
    "why": "etcd builds the whole response in memory, and gRPC cannot send a message of more than 2 GiB. In Kubernetes, the cause is an unpaginated list request for a resource whose objects are too numerous or too large.",
    "remedy": "Find the largest key prefixes with \"bench check --endpoints ... --contents\". Delete the objects that you do not need, and make the client paginate (--limit).",
    "effect": "slow",
    "log": {
      "errors": [
        "grpc: message too large",
        "trying to send message larger than max (… vs. 2147483647)"
      ]
    }
  },
  "image-pull": {
    "told": "the container image cannot be pulled",
    "why": "The image or tag does not exist, the registry requires credentials, or the node cannot reach the registry. Bitnami moved its versioned images to docker.io/bitnamilegacy in 2025.",
    "remedy": "Check the image name and tag, the pull secret, and the node's access to the registry.",
    "effect": "does-not-start"
  },
  "io-priority": {
    "told": "etcd runs with a low I/O priority",
    "why": "WAL writes queue behind all other disk I/O, which delays heartbeats.",
    "remedy": "As root, raise the I/O priority of every etcd thread: \"ionice -p PID\" alone changes only one thread. In a systemd unit, set IOSchedulingClass=best-effort and IOSchedulingPriority=0.",
    "effect": "slow"
  },
  "io-throttled": {
    "told": "a cgroup limit throttles the disk I/O of etcd",
    "why": "Each WAL fsync waits until the cgroup I/O limit allows its writes, however fast the disk is.",
    "remedy": "Raise or remove the limit (io.max, or blkio.throttle.* in cgroup v1).",
    "effect": "slow",
    "explains": {
      "member": [
        "other-writers",
        "slow-disk",
        "slow-commits",
        "slow-applies",
        "member-behind",
        "failed-reads",
        "member-hangs",
        "http-not-served",
        "member-apart",
        "member-down",
        "no-leader",
        "standstill-in-sync"
      ]
    },
    "observed-by": [
      "io-throttled"
    ]
  },
  "k0s-join": {
    "told": "k0s could not join the etcd cluster of the existing controllers",
    "why": "A new controller asks an existing one to add it as a member. That controller rejected the request, or could not complete it at the time.",
    "remedy": "Check the k0s log, for the same time period, on the controller that the join token points to. Add controllers one at a time, and wait until etcd is healthy before you add the next.",
    "effect": "does-not-start",
    "client": {
      "kind": "wrapper"
    },
    "log": {
      "outside": [
        "failed to sync etcd config: …when trying to join etcd cluster",
        "failed to sync etcd config"
      ]
    }
  },
  "k3s-address-changed": {
    "told": "the address or name of this k3s or RKE2 server has changed, and the etcd member list still has the old one; it now expects {what}",
    "why": "A server looks for its own name and peer URL in the member list, and waits until it finds them.",
    "remedy": "Give the node its previous IP address and hostname again, and pin the address with node-ip. Otherwise, first copy the node's data directory. Then remove the node from the cluster and join it again, or use \"--cluster-reset\" if it is the only server.",
    "effect": "does-not-start",
    "error": [
      "this server is a not a member of the etcd cluster. Found …, expect: {what}",
      "this server is not a member of the etcd cluster. Found …, expect: {what}",
      "this server is a not a member of the etcd cluster"
    ],
    "self-explanatory": true
  },
  "k3s-duplicate-name": {
    "told": "k3s could not join, because the etcd cluster already has a member with this node's name",
    "why": "The node was reinstalled without being removed from the cluster, or two servers have the same hostname.",
    "remedy": "If the old node is gone, remove it with \"kubectl delete node NAME\". Otherwise give this server a unique --node-name.",
    "effect": "does-not-start",
    "self-explanatory": true,
    "log": {
      "outside": [
        "duplicate node name found, please use a unique name for this node"
      ]
    }
  },
  "k3s-join-unanswered": {
    "told": "k3s could not join the existing servers: their etcd did not respond on port 2379, which suggests a firewall",
    "why": "A new server fetches the member list from the existing servers and then joins, using their ports 2379 and 2380. The request also gets no response if the etcd cluster has no leader.",
    "remedy": "Open ports 2379 and 2380 between all servers, in both directions. If they are open, check the k3s log on the first server for the same time period.",
    "effect": "does-not-start",
    "check": "Run \"nc -zv ADDRESS 2379\" from this host to the first server, and test port 2380 in both directions.",
    "log": {
      "outside": [
        "etcd cluster join failed: context deadline exceeded"
      ]
    }
  },
  "k3s-join": {
    "told": "k3s could not join the etcd cluster of the existing servers",
    "why": "A new server fetches the member list from the existing servers and then joins. The fatal error shows why that failed.",
    "remedy": "Fix the problem in the fatal error, and check the k3s log on the first server for the same time period. Ports 2379 and 2380 must be reachable on all servers.",
    "effect": "does-not-start",
    "client": {
      "kind": "wrapper",
      "messages": [
        "ETCD join failed"
      ]
    },
    "log": {
      "outside": [
        "etcd cluster join failed"
      ]
    }
  },
  "k3s-newer-files": {
    "told": "k3s or RKE2 found certificate or credential files that are newer than their copies in the datastore",
    "why": "The files were edited or regenerated on this server, or the datastore was restored from an older snapshot. The server exits because it would no longer match the other servers.",
    "remedy": "If the datastore has the versions that you want, move the files that the message lists to a backup directory, and restart the server. It recreates them from the datastore.",
    "effect": "does-not-start",
    "client": {
      "messages": [
        "newer than datastore and could cause a cluster outage"
      ]
    }
  },
  "k3s-own-etcd": {
    "told": "k3s or RKE2 cannot reach the etcd member on its own host",
    "why": "Each server that runs etcd queries its local member first. That member is still starting, has no leader, or has exited.",
    "remedy": "Check the etcd log on that host. k3s writes it to its own journal, and RKE2 to /var/log/pods/kube-system_etcd-*.",
    "effect": "does-not-start",
    "check": "\"nc -zv 127.0.0.1 2379\" on that host is refused if etcd is not running.",
    "error": [
      "Failed to check local etcd status for learner management",
      "Failed to test data store connection"
    ],
    "client": {
      "kind": "wrapper",
      "messages": [
        "Failed to test etcd connection",
        "Failed to test temporary data store connection"
      ]
    }
  },
  "k3s-reset-flag": {
    "told": "k3s or RKE2 was started with --cluster-reset again after a reset",
    "why": "The server records each reset in the file db/reset-flag, so that it does not reset the member list on every restart.",
    "remedy": "Remove cluster-reset from the command line, the systemd unit and config.yaml, and start the server normally.",
    "effect": "does-not-start",
    "client": {
      "messages": [
        "cluster membership was previously reset"
      ]
    }
  },
  "k3s-token": {
    "told": "k3s or RKE2 was started with another token than the one that encrypted the bootstrap data in etcd",
    "why": "The server token is the encryption key for the bootstrap data, so a restored or shared datastore needs the original token.",
    "remedy": "Pass the original token with --token. It is in /var/lib/rancher/k3s/server/token (or rke2) on an existing server, or in its backup.",
    "effect": "does-not-start",
    "error": [
      "bootstrap data already found and encrypted with different token"
    ]
  },
  "k3s-turn": {
    "told": "another k3s server is joining at the same time, and etcd adds only one at a time",
    "why": "A new member is a learner until it has caught up, and the cluster allows only one learner.",
    "remedy": "Wait: systemd restarts k3s, which joins once the other server has finished. Remove the other server (\"etcdctl member remove ID\") only if it is permanently gone and \"etcdctl member list\" shows it as a learner.",
    "effect": "does-not-start",
    "log": {
      "outside": [
        "ETCD join failed: etcdserver: too many learner members"
      ]
    }
  },
  "k3s-waiting": {
    "told": "k3s or RKE2 is waiting for etcd to become ready",
    "why": "The server logs this during every start. If the message repeats for minutes, etcd has not started or has no quorum.",
    "remedy": "If the message keeps repeating, save the etcd log and run \"bench check etcd.log\". With k3s, use \"journalctl -u k3s > etcd.log\". With RKE2, the log is in /var/log/pods/kube-system_etcd-*.",
    "effect": "none",
    "client": {
      "kind": "generic",
      "messages": [
        "Waiting for etcd server to become available"
      ]
    },
    "symptom": true
  },
  "killed-peer": {
    "told": "a peer connection closed abruptly",
    "why": "A member that shuts down gracefully closes its connections cleanly. A member that is killed, crashes or stalls does not.",
    "remedy": "Check the log of that member for the same time period.",
    "effect": "away",
    "says": "{who} {how}",
    "cause": "killed",
    "observed-by": [
      "members"
    ]
  },
  "killed-unseen": {
    "told": "etcd was killed, or its host went down",
    "why": "A new process started, and the previous one logged neither a shutdown nor a fatal error.",
    "remedy": "Check the system journal of the host: the etcd log does not show why the process stopped.",
    "effect": "ends",
    "says": "{who} was killed, or its host went down",
    "cause": "killed"
  },
  "killed": {
    "told": "etcd was killed",
    "why": "A signal terminated the process before it could log anything.",
    "remedy": "Check the system journal of the host to find out what killed etcd.",
    "effect": "ends",
    "says": "{who} was killed",
    "run": {
      "says": "{who} was killed by an external signal",
      "remedy": "Find out what killed the server. `dmesg` shows whether it was the OOM killer."
    },
    "log": {
      "outside": [
        "etcd…: Main process exited, code=killed, status={what}",
        "etcd…: Main process exited, code=dumped, status={what}"
      ]
    }
  },
  "known-already": {
    "told": "the data directory was empty, but the member has already been bootstrapped",
    "why": "The member tried to start as a new one, but its peers report that it has run before. With an empty data directory, it would lose writes that it has acknowledged.",
    "remedy": "If its data or WAL directory was just changed, or a volume is not mounted, correct the path or mount the volume: the data may still exist. If the data is lost: Check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps.",
    "effect": "wrong-data",
    "check": "\"etcdctl member list\" on another member shows its name, and its data directory is empty.",
    "cause": "lost-data",
    "log": {
      "last-words": [
        "has already been bootstrapped"
      ],
      "only-at-end": true
    }
  },
  "kubeadm-data-exists": {
    "told": "kubeadm found an etcd data directory that is not empty",
    "why": "kubeadm creates a new member, and does not overwrite existing data. The directory has data from an earlier installation, or is a mount point that contains lost+found.",
    "remedy": "List the directory (by default /var/lib/etcd). If it has a \"member\" subdirectory, first run \"bench check\" on this node to see whether a cluster still uses the data, and keep a copy. Skip the check with --ignore-preflight-errors only to reuse that data on purpose, or if lost+found is the only entry.",
    "effect": "does-not-start",
    "client": {
      "messages": [
        "ERROR DirAvailable--…etcd",
        "/var/lib/etcd is not empty"
      ]
    }
  },
  "kubeadm-etcd-unhealthy": {
    "told": "kubeadm could not confirm that etcd is healthy",
    "why": "kubeadm contacts every etcd member when it joins, upgrades or resets a control plane node. The message shows that a request failed, but not why.",
    "remedy": "Run \"bench check\" on a working control plane node. It also finds members that remain from deleted nodes or failed joins. On the failing node, save the etcd log (\"crictl ps -a --name etcd\", then \"crictl logs ID > etcd.log 2>&1\"), and run \"bench check etcd.log\".",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "error execution phase check-etcd",
        "error execution phase control-plane-join/etcd",
        "error execution phase etcd-join",
        "etcd cluster is not healthy",
        "error syncing endpoints with etcd",
        "error creating local etcd static pod manifest file",
        "timeout waiting for etcd cluster to be available",
        "fatal error when trying to upgrade the etcd cluster",
        "fatal error upgrading local etcd cluster",
        "fatal error rolling back local etcd cluster",
        "failed to retrieve the current etcd version",
        "Failed to get etcd status for",
        "[etcd] Promoting the learner … failed",
        "ERROR ExternalEtcdVersion"
      ]
    },
    "symptom": true
  },
  "kubeadm-member-left": {
    "told": "\"kubeadm reset\" could not remove this node from the etcd member list",
    "why": "A member that stays in the list still counts toward the quorum, and makes the next \"kubeadm join\" of a control plane node fail.",
    "remedy": "Run \"bench check\" on a remaining control plane node, to see whether the member is still listed and whether the cluster has a quorum.",
    "effect": "later",
    "client": {
      "kind": "wrapper",
      "messages": [
        "please manually remove this etcd member using etcdctl"
      ]
    }
  },
  "kubeadm-no-endpoints": {
    "told": "kubeadm could not read the etcd endpoints from the etcd pods",
    "why": "kubeadm finds the members through the annotation kubeadm.kubernetes.io/etcd.advertise-client-urls. It could not list the etcd pods, found none, or found one without this annotation.",
    "remedy": "Run \"kubectl -n kube-system get pod -l component=etcd -o yaml\", and check the annotation of each pod. If etcd is external, the ConfigMap kubeadm-config must have an etcd.external section.",
    "effect": "none",
    "client": {
      "kind": "wrapper",
      "messages": [
        "could not retrieve the list of etcd endpoints",
        "cannot infer etcd advertise client URL"
      ]
    },
    "symptom": true
  },
  "large-object": {
    "told": "an object is close to the request size limit",
    "why": "etcd rejects a put above the limit (\"etcdserver: request is too large\"), so an object that grows past the limit can no longer be updated.",
    "remedy": "Split the object, or move its data to another store. Raising --max-request-bytes on every member is only a stopgap, because large requests delay all others.",
    "effect": "later"
  },
  "large-quota": {
    "told": "the quota exceeds the recommended maximum",
    "why": "A large database slows down startup, defragmentation, and snapshot transfers to lagging members. etcd recommends at most 8 GiB.",
    "remedy": "Monitor the database size and the restart time. \"bench check --endpoints ...\" shows what the database contains.",
    "effect": "later",
    "log": {
      "tells": [
        "backend quota … exceeds maximum recommended quota …",
        "quota exceeds the maximum value"
      ]
    }
  },
  "large-reads": {
    "told": "clients send large range requests",
    "why": "etcd builds each response entirely in memory, which delays other requests.",
    "remedy": "Find the client that sends these requests, and make it paginate (--limit) or watch instead.",
    "effect": "slow",
    "check": "\"bench check --log FILE\" on the member's log shows the key prefix and the response size of slow range requests.",
    "says": "clients read up to {size} in one request[ under \"{key}\"], taking up to {time}",
    "caused-by": {
      "member": [
        "large-reads"
      ]
    },
    "observed-by": [
      "bulk-reads"
    ]
  },
  "large-request-limit": {
    "told": "the request size limit is above the recommended 10 MB",
    "why": "Each large write delays all other writes and the leader's heartbeats.",
    "remedy": "Set --max-request-bytes no higher than your largest value requires (the default is 1.5 MB).",
    "effect": "later",
    "log": {
      "tells": [
        "exceeded recommended request limit",
        "MaxRequestBytes … exceeds maximum recommended size …"
      ]
    }
  },
  "large-request": {
    "told": "a request or response exceeds the size limit",
    "why": "By default, etcd accepts writes of up to 1.5 MiB (--max-request-bytes). Clients have their own limit for responses.",
    "remedy": "Split the value: in Kubernetes, it is usually a large ConfigMap, Secret or custom resource. Paginate large reads (--limit). Raising --max-request-bytes slows down all other requests.",
    "effect": "none",
    "error": [
      "etcdserver: request is too large",
      "received message larger than max",
      "trying to send message larger than max"
    ],
    "client": {
      "messages": [
        "gRPC message exceeds maximum size",
        "Sent message larger than max"
      ]
    },
    "run": {
      "says": "the server rejects requests with {size} values as too large",
      "remedy": "Send smaller values, or start the server with a larger --max-request-bytes (1.5 MiB by default)."
    },
    "log": {
      "follows": [
        "dropped a Raft message that is too long"
      ],
      "errors": [
        "etcdserver: request is too large",
        "received message larger than max"
      ]
    }
  },
  "late-heartbeats": {
    "told": "etcd sent heartbeats late, or stalled briefly",
    "why": "A slow disk, CPU starvation or a paused VM delays heartbeats. If the delay exceeds the election timeout, the followers elect a new leader.",
    "remedy": "Check what else was running at that time, and check the disk: \"bench check\" on that host measures the CPU and the disk.",
    "effect": "slow",
    "symptom": true,
    "log": {
      "tells": [
        "failed to send out heartbeat on time (exceeded the … timeout for …, to …)",
        "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk",
        "… A tick missed to fire. Node blocks too long!"
      ]
    }
  },
  "leader-changed": {
    "told": "the leader changed while the request was pending",
    "why": "This is expected when the leader restarts. Otherwise, the previous leader was too slow or became unreachable.",
    "remedy": "Retry the request. If the error is frequent, run \"bench check --log\" on the logs of all members to find the cause.",
    "effect": "none",
    "error": [
      "etcdserver: leader changed"
    ]
  },
  "learner-asked": {
    "told": "a client sent a request that a learner does not serve",
    "why": "A learner replicates all data but does not vote. It rejects writes and most reads.",
    "remedy": "Remove the learner from the client's endpoints, or promote it with \"etcdctl member promote\" once it has caught up.",
    "effect": "none",
    "error": [
      "rpc not supported for learner"
    ]
  },
  "learner-behind": {
    "told": "a learner cannot be promoted until it has caught up with the leader",
    "why": "A new member must first receive the entire database.",
    "remedy": "Wait, and retry the promotion. kubeadm retries automatically. If it takes long, check the log of the learner.",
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
    "why": "A learner does not vote, and rejects most requests.",
    "remedy": "Promote the learner once it has caught up. Until then, point clients at voting members.",
    "effect": "later"
  },
  "learner-not-promoted": {
    "told": "the member is still a learner, so it fails its health check",
    "why": "Talos and kubeadm add a member as a learner, and promote it once it has caught up with the leader. This is normal for a short time after a join. A learner that stays behind often cannot be reached at its peer URL.",
    "remedy": "List the members from another control-plane node (\"talosctl etcd members\" or \"etcdctl member list\"), and check that the other members can reach the peer URL of the learner. Then read the etcd log of the learner.",
    "effect": "away"
  },
  "lease-gone": {
    "told": "the lease has expired or was revoked, and its keys have been deleted",
    "why": "A client must renew its lease before the TTL expires. The client was disconnected or too slow, or the lease was revoked.",
    "remedy": "Have the client grant a new lease and write its keys again. If the error is frequent, use a longer TTL.",
    "effect": "none",
    "error": [
      "requested lease not found"
    ],
    "client": {
      "messages": [
        "Our lease disappeared from Etcd"
      ]
    }
  },
  "leases-stay": {
    "told": "leases do not expire, because etcd cannot sign its own auth token",
    "why": "With authentication enabled, etcd revokes expired leases as the root user. With --auth-token=jwt, that requires the private key.",
    "remedy": "Give every member the private key (priv-key= in --auth-token), and restart the members one at a time.",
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
    "told": "the member was shut down and not restarted",
    "why": "A stopped member still counts toward the quorum size, so the cluster tolerates one failure fewer.",
    "remedy": "Start the member if it should be running. If it is permanently gone, remove it from the cluster: \"bench check --endpoints ...\" prints the procedure.",
    "effect": "away",
    "says": "{who} was shut down and not restarted",
    "cause": "stopped",
    "observed-by": [
      "members"
    ]
  },
  "listener-failed": {
    "told": "one of the listeners failed",
    "why": "etcd runs one listener per address, and exits if any of them fails.",
    "remedy": "Read the logged error, check for another process on that port (\"ss -ltnp\"), and start etcd again.",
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
    "told": "the disk is almost full",
    "why": "etcd exits when its disk is full, and defragmentation needs space for a second copy of the database.",
    "remedy": "Free disk space, or enlarge the volume.",
    "effect": "later"
  },
  "log-refused": {
    "told": "a bug in this etcd version rejects an intact WAL",
    "why": "etcd 3.3.21 and 3.4.8 verify the WAL from its first file, and report corruption if that file was purged. The data is most likely intact.",
    "remedy": "Start the member with the same data on 3.3.22 or 3.4.9, or a later patch version of the same minor version. Delete nothing, and do not restart the other members on the affected version. The WAL is corrupt only if the fixed version also rejects it.",
    "effect": "wrong-data",
    "check": "The first lines of the server log show the version. Every member on this version fails the same way when it restarts.",
    "says": "{who} did not start: etcd {release} has a bug that rejects an intact WAL whose first files were purged; {next} fixes it",
    "cause": "broken-data"
  },
  "login-refused": {
    "told": "a client tried to authenticate with an invalid user name or password",
    "why": "Authentication is enabled, so every client needs valid credentials.",
    "remedy": "Compare the client's user name with \"etcdctl user list\". If the cluster mixes 3.4 and 3.5, set the password again once all members run 3.5.",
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
        "incorrect password",
        "auth: incorrect password for user: …",
        "failed to create a merged permission",
        "user doesn't exist",
        "'has-role' requested for non-existing user",
        "cannot find a user for permission check",
        "invalid user name … for permission checking",
        "tried to check user … has role …, but user … doesn't exist"
      ]
    }
  },
  "long-read": {
    "told": "a slow backup or another long-running read makes a member's database grow",
    "why": "etcd cannot reuse the pages that an open read transaction may still see, so every write extends the file until the read ends.",
    "remedy": "Cancel the backup or let it finish, then run \"bench fix space\". Save future snapshots to a local disk first, and upload them afterwards.",
    "effect": "later",
    "explains": {
      "member": [
        "slow-snapshot-stream"
      ]
    }
  },
  "lost-data": {
    "told": "the member has lost writes that it had acknowledged",
    "why": "The member's data was wiped or replaced with an older copy, while its peers still rely on what it had acknowledged. The member exits because it could otherwise vote for a leader that lacks those writes.",
    "remedy": "Check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps.",
    "effect": "wrong-data",
    "check": "Compare the size and age of its data directory with those of the other members.",
    "says": "{who} exited because it had lost acknowledged writes: its data was wiped or replaced with an older copy",
    "run": {
      "says": "{who} has lost data that it had acknowledged",
      "remedy": "Find out what deletes the server's files."
    },
    "log": {
      "last-words": [
        "stack trace in etcd's raft.(*raftLog).commitTo",
        "tocommit(…) is out of range"
      ],
      "only-at-end": true
    }
  },
  "lost-heartbeats": {
    "told": "the leader was running, but its heartbeats did not reach the followers in time",
    "why": "A follower that receives no heartbeat for one election timeout starts an election. Without --pre-vote, the election forces the current leader to step down.",
    "remedy": "Check the network between the members with \"ping\", and check whether a member is starved of CPU. For a slow network, \"bench run timeouts\" finds suitable timeouts.",
    "effect": "no-writes",
    "says": "the followers lost contact with {who}, the leader, although it was running and sent heartbeats on time: the likely cause is network latency or packet loss",
    "cause": "lost-leader",
    "symptom": true,
    "observed-by": [
      "leader"
    ]
  },
  "lost-leader": {
    "told": "the followers lost contact with the leader",
    "why": "The leader may have stalled, exited or been partitioned. Only its own log shows which.",
    "remedy": "Check the log of the former leader, and the network between the members.",
    "effect": "no-writes",
    "says": "the followers lost contact with {who}, the leader",
    "symptom": true,
    "caused-by": {
      "cluster": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "any-away",
        "no-majority",
        "no-way-between",
        "no-leader-known",
        "standstill",
        "standstill-in-sync",
        "slow-disk",
        "cpu",
        "cpu-or-disk",
        "late-heartbeats",
        "defragmentation",
        "large-reads",
        "dropped-messages",
        "no-room",
        "scarce-memory",
        "few-descriptors",
        "clock-or-network"
      ]
    },
    "observed-by": [
      "leader"
    ]
  },
  "lost-lease": {
    "told": "some keys have lost their lease and will never expire",
    "why": "The lease of these keys no longer existed when the member loaded its data.",
    "remedy": "Clients that refresh their keys will attach a new lease. Look up the other affected keys by name, before an application relies on a key that should have expired.",
    "effect": "later",
    "log": {
      "tells": [
        "unexpected Attach error: …",
        "failed to attach a lease"
      ]
    }
  },
  "lost-passwords": {
    "told": "authentication is enabled, and 3.4 members misread a password that is set through a 3.5 member",
    "why": "etcd 3.5 sends the password hash in a field that 3.4 does not know. A 3.4 member then stores a different password, and keeps it after its upgrade.",
    "remedy": "Do not add users or change passwords until all members run 3.5. If you already have, set those passwords again with \"etcdctl user passwd\" after the upgrade. etcd supports this upgrade only with authentication disabled.",
    "effect": "later"
  },
  "low-bandwidth": {
    "told": "the link between members has too little bandwidth",
    "why": "The leader sends every write to every follower. On a saturated link, writes and heartbeats wait in the same queue.",
    "remedy": "Check for traffic shaping (\"tc -s qdisc\"), bandwidth limits of the instance or pod, and other traffic on the link. Measure the link with \"iperf3\". Give etcd more bandwidth, or write less.",
    "effect": "slow",
    "explains": {
      "member": [
        "member-silent",
        "member-down",
        "member-hangs",
        "member-apart",
        "no-client-served",
        "cut-off",
        "peer-url",
        "followers-apart",
        "failed-reads",
        "member-behind",
        "first-snapshot"
      ],
      "cluster": [
        "far-apart",
        "elections",
        "no-leader",
        "stuck-reads",
        "slow-requests",
        "timed-out-requests",
        "dropped-messages",
        "slow-network"
      ]
    }
  },
  "many-leases": {
    "told": "clients are leaking leases",
    "why": "Every leader change resets the TTL of all leases, and etcd revokes at most 1,000 expired leases per second. The keys of an expired lease remain until it is revoked.",
    "remedy": "Find the client that grants new leases instead of renewing one: \"etcdctl lease list\" lists the leases, and \"etcdctl lease timetolive ID --keys\" lists the keys of a lease. A client should hold one lease and revoke it on exit. Keys that expire together can share a lease.",
    "effect": "later"
  },
  "many-logins": {
    "told": "clients authenticate too often",
    "why": "Each password authentication costs etcd 50 to 100 ms of CPU time, which delays other requests.",
    "remedy": "Make each client authenticate once and reuse its connection and token. For scripts that run etcdctl for each request, use client certificates (--client-cert-auth) instead of passwords.",
    "effect": "slow"
  },
  "many-pings": {
    "told": "etcd closed a connection because the client sent too many keepalive pings",
    "why": "By default, etcd accepts at most one keepalive ping every 5 s (--grpc-keepalive-min-time).",
    "remedy": "Increase the client's keepalive interval, or lower --grpc-keepalive-min-time.",
    "effect": "later",
    "log": {
      "tells": [
        "…transport: Got too many pings from the client, closing the connection.",
        "…Client received GoAway with error code ENHANCE_YOUR_CALM and debug data equal to ASCII \"too_many_pings\"."
      ],
      "errors": [
        "too_many_pings"
      ]
    }
  },
  "many-watches": {
    "told": "clients are leaking watches",
    "why": "Each watch uses memory, and every change to a key is sent to all of its watchers. etcd eventually runs out of memory.",
    "remedy": "Restart the clients one at a time: etcd_debugging_mvcc_watcher_total drops when you restart the leaking one. Fix that client to cancel a watch before it opens a replacement.",
    "effect": "later"
  },
  "member-apart": {
    "told": "a member is running, but not participating in the cluster",
    "why": "The process is not paused, but the leader receives nothing from it: the member is partitioned or blocked on its disk. Such a member also stops responding to clients if authentication is enabled, or if the member has restarted.",
    "remedy": "Check the network and the firewall between this member and its peers, in both directions. Its log shows which peers it cannot reach. If the log shows no connection errors, check its disk.",
    "effect": "away",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name",
        "peer-url"
      ]
    }
  },
  "member-behind": {
    "told": "a member lags far behind the leader",
    "why": "A lagging member returns stale data for serializable reads, and cannot become the leader.",
    "remedy": "Check the disk, the CPU and the network of that member. If it falls too far behind, the leader sends it a snapshot.",
    "effect": "later",
    "check": "Run \"etcdctl endpoint status --cluster -w table\" twice: the member's RAFT APPLIED INDEX does not catch up with the others.",
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "cpu",
        "cpu-quota"
      ]
    }
  },
  "member-down": {
    "told": "a member is down",
    "why": "The member does not respond to clients, and its peers receive nothing from it.",
    "remedy": "Find out from its log why etcd stopped (\"bench check --log\"), and start it. Replace the member only if its data or its host is lost: \"bench check --endpoints ...\" prints the procedure.",
    "effect": "away",
    "check": "\"pgrep -a etcd\" on that host shows whether the etcd process is running.",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "member-hangs": {
    "told": "a member accepts connections but does not respond",
    "why": "The process is paused or blocked on disk I/O.",
    "remedy": "Check the process state (ps -o stat,wchan -p PID). T means paused: resume it with kill -CONT. D means blocked on disk I/O.",
    "effect": "away",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    }
  },
  "member-known": {
    "told": "a member with this peer URL already exists",
    "why": "The member was already added, or the entry of a replaced member was never removed.",
    "remedy": "Check \"etcdctl member list\". If the existing entry belongs to the new member, just start that member. If the entry belongs to an old member that no longer runs, remove the entry first (\"etcdctl member remove ID\").",
    "effect": "none",
    "error": [
      "Peer URLs already exists",
      "member ID already exist"
    ]
  },
  "member-silent": {
    "told": "a member does not respond",
    "why": "While a member is unavailable, the others take over its load, and the cluster tolerates fewer failures.",
    "remedy": "Check whether etcd is running on that host, then check the network and the firewall in front of it.",
    "effect": "away",
    "check": "\"etcdctl endpoint health --cluster\" lists the members that do not respond.",
    "symptom": true,
    "caused-by": {
      "member": [
        "member-down",
        "cut-off",
        "few-descriptors",
        "slow-network",
        "cpu-quota",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    }
  },
  "member-unknown": {
    "told": "the cluster has no member with this ID",
    "why": "The member was removed, or the value is a member name or an ID from another cluster.",
    "remedy": "Use the ID in the first column of \"etcdctl member list\".",
    "effect": "none",
    "error": [
      "etcdserver: member not found"
    ]
  },
  "members-refused": {
    "told": "a membership change was rejected because too few members were active",
    "why": "After the change, the active members would not have formed a quorum.",
    "remedy": "Find the unavailable member with \"etcdctl endpoint health --cluster\" and \"etcdctl member list\". Start it, or remove it first if it is permanently gone, and retry the change. etcd also rejects changes for 5 s after a member starts.",
    "effect": "later",
    "error": [
      "etcdserver: re-configuration failed due to not enough started members",
      "etcdserver: unhealthy cluster"
    ],
    "client": {},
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
  "memory-pressure": {
    "told": "etcd is short of memory",
    "why": "etcd memory-maps its database. Without enough memory, reads wait for the disk, and at the limit the OOM killer kills etcd.",
    "remedy": "Raise the memory limit of etcd, or move other workloads off the host.",
    "effect": "slow",
    "explains": {
      "member": [
        "cpu",
        "other-writers",
        "io-throttled",
        "slow-disk",
        "slow-commits",
        "slow-applies",
        "slow-requests",
        "stuck-reads",
        "timed-out-requests",
        "late-heartbeats",
        "cpu-or-disk",
        "standstill",
        "member-behind",
        "member-silent",
        "no-client-served",
        "failed-reads",
        "member-hangs",
        "http-not-served",
        "member-apart",
        "member-down",
        "no-leader",
        "standstill-in-sync",
        "clock-or-network"
      ],
      "cluster": [
        "far-apart",
        "elections"
      ]
    },
    "caused-by": {
      "cluster": [
        "large-reads",
        "slow-watcher",
        "many-watches"
      ]
    },
    "observed-by": [
      "memory-pressure"
    ]
  },
  "milvus-session-lost": {
    "told": "a Milvus component exited because it lost its etcd session",
    "why": "Each component renews a lease in etcd, and exits if it cannot. Either etcd was slow or unavailable, or the component was paused or starved of CPU.",
    "remedy": "Save the etcd log for the same time period, and run \"bench check etcd.log\". If etcd was healthy, check the CPU and memory limits of the component.",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "disconnected from etcd, process will exit"
      ]
    },
    "symptom": true
  },
  "missing-database": {
    "told": "the database file member/snap/db is missing, although the WAL exists",
    "why": "Part of the data directory was deleted or moved.",
    "remedy": "Look for the file, for example on a volume that is not mounted, and put it back. If the file is gone, the member must be replaced or restored. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, keep a copy of the member's data, and restore your latest backup: \"bench fix restore FILE\".",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "database file (…) of the backend is missing"
      ],
      "only-at-end": true
    }
  },
  "missing-file": {
    "told": "the file {what} does not exist",
    "why": "The etcd configuration refers to this file.",
    "remedy": "Create the file, or correct its path in the configuration.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "open {what}: no such file or directory",
        "stat {what}: no such file or directory"
      ]
    }
  },
  "name-for-binding": {
    "told": "a listen URL contains a hostname, but etcd requires an IP address",
    "why": "A hostname can resolve to several addresses, or to another host.",
    "remedy": "Use an IP address, such as 0.0.0.0, in --listen-peer-urls and --listen-client-urls. The advertised URLs may use hostnames.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "expected IP in URL for binding"
      ],
      "only-at-end": true
    }
  },
  "name-not-listed": {
    "told": "the member's --name {what} is not in --initial-cluster",
    "why": "A member looks up its own URLs in --initial-cluster by name. A member that has no data yet needs these URLs to start.",
    "remedy": "Use the same name in --name and --initial-cluster. --initial-cluster=NAME=PEER-URL,... needs an entry for every member, including this one. Without --name, the name is \"default\".",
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
    "told": "a member was added but never started",
    "why": "A voting member counts toward the quorum size as soon as it is added, and an unstarted learner blocks adding another one.",
    "remedy": "Start the member, or remove it if it is not needed: \"bench check --endpoints ...\" prints the commands.",
    "effect": "later",
    "check": "\"etcdctl member list\" shows the member as unstarted.",
    "client": {
      "messages": [
        "is not started, all members must be running to perform an upgrade"
      ]
    },
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    }
  },
  "no-answer": {
    "told": "the request timed out without a response",
    "why": "Possible causes are an overloaded member, a cluster without a leader, and a firewall that silently drops packets.",
    "remedy": "Run \"bench check --endpoints ...\" to narrow down the cause. If it cannot reach the member either, test the port with \"nc -zv ADDRESS 2379\".",
    "effect": "away",
    "error": [
      "context deadline exceeded",
      "i/o timeout",
      "no route to host",
      "network is unreachable"
    ],
    "client": {
      "kind": "generic",
      "messages": [
        "code = DeadlineExceeded",
        "DEADLINE_EXCEEDED",
        "etcd connection timeout",
        "etcd3.exceptions.ConnectionTimeoutError",
        "io.netty.channel.ConnectTimeoutException",
        "connection timed out",
        "Read timed out",
        "grpc: timed out when dialing",
        "exceeded header timeout",
        "Client.Timeout exceeded while awaiting headers",
        "keepalive ping failed to receive ACK within timeout"
      ]
    },
    "symptom": true,
    "caused-by": {
      "cluster": [
        "member-down",
        "cut-off"
      ],
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name",
        "no-majority",
        "no-way-between",
        "no-leader-known",
        "lost-leader",
        "lost-heartbeats"
      ]
    }
  },
  "no-client-address": {
    "told": "a member advertises 0.0.0.0 to clients",
    "why": "Clients that discover endpoints from the member list then connect to their own host.",
    "remedy": "Restart the member with its own address in --advertise-client-urls.",
    "effect": "later"
  },
  "no-client-certificate": {
    "told": "a client or peer did not present the required client certificate",
    "why": "With --client-cert-auth (--peer-client-cert-auth for peers), every connection needs a certificate signed by the trusted CA.",
    "remedy": "Identify the caller by its address: it may be a client, a probe or a peer. Configure it with a certificate and key (--cert, --key). The etcd certificates do not need to be replaced.",
    "effect": "later",
    "says": "{who} did not present the required client certificate",
    "error": [
      "client didn't provide a certificate",
      "tls: certificate required"
    ],
    "client": {
      "messages": [
        "alert certificate required",
        "alert: certificate_required",
        "ALERT_CERTIFICATE_REQUIRED"
      ]
    }
  },
  "no-client-served": {
    "told": "a member replicates normally, but does not respond to clients",
    "why": "When etcd runs out of file descriptors, the kernel still completes connections that etcd cannot accept. A network with very low throughput causes the same symptom.",
    "remedy": "Compare the number of entries in /proc/PID/fd with \"open files\" in /proc/PID/limits; etcd reserves 150 descriptors for internal use. If all other descriptors are in use, the limit (LimitNOFILE) is the cause. Otherwise, check the network and the firewall.",
    "effect": "away",
    "symptom": true,
    "caused-by": {
      "member": [
        "few-descriptors",
        "slow-network",
        "cpu-quota",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "stopped-once",
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    }
  },
  "no-compaction": {
    "told": "old revisions are never compacted",
    "why": "etcd keeps every revision of every key until it is compacted, so the database grows until it reaches the quota.",
    "remedy": "Compact now, and enable automatic compaction (--auto-compaction-retention=1h). Kubernetes compacts every 5 minutes by itself.",
    "effect": "later"
  },
  "no-leader-known": {
    "told": "the members were trying to elect a leader",
    "why": "An election takes place at cluster startup, and whenever the leader is lost.",
    "remedy": "Check the logs of the other members, and the network between the members.",
    "effect": "no-writes",
    "says": "the members were trying to elect a leader",
    "cause": "lost-leader",
    "symptom": true,
    "observed-by": [
      "leader"
    ]
  },
  "no-leader": {
    "told": "there was no leader, so probes and linearizable reads failed",
    "why": "A member has no leader just after it starts, or while it cannot reach a quorum.",
    "remedy": "Check the current leader with \"etcdctl endpoint status --cluster\", and check the log for what happened before.",
    "effect": "no-writes",
    "error": [
      "RAFT NO LEADER",
      "etcdserver: no leader"
    ],
    "symptom": true,
    "caused-by": {
      "cluster": [
        "no-majority",
        "cut-off"
      ],
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "any-away",
        "never-started"
      ]
    },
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
    "told": "nothing is listening on this address",
    "why": "etcd is not running, is still starting, or listens on another address or port.",
    "remedy": "On that host, check that etcd is running, and where it listens (\"ss -ltnp\"). If etcd has exited, \"bench check --log\" shows why.",
    "effect": "away",
    "check": "\"nc -zv ADDRESS PORT\" is also refused.",
    "error": [
      "connection refused"
    ],
    "client": {
      "messages": [
        "ECONNREFUSED",
        "target machine actively refused it"
      ]
    }
  },
  "no-local-ports": {
    "told": "the host has no free local port or source address for outgoing connections",
    "why": "Each outgoing connection needs an ephemeral port. A process that opens many short connections exhausts them. The same error occurs for an IPv6 address on a host without IPv6.",
    "remedy": "Find the process that opens so many connections (\"ss -tanp\"), and make it reuse them. If the address is IPv6, use an IPv4 address or enable IPv6.",
    "effect": "away",
    "check": "\"ss -s\" shows about as many TCP sockets as net.ipv4.ip_local_port_range has ports.",
    "log": {
      "errors": [
        "connect: cannot assign requested address"
      ]
    }
  },
  "no-majority": {
    "told": "the cluster has no quorum and cannot elect a leader",
    "why": "A quorum is a majority of the members, running and able to reach each other. Without a quorum, the cluster accepts no writes.",
    "remedy": "Start the members that are down: writes resume once a quorum is running and connected. Run \"bench fix restore\" only if most members have lost their data. That command prints the steps to recover from the remaining data directories or from a snapshot.",
    "effect": "no-writes",
    "check": "\"etcdctl endpoint status --cluster -w table\" shows fewer than half of the members, or no leader.",
    "says": "{who} could not elect a leader without a quorum[: {away}]",
    "caused-by": {
      "cluster": [
        "no-majority"
      ],
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "any-away",
        "never-started"
      ]
    },
    "observed-by": [
      "leader"
    ]
  },
  "no-memory": {
    "told": "etcd could not allocate memory",
    "why": "etcd memory-maps its entire database, and keeps an index of all keys in memory.",
    "remedy": "Give etcd more memory, or find out what else uses the host's memory.",
    "effect": "ends",
    "run": {
      "says": "{who} ran out of memory",
      "remedy": "Stop other processes, or use a host with more memory."
    },
    "log": {
      "follows": [
        "[GOOS: …, GOARCH: …] mlock failed, fileSize: …, db.datasz: …, error: …",
        "[GOOS: …, GOARCH: …] munlock failed, fileSize: …, db.datasz: …, error: …"
      ],
      "errors": [
        "cannot allocate memory"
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
    "told": "the member tried to join an existing cluster, but no peer responded",
    "why": "A joining member first fetches the member list from its peers.",
    "remedy": "Check that the other members are running, that their peer URLs in --initial-cluster are correct, and that no firewall or certificate problem blocks the connection. To bootstrap a new cluster, use --initial-cluster-state=new.",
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
    "told": "systemd could not execute the etcd binary {what}",
    "why": "The file in ExecStart= is missing, is not executable by the service user, or was built for another CPU architecture.",
    "remedy": "Correct the path in the unit (\"systemctl cat etcd\"), or install etcd there and make it executable. Then run \"systemctl daemon-reload\", and start etcd.",
    "effect": "does-not-start",
    "check": "Run that binary with --version on this host.",
    "log": {
      "outside": [
        "etcd…: Main process exited, code=exited, status=203/EXEC",
        "etcd…: Failed at step EXEC spawning {what}: ",
        "etcd…: Failed to locate executable {what}: "
      ]
    }
  },
  "no-quota": {
    "told": "the quota is disabled, so the database can fill the disk",
    "why": "--quota-backend-bytes is negative. A full disk makes etcd exit, whereas an exceeded quota only makes it reject writes.",
    "remedy": "Set --quota-backend-bytes to less than the available disk space, with the same value on all members, and restart them one at a time.",
    "effect": "later",
    "log": {
      "tells": [
        "disabling backend quota"
      ]
    }
  },
  "no-room": {
    "told": "there was not enough disk space to save a snapshot from a peer",
    "why": "A member that has been down for a long time receives the entire database from the leader.",
    "remedy": "Free space on that disk: etcd exits as soon as it cannot write its WAL.",
    "effect": "later",
    "says": "{who} ran out of disk space and could not save a snapshot from a peer"
  },
  "no-root-user": {
    "told": "authentication cannot be enabled without a root user that has the root role",
    "why": "etcd requires this user, so that an administrator can still log in afterwards.",
    "remedy": "Create the user root, grant it the role root, and then enable authentication again.",
    "effect": "none",
    "client": {
      "messages": [
        "etcdserver: root user does not exist",
        "etcdserver: root user does not have root role"
      ]
    }
  },
  "no-spare-member": {
    "told": "an upgrade or rollout was blocked because etcd would lose its quorum if one member stopped",
    "why": "A cluster with two voting members needs both for a quorum. Talos and OpenShift do not restart a member in that state.",
    "remedy": "Add a third control plane node, or wait until it has joined, and then retry. Do not force the operation.",
    "effect": "later",
    "client": {
      "messages": [
        "is insufficient to maintain quorum if upgrade commences",
        "etcd cluster has quorum of {what} which is not fault tolerant"
      ]
    }
  },
  "no-such-address": {
    "told": "the listen address {what} does not belong to this host",
    "why": "etcd can bind only to the addresses of local network interfaces, which excludes load balancer and NAT addresses.",
    "remedy": "Use a local address, or 0.0.0.0, in --listen-peer-urls and --listen-client-urls. Peers and clients connect to the advertised URLs.",
    "effect": "does-not-start",
    "check": "\"ip addr\" lists the addresses of this host.",
    "log": {
      "last-words": [
        "cannot assign requested address",
        "listen tcp… {what}: bind: cannot assign requested address"
      ],
      "only-at-end": true
    }
  },
  "no-such-user": {
    "told": "systemd could not start etcd as the user in its unit file",
    "why": "The user in User= or the group in Group= does not exist on this host.",
    "remedy": "Create the user (\"useradd --system NAME\") and make it the owner of the data directory, or correct the unit. Then run \"systemctl daemon-reload\", and start etcd.",
    "effect": "does-not-start",
    "check": "\"id NAME\" reports that there is no such user.",
    "log": {
      "outside": [
        "etcd…: Main process exited, code=exited, status=217/USER",
        "etcd…: Failed at step USER spawning",
        "etcd…: Failed to determine user credentials"
      ]
    }
  },
  "no-tls": {
    "told": "a client or peer sent plain HTTP to a TLS port",
    "why": "The port accepts only HTTPS, but the caller uses an http:// URL.",
    "remedy": "Identify the caller by its address: it may be a client, a probe or a peer. Configure it with an https:// URL and the CA (--cacert). The etcd certificates do not need to be replaced.",
    "effect": "later",
    "says": "{who} sent plain HTTP to a TLS port",
    "error": [
      "first record does not look like a TLS handshake",
      "tls: oversized record received",
      "client sent an HTTP request to an HTTPS server"
    ],
    "client": {
      "messages": [
        "First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503"
      ]
    }
  },
  "no-user": {
    "told": "authentication is enabled, but the client sent no credentials",
    "why": "After \"etcdctl auth enable\", every request must authenticate with a user name and password, or with a client certificate.",
    "remedy": "Give the client credentials: etcdctl and bench accept --user NAME, and prompt for the password.",
    "effect": "none",
    "error": [
      "etcdserver: user name is empty",
      "auth: user name is empty"
    ]
  },
  "no-users": {
    "told": "a client tried to authenticate, but authentication is not enabled",
    "why": "The client is configured with a user name and password that this cluster does not require.",
    "remedy": "Omit --user, or enable authentication with \"etcdctl auth enable\".",
    "effect": "none",
    "error": [
      "authentication is not enabled"
    ]
  },
  "no-way-between": {
    "told": "the members are running, but have no quorum because they cannot reach each other",
    "why": "A quorum is a majority of the members, running and able to reach each other. Without a quorum, the cluster accepts no writes.",
    "remedy": "Check the network and the firewalls between the members. Also check that each member listens on its peer URL. The members' data is intact, so do not restore from a backup.",
    "effect": "no-writes",
    "check": "On each of these members, \"nc -vz HOST 2380\" to the others fails.",
    "says": "{who} could not elect a leader without a quorum: {apart} are running, but cannot reach each other[; {away}]",
    "cause": "no-majority",
    "caused-by": {
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "any-away",
        "never-started"
      ]
    },
    "observed-by": [
      "leader"
    ]
  },
  "not-grpc": {
    "told": "the endpoint responded with HTTP/1.1 instead of gRPC",
    "why": "gRPC needs HTTP/2. The client reached an HTTP proxy, a load balancer in HTTP mode, or a port that is not the etcd client port.",
    "remedy": "Point the client at the etcd client port (2379 by default), and add the etcd hosts to no_proxy. Configure any load balancer to forward TCP.",
    "effect": "away",
    "client": {
      "messages": [
        "Trying to connect an http1.x server",
        "First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f",
        "frame header looked like an HTTP/1.1 header"
      ]
    }
  },
  "not-in-list": {
    "told": "the member cannot join, because it is missing from the cluster's member list or listed with other URLs",
    "why": "A joining member fetches the member list from its peers, and that list must match --initial-cluster.",
    "remedy": "Add the member first with \"etcdctl member add\". Start it with the --initial-cluster that this command prints, and with --initial-cluster-state=existing. Compare the peer URLs with \"etcdctl member list\".",
    "effect": "does-not-start",
    "check": "\"etcdctl member list\" on another member shows no entry with its peer URL.",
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
    "told": "a request that only the leader can serve was sent to a follower",
    "why": "A leadership transfer must be requested from the current leader.",
    "remedy": "Find the leader with \"etcdctl endpoint status --cluster -w table\", and pass its URL in --endpoints.",
    "effect": "none",
    "error": [
      "etcdserver: not leader",
      "no leader endpoint found"
    ]
  },
  "old-api-entry": {
    "told": "the WAL contains a v2 API request, which this version no longer supports; a single GET /health on etcd 3.4 writes one",
    "why": "etcd 3.4, and 3.5 with --enable-v2, serve /health with a v2 read that goes through the Raft log. etcd 3.6 replays the WAL from the last Raft snapshot, and exits on any v2 request.",
    "remedy": "Start the previous version again, without --enable-v2: the data is intact. Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag.",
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
    "told": "the member has v2 API keys, which this version no longer supports",
    "why": "etcd 3.6 exits if the latest Raft snapshot contains v2 keys.",
    "remedy": "Start the previous version again: the data is intact. \"etcdutl check v2store\" (3.5) reports whether v2 keys remain. Export the ones that you need, because snapshots do not include them, and then delete them. Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag.",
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
    "told": "there is no recent backup",
    "why": "If a majority of the members is permanently lost, you also lose everything written since the last backup.",
    "remedy": "Take a backup now, and schedule one every few hours, stored on another host.",
    "effect": "later"
  },
  "old-entry": {
    "told": "the WAL contains an entry from an earlier version that this version cannot read",
    "why": "etcd replays the WAL from the last Raft snapshot. etcd 3.7 exits on an entry that 3.5 writes at every startup. The previous version still starts, so the WAL is not corrupt.",
    "remedy": "Start the previous version again: the data is intact. Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag.",
    "effect": "does-not-start"
  },
  "old-keys": {
    "told": "the member has v2 API keys, which etcd 3.6 does not support",
    "why": "3.5 is the last version with the v2 API. etcd 3.6 exits if the latest Raft snapshot contains v2 keys.",
    "remedy": "Before upgrading to 3.6, list the keys with \"ETCDCTL_API=2 etcdctl ls -r\" (requires --enable-v2), and find out which application wrote them. \"etcdutl check v2store\" (3.5) reports whether any remain.",
    "effect": "later",
    "log": {
      "tells": [
        "detected custom v2store content. Etcd v3.5 is the last version allowing to access it using API v2. Please remove the content."
      ]
    }
  },
  "old-peer-urls": {
    "told": "the database has stale peer URLs from before a \"member update\": etcd 3.5.1 to 3.5.19 did not record the change where 3.6 reads it",
    "why": "etcd 3.6 reads the member list from its database. After the next Raft snapshot and restart, each member dials the old peer URLs, which leaves the cluster without a leader.",
    "remedy": "First upgrade every 3.5 member to 3.5.26 or a later 3.5 version, and restart each one once more. Wait until all members are healthy before you upgrade to 3.6. If the cluster already runs 3.6, make each member also listen on its old URL, and repeat \"etcdctl member update\" for each.",
    "effect": "no-writes",
    "check": "\"bench check --endpoints ... --upgrade-to 3.6\" compares the stored list with the live one."
  },
  "old-release": {
    "told": "this etcd version does not support the requested feature",
    "why": "The client is newer than the server, or an upgrade is in progress.",
    "remedy": "Compare \"etcdctl version\" with \"etcdctl endpoint status --cluster -w table\", and finish the upgrade.",
    "effect": "none",
    "error": [
      "etcdserver: not capable",
      "unknown method … for service etcdserverpb"
    ]
  },
  "old-token": {
    "told": "a client sent an auth token that is no longer valid",
    "why": "Tokens become invalid after 5 minutes without use, when the member restarts, and when users or roles change.",
    "remedy": "If requests keep failing, make the client authenticate again: most etcd client libraries do so automatically, but a client of the HTTP gateway must request a new token. With several members behind one address, use JWT tokens (--auth-token) with the same key on all members.",
    "effect": "none",
    "error": [
      "etcdserver: invalid auth token",
      "etcdserver: revision of auth store is old",
      "token: …oken is expired"
    ],
    "client": {
      "messages": [
        "Auth token is for old revision of auth store",
        "Invalid auth token"
      ]
    },
    "run": {
      "says": "the server rejected the auth token and did not issue a new one",
      "remedy": "Use tokens that outlive the run (--auth-token=jwt,…,ttl=1h), and do not change users during the run."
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
    "told": "a Raft snapshot was corrupt, so etcd fell back to an older one",
    "why": "A power loss or a full disk can leave a corrupt file in member/snap. etcd renames it to *.broken, and replays more of its WAL instead.",
    "remedy": "Check \"dmesg\" for disk errors. If the member has started and appears in \"etcdctl endpoint status --cluster\", no further action is needed.",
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
  "one-way-link": {
    "told": "a member cannot connect to a peer, although that peer connects to it",
    "why": "Raft messages still flow over the connections that are opened in the working direction, but more slowly. Snapshots cannot be sent in the blocked direction. If two members both have this problem, they cannot reach each other.",
    "remedy": "On the member that cannot connect, run \"bench check --endpoints local\". Check its outbound firewall rules, its routes, its DNS and proxy settings, and its peer certificate and CA file.",
    "effect": "later",
    "explains": {
      "member": [
        "followers-apart"
      ]
    }
  },
  "open-files": {
    "told": "etcd reached its open file limit",
    "why": "Each connection also uses a file descriptor.",
    "remedy": "Raise the limit (LimitNOFILE= in systemd), and look for clients that leak connections.",
    "effect": "ends",
    "run": {
      "says": "{who} reached its limit of open files and connections",
      "remedy": "Raise the server's open file limit (`ulimit -n`, or LimitNOFILE= in systemd), or use fewer connections."
    },
    "log": {
      "follows": [
        "no more client connections are accepted until others end; new clients have to wait",
        "80% of file descriptors are used",
        "80% of the file descriptor limit is used [used = …, limit = …]",
        "http: Accept error: …"
      ],
      "errors": [
        "too many open files"
      ],
      "last-words": [
        "too many open files",
        "file descriptor limit of etcd process is too low; please set higher",
        "file descriptor limit[…] of etcd process is too low, and should be set higher than … to ensure internal usage"
      ]
    }
  },
  "openshift-etcd-degraded": {
    "told": "the OpenShift etcd operator reports an unhealthy member or too few healthy members",
    "why": "The operator reports the result of its health checks, but not why a member fails. It also reports this briefly while a control plane node reboots.",
    "remedy": "If the condition persists, run \"oc adm must-gather --dest-dir=must-gather\" and \"bench check must-gather\".",
    "effect": "away",
    "client": {
      "kind": "wrapper",
      "messages": [
        "members are available, … is unhealthy",
        "members are available, … has not started",
        "healthy members which is not fault tolerant",
        "UnhealthyEtcdMember",
        "EtcdMembers_UnhealthyMembers"
      ]
    },
    "symptom": true
  },
  "other-backup": {
    "told": "the backup is from a different cluster",
    "why": "Restoring this backup would load the data of another cluster.",
    "remedy": "Take a backup of this cluster. If all members have been replaced since the backup was taken, the backup is merely an old one of this cluster.",
    "effect": "later"
  },
  "other-cluster": {
    "told": "a member belongs to a different cluster than its peers",
    "why": "Members communicate only with peers that have the same cluster ID. A member that starts with --initial-cluster-state=new and an empty data directory creates its own cluster.",
    "remedy": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
    "effect": "away",
    "check": "\"etcdctl endpoint status -w json\", with all members in --endpoints, shows the cluster_id of each.",
    "says": "{who} had a different cluster ID than its peers: it was bootstrapped as a new cluster",
    "observed-by": [
      "peer-connections"
    ]
  },
  "other-member": {
    "told": "a peer addresses this member by the wrong member ID",
    "why": "The member lists differ, or a peer URL points to the wrong member.",
    "remedy": "Run \"etcdctl member list\" against each member separately, and compare the IDs and peer URLs. A peer URL must point to one member, not to a load balancer. If the other members have quorum, \"bench fix replace\" replaces a member whose list differs from the majority.",
    "effect": "away",
    "says": "{peer} addressed {who} by the wrong member ID: their member lists differ, or a peer URL points to the wrong member",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer"
      ]
    },
    "observed-by": [
      "peer-connections"
    ],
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
    "told": "this etcd version is incompatible with the data or the cluster: a minor version was skipped, or etcd was downgraded",
    "why": "Each minor version can read data written by the previous minor version, but never data written by a later one.",
    "remedy": "Start the previous version again: the data is intact. Upgrade all members by one minor version at a time (3.4, 3.5, 3.6). To roll back, use \"etcdctl downgrade\" (3.6 and later), or restore a backup.",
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
    "told": "other processes write heavily to the etcd disk",
    "why": "An fsync also waits for the writes of other processes, so their I/O bursts stall etcd.",
    "remedy": "Give etcd a dedicated disk, or move the other writers to another disk.",
    "effect": "slow",
    "explains": {
      "member": [
        "slow-disk",
        "slow-commits",
        "slow-applies",
        "member-behind",
        "failed-reads",
        "member-hangs",
        "http-not-served",
        "member-apart",
        "member-down",
        "no-leader",
        "standstill-in-sync"
      ]
    },
    "observed-by": [
      "other-writers"
    ]
  },
  "out-of-memory": {
    "told": "etcd was OOM-killed because its host or container ran out of memory",
    "why": "The OOM killer picks the process that uses the most memory.",
    "remedy": "Give etcd more memory, or find out what else uses the host's memory.",
    "effect": "ends",
    "check": "\"journalctl -k\" shows \"Killed process\" for etcd at that time.",
    "says": "{who} was OOM-killed because its host or container ran out of memory",
    "log": {
      "errors": [
        "OOMKilled"
      ],
      "outside": [
        "Killed process … (etcd",
        "Kill process … (etcd",
        "oom-kill:…task=etcd",
        "etcd…: Failed with result 'oom-kill'",
        "etcd…: A process of this unit has been killed by the OOM killer"
      ]
    }
  },
  "packet-loss": {
    "told": "the network loses packets",
    "why": "TCP resends a lost packet after 200 ms or more. That stalls writes and heartbeats, and can trigger elections.",
    "remedy": "Locate the loss with \"mtr ADDRESS\" between the members. Check both hosts for interface errors and drops (\"ip -s link\", \"tc -s qdisc\"), and for firewall rate limits.",
    "effect": "slow",
    "explains": {
      "member": [
        "member-silent",
        "member-down",
        "member-hangs",
        "member-apart",
        "no-client-served",
        "cut-off",
        "peer-url",
        "followers-apart",
        "failed-reads",
        "member-behind",
        "first-snapshot"
      ],
      "cluster": [
        "far-apart",
        "elections",
        "no-leader",
        "stuck-reads",
        "slow-requests",
        "timed-out-requests",
        "dropped-messages",
        "low-bandwidth",
        "slow-network"
      ]
    }
  },
  "path-mtu": {
    "told": "large packets are lost while small ones arrive, because the MTU is too large for the path",
    "why": "A tunnel, VPN or overlay network drops packets above its MTU without reporting it. Heartbeats and health checks still work, but large writes, snapshots and TLS handshakes hang.",
    "remedy": "Find the path MTU with \"ping -M do -s SIZE ADDRESS\", which sends SIZE + 28 bytes. Set the MTU of the interfaces on all members to that value or less, and allow ICMP \"fragmentation needed\" between them.",
    "effect": "away",
    "explains": {
      "member": [
        "member-silent",
        "member-down",
        "member-hangs",
        "member-apart",
        "no-client-served",
        "cut-off",
        "peer-url",
        "followers-apart",
        "failed-reads",
        "member-behind",
        "first-snapshot"
      ],
      "cluster": [
        "far-apart",
        "elections",
        "no-leader",
        "stuck-reads",
        "slow-requests",
        "timed-out-requests",
        "refused-writes",
        "dropped-messages",
        "packet-loss"
      ]
    }
  },
  "patroni-alone": {
    "told": "Patroni cannot reach any etcd member",
    "why": "Patroni tried every member that it knows, and none responded. Without etcd, PostgreSQL becomes read-only unless failsafe_mode is enabled.",
    "remedy": "Check that etcd is running and has a leader: \"bench check --endpoints ...\". If so, verify the hosts, the protocol and the certificates in the etcd section of patroni.yml.",
    "effect": "away",
    "check": "On the Patroni host, run \"bench check --endpoints ...\" with the etcd hosts from the Patroni configuration.",
    "error": [
      "No more machines in the cluster",
      "etcd.EtcdConnectionFailed"
    ],
    "client": {
      "kind": "wrapper"
    }
  },
  "paused": {
    "told": "the etcd process is paused",
    "why": "A stop signal, a debugger or the cgroup freezer (\"docker pause\") keeps etcd from running. The kernel still accepts its connections.",
    "remedy": "Resume the process with \"kill -CONT PID\", or with the tool that froze its cgroup.",
    "effect": "away",
    "explains": {
      "member": [
        "member-hangs",
        "member-apart",
        "member-silent",
        "member-down",
        "no-client-served"
      ]
    }
  },
  "peer-away": {
    "told": "a peer is unreachable",
    "why": "The connection error in the log has the details.",
    "remedy": "Check the log of that member for the same time period.",
    "effect": "away",
    "says": "{who} [could not reach {peer}, which ]is not responding",
    "cause": "unreached",
    "symptom": true,
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer",
        "other-member",
        "unreached-peer",
        "peer-without-name",
        "few-descriptors",
        "never-started"
      ],
      "cluster": [
        "no-majority",
        "no-way-between",
        "forced"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "peer-cut-off": {
    "told": "connections to a peer time out",
    "why": "A host that is up and reachable would at least refuse the connection.",
    "remedy": "Test the peer port from the other host (\"nc -zv ADDRESS 2380\"), and open it in the firewall or security group in both directions. If the host is down, start it.",
    "effect": "away",
    "says": "{who} [could not reach {peer}, which ]does not respond at its address: its host is down, or a firewall drops the packets",
    "cause": "unreached",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer",
        "other-member",
        "unreached-peer",
        "peer-without-name",
        "few-descriptors",
        "never-started"
      ],
      "cluster": [
        "no-majority",
        "no-way-between",
        "forced"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "peer-down": {
    "told": "a peer is not running, or listens on another address",
    "why": "The peer's host is reachable, but refuses the connection.",
    "remedy": "Check the log of that member, and start it. Compare its --listen-peer-urls with its peer URL in \"etcdctl member list\".",
    "effect": "away",
    "says": "{who} [could not reach {peer}, which ]is not running, or listens on another address",
    "cause": "unreached",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer",
        "other-member",
        "unreached-peer",
        "peer-without-name",
        "few-descriptors",
        "never-started"
      ],
      "cluster": [
        "no-majority",
        "no-way-between",
        "forced"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "peer-errors": {
    "told": "Raft messages or snapshots between two running members fail",
    "why": "The connection between the two members breaks, or the receiver is too slow and the send buffer fills up. Raft resends the messages, which delays commits.",
    "remedy": "Run \"bench check --log FILE\" on the server logs of both members to find the error. Measure packet loss and bandwidth between them (\"ping\", \"iperf3\").",
    "effect": "slow",
    "symptom": true,
    "caused-by": {
      "cluster": [
        "slow-disk",
        "cpu",
        "cpu-quota",
        "slow-network",
        "far-apart",
        "heavy-writer",
        "member-behind",
        "slow-member",
        "cpu-contention",
        "memory-pressure",
        "io-throttled",
        "other-writers",
        "blocked",
        "paused"
      ]
    }
  },
  "peer-port-unreachable": {
    "told": "a member's peer port accepts no new connections",
    "why": "The member still replicates over connections that are already open, or that it opens itself. But the member cannot receive a snapshot. If two members both have this problem, they cannot reach each other.",
    "remedy": "Compare the peer URL in \"etcdctl member list\" with --listen-peer-urls on that member. If they match, check the DNS record, the route and the firewall from each of the other members (\"nc -zv HOST 2380\").",
    "effect": "later",
    "explains": {
      "member": [
        "member-behind",
        "first-snapshot"
      ]
    }
  },
  "peer-proxy": {
    "told": "connections to etcd members go through an HTTP proxy",
    "why": "etcd and its Go clients use HTTP_PROXY and HTTPS_PROXY, unless NO_PROXY lists the destination. Most proxies cannot reach the members, or break the long-lived streams.",
    "remedy": "Add the addresses and hostnames of all members to NO_PROXY, or remove the proxy variables from the environment of the member or client that connects. Then restart that process.",
    "effect": "away",
    "check": "\"tr '\\0' '\\n' < /proc/PID/environ | grep -i proxy\" shows the variables of a process.",
    "explains": {
      "member": [
        "cut-off",
        "member-apart",
        "peer-url",
        "peer-cut-off",
        "member-hangs",
        "never-started",
        "followers-apart"
      ],
      "voter": [
        "no-answer"
      ]
    },
    "log": {
      "errors": [
        "proxyconnect tcp",
        "failed to do connect handshake"
      ]
    }
  },
  "peer-refuses": {
    "told": "a peer rejects this member's certificate",
    "why": "With mutual TLS, each side verifies the certificate of the other.",
    "remedy": "Compare the certificates and CA files of both members. \"bench check --endpoints ...\" checks the certificates of all members.",
    "effect": "away",
    "says": "{who} [could not reach {peer}, which ]rejects the peer certificate",
    "cause": "unreached",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer",
        "other-member",
        "unreached-peer",
        "peer-without-name",
        "few-descriptors",
        "never-started"
      ],
      "cluster": [
        "no-majority",
        "no-way-between",
        "forced"
      ]
    },
    "observed-by": [
      "peer-connections"
    ]
  },
  "peer-url": {
    "told": "a member is unreachable at the peer URL in the member list",
    "why": "If two members are both unreachable at their peer URLs, they cannot connect to each other, and can communicate only with a third member.",
    "remedy": "If the member has a new address, update its peer URL now, while the cluster has a quorum. Otherwise, check the firewall and the certificate of its peer port.",
    "effect": "away",
    "check": "Compare \"etcdctl member list\" with the --listen-peer-urls of that member.",
    "caused-by": {
      "member": [
        "certificate",
        "other-cluster",
        "other-member",
        "peer-without-name"
      ]
    }
  },
  "peer-without-name": {
    "told": "the hostname of a peer does not resolve",
    "why": "Members connect to each other by the hostnames in their peer URLs.",
    "remedy": "Resolve the hostname on that host with \"getent hosts\".",
    "effect": "away",
    "says": "{who} [could not reach {peer}, which ]has a hostname that does not resolve in DNS",
    "cause": "unreached",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer",
        "peer-without-name"
      ],
      "cluster": [
        "no-majority",
        "no-way-between",
        "forced"
      ]
    },
    "observed-by": [
      "peer-connections"
    ]
  },
  "peer-without-tls": {
    "told": "a peer is listed with an https:// URL, but serves plain HTTP",
    "why": "Members connect with the scheme (http or https) of the peer URL in the member list, even if the peer listens with the other scheme.",
    "remedy": "Give that member an https:// URL in --listen-peer-urls and a peer certificate, or correct its URL with \"etcdctl member update\".",
    "effect": "away",
    "check": "\"etcdctl member list\" shows a scheme that differs from the --listen-peer-urls of that member.",
    "says": "{who} could not reach {peer}, which is listed with an https:// peer URL but serves plain HTTP",
    "explains": {
      "member": [
        "peer-away",
        "cut-off"
      ],
      "cluster": [
        "no-majority"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "permission-denied": {
    "told": "the client's user lacks permission for this request",
    "why": "With authentication enabled, each role grants read or write access to specific keys. Everything else requires the root role.",
    "remedy": "List the user's permissions with \"etcdctl user get NAME --detail\", and add the missing one with \"etcdctl role grant-permission\".",
    "effect": "none",
    "check": "\"etcdctl user get NAME --detail\" lists the user's permissions.",
    "error": [
      "etcdserver: permission denied",
      "auth: permission denied"
    ],
    "run": {
      "says": "the user lacks permission to write these keys",
      "remedy": "Grant the user's role readwrite permission on the key prefix of the run (--prefix)."
    }
  },
  "plain-to-tls": {
    "told": "etcd dials an http:// URL, but the other side expects TLS",
    "why": "Enabling TLS on an existing cluster does not change the http:// peer URLs in the member list.",
    "remedy": "Compare \"etcdctl member list\" with the --listen-peer-urls of each member, and correct the scheme with \"etcdctl member update\".",
    "effect": "away",
    "self-explanatory": true,
    "log": {
      "errors": [
        "malformed HTTP response …x15…x03"
      ]
    }
  },
  "platform": {
    "told": "etcd does not support this CPU architecture, and requires an explicit opt-in",
    "why": "etcd is tested on amd64, arm64, ppc64le and s390x. Older versions support fewer of them.",
    "remedy": "Set the environment variable ETCD_UNSUPPORTED_ARCH, for example to arm64, or use a version that supports this architecture.",
    "effect": "does-not-start",
    "log": {
      "follows": [
        "Refusing to run etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set"
      ],
      "last-words": [
        "unsupported platform",
        "since ETCD_UNSUPPORTED_ARCH"
      ],
      "only-at-end": true
    }
  },
  "pod-evicted": {
    "told": "Kubernetes evicted the pod",
    "why": "The kubelet evicts pods when its node runs low on memory or disk space, or when a pod exceeds its ephemeral storage limit.",
    "remedy": "Free up the resource that the eviction message names. Give the pod resource requests and a high priority class, so that the kubelet evicts other pods first.",
    "effect": "ends"
  },
  "pod-not-ready": {
    "told": "the etcd pod is running but not ready",
    "why": "The readiness probe fails, usually because the member has no quorum or an alarm is active. A pod is also marked as not ready when its node stops reporting.",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD\", and pass the output to \"bench check\".",
    "effect": "away",
    "symptom": true,
    "caused-by": {
      "cluster": [
        "no-majority",
        "too-few-pods",
        "quota"
      ],
      "member": [
        "slow-disk",
        "cpu-quota",
        "cut-off",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "peer-without-name"
      ]
    }
  },
  "pod-not-running": {
    "told": "the etcd pod is not running",
    "why": "Kubernetes has not started the container. The pod's events show what it is waiting for.",
    "remedy": "Run \"kubectl -n NAMESPACE describe pod POD\", and pass the output to \"bench check\".",
    "effect": "away",
    "symptom": true,
    "explains": {
      "member": [
        "member-down",
        "member-silent",
        "never-started"
      ]
    }
  },
  "pod-unschedulable": {
    "told": "the scheduler finds no suitable node",
    "why": "Every node lacks the requested resources, has a taint that the pod does not tolerate, or violates an affinity rule.",
    "remedy": "Add a suitable node, or change the requests, tolerations or affinity rules that the scheduler's message names.",
    "effect": "does-not-start"
  },
  "port-permission": {
    "told": "etcd lacks permission to bind to its port",
    "why": "Ports below 1024 require root privileges.",
    "remedy": "Use a port above 1023, or run etcd as a user that may bind to this port.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "bind: permission denied"
      ],
      "only-at-end": true
    }
  },
  "port-taken": {
    "told": "the port {what} is already in use, usually by another etcd",
    "why": "Two processes cannot listen on the same address and port.",
    "remedy": "Find the process that uses the port with \"ss -ltnp\". Either stop that process, or configure different ports for this member.",
    "effect": "does-not-start",
    "check": "\"ss -ltnp\" shows the process that listens on the port.",
    "client": {
      "messages": [
        "ERROR Port-{what}]: Port 2379 is in use",
        "ERROR Port-{what}]: Port 2380 is in use",
        "Port 2379 is in use",
        "Port 2380 is in use"
      ]
    },
    "run": {
      "says": "a port of {who} is already in use",
      "remedy": "Repeat the run: it picks different ports."
    },
    "log": {
      "errors": [
        "address already in use",
        "listen tcp… {what}: bind: address already in use"
      ],
      "last-words": [
        "address already in use",
        "listen tcp… {what}: bind: address already in use",
        "listen udp… {what}: bind: address already in use"
      ],
      "only-at-end": true
    }
  },
  "probe-restarts": {
    "told": "the kubelet restarts etcd because a probe fails",
    "why": "A liveness or startup probe usually fails because the member has no quorum or is too slow to respond. A restart fixes neither.",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD --previous\", and pass the output to \"bench check\".",
    "effect": "away",
    "symptom": true,
    "explains": {
      "member": [
        "member-down",
        "member-silent",
        "stopped",
        "stopped-once"
      ]
    },
    "caused-by": {
      "cluster": [
        "no-majority",
        "quota"
      ],
      "member": [
        "slow-disk",
        "cpu-quota",
        "any-does-not-start",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "peer-without-name"
      ]
    }
  },
  "proxy-data": {
    "told": "the data directory contains v2 proxy data, which this version does not support, or both proxy and member data",
    "why": "The v2 proxy kept a proxy directory next to the member directory. etcd 3.6 removed the v2 proxy.",
    "remedy": "To run a member, move the proxy directory out of the data directory, and keep the member directory. To run a proxy, use \"etcd grpc-proxy start\" or \"bench grpc-proxy\".",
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
    "told": "the database is close to its quota",
    "why": "At the quota, etcd raises the NOSPACE alarm and rejects every put.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "effect": "later",
    "check": "Compare DB SIZE in \"etcdctl endpoint status --cluster -w table\" with --quota-backend-bytes."
  },
  "quota": {
    "told": "the database has reached its quota, so etcd rejects writes",
    "why": "Old revisions and free pages also count toward the quota.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts, defragments and disarms the alarm. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, the member has caught up with the leader, and no snapshot is being streamed. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "effect": "no-writes",
    "check": "\"etcdctl alarm list\" shows NOSPACE, and \"etcdctl endpoint status --cluster -w table\" shows the size of each database.",
    "says": "the database reached its quota[ {count} times], and all writes were rejected[ for {time} in total]",
    "error": [
      "database space exceeded"
    ],
    "client": {
      "messages": [
        "alarm:NOSPACE",
        "Active Alarm(s): NOSPACE"
      ]
    },
    "observed-by": [
      "alarms"
    ],
    "run": {
      "says": "the database has reached its quota (NOSPACE alarm), and the server rejects writes",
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
      ],
      "errors": [
        "ALARM NOSPACE",
        "database space exceeded"
      ]
    }
  },
  "read-only-disk": {
    "told": "the file system is read-only",
    "why": "The kernel remounts a file system read-only after I/O errors. A volume may also have been mounted read-only.",
    "remedy": "Check \"dmesg\" for disk errors, and the mount options of the volume. Repair or remount the file system, and then restart etcd.",
    "effect": "ends",
    "check": "\"findmnt -T DATA-DIR\" shows the option ro.",
    "log": {
      "errors": [
        "read-only file system"
      ]
    }
  },
  "refused-connections": {
    "told": "etcd rejected incoming connections, or the other side rejected its certificate",
    "why": "With mutual TLS, each side verifies the certificate of the other.",
    "remedy": "Read the logged error. Typical causes are an expired certificate, an untrusted CA, an address missing from the certificate, and a caller that uses plain HTTP.",
    "effect": "away",
    "observed-by": [
      "peer-connections"
    ],
    "log": {
      "tells": [
        "rejected connection",
        "rejected connection on client endpoint",
        "rejected connection on peer endpoint"
      ]
    }
  },
  "refused-writes": {
    "told": "etcd rejects many client writes",
    "why": "A rejected write is not stored, and retrying it does not help.",
    "remedy": "Find the error in the client's log, and pass it to \"bench explain\".",
    "effect": "none"
  },
  "rejected-requests": {
    "told": "etcd rejects many client requests",
    "why": "etcd rejects these requests because of what the client sends, so retrying them does not help.",
    "remedy": "Find the error in the client's log, and pass it to \"bench explain\".",
    "effect": "none"
  },
  "removed-and-started": {
    "told": "the member was restarted after it had been removed from the cluster",
    "why": "A removed member ID can never rejoin the cluster, so the peers reject the member.",
    "remedy": "To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
    "effect": "does-not-start",
    "says": "{who} was restarted after it had been removed, with its old data or with --initial-cluster-state=new",
    "cause": "removed"
  },
  "removed-data": {
    "told": "the data directory was wiped or moved while etcd was running",
    "why": "etcd scans its data directory every 30 s to purge old files, and exits if the directory is gone.",
    "remedy": "Find out what removed the data: a /tmp cleaner, an unmounted volume, or a script. If the data still exists, put it back before you start etcd. Otherwise, restore a single-member cluster from its latest backup (\"bench fix restore FILE\"). In a larger cluster: Check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps.",
    "effect": "ends",
    "says": "{who} exited: {told}",
    "log": {
      "errors": [
        "member/wal: no such file or directory",
        "member/snap: no such file or directory"
      ],
      "last-words": [
        "member/wal: no such file or directory",
        "member/snap: no such file or directory"
      ],
      "only-at-end": true
    }
  },
  "removed-peer-calls": {
    "told": "a member that was removed from the cluster is still running, and keeps connecting",
    "why": "A removed member keeps its old ID as long as it keeps its data directory, and the cluster rejects that ID.",
    "remedy": "Stop etcd on the removed member. To add it again, follow \"bench explain removed\".",
    "effect": "none",
    "log": {
      "tells": [
        "rejected stream from remote peer because it was removed",
        "rejected the stream from peer … since it was removed",
        "reject message from removed member …",
        "rejected Raft message from removed member"
      ]
    }
  },
  "removed-while-away": {
    "told": "the member was removed from the cluster, possibly while it was down, or was started with an old WAL directory",
    "why": "A removed member ID can never rejoin the cluster. The peers reject the member, and it exits.",
    "remedy": "To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
    "effect": "does-not-start",
    "says": "{who} is rejected by its peers: it was removed from the cluster, possibly while it was down, or was started with an old WAL directory",
    "cause": "removed"
  },
  "removed": {
    "told": "the member was removed from the cluster",
    "why": "A removed member ID can never rejoin the cluster. The peers reject the member, and it exits.",
    "remedy": "To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
    "effect": "does-not-start",
    "check": "\"etcdctl member list\" on another member does not show its ID.",
    "run": {
      "says": "{who} was removed from the cluster",
      "remedy": "Find out who else is changing the membership of this cluster."
    },
    "log": {
      "follows": [
        "server error",
        "… attempted to restore snapshot but it is not in the ConfState …; should never happen",
        "data-dir used by this member must be removed"
      ],
      "errors": [
        "permanently removed from the cluster"
      ],
      "last-words": [
        "permanently removed from the cluster"
      ]
    }
  },
  "restarted-empty": {
    "told": "etcd lost its data directory and restarted as a new, empty cluster",
    "why": "Without a WAL, etcd bootstraps a new cluster and serves it as if nothing had happened. The data directory was deleted, its volume was not mounted or is not persistent, or --data-dir changed.",
    "remedy": "First check whether other members exist and still have the data. If they do, replace this member, and do not restore a backup. Otherwise, stop etcd and its clients, so that nothing acts on the empty cluster. Delete nothing. Look for the old data: an unmounted volume, or a directory that etcd used before. If the old data is gone, restore your latest backup with \"bench fix restore FILE\". If you reset the cluster on purpose, ignore this finding, which clears a day after the restart.",
    "effect": "wrong-data",
    "check": "The files in member/wal are no older than the last start.",
    "says": "{who} lost its data directory and restarted as a new, empty cluster: it has none of its earlier keys[ (it had reached revision {revision})]"
  },
  "restore-target-exists": {
    "told": "the target directory of the restore already exists or cannot be read",
    "why": "A restore creates a new data directory, and never overwrites an existing one.",
    "remedy": "Keep the existing directory, and restore into one that does not exist yet. \"bench fix restore FILE\" prints the steps for your installation.",
    "effect": "none",
    "client": {
      "messages": [
        "not empty or could not be read",
        "Error: data-dir \"…\" exists"
      ]
    }
  },
  "reverted-learners": {
    "told": "promoted members are still stored as learners: etcd 3.5.1 to 3.5.19 did not record the promotion where 3.6 reads it",
    "why": "etcd 3.6 reads the member list from the database, whereas 3.5 reads it from the v2 store. The database still lists these members as learners, so the number of learners exceeds the limit of 3.6.",
    "remedy": "Start the previous version again: the data is intact. First upgrade every 3.5 member to 3.5.26 or a later 3.5 version, and restart each one once more. Wait until all members are healthy before you upgrade to 3.6.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "membership: too many learner members"
      ],
      "only-at-end": true
    }
  },
  "revision-fall": {
    "told": "the revision went backward, as it does after a restore from an older backup",
    "why": "Existing watchers receive no events until the cluster reaches the revision that it had before the restore, so clients such as Kubernetes keep stale data in their caches.",
    "remedy": "Restart the clients that were running before the restore: in Kubernetes, first the API servers, then the controllers, schedulers and kubelets. Next time, restore with --bump-revision 1000000000 --mark-compacted (3.4.27, 3.5.10, 3.6 and later), which forces clients to list again.",
    "effect": "wrong-data"
  },
  "sandbox-restarts": {
    "told": "the kubelet keeps re-creating the pod's sandbox, which stops etcd",
    "why": "The kubelet restarts all containers of a pod whose sandbox has stopped. The usual reason is that the kubelet and the container runtime use different cgroup drivers.",
    "remedy": "Compare \"cgroupDriver\" in /var/lib/kubelet/config.yaml with the output of \"containerd config dump | grep SystemdCgroup\". If the kubelet uses systemd, containerd needs SystemdCgroup = true. If they already match, check the log of the container runtime.",
    "effect": "ends",
    "explains": {
      "member": [
        "stopped",
        "stopped-once"
      ]
    }
  },
  "scarce-memory": {
    "told": "etcd triggered the OOM killer",
    "why": "The OOM killer runs when a container or service reaches its memory limit, or when the host has no free memory. It may kill etcd.",
    "remedy": "Raise etcd's memory limit if it has one. Otherwise find out what else uses the host's memory.",
    "effect": "later",
    "check": "\"journalctl -k\" on that host shows \"invoked oom-killer\" at that time.",
    "says": "{who} triggered the OOM killer",
    "cause": "no-memory",
    "log": {
      "outside": [
        "etcd invoked oom-killer"
      ]
    }
  },
  "separate-cluster": {
    "told": "a member runs as a separate cluster, apart from the peers in its --initial-cluster",
    "why": "etcd ignores --initial-cluster once it has data. The member accepts writes that its peers never see, and does not receive the writes that its peers accept.",
    "remedy": "Keep clients away from this member, and save its data with \"etcdctl snapshot save\": it may have writes that the others lack. Then compare both clusters (\"etcdctl endpoint status -w json\") to decide which has the data that you need. Keep every data directory. \"bench explain other-cluster\" has the steps to rejoin a member.",
    "effect": "wrong-data",
    "check": "\"etcdctl member list\" shows different members on this host and on its peers."
  },
  "set-twice": {
    "told": "an option is set both as a flag and as the environment variable {what}",
    "why": "etcd rejects an option that is set both as a flag and as an environment variable, even if the values are equal.",
    "remedy": "Remove either the flag or the variable, and start etcd again. \"bench check --config FILE\" lists all options that are set twice.",
    "effect": "does-not-start",
    "check": "\"systemctl cat etcd\" shows the flags. The variables are in Environment=, or in the file that EnvironmentFile= points to.",
    "log": {
      "last-words": [
        "conflicting environment variable \"{what}\" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)",
        "conflicting environment variable is shadowed by corresponding command-line flag"
      ],
      "only-at-end": true
    }
  },
  "settings": {
    "told": "the configuration is invalid",
    "why": "etcd validates its flags, environment variables and configuration file at startup.",
    "remedy": "Correct the option in the error message. \"bench check --config FILE\" explains the problem.",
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
    "told": "the WAL in member/wal is truncated before the last acknowledged write, typically after a power loss or a full disk",
    "why": "etcd records its commit index, and found that some committed entries are missing from the WAL.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its data: {told}",
    "cause": "broken-data",
    "log": {
      "last-words": [
        "stack trace in etcd's raft.(*raft).loadState",
        "state.commit … is out of range"
      ],
      "only-at-end": true
    }
  },
  "silent": {
    "told": "the member stopped logging and responding",
    "why": "The peers lost contact with the member, and its own log ends. It may have been killed, paused or partitioned.",
    "remedy": "Check whether the process is running. If not, check the system journal for what killed it. If it is, check the network and the disk.",
    "effect": "ends",
    "says": "{who} stopped logging and responding",
    "cause": "killed",
    "symptom": true
  },
  "slow-applies": {
    "told": "requests take longer than 100 ms to apply",
    "why": "etcd applies requests one at a time, so a slow one delays all that follow it.",
    "remedy": "Find the slow requests in the server log; \"bench check --endpoints local\" on the member's host groups them by prefix.",
    "effect": "slow",
    "check": "The server log has \"apply request took too long\", with each request and the size of its response.",
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "slow-commits",
        "cpu",
        "cpu-quota",
        "defragmentation"
      ],
      "cluster": [
        "large-reads"
      ]
    }
  },
  "slow-commits": {
    "told": "backend commits to disk are slow",
    "why": "Reads and writes on that member wait during a backend commit.",
    "remedy": "Move the data directory to a faster, dedicated disk.",
    "effect": "slow",
    "check": "\"bench check\" on that host measures the disk.",
    "caused-by": {
      "member": [
        "cpu",
        "slow-disk"
      ]
    }
  },
  "slow-disk-history": {
    "told": "its WAL fsyncs were slow at some time since it started",
    "why": "The disk was slower in the past than during this check. Such slow fsyncs delay every write, and can cause an election.",
    "remedy": "Find out when the disk is slow: pass --prometheus URL to \"bench check\" to see the worst hour of the last week, or repeat the check with --every 30s. Then look for backups and other jobs that run at that time.",
    "effect": "later"
  },
  "slow-disk": {
    "told": "WAL fsyncs to disk are slow",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Find out what else writes to that disk. If the disk is still slow without those writes, put the data directory, or only the WAL, on a dedicated SSD. Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
    "effect": "slow",
    "check": "\"bench check\" on that host measures the disk.",
    "says": "the disk of {who} took up to {time} for a WAL fsync",
    "caused-by": {
      "member": [
        "cpu",
        "defragmentation"
      ]
    },
    "observed-by": [
      "wal-fsync-latency"
    ],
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
  "slow-member": {
    "told": "a member is slow to respond, although the network is fast",
    "why": "The check sends trivial requests that need neither the disk nor the leader, and the member's kernel acknowledges them at once. So the delay is in the etcd process, which usually waits for a CPU or for memory.",
    "remedy": "Check the member's CPU use and limit, competing processes and swapping: run \"bench check --endpoints local\" on its host. Do not raise the timeouts.",
    "effect": "slow",
    "symptom": true,
    "explains": {
      "cluster": [
        "far-apart"
      ]
    },
    "caused-by": {
      "member": [
        "cpu-quota",
        "any-slow"
      ]
    }
  },
  "slow-network": {
    "told": "the network between the members is slow",
    "why": "Every write needs a round trip from the leader to a quorum, and heartbeats share that path.",
    "remedy": "Move the members closer together, or check that --heartbeat-interval is at least one round trip and --election-timeout at least ten round trips, on all members. Do not lower higher values.",
    "effect": "slow",
    "check": "Ping the peer addresses from each member, and compare the result with the round trips that etcd reports.",
    "explains": {
      "cluster": [
        "far-apart",
        "member-behind"
      ]
    },
    "observed-by": [
      "slow-network"
    ]
  },
  "slow-requests": {
    "told": "requests were slow",
    "why": "Possible causes are a slow disk, a slow network, CPU starvation and large responses.",
    "remedy": "Check the logs of all members for the same time period. Run \"bench check --endpoints ...\" to distinguish the usual causes: a slow disk, CPU starvation and packet loss. \"bench check\" on a member's host tests its disk.",
    "effect": "slow",
    "says": "requests on {who} took up to {time}",
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "cpu",
        "cpu-quota",
        "large-reads",
        "defragmentation",
        "cpu-or-disk",
        "standstill",
        "standstill-in-sync",
        "any-away",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data"
      ],
      "cluster": [
        "no-majority",
        "no-way-between"
      ]
    },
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
  "slow-snapshot-stream": {
    "told": "a snapshot of the database has been streaming for a long time, to a slow backup client or peer",
    "why": "The transfer holds a read transaction open. Until the transfer ends, etcd cannot reuse freed pages. If the database file is defragmented or has to grow during that time, requests are blocked.",
    "remedy": "Find the backup job or member that receives the snapshot. Write backups to a fast local disk and upload them afterwards, and stop a transfer that is stuck.",
    "effect": "slow",
    "explains": {
      "member": [
        "slow-requests",
        "timed-out-requests",
        "stuck-reads"
      ]
    },
    "log": {
      "tells": [
        "snapshotting is taking more than … seconds to finish transferring … MB [started at …]",
        "snapshotting taking too long to transfer"
      ]
    }
  },
  "slow-watcher": {
    "told": "a client consumes its watch events too slowly, or not at all",
    "why": "The client's cache is stale, and etcd buffers its events in memory. After the next compaction, the client must list all keys again.",
    "remedy": "Identify the client with \"bench check --endpoints local --traffic\" on that member's host, and restart it. If it falls behind again, give it more CPU or a faster network, or have it watch fewer keys.",
    "effect": "slow",
    "check": "The metrics etcd_debugging_mvcc_slow_watcher_total and etcd_debugging_mvcc_pending_events_total stay above 0 on one member."
  },
  "small-quota": {
    "told": "one member has a smaller quota than the others, and reaches it first",
    "why": "As soon as one member reaches its own quota, the whole cluster rejects every put.",
    "remedy": "Restart that member with the same --quota-backend-bytes as the others. Then disarm the alarm, if it is raised.",
    "effect": "no-writes",
    "check": "Compare the metric etcd_server_quota_backend_bytes across the members."
  },
  "snapshot-endpoints": {
    "told": "\"etcdctl snapshot save\" was given more than one endpoint",
    "why": "A snapshot is streamed from a single member.",
    "remedy": "Pass one healthy member in --endpoints, and check that ETCDCTL_ENDPOINTS is not set.",
    "effect": "none",
    "client": {
      "messages": [
        "snapshot must be requested to one selected node"
      ]
    }
  },
  "snapshot-not-sent": {
    "told": "a snapshot transfer to a lagging member failed",
    "why": "The connection was lost, or the receiving member ran out of disk space. The leader retries.",
    "remedy": "Check the log of the receiving member, its free disk space (the member needs twice the database size), and the network between the two members. A large database takes minutes to transfer: postpone watches and backups until it is done.",
    "effect": "away",
    "observed-by": [
      "first-snapshot"
    ],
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
    "told": "a Raft snapshot in member/snap has no matching database file, typically after a power loss or a crash",
    "why": "A Raft snapshot needs its matching database. etcd was interrupted after it had saved only one of the two.",
    "remedy": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
    "effect": "wrong-data",
    "says": "{who} could not read its data: {told}",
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
  "snapshot-without-hash": {
    "told": "the snapshot file has no checksum",
    "why": "\"etcdctl snapshot save\" appends a SHA-256 checksum. A file without one was copied from a data directory, or is truncated.",
    "remedy": "Verify the file with \"bench check --backup FILE\". Use --skip-hash-check only for an intact copy of member/snap/db.",
    "effect": "none",
    "client": {
      "messages": [
        "snapshot missing hash",
        "sha256 checksum not found"
      ]
    }
  },
  "stale-ca": {
    "told": "the CA file changed after etcd started",
    "why": "etcd reloads its certificate and key for each connection, but reads --trusted-ca-file and --peer-trusted-ca-file only at startup.",
    "remedy": "Verify that the CA file contains every CA that is still in use, then restart the members one at a time.",
    "effect": "away",
    "check": "Compare the modification time of the CA file with the start time of the process.",
    "explains": {
      "member": [
        "cut-off",
        "member-apart",
        "peer-url",
        "peer-cut-off",
        "member-hangs"
      ]
    }
  },
  "standstill-in-sync": {
    "told": "a single WAL fsync stalled",
    "why": "Either the disk stalled, or the process or its VM was paused. A slow disk would normally cause more than one slow fsync.",
    "remedy": "Find out what else used that disk at the time, and run \"bench check\" on that host to test it. Check for a VM snapshot or live migration at that time, and for processes that saturated the host's CPU.",
    "effect": "no-writes",
    "says": "the disk of {who} stalled: a single WAL fsync took {time} (a paused process or VM has the same effect)",
    "cause": "standstill",
    "caused-by": {
      "member": [
        "any-ends",
        "cut-off",
        "defragmentation",
        "slow-disk",
        "cpu"
      ]
    },
    "observed-by": [
      "wal-fsync-latency"
    ]
  },
  "standstill": {
    "told": "etcd stalled, because it was paused or starved of CPU",
    "why": "A VM is paused during a snapshot or a live migration.",
    "remedy": "Check for a VM snapshot or live migration at that time, and for processes that saturated the host's CPU.",
    "effect": "no-writes",
    "check": "\"journalctl --since TIME\" on that host shows whether other services have the same gap in their logs, which means that the whole host was paused.",
    "says": "{who} stalled for {time}: it was paused or starved of CPU",
    "caused-by": {
      "member": [
        "any-ends",
        "cut-off",
        "defragmentation",
        "slow-disk"
      ]
    }
  },
  "start-timeout": {
    "told": "systemd stopped etcd because it did not become ready within the start timeout",
    "why": "With Type=notify, etcd reports readiness only once the cluster has a quorum. The first member of a new cluster waits for the others.",
    "remedy": "Start all members at about the same time, and check that they reach each other on the peer port. For a large database, raise TimeoutStartSec=.",
    "effect": "does-not-start",
    "error": [
      "start operation timed out"
    ]
  },
  "stopped-once": {
    "told": "etcd was stopped by an external signal",
    "why": "An operator stopped etcd, a Kubernetes probe failed, or the systemd start timeout expired.",
    "remedy": "Find out what stopped etcd: \"kubectl describe pod\" shows failed probes, and \"journalctl -u etcd\" shows a systemd start timeout (TimeoutStartSec=). Check that the probe uses the address, port and certificates of etcd, and increase its timeout. If other pods on the node restart too, check that the kubelet and the container runtime use the same cgroup driver.",
    "effect": "later",
    "says": "{who} was stopped by an external signal {time} after startup; etcd itself did not fail, and if this happens after every start, the likely cause is a failing probe",
    "cause": "stopped"
  },
  "stopped-server": {
    "told": "the member that received the request is shutting down",
    "why": "The member closes its connections gracefully. A client with all members in its endpoints fails over to another one.",
    "remedy": "List all members in the client's --endpoints. If the shutdown was not intended, \"bench check --log\" shows why the member stopped.",
    "effect": "none",
    "error": [
      "etcdserver: server stopped"
    ]
  },
  "stopped": {
    "told": "etcd is repeatedly stopped by an external signal",
    "why": "Kubernetes probes and systemd stop a process that does not become ready in time.",
    "remedy": "Find out what stopped etcd: \"kubectl describe pod\" shows failed probes, and \"journalctl -u etcd\" shows a systemd start timeout (TimeoutStartSec=). Check that the probe uses the address, port and certificates of etcd, and increase its timeout. If other pods on the node restart too, check that the kubelet and the container runtime use the same cgroup driver.",
    "effect": "ends",
    "says": "{who} was stopped by an external signal {time} after each of {count} starts, most likely because of a failing probe; etcd itself did not fail"
  },
  "stored-members": {
    "told": "the member list in the database differs from the one in the Raft log, and an upgrade to 3.6 would use the one in the database",
    "why": "Versions before 3.5.26 did not always write membership changes to both copies of the member list.",
    "remedy": "Before upgrading to 3.6, run the latest 3.5 and wait for its next Raft snapshot. \"bench check --endpoints ...\" compares the two lists.",
    "effect": "later",
    "log": {
      "tells": [
        "failed to delete zombie member from backend",
        "Failed to sync learner promotion for v3store"
      ]
    }
  },
  "stuck-reads": {
    "told": "linearizable reads were stuck waiting for the leader",
    "why": "A linearizable read must first confirm with the leader that the member's data is current (ReadIndex).",
    "remedy": "Check the logs of all members for the same time period. Run \"bench check --endpoints ...\" to distinguish the usual causes: a slow disk, CPU starvation and packet loss. \"bench check\" on a member's host tests its disk.",
    "effect": "slow",
    "says": "reads on {who} were stuck waiting for the leader",
    "cause": "slow-requests",
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "cpu",
        "cpu-quota",
        "large-reads",
        "defragmentation",
        "cpu-or-disk",
        "standstill",
        "standstill-in-sync",
        "any-away",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data"
      ],
      "cluster": [
        "no-majority",
        "no-way-between"
      ]
    }
  },
  "talos-already-bootstrapped": {
    "told": "Talos rejected \"talosctl bootstrap\" because the node already has etcd data",
    "why": "A cluster is bootstrapped only once. This node has already been bootstrapped, or has joined a cluster.",
    "remedy": "Do not bootstrap again. If the cluster is not healthy, run \"talosctl logs etcd > etcd.log\" and \"bench check etcd.log\".",
    "effect": "none",
    "client": {
      "messages": [
        "etcd data directory is not empty"
      ]
    }
  },
  "talos-bootstrap": {
    "told": "Talos has not started etcd, because the node is waiting to join a cluster or to be bootstrapped",
    "why": "A control plane node joins the etcd cluster of the other control plane nodes. The first node of a new cluster has no etcd cluster to join.",
    "remedy": "For a new cluster, run \"talosctl bootstrap\" once, on one node. Never run that command in an existing cluster. Instead, check that this node can reach the control plane endpoint, and port 2379 on the other control plane nodes.",
    "effect": "does-not-start",
    "error": [
      "etcd is waiting to join the cluster"
    ]
  },
  "talos-members-differ": {
    "told": "the etcd members do not match the control plane nodes that Talos knows",
    "why": "A member remains from a deleted node, a node has not joined yet, or a member advertises an address that the health check does not know.",
    "remedy": "Compare \"talosctl etcd members\" with \"talosctl get members\". If only the addresses differ, check cluster.etcd.advertisedSubnets.",
    "effect": "later",
    "client": {
      "messages": [
        "are not subset of control plane node ips",
        "found unexpected etcd member"
      ]
    },
    "symptom": true
  },
  "talos-service": {
    "told": "the etcd service of Talos is failing",
    "why": "Talos reports the state of the service, but not the reason.",
    "remedy": "Run \"talosctl logs etcd > etcd.log\" and \"bench check --log etcd.log\".",
    "effect": "none",
    "client": {
      "kind": "wrapper",
      "messages": [
        "service[etcd](…): Health check failed",
        "failed to build initial etcd cluster",
        "error getting etcd member list",
        "error starting etcd in bootstrap mode",
        "etcd health wait failure",
        "failed to query etcd status"
      ]
    },
    "symptom": true
  },
  "talos-spec": {
    "told": "Talos has not started etcd, because it has no address to advertise",
    "why": "Talos derives the etcd configuration from the hostname and addresses of the node. It needs an address within cluster.etcd.advertisedSubnets.",
    "remedy": "Give the node an address within cluster.etcd.advertisedSubnets, or correct that setting. \"talosctl get addresses\" lists its current addresses.",
    "effect": "does-not-start",
    "check": "\"talosctl get addresses\" shows no address in these subnets, or \"talosctl get etcdspec\" is empty.",
    "error": [
      "service[etcd](Waiting): Waiting for etcd spec"
    ],
    "client": {
      "messages": [
        "Waiting for etcd spec"
      ]
    }
  },
  "thin-margin": {
    "told": "the cluster loses quorum if one more member fails",
    "why": "Every write needs a majority of all voting members. Members that are down or were never started still count toward the total.",
    "remedy": "Bring back the members that are down. Run three or five members.",
    "effect": "later",
    "caused-by": {
      "voter": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "any-away",
        "never-started"
      ]
    }
  },
  "thread-limit": {
    "told": "etcd is at the thread limit of its user or container",
    "why": "The Go runtime needs a thread for each blocking system call, and crashes when it cannot create one. Each thread counts against TasksMax= in systemd, the PID limit of a container, and \"ulimit -u\". An old container runtime that blocks clone3 causes the same error.",
    "remedy": "Raise the limit (TasksMax= in systemd, --pids-limit in Docker, podPidsLimit of the kubelet), or stop the other processes that count against it. If the error is \"Operation not permitted\", upgrade the container runtime.",
    "effect": "ends",
    "log": {
      "last-words": [
        "newosproc",
        "pthread_create failed",
        "pthread_create failed: Resource temporarily unavailable"
      ],
      "only-at-end": true
    }
  },
  "timed-out-requests": {
    "told": "requests timed out before a quorum committed them",
    "why": "A write commits once a majority of the members has it on disk. It times out if the leader is lost in the meantime, or if the members are too slow.",
    "remedy": "Check the logs of all members for the same time period. Run \"bench check --endpoints ...\" to distinguish the usual causes: a slow disk, CPU starvation and packet loss. \"bench check\" on a member's host tests its disk.",
    "effect": "slow",
    "says": "requests on {who} timed out before a quorum committed them",
    "cause": "slow-requests",
    "error": [
      "etcdserver: request timed out"
    ],
    "symptom": true,
    "caused-by": {
      "member": [
        "slow-disk",
        "cpu",
        "cpu-quota",
        "large-reads",
        "defragmentation",
        "cpu-or-disk",
        "standstill",
        "standstill-in-sync",
        "any-away",
        "any-does-not-start",
        "any-ends",
        "any-wrong-data"
      ],
      "cluster": [
        "no-majority",
        "no-way-between"
      ]
    }
  },
  "tls-files": {
    "told": "a running member cannot load its certificate or key",
    "why": "etcd reads the certificate and key files at each TLS handshake. Established connections keep working, but new ones fail, and so does a restart.",
    "remedy": "Restore the certificate and its key, and make them readable for the etcd user. No restart is needed.",
    "effect": "away"
  },
  "tls-ignored": {
    "told": "etcd serves plain HTTP on one of its URLs, although a certificate is configured",
    "why": "etcd uses TLS only for URLs that begin with https://.",
    "remedy": "To encrypt the traffic, use https:// in --listen-client-urls or --listen-peer-urls, and in the advertised URLs. Change peer URLs one member at a time, with \"etcdctl member update\".",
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
  "tls-mismatch": {
    "told": "the two sides have no TLS version or cipher suite in common",
    "why": "The caller offers only TLS versions or cipher suites that --tls-min-version or --cipher-suites exclude. Security scanners do so on purpose.",
    "remedy": "Identify the caller by its address: it may be a client, a probe or a peer. Unless the caller is a scanner, upgrade it, or configure etcd to allow a TLS version and a cipher suite that the caller offers.",
    "effect": "later",
    "log": {
      "errors": [
        "no cipher suite supported by both client and server",
        "client offered only unsupported versions",
        "client offered an unsupported, maximum protocol version",
        "tls: protocol version not supported"
      ]
    }
  },
  "tls-to-plain": {
    "told": "a client uses TLS on a plain HTTP port",
    "why": "The client has an https:// URL, but etcd listens there with http://.",
    "remedy": "Use http:// in the client's endpoints or, better, give etcd a certificate (--cert-file, --key-file) and an https:// URL.",
    "effect": "away",
    "error": [
      "authentication handshake failed: tls: first record does not look like a TLS handshake",
      "server gave HTTP response"
    ],
    "client": {
      "messages": [
        "not an SSL/TLS record",
        "WRONG_VERSION_NUMBER",
        "wrong version number"
      ]
    },
    "self-explanatory": true,
    "log": {
      "errors": [
        "received bogus greeting from client: …x16…x03"
      ]
    }
  },
  "token-signature": {
    "told": "a JWT auth token was signed with a different key than the one that this member uses to verify tokens",
    "why": "A client may send its token to any member, so all members need the same signing key. The token has not expired, and a new token signed with the same key is also rejected.",
    "remedy": "Give all members the same key pair and sign-method in --auth-token, and restart them one at a time. If the key was just rotated, restart the clients that still use old tokens.",
    "effect": "later",
    "check": "Compare --auth-token, and the checksums of its pub-key and priv-key files, on all members.",
    "error": [
      "token: crypto/rsa: verification error"
    ],
    "log": {
      "errors": [
        "token: …verification error",
        "token: …signature is invalid",
        "token: …invalid signing method"
      ]
    }
  },
  "too-few-pods": {
    "told": "too few etcd pods are running for a quorum",
    "why": "Without a quorum, the cluster accepts no writes, and the remaining pods fail their readiness probes.",
    "remedy": "Fix the pods that are not running, and keep their volumes. Writes resume once more than half of the members are running.",
    "effect": "no-writes",
    "explains": {
      "cluster": [
        "no-majority",
        "no-leader"
      ]
    },
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "crash-loop",
        "probe-restarts",
        "pod-not-running"
      ]
    }
  },
  "too-many-learners": {
    "told": "the cluster already has a learner, and does not accept another",
    "why": "The leader sends the entire database to each learner. The limit is one learner, unless --max-learners (3.6) raises it.",
    "remedy": "Wait until the existing learner has caught up, and retry: kubeadm, k3s and Talos promote it automatically. If it remains a learner, promote it (\"etcdctl member promote\"), or remove it if it is permanently gone.",
    "effect": "none",
    "error": [
      "etcdserver: too many learner members in cluster"
    ]
  },
  "too-many-operations": {
    "told": "a transaction has too many operations",
    "why": "By default, etcd allows 128 operations per transaction (--max-txn-ops).",
    "remedy": "Split the transaction, or raise --max-txn-ops on all members.",
    "effect": "none",
    "error": [
      "too many operations in txn request"
    ]
  },
  "too-many-requests": {
    "told": "etcd rejected requests because its apply backlog is too large",
    "why": "More than 5,000 committed entries are waiting to be applied. The disk or the CPU is too slow for the load.",
    "remedy": "Run \"bench check --endpoints ...\" to find the bottleneck, and add --traffic to find the heaviest writers.",
    "effect": "no-writes",
    "error": [
      "etcdserver: too many requests"
    ],
    "run": {
      "says": "more than 5,000 requests were waiting to be applied, and the server rejected new ones",
      "remedy": "Lower the rate or --clients. Slow backend commits make requests queue up."
    },
    "log": {
      "follows": [
        "… appending new entries to log would exceed uncommitted entry size limit; dropping proposal"
      ],
      "errors": [
        "etcdserver: too many requests"
      ]
    }
  },
  "unequal-clusters": {
    "told": "the member has a different cluster ID than its peers",
    "why": "The member was once bootstrapped as a new cluster, or started with the data of another cluster. Members communicate only with peers that have the same cluster ID.",
    "remedy": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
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
      "errors": [
        "cluster ID mismatch"
      ],
      "last-words": [
        "cluster ID mismatch"
      ]
    }
  },
  "unequal-data": {
    "told": "two members have different data",
    "why": "etcd periodically compares the members' hashes, and raises the CORRUPT alarm on a mismatch. Up to 3.5, the alarm names any member that differs from the leader, even if that member is the only correct one.",
    "remedy": "Compare the members with \"etcdctl endpoint hashkv --cluster\". If a majority of the members have the same hash and one member differs, copy that member's data and replace that member, even if the alarm names another one. \"bench check --endpoints ...\" prints the procedure. If all hashes are equal, only disarm the alarm. If no majority agrees, delete nothing, and save a snapshot of each member.",
    "effect": "wrong-data",
    "check": "\"etcdctl endpoint hashkv --cluster -w table\" shows different hashes for the same revision.",
    "says": "{who} had different data; these logs do not show which copy is correct",
    "cause": "broken-data",
    "error": [
      "etcdserver: corrupt cluster"
    ],
    "client": {
      "messages": [
        "alarm:CORRUPT",
        "Active Alarm(s): CORRUPT"
      ]
    },
    "run": {
      "says": "the members have different data (CORRUPT alarm), and the cluster rejects writes",
      "remedy": "Find the member whose hash differs (`etcdctl endpoint hashkv --cluster`), and replace it with an empty one."
    },
    "log": {
      "follows": [
        "found hash mismatch: the data of a member differ from those of the others",
        "failed to raise the alarm CORRUPT"
      ],
      "errors": [
        "etcdserver: corrupt cluster"
      ]
    }
  },
  "unequal-files": {
    "told": "the WAL in member/wal and the database in member/snap are from different points in time",
    "why": "The WAL or the database was copied, restored or wiped without the other, or lost its last writes in a crash.",
    "remedy": "If the WAL or the database was replaced by an older copy and you still have the newer one, back up the data directory, and then put the newer one back. Otherwise the member must be replaced or restored. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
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
  "unequal-flags": {
    "told": "members run with different values of a flag that must be the same on all",
    "why": "etcd does not compare flags between members. If the flags differ, a request may succeed or fail depending on which member serves it, or on which member is the leader.",
    "remedy": "Set the same value on all members, and restart the changed members one at a time.",
    "effect": "later",
    "check": "Compare the command lines: \"curl URL/debug/vars\" on the client URL of each member shows \"cmdline\"."
  },
  "unequal-releases": {
    "told": "members run incompatible etcd versions",
    "why": "etcd is compatible only with the previous and the next minor version.",
    "remedy": "Compare the versions with \"etcdctl endpoint status --cluster -w table\". Move the mismatched member to the minor version of the others, one minor version at a time.",
    "effect": "away",
    "observed-by": [
      "peer-connections"
    ],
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
    "told": "one member rejects a user that the other members accept",
    "why": "The member's keys for --auth-token=jwt may differ from those of its peers. Alternatively, the member received a snapshot when it joined: early 3.5 versions then lose tokens or users.",
    "remedy": "With --auth-token=jwt, give all members the same key pair. Otherwise, restart that member, and upgrade etcd.",
    "effect": "away"
  },
  "unexpanded-variable": {
    "told": "the configuration contains the unexpanded variable {what}",
    "why": "etcd does not expand variables. systemd does not expand them in an EnvironmentFile either. Kubernetes expands only the form $(NAME), and only for variables that the container defines.",
    "remedy": "Replace the variable with its value, or define it where the command line is expanded.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "expected IP in URL for binding (…://$"
      ],
      "only-at-end": true
    }
  },
  "unfit-file-system": {
    "told": "the file system of the data directory does not support file locks or mmap",
    "why": "etcd locks and memory-maps its database file. VM shared folders and some network file systems do not allow that. The error does not corrupt the data.",
    "remedy": "Put the data directory on a local disk or a block volume. If it already contains data, copy the data while etcd is stopped, and delete nothing.",
    "effect": "does-not-start",
    "check": "\"findmnt -T DATA-DIR\" shows the file system type: nfs, cifs, vboxsf, 9p or fuse.",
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
  "unit-path-missing": {
    "told": "the WorkingDirectory= or EnvironmentFile= of the systemd unit does not exist",
    "why": "systemd fails before it runs etcd, so etcd logs nothing.",
    "remedy": "Run \"systemctl cat etcd\", and create the directory or file that it names, or correct the path.",
    "effect": "does-not-start",
    "error": [
      "Failed at step CHDIR",
      "status=200/CHDIR",
      "Failed to load environment files"
    ]
  },
  "unknown-end": {
    "told": "etcd exited with a fatal error",
    "why": "bench does not recognize this error. The error text says what etcd could not recover from.",
    "remedy": "Fix the problem in the error message, and start etcd again.",
    "effect": "ends",
    "says": "{who} exited with a fatal error",
    "cause": "start",
    "run": {
      "says": "{who} exited unexpectedly",
      "remedy": "Fix the problem that the server reports, and repeat the run."
    }
  },
  "unknown-flag": {
    "told": "this etcd version does not have the flag {what}",
    "why": "Each minor version removes some flags.",
    "remedy": "Remove the flag from the configuration. \"bench check --config FILE\" lists all flags that this version rejects.",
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
    "told": "the hostname {what} does not resolve in DNS",
    "why": "etcd resolves the hostnames in its configuration at startup.",
    "remedy": "Resolve the hostname on that host with \"getent hosts\". In Kubernetes, set publishNotReadyAddresses on the members' Service.",
    "effect": "does-not-start",
    "check": "\"getent hosts NAME\" on that host returns nothing.",
    "client": {
      "messages": [
        "UnknownHostException: {what}:",
        "java.net.UnknownHostException",
        "Unable to resolve host {what}",
        "DNS resolution failed for {what}:",
        "DNS resolution failed",
        "Name or service not known",
        "host or service not provided, or not known",
        "could not be resolved (3: Host not found)",
        "failed to resolve host {what}:",
        "name resolver error: produced zero addresses"
      ]
    },
    "log": {
      "follows": [
        "failed to parse URL Host while resolving URL",
        "failed to resolve URL Host",
        "failed to resolve URL Host; returning",
        "failed resolving host … (…); retrying in …",
        "could not resolve host …",
        "could not parse url … during tcp resolving"
      ],
      "errors": [
        "no such host",
        "lookup {what}: no such host",
        "lookup {what} …: no such host",
        "lookup {what} …server misbehaving",
        "lookup {what} on …i/o timeout",
        "lookup {what} on …connection refused",
        "lookup {what}: i/o timeout",
        "Temporary failure in name resolution"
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
  "unknown-peer": {
    "told": "a peer that is not in this member's member list keeps connecting",
    "why": "This member may not yet have applied the membership change that added the peer. Alternatively, the peer was bootstrapped with another member ID, for example after it lost its data or its peer URL changed.",
    "remedy": "Compare \"etcdctl member list\" on each member with the ID in the log line. For a few seconds after a member is added, these lines are normal.",
    "effect": "none",
    "log": {
      "tells": [
        "failed to find member … in cluster …",
        "failed to find remote peer in cluster"
      ]
    }
  },
  "unopened-database": {
    "told": "etcd could not open the database file member/snap/db",
    "why": "The accompanying error gives the reason. This message alone does not indicate corruption.",
    "remedy": "Read the error, and check the owner, the permissions and the file system of that file. Delete nothing. \"bench check --backup DATA-DIR/member/snap/db\" verifies that the file is intact.",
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
    "told": "a peer stalled, or the network was partitioned",
    "why": "The connection stayed open, but the peer stopped sending.",
    "remedy": "Check the log of that member for the same time period.",
    "effect": "away",
    "says": "{who} became unreachable: it stalled, or the network was partitioned",
    "cause": "cut-off",
    "caused-by": {
      "member": [
        "any-does-not-start",
        "any-ends",
        "any-wrong-data",
        "certificate",
        "other-cluster",
        "left-stopped",
        "killed-peer"
      ]
    },
    "observed-by": [
      "members"
    ]
  },
  "unreadable-entry": {
    "told": "etcd cannot decode a WAL entry: another version wrote it, or it is corrupt",
    "why": "Upgrading through two minor versions in quick succession leaves entries that the new version does not understand.",
    "remedy": "If etcd was just upgraded, start the previous version again. Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag. Otherwise the WAL is corrupt. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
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
    "told": "etcd cannot read its stored member list",
    "why": "etcd needs the member list to connect to its peers.",
    "remedy": "In etcd 3.6.0 to 3.6.3, a bug causes this error after a member is removed and added again. In that case the data is intact, so start a later patch version. In other versions the member list is corrupt. Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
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
    "told": "the members run different etcd versions",
    "why": "An upgrade is in progress or was not finished. The cluster offers only the features of its oldest member.",
    "remedy": "Finish the upgrade.",
    "effect": "later",
    "log": {
      "follows": [
        "member … has a higher version …",
        "the local etcd version … is not up-to-date",
        "leader found higher-versioned member"
      ]
    }
  },
  "url-not-listed": {
    "told": "--initial-advertise-peer-urls does not match this member's entry in --initial-cluster",
    "why": "The peers would connect to a different address than the one that the member advertises.",
    "remedy": "Use the same URLs in both flags, with the same scheme and port. Hostnames must resolve to the same addresses.",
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
  "version-too-old": {
    "told": "the client requires a newer etcd version",
    "why": "The client checks the cluster version before it starts. A new cluster can also report an old version until all of its members have started.",
    "remedy": "Run \"bench check --endpoints ...\" to see the version of each member. If they are older than the client requires, upgrade one minor version at a time.",
    "effect": "none",
    "client": {
      "messages": [
        "etcd cluster version … is less than the required version",
        "kubeadm only supports external etcd version",
        "etcdclient: old cluster version"
      ]
    }
  },
  "volume-mount": {
    "told": "a volume cannot be attached or mounted",
    "why": "The volume is still attached to another node, its storage driver fails, or a Secret, ConfigMap or host path is missing.",
    "remedy": "Check the volume that the event names, and the log of its storage driver. Keep the data volume's claim, because deleting the claim can delete the member's data.",
    "effect": "does-not-start"
  },
  "volume-unbound": {
    "told": "no persistent volume is available for the pod",
    "why": "The pod's PersistentVolumeClaim is not bound, or its volume is not accessible from any eligible node. A common reason is that the cluster has no default StorageClass.",
    "remedy": "Run \"kubectl describe pvc\" in the pod's namespace, and \"kubectl get storageclass\". Then set a StorageClass that has a working provisioner, or create a matching PersistentVolume.",
    "effect": "does-not-start"
  },
  "wal-mount": {
    "told": "the --wal-dir {what} is a mount point, which etcd cannot replace",
    "why": "On its first start, etcd creates the WAL in a sibling directory, NAME.tmp, and then renames that directory.",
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
  },
  "wrapper-error": {
    "told": "an error that bench does not recognize",
    "why": "The line was written by a program that starts or uses etcd. The reason is usually in etcd's own log.",
    "remedy": "Fix the problem in that message. If etcd did start, provide its own log too.",
    "effect": "none",
    "symptom": true
  },
  "wrong-architecture": {
    "told": "the etcd binary or image was built for another CPU architecture",
    "why": "The kernel cannot execute the binary. A truncated image layer causes the same error.",
    "remedy": "Use the binary or image for the architecture that \"uname -m\" prints. If the architecture is already correct, pull the image again.",
    "effect": "does-not-start",
    "error": [
      "exec format error"
    ]
  },
  "wrong-client-url": {
    "told": "a member is running, but its advertised client URL does not work",
    "why": "Clients that discover endpoints from the member list connect to that URL, as do \"etcdctl --cluster\" and kubeadm.",
    "remedy": "Check that the member's --listen-client-urls include the address in --advertise-client-urls. If they do, check the DNS record and the firewall between the clients and the member.",
    "effect": "later"
  },
  "wrong-file-type": {
    "told": "the path {what} has a directory where etcd expects a file, or a file where it expects a directory",
    "why": "Docker and Kubernetes create an empty directory if the source of a mount does not exist.",
    "remedy": "Inspect the path and its parents with \"ls -ld\", and correct the option or the mount.",
    "effect": "does-not-start",
    "log": {
      "last-words": [
        "read {what}: is a directory"
      ]
    }
  },
  "wrong-probe": {
    "told": "a probe of the etcd pod is misconfigured",
    "why": "A probe with the wrong scheme, path or command fails even when etcd is healthy.",
    "remedy": "Correct the probe in the pod's manifest. \"bench check --config\" compares the probe with the URLs that etcd listens on.",
    "effect": "ends",
    "explains": {
      "member": [
        "stopped",
        "stopped-once"
      ]
    }
  }
};

/** Words that several remedies share. */
export const ways: Readonly<Record<'its-data' | 'replace-steps' | 'replace' | 'only-member' | 'repair-volume' | 'restore' | 'restore-if-intact' | 'restore-backup' | 'replace-if-quorum' | 'replace-or-restore' | 'replace-or-restore-backup' | 'join' | 'defrag-preconditions' | 'shrink-data' | 'free-disk' | 'move-wal' | 'bridge' | 'raft-snapshot' | 'outside' | 'find-stranger' | 'find-caller' | 'look-at-certificates' | 'look-for-pause' | 'fewer-connections' | 'find-slowness', string>> = {
  "its-data": "its data directory (and its --wal-dir, if set)",
  "replace-steps": "(1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps.",
  "replace": "Check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). Only then replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps.",
  "only-member": "The log shows a single-member cluster. If there are other members, do not continue: check them with \"bench check --endpoints ...\".",
  "repair-volume": "Check \"dmesg\" for I/O errors. Repair or reattach the volume, and start etcd with its existing data, which may be intact.",
  "restore": "The log shows a single-member cluster. If there are other members, do not continue: check them with \"bench check --endpoints ...\". Stop the member, and copy its data directory (and its --wal-dir, if set). Delete nothing. Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "restore-if-intact": "Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "restore-backup": "The log shows a single-member cluster. If there are other members, do not continue: check them with \"bench check --endpoints ...\". Stop the member, and copy its data directory (and its --wal-dir, if set). Delete nothing. The member's database is unusable, so restore your latest backup: \"bench fix restore FILE\".",
  "replace-if-quorum": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup.",
  "replace-or-restore": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, do this instead: Verify the member's database with \"bench check --backup DATA-DIR/member/snap/db\". If the database is intact and newer than your latest backup, run \"bench fix restore DATA-DIR\", which prints the steps to recover from it. Otherwise restore the backup (\"bench fix restore FILE\").",
  "replace-or-restore-backup": "Delete nothing yet. If the other members have a quorum (\"bench check --endpoints ...\"), replace this member: (1) Stop the member, and copy its data directory (and its --wal-dir, if set). (2) Run \"etcdctl member remove ID\". (3) Then move its data away. (4) Run \"etcdctl member add\". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. \"bench fix replace\" guides you through these steps. If the quorum is permanently lost, run \"bench fix restore\" on a copy of each data directory, or on a backup. In a single-member cluster, keep a copy of the member's data, and restore your latest backup: \"bench fix restore FILE\".",
  "join": "To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
  "defrag-preconditions": "Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, the member has caught up with the leader, and no snapshot is being streamed.",
  "shrink-data": "Defragmenting now would free almost nothing: live keys, and any history that is not yet compacted, fill the database. Find the largest key prefixes with \"bench check --endpoints ... --contents\", delete the keys that you do not need, and stop the client that writes them. Then run \"bench fix space\", which also compacts the history. If you need all the data, check that the disks have room, restart each member with a larger --quota-backend-bytes, and run \"etcdctl alarm disarm\".",
  "free-disk": "Free disk space first, and do not defragment until then: defragmentation writes a copy of the data in use, and a full disk can crash the member. Delete any member/snap/db.tmp.* file that a failed defragmentation left behind, but nothing else in the data directory. Enlarge the volume, or remove unrelated files, until the disk has room for a copy of the data in use. Then run \"bench check --endpoints ...\" for the next step.",
  "move-wal": "Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
  "bridge": "First upgrade every 3.5 member to 3.5.26 or a later 3.5 version, and restart each one once more. Wait until all members are healthy before you upgrade to 3.6.",
  "raft-snapshot": "Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag.",
  "outside": "Find out what stopped etcd: \"kubectl describe pod\" shows failed probes, and \"journalctl -u etcd\" shows a systemd start timeout (TimeoutStartSec=). Check that the probe uses the address, port and certificates of etcd, and increase its timeout. If other pods on the node restart too, check that the kubelet and the container runtime use the same cgroup driver.",
  "find-stranger": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
  "find-caller": "Identify the caller by its address: it may be a client, a probe or a peer.",
  "look-at-certificates": "\"bench check --endpoints ...\" checks the certificates of all members.",
  "look-for-pause": "Check for a VM snapshot or live migration at that time, and for processes that saturated the host's CPU.",
  "fewer-connections": "Run \"ss -tnp\" on the member's host to find the client that holds many connections. A client needs only one connection, and should close it on exit. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart the members one at a time.",
  "find-slowness": "Check the logs of all members for the same time period. Run \"bench check --endpoints ...\" to distinguish the usual causes: a slow disk, CPU starvation and packet loss. \"bench check\" on a member's host tests its disk."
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
  "invalid access for a guest role on key",
  "invalid access for user on key",
  "malformed basic auth encoding",
  "error marshalling leader stats (…)",
  "failed to marshal leader stats",
  "Failed to close conn to …: …",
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
  "the backup has no sha256, so nothing shows whether its values have changed",
  "the log beside the backup begins later, so the writes between are missing",
  "the log beside the backup cannot be read, so the writes that only it had are missing",
  "cannot render the metrics",
  "cannot remove a segment of the log",
  "cannot remove a snapshot",
  "a snapshot file cannot be used",
  "cut a torn record off the log",
  "request sent was ignored by remote peer",
  "forgot to set Type=notify in systemd service file?"
];
