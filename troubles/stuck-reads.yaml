told: linearizable reads were stuck waiting for the leader
says: reads on {who} were stuck waiting for the leader
cause: slow-requests
why: A linearizable read must first confirm with the leader that the member's data is current (ReadIndex).
remedy: '{find-slowness}'
effect: slow
symptom: true
caused-by:
  member:
    [
      slow-disk,
      cpu,
      cpu-quota,
      large-reads,
      defragmentation,
      cpu-or-disk,
      standstill,
      standstill-in-sync,
      any-away,
      any-does-not-start,
      any-ends,
      any-wrong-data,
    ]
  cluster: [no-majority, no-way-between]
examples: []
