told: a certificate is signed by the trusted CA, but its name is not among the allowed ones
cause: certificate
says: '{whose} was rejected because its name is not among the allowed ones'
why: With --peer-cert-allowed-cn or an allowed-hostname flag, etcd accepts only certificates with that name.
remedy: Compare the Common Name and SANs of the certificate with --peer-cert-allowed-cn, --peer-cert-allowed-hostname and --client-cert-allowed-hostname.
effect: away
error:
  - 'client certificate authentication failed'
  - 'CommonName authentication failed'
log:
  errors:
    - 'CommonName authentication failed'
examples:
  - 'client certificate authentication failed'
