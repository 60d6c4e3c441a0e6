told: a certificate is not valid for the hostname or IP address in use
says: '{whose} was rejected because it is not valid for the hostname or IP address in use[: {error}]'
cause: certificate
why: A certificate is valid only for the hostnames and IP addresses in its subjectAltName (SAN) list.
check: '"openssl x509 -noout -ext subjectAltName -in FILE" lists the hostnames and addresses.'
remedy: Reissue the certificate with all client and peer addresses and hostnames of this member in subjectAltName. {look-at-certificates}
effect: away
self-explanatory: true
error:
  - 'certificate relies on legacy Common Name field'
  - 'does not match any of'
  - doesn't contain any IP SANs
  - not valid for any names
  - certificate is valid for …, not
log:
  errors:
    - "doesn't contain any IP SANs"
    - 'not valid for any names'
    - 'certificate is valid for …, not'
    - 'certificate relies on legacy Common Name field'
examples:
  - "x509: cannot validate certificate for 10.0.0.5 because it doesn't contain any IP SANs"
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"endpoint://client/10.0.0.5:2379","attempt":0,"error":"x509: certificate is valid for infra1.example.com, not infra2.example.com"}'
client:
  messages:
    - 'No subject alternative names matching'
    - 'No subject alternative names present'
    - 'No subject alternative DNS name matching'
    - 'Hostname mismatch, certificate is not valid for'
    - 'IP address mismatch, certificate is not valid for'
    - 'is not in peer certificate'
    - 'certificate host mismatch'
  examples:
    - 'java.security.cert.CertificateException: No subject alternative names matching IP address 10.0.0.5 found'
    - "certificate verify failed: IP address mismatch, certificate is not valid for '10.0.0.5'."
