told: the configuration is invalid
why: etcd validates its flags, environment variables and configuration file at startup.
remedy: Correct the option in the error message. "bench check --config FILE" explains the problem.
effect: does-not-start
# These errors name two flags that disagree, but not the one that is wrong.
explains:
  member: [name-not-listed, url-not-listed]
log:
  last-words:
    - conflicting environment variable
    - is required when
    - URL scheme must
    - URL address does not
    - etcd --help
    - must be set
    - 'must be "host:port"'
    - 'must be in the format "host:port"'
    - must be specified
    - must be provided
    - error verifying flags
    - invalid value
    - is not a valid
    - is not valid
    - parse …missing port
    - parse …invalid
    - error parsing
    - unmarshal errors
    - cannot unmarshal … into Go struct field configYAML
    - URL must not contain a path
    - exceeds maximum
    - exceed maximum
    - Expect at least one context able to serve grpc
    - multiple discovery or bootstrap flags are set
    - unexpected clusterState
    - auto-compaction-mode
    - has duplicate url
    - initial cluster unset
    - invalid peer-transport-security
    - cipher suites cannot be configured
    - is greater than max version
    - cannot bind both
    - --log-outputs requires
    - invalid log rotation config
    - unknown logger option
    - requires enabling feature gate
  follows:
    - advertise client URLs are not set
    - When listening on specific address(es), this etcd process must advertise accessible url(s) to each connected client.
    - error verifying flags, …. See 'etcd --help'.
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:74","msg":"failed to verify flags","error":"invalid value \"https://10.0.0.5\" for ETCD_LISTEN_PEER_URLS: URL address does not have the form \"host:port\": https://10.0.0.5"}'
  - "2026-03-01 10:00:00.000001 E | etcdmain: error verifying flags, --advertise-client-urls is required when --listen-client-urls is set explicitly. See 'etcd --help'."
