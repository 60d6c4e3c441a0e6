# The network probes of a running cluster. Every probe starts on the host that runs the check.
here: '{here}[ ({local})]'

mtu:
  passed: '{largeBytes} requests arrive at {members}'
  found: 'large packets between {here} and {members|member|members} {members} are lost while small ones arrive, so the MTU is too large for the path: {proofs}'
  ofThisHost: 'large packets between {here} and every member are lost while small ones arrive, so the MTU is too large for the path from {here}: {proofs}'
  ofThisHostRemedy: Find the path MTU with "ping -M do -s SIZE ADDRESS", which sends SIZE + 28 bytes, and lower the MTU of that host's interface, VPN or tunnel to that value. To test the links between the members, run "bench check --endpoints local" on one of them.
  sizeLimit: 'on the {ports} {ports|port|ports}, packets of {delivered} bytes arrive and packets of {lost} bytes never do'
  handshake: the TLS handshake stalls on its first full-size packet
  responses: large HTTP responses never arrive
  stuck: '{queuedBytes} of Raft messages are stuck in the send queue of {member}'
  ports: { peer: peer, client: client }

loss:
  passed: 'no significant retransmissions to {members}'
  found: 'the network loses packets between {here} and {member}: {retransmits} of {segments} TCP segments ({share}) were retransmitted, and a request took up to {slowestMs}'

bandwidth:
  passed: 'large requests are not delayed, and no Raft traffic is queued'
  probe: 'the bandwidth from {here} to {member} is only about {rateBytes}/s: a {bytes} request takes {ms}, and a small one {smallMs}'
  backlog: 'the link from {member} to {peer} is saturated: it delivers {rateBytes}/s, and {queuedBytes} of Raft messages wait in the send queue[ ({retransmits} TCP segments retransmitted)]'
  somePeer: a peer

latency:
  passed: 'round trips from {here} to the peer ports take at most {ms}'
  found: 'network latency is high: a round trip from {here} to the peer port takes {times}'
  congested: 'the network is congested: packets queue up, and a round trip from {here} to the peer port takes {times}'
  toMember: '{ms} for {member}'
  timeouts: 'Find what delays packets on that path ("mtr", "tc -s qdisc"). If the latency is expected, as between regions, {advice}.'
  notDistance: Distance does not explain this latency. Look for a saturated link or traffic shaping on that path ("mtr", "tc -s qdisc", "iperf3").
  cpuFirst: 'These round trips include the time that etcd waits for a CPU. Find what uses the CPU on that host ("top") before you change the network or the timeouts.'
  fastLink: '{seen}, but a TCP handshake from {here} to either member takes at most {ms}'
  slowMember: 'The network is fast now, so do not raise the timeouts. Check {members} for CPU starvation or throttling: run "bench check --endpoints local" on each host.'

timeouts:
  raise: 'set --heartbeat-interval={heartbeat} and --election-timeout={election} on all members'
  keep: 'keep the current timeouts (heartbeat {heartbeat} ms, election {election} ms), which are long enough'
  atLeast: 'check that --heartbeat-interval is at least {heartbeat} and --election-timeout at least {election} on all members. Do not lower higher values'

slowMember: 'etcd on {member} stalls although the network is fast: {stalls} of {count} trivial requests took between {stallMs} and {slowestMs}, and a TCP round trip takes {connectMs}'

oneWay: '{member} cannot connect to {peers} at {urls}, although {peers} {peers|connects|connect} to {member}'

clientUrl:
  passed: every advertised client URL works
  found: '{member} is running, but its advertised client URL does not work: {fault}'

peerPort:
  passed: every peer port accepts connections
  found: 'new peer connections to {members} fail: {faults}'

protocols:
  passed: '{members} {members|responds|respond} on every protocol'
  hangs: '{member} serves gRPC at {url}, but HTTP requests to {paths} hang'
  fails: '{member} serves gRPC at {url}, but HTTP requests to {paths} fail with status {status}[: {reason}]'
  commonName: 'the JSON gateway of {members} rejects client certificates that have a Common Name, because authentication is enabled. gRPC clients are not affected'
  commonNameRemedy: Give gateway clients, such as Patroni and APISIX, a certificate without a Common Name, and a user name and password. If all clients use gRPC, ignore this warning or set --enable-grpc-gateway=false.

# Notes, because each may be intended.
access:
  loopback: 'clients on other hosts cannot connect to {members}: --listen-client-urls has only loopback addresses'
  advertisesLoopback: 'clients on other hosts cannot discover {members}: --advertise-client-urls has only loopback addresses'
  noGateway: 'the JSON gateway of {members} returns 404: clients such as Patroni and APISIX need enable-grpc-gateway set to true'

link:
  down: 'the network link of {member} is down: {device} has no carrier'
  flaps: 'the network link of {member} is flapping: {device} has lost its carrier {carrierLosses} times, and changed state during this check'
  flapped: '{device} on the host of {member} has lost its carrier {carrierLosses} times since boot'
  isolated: '{member} has lost its connection to each peer at least {count} times, far more often than the other members'
  suspect: 'Run "bench check --log" on the logs of all members, and compare the times of the elections with link failures and pauses on the host of {member} ("journalctl -k").'

conntrack:
  passed: '{count} of {max} entries in use'
  found: 'the connection tracking table of {here} is full ({count} of {max} entries), and the kernel has dropped {drops} {drops|packet|packets} of new connections'

# How a URL fails from this host.
faults:
  unresolved: 'the hostname in {urls} does not resolve in DNS on {here}'
  dnsTimeout: 'DNS lookups for {urls} fail on {here}: the name server does not respond'
  refused: '{urls} {urls|refuses|refuse} connections: etcd does not listen there, or a firewall rejects them'
  listensElsewhere: 'nothing listens at {urls}: etcd listens on {listeners} instead'
  rejected: 'a firewall rejects connections to {urls}, although etcd listens there'
  firewall: 'a firewall drops packets to {urls}: connections from {here} time out, while the {isPeer|client|peer} port responds'
  dropped: 'packets from {here} to {urls} get no reply: the host is down or has another address, or a firewall drops them'
  droppedOnTheWay: 'a firewall or a wrong route drops packets from {here} to {urls}'
  prohibited: 'a firewall rejects connections from {here} to {urls}, while the other port of etcd responds'
  noRoute: 'there is no route from {here} to {urls}'
  reset: '{urls} {urls|resets|reset} connections from {here}'
  tlsAlert: '{urls} {urls|rejects|reject} the TLS handshake from {here}[ ({alert})]'
  grpcOnly: 'only gRPC hangs: {urls} {urls|responds|respond} to HTTP requests'
  acceptQueue: '{queued} connections wait in the listen queue of {urls}, and etcd does not accept them'
  wrongAddress: 'the hostname in {urls} resolves to the address of {other}'
  resolved: '{url}[ (resolves to {addresses})]'
  firewallRemedy: 'Allow TCP traffic to the peer port between all members, in both directions. Check the firewall on each host ("nft list ruleset", "iptables-save"), and any security group or network policy.'
