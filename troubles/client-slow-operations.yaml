told: requests to etcd are slow
why: The client measured slow requests, but cannot see why. The most common cause is a slow disk, which etcd logs as "slow fdatasync". CPU starvation and network latency are also possible.
remedy: Run "bench check --endpoints ..." to measure the disk, CPU and network latency of the members.
effect: slow
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'Slow etcd operation'
  examples:
    - '[WARN] ["Slow etcd operation load"] ["time spent"=3.2s]'
