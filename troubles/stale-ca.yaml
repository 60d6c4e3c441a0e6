told: the CA file changed after etcd started
why: etcd reloads its certificate and key for each connection, but reads --trusted-ca-file and --peer-trusted-ca-file only at startup.
check: Compare the modification time of the CA file with the start time of the process.
remedy: Verify that the CA file contains every CA that is still in use, then restart the members one at a time.
effect: away
explains:
  member: [cut-off, member-apart, peer-url, peer-cut-off, member-hangs]
examples: []
