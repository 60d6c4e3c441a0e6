told: a member lags far behind the leader
why: A lagging member returns stale data for serializable reads, and cannot become the leader.
check: 'Run "etcdctl endpoint status --cluster -w table" twice: the member''s RAFT APPLIED INDEX does not catch up with the others.'
remedy: Check the disk, the CPU and the network of that member. If it falls too far behind, the leader sends it a snapshot.
effect: later
symptom: true
caused-by:
  member: [slow-disk, cpu, cpu-quota]
examples: []
