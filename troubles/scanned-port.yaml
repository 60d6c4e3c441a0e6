told: many unrelated public addresses reach a port of etcd
says: '{who} rejected connections to its {port} port from {count} unrelated public addresses'
why: Scanners find every port that is open to the internet. Only TLS keeps them out.
remedy: Restrict the peer port to the members, and the client port to your clients, with a firewall or a security group.
effect: later
examples: []
