told: authentication cannot be enabled without a root user that has the root role
why: etcd requires this user, so that an administrator can still log in afterwards.
remedy: Create the user root, grant it the role root, and then enable authentication again.
effect: none
examples: []
client:
  messages:
    - 'etcdserver: root user does not exist'
    - 'etcdserver: root user does not have root role'
  examples:
    - 'Error: etcdserver: root user does not exist'
