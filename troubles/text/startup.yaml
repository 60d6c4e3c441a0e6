# Why a member that runs on this host serves no clients.
noQuorum: '{member} has no quorum: {reasons}'
cannotJoin: '{member} cannot join the cluster: {reasons}'
reached: '{member} is running, and can communicate with {reached} of the {peers} other {peers|voter|voters} in {isStored|its member list|--initial-cluster}'
move: '{name} is listed at {old} but runs at {current}'

lock:
  headline: '{member} cannot start: it waits for the lock on {path}, which process {pid} ({program}) holds'
  remedy: 'Identify that process ("ps -fp {pid}"). If it is another etcd with the same --data-dir, keep only one of the two. Otherwise let it finish, or stop it. Do not delete any file.'

listener:
  elsewhere: '{member} is running, but does not listen at {url}: it listens on {listeners}'
  blocked: '{member} listens at {url}, but connections from its own host fail: a firewall blocks them, or the listen queue is full'
  remedy:
    elsewhere: If --listen-client-urls was changed after the start, restart the member to apply it. Until then, pass the address in use to --endpoints.
    blocked: Check the firewall of the host for the client port ("nft list ruleset", "iptables-save"), and the listen queue ("ss -ltn").

faults:
  moved: 'the member list in its data directory has stale peer URLs: {moves}'
  otherCluster: 'the cluster IDs differ: {member} belongs to {own}, but {peers} at {urls} {peers|belongs|belong} to {others}'
  unlisted: '{member} is not in the member list of {peers}'
  unresolved: 'the {peers|hostname|hostnames} of {peers} {peers|does|do} not resolve in DNS on its host ({urls})'
  dnsTimeout: 'DNS lookups for {peers} fail on its host, because the name server does not respond ({urls})'
  resolvesHere: 'the {peers|hostname|hostnames} of {peers} {peers|resolves|resolve} to its host: {urls}'
  needsTls: '{peers} {peers|uses|use} TLS on the peer port, but {member} connects with plain HTTP ({urls})'
  lacksTls: '{peers} {peers|uses|use} plain HTTP on the peer port, but {member} connects with TLS ({urls})'
  expired: 'the peer {peers|certificate|certificates} of {peers}, or the CA, {peers|has|have} expired ({urls})'
  not-yet-valid: 'the peer {peers|certificate|certificates} of {peers} {peers|is|are} not yet valid by the clock of its host ({urls})'
  untrusted: 'the peer {peers|certificate|certificates} of {peers} {peers|is|are} not signed by the CA in the --peer-trusted-ca-file of {member} ({urls})'
  wrong-name: 'the peer {peers|certificate|certificates} of {peers} {peers|lacks|lack} a subject alternative name for {urls}'
  wrongSource: '{peers} {peers|rejects|reject} its connections, because their source address {sources} is not in its peer certificate'
  mtu: 'large packets to {peers} are lost while small ones arrive, so the MTU is too large for the path ({urls})'
  firewall: 'a firewall blocks the peer port of {peers} ({urls}), while the client port on the same {peers|host|hosts} is reachable'
  closedPort: '{peers} {peers|is|are} running, but {urls} {peers|refuses|refuse} connections: etcd listens for peers on another address, or a firewall rejects them'
  rejected: '{peers} {peers|rejects|reject} the peer certificate of {member} at {urls}[ ({alert})]'
  noRoute: 'there is no route to {peers} ({urls}): the {peers|host is|hosts are} down or at another address, or a firewall rejects the packets'
  dropped: 'packets to {peers} get no reply ({urls}): the {peers|host is|hosts are} down or at another address, or a firewall drops the packets'
  hangs: '{peers} {peers|accepts|accept} connections at {urls}, but {peers|does|do} not respond'
  down: '{peers} {peers|is|are} not running, or {peers|listens|listen} on another address: {urls} {peers|refuses|refuse} connections'

remedy:
  moved: 'Bring the old addresses back temporarily, and make each member listen on its old peer URL. Once there is a quorum, run "etcdctl member update ID --peer-urls=NEW_URL" for one member at a time. etcd ignores --initial-cluster once it has data. If the old addresses cannot be used, "bench fix restore" prints the steps to rebuild the cluster from a data directory.'
  otherCluster: 'Compare --initial-cluster, --initial-cluster-token and the data directories of the members, and find out which cluster has your data. Keep a copy of every data directory before you add a member to that cluster again.'
  unlisted: 'Run "etcdctl member list" at a working member. If this member was removed, add it again with "etcdctl member add --learner", and promote it once it has caught up.'
  unresolved: &dns 'Make the peer hostnames resolve to the right addresses on every member, in DNS or /etc/hosts. Test with "getent hosts NAME".'
  dnsTimeout: 'Check the name servers in /etc/resolv.conf, or add the peer hostnames to /etc/hosts on every member.'
  resolvesHere: *dns
  needsTls: &scheme 'Make each member listen with the scheme that the member list has for it (--listen-peer-urls, --peer-cert-file). To change the scheme, run "etcdctl member update" while the cluster has a quorum.'
  lacksTls: *scheme
  expired: 'Renew the peer certificates on those members ("kubeadm certs renew all" with kubeadm), and restart them. Also check the clock of the host.'
  not-yet-valid: Synchronize the clocks of all members, and of the host that issued the certificates.
  untrusted: Give all members the same --peer-trusted-ca-file and peer certificates signed by that CA, and restart them.
  wrong-name: Reissue the peer certificate (--peer-cert-file) of each of those members, with the host of its peer URL in subjectAltName.
  wrongSource: 'Reissue the certificate in --peer-cert-file with that source address in subjectAltName. Alternatively, correct the route, so that connections leave from the address of the peer URL ("ip route get PEER_ADDRESS"). Check the other members too.'
  mtu: 'Lower the MTU of the interface to that of the path ("tracepath HOST"), or allow ICMP "fragmentation needed" messages.'
  firewall: 'Allow TCP traffic to the peer port between all members, in both directions. Check the firewall on each host ("nft list ruleset", "iptables-save"), and any security group or network policy.'
  closedPort: 'On those members, compare --listen-peer-urls ("ss -ltnp") with the peer URL, and check the firewall.'
  rejected: "Check this member's --peer-cert-file: its expiry, that its CA is in the peers' --peer-trusted-ca-file, the clientAuth usage, and the host's address in subjectAltName. The logs of the peers have the exact reason."
  noRoute: &host 'Check that those hosts are up and still have these addresses, and that the routes and firewalls allow the peer port ("nc -zv HOST PORT").'
  dropped: *host
  hangs: 'Run "bench check --endpoints local" on those hosts to see why etcd does not respond there.'
  down: 'Run "bench check --endpoints local" on those hosts, and start etcd where it is down. Writes resume once a quorum is connected.'
