told: the followers lost contact with the leader
says: the followers lost contact with {who}, the leader; these logs do not show why
why: The leader may have stalled, exited or been partitioned. Only its own log shows which.
remedy: Check the log of the former leader, and the network between the members.
effect: no-writes
examples: []
