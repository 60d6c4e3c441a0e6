told: a certificate is signed by an untrusted CA
says: '{whose} was rejected because it is signed by an untrusted CA[: {error}]'
cause: certificate
why: Each side accepts only certificates signed by a CA in its --trusted-ca-file or --cacert.
check: '"openssl verify -CAfile CA-FILE FILE" shows whether this CA signed the certificate.'
remedy: Give all members and clients the same --trusted-ca-file, and certificates signed by that CA. {look-at-certificates}
effect: away
error:
  - unknown authority
  - unknown certificate authority
log:
  errors:
    - 'signed by unknown authority'
    - 'tls: unknown certificate authority'
examples:
  - 'tls: failed to verify certificate: x509: certificate signed by unknown authority'
  - 'x509: certificate signed by unknown authority'
  - 'remote error: tls: unknown certificate authority'
