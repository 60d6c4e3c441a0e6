told: connections to etcd go through an HTTP proxy, which does not forward them
why: Go sends requests to the proxy in HTTP_PROXY or HTTPS_PROXY, unless NO_PROXY lists the destination.
check: The environment of the process (/proc/PID/environ) has HTTP_PROXY or HTTPS_PROXY.
remedy: Add the addresses and hostnames of all members to NO_PROXY, or remove the proxy variables from the environment of the process, and restart it.
effect: away
log:
  errors:
    - 'proxyconnect tcp'
    - 'failed to do connect handshake'
examples: []
