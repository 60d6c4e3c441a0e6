told: a certificate has expired or is not yet valid
says: '{whose} was rejected because it {validity}[: {error}]'
cause: certificate
why: Certificates expire; those issued by kubeadm do so after one year. A wrong system clock has the same effect.
check: '"openssl x509 -noout -dates -in FILE" shows the validity period, and "date" shows the system clock.'
remedy: Renew the certificate ("kubeadm certs renew all" with kubeadm), and restart whatever uses it. Also check the clock of the host. {look-at-certificates}
effect: away
self-explanatory: true
error:
  - certificate has expired
  - expired certificate
  - not yet valid
log:
  errors:
    - 'certificate has expired'
    - 'tls: expired certificate'
examples:
  - 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time 2026-03-01T10:00:00Z is after 2026-02-27T08:00:00Z'
  - 'x509: certificate has expired or is not yet valid: current time 2026-03-01T10:00:00Z is after 2026-02-27T08:00:00Z'
client:
  messages:
    - 'CertificateExpiredException'
    - 'alert certificate expired'
    - 'alert: certificate_expired'
  examples:
    - 'Failed to test data store connection: context deadline exceeded: x509: certificate has expired or is not yet valid'
    - 'java.security.cert.CertificateExpiredException: NotAfter: Sun Mar 01 10:00:00 UTC 2026'
