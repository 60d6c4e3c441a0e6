told: a member is running, but its advertised client URL does not work
why: Clients that discover endpoints from the member list connect to that URL, as do "etcdctl --cluster" and kubeadm.
remedy: Check that the member's --listen-client-urls include the address in --advertise-client-urls. If they do, check the DNS record and the firewall between the clients and the member.
effect: later
rule:
  title: Advertised client URLs work
  threshold: each accepts connections, if the member responds at another URL
  warns: The check warns if a member responds at one URL, but not at a client URL that it advertises.
examples: []
