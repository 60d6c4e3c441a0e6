told: a client uses TLS on a plain HTTP port
why: The client has an https:// URL, but etcd listens there with http://.
remedy: Use http:// in the client's endpoints or, better, give etcd a certificate (--cert-file, --key-file) and an https:// URL.
effect: away
self-explanatory: true
error:
  - 'authentication handshake failed: tls: first record does not look like a TLS handshake'
  - server gave HTTP response
log:
  errors:
    - 'received bogus greeting from client: …x16…x03'
examples:
  - 'transport: authentication handshake failed: tls: first record does not look like a TLS handshake'
  - 'Get "https://10.0.0.5:2379/version": http: server gave HTTP response to HTTPS client'
client:
  messages:
    - 'not an SSL/TLS record'
    - 'WRONG_VERSION_NUMBER'
    - 'wrong version number'
  examples:
    - 'io.netty.handler.ssl.NotSslRecordException: not an SSL/TLS record: 485454502f'
    - 'ssl.SSLError: [SSL: WRONG_VERSION_NUMBER] wrong version number'
