told: a client tried to authenticate, but authentication is not enabled
why: The client is configured with a user name and password that this cluster does not require.
remedy: Omit --user, or enable authentication with "etcdctl auth enable".
effect: none
error:
  - authentication is not enabled
examples:
  - 'Error: etcdserver: authentication is not enabled'
