told: the leader changes frequently
why: Each election blocks writes for about one election timeout.
check: The metric etcd_server_leader_changes_seen_total increases, and "bench check --log" shows what preceded each election.
remedy: 'Run "bench check --log" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.'
effect: slow
symptom: true
caused-by:
  leader: [slow-disk, standstill, defragmentation, member-hangs, member-down]
  cluster: [cpu, slow-network, cpu-quota, far-apart]
examples: []
