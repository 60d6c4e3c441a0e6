told: the client's user lacks permission for this request
why: With authentication enabled, each role grants read or write access to specific keys. Everything else requires the root role.
check: '"etcdctl user get NAME --detail" lists the user''s permissions.'
remedy: List the user's permissions with "etcdctl user get NAME --detail", and add the missing one with "etcdctl role grant-permission".
effect: none
run:
  says: the user lacks permission to write these keys
  remedy: Grant the user's role readwrite permission on the key prefix of the run (--prefix).
error:
  - 'etcdserver: permission denied'
  - 'auth: permission denied'
examples:
  - 'Error: etcdserver: permission denied'
