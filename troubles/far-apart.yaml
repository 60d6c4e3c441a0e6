told: round trips between members are slow
why: Every write waits for a round trip to a quorum, and with the default timeouts, long round trips trigger elections. Both network latency and a member that is starved of CPU slow down the round trip.
check: Run "ping" between the two hosts. If it is fast, one of the members is starved of CPU.
remedy: Run "ping" between the hosts. If it is just as slow, check the network path, and compare the round trip time with --heartbeat-interval and --election-timeout. If it is fast, check both members for CPU starvation or throttling.
effect: slow
symptom: true
caused-by:
  cluster: [cpu, cpu-quota]
examples: []
