told: round trips between members are slow
why: Every write waits for a round trip to a quorum. With the default timeouts, long round trips trigger elections. Both network latency and a member that is starved of CPU slow down the round trip.
check: Run "ping" between the two hosts. If ping is fast, one of the members is starved of CPU.
remedy: Run "ping" between the hosts. If ping is as slow as the round trips that etcd reports, check the network path, and compare the round trip time with --heartbeat-interval and --election-timeout. If ping is fast, check both members for CPU starvation or throttling.
effect: slow
symptom: true
caused-by:
  cluster: [cpu, cpu-quota]
examples: []
