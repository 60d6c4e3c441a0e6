# The checks of a configuration. src/troubles/rule.ts says what the fields are.

start:
  title: etcd accepts every value
  threshold: the values valid in its version, or in all versions if the file names none
  warns: The check reports a problem if etcd would not start because of an invalid value, a stray argument, a missing binary, or a WAL directory that is a mount point.
  source: etcd's startup validation
  why: etcd does not start, and reports the error only in its server log.

dangerous-flags:
  title: No flag puts the data at risk
  threshold: no --force-new-cluster, no --unsafe-no-fsync, --strict-reconfig-check enabled
  warns: The check reports a problem if `--force-new-cluster`, `--unsafe-no-fsync` or `--strict-reconfig-check=false` is set.
  source: etcd's configuration guide
  why: 'These flags are for emergencies and tests: the next restart can remove members or lose acknowledged writes.'
  remedy: Remove these settings.

data-volume:
  title: The data outlives the container
  threshold: '--data-dir on a volume other than an emptyDir'
  warns: The check reports a problem if a container keeps its data directory or WAL outside any volume, or on an `emptyDir` volume. The data would be lost when the container or pod is recreated.
  source: Docker's and Kubernetes' guides to volumes
  why: The data is deleted whenever the container is recreated, such as after an image or configuration change. The member then starts empty.

set-twice:
  title: No setting is both a flag and an environment variable
  threshold: each setting in one place
  warns: The check reports a problem if the same setting is given both as a flag and as an environment variable.
  source: etcd 3.4's upgrade guide
  why: etcd does not start.

named-files:
  title: Referenced files are readable
  threshold: all of them
  warns: The check reports a problem if a file that the configuration refers to cannot be read.
  source: systemd.exec(5)
  why: The settings in these files were not checked, and the service does not start if a required file is missing.
  remedy: Run the check as root, or on the host that has the files.

listen-urls:
  title: etcd can listen on its URLs
  threshold: IP addresses instead of hostnames, a certificate for https, and --advertise-client-urls
  warns: The check reports a problem if etcd would reject a listen URL, or if an `https` URL has no certificate. It also reports a container in which etcd listens only on localhost. In a configuration that all nodes share, it reports a listen address that belongs to just one node.
  source: etcd's configuration guide
  why: etcd does not start, or directs clients to localhost.

initial-cluster:
  title: The member is listed in --initial-cluster
  threshold: its name is listed with its advertised peer URLs, and no other name or URL is repeated
  warns: The check reports a problem if `--initial-cluster` lacks this member's name or peer URL, or lists another member twice. It also reports a manifest that runs several replicas of etcd without `--initial-cluster`.
  source: etcd's clustering guide
  why: etcd does not start, or treats two members as one.

pod-order:
  title: Readiness probes do not deadlock the bootstrap
  threshold: 'podManagementPolicy: Parallel and publishNotReadyAddresses: true, if a probe needs a quorum'
  warns: The check reports a startup deadlock in a StatefulSet. The first pod needs a quorum to become ready, but Kubernetes does not start the other pods, or publish their DNS names, until pods are ready.
  source: Kubernetes' guide to StatefulSets
  why: The pods also wait for each other after all members have been down, so the cluster cannot recover.

election-ratio:
  title: The election timeout outlasts a short stall
  threshold: '{electionMs} ms (the default) or ten heartbeats; etcd rejects fewer than five'
  warns: The check reports a problem if the election timeout is below {electionMs} ms and is also less than ten times the heartbeat interval. etcd does not start if the timeout is less than five times the interval.
  # The default. A longer one needs no ten heartbeats: OpenShift has five of 500 ms for slow machines.
  limits: { electionMs: 1000 }
  source: etcd's tuning guide
  why: A disk, network or CPU stall as long as the election timeout triggers an election, during which writes stop.

open-ports:
  title: Exposed ports require a client certificate
  threshold: TLS and client certificates on every port that other hosts can reach
  warns: The check reports a problem if other hosts can connect to an etcd port without TLS, or without a client certificate.
  source: etcd's transport security guide
  why: Anyone who can reach the port can read and change all data, including every Kubernetes Secret.

advertised-urls:
  title: The advertised URLs are reachable
  threshold: no 0.0.0.0, no localhost in a cluster, and peer URLs that the member listens on
  warns: The check reports a problem if a member advertises an address that others cannot use. Such addresses are `0.0.0.0`, any address that the member does not listen on, and `localhost` in a multi-member cluster.
  source: etcd's clustering guide
  why: Clients and peers get these URLs from the member list and connect to them.

sizes:
  title: The quota and the snapshot count are within etcd's limits
  threshold: a quota of at most {quotaGiB} GiB, and a Raft snapshot at least every {entries} entries
  warns: The check reports a problem if the quota is disabled or above {quotaGiB} GiB, the request size limit is above {requestMiB} MiB, or `--snapshot-count` is above {entries}.
  limits: { quotaGiB: 8, requestMiB: 10, entries: 100000 }
  source: etcd's system limits and tuning guide
  why: A large quota allows a database that takes minutes to load, defragment or send to a member. A high --snapshot-count uses more memory for the Raft log. Large requests delay heartbeats.

auto-compaction:
  title: Old revisions are compacted
  threshold: '--auto-compaction-retention of at most {hours} hours, or at least {revisions} revisions'
  warns: The check reports a problem if auto-compaction is disabled, unless etcd serves Kubernetes, which compacts the history itself. It also reports a retention above {hours} hours or below {revisions} revisions, which suggests that hours and revisions were mixed up.
  # A periodic retention without a unit is in hours: 1000 is six weeks, and was meant as revisions. Fewer revisions were meant as hours.
  limits: { hours: 168, revisions: 100 }
  source: etcd's maintenance guide
  why: Without compaction etcd keeps every revision of every key, and rejects writes once it reaches its quota.

known-flags:
  title: This etcd version and the next recognize every setting
  threshold: no unknown or removed flag
  warns: The check reports a problem if etcd does not recognize a flag, an environment variable or a configuration key. It also reports settings that a later etcd version removes.
  source: etcd's upgrade guides
  why: etcd does not start with an unknown flag, and ignores unknown environment variables and configuration keys.

ignored-settings:
  title: Every setting takes effect
  threshold: no line that systemd ignores, and no flag or variable alongside a configuration file
  warns: The check reports a problem if a line of the configuration has no effect, a setting is given twice, or a value refers to a variable that is unset or not expanded. If etcd uses a configuration file, the check also reports any flags and environment variables, because etcd ignores them.
  source: systemd.exec(5); etcd's configuration guide
  why: The setting appears to be applied, but etcd does not use it.

one-cluster:
  title: The members can form one cluster
  threshold: the same --initial-cluster and --initial-cluster-token, and reachable peer URLs
  warns: The check reports a problem if members have different values for `--initial-cluster` or `--initial-cluster-token`, or if no member accepts peer connections.
  source: etcd's clustering guide
  why: Members with different bootstrap settings form separate clusters and reject each other.
  remedy: Use the same values on all members.

same-settings:
  title: The members have the same timeouts, quota and version
  threshold: no difference
  warns: The check reports a problem if members are configured with different timeouts, quotas or etcd versions.
  source: etcd's tuning guide; own
  why: The member with the shortest timeout triggers elections, and the one with the smallest quota stops all writes.
  remedy: Use the same values on all members.

distinct-members:
  title: The members in one file can run side by side
  threshold: distinct names, host ports and data directories, and a common network
  warns: This check applies to a file that defines several members, such as a Compose file. It reports members that share a name, a host port or a data directory, and members that are not on a common network. It also reports a problem if every member is set to join an existing cluster, because no member then creates the cluster.
  source: etcd's clustering guide
  why: The affected members cannot start or join, so the cluster has no quorum or no fault tolerance.

valid-file:
  title: The file is valid
  threshold: valid YAML that Kubernetes or Talos accepts
  warns: The check reports a problem if the file is not valid YAML, or is a manifest that Kubernetes or Talos would reject.
  source: the YAML specification; Kubernetes' API validation; Talos' configuration reference
  why: The file is rejected, so etcd does not start with it. For a static pod, only the kubelet's log has the error.
  remedy: Correct the file, and check it again.

image:
  title: The image can run the command
  threshold: no shell in a distroless image, and an authentication setting for Bitnami's image
  warns: The check reports a problem if a container runs a shell command in a distroless image, which has no shell. It also reports a container that uses Bitnami's etcd image without the authentication setting that this image requires.
  source: etcd's changelog; Bitnami's README
  why: The container exits before etcd starts.

listeners:
  title: The listeners match the advertised URLs and forwarded ports
  threshold: a listener for each advertised address, port and scheme, and no port used twice
  warns: The check reports a problem if a port is used twice, or if etcd in a container is set to listen on an IP address of the host. It also reports a problem if an advertised URL, a forwarded port or a client's endpoint points to an address where etcd does not listen.
  source: etcd's configuration guide
  why: Clients and peers can connect only to an address, port and scheme that etcd listens on.

peer-urls:
  title: The peer URLs lead to the other members
  threshold: the same scheme, peer ports, and names that Kubernetes or Compose resolve
  warns: The check reports a problem if a peer URL has a client port, the wrong scheme, or a hostname without a DNS record. It also reports a manifest whose replicas all get the same member name, or are all set to join an existing cluster.
  source: etcd's clustering guide; Kubernetes' guide to DNS for pods
  why: A cluster elects a leader only when a quorum of its members can reach each other.

probes:
  title: The probes can pass
  threshold: an address, port, scheme and path that etcd serves, and a liveness probe that tolerates {toleranceSec} s of failures
  warns: The check reports a problem if a Kubernetes probe can never succeed, or if a liveness probe restarts etcd after less than {toleranceSec} s of failures. A liveness probe that fails without a quorum must tolerate at least {quorumToleranceSec} s of failures.
  # kubeadm's liveness probe needed a quorum for years, and tolerates 80 s.
  limits: { toleranceSec: 15, quorumToleranceSec: 60 }
  source: Kubernetes' guide to probes; etcd's monitoring guide
  why: A failing probe takes a working member out of service.

paths:
  title: etcd can read its TLS files and write its data
  threshold: mounted TLS files, and a writable data directory on a local disk
  warns: The check reports a problem if a TLS file is not mounted in the container, or if the data directory is read-only, shared, temporary or on NFS.
  source: Docker's and Kubernetes' guides to volumes; systemd.exec(5)
  why: etcd needs its TLS files at startup, and exclusive, durable storage for its data.

volume-owner:
  title: etcd's user can write to the data volume
  threshold: an fsGroup for a pod that does not run as root, and no bind mount for Bitnami's image
  warns: The check reports a problem if a container runs as a non-root user, but uses a data volume that belongs to root by default. etcd may then be unable to write its data.
  source: Kubernetes' guide to security contexts; Bitnami's README
  why: Unless the owner was changed, etcd exits with "permission denied".

tls-settings:
  title: The TLS settings agree
  threshold: https URLs for a certificate, a CA to verify with, and no key in place of a certificate
  warns: 'The check reports three TLS mistakes: a certificate is configured but all URLs use `http`; certificate verification is enabled without a CA; or the key file and the certificate file are swapped.'
  source: etcd's transport security guide
  why: TLS connections to this member fail.

service-unit:
  title: systemd keeps etcd running
  threshold: a Type= that fits the command, no watchdog, and a start timeout of at least {startSec} s
  warns: The check reports a problem if the systemd unit has a `Type=` that does not match its command, sets `WatchdogSec=`, or has a start timeout below {startSec} s.
  limits: { startSec: 30 }
  source: systemd.service(5)
  why: systemd then stops a working etcd, or reports the wrong state.

resource-limits:
  title: The resource limits leave etcd enough headroom
  threshold: at least {cpuMillis}m CPU, {memoryMiB} MiB of memory and {descriptors} file descriptors; memory and a volume no smaller than the quota
  warns: The check reports a problem if etcd is limited to less than {cpuMillis}m CPU, {memoryMiB} MiB of memory or {descriptors} file descriptors. It also reports a memory limit or a volume that is smaller than the configured quota.
  # An idle etcd has a resident set of 25 to 34 MiB. Two WAL segments and the preallocated next one take 192 MB.
  limits: { cpuMillis: 250, idleMiB: 32, memoryMiB: 256, descriptors: 2048, volumeMiB: 256 }
  source: etcd's hardware recommendations; own
  why: A member that reaches a limit is throttled, is OOM-killed or stops serving, and the cluster may lose its leader.

value-units:
  title: The values are plausible in etcd's units
  threshold: a quota of at least {quotaMiB} MiB, requests of {requestKiB} KiB, heartbeats of {heartbeatMs} ms, and {entries} entries between Raft snapshots
  warns: The check reports values that are so small that the unit was probably misunderstood, such as a quota given in megabytes instead of bytes. It reports a quota below {quotaMiB} MiB, a request size limit below {requestKiB} KiB, a heartbeat interval below {heartbeatMs} ms, and a `--snapshot-count` below {entries}.
  limits: { quotaMiB: 64, requestKiB: 64, heartbeatMs: 10, entries: 100 }
  source: etcd's configuration guide
  why: etcd accepts the value, but it was probably meant in a larger unit.

unusual-values:
  title: No timeout or limit is far from its default
  threshold: heartbeats of at most {heartbeatMs} ms, an election timeout of at most {electionMs} ms, and no limit far below its default
  warns: The check reports settings that are far from their defaults. The heartbeat interval should be at most {heartbeatMs} ms, the election timeout at most {electionMs} ms, and the backend commit interval at most {batchMs} ms. Keepalive times should be at least {keepaliveMs} ms, the compaction retention at least one minute, the quota at least {quotaMiB} MiB, and the request size limit at least {requestKiB} KiB. etcd should allow at least {txnOps} operations per transaction and {streams} concurrent streams, and should keep a limited number of WAL and snapshot files. A member that joins an existing cluster should list at least one other member in --initial-cluster.
  # k3s and RKE use 500 and 5000 ms, and guides for Patroni up to 1000 and 10000 ms.
  limits:
    {
      heartbeatMs: 1000,
      electionMs: 10000,
      quotaMiB: 256,
      requestKiB: 512,
      txnOps: 64,
      streams: 100,
      keepaliveMs: 1000,
      batchMs: 5000,
    }
  source: etcd's tuning guide; own
  why: etcd accepts the value, and its effect shows only later, under load or after a failure.

cluster-size:
  title: The cluster does not have exactly two members
  threshold: one member, or at least three
  warns: The check reports a problem if a new cluster is configured with exactly two members, and so cannot tolerate the failure of either.
  source: etcd FAQ, "What is failure tolerance?"
  why: A quorum of two members is two, so writes stop whenever either member is down.
