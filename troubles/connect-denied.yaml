told: a firewall or security policy on the host blocks outgoing connections
why: The kernel returns this error when a local packet filter, SELinux or a network policy rejects a connection. With Cilium, it also means a Service without endpoints.
remedy: Check the host's firewall rules, network policies and SELinux denials ("ausearch -m avc") for the address in the error.
effect: away
log:
  errors:
    - 'connect: permission denied'
    - 'connect: operation not permitted'
examples: []
