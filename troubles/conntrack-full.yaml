told: the kernel's connection tracking table is full
why: The kernel drops the packets of new connections, so clients and peers time out while existing connections work.
remedy: Raise net.netfilter.nf_conntrack_max with sysctl. Find what opens so many connections with "conntrack -L".
effect: away
explains:
  member: [member-silent, no-client-served, peer-url, cut-off, wrong-client-url, peer-port-unreachable, http-not-served]
rule:
  title: The connection tracking table has free entries
  threshold: less than {usedShareMax} in use, or no dropped packets
  warns: When run on a member's host, the check warns if the kernel's connection tracking table is at least {usedShareMax} full and packets were dropped.
  limits: { usedShareMax: 0.95 }
  effect: slow
examples: []
