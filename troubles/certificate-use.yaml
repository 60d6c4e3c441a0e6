told: a certificate has the wrong extended key usage
says: '{whose} was rejected because it has the wrong extended key usage[: {error}]'
cause: certificate
why: The extended key usage limits a certificate to server authentication, client authentication, or both.
check: '"openssl x509 -noout -ext extendedKeyUsage -in FILE" lists the allowed usages.'
remedy: Reissue the rejected certificate. Client certificates need clientAuth. Peer and server certificates need both serverAuth and clientAuth, because each member also connects to its peers and to itself. {look-at-certificates}
effect: away
error:
  - incompatible key usage
log:
  errors:
    - 'incompatible key usage'
examples:
  - 'x509: certificate specifies an incompatible key usage'
