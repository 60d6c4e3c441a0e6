# The sentences of `bench check --config`. src/troubles/template.ts describes the syntax.
unknown: the value is not known from these files

verdict:
  headline: '{meaning}: {name}, {contents}'
  finding: '{meaning}: {evidence}[; as a result, {consequence}]'
  withFinding: '{meaning}; checked {name}, {contents}'
  defaults: this configuration leaves etcd at the distribution's defaults
  PASS: no problems found in this configuration
  WARNING: this configuration has risky settings
  FAIL: this configuration is unsafe for production
  onlyAdvice: no mistake found; general advice
  noStart: etcd does not start
  neverForms: the cluster cannot bootstrap
  nothingChecked: no setting of etcd could be checked
  # By the check of the first finding.
  failed:
    valid-file: this file is invalid
    image: the container does not start
    ignored-settings: a setting does not reach etcd as written
    listeners: etcd does not listen where it is advertised
    peer-urls: the members cannot form a cluster
    one-cluster: the members cannot form a cluster
    distinct-members: the members conflict with each other
    probes: a probe of etcd can never pass
    paths: the replicas share one data directory
    service-unit: systemd does not keep etcd running with this unit
    resource-limits: etcd's memory limit is too low
    value-units: etcd's quota is too small to accept writes
  warned:
    listen-urls: clients may be unable to reach etcd
    listeners: clients or peers may be unable to reach etcd
    advertised-urls: etcd may be unreachable at its advertised address
    initial-cluster: --initial-cluster may not match the members
    peer-urls: the members may be unable to form a cluster
    distinct-members: the members may be unable to form a cluster
    ignored-settings: some settings do not reach etcd as written
    known-flags: a setting is unknown, misplaced or deprecated
    unusual-values: a setting has an unusual value
    open-ports: etcd is exposed despite its TLS settings
    election-ratio: the election timeout is too short
    tls-settings: the TLS settings are inconsistent
    probes: the liveness probe may restart a working etcd
    paths: etcd's files are in an unsuitable location
    volume-owner: etcd may be unable to write to its data volume
    data-volume: etcd loses its data when the container is recreated
    resource-limits: the resource limits are too low for etcd
    value-units: a value seems to be in the wrong unit
    service-unit: the unit does not fit how etcd starts
  partlyRead: part of this configuration could not be checked
  one: '{format} with {count} {count|setting|settings} for etcd {version}'
  several: with {count} etcd {count|instance|instances} in {formats}
  versionRange: '{first} to {last}'
  oldVersion: '{version}, checked against the rules of {range}'
  tableTitle: Settings

parsing:
  configFile: the configuration file {path}
  repeatedFlag: '--{flag} is given more than once, and etcd uses only the last value: join the values with commas'
  repeated: '{name} is set again[ in line {line}], and only the last value takes effect'
  oneArgument: '"--{flag} VALUE" is one list item, which etcd rejects as an unknown flag unless a shell splits it: write --{flag}=VALUE'
  unquoted: 'the value of {name} in {key} must be a string: put it in quotes (cannot unmarshal into a field of type string)'
  unsetVariable: 'nothing in the unit sets {variable}, so systemd replaces it with an empty string in --{flag}'
  notExpanded: '{variable} refers to {reference}, which systemd does not expand in an environment file'
  variablesAsConfig: '--config-file expects YAML, but {path} looks like an environment file, which belongs only in EnvironmentFile='
  secondExecStart: 'systemd rejects a second ExecStart= unless Type=oneshot: remove one, or put an empty ExecStart= line before this one'
  mapAsArgument: 'this item of etcd-arg is a YAML map, so it does not set {name}: write {name}=VALUE'
  spaceInName: '{name} is ignored, because the space before "=" is part of its name'
  unknownKubeadmKey: '{key} is ignored: kubeadm has no such key below etcd.local, and takes flags in extraArgs'
  misspelledKey: '{key} is ignored: the key is {expected}'
  unreadVariables: 'no EnvironmentFile= of the unit names {path}, so etcd does not get its settings'
  notExported: '{variable} is a shell variable without "export", so etcd does not get it'
  shellReference: 'etcd gets {reference} as it is written, because no shell runs: Kubernetes expands only $({name})'
  misnamedVariable: '{variable} has no effect: the environment variable for --{flag} is {expected}'

initialCluster:
  nameElsewhere: --initial-cluster lists {names}, but {variable} is not set in this file
  nameElsewhereWhy: A member does not start if its name is missing from --initial-cluster.
  nameElsewhereFix: Pass {partOf} to --config to check the member name.
  nameMissing: this member is named "{name}", but the only names in --initial-cluster are {names}
  duplicate: '--initial-cluster lists {name} twice: etcd treats that as one member with two peer URLs'
  unlistedPods: the StatefulSet has {replicas} {replicas|replica|replicas}, but --initial-cluster omits {pods}
  extraPods: the StatefulSet has {replicas} {replicas|replica|replicas}, but --initial-cluster also lists {pods}
  oddUrl: the URL of {pod} in --initial-cluster does not follow the pattern of {first}
  podsWhy: A new cluster waits for a quorum of the listed members, and a pod that is not listed does not start.
  fix: Correct --initial-cluster.
  sameName: '--initial-cluster gives {count} members the same name, {name}, so etcd treats them as one member and does not start'
  otherName: "{setting} is the name of another member: --initial-cluster lists this member's peer URL {url} as {listed}"
  otherNameFix: Set the member name to {listed}, or correct the advertised peer URL.
  unset: --initial-cluster is not set
  separateClusters: '--initial-cluster is not set: each of the {copies} replicas starts its own single-member cluster'

listen:
  pass: the listen URLs are valid
  noLoopback: '{setting} omits https://127.0.0.1:2379'
  notAdvertised: '{listen} is set, but {advertise} is not set in this file'
  notAdvertisedWhy: If a client listen URL is set, etcd does not start without an advertised client URL.
  notAdvertisedFix: Add {advertise}, or pass {partOf} to --config to check it.
  everyNode: '{setting} is applied to every control plane node'
  containerLoopback: etcd listens only on {urls}, which is unreachable from outside its container

ports:
  pass: no port is exposed without TLS and client certificates
  noTls: '{url} has no TLS'
  autoTls: '{url} requires no client certificate: --{prefix}auto-tls disables --{prefix}client-cert-auth'
  noAuth: '{url} requires no client certificate: --{prefix}client-cert-auth is disabled'
  gateway: '{url} in --listen-client-http-urls has no TLS: anyone can write through the JSON gateway without a certificate'
  gatewayFix: Use https:// for --listen-client-http-urls.
  fix: Use https:// URLs with your own certificates, and enable --client-cert-auth and --peer-client-cert-auth.

advertised:
  pass: the advertised URLs are routable
  loopback: '{url} is advertised, so whoever uses that URL connects to their own host'
  unset: '--initial-advertise-peer-urls is not set: the member advertises {url} to its peers'
  unnamed: the member
  notListening: >-
    {name} advertises {urls} to its peers but listens only on {listening}: no other member can connect to it, and the cluster cannot
    bootstrap if all members are configured this way
  noneListening: >-
    {name} advertises {urls} to its peers but listens only on {listening}: no other member can connect to it, and the cluster cannot
    bootstrap because all {copies} replicas are configured this way
  advertiseFix: Advertise the member's own address.
  listenFix: Listen on the advertised address, or on 0.0.0.0.

noMismatch: no mismatch found

quoting:
  merged: the value also contains the next setting, {next}, because of wrong quoting or indentation
  comment: the value includes the comment after it, unless a shell reads this file
  spacedName: the space after a comma becomes part of the member name {name}, so that member does not find itself in the list
  emptyHost: a URL has no host, probably because a variable was unset when it was expanded
  empty: the value is empty, probably because a variable was unset when it was expanded
  invalidAddress: '{host} is not a valid IP address'
  bareIpv6: an IPv6 address in a URL needs square brackets
  joinedArguments: a comma does not separate settings, so the value also contains {next}
  quotes: the quotes are part of the value, because no shell removes them

listeners:
  conflict: '{url} in --{flag} and {other} in --{otherFlag} use the same port (bind: address already in use)'
  noGateway: etcd 3.4 disables the JSON gateway when it reads a configuration file, so clients such as Patroni and APISIX get 404
  noGatewayFix: 'Add "enable-grpc-gateway: true" to the file, or "enable-grpc-gateway: false" if all clients use gRPC.'
  conflictFix: Give each listener its own port. 0.0.0.0 already includes every address of the host.
  foreignAddress: >-
    etcd listens on {host}, but its container has its own network namespace and is not assigned this address[, only {addresses}]
    (bind: cannot assign requested address)
  foreignAddressFix: Listen on 0.0.0.0 and only advertise the outside address, or use the host's network.
  swappedPort: the advertised {kind} URL {url} has the port of --{other}; --{flag} is {listening}
  otherPort: the advertised {kind} URL {url} has a port that etcd does not listen on; --{flag} is {listening}
  portFix: Use the same port in --{advertise} and --{listen}.
  otherScheme: 'the advertised {kind} URL {url} and --{flag} {listening} disagree on TLS: connections to the advertised URL fail'
  schemeFix: Use the same scheme in --{advertise} and --{listen}.
  otherAddress: 'etcd advertises {url}, but listens only on {listening}: the advertised URL does not lead to this member'
  addressFix: If the advertised address belongs to this member, add it to --{listen}. Otherwise, advertise the member's own address.
  unpublished: the advertised {kind} URL {url} leads to the host, but the container does not publish this port
  unpublishedFix: Publish port {port}, or use the host's network.
  deadPort: traffic is forwarded to port {port} of the container, but etcd listens for clients on {listening}
  deadPortFix: Forward client traffic to port {port}.
  clientLoopback: the service {service} looks for etcd at {endpoint}, which is its own container
  clientPort: the service {service} connects to {endpoint}, but inside the Compose network etcd listens on {listening}
  clientV2: the service {service} uses etcd's v2 API through {variable}, and this etcd does not serve that API (404)
  clientV2Fix: Use PATRONI_ETCD3_HOSTS, which selects the v3 API.
  clientFix: Connect to {url}. Published ports apply only to connections from the host.

routes:
  noPods: the selector of the Service {name} matches no pod in this file, so the Service has no endpoints
  noPodsFix: Use the labels of etcd's pods as the selector.
  noNetwork: the service {service} connects to {host}, but has no network in common with it
  noNetworkFix: Attach the client and etcd to one network.
  unknownHost: the service {service} looks for etcd at {host}, but no service in this file has that name
  unknownHostFix: Use the name of etcd's service as the hostname.

peers:
  otherScheme: --initial-cluster lists {name} at {url}, but this member uses another scheme ({own})
  otherSchemeFix: Use the same scheme for all peer URLs, unless you are migrating to TLS.
  clientPort: --initial-cluster lists {name} at {url}, which has the client port instead of the peer port
  clientPortFix: List each member with its peer URL.
  otherService: the service {service} advertises {url} to its peers, which is the name of another service
  ownNameFix: Advertise each service under its own name.
  unknownHosts: --initial-cluster uses the {hosts|hostname|hostnames} {hosts}, which no service in this file has (it defines {services})
  unknownHostsFix: Use the service names in the peer URLs, and list only members that exist.
  barePodName: --initial-cluster uses the pod name {host}, which other pods cannot resolve without a Service of that name
  otherSubdomain: '{host} in --initial-cluster does not resolve: the serviceName of the StatefulSet is {service}, not {subdomain}'
  otherNamespace: '{host} in --initial-cluster does not lead to these pods: the StatefulSet is in the namespace {namespace}'
  podNameFix: Use hostnames such as {host} in --initial-cluster and in the advertised URLs.
  otherServiceName: 'the headless Service is named {other}, but the serviceName of the StatefulSet is {name}: the peer URLs do not resolve'
  noEndpoints: 'the selector of the Service {name} does not match the labels of the pods: the peer URLs do not resolve'
  notHeadless: 'the Service {name} lacks clusterIP: None, and Kubernetes guarantees DNS names for pods only with a headless Service'
  serviceFix: 'Define a Service named {name} with clusterIP: None, publishNotReadyAddresses: true, and a selector that matches the pods.'
  identical: all {copies} replicas start as the same member, {name}
  identicalFix: Use a StatefulSet, and derive --name and the advertised URLs from metadata.name.
  allJoin: 'all members have --initial-cluster-state=existing: if this cluster has never started, none of them bootstraps it'
  allJoinFix: Use --initial-cluster-state=new for the first start only. On a running cluster, keep "existing". Then a member that loses its data cannot bootstrap a new, empty cluster.
  twoMembers: 'the cluster has two members: no fault tolerance'
  twoMembersFix: Add a third member.

distinct:
  sameName: '{both} have the same member name, {name}'
  nameFix: Give each member its own --name from --initial-cluster.
  samePort: '{both} both bind port {port} on the host (address already in use)'
  portFix: Give each member its own host ports.
  sameData: '{both} share the data directory {path}, which only one etcd can lock'
  dataFix: Give each member its own volume or --data-dir.
  noNetwork: '{both} have no network in common, so they cannot reach each other'
  networkFix: Attach all members to one network.

probes:
  fails: '{probe} always fails, so {effect}: {reason}'
  names:
    liveness: the liveness probe
    startup: the startup probe
    readiness: the readiness probe
    healthcheck: the health check
  effects:
    liveness: the kubelet keeps restarting etcd
    startup: the kubelet keeps restarting etcd
    readiness: the pod never becomes ready
    healthcheck: the container never becomes healthy
  podAddress: the pod's IP address
  noProgram: it runs {program}, which the image {image} does not contain
  execFormFix: 'Run etcdctl without a shell. In Compose, use the list CMD, etcdctl, endpoint, health as the test.'
  httpGetFix: Use an httpGet probe, or run etcdctl without a shell.
  nodeLoopback: the kubelet connects to {host} on the node, and the pod does not use the host's network
  nodeLoopbackFix: Remove "host" from the probe, and let etcd listen on 0.0.0.0 for this port.
  noListener: it connects to port {port}, but etcd listens on {listening}
  noListenerFix: Point the probe at a port in --listen-metrics-urls, such as http://0.0.0.0:2381.
  otherAddress: it connects to {host} on port {port}, but etcd listens only on {listening}
  loopbackHostFix: 'Set "host: 127.0.0.1" in the probe.'
  wildcardFix: Listen on 0.0.0.0 in --{flag}.
  otherScheme: it sends {scheme} to {url}
  plainFix: Use plain HTTP in the probe.
  noCertificate: it sends no client certificate, which {url} requires because of --{flag}
  commandTlsFix: Use the https:// endpoint in the command, with --cacert, --cert and --key.
  metricsFix: Set --listen-metrics-urls=http://0.0.0.0:2381, and point an HTTP probe at that port.
  grpcOnly: '{url} serves only gRPC, because --listen-client-http-urls is set'
  noPath: '{url} does not serve {path} (404)'
  pathFix: Probe /health on the client or metrics port, or /livez and /readyz from etcd 3.5.11 on.
  newerPath: etcd {version} does not serve {path} (404), which was added in 3.4.29 and 3.5.11
  newerPathFix: Probe /health instead, or upgrade etcd.
  needsQuorum: 'the liveness probe needs a quorum: after {seconds} s without one, the kubelet also restarts the healthy members'
  needsQuorumFix: Point the liveness probe at /livez, or at /health?serializable=true before etcd 3.5.11.
  tight: the liveness probe restarts etcd after only {seconds} s of failures, which a defragmentation or a slow start can exceed
  tightFix: Raise failureThreshold and periodSeconds. kubeadm uses 8 and 10.

image:
  noShell: 'the command starts {program}, but the image {image} is distroless and has no shell (exec: no such file or directory)'
  noShellFix: Start /usr/local/bin/etcd directly. Kubernetes expands $(VARIABLE) in arguments without a shell.
  noPassword: Bitnami's image requires ETCD_ROOT_PASSWORD or ALLOW_NONE_AUTHENTICATION=yes, and neither is set
  noPasswordFix: Set ETCD_ROOT_PASSWORD, or ALLOW_NONE_AUTHENTICATION=yes for development.

paths:
  notMounted: '{paths} {paths|is|are} not mounted into the container[, which has only {targets}] (no such file or directory)'
  notAnItem: '{path} does not exist: the volume at {target} has only {items}'
  notMountedFix: Mount the TLS files, and use their paths inside the container.
  readOnly: the directory {path} is mounted read-only (read-only file system)
  readOnlyRoot: the directory {path} is on the container's read-only root file system
  writableFix: Mount a writable volume at {path}.
  nfs: the directory {path} is on a network file system, where fsync is slow and file locks are unreliable
  nfsFix: Use a local SSD or block storage.
  sharedClaim: all {copies} replicas use the same data directory on the claim {claim}, which only one etcd can lock
  sharedClaimFix: Use a StatefulSet with volumeClaimTemplates.
  noFsGroup: etcd runs as user {user} without an fsGroup, and a new persistent volume usually belongs to root
  noFsGroupFix: 'Set "fsGroup: {user}" in the securityContext of the pod.'
  hostOwner: etcd runs as user {user}, and the host directory {source} belongs to root if it was created automatically
  hostOwnerFix: Make user {user} the owner of the directory, or use a named volume.
  volatile: the data is in {path}, which a reboot or a cleanup of temporary files deletes
  volatileFix: Keep the data in a persistent directory such as /var/lib/etcd. Stop etcd before you move existing data.
  protectSystem: ProtectSystem={mode} makes the directory {path} read-only for etcd
  protectSystemFix: Add ReadWritePaths={path} to the unit.
  protectHome: '{setting} is in a home directory, which ProtectHome= hides from etcd'
  rootHome: "{setting} is in root's home directory, which the user {user} normally cannot access"
  moveFix: Move TLS files to /etc/etcd and data to /var/lib/etcd.
  noDirectory: without an absolute --data-dir or WorkingDirectory=, etcd creates its data directory in /, where the user {user} cannot write
  noDirectoryFix: Set --data-dir to a directory that this user owns.

tls:
  keyAsCertificate: '{setting} names a private key instead of a certificate'
  certificateAsKey: '{setting} does not name a private key'
  filesFix: Pass the certificate to --{prefix}cert-file and its private key to --{prefix}key-file.
  unused: '--{prefix}cert-file is ignored: etcd serves plain HTTP on {urls}'
  unusedFix: Use https:// in the listen URLs and in the advertised URLs.
  noCertificate: '{url} needs {variables}, which this file does not set: etcd does not start unless {partOf} sets the missing values'
  noCertificateFix: Set {variables}, unless the unit already sets these flags.
  noCa: '--{flag} is not set: etcd trusts only the system CAs, and rejects certificates from a private CA'
  noCaFix: Set --{flag} to the CA that signed the certificates.

service:
  forking: Type=forking waits for the process to exit, but etcd stays in the foreground, so systemd kills it at the start timeout
  oneshot: Type=oneshot waits for the process to exit, so "systemctl start" never returns
  notifyInDocker: Type=notify waits for a readiness notification that "docker run" does not forward, so the start never completes
  detached: '"docker run -d" exits at once, so systemd considers the service stopped'
  detachedFix: Remove -d from "docker run".
  simpleFix: Set Type=simple.
  notifyFix: Set Type=notify.
  watchdog: etcd sends no watchdog notifications, so WatchdogSec= kills it after {seconds} s
  watchdogFix: Remove WatchdogSec=.
  shortTimeout: etcd reports readiness only once it has a quorum, and systemd kills it after waiting {seconds} s
  timeoutFix: Set TimeoutStartSec=0.

resources:
  memoryUnit: 'the memory limit is {limitBytes}: the unit is missing or wrong'
  memoryUnitFix: Use a unit such as 512Mi in Kubernetes, where "m" means thousandths of a byte, or 512M elsewhere.
  lowMemory: the memory limit is only {limitBytes}, so etcd is OOM-killed under load
  belowQuota: the memory limit of {limitBytes} is below the quota of {quotaBytes}, so a growing database leads to OOM kills
  memoryFix: Raise the memory limit to at least the quota (2 GiB by default), or remove it.
  lowCpu: the CPU limit is only {millis}m, so throttling delays heartbeats and requests
  cpuFix: Remove the CPU limit, or raise it to at least one core.
  fewDescriptors: the limit of {count} file descriptors caps the number of client connections (too many open files)
  descriptorsFix: Raise the limit to 65536.
  smallVolume: the data volume has only {sizeBytes}, and each WAL segment takes 64 MB (no space left on device)
  volumeBelowQuota: the data volume of {sizeBytes} is smaller than the quota of {quotaBytes}, so the disk fills up first
  volumeFix: Use a volume of at least twice the quota, to leave space for the WAL and for defragmentation.

units:
  quota: '{setting} is a quota of only {value} bytes, beyond which etcd rejects writes (database space exceeded)'
  quotaFix: Give the quota in bytes, such as 2147483648 for 2 GiB.
  request: '{setting} rejects every request above {value} bytes (request is too large)'
  requestFix: Give the request limit in bytes. The default is 1572864.
  heartbeat: '{setting} is {value} ms, not seconds'
  heartbeatFix: Give the heartbeat interval and the election timeout in milliseconds. The defaults are 100 and 1000.
  snapshots: '{setting} takes a Raft snapshot every {value} entries; it is not the number of snapshots to keep'
  snapshotsFix: Set --snapshot-count=10000. --max-snapshots sets how many are kept.

unusual:
  value: '{setting} (default: {usual}) {effect}'
  election: 'is far too long: after a start or the loss of the leader, the cluster has no leader for at least that time'
  heartbeat: 'is far too long: followers are slow to notice a lost leader, and slow to catch up'
  quota: is a small quota, beyond which etcd rejects writes (database space exceeded)
  request: rejects larger requests (request is too large)
  txn: rejects larger transactions (too many operations in txn request)
  streams: blocks further requests on a connection that has this many watches or requests open
  wals: keeps every WAL file, so the disk fills up
  snapshots: keeps every Raft snapshot file, so the data directory keeps growing
  keepaliveTimeout: closes the connection of every client that does not answer a ping within that time
  keepaliveInterval: pings idle clients constantly
  keepaliveMinTime: disconnects clients that ping more often (too_many_pings)
  batchInterval: delays backend commits, so pending writes accumulate in memory and each commit stalls requests for longer
  fix: Remove these settings, or use values near the defaults.
  retention: '{setting} keeps less than a minute of history, so watches fail (required revision has been compacted)'
  retentionFix: Use a retention of at least 5m.
  walIsData: '{setting} is also the data directory, which etcd deletes and replaces when it creates the WAL'
  walIsDataFix: Remove --wal-dir, or give the WAL a directory of its own.
  joinsNobody: '{setting} joins a running cluster, but --initial-cluster lists no other member: etcd does not start without data'
  joinsNobodyFix: To join a cluster, list all its members. To bootstrap a new one, use the state "new".

podOrder:
  pass: no readiness probe blocks the bootstrap
  deadlock: 'the first pod needs a quorum to become ready, but {blockers}: the cluster cannot bootstrap'
  ordered: the other pods start only after it is ready
  hidden: DNS omits pods that are not ready
  orderedFix: 'Set podManagementPolicy: Parallel in the StatefulSet, which requires recreating it, and publishNotReadyAddresses: true in its Service.'
  hiddenFix: 'Set publishNotReadyAddresses: true in the Service of the StatefulSet.'

dangerous:
  pass: no dangerous flag is set
  set: --{flag} is set
  notStrict: --strict-reconfig-check is disabled
  notStrictWhy: No data is lost, but etcd then accepts membership changes that cause a loss of quorum.

volume:
  noContainer: this configuration defines no container
  pass: the data is on a persistent volume
  defaultDirectory: 'the data directory is not on a persistent volume[, because etcd does not keep it in {volumes}]'
  directory: 'the data directory {folder} is not on a persistent volume[, unlike {volumes}]'
  mountFix: Mount a volume at {folder}, the data directory of this image.
  moveFix: Put --data-dir on a volume.
  fix: '{fix} If etcd already has data, save a snapshot before you change the container, and restore it on the volume.'
  wal: the WAL directory {folder} is not on a persistent volume
  walFix: >-
    Set --wal-dir to a subdirectory of a volume. An existing member does not start without its WAL files, and recreating the container
    deletes them. Save a snapshot first. Then stop the container and copy the files to the volume.

timeouts:
  values: the heartbeat interval is {heartbeat} ms and the election timeout is {election} ms[, unless {partOf} overrides them]
  ratio: '{values}: etcd does not start with an election timeout of fewer than five heartbeats'
  fix: Set --election-timeout={value} on every member that has a lower value.

sizes:
  quota: the quota is {quotaBytes}
  noQuota: the quota is disabled
  request: requests may be as large as {requestBytes}
  snapshotCount: a Raft snapshot is taken only every {count} entries
  fix: Set {flags}, or use a lower value.

flags:
  pass: etcd recognizes every setting
  removed: '--{flag} is removed after etcd {lastIn}[: use {successor}]'
  scheduledForRemoval: '--{flag} is scheduled for removal after etcd {newest}, and etcd does not start with a removed flag'
  possiblyNew: 'not checked, because the name or value may be new in this version: {settings}'
  ignored: '{name} is ignored[: did you mean {meant}?]'
  notInVersion: '{name} is ignored: etcd {version} has no such setting'
  ignoredFix: Correct or remove the ignored settings.
  removedFix: Replace each flag when you upgrade to a version that has its successor, and no earlier. etcd does not start with a flag that it does not know.
  noneTwice: none
  generated: the settings in the file that RKE2 or k3s generates on the node were not checked
  generatedFix: Run "sudo bench check --endpoints local" on that node.
  filesRead: all referenced files were read

ignored:
  pass: every setting takes effect
  defaults: etcd starts with its defaults and listens only on localhost
  exported: a line that starts with "export" works if a shell sources this file, but systemd ignores it
  overridden: '{setting} is ignored: etcd uses only the configuration file'
  fix: Correct these lines, or move the settings into the configuration file.
  placeholderFix: Correct these lines. If this file is a template, check the rendered file instead.
  exportedFix: >-
    Run "systemctl cat etcd". If it lists this file as EnvironmentFile=, remove "export". If a shell sources the file, put "export"
    before every setting.
  defaultsFix: 'If etcd already has data, save a snapshot first: the corrected settings point to a different data directory.'

compaction:
  byKubernetes: the Kubernetes API server compacts
  elsewhere: 'not known: {partOf} may set the retention'
  testCluster: all members are on one host, so this is a test cluster
  version2: etcd 2 has no compaction
  unset: --auto-compaction-retention is not set
  flagsFix: Set {flags}. Kubernetes does not need this, because the API server compacts.
  fileFix: Add the lines {lines}. Kubernetes does not need this, because the API server compacts.
  noMode: '{setting} has no effect in etcd {versions}: a configuration file must also set auto-compaction-mode'
  noModeFix: 'Add auto-compaction-mode: periodic.'
  duration: '{setting} is a duration, but the mode is revision: nothing is compacted'
  fewRevisions: '{setting} keeps {count} {count|revision|revisions}, not {count} {count|hour|hours}'
  fewRevisionsWhy: Clients that read or watch at a compacted revision get an error and must resync.
  modeFileFix: 'For hours, set auto-compaction-mode: periodic. For revisions, use a quoted number such as "10000".'
  modeFlagFix: For hours, set --auto-compaction-mode=periodic. For revisions, use a number such as 10000.
  manyHours: '{setting} means {hours} hours'
  manyHoursFix: Add --auto-compaction-mode=revision, or use a duration such as 1h.
  keepsRevisions: the retention is {count} revisions
  keepsHours: the retention is {hours} {hours|hour|hours}
  keepsDuration: the retention is {duration}

members:
  value: --{flag} is {value}
  unset: --{flag} is not set
  allLoopback: 'all members listen for peers only on localhost: the cluster cannot bootstrap'
  mixedVersions: the members mix etcd {versions}
  oneCluster: the members have the same bootstrap settings
  alike: no differences found

start:
  pass: etcd accepts every value
  validFile: the file is valid
  fault: '{place}{setting}: {who} {isOne|expects|expect} {wants}[ {when}][, but {mistake}] ({message})'
  firstStart: on its first start
  since: etcd {version} or later
  container: the container runtime
  upgradeWhy: etcd may fail to start after an upgrade.
  fix: Correct {faults|this setting|these settings}.
  variablesFile: --config-file names an environment file
  walMount: '{setting} is a mount point'
  dataWalMount: member/wal under {setting} is a mount point

# Each completes "etcd expects", as the `wants` of src/flags do.
expects:
  walSubdirectory: its WAL in a subdirectory of the mount
  http2Cipher: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 in the list, or TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 for an ECDSA key
  dashes: one or two dashes before a flag name
  separateArguments: each flag as a separate argument
  value: a value for this flag
  flagOrVariable: either the flag or the environment variable, not both
  yaml: a YAML file with one setting per line
  yamlNotVariables: YAML in --config-file; ETCD_* variables belong in the unit's EnvironmentFile=
  entrypoint: the binary, /usr/local/bin/etcd, before the flags, because this image has no entrypoint
  executable: an executable at this path
  closedQuotes: balanced quotes, and ignores this command
  absolutePath: an absolute path to the binary first, because it runs no shell
  noSpace: no space before a flag, so remove any space that follows a backslash
  noComment: no comment within the command
  oneBackslash: a single backslash at the end of a continued line; a doubled one is an argument, and the command ends there
  nothingAfterBackslash: the backslash to be the last character of a continued line, but a space follows it
  listWithoutSpaces: a list to be one argument, separated by commas without spaces
  noLastBackslash: no backslash after the last flag, because it pulls this line into the command
  valueAfter: a value after --{name}, which has none and takes the next flag as its value
  flagEquals: '"=" instead of a space between a flag and its value, because each list item or quoted string is one argument'
  onlyFlags: only flags; a boolean flag takes its value after "="
  noSubstitution: no command substitution, because no shell runs this command
  knownFlag: a known flag[, such as --{meant}]
  removed: --{name} to be omitted, because the flag was removed after {lastIn}
  successor: '{successor} instead'
  newerVersion: a newer version for --{name}
  nested: nested settings under this key
  v2Deprecation: 'the default: remove this setting; write-only-skip-check requires 3.5.32 or 3.6.13'
  choices: one of {choices}
  nanoseconds: a duration in nanoseconds here, such as 30000000000 for 30s
  yamlList: a YAML list here, such as [a, b]
  unquoted: '{kind}, without quotes'
  quoted: 'a quoted string here: "{value}"'
  k3sRetention: a duration such as 1h with auto-compaction-mode=periodic, or no retention, because the API server compacts
  k3sString: a string, but k3s and RKE2 convert this value to a number

# By the kind of a flag. Each completes "etcd expects".
kinds:
  string: a string
  bool: true or false
  int: an integer
  int64: an integer
  uint: a non-negative integer
  uint32: a non-negative integer
  uint64: a non-negative integer
  duration: a duration with a unit, such as 30s
  urls: URLs such as http://10.0.0.1:2379, with a port and without a path
  list: a comma-separated list
  origins: URLs such as http://example.com:80, with a port and without a path, or *
  gates: feature gates such as InitialCorruptCheck=true
  ignored: no value
