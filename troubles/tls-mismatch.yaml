told: the two sides have no TLS version or cipher suite in common
why: The caller offers only TLS versions or cipher suites that --tls-min-version or --cipher-suites exclude. Security scanners do so on purpose.
remedy: '{find-caller} Unless it is a scanner, upgrade it, or allow one of its versions and cipher suites in etcd.'
effect: later
log:
  errors:
    - 'no cipher suite supported by both client and server'
    - 'client offered only unsupported versions'
    - 'client offered an unsupported, maximum protocol version'
    - 'tls: protocol version not supported'
examples: []
