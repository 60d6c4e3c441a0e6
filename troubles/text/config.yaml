# The sentences of `bench check --config`. src/troubles/template.ts describes the syntax.
unknown: the value is not known from these files

verdict:
  headline: '{meaning}: {name}, {contents}[; {leftOut}]'
  PASS: no problems found in this configuration
  WARNING: this configuration has risky settings
  FAIL: this configuration is unsafe for production
  noStart: etcd does not start with this configuration
  neverForms: the cluster cannot bootstrap with this configuration
  partlyRead: part of this configuration could not be checked
  one: '{format} with {count} {count|setting|settings} for etcd {version}'
  several: with {count} etcd {count|instance|instances} in {formats}
  versionRange: '{first} to {last}'
  oldVersion: '{version}, checked against the rules of {range}'
  tableTitle: Settings

parsing:
  configFile: the configuration file {path}
  misnamedVariable: '{variable} has no effect: the environment variable for --{flag} is {expected}'

initialCluster:
  nameElsewhere: --initial-cluster lists {names}, but {variable} is not set in this file
  nameElsewhereWhy: A member does not start if its name is missing from --initial-cluster.
  nameElsewhereFix: Pass {partOf} to --config to check the member name.
  nameMissing: --initial-cluster lists {names}, but this member is named {name}
  duplicate: '--initial-cluster lists {name} twice: etcd treats that as one member with two peer URLs'
  unlistedPods: the StatefulSet has {replicas} {replicas|replica|replicas}, but --initial-cluster omits {pods}
  extraPods: the StatefulSet has {replicas} {replicas|replica|replicas}, but --initial-cluster also lists {pods}
  oddUrl: the URL of {pod} in --initial-cluster does not follow the pattern of {first}
  podsWhy: A new cluster waits for a quorum of the listed members, and a pod that is not listed does not start.
  fix: Correct --initial-cluster.
  unset: --initial-cluster is not set
  separateClusters: '--initial-cluster is not set: each of the {copies} replicas starts its own single-member cluster'

listen:
  pass: the listen URLs are valid
  noLoopback: '{setting} omits https://127.0.0.1:2379'
  notAdvertised: '{listen} is set, but {advertise} is not set in this file'
  notAdvertisedWhy: etcd does not start with a client listen URL and no advertised client URL.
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
  loopback: '{url} is advertised, so clients and peers connect to their own host'
  unset: '--initial-advertise-peer-urls is not set: the member advertises {url} to its peers'
  unnamed: the member
  notListening: >-
    {name} advertises {urls} to its peers but listens only on {listening}: no other member can connect to it, and the cluster cannot
    bootstrap if all members are configured this way
  noneListening: >-
    {name} advertises {urls} to its peers but listens only on {listening}: no other member can connect to it, and the cluster cannot
    bootstrap because all {copies} replicas are configured this way
  advertiseFix: Advertise this host's own address.
  listenFix: Listen on the advertised address, or on 0.0.0.0.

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
  defaultDirectory: the data directory is not on a persistent volume
  directory: the data directory {folder} is not on a persistent volume
  mountFix: Mount a volume at {folder}, the data directory of this image.
  moveFix: Put --data-dir on a volume.
  fix: '{fix} If etcd already has data, save a snapshot before you change the container, and restore it on the volume.'
  wal: the WAL directory {folder} is not on a persistent volume
  walFix: >-
    Set --wal-dir to a subdirectory of a volume. An existing member does not start without its WAL files, and recreating the container
    deletes them. Save a snapshot first. Then stop the container and copy the files to the volume, or replace the member
    ("bench fix replace").

timeouts:
  values: the heartbeat interval is {heartbeat} ms and the election timeout is {election} ms[, unless {partOf} overrides them]
  fix: Set --election-timeout={value} on every member.

sizes:
  quota: the quota is {quotaBytes}
  noQuota: the quota is disabled
  snapshotCount: a Raft snapshot is taken only every {count} entries
  fix: Set {flags}, or lower.

flags:
  pass: etcd recognizes every setting
  removed: '--{flag} is removed after etcd {lastIn}[: use {successor}]'
  ignored: '{name} is ignored[: did you mean {meant}?]'
  ignoredFix: Correct or remove the ignored settings.
  removedFix: Replace these flags before the next upgrade.
  noneTwice: none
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
  fault: '{place}{setting}: {who} {isOne|expects|expect} {wants}[ {when}] ({message})'
  firstStart: on its first start
  since: etcd {version} or later
  container: the container runtime
  upgradeWhy: etcd may fail to start after an upgrade.
  fix: Correct {faults|this setting|these settings}.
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
  entrypoint: the binary, /usr/local/bin/etcd, before the flags, because this image has no entrypoint
  executable: an executable at this path
  closedQuotes: balanced quotes, and ignores this command
  absolutePath: an absolute path to the binary first, because it runs no shell
  noSpace: no space before a flag; a backslash escapes the space after it
  noComment: no comment within the command
  onlyFlags: only flags; a boolean flag takes its value after "="
  noSubstitution: no command substitution, because no shell runs this command
  knownFlag: a known flag[, such as --{meant}]
  removed: no --{name}, which was removed after {lastIn}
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
