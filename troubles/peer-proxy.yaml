told: connections to etcd members go through an HTTP proxy
why: etcd and its Go clients use HTTP_PROXY and HTTPS_PROXY, unless NO_PROXY lists the destination. Most proxies cannot reach the members, or break the long-lived streams.
check: '"tr ''\0'' ''\n'' < /proc/PID/environ | grep -i proxy" shows the variables of a process.'
remedy: Add the addresses and hostnames of all members to NO_PROXY, or remove the proxy variables from the environment of the member or client that connects. Then restart that process.
effect: away
explains:
  member: [cut-off, member-apart, peer-url, peer-cut-off, member-hangs, never-started, followers-apart]
  voter: [no-answer]
log:
  errors:
    - 'proxyconnect tcp'
    - 'failed to do connect handshake'
examples: []
