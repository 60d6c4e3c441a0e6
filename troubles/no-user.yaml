told: authentication is enabled, but the client sent no credentials
why: After "etcdctl auth enable", every request must authenticate with a user name and password, or with a client certificate.
remedy: 'Give the client credentials: etcdctl and bench accept --user NAME, and prompt for the password.'
effect: none
error:
  - 'etcdserver: user name is empty'
  - 'auth: user name is empty'
examples:
  - 'Error: etcdserver: user name is empty'
