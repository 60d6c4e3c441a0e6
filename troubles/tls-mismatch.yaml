told: the two sides have no TLS version or cipher suite in common
why: The caller offers only TLS versions or cipher suites that --tls-min-version or --cipher-suites exclude. Security scanners do so on purpose.
remedy: '{find-caller} Unless the caller is a scanner, upgrade it, or configure etcd to allow a TLS version and a cipher suite that the caller offers.'
effect: later
log:
  errors:
    - 'no cipher suite supported by both client and server'
    - 'client offered only unsupported versions'
    - 'client offered an unsupported, maximum protocol version'
    - 'tls: protocol version not supported'
examples: []
