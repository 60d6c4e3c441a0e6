told: etcd sends its peer traffic through an HTTP proxy
why: etcd uses HTTP_PROXY and HTTPS_PROXY for connections to other members. Most proxies cannot reach them, or break the long-lived streams.
check: '"tr ''\0'' ''\n'' < /proc/PID/environ | grep -i proxy" shows the variables of the etcd process.'
remedy: Add the addresses of all members to NO_PROXY, or remove the proxy variables from the environment of etcd. Then restart the member.
effect: away
explains:
  member: [cut-off, member-apart, peer-url, peer-cut-off, member-hangs, never-started, followers-apart]
  voter: [no-answer]
examples: []
