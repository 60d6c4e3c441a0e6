told: the host has no free local port or source address for outgoing connections
why: Each outgoing connection needs an ephemeral port. A process that opens many short connections exhausts them. The same error occurs for an IPv6 address on a host without IPv6.
check: '"ss -s" shows about as many TCP sockets as net.ipv4.ip_local_port_range has ports.'
remedy: Find the process that opens so many connections ("ss -tanp"), and make it reuse them. If the address is IPv6, use an IPv4 address or enable IPv6.
effect: away
log:
  errors:
    - 'connect: cannot assign requested address'
examples: []
