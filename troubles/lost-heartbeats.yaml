told: the leader was running, but its heartbeats did not reach the followers in time
says: 'the followers lost contact with {who}, the leader, although it was running and sent heartbeats on time: the likely cause is network latency or packet loss'
cause: lost-leader
why: A follower that receives no heartbeat for one election timeout starts an election. Without --pre-vote, the election forces the current leader to step down.
remedy: Check the network between the members with "ping", and check whether a member is starved of CPU. For a slow network, "bench run timeouts" finds suitable timeouts.
effect: no-writes
symptom: true
observed-by: [leader]
examples: []
