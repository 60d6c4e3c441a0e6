told: the followers lost contact with the leader
says: the followers lost contact with {who}, the leader
why: The leader may have stalled, exited or been partitioned. Only its own log shows which.
remedy: Check the log of the former leader, and the network between the members.
effect: no-writes
symptom: true
observed-by: [leader]
caused-by:
  cluster:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      any-away,
      no-majority,
      no-way-between,
      no-leader-known,
      standstill,
      standstill-in-sync,
      slow-disk,
      cpu,
      cpu-or-disk,
      late-heartbeats,
      defragmentation,
      large-reads,
      dropped-messages,
      no-room,
      scarce-memory,
      few-descriptors,
      clock-or-network,
    ]
examples: []
