told: a certificate is signed by an untrusted CA
says: '{whose} was rejected because it is signed by an untrusted CA[: {error}]'
cause: certificate
why: Each side accepts only certificates signed by a CA that it trusts. etcd verifies peers with --peer-trusted-ca-file, and clients with --trusted-ca-file.
check: '"openssl verify -CAfile CA-FILE FILE" shows whether this CA signed the certificate.'
remedy: Between members, use the same --peer-trusted-ca-file everywhere, and a --peer-cert-file signed by that CA. For clients, put the CA of their certificates in --trusted-ca-file, and the CA of --cert-file in their --cacert. {look-at-certificates}
effect: away
self-explanatory: true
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
client:
  messages:
    - 'PKIX path building failed'
    - 'unable to find valid certification path'
    - 'unable to get local issuer certificate'
    - 'self signed certificate in certificate chain'
    - 'self-signed certificate in certificate chain'
    - 'alert unknown ca'
    - 'alert: unknown_ca'
    - 'ALERT_UNKNOWN_CA'
  examples:
    - 'javax.net.ssl.SSLHandshakeException: PKIX path building failed'
    - "Failed to get list of machines from https://10.0.0.5:2379/v3: SSLError(1, '[SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: unable to get local issuer certificate')"
    - 'error execution phase check-etcd: etcd cluster is not healthy: context deadline exceeded: x509: certificate signed by unknown authority'
